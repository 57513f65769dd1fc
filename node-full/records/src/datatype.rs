//! FHIR R4 formats for dates and numbers (<https://hl7.org/fhir/R4/datatypes.html>).
//!
//! An element's type is inferred from the end of its path. This works because FHIR names the elements of each type
//! consistently across resources.

use crate::element::ScalarElement;

/// The FHIR data type that an element's value must have. It is enforced because input such as `01.02.2026` is
/// ambiguous.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FhirDataType {
    /// A day, a month or a year.
    Date,
    /// A date, or a timestamp with a time zone.
    DateTime,
    /// A JSON number.
    Number,
    /// A JSON number without a fraction.
    Integer,
    /// A JSON boolean.
    Boolean,
    /// A JSON string. Searches compare these values as text, so even a value with only digits must be a string.
    Text,
}

impl FhirDataType {
    /// Returns the type of the element at `path`, or `None` if its type is not checked.
    pub(crate) fn of(path: &str) -> Option<Self> {
        let mut names = path.rsplit('.').map(|name| name.split('[').next().unwrap_or_default());
        let (name, parent) = (names.next().unwrap_or_default(), names.next().unwrap_or_default());
        match (parent, name) {
            (_, "birthDate" | "valueDate") | ("", "expirationDate") => Some(Self::Date),
            (
                _,
                "expirationDate" | "sent" | "received" | "whenPrepared" | "whenHandedOver" | "recorded" | "creation"
                | "valueInstant",
            )
            | ("", "authoredOn")
            | ("note", "time")
            | ("reaction", "date")
            | ("timing", "event")
            | ("education", "publicationDate" | "presentationDate") => Some(Self::DateTime),
            (_, "start" | "end") if parent.ends_with("eriod") => Some(Self::DateTime),
            _ if name.ends_with("DateTime") => Some(Self::DateTime),
            (_, "valueDecimal") | ("daysSupply" | "numerator" | "denominator" | "low" | "high", "value") => {
                Some(Self::Number)
            }
            (_, "valueInteger" | "multipleBirthInteger") => Some(Self::Integer),
            (_, "value") if parent.ends_with("uantity") => Some(Self::Number),
            ("", "active" | "doNotPerform") => Some(Self::Boolean),
            _ if name.ends_with("Boolean") => Some(Self::Boolean),
            ("identifier" | "telecom", "value")
            | ("name", "family" | "given" | "text")
            | ("coding", "code")
            | (_, "lotNumber" | "reference") => Some(Self::Text),
            _ => None,
        }
    }

    /// Returns true if the value has this type.
    pub(crate) fn fits(self, ScalarElement { value, is_text, .. }: &ScalarElement) -> bool {
        match self {
            Self::Date => *is_text && is_date(value),
            Self::DateTime => *is_text && (is_date(value) || is_timestamp(value)),
            Self::Number => !is_text && value.parse::<f64>().is_ok(),
            Self::Integer => !is_text && value.parse::<i32>().is_ok(),
            Self::Boolean => !is_text && ["true", "false"].contains(&value.as_str()),
            Self::Text => *is_text,
        }
    }

    /// Returns a language-neutral example for error messages.
    pub(crate) const fn example(self) -> &'static str {
        match self {
            Self::Date => "YYYY-MM-DD, YYYY-MM, YYYY",
            Self::DateTime => "YYYY-MM-DD, YYYY-MM-DDThh:mm:ss+hh:mm",
            Self::Number => "1.5",
            Self::Integer => "2",
            Self::Boolean => "true | false",
            Self::Text => "\"…\"",
        }
    }
}

/// Returns true for a FHIR date: a day, a month or a year.
pub(crate) fn is_date(text: &str) -> bool {
    let whole = match text.len() {
        4 => format!("{text}-01-01"),
        7 => format!("{text}-01"),
        10 => text.to_owned(),
        _ => return false,
    };
    let is_well_formed = whole.bytes().enumerate().all(|(at, byte)| match at {
        4 | 7 => byte == b'-',
        _ => byte.is_ascii_digit(),
    });
    is_well_formed && whole.parse::<jiff::civil::Date>().is_ok()
}

/// Returns true for a timestamp. The time zone is required, and seconds are optional.
fn is_timestamp(text: &str) -> bool {
    let Some((day, time)) = text.split_once('T') else { return false };
    let zone = time.find(['Z', '+', '-']).and_then(|at| time.get(at..)).unwrap_or_default();
    let is_zone = zone == "Z" || (zone.len() == 6 && zone.get(3..4) == Some(":"));
    let is_clock = time.get(2..3) == Some(":") && !time.contains(',');
    // The last day of 9999, which means "no end", is beyond the range of a `Timestamp`.
    day.len() == 10
        && is_date(day)
        && is_clock
        && is_zone
        && format!("2000-01-01T{time}").parse::<jiff::Timestamp>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_right(path: &str, value: &str, is_text: bool) -> bool {
        let element = ScalarElement { path: path.into(), value: value.into(), is_text };
        FhirDataType::of(path).is_none_or(|form| form.fits(&element))
    }

    #[test]
    fn dates_are_those_of_fhir() {
        for value in ["1950", "1950-03", "1950-03-01", "2028-02-29"] {
            assert!(is_right("birthDate", value, true) && is_right("whenHandedOver", value, true), "{value}");
        }
        for value in ["19500301", "01.03.1950", "1950-02-30", "12/2027", "1950-3-1", "", "1950-03-01T00:00:00Z"] {
            assert!(!is_right("birthDate", value, true), "{value}");
            assert!(!is_right("expirationDate", value, true), "{value}");
        }
        for value in ["2026-02-01T09:00:00.000Z", "2026-02-01T09:00:00+01:00", "2026-02-01T09:00-05:00"] {
            assert!(is_right("occurrenceDateTime", value, true), "{value}");
            assert!(is_right("contained[0].batch.expirationDate", value, true), "{value}");
        }
        for value in [
            "2026-02-01T09:00:00",
            "2026-02-01 09:00:00Z",
            "2026-02-01T25:00:00Z",
            "2026-02-01T09:00:00+0100",
            "01.02.2026",
            "T",
        ] {
            assert!(!is_right("identifier[0].period.start", value, true), "{value}");
        }
        assert!(!is_right("birthDate", "1950", false), "a number is no date");
    }

    #[test]
    fn quantities_are_numbers_and_other_values_are_free() {
        assert!(is_right("quantity.value", "1.50", false) && !is_right("quantity.value", "1.50", true));
        assert!(is_right("multipleBirthInteger", "2", false) && !is_right("multipleBirthInteger", "2.0", false));
        assert!(!is_right("dosageInstruction[0].doseAndRate[1].doseQuantity.value", "true", false));
        assert!(is_right("identifier[0].value", "A-7", true) && is_right("note[0].text", "01.02.2026", true));
    }
}
