//! A node's answer about a product's leaflets.
//!
//! ```text
//! leaflet proof = prelude(17) ‖ proof (u32 length) ‖ list (u16 length) ‖ edition u8
//!               ‖ count u8 (≤ 8) ‖ count × document (u32 length)
//! ```

use super::{MAX_EDITION_ENTRIES, MAX_FILE_BYTES, MAX_LIST_BYTES};
use crate::{
    bundle::MAX_PROOF_BYTES,
    encoding::{DecodeError, Message, MessageType, Reader, WireFormat, put, put_bytes16, put_number},
};
use alloc::vec::Vec;

/// The texts of one edition with their proof, not verified yet. Each part is decoded only after its hash is checked.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new format version")]
pub struct LeafletProof {
    /// A proof of the key [`Leaflets`](crate::proof::LookupKey::Leaflets).
    pub proof: Vec<u8>,
    /// The encoded [`LeafletList`](super::LeafletList). It is empty if the product never had a leaflet.
    pub list: Vec<u8>,
    /// The index of the edition's first entry in the list, or 0 if there is no entry.
    pub edition: u8,
    /// The encoded documents of all the edition's entries, in the list's order.
    pub documents: Vec<Vec<u8>>,
}

impl WireFormat for LeafletProof {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes32(out, &self.proof);
        put_bytes16(out, &self.list);
        out.extend([self.edition, self.documents.len() as u8]);
        self.documents.iter().for_each(|document| put_bytes32(out, document));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let proof = reader.vector(4, 1, MAX_PROOF_BYTES).to_vec();
        let list = reader.vector(2, 0, MAX_LIST_BYTES).to_vec();
        let (edition, mut documents) = (reader.number(1) as u8, Vec::new());
        for _ in 0..reader.count(1, 0, MAX_EDITION_ENTRIES, 5) {
            documents.push(reader.vector(4, 1, MAX_FILE_BYTES).to_vec());
        }
        reader.check(Self { proof, list, edition, documents })
    }
}

impl Message for LeafletProof {
    const TYPE: MessageType = MessageType::LeafletProof;
}

fn put_bytes32(out: &mut Vec<u8>, bytes: &[u8]) {
    put_number(out, bytes.len() as u64, 4);
    put(out, bytes);
}
