//! Quarantines that the node records by itself, for a confirmed suspicion, a recall notice or a node contract.
//!
//! The node remembers the packs that it quarantined for a notice, so that lifting the notice releases only those.

use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Readable, Table},
    error::{NodeError, Result},
    keyring::random,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf,
    leaf::{HoldFlags, Leaf, PriorState, State},
    state::Path,
};
use medproof_ledger::{
    genesis_file::Role,
    index::{LedgerIndex, StockStatus},
    items::{CanonicalItem, ItemReference},
    node::{Node, SubmitStatus},
};
use medproof_platform::submit::{Submitter, role};
use medproof_rules::{
    ItemId,
    body::{Act, Capacity, EventBody, EventItems, EventPackRef, PackHoldReason, Quarantine, Release},
};
use std::time::Duration;
use tokio::task::block_in_place;

/// The cause of a quarantine.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Hold {
    /// A confirmed suspicion.
    Suspect,
    /// A recall notice.
    Notice,
    /// A node contract's action, or another concern about the quality.
    Contract,
}

/// Quarantines those of `packs` that are in the member's stock and not yet in quarantine. Returns true once the ledger
/// shows all of them in quarantine, and false if the caller must try again.
pub async fn quarantine(submitter: Submitter<'_>, member: MemberId, packs: &[PackId], hold: Hold) -> Result<bool> {
    let cause = match hold {
        Hold::Suspect => (Placement::SetAside, PackHoldReason::SuspectedFalsification),
        Hold::Notice => (Placement::Notice, PackHoldReason::RecallExpected),
        Hold::Contract => (Placement::Block, PackHoldReason::Quality),
    };
    quarantine_for(submitter, member, packs, cause).await
}

/// The meaning of a quarantine for the pack's place on the shelf.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placement {
    /// It stays there, and lifting the notice releases it.
    Notice,
    /// It stays there. A hold for its temperature is enough.
    Block,
    /// It is not on a shelf, which a hold for its temperature does not show.
    SetAside,
}

/// Like [`quarantine`], with the reason that the ledger shows.
pub(crate) async fn quarantine_for(
    submitter: Submitter<'_>,
    member: MemberId,
    packs: &[PackId],
    (placement, reason): (Placement, PackHoldReason),
) -> Result<bool> {
    let mut free = Vec::new();
    for item in packs.iter().cloned().map(CanonicalItem::Pack) {
        if submitter.outbox.waiting(&item)?.is_none() {
            free.push(item);
        }
    }
    let is_all = free.len() == packs.len();
    let guard = submitter.outbox.hold(&free).await?;
    let items = block_in_place(|| prepare_quarantine(submitter.node, member, &free, placement))?;
    if items.is_empty() {
        return Ok(is_all);
    }
    let body = EventBody::new(Digest(random()?), Act::Quarantine(Quarantine { reason, items }));
    let sender = (member, role_for(submitter.node, member, &body)?);
    let status = submitter.outbox.submit(&guard, sender, &body, COMMIT_TIMEOUT).await?;
    Ok(is_all && matches!(status, SubmitStatus::Accepted(_)))
}

/// Releases the packs that were quarantined for a notice, except those for which `is_recalled` is still true. A pack
/// that has had another event since stays in quarantine, for quality assurance to judge. Returns false if the caller must
/// try again.
pub async fn release(
    submitter: Submitter<'_>,
    member: MemberId,
    is_recalled: impl Fn(&LedgerIndex<'_>, &PackId) -> Result<bool> + Send + Sync,
) -> Result<bool> {
    let mut is_done = true;
    let mut last = None;
    loop {
        let page = NOTICE_HOLDS
            .under(&submitter.node.view(), &member)
            .after(last.as_ref())
            .limit(BATCH_SIZE)
            .collect::<Result<Vec<_>>>()?;
        let Some((key, _)) = page.last() else { return Ok(is_done) };
        last = Some(key.clone());
        let (mut items, mut finished) = (EventItems::new(Capacity::Holder), Vec::new());
        block_in_place(|| -> Result {
            let view = submitter.node.view();
            let index = LedgerIndex::new(&view);
            for (key, events) in page {
                let pack = key.1.clone();
                if submitter.outbox.waiting(&CanonicalItem::Pack(pack.clone()))?.is_some() {
                    is_done = false;
                } else if !is_recalled(&index, &pack)? {
                    let is_untouched = |leaf: &leaf::Pack| is_quarantined(leaf) && events == leaf.events;
                    add_if(&index, member, pack, is_untouched, &mut items)?;
                    finished.push(key);
                }
            }
            Ok(())
        })?;
        if !items.is_empty() {
            let act = Act::Release(Release { allowance_minutes: 0, items });
            send(submitter, member, &EventBody::new(Digest::ZERO, act)).await?;
        }
        submitter.node.db().write(member, |tx| finished.iter().try_for_each(|key| NOTICE_HOLDS.remove(tx, key)))?;
    }
}

/// Keeps these packs in quarantine when a notice is lifted, because they now have another reason to be there.
pub fn keep_in_quarantine(node: &Node, member: MemberId, packs: impl IntoIterator<Item = PackId>) -> Result {
    node.db().write(member, |tx| {
        for key in packs.into_iter().map(|pack| (member, pack)) {
            if NOTICE_HOLDS.contains(tx, &key)? {
                NOTICE_HOLDS.remove(tx, &key)?;
            }
        }
        Ok(())
    })
}

/// Like [`keep_in_quarantine`], for packs under any of their codes and for the contents of cases.
pub fn keep_items_in_quarantine(
    node: &Node,
    member: MemberId,
    items: impl IntoIterator<Item = ItemReference>,
) -> Result {
    let view = node.view();
    if NOTICE_HOLDS.under(&view, &member).first()?.is_none() {
        return Ok(());
    }
    let (index, mut packs) = (LedgerIndex::new(&view), Vec::new());
    for item in items {
        match item {
            ItemReference::Pack(pack) => packs.extend(index.canonical_pack(&pack)?),
            ItemReference::Unit(sscc) => {
                packs.extend(index.unit(sscc)?.map(|unit| index.packs_in(unit)).transpose()?.into_iter().flatten())
            }
        }
    }
    keep_in_quarantine(node, member, packs)
}

/// Returns true if only a recall has put the pack into quarantine, and no person has handled it since.
pub(crate) fn is_only_blocked(rows: &impl Readable, member: MemberId, pack: &PackId) -> Result<bool> {
    NOTICE_HOLDS.contains(rows, &(member, pack.clone()))
}

/// Sends an event that no request is waiting for. Fails unless the ledger records it within a few seconds.
pub async fn send(submitter: Submitter<'_>, member: MemberId, body: &EventBody) -> Result {
    let sender = (member, role_for(submitter.node, member, body)?);
    submitter.sent.send(submitter.node, sender, body, COMMIT_TIMEOUT).await.map(drop)
}

/// Returns true if the pack is on the member's shelves or on its way to them.
pub(crate) fn is_in_stock(index: &LedgerIndex<'_>, member: MemberId, path: &Path, pack: &leaf::Pack) -> Result<bool> {
    let standing = index.pack_standing(path, pack)?;
    Ok(standing.holder == member && matches!(standing.status, StockStatus::Held | StockStatus::InTransit))
}

/// Lists the member's packs of `lots` that are not in quarantine. This reads every pack of the product.
pub(crate) fn unquarantined(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lots: &[Lot],
) -> Result<Vec<PackId>> {
    in_stock(index, member, product, lots, |leaf| !is_quarantined(leaf))
}

/// Lists the member's packs of `lots` that `is_wanted` selects.
pub(crate) fn in_stock(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lots: &[Lot],
    is_wanted: impl Fn(&leaf::Pack) -> bool,
) -> Result<Vec<PackId>> {
    let mut packs = Vec::new();
    index.each_pack(product, lots, |path, leaf| {
        if is_wanted(leaf) && is_in_stock(index, member, path, leaf)? {
            let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name) else {
                return Err(NodeError::new(Code::NodeIndex).with("table", "item"));
            };
            packs.push(pack);
        }
        Ok(())
    })?;
    Ok(packs)
}

/// Returns true if the pack itself is in quarantine.
pub(crate) fn is_quarantined(pack: &leaf::Pack) -> bool {
    pack.state.known() == Some(State::Quarantined)
}

/// Selects the packs to quarantine, and notes whether lifting a notice may release them.
fn prepare_quarantine(
    node: &Node,
    member: MemberId,
    packs: &[CanonicalItem],
    placement: Placement,
) -> Result<EventItems> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut items = EventItems::new(Capacity::Holder);
    let is_needed = |pack: &leaf::Pack| match pack.prior {
        Some(PriorState::Held { holds, .. }) if placement == Placement::SetAside => {
            holds.bits() & HoldFlags::QUARANTINE == 0
        }
        _ => !is_quarantined(pack),
    };
    node.db().write(member, |tx| {
        for item in packs {
            let CanonicalItem::Pack(pack) = item else { continue };
            let added = add_if(&index, member, pack.clone(), is_needed, &mut items)?;
            let key = (member, pack.clone());
            match (placement, added) {
                (Placement::Block | Placement::SetAside, _) => NOTICE_HOLDS.remove(tx, &key)?,
                (Placement::Notice, Some(leaf)) => NOTICE_HOLDS.insert(tx, &key, &leaf.events.saturating_add(1))?,
                (Placement::Notice, None) => {}
            }
        }
        Ok(items)
    })
}

/// Adds a pack to `items` and returns its leaf, if it is in the member's stock and meets the condition.
fn add_if(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: PackId,
    condition: impl FnOnce(&leaf::Pack) -> bool,
    items: &mut EventItems,
) -> Result<Option<leaf::Pack>> {
    let path = index.paths().pack(&pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    if !condition(&leaf) || !is_in_stock(index, member, &path, &leaf)? {
        return Ok(None);
    }
    let salt = Some(index.pack_whereabouts(&path, &leaf)?.salt);
    items.packs.push(EventPackRef { pack, salt });
    Ok(Some(leaf))
}

fn role_for(node: &Node, member: MemberId, body: &EventBody) -> Result<Role> {
    let caller = Caller { subject: String::new(), member, staff: Vec::new(), purpose: None };
    role::default_role(node, &caller, body.kind(), body.act.items().map(|items| items.capacity))
}

/// Maximum number of packs in one event.
pub(crate) const BATCH_SIZE: usize = 1_000;

/// The packs that are quarantined for a notice, with the number of their events after the quarantine.
const NOTICE_HOLDS: Table<(MemberId, PackId), u32> = Table::new("notice-hold");
const COMMIT_TIMEOUT: Duration = Duration::from_secs(3);
