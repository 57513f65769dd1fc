//! Creates and updates resources. Each version is written atomically with its related rows.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, FhirSearch, PatientRecordStore, RECORD, ResourceId,
    ResourceVersion, SearchParameter, SearchValue, StoredResource,
    commitment::CommitmentKey,
    damaged, due, resource,
    seal::{RowLocation, RowSecret},
    storage::{RecordStoreState, ResourceMeta},
    version_key,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::hash::Digest;
use zeroize::Zeroizing;

/// The resource that a request wrote, or the existing one that it matched.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a write result has exactly these fields")]
pub struct WriteResult {
    /// The resource.
    pub kept: StoredResource,
    /// Whether this request created it.
    pub is_new: bool,
}

impl PatientRecordStore {
    /// Returns the existing resource if the search matches one. Otherwise creates a new resource.
    pub fn create_unless(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        new: (Option<&FhirSearch>, FhirResource),
    ) -> Result<WriteResult> {
        let mut storage = self.lock()?;
        self.create_unless_in(&mut storage, context, request_id, new)
    }

    /// Creates a resource. `request_id` is the request's idempotency digest: a retry within 30 days returns the
    /// original resource.
    pub fn create(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let mut storage = self.lock()?;
        self.create_in(&mut storage, context, request_id, resource)
    }

    /// Writes a new version of a resource. `version` must be the current one.
    pub fn update(
        &self,
        context: AccessContext<'_>,
        id: ResourceId,
        version: u32,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let mut storage = self.lock()?;
        self.update_in(&mut storage, context, (id, version), resource)
    }

    pub(crate) fn create_unless_in(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        request_id: &Digest,
        (unless, resource): (Option<&FhirSearch>, FhirResource),
    ) -> Result<WriteResult> {
        let kind = resource.kind();
        let found =
            unless.map(|search| storage.find_kept(context.caller.member, kind, search.criteria())).unwrap_or_default();
        let mut found = found.into_iter();
        let Some(id) = found.next() else {
            return Ok(WriteResult { kept: self.create_in(storage, context, request_id, resource)?, is_new: true });
        };
        if found.next().is_some() {
            return Err(NodeError::new(Code::RecordSeveral));
        }
        let meta = self.metadata(storage, context, kind, id)?;
        let (stored, _) = self.version(id, &meta, meta.version)?;
        let mut changes = self.access_log_rows(storage, context, &[(id, &meta)], AccessAction::Read)?;
        if kind == FhirResourceType::Patient && *request_id != Digest::ZERO {
            changes.push(RowChange {
                table: FOUND,
                key: ResourceId::new_patient(request_id)?.to_bytes(),
                value: Some(id.to_bytes()),
            });
        }
        self.rows.put(changes)?;
        Ok(WriteResult { kept: stored, is_new: false })
    }

    pub(crate) fn create_in(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        request_id: &Digest,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let patient = resource.subject();
        if let Some(patient) = patient {
            self.require_patient(storage, context, patient)?;
        }
        let name = |call| match patient {
            Some(patient) => patient.new_record(call),
            None if resource.kind() == FhirResourceType::Medication => ResourceId::new_medicine(call),
            None => ResourceId::new_patient(call),
        };
        let mut id = name(request_id)?;
        self.refuse_repeat_after_erasure(context, id)?;
        if let Some(meta) = storage.metadata(&self.rows, id)? {
            if context.now.0 < meta.since.0.saturating_add(IDEMPOTENCY_TTL_MS) {
                return self.version(id, &meta, 1).map(|(stored, _)| stored);
            }
            id = name(&Digest::ZERO)?;
        } else if self.was_erased(id)? {
            id = name(&Digest::ZERO)?;
        }
        let (secret, kind) = (RowSecret::generate()?, resource.kind());
        if let Some(patient) = patient.filter(|_| kind != FhirResourceType::Communication && resource.was_given()) {
            self.require_active(storage, context, patient)?;
        }
        let meta =
            ResourceMeta { secret, kind, version: 1, member: context.caller.member, since: context.now, lots: 0 };
        let stored = self.write(storage, context, (id, meta), resource)?;
        if !id.is_record() {
            storage.add_terms(context.caller.member, id, stored.resource.search_terms());
        }
        Ok(stored)
    }

    pub(crate) fn update_in(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        (id, version): (ResourceId, u32),
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let meta = self.metadata(storage, context, resource.kind(), id)?;
        let kept = |patient| storage.kept(meta.member, patient);
        if resource.subject().is_some_and(|patient| kept(patient) != kept(id.patient())) {
            return Err(NodeError::new(Code::RecordPatient));
        }
        // Store the record's own patient even if the client names the kept one, so that a merge can be undone.
        let resource = resource.with_subject(id.patient())?;
        let (newest, _) = self.version(id, &meta, meta.version)?;
        if meta.version != version {
            // The caller's version is out of date. The request is a retry if the stored resource is exactly one version
            // newer and has the same content. In that case, return the stored resource.
            let is_done = Some(meta.version) == version.checked_add(1) && newest.resource.text() == resource.text();
            return if is_done {
                Ok(newest)
            } else {
                Err(NodeError::new(Code::RecordVersion).with("newest", meta.version))
            };
        }
        let stored = self.write(storage, context, (id, ResourceMeta { version: version + 1, ..meta }), resource)?;
        if !id.is_record() {
            storage.remove_terms(context.caller.member, id, newest.resource.search_terms());
            storage.add_terms(context.caller.member, id, stored.resource.search_terms());
        }
        Ok(stored)
    }

    /// Fails unless `patient` is the ID of a patient of the caller's member organisation.
    pub(crate) fn require_patient(
        &self,
        storage: &RecordStoreState,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result {
        let meta = self.metadata(storage, context, FhirResourceType::Patient, patient);
        meta.map(drop).map_err(|error| map_not_found(error, || NodeError::new(Code::RecordPatient)))
    }

    /// Stops a retried request from recreating an erased patient. Fails if the patient from the earlier attempt
    /// (whether created or matched) was erased in the last 30 days.
    fn refuse_repeat_after_erasure(&self, context: AccessContext<'_>, id: ResourceId) -> Result {
        let found = self.rows.get(FOUND, &id.to_bytes())?.and_then(|bytes| ResourceId::from_bytes(&bytes));
        for patient in [id].into_iter().chain(found) {
            if self.erased_at(patient)?.is_some_and(|time| context.now.0 < time.0.saturating_add(IDEMPOTENCY_TTL_MS)) {
                return Err(NodeError::new(Code::RecordErased));
            }
        }
        Ok(())
    }

    /// Atomically writes a version and its related rows. Fails if another patient has one of its identifiers.
    pub(crate) fn write(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        (id, meta): (ResourceId, ResourceMeta),
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let meta = ResourceMeta { lots: resource.lot_filter(), ..meta };
        for identifier in resource.unique_identifiers().filter(|_| id.is_patient()) {
            let criteria = [vec![SearchValue::whole(SearchParameter::Identifier, &identifier)]];
            let same = storage.find(context.caller.member, FhirResourceType::Patient, &criteria);
            if let Some(other) = same.into_iter().find(|other| *other != id) {
                return Err(NodeError::new(Code::RecordIdentifier).with("patient", other));
            }
        }
        if let Some(medicine) = resource.medicine().filter(|_| resource.was_given()) {
            self.metadata(storage, context, FhirResourceType::Medication, medicine)
                .map_err(|error| map_not_found(error, resource::no_medicine))?;
        }
        let committed = if id.is_record() { Some(CommitmentKey::new(&resource)?) } else { None };
        let mut changes =
            if id.is_patient() { self.merge_changes(storage, context, (id, &meta), &resource)? } else { Vec::new() };
        if let Some(committed) = &committed {
            changes.push(due::row(context, committed, &resource, self.config.window_minutes)?);
        }
        let version = ResourceVersion { time_ms: context.now.0, text: resource.text().to_owned(), committed };
        let text = Zeroizing::new(serde_json::to_vec(&version).map_err(|_| damaged())?);
        let key = version_key(id, meta.version);
        let value = meta.secret.seal(RowLocation { table: RECORD, key: &key }, &text)?;
        changes.push(RowChange { table: RECORD, key, value: Some(value) });
        changes.push(storage.row(id, &meta)?);
        let action = if meta.version == 1 { AccessAction::Create } else { AccessAction::Update };
        changes.extend(self.access_log_rows(storage, context, &[(id, &meta)], action)?);
        self.rows.put(changes)?;
        Ok(StoredResource { id, version: meta.version, time: context.now, resource })
    }
}

/// Replaces a not-found error with a more specific one.
fn map_not_found(error: NodeError, replacement: impl FnOnce() -> NodeError) -> NodeError {
    if error.code() == Code::RequestNotFound { replacement() } else { error }
}

const FOUND: &str = "record-found";

/// The period during which retrying a create request returns the original resource. Other write requests use the same
/// period.
const IDEMPOTENCY_TTL_MS: u64 = 30 * 86_400_000;
