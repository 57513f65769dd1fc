//! The storage limits that leaves and product information share.

use crate::encoding::{DecodeError, Reader};
use alloc::vec::Vec;

/// A product's storage temperature limits. Encoded as minimum i16 ‖ maximum i16 ‖ minutes u16.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct StorageLimits {
    /// Lowest temperature, in 0.1 °C.
    pub min_decicelsius: i16,
    /// Highest temperature, in 0.1 °C.
    pub max_decicelsius: i16,
    /// Total minutes the item may spend outside these limits.
    pub cumulative_minutes: u16,
}

/// Appends a presence flag, followed by the limits if there are any.
pub(crate) fn put_limits(limits: Option<StorageLimits>, out: &mut Vec<u8>) {
    out.push(u8::from(limits.is_some()));
    if let Some(limits) = limits {
        out.extend_from_slice(&limits.min_decicelsius.to_be_bytes());
        out.extend_from_slice(&limits.max_decicelsius.to_be_bytes());
        out.extend_from_slice(&limits.cumulative_minutes.to_be_bytes());
    }
}

/// Reads optional limits, preceded by a presence flag. Rejects a minimum above the maximum.
#[inline(never)]
pub(crate) fn get_limits(reader: &mut Reader<'_>) -> Option<StorageLimits> {
    if !reader.bit() {
        return None;
    }
    let limits = StorageLimits {
        min_decicelsius: reader.number(2) as i16,
        max_decicelsius: reader.number(2) as i16,
        cumulative_minutes: reader.number(2) as u16,
    };
    reader.require(limits.min_decicelsius <= limits.max_decicelsius, DecodeError::Value);
    Some(limits)
}
