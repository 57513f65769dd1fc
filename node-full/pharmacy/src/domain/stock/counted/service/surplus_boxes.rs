//! Keeps a pack's surplus with its box. The ledger moves, holds and writes off the pack, and knows nothing of those units.

use super::{
    batch::{Batch, signed},
    journal, location,
    returned_boxes::{self, RELEASED},
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    medicines::service::own,
    restrictions::{quarantines::is_only_blocked, stock_holds::StoredHold, types::HoldReason},
    stock::{
        counted::types::{EntryDetails, EntryKind},
        inventory::service::{
            book::{BookedPack, Flow, StockBook},
            held_packs::EffectiveState,
        },
    },
};
use medproof_basics::{
    db::{Json, Readable, Table},
    error,
};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
    leaf::HoldFlags,
    log::LeafIndex,
};
use medproof_ledger::node::Node;
use medproof_platform::{api::problem::Problem, countersigner, history, submit::actor::RequestActor};
use medproof_rules::body::SiteId;
use serde::{Deserialize, Serialize};

/// The counted units in one box.
#[derive(Deserialize, Serialize)]
struct BoxSurplus {
    units: u64,
    /// The state of the box that the journal has followed.
    state: BoxState,
    /// The journal entry that last booked the units. A later count can show that they are gone.
    entry: u64,
    /// The log size at which the state was read.
    position: u64,
    /// The ID of the hold that they got with their box.
    hold: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
struct BoxState {
    site: u64,
    is_held: bool,
    /// Whether it has left the stock, other than by being dispensed.
    is_gone: bool,
}

/// Returns true if any of the member's boxes has a surplus.
pub(crate) fn has_any(rows: &impl Readable, member: MemberId) -> error::Result<bool> {
    Ok(BOXES.under(rows, &member).first()?.is_some())
}

/// Books what has happened to the member's boxes with a surplus since the last call.
pub(crate) fn follow(node: &Node, member: MemberId) -> Result<(), Problem> {
    let book = StockBook::open(node, member)?;
    for row in BOXES.under(book.rows(), &member) {
        let (key, surplus) = row?;
        let Some(booked) = book.pack(&key.1)? else { continue };
        let state = BoxState::read(node, &book, &key, &booked)?;
        if state.differs_from(surplus.state) {
            book_change(node, &book, &key, (state, booked.left_by))?;
        } else if !booked.is_on_hand()
            && history::block_time(&book.index(), LeafIndex(booked.changed))?.0 + MAX_ABSENCE_MS < node.clock().now().0
        {
            node.db().write(member, |tx| BOXES.remove(tx, &key))?;
        }
    }
    Ok(())
}

/// Returns the location of a pack's surplus, if it has one.
pub(super) fn site_of(rows: &impl Readable, key: &PackKey) -> error::Result<Option<SiteId>> {
    Ok(BOXES.get(rows, key)?.map(|it| SiteId(it.state.site)))
}

/// Returns the last known location of a box's counted units, if that still has their batch.
pub(crate) fn known_site(rows: &impl Readable, key: &PackKey, batch: &Batch) -> error::Result<Option<SiteId>> {
    let sites = batch.sites(rows, key.0)?;
    Ok(returned_boxes::MOVED.get(rows, key)?.or(site_of(rows, key)?).filter(|site| sites.contains(site)))
}

/// Books a change in the name of the people who made the pack's last event.
fn book_change(
    node: &Node,
    book: &StockBook,
    key @ (member, pack): &PackKey,
    (state, left_by): (BoxState, Option<Flow>),
) -> Result<(), Problem> {
    let index = book.index();
    let Some((last, _)) = index.custody(&index.paths().pack(pack))?.pop() else { return Ok(()) };
    let request = history::body_at(&index, last)?.idempotency;
    let staff = RequestActor::find(book.rows(), *member, &request)?.map(|it| it.subject).unwrap_or_default();
    let booking = Booking { member: *member, staff: &staff, request: Digest::ZERO };
    let removal = match left_by {
        Some(Flow::WrittenOff) => EntryKind::WriteOff,
        Some(Flow::Returned) => EntryKind::SupplierReturn,
        _ => EntryKind::Adjustment,
    };
    let commit = || {
        writer::commit(node, booking, EntryKind::Adjustment, |journal| {
            let found =
                BOXES.get(journal.tx, key)?.filter(|it| it.position <= book.position() && state.differs_from(it.state));
            let Some(surplus) = found else { return Ok(()) };
            let surplus = journal.follow_box(key, surplus, (state, removal))?;
            Ok(BOXES.insert(journal.tx, key, &BoxSurplus { position: book.position(), ..surplus })?)
        })
    };
    countersigner::sync_scope(countersigner::find(book.rows(), *member, &request)?, commit).map(drop)
}

impl BoxState {
    fn differs_from(self, other: Self) -> bool {
        self != other && !(self.is_gone && other.is_gone)
    }

    fn read(node: &Node, book: &StockBook, (member, pack): &PackKey, booked: &BookedPack) -> error::Result<Self> {
        // A temperature log and a recall reach counted stock by themselves.
        let holds = EffectiveState::of(&book.index(), pack)?.map_or(0, |it| it.holds & !HoldFlags::EXCURSION);
        Ok(Self {
            site: booked.location.ward().unwrap_or(location::store(node).0),
            is_held: booked.is_on_hand() && holds != 0 && !is_only_blocked(book.rows(), *member, pack)?,
            is_gone: booked.left_by.is_some_and(|flow| flow != Flow::Dispensed),
        })
    }
}

impl JournalWriter<'_> {
    /// Notes the surplus that the newest entry has booked. It replaces an earlier one, which only a count of the same
    /// location has taken back.
    pub(super) fn note_surplus(&mut self, key: &PackKey, site: SiteId, units: u64) -> Result<(), Problem> {
        let entry = self.last_number();
        if let Some(earlier) = BOXES.get(self.tx, key)? {
            let (batch, _) = self.released(key)?;
            self.end_hold(&batch, &earlier)?;
            if earlier.state.site != site.0 && !earlier.state.is_gone {
                let gone = BoxState { is_gone: true, is_held: false, ..earlier.state };
                self.follow_box(key, earlier, (gone, EntryKind::Adjustment))?;
            }
        }
        let state = BoxState { site: site.0, is_held: false, is_gone: false };
        let position = self.index.view().log_size().0;
        Ok(BOXES.insert(self.tx, key, &BoxSurplus { units, state, entry, position, hold: None })?)
    }

    fn follow_box(
        &mut self,
        key: &PackKey,
        surplus: BoxSurplus,
        (state, removal): (BoxState, EntryKind),
    ) -> Result<BoxSurplus, Problem> {
        let (batch, released) = self.released(key)?;
        let [from, to] = [surplus.state.site, state.site].map(SiteId);
        self.end_hold(&batch, &surplus)?;
        let units = if surplus.state.is_gone { surplus.units } else { self.free_units(&batch, &surplus, released)? };
        let serial = Some(key.1.serial.as_str().to_owned());
        let details = |other: Option<SiteId>| EntryDetails {
            reason: serial.clone(),
            other_site: other.map(|site| site.0),
            ..EntryDetails::default()
        };
        if units > 0 && surplus.state.is_gone != state.is_gone {
            let change = if state.is_gone { -signed(units) } else { signed(units) };
            if state.is_gone {
                self.append(removal, &batch, from, change, details(None))?;
            } else {
                let removed = journal::entry(self.tx, key.0, surplus.entry)?;
                let original = (removed.number, removed.time_ms);
                self.correct_quantity(removed.kind, (&batch, from), original, (change, false), details(None))?;
            }
            returned_boxes::add(self.tx, key, (&batch.product, batch.lot.clone()), change)?;
        }
        let units = if state.is_gone { units } else { units.min(self.stock(&batch, from)?.free()) };
        if units > 0 && !state.is_gone && from != to {
            self.append(EntryKind::Move, &batch, from, -signed(units), details(Some(to)))?;
            self.append(EntryKind::Move, &batch, to, signed(units), details(Some(from)))?;
        }
        let hold = StoredHold { note: serial, ..self.new_hold(HoldReason::Inspection)? };
        let id = (state.is_held && units > 0).then(|| hold.id.clone());
        if id.is_some() {
            self.hold(&batch, to, units, hold)?;
        }
        let state = if state.is_gone { BoxState { site: from.0, ..state } } else { state };
        Ok(BoxSurplus { units, state, entry: self.last_number(), hold: id, ..surplus })
    }

    /// Returns the batch of a box's counted units, and the number that its code has not dispensed.
    fn released(&self, key: &PackKey) -> Result<(Batch, u64), Problem> {
        let (product, lot, units) = RELEASED.require(self.tx, key)?;
        let batch = Batch::find(&self.index, &product, &lot)?;
        let contents = own::batch_contents(self.tx, &self.index, &batch.key(key.0))?;
        Ok((batch, units.saturating_sub(returned_boxes::dispensed(self.tx, key, contents, None)?)))
    }

    /// Returns the units that no count has missed since. Those under another hold stay, and need a count.
    fn free_units(&self, batch: &Batch, surplus: &BoxSurplus, released: u64) -> Result<u64, Problem> {
        let site = SiteId(surplus.state.site);
        let stock = self.stock(batch, site)?;
        let missed = self.missed_since((batch, site), surplus.entry)?;
        let units = surplus.units.saturating_sub(missed).min(released).min(stock.units);
        if units > stock.free() {
            self.request_recount(batch, site)?;
        }
        Ok(units.min(stock.free()))
    }

    fn end_hold(&self, batch: &Batch, surplus: &BoxSurplus) -> Result<(), Problem> {
        let site = SiteId(surplus.state.site);
        let own = self.holds_at(batch, site)?.into_iter().find(|(hold, _)| Some(&hold.id) == surplus.hold.as_ref());
        own.map_or(Ok(()), |(hold, _)| self.set_held(batch, site, hold, 0))
    }
}

type PackKey = (MemberId, PackId);

const BOXES: Table<PackKey, Json<BoxSurplus>> = Table::new("pack-surplus-box");

/// The time for which a box that has left is expected back by an undo: 30 days.
const MAX_ABSENCE_MS: u64 = 30 * 86_400_000;
