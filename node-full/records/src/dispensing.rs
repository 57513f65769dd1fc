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
    AccessAction, AccessContext, DispensingNotes, FhirResource, FhirResourceType, PAGE, PatientRecordStore, ResourceId,
    damaged,
    lot::POSSIBLE_BATCH,
    seal::RowSecret,
    storage::ResourceMeta,
    tables::{EpochSealed, METADATA, RecordTransaction},
};
use medproof_basics::{
    clock::format_day,
    code::Code,
    db::{Codec, Table, Transaction},
    error::{NodeError, Result},
    struct_codec,
};
use medproof_core::{
    hash::Digest,
    identity::{Day, MemberId},
    state::Path,
};
use serde_json::{Value, json};

/// The key of a dispensing: member u32 ‖ request id 32 ‖ path of the pack 32.
#[derive(Clone, Debug)]
pub struct DispensingKey(Vec<u8>);

pub(crate) struct DispensingRecordRef {
    pub(crate) record: ResourceId,
    /// The quantity that the patient has returned, according to the current version of the record.
    pub(crate) returned: u16,
}

struct_codec!(DispensingKey { 0 });
struct_codec!(DispensingRecordRef { returned, record });

impl DispensingKey {
    /// Builds the key for the dispensing of one pack in one request.
    pub fn new(member: MemberId, request: &Digest, pack: &Path) -> Self {
        Self([&member.encoded()[..], &request.0, pack.as_bytes()].concat())
    }
}

impl PatientRecordStore {
    /// Returns true if any dispensing is linked to a patient.
    pub fn has_links(&self) -> Result<bool> {
        Ok(LINKS.all(&self.db.read()).first()?.is_some())
    }

    /// Returns true if the dispensing was made for a patient of this node who is not erased. It works even if the key
    /// file is missing.
    pub fn is_linked(&self, key: &DispensingKey) -> Result<bool> {
        if self.keys.unfinished().is_none() {
            return LINKS.contains(&self.db.read(), key);
        }
        // An erased patient's links stay until the last step of the erasure.
        self.db.inspect(|tx| {
            let storage = self.unchecked(tx);
            let Some(sealed) = LINKS.get(tx, key)? else { return Ok(false) };
            let Some(link) = storage.open_link(key, &sealed)? else { return Ok(true) };
            Ok(!storage.was_erased(link.record.patient())?)
        })
    }

    /// Like [`Self::is_linked`], for a request that made one dispensing, under whichever pack or batch.
    pub fn is_request_linked(&self, member: MemberId, request: &Digest) -> Result<bool> {
        let prefix = DispensingKey([&member.encoded()[..], &request.0].concat());
        let link = LINKS.under(&self.db.read(), &prefix).keys().next().transpose()?;
        link.map_or(Ok(false), |key| self.is_linked(&key))
    }

    /// Links a dispensing to `patient`, unless an earlier attempt did. Refuses an unknown, merged or inactive
    /// patient.
    pub fn link(&self, context: AccessContext<'_>, key: &DispensingKey, patient: ResourceId) -> Result {
        self.link_with(context, key, patient, |_| Ok(()))
    }

    /// Like [`Self::link`], and runs `also` in the same transaction.
    pub fn link_with(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        patient: ResourceId,
        also: impl FnOnce(&Transaction<'_>) -> Result,
    ) -> Result {
        self.with_link(context, key, patient, |link| {
            if !link.exists() {
                link.save(DispensingNotes::default(), None)?;
            }
            also(link.transaction())
        })
    }

    /// Returns true if the record of a linked dispensing is on disk.
    pub fn is_recorded(&self, key: &DispensingKey) -> Result<bool> {
        self.snapshot(|storage| {
            storage.read_link(key)?.map_or(Ok(false), |link| METADATA.contains(storage.tx, &link.record))
        })
    }

    /// Writes the record of a linked dispensing unless it already exists, and returns the record's ID. `build` creates
    /// the `MedicationDispense` or `Immunization` from the patient's ID.
    pub fn record_dispensing(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        build: impl FnOnce(ResourceId) -> Result<Value>,
    ) -> Result<Option<ResourceId>> {
        self.transaction(|storage| self.record_in(storage, context, key, build))
    }

    /// Like [`Self::record_dispensing`], but waits without occupying a thread.
    pub async fn record_dispensing_async(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        build: impl FnOnce(ResourceId) -> Result<Value>,
    ) -> Result<Option<ResourceId>> {
        self.transaction_async(|storage| self.record_in(storage, context, key, build)).await
    }

    fn record_in(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        key: &DispensingKey,
        build: impl FnOnce(ResourceId) -> Result<Value>,
    ) -> Result<Option<ResourceId>> {
        let Some(DispensingRecordRef { record, .. }) = storage.read_link(key)? else { return Ok(None) };
        if storage.metadata(record)?.is_none() {
            let mut built = build(record.patient())?;
            if let Some(notes) = storage.dispensing_notes(record)? {
                notes.add_to(&mut built);
            }
            let kind = built.get("resourceType").and_then(Value::as_str).and_then(FhirResourceType::find);
            let kind = kind.ok_or_else(damaged)?;
            let resource = FhirResource::stored(kind, &built.to_string())?;
            let (secret, member) = (RowSecret::generate()?, context.caller.member);
            let meta = ResourceMeta { secret, kind, version: 1, member, since: context.now, lots: 0 };
            self.write(storage, context, (record, meta), resource)?;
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
        self.record_return_in(context, key, returned, (outstanding, None))
    }

    /// Like [`Self::record_return`], and also states the unit of `outstanding`. It changes if a part of a pack comes back.
    pub fn record_return_in(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        returned: u16,
        (outstanding, unit): (Option<u16>, Option<&str>),
    ) -> Result {
        self.set_returned(context, key, (returned, outstanding, unit), |recorded| Ok(recorded < returned))
    }

    /// Like [`Self::record_return_in`], and also follows a correction that has reduced a return.
    ///
    /// `is_current` gets the recorded quantity, and runs while nobody else can write the record. It must return false if
    /// the arguments are out of date.
    pub fn set_returned(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        (returned, outstanding, unit): (u16, Option<u16>, Option<&str>),
        is_current: impl FnOnce(u16) -> Result<bool>,
    ) -> Result {
        self.transaction(|storage| {
            let Some(link) = storage.read_link(key)? else { return Ok(()) };
            if (link.returned == returned && unit.is_none()) || !is_current(link.returned)? {
                return Ok(());
            }
            let (newest, next) = storage.revision(context, link.record)?;
            let Some(revised) = with_outstanding(&newest, [link.returned, returned], outstanding, unit)? else {
                return Ok(());
            };
            self.write(storage, context, (link.record, next), revised)?;
            storage.save_link(key, &DispensingRecordRef { returned, ..link })
        })
    }

    /// Writes a new version of the record with a corrected batch, unless the record already names that lot.
    pub fn correct_batch(&self, context: AccessContext<'_>, key: &DispensingKey, lot: &str, expiry: Day) -> Result {
        self.transaction(|storage| {
            let Some(link) = storage.read_link(key)? else { return Ok(()) };
            let (newest, next) = storage.revision(context, link.record)?;
            if !newest.has_lot(lot) {
                self.write(storage, context, (link.record, next), with_batch(&newest, lot, expiry)?)?;
            }
            Ok(())
        })
    }

    /// Writes a new version of the record with the quantity that the patient really has, unless it states that already.
    /// `is_current` is as in [`Self::set_returned`].
    pub fn correct_quantity(
        &self,
        context: AccessContext<'_>,
        key: &DispensingKey,
        (value, unit): (u64, &str),
        is_current: impl FnOnce() -> Result<bool>,
    ) -> Result {
        self.transaction(|storage| {
            let Some(link) = storage.read_link(key)? else { return Ok(()) };
            if storage.metadata(link.record)?.is_none() {
                return Ok(());
            }
            let (newest, next) = storage.revision(context, link.record)?;
            let mut resource: Value = serde_json::from_str(newest.text()).map_err(|_| damaged())?;
            let right = json!({ "value": value, "unit": unit });
            // A record that was entered in error keeps its quantity.
            let Some(quantity) = resource.get_mut("quantity").filter(|it| **it != right && value > 0) else {
                return Ok(());
            };
            if !is_current()? {
                return Ok(());
            }
            *quantity = right;
            self.write(
                storage,
                context,
                (link.record, next),
                FhirResource::stored(newest.kind(), &resource.to_string())?,
            )
            .map(drop)
        })
    }

    /// Notes in the record that the patient may have got `lot` instead, so that a recall of either finds them.
    pub fn add_possible_batch(&self, context: AccessContext<'_>, key: &DispensingKey, lot: &str) -> Result {
        self.transaction(|storage| {
            let Some(link) = storage.read_link(key)? else { return Ok(()) };
            let (newest, next) = storage.revision(context, link.record)?;
            if newest.possible_lots().any(|known| known == lot) {
                return Ok(());
            }
            let Ok(Value::Object(mut members)) = serde_json::from_str(newest.text()) else { return Err(damaged()) };
            let extensions = members.entry("extension").or_insert_with(|| json!([])).as_array_mut();
            extensions.ok_or_else(damaged)?.push(json!({ "url": POSSIBLE_BATCH, "valueString": lot }));
            let resource = FhirResource::stored(newest.kind(), &Value::Object(members).to_string())?;
            self.write(storage, context, (link.record, next), resource).map(drop)
        })
    }

    /// Returns the ID of a dispensing's record. The ID identifies the patient, so this is logged as a read.
    pub fn linked_record(&self, context: AccessContext<'_>, key: &DispensingKey) -> Result<Option<ResourceId>> {
        self.transaction(|storage| {
            let Some(DispensingRecordRef { record, .. }) = storage.read_link(key)? else { return Ok(None) };
            let Some(meta) = storage.metadata(record)? else { return Ok(None) };
            storage.log_access(context, &[(record, &meta)], AccessAction::Read)?;
            Ok(Some(record))
        })
    }

    /// Returns true if two dispensings are linked to the same patient.
    pub fn is_same_patient(&self, one: &DispensingKey, other: &DispensingKey) -> Result<bool> {
        self.snapshot(|storage| {
            let links = storage.read_link(one)?.zip(storage.read_link(other)?);
            Ok(links.is_some_and(|(one, other)| one.record.patient() == other.record.patient()))
        })
    }

    /// Returns true if a dispensing is linked to this patient.
    pub fn is_linked_to(&self, key: &DispensingKey, patient: ResourceId) -> Result<bool> {
        self.snapshot(|storage| Ok(storage.read_link(key)?.is_some_and(|link| link.record.patient() == patient)))
    }

    /// Returns the type of a dispensing's record.
    pub fn record_type(&self, record: ResourceId) -> Result<Option<FhirResourceType>> {
        self.snapshot(|storage| Ok(storage.metadata(record)?.map(|meta| meta.kind)))
    }
}

impl RecordTransaction<'_> {
    /// Re-encrypts the page of links after `last` with the newest epoch secret, and removes the links of erased
    /// patients. Returns the page's last key.
    pub(crate) fn renew_links(&self, last: Option<&DispensingKey>) -> Result<Option<DispensingKey>> {
        let mut newest = None;
        for row in LINKS.all(self.tx).after(last).limit(PAGE) {
            let (key, sealed) = row?;
            match self.open_link(&key, &sealed)? {
                Some(link) if !self.was_erased(link.record.patient())? => self.save_link(&key, &link)?,
                _ => LINKS.remove(self.tx, &key)?,
            }
            newest = Some(key);
        }
        Ok(newest)
    }

    /// Returns the newest version of one of the caller's records, and the metadata for the next.
    fn revision(&self, context: AccessContext<'_>, record: ResourceId) -> Result<(FhirResource, ResourceMeta)> {
        let meta = self.metadata(record)?.filter(|meta| meta.member == context.caller.member);
        let meta = meta.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
        let (newest, _) = self.version(record, &meta, meta.version)?;
        Ok((newest.resource, ResourceMeta { version: meta.version + 1, ..meta }))
    }

    pub(crate) fn save_link(&self, key: &DispensingKey, link: &DispensingRecordRef) -> Result {
        let sealed = self.seal(LINKS.name(), &key.0, &link.encoded())?;
        LINKS.insert(self.tx, key, &sealed)
    }

    /// Reads a link. Returns `None` if its patient was erased or its epoch's key file is lost.
    pub(crate) fn read_link(&self, key: &DispensingKey) -> Result<Option<DispensingRecordRef>> {
        let Some(sealed) = LINKS.get(self.tx, key)? else { return Ok(None) };
        let Some(link) = self.open_link(key, &sealed)? else { return Ok(None) };
        Ok(METADATA.contains(self.tx, &link.record.patient())?.then_some(link))
    }

    /// Decrypts a link. Returns `None` if its epoch's key file is lost.
    fn open_link(&self, key: &DispensingKey, sealed: &EpochSealed) -> Result<Option<DispensingRecordRef>> {
        let text = match self.unseal(LINKS.name(), &key.0, sealed) {
            Err(error) if error.code() == Code::RecordSealed => return Ok(None),
            text => text?,
        };
        DispensingRecordRef::decode_exact(&text).map(Some).map_err(|_| damaged())
    }
}

/// Returns the record with its quantity set to `outstanding`, or marked as entered in error if that is `None`. Other
/// elements are unchanged. Returns `None` if it already shows the `returned` quantity.
///
/// A record with quantity 0 still appears in recall searches, because the patient did have the medicine. A
/// vaccine that came back in full was never administered, so its record is marked as entered in error.
fn with_outstanding(
    record: &FhirResource,
    [recorded, returned]: [u16; 2],
    outstanding: Option<u16>,
    unit: Option<&str>,
) -> Result<Option<FhirResource>> {
    let Ok(Value::Object(mut members)) = serde_json::from_str(record.text()) else { return Err(damaged()) };
    let is_vaccine = record.kind() == FhirResourceType::Immunization;
    let element = if is_vaccine { "doseQuantity" } else { "quantity" };
    let is_void = outstanding.is_none_or(|left| is_vaccine && left == 0);
    let old_unit = members.get(element).and_then(|it| it.get("unit")?.as_str());
    let is_converted = !is_void && recorded > 0 && unit.is_some() && unit != old_unit;
    if recorded == returned && !is_converted {
        return Ok(None);
    }
    if is_vaccine && (returned < recorded || is_converted) {
        members.insert("status".into(), "completed".into());
    }
    if is_void {
        members.insert("status".into(), "entered-in-error".into());
    } else if let Value::Object(quantity) = members.entry(element).or_insert_with(|| json!({})) {
        quantity.insert("value".into(), outstanding.into());
        quantity.extend(unit.map(|unit| ("unit".into(), unit.into())));
    }
    FhirResource::stored(record.kind(), &Value::Object(members).to_string()).map(Some)
}

/// Returns the record with another batch. A vaccination states it twice: itself, and in its pack.
fn with_batch(record: &FhirResource, lot: &str, expiry: Day) -> Result<FhirResource> {
    let mut resource: Value = serde_json::from_str(record.text()).map_err(|_| damaged())?;
    let own = (record.kind() == FhirResourceType::Immunization).then_some("");
    for pointer in own.into_iter().chain(["/contained/0/batch"]) {
        if let Some(Value::Object(batch)) = resource.pointer_mut(pointer) {
            batch.insert("lotNumber".into(), lot.into());
            batch.insert("expirationDate".into(), format_day(expiry).into());
        }
    }
    FhirResource::stored(record.kind(), &resource.to_string())
}

pub(crate) const LINKS: Table<DispensingKey, EpochSealed> = Table::new("record-dispensing");
