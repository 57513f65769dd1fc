//! The sort order of search results, such as `_sort=-birthdate,family`.

use crate::{kind::FhirResourceType, search_terms::without_padding, stored::StoredResource};
use medproof_basics::search::initials::pinyin_spellings;
use std::cmp::Ordering;

/// One sort key and its direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SortOrder {
    field: SortField,
    is_descending: bool,
}

/// The field to sort by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SortField {
    /// The time of the last update.
    Updated,
    /// An element's value. The paths are tried in order, and the first one present in the resource is used.
    Elements(&'static [&'static str]),
}

impl SortOrder {
    /// Parses a `_sort` value. Returns `None` if `kind` does not support one of its keys.
    pub(crate) fn read(kind: FhirResourceType, text: &str) -> Option<Vec<Self>> {
        let one = |name: &str| {
            let (is_descending, name) = name.strip_prefix('-').map_or((false, name), |name| (true, name));
            Some(Self { field: sort_field(kind, name)?, is_descending })
        };
        text.split(',').map(|name| one(name.trim())).collect()
    }

    /// Returns the sort key of a resource.
    pub(crate) fn key(self, stored: &StoredResource) -> String {
        match self.field {
            SortField::Updated => format!("{:020}", stored.time.0),
            SortField::Elements(paths) => {
                let value = paths.iter().find_map(|path| stored.resource.value(path)).unwrap_or_default();
                let value = &without_padding(value);
                // Normalize timestamps to UTC and a fixed width.
                let moment = value.parse::<jiff::Timestamp>().map(|time| format!("{time:.9}"));
                // Sort Chinese names by pinyin.
                moment.ok().or_else(|| pinyin_spellings(value).pop_first()).unwrap_or_else(|| value.to_lowercase())
            }
        }
    }
}

/// Compares two resources by their sort keys.
pub(crate) fn compare(orders: &[SortOrder], left: &[String], right: &[String]) -> Ordering {
    let pairs = orders.iter().zip(left.iter().zip(right));
    let compared =
        pairs.map(|(order, (left, right))| if order.is_descending { right.cmp(left) } else { left.cmp(right) });
    compared.fold(Ordering::Equal, Ordering::then)
}

fn sort_field(kind: FhirResourceType, name: &str) -> Option<SortField> {
    let elements: &[&str] = match (kind, name) {
        (_, "_lastUpdated") => return Some(SortField::Updated),
        (FhirResourceType::Patient, "family") => &["name[0].family", "name[0].text"],
        (FhirResourceType::Patient, "name") => &["name[0].text", "name[0].family"],
        (FhirResourceType::Patient, "given") => &["name[0].given[0]"],
        (FhirResourceType::Patient, "birthdate") => &["birthDate"],
        (FhirResourceType::Patient, "gender") => &["gender"],
        (FhirResourceType::Patient | FhirResourceType::Medication, "identifier") => &["identifier[0].value"],
        (FhirResourceType::Medication, "lot-number") => &["batch.lotNumber"],
        (FhirResourceType::MedicationDispense, "whenhandedover") => &["whenHandedOver"],
        (FhirResourceType::MedicationDispense, "whenprepared") => &["whenPrepared"],
        (FhirResourceType::Immunization, "date") => &["occurrenceDateTime"],
        (FhirResourceType::Communication, "sent") => &["sent"],
        (FhirResourceType::MedicationRequest, "authoredon") => &["authoredOn"],
        (_, "status") if kind.is_record() => &["status"],
        _ => return None,
    };
    Some(SortField::Elements(elements))
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn earlier_sort_keys_take_precedence() {
        let orders = SortOrder::read(FhirResourceType::Patient, "-birthdate, family").expect("an order");
        let key = |born: &str, family: &str| [born.to_owned(), family.to_owned()];
        let compare = |left: [String; 2], right: [String; 2]| compare(&orders, &left, &right);
        assert_eq!(compare(key("1950", "b"), key("1960", "a")), Ordering::Greater);
        assert_eq!(compare(key("1950", "a"), key("1950", "b")), Ordering::Less);
        for (kind, name) in [
            (FhirResourceType::Patient, "whenhandedover"),
            (FhirResourceType::Immunization, "family"),
            (FhirResourceType::Patient, ""),
        ] {
            assert_eq!(SortOrder::read(kind, name), None, "{name}");
        }
    }
}
