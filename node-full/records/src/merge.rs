//! Merges duplicate patients.
//!
//! A merge is a `replaced-by` link in the newest version of the duplicate, and nothing else. No record moves, so
//! removing the link undoes the merge. Reads follow the links: they show each record under the kept patient.
//!
//! A link may point only to another patient of the same member who is not merged. This rules out cycles. The kept
//! patient can later be merged in turn.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, PatientRecordStore, ResourceId, SearchParameter,
    SearchValue, StoredResource, damaged, element::expected_format, reference, rewrite_references,
    storage::ResourceMeta, tables::RecordTransaction,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::identity::MemberId;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

impl PatientRecordStore {
    /// Merges `duplicate` into `kept`, and makes the duplicate inactive. Does nothing if that is already done.
    pub fn merge(&self, context: AccessContext<'_>, duplicate: ResourceId, kept: ResourceId) -> Result {
        self.transaction(|storage| {
            let newest = storage.newest_patient(context, duplicate)?;
            match storage.replaced_by(context.caller.member, duplicate)? {
                Some(current) if current == kept => return Ok(()),
                Some(current) => return Err(merged_error(storage.kept(context.caller.member, current)?)),
                None => {}
            }
            let link = json!({ "other": { "reference": format!("Patient/{kept}") }, "type": REPLACED_BY });
            let merged = relinked(&newest.resource, Some(link), Some(false))?;
            self.update_in(storage, context, (duplicate, newest.version), merged).map(drop)
        })
    }

    /// Undoes the merge of `duplicate`, which gets its own records and its earlier `active` flag back.
    pub fn unmerge(&self, context: AccessContext<'_>, duplicate: ResourceId) -> Result {
        self.transaction(|storage| {
            let meta = storage.visible_metadata(context, FhirResourceType::Patient, duplicate)?;
            let (newest, _) = storage.version(duplicate, &meta, meta.version)?;
            if newest.resource.replacement_links().is_empty() {
                // The request is a retry if the newest version is the one that removed the link.
                let is_retry = meta.version > 1
                    && storage.version(duplicate, &meta, meta.version - 1)?.0.resource.replaced_by().is_some();
                return if is_retry { Ok(()) } else { Err(NodeError::new(Code::RecordNotMerged)) };
            }
            let mut active = None;
            for version in (1..meta.version).rev() {
                let (earlier, _) = storage.version(duplicate, &meta, version)?;
                if earlier.resource.replacement_links().is_empty() {
                    active = earlier.resource.active();
                    break;
                }
            }
            let restored = relinked(&newest.resource, None, active)?;
            self.update_in(storage, context, (duplicate, meta.version), restored).map(drop)
        })
    }

    /// Returns the patient under whom a patient or a record is shown, following merges. Use this to count patients.
    pub fn kept_patient(&self, member: MemberId, id: ResourceId) -> Result<ResourceId> {
        self.snapshot(|storage| storage.kept(member, id.patient()))
    }
}

impl RecordTransaction<'_> {
    /// Returns `patient` if they can receive medicines, that is, are neither merged nor inactive.
    pub(crate) fn require_active(&self, context: AccessContext<'_>, patient: ResourceId) -> Result<FhirResource> {
        let kept = self.kept(context.caller.member, patient)?;
        if kept != patient {
            return Err(merged_error(kept));
        }
        let newest = self.newest_patient(context, patient)?.resource;
        let is_inactive = newest.active() == Some(false);
        if is_inactive { Err(NodeError::new(Code::RecordInactive).with("patient", patient)) } else { Ok(newest) }
    }

    /// Checks the `replaced-by` link of the patient version that is about to be written. Logs the merge that it
    /// makes or undoes.
    pub(crate) fn check_and_log_merge(
        &self,
        context: AccessContext<'_>,
        (id, meta): (ResourceId, &ResourceMeta),
        patient: &FhirResource,
    ) -> Result {
        let (member, links) = (context.caller.member, patient.replacement_links());
        // Earlier releases stored links without checking them. Such a link must not block other corrections.
        if meta.version > 1 && self.version(id, meta, meta.version - 1)?.0.resource.replacement_links() == links {
            return Ok(());
        }
        let target = patient.replaced_by().filter(|target| *target != id);
        if links.len() != usize::from(target.is_some()) {
            return Err(expected_format("link.other.reference", "Patient/ID"));
        }
        if let Some(target) = target {
            self.require_patient(context, target)?;
            if self.replaced_by(member, target)?.is_some() {
                return Err(merged_error(self.kept(member, target)?));
            }
        }
        for (other, operation) in [(self.replaced_by(member, id)?, UNMERGE), (target, MERGE)] {
            let Some(other) = other else { continue };
            let other_meta = self.visible_metadata(context, FhirResourceType::Patient, other)?;
            for (patient, named) in [((id, meta), other), ((other, &other_meta), id)] {
                let resource = format!("Patient/{named}/${operation}");
                self.add_log_entry(context, patient, AccessAction::Update, resource)?;
            }
        }
        Ok(())
    }

    fn newest_patient(&self, context: AccessContext<'_>, patient: ResourceId) -> Result<StoredResource> {
        let meta = self.visible_metadata(context, FhirResourceType::Patient, patient)?;
        Ok(self.version(patient, &meta, meta.version)?.0)
    }

    /// Like [`Self::find`], but returns the kept patient in place of a merged one, unless the search asks for links.
    pub(crate) fn find_kept(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &[Vec<SearchValue>],
    ) -> Result<BTreeSet<ResourceId>> {
        let found = self.find(member, kind, search)?;
        let is_by_link = search.iter().flatten().any(|value| value.parameter() == SearchParameter::Link);
        if is_by_link || kind != FhirResourceType::Patient {
            return Ok(found);
        }
        let duplicates = self.duplicates(member, found.len() * LINKS_PER_LOOKUP)?;
        let may_be_merged = |id| duplicates.as_ref().is_none_or(|duplicates| duplicates.contains(&id));
        found.into_iter().map(|id| if may_be_merged(id) { self.kept(member, id) } else { Ok(id) }).collect()
    }

    /// Returns the patient at the end of the `replaced-by` links that start at `patient`.
    pub(crate) fn kept(&self, member: MemberId, mut patient: ResourceId) -> Result<ResourceId> {
        let mut chain = vec![patient];
        while let Some(next) = self.replaced_by(member, patient)? {
            // Links from earlier releases can form a cycle. Pick the same patient from every starting point.
            if chain.contains(&next) {
                return Ok(chain.into_iter().skip_while(|id| *id != next).min().unwrap_or(next));
            }
            chain.push(next);
            patient = next;
        }
        Ok(patient)
    }

    /// Returns the kept patient for `patient`, followed by all patients who were merged into that one.
    pub(crate) fn merged_group(&self, member: MemberId, patient: ResourceId) -> Result<Vec<ResourceId>> {
        let (mut group, mut visited) = (vec![self.kept(member, patient)?], 0);
        while let Some(next) = group.get(visited).copied() {
            let mut duplicates = self.linked(member, SearchParameter::Link, next)?;
            duplicates.retain(|duplicate| !group.contains(duplicate));
            group.extend(duplicates);
            visited += 1;
        }
        Ok(group)
    }

    /// Makes a record name the kept patient, if its own patient was merged.
    pub(crate) fn under_kept_patient(&self, member: MemberId, stored: StoredResource) -> Result<StoredResource> {
        if !stored.id.is_record() {
            return Ok(stored);
        }
        let resource = stored.resource.with_subject(self.kept(member, stored.id.patient())?)?;
        Ok(StoredResource { resource, ..stored })
    }

    fn replaced_by(&self, member: MemberId, patient: ResourceId) -> Result<Option<ResourceId>> {
        let Some(other) = self.linked(member, SearchParameter::Replaces, patient)?.pop_first() else { return Ok(None) };
        Ok(self.linked(member, SearchParameter::Id, other)?.pop_first())
    }
}

impl FhirResource {
    /// Returns the patient that this one was merged into.
    pub(crate) fn replaced_by(&self) -> Option<ResourceId> {
        reference::parse(self.replacement_links().first()?, FhirResourceType::Patient)
    }

    /// Returns the record with every reference to its patient replaced by one to `patient`.
    pub(crate) fn with_subject(self, patient: ResourceId) -> Result<Self> {
        let Some(old) = self.subject().filter(|old| *old != patient) else { return Ok(self) };
        let text = rewrite_references(self.text(), |found| {
            (reference::parse(found, FhirResourceType::Patient) == Some(old)).then(|| format!("Patient/{patient}"))
        });
        Self::stored(self.kind(), &text)
    }

    /// Returns the reference of each `replaced-by` link. It is empty for a link that has none.
    fn replacement_links(&self) -> Vec<&str> {
        let types = self.elements().filter(|element| element.path.starts_with("link") && element.value == REPLACED_BY);
        let links = types.filter_map(|element| element.path.strip_suffix(".type"));
        links.map(|link| self.value(&format!("{link}.other.reference")).unwrap_or_default()).collect()
    }

    fn active(&self) -> Option<bool> {
        self.parsed("active")
    }
}

/// Returns `patient` with `link` as its only `replaced-by` link, and with the given `active` flag.
fn relinked(patient: &FhirResource, link: Option<Value>, active: Option<bool>) -> Result<FhirResource> {
    let mut members: Map<String, Value> = serde_json::from_str(patient.text()).map_err(|_| damaged())?;
    let mut links = match members.remove("link") {
        Some(Value::Array(links)) => links,
        other => other.into_iter().collect(),
    };
    links.retain(|link| link.get("type").is_none_or(|kind| kind != REPLACED_BY));
    links.extend(link);
    if !links.is_empty() {
        members.insert("link".into(), links.into());
    }
    members.remove("active");
    members.extend(active.map(|active| ("active".to_owned(), Value::Bool(active))));
    FhirResource::stored(FhirResourceType::Patient, &Value::Object(members).to_string())
}

fn merged_error(kept: ResourceId) -> NodeError {
    NodeError::new(Code::RecordMerged).with("patient", kept)
}

/// Number of links that can be listed in the time that it takes to look up one patient.
const LINKS_PER_LOOKUP: usize = 32;

const REPLACED_BY: &str = "replaced-by";

/// The operations in the access log, named as in ISO 21089.
const MERGE: &str = "merge";
const UNMERGE: &str = "unmerge";
