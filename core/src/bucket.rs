//! Buckets: all packs of a product under a path prefix. Requesting a bucket hides which pack was scanned.
//!
//! ```text
//! bucket = prelude(7) ‖ product code ‖ bits u8 (32..=64) ‖ prefix ⌈bits/8⌉, padding bits zero
//!        ‖ hand-overs: count u16 (≤ 1,000) ‖ … ‖ header ‖ certificate ‖ bucket proof
//! ```
//!
//! The prefix starts with the 32 bits that all of the product's pack paths share. The proof contains the product's
//! leaf, every leaf under the prefix (at most 1,024) and the leaves they depend on ([`crate::facts`]). Buckets are only
//! allowed for products whose serials have enough random bits. Otherwise a bucket would leak valid serials.

use crate::{
    certificate::Certificate,
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat},
    handover::{ValidatorSetChange, get_hand_overs, put_hand_overs},
    header::Header,
    identity::ProductCode,
    state::{BucketProof, Prefix},
};
use alloc::vec::Vec;

/// Minimum prefix length in bits. It covers the family, owner and kind fields of a path.
pub const MIN_BITS: u8 = 32;

/// Maximum prefix length in bits.
pub const MAX_BITS: u8 = 64;

/// A decoded but unverified proof of all packs of one product whose paths share a prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a bucket has these fields in format version 0")]
pub struct Bucket {
    /// The canonical product code.
    pub product: ProductCode,
    /// The path prefix shared by all packs in the bucket.
    pub prefix: Prefix,
    /// The validator set changes that lead up to `header`.
    pub hand_overs: Vec<ValidatorSetChange>,
    /// The header that the leaves are proved against.
    pub header: Header,
    /// The quorum certificate over the header.
    pub certificate: Certificate,
    /// Proof of every leaf under the prefix and of the leaves they depend on.
    pub state: BucketProof,
}

impl WireFormat for Bucket {
    fn put(&self, out: &mut Vec<u8>) {
        self.product.put(out);
        self.prefix.put(out);
        put_hand_overs(&self.hand_overs, out);
        self.header.put(out);
        self.certificate.put(out);
        self.state.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let bucket = Self {
            product: ProductCode::read(reader),
            prefix: read_prefix(reader),
            hand_overs: get_hand_overs(reader),
            header: Header::read(reader),
            certificate: Certificate::read(reader),
            state: BucketProof::read(reader),
        };
        reader.check(bucket)
    }
}

impl Message for Bucket {
    const TYPE: MessageType = MessageType::Bucket;
}

fn read_prefix(reader: &mut Reader<'_>) -> Prefix {
    let bits = reader.rest().first().copied().unwrap_or(MIN_BITS);
    reader.require((MIN_BITS..=MAX_BITS).contains(&bits), DecodeError::Bounds);
    Prefix::read(reader)
}
