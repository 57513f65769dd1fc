//! The hand-over from one validator set to the next.
//!
//! ```text
//! hand-over = header (u16 length ‖ bytes) ‖ certificate ‖ new set
//! ```
//!
//! The validator set changes only through a header that names the next set and is signed by a quorum of the old set. A
//! client catching up needs one hand-over per change and none of the headers in between.

#[doc(hidden)]
pub use crate::compat::in_handover::*;
use crate::{
    certificate::Certificate,
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    header::Header,
    validators::ValidatorSet,
};
use alloc::vec::Vec;

/// A change of the validator set, not yet verified against a trusted set.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a hand-over is these three things")]
pub struct ValidatorSetChange {
    /// The last header that the old validator set signs. It contains the hash of the new set.
    pub header: Header,
    /// The old set's certificate for that header.
    pub certificate: Certificate,
    /// The new validator set, which must match the header's next set hash.
    pub new_set: ValidatorSet,
}

/// Maximum number of hand-overs in one message.
pub const MAX_HAND_OVERS: usize = 1_000;

impl WireFormat for ValidatorSetChange {
    fn put(&self, out: &mut Vec<u8>) {
        self.header.put(out);
        self.certificate.put(out);
        self.new_set.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ValidatorSetChange {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            header: Header::read(reader),
            certificate: Certificate::read(reader),
            new_set: ValidatorSet::read(reader),
        }
    }
}

/// Reads a counted list of hand-overs.
#[inline(never)]
pub(crate) fn get_hand_overs(reader: &mut Reader<'_>) -> Vec<ValidatorSetChange> {
    let count = reader.count(2, 0, MAX_HAND_OVERS, SMALLEST_LEN_BYTES);
    reader.fields(count)
}

/// Appends a counted list of hand-overs.
pub(crate) fn put_hand_overs(hand_overs: &[ValidatorSetChange], out: &mut Vec<u8>) {
    crate::encoding::put_count16(out, hand_overs.len());
    for hand_over in hand_overs {
        hand_over.put(out);
    }
}

/// Minimum size of a hand-over: the fixed header fields, a certificate without signatures, and one validator.
const SMALLEST_LEN_BYTES: usize = 2 + 119 + 47 + 38;
