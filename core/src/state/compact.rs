//! The compact state proof, for a reader that already knows the requested paths and their values.
//!
//! In a QR proof, paths and values are stored elsewhere or derived:
//!
//! ```text
//! compact = count u8 (1..=255) ‖ end… ‖ bitmap ‖ siblings
//! end     = depth u8 ‖ ( kind u8 ‖ fields, only where no asked path under the end is present )
//!             kind 0 nothing : no fields
//!             kind 2 other   : path 32 ‖ value hash 32
//! ```
//!
//! Each `end` is a terminal node of the proof ([`ProofTerminalNode`]). The requested paths are sorted and assigned to the terminal
//! nodes in order. A node's prefix is the first `depth` bits of the first unassigned path, and all paths under that
//! prefix belong to the node. If one of those paths has a leaf, the node is that leaf. Two such paths under one node
//! are rejected.

use super::{
    end::{ProofTerminalNode, TerminalNodeContents},
    node::ValueHash,
    path::Path,
    proof::StateProof,
};
use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat, bytes32, put, put_count16};
use alloc::vec::Vec;

/// A requested path and, if the leaf is present, its value.
type PathValue<'a> = (Path, Option<&'a [u8]>);

/// Decodes a compact proof for `keys`: the requested paths, each with its value if present.
///
/// The keys may be unsorted and may repeat. The values are not verified here; the caller must check the root of the
/// result.
pub fn expand(keys: &[(Path, Option<&[u8]>)], reader: &mut Reader<'_>) -> Result<StateProof, DecodeError> {
    let keys = sorted(keys);
    let mut rest = keys.as_slice();
    let count = reader.number(1) as usize;
    let mut bytes = Vec::new();
    put_count16(&mut bytes, count);
    for _ in 0..count {
        read_terminal_node(&mut rest, reader)?.put(&mut bytes);
    }
    reader.require(rest.is_empty(), DecodeError::Bounds);
    reader.check(())?;
    let ends_len_bytes = bytes.len();
    put(&mut bytes, reader.rest());
    let proof = StateProof::get(&mut Reader::new(&bytes))?;
    reader.next(proof.len_bytes().saturating_sub(ends_len_bytes));
    reader.check(proof)
}

/// Encodes `proof` in compact form, leaving out what the decoder already knows from `keys`. `keys` holds the requested
/// paths, each with its value if present.
///
/// Returns `None` if the proof is not for exactly these keys or has more than 255 terminal nodes.
pub fn compress(proof: &StateProof, keys: &[(Path, Option<&[u8]>)]) -> Option<Vec<u8>> {
    let mut out = Vec::new();
    out.push(u8::try_from(proof.end_count()).ok()?);
    for end in proof.ends() {
        out.push(end.depth_bits);
        match end.terminal {
            TerminalNodeContents::Leaf(_) => {}
            TerminalNodeContents::Nothing => out.push(0),
            TerminalNodeContents::Other(value) => {
                out.push(2);
                end.path.put(&mut out);
                out.extend_from_slice(value.as_bytes());
            }
            TerminalNodeContents::Subtree(_) => return None,
        }
    }
    out.extend_from_slice(proof.siblings_bytes());
    let mut reader = Reader::new(&out);
    let read_back = expand(keys, &mut reader).ok()?;
    (read_back == *proof && reader.finish().is_ok()).then_some(out)
}

/// Reads one terminal node and removes the keys under its prefix from `rest`.
fn read_terminal_node<'a>(
    rest: &mut &[PathValue<'a>],
    reader: &mut Reader<'_>,
) -> Result<ProofTerminalNode<'a>, DecodeError> {
    let depth_bits = reader.number(1) as u8;
    reader.check(())?;
    let (first, _) = *rest.first().ok_or(DecodeError::Bounds)?;
    let under = |path: &Path| first.shares_prefix(path, usize::from(depth_bits));
    let (assigned, later) = rest.split_at(rest.partition_point(|(path, _)| under(path)));
    *rest = later;
    let mut present = None;
    for (path, value) in assigned {
        if let Some(value) = value {
            reader.require(present.is_none(), DecodeError::Value);
            present = Some((*path, TerminalNodeContents::Leaf(value)));
        }
    }
    let (path, terminal) = match present {
        Some(leaf) => leaf,
        None => match reader.number(1) {
            0 => (first, TerminalNodeContents::Nothing),
            kind => {
                reader.require(kind == 2, DecodeError::Value);
                let path = Path::read(reader);
                let is_other = under(&path) && !assigned.iter().any(|(requested, _)| *requested == path);
                reader.require(is_other, DecodeError::Value);
                (path, TerminalNodeContents::Other(ValueHash::from_bytes(bytes32(reader))))
            }
        },
    };
    reader.check(ProofTerminalNode { path, depth_bits, terminal })
}

fn sorted<'a>(keys: &[PathValue<'a>]) -> Vec<PathValue<'a>> {
    let mut sorted: Vec<PathValue<'a>> = Vec::with_capacity(keys.len());
    for key in keys {
        let index = sorted.partition_point(|(path, _)| *path < key.0);
        if sorted.get(index).is_none_or(|(path, _)| *path != key.0) {
            sorted.insert(index, *key);
        }
    }
    sorted
}
