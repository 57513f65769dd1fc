//! Builds the FHIR `Immunization` that stands for the dispensing of a vaccine.

use medproof_basics::text::printable_name;
use medproof_core::info::ProductInfo;
use serde_json::{Map, Value, json};

/// Returns the record to store for a dispensing of `product`: an `Immunization` for a vaccine (ATC group J07), and
/// otherwise `dispense` unchanged. `dispense` is a `MedicationDispense` whose first contained resource is the medicine.
///
/// A vaccine gets only this one record, so a recall finds its patient once.
pub fn record_for_product(dispense: Value, product: &ProductInfo) -> Value {
    if !product.atc.trim().to_ascii_uppercase().starts_with(VACCINES) {
        return dispense;
    }
    let copy = |(name, pointer): (&str, &str)| Some((name.to_owned(), dispense.pointer(pointer)?.clone()));
    let mut members: Map<String, Value> = ELEMENTS.into_iter().filter_map(copy).collect();
    members.insert("resourceType".into(), "Immunization".into());
    // FHIR requires a reference to every contained resource, and `Immunization` has no element for the pack.
    if let Some(pack) = dispense.get("medicationReference") {
        members.insert("extension".into(), json!([{ "url": PACK_EXTENSION, "valueReference": pack }]));
    }
    let holder = printable_name(&product.holder);
    if !holder.trim().is_empty() {
        members.insert("manufacturer".into(), json!({ "display": holder.trim() }));
    }
    Value::Object(members)
}

const VACCINES: &str = "J07";
const PACK_EXTENSION: &str = "urn:medproof:dispensed-pack";

/// Each element of the `Immunization`, with its source in the `MedicationDispense`.
const ELEMENTS: [(&str, &str); 8] = [
    ("status", "/status"),
    ("contained", "/contained"),
    ("vaccineCode", "/contained/0/code"),
    ("lotNumber", "/contained/0/batch/lotNumber"),
    ("expirationDate", "/contained/0/batch/expirationDate"),
    ("patient", "/subject"),
    ("occurrenceDateTime", "/whenHandedOver"),
    ("doseQuantity", "/quantity"),
];
