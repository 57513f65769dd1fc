//! State proofs and QR proofs split into parts that tests can modify.

use medproof_core::{
    certificate::SignerSet,
    encoding::{Reader, WireFormat},
    proof::LookupKey,
    state::{NodeHash, Path, StateProof, TerminalNodeContents, ValueHash},
};

/// A terminal node of a state proof: the node at which a proved path ends.
#[derive(Clone, Debug)]
pub(crate) struct TerminalNode {
    pub(crate) path: Path,
    pub(crate) depth: u8,
    pub(crate) content: TerminalNodeContent,
}

/// The content of a terminal node: nothing, a leaf's value, or only the hash of a leaf's value.
#[derive(Clone, Debug)]
pub(crate) enum TerminalNodeContent {
    Nothing,
    Leaf(Vec<u8>),
    Other([u8; 32]),
}

/// A state proof split into its parts.
#[derive(Clone, Debug)]
pub(crate) struct StateProofParts {
    pub(crate) ends: Vec<TerminalNode>,
    pub(crate) bits: Vec<bool>,
    pub(crate) siblings: Vec<[u8; 32]>,
}

impl StateProofParts {
    pub(crate) fn from_proof(proof: &StateProof) -> Self {
        let end = |end: medproof_core::state::ProofTerminalNode<'_>| TerminalNode {
            path: end.path,
            depth: end.depth_bits,
            content: match end.terminal {
                TerminalNodeContents::Nothing => TerminalNodeContent::Nothing,
                TerminalNodeContents::Leaf(value) => TerminalNodeContent::Leaf(value.to_vec()),
                TerminalNodeContents::Other(hash) => TerminalNodeContent::Other(*hash.as_bytes()),
                _ => unreachable!("no subtree in a state proof"),
            },
        };
        let ends: Vec<TerminalNode> = proof.ends().map(end).collect();
        let wire = proof.to_wire();
        let tail = &wire[put_ends(&ends).len()..];
        let mut nodes = usize::from(ends[0].depth);
        for pair in ends.windows(2) {
            nodes += usize::from(pair[1].depth) - (pair[0].path.shared_bits(&pair[1].path) + 1);
        }
        let levels = nodes - (ends.len() - 1);
        let (bitmap, hashes) = tail.split_at(levels.div_ceil(8));
        let bits = (0..levels).map(|level| bitmap[level / 8] >> (7 - level % 8) & 1 == 1).collect();
        Self { ends, bits, siblings: hashes.as_chunks().0.to_vec() }
    }

    pub(crate) fn to_proof(&self) -> StateProof {
        let mut bytes = put_ends(&self.ends);
        bytes.extend(self.bits.chunks(8).map(|bits| {
            let byte = bits.iter().fold(0_u8, |byte, bit| byte << 1 | u8::from(*bit));
            byte << (8 - bits.len())
        }));
        self.siblings.iter().for_each(|hash| bytes.extend_from_slice(hash));
        StateProof::from_wire(&bytes).expect("a well-formed proof")
    }

    /// Makes the leaf at the last terminal node look absent. Replaces that node with an empty node one level deeper,
    /// and makes the leaf its sibling.
    pub(crate) fn forge_last(&mut self) {
        let end = self.ends.last_mut().expect("an end");
        let TerminalNodeContent::Leaf(value) = &end.content else { panic!("the last end is no leaf") };
        let leaf = NodeHash::leaf(&end.path, &ValueHash::of(value));
        *end = TerminalNode { path: end.path, depth: end.depth + 1, content: TerminalNodeContent::Nothing };
        self.bits.push(true);
        self.siblings.push(*leaf.as_bytes());
    }

    /// Returns the terminal node at `path`.
    pub(crate) fn end_mut(&mut self, path: &Path) -> Option<&mut TerminalNode> {
        self.ends.iter_mut().find(|end| end.path == *path)
    }
}

fn put_ends(ends: &[TerminalNode]) -> Vec<u8> {
    let mut out = (ends.len() as u16).to_be_bytes().to_vec();
    for TerminalNode { path, depth, content } in ends {
        out.extend_from_slice(&[content.kind(), *depth]);
        match content {
            TerminalNodeContent::Nothing => {
                let mut prefix = path.as_bytes()[..usize::from(depth.div_ceil(8))].to_vec();
                if let (Some(last), 1..) = (prefix.last_mut(), depth % 8) {
                    *last &= 0xff << (8 - depth % 8);
                }
                out.extend_from_slice(&prefix);
            }
            TerminalNodeContent::Leaf(value) => {
                out.extend_from_slice(path.as_bytes());
                out.extend_from_slice(&(value.len() as u16).to_be_bytes());
                out.extend_from_slice(value);
            }
            TerminalNodeContent::Other(hash) => {
                out.extend_from_slice(path.as_bytes());
                out.extend_from_slice(hash);
            }
        }
    }
    out
}

impl TerminalNodeContent {
    const fn kind(&self) -> u8 {
        match self {
            Self::Nothing => 0,
            Self::Leaf(_) => 1,
            Self::Other(_) => 2,
        }
    }
}

/// An encoded QR proof split into three parts: the bytes before its leaf values, the values, and the bytes after them.
#[derive(Clone, Debug)]
pub(crate) struct QrParts {
    pub(crate) before: Vec<u8>,
    /// The leaf values, in the order in which the verifier looks them up. An empty value means that the leaf is absent.
    pub(crate) answers: Vec<Vec<u8>>,
    pub(crate) compact: Vec<u8>,
}

impl QrParts {
    pub(crate) fn from_bytes(bytes: &[u8]) -> Self {
        let mut reader = Reader::new(&bytes[7..]);
        for _ in 0..reader.u8().unwrap() {
            LookupKey::get(&mut reader).unwrap();
        }
        reader.take(8 + 8 + 32 + 8 + 32 + 4).unwrap();
        if reader.flag().unwrap() {
            reader.take(32).unwrap();
        }
        reader.u32().unwrap();
        SignerSet::get(&mut reader).unwrap();
        let before = bytes[..bytes.len() - reader.rest().len()].to_vec();
        let count = reader.u8().unwrap();
        let answers = (0..count).map(|_| reader.bytes16(0..=1024).unwrap().to_vec()).collect();
        Self { before, answers, compact: reader.rest().to_vec() }
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut out = self.before.clone();
        out.push(self.answers.len() as u8);
        for answer in &self.answers {
            out.extend_from_slice(&(answer.len() as u16).to_be_bytes());
            out.extend_from_slice(answer);
        }
        out.extend_from_slice(&self.compact);
        out
    }
}
