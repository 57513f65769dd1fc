//! Corrects the batch of a recorded pack whose code names none, before or after dispensing.
//!
//! ```text
//! store the job ─► record the batch if it is new ─► move the pack ─► update the records ─► rebook a counted box
//! ```
//!
//! A pack can move into a recalled batch, but never out of a restricted one.

use super::{counted, scanned_pack, sync};
use crate::{
    domain::{
        controlled,
        medicines::service::{changes, links, own},
        restrictions::{enforcement, mixed, notices, spoiled, stock_holds, types::HoldReason, usability::Usability},
        scanned,
        stock::{
            counted::{
                service::{
                    batch::{Batch, expiry_mismatch, signed},
                    box_contents,
                    corrections::{Correction, Moment},
                    journal::{self, BATCH_ENTRIES},
                    restatement::REASSIGNED_BOXES,
                    scan,
                    scanned_boxes::{self, BOX_ENTRIES},
                    writer::{self, Booking, JournalWriter},
                },
                types::{EntryKind, JournalEntry},
            },
            notes::BATCH_CORRECTED,
        },
    },
    workflows::{dispensing::types::BatchCorrectionRequest, holds},
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::{Json, Scope, Table, Transaction},
};
use medproof_core::{
    hash::Digest,
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    leaf::State,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    local_changes::LocalChange,
    node::Node,
};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    job::{self, Job},
    submit::{
        Submitter,
        actor::{self, RequestActor},
        call::{MemberRequest, recorded},
        types::LedgerReceipt,
    },
};
use medproof_records::PatientRecordStore;
use medproof_rules::{
    Rule,
    body::{Act, Capacity, EventBody, LotRelease, PackLotCorrection, SiteId},
};
use serde::{Deserialize, Serialize};
use std::sync::OnceLock;
use tokio::task::block_in_place;

/// The job.
pub struct BatchCorrection<'a> {
    submitter: Submitter<'a>,
    records: &'a PatientRecordStore,
    /// The reason why the job ended without a correction.
    refusal: OnceLock<Problem>,
}

/// The right batch, with the authority under which the pack moves there.
#[derive(Clone, Deserialize, Serialize)]
pub struct Intent {
    lot: String,
    /// The expiry day, for a batch that the ledger lacks under the pack's code.
    expiry: u32,
    subject: String,
    staff: Vec<StaffRole>,
    /// Whether the pack follows its corrected receipt.
    #[serde(default)]
    follows_receipt: bool,
    /// The batch that the pack leaves.
    #[serde(default)]
    wrong: Option<String>,
}

/// Stores the job for a pack whose receipt is corrected. Its patients' records follow even if the pack cannot.
pub(crate) fn follow_receipt(
    tx: &Transaction<'_>,
    caller: &Caller,
    (pack, wrong): (PackId, &Lot),
    (lot, expiry): (&Lot, Day),
) -> Result<(), Problem> {
    let call = actor::ensure_request_id(MemberRequest { caller, role: None, id: Digest::ZERO })?;
    RequestActor::insert(tx, &call, false)?;
    let Caller { subject, staff, .. } = caller.clone();
    let intent = Intent {
        lot: lot.as_str().to_owned(),
        expiry: expiry.0,
        subject,
        staff,
        follows_receipt: true,
        wrong: Some(wrong.as_str().to_owned()),
    };
    Ok(BatchCorrection::PENDING.insert(tx, &(caller.member, pack, call.id), &intent)?)
}

/// Moves a pack to the batch that is printed on it.
pub async fn correct(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &BatchCorrectionRequest,
) -> Result<LedgerReceipt, Problem> {
    let node = submitter.node;
    let call = actor::ensure_request_id(call)?;
    let member = call.caller.member;
    let key = (member, scanned_pack(&LedgerIndex::new(&node.view()), &request.code)?, call.id);
    if call.sent_before(node)?.is_none() {
        let intent = block_in_place(|| plan(node, &call, &key.1, request))?;
        node.db().write(member, |tx| {
            RequestActor::insert(tx, &call, false)?;
            BatchCorrection::PENDING.insert(tx, &key, &intent)
        })?;
    }
    let job = BatchCorrection::new(submitter, records);
    job::run(node.db(), &job, &key).await?;
    let Some((_, receipt)) = call.sent_before(node)? else {
        return Err(job.refusal.into_inner().unwrap_or_else(|| Problem::new(Code::NodeBusy).retry_after_s(1)));
    };
    block_in_place(|| counted::catch_up(node, records))?;
    enforcement::enforce_now(submitter, member).await;
    holds::quarantine_spoiled(submitter, call, vec![request.code.clone()]).await;
    Ok(recorded(&receipt))
}

/// Checks that the caller's member may take the pack out of its batch, and returns that batch's number.
pub(crate) fn check(node: &Node, call: &MemberRequest<'_>, pack: &PackId) -> Result<Lot, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let lot = index.lot_of(pack)?.ok_or_else(|| Problem::new(Rule::PackAbsent))?.lot;
    if let Some(first) = Usability::new(node, index, call.caller.member).restrictions(&pack.product, &lot)?.first() {
        return Err(first.problem().advise("advice.restricted-batch"));
    }
    call.check(node, act(&index, pack, &lot)?).map_err(|problem| match problem.known() {
        Some(Code::Rule(Rule::State(State::Recalled, _))) => problem.advise("advice.restricted-batch"),
        _ => problem,
    })?;
    Ok(lot)
}

fn plan(
    node: &Node,
    call: &MemberRequest<'_>,
    pack: &PackId,
    request: &BatchCorrectionRequest,
) -> Result<Intent, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let typed = names::lot(request.lot.trim())?;
    if scanned::read(&index, &request.code)?.1.lot.is_some_and(|printed| !printed.is_same(&typed)) {
        return Err(invalid::parameter("lot").because("invalid.scan-and-lot"));
    }
    let wrong = check(node, call, pack)?;
    if wrong.is_same(&typed) && !is_from_other_medicine(&index, call.caller.member, pack)? {
        return Err(invalid::value("lot", typed.as_str(), "invalid.same-batch"));
    }
    let typed_expiry = request.expiry.as_deref().map(names::day).transpose()?;
    let (lot, expiry) = match (known_batch(&index, call.caller.member, &pack.product, &typed)?, typed_expiry) {
        (Some((_, known)), Some(typed)) if known != typed && known != own::UNKNOWN_EXPIRY => {
            return Err(expiry_mismatch(typed, known));
        }
        (Some(known), _) => known,
        (None, Some(expiry)) => (typed, expiry),
        (None, None) => return Err(invalid::parameter("expiry").because("invalid.new-batch-expiry")),
    };
    controlled::require_countersigner_for(&index, call.caller.member, [(&pack.product, Some(&lot), None)])?;
    let Caller { subject, staff, .. } = call.caller.clone();
    Ok(Intent {
        lot: lot.as_str().to_owned(),
        expiry: expiry.0,
        subject,
        staff,
        follows_receipt: false,
        wrong: Some(wrong.as_str().to_owned()),
    })
}

/// Returns true if a scanned box still has the batch of the counted stock it left, although their codes are no longer linked.
pub(crate) fn is_from_other_medicine(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
) -> Result<bool, Problem> {
    let key = (member, pack.clone());
    let Some(number) = BOX_ENTRIES.get(index.view(), &key)? else { return Ok(false) };
    let Some(taken) = scanned_boxes::if_unlinked(index, &key, number)? else { return Ok(false) };
    let lot = names::lot(&taken.lot)?;
    Ok(index.lot_of(pack)?.is_some_and(|it| it.lot.is_same(&lot)))
}

/// Finds a batch's spelling and expiry date under any code of the medicine.
pub(crate) fn known_batch(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    typed: &Lot,
) -> Result<Option<(Lot, Day)>, Problem> {
    for code in links::products(index, member, product)? {
        let spellings = notices::matching_lots(index, &code, Some(typed))?;
        let Some(lot) = spellings.iter().find(|lot| *lot == typed).or(spellings.first()) else { continue };
        let leaf = index.lot(&code, lot)?.ok_or_else(|| Problem::new(Rule::LotAbsent))?;
        return Ok(Some((lot.clone(), own::printed_expiry(index, member, &code, &leaf)?)));
    }
    Ok(None)
}

fn act(index: &LedgerIndex<'_>, pack: &PackId, lot: &Lot) -> Result<Act, Problem> {
    let items = items::resolve(index, Capacity::Holder, &[ItemReference::Pack(pack.clone())])?.items;
    Ok(Act::PackLotCorrect(PackLotCorrection { lot: lot.clone(), items }))
}

impl<'a> BatchCorrection<'a> {
    /// Creates the job.
    pub const fn new(submitter: Submitter<'a>, records: &'a PatientRecordStore) -> Self {
        Self { submitter, records, refusal: OnceLock::new() }
    }

    async fn send(&self, call: MemberRequest<'_>, pack: &PackId, intent: &Intent) -> Result<(), Problem> {
        let node = self.submitter.node;
        let lot = names::lot(&intent.lot)?;
        if call.sent_before(node)?.is_none() {
            // A notice may have arrived while the job waited.
            block_in_place(|| check(node, &call, pack))?;
        }
        if LedgerIndex::new(&node.view()).lot(&pack.product, &lot)?.is_none() {
            let fields = LotRelease { product: pack.product.clone(), lot: lot.clone(), expiry: Day(intent.expiry) };
            call.step(b"lot").submit(self.submitter, Act::LotRecord(fields)).await?;
        }
        let body = EventBody::new(call.id, act(&LedgerIndex::new(&node.view()), pack, &lot)?);
        let receipt = call.send(self.submitter, body, Some(Capacity::Holder)).await?;
        Ok(block_in_place(|| sync::apply(node, self.records, &[receipt.index]))?)
    }
}

impl Job for BatchCorrection<'_> {
    /// The member, the pack and the request's ID.
    type Key = (MemberId, PackId, Digest);
    type Intent = Json<Intent>;
    type Output = Result<Intent, Problem>;

    const PENDING: Table<Self::Key, Json<Intent>> = Table::new("batch-correction-job");

    fn scope((member, ..): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, pack, id): &Self::Key, intent: &Intent) -> Result<Option<Self::Output>, Problem> {
        let caller =
            Caller { subject: intent.subject.clone(), member: *member, staff: intent.staff.clone(), purpose: None };
        let node = self.submitter.node;
        let right = &names::lot(&intent.lot)?;
        let Some(wrong) = &LedgerIndex::new(&node.view()).lot_of(pack)? else {
            return Ok(Some(Err(Problem::new(Rule::PackAbsent))));
        };
        if let Err(problem) = self.send(MemberRequest { caller: &caller, role: None, id: *id }, pack, intent).await {
            if problem.is_server_error() {
                return Err(problem);
            }
            if !intent.follows_receipt {
                return Ok(Some(Err(problem)));
            }
            let batches = (&wrong.lot, Some((right, Day(intent.expiry))));
            block_in_place(|| sync::revise_records(node, self.records, &caller, pack, batches))?;
        }
        Ok(Some(Ok(intent.clone())))
    }

    fn finish(
        &self,
        tx: &Transaction<'_>,
        (member, pack, id): &Self::Key,
        result: Self::Output,
    ) -> Result<(), Problem> {
        match result {
            Ok(intent) => {
                changes::note(tx, *member, &pack.product)?;
                let booking = Booking { member: *member, staff: &intent.subject, request: *id };
                let lot = names::lot(&intent.lot)?;
                writer::append_once(tx, self.submitter.node, booking, EntryKind::Receipt, |journal| {
                    let Some(current) = journal.index.lot_of(pack)? else { return Ok(()) };
                    if !current.lot.is_same(&lot) {
                        // Its batch is blocked, so it keeps that number. A recall of the right one must still reach it.
                        return Ok(mixed::add_misnamed_box(tx, *member, pack, [&current.lot, &lot])?);
                    }
                    if !intent.follows_receipt {
                        mixed::settle_box(tx, &journal.index, (*member, pack), &lot)?;
                    }
                    rebook(journal, pack, &lot)?;
                    if !intent.follows_receipt {
                        mark_if_spoiled(journal, pack, &lot)?;
                    }
                    let Some(wrong) = &intent.wrong else { return Ok(()) };
                    box_contents::follow(self.submitter.node, journal, pack, &names::lot(wrong)?)
                })?;
            }
            Err(refusal) => {
                tracing::warn!(code = refusal.code(), "a pack's batch was not corrected");
                self.refusal.get_or_init(|| refusal);
            }
        }
        Ok(())
    }

    fn after_commit(&self, (member, ..): &Self::Key) {
        self.submitter.node.local_changes().note(*member, LocalChange::Stock);
    }
}

/// Gives a counted box back to the wrong batch, and takes it from the right one.
///
/// If the right batch has no such box on the books, or an adjustment may have booked it, the stock stays until a count. The
/// box's entry still moves, because corrected receipts and temperature logs find boxes by their entries.
pub(super) fn rebook(journal: &mut JournalWriter<'_>, pack: &PackId, lot: &Lot) -> Result<(), Problem> {
    let member = journal.booking.member;
    let key = (member, pack.clone());
    let Some(number) = BOX_ENTRIES.get(journal.tx, &key)? else { return Ok(()) };
    let taken = journal::entry(journal.tx, member, number)?;
    let site = SiteId(taken.site);
    let wrong = Batch::find(&journal.index, &names::product(&taken.product)?, &names::lot(&taken.lot)?)?;
    if wrong.lot.is_same(lot) && links::products(&journal.index, member, &pack.product)?.contains(&wrong.product) {
        return Ok(());
    }
    let root = Correction::root(journal.tx, member, number)?;
    let is_counted = |batch: &Batch| journal.count_after(batch, site, root).map(|count| count.is_some());
    let is_reassigned = REASSIGNED_BOXES.contains(journal.tx, &(member, number))?;
    for right in scan::in_stock(&journal.index, member, &pack.product, Some(lot))?.iter().filter(|_| !is_reassigned) {
        let stock = journal.stock(right, site)?;
        let has_box = stock.free() >= stock.contents.size() && !is_adjusted_since(journal, right, &taken)?;
        if (has_box || is_counted(right)?) && (is_counted(&wrong)? || !is_adjusted_since(journal, &wrong, &taken)?) {
            let is_sorted = is_counted(&wrong)?;
            let returned = signed(journal.stock(&wrong, site)?.contents.size());
            journal.amend((&wrong, site), &taken, returned, BATCH_CORRECTED)?;
            if !is_sorted {
                journal.reopen_mixes(&wrong, site, Moment::time_of(journal.tx, member, &taken)?)?;
            }
            let number = journal.amend((right, site), &taken, -signed(stock.contents.size()), BATCH_CORRECTED)?;
            return Ok(BOX_ENTRIES.insert(journal.tx, &key, &number)?);
        }
    }
    if !is_reassigned && !is_counted(&wrong)? {
        journal.request_recount(&wrong, site)?;
    }
    if let Some(right) = journal.counted_batches(&pack.product)?.iter().find(|it| it.lot.is_same(lot)) {
        let number = journal.reassign_box([&wrong, right], &taken)?;
        BOX_ENTRIES.insert(journal.tx, &key, &number)?;
    }
    Ok(())
}

/// Marks a counted box as spoiled if a temperature log has put its right batch on hold since the box was scanned.
fn mark_if_spoiled(journal: &JournalWriter<'_>, pack: &PackId, lot: &Lot) -> Result<(), Problem> {
    let member = journal.booking.member;
    let Some(number) = BOX_ENTRIES.get(journal.tx, &(member, pack.clone()))? else { return Ok(()) };
    let taken_ms = Moment::time_of(journal.tx, member, &journal::entry(journal.tx, member, number)?)?;
    for batch in journal.counted_batches(&pack.product)?.iter().filter(|it| it.lot.is_same(lot)) {
        let holds = stock_holds::on_parts(journal.tx, &batch.key(member))?;
        if holds.iter().any(|(hold, _)| hold.reason == HoldReason::Temperature && hold.time_ms >= taken_ms) {
            spoiled::mark_pack(journal.tx, &journal.index, member, pack)?;
        }
    }
    Ok(())
}

/// Returns true if the batch has an adjustment at the location of `earlier`, after that entry.
fn is_adjusted_since(journal: &JournalWriter<'_>, batch: &Batch, earlier: &JournalEntry) -> Result<bool, Problem> {
    let member = journal.booking.member;
    let start = (member, batch.product.clone(), batch.lot.clone(), earlier.number);
    for key in BATCH_ENTRIES.under(journal.tx, &batch.key(member)).after(Some(&start)).keys() {
        let entry = journal::entry(journal.tx, member, key?.3)?;
        if entry.kind == EntryKind::Adjustment && entry.site == earlier.site {
            return Ok(true);
        }
    }
    Ok(false)
}
