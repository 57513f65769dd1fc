//! The compact proof that fits in one QR code. It omits everything the client knows or can derive.
//!
//! ```text
//! qr proof = prelude(6) ‖ keys: count u8 (1..=5) ‖ count × key
//!          ‖ height u64 ‖ time u64 ‖ parent hash 32 ‖ log size u64 ‖ log root 32 ‖ rules version u32
//!          ‖ flag u8 ‖ next set hash 32, if the flag is 1
//!          ‖ round u32 ‖ signers
//!          ‖ answers: count u8 (1..=64) ‖ count × (value, u16 length ≤ 1,024; 0 = absent)
//!          ‖ compact state proof to the end
//! ```
//!
//! Several fields of a full proof are omitted. The client already knows the chain ID and the validator set hash, and
//! also the next set hash if that is unchanged. It recomputes the state root, which the signatures cover. It also
//! derives the certificate's height and header hash, and the paths of present leaves.
//!
//! The `answers` are the leaf values, listed in the order in which the verifier derives their paths. The proof has no
//! validator set changes and only as many signatures as a quorum needs.
//!
//! [`QrProof::expand`] restores the full form, which is then verified like any other.

use super::{LookupKey, Proof};
use crate::{
    certificate::{Certificate, SignerSet},
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_bytes16},
    facts::{self, Found, LeafSource, ProofCoverageError, UncoveredPathError},
    hash::Digest,
    header::{Header, HeaderFields, Height, UnixMillis},
    leaf::{Leaf, LeafError, LeafPathBuilder},
    log::{LogHash, TreeSize},
    state::{self, NodeHash, Path, StateProof},
};
use alloc::vec::Vec;

/// The result of one state tree lookup: the leaf's value, or `None` if there is no leaf at the path.
pub type Answer = Option<Vec<u8>>;

/// A decoded QR proof that has not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QrProof {
    keys: Vec<LookupKey>,
    /// The header, with omitted fields set to zero.
    header: HeaderFields,
    /// Whether the next set hash is included.
    is_hand_over: bool,
    round: u32,
    signers: SignerSet,
    answers: Vec<Answer>,
    compact: Vec<u8>,
}

impl QrProof {
    /// Converts a full proof. It must have no hand-overs and at most five keys, all from one scan.
    pub fn from_proof(proof: &Proof) -> Option<Self> {
        let mut header = proof.header.fields()?;
        if !proof.hand_overs.is_empty() || proof.keys.count > MAX_KEYS {
            return None;
        }
        let keys = proof.keys();
        let mut recorded = RecordingSource { source: &proof.state, answers: Vec::new() };
        facts::derive(&LeafPathBuilder::new(&header.chain_id), &keys, &mut recorded).ok()?;
        let pairs: Vec<_> = recorded.answers.iter().map(|(path, value)| (*path, value.as_deref())).collect();
        let compact = state::compress(&proof.state, &pairs)?;
        let answers: Vec<Answer> = recorded.answers.into_iter().map(|(_, value)| value).collect();
        if !(1..=MAX_ANSWERS).contains(&answers.len()) {
            return None;
        }
        let is_hand_over = header.next_set_hash != header.set_hash;
        if !is_hand_over {
            header.next_set_hash = Digest::ZERO;
        }
        (header.chain_id, header.set_hash, header.state_root) = (Digest::ZERO, Digest::ZERO, NodeHash::EMPTY);
        Some(Self {
            keys,
            header,
            is_hand_over,
            round: proof.certificate.round(),
            signers: proof.certificate.signers().clone(),
            answers,
            compact,
        })
    }

    /// Returns the requested keys.
    pub fn keys(&self) -> &[LookupKey] {
        &self.keys
    }

    /// Returns the height of the header that the leaves are proved against.
    pub const fn height(&self) -> Height {
        self.header.height
    }

    /// Restores the full proof, given the client's `chain_id` and the `set_hash` active at this height.
    pub fn expand(self, chain_id: &Digest, set_hash: &Digest) -> Result<Proof, ProofCoverageError> {
        if self.is_hand_over && self.header.next_set_hash == *set_hash {
            return Err(ProofCoverageError::Malformed(DecodeError::Value));
        }
        let state =
            self.state(chain_id).map_err(|gap| if self.has_newer_leaf() { ProofCoverageError::Newer } else { gap })?;
        let mut header = self.header;
        (header.chain_id, header.set_hash) = (*chain_id, *set_hash);
        if !self.is_hand_over {
            header.next_set_hash = *set_hash;
        }
        header.state_root = state.root().map_err(ProofCoverageError::State)?;
        let header = Header::from(&header);
        let certificate = Certificate::new(header.height(), self.round, header.hash(), self.signers);
        Proof::new(self.keys, Vec::new(), header, certificate, state).map_err(ProofCoverageError::Malformed)
    }

    fn state(&self, chain_id: &Digest) -> Result<StateProof, ProofCoverageError> {
        let mut source = SequentialLeafSource { rest: self.answers.iter(), visited: Vec::new() };
        facts::derive(&LeafPathBuilder::new(chain_id), &self.keys, &mut source)?;
        if source.rest.next().is_some() {
            return Err(ProofCoverageError::Superfluous);
        }
        let mut reader = Reader::new(&self.compact);
        let state = state::expand(&source.visited, &mut reader).map_err(ProofCoverageError::Malformed)?;
        reader.finish().map_err(ProofCoverageError::Malformed)?;
        Ok(state)
    }

    /// Returns true if this client is too old to decode one of the leaves. A newer client might follow that leaf to
    /// paths that this one cannot derive.
    fn has_newer_leaf(&self) -> bool {
        self.answers.iter().flatten().any(|value| matches!(Leaf::from_value(value), Err(LeafError::Newer)))
    }
}

impl WireFormat for QrProof {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.keys.len() as u8);
        self.keys.iter().for_each(|key| key.put(out));
        let header = &self.header;
        out.extend_from_slice(&header.height.0.to_be_bytes());
        out.extend_from_slice(&header.time.0.to_be_bytes());
        header.parent_hash.put(out);
        out.extend_from_slice(&header.log_size.0.to_be_bytes());
        out.extend_from_slice(header.log_root.as_bytes());
        out.extend_from_slice(&header.rules_version.to_be_bytes());
        out.push(u8::from(self.is_hand_over));
        if self.is_hand_over {
            header.next_set_hash.put(out);
        }
        out.extend_from_slice(&self.round.to_be_bytes());
        self.signers.put(out);
        out.push(self.answers.len() as u8);
        for answer in &self.answers {
            put_bytes16(out, answer.as_deref().unwrap_or(&[]));
        }
        out.extend_from_slice(&self.compact);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let count = reader.count(1, 1, MAX_KEYS, LookupKey::SMALLEST_LEN_BYTES);
        let keys: Vec<LookupKey> = reader.fields(count);
        reader.require(keys.is_sorted_by(|a, b| a < b), DecodeError::Order);
        let mut header = HeaderFields {
            chain_id: Digest::ZERO,
            height: Height(reader.number(8)),
            time: UnixMillis(reader.number(8)),
            set_hash: Digest::ZERO,
            next_set_hash: Digest::ZERO,
            parent_hash: Digest::read(reader),
            log_size: TreeSize(reader.number(8)),
            log_root: LogHash::read(reader),
            state_root: NodeHash::EMPTY,
            rules_version: reader.number(4) as u32,
        };
        let is_hand_over = reader.bit();
        if is_hand_over {
            header.next_set_hash = Digest::read(reader);
        }
        let proof = Self {
            keys,
            header,
            is_hand_over,
            round: reader.number(4) as u32,
            signers: SignerSet::read(reader),
            answers: read_answers(reader),
            compact: reader.next(reader.rest().len()).to_vec(),
        };
        reader.check(proof)
    }
}

impl Message for QrProof {
    const TYPE: MessageType = MessageType::QrProof;
}

fn read_answers(reader: &mut Reader<'_>) -> Vec<Answer> {
    let count = reader.count(1, 1, MAX_ANSWERS, 0);
    let mut answers = Vec::new();
    for _ in 0..count {
        let value = reader.vector(2, 0, state::MAX_VALUE_BYTES);
        answers.push((!value.is_empty()).then(|| value.to_vec()));
    }
    answers
}

/// A leaf source that yields a QR proof's leaf values one by one, as their paths are looked up.
struct SequentialLeafSource<'a> {
    rest: core::slice::Iter<'a, Answer>,
    visited: Vec<(Path, Option<&'a [u8]>)>,
}

impl<'a> LeafSource<'a> for SequentialLeafSource<'a> {
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
        if let Some((_, value)) = self.visited.iter().find(|(recorded, _)| recorded == path) {
            return Ok(*value);
        }
        let value = self.rest.next().ok_or(UncoveredPathError)?.as_deref();
        self.visited.push((*path, value));
        Ok(value)
    }
}

/// A leaf source that records each derived path and its value.
struct RecordingSource<'a> {
    source: &'a state::StateProof,
    answers: Vec<(Path, Answer)>,
}

impl<'a> LeafSource<'a> for RecordingSource<'a> {
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
        let mut source = self.source;
        let found = source.find(path)?;
        if !self.answers.iter().any(|(recorded, _)| recorded == path) {
            self.answers.push((*path, found.map(<[u8]>::to_vec)));
        }
        Ok(found)
    }
}

const MAX_KEYS: usize = 5;
const MAX_ANSWERS: usize = 64;
