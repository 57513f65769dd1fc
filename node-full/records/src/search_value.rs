//! FHIR search values (<https://hl7.org/fhir/R4/search.html>) and how they match indexed terms.

use crate::{
    datatype::is_date,
    search_terms::{Parameter, Term},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    search::spelling::spellings,
};

/// One value to search for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchValue {
    parameter: Parameter,
    modifier: Modifier,
    value: String,
}

/// The way in which terms are compared with the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Modifier {
    /// The term starts with the value.
    StartsWith,
    /// The term contains the value.
    Contains,
    /// The term equals the value, ignoring case.
    EqualsIgnoreCase,
    /// The term equals the value exactly.
    Exact,
    /// The term is a date, compared using a FHIR prefix.
    Date(Prefix),
}

/// A FHIR comparison prefix for dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Prefix {
    Ne,
    Gt,
    Lt,
    Ge,
    Le,
    Sa,
    Eb,
}

/// Groups of values. Each group must match through at least one of its values.
pub(crate) type AllOf = Vec<Vec<SearchValue>>;

impl SearchValue {
    /// Parses the value of `parameter` with an optional FHIR `modifier`.
    pub(crate) fn read(parameter: Parameter, modifier: Option<&str>, value: &str) -> Result<AllOf> {
        let name = [Some(parameter.name()), modifier].into_iter().flatten().collect::<Vec<_>>().join(":");
        let invalid = || NodeError::new(Code::RequestParameter).with("name", &name);
        let is_name = matches!(parameter, Parameter::Name | Parameter::Family | Parameter::Given);
        let comparison = match modifier {
            None if is_name => Modifier::StartsWith,
            None => Modifier::EqualsIgnoreCase,
            Some("exact") if is_name => Modifier::Exact,
            Some("contains") if is_name => Modifier::Contains,
            Some(_) => return Err(invalid()),
        };
        let values = values(value);
        if values.iter().any(String::is_empty) {
            return Err(invalid());
        }
        // The words of a name match independently, in any order.
        if let ([name], Parameter::Name, Modifier::StartsWith) = (&values[..], parameter, comparison) {
            return Ok(name.split_whitespace().map(|word| Self::variants(parameter, comparison, word)).collect());
        }
        if parameter == Parameter::Birthdate {
            let days = values.iter().map(|day| Self::day(day).ok_or_else(invalid)).collect::<Result<_>>()?;
            return Ok(vec![days]);
        }
        Ok(vec![values.iter().flat_map(|value| Self::variants(parameter, comparison, value)).collect()])
    }

    /// Matches a whole identifier or code, ignoring case.
    pub(crate) fn whole(parameter: Parameter, value: &str) -> Self {
        Self { parameter, modifier: Modifier::EqualsIgnoreCase, value: value.to_lowercase() }
    }

    /// Returns a search value for each spelling of `value`.
    fn variants(parameter: Parameter, comparison: Modifier, value: &str) -> Vec<Self> {
        let values = match comparison {
            Modifier::StartsWith | Modifier::Contains => spellings(value).into_iter().collect(),
            Modifier::Exact => vec![value.to_owned()],
            Modifier::EqualsIgnoreCase | Modifier::Date(_) => vec![value.to_lowercase()],
        };
        values.into_iter().map(|value| Self { parameter, modifier: comparison, value }).collect()
    }

    /// Parses a day, month or year with an optional comparison prefix.
    fn day(text: &str) -> Option<Self> {
        let (comparison, day) = match text.split_at_checked(2)? {
            ("eq", day) => (Modifier::StartsWith, day),
            (word, day) => {
                Prefix::find(word).map_or((Modifier::StartsWith, text), |prefix| (Modifier::Date(prefix), day))
            }
        };
        // Some clients send a timestamp for the start of the day.
        let day = day.split('T').next().filter(|day| is_date(day))?;
        Some(Self { parameter: Parameter::Birthdate, modifier: comparison, value: day.to_owned() })
    }

    /// Returns the search parameter.
    pub(crate) const fn parameter(&self) -> Parameter {
        self.parameter
    }

    /// Returns the lowest term that can match.
    pub(crate) fn first(&self) -> Term {
        match self.modifier {
            Modifier::StartsWith | Modifier::EqualsIgnoreCase => Term::Normalized(self.value.clone()),
            Modifier::Exact => Term::Exact(self.value.clone()),
            Modifier::Contains | Modifier::Date(_) => Term::Normalized(String::new()),
        }
    }

    /// Returns true if all matching terms are adjacent in the index.
    pub(crate) const fn is_contiguous(&self) -> bool {
        matches!(self.modifier, Modifier::StartsWith | Modifier::EqualsIgnoreCase | Modifier::Exact)
    }

    /// Returns true if the term matches.
    pub(crate) fn matches(&self, word: &Term) -> bool {
        match (self.modifier, word) {
            (Modifier::StartsWith, Term::Normalized(word)) => word.starts_with(&self.value),
            (Modifier::Contains, Term::Normalized(word)) => word.contains(&self.value),
            (Modifier::EqualsIgnoreCase, Term::Normalized(word)) | (Modifier::Exact, Term::Exact(word)) => {
                *word == self.value
            }
            (Modifier::Date(prefix), Term::Normalized(day)) => prefix.matches(&self.value, day),
            _ => false,
        }
    }
}

impl Prefix {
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

    /// Compares `day` with `border`. A month or year covers the range from its first day to its last.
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

/// Pads a month or year to a full date using `rest`.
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

    fn finds(parameter: Parameter, modifier: Option<&str>, value: &str, word: &Term) -> bool {
        let criteria = SearchValue::read(parameter, modifier, value).expect(value);
        criteria.iter().all(|any| any.iter().any(|criteria| criteria.matches(word)))
    }

    #[test]
    fn dates_are_compared_by_prefix() {
        let born = |query: &str, day: &str| finds(Parameter::Birthdate, None, query, &Term::Normalized(day.into()));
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
            assert!(SearchValue::read(Parameter::Birthdate, None, invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn names_match_by_prefix_substring_or_exactly() {
        let typed = |word: &str| Term::Normalized(word.into());
        let written = Term::Exact("Müller, Anna".into());
        assert!(finds(Parameter::Family, None, "MÜLL", &typed("mueller")));
        assert!(finds(Parameter::Family, None, "Mull", &typed("muller")));
        assert!(finds(Parameter::Family, Some("contains"), "lle", &typed("muller")));
        assert!(finds(Parameter::Name, Some("exact"), "Müller\\, Anna", &written));
        assert!(!finds(Parameter::Name, Some("exact"), "müller\\, anna", &written));
        for (parameter, modifier) in [(Parameter::Family, "soundex"), (Parameter::Gender, "exact")] {
            let error = SearchValue::read(parameter, Some(modifier), "x").expect_err(modifier);
            assert_eq!(error.to_string(), format!("request.parameter name=`{}:{modifier}`", parameter.name()));
        }
    }
}
