//! Derives a substitute SSCC for a case that is labelled only with an SGTIN, because the ledger identifies logistic
//! units by SSCC.
//!
//! ```text
//! digit ‖ 2 ‖ 15 digits ‖ check digit      the digits from SHA-256("medproof case" ‖ canonical SGTIN)
//! ```
//!
//! GS1 assigns no company prefix starting with 2, so the number cannot collide with a real SSCC. Every node derives the
//! same number.

use medproof_core::{
    identity::{PackId, Sscc},
    scan::ScanTarget,
};
use sha2::{Digest, Sha256};

/// Derives the substitute SSCC for `case`.
pub fn case_number(case: &PackId) -> Option<Sscc> {
    let hash = Sha256::new().chain_update("medproof case").chain_update(case.product.code());
    let hash = hash.chain_update("/").chain_update(case.serial.as_str()).finalize();
    let number = hash.iter().take(8).fold(0_u64, |number, byte| number << 8 | u64::from(*byte));
    let digits = format!("{:016}", number % 10_u64.pow(16));
    let (first, rest) = digits.split_at_checked(1)?;
    // Find the check digit by trying all ten. Exactly one gives a valid SSCC.
    (0..10).find_map(|check| Sscc::new(&format!("{first}2{rest}{check}")).ok())
}

/// Returns the substitute SSCC that a scan with a serial number has if it is the label of a case.
pub fn of_scan(target: &ScanTarget) -> Option<Sscc> {
    let ScanTarget::Pack(packs) = target else { return None };
    case_number(packs.first()?)
}

/// Returns the text that a scanner sends for `sscc`.
pub fn scan_text(sscc: Sscc) -> String {
    format!("]C100{}", sscc.digits())
}

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_core::identity::{ProductCode, Serial};

    #[test]
    fn case_number_is_stable_and_in_a_reserved_range() {
        let number = |serial: &str| {
            let product = ProductCode::from_gtin14("10614141073464").ok()?;
            case_number(&PackId { product, serial: Serial::new(serial).ok()? }).map(Sscc::digits)
        };
        let first = number("CASE1").unwrap_or_default();
        assert_eq!(first.get(1..2), Some("2"), "{first}");
        assert_eq!(number("CASE1").as_deref(), Some(first.as_str()));
        assert_ne!(number("CASE2"), number("CASE1"));
    }
}
