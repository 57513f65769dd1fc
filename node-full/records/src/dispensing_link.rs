//! The transaction that links a dispensing to its patient. Prescriptions are checked in it, so two counters cannot
//! both use the rest of one.

use crate::{
    AccessAction, AccessContext, DispensingKey, DispensingNotes, FhirResourceType, Fill, PatientRecordStore,
    Prescription, ResourceId,
    dispensing::{DispensingRecordRef, LINKS},
    storage::ResourceMeta,
    tables::{DISPENSING_NOTES, METADATA, RecordTransaction},
};
use medproof_basics::{db::Transaction, error::Result};
use medproof_core::hash::Digest;

/// The link from a dispensing to its patient, before it is stored.
pub struct DispensingLink<'a> {
    storage: &'a RecordTransaction<'a>,
    context: AccessContext<'a>,
    key: &'a DispensingKey,
    patient: (ResourceId, ResourceMeta),
    /// The record that an earlier attempt chose.
    earlier: Option<ResourceId>,
    exists: bool,
    has_ward: bool,
}

impl PatientRecordStore {
    /// Runs `work` in the transaction that links a dispensing to `patient`. Refuses an unknown patient, and a merged or
    /// inactive one unless an earlier attempt made the link.
    pub fn with_link<T>(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        patient: ResourceId,
        work: impl FnOnce(&DispensingLink<'_>) -> Result<T>,
    ) -> Result<T> {
        self.transaction(|storage| work(&DispensingLink::new(storage, context, key, patient)?))
    }

    /// Like [`Self::with_link`], but waits without occupying a thread.
    pub async fn with_link_async<T>(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        patient: ResourceId,
        work: impl FnOnce(&DispensingLink<'_>) -> Result<T>,
    ) -> Result<T> {
        self.transaction_async(|storage| work(&DispensingLink::new(storage, context, key, patient)?)).await
    }
}

impl<'a> DispensingLink<'a> {
    fn new(
        storage: &'a RecordTransaction<'a>,
        context: AccessContext<'a>,
        key: &'a DispensingKey,
        patient: ResourceId,
    ) -> Result<Self> {
        let meta = storage.require_patient(context, patient)?;
        let exists = LINKS.contains(storage.tx, key)?;
        let earlier = if exists { storage.read_link(key)?.map(|link| link.record) } else { None };
        let has_ward = !exists && storage.require_active(context, patient)?.has_ward();
        Ok(Self { storage, context, key, patient: (patient, meta), earlier, exists, has_ward })
    }

    /// Returns the transaction, for rows that must be stored with the link.
    pub const fn transaction(&self) -> &Transaction<'_> {
        self.storage.tx
    }

    /// Returns true if an earlier attempt stored the link.
    pub const fn exists(&self) -> bool {
        self.exists
    }

    /// Returns true if an earlier attempt also wrote the record.
    pub fn is_recorded(&self) -> Result<bool> {
        self.earlier.map_or(Ok(false), |record| METADATA.contains(self.storage.tx, &record))
    }

    /// Returns the patient's prescriptions. Drops the reservations of requests for which `may_dispense` is false.
    pub fn prescriptions(&self, may_dispense: &dyn Fn(&Digest) -> Result<bool>) -> Result<Vec<Prescription>> {
        self.storage.prescriptions(self.context, self.patient.0, may_dispense)
    }

    /// Logs that the caller was told about a prescription.
    pub fn log_read(&self, prescription: ResourceId) -> Result {
        let meta = self.storage.visible_metadata(self.context, FhirResourceType::MedicationRequest, prescription)?;
        self.storage.log_access(self.context, &[(prescription, &meta)], AccessAction::Read)
    }

    /// Stores the link and the notes for its record. A `reservation` counts against the prescription in `notes` until
    /// the record is written.
    pub fn save(&self, notes: DispensingNotes, reservation: Option<(Digest, Fill)>) -> Result {
        let (storage, (patient, meta)) = (self.storage, &self.patient);
        let mut notes = DispensingNotes { is_inpatient: self.has_ward, ..notes };
        let record = match self.earlier {
            Some(record) => record,
            // The link's key file is lost.
            None if self.exists => return Ok(()),
            None => patient.new_record(&Digest::ZERO)?,
        };
        if !self.exists {
            storage.save_link(self.key, &DispensingRecordRef { record, returned: 0 })?;
        } else if let Some(earlier) = storage.dispensing_notes(record)? {
            notes.is_inpatient = earlier.is_inpatient;
            earlier.prescription_id().map_or(Ok(()), |id| storage.reserve(meta.member, id, record, None))?;
            DISPENSING_NOTES.remove(storage.tx, &record)?;
        }
        if let Some(id) = notes.prescription_id() {
            storage.reserve(meta.member, id, record, reservation)?;
        }
        if notes == DispensingNotes::default() {
            return Ok(());
        }
        meta.save_row(storage.tx, DISPENSING_NOTES, record, &notes)
    }
}
