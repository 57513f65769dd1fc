//! The patient and the prescription of a dispensing, for the register of a controlled medicine.

use crate::{AccessAction, AccessContext, DispensingKey, PatientRecordStore, tables::RecordTransaction};
use medproof_basics::error::Result;
use serde_json::{Map, Value};

/// The recipient of one dispensing.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct DispensingRecipient {
    /// The `name` and `identifier` of the FHIR `Patient`.
    pub patient: Value,
    /// The prescription's number.
    pub prescription: Option<String>,
    /// The prescriber's name.
    pub prescriber: Option<String>,
}

impl PatientRecordStore {
    /// Returns the recipient of each dispensing that has one, and logs the access. An erased patient has none.
    pub fn recipients(
        &self,
        context: AccessContext<'_>,
        keys: &[DispensingKey],
    ) -> Result<Vec<Option<DispensingRecipient>>> {
        let mut found = Vec::new();
        // Counters wait while a transaction runs.
        for keys in keys.chunks(KEYS_PER_TRANSACTION) {
            found.extend(self.transaction(|storage| {
                keys.iter().map(|key| storage.recipient(context, key)).collect::<Result<Vec<_>>>()
            })?);
        }
        Ok(found)
    }
}

impl RecordTransaction<'_> {
    fn recipient(&self, context: AccessContext<'_>, key: &DispensingKey) -> Result<Option<DispensingRecipient>> {
        let Some(record) = self.read_link(key)?.map(|link| link.record) else { return Ok(None) };
        let Some(record_meta) = self.metadata(record)? else { return Ok(None) };
        let id = self.kept(context.caller.member, record.patient())?;
        let meta = self.require_patient(context, id)?;
        self.log_access(context, &[(id, &meta), (record, &record_meta)], AccessAction::Read)?;
        let (stored, _) = self.version(id, &meta, meta.version)?;
        let mut patient: Map<_, _> = serde_json::from_str(stored.resource.text()).unwrap_or_default();
        patient.retain(|name, _| matches!(name.as_str(), "name" | "identifier"));
        let mut recipient = DispensingRecipient { patient: patient.into(), prescription: None, prescriber: None };
        if let Some(id) = self.dispensing_notes(record)?.and_then(|notes| notes.prescription_id())
            && let Some(meta) = self.metadata(id)?
        {
            self.log_access(context, &[(id, &meta)], AccessAction::Read)?;
            let order = crate::MedicationOrder::new(&self.version(id, &meta, meta.version)?.0.resource);
            recipient.prescription = order.number;
            recipient.prescriber = order.prescriber;
        }
        Ok(Some(recipient))
    }
}

const KEYS_PER_TRANSACTION: usize = 50;
