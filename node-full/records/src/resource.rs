//! Parses and validates FHIR R4 resources from clients and from the store.

use crate::{
    datatype::FhirDataType,
    element::{self, JsonProperties, ScalarElement, expected_format, invalid_element, shortened},
    id::ResourceId,
    kind::{COMMON_ELEMENTS, FhirResourceType},
    prescription, reference,
    search_terms::SearchParameter,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};

/// A validated FHIR resource.
#[derive(Debug)]
pub struct FhirResource {
    kind: FhirResourceType,
    text: String,
    elements: Vec<ScalarElement>,
}

impl FhirResource {
    /// Parses and validates a resource of `kind` from a client.
    pub fn read(kind: FhirResourceType, text: &str) -> Result<Self> {
        let resource = Self::stored(kind, text)?;
        resource.validate()?;
        Ok(resource)
    }

    /// Parses a stored resource without validation, since the rules may have changed since it was accepted.
    pub(crate) fn stored(kind: FhirResourceType, text: &str) -> Result<Self> {
        Ok(Self { kind, text: text.to_owned(), elements: element::elements(&element::members(text)?)? })
    }

    /// Returns the resource type.
    pub const fn kind(&self) -> FhirResourceType {
        self.kind
    }

    /// Returns the document as received.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the resource's scalar values. Skips `id` and `meta`, because the node sets them. Also skips the
    /// narrative `text`, because it only repeats other elements.
    pub(crate) fn elements(&self) -> impl Iterator<Item = &ScalarElement> {
        let is_excluded = |path: &str| path == "id" || path.starts_with("meta.") || path.starts_with("text.");
        self.elements.iter().filter(move |element| !is_excluded(&element.path))
    }

    /// Returns the document's own `id` element.
    pub fn own_id(&self) -> Option<&str> {
        self.value("id")
    }

    /// Returns the patient that the record is about.
    pub(crate) fn subject(&self) -> Option<ResourceId> {
        reference::parse(self.value(self.kind.subject()?)?, FhirResourceType::Patient)
    }

    /// Returns the standalone medication that the record references.
    pub(crate) fn medicine(&self) -> Option<ResourceId> {
        reference::parse(self.value(MEDICINE)?, FhirResourceType::Medication)
    }

    /// Returns true if the patient received the medicine.
    pub(crate) fn was_given(&self) -> bool {
        !self.value("status").is_some_and(|status| NOT_GIVEN.contains(&status))
    }

    /// Returns the document's `meta.versionId`.
    pub fn version_seen(&self) -> Option<u32> {
        self.value("meta.versionId")?.parse().ok()
    }

    /// Returns the value of a string element.
    pub(crate) fn value(&self, path: &str) -> Option<&str> {
        let element = self.elements.iter().find(|element| element.path == path)?;
        element.is_text.then_some(element.value.as_str())
    }

    /// Parses a number or boolean element.
    pub(crate) fn parsed<T: std::str::FromStr>(&self, path: &str) -> Option<T> {
        self.elements.iter().find(|element| element.path == path)?.value.parse().ok()
    }

    /// Checks the resource against the rules for new data.
    pub(crate) fn validate(&self) -> Result {
        self.check_names(&element::members(&self.text)?)?;
        self.elements.iter().try_for_each(|element| self.check_value(element))?;
        if self.kind == FhirResourceType::MedicationRequest {
            self.elements.iter().try_for_each(prescription::check_element)?;
        }
        match self.kind.subject() {
            Some(subject) if self.subject().is_none() => Err(expected_format(subject, "Patient/ID")),
            Some(_) => self.check_medicine(),
            None if self.kind == FhirResourceType::Patient && !self.is_findable() => Err(invalid_element("name")),
            None => Ok(()),
        }
    }

    /// Checks that all elements belong to the resource type and that the required ones are present.
    fn check_names(&self, members: &JsonProperties) -> Result {
        if self.value("resourceType") != Some(self.kind.name()) {
            return Err(expected_format("resourceType", self.kind.name()));
        }
        let has = |name: &str| members.iter().any(|(member, _)| member == name);
        for (name, _) in members {
            // A leading underscore marks an extension of the element with that name.
            let name = name.strip_prefix('_').unwrap_or(name);
            if !COMMON_ELEMENTS.contains(&name) && !self.kind.elements().contains(&name) {
                return Err(invalid_element(name));
            }
        }
        let is_wrong = |choice: &&&[&str]| choice.iter().filter(|name| has(name)).count() != 1;
        let missing = self.kind.required().iter().find(is_wrong).and_then(|choice| choice.first());
        missing.map_or(Ok(()), |name| Err(invalid_element(name)))
    }

    fn check_value(&self, element: &ScalarElement) -> Result {
        let ScalarElement { path, value, is_text } = element;
        if let Some(list) = missing_list(path) {
            return Err(expected_format(list, "[…]"));
        }
        if INDEXED_ELEMENTS.iter().any(|found_by| path.starts_with(found_by)) && value.len() > MAX_TERM_BYTES {
            return Err(NodeError::new(Code::RecordElementSize)
                .with("name", shortened(path))
                .with("most", MAX_TERM_BYTES));
        }
        if let Some(words) =
            self.kind.allowed_values(path).filter(|words| !*is_text || !words.contains(&value.as_str()))
        {
            return Err(expected_format(path, &words.join(" | ")));
        }
        match FhirDataType::of(path).filter(|form| !form.fits(element)) {
            Some(form) => Err(expected_format(path, form.example())),
            None => Ok(()),
        }
    }

    /// Rejects a dangling medication reference if the patient received the medicine. With such a reference, a recall
    /// would not find the patient.
    fn check_medicine(&self) -> Result {
        let Some(reference) = self.value(MEDICINE).filter(|_| self.was_given()) else { return Ok(()) };
        let is_name = |path: &str| path.starts_with("contained[") && path.ends_with("].id");
        let is_within = |name: &str| self.elements.iter().any(|one| is_name(&one.path) && one.value == name);
        let is_there = reference.strip_prefix('#').map_or_else(|| self.medicine().is_some(), is_within);
        if is_there { Ok(()) } else { Err(no_medicine()) }
    }

    fn is_findable(&self) -> bool {
        let terms = self.search_terms();
        IDENTIFYING_PARAMETERS.into_iter().any(|parameter| terms.has(parameter))
    }
}

/// Returns the element in `path` that should be a JSON list but is not, if any. Such an element would be left out of
/// the search index.
fn missing_list(path: &str) -> Option<&str> {
    let first = path.split('.').next().filter(|first| LISTS.contains(first));
    first.or_else(|| path.ends_with(".given").then_some(path))
}

/// Returns the error for a dangling medication reference.
pub(crate) fn no_medicine() -> NodeError {
    expected_format(MEDICINE, "Medication/ID")
}

/// The element that references a standalone or contained medication.
const MEDICINE: &str = "medicationReference.reference";

/// Statuses that mean the patient did not receive the medicine.
const NOT_GIVEN: [&str; 4] = ["entered-in-error", "not-done", "cancelled", "declined"];

/// The search parameters that identify a patient. Every patient needs a value for at least one of them. Otherwise no
/// search could find that patient.
const IDENTIFYING_PARAMETERS: [SearchParameter; 2] = [SearchParameter::Identifier, SearchParameter::Name];

/// Indexed patient elements. Their values are limited to [`MAX_TERM_BYTES`].
const INDEXED_ELEMENTS: [&str; 2] = ["name[", "identifier["];
const MAX_TERM_BYTES: usize = 255;

/// Elements that must be lists, even with a single entry.
const LISTS: [&str; 4] = ["address", "identifier", "name", "telecom"];

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    const ID: &str = "000102030405060708090a0b0c0d0e0f";
    const BIRTH_DATE: &str = "birthDate (YYYY-MM-DD, YYYY-MM, YYYY)";

    fn read_error(kind: FhirResourceType, text: &str) -> Option<String> {
        FhirResource::read(kind, text).err().map(|error| error.to_string())
    }

    #[test]
    fn errors_name_the_missing_malformed_or_unknown_element() {
        for (text, name) in [
            (r#"{"resourceType":"Patients","name":[{"text":"A"}]}"#, "resourceType (Patient)"),
            (r#"{"resourceType":"Patient","name":[{"text":"A"}],"birthdate":"1950-01-01"}"#, "birthdate"),
            (r#"{"resourceType":"Patient","name":[{"text":"A"}],"birthDate":"01.03.1950"}"#, BIRTH_DATE),
            (r#"{"resourceType":"Patient","name":[{"text":"A"}],"birthDate":1950}"#, BIRTH_DATE),
            (
                r#"{"resourceType":"Patient","name":[{"text":"A"}],"gender":"M"}"#,
                "gender (male | female | other | unknown)",
            ),
            (r#"{"resourceType":"Patient","name":[{"text":"A"}],"implicitRules":"urn:x"}"#, "implicitRules"),
            (r#"{"resourceType":"Patient","birthDate":"1950"}"#, "name"),
        ] {
            assert_eq!(
                read_error(FhirResourceType::Patient, text),
                Some(format!("record.element name=`{name}`")),
                "{text}"
            );
        }
        let dispense = |rest: &str| {
            format!(
                r#"{{"resourceType":"MedicationDispense","status":"completed",{rest}"subject":{{"reference":"Patient/{ID}"}}}}"#
            )
        };
        let named = |name: &str| Some(format!("record.element name=`{name}`"));
        let medicine = r#""medicationCodeableConcept":{"text":"Amoxicillin"},"#;
        assert_eq!(read_error(FhirResourceType::MedicationDispense, &dispense(medicine)), None);
        assert_eq!(read_error(FhirResourceType::MedicationDispense, &dispense("")), named("medicationCodeableConcept"));
        let two = format!(r#"{medicine}"medicationReference":{{"display":"x"}},"#);
        assert_eq!(
            read_error(FhirResourceType::MedicationDispense, &dispense(&two)),
            named("medicationCodeableConcept")
        );
        let elsewhere = dispense(medicine).replace("Patient/", "https://x.example/Patient/");
        assert_eq!(
            read_error(FhirResourceType::MedicationDispense, &elsewhere),
            named("subject.reference (Patient/ID)")
        );
        let vaccine = format!(
            r#"{{"resourceType":"Immunization","status":"completed","vaccineCode":{{"text":"MMR"}},"occurrenceDateTime":"2026-12-18","patient":{{"reference":"Patient/{ID}"}}}}"#
        );
        let read = FhirResource::read(FhirResourceType::Immunization, &vaccine).expect("an immunization");
        assert_eq!(read.subject().map(|id| id.to_string()).as_deref(), Some(ID));
        assert_eq!(
            read_error(FhirResourceType::Immunization, &vaccine.replace("completed", "done")),
            named("status (completed | entered-in-error | not-done)")
        );
        let expired = vaccine.replace("\"status\"", "\"expirationDate\":\"12/2027\",\"status\"");
        assert_eq!(
            read_error(FhirResourceType::Immunization, &expired),
            named("expirationDate (YYYY-MM-DD, YYYY-MM, YYYY)")
        );
        assert!(FhirResource::stored(FhirResourceType::Immunization, &expired).is_ok(), "an older program took it in");
    }

    #[test]
    fn referenced_medication_must_exist() {
        let record = |status: &str, reference: &str| {
            format!(
                r#"{{"resourceType":"MedicationDispense","status":"{status}","subject":{{"reference":"Patient/{ID}"}},
                "contained":[{{"resourceType":"Medication","id":"pack"}}],"medicationReference":{reference}}}"#
            )
        };
        let within = r##"{"reference":"#pack"}"##;
        let entered = format!(r#"{{"reference":"Medication/{}{ID}"}}"#, "0".repeat(32));
        for reference in [within, &entered, r#"{"display":"Amoxicillin"}"#] {
            assert_eq!(
                read_error(FhirResourceType::MedicationDispense, &record("completed", reference)),
                None,
                "{reference}"
            );
        }
        let named = Some("record.element name=`medicationReference.reference (Medication/ID)`".to_owned());
        for reference in [r##"{"reference":"#box"}"##, r#"{"reference":"Medication/med-1"}"#] {
            assert_eq!(
                read_error(FhirResourceType::MedicationDispense, &record("completed", reference)),
                named,
                "{reference}"
            );
            // An older software version may have accepted a record with a dangling reference. That record can still be
            // marked as `entered-in-error`.
            assert_eq!(
                read_error(FhirResourceType::MedicationDispense, &record("entered-in-error", reference)),
                None,
                "{reference}"
            );
        }
    }
}
