//! Parses and validates FHIR R4 resources from clients and from the store.

use super::{
    element::{self, Element, Members, shortened},
    fact::Parameter,
    form::Form,
    id::Id,
    kind::{EVERY_RESOURCE, Kind},
    reference,
};
use crate::api::{
    code::Code,
    fault::{Fault, Result},
};

/// A validated FHIR resource.
#[derive(Debug)]
pub struct Resource {
    kind: Kind,
    text: String,
    elements: Vec<Element>,
}

impl Resource {
    /// Parses and validates a resource of `kind` from a client.
    pub fn read(kind: Kind, text: &str) -> Result<Self> {
        let resource = Self::stored(kind, text)?;
        resource.check(&element::members(text)?)?;
        Ok(resource)
    }

    /// Parses a stored resource without validation, since the rules may have changed since it was accepted.
    pub(super) fn stored(kind: Kind, text: &str) -> Result<Self> {
        Ok(Self { kind, text: text.to_owned(), elements: element::elements(&element::members(text)?)? })
    }

    /// Returns the resource type.
    pub const fn kind(&self) -> Kind {
        self.kind
    }

    /// Returns the document as received.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the scalar values, except those that the node sets and the narrative, which duplicates the rest.
    pub(super) fn elements(&self) -> impl Iterator<Item = &Element> {
        let is_besides = |path: &str| path == "id" || path.starts_with("meta.") || path.starts_with("text.");
        self.elements.iter().filter(move |element| !is_besides(&element.path))
    }

    /// Returns the document's own `id` element.
    pub fn own_id(&self) -> Option<&str> {
        self.value("id")
    }

    /// Returns the patient that the record is about.
    pub(super) fn subject(&self) -> Option<Id> {
        reference::named(self.value(self.kind.subject()?)?, Kind::Patient)
    }

    /// Returns the standalone medication that the record references.
    pub(super) fn medicine(&self) -> Option<Id> {
        reference::named(self.value(MEDICINE)?, Kind::Medication)
    }

    /// Returns true if the patient received the medicine.
    pub(super) fn was_given(&self) -> bool {
        !self.value("status").is_some_and(|status| NOT_GIVEN.contains(&status))
    }

    /// Returns the document's `meta.versionId`.
    pub fn version_seen(&self) -> Option<u32> {
        self.value("meta.versionId")?.parse().ok()
    }

    /// Returns the value of a string element.
    pub(super) fn value(&self, path: &str) -> Option<&str> {
        let element = self.elements.iter().find(|element| element.path == path)?;
        element.is_text.then_some(element.value.as_str())
    }

    fn check(&self, members: &Members) -> Result {
        self.check_names(members)?;
        self.elements.iter().try_for_each(|element| self.check_value(element))?;
        match self.kind.subject() {
            Some(subject) if self.subject().is_none() => Err(written_so(subject, "Patient/ID")),
            Some(_) => self.check_medicine(),
            None if self.kind == Kind::Patient && !self.is_findable() => Err(wrong("name")),
            None => Ok(()),
        }
    }

    /// Checks that all elements belong to the resource type and that the required ones are present.
    fn check_names(&self, members: &Members) -> Result {
        if self.value("resourceType") != Some(self.kind.name()) {
            return Err(written_so("resourceType", self.kind.name()));
        }
        let has = |name: &str| members.iter().any(|(member, _)| member == name);
        for (name, _) in members {
            // A leading underscore marks an extension of the element with that name.
            let name = name.strip_prefix('_').unwrap_or(name);
            if !EVERY_RESOURCE.contains(&name) && !self.kind.elements().contains(&name) {
                return Err(wrong(name));
            }
        }
        let is_wrong = |choice: &&&[&str]| choice.iter().filter(|name| has(name)).count() != 1;
        let missing = self.kind.required().iter().find(is_wrong).and_then(|choice| choice.first());
        missing.map_or(Ok(()), |name| Err(wrong(name)))
    }

    fn check_value(&self, element: &Element) -> Result {
        let Element { path, value, is_text } = element;
        if let Some(list) = single(path) {
            return Err(written_so(list, "[…]"));
        }
        if FOUND_BY.iter().any(|found_by| path.starts_with(found_by)) && value.len() > MAX_FACT_BYTES {
            return Err(Fault::new(Code::RecordElementSize).with("name", shortened(path)).with("most", MAX_FACT_BYTES));
        }
        if let Some(words) = self.kind.words(path).filter(|words| !*is_text || !words.contains(&value.as_str())) {
            return Err(written_so(path, &words.join(" | ")));
        }
        match Form::of(path).filter(|form| !form.fits(element)) {
            Some(form) => Err(written_so(path, form.example())),
            None => Ok(()),
        }
    }

    /// Rejects a dispensed medicine with a dangling reference, because a recall would not find the patient.
    fn check_medicine(&self) -> Result {
        let Some(reference) = self.value(MEDICINE).filter(|_| self.was_given()) else { return Ok(()) };
        let is_name = |path: &str| path.starts_with("contained[") && path.ends_with("].id");
        let is_within = |name: &str| self.elements.iter().any(|one| is_name(&one.path) && one.value == name);
        let is_there = reference.strip_prefix('#').map_or_else(|| self.medicine().is_some(), is_within);
        if is_there { Ok(()) } else { Err(no_medicine()) }
    }

    fn is_findable(&self) -> bool {
        let facts = self.facts();
        IS_FOUND_BY.into_iter().any(|parameter| facts.has(parameter))
    }
}

/// Returns the element in `path` that should be a list but is not. Its value would not be indexed.
fn single(path: &str) -> Option<&str> {
    let first = path.split('.').next().filter(|first| LISTS.contains(first));
    first.or_else(|| path.ends_with(".given").then_some(path))
}

fn wrong(path: &str) -> Fault {
    Fault::new(Code::RecordElement).with("name", shortened(path))
}

/// Returns an invalid-element error with an example of the expected format.
pub(super) fn written_so(path: &str, example: &str) -> Fault {
    Fault::new(Code::RecordElement).with("name", format!("{} ({example})", shortened(path)))
}

/// Returns the error for a dangling medication reference.
pub(super) fn no_medicine() -> Fault {
    written_so(MEDICINE, "Medication/ID")
}

/// The element that references a standalone or contained medication.
const MEDICINE: &str = "medicationReference.reference";

/// Statuses that mean the patient did not receive the medicine.
const NOT_GIVEN: [&str; 4] = ["entered-in-error", "not-done", "cancelled", "declined"];

/// A patient needs at least one of these, or the entry could never be found.
const IS_FOUND_BY: [Parameter; 2] = [Parameter::Identifier, Parameter::Name];

/// Indexed patient elements. Their values are limited to [`MAX_FACT_BYTES`].
const FOUND_BY: [&str; 2] = ["name[", "identifier["];
const MAX_FACT_BYTES: usize = 255;

/// Elements that must be lists, even with a single entry.
const LISTS: [&str; 4] = ["address", "identifier", "name", "telecom"];

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    const ID: &str = "000102030405060708090a0b0c0d0e0f";
    const BIRTH_DATE: &str = "birthDate (YYYY-MM-DD, YYYY-MM, YYYY)";

    fn fault(kind: Kind, text: &str) -> Option<String> {
        Resource::read(kind, text).err().map(|fault| fault.to_string())
    }

    #[test]
    fn what_is_missing_misspelt_or_unknown_is_named() {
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
            assert_eq!(fault(Kind::Patient, text), Some(format!("record.element name=`{name}`")), "{text}");
        }
        let dispense = |rest: &str| {
            format!(
                r#"{{"resourceType":"MedicationDispense","status":"completed",{rest}"subject":{{"reference":"Patient/{ID}"}}}}"#
            )
        };
        let named = |name: &str| Some(format!("record.element name=`{name}`"));
        let medicine = r#""medicationCodeableConcept":{"text":"Amoxicillin"},"#;
        assert_eq!(fault(Kind::MedicationDispense, &dispense(medicine)), None);
        assert_eq!(fault(Kind::MedicationDispense, &dispense("")), named("medicationCodeableConcept"));
        let two = format!(r#"{medicine}"medicationReference":{{"display":"x"}},"#);
        assert_eq!(fault(Kind::MedicationDispense, &dispense(&two)), named("medicationCodeableConcept"));
        let elsewhere = dispense(medicine).replace("Patient/", "https://x.example/Patient/");
        assert_eq!(fault(Kind::MedicationDispense, &elsewhere), named("subject.reference (Patient/ID)"));
        let vaccine = format!(
            r#"{{"resourceType":"Immunization","status":"completed","vaccineCode":{{"text":"MMR"}},"occurrenceDateTime":"2026-12-18","patient":{{"reference":"Patient/{ID}"}}}}"#
        );
        let read = Resource::read(Kind::Immunization, &vaccine).expect("an immunization");
        assert_eq!(read.subject().map(|id| id.to_string()).as_deref(), Some(ID));
        assert_eq!(
            fault(Kind::Immunization, &vaccine.replace("completed", "done")),
            named("status (completed | entered-in-error | not-done)")
        );
        let expired = vaccine.replace("\"status\"", "\"expirationDate\":\"12/2027\",\"status\"");
        assert_eq!(fault(Kind::Immunization, &expired), named("expirationDate (YYYY-MM-DD, YYYY-MM, YYYY)"));
        assert!(Resource::stored(Kind::Immunization, &expired).is_ok(), "an older program took it in");
    }

    #[test]
    fn a_medicine_that_is_named_has_to_be_there() {
        let record = |status: &str, reference: &str| {
            format!(
                r#"{{"resourceType":"MedicationDispense","status":"{status}","subject":{{"reference":"Patient/{ID}"}},
                "contained":[{{"resourceType":"Medication","id":"pack"}}],"medicationReference":{reference}}}"#
            )
        };
        let within = r##"{"reference":"#pack"}"##;
        let entered = format!(r#"{{"reference":"Medication/{}{ID}"}}"#, "0".repeat(32));
        for reference in [within, &entered, r#"{"display":"Amoxicillin"}"#] {
            assert_eq!(fault(Kind::MedicationDispense, &record("completed", reference)), None, "{reference}");
        }
        let named = Some("record.element name=`medicationReference.reference (Medication/ID)`".to_owned());
        for reference in [r##"{"reference":"#box"}"##, r#"{"reference":"Medication/med-1"}"#] {
            assert_eq!(fault(Kind::MedicationDispense, &record("completed", reference)), named, "{reference}");
            // A record accepted by an older version can still be marked as an error.
            assert_eq!(fault(Kind::MedicationDispense, &record("entered-in-error", reference)), None, "{reference}");
        }
    }
}
