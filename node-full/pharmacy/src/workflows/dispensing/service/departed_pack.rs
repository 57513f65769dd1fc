//! Undoes a dispensing from a pack that has since been destroyed, lost or sent back.
//!
//! The ledger cannot put units into such a pack. The journal reverses the sale and books the units as a loss, because
//! they left with the pack. A late entry for the right patient takes that loss back.

use super::{counted, returns};
use crate::domain::{
    pack_history::{HistoryReader, LOOSE_RETURNS, UNDONE_OFF_LEDGER},
    stock::{
        counted::{
            service::{batch::signed, dispensing::details, location, writer},
            types::{EntryDetails, EntryKind},
        },
        inventory::service::book::{Flow, StockBook},
    },
};
use medproof_basics::code::Code;
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
    leaf::State,
};
use medproof_ledger::node::Node;
use medproof_platform::{
    api::problem::Problem,
    submit::{actor::RequestActor, call::MemberRequest},
};
use medproof_rules::Rule;

/// Returns true if a pack has left the member's stock, and no undo on the ledger can bring it back.
pub(super) fn has_departed(node: &Node, member: MemberId, pack: &PackId) -> Result<bool, Problem> {
    let book = StockBook::open(node, member)?;
    let Some(flow) = book.pack(pack)?.and_then(|it| it.left_by) else { return Ok(false) };
    let state = HistoryReader::new(&book.index()).read(pack)?.leaf.state.known();
    Ok(flow != Flow::Dispensed || !matches!(state, Some(State::Dispensed | State::Recalled)))
}

/// Reverses all units of the dispensing `id` that the patient has not returned.
pub(super) fn undo(node: &Node, call: &MemberRequest<'_>, pack: &PackId, id: Digest) -> Result<(), Problem> {
    let site = location::store(node);
    let key = (pack.clone(), id);
    let booked = writer::commit(node, counted::booking(call), EntryKind::Undo, |journal| {
        let history = HistoryReader::new(&journal.index).read(pack)?;
        let own = history.find(&id).filter(|it| it.head.member == call.caller.member);
        let dispensing = own.ok_or_else(|| Problem::new(Code::NodeUndoUnknown))?;
        let amount = dispensing.outstanding();
        // The transaction may see a reversal that the history lacks.
        if amount == 0 || UNDONE_OFF_LEDGER.contains(journal.tx, &key)? {
            return Err(Problem::new(Rule::UndoNothing));
        }
        if LOOSE_RETURNS.get(journal.tx, &key)? != LOOSE_RETURNS.get(journal.index.view(), &key)? {
            return Err(Problem::new(Rule::UndoChanged));
        }
        let batch = journal.batch_of_pack(pack, dispensing.full, site)?;
        let size = returns::whole_size(journal, (&batch, site), dispensing)?;
        let units = signed(returns::counted_units(amount, dispensing.full, size));
        journal.append(EntryKind::Undo, &batch, site, units, details(&id))?;
        let loss = EntryDetails { reason: Some(LOSS_REASON.into()), ..EntryDetails::default() };
        journal.append(EntryKind::Adjustment, &batch, site, -units, loss)?;
        RequestActor::insert(journal.tx, call, false)?;
        UNDONE_OFF_LEDGER.insert(journal.tx, &key, &(amount, call.id))?;
        returns::mark_record_due(journal, key.clone(), dispensing.amount)
    });
    booked.map(drop)
}

const LOSS_REASON: &str = "原包装已出库 / the pack has left the stock";
