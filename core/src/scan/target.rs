//! Conversion of elements to identities. This is the only place where the parser builds identities.
//!
//! Each notation uses its own labels for its elements, so one lookup table covers them all:
//!
//! | | GS1 | IFA | Chinese trace code |
//! |---|---|---|---|
//! | main code | `01`, or `02` on a case | `9N`, `8P` | first 7 characters |
//! | other codes | `710`–`717` | `8P` | |
//! | serial | `21` | `S` | other 13 characters |
//! | lot | `10` | `1T` | |
//! | expiry | `17`, `7003` | `D` | |

use super::{
    ParseMode,
    ai::date,
    elements::{ElementIdentifier, ScanElement, ScanElements},
    envelope::product_of_ppn,
    error::ScanError,
    pairing,
    reading::{CryptoTailStatus, ScanInterpretation, ScanNotation, ScanRepair, ScanRepairSet, ScanTarget},
};
use crate::identity::{Day, Lot, PackId, ProductCode, ProductCodeScheme, Serial, Sscc};
use alloc::{string::String, vec::Vec};

/// A builder for the interpretations of a scan. It holds the [`ScanInterpretation`] in progress and the finished ones.
#[derive(Debug)]
pub(super) struct InterpretationBuilder {
    pub(super) mode: ParseMode,
    pub(super) form: ScanNotation,
    pub(super) elements: ScanElements,
    pub(super) repairs: ScanRepairSet,
    pub(super) host: Option<String>,
    pub(super) readings: Vec<ScanInterpretation>,
}

impl InterpretationBuilder {
    /// Creates an empty builder.
    pub(super) fn new(mode: ParseMode) -> Self {
        let (elements, readings) = (ScanElements::new(), Vec::new());
        Self { mode, form: ScanNotation::ElementString, elements, repairs: ScanRepairSet::NONE, host: None, readings }
    }

    /// Starts a new `ScanInterpretation` in the notation `form`.
    pub(super) fn begin(&mut self, form: ScanNotation) {
        self.form = form;
        self.elements.clear();
        self.repairs = ScanRepairSet::NONE;
    }

    /// Records a repair.
    pub(super) fn record_repair(&mut self, repair: ScanRepair) {
        self.repairs = self.repairs.and(repair);
    }

    /// Finishes the current `ScanInterpretation`, using all elements to identify the item.
    pub(super) fn finish(&mut self) -> Result<(), ScanError> {
        self.finish_with(self.elements.len())
    }

    /// Finishes the current `ScanInterpretation`, using only the first `keys` elements to identify the item. The rest are
    /// attributes.
    ///
    /// This is for Digital Links, in which only the path identifies the item.
    pub(super) fn finish_with(&mut self, keys: usize) -> Result<(), ScanError> {
        let elements = &self.elements;
        if elements.any_label(&mut is_patient_data) {
            return Err(ScanError::PatientData);
        }
        pairing::check_repeats(elements)?;
        if self.mode == ParseMode::Strict {
            pairing::check(elements)?;
        }
        let expiry = expiry(elements)?;
        let lot = match first_of(elements, [b"10", b"1T"], elements.len()) {
            Some(lot) => Some(Lot::new(lot).map_err(|_| ScanError::BadValue)?),
            None => None,
        };
        let target = target(elements, keys)?;
        let crypto_tail = crypto_tail(elements);
        self.readings.push(ScanInterpretation {
            form: self.form,
            symbology: None,
            elements: core::mem::take(&mut self.elements),
            target,
            lot,
            expiry,
            repairs: self.repairs,
            crypto_tail,
            host: self.host.take(),
        });
        Ok(())
    }
}

fn target(elements: &ScanElements, keys: usize) -> Result<ScanTarget, ScanError> {
    let mut products = products(elements, keys)?;
    if let Some(sscc) = elements.first(ElementIdentifier::of(b"00"), keys) {
        if !products.is_empty() {
            return Err(ScanError::TwoKeys);
        }
        return Ok(ScanTarget::Unit(Sscc::new(sscc).map_err(|_| ScanError::CheckDigit)?));
    }
    let trace_serial = elements.first(ElementIdentifier::of(b""), keys).and_then(|code| code.get(7..));
    if products.is_empty() {
        // A case label whose SSCC is in another barcode. It names the goods inside, and never a single pack.
        let contents = elements.first(ElementIdentifier::of(b"02"), keys).ok_or(ScanError::NoKey)?;
        products.push(ProductCode::from_gtin14(contents).map_err(|_| ScanError::BadValue)?);
    } else if let Some(serial) = first_of(elements, [b"21", b"S"], keys).or(trace_serial) {
        let mut packs = Vec::with_capacity(products.len());
        for product in products {
            packs.push(PackId { product, serial: Serial::new(serial).map_err(|_| ScanError::BadValue)? });
        }
        return Ok(ScanTarget::Pack(packs));
    }
    match first_of(elements, [b"10", b"1T"], keys) {
        Some(lot) => Ok(ScanTarget::Lot { products, lot: Lot::new(lot).map_err(|_| ScanError::BadValue)? }),
        None => Ok(ScanTarget::Product(products)),
    }
}

/// Returns the main code, then the other distinct codes in scan order. The list is empty without a main code.
fn products(elements: &ScanElements, keys: usize) -> Result<Vec<ProductCode>, ScanError> {
    let mut products = Vec::new();
    for label in [b"".as_slice(), b"9N", b"01", b"8P"] {
        let Some(value) = elements.first(ElementIdentifier::of(label), keys) else { continue };
        let product = match label {
            b"" => ProductCode::new(ProductCodeScheme::China, value.get(..7).unwrap_or("")),
            b"9N" => Ok(product_of_ppn(value.as_bytes())?),
            _ => ProductCode::from_gtin14(value),
        };
        add(&mut products, product.map_err(|_| ScanError::BadValue)?);
    }
    if !products.is_empty() {
        for element in elements.iter().take(keys) {
            if let Some(product) = national_code(element) {
                add(&mut products, product);
            }
        }
    }
    if products.len() > 4 { Err(ScanError::TooManyCodes) } else { Ok(products) }
}

fn add(products: &mut Vec<ProductCode>, product: ProductCode) {
    if !products.contains(&product) {
        products.push(product);
    }
}

/// Parses AI 710 (a PZN-8, ignored if invalid) or AI 711 to 717 (country and code).
fn national_code(element: ScanElement<'_>) -> Option<ProductCode> {
    let [b'7', b'1', index, 0] = element.label.padded() else { return None };
    if index == b'0' {
        return ProductCode::new(ProductCodeScheme::Pzn, element.value).ok();
    }
    let at = 2 * usize::from(index.wrapping_sub(b'1'));
    let mut code = String::from("FRESBRPTUSITCR".get(at..at + 2)?);
    code.push_str(element.value);
    ProductCode::new(ProductCodeScheme::National, &code).ok()
}

/// Searches the first `count` elements for each of `labels` in turn, and returns the first value found.
fn first_of<'a>(elements: &'a ScanElements, labels: [&[u8]; 2], count: usize) -> Option<&'a str> {
    let [one, other] = labels;
    elements.first(ElementIdentifier::of(one), count).or_else(|| elements.first(ElementIdentifier::of(other), count))
}

/// Parses the expiry from AI 17, AI 7003 or DI D. If several are present, they must agree.
fn expiry(elements: &ScanElements) -> Result<Option<Day>, ScanError> {
    let mut expiry = None;
    for (label, len, day0) in [("17", 6, true), ("7003", 10, false), ("D", 6, true)] {
        if let Some(text) = elements.get(label) {
            let day = date(text.as_bytes(), day0).filter(|_| text.len() == len).ok_or(ScanError::BadValue)?;
            if expiry.is_some_and(|other| other != day) {
                return Err(ScanError::Contradiction);
            }
            expiry = Some(day);
        }
    }
    Ok(expiry)
}

fn crypto_tail(elements: &ScanElements) -> CryptoTailStatus {
    let len = |label| elements.get(label).map_or(0, str::len);
    match (len("91"), len("92"), len("93")) {
        (_, 0, 0) => CryptoTailStatus::Absent,
        (4, 44 | 88, _) | (_, 0, 4) => CryptoTailStatus::Present,
        _ => CryptoTailStatus::WrongLength,
    }
}

fn is_patient_data(label: ElementIdentifier) -> bool {
    matches!(&label.padded(), b"8018" | [b'7', b'2', b'5', _])
}
