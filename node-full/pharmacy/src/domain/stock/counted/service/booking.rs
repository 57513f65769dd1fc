//! Receipts, moves, write-offs, returns to the supplier and adjustments.
//!
//! Each function books all of its lines or none. If it refuses a line, [`Problem::item`] is the line's index.

use super::{
    batch::{Amount, Batch, LineStock},
    delivery_note::NotedBatch,
    location, repeats, returned_boxes,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    restrictions::{
        boxes,
        stock_holds::{self, StoredHold},
        types::HoldReason,
        usability::{Purpose, Usability},
    },
    stock::{
        counted::types::{EntryDetails, EntryKind, JournalEntry},
        late::LateEntry,
    },
};
use medproof_basics::{code::Code, db::Table, text::check_name};
use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::{Rule, body::SiteId};

/// A number of whole packs of one batch at one location.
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

/// A quantity of one batch at one location.
#[derive(Clone, Debug)]
pub struct BookedLine {
    pub(crate) product: ProductCode,
    pub(crate) lot: Lot,
    pub(crate) site: SiteId,
    pub(crate) amount: Amount,
    /// The expiry date on the pack, if it was scanned or typed.
    pub(crate) expiry: Option<Day>,
    /// The ID of the hold that the units are under.
    pub(crate) hold: Option<String>,
    /// The box that was scanned to name the batch.
    pub(crate) scanned_box: Option<PackId>,
    /// The index of the request's line, if that may have been split into several.
    pub(crate) item: Option<usize>,
    /// Whether the batch is recalled, so that the units which staff have collected leave first.
    pub(crate) is_recalled: bool,
}

impl From<StockLine> for BookedLine {
    fn from(StockLine { product, lot, site, quantity, expiry }: StockLine) -> Self {
        Self {
            product,
            lot,
            site,
            amount: Amount::packs(quantity),
            expiry,
            hold: None,
            scanned_box: None,
            item: None,
            is_recalled: false,
        }
    }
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

/// The time at which received goods came.
#[derive(Clone, Copy)]
pub(crate) enum Arrival<'a> {
    Now,
    /// They were on the shelf before the books began, and may have expired.
    Opening,
    Late(&'a LateEntry),
}

/// Books a receipt for each line. Refuses a batch that is not on the ledger, must not be used, or has already been
/// received under the delivery note.
pub fn receive(node: &Node, booking: Booking<'_>, delivery: &Delivery, lines: &[StockLine]) -> Booked {
    delivery.checked()?;
    writer::commit(node, booking, EntryKind::Receipt, |journal| {
        append_receipt(node, journal, (delivery, Arrival::Now), lines)
    })
}

/// Like [`receive`], as a part of a larger transaction.
pub(crate) fn append_receipt(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    (delivery, arrival): (&Delivery, Arrival<'_>),
    lines: &[impl Line],
) -> Result<(), Problem> {
    let details = delivery.details()?;
    let member = journal.booking.member;
    let note = details.delivery_note.as_deref();
    let mut batches = Vec::new();
    append_lines(journal, lines, |journal, batch, line| {
        let units = receivable(node, journal.stock(batch, line.site)?, member, line)?;
        let late = if let Arrival::Late(late) = arrival { Some(late) } else { None };
        match (batch.require_usable(node, member, Purpose::Receive, line.expiry), arrival) {
            (Err(problem), Arrival::Opening) if problem.known() == Some(Rule::Expired.into()) => {}
            (usable, _) => tolerate_late(journal, batch, late, usable)?,
        }
        note.map(|note| noted(member, note, batch, line.site).require_new(journal.tx, &journal.index)).transpose()?;
        batches.push((batch.clone(), line.site));
        let number = journal.append_as_of(late, EntryKind::Receipt, (batch, line.site), units, details.clone())?;
        journal.note_receipt(batch, number)
    })?;
    // Mark them last: one delivery may have a batch in several lines.
    Ok(batches
        .iter()
        .filter_map(|(batch, site)| Some(noted(member, note?, batch, *site)))
        .try_for_each(|it| it.mark(journal.tx))?)
}

const fn noted<'a>(member: MemberId, note: &'a str, batch: &'a Batch, site: SiteId) -> NotedBatch<'a> {
    NotedBatch { member, note, product: &batch.product, lot: &batch.lot, is_counted: true, site: Some(site) }
}

/// Checks whether [`receive`] would accept a line, and books nothing.
pub fn check_receipt(node: &Node, member: MemberId, line: &StockLine) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let batch = Batch::find(&index, &line.product, &line.lot)?;
    receivable(node, batch.stock(&view, &index, member, line.site)?, member, &line.clone().into())?;
    batch.require_usable(node, member, Purpose::Receive, line.expiry)
}

/// Moves each line from its location to `to`. Stock that must not be used can move only to the store, and its holds
/// move with it.
pub fn transfer(node: &Node, booking: Booking<'_>, to: SiteId, lines: &[impl Line]) -> Booked {
    writer::commit(node, booking, EntryKind::Move, |journal| append_move(node, journal, to, lines, None))
}

/// Like [`transfer`], as a part of a larger transaction.
pub(crate) fn append_move(
    node: &Node,
    journal: &mut JournalWriter<'_>,
    to: SiteId,
    lines: &[impl Line],
    late: Option<&LateEntry>,
) -> Result<(), Problem> {
    append_lines(journal, lines, |journal, batch, line| {
        let stock = journal.stock_before(batch, line.site)?;
        let units = leaving(stock, line, late)?;
        if line.site == to {
            return Err(invalid::parameter("to").because("invalid.same-location"));
        }
        if to != location::store(node) {
            location::require_known(node, journal.tx, journal.booking.member, to)?;
            tolerate_late(journal, batch, late, require_issuable(node, journal, batch, line))?;
        }
        // A ward gets only free units, and a late move took none that were put on hold since.
        let may_be_held = to == location::store(node);
        let mut holds = take_held(journal, batch, line, units.unsigned_abs(), may_be_held && late.is_none())?;
        if let Some(late) = late.filter(|_| may_be_held && line.hold.is_none()) {
            journal.doubt_holds((batch, line.site), stock, units.unsigned_abs(), |it| it.time_ms <= late.time_ms)?;
        }
        let other = |site: SiteId| EntryDetails { other_site: Some(site.0), ..EntryDetails::default() };
        let (from, mut overlapping) = ((batch, line.site), Vec::new());
        let departure = if late.is_none() && stock_holds::total(&holds) >= units.unsigned_abs() {
            overlapping = journal.overlapping_holds(from, units.unsigned_abs(), &holds)?;
            journal.append_entry(EntryKind::Move, from, -units, other(to), false)?
        } else {
            journal.append_as_of(late, EntryKind::Move, from, -units, other(to)).map_err(|problem| {
                let is_held = problem.known() == Some(Code::NodeStockHeld) && to == location::store(node);
                if is_held { problem.advise("advice.name-hold") } else { problem }
            })?
        };
        let arrival = journal.append_as_of(late, EntryKind::Move, (batch, to), units, other(line.site))?;
        [departure, arrival].into_iter().try_for_each(|number| journal.note_returned(&holds, number))?;
        if let Some(pack) = &line.scanned_box {
            returned_boxes::note_move(journal.tx, &(journal.booking.member, pack.clone()), to)?;
        }
        journal.carry_recount(batch, [line.site, to])?;
        for (hold, _) in holds.iter_mut().filter(|(_, held)| *held == units.unsigned_abs()) {
            hold.includes.extend(overlapping.iter().map(|(it, _)| it.id.clone()));
        }
        holds.extend(overlapping);
        // Nobody has set aside the units that had left before their hold was placed.
        for (hold, _) in holds.iter_mut().filter(|(hold, _)| late.is_some_and(|late| late.time_ms < hold.time_ms)) {
            *hold = hold.clone().unconfirmed();
        }
        let is_warm = holds.iter().any(|(hold, _)| hold.reason == HoldReason::Temperature);
        journal.carry_holds((batch, to), holds, units.unsigned_abs())?;
        if is_warm {
            journal.spread_temperature_hold(batch, to)?;
        }
        journal.limit_holds(batch, to, journal.stock(batch, to)?.units)
    })
}

/// Writes off each line, whatever the state of its batch.
pub fn write_off(node: &Node, booking: Booking<'_>, reason: &str, lines: &[impl Line]) -> Booked {
    writer::commit(node, booking, EntryKind::WriteOff, |journal| append_write_off(journal, reason, lines, None))
}

/// Like [`write_off`], as a part of a larger transaction.
pub(super) fn append_write_off(
    journal: &mut JournalWriter<'_>,
    reason: &str,
    lines: &[impl Line],
    late: Option<&LateEntry>,
) -> Result<(), Problem> {
    remove(journal, EntryKind::WriteOff, &with_reason(reason)?, lines, late)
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
        append_return(journal, delivery, reason, lines, None)
    })
}

/// Like [`return_to_supplier`], as a part of a larger transaction.
pub(super) fn append_return(
    journal: &mut JournalWriter<'_>,
    delivery: &Delivery,
    reason: Option<&str>,
    lines: &[impl Line],
    late: Option<&LateEntry>,
) -> Result<(), Problem> {
    let details = EntryDetails { reason: text("reason", reason)?, ..delivery.details()? };
    remove(journal, EntryKind::SupplierReturn, &details, lines, late)
}

/// Corrects balances by whole packs, whatever the state of their batches.
pub fn adjust(node: &Node, booking: Booking<'_>, reason: &str, adjustments: &[Adjustment]) -> Booked {
    adjust_with(node, booking, reason, adjustments, |stock, change| {
        let amount = Amount::packs(change.unsigned_abs());
        if change < 0 { stock.taken(amount).map(|units| -units) } else { amount.units(stock.contents) }
    })
}

/// Like [`adjust`], with changes in base units.
pub(crate) fn adjust_units(node: &Node, booking: Booking<'_>, reason: &str, adjustments: &[Adjustment]) -> Booked {
    adjust_with(node, booking, reason, adjustments, |_, change| Ok(change))
}

fn adjust_with(
    node: &Node,
    booking: Booking<'_>,
    reason: &str,
    adjustments: &[Adjustment],
    to_units: impl Fn(LineStock, i64) -> Result<i64, Problem>,
) -> Booked {
    let details = with_reason(reason)?;
    let adjust = |journal: &mut JournalWriter<'_>, line: &Adjustment| {
        let batch = Batch::find(&journal.index, &line.product, &line.lot)?;
        let stock = journal.stock(&batch, line.site)?;
        let change = to_units(stock, line.change)?;
        if stock.units == 0 {
            location::require_known(node, journal.tx, booking.member, line.site)?;
        }
        let holds = journal.holds_at(&batch, line.site)?;
        journal.pass_holds((&batch, line.site), stock.units.saturating_add_signed(change))?;
        journal.append(EntryKind::Adjustment, &batch, line.site, change, details.clone())?;
        // A surplus lay among the other units, so it shares a hold on all of them.
        journal.extend_holds(&batch, line.site, if stock.free() == 0 { change.max(0).unsigned_abs() } else { 0 }, 0)?;
        if change > 0 {
            journal.hold_warm_surplus(&batch, line.site)?;
        }
        journal.hold_found(&batch.product)?;
        journal.hold_swapped((&batch, line.site), holds, change.min(0).unsigned_abs())
    };
    writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        let mut changes = adjustments.iter().enumerate().filter(|(_, line)| line.change != 0);
        changes.try_for_each(|(item, line)| adjust(journal, line).map_err(|problem| problem.extra("item", item)))
    })
}

/// A [`StockLine`] or a [`BookedLine`].
pub trait Line: Clone + Into<BookedLine> {}

impl Line for StockLine {}
impl Line for BookedLine {}

/// The entries of a booking, or the reason why nothing was booked.
pub(super) type Booked = Result<Vec<JournalEntry>, Problem>;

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

/// Checks a line of a receipt, and returns its base units.
fn receivable(node: &Node, stock: LineStock, member: MemberId, line: &BookedLine) -> Result<i64, Problem> {
    let units = line.amount.units(stock.contents)?;
    location::require_known(node, &node.view(), member, line.site)?;
    Ok(units)
}

/// Refuses stock that must not go to a ward.
pub(super) fn require_issuable(
    node: &Node,
    journal: &JournalWriter<'_>,
    batch: &Batch,
    line: &BookedLine,
) -> Result<(), Problem> {
    batch.require_usable(node, journal.booking.member, Purpose::HandOut, line.expiry)?;
    let usability = Usability::new(node, journal.index, journal.booking.member);
    line.scanned_box.iter().try_for_each(|pack| usability.require_box(pack))?;
    line.hold.as_ref().map_or(Ok(()), |_| Err(Problem::new(Code::NodeStockHeld)))
}

/// Turns the failed check of a late entry into an alert. The goods stay blocked.
pub(super) fn tolerate_late(
    journal: &JournalWriter<'_>,
    batch: &Batch,
    late: Option<&LateEntry>,
    check: Result<(), Problem>,
) -> Result<(), Problem> {
    match (check, late) {
        (Err(problem), Some(late)) if !problem.is_server_error() => {
            let staff = (journal.booking.member, journal.booking.staff, journal.now);
            Ok(late.alert(journal.tx, staff, (&batch.product, Some(&batch.lot)), problem.code())?)
        }
        (check, _) => check,
    }
}

/// Returns the base units that a line takes. Today's opened pack says nothing about a late entry.
fn leaving(stock: LineStock, line: &BookedLine, late: Option<&LateEntry>) -> Result<i64, Problem> {
    if late.is_some() { line.amount.units(stock.contents) } else { stock.taken(line.amount) }
}

/// Takes a line's `units` out of the hold that it names, and returns the holds that leave with them. A line that names no
/// hold takes free units, unless they `may_be_held`.
fn take_held(
    journal: &JournalWriter<'_>,
    batch: &Batch,
    line: &BookedLine,
    units: u64,
    may_be_held: bool,
) -> Result<Vec<(StoredHold, u64)>, Problem> {
    match &line.hold {
        Some(id) => journal.take_from_hold((batch, line.site), id, units, line.is_recalled),
        None if may_be_held => {
            journal.take_unnamed((batch, line.site), units, line.scanned_box.is_some(), line.is_recalled)
        }
        None => Ok(Vec::new()),
    }
}

fn remove(
    journal: &mut JournalWriter<'_>,
    kind: EntryKind,
    details: &EntryDetails,
    lines: &[impl Line],
    late: Option<&LateEntry>,
) -> Result<(), Problem> {
    append_lines(journal, lines, |journal, batch, line| {
        let stock = journal.stock_before(batch, line.site)?;
        let units = leaving(stock, line, late)?;
        let faulty = |holds: &[(StoredHold, u64)]| {
            holds.iter().filter(|(hold, _)| hold.reason.is_fault()).map(|(_, units)| units).sum::<u64>()
        };
        let before = journal.holds_at(batch, line.site)?;
        let is_all_faulty = late.is_none() && faulty(&before) >= stock.units;
        let holds = take_held(journal, batch, line, units.unsigned_abs(), true)?;
        let number = journal.append_as_of(late, kind, (batch, line.site), -units, details.clone())?;
        // Skip a late entry that names no hold, because `displace_holds` has recorded its losses.
        if late.is_none() || line.hold.is_some() {
            journal.note_removed_holds((batch, line.site), before, number)?;
        }
        if let Some(pack) = line.scanned_box.as_ref().filter(|_| holds.iter().all(|(it, _)| it.returned_box.is_none()))
        {
            returned_boxes::remove(
                journal.tx,
                &(journal.booking.member, pack.clone()),
                units.unsigned_abs(),
                line.amount.packs == 0,
            )?;
        }
        let named = holds.iter().map(|(hold, _)| hold).find(|hold| Some(&hold.id) == line.hold.as_ref());
        returned_boxes::note_removal(journal.tx, (journal.booking.member, number), named, line.scanned_box.as_ref())?;
        if kind == EntryKind::SupplierReturn && (is_all_faulty || faulty(&holds) > 0) {
            HELD_RETURNS.insert(journal.tx, &(journal.booking.member, number), &())?;
        }
        journal.note_returned(&holds, number)
    })
}

pub(super) fn append_lines(
    journal: &mut JournalWriter<'_>,
    lines: &[impl Line],
    mut book: impl FnMut(&mut JournalWriter<'_>, &Batch, &BookedLine) -> Result<(), Problem>,
) -> Result<(), Problem> {
    for (item, line) in numbered(lines) {
        let batch = Batch::find(&journal.index, &line.product, &line.lot);
        let first = journal.last_number() + 1;
        let source = batch.and_then(|batch| {
            let source = repeats::source(journal, &batch, &line)?;
            book(journal, &batch, &line).map(|()| source)
        });
        let source = source.map_err(|problem| problem.extra("item", item))?;
        repeats::note_source(journal.tx, journal.booking.member, first..=journal.last_number(), source)?;
        line.scanned_box
            .iter()
            .try_for_each(|pack| boxes::remember(journal.tx, journal.booking.member, pack, &line.lot))?;
    }
    Ok(())
}

/// Pairs each line with its index in the request.
pub(super) fn numbered(lines: &[impl Line]) -> impl Iterator<Item = (usize, BookedLine)> {
    lines.iter().cloned().map(Into::<BookedLine>::into).enumerate().map(|(at, line)| (line.item.unwrap_or(at), line))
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

const MAX_TEXT_CHARS: usize = 200;

/// The entries that have returned goods from a hold for a fault, so that the supplier does not sell them again.
pub(crate) const HELD_RETURNS: Table<(MemberId, u64), ()> = Table::new("stock-held-return");
