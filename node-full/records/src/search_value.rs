//! FHIR search values (<https://hl7.org/fhir/R4/search.html>) and how they match indexed terms.

use crate::{
    coding::in_each_system,
    datatype::is_date,
    kind::FhirResourceType,
    search::MAX_CRITERIA,
    search_terms::{IndexedTerm, SearchParameter, identifier_term, phone_digits, without_padding},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    search::spelling::spellings,
};
use std::collections::BTreeSet;

/// One value to search for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchValue {
    parameter: SearchParameter,
    modifier: MatchMode,
    value: String,
}

/// The way in which terms are compared with the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MatchMode {
    /// The term starts with the value.
    StartsWith,
    /// The term contains the value.
    Contains,
    /// The term equals the value, ignoring case.
    EqualsIgnoreCase,
    /// The term equals the value exactly.
    Exact,
    /// The term is a date, compared using a FHIR prefix such as `gt` or `le`.
    Date(DateComparator),
}

/// A FHIR comparison prefix for dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DateComparator {
    Ne,
    Gt,
    Lt,
    Ge,
    Le,
    Sa,
    Eb,
}

/// Search criteria as groups of alternatives. A resource matches if it matches at least one value in every group.
pub(crate) type SearchCriteria = Vec<Vec<SearchValue>>;

impl SearchValue {
    /// Parses the value of `parameter` with an optional FHIR `modifier`.
    pub(crate) fn read(parameter: SearchParameter, modifier: Option<&str>, value: &str) -> Result<SearchCriteria> {
        let name = [Some(parameter.name()), modifier].into_iter().flatten().collect::<Vec<_>>().join(":");
        let invalid = || NodeError::new(Code::RequestParameter).with("name", &name);
        let is_name = parameter.is_name();
        let comparison = match modifier {
            None if is_name => MatchMode::StartsWith,
            None if parameter == SearchParameter::Identifier => MatchMode::Exact,
            None => MatchMode::EqualsIgnoreCase,
            Some("exact") if is_name => MatchMode::Exact,
            Some("contains") if is_name => MatchMode::Contains,
            Some(_) => return Err(invalid()),
        };
        let mut values = values(value);
        if parameter == SearchParameter::Phone {
            values = values.iter().map(|number| phone_digits(number)).collect();
        }
        if parameter == SearchParameter::Code {
            values = values.iter().map(String::as_str).flat_map(in_each_system).collect();
        }
        if values.iter().any(String::is_empty) {
            return Err(invalid());
        }
        // The words of a name match independently, in any order, or else together as one padded name.
        if let ([name], SearchParameter::Name, MatchMode::StartsWith) = (&values[..], parameter, comparison) {
            // Refuse early, because each word gets a copy of the whole name.
            if name.split_whitespace().count() > MAX_CRITERIA {
                return Err(invalid());
            }
            let joined = Some(without_padding(name)).filter(|joined| !joined.contains(' '));
            let group = |word| Self::variants(parameter, comparison, [word].into_iter().chain(joined.as_deref()));
            return Ok(name.split_whitespace().map(group).collect());
        }
        if parameter == SearchParameter::Birthdate {
            let days = values.iter().map(|day| Self::day(day).ok_or_else(invalid)).collect::<Result<_>>()?;
            return Ok(vec![days]);
        }
        if is_name && comparison != MatchMode::Exact {
            values = values.into_iter().flat_map(|name| [without_padding(&name), name]).collect();
        }
        Ok(vec![Self::variants(parameter, comparison, values.iter().map(String::as_str))])
    }

    /// Creates a search value that matches exactly this identifier of a patient.
    pub(crate) fn patient_identifier(token: &str) -> Self {
        let value = identifier_term(FhirResourceType::Patient, token);
        Self { parameter: SearchParameter::Identifier, modifier: MatchMode::Exact, value }
    }

    /// Converts an identifier to the form in which the index has it for resources of `kind`.
    pub(crate) fn for_kind(&mut self, kind: FhirResourceType) {
        if matches!(self.parameter, SearchParameter::Identifier | SearchParameter::IdentifierIgnoreCase) {
            self.value = identifier_term(kind, &self.value);
        }
    }

    /// Makes the value safe for a condition, where no person checks the match: a name must match as a whole. Fails for
    /// a value that is meant to match loosely, such as `SYSTEM|` without a number.
    pub(crate) fn for_condition(&mut self) -> Result<()> {
        let is_loose = self.parameter == SearchParameter::IdentifierIgnoreCase
            || self.modifier == MatchMode::Contains
            || self.value.ends_with('|');
        if is_loose {
            return Err(NodeError::new(Code::RequestParameter).with("name", self.parameter.name()));
        }
        if self.parameter.is_name() && self.modifier == MatchMode::StartsWith {
            self.modifier = MatchMode::EqualsIgnoreCase;
        }
        Ok(())
    }

    /// Creates a search value that matches a whole identifier or code, ignoring case.
    pub(crate) fn whole(parameter: SearchParameter, value: &str) -> Self {
        Self { parameter, modifier: MatchMode::EqualsIgnoreCase, value: value.to_lowercase() }
    }

    /// Returns a search value for each distinct spelling of `values`.
    fn variants<'a>(
        parameter: SearchParameter,
        comparison: MatchMode,
        values: impl Iterator<Item = &'a str>,
    ) -> Vec<Self> {
        let spell = |value: &str| match comparison {
            MatchMode::StartsWith | MatchMode::Contains => spellings(value),
            MatchMode::Exact => BTreeSet::from([value.to_owned()]),
            MatchMode::EqualsIgnoreCase | MatchMode::Date(_) => BTreeSet::from([value.to_lowercase()]),
        };
        let values: BTreeSet<String> = values.flat_map(spell).collect();
        values.into_iter().map(|value| Self { parameter, modifier: comparison, value }).collect()
    }

    /// Parses a day, month or year with an optional comparison prefix.
    pub(crate) fn day(text: &str) -> Option<Self> {
        let (comparison, day) = match text.split_at_checked(2)? {
            ("eq", day) => (MatchMode::StartsWith, day),
            (word, day) => DateComparator::find(word)
                .map_or((MatchMode::StartsWith, text), |prefix| (MatchMode::Date(prefix), day)),
        };
        // Some clients send a date as a timestamp at the start of the day, so drop the time part.
        let day = day.split('T').next().filter(|day| is_date(day))?;
        Some(Self { parameter: SearchParameter::Birthdate, modifier: comparison, value: day.to_owned() })
    }

    /// Returns the search parameter.
    pub(crate) const fn parameter(&self) -> SearchParameter {
        self.parameter
    }

    /// Returns the lowest term that can match.
    pub(crate) fn first(&self) -> IndexedTerm {
        match self.modifier {
            MatchMode::StartsWith | MatchMode::EqualsIgnoreCase => IndexedTerm::Normalized(self.value.clone()),
            MatchMode::Exact => IndexedTerm::Exact(self.value.clone()),
            MatchMode::Contains | MatchMode::Date(_) => IndexedTerm::Normalized(String::new()),
        }
    }

    /// Returns true if all matching terms are adjacent in the index.
    pub(crate) const fn is_contiguous(&self) -> bool {
        matches!(self.modifier, MatchMode::StartsWith | MatchMode::EqualsIgnoreCase | MatchMode::Exact)
    }

    /// Returns true if only one term matches.
    pub(crate) const fn is_whole(&self) -> bool {
        matches!(self.modifier, MatchMode::EqualsIgnoreCase | MatchMode::Exact)
    }

    /// Returns true if the term matches.
    pub(crate) fn matches(&self, word: &IndexedTerm) -> bool {
        match (self.modifier, word) {
            (MatchMode::StartsWith, IndexedTerm::Normalized(word)) => word.starts_with(&self.value),
            (MatchMode::Contains, IndexedTerm::Normalized(word)) => word.contains(&self.value),
            (MatchMode::EqualsIgnoreCase, IndexedTerm::Normalized(word))
            | (MatchMode::Exact, IndexedTerm::Exact(word)) => *word == self.value,
            (MatchMode::Date(prefix), IndexedTerm::Normalized(day)) => prefix.matches(&self.value, day),
            _ => false,
        }
    }
}

impl DateComparator {
    fn find(word: &str) -> Option<Self> {
        Some(match word {
            "ne" => Self::Ne,
            "gt" => Self::Gt,
            "lt" => Self::Lt,
            "ge" => Self::Ge,
            "le" => Self::Le,
            "sa" => Self::Sa,
            "eb" => Self::Eb,
            _ => return None,
        })
    }

    /// Compares `day` with `bound`. A month or year covers the range from its first day to its last.
    fn matches(self, bound: &str, day: &str) -> bool {
        let first = |date: &str| pad_date(date, "-01-01");
        let last = |date: &str| pad_date(date, "-12-31");
        match self {
            Self::Ne => !day.starts_with(bound),
            Self::Gt => last(day) > last(bound),
            Self::Lt => first(day) < first(bound),
            Self::Ge => last(day) >= first(bound),
            Self::Le => first(day) <= last(bound),
            Self::Sa => first(day) > last(bound),
            Self::Eb => last(day) < first(bound),
        }
    }
}

/// Pads a month or year to a full date, taking the missing parts from `rest`, such as `-01-01`.
fn pad_date(date: &str, rest: &str) -> String {
    [date, rest.get(date.len().saturating_sub(4)..).unwrap_or_default()].concat()
}

/// Splits at commas. A backslash escapes the next character.
fn values(text: &str) -> Vec<String> {
    let (mut values, mut letters) = (vec![String::new()], text.chars());
    while let Some(letter) = letters.next() {
        match (letter, values.last_mut()) {
            (',', _) => values.push(String::new()),
            ('\\', Some(value)) => value.extend(letters.next()),
            (letter, Some(value)) => value.push(letter),
            (_, None) => {}
        }
    }
    values.into_iter().map(|value| value.trim().to_owned()).collect()
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    fn finds(parameter: SearchParameter, modifier: Option<&str>, value: &str, word: &IndexedTerm) -> bool {
        let criteria = SearchValue::read(parameter, modifier, value).expect(value);
        criteria.iter().all(|any| any.iter().any(|criteria| criteria.matches(word)))
    }

    #[test]
    fn dates_are_compared_by_prefix() {
        let born = |query: &str, day: &str| {
            finds(SearchParameter::Birthdate, None, query, &IndexedTerm::Normalized(day.into()))
        };
        for (query, day, is_found) in [
            ("1950-03", "1950-03-01", true),
            ("eq1950", "1950-03-01", true),
            ("1950-03-01", "1950", false),
            ("ge1950-03", "1950-03-01", true),
            ("gt1950-03", "1950-03-31", false),
            ("gt1950-03", "1950-04", true),
            ("lt1950-03-01", "1950-03-01", false),
            ("le1950-03-01", "1950", true),
            ("sa1949", "1950", true),
            ("eb1950", "1950-01-01", false),
            ("ne1950", "1950-01-01", false),
            ("1949,1950-03-01T00:00:00Z", "1950-03-01", true),
        ] {
            assert_eq!(born(query, day), is_found, "{query} {day}");
        }
        for invalid in ["", "x", "ap1950", "01.03.1950", "ge", "1950-13"] {
            assert!(SearchValue::read(SearchParameter::Birthdate, None, invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn names_match_by_prefix_substring_or_exactly() {
        let typed = |word: &str| IndexedTerm::Normalized(word.into());
        let written = IndexedTerm::Exact("Müller, Anna".into());
        assert!(finds(SearchParameter::Family, None, "MÜLL", &typed("mueller")));
        assert!(finds(SearchParameter::Family, None, "Mull", &typed("muller")));
        assert!(finds(SearchParameter::Family, Some("contains"), "lle", &typed("muller")));
        assert!(finds(SearchParameter::Name, Some("exact"), "Müller\\, Anna", &written));
        assert!(!finds(SearchParameter::Name, Some("exact"), "müller\\, anna", &written));
        for (parameter, modifier) in [(SearchParameter::Family, "soundex"), (SearchParameter::Gender, "exact")] {
            let error = SearchValue::read(parameter, Some(modifier), "x").expect_err(modifier);
            assert_eq!(error.to_string(), format!("request.parameter name=`{}:{modifier}`", parameter.name()));
        }
    }
}
