//! The job that receives a checked delivery.
//!
//! ```text
//! confirm members' goods ─► record outside goods ─► tell the senders ─► book the journal, the order and the receipt
//! ```
//!
//! Each step plans again from the ledger, so it skips what an earlier attempt has done. If the rules refuse a step, for
//! example after a recall, the job ends. The receipt then keeps the packs that have arrived. Without any, it stays
//! incomplete until the delivery is sent again.

use super::{
    Source, advices,
    arrived::ArrivedPacks,
    contracts, counted, events, find_purchase, is_off_ledger,
    plan::Plan,
    receipts,
    receipts::{BY_BATCH, RECEIPTS, StoredReceipt},
    require_ready, throttle,
};
use crate::{
    domain::{
        prices::costs::OPENING_RECEIPTS,
        restrictions::notices,
        stock::{
            counted::{service as bulk, service::delivery_note::NotedBatch, types::EntryKind},
            notes::{MovementNote, RECEIPT_OF_ENTRY},
        },
        trade::service::orders::receipts::Purchase,
    },
    workflows::goods_in::types::{GoodsReceipt, NewDelivery, ReceiptAction},
};
use medproof_basics::{
    alert::Alert,
    caller::{Caller, StaffRole},
    code::Code,
    db::{Json, Scope, Table, Transaction},
    messages::Language,
};
use medproof_core::{
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{MemberId, ProductCode},
    leaf::ContractId,
};
use medproof_ledger::{contracts::OverrideRequest, index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid::parameter, names, problem::Problem, warning::Warning},
    contract_log::record_objection,
    countersigner, job,
    job::Job,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::idempotency;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{collections::BTreeSet, sync::OnceLock};
use tokio::task::block_in_place;

/// The job.
pub struct Receiving<'a> {
    submitter: Submitter<'a>,
    /// The language of the request that waits for the job, if there is one.
    requested_in: Option<Language>,
    /// The reason why the job ended without receiving the delivery.
    refusal: OnceLock<Problem>,
}

/// A delivery, with the authority under which it is received.
#[derive(Deserialize, Serialize)]
pub struct Intent {
    delivery: NewDelivery,
    #[serde(default)]
    source: Source,
    subject: String,
    staff: Vec<StaffRole>,
    role: Option<String>,
    countersigner: Option<String>,
    /// The overridden contracts, and the reason.
    contract_override: Option<(Vec<u32>, String)>,
}

/// The state of a delivery after its ledger steps.
pub struct Progress {
    purchase: Option<Purchase>,
    override_reason: Option<String>,
    countersigner: Option<String>,
    source: Source,
    arrived: ArrivedPacks,
    /// The delivery's plan, or the refusal that ended it.
    plan: Result<Plan, Problem>,
}

/// A member and the number of one of its receipts.
type ReceiptKey = (MemberId, u64);

/// Stores the job for a receipt, and reserves its goods on the order.
pub(super) fn start(
    tx: &Transaction<'_>,
    call: &MemberRequest<'_>,
    (delivery, source): (&NewDelivery, Source),
    stored: &StoredReceipt,
    purchase: Option<&Purchase>,
) -> Result<(), Problem> {
    let goods = ordered_goods(&stored.receipt)?;
    if let Some(purchase) = purchase.filter(|_| !goods.is_empty()) {
        purchase.reserve(tx, &Digest(stored.id), &goods)?;
    }
    if source == Source::Opening {
        OPENING_RECEIPTS.insert(tx, &(call.caller.member, Digest(stored.id)), &UnixMillis(stored.receipt.time_ms))?;
    }
    let contract_override = OverrideRequest::current().map(OverrideRequest::into_parts);
    let intent = Intent {
        delivery: delivery.clone(),
        source,
        subject: call.caller.subject.clone(),
        staff: call.caller.staff.clone(),
        countersigner: countersigner::current(),
        role: call.role.map(str::to_owned),
        contract_override: contract_override.map(|(ids, reason)| (ids.iter().map(|id| id.0).collect(), reason)),
    };
    Ok(Receiving::PENDING.insert(tx, &(call.caller.member, stored.receipt.number), &intent)?)
}

/// Runs the job for a request, and returns the complete receipt.
pub(super) async fn complete(
    submitter: Submitter<'_>,
    key: ReceiptKey,
    language: Language,
) -> Result<GoodsReceipt, Problem> {
    let db = submitter.node.db();
    let job = Receiving { requested_in: Some(language), ..Receiving::new(submitter) };
    job::run(db, &job, &key).await?;
    let stored = RECEIPTS.require(&db.read(), &key)?;
    match (job.refusal.into_inner(), stored.receipt.is_complete) {
        (Some(refusal), true) => return Err(refusal.advise("advice.partly-received").with("number", key.1)),
        (Some(refusal), false) => return Err(refusal),
        (None, false) => return Err(Problem::new(Code::NodeBusy).retry_after_s(1)),
        (None, true) => {}
    }
    if stored.resumed_ms.is_some() {
        db.write(key.0, |tx| {
            RECEIPTS.insert(tx, &key, &StoredReceipt { resumed_ms: None, ..RECEIPTS.require(tx, &key)? })
        })?;
    }
    Ok(stored.receipt)
}

impl Job for Receiving<'_> {
    type Key = ReceiptKey;
    type Intent = Json<Intent>;
    type Output = Progress;

    const PENDING: Table<ReceiptKey, Json<Intent>> = Table::new("goods-receipt-job");

    fn scope((member, _): &ReceiptKey) -> Scope {
        (*member).into()
    }

    async fn advance(&self, key: &ReceiptKey, intent: &Intent) -> Result<Option<Progress>, Problem> {
        let node = self.submitter.node;
        let stored = RECEIPTS.require(&node.view(), key)?;
        let caller =
            Caller { subject: intent.subject.clone(), member: key.0, staff: intent.staff.clone(), purpose: None };
        let call = MemberRequest { caller: &caller, role: intent.role.as_deref(), id: Digest(stored.id) };
        let contract_override = intent.contract_override.as_ref();
        let contract_override = contract_override
            .map(|(ids, reason)| OverrideRequest::new(ids.iter().copied().map(ContractId).collect(), reason));
        let sending = countersigner::scope(intent.countersigner.clone(), self.send_events(call, intent));
        let plan = match OverrideRequest::scope(contract_override.transpose()?, sending).await {
            Err(problem) if problem.is_server_error() => return Err(problem),
            plan => plan,
        };
        let purchase = block_in_place(|| find_purchase(node, key.0, &intent.delivery))?;
        let arrived =
            block_in_place(|| ArrivedPacks::find(&LedgerIndex::new(&node.view()), key.0, &intent.delivery, &stored))?;
        Ok(Some(Progress {
            purchase,
            arrived,
            override_reason: intent.delivery.override_reason.clone(),
            source: intent.source,
            countersigner: intent.countersigner.clone(),
            plan,
        }))
    }

    fn finish(&self, tx: &Transaction<'_>, key: &ReceiptKey, progress: Progress) -> Result<(), Problem> {
        let stored = RECEIPTS.require(tx, key)?;
        let request = Digest(stored.id);
        let book = || tx.savepoint(|tx| self.book(tx, key, stored.clone(), &progress));
        match countersigner::sync_scope(progress.countersigner.clone(), book) {
            Err(refusal) if !refusal.is_server_error() => {
                tracing::warn!(receipt = key.1, code = refusal.code(), "a delivery was refused after its check");
                self.refusal.get_or_init(|| refusal);
                progress.purchase.iter().try_for_each(|purchase| purchase.release(tx, &request))?;
                // An import sends its parts again under the same IDs, and so completes their receipts.
                let is_kept = progress.arrived.count() > 0 && matches!(progress.source, Source::GoodsIn | Source::Late);
                if is_kept { self.book_arrived(tx, key, stored, &progress) } else { Ok(()) }
            }
            booked => booked,
        }
    }

    fn after_commit(&self, (member, _): &ReceiptKey) {
        for change in [LocalChange::Stock, LocalChange::Orders] {
            self.submitter.node.local_changes().note(*member, change);
        }
    }
}

impl<'a> Receiving<'a> {
    /// Creates the job for the background task.
    pub const fn new(submitter: Submitter<'a>) -> Self {
        Self { submitter, requested_in: None, refusal: OnceLock::new() }
    }

    async fn send_events(&self, call: MemberRequest<'_>, intent: &Intent) -> Result<Plan, Problem> {
        let submitter = self.submitter;
        let delivery = &intent.delivery;
        let language = self.requested_in.unwrap_or(Language::English);
        let mut plan =
            throttle::run(delivery, || Plan::new(submitter.node, call.caller.member, delivery, intent.source)).await;
        block_in_place(|| contracts::check(submitter.node, call.caller.member, &mut plan))?;
        require_ready(&plan, language)?;
        let papers = delivery.supplier.iter().chain(&delivery.delivery_note).cloned().collect();
        let note = MovementNote::Receipt(papers, call.id.0);
        events::confirm_shipments(submitter, call, delivery, &plan, &note).await?;
        if intent.source != Source::Stock {
            events::record_outside_goods(submitter, call, (delivery, intent.source), language, &note).await?;
        }
        plan.own.dispute(submitter, call).await?;
        events::issue_to_wards(submitter, call, &plan, &note).await?;
        advices::acknowledge(submitter, call, delivery).await?;
        Ok(plan)
    }

    /// Books the counted goods in the journal and all goods without a shipment on the order, and completes the receipt.
    fn book(
        &self,
        tx: &Transaction<'_>,
        key: &ReceiptKey,
        mut stored: StoredReceipt,
        progress: &Progress,
    ) -> Result<(), Problem> {
        let plan = progress.plan.as_ref().map_err(Clone::clone)?;
        let (member, _) = *key;
        let request = Digest(stored.id);
        let now = self.submitter.node.clock().now();
        let view = self.submitter.node.view();
        plan.own.save(tx, &LedgerIndex::new(&view), (member, now))?;
        progress.arrived.mark_others(&LedgerIndex::new(&view), &mut stored)?;
        receipts::index_goods(tx, *key, plan)?;
        receipts::index_packs(tx, *key, &progress.arrived.scanned)?;
        let GoodsReceipt { supplier, delivery_note, order, staff, .. } = stored.receipt.clone();
        let papers = bulk::Delivery { supplier, delivery_note, order };
        let booking = bulk::Booking { member, staff: &staff, request };
        let entries = bulk::append_once(tx, self.submitter.node, booking, EntryKind::Receipt, |journal| {
            counted::book(self.submitter.node, journal, &papers, plan, progress.source)
        })?;
        entries.iter().try_for_each(|entry| RECEIPT_OF_ENTRY.insert(tx, &(member, entry.number), &request))?;
        let is_repeat = bulk::repeats::warning(tx, member, &entries).is_some()
            || super::repeats::has_repeat(tx, member, &stored.receipt)?;
        stored.receipt.warnings.extend(is_repeat.then_some(Warning::RepeatedEntry));
        alert_to_reports(tx, self.submitter.node, member, plan)?;
        for (error, reason) in &plan.overridden {
            record_objection(tx, self.submitter.node, member, error, reason.clone())?;
        }
        stored.resumed_ms = self.requested_in.is_none().then_some(now.0);
        save_complete(tx, key, stored, progress)
    }

    /// Completes a refused receipt with the packs that it has received.
    fn book_arrived(
        &self,
        tx: &Transaction<'_>,
        key: &ReceiptKey,
        mut stored: StoredReceipt,
        progress: &Progress,
    ) -> Result<(), Problem> {
        progress.arrived.remove_others(&LedgerIndex::new(&self.submitter.node.view()), &mut stored)?;
        for line in &mut stored.receipt.lines {
            // The issue to wards is the last step on the ledger.
            line.ward = line.ward.filter(|_| progress.plan.is_ok());
            BY_BATCH.insert(tx, &(key.0, names::product(&line.product)?, names::lot(&line.lot)?, key.1), &())?;
        }
        receipts::index_packs(tx, *key, &progress.arrived.scanned)?;
        stored.receipt.warnings.push(Warning::PartlyReceived);
        save_complete(tx, key, stored, progress)
    }
}

/// Books a receipt's goods without a shipment on its order, and stores it as complete.
fn save_complete(
    tx: &Transaction<'_>,
    key @ (member, _): &ReceiptKey,
    mut stored: StoredReceipt,
    progress: &Progress,
) -> Result<(), Problem> {
    let request = Digest(stored.id);
    mark_scanned(tx, *member, &stored.receipt)?;
    let goods = ordered_goods(&stored.receipt)?;
    match &progress.purchase {
        Some(purchase) if goods.is_empty() => purchase.release(tx, &request)?,
        Some(purchase) => {
            purchase.book_receipt(tx, &request, &goods, progress.override_reason.as_deref())?;
            purchase.link_packs(tx, &packs_id(*member, &request), std::mem::take(&mut stored.ordered_packs))?;
        }
        None => {}
    }
    stored.receipt.is_complete = true;
    Ok(RECEIPTS.insert(tx, key, &stored)?)
}

/// Raises the alerts that the member has missed, because it had none of a batch when its recall was reported.
fn alert_to_reports(tx: &Transaction<'_>, node: &Node, member: MemberId, plan: &Plan) -> Result<(), Problem> {
    let warned = plan.lines.iter().filter(|line| line.warning == Some(Warning::RecallReported));
    let batches = BTreeSet::from_iter(warned.flat_map(|line| &line.contents).map(|(product, lot, _)| (product, lot)));
    for (product, lot) in batches {
        if let Some(cause) = notices::foreign_report(&LedgerIndex::new(&node.view()), member, product, lot)? {
            let details =
                json!({ "item": { "product": names::product_text(product), "lot": lot.as_str() }, "cause": cause });
            let alert = Alert::new("stock", Code::NodeRecallReported.as_str(), node.clock().now(), details)?;
            alert.for_member(member).save_unless_duplicate(tx)?;
        }
    }
    Ok(())
}

/// Notes the batches of the scanned packs, so that nobody counts them again under the delivery note.
fn mark_scanned(tx: &Transaction<'_>, member: MemberId, receipt: &GoodsReceipt) -> Result<(), Problem> {
    let Some(note) = &receipt.delivery_note else { return Ok(()) };
    for line in
        receipt.lines.iter().filter(|line| matches!(line.action, ReceiptAction::Record | ReceiptAction::Receive))
    {
        let (product, lot) = (&names::product(&line.product)?, &names::lot(&line.lot)?);
        NotedBatch { member, note, product, lot, is_counted: false, site: None }.mark(tx)?;
    }
    Ok(())
}

/// Lists the goods that no shipment on the ledger covers, which goods-in must count for the order.
fn ordered_goods(receipt: &GoodsReceipt) -> Result<Vec<(ProductCode, u32)>, Problem> {
    let lines = receipt.lines.iter().filter(|line| is_off_ledger(line.action));
    lines
        .map(|line| Ok((names::product(&line.product)?, u32::try_from(line.packs).map_err(|_| parameter("quantity"))?)))
        .collect()
}

/// Returns the ID under which an order lists the scanned packs of a receipt.
pub(crate) fn packs_id(member: MemberId, request: &Digest) -> Digest {
    step_id(member, request, b"packs")
}

fn step_id(member: MemberId, request: &Digest, content: &[u8]) -> Digest {
    idempotency(member, &sha256(content).0, &request.0)
}
