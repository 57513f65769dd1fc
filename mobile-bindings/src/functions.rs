//! Functions that need no client.

use crate::{ClientError, ScanInfo};
use medproof_core::plain;

/// Parses the text of a scan. Strict mode accepts only data that conforms to the barcode standards. Otherwise, text
/// that a scanner has garbled is repaired, provided that the result has exactly one interpretation.
#[uniffi::export]
pub fn parse_scan(text: String, strict: bool) -> ScanInfo {
    plain::parse_scan(&text, strict).into()
}

/// Returns the codes to look up on a node: one for each interpretation of the scan. An unambiguous scan is returned
/// unchanged, unless it was typed by hand. An unreadable scan yields no codes. Fetch one proof for all the codes and
/// pass it to `Client.settle`.
#[uniffi::export]
pub fn scan_codes(text: String) -> Vec<String> {
    plain::scan_codes(&text)
}

/// Verifies fork evidence and returns the fork's height. The signatures are checked against the validator set included
/// in the evidence.
#[uniffi::export]
pub fn check_fork(fork: Vec<u8>) -> Result<u64, ClientError> {
    Ok(plain::check_fork(&fork)?)
}

/// Decodes a message from QR code text (`MP1:…`) or a URL fragment (`#mp1=…`). Returns nothing if the text is neither.
#[uniffi::export]
pub fn message_from_text(carried: String) -> Option<Vec<u8>> {
    plain::message_from_text(&carried)
}

/// Decodes a message and encodes it again. This checks only that it is well-formed.
///
/// Kinds: `genesis`, `header`, `anchor`, `update`, `proof`, `qr-proof`, `bucket`, `bundle`, `fork`,
/// `disclosure`, `event`, `product-info`, `member-info`, `memory`, `notice`.
#[uniffi::export]
pub fn read_message(kind: String, message: Vec<u8>) -> Result<Vec<u8>, ClientError> {
    Ok(plain::read_message(&kind, &message)?)
}

/// Returns a key that all anchors of one chain share. Store the state under it, so that recalls outlast a new anchor.
#[uniffi::export]
pub fn chain_key(anchor: Vec<u8>) -> Result<String, ClientError> {
    Ok(plain::Client::new(&anchor)?.chain_key())
}
