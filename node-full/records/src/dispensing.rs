//! Links from dispensings on the ledger to patients' records.
//!
//! The node stores a link before it signs the dispensing event, so that after a crash it knows which record to write.
//! Links are encrypted with the current epoch secret and are removed when their patient is erased, so no backup
//! connects an erased patient to a pack.
//!
//! | table | key | value |
//! |---|---|---|
//! | record-dispensing | [`DispensingKey`] | epoch u32 ‖ sealed (units returned u16 ‖ record [`ResourceId`] 32) |

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, PAGE, PatientRecordStore, ResourceId, damaged,
    seal::RowSecret,
    storage::{RecordStoreState, ResourceMeta},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, identity::MemberId, state::Path};
use serde_json::{Value, json};

/// The key of a dispensing: member u32 ‖ request id 32 ‖ path of the pack 32.
#[derive(Debug)]
pub struct DispensingKey(Vec<u8>);

struct DispensingRecordRef {
    record: ResourceId,
    /// The quantity that the patient has returned, according to the current version of the record.
    returned: u16,
}

impl DispensingKey {
    /// Builds the key for the dispensing of one pack in one request.
    pub fn new(member: MemberId, request: &Digest, pack: &Path) -> Self {
        Self([&member.0.to_be_bytes()[..], &request.0, pack.as_bytes()].concat())
    }
}

impl PatientRecordStore {
    /// Returns true if any dispensing is linked to a patient.
    pub fn has_links(&self) -> Result<bool> {
        Ok(!self.rows.committed().from(TABLE, &[], 1)?.is_empty())
    }

    /// Returns true if the dispensing was made for a patient of this node. This decrypts nothing, so it works even if
    /// the key file is missing.
    pub fn is_linked(&self, key: &DispensingKey) -> Result<bool> {
        Ok(self.rows.committed().get(TABLE, &key.0)?.is_some())
    }

    /// Links a dispensing to `patient`, unless an earlier attempt did. Refuses an unknown, merged or inactive
    /// patient.
    pub fn link(&self, context: AccessContext<'_>, key: &DispensingKey, patient: ResourceId) -> Result {
        let mut storage = self.lock()?;
        self.require_patient(&storage, context, patient)?;
        if self.is_linked(key)? {
            return Ok(());
        }
        self.require_active(&storage, context, patient)?;
        let link = DispensingRecordRef { record: patient.new_record(&Digest::ZERO)?, returned: 0 };
        self.rows.put(vec![link.row(&mut storage, &key.0)?])
    }

    /// Writes the record of a linked dispensing unless it already exists, and returns the record's ID. `build` creates
    /// the `MedicationDispense` or `Immunization` from the patient's ID.
    pub fn record_dispensing(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        build: impl FnOnce(ResourceId) -> Result<Value>,
    ) -> Result<Option<ResourceId>> {
        let mut storage = self.lock()?;
        let Some(DispensingRecordRef { record, .. }) = self.read_link(&storage, key)? else { return Ok(None) };
        if storage.metadata(&self.rows, record)?.is_none() {
            let built = build(record.patient())?;
            let kind = built.get("resourceType").and_then(Value::as_str).and_then(FhirResourceType::find);
            let kind = kind.ok_or_else(damaged)?;
            let resource = FhirResource::stored(kind, &built.to_string())?;
            let (secret, member) = (RowSecret::generate()?, context.caller.member);
            let meta = ResourceMeta { secret, kind, version: 1, member, since: context.now, lots: 0 };
            self.write(&mut storage, context, (record, meta), resource)?;
        }
        Ok(Some(record))
    }

    /// Writes a new version of the record after the patient has returned the quantity `returned`, unless the record
    /// already reflects that.
    ///
    /// The argument `outstanding` is the quantity that the patient still has, or `None` if the dispensing was a
    /// mistake.
    pub fn record_return(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        returned: u16,
        outstanding: Option<u16>,
    ) -> Result {
        let mut storage = self.lock()?;
        let Some(link) = self.read_link(&storage, key)?.filter(|link| link.returned < returned) else { return Ok(()) };
        let meta = storage.metadata(&self.rows, link.record)?.filter(|meta| meta.member == context.caller.member);
        let meta = meta.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
        let (newest, _) = self.version(link.record, &meta, meta.version)?;
        let resource = with_outstanding(&newest.resource, outstanding)?;
        let staged = self.rows.begin();
        self.write(&mut storage, context, (link.record, ResourceMeta { version: meta.version + 1, ..meta }), resource)?;
        self.rows.put(vec![DispensingRecordRef { returned, ..link }.row(&mut storage, &key.0)?])?;
        staged.commit()
    }

    /// Returns the ID of a dispensing's record. The ID identifies the patient, so this is logged as a read.
    pub fn linked_record(&self, context: AccessContext<'_>, key: &DispensingKey) -> Result<Option<ResourceId>> {
        let storage = self.lock()?;
        let Some(DispensingRecordRef { record, .. }) = self.read_link(&storage, key)? else { return Ok(None) };
        let Some(meta) = storage.metadata(&self.rows, record)? else { return Ok(None) };
        self.rows.put(self.access_log_rows(&storage, context, &[(record, &meta)], AccessAction::Read)?)?;
        Ok(Some(record))
    }

    /// Returns true if two dispensings are linked to the same patient.
    pub fn is_same_patient(&self, one: &DispensingKey, other: &DispensingKey) -> Result<bool> {
        let storage = self.lock()?;
        let links = self.read_link(&storage, one)?.zip(self.read_link(&storage, other)?);
        Ok(links.is_some_and(|(one, other)| one.record.patient() == other.record.patient()))
    }

    /// Returns the type of a dispensing's record.
    pub fn record_type(&self, record: ResourceId) -> Result<Option<FhirResourceType>> {
        Ok(self.lock()?.metadata(&self.rows, record)?.map(|meta| meta.kind))
    }

    /// Re-encrypts one page of links with the newest epoch secret, and removes the links of erased patients. Returns
    /// the key at which the next page starts.
    pub(crate) fn renew_links(&self, from: &[u8]) -> Result<Option<Vec<u8>>> {
        let mut storage = self.lock()?;
        let page = self.rows.from(TABLE, from, PAGE)?;
        let Some(next) = page.last().map(|(last, _)| [&last[..], &[0]].concat()) else { return Ok(None) };
        let mut changes = Vec::with_capacity(page.len());
        for (key, value) in page {
            changes.push(match self.open_link(&storage, &key, &value)? {
                Some(link) => link.row(&mut storage, &key)?,
                None => RowChange { table: TABLE, key, value: None },
            });
        }
        self.rows.put(changes)?;
        Ok(Some(next))
    }

    fn read_link(&self, storage: &RecordStoreState, key: &DispensingKey) -> Result<Option<DispensingRecordRef>> {
        self.rows.get(TABLE, &key.0)?.map_or(Ok(None), |value| self.open_link(storage, &key.0, &value))
    }

    /// Decrypts a link. Returns `None` if its patient was erased or its epoch's key file is lost.
    fn open_link(&self, storage: &RecordStoreState, key: &[u8], value: &[u8]) -> Result<Option<DispensingRecordRef>> {
        let text = match storage.unseal(TABLE, key, value) {
            Err(error) if error.code() == Code::RecordSealed => return Ok(None),
            text => text?,
        };
        let (returned, record) = text.split_first_chunk().ok_or_else(damaged)?;
        let link = DispensingRecordRef {
            record: ResourceId::from_bytes(record).ok_or_else(damaged)?,
            returned: u16::from_be_bytes(*returned),
        };
        Ok(storage.metadata(&self.rows, link.record.patient())?.map(|_| link))
    }
}

impl DispensingRecordRef {
    fn row(&self, storage: &mut RecordStoreState, key: &[u8]) -> Result<RowChange> {
        storage.seal(TABLE, key, &[&self.returned.to_be_bytes()[..], &self.record.to_bytes()].concat())
    }
}

/// Returns the record with its quantity set to `outstanding`, or marked as entered in error if that is `None`. Other
/// elements are unchanged.
///
/// A record with quantity 0 still appears in recall searches, because the patient did have the medicine. A
/// vaccine that came back in full was never administered, so its record is marked as entered in error.
fn with_outstanding(record: &FhirResource, outstanding: Option<u16>) -> Result<FhirResource> {
    let Ok(Value::Object(mut members)) = serde_json::from_str(record.text()) else { return Err(damaged()) };
    let is_vaccine = record.kind() == FhirResourceType::Immunization;
    let element = if is_vaccine { "doseQuantity" } else { "quantity" };
    if outstanding.is_none_or(|left| is_vaccine && left == 0) {
        members.insert("status".into(), "entered-in-error".into());
    } else if let Value::Object(quantity) = members.entry(element).or_insert_with(|| json!({})) {
        quantity.insert("value".into(), outstanding.into());
    }
    FhirResource::stored(record.kind(), &Value::Object(members).to_string())
}

const TABLE: &str = "record-dispensing";
