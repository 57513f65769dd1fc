//! Puts the serials in the letter of an issuer or regulator on the ledger, for packs that other members have.
//!
//! A pack in stock is locked. A dispensed one accepts no lock, so a falsified one is reported to the member that dispensed it.

use super::{
    medicines::MedicineFinder,
    orders::{is_issuer, mutex, send},
    store::{self, ORDERED, OrderKey},
    types::RecallLetter,
};
use crate::domain::restrictions::quarantines::BATCH_SIZE;
use medproof_basics::{
    db::{Table, Terminated},
    error,
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::{HoldFlags, Leaf, Pack, PriorState},
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::body::{
    Act, Capacity, EventItems, EventPackRef, Lock, PackHoldReason, PackIdList, RecallReason, Suspicion,
    SuspicionReason, Unlock,
};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// The step that puts one recalled pack on the ledger.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Lock,
    Report,
}

/// Takes each step once for each letter, so a regulator's unlocking counts.
pub(crate) async fn publish(submitter: Submitter<'_>, member: MemberId, id: &str) -> Result<(), Problem> {
    let node = submitter.node;
    let _guard = mutex(node, member).lock_owned().await;
    let letter = &store::require(&node.view(), member, id)?;
    for step in [Step::Lock, Step::Report] {
        for packs in block_in_place(|| pending(node, member, letter, step))?.chunks(BATCH_SIZE) {
            let act = if step == Step::Lock {
                let reason =
                    if is_falsified(letter) { PackHoldReason::SuspectedFalsification } else { PackHoldReason::Quality };
                Act::Lock(Lock { reason, items: items(letter, packs) })
            } else {
                Act::Suspicion(Suspicion { reason: SuspicionReason::LooksFalsified, packs: PackIdList(packs.to_vec()) })
            };
            send(submitter, member, letter, act).await?;
            node.db().write(member, |tx| {
                packs.iter().try_for_each(|pack| {
                    LOCKED.set(tx, &(member, pack.clone()), (step == Step::Lock).then_some(&()))?;
                    ORDERED.insert(tx, &key(member, letter, pack, step), &())
                })
            })?;
        }
    }
    Ok(())
}

/// Unlocks the packs that only this letter keeps locked. The caller holds the [`mutex`].
pub(super) async fn lift(submitter: Submitter<'_>, member: MemberId, letter: &RecallLetter) -> Result<(), Problem> {
    let node = submitter.node;
    for packs in Vec::from_iter(block_in_place(|| locked_only_for(node, member, letter))?).chunks(BATCH_SIZE) {
        let mut unlocked = Vec::new();
        for pack in packs {
            let locks = leaf(&LedgerIndex::new(&node.view()), pack)?.map_or(0, |leaf| locks(&leaf));
            // A regulator's unlocking also ends the locks of others.
            let is_free =
                if letter.is_by_regulator { locks == own_lock(letter) } else { locks & own_lock(letter) != 0 };
            unlocked.extend(is_free.then(|| pack.clone()));
        }
        if !unlocked.is_empty() {
            send(submitter, member, letter, Act::Unlock(Unlock { items: items(letter, &unlocked) })).await?;
        }
        node.db().write(member, |tx| packs.iter().try_for_each(|pack| LOCKED.remove(tx, &(member, pack.clone()))))?;
    }
    Ok(())
}

/// Returns true if the ledger has a lock that the member has placed for one of the letter's serials.
pub(crate) fn has_lock(finder: &MedicineFinder<'_>, letter: &RecallLetter) -> error::Result<bool> {
    for pack in finder.packs(letter)? {
        if leaf(&finder.index, &pack)?.is_some_and(|leaf| locks(&leaf) & own_lock(letter) != 0) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn pending(node: &Node, member: MemberId, letter: &RecallLetter, step: Step) -> error::Result<Vec<PackId>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut packs = Vec::new();
    for pack in ordered_packs(&MedicineFinder::new(index, member), letter)? {
        let Some(leaf) = leaf(&index, &pack)? else { continue };
        let standing = index.pack_standing(&index.paths().pack(&pack), &leaf)?;
        let is_needed = match step {
            Step::Lock => standing.status <= StockStatus::InTransit && locks(&leaf) & own_lock(letter) == 0,
            Step::Report => standing.status == StockStatus::Dispensed && is_falsified(letter),
        };
        // The member's own packs are quarantined or marked instead.
        if is_needed && standing.holder != member && !ORDERED.contains(&view, &key(member, letter, &pack, step))? {
            let batch = (pack.product.clone(), index.lot_of(&pack)?.map(|leaf| leaf.lot));
            packs.extend((letter.is_by_regulator || is_issuer(&index, member, &batch)?).then_some(pack));
        }
    }
    Ok(packs)
}

fn locked_only_for(node: &Node, member: MemberId, letter: &RecallLetter) -> error::Result<BTreeSet<PackId>> {
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
    let mut packs = BTreeSet::new();
    for pack in ordered_packs(&finder, letter)? {
        packs.extend(LOCKED.contains(&view, &(member, pack.clone()))?.then_some(pack));
    }
    if !packs.is_empty() {
        for other in store::in_force(&view, member)?.iter().filter(|other| other.id != letter.id) {
            packs = &packs - &ordered_packs(&finder, other)?;
        }
    }
    Ok(packs)
}

fn ordered_packs(finder: &MedicineFinder<'_>, letter: &RecallLetter) -> error::Result<BTreeSet<PackId>> {
    if letter.is_ordering() { finder.packs(letter) } else { Ok(BTreeSet::new()) }
}

fn leaf(index: &LedgerIndex<'_>, pack: &PackId) -> error::Result<Option<Pack>> {
    Ok(if let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? { Some(leaf) } else { None })
}

fn locks(pack: &Pack) -> u8 {
    match pack.prior {
        Some(PriorState::Held { holds, .. }) => {
            holds.bits() & (HoldFlags::HOLDER | HoldFlags::ISSUER | HoldFlags::REGULATOR)
        }
        _ => 0,
    }
}

const fn own_lock(letter: &RecallLetter) -> u8 {
    if letter.is_by_regulator { HoldFlags::REGULATOR } else { HoldFlags::ISSUER }
}

fn is_falsified(letter: &RecallLetter) -> bool {
    letter.class_and_cause().1 == RecallReason::Falsified
}

fn items(letter: &RecallLetter, packs: &[PackId]) -> EventItems {
    let capacity = if letter.is_by_regulator { Capacity::Regulator } else { Capacity::Issuer };
    let packs = packs.iter().map(|pack| EventPackRef { pack: pack.clone(), salt: None }).collect();
    EventItems { packs, ..EventItems::new(capacity) }
}

/// Returns the key in [`ORDERED`]. Its space sets it apart from a batch number.
fn key(member: MemberId, letter: &RecallLetter, pack: &PackId, step: Step) -> OrderKey {
    let name = if step == Step::Lock { "lock" } else { "report" };
    (member, Terminated(letter.id.clone()), pack.product.clone(), format!("{name} {}", pack.serial.as_str()))
}

/// The packs that the member's letters have locked. Lifting a letter leaves other locks alone.
const LOCKED: Table<(MemberId, PackId), ()> = Table::new("letter-locked");
