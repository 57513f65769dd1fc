//! The changes that staff make to prescriptions: entering one from paper, stopping it, and ending a stop.

use super::index::{Prescription, Row, StaffStop};
use crate::{
    AccessContext, FhirResource, FhirResourceType, MedicationOrder, PatientRecordStore, ResourceId, damaged,
    tables::RecordTransaction,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

impl PatientRecordStore {
    /// Creates the lines of a prescription from paper, all or none. Refuses a line that an active one repeats in its
    /// number and medicine.
    pub fn enter_prescription(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        lines: Vec<FhirResource>,
    ) -> Result<Vec<ResourceId>> {
        self.transaction(|storage| {
            let mut ids = Vec::new();
            for (position, line) in lines.into_iter().enumerate() {
                let id = Sha256::new().chain_update(request_id.0).chain_update(position.to_be_bytes()).finalize();
                let patient = line.subject().ok_or_else(damaged)?;
                storage.require_patient(context, patient)?;
                let new = storage.new_id(context, &Digest(id.into()), (line.kind(), Some(patient)))?;
                if !new.is_retry {
                    storage.admit_typed(context, patient, &MedicationOrder::new(&line))?;
                }
                ids.push(self.create_in(storage, context, new, line)?.id);
            }
            Ok(ids)
        })
    }

    /// Stops a prescription until [`Self::resume_prescriptions`] ends that, whatever its sender writes. No stock moves.
    pub fn stop_prescription(&self, context: AccessContext<'_>, id: ResourceId, reason: &str) -> Result {
        self.transaction(|storage| {
            let row = storage.visible_row(context, id)?;
            if row.stop.is_some() {
                return Ok(());
            }
            let has_ended = row.order.has_ended();
            if !has_ended {
                self.write_status(storage, context, id, "stopped", reason)?;
            }
            // A prohibition that is sent again applies again.
            if row.order.do_not_perform {
                return Ok(());
            }
            let stop = Some(StaffStop { reason: reason.to_owned(), staff: context.caller.subject.clone() });
            // The row keeps the sender's status.
            storage.change_row(context.caller.member, id, |new| *new = Row { stop, ..row })
        })
    }

    /// Ends the stops of these lines. Each gets the status that its sender gave it last.
    pub fn resume_prescriptions(&self, context: AccessContext<'_>, ids: &[ResourceId], reason: &str) -> Result {
        self.transaction(|storage| {
            for id in ids {
                let row = storage.visible_row(context, *id)?;
                self.write_status(storage, context, *id, &row.order.status, reason)?;
                storage.change_row(context.caller.member, *id, |new| *new = Row { stop: None, ..row })?;
            }
            Ok(())
        })
    }

    fn write_status(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        id: ResourceId,
        status: &str,
        reason: &str,
    ) -> Result {
        let meta = storage.visible_metadata(context, FhirResourceType::MedicationRequest, id)?;
        let newest = storage.version(id, &meta, meta.version)?.0.resource;
        let Ok(Value::Object(mut members)) = serde_json::from_str(newest.text()) else { return Err(damaged()) };
        members.insert("status".into(), status.into());
        members.insert("statusReason".into(), json!({ "text": reason }));
        let changed = FhirResource::stored(newest.kind(), &Value::Object(members).to_string())?;
        self.update_in(storage, context, (id, meta.version), changed).map(drop)
    }
}

impl RecordTransaction<'_> {
    /// Refuses a line that is entered already. A person who stopped a typed line and types other terms has corrected it.
    fn admit_typed(&self, context: AccessContext<'_>, patient: ResourceId, new: &MedicationOrder) -> Result {
        let mut copies = self.prescriptions(context, patient, &|_| Ok(true))?;
        copies.retain(|it| {
            !it.order.do_not_perform
                && !it.order.identity.keys.is_disjoint(&new.identity.keys)
                && it.order.has_code_of(new)
        });
        let Some(last) = copies.last() else { return Ok(()) };
        if last.stop.is_none() {
            return if last.order.status == "active" {
                Err(NodeError::new(Code::PrescriptionEnteredBefore))
            } else {
                Ok(())
            };
        }
        let terms = |it: &MedicationOrder| {
            let day = it.authored.as_deref().filter(|time| !time.contains('T'));
            json!([it.quantity, it.units, it.dosage, it.end, it.prescriber, day])
        };
        if last.is_corrected_by(new) && terms(&last.order) != terms(new) {
            self.change_row(context.caller.member, last.id, |row| {
                row.stop = None;
                row.order.status = "stopped".into();
            })?;
        }
        Ok(())
    }
}

impl Prescription {
    /// Returns true if one person has stopped this typed line and typed `new`, unless their reason is about harm.
    pub fn is_corrected_by(&self, new: &MedicationOrder) -> bool {
        let Some(stop) = self.stop.as_ref().filter(|it| Some(&it.staff) == new.identity.recorder.as_ref()) else {
            return false;
        };
        let reason = stop.reason.to_lowercase();
        self.order.identity.is_typed
            && new.identity.is_typed
            && !HARM_WORDS.split(' ').any(|word| reason.contains(word))
    }
}

/// Parts of the reasons for a stop that only a pharmacist's resumption ends.
const HARM_WORDS: &str =
    "allerg anaphyl hypersens intoleran reaction interact contraindic pregnan 过敏 皮试 皮疹 禁 不良反应 相互作用 妊娠";
