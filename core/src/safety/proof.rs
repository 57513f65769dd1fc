//! The message that carries slices of the safety list.
//!
//! ```text
//! safety proof = prelude(20) ‖ hand-overs ‖ header ‖ certificate ‖ state proof of the directory ‖ length u32 ‖ parts
//! ```

use crate::{
    certificate::Certificate,
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put, put_number},
    handover::{ValidatorSetChange, get_hand_overs, put_hand_overs},
    header::Header,
    state::StateProof,
};
use alloc::vec::Vec;

/// A decoded but unverified proof of the directory and of any slices.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "the message has these fields in format version 0")]
pub struct SafetyProof {
    /// The validator set changes that lead up to `header`.
    pub hand_overs: Vec<ValidatorSetChange>,
    /// The header that everything is proved against.
    pub header: Header,
    /// The quorum certificate over the header.
    pub certificate: Certificate,
    /// The proof of the directory, or of its absence.
    pub directory: StateProof,
    /// The encoded parts. They are only read once the header is trusted.
    pub parts: Vec<u8>,
}

impl SafetyProof {
    /// Maximum size of all parts, in bytes.
    pub const MAX_PARTS_BYTES: usize = 8 << 20;
}

impl WireFormat for SafetyProof {
    fn put(&self, out: &mut Vec<u8>) {
        put_hand_overs(&self.hand_overs, out);
        self.header.put(out);
        self.certificate.put(out);
        self.directory.put(out);
        put_number(out, self.parts.len() as u64, 4);
        put(out, &self.parts);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let proof = Self {
            hand_overs: get_hand_overs(reader),
            header: Header::read(reader),
            certificate: Certificate::read(reader),
            directory: StateProof::read(reader),
            parts: reader.vector(4, 0, Self::MAX_PARTS_BYTES).to_vec(),
        };
        reader.check(proof)
    }
}

impl Message for SafetyProof {
    const TYPE: MessageType = MessageType::SafetyProof;
}
