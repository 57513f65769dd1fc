//! Receipts, moves, write-offs, returns to the supplier and adjustments.
//!
//! Each function books all of its lines or none. If it refuses a line, [`Problem::item`] is the line's index.

use super::{
    batch::Batch,
    delivery_note, location,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::stock::counted::types::{EntryDetails, EntryKind, JournalEntry};
use medproof_basics::text::check_name;
use medproof_core::identity::{Day, Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::SiteId;

/// A number of packs of one batch at one location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StockLine {
    /// Any code of the product.
    pub product: ProductCode,
    /// The batch number.
    pub lot: Lot,
    /// The location.
    pub site: SiteId,
    /// The number of packs, from 1 to 1,000,000,000.
    pub quantity: u64,
    /// The expiry date on the pack, if it was scanned or typed.
    pub expiry: Option<Day>,
}

/// A correction of one balance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Adjustment {
    /// Any code of the product.
    pub product: ProductCode,
    /// The batch number.
    pub lot: Lot,
    /// The location.
    pub site: SiteId,
    /// The packs to add, or to subtract if negative. Zero books nothing.
    pub change: i64,
}

/// The papers of a delivery or a return. Each text has at most 200 characters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delivery {
    /// The supplier's name.
    pub supplier: Option<String>,
    /// The number of the delivery note.
    pub delivery_note: Option<String>,
    /// The number of the order.
    pub order: Option<String>,
}

/// Books a receipt for each line. Refuses a batch that is not on the ledger, must not be used, or has already been
/// received under the delivery note.
pub fn receive(node: &Node, booking: Booking<'_>, delivery: &Delivery, lines: &[StockLine]) -> Booked {
    delivery.checked()?;
    writer::commit(node, booking, EntryKind::Receipt, |journal| append_receipt(node, journal, delivery, lines))
}

/// Like [`receive`], as a part of a larger transaction.
pub(crate) fn append_receipt(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    delivery: &Delivery,
    lines: &[StockLine],
) -> Result<(), Problem> {
    let details = delivery.details()?;
    let member = journal.booking.member;
    append_lines(node, journal, lines, |journal, index, line| {
        let (batch, packs) = receivable(node, index, member, line)?;
        if let Some(note) = &details.delivery_note {
            delivery_note::require_unused_note(journal.tx, member, note, &batch.product, &batch.lot)?;
            delivery_note::mark_used(journal.tx, member, note, &batch)?;
        }
        journal.append(EntryKind::Receipt, &batch, line.site, packs, details.clone()).map(drop)
    })
}

/// Checks whether [`receive`] would accept a line, and books nothing.
pub fn check_receipt(node: &Node, member: MemberId, line: &StockLine) -> Result<(), Problem> {
    receivable(node, &LedgerIndex::new(&node.view()), member, line).map(drop)
}

/// Moves each line from its location to `to`. A batch that must not be used can move only to the store.
pub fn transfer(node: &Node, booking: Booking<'_>, to: SiteId, lines: &[StockLine]) -> Booked {
    book_lines(node, booking, EntryKind::Move, lines, |journal, index, line| {
        let (batch, packs) = line.resolve(index)?;
        if line.site == to {
            return Err(invalid::parameter("to").because("invalid.same-location"));
        }
        if to != location::store(node) {
            location::require_known(node, booking.member, to)?;
            batch.require_usable(node, booking.member, line.expiry)?;
        }
        let other = |site: SiteId| EntryDetails { other_site: Some(site.0), ..EntryDetails::default() };
        journal.append(EntryKind::Move, &batch, line.site, -packs, other(to))?;
        journal.append(EntryKind::Move, &batch, to, packs, other(line.site)).map(drop)
    })
}

/// Writes off each line, whatever the state of its batch.
pub fn write_off(node: &Node, booking: Booking<'_>, reason: &str, lines: &[StockLine]) -> Booked {
    let details = with_reason(reason)?;
    writer::commit(node, booking, EntryKind::WriteOff, |journal| {
        remove(node, journal, EntryKind::WriteOff, &details, lines)
    })
}

/// Returns each line to the supplier, whatever the state of its batch.
pub fn return_to_supplier(
    node: &Node,
    booking: Booking<'_>,
    delivery: &Delivery,
    reason: Option<&str>,
    lines: &[StockLine],
) -> Booked {
    writer::commit(node, booking, EntryKind::SupplierReturn, |journal| {
        append_return(node, journal, delivery, reason, lines)
    })
}

/// Like [`return_to_supplier`], as a part of a larger transaction.
pub(super) fn append_return(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    delivery: &Delivery,
    reason: Option<&str>,
    lines: &[StockLine],
) -> Result<(), Problem> {
    let details = EntryDetails { reason: text("reason", reason)?, ..delivery.details()? };
    remove(node, journal, EntryKind::SupplierReturn, &details, lines)
}

/// Corrects balances, whatever the state of their batches.
pub fn adjust(node: &Node, booking: Booking<'_>, reason: &str, adjustments: &[Adjustment]) -> Booked {
    let details = with_reason(reason)?;
    book_lines(node, booking, EntryKind::Adjustment, adjustments, |journal, index, line| {
        if line.change == 0 {
            return Ok(());
        }
        let batch = Batch::find(index, &line.product, &line.lot)?;
        checked_quantity(line.change.unsigned_abs())?;
        if journal.balance(&batch, line.site)? == 0 {
            location::require_known(node, booking.member, line.site)?;
        }
        journal.append(EntryKind::Adjustment, &batch, line.site, line.change, details.clone()).map(drop)
    })
}

/// The entries of a booking, or the reason why nothing was booked.
pub(super) type Booked = Result<Vec<JournalEntry>, Problem>;

impl StockLine {
    fn resolve(&self, index: &LedgerIndex<'_>) -> Result<(Batch, i64), Problem> {
        Ok((Batch::find(index, &self.product, &self.lot)?, checked_quantity(self.quantity)?))
    }
}

impl Delivery {
    /// Returns the papers with each text trimmed and checked.
    pub fn checked(&self) -> Result<Self, Problem> {
        Ok(Self {
            supplier: text("supplier", self.supplier.as_deref())?,
            delivery_note: text("delivery_note", self.delivery_note.as_deref())?,
            order: text("order", self.order.as_deref())?,
        })
    }

    fn details(&self) -> Result<EntryDetails, Problem> {
        let Self { supplier, delivery_note, order } = self.checked()?;
        Ok(EntryDetails { supplier, delivery_note, order, ..EntryDetails::default() })
    }
}

fn receivable(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    line: &StockLine,
) -> Result<(Batch, i64), Problem> {
    let (batch, packs) = line.resolve(index)?;
    batch.require_usable(node, member, line.expiry)?;
    location::require_known(node, member, line.site)?;
    Ok((batch, packs))
}

fn remove(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    kind: EntryKind,
    details: &EntryDetails,
    lines: &[StockLine],
) -> Result<(), Problem> {
    append_lines(node, journal, lines, |journal, index, line| {
        let (batch, packs) = line.resolve(index)?;
        journal.append(kind, &batch, line.site, -packs, details.clone()).map(drop)
    })
}

fn book_lines<L>(
    node: &Node,
    booking: Booking<'_>,
    operation: EntryKind,
    lines: &[L],
    book: impl Fn(&mut JournalWriter<'_>, &LedgerIndex<'_>, &L) -> Result<(), Problem>,
) -> Booked {
    writer::commit(node, booking, operation, |journal| append_lines(node, journal, lines, book))
}

fn append_lines<L>(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    lines: &[L],
    book: impl Fn(&mut JournalWriter<'_>, &LedgerIndex<'_>, &L) -> Result<(), Problem>,
) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for (item, line) in lines.iter().enumerate() {
        book(journal, &index, line).map_err(|problem| problem.extra("item", item))?;
    }
    Ok(())
}

fn checked_quantity(quantity: u64) -> Result<i64, Problem> {
    let packs = i64::try_from(quantity).ok().filter(|packs| (1..=MAX_QUANTITY).contains(packs));
    packs.ok_or_else(|| invalid::value("quantity", &quantity.to_string(), "invalid.quantity").with("max", MAX_QUANTITY))
}

fn with_reason(reason: &str) -> Result<EntryDetails, Problem> {
    let reason = text("reason", Some(reason))?.ok_or_else(|| invalid::missing("reason"))?;
    Ok(EntryDetails { reason: Some(reason), ..EntryDetails::default() })
}

/// Trims and checks a text. Returns `None` if it is blank.
pub fn text(name: &str, text: Option<&str>) -> Result<Option<String>, Problem> {
    let Some(text) = text.map(str::trim).filter(|text| !text.is_empty()) else { return Ok(None) };
    check_name(name, text)?;
    if text.chars().count() > MAX_TEXT_CHARS {
        return Err(invalid::parameter(name).because("invalid.stock-text").with("max", MAX_TEXT_CHARS));
    }
    Ok(Some(text.to_owned()))
}

const MAX_QUANTITY: i64 = 1_000_000_000;
const MAX_TEXT_CHARS: usize = 200;
