//! Makes a member's recall provable: it reports the batch, and marks the packs that it has dispensed.

use super::{
    boxes,
    letters::{
        medicines::MedicineFinder,
        types::{LetterKind, LetterLine, LetterStatus, RecallLetter},
    },
    matching::Matcher,
    quarantines,
    safety_list::lines,
    types::Publication,
    usability::{Restriction, Usability},
};
use medproof_basics::{db::Table, error::Result};
use medproof_core::{
    coverage::{LotKey, RecallScope},
    event::MemberRole,
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::{Leaf, State},
    state::Path,
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_platform::submit::Submitter;
use medproof_rules::{
    ItemId, RecallReports,
    body::{
        Act, Capacity, EventBody, EventItems, EventPackRef, HoldReason, LotHold, LotReport, PackRecall, RecallReason,
        Severity, number,
    },
    kind,
};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// Reports the batch and marks the member's dispensed packs, as far as that is not done. Does nothing on a chain whose
/// rules cannot store it.
pub(super) async fn publish(
    submitter: Submitter<'_>,
    (member, product, lot): &Batch,
    (severity, reason): (Severity, RecallReason),
) -> Result {
    let node = submitter.node;
    if !may_report(node, *member)? {
        return Ok(());
    }
    let key = (*member, product.clone(), lot.clone());
    if !PUBLISHED.contains(&node.view(), &key)? {
        node.db().write(*member, |tx| PUBLISHED.insert(tx, &key, &()))?;
    }
    // The packs come first, because their patients are at risk.
    send_marks(submitter, *member, &block_in_place(|| dispensed(node, &key, false))?, true).await?;
    if needs_report(node, &LedgerIndex::new(&node.view()), &key)? {
        let act = Act::LotReport(LotReport { product: product.clone(), lot: lot.clone(), severity, reason });
        quarantines::send(submitter, *member, &EventBody::new(Digest::ZERO, act)).await?;
    }
    Ok(())
}

/// Reverses [`publish`], except for the packs that are also recalled by their serials or suspect.
pub(super) async fn withdraw(submitter: Submitter<'_>, key: &Batch) -> Result {
    let (member, product, lot) = key.clone();
    let node = submitter.node;
    let serials = Usability::new(node, LedgerIndex::new(&node.view()), member).recalled_serials(&product)?;
    let (mut kept, mut lifted) = (Vec::new(), Vec::new());
    for it in block_in_place(|| dispensed(node, key, true))? {
        let is_kept = serials.find(&it.pack.serial).is_some_and(Restriction::is_recall)
            || boxes::is_under_suspicion(&LedgerIndex::new(&node.view()), member, &it.pack)?;
        if is_kept { &mut kept } else { &mut lifted }.push(it);
    }
    remember_marks(node, member, &kept)?;
    send_marks(submitter, member, &lifted, false).await?;
    if LedgerIndex::new(&node.view()).recall_reports(&product, &lot)?.of_member(member).is_some() {
        let act = Act::LotReportWithdraw(LotHold { product, lot, reason: HoldReason::Cleared });
        quarantines::send(submitter, member, &EventBody::new(Digest::ZERO, act)).await?;
    }
    node.db().write(member, |tx| PUBLISHED.remove(tx, key))
}

/// Marks the member's dispensed packs among those that a letter recalls by their serials, or that are confirmed suspects.
pub(crate) async fn mark_serials(submitter: Submitter<'_>, member: MemberId, packs: &[PackId]) -> Result {
    let node = submitter.node;
    if !node.supports(number::LOT_REPORT)? {
        return Ok(());
    }
    let unmarked = block_in_place(|| dispensed_among(node, member, packs, false))?;
    remember_marks(node, member, &unmarked)?;
    send_marks(submitter, member, &unmarked, true).await
}

/// Reverses [`mark_serials`] for the packs that are no longer recalled.
pub(super) async fn unmark_serials(
    submitter: Submitter<'_>,
    member: MemberId,
    is_recalled: impl Fn(&LedgerIndex<'_>, &PackId) -> Result<bool>,
) -> Result {
    let node = submitter.node;
    let mut packs = Vec::new();
    for key in MARKED.under(&node.view(), &member).keys() {
        let (_, pack) = key?;
        packs.extend((!is_recalled(&LedgerIndex::new(&node.view()), &pack)?).then_some(pack));
    }
    send_marks(submitter, member, &dispensed_among(node, member, &packs, true)?, false).await?;
    node.db().write(member, |tx| packs.into_iter().try_for_each(|pack| MARKED.remove(tx, &(member, pack))))
}

/// Lists the batches that this node has begun to publish for the member.
pub(super) fn published(node: &Node, member: MemberId) -> Result<Vec<Batch>> {
    PUBLISHED.under(&node.view(), &member).keys().collect()
}

/// Lists the products on the ledger that the lines are about under the member's links, each with the covered lots.
pub(crate) fn covered(
    index: &LedgerIndex<'_>,
    member: MemberId,
    lines: &[LetterLine],
) -> Result<Vec<(ProductCode, Vec<Lot>)>> {
    let mut covered = Vec::new();
    for line in lines {
        for product in MedicineFinder::new(*index, member).named(line)? {
            if index.product(&product)?.is_some() {
                let lots = Matcher::new(*index, member).covered_lots(&product, &line.scopes())?;
                covered.push((product, lots));
            }
        }
    }
    Ok(covered)
}

/// Returns the state of a member's letter in the safety list. Without one, only batches on the ledger can be published.
pub(crate) fn of_notice(node: &Node, member: MemberId, letter: &RecallLetter) -> Result<Publication> {
    if letter.status == LetterStatus::Lifted {
        return Ok(Publication::Unpublished);
    }
    if let Some(states) = lines::publication(node, member, letter)? {
        let first = [Publication::Unpublished, Publication::Published].into_iter().find(|it| states.contains(it));
        return Ok(first.or(states.first().copied()).unwrap_or_default());
    }
    if letter.kind != LetterKind::Notice {
        return Ok(Publication::Unpublished);
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut scope = Vec::new();
    let mut is_whole = true;
    for line in &letter.lines {
        let own = covered(&index, member, std::slice::from_ref(line))?;
        let known: BTreeSet<_> = own.iter().flat_map(|(_, lots)| lots).map(LotKey::from).collect();
        is_whole &= line.scopes().iter().all(|it| matches!(it, RecallScope::Lot(lot) if known.contains(lot)));
        scope.extend(own);
    }
    let state = state(node, &index, member, &scope)?;
    Ok(if state == Publication::Published && !is_whole { Publication::Unpublished } else { state })
}

/// Returns how far the ledger shows the member's recall of these lots.
fn state(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    scope: &[(ProductCode, Vec<Lot>)],
) -> Result<Publication> {
    let mut state = Publication::Unpublished;
    for (product, lot) in scope.iter().flat_map(|(product, lots)| lots.iter().map(move |lot| (product, lot))) {
        if needs_report(node, index, &(member, product.clone(), lot.clone()))? {
            return Ok(Publication::Unpublished);
        }
        let is_dismissed = index.recall_reports(product, lot)?.of_member(member).is_some_and(|own| own.is_dismissed);
        state = if is_dismissed && state != Publication::Published {
            Publication::Dismissed
        } else {
            Publication::Published
        };
    }
    Ok(state)
}

/// A member and one of its batches.
pub(super) type Batch = (MemberId, ProductCode, Lot);

/// Returns true if the chain's rules take reports from one of the member's roles.
fn may_report(node: &Node, member: MemberId) -> Result<bool> {
    let version = node.ledger().rules_version(&node.view())?;
    let Some(kind) = kind::find(number::LOT_REPORT).filter(|it| it.rules_version <= version) else { return Ok(false) };
    let mut roles = node.roles(member)?.into_iter().map(|role| MemberRole(role as u8));
    Ok(roles.any(|role| !kind.senders_of(role).is_empty() && kind.sender_since(role) <= version))
}

/// Returns true if the batch lacks the member's report. An expired batch needs none, because every client rejects it.
fn needs_report(node: &Node, index: &LedgerIndex<'_>, (member, product, lot): &Batch) -> Result<bool> {
    let is_in_date = index.lot(product, lot)?.is_some_and(|leaf| node.clock().now().0 < leaf.expiry.end_ms());
    let reports = index.recall_reports(product, lot)?;
    Ok(is_in_date && reports.of_member(*member).is_none() && reports.open().count() < RecallReports::MAX_LEN)
}

fn remember_marks(node: &Node, member: MemberId, packs: &[EventPackRef]) -> Result {
    if packs.is_empty() {
        return Ok(());
    }
    node.db().write(member, |tx| packs.iter().try_for_each(|it| MARKED.insert(tx, &(member, it.pack.clone()), &())))
}

async fn send_marks(submitter: Submitter<'_>, member: MemberId, packs: &[EventPackRef], is_recalled: bool) -> Result {
    for packs in packs.chunks(quarantines::BATCH_SIZE) {
        let fields = PackRecall { items: EventItems { packs: packs.to_vec(), ..EventItems::new(Capacity::Holder) } };
        let act = if is_recalled { Act::PackRecall(fields) } else { Act::PackRecallLift(fields) };
        quarantines::send(submitter, member, &EventBody::new(Digest::ZERO, act)).await?;
    }
    Ok(())
}

/// Lists the packs of a batch that the member has dispensed in full, with or without the mark.
fn dispensed(node: &Node, (member, product, lot): &Batch, is_marked: bool) -> Result<Vec<EventPackRef>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut packs = Vec::new();
    let stock = index.stock(Some(product), Some(lot))?;
    if !stock.iter().any(|row| row.member == *member && row.standing == StockStatus::Dispensed) {
        return Ok(packs);
    }
    index.each_pack(product, std::slice::from_ref(lot), |path, _| {
        packs.extend(if_dispensed(&index, *member, path, is_marked)?);
        Ok(())
    })?;
    Ok(packs)
}

fn dispensed_among(node: &Node, member: MemberId, packs: &[PackId], is_marked: bool) -> Result<Vec<EventPackRef>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    packs
        .iter()
        .filter_map(|pack| if_dispensed(&index, member, &index.paths().pack(pack), is_marked).transpose())
        .collect()
}

fn if_dispensed(
    index: &LedgerIndex<'_>,
    member: MemberId,
    path: &Path,
    is_marked: bool,
) -> Result<Option<EventPackRef>> {
    let wanted = if is_marked { State::Recalled } else { State::Dispensed };
    if matches!(index.stored_leaf(path)?, Some(Leaf::Pack(stored)) if stored.state == wanted.into())
        && let Some(Leaf::Pack(leaf)) = index.leaf(path)?
        && let holder = index.pack_whereabouts(path, &leaf)?
        && holder.member == member
        && let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name)
    {
        return Ok(Some(EventPackRef { pack, salt: Some(holder.salt) }));
    }
    Ok(None)
}

/// The packs that are marked for their serials.
const MARKED: Table<(MemberId, PackId), ()> = Table::new("serial-marked");
/// The batches whose report and marks this node must withdraw once they are no longer recalled.
const PUBLISHED: Table<Batch, ()> = Table::new("notice-published");
