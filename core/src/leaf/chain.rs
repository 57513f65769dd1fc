//! Leaves that hold the chain's parameters and the state machine's internal state.
//!
//! The leaves for the validator set hash and the rules version must match the block's header, or the block is invalid.
//! Light clients read these values from the header only.

use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat, bytes32, put_u48};
use alloc::vec::Vec;

/// The chain's parameters. Encoded as heartbeat u32 ms ‖ undo days u8 ‖ trusting period u64 ms.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct ChainParameters {
    /// Idle time after which an empty block is produced, in ms.
    pub heartbeat_ms: u32,
    /// Number of days within which a dispense may be undone.
    pub undo_days: u8,
    /// The light client trusting period, in ms.
    pub trusting_period_ms: u64,
}

/// A replay protection window, which records the event sequence numbers that a key has already used in one lane. A lane
/// is an independent sequence of event numbers.
///
/// Encoded as highest u48 ‖ bitmap 32. Bit *i* of the bitmap, counted from the least significant bit of the last byte,
/// corresponds to sequence number `highest` − *i*.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct ReplayWindow {
    /// The highest sequence number used.
    pub highest: u64,
    /// Bitmap showing which of the 256 sequence numbers up to `highest` have been used.
    pub used: [u8; 32],
}

impl WireFormat for ChainParameters {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.heartbeat_ms.to_be_bytes());
        out.push(self.undo_days);
        out.extend_from_slice(&self.trusting_period_ms.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ChainParameters {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            heartbeat_ms: reader.number(4) as u32,
            undo_days: reader.number(1) as u8,
            trusting_period_ms: reader.number(8),
        }
    }
}

impl WireFormat for ReplayWindow {
    fn put(&self, out: &mut Vec<u8>) {
        put_u48(out, self.highest);
        out.extend_from_slice(&self.used);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ReplayWindow {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { highest: reader.number(6), used: bytes32(reader) }
    }
}
