//! Identifiers in events, and the ledger entities that they refer to.

#[doc(hidden)]
pub use crate::compat::in_identifier::*;
use crate::epc::canonical;
use medproof_core::{
    identity::{Day, Lot, PackId, ProductCode, Sscc},
    scan::{self, ParseMode, Scan, ScanError, ScanTarget},
};
use std::borrow::Cow;

/// An identifier used in an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Identifier<'a> {
    /// The identifier as written in the event.
    pub text: Cow<'a, str>,
    /// The entity that it refers to.
    pub named: IdentifierTarget,
    /// The lot number, if the identifier includes one in addition to a serial number.
    pub lot: Option<Lot>,
    /// The expiry date, if the identifier includes one.
    pub expiry: Option<Day>,
}

/// The ledger entity that an identifier refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum IdentifierTarget {
    /// A pack: a GTIN (AI 01) with a serial number (AI 21), or an SGTIN.
    Pack(PackId),
    /// A lot: a GTIN (AI 01) with a lot number (AI 10), or an LGTIN.
    Lot(ProductCode, Lot),
    /// A product without serial or lot.
    Product(ProductCode),
    /// A logistic unit.
    Unit(Sscc),
    /// Anything that the ledger does not track: assets, documents, locations, and non-GS1 or malformed identifiers.
    Other,
}

/// The error for a patient identifier (AI 7250 to 7259, 8018). Events that contain one are rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PatientDataError;

impl<'a> Identifier<'a> {
    /// Parses an identifier. Unrecognized ones become [`IdentifierTarget::Other`].
    pub(crate) fn read(text: &Cow<'a, str>) -> Result<Self, PatientDataError> {
        if is_patient_data(text) {
            return Err(PatientDataError);
        }
        let (named, lot, expiry) = match scan::parse(text, ParseMode::Strict) {
            Scan::Read(reading) => (of_target(reading.target), reading.lot, reading.expiry),
            Scan::Unreadable(ScanError::PatientData) => return Err(PatientDataError),
            _ => (IdentifierTarget::Other, None, None),
        };
        Ok(Self { text: text.clone(), named, lot, expiry })
    }

    /// Returns the canonical Digital Link, or the original text if there is none.
    pub fn canonical(&self) -> Cow<'_, str> {
        canonical(&self.text).map_or(Cow::Borrowed(&self.text), Cow::Owned)
    }
}

/// Returns true if `text` is a Digital Link or bracketed element string that contains a patient identifier.
///
/// EPC URNs with the `gsrn` scheme do not count, because EPCIS documents use them for all kinds of service
/// relationships, not only for patients.
pub(crate) fn is_patient_data(text: &str) -> bool {
    if !(text.contains("8018") || text.contains("725")) {
        return false;
    }
    let is_link = text.starts_with("http") && (has_patient_query(text) || is_patient_link(text));
    is_link
        || text.split('(').skip(1).any(|part| part.split_once(')').is_some_and(|(label, _)| is_patient_label(label)))
}

/// Returns true if the link's path contains the Application Identifier 8018 followed by a number, even one with a wrong
/// check digit.
fn is_patient_link(link: &str) -> bool {
    let mut parts = link.split(['/', '?', '#']).skip(3).skip_while(|part| *part != "8018").skip(1);
    parts.next().is_some_and(|number| number.len() >= 10 && number.bytes().all(|c| c.is_ascii_digit()))
}

/// Returns true if the query string of `link` contains a patient identifier.
fn has_patient_query(link: &str) -> bool {
    let query = link.split_once('?').map_or("", |(_, query)| query);
    query.split('&').filter_map(|pair| pair.split_once('=')).any(|(label, _)| is_patient_label(label))
}

/// Returns true if an Application Identifier denotes patient data.
fn is_patient_label(label: &str) -> bool {
    matches!(label.as_bytes(), b"8018" | [b'7', b'2', b'5', b'0'..=b'9'])
}

fn of_target(target: ScanTarget) -> IdentifierTarget {
    match target {
        ScanTarget::Pack(packs) => packs.into_iter().next().map_or(IdentifierTarget::Other, IdentifierTarget::Pack),
        ScanTarget::Lot { products, lot } => {
            products.into_iter().next().map_or(IdentifierTarget::Other, |product| IdentifierTarget::Lot(product, lot))
        }
        ScanTarget::Product(products) => {
            products.into_iter().next().map_or(IdentifierTarget::Other, IdentifierTarget::Product)
        }
        ScanTarget::Unit(sscc) => IdentifierTarget::Unit(sscc),
        _ => IdentifierTarget::Other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(text: &str) -> String {
        match Identifier::read(&Cow::Borrowed(text)) {
            Err(PatientDataError) => "patient".into(),
            Ok(identifier) => match identifier.named {
                IdentifierTarget::Pack(pack) => format!("pack {} {}", pack.product.code(), pack.serial.as_str()),
                IdentifierTarget::Lot(product, lot) => format!("lot {} {}", product.code(), lot.as_str()),
                IdentifierTarget::Product(product) => format!("product {}", product.code()),
                IdentifierTarget::Unit(sscc) => format!("unit {}", sscc.digits()),
                IdentifierTarget::Other => "other".into(),
            },
        }
    }

    #[test]
    fn an_identifier_names_one_thing_in_all_spellings() {
        for (text, expected) in [
            ("urn:epc:id:sgtin:0614141.107346.2017", "pack 10614141073464 2017"),
            ("https://id.gs1.org/01/10614141073464/21/2017", "pack 10614141073464 2017"),
            ("https://example.org/01/10614141073464/10/L/21/2017", "pack 10614141073464 2017"),
            ("urn:epc:class:lgtin:4054739.099914.20160711", "lot 04054739999148 20160711"),
            ("https://id.gs1.org/01/04054739999148/10/20160711", "lot 04054739999148 20160711"),
            ("urn:epc:idpat:sgtin:4054739.099914.*", "product 04054739999148"),
            ("urn:epc:id:sscc:4012345.0000000333", "unit 040123450000003338"),
            ("https://id.gs1.org/00/040123450000003338", "unit 040123450000003338"),
            ("https://id.gs1.org/00/040123450000003339", "other"),
            ("urn:epc:id:giai:4012345.AAbb", "other"),
            ("urn:epc:id:gsrn:4012345.9876540000", "other"),
            ("https://id.gs1.org/8018/401234598765400004", "patient"),
            ("https://id.gs1.org/01/10614141073464/21/2017?7250=20200101", "patient"),
            ("https://example.org/shop", "other"),
        ] {
            assert_eq!(named(text), expected, "{text}");
        }
    }

    #[test]
    fn a_patients_identifier_is_found_in_any_link() {
        for bad in [
            "https://id.gs1.org/8018/401234598765400004",
            "https://x.org/a/8018/401234598765400004",
            "https://x.org/01/10614141073464?8018=1",
            "https://x.org/01/10614141073464?a=b&7253=1",
            "(01)10614141073464(8018)401234598765400004",
        ] {
            assert!(is_patient_data(bad), "{bad}");
        }
        for good in [
            "https://x.org/orders/8018/2",
            "https://x.org/72500/x",
            "https://x.org/a?x=8018",
            "see (8018 x)",
            "urn:epc:id:gsrn:4012345.9876540000",
        ] {
            assert!(!is_patient_data(good), "{good}");
        }
    }
}
