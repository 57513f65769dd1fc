//! Leaves of the chain family: parameters and internal state of the state machine.
//!
//! A block is invalid unless the validator set hash and rules version leaves match its header. Clients read only the
//! header.

use crate::encoding::{DecodeError, Field, Reader, Wire, bytes32, put_u48};
use alloc::vec::Vec;

/// The chain's parameters: heartbeat u32 ms ‖ undo days u8 ‖ trusting period u64 ms.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Parameters {
    /// Idle time after which an empty block is produced, in ms.
    pub heartbeat_ms: u32,
    /// Number of days within which a dispense may be undone.
    pub undo_days: u8,
    /// The light client trusting period, in ms.
    pub trusting_period_ms: u64,
}

/// The event numbers used in one lane of one key: highest u48 ‖ bitmap 32.
///
/// Bit *i* (least significant first within the last byte) corresponds to number highest − i.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Counter {
    /// The highest number used.
    pub highest: u64,
    /// Bitmap of the used numbers among the 256 up to `highest`.
    pub used: [u8; 32],
}

impl Wire for Parameters {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.heartbeat_ms.to_be_bytes());
        out.push(self.undo_days);
        out.extend_from_slice(&self.trusting_period_ms.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl Field for Parameters {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            heartbeat_ms: reader.number(4) as u32,
            undo_days: reader.number(1) as u8,
            trusting_period_ms: reader.number(8),
        }
    }
}

impl Wire for Counter {
    fn put(&self, out: &mut Vec<u8>) {
        put_u48(out, self.highest);
        out.extend_from_slice(&self.used);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl Field for Counter {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { highest: reader.number(6), used: bytes32(reader) }
    }
}
