//! Functions that need no client. Requests and responses use the format of [`flat`].

use alloc::vec::Vec;
use medproof_core::plain::flat;
use wasm_bindgen::prelude::wasm_bindgen;

/// Parses the text of a scan.
#[wasm_bindgen(js_name = parseScan)]
#[must_use]
pub fn parse_scan(request: &[u8]) -> Vec<u8> {
    flat::parse_scan(request)
}

/// Returns the codes to request from a node, one for each possible interpretation of a scan.
#[wasm_bindgen(js_name = scanCodes)]
#[must_use]
pub fn scan_codes(request: &[u8]) -> Vec<u8> {
    flat::scan_codes(request)
}

/// Verifies fork evidence and returns the block height of the fork.
#[wasm_bindgen(js_name = checkFork)]
#[must_use]
pub fn check_fork(request: &[u8]) -> Vec<u8> {
    flat::check_fork(request)
}

/// Decodes a message from QR code text or a URL fragment.
#[wasm_bindgen(js_name = messageFromText)]
#[must_use]
pub fn message_from_text(request: &[u8]) -> Vec<u8> {
    flat::message_from_text(request)
}

/// Decodes a message and encodes it again.
#[cfg(feature = "messages")]
#[wasm_bindgen(js_name = readMessage)]
#[must_use]
pub fn read_message(request: &[u8]) -> Vec<u8> {
    flat::read_message(request)
}
