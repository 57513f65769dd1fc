//! The search terms of a resource.

use crate::{element::ScalarElement, kind::FhirResourceType, resource::FhirResource};
use medproof_basics::search::{
    initials::{initials, pinyin_spellings, split_name},
    spelling::spellings,
};
use std::collections::BTreeSet;

/// A FHIR search parameter. The index stores its position, so add new ones at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum SearchParameter {
    /// An external identifier: `value`, `system|value` or `system|`. It is case-sensitive.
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
    /// A patient's identifier in upper or lower case, for staff who type it. Conditions cannot use it.
    IdentifierIgnoreCase,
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
    /// Returns the search parameters for `kind`. Records are also found by patient and by lot.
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
                Self::IdentifierIgnoreCase,
            ],
            FhirResourceType::Medication => &[Self::Identifier, Self::Code, Self::LotNumber, Self::Id],
            _ => &[Self::Identifier],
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
            Self::IdentifierIgnoreCase => "identifier-ignore-case",
        }
    }

    /// Returns true for a name or a part of one.
    pub(crate) const fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::Family | Self::Given)
    }
}

impl FhirResource {
    /// Extracts the search terms. A record has only those of its identifiers.
    pub(crate) fn search_terms(&self) -> SearchTerms {
        let mut terms = SearchTerms::default();
        self.identifiers().for_each(|(system, value)| terms.identifier(self.kind(), system, value));
        if self.kind().is_record() {
            return terms;
        }
        for ScalarElement { path, value, .. } in self.elements() {
            let (parent_path, last) = path.rsplit_once('.').unwrap_or(("", path));
            let last = last.split('[').next().unwrap_or_default();
            let system = || self.value(&format!("{parent_path}.system")).unwrap_or_default();
            match (parent_path.split('[').next().unwrap_or_default(), last) {
                ("", "birthDate") => terms.put(SearchParameter::Birthdate, value),
                ("", "gender") => terms.put(SearchParameter::Gender, value),
                ("telecom", "value") if !parent_path.contains('.') && matches!(system(), "phone" | "sms" | "") => {
                    terms.phone(value);
                }
                ("code.coding", "code") => terms.code(system(), value),
                ("batch", "lotNumber") => {
                    terms.put(SearchParameter::LotNumber, value);
                    terms.put(SearchParameter::LotNumber, &crate::normalize_lot(value));
                }
                ("name", "family" | "given" | "text") if !parent_path.contains('.') => {
                    let family = self.value(&format!("{parent_path}.family")).map(without_padding);
                    for name in BTreeSet::from([value.trim(), &without_padding(value)]) {
                        terms.name(last, name, family.as_deref());
                    }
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

    /// Returns the system and value of each of the resource's own identifiers. The system may be empty.
    pub(crate) fn identifiers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.elements().filter_map(|element| {
            let parent = element.path.strip_suffix(".value").filter(|parent| !parent.contains('.'))?;
            let system = || self.value(&format!("{parent}.system")).unwrap_or_default().trim();
            (parent.split('[').next() == Some("identifier")).then(|| (system(), element.value.trim()))
        })
    }

    /// Returns the patient's identifiers that must be unique: those with a system.
    pub(crate) fn unique_identifiers(&self) -> impl Iterator<Item = String> {
        self.identifiers().filter(|(system, _)| !system.is_empty()).map(|(system, value)| format!("{system}|{value}"))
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

    fn identifier(&mut self, kind: FhirResourceType, system: &str, value: &str) {
        for token in tokens(system, value) {
            let term = identifier_term(kind, &token);
            if kind == FhirResourceType::Patient {
                self.put(SearchParameter::IdentifierIgnoreCase, &term);
            }
            self.0.insert((SearchParameter::Identifier, IndexedTerm::Exact(term)));
        }
    }

    fn code(&mut self, system: &str, value: &str) {
        tokens(system, value).for_each(|token| self.put(SearchParameter::Code, &token));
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
                if let Some((family, given)) = split_name(value) {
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

/// Returns the tokens that find an identifier or code: `value`, `system|value` and `system|`.
fn tokens(system: &str, value: &str) -> impl Iterator<Item = String> {
    let any_value = (!system.is_empty()).then(|| format!("{system}|"));
    [value.to_owned(), format!("{system}|{value}")].into_iter().chain(any_value)
}

/// Returns the indexed form of an identifier token. A record's term starts with its type, which its ID does not tell.
pub(crate) fn identifier_term(kind: FhirResourceType, token: &str) -> String {
    let token = token.split('|').map(str::trim).collect::<Vec<_>>().join("|");
    if kind.is_record() { format!("{}/{token}", kind.name()) } else { token }
}

/// Removes the spaces that pad a name to a column's width. One space stays between words, except between Chinese
/// characters: `示　例` becomes `示例`.
pub(crate) fn without_padding(name: &str) -> String {
    let is_han =
        |letter| matches!(letter, '\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{323af}');
    name.split_whitespace().fold(String::new(), |mut text, word| {
        let is_joined = text.is_empty() || (text.ends_with(is_han) && word.starts_with(is_han));
        text.extend([if is_joined { "" } else { " " }, word]);
        text
    })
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
            (SearchParameter::IdentifierIgnoreCase, "a-7"),
            (SearchParameter::IdentifierIgnoreCase, "urn:ward|a-7"),
            (SearchParameter::IdentifierIgnoreCase, "urn:ward|"),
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
        assert_eq!(resource.unique_identifiers().collect::<Vec<_>>(), ["urn:ward|A-7"]);
    }
}
