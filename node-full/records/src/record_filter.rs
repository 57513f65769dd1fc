//! The search parameters of records that have no index. They are tested on each decrypted record.

use crate::{
    FhirResource, FhirResourceType, ResourceId, SearchValue, search_terms::IndexedTerm, storage::ResourceMeta,
    tables::RecordTransaction,
};
use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use medproof_basics::error::Result;

/// A `status`, date or `prescription` parameter with its alternatives.
#[derive(Debug)]
pub(crate) enum RecordCriterion {
    /// The status is one of these or, if negated, none of them.
    Status { values: Vec<String>, is_negated: bool },
    /// The element at `path` matches one of these dates.
    Date { path: &'static str, values: Vec<DateValue> },
    /// The record fills the prescription with this ID.
    Prescription(String),
}

/// A date or a time with its comparison prefix.
#[derive(Debug)]
pub(crate) struct DateValue {
    day: SearchValue,
    /// The prefix and the time, if the value has a time of day.
    time: Option<(String, String)>,
}

/// All conditions that a record must meet.
#[derive(Clone, Copy, Default)]
pub(crate) struct RecordFilter<'a> {
    pub(crate) criteria: &'a [RecordCriterion],
    /// The searched code, as the caller gave it.
    pub(crate) code: Option<&'a str>,
    /// All codes of the products that `code` stands for.
    pub(crate) product_codes: &'a [String],
    pub(crate) lot: Option<&'a str>,
    /// The node's time zone, if it is not the system's.
    pub(crate) zone: Option<&'a TimeZone>,
}

impl RecordCriterion {
    /// Returns true if records of `kind` have a parameter of this name.
    pub(crate) fn is_known(kind: FhirResourceType, name: &str) -> bool {
        date_parameter(kind).is_some_and(|(date, _)| name == date || name == "status")
    }

    /// Parses a known parameter. Returns `None` for an invalid value or modifier.
    pub(crate) fn read(kind: FhirResourceType, name: &str, modifier: Option<&str>, value: &str) -> Option<Self> {
        let values = value.split(',').map(str::trim);
        match (name, modifier) {
            ("status", None | Some("not")) => {
                let code = |token: &str| token.rsplit('|').next().filter(|code| !code.is_empty()).map(str::to_owned);
                Some(Self::Status { values: values.map(code).collect::<Option<_>>()?, is_negated: modifier.is_some() })
            }
            (_, None) => Some(Self::Date {
                path: date_parameter(kind)?.1,
                values: values.map(DateValue::read).collect::<Option<_>>()?,
            }),
            (_, Some(_)) => None,
        }
    }

    fn matches(&self, record: &FhirResource, zone: Option<&TimeZone>) -> bool {
        match self {
            Self::Status { values, is_negated } => {
                values.iter().any(|status| record.value("status") == Some(status.as_str())) != *is_negated
            }
            Self::Prescription(id) => {
                record.prescription_references().any(|reference| reference.split('/').any(|part| part == id))
            }
            Self::Date { path, values } => {
                let zone = zone.cloned().unwrap_or_else(TimeZone::system);
                record.value(path).is_some_and(|date| values.iter().any(|value| value.matches(date, &zone)))
            }
        }
    }
}

impl DateValue {
    fn read(text: &str) -> Option<Self> {
        let day = SearchValue::day(text)?;
        if !text.contains('T') {
            return Some(Self { day, time: None });
        }
        let (prefix, time) = text.split_at_checked(text.find(|c: char| c.is_ascii_digit())?)?;
        // A plus sign that was not escaped in the URL arrives as a space.
        let time = time.replace(' ', "+");
        moment(&time, &TimeZone::UTC).map(|_| Self { day, time: Some((prefix.to_owned(), time)) })
    }

    /// Compares times to the second if both have one, and otherwise days.
    fn matches(&self, date: &str, zone: &TimeZone) -> bool {
        let time = date.parse::<Timestamp>().ok();
        if let Some(((prefix, bound), time)) = self.time.as_ref().zip(time)
            && let Some(bound) = moment(bound, zone)
        {
            let order = time.as_second().cmp(&bound.as_second());
            return match prefix.as_str() {
                "ne" => order.is_ne(),
                "gt" | "sa" => order.is_gt(),
                "lt" | "eb" => order.is_lt(),
                "ge" => order.is_ge(),
                "le" => order.is_le(),
                _ => order.is_eq(),
            };
        }
        // The node writes times in UTC, but staff mean the local day. Other offsets already state it.
        let day = match time.filter(|_| date.ends_with('Z')) {
            Some(time) => zone.to_datetime(time).date().to_string(),
            None => date.split('T').next().unwrap_or_default().to_owned(),
        };
        self.day.matches(&IndexedTerm::Normalized(day))
    }
}

impl RecordFilter<'_> {
    /// Returns true if the filter asks for a status.
    pub(crate) fn has_status(&self) -> bool {
        self.criteria.iter().any(|criterion| matches!(criterion, RecordCriterion::Status { .. }))
    }

    /// Returns true if the record has the status and the date.
    pub(crate) fn meets_criteria(&self, record: &FhirResource) -> bool {
        self.criteria.iter().all(|criterion| criterion.matches(record, self.zone))
    }

    /// Returns true if the resource states the code and the lot.
    pub(crate) fn is_medicine(&self, resource: &FhirResource) -> bool {
        self.code.is_none_or(|code| resource.has_code(code, self.product_codes))
            && self.lot.is_none_or(|lot| resource.has_lot(lot))
    }
}

impl RecordTransaction<'_> {
    /// Keeps the records that pass the filter.
    pub(crate) fn filtered(
        &self,
        found: Vec<(ResourceId, ResourceMeta)>,
        filter: RecordFilter<'_>,
    ) -> Result<Vec<(ResourceId, ResourceMeta)>> {
        if filter.criteria.is_empty() && filter.code.is_none() && filter.lot.is_none() {
            return Ok(found);
        }
        let mut kept = Vec::new();
        for (id, meta) in found {
            let record = self.version(id, &meta, meta.version)?.0.resource;
            if filter.meets_criteria(&record) && (filter.is_medicine(&record) || self.refers_to(&record, filter)?) {
                kept.push((id, meta));
            }
        }
        Ok(kept)
    }

    /// Returns true if the record references a standalone medication with the filter's code and lot.
    fn refers_to(&self, record: &FhirResource, filter: RecordFilter<'_>) -> Result<bool> {
        let Some(id) = record.medicine() else { return Ok(false) };
        let Some(meta) = self.metadata(id)? else { return Ok(false) };
        Ok(filter.is_medicine(&self.version(id, &meta, meta.version)?.0.resource))
    }
}

/// Parses a time, which is local if it has no offset.
fn moment(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    text.parse().ok().or_else(|| zone.to_timestamp(text.parse::<DateTime>().ok()?).ok())
}

/// Returns the name of a record's date parameter, and the path of its element.
const fn date_parameter(kind: FhirResourceType) -> Option<(&'static str, &'static str)> {
    match kind {
        FhirResourceType::Immunization => Some(("date", "occurrenceDateTime")),
        FhirResourceType::MedicationDispense => Some(("whenhandedover", "whenHandedOver")),
        FhirResourceType::Communication => Some(("sent", "sent")),
        FhirResourceType::MedicationRequest => Some(("authoredon", "authoredOn")),
        FhirResourceType::Patient | FhirResourceType::Medication => None,
    }
}
