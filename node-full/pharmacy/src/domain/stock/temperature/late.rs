//! Applies known temperature excursions to goods whose arrival is entered late.

use super::has_excursion;
use crate::domain::{
    restrictions::{stock_holds::StoredHold, types::HoldReason},
    stock::{
        counted::service::{batch::Batch, book_holds::hold_on_hand, writer::JournalWriter},
        inventory::service::book::Location,
        late::LateEntry,
    },
};
use medproof_basics::code::Code;
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

/// Puts the goods on hold if their location has had an excursion since. For packs with serials, that is their batch.
/// Returns true if it has. The log is then applied to counted stock again, but staff must import it for such packs.
pub(crate) fn hold_if_spoiled(
    node: &Node,
    journal: &JournalWriter<'_>,
    (batch, site): (&Batch, SiteId),
    is_counted: bool,
    late: &LateEntry,
) -> Result<bool, Problem> {
    let member = journal.booking.member;
    let Batch { product, lot, .. } = batch;
    if !has_excursion(&journal.index, (member, Location::of_site(node, site)), product, late.time_ms)? {
        return Ok(false);
    }
    let mut late = late.clone();
    if is_counted {
        hold_on_hand(journal, batch, &[site], || journal.new_hold(HoldReason::Temperature))?;
    } else {
        let (lot, note) = (Some(lot.as_str().into()), Some(IMPORT_AGAIN.into()));
        StoredHold { lot, note, ..journal.new_hold(HoldReason::Temperature)? }.save(journal.tx, member, product)?;
        late.reason = format!("{} · {IMPORT_AGAIN}", late.reason);
    }
    late.alert(
        journal.tx,
        (member, journal.booking.staff, journal.now),
        (product, Some(lot)),
        Code::NodeStockHeld.as_str(),
    )?;
    Ok(true)
}

const IMPORT_AGAIN: &str = "请重新导入该库位的温度记录 / Import this location's temperature log again";
