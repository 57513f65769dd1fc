//! FHIR search values (<https://hl7.org/fhir/R4/search.html>) and how they match indexed terms.

use super::{
    fact::{Parameter, Word},
    form::is_date,
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    service::spelling::spellings,
};

/// One value to search for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sought {
    parameter: Parameter,
    how: How,
    value: String,
}

/// The way in which terms are compared with the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum How {
    /// The term starts with the value.
    Start,
    /// The term contains the value.
    Part,
    /// The term equals the value, ignoring case.
    Whole,
    /// The term equals the value exactly.
    Exact,
    /// The term is a date, compared using a FHIR prefix.
    Border(Border),
}

/// A FHIR comparison prefix for dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Border {
    Ne,
    Gt,
    Lt,
    Ge,
    Le,
    Sa,
    Eb,
}

/// Groups of values. Each group must match through at least one of its values.
pub(super) type AllOf = Vec<Vec<Sought>>;

impl Sought {
    /// Parses the value of `parameter` with an optional FHIR `modifier`.
    pub(super) fn read(parameter: Parameter, modifier: Option<&str>, value: &str) -> Result<AllOf> {
        let name = [Some(parameter.name()), modifier].into_iter().flatten().collect::<Vec<_>>().join(":");
        let wrong = || Fault::new(Code::RequestParameter).with("name", &name);
        let is_name = matches!(parameter, Parameter::Name | Parameter::Family | Parameter::Given);
        let how = match modifier {
            None if is_name => How::Start,
            None => How::Whole,
            Some("exact") if is_name => How::Exact,
            Some("contains") if is_name => How::Part,
            Some(_) => return Err(wrong()),
        };
        let values = values(value);
        if values.iter().any(String::is_empty) {
            return Err(wrong());
        }
        // The words of a name match independently, in any order.
        if let ([name], Parameter::Name, How::Start) = (&values[..], parameter, how) {
            return Ok(name.split_whitespace().map(|word| Self::typed(parameter, how, word)).collect());
        }
        if parameter == Parameter::Birthdate {
            let days = values.iter().map(|day| Self::day(day).ok_or_else(wrong)).collect::<Result<_>>()?;
            return Ok(vec![days]);
        }
        Ok(vec![values.iter().flat_map(|value| Self::typed(parameter, how, value)).collect()])
    }

    /// Matches a whole identifier or code, ignoring case.
    pub(super) fn whole(parameter: Parameter, value: &str) -> Self {
        Self { parameter, how: How::Whole, value: value.to_lowercase() }
    }

    /// Returns a search value for each spelling of `value`.
    fn typed(parameter: Parameter, how: How, value: &str) -> Vec<Self> {
        let values = match how {
            How::Start | How::Part => spellings(value).into_iter().collect(),
            How::Exact => vec![value.to_owned()],
            How::Whole | How::Border(_) => vec![value.to_lowercase()],
        };
        values.into_iter().map(|value| Self { parameter, how, value }).collect()
    }

    /// Parses a day, month or year with an optional comparison prefix.
    fn day(text: &str) -> Option<Self> {
        let (how, day) = match text.split_at_checked(2)? {
            ("eq", day) => (How::Start, day),
            (word, day) => Border::find(word).map_or((How::Start, text), |border| (How::Border(border), day)),
        };
        // Some clients send a timestamp for the start of the day.
        let day = day.split('T').next().filter(|day| is_date(day))?;
        Some(Self { parameter: Parameter::Birthdate, how, value: day.to_owned() })
    }

    /// Returns the search parameter.
    pub(super) const fn parameter(&self) -> Parameter {
        self.parameter
    }

    /// Returns the lowest term that can match.
    pub(super) fn first(&self) -> Word {
        match self.how {
            How::Start | How::Whole => Word::Typed(self.value.clone()),
            How::Exact => Word::Written(self.value.clone()),
            How::Part | How::Border(_) => Word::Typed(String::new()),
        }
    }

    /// Returns true if all matching terms are adjacent in the index.
    pub(super) const fn is_together(&self) -> bool {
        matches!(self.how, How::Start | How::Whole | How::Exact)
    }

    /// Returns true if the term matches.
    pub(super) fn fits(&self, word: &Word) -> bool {
        match (self.how, word) {
            (How::Start, Word::Typed(word)) => word.starts_with(&self.value),
            (How::Part, Word::Typed(word)) => word.contains(&self.value),
            (How::Whole, Word::Typed(word)) | (How::Exact, Word::Written(word)) => *word == self.value,
            (How::Border(border), Word::Typed(day)) => border.has(&self.value, day),
            _ => false,
        }
    }
}

impl Border {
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
    fn has(self, border: &str, day: &str) -> bool {
        let first = |date: &str| filled(date, "-01-01");
        let last = |date: &str| filled(date, "-12-31");
        match self {
            Self::Ne => !day.starts_with(border),
            Self::Gt => last(day) > last(border),
            Self::Lt => first(day) < first(border),
            Self::Ge => last(day) >= first(border),
            Self::Le => first(day) <= last(border),
            Self::Sa => first(day) > last(border),
            Self::Eb => last(day) < first(border),
        }
    }
}

/// Pads a month or year to a full date using `rest`.
fn filled(date: &str, rest: &str) -> String {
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

    fn finds(parameter: Parameter, modifier: Option<&str>, value: &str, word: &Word) -> bool {
        let sought = Sought::read(parameter, modifier, value).expect(value);
        sought.iter().all(|any| any.iter().any(|sought| sought.fits(word)))
    }

    #[test]
    fn days_lie_on_one_side_of_another() {
        let born = |asked: &str, day: &str| finds(Parameter::Birthdate, None, asked, &Word::Typed(day.into()));
        for (asked, day, is_found) in [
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
            assert_eq!(born(asked, day), is_found, "{asked} {day}");
        }
        for wrong in ["", "x", "ap1950", "01.03.1950", "ge", "1950-13"] {
            assert!(Sought::read(Parameter::Birthdate, None, wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn names_begin_so_or_are_so_exactly() {
        let typed = |word: &str| Word::Typed(word.into());
        let written = Word::Written("Müller, Anna".into());
        assert!(finds(Parameter::Family, None, "MÜLL", &typed("mueller")));
        assert!(finds(Parameter::Family, None, "Mull", &typed("muller")));
        assert!(finds(Parameter::Family, Some("contains"), "lle", &typed("muller")));
        assert!(finds(Parameter::Name, Some("exact"), "Müller\\, Anna", &written));
        assert!(!finds(Parameter::Name, Some("exact"), "müller\\, anna", &written));
        for (parameter, modifier) in [(Parameter::Family, "soundex"), (Parameter::Gender, "exact")] {
            let fault = Sought::read(parameter, Some(modifier), "x").expect_err(modifier);
            assert_eq!(fault.to_string(), format!("request.parameter name=`{}:{modifier}`", parameter.name()));
        }
    }
}
