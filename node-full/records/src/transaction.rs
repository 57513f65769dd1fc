//! Writes the entries of a bundle atomically. The result does not depend on their order.
//!
//! 1. Plan: each entry gets its ID, and its search terms go into the index.
//! 2. Resolve: references are rewritten to those IDs, so entries can refer to each other in any direction.
//! 3. Write: patients first, then medications, prescriptions and other records.
//!
//! Conditions and the check for unique identifiers therefore see the state that the transaction leaves behind.

use crate::{
    AccessContext, FhirBundle, FhirResource, FhirResourceType, PatientRecordStore, ResourceId, SearchParameter,
    WriteResult,
    bundle::{FhirBundleEntry, Operation, with_path_prefix},
    condition::Resolver,
    element::{ScalarElement, expected_format, invalid_element, shortened},
    search_terms::SearchTerms,
    tables::RecordTransaction,
    write::NewId,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// A parsed entry.
struct Step<'a> {
    /// The entry's index in the bundle.
    at: usize,
    entry: &'a FhirBundleEntry,
    /// The resource with its references as the caller wrote them.
    draft: FhirResource,
    operation: Operation,
    request_id: Digest,
}

/// The planned outcome of an entry.
#[derive(Clone, Copy)]
enum Target {
    Create(NewId),
    Update(ResourceId, u32),
    /// The match of a conditional create.
    Existing(ResourceId),
}

/// A transaction in progress.
struct Transaction<'a, 'tx> {
    records: &'a PatientRecordStore,
    storage: &'a RecordTransaction<'tx>,
    context: AccessContext<'a>,
    bundle: &'a FhirBundle,
    /// For each name that the caller gave to an entry, the references on this node: `Patient/ID`.
    aliases: BTreeMap<String, BTreeSet<String>>,
}

/// The entries without which a transaction is tried again.
struct Failures<'a> {
    is_skippable: &'a dyn Fn(usize, &NodeError) -> bool,
    skipped: Vec<(usize, NodeError)>,
}

impl PatientRecordStore {
    /// Writes all resources of a transaction atomically, and returns them in the bundle's order. Entries of unsupported
    /// types have no result.
    pub fn transact(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        bundle: &FhirBundle,
    ) -> Result<Vec<WriteResult>> {
        let steps = bundle.supported_entries().map(|(at, entry)| Step::new(at, entry, request_id));
        self.write_atomically(context, bundle, steps.collect::<Result<_>>()?, &mut Failures::fatal())
    }

    /// Like [`Self::transact`], but skips each new prescription that fails with an error for which `is_refusal` is true.
    pub fn transact_skipping(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        bundle: &mut FhirBundle,
        is_refusal: fn(&NodeError) -> bool,
    ) -> Result<Vec<WriteResult>> {
        loop {
            let is_skippable = |at, error: &NodeError| bundle.is_new_prescription(at) && is_refusal(error);
            let mut failures = Failures { is_skippable: &is_skippable, skipped: Vec::new() };
            let steps =
                failures.phase(bundle.supported_entries().map(|(at, entry)| (at, Step::new(at, entry, request_id))));
            let result = steps.and_then(|steps| self.write_atomically(context, bundle, steps, &mut failures));
            let skipped = failures.skipped;
            if skipped.is_empty() {
                return result;
            }
            skipped.into_iter().for_each(|(at, error)| bundle.skip(at, error));
        }
    }

    /// Writes the resource of one entry.
    pub fn write_one(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        bundle: &FhirBundle,
        at: usize,
    ) -> Result<WriteResult> {
        let step = Step::new(at, bundle.supported_entry(at)?, request_id)?;
        self.write_atomically(context, bundle, vec![step], &mut Failures::fatal())?
            .pop()
            .ok_or_else(|| invalid_element("entry"))
    }

    fn write_atomically(
        &self,
        context: AccessContext<'_>,
        bundle: &FhirBundle,
        mut steps: Vec<Step<'_>>,
        failures: &mut Failures<'_>,
    ) -> Result<Vec<WriteResult>> {
        // A record's ID contains its patient's, and a condition must see the entries that have none.
        steps.sort_by_key(|step| (step.rank(), step.is_conditional(), step.entry.sort_key()));
        self.transaction(|storage| {
            Transaction { records: self, storage, context, bundle, aliases: BTreeMap::new() }.run(&steps, failures)
        })
    }
}

impl Transaction<'_, '_> {
    fn run(mut self, steps: &[Step<'_>], failures: &mut Failures<'_>) -> Result<Vec<WriteResult>> {
        let planned = failures.phase(steps.iter().map(|step| step.outcome(self.plan(step))))?;
        let mut resolved = failures.phase(planned.into_iter().map(|(step, target)| {
            step.outcome(self.with_resolver(|resolver| Ok((target, resolver.resolve(&step.draft)?))))
        }))?;
        resolved.sort_by_key(|(step, (target, resource))| (step.rank(), target.write_order(resource)));
        let writes =
            resolved.into_iter().map(|(step, (target, resource))| step.outcome(self.write(step, target, resource)));
        let mut done = failures.phase(writes)?;
        done.sort_by_key(|(step, _)| step.at);
        Ok(done.into_iter().map(|(_, written)| written).collect())
    }

    /// Decides what an entry does, and makes it visible to references and conditions.
    fn plan(&mut self, step: &Step<'_>) -> Result<Target> {
        let (kind, member, target) = (step.draft.kind(), self.context.caller.member, self.target(step)?);
        let id = target.id();
        if let Target::Update(..) = target {
            let meta = self.storage.visible_metadata(self.context, kind, id)?;
            let (newest, _) = self.storage.version(id, &meta, meta.version)?;
            self.storage.set_terms((member, id), terms_without_links(&newest.resource), false)?;
        }
        if matches!(target, Target::Update(..) | Target::Create(NewId { is_retry: false, .. })) {
            self.storage.set_terms((member, id), terms_without_links(&step.draft), true)?;
        }
        for alias in step.entry.aliases(&step.draft) {
            self.aliases.entry(alias).or_default().insert(format!("{}/{id}", kind.name()));
        }
        Ok(target)
    }

    fn target(&self, step: &Step<'_>) -> Result<Target> {
        let unless = match &step.operation {
            Operation::Update(id, version) => return Ok(Target::Update(*id, *version)),
            Operation::Create(unless) => unless,
        };
        let (kind, patient) = (step.draft.kind(), self.with_resolver(|resolver| resolver.subject(&step.draft))?);
        if let Some(search) = unless
            && let Some(id) = self.storage.existing(self.context.caller.member, kind, search, patient)?
        {
            return Ok(Target::Existing(id));
        }
        self.storage.new_id(self.context, &step.request_id, (kind, patient)).map(Target::Create)
    }

    fn write(&mut self, step: &Step<'_>, target: Target, resource: FhirResource) -> Result<WriteResult> {
        let (records, context) = (self.records, self.context);
        match target {
            Target::Create(new) => {
                Ok(WriteResult { kept: records.create_in(self.storage, context, new, resource)?, is_new: true })
            }
            Target::Update(id, version) => {
                let kept = records.update_in(self.storage, context, (id, version), resource)?;
                Ok(WriteResult { kept, is_new: false })
            }
            Target::Existing(id) => self.storage.read_existing(context, &step.request_id, (resource.kind(), id)),
        }
    }

    fn with_resolver<T>(&self, resolve: impl FnOnce(&Resolver<'_>) -> Result<T>) -> Result<T> {
        let local = |element: &ScalarElement| self.local_target(element);
        let resolver = Resolver { storage: self.storage, member: self.context.caller.member, local: &local };
        resolve(&resolver).map_err(|error| with_path_prefix("resource", &error))
    }

    /// Resolves a reference to another entry. A reference to a skipped entry stays as written.
    fn local_target(&self, ScalarElement { path, value, .. }: &ScalarElement) -> Result<Option<String>> {
        match self.aliases.get(value) {
            Some(targets) if targets.len() > 1 => {
                Err(NodeError::new(Code::RecordAmbiguous).with("name", shortened(path)))
            }
            Some(targets) => Ok(targets.first().cloned()),
            None if value.starts_with("urn:") && !self.bundle.is_unsupported_url(value) => {
                Err(expected_format("reference", &shortened(value)))
            }
            None => Ok(None),
        }
    }
}

impl Failures<'_> {
    fn fatal() -> Self {
        Self { is_skippable: &|_, _| false, skipped: Vec::new() }
    }

    /// Runs one phase for all entries. It fails only at its end for skippable ones, so that few attempts find them all.
    fn phase<T>(&mut self, results: impl Iterator<Item = (usize, Result<T>)>) -> Result<Vec<T>> {
        let mut done = Vec::new();
        for (at, result) in results {
            match result {
                Err(error) if (self.is_skippable)(at, &error) => self.skipped.push((at, error)),
                result => done.push(result?),
            }
        }
        self.skipped.first().map_or(Ok(done), |(_, error)| Err(error.clone()))
    }
}

impl<'a> Step<'a> {
    fn new(at: usize, entry: &'a FhirBundleEntry, request_id: &Digest) -> Result<Self> {
        let draft = entry.draft().map_err(|error| in_entry(at, &error))?;
        let operation = entry.operation(&draft).map_err(|error| in_entry(at, &error))?;
        Ok(Self { at, entry, draft, operation, request_id: entry_request_id(request_id, at) })
    }

    /// Pairs a result with this step, and names the entry in its error.
    fn outcome<T>(&self, result: Result<T>) -> (usize, Result<(&Self, T)>) {
        (self.at, result.map(|value| (self, value)).map_err(|error| in_entry(self.at, &error)))
    }

    const fn rank(&self) -> u8 {
        match self.draft.kind() {
            FhirResourceType::Patient => 0,
            FhirResourceType::Medication => 1,
            FhirResourceType::MedicationRequest => 2,
            _ => 3,
        }
    }

    const fn is_conditional(&self) -> bool {
        matches!(self.operation, Operation::Create(Some(_)))
    }
}

impl Target {
    const fn id(self) -> ResourceId {
        match self {
            Self::Create(NewId { id, .. }) | Self::Update(id, _) | Self::Existing(id) => id,
        }
    }

    /// Orders the writes of one type: a kept patient before its duplicates, and versions in ascending order. Matches
    /// come last, so that they return the newest version.
    fn write_order(self, resource: &FhirResource) -> (u8, u32) {
        match self {
            Self::Create(_) => (0, u32::from(resource.replaced_by().is_some())),
            Self::Update(_, version) => (1, version),
            Self::Existing(_) => (2, 0),
        }
    }
}

/// Returns the search terms without those of a merge, which must not take effect before the write has checked it.
fn terms_without_links(resource: &FhirResource) -> SearchTerms {
    let mut terms = resource.search_terms();
    terms.0.retain(|(parameter, _)| *parameter != SearchParameter::Link);
    terms
}

/// Derives the idempotency digest of the entry at index `at` from the digest of the whole request.
fn entry_request_id(request_id: &Digest, at: usize) -> Digest {
    if *request_id == Digest::ZERO {
        return Digest::ZERO;
    }
    Digest(Sha256::new().chain_update(request_id.0).chain_update(at.to_be_bytes()).finalize().into())
}

fn in_entry(at: usize, error: &NodeError) -> NodeError {
    with_path_prefix(&format!("entry[{at}]"), error)
}
