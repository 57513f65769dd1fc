//! The CBV event hash (CBV 2.0 section 8.9): an event ID that every implementation computes identically.
//!
//! ```text
//! event hash = "ni:///sha-256;" ‖ hex(SHA-256(pre-hash string)) ‖ "?ver=CBV2.0"
//! ```
//!
//! It is neither a signature nor a commitment. Anyone with the event can compute it, and the excluded fields
//! (`recordTime`, `eventID`, `errorDeclaration`) can change without affecting it. The ledger commits to the event's
//! bytes instead.

use crate::{event::Event, pre_hash};
use sha2::{Digest, Sha256};

/// Returns the event hash as a URI.
pub fn event_hash(event: &Event<'_>) -> String {
    uri(&pre_hash_string(event))
}

/// Returns the hash that earlier versions of MedProof computed for the event, or `None` if the event has no very large
/// integers. Those versions replaced the last digits of integers longer than 15 digits with zeros.
pub fn earlier_event_hash(event: &Event<'_>) -> Option<String> {
    pre_hash::write_rounded(event).map(|text| uri(&text))
}

/// Returns all hashes that earlier versions of MedProof may have computed for the event instead of [`event_hash`].
/// They differ for very large integers, for extensions whose names end in `List`, and for ignored fields.
pub fn earlier_event_hashes(event: &Event<'_>) -> Vec<String> {
    pre_hash::write_earlier(event).iter().map(|text| uri(text)).collect()
}

fn uri(pre_hash_string: &str) -> String {
    let mut uri = String::with_capacity(START.len() + 64 + END.len());
    uri.push_str(START);
    for byte in Sha256::digest(pre_hash_string.as_bytes()) {
        for digit in [byte >> 4, byte & 15] {
            uri.push(char::from_digit(digit.into(), 16).unwrap_or('0'));
        }
    }
    uri.push_str(END);
    uri
}

/// Returns the string that is hashed to produce the event hash.
pub fn pre_hash_string(event: &Event<'_>) -> String {
    pre_hash::write(event)
}

/// Returns the event's own ID, or its hash if it has none.
pub fn event_id(event: &Event<'_>) -> String {
    event.event_id.as_ref().map_or_else(|| event_hash(event), |id| id.as_ref().into())
}

const START: &str = "ni:///sha-256;";
const END: &str = "?ver=CBV2.0";
