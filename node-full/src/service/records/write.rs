//! Creates and updates resources. Each version is written atomically with its related rows.

use super::{
    By, Deed, Id, Kept, Kind, Parameter, RECORD, Records, Resource, Search, Sought, Version,
    commitment::Committed,
    damaged, due, resource,
    seal::{Place, Secret},
    storage::{Known, Storage},
    version_key,
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::rows::{Change, Rows},
};
use medproof_core::hash::Digest;
use zeroize::Zeroizing;

/// The resource that a request wrote, or the existing one that it matched.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a write result has exactly these fields")]
pub struct Written {
    /// The resource.
    pub kept: Kept,
    /// Whether this request created it.
    pub is_new: bool,
}

impl Records {
    /// Creates a resource unless the search matches an existing one, which is then returned.
    pub fn create_unless(&self, by: By<'_>, call: &Digest, new: (Option<&Search>, Resource)) -> Result<Written> {
        let mut storage = self.lock()?;
        self.create_unless_in(&mut storage, by, call, new)
    }

    /// Creates a resource. `call` is the request's idempotency value: a retry within 30 days returns the original
    /// resource.
    pub fn create(&self, by: By<'_>, call: &Digest, resource: Resource) -> Result<Kept> {
        let mut storage = self.lock()?;
        self.create_in(&mut storage, by, call, resource)
    }

    /// Writes a new version of a resource. `version` must be the current one.
    pub fn update(&self, by: By<'_>, id: Id, version: u32, resource: Resource) -> Result<Kept> {
        let mut storage = self.lock()?;
        self.update_in(&mut storage, by, (id, version), resource)
    }

    pub(super) fn create_unless_in(
        &self,
        storage: &mut Storage,
        by: By<'_>,
        call: &Digest,
        (unless, resource): (Option<&Search>, Resource),
    ) -> Result<Written> {
        let kind = resource.kind();
        let found = unless.map(|search| storage.find(by.caller.member, kind, search.sought())).unwrap_or_default();
        let mut found = found.into_iter();
        let Some(id) = found.next() else {
            return Ok(Written { kept: self.create_in(storage, by, call, resource)?, is_new: true });
        };
        if found.next().is_some() {
            return Err(Fault::new(Code::RecordSeveral));
        }
        let known = self.known(storage, by, kind, id)?;
        let (kept, _) = self.version(id, &known, known.version)?;
        let mut changes = self.entries(storage, by, &[(id, &known)], Deed::Read)?;
        if kind == Kind::Patient && *call != Digest::ZERO {
            changes.push(Change { table: FOUND, key: Id::new_patient(call)?.to_bytes(), value: Some(id.to_bytes()) });
        }
        self.rows.put(changes)?;
        Ok(Written { kept, is_new: false })
    }

    pub(super) fn create_in(
        &self,
        storage: &mut Storage,
        by: By<'_>,
        call: &Digest,
        resource: Resource,
    ) -> Result<Kept> {
        let patient = resource.subject();
        if let Some(patient) = patient {
            self.require_patient(storage, by, patient)?;
        }
        let name = |call| match patient {
            Some(patient) => patient.new_record(call),
            None if resource.kind() == Kind::Medication => Id::new_medicine(call),
            None => Id::new_patient(call),
        };
        let mut id = name(call)?;
        self.refuse_repeat_after_erasure(by, id)?;
        if let Some(known) = storage.known(&self.rows, id)? {
            if by.now.0 < known.since.0.saturating_add(KEPT_MS) {
                return self.version(id, &known, 1).map(|(kept, _)| kept);
            }
            id = name(&Digest::ZERO)?;
        } else if self.was_erased(id)? {
            id = name(&Digest::ZERO)?;
        }
        let (secret, kind) = (Secret::generate()?, resource.kind());
        let known = Known { secret, kind, version: 1, member: by.caller.member, since: by.now, lots: 0 };
        let kept = self.write(storage, by, (id, known), resource)?;
        if !id.is_record() {
            storage.put_facts(by.caller.member, id, kept.resource.facts());
        }
        Ok(kept)
    }

    pub(super) fn update_in(
        &self,
        storage: &mut Storage,
        by: By<'_>,
        (id, version): (Id, u32),
        resource: Resource,
    ) -> Result<Kept> {
        let known = self.known(storage, by, resource.kind(), id)?;
        if resource.subject().is_some_and(|patient| patient != id.patient()) {
            return Err(Fault::new(Code::RecordPatient));
        }
        let (newest, _) = self.version(id, &known, known.version)?;
        if known.version != version {
            // Detect a retry of a request whose response was lost.
            let is_done = Some(known.version) == version.checked_add(1) && newest.resource.text() == resource.text();
            return if is_done {
                Ok(newest)
            } else {
                Err(Fault::new(Code::RecordVersion).with("newest", known.version))
            };
        }
        let kept = self.write(storage, by, (id, Known { version: version + 1, ..known }), resource)?;
        if !id.is_record() {
            storage.drop_facts(by.caller.member, id, newest.resource.facts());
            storage.put_facts(by.caller.member, id, kept.resource.facts());
        }
        Ok(kept)
    }

    /// Refuses an id that names no patient of the caller's member.
    pub(super) fn require_patient(&self, storage: &Storage, by: By<'_>, patient: Id) -> Result {
        let known = self.known(storage, by, Kind::Patient, patient);
        known.map(drop).map_err(|fault| absent(fault, || Fault::new(Code::RecordPatient)))
    }

    /// Refuses to create `id` if the same request created or found a patient who was erased in the last 30 days.
    fn refuse_repeat_after_erasure(&self, by: By<'_>, id: Id) -> Result {
        let found = self.rows.get(FOUND, &id.to_bytes())?.and_then(|bytes| Id::from_bytes(&bytes));
        for patient in [id].into_iter().chain(found) {
            if self.erased_at(patient)?.is_some_and(|time| by.now.0 < time.0.saturating_add(KEPT_MS)) {
                return Err(Fault::new(Code::RecordErased));
            }
        }
        Ok(())
    }

    /// Atomically writes a version and its related rows. Fails if another patient has one of its identifiers.
    pub(super) fn write(
        &self,
        storage: &mut Storage,
        by: By<'_>,
        (id, known): (Id, Known),
        resource: Resource,
    ) -> Result<Kept> {
        let known = Known { lots: resource.lots(), ..known };
        for identifier in resource.own_identifiers().filter(|_| id.is_patient()) {
            let sought = [vec![Sought::whole(Parameter::Identifier, &identifier)]];
            let same = storage.find(by.caller.member, Kind::Patient, &sought);
            if let Some(other) = same.into_iter().find(|other| *other != id) {
                return Err(Fault::new(Code::RecordIdentifier).with("patient", other));
            }
        }
        if let Some(medicine) = resource.medicine().filter(|_| resource.was_given()) {
            self.known(storage, by, Kind::Medication, medicine)
                .map_err(|fault| absent(fault, resource::no_medicine))?;
        }
        let committed = if id.is_record() { Some(Committed::new(&resource)?) } else { None };
        let mut changes = Vec::new();
        if let Some(committed) = &committed {
            changes.push(due::row(by, committed, &resource, self.config.window_minutes)?);
        }
        let version = Version { time_ms: by.now.0, text: resource.text().to_owned(), committed };
        let text = Zeroizing::new(serde_json::to_vec(&version).map_err(|_| damaged())?);
        let key = version_key(id, known.version);
        let value = known.secret.seal(Place { table: RECORD, key: &key }, &text)?;
        changes.push(Change { table: RECORD, key, value: Some(value) });
        changes.push(storage.row(id, &known)?);
        let deed = if known.version == 1 { Deed::Create } else { Deed::Update };
        changes.extend(self.entries(storage, by, &[(id, &known)], deed)?);
        self.rows.put(changes)?;
        Ok(Kept { id, version: known.version, time: by.now, resource })
    }
}

/// Replaces a not-found error with a more specific one.
fn absent(fault: Fault, told: impl FnOnce() -> Fault) -> Fault {
    if fault.code() == Code::RequestNotFound { told() } else { fault }
}

const FOUND: &str = "record-found";

/// The lifetime of an idempotency value, the same as for all other changes.
const KEPT_MS: u64 = 30 * 86_400_000;
