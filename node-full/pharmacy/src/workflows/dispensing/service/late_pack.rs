//! Records the late entry of a blocked pack on the ledger, as a past fact. That needs rules version 5.

use super::{Handout, completed};
use crate::{
    domain::{
        pack_history::HistoryReader,
        restrictions::{
            enforcement,
            handed_over::{self, WAS_MISSING, WAS_MISSING_LONG_AGO},
            quarantines,
            usability::{Purpose, Usability},
        },
        stock::{
            counted::service::pack_counts,
            inventory::service::{
                book::StockBook,
                held_packs::{EffectiveState, MissingMark, missing_mark},
            },
        },
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::{
    clock::day_of,
    db::{Scope, Table, Transaction},
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::State,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
};
use medproof_platform::{
    api::problem::Problem,
    job::{self, Job},
    submit::Submitter,
};
use medproof_records::DispensingKey;
use medproof_rules::body::{Act, Capacity, EventBody, HANDED_OVER, PackHoldReason, Release};
use std::num::NonZeroU16;
use tokio::task::block_in_place;

/// Returns `None` for any other request, and for all of a pack that staff have put on hold.
pub(super) async fn dispense(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, records, call, submitter, .. } = *handout;
    let member = call.caller.member;
    let Some(late) = handout.late else { return Ok(None) };
    restore_missing(submitter, member, pack).await?;
    let Some(first) = block_in_place(|| preparation(handout, pack, late.time_ms))? else { return Ok(None) };
    let amount = handout.amount_from_pack(&LedgerIndex::new(&node.view()), pack)?;
    let (amount, goods) = handout.goods_from_pack(pack, amount)?;
    let key = DispensingKey::new(member, &call.id, &LedgerIndex::new(&node.view()).paths().pack(pack));
    handout.link_async(&key, &goods).await?;
    let mark = block_in_place(|| Ok::<_, Problem>(missing_mark(StockBook::open(node, member)?.rows(), member, pack)?))?;
    let send = async {
        let _guard = submitter.outbox.hold(&[CanonicalItem::Pack(pack.clone())]).await?;
        if let Some(MissingMark { stocktake, .. }) = mark.filter(|_| !first.is_empty()) {
            node.db().write(member, |tx| WAS_MISSING.insert(tx, &(member, pack.clone()), &stocktake))?;
        }
        for act in first {
            quarantines::send(submitter, member, &EventBody::new(call.step(b"release").id, act)).await?;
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

/// Runs [`MissingAgain`] for a pack, so that a request answers only once the ledger is in line.
pub(super) async fn restore_missing(submitter: Submitter<'_>, member: MemberId, pack: &PackId) -> Result<(), Problem> {
    handed_over::requeue_missing(submitter.node, member, pack)?;
    job::run(submitter.node.db(), &MissingAgain(submitter), &(member, pack.clone())).await.map(drop)
}

/// The job that quarantines a missing pack again, if the late entry that explained it fails or is undone. It waits until the
/// undo period is over. A later correction queues it again.
pub struct MissingAgain<'a>(pub Submitter<'a>);

impl Job for MissingAgain<'_> {
    type Key = (MemberId, PackId);
    type Intent = u64;
    /// The stocktake, and whether the pack is in quarantine again.
    type Output = (u64, bool);

    const PENDING: Table<Self::Key, u64> = WAS_MISSING;

    fn scope((member, _): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, pack): &Self::Key, stocktake: &u64) -> Result<Option<Self::Output>, Problem> {
        let node = self.0.node;
        let read = || -> Result<_, Problem> {
            let view = node.view();
            let index = LedgerIndex::new(&view);
            let leaf = HistoryReader::new(&index).read(pack)?.leaf;
            Ok((quarantines::is_in_stock(&index, *member, &index.paths().pack(pack), &leaf)?, leaf))
        };
        let (is_in_stock, leaf) = read()?;
        if !is_in_stock {
            return Ok((day_of(node.clock().now()).0 > leaf.since.0 + MAX_UNDO_DAYS).then_some((*stocktake, false)));
        }
        // This waits for a late entry that is being sent, which may empty the pack.
        let cause = (quarantines::Placement::SetAside, PackHoldReason::Inspection);
        quarantines::quarantine_for(self.0, *member, std::slice::from_ref(pack), cause).await?;
        let (is_in_stock, leaf) = read()?;
        Ok((is_in_stock && quarantines::is_quarantined(&leaf)).then_some((*stocktake, true)))
    }

    fn finish(&self, tx: &Transaction<'_>, key: &Self::Key, (stocktake, is_back): Self::Output) -> Result<(), Problem> {
        if !is_back {
            return Ok(WAS_MISSING_LONG_AGO.insert(tx, key, &stocktake)?);
        }
        let (member, pack) = key;
        let position = self.0.node.view().log_size().0;
        Ok(MissingMark { stocktake, position, is_found: false }.save(tx, *member, pack)?)
    }
}

/// Lists the events that must come first, if only the pack's batch is blocked, a stocktake has missed the pack, or a
/// part of it stays.
fn preparation(handout: &Handout<'_>, pack: &PackId, time_ms: u64) -> Result<Option<Vec<Act>>, Problem> {
    let Handout { node, call, .. } = *handout;
    let member = call.caller.member;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let Some(booked) = book.pack(pack)?.filter(|it| it.is_on_hand()) else { return Ok(None) };
    let usability = Usability::new(node, index, member);
    let units = handout.amount_from_pack(&index, pack)?.map_or(booked.units, NonZeroU16::get);
    let refill = pack_counts::refill(&index, &(member, pack.clone()), time_ms)?;
    // A rest would still be missing.
    let is_all = units == booked.units;
    let mark = missing_mark(book.rows(), member, pack)?;
    let is_missing = is_all && mark.is_some_and(|mark| !mark.is_found);
    // The rest of an opened pack keeps its holds.
    let is_held_rest = !is_all && EffectiveState::of(&index, pack)?.is_some_and(|state| state.holds != 0);
    if (!is_missing && !is_held_rest && usability.require(&pack.product, &booked.lot, Purpose::HandOut).is_ok())
        || usability.require_box(pack).is_err()
        || node.ledger().rules_version(index.view())? < 5
        || index.packed_in(&index.paths().pack(pack))?.is_some()
        || handed_over::has_absent_units(&index, member, pack)?
        || (refill < units.into() && refill + book.unexplained_units(pack, time_ms)?.all > 0)
    {
        return Ok(None);
    }
    let state = HistoryReader::new(&index).read(pack)?.leaf.state.known();
    if is_held_rest || matches!(state, Some(State::Active | State::PartlyDispensed)) {
        return Ok(Some(Vec::new()));
    }
    let items = items::resolve(&index, Capacity::Holder, &[ItemReference::Pack(pack.clone())])?.items;
    let release = Act::Release(Release { allowance_minutes: 0, items });
    let is_releasable = (is_missing || (mark.is_none() && quarantines::is_only_blocked(index.view(), member, pack)?))
        && call.check(node, release.clone()).is_ok();
    Ok(is_releasable.then(|| vec![release]))
}

/// The longest undo period that a chain can set.
const MAX_UNDO_DAYS: u32 = 30;
