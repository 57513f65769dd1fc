//! Keeps the ledger in line with the recalls that only a member knows of: its letters, and recalls under a code that it has
//! linked. Their packs stay in quarantine, and their batches stay published, until the recall ends.
//!
//! The work is derived from the ledger's state, so it resumes after a crash and also finds packs that arrive later.

use super::{
    boxes,
    letters::{
        medicines::MedicineFinder,
        orders, pack_orders, store,
        types::{LetterKind, LetterStatus, RecallLetter},
        unidentified,
    },
    lookalikes::{self, LookalikeSearch},
    mixed::MIXES,
    notices,
    publication::{self, Batch},
    quarantines::{self, Hold},
    restricted::{self, RestrictedLots},
    safety_list::lines,
    usability::{Restriction, Usability},
};
use crate::domain::medicines::service::links;
use medproof_basics::{
    db::{Scope, Table},
    error::Result,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_ledger::{
    index::{LedgerIndex, StockEntry, StockStatus},
    node::Node,
};
use medproof_platform::{
    api::problem::Problem,
    job::{self, Job},
    projection::Projected,
    submit::Submitter,
};
use medproof_rules::body::{RecallReason, Severity, number};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    time::{Duration, Instant},
};
use tokio::{task::block_in_place, time::timeout};

/// For each recalled batch, the member's stock at the last time that the ledger was in line.
type CheckedStock = HashMap<Batch, Vec<StockEntry>>;
/// Recalled batches, each with the class and cause to publish.
type Recalls = BTreeMap<Batch, (Severity, RecallReason)>;

/// Enforces all recalls, until the node stops.
pub async fn run(submitter: Submitter<'_>) {
    let (mut checked, mut since, mut could_publish) = (CheckedStock::new(), Instant::now(), false);
    let mut search = LookalikeSearch::default();
    loop {
        let can_publish = submitter.node.supports(number::LOT_REPORT).unwrap_or(false);
        if since.elapsed() > RECHECK_INTERVAL || can_publish != could_publish {
            (checked, since, could_publish) = (CheckedStock::new(), Instant::now(), can_publish);
            search = LookalikeSearch::default();
        }
        if let Err(error) = block_in_place(|| search.refresh(submitter.node)) {
            tracing::error!(code = error.code().as_str(), "recalled medicines were not compared with other codes");
        }
        job::resume_all(submitter.node.db(), &NoticeRelease(submitter)).await;
        for member in submitter.node.author().members() {
            if let Err(error) = enforce_all(submitter, member, &mut checked).await {
                tracing::error!(code = error.code().as_str(), "the ledger lags behind a recall notice");
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Brings the ledger in line at once after a change of the member's links, as far as a request may wait for that.
pub async fn enforce_now(submitter: Submitter<'_>, member: MemberId) {
    attempt(async { enforce_all(submitter, member, &mut CheckedStock::new()).await.map(|()| true) }).await;
}

/// Waits a few seconds for `work`, and returns true if it is complete. The background task finishes the rest.
pub(super) async fn attempt<E: Into<Problem>>(work: impl Future<Output = std::result::Result<bool, E>>) -> bool {
    timeout(REQUEST_TIMEOUT, work).await.unwrap_or(Ok(false)).unwrap_or_else(|error| {
        tracing::warn!(code = error.into().code(), "a recall notice is not on the ledger yet");
        false
    })
}

/// Enforces one letter, as far as a request may wait for that. Returns true once the ledger is in line.
pub(crate) async fn enforce_letter(submitter: Submitter<'_>, member: MemberId, letter: &RecallLetter) -> bool {
    let Submitter { node, .. } = submitter;
    attempt(async {
        block_in_place(|| lookalikes::of_letter(letter).iter().try_for_each(|it| lookalikes::store(node, member, it)))?;
        find_unidentified(node, member, letter)?;
        let mut is_done = enforce_packs_and_orders(submitter, member, letter).await?;
        for (batch, details) in block_in_place(|| noticed(node, member, std::slice::from_ref(letter)))? {
            is_done &= enforce(submitter, &batch, details).await?;
        }
        if is_done {
            lines::publish_letter(submitter, member, &letter.id).await;
        }
        Ok::<_, Problem>(is_done && enforce_mixed_boxes(submitter, member).await?)
    })
    .await
}

/// Compares a new or changed letter with all products.
pub(super) fn find_unidentified(node: &Node, member: MemberId, letter: &RecallLetter) -> Result {
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
    block_in_place(|| unidentified::refresh(node, &finder, std::slice::from_ref(letter)))
}

/// Quarantines or marks the packs that a letter recalls by their serials, and publishes the letter of an issuer or regulator.
async fn enforce_packs_and_orders(
    submitter: Submitter<'_>,
    member: MemberId,
    letter: &RecallLetter,
) -> std::result::Result<bool, Problem> {
    if letter.kind != LetterKind::Notice {
        orders::publish(submitter, member, &letter.id).await?;
    }
    if letter.lines.iter().all(|line| line.serials().next().is_none()) {
        return Ok(true);
    }
    let is_done = enforce_own_packs(submitter, member, letter).await?;
    pack_orders::publish(submitter, member, &letter.id).await?;
    Ok(is_done)
}

async fn enforce_own_packs(submitter: Submitter<'_>, member: MemberId, letter: &RecallLetter) -> Result<bool> {
    let Submitter { node, .. } = submitter;
    let _guard = node.db().mutex(NoticeRelease::PENDING.name(), &member).lock_owned().await;
    block_packs(submitter, member, &block_in_place(|| recalled_packs(node, member, &letter.id))?).await
}

/// Blocks the boxes from mixed stock that may be of a recalled batch, and releases those that no longer are.
async fn enforce_mixed_boxes(submitter: Submitter<'_>, member: MemberId) -> Result<bool> {
    let Submitter { node, .. } = submitter;
    let blocked = blocked_boxes(node, member)?;
    if block_in_place(|| recalled_boxes(node, member))? == blocked {
        return Ok(true);
    }
    let guard = node.db().mutex(NoticeRelease::PENDING.name(), &member).lock_owned().await;
    let new = Vec::from_iter(&block_in_place(|| recalled_boxes(node, member))? - &blocked);
    if !block_packs(submitter, member, &new).await? {
        return Ok(false);
    }
    node.db().write(member, |tx| {
        new.into_iter().try_for_each(|pack| BLOCKED_BOXES.insert(tx, &(member, pack), &()))?;
        NoticeRelease::PENDING.insert(tx, &member, &String::new())
    })?;
    drop(guard);
    Ok(job::resume_all(node.db(), &NoticeRelease(submitter)).await)
}

fn blocked_boxes(node: &Node, member: MemberId) -> Result<BTreeSet<PackId>> {
    BLOCKED_BOXES.under(&node.view(), &member).keys().map(|key| Ok(key?.1)).collect()
}

fn recalled_boxes(node: &Node, member: MemberId) -> Result<BTreeSet<PackId>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut products = BTreeSet::new();
    for key in MIXES.under(&view, &member).keys() {
        products.extend(links::products(&index, member, &key?.1)?);
    }
    let mut packs = BTreeSet::new();
    for product in &products {
        for (pack, _) in
            Usability::new(node, index, member).mixed_boxes(product)?.into_iter().filter(|it| it.1.is_recall())
        {
            packs.extend(index.canonical_pack(&pack)?);
        }
    }
    Ok(packs)
}

/// Quarantines the packs on hand, and marks the dispensed ones. Returns true once the ledger shows both.
async fn block_packs(submitter: Submitter<'_>, member: MemberId, packs: &[PackId]) -> Result<bool> {
    let mut is_done = true;
    for packs in packs.chunks(quarantines::BATCH_SIZE) {
        is_done &= quarantines::quarantine(submitter, member, packs, Hold::Notice).await?;
    }
    if is_done {
        publication::mark_serials(submitter, member, packs).await?;
    }
    Ok(is_done)
}

/// Lists the packs on the ledger that a letter recalls by their serials, unless it has been lifted meanwhile.
fn recalled_packs(node: &Node, member: MemberId, id: &str) -> Result<Vec<PackId>> {
    let view = node.view();
    let letter = store::require(&view, member, id)?;
    if letter.status == LetterStatus::Lifted {
        return Ok(Vec::new());
    }
    Ok(Vec::from_iter(MedicineFinder::new(LedgerIndex::new(&view), member).packs(&letter)?))
}

/// Releases the packs of the member's lifted notices. Returns true once none is left.
pub(super) async fn release(submitter: Submitter<'_>, member: MemberId) -> std::result::Result<bool, Problem> {
    job::run(submitter.node.db(), &NoticeRelease(submitter), &member).await
}

/// The job that ends the effects of a member's lifted notices. Its intent is the ID of the newest one.
pub(super) struct NoticeRelease<'a>(Submitter<'a>);

impl Job for NoticeRelease<'_> {
    type Key = MemberId;
    type Intent = String;
    type Output = ();

    const PENDING: Table<MemberId, String> = Table::new("notice-lifted");

    fn scope(member: &MemberId) -> Scope {
        (*member).into()
    }

    async fn advance(&self, member: &MemberId, _: &String) -> std::result::Result<Option<()>, Problem> {
        let node = self.0.node;
        let is_pack_recalled = |index: &LedgerIndex<'_>, pack: &PackId| {
            let Some(leaf) = index.lot_of(pack)? else { return Ok(false) };
            let serials = Usability::new(node, *index, *member).recalled_serials(&pack.product)?;
            Ok(serials.find(&pack.serial).is_some_and(Restriction::is_recall)
                || boxes::is_under_suspicion(index, *member, pack)?
                || is_recalled(node, index, &(*member, pack.product.clone(), leaf.lot))?)
        };
        let is_done = quarantines::release(self.0, *member, is_pack_recalled).await?;
        publication::unmark_serials(self.0, *member, is_pack_recalled).await?;
        let mut ended =
            (&blocked_boxes(node, *member)? - &block_in_place(|| recalled_boxes(node, *member))?).into_iter();
        node.db().write(*member, |tx| ended.try_for_each(|pack| BLOCKED_BOXES.remove(tx, &(*member, pack))))?;
        for batch in publication::published(node, *member)? {
            if !is_recalled(node, &LedgerIndex::new(&node.view()), &batch)? {
                publication::withdraw(self.0, &batch).await?;
            }
        }
        Ok(is_done.then_some(()))
    }
}

async fn enforce_all(submitter: Submitter<'_>, member: MemberId, checked: &mut CheckedStock) -> Result {
    let node = submitter.node;
    let mut recalls = block_in_place(|| recalled_under_links(node, member))?;
    let letters = block_in_place(|| store::in_force(&node.view(), member))?;
    recalls.extend(block_in_place(|| noticed(node, member, &letters))?);
    let mut has_ended = false;
    for batch in publication::published(node, member)?.iter().filter(|batch| !recalls.contains_key(batch)) {
        has_ended |= !is_recalled(node, &LedgerIndex::new(&node.view()), batch)?;
    }
    // A removed link or a lifted recall ends a recall without any notice being lifted.
    if has_ended {
        node.db().write(member, |tx| NoticeRelease::PENDING.insert(tx, &member, &String::new()))?;
        job::resume_all(node.db(), &NoticeRelease(submitter)).await;
    }
    checked.retain(|batch, _| batch.0 != member || recalls.contains_key(batch));
    let mut result = Ok(());
    for (batch, details) in recalls {
        // Finding the packs reads every pack of the product, so do it only when the member's counts have changed.
        let stock = stock(node, &batch)?;
        if checked.get(&batch) != Some(&stock) {
            match enforce(submitter, &batch, details).await {
                Ok(true) => drop(checked.insert(batch, stock)),
                unfinished => result = result.and(unfinished.map(drop)),
            }
        }
    }
    for letter in &letters {
        if let Err(problem) = enforce_packs_and_orders(submitter, member, letter).await {
            tracing::error!(code = problem.code(), "the ledger lags behind a recall letter");
        }
    }
    result.and(enforce_mixed_boxes(submitter, member).await.map(drop))
}

/// Quarantines the member's packs of a batch and publishes the recall. Returns true once the ledger shows both.
async fn enforce(submitter: Submitter<'_>, batch: &Batch, details: (Severity, RecallReason)) -> Result<bool> {
    let node = submitter.node;
    // A release must not overtake a quarantine of the same packs.
    let _guard = node.db().mutex(NoticeRelease::PENDING.name(), &batch.0).lock_owned().await;
    // The notice may have been lifted while this task waited for its turn.
    if !is_recalled(node, &LedgerIndex::new(&node.view()), batch)? {
        return Ok(true);
    }
    let mut is_done = true;
    for packs in block_in_place(|| unquarantined(node, batch))?.chunks(quarantines::BATCH_SIZE) {
        is_done &= quarantines::quarantine(submitter, batch.0, packs, Hold::Notice).await?;
    }
    // Without a quorum the quarantine is queued, and publishing would only wait again.
    if is_done {
        publication::publish(submitter, batch, details).await?;
    }
    Ok(is_done)
}

/// Returns true if the batch is recalled in a way that its own leaves do not show.
fn is_recalled(node: &Node, index: &LedgerIndex<'_>, (member, product, lot): &Batch) -> Result<bool> {
    let restrictions = Usability::new(node, *index, *member).restrictions(product, lot)?;
    Ok(restrictions.iter().any(|restriction| restriction.is_recall() && !restriction.is_direct()))
}

fn noticed(node: &Node, member: MemberId, letters: &[RecallLetter]) -> Result<Recalls> {
    let view = node.view();
    let mut recalls = Recalls::new();
    for letter in letters.iter().filter(|letter| letter.kind == LetterKind::Notice || letter.is_received) {
        // Another member's order has the first code. Devices know nothing of those that staff have included or linked.
        let ordered = letter.lines.first().filter(|_| letter.is_received).and_then(|line| line.codes().next());
        let covered = publication::covered(&LedgerIndex::new(&view), member, &letter.lines)?;
        for (product, lots) in covered.into_iter().filter(|(product, _)| Some(product) != ordered.as_ref()) {
            for batch in lots.into_iter().map(|lot| (member, product.clone(), lot)) {
                // A regulator may have taken the batch out of the order.
                if !letter.is_received || is_recalled(node, &LedgerIndex::new(&view), &batch)? {
                    recalls.insert(batch, letter.class_and_cause());
                }
            }
        }
    }
    Ok(recalls)
}

/// Lists the batches whose medicine is recalled on the ledger under another of the member's codes.
fn recalled_under_links(node: &Node, member: MemberId) -> Result<Recalls> {
    let mut recalls = Recalls::new();
    let linked = links::all_linked(&LedgerIndex::new(&node.view()), member)?;
    if linked.is_empty() {
        return Ok(recalls);
    }
    let rows = Projected::read(node, &[&RestrictedLots])?;
    let index = rows.index();
    for product in linked {
        for lot in recalled_lots(&rows, &product)? {
            for other in links::products(&index, member, &product)?.into_iter().skip(1) {
                let lots = notices::matching_lots(&index, &other, lot.as_ref())?;
                let details = (Severity::NotStated, RecallReason::NotStated);
                recalls.extend(lots.into_iter().map(|lot| ((member, other.clone(), lot), details)));
            }
        }
    }
    Ok(recalls)
}

/// Lists a product's recalled or withdrawn lots. `None` stands for the whole product.
fn recalled_lots(rows: &Projected, product: &ProductCode) -> Result<Vec<Option<Lot>>> {
    let index = rows.index();
    let mut lots =
        Vec::from_iter(index.product(product)?.filter(|(_, leaf)| restricted::is_recalled(leaf.state)).map(|_| None));
    for lot in restricted::of_product(rows, product)? {
        lots.extend(
            index.lot(product, &lot)?.filter(|leaf| restricted::is_recalled(leaf.state)).map(|leaf| Some(leaf.lot)),
        );
    }
    Ok(lots)
}

fn stock(node: &Node, (member, product, lot): &Batch) -> Result<Vec<StockEntry>> {
    let mut stock = LedgerIndex::new(&node.view()).stock(Some(product), Some(lot))?;
    stock.retain(|row| row.member == *member);
    Ok(stock)
}

fn unquarantined(node: &Node, batch: &Batch) -> Result<Vec<PackId>> {
    let is_in_stock = |row: &StockEntry| matches!(row.standing, StockStatus::Held | StockStatus::InTransit);
    if !stock(node, batch)?.iter().any(is_in_stock) {
        return Ok(Vec::new());
    }
    quarantines::unquarantined(&LedgerIndex::new(&node.view()), batch.0, &batch.1, std::slice::from_ref(&batch.2))
}

/// The boxes from mixed stock that the ledger shows as recalled.
const BLOCKED_BOXES: Table<(MemberId, PackId), ()> = Table::new("stock-mix-blocked");
const INTERVAL: Duration = Duration::from_secs(5);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// The interval of full checks, which find changes that leave the counts as they were.
const RECHECK_INTERVAL: Duration = Duration::from_secs(3_600);
