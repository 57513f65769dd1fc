//! The leaf of the records family.

use crate::{
    encoding::{DecodeError, Field, Reader, Wire},
    hash::Digest,
};
use alloc::vec::Vec;

/// A patient record: commitment 32 ‖ issuer commitment 32. It identifies neither the pack nor the patient.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Record {
    /// The commitment to the record's fields.
    pub commitment: Digest,
    /// The commitment to the member that wrote the record, computed like a holder commitment.
    pub issuer: Digest,
}

impl Wire for Record {
    fn put(&self, out: &mut Vec<u8>) {
        self.commitment.put(out);
        self.issuer.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl Field for Record {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { commitment: Digest::read(reader), issuer: Digest::read(reader) }
    }
}
