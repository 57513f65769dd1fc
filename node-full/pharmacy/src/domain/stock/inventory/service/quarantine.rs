//! The to-do list of stock on hold.

use super::{
    book::StockBook,
    held_packs::{self, HoldNote, MissingMark, PackOnHold},
};
use crate::domain::restrictions::boxes;
use crate::domain::stock::{
    counted::service::holds as counted_holds,
    inventory::types::quarantine::{HeldPack, Hold, HoldKind, HoldReason, NextStep, QuarantineList, ReleasedBy},
};
use medproof_basics::clock::format_day;
use medproof_core::{
    identity::{Day, MemberId},
    leaf::HoldFlags,
};
use medproof_ledger::{index::StockStatus, node::Node};
use medproof_platform::api::{names::product_text, page::Page, problem::Problem};
use medproof_rules::body::PackHoldReason;

/// Lists a member's packs on hold, those that have waited longest first.
pub fn list(node: &Node, member: MemberId, page: Page) -> Result<QuarantineList, Problem> {
    let book = StockBook::open(node, member)?;
    let on_hold = held_packs::packs_on_hold(node, book.rows(), member)?;
    let mut held: Vec<_> = on_hold.iter().collect();
    held.sort_by_cached_key(|held| held.notes.iter().map(|note| since(held, note)).min());
    let (total, mut packs) = (held.len(), Vec::new());
    for held in page.of(held) {
        let mark = held_packs::missing_mark(book.rows(), member, &held.pack)?;
        let booked = book.pack(&held.pack)?.filter(|booked| booked.is_on_hand());
        let is_suspect = boxes::is_under_suspicion(&book.index(), member, &held.pack)?;
        packs.push(HeldPack {
            product: product_text(&held.pack.product),
            lot: held.lot.as_str().to_owned(),
            serial: held.pack.serial.as_str().to_owned(),
            ward: booked.and_then(|booked| booked.location.ward()),
            standing: held.state.standing.name().to_owned(),
            sscc: held.state.held_unit.map(|sscc| sscc.digits()),
            holds: describe_all(held, mark, is_suspect),
            next: next_step(held, mark),
        });
    }
    Ok(QuarantineList { total, packs, holds: counted_holds::list(&book.index(), member)? })
}

/// Describes a pack's holds. "Missing" takes the place of the stocktake's own quarantine, and hides no other reason.
fn describe_all(held: &PackOnHold, mark: Option<MissingMark>, is_suspect: bool) -> Vec<Hold> {
    let mut holds = Vec::from_iter(held.notes.iter().map(|note| describe(held, note, mark, is_suspect)));
    let first = holds.iter().find(|it| it.stocktake.is_some() && !is_suspect).cloned();
    let is_listed = holds.iter().any(|it| it.reason == HoldReason::Missing);
    holds.extend(first.filter(|_| !is_listed).map(|first| Hold { reason: HoldReason::Missing, ..first }));
    holds
}

fn describe(held: &PackOnHold, hold: &(u8, HoldNote), mark: Option<MissingMark>, is_suspect: bool) -> Hold {
    let (kind, released_by) = match hold.0 {
        HoldFlags::REGULATOR => (HoldKind::Lock, ReleasedBy::Regulator),
        HoldFlags::ISSUER => (HoldKind::Lock, ReleasedBy::Issuer),
        HoldFlags::HOLDER => (HoldKind::Lock, ReleasedBy::Qa),
        HoldFlags::EXCURSION => (HoldKind::Excursion, ReleasedBy::Qa),
        _ => (HoldKind::Quarantine, ReleasedBy::Qa),
    };
    let stocktake = mark.filter(|_| kind == HoldKind::Quarantine).map(|mark| mark.stocktake);
    let reason = match PackHoldReason::from_number(hold.1.reason) {
        // The ledger keeps the first reason, but a release would also clear a later suspicion.
        _ if is_suspect && kind != HoldKind::Lock => HoldReason::SuspectedFalsification,
        Some(PackHoldReason::Inspection) if stocktake.is_some() => HoldReason::Missing,
        _ if hold.1.is_by_contract => HoldReason::Contract,
        reason => reason.map_or(HoldReason::NotStated, HoldReason::from_ledger),
    };
    Hold { kind, reason, since: format_day(since(held, hold)), released_by, stocktake }
}

/// Returns the day on which a hold began. The note of an excursion has the day of the newest reading, so the leaf's
/// day counts if it is earlier.
fn since(held: &PackOnHold, (bit, note): &(u8, HoldNote)) -> Day {
    let excursion = held.state.excursion_since.filter(|_| *bit == HoldFlags::EXCURSION);
    excursion.into_iter().fold(Day(note.day), Day::min)
}

fn next_step(held: &PackOnHold, mark: Option<MissingMark>) -> NextStep {
    let has = |bit: u8| held.state.holds & bit != 0;
    match mark {
        _ if held.state.standing == StockStatus::InTransit => NextStep::Receive,
        Some(mark) if !mark.is_found => NextStep::Search,
        _ if has(HoldFlags::REGULATOR) => NextStep::AwaitRegulator,
        _ if has(HoldFlags::ISSUER) => NextStep::AwaitIssuer,
        _ if has(HoldFlags::EXCURSION) => NextStep::AssessExcursion,
        Some(_) => NextStep::ReleaseFound,
        None if has(HoldFlags::QUARANTINE) => NextStep::Decide,
        None => NextStep::Unlock,
    }
}
