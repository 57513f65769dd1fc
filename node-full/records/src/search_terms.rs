//! Search terms for patients and standalone medications.

use crate::{element::ScalarElement, kind::FhirResourceType, resource::FhirResource};
use medproof_basics::search::{
    initials::{initials, pinyin_spellings, split_name},
    spelling::spellings,
};
use std::collections::BTreeSet;

/// A FHIR search parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum SearchParameter {
    /// An external identifier: `value`, `system|value` or `system|`.
    Identifier,
    /// Any part of a name. Chinese names also match their initials and pinyin.
    Name,
    /// A family name.
    Family,
    /// A given name.
    Given,
    /// The date of birth, or its month or year.
    Birthdate,
    /// `male`, `female`, `other` or `unknown`.
    Gender,
    /// The resource ID on this node.
    Id,
    /// A medication code, in the same format as an identifier.
    Code,
    /// A medication's lot number.
    LotNumber,
    /// The patient that this one was merged into.
    Link,
    /// A patient who was merged into this one. This is the reverse of `Link`, and clients cannot search by it.
    Replaces,
    /// A telephone number in any notation, or its last four digits.
    Phone,
}

/// An indexed search term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum IndexedTerm {
    /// A term normalized for case and spelling.
    Normalized(String),
    /// A term exactly as it appears in the document.
    Exact(String),
}

/// The search terms of one resource.
#[derive(Debug, Default)]
pub(crate) struct SearchTerms(pub(super) BTreeSet<(SearchParameter, IndexedTerm)>);

impl SearchParameter {
    /// Returns the search parameters for `kind`. Records about patients have none, because they are found through the
    /// patient.
    pub const fn of(kind: FhirResourceType) -> &'static [Self] {
        match kind {
            FhirResourceType::Patient => &[
                Self::Identifier,
                Self::Name,
                Self::Family,
                Self::Given,
                Self::Birthdate,
                Self::Gender,
                Self::Phone,
                Self::Id,
                Self::Link,
            ],
            FhirResourceType::Medication => &[Self::Identifier, Self::Code, Self::LotNumber, Self::Id],
            FhirResourceType::MedicationDispense | FhirResourceType::Immunization | FhirResourceType::Communication => {
                &[]
            }
        }
    }

    /// Returns the FHIR name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Identifier => "identifier",
            Self::Name => "name",
            Self::Family => "family",
            Self::Given => "given",
            Self::Birthdate => "birthdate",
            Self::Gender => "gender",
            Self::Phone => "phone",
            Self::Id => "_id",
            Self::Code => "code",
            Self::LotNumber => "lot-number",
            Self::Link => "link",
            Self::Replaces => "replaces",
        }
    }
}

impl FhirResource {
    /// Extracts the search terms of a patient or medication.
    pub(crate) fn search_terms(&self) -> SearchTerms {
        let mut terms = SearchTerms::default();
        for ScalarElement { path, value, .. } in self.elements() {
            let (parent_path, last) = path.rsplit_once('.').unwrap_or(("", path));
            let last = last.split('[').next().unwrap_or_default();
            let system = || self.value(&format!("{parent_path}.system")).unwrap_or_default();
            match (parent_path.split('[').next().unwrap_or_default(), last) {
                ("", "birthDate") => terms.put(SearchParameter::Birthdate, value),
                ("", "gender") => terms.put(SearchParameter::Gender, value),
                ("identifier", "value") if !parent_path.contains('.') => {
                    terms.code(SearchParameter::Identifier, system(), value)
                }
                ("telecom", "value") if !parent_path.contains('.') && matches!(system(), "phone" | "sms" | "") => {
                    terms.phone(value);
                }
                ("code.coding", "code") => terms.code(SearchParameter::Code, system(), value),
                ("batch", "lotNumber") => terms.put(SearchParameter::LotNumber, value),
                ("name", "family" | "given" | "text") if !parent_path.contains('.') => {
                    terms.name(last, value, self.value(&format!("{parent_path}.family")));
                }
                _ => {}
            }
        }
        if let Some(kept) = self.replaced_by() {
            terms.put(SearchParameter::Link, &kept.to_string());
            terms.put(SearchParameter::Link, &format!("Patient/{kept}"));
        }
        terms
    }

    /// Returns the patient's identifiers that must be unique: those with a system.
    pub(crate) fn unique_identifiers(&self) -> impl Iterator<Item = String> {
        let is_own = |value: &str| value.find('|').is_some_and(|at| at > 0) && !value.ends_with('|');
        self.search_terms().0.into_iter().filter_map(move |term| match term {
            (SearchParameter::Identifier, IndexedTerm::Normalized(value)) if is_own(&value) => Some(value),
            _ => None,
        })
    }
}

impl SearchTerms {
    /// Returns true if there is a term for `parameter`.
    pub(crate) fn has(&self, parameter: SearchParameter) -> bool {
        self.0.iter().any(|(known, _)| *known == parameter)
    }

    fn put(&mut self, parameter: SearchParameter, value: &str) {
        self.0.insert((parameter, IndexedTerm::Normalized(value.trim().to_lowercase())));
    }

    /// Adds terms for an identifier or code, so that it can be found as `value`, `system|value` or `system|`.
    fn code(&mut self, parameter: SearchParameter, system: &str, value: &str) {
        self.put(parameter, value);
        self.put(parameter, &format!("{system}|{value}"));
        if !system.is_empty() {
            self.put(parameter, &format!("{system}|"));
        }
    }

    /// Adds a telephone number and its last digits, by which staff often ask for it.
    fn phone(&mut self, value: &str) {
        let digits = phone_digits(value);
        if let Some(start) = digits.len().checked_sub(PHONE_TAIL_LEN) {
            self.put(SearchParameter::Phone, digits.split_at(start).1);
            self.put(SearchParameter::Phone, &digits);
        }
    }

    /// Adds search terms for one part of a name. `part` is `family`, `given` or `text`. The argument `family` is the
    /// surname, if this name includes one.
    fn name(&mut self, part: &str, value: &str, family: Option<&str>) {
        let parameter = match part {
            "family" => SearchParameter::Family,
            "given" => SearchParameter::Given,
            _ => SearchParameter::Name,
        };
        self.add_spellings(parameter, value);
        self.add_spellings(SearchParameter::Name, value);
        value.split_whitespace().for_each(|word| self.add_name_word(word));
        match (part, family) {
            // People type a Chinese name as one word, the family name first.
            ("given", Some(family)) => self.add_name_word(&format!("{family}{value}")),
            ("text", None) => {
                if let Some((family, given)) = split_name(value.trim()) {
                    self.add_spellings(SearchParameter::Family, family);
                    self.add_spellings(SearchParameter::Given, given);
                    self.add_name_word(given);
                }
            }
            _ => {}
        }
    }

    /// Adds all spellings of a name, including the exact one.
    fn add_spellings(&mut self, parameter: SearchParameter, name: &str) {
        let typed = spellings(name).into_iter().chain(pinyin_spellings(name)).map(IndexedTerm::Normalized);
        self.0.extend(typed.chain([IndexedTerm::Exact(name.to_owned())]).map(|word| (parameter, word)));
    }

    /// Adds the spellings, pinyin and initials of one word of a name.
    fn add_name_word(&mut self, word: &str) {
        let typed = spellings(word).into_iter().chain(pinyin_spellings(word)).chain(initials(word));
        self.0.extend(typed.map(|word| (SearchParameter::Name, IndexedTerm::Normalized(word))));
    }
}

/// Returns the digits of a telephone number, without the country code of a Chinese mobile number.
pub(crate) fn phone_digits(number: &str) -> String {
    let digits: String =
        spellings(number).first().into_iter().flat_map(|it| it.chars()).filter(char::is_ascii_digit).collect();
    let mobile =
        digits.trim_start_matches('0').strip_prefix("86").filter(|rest| rest.len() == 11 && rest.starts_with('1'));
    mobile.unwrap_or(&digits).to_owned()
}

const PHONE_TAIL_LEN: usize = 4;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_patient_is_found_by_what_people_type() {
        let text = r#"{"resourceType":"Patient","identifier":[{"system":"urn:ward","value":"A-7"}],"gender":"male",
            "name":[{"family":"张","given":["伟"]},{"text":"Zhang Wei"},{"text":"欧阳丽华"}],"birthDate":"1950-03-01",
            "contact":[{"name":{"family":"Li"}}]}"#;
        let resource = FhirResource::read(FhirResourceType::Patient, text).expect("a patient");
        let SearchTerms(terms) = resource.search_terms();
        let has = |parameter, value: &str| terms.contains(&(parameter, IndexedTerm::Normalized(value.into())));
        for (parameter, value) in [
            (SearchParameter::Identifier, "a-7"),
            (SearchParameter::Identifier, "urn:ward|a-7"),
            (SearchParameter::Identifier, "urn:ward|"),
            (SearchParameter::Family, "张"),
            (SearchParameter::Family, "zhang"),
            (SearchParameter::Given, "伟"),
            (SearchParameter::Name, "张伟"),
            (SearchParameter::Name, "zw"),
            (SearchParameter::Name, "wei"),
            (SearchParameter::Given, "丽华"),
            (SearchParameter::Name, "ouyanglihua"),
            (SearchParameter::Name, "lihua"),
            (SearchParameter::Birthdate, "1950-03-01"),
            (SearchParameter::Gender, "male"),
        ] {
            assert!(has(parameter, value), "{parameter:?} {value} {terms:?}");
        }
        assert!(!has(SearchParameter::Name, "li"), "a relative is not the patient");
        assert_eq!(resource.unique_identifiers().collect::<Vec<_>>(), ["urn:ward|a-7"]);
    }
}
