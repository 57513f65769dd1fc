//! The changes that staff make to prescriptions: entering one from paper, voiding or stopping it, and ending a stop.

use super::index::{Row, StaffStop};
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
            let stop = Some(StaffStop { reason: reason.to_owned() });
            // The row keeps the sender's status.
            storage.change_row(context.caller.member, id, |new| *new = Row { stop, ..row })
        })
    }

    /// Marks a mistyped line as entered in error. Its fills and its stop still apply to the line that replaces it.
    pub fn void_prescription(&self, context: AccessContext<'_>, id: ResourceId, reason: &str) -> Result {
        self.transaction(|storage| {
            let mut row = storage.visible_row(context, id)?;
            if row.order.status == VOID {
                return Ok(());
            }
            self.write_status(storage, context, id, VOID, reason)?;
            // The row keeps its time, so that it does not replace a later copy.
            row.order.status = VOID.into();
            storage.change_row(context.caller.member, id, |new| *new = row)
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
    /// Refuses a line that is entered already.
    fn admit_typed(&self, context: AccessContext<'_>, patient: ResourceId, new: &MedicationOrder) -> Result {
        let last = self.prescriptions(context, patient, &|_| Ok(true))?.into_iter().rfind(|it| {
            !it.order.do_not_perform
                && !it.order.identity.keys.is_disjoint(&new.identity.keys)
                && it.order.has_code_of(new)
        });
        if last.is_some_and(|it| it.stop.is_none() && it.order.status == "active") {
            return Err(NodeError::new(Code::PrescriptionEnteredBefore));
        }
        Ok(())
    }
}

const VOID: &str = "entered-in-error";
