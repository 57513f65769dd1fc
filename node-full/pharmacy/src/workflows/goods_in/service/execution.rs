//! The job that receives a checked delivery.
//!
//! ```text
//! confirm members' goods ─► record outside goods ─► tell the senders ─► book the journal, the order and the receipt
//! ```
//!
//! Each step plans again from the ledger, so it skips what an earlier attempt has done. If the rules refuse a step, for
//! example after a recall, the job ends and the receipt stays incomplete until the delivery is sent again.

use super::{
    advices, contracts, find_purchase, is_off_ledger,
    plan::{Plan, PlannedLine},
    receipts::{RECEIPTS, StoredReceipt},
    record, require_ready,
};
use crate::{
    domain::{
        action::ReceiptParams,
        stock::counted::{service as bulk, types::EntryKind},
        trade::service::orders::receipts::Purchase,
    },
    workflows::{
        goods_in::types::{GoodsReceipt, NewDelivery, ReceiptAction, ReceiptLine},
        packs::{
            service as packs,
            service::{ActionRequest, RequestItem},
        },
    },
};
use futures_util::{StreamExt, stream};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::{Json, Scope, Table, Transaction},
    messages::Language,
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{MemberId, ProductCode},
    leaf::ContractId,
};
use medproof_ledger::{contracts::OverrideRequest, index::LedgerIndex, local_changes::LocalChange};
use medproof_platform::{
    api::{invalid::parameter, names, problem::Problem},
    contract_log::record_objection,
    job,
    job::Job,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::{
    Rule,
    body::{EventBody, SiteId, idempotency, number},
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::sync::OnceLock;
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
    subject: String,
    staff: Vec<StaffRole>,
    role: Option<String>,
    /// The overridden contracts, and the reason.
    contract_override: Option<(Vec<u32>, String)>,
}

/// The state of a delivery after its ledger steps.
pub struct Progress {
    purchase: Option<Purchase>,
    override_reason: Option<String>,
    /// The delivery's plan, or the refusal that ended it.
    plan: Result<Plan, Problem>,
}

/// A member and the number of one of its receipts.
type ReceiptKey = (MemberId, u64);

/// Stores the job for a receipt, and reserves its goods on the order.
pub(super) fn start(
    tx: &Transaction<'_>,
    call: &MemberRequest<'_>,
    delivery: &NewDelivery,
    stored: &StoredReceipt,
    purchase: Option<&Purchase>,
) -> Result<(), Problem> {
    let goods = ordered_goods(&stored.receipt)?;
    if let Some(purchase) = purchase.filter(|_| !goods.is_empty()) {
        purchase.reserve(tx, &Digest(stored.id), &goods)?;
    }
    let contract_override = OverrideRequest::current().map(OverrideRequest::into_parts);
    let intent = Intent {
        delivery: delivery.clone(),
        subject: call.caller.subject.clone(),
        staff: call.caller.staff.clone(),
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
    if !stored.receipt.is_complete {
        return Err(job.refusal.into_inner().unwrap_or_else(|| Problem::new(Code::NodeBusy).retry_after_s(1)));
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
        let id = Digest(RECEIPTS.require(&self.submitter.node.view(), key)?.id);
        let caller =
            Caller { subject: intent.subject.clone(), member: key.0, staff: intent.staff.clone(), purpose: None };
        let call = MemberRequest { caller: &caller, role: intent.role.as_deref(), id };
        let contract_override = intent.contract_override.as_ref();
        let contract_override = contract_override
            .map(|(ids, reason)| OverrideRequest::new(ids.iter().copied().map(ContractId).collect(), reason));
        let plan = match OverrideRequest::scope(
            contract_override.transpose()?,
            self.send_events(call, &intent.delivery),
        )
        .await
        {
            Err(problem) if problem.is_server_error() => return Err(problem),
            plan => plan,
        };
        let purchase = block_in_place(|| find_purchase(self.submitter.node, key.0, &intent.delivery))?;
        Ok(Some(Progress { purchase, override_reason: intent.delivery.override_reason.clone(), plan }))
    }

    fn finish(&self, tx: &Transaction<'_>, key: &ReceiptKey, progress: Progress) -> Result<(), Problem> {
        let stored = RECEIPTS.require(tx, key)?;
        let request = Digest(stored.id);
        match tx.savepoint(|tx| self.book(tx, key, stored, &progress)) {
            Err(refusal) if !refusal.is_server_error() => {
                tracing::warn!(receipt = key.1, code = refusal.code(), "a goods receipt stays incomplete");
                self.refusal.get_or_init(|| refusal);
                progress.purchase.map_or(Ok(()), |purchase| purchase.release(tx, &request))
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

    async fn send_events(&self, call: MemberRequest<'_>, delivery: &NewDelivery) -> Result<Plan, Problem> {
        let submitter = self.submitter;
        let language = self.requested_in.unwrap_or(Language::English);
        let mut plan = block_in_place(|| Plan::new(submitter.node, call.caller.member, delivery));
        block_in_place(|| contracts::check(submitter.node, call.caller.member, &mut plan))?;
        require_ready(&plan, language)?;
        confirm_shipments(submitter, call, delivery, &plan).await?;
        record_outside_goods(submitter, call, delivery, language).await?;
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
        let counted = counted_lines(&stored.receipt, bulk::location(self.submitter.node, member, None)?)?;
        let GoodsReceipt { supplier, delivery_note, order, staff, .. } = stored.receipt.clone();
        let papers = bulk::Delivery { supplier, delivery_note, order };
        let booking = bulk::Booking { member, staff: &staff, request };
        bulk::append_once(tx, now, booking, EntryKind::Receipt, |journal| {
            bulk::append_receipt(self.submitter.node, journal, &papers, &counted)
        })?;
        let goods = ordered_goods(&stored.receipt)?;
        if let Some(purchase) = progress.purchase.as_ref().filter(|_| !goods.is_empty()) {
            purchase.book_receipt(tx, &request, &goods, progress.override_reason.as_deref())?;
            purchase.link_packs(tx, &step_id(member, &request, b"packs"), std::mem::take(&mut stored.ordered_packs))?;
        }
        for (error, reason) in &plan.overridden {
            record_objection(tx, self.submitter.node, member, error, reason.clone())?;
        }
        stored.receipt.is_complete = true;
        stored.resumed_ms = self.requested_in.is_none().then_some(now.0);
        Ok(RECEIPTS.insert(tx, key, &stored)?)
    }
}

/// Lists the goods that no shipment on the ledger covers, which goods-in must count for the order.
fn ordered_goods(receipt: &GoodsReceipt) -> Result<Vec<(ProductCode, u32)>, Problem> {
    let lines = receipt.lines.iter().filter(|line| is_off_ledger(line.action));
    lines
        .map(|line| Ok((names::product(&line.product)?, u32::try_from(line.packs).map_err(|_| parameter("quantity"))?)))
        .collect()
}

fn counted_lines(receipt: &GoodsReceipt, site: SiteId) -> Result<Vec<bulk::StockLine>, Problem> {
    let stock_line = |line: &ReceiptLine| {
        let product = names::product(&line.product)?;
        Ok(bulk::StockLine { product, lot: names::lot(&line.lot)?, site, quantity: line.packs, expiry: None })
    };
    receipt.lines.iter().filter(|line| line.action == ReceiptAction::Count).map(stock_line).collect()
}

/// Confirms the arrival of the packs and cases that members shipped.
async fn confirm_shipments(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,

    delivery: &NewDelivery,
    plan: &Plan,
) -> Result<(), Problem> {
    let shipped = |line: &(&PlannedLine, _)| matches!(line.0.outcome, Ok(ReceiptAction::Receive));
    let lines = plan.lines.iter().zip(&delivery.lines).filter(shipped);
    let items: Vec<_> = lines.map(|(_, line)| RequestItem { code: line.code.clone(), amount: None }).collect();
    if items.is_empty() {
        return Ok(());
    }
    // An earlier attempt may have confirmed a part of the goods, so the event's ID depends on those that are left.
    let codes = json!(items.iter().map(|item| &item.code).collect::<Vec<_>>()).to_string();
    let params = ReceiptParams {
        site: SiteId(submitter.node.config().member.site),
        order: delivery.order.as_deref().map(str::trim),
        override_reason: delivery.override_reason.as_deref(),
    };
    let request = ActionRequest { kind: number::RECEIVE, call: step(call, codes.as_bytes()), capacity: None, params };
    packs::act(submitter, request, items).await?.left_out.into_iter().flatten().next().map_or(Ok(()), Err)
}

/// Sends the events that record outside goods. It plans again after each stage, because another hospital may record
/// the same product or batch at the same time.
async fn record_outside_goods(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
    language: Language,
) -> Result<(), Problem> {
    for _ in 0..MAX_STAGES {
        let events = block_in_place(|| {
            let plan = Plan::new(submitter.node, call.caller.member, delivery);
            require_ready(&plan, language)?;
            record::next_events(&LedgerIndex::new(&submitter.node.view()), &plan)
        })?;
        if events.is_empty() {
            return Ok(());
        }
        let send = |act| async move {
            let body = EventBody::new(Digest::ZERO, act);
            let call = step(call, &body.to_bytes());
            call.send(submitter, EventBody { idempotency: call.id, ..body }, None).await.err()
        };
        let problems: Vec<_> = stream::iter(events).map(send).buffer_unordered(MAX_IN_FLIGHT).collect().await;
        let is_race = |problem: &Problem| {
            matches!(problem.known(), Some(Code::Rule(Rule::ProductPresent | Rule::LotPresent | Rule::PackPresent)))
        };
        if let Some(problem) = problems.into_iter().flatten().find(|problem| !is_race(problem)) {
            return Err(problem);
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

/// Derives the request of one step from the delivery's request.
pub(super) fn step<'a>(call: MemberRequest<'a>, content: &[u8]) -> MemberRequest<'a> {
    MemberRequest { id: step_id(call.caller.member, &call.id, content), ..call }
}

fn step_id(member: MemberId, request: &Digest, content: &[u8]) -> Digest {
    idempotency(member, &sha256(content).0, &request.0)
}

/// Maximum number of planning rounds: four stages, the final check, and room for races with other hospitals.
const MAX_STAGES: usize = 8;

/// Maximum number of events in flight.
const MAX_IN_FLIGHT: usize = 32;
