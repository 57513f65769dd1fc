//! Dispensing to a patient: one operation that both submits the ledger event and writes the patient's record.
//!
//! ```text
//! check, and store the link to the patient ─► sign and send the event ─► write the record ─► respond
//!                                                       └─ after a crash: [`sync`] finds the event in the log and writes the record
//! ```
//!
//! The ledger is authoritative: the stored link between a dispensing and a patient has no effect unless the event
//! reaches the ledger or the outbox.

pub mod admission;
pub mod batch_correction;
pub mod counted;
pub mod counted_box;
pub mod counted_correction;
mod departed_pack;
mod late;
mod late_off_ledger;
pub mod late_pack;
pub mod lost;
mod record;
mod repeats;
pub mod reported;
pub(crate) mod resized;
pub(crate) mod return_correction;
mod returned_box;
pub mod returns;
pub mod sync;
mod undo;
pub mod witnessed;

use crate::{
    domain::{
        action::ActionParams,
        medicines::{
            service::own,
            types::quantity::{BaseUnit, PackContents},
        },
        pack_history as history,
        pack_history::HistoryReader,
        prescriptions::entry::patient_id,
        restrictions::handed_over::REFUSED,
        scanned,
        settings::{self, PharmacySettings},
        stock::{
            counted::{
                service::{
                    batch::Amount, dispensing::Demand, returned_boxes, scan::NamedBatch, scanned_boxes::BOX_ENTRIES,
                },
                types::BatchName,
            },
            handover,
            late::{LATE_REQUESTS, LateEntry},
        },
    },
    workflows::{
        dispensing::types::{DispenseRequest, DispensingList, DispensingRecord},
        packs::{
            service as packs,
            service::{ActionRequest, ActionResult, RequestItem},
        },
    },
};
use medproof_basics::{caller::Caller, code::Code, keyring::to_hex};
use medproof_core::{coverage::is_same_lot, event::EventKind, hash::Digest, identity::PackId};
use medproof_ledger::{
    index::LedgerIndex,
    items::ItemReference,
    node::{Node, SubmitStatus},
};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    permission,
    submit::{Submitter, actor, actor::RequestActor, call::MemberRequest},
};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore, ResourceId};
use medproof_rules::{
    Rule,
    body::{SiteId, number},
};
use std::{cmp::Reverse, num::NonZeroU16};
use tokio::task::block_in_place;
pub(crate) use undo::has_reversible;
use undo::reverse;
pub use undo::{default_kind, undo, undo_items};

/// A request to dispense, with everything that it needs.
struct Handout<'a> {
    node: &'a Node,
    submitter: Submitter<'a>,
    settings: PharmacySettings,
    records: &'a PatientRecordStore,
    call: MemberRequest<'a>,
    patient: ResourceId,
    /// The site that the query names, which defaults to the store.
    site: SiteId,
    request: &'a DispenseRequest,
    late: Option<&'a LateEntry>,
}

/// The stock that a request takes from. A scanned counted box has become a pack by the time this is decided.
enum Source {
    /// Stock without serials, which the journal holds.
    Counted(NamedBatch),
    /// A pack with a serial, which the ledger holds.
    Pack(PackId),
}

impl Handout<'_> {
    fn source(&self) -> Result<Source, Problem> {
        if let Some(named) = counted::named_batch(self)? {
            return Ok(Source::Counted(named));
        }
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let pack = scanned_pack(&index, &self.request.code)?;
        let returned = || returned_boxes::available(&index, self.call.caller.member, &pack, Some(&self.call.id));
        let was_counted = || BOX_ENTRIES.contains(&view, &(self.call.caller.member, pack.clone()));
        if self.request.location.is_some() && !self.may_mean_box() && !was_counted()? && returned()?.is_none() {
            counted::refuse_location(self.request.location.as_deref())?;
        }
        Ok(Source::Pack(pack))
    }

    /// Returns true if a batch number or a location beside a serial may be meant for a counted box, which is on the
    /// ledger by now.
    const fn may_mean_box(&self) -> bool {
        self.request.quantity.is_some() || self.request.lot.is_some()
    }

    /// Returns the request's name for counted stock.
    fn batch_name(&self) -> BatchName<'_> {
        let code = Some(self.request.code.as_str()).filter(|code| !code.is_empty());
        BatchName { code, product: self.request.product.as_deref(), lot: self.request.lot.as_deref() }
    }

    /// Returns the location whose counted stock to use.
    fn location(&self) -> Result<SiteId, Problem> {
        let chosen =
            counted::chosen_site(self.node, self.call.caller.member, self.request.location.as_deref(), self.site)?;
        Ok(chosen.unwrap_or(self.site))
    }

    /// Returns the units to take from one pack with these contents, or `None` for all that is left.
    fn amount_from(&self, contents: PackContents) -> Result<Option<NonZeroU16>, Problem> {
        let Some(quantity) = self.request.quantity else { return Ok(self.request.amount) };
        match Amount::requested(quantity, contents)? {
            Amount { packs: 1, loose: 0 } => Ok(contents.per_pack),
            Amount { packs: 0, loose } => {
                u16::try_from(loose).map(NonZeroU16::new).map_err(|_| Problem::new(Rule::QuantityOver))
            }
            _ => Err(invalid::parameter("quantity").because("invalid.serial-quantity")),
        }
    }

    /// Like [`Self::amount_from`], for a pack with a serial. Refuses a typed batch number that is not the pack's.
    fn amount_from_pack(&self, index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<NonZeroU16>, Problem> {
        let Some(leaf) = index.lot_of(pack)? else { return Ok(self.request.amount) };
        if let Some(typed) = self.request.lot.as_deref().filter(|typed| !is_same_lot(typed, leaf.lot.as_str())) {
            return Err(Problem::new(Rule::LotMismatch).with("lot_ledger", leaf.lot.as_str()).with("lot_pack", typed));
        }
        if self.request.quantity.is_none() {
            return Ok(self.request.amount);
        }
        let full = HistoryReader::new(index).read(pack)?.full;
        self.amount_from(own::pack_contents_of(index, self.call.caller.member, &pack.product, full)?)
    }

    /// Returns the warnings about goods that may be recalled or falsified.
    fn doubts(&self, done: &DispensingRecord) -> Result<Vec<Warning>, Problem> {
        let member = self.call.caller.member;
        Ok(match counted::booking_of(self.node, member, done)? {
            Some(dispensing) => {
                handover::booking_warnings(self.node, member, &[dispensing.entry_and_batch(self.node)?.0])
            }
            None => handover::scan_warnings(self.node, member, [self.request.code.as_str()]),
        })
    }

    /// Builds a demand on counted stock.
    fn demand<'d>(&'d self, named: &'d NamedBatch, site: SiteId, amount: Amount) -> Demand<'d> {
        let is_whole = self.request.quantity.is_some_and(|quantity| quantity.unit == BaseUnit::Pack);
        Demand { named, site, amount, allows_shortfall: false, is_whole, late: self.late }
    }

    fn context(&self) -> AccessContext<'_> {
        AccessContext { caller: self.call.caller, now: self.node.clock().now() }
    }
}

/// Dispenses from a pack and writes the patient's record. A retry with the same idempotency key does not repeat either
/// step.
pub async fn dispense<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    params: S,
    request: &DispenseRequest,
) -> Result<DispensingRecord, Problem> {
    dispense_at(submitter, records, call, params, (request, None)).await
}

/// Like [`dispense`], also for a late entry. A failed check of that raises an alert instead of refusing it.
pub async fn dispense_at<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    params: S,
    (request, late): (&DispenseRequest, Option<&LateEntry>),
) -> Result<DispensingRecord, Problem> {
    let call = actor::ensure_request_id(call)?;
    if request.amount.is_some() && request.quantity.is_some() {
        return Err(invalid::parameter("amount").because("invalid.amount-and-quantity"));
    }
    let (node, patient) = (submitter.node, patient_id(&request.patient)?);
    let settings = settings::read(&node.view(), call.caller.member)?;
    let handout = Handout { node, submitter, settings, records, call, patient, site: params.site()?, request, late };
    let _running = handout.mark_running().await;
    let mut warnings = Vec::new();
    let mut done = match counted_box::dispense(submitter, &handout, &mut warnings).await? {
        Some(done) => done,
        None => hand_out(submitter, &handout, params).await?,
    };
    // If this fails, the warning stays and staff write the units off.
    if late_off_ledger::write_off_rest(&handout).await.unwrap_or(false) {
        done.warnings.retain(|it| *it != Warning::WriteOffNeeded);
    }
    done.warnings.extend(warnings.into_iter().chain(handover::outage_warning(node)));
    done.warnings.extend(handout.report_late(done.quantity.value)?);
    // The dispensing is booked, so a failure to find its warnings must not fail the request.
    if records.is_deceased(call.caller.member, patient).unwrap_or(false) {
        done.warnings.push(Warning::DeceasedPatient);
    }
    done.warnings.extend(handout.is_repeat(&done).unwrap_or(false).then_some(Warning::RepeatedDispensing));
    let doubts = handout.doubts(&done).unwrap_or_else(|_| vec![Warning::UnidentifiedMedicine]);
    done.warnings.splice(..0, doubts);
    handout.report_check(&mut done)?;
    Ok(done)
}

async fn hand_out<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    handout: &Handout<'_>,
    params: S,
) -> Result<DispensingRecord, Problem> {
    match handout.source()? {
        Source::Counted(named) => counted::dispense(handout, &named),
        Source::Pack(pack) => {
            handout.require_new_portion(&pack)?;
            match from_unavailable_pack(handout, &pack).await? {
                Some(done) => Ok(done),
                None => {
                    let done = from_pack(submitter, handout, params, pack.clone()).await;
                    returned_box::point_to_surplus(handout, &pack, done)
                }
            }
        }
    }
}

/// Dispenses from a pack that the ledger does not show as available: in a late entry, or after a patient has returned it.
/// Returns `None` for any other pack.
async fn from_unavailable_pack(handout: &Handout<'_>, pack: &PackId) -> Result<Option<DispensingRecord>, Problem> {
    if let Some(done) = late_pack::dispense(handout, pack).await? {
        return Ok(Some(done));
    }
    match late_off_ledger::dispense(handout, pack)? {
        Some(done) => Ok(Some(done)),
        None => returned_box::dispense(handout, pack).await,
    }
}

/// Dispenses from a pack with an event on the ledger.
async fn from_pack<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    handout: &Handout<'_>,
    params: S,
    pack: PackId,
) -> Result<DispensingRecord, Problem> {
    let Handout { node, records, call, request, .. } = *handout;
    let amount = handout.amount_from_pack(&LedgerIndex::new(&node.view()), &pack)?;
    let (amount, goods) = handout.goods_from_pack(&pack, amount)?;
    let key = DispensingKey::new(call.caller.member, &call.id, &LedgerIndex::new(&node.view()).paths().pack(&pack));
    if let Err(problem) = handout.link_async(&key, &goods).await {
        return Err(pack_refusal(handout, params, &pack, &problem)?.unwrap_or(problem));
    }
    let acted = send(submitter, call, params, &pack, (&request.code, amount)).await?;
    let history = HistoryReader::new(&LedgerIndex::new(&node.view())).read(&pack)?;
    let (dispensing, ledger) = match (history.find(&call.id), acted) {
        (Some(found), _) => (found.clone(), None),
        // The record is written now because the patient has the medicine, even if the ledger later refuses the event.
        (None, SubmitStatus::Waiting(event)) => {
            let amount = amount.map_or(history.leaf.quantity_left, NonZeroU16::get);
            (history::DispensingEvent::new(call.id, event.head().clone(), amount, history.full), Some("pending".into()))
        }
        (None, SubmitStatus::Accepted(_)) => return Err(Problem::new(Code::NodeIndex)),
    };
    let record = sync::update_record_async(node, records, &key, &pack, &dispensing).await?;
    Ok(DispensingRecord { ledger, ..response(node, records, &pack, &dispensing, record)? })
}

/// Returns the pack's own refusal if the prescription check has refused it too. A copied or recalled pack must raise its
/// alert, and must not invite an override.
fn pack_refusal<S: ActionParams<Error = Problem>>(
    handout: &Handout<'_>,
    params: S,
    pack: &PackId,
    problem: &Problem,
) -> Result<Option<Problem>, Problem> {
    let view = handout.node.view();
    let index = LedgerIndex::new(&view);
    // The rules refuse any pack in a case, which a real dispensing takes out first.
    if !admission::is_question(problem) || index.packed_in(&index.paths().pack(pack))?.is_some() {
        return Ok(None);
    }
    let request = ActionRequest { kind: number::DISPENSE, call: handout.call, capacity: None, params };
    let item = RequestItem { code: handout.request.code.clone(), amount: None };
    block_in_place(|| packs::refusal(handout.submitter, request, item))
}

/// Lists the dispensings that the caller's member made from a pack, newest first. Some may be only in the journal.
pub fn list(node: &Node, records: &PatientRecordStore, caller: &Caller, code: &str) -> Result<DispensingList, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let pack = scanned_pack(&index, code)?;
    let history = HistoryReader::new(&index).read(&pack)?;
    let roles = node.roles(caller.member)?;
    let may_read = permission::READ_RECORDS.check(caller, &roles).is_ok();
    let context = AccessContext { caller, now: node.clock().now() };
    let mut dispensings = Vec::new();
    for dispensing in history.dispensings.iter().rev().filter(|dispensing| dispensing.head.member == caller.member) {
        let key = DispensingKey::new(caller.member, &dispensing.id, &index.paths().pack(&pack));
        let is_shown = may_read && records.is_linked(&key)?;
        let record = if is_shown { records.linked_record(context, &key)? } else { None };
        dispensings.push(response(node, records, &pack, dispensing, record)?);
    }
    for dispensing in returned_boxes::dispensings(&view, &(caller.member, pack.clone()))? {
        let record = if may_read { records.linked_record(context, &dispensing.link_key(&index)?)? } else { None };
        dispensings.push(counted::response(node, records, &dispensing, record)?);
    }
    dispensings.sort_by_key(|it| Reverse(it.time_ms));
    let left = history.leaf.quantity_left;
    let on_hand = own::pack_contents_of(&index, caller.member, &pack.product, history.full)?.quantity(left);
    Ok(DispensingList { left, on_hand, dispensings, next: None })
}

/// Submits the dispensing event. The event kind depends on whether the pack is emptied, so this function retries if
/// another request has changed the pack's quantity in the meantime.
async fn send<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    params: S,
    pack: &PackId,
    (code, amount): (&str, Option<NonZeroU16>),
) -> Result<SubmitStatus, Problem> {
    let mut kind = kind_for(submitter.node, pack, amount)?;
    for _ in 0..MAX_ATTEMPTS {
        let item = RequestItem { code: code.to_owned(), amount };
        let action_request = ActionRequest { kind, call, capacity: None, params };
        let ActionResult { acted, left_out } = packs::act(submitter, action_request, vec![item]).await?;
        let Some(problem) = left_out.into_iter().flatten().next() else {
            return acted.ok_or_else(|| Problem::new(Code::NodeIndex));
        };
        let tried = std::mem::replace(&mut kind, kind_for(submitter.node, pack, amount)?);
        if tried == kind && problem.known() != Some(Code::RequestAmount) {
            return Err(problem);
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

fn kind_for(node: &Node, pack: &PackId, amount: Option<NonZeroU16>) -> Result<EventKind, Problem> {
    let left = LedgerIndex::new(&node.view()).quantity_left(pack)?;
    let is_all = amount.is_none_or(|amount| Some(amount.get()) == left);
    Ok(if is_all { number::DISPENSE } else { number::DISPENSE_PARTLY })
}

/// Writes the record of a dispensing that is on the ledger.
fn completed(
    node: &Node,
    records: &PatientRecordStore,
    pack: &PackId,
    id: &Digest,
) -> Result<DispensingRecord, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let history = HistoryReader::new(&index).read(pack)?;
    let dispensing = history.find(id).ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let record = sync::update_record(node, records, &index, pack, dispensing)?;
    response(node, records, pack, dispensing, record)
}

fn response(
    node: &Node,
    records: &PatientRecordStore,
    pack: &PackId,
    dispensing: &history::DispensingEvent,
    record: Option<ResourceId>,
) -> Result<DispensingRecord, Problem> {
    let record_type = record.map_or(Ok(None), |record| records.record_type(record))?;
    let contents =
        own::pack_contents_of(&LedgerIndex::new(&node.view()), dispensing.head.member, &pack.product, dispensing.full)?;
    Ok(DispensingRecord {
        id: to_hex(&dispensing.id.0),
        event: to_hex(&dispensing.head.id().0),
        ledger: None,
        time_ms: dispensing.head.time.0,
        amount: dispensing.amount,
        returned: dispensing.returned,
        quantity: contents.quantity(dispensing.amount),
        returned_quantity: contents.quantity(dispensing.returned),
        warnings: Vec::from_iter(
            REFUSED.get(&node.view(), &(dispensing.head.member, dispensing.id))?.map(|()| Warning::UnusableStock),
        ),
        staff: RequestActor::find(&node.view(), dispensing.head.member, &dispensing.id)?.map(|actor| actor.subject),
        record: record.map(|record| record.to_string()),
        record_type: record_type.map(|kind| kind.name().to_owned()),
        counted: None,
        late: LATE_REQUESTS.get(&node.view(), &(dispensing.head.member, dispensing.id))?,
        prescription_check: None,
    })
}

/// Returns the scanned pack, using its canonical identity if it is registered.
fn scanned_pack(index: &LedgerIndex<'_>, code: &str) -> Result<PackId, Problem> {
    match scanned::subject(index, code)? {
        ItemReference::Pack(pack) => Ok(index.canonical_pack(&pack)?.unwrap_or(pack)),
        ItemReference::Unit(_) => Err(Problem::new(Code::RequestPacksOnly)),
    }
}

const MAX_ATTEMPTS: usize = 5;
