//! Evaluates conditions: the searches in a conditional create (`If-None-Exist`) and in a conditional reference
//! (`Patient?identifier=SYSTEM|NUMBER`). A condition matches one resource at most, and never another patient's record.

use crate::{
    AccessContext, FhirResource, FhirResourceType, FhirSearch, PatientRecordStore, ResourceId,
    bundle::with_path_prefix,
    element::{ScalarElement, expected_format, shortened},
    reference::{self, rewrite_references},
    tables::RecordTransaction,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::identity::MemberId;
use std::collections::{BTreeMap, BTreeSet};

/// A resolver of conditional references, and of references to other entries of a bundle.
pub(crate) struct Resolver<'a> {
    pub(crate) storage: &'a RecordTransaction<'a>,
    pub(crate) member: MemberId,
    /// Returns `TYPE/ID` for a reference to another entry.
    pub(crate) local: &'a dyn Fn(&ScalarElement) -> Result<Option<String>>,
}

impl PatientRecordStore {
    /// Like [`FhirResource::read`], but first replaces each conditional reference by a reference to its match.
    pub fn read_resolved(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        text: &str,
    ) -> Result<FhirResource> {
        let draft = FhirResource::stored(kind, text)?;
        if draft.conditional_types().next().is_none() {
            return draft.validate().map(|()| draft);
        }
        self.transaction(|storage| {
            Resolver { storage, member: context.caller.member, local: &|_| Ok(None) }.resolve(&draft)
        })
    }
}

impl Resolver<'_> {
    /// Resolves the references in `draft`, and validates the result.
    pub(crate) fn resolve(&self, draft: &FhirResource) -> Result<FhirResource> {
        let (patient, mut targets) = (self.subject(draft)?, BTreeMap::new());
        for element in draft.references() {
            targets.insert(element.value.as_str(), self.target(element, patient)?);
        }
        let text = rewrite_references(draft.text(), |reference| targets.get(reference).cloned().flatten());
        FhirResource::read(draft.kind(), &text)
    }

    /// Returns the patient whom a record is about, or `None` for other resources.
    pub(crate) fn subject(&self, draft: &FhirResource) -> Result<Option<ResourceId>> {
        let Some(path) = draft.kind().subject() else { return Ok(None) };
        let mut patient = None;
        if let Some(element) = draft.references().find(|element| element.path == path) {
            let target = self.target(element, None)?;
            patient = reference::parse(target.as_deref().unwrap_or(&element.value), FhirResourceType::Patient);
        }
        // Prefer the error from validation, because the resource may be of another type or FHIR version.
        let invalid = || draft.validate().err().unwrap_or_else(|| expected_format(path, "Patient/ID"));
        patient.map(Some).ok_or_else(invalid)
    }

    /// Returns the replacement for a reference in a resource about `patient`, or `None` if it stays as written.
    fn target(&self, element: &ScalarElement, patient: Option<ResourceId>) -> Result<Option<String>> {
        let Some((kind, query)) = conditional(&element.value) else { return (self.local)(element) };
        match self.conditional_target((kind, query), &element.path, patient) {
            // A dispensing may name a prescription that only the sender's system has.
            Err(error) if kind == FhirResourceType::MedicationRequest && UNRESOLVED.contains(&error.code()) => Ok(None),
            found => found.map(Some),
        }
    }

    fn conditional_target(
        &self,
        (kind, query): (FhirResourceType, &str),
        path: &str,
        patient: Option<ResourceId>,
    ) -> Result<String> {
        let path = shortened(path);
        let search = FhirSearch::conditional_reference(kind, query).map_err(|error| with_path_prefix(&path, &error))?;
        // Errors name only the element, because the search may contain patient data.
        let id = self.storage.existing(self.member, kind, &search, patient).map_err(|error| match error.code() {
            Code::RecordSeveral => NodeError::new(Code::RecordAmbiguous).with("name", &path),
            _ => error,
        })?;
        let id = id.ok_or_else(|| NodeError::new(Code::RecordReference).with("name", &path))?;
        Ok(format!("{}/{id}", kind.name()))
    }
}

impl RecordTransaction<'_> {
    /// Returns the member's resources of `kind` that match `search`.
    pub(crate) fn matches(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &FhirSearch,
    ) -> Result<BTreeSet<ResourceId>> {
        let mut found = BTreeSet::new();
        for id in self.find_kept(member, kind, search.criteria())? {
            found.extend(self.is_about(member, id, search.patient())?.then_some(id));
        }
        Ok(found)
    }

    /// Returns the resource that a condition matches. Fails if several match, or if the match is a record about
    /// somebody other than `patient`.
    pub(crate) fn existing(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &FhirSearch,
        patient: Option<ResourceId>,
    ) -> Result<Option<ResourceId>> {
        let mut found = self.matches(member, kind, search)?.into_iter();
        match (found.next(), found.next()) {
            (_, Some(_)) => Err(NodeError::new(Code::RecordSeveral)),
            (Some(id), _) if id.is_record() && !self.is_about(member, id, patient)? => {
                Err(NodeError::new(Code::RecordPatient))
            }
            (id, _) => Ok(id),
        }
    }

    /// Returns true if `id` belongs to `patient`, following merges, or if no patient is given.
    fn is_about(&self, member: MemberId, id: ResourceId, patient: Option<ResourceId>) -> Result<bool> {
        patient.map_or(Ok(true), |patient| Ok(self.kept(member, patient)? == self.kept(member, id.patient())?))
    }
}

impl FhirResource {
    /// Returns the resource type of each conditional reference.
    fn conditional_types(&self) -> impl Iterator<Item = FhirResourceType> {
        self.references().filter_map(|element| Some(conditional(&element.value)?.0))
    }

    fn references(&self) -> impl Iterator<Item = &ScalarElement> {
        self.elements().filter(|element| element.is_text && element.path.ends_with(".reference"))
    }
}

/// Splits a conditional reference to a type that this node stores. References to other types stay as written.
fn conditional(reference: &str) -> Option<(FhirResourceType, &str)> {
    let (kind, query) = reference.split_once('?')?;
    Some((FhirResourceType::find(kind)?, query))
}

/// The errors of a conditional reference that matches no single resource.
const UNRESOLVED: [Code; 3] = [Code::RecordReference, Code::RecordAmbiguous, Code::RequestParameter];
