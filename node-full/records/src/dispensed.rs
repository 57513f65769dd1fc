//! Builds the FHIR `MedicationDispense` for a dispensed pack. It contains a `Medication` with the pack's identity, lot
//! and expiry date.

use crate::coding::{ATC, HL7_GTIN};
use medproof_basics::{clock, text::printable_name};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, PackId, ProductCode, ProductCodeScheme},
    scan::write::with_check_digit,
};
use serde_json::{Value, json};

/// A pack that was dispensed to a patient.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "a dispensing record has exactly these fields")]
pub struct DispensedPack<'a> {
    /// The patient's ID on this node.
    pub patient: &'a str,
    /// The pack.
    pub pack: &'a PackId,
    /// The medicine's display name, which may be empty.
    pub name: &'a str,
    /// The lot number, if known.
    pub lot: Option<&'a str>,
    /// The expiry date.
    pub expiry: Option<Day>,
    /// The time of dispensing.
    pub time: UnixMillis,
}

/// Packs without serials that were dispensed to a patient. The other fields are those of [`DispensedPack`].
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "a dispensing record has exactly these fields")]
pub struct DispensedBatch<'a> {
    /// The patient's ID on this node.
    pub patient: &'a str,
    /// The product.
    pub product: &'a ProductCode,
    /// The medicine's display name.
    pub name: &'a str,
    /// The lot number.
    pub lot: Option<&'a str>,
    /// The expiry date.
    pub expiry: Option<Day>,
    /// The time of dispensing.
    pub time: UnixMillis,
}

impl DispensedPack<'_> {
    /// Builds the `MedicationDispense` resource.
    pub fn to_fhir(&self) -> Value {
        let Self { patient, pack, name, lot, expiry, time } = *self;
        let mut resource = DispensedBatch { patient, product: &pack.product, name, lot, expiry, time }.to_fhir();
        if let Some(medication) = resource.pointer_mut("/contained/0") {
            let [system, identity] = identifier(pack);
            put(medication, "identifier", Some(json!([{ "system": system, "value": identity }])));
        }
        resource
    }
}

impl DispensedBatch<'_> {
    /// Builds the `MedicationDispense` resource.
    pub fn to_fhir(&self) -> Value {
        let mut code = json!({ "coding": [product_coding(self.product)] });
        let mut batch = json!({});
        let known = |text: &&str| !text.is_empty();
        // Product names on older ledgers may contain characters that records do not allow.
        let name = printable_name(self.name);
        put(&mut code, "text", Some(name.trim()).filter(known));
        put(&mut batch, "lotNumber", self.lot.filter(known));
        put(&mut batch, "expirationDate", self.expiry.map(clock::format_day));
        let mut medication = json!({
            "resourceType": "Medication",
            "id": "pack",
            "code": code,
        });
        // Omit `batch` if it is empty, because FHIR forbids empty elements.
        put(&mut medication, "batch", (batch != json!({})).then_some(batch));
        json!({
            "resourceType": "MedicationDispense",
            "status": "completed",
            "contained": [medication],
            "medicationReference": { "reference": "#pack" },
            "subject": { "reference": format!("Patient/{}", self.patient) },
            "whenHandedOver": clock::format_time(self.time),
        })
    }
}

/// Builds the FHIR `Coding` of a product.
pub fn product_coding(product: &ProductCode) -> Value {
    let system = match product.scheme() {
        ProductCodeScheme::Gtin => GS1_PRODUCT.to_owned(),
        scheme => format!("urn:medproof:product:{}", scheme as u8),
    };
    json!({ "system": system, "code": product.code() })
}

/// Adds the codings by which other systems know the medicine of a new record: its GTIN in HL7's system, and `atc`.
pub fn add_codings(dispense: &mut Value, atc: &str) {
    let Some(Value::Array(codings)) = dispense.pointer_mut("/contained/0/code/coding") else { return };
    let is_gtin = |coding: &&Value| coding.get("system").is_some_and(|system| system == GS1_PRODUCT);
    let gtin = codings.iter().find(is_gtin).and_then(|coding| coding.get("code")).cloned();
    codings.extend(gtin.map(|code| json!({ "system": HL7_GTIN, "code": code })));
    let atc = atc.trim().to_ascii_uppercase();
    if !atc.is_empty() && atc.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        codings.push(json!({ "system": ATC, "code": atc }));
    }
}

/// Returns the identifier system of the pack, and the pack's identity as printed.
fn identifier(pack: &PackId) -> [String; 2] {
    let (scheme, code, serial) = (pack.product.scheme(), pack.product.code(), pack.serial.as_str());
    let gs1 = |gtin: &str| [GS1_SERIAL.into(), format!("(01){gtin}(21){serial}")];
    match scheme {
        ProductCodeScheme::Gtin => gs1(code),
        // The barcode on a German pack embeds the PZN (pharmacy product number) in a GTIN, so build that GTIN.
        ProductCodeScheme::Pzn => gs1(&with_check_digit(&format!("04150{code}")).unwrap_or_default()),
        // A Chinese trace code (NMPAB/T 1002) is the product code followed directly by the serial.
        _ => ["urn:medproof:pack".into(), format!("{code}{serial}")],
    }
}

const GS1_PRODUCT: &str = "https://id.gs1.org/01";
const GS1_SERIAL: &str = "https://id.gs1.org/21";

fn put(object: &mut Value, name: &str, value: Option<impl Into<Value>>) {
    if let (Value::Object(members), Some(value)) = (object, value) {
        members.insert(name.to_owned(), value.into());
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_core::identity::{ProductCode, Serial};

    #[test]
    fn a_pack_is_named_as_its_code_is_printed() {
        for (scheme, code, serial, system, printed) in [
            (ProductCodeScheme::Gtin, "09504000059101", "A1", "https://id.gs1.org/01", "(01)09504000059101(21)A1"),
            (ProductCodeScheme::Pzn, "12345678", "A1", "urn:medproof:product:2", "(01)04150123456782(21)A1"),
            (ProductCodeScheme::China, "8123456", "0123456789012", "urn:medproof:product:3", "81234560123456789012"),
        ] {
            let product = ProductCode::new(scheme, code).expect("a code");
            let pack = PackId { product, serial: Serial::new(serial).expect("a serial") };
            let time = UnixMillis(0);
            let given = DispensedPack { patient: "x", pack: &pack, name: "", lot: None, expiry: None, time }.to_fhir();
            assert_eq!(given.pointer("/contained/0/identifier/0/value"), Some(&json!(printed)));
            assert_eq!(given.pointer("/contained/0/code/coding/0/system"), Some(&json!(system)));
        }
    }
}
