//! Turns patients and their records into labels and table cells.

use jiff::{Timestamp, tz::TimeZone};
use medproof_basics::messages::Language;
use medproof_pharmacy::domain::medicines::types::quantity::BaseUnit;
use serde_json::Value;

/// Returns a text element of a FHIR resource. Nearly all elements are optional, so a missing one is empty.
pub(super) fn text<'a>(value: &'a Value, pointer: &str) -> &'a str {
    value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// Returns a label with the patient's name, date of birth and identifier, omitting any that are unknown.
pub(super) fn patient_label(patient: &Value) -> String {
    let [_, name, birth_date, _, number] = patient_cells(patient);
    [name, birth_date, number].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
}

pub(super) fn patient_cells(patient: &Value) -> [String; 5] {
    let name = text(patient, "/name/0/text");
    let whole = format!("{}{}", text(patient, "/name/0/family"), text(patient, "/name/0/given/0"));
    let spaced = format!("{} {}", text(patient, "/name/0/given/0"), text(patient, "/name/0/family"));
    // Chinese names are written as one word, the family name first.
    let is_east_asian = whole.chars().any(|character| character >= '\u{2e80}');
    let name = match name {
        "" if !is_east_asian => spaced.trim(),
        "" => &whole,
        name => name,
    };
    let parts = [
        text(patient, "/id"),
        name,
        text(patient, "/birthDate"),
        text(patient, "/gender"),
        text(patient, "/identifier/0/value"),
    ];
    parts.map(String::from)
}

pub(super) fn record_cells(record: &Value, language: Language) -> [String; 5] {
    let name = format!("{}/{}", text(record, "/resourceType"), text(record, "/id"));
    let pointers = [
        "/contained/0/code/text",
        "/medicationCodeableConcept/text",
        "/medicationReference/display",
        "/vaccineCode/text",
        "/vaccineCode/coding/0/code",
    ];
    let subject = pointers.iter().map(|place| text(record, place)).find(|text| !text.is_empty()).unwrap_or_default();
    let when = [text(record, "/whenHandedOver"), text(record, "/occurrenceDateTime")].concat();
    let quantity = record.get("quantity").or_else(|| record.get("doseQuantity"));
    let quantity = quantity.and_then(|quantity| quantity_cell(quantity, language)).unwrap_or_default();
    [name, local_date(&when), subject.to_owned(), quantity, text(record, "/status").to_owned()]
}

/// Formats a FHIR quantity. Translates the node's own units, and shows those of other systems as they are.
fn quantity_cell(quantity: &Value, language: Language) -> Option<String> {
    let (value, stored) = (quantity.get("value")?, text(quantity, "/unit"));
    let own = BaseUnit::from_word(stored).filter(|unit| unit.name(1, Language::English) == stored);
    let unit = own.map_or(stored, |unit| unit.name(value.as_u64().unwrap_or(0), language));
    Some(format!("{value} {unit}").trim_end().to_owned())
}

/// Returns the local date of a timestamp, or the input unchanged if it is not one.
pub(super) fn local_date(moment: &str) -> String {
    let here = |time: Timestamp| TimeZone::system().to_datetime(time).date().to_string();
    moment.parse().map_or_else(|_| moment.to_owned(), here)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_east_asian_names_are_joined() {
        for (family, given, expected) in
            [("García", "Anna", "Anna García"), ("Smith", "Zoë", "Zoë Smith"), ("李", "华", "李华")]
        {
            let [_, name, ..] = patient_cells(&json!({ "name": [{ "family": family, "given": [given] }] }));
            assert_eq!(name, expected);
        }
    }

    #[test]
    fn a_quantity_shows_its_unit() {
        for (quantity, english, chinese) in [
            (json!({ "value": 1, "unit": "pack" }), "1 pack", "1 件"),
            (json!({ "value": 24, "unit": "tablet" }), "24 tablets", "24 片"),
            (json!({ "value": 0.5, "unit": "capful" }), "0.5 capful", "0.5 capful"),
            (json!({ "value": 3 }), "3", "3"),
        ] {
            for (language, expected) in [(Language::English, english), (Language::Chinese, chinese)] {
                let [.., cell, _] = record_cells(&json!({ "quantity": quantity }), language);
                assert_eq!(cell, expected);
            }
        }
    }
}
