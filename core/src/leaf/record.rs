//! The state tree leaf for patient records.

use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    hash::Digest,
};
use alloc::vec::Vec;

/// The leaf of a patient record, which identifies neither the pack nor the patient. Encoded as commitment 32 ‖ issuer
/// commitment 32.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct PatientRecordLeaf {
    /// The commitment to the record's fields.
    pub commitment: Digest,
    /// A salted hash that commits to the member that wrote the record. It is computed like [`crate::custody::holder`].
    pub issuer: Digest,
}

impl WireFormat for PatientRecordLeaf {
    fn put(&self, out: &mut Vec<u8>) {
        self.commitment.put(out);
        self.issuer.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for PatientRecordLeaf {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { commitment: Digest::read(reader), issuer: Digest::read(reader) }
    }
}
