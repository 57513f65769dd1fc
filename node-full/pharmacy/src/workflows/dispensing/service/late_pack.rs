//! Records the late entry of a blocked pack on the ledger, as a past fact. That needs rules version 5.

use super::{Handout, completed, late};
use crate::{
    domain::{
        pack_history::HistoryReader,
        restrictions::{
            enforcement, handed_over, holds,
            usability::{Purpose, Usability},
        },
        stock::inventory::service::{
            book::StockBook,
            holds::{MissingMark, missing_mark},
        },
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::db::{Json, Table};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::State,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_records::DispensingKey;
use medproof_rules::body::{Act, Capacity, EventBody, HANDED_OVER, Release};
use std::num::NonZeroU16;
use tokio::task::block_in_place;

/// Returns `None` for any other request, and for a pack with a hold of its own.
pub(super) async fn dispense(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, records, call, submitter, .. } = *handout;
    let member = call.caller.member;
    let Some(late) = handout.late else { return Ok(None) };
    let Some(first) = block_in_place(|| preparation(handout, pack, late.time_ms))? else { return Ok(None) };
    let amount = handout.amount_from_pack(&LedgerIndex::new(&node.view()), pack)?;
    let (amount, goods) = handout.goods_from_pack(pack, amount)?;
    let key = DispensingKey::new(member, &call.id, &LedgerIndex::new(&node.view()).paths().pack(pack));
    handout.link_async(&key, &goods).await?;
    let mark = block_in_place(|| Ok::<_, Problem>(missing_mark(&StockBook::open(node, member)?, member, pack)?))?;
    node.db().write(member, |tx| WAS_MISSING.set(tx, &(member, pack.clone()), mark.as_ref()))?;
    let send = async {
        let _guard = submitter.outbox.hold(&[CanonicalItem::Pack(pack.clone())]).await?;
        for act in first {
            holds::send(submitter, member, &EventBody::new(call.step(b"release").id, act)).await?;
        }
        let portion = (handout.site, amount.map_or(0, NonZeroU16::get));
        let act = handed_over::dispensing(&LedgerIndex::new(&node.view()), pack, portion)?;
        call.send(submitter, EventBody::new(call.id, act).with_documents(vec![HANDED_OVER]), Some(Capacity::Holder))
            .await
    };
    let sent = send.await;
    // A notice marks the patient's pack, or quarantines what is left.
    enforcement::enforce_now(submitter, member).await;
    restore_missing(submitter, member, pack).await?;
    sent?;
    block_in_place(|| completed(node, records, pack, &call.id)).map(Some)
}

/// Quarantines a missing pack again, if the late entry that explained it has failed or been undone.
pub(super) async fn restore_missing(submitter: Submitter<'_>, member: MemberId, pack: &PackId) -> Result<(), Problem> {
    let Submitter { node, .. } = submitter;
    let key = (member, pack.clone());
    let Some(mark) = WAS_MISSING.get(&node.view(), &key)? else { return Ok(()) };
    if LedgerIndex::new(&node.view()).quantity_left(pack)? == Some(0) {
        return Ok(());
    }
    holds::quarantine(submitter, member, std::slice::from_ref(pack), holds::Hold::Contract).await?;
    node.db().write(member, |tx| {
        MissingMark { position: node.view().log_size().0, ..mark }.save(tx, member, pack)?;
        Ok(WAS_MISSING.remove(tx, &key)?)
    })
}

/// Lists the events that must come first, if only the pack's batch is blocked or a stocktake has missed the pack.
fn preparation(handout: &Handout<'_>, pack: &PackId, time_ms: u64) -> Result<Option<Vec<Act>>, Problem> {
    let Handout { node, call, .. } = *handout;
    let member = call.caller.member;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let Some(booked) = book.pack(pack)?.filter(|it| it.is_on_hand()) else { return Ok(None) };
    let usability = Usability::new(node, index, member);
    // A rest would still be missing.
    let is_all = handout.amount_from_pack(&index, pack)?.is_none_or(|amount| amount.get() == booked.units);
    let mark = missing_mark(&book, member, pack)?;
    let is_missing = is_all && mark.is_some_and(|mark| !mark.is_found);
    if (!is_missing && usability.require(&pack.product, &booked.lot, Purpose::HandOut).is_ok())
        || usability.require_box(pack).is_err()
        || node.ledger().rules_version(index.view())? < 5
        || index.packed_in(&index.paths().pack(pack))?.is_some()
        || handed_over::is_waiting(&index, member, pack)?
        || late::written_off_since(&index, pack, time_ms)? > 0
    {
        return Ok(None);
    }
    let state = HistoryReader::new(&index).read(pack)?.leaf.state.known();
    if matches!(state, Some(State::Active | State::PartlyDispensed)) {
        return Ok(Some(Vec::new()));
    }
    let items = items::resolve(&index, Capacity::Holder, &[ItemReference::Pack(pack.clone())])?.items;
    let release = Act::Release(Release { allowance_minutes: 0, items });
    let is_releasable = (is_missing || (mark.is_none() && holds::is_only_blocked(index.view(), member, pack)?))
        && call.check(node, release.clone()).is_ok();
    Ok(is_releasable.then(|| vec![release]))
}

/// The marks of the missing packs that a late entry has explained.
const WAS_MISSING: Table<(MemberId, PackId), Json<MissingMark>> = Table::new("late-missing-pack");
