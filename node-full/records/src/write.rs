//! Creates and updates resources. Each version is written atomically with its related rows.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, FhirSearch, PatientRecordStore, ResourceId,
    ResourceVersion, SearchValue, StoredResource,
    commitment::CommitmentKey,
    damaged, due, resource,
    seal::{RowLocation, RowSecret},
    storage::ResourceMeta,
    tables::{RecordTransaction, VERSIONS},
};
use medproof_basics::{
    code::Code,
    db::{Codec, Table},
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;

/// The resource that a request wrote, or the existing one that it matched.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a write result has exactly these fields")]
pub struct WriteResult {
    /// The resource.
    pub kept: StoredResource,
    /// Whether this request created it.
    pub is_new: bool,
}

/// The ID under which a resource is to be created.
#[derive(Clone, Copy)]
pub(crate) struct NewId {
    pub(crate) id: ResourceId,
    /// Whether an earlier attempt of the same request has already created the resource.
    pub(crate) is_retry: bool,
}

impl PatientRecordStore {
    /// Returns the existing resource if the search matches one. Otherwise creates a new resource.
    pub fn create_unless(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        (unless, resource): (Option<&FhirSearch>, FhirResource),
    ) -> Result<WriteResult> {
        let kind = resource.kind();
        self.transaction(|storage| {
            if let Some(search) = unless
                && let Some(id) = storage.existing(context.caller.member, kind, search, resource.subject())?
            {
                return storage.read_existing(context, request_id, (kind, id));
            }
            let new = storage.new_id(context, request_id, (kind, resource.subject()))?;
            Ok(WriteResult { kept: self.create_in(storage, context, new, resource)?, is_new: true })
        })
    }

    /// Creates a resource. `request_id` is the request's idempotency digest: a retry within 30 days returns the
    /// original resource.
    pub fn create(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        self.create_unless(context, request_id, (None, resource)).map(|written| written.kept)
    }

    /// Writes a new version of a resource. `version` must be the current one.
    pub fn update(
        &self,
        context: AccessContext<'_>,
        id: ResourceId,
        version: u32,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        self.transaction(|storage| self.update_in(storage, context, (id, version), resource))
    }

    pub(crate) fn create_in(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        NewId { id, is_retry }: NewId,
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let patient = resource.subject();
        if let Some(patient) = patient {
            storage.require_patient(context, patient)?;
            if patient != id.patient() {
                return Err(NodeError::new(Code::RecordPatient));
            }
        }
        if is_retry {
            let meta = storage.metadata(id)?.ok_or_else(damaged)?;
            return storage.version(id, &meta, 1).map(|(stored, _)| stored);
        }
        let (secret, kind) = (RowSecret::generate()?, resource.kind());
        if let Some(patient) = patient.filter(|_| kind != FhirResourceType::Communication && resource.was_given()) {
            storage.require_active(context, patient)?;
        }
        let meta =
            ResourceMeta { secret, kind, version: 1, member: context.caller.member, since: context.now, lots: 0 };
        self.write(storage, context, (id, meta), resource)
    }

    pub(crate) fn update_in(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        (id, version): (ResourceId, u32),
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let meta = storage.visible_metadata(context, resource.kind(), id)?;
        let kept = |patient| storage.kept(meta.member, patient);
        if let Some(patient) = resource.subject()
            && kept(patient)? != kept(id.patient())?
        {
            return Err(NodeError::new(Code::RecordPatient));
        }
        // Store the record's own patient even if the client names the kept one, so that a merge can be undone.
        let resource = resource.with_subject(id.patient())?;
        let (newest, _) = storage.version(id, &meta, meta.version)?;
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
        self.write(storage, context, (id, ResourceMeta { version: version + 1, ..meta }), resource)
    }

    /// Writes a version and its related rows. Fails if another patient has one of its identifiers.
    pub(crate) fn write(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        (id, meta): (ResourceId, ResourceMeta),
        resource: FhirResource,
    ) -> Result<StoredResource> {
        let meta = ResourceMeta { lots: resource.lot_filter(), ..meta };
        if id.is_patient() {
            storage.require_unique_identifiers((id, &meta), &resource)?;
        }
        if let Some(medicine) = resource.medicine().filter(|_| resource.was_given()) {
            storage
                .visible_metadata(context, FhirResourceType::Medication, medicine)
                .map_err(|error| map_not_found(error, resource::no_medicine))?;
        }
        let committed = if id.is_record() { Some(CommitmentKey::new(&resource)?) } else { None };
        if id.is_patient() {
            storage.check_and_log_merge(context, (id, &meta), &resource)?;
        }
        if let Some(committed) = &committed {
            due::enqueue(storage.tx, context, committed, &resource, self.config.window_minutes)?;
        }
        let version = ResourceVersion { time_ms: context.now.0, text: resource.text().to_owned(), committed };
        let key = (id, meta.version);
        let location = RowLocation { table: VERSIONS.name(), key: &key.encoded() };
        VERSIONS.insert(storage.tx, &key, &meta.secret.seal_json(storage.tx, location, &version)?)?;
        storage.save_metadata(id, &meta)?;
        let previous = storage.previous(id, &meta)?;
        storage.reindex((meta.member, id), previous.as_ref(), Some(&resource))?;
        storage.index_prescriptions((id, &meta), previous.as_ref(), &resource, context.now)?;
        let action = if meta.version == 1 { AccessAction::Create } else { AccessAction::Update };
        storage.log_access(context, &[(id, &meta)], action)?;
        Ok(StoredResource { id, version: meta.version, time: context.now, resource })
    }
}

impl RecordTransaction<'_> {
    /// Returns the resource that a conditional create has matched, and logs the access.
    pub(crate) fn read_existing(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        (kind, id): (FhirResourceType, ResourceId),
    ) -> Result<WriteResult> {
        let meta = self.visible_metadata(context, kind, id)?;
        let (stored, _) = self.version(id, &meta, meta.version)?;
        self.log_access(context, &[(id, &meta)], AccessAction::Read)?;
        if kind == FhirResourceType::Patient && *request_id != Digest::ZERO {
            FOUND.insert(self.tx, &ResourceId::new_patient(request_id)?, &id)?;
        }
        Ok(WriteResult { kept: stored, is_new: false })
    }

    /// Chooses the ID of a new resource of `kind`, which is about `patient` if it is a record.
    pub(crate) fn new_id(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        (kind, patient): (FhirResourceType, Option<ResourceId>),
    ) -> Result<NewId> {
        let derive = |call| match patient {
            Some(patient) => patient.new_record(call),
            None if kind == FhirResourceType::Medication => ResourceId::new_medicine(call),
            None => ResourceId::new_patient(call),
        };
        let id = derive(request_id)?;
        self.refuse_repeat_after_erasure(context, id)?;
        let earlier = self.metadata(id)?;
        let is_retry =
            earlier.as_ref().is_some_and(|meta| context.now.0 < meta.since.0.saturating_add(IDEMPOTENCY_TTL_MS));
        let is_taken = !is_retry && (earlier.is_some() || self.was_erased(id)?);
        Ok(NewId { id: if is_taken { derive(&Digest::ZERO)? } else { id }, is_retry })
    }

    /// Returns the metadata of `patient`, who must be a patient of the caller's member organisation.
    pub(crate) fn require_patient(&self, context: AccessContext<'_>, patient: ResourceId) -> Result<ResourceMeta> {
        let meta = self.visible_metadata(context, FhirResourceType::Patient, patient);
        meta.map_err(|error| map_not_found(error, || NodeError::new(Code::RecordPatient)))
    }

    /// Stops a retried request from recreating an erased patient. Fails if the patient from the earlier attempt
    /// (whether created or matched) was erased in the last 30 days.
    fn refuse_repeat_after_erasure(&self, context: AccessContext<'_>, id: ResourceId) -> Result {
        let found = FOUND.get(self.tx, &id)?;
        for patient in [id].into_iter().chain(found) {
            if self.erased_at(patient)?.is_some_and(|time| context.now.0 < time.0.saturating_add(IDEMPOTENCY_TTL_MS)) {
                return Err(NodeError::new(Code::RecordErased));
            }
        }
        Ok(())
    }

    /// Returns the version before the one that `meta` describes.
    fn previous(&self, id: ResourceId, meta: &ResourceMeta) -> Result<Option<FhirResource>> {
        (meta.version > 1).then(|| Ok(self.version(id, meta, meta.version - 1)?.0.resource)).transpose()
    }

    /// Fails if a patient's version adds an identifier that another patient has.
    fn require_unique_identifiers(&self, (id, meta): (ResourceId, &ResourceMeta), patient: &FhirResource) -> Result {
        for identifier in patient.unique_identifiers() {
            let criteria = [vec![SearchValue::patient_identifier(&identifier)]];
            let owners = self.find(meta.member, FhirResourceType::Patient, &criteria)?;
            let Some(other) = owners.into_iter().find(|other| *other != id) else { continue };
            // Earlier releases accepted identifiers that differ only in padding. Such patients must stay editable.
            if !self.previous(id, meta)?.is_some_and(|old| old.unique_identifiers().any(|had| had == identifier)) {
                return Err(NodeError::new(Code::RecordIdentifier).with("patient", other));
            }
        }
        Ok(())
    }
}

/// Replaces a not-found error with a more specific one.
fn map_not_found(error: NodeError, replacement: impl FnOnce() -> NodeError) -> NodeError {
    if error.code() == Code::RequestNotFound { replacement() } else { error }
}

/// The patient that a conditional create matched, by the ID that it would have given to a new one.
const FOUND: Table<ResourceId, ResourceId> = Table::new("record-found");

/// The period during which retrying a create request returns the original resource. Other write requests use the same
/// period.
const IDEMPOTENCY_TTL_MS: u64 = 30 * 86_400_000;
