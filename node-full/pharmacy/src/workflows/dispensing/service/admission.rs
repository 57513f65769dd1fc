//! The step before any kind of stock is handed to a patient: check the prescriptions, and store the link.
//!
//! A dispensing that passes reserves its quantity in the same transaction. Its record then replaces the reservation. If
//! the request fails or the node is killed, the next reader finds that nothing was dispensed and drops the reservation.

use super::{Handout, counted_box};
use crate::{
    domain::{
        controlled,
        medicines::{
            service::own,
            types::quantity::{BaseUnit, PackContents},
        },
        pack_history::{HistoryReader, STATED_UNITS},
        prescriptions::{
            check::{Finding, check},
            list::{self, Selection},
            types::{CheckResult, PrescriptionCheck, PrescriptionList},
        },
        stock::counted::service::dispensing::Dispensing,
        trade::service::orders::checked_text,
    },
    workflows::dispensing::types::DispensingRecord,
};
use medproof_basics::{
    caller::Caller, code::Code, db::AsyncMutex, error::NodeError, identifiers::product_text, messages::Language,
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    submit::{Submitter, actor::RequestActor},
};
use medproof_records::{DispensingKey, DispensingLink, DispensingNotes, Fill, PatientRecordStore, ResourceId};
use serde_json::json;
use std::num::NonZeroU16;
use tokio::sync::OwnedMutexGuard;

/// The medicine that is about to be handed out.
pub(super) struct Goods<'a> {
    pub(super) product: &'a ProductCode,
    pub(super) lot: Option<Lot>,
    pub(super) contents: PackContents,
    pub(super) units: u64,
    /// The scanned box, if it is counted stock.
    pub(super) counted_box: Option<&'a PackId>,
}

/// Lists a patient's open prescriptions, and with `has_closed` also the newest others.
pub fn prescriptions(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    (caller, patient): (&Caller, ResourceId),
    has_closed: bool,
) -> Result<PrescriptionList, Problem> {
    let may_dispense = |request: &Digest| may_dispense(submitter, caller.member, request);
    Ok(list::read(
        (submitter.node, records),
        (caller, patient),
        Selection::Newest(if has_closed { MAX_CLOSED } else { 0 }),
        &may_dispense,
    )?)
}

/// Lists one line of a patient's prescriptions, whatever its state.
pub fn prescription(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    (caller, patient): (&Caller, ResourceId),
    line: ResourceId,
) -> Result<PrescriptionList, Problem> {
    let may_dispense = |request: &Digest| may_dispense(submitter, caller.member, request);
    Ok(list::read((submitter.node, records), (caller, patient), Selection::One(line), &may_dispense)?)
}

/// Returns true for a refusal that a person can answer: with a reason, a choice or a second person.
pub const fn is_question(problem: &Problem) -> bool {
    matches!(
        problem.known(),
        Some(
            Code::PrescriptionNotCompared
                | Code::PrescriptionNotPrescribed
                | Code::PrescriptionSeveral
                | Code::PrescriptionStopped
                | Code::PrescriptionTooMuch
                | Code::RequestCountersignerNeeded
        )
    )
}

impl Handout<'_> {
    /// Keeps this request's reservation alive until the result is dropped.
    pub(super) async fn mark_running(&self) -> Option<OwnedMutexGuard<()>> {
        if self.is_checked() { Some(running(self.node, &self.call.id).lock_owned().await) } else { None }
    }

    /// Describes a dispensing from a pack with a serial. A checked one gets a fixed amount, because an undo could put
    /// more into the pack after the check.
    pub(super) fn goods_from_pack<'a>(
        &self,
        pack: &'a PackId,
        amount: Option<NonZeroU16>,
    ) -> Result<(Option<NonZeroU16>, Goods<'a>), Problem> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let mut goods =
            Goods { product: &pack.product, lot: None, contents: PackContents::default(), units: 1, counted_box: None };
        let left = index.quantity_left(pack)?;
        let is_emptied = self.is_in_units() && amount.map(NonZeroU16::get) == left;
        if !(self.is_checked() || self.settings.requires_countersigner || self.late.is_some() || is_emptied)
            || left.is_none()
        {
            return Ok((amount, goods));
        }
        let history = HistoryReader::new(&index).read(pack)?;
        let amount = amount.or(NonZeroU16::new(history.leaf.quantity_left)).or(NonZeroU16::new(history.full));
        goods.contents = own::pack_contents_of(&index, self.call.caller.member, &pack.product, history.full)?;
        goods.lot = index.lot_of(pack)?.map(|leaf| leaf.lot);
        goods.units = amount.map_or(1, |amount| amount.get().into());
        Ok((amount, goods))
    }

    /// Checks the dispensing, and stores its patient and actor.
    pub(super) fn link(&self, key: &DispensingKey, goods: &Goods<'_>) -> Result<(), Problem> {
        let notes = self.notes(goods)?;
        self.records.with_link(self.context(), key, self.patient, |link| self.admit(link, goods, notes))?
    }

    /// Like [`Self::link`], but waits without occupying a thread.
    pub(super) async fn link_async(&self, key: &DispensingKey, goods: &Goods<'_>) -> Result<(), Problem> {
        let notes = self.notes(goods)?;
        self.records.with_link_async(self.context(), key, self.patient, |link| self.admit(link, goods, notes)).await?
    }

    /// Adds the result of the check to the response. It comes from the stored notes, so a retry gets the same.
    pub(super) fn report_check(&self, done: &mut DispensingRecord) -> Result<(), NodeError> {
        let Some(record) = done.record.as_deref().filter(|_| self.is_checked() && self.late.is_none()) else {
            return Ok(());
        };
        let notes = self.records.notes_of_record(record.parse()?)?.unwrap_or_default();
        let Ok(result) = serde_json::from_value(json!(notes.check)) else { return Ok(()) };
        if notes.override_reason.is_some() {
            done.warnings.push(Warning::PrescriptionOverridden);
        } else if result == CheckResult::NotCompared {
            done.warnings.push(Warning::QuantityNotCompared);
        }
        done.prescription_check = Some(PrescriptionCheck {
            result,
            prescription: notes.prescription,
            override_reason: notes.override_reason,
        });
        Ok(())
    }

    const fn is_checked(&self) -> bool {
        self.settings.checks_prescriptions || self.request.prescription.is_some()
    }

    fn notes(&self, goods: &Goods<'_>) -> Result<DispensingNotes, Problem> {
        let text = |name, text: &Option<String>| text.as_deref().map(|text| checked_text(name, text)).transpose();
        Ok(DispensingNotes {
            override_reason: text("override_reason", &self.request.override_reason)?
                .or_else(|| self.late.map(|late| late.reason.clone()))
                .filter(|_| self.is_checked()),
            reference: text("reference", &self.request.reference)?,
            trace_code: goods.counted_box.map(medproof_lists::printed_code),
            ..DispensingNotes::default()
        })
    }

    /// Runs the checks in the link's transaction. A refusal is no error of the transaction, because its entry in the
    /// access log must be stored.
    fn admit(&self, link: &DispensingLink<'_>, goods: &Goods<'_>, mut notes: DispensingNotes) -> Admitted {
        let member = self.call.caller.member;
        if link.exists() && (link.is_recorded()? || has_dispensed(self.submitter, member, &self.call.id)?) {
            return Ok(Ok(()));
        }
        let fill = self.is_checked().then(|| goods.fill());
        let now = self.node.clock().now();
        let mut objection = None;
        if let Some(fill) = &fill {
            let time = self.late.map_or(now, |late| UnixMillis(late.time_ms));
            let Some(finding) = self.compare(link, (goods.product, fill), time)? else {
                return Ok(Err(invalid::parameter("prescription").because("invalid.prescription-id")));
            };
            if let Some(problem) = finding.refusal(notes.override_reason.is_some()) {
                finding.lines.iter().try_for_each(|line| link.log_read(*line))?;
                return Ok(Err(problem));
            }
            if self.late.is_some() {
                let today = self.compare(link, (goods.product, fill), now)?;
                objection = [&finding]
                    .into_iter()
                    .chain(&today)
                    .find(|it| !it.outcome.passes())
                    .and_then(|it| it.refusal(false));
            }
            notes.prescription = finding.line.map(|id| id.to_string());
            notes.check = json!(finding.outcome.result()).as_str().map(str::to_owned);
            notes.override_reason = notes.override_reason.filter(|_| !finding.outcome.passes());
            notes.pack_size = fill.pack_size;
        }
        if self.settings.requires_countersigner
            && let Err(problem) = controlled::require_countersigner_for(
                &LedgerIndex::new(&self.node.view()),
                member,
                [(goods.product, goods.lot.as_ref(), Some(goods.contents.quantity(goods.units)))],
            )
        {
            return Ok(Err(problem));
        }
        self.note_late(link.transaction(), goods, objection)?;
        if self.is_in_units() && goods.units > 1 && goods.units == goods.contents.size() {
            STATED_UNITS.insert(link.transaction(), &(member, self.call.id), &())?;
        }
        link.save(notes, fill.map(|fill| (self.call.id, fill)))?;
        RequestActor::insert(link.transaction(), &self.call, false).map(Ok)
    }

    /// Returns true if staff have asked for a number of base units, and not for a pack or for all that is left.
    fn is_in_units(&self) -> bool {
        self.request.amount.is_some() || self.request.quantity.is_some_and(|it| it.unit != BaseUnit::Pack)
    }

    /// Returns the check's finding, or `None` if the request names a line that is not the patient's.
    fn compare(
        &self,
        link: &DispensingLink<'_>,
        (product, fill): (&ProductCode, &Fill),
        time: UnixMillis,
    ) -> Result<Option<Finding>, NodeError> {
        let member = self.call.caller.member;
        let is_other =
            |request: &Digest| Ok(*request != self.call.id && may_dispense(self.submitter, member, request)?);
        let lines = link.prescriptions(&is_other)?;
        let mut chosen = None;
        if let Some(text) = &self.request.prescription {
            chosen = text.trim().trim_start_matches("MedicationRequest/").parse().ok();
            if !lines.iter().any(|line| Some(line.id) == chosen) {
                return Ok(None);
            }
        }
        check((self.node, time), (member, &self.settings), (product, fill), &lines, chosen).map(Some)
    }
}

/// The result of the link's transaction, and in it the refusal.
type Admitted = Result<Result<(), Problem>, NodeError>;

impl Goods<'_> {
    fn fill(&self) -> Fill {
        Fill {
            product: Some(product_text(self.product)),
            value: u32::try_from(self.units).map_or(f64::MAX, f64::from),
            unit: self.contents.unit.name(1, Language::English).to_owned(),
            pack_size: self.contents.per_pack.filter(|_| self.contents.unit != BaseUnit::Pack).map(NonZeroU16::get),
        }
    }
}

/// Returns false only if it is certain that a request has dispensed nothing and never will.
fn may_dispense(submitter: Submitter<'_>, member: MemberId, request: &Digest) -> Result<bool, NodeError> {
    let is_running = running(submitter.node, request).try_lock().is_err();
    Ok(is_running || !submitter.outbox.has_resumed() || has_dispensed(submitter, member, request)?)
}

/// Returns true if a request's dispensing is booked or queued. It looks in the order in which a dispensing moves on.
fn has_dispensed(submitter: Submitter<'_>, member: MemberId, request: &Digest) -> Result<bool, NodeError> {
    let node = submitter.node;
    Ok(counted_box::is_waiting(&node.view(), member, request)?
        || submitter.outbox.find_by_request(member, request)?.is_some()
        || LedgerIndex::new(&node.view()).find_by_request(member, request)?.is_some()
        || Dispensing::find(&node.view(), member, request)?.is_some())
}

fn running(node: &Node, request: &Digest) -> AsyncMutex {
    node.db().mutex("dispensing", request)
}

/// Maximum number of lines that are listed although they are not open.
const MAX_CLOSED: usize = 200;
