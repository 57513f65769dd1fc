//! A proof: everything that a light client needs for its verdicts, in one byte string.
//!
//! ```text
//! proof = prelude(5) ‖ keys: count u16 (1..=10,000) ‖ count × key, strictly ascending by encoding
//!       ‖ hand-overs: count u16 (≤ 1,000) ‖ …
//!       ‖ header ‖ certificate ‖ state proof
//! key   = 1 ‖ product code | 2 ‖ product code ‖ lot | 3 ‖ product code ‖ serial | 4 ‖ SSCC u64
//!       | 5 ‖ record id 32 | 6 ‖ member u32 | 7 ‖ contract u32 ‖ key (u8 length, 1..=128 bytes of UTF-8)
//!       | 8 ‖ product code
//! ```
//!
//! The keys list the items that were requested. A verifier derives the keys from its own scans and checks that they
//! match. It then follows the references between leaves to determine which leaves the proof must contain
//! ([`crate::facts`]).

mod key;
mod qr;

#[doc(hidden)]
pub use crate::compat::in_proof::*;
pub use key::{ContractValueKey, LookupKey};
pub use qr::{Answer, QrProof};

use crate::{
    certificate::Certificate,
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put, put_count16},
    handover::{MAX_HAND_OVERS, ValidatorSetChange, get_hand_overs, put_hand_overs},
    header::Header,
    state::StateProof,
};
use alloc::vec::Vec;

/// Maximum number of keys in one proof.
pub const MAX_KEYS: usize = 10_000;

/// A decoded full proof that has not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    keys: EncodedKeys,
    hand_overs: Vec<ValidatorSetChange>,
    header: Header,
    certificate: Certificate,
    state: StateProof,
}

impl Proof {
    /// Creates a proof from its parts. `keys` must be strictly ascending.
    pub fn new(
        keys: Vec<LookupKey>,
        hand_overs: Vec<ValidatorSetChange>,
        header: Header,
        certificate: Certificate,
        state: StateProof,
    ) -> Result<Self, DecodeError> {
        check_keys(&keys)?;
        if hand_overs.len() > MAX_HAND_OVERS {
            return Err(DecodeError::Bounds);
        }
        check_terminal_node_count(&state, keys.len())?;
        Ok(Self { keys: EncodedKeys::of(&keys), hand_overs, header, certificate, state })
    }

    /// Returns the requested keys in ascending order.
    pub fn keys(&self) -> Vec<LookupKey> {
        self.keys.to_vec()
    }

    /// Returns true if the proof has exactly these keys, given as strictly ascending encodings.
    pub(crate) fn has_keys(&self, keys: &[Vec<u8>]) -> bool {
        let mut rest = self.keys.bytes.as_slice();
        for key in keys {
            let Some(remaining) = rest.strip_prefix(key.as_slice()) else { return false };
            rest = remaining;
        }
        rest.is_empty()
    }

    /// Returns the validator set changes before the header.
    pub fn hand_overs(&self) -> &[ValidatorSetChange] {
        &self.hand_overs
    }

    /// Returns the header that the leaves are proved against.
    pub const fn header(&self) -> &Header {
        &self.header
    }

    /// Returns the header's quorum certificate.
    pub const fn certificate(&self) -> &Certificate {
        &self.certificate
    }

    /// Returns the leaves and their multiproof.
    pub const fn state(&self) -> &StateProof {
        &self.state
    }
}

impl WireFormat for Proof {
    fn put(&self, out: &mut Vec<u8>) {
        self.keys.put(out);
        put_hand_overs(&self.hand_overs, out);
        self.header.put(out);
        self.certificate.put(out);
        self.state.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let keys = EncodedKeys::read(reader);
        let hand_overs = get_hand_overs(reader);
        let header = Header::read(reader);
        let certificate = Certificate::read(reader);
        let state = StateProof::read(reader);
        reader.check(())?;
        check_terminal_node_count(&state, keys.count)?;
        Ok(Self { keys, hand_overs, header, certificate, state })
    }
}

impl Message for Proof {
    const TYPE: MessageType = MessageType::Proof;
}

/// Maximum number of leaves a key can require. This bounds the hashing a malicious proof can cause.
const MAX_TERMINAL_NODES_PER_KEY: usize = 16;

/// Keys in encoded form, so that they take no more memory than they do in the message.
#[derive(Clone, Debug, PartialEq, Eq)]
struct EncodedKeys {
    count: usize,
    bytes: Vec<u8>,
}

impl EncodedKeys {
    fn of<'k>(keys: impl IntoIterator<Item = &'k LookupKey>) -> Self {
        let (mut count, mut bytes) = (0, Vec::new());
        for key in keys {
            key.put(&mut bytes);
            count += 1;
        }
        Self { count, bytes }
    }

    fn to_vec(&self) -> Vec<LookupKey> {
        let mut reader = Reader::new(&self.bytes);
        (0..self.count).map_while(|_| LookupKey::get(&mut reader).ok()).collect()
    }

    fn put(&self, out: &mut Vec<u8>) {
        put_count16(out, self.count);
        put(out, &self.bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Self {
        let count = reader.count(2, 1, MAX_KEYS, LookupKey::SMALLEST_LEN_BYTES);
        let start = reader.rest();
        let (mut last, mut are_ascending) = (&[][..], true);
        for _ in 0..count {
            let rest = reader.rest();
            LookupKey::read(reader);
            let key = read_since(rest, reader);
            are_ascending &= last < key;
            last = key;
        }
        let bytes = read_since(start, reader).to_vec();
        reader.require(are_ascending, DecodeError::Order);
        Self { count, bytes }
    }
}

/// Returns the bytes that `reader` has consumed since `rest` was saved. `rest` is an earlier snapshot of the reader's
/// remaining input.
fn read_since<'a>(rest: &'a [u8], reader: &Reader<'a>) -> &'a [u8] {
    rest.get(..rest.len() - reader.rest().len()).unwrap_or_default()
}

fn check_terminal_node_count(state: &StateProof, key_count: usize) -> Result<(), DecodeError> {
    if state.end_count() <= key_count * MAX_TERMINAL_NODES_PER_KEY { Ok(()) } else { Err(DecodeError::Bounds) }
}

fn check_keys(keys: &[LookupKey]) -> Result<(), DecodeError> {
    if !(1..=MAX_KEYS).contains(&keys.len()) {
        return Err(DecodeError::Bounds);
    }
    if keys.is_sorted_by(|a, b| a < b) { Ok(()) } else { Err(DecodeError::Order) }
}
