//! The block header: 227 bytes that commit to the full history and the current state.
//!
//! ```text
//! header = prelude(2) ‖ chain id 32 ‖ height u64 ‖ time u64 ‖ set hash 32 ‖ next set hash 32
//!        ‖ parent hash 32 ‖ log size u64 ‖ log root 32 ‖ state root 32 ‖ rules version u32
//! header hash = tagged("medproof header", header)
//! ```
//!
//! A header commits to the state *after* its block. All fields up to and including the two set hashes have the same
//! offsets in every version, so an old client can still check who signed a newer header.

use crate::{
    encoding::{
        DecodeError, DecodeField, FORMAT_VERSION, MessageType, PRELUDE_LEN_BYTES, Reader, SUITE, WireFormat, bytes32,
        put, put_bytes16, put_number,
    },
    hash::{Digest, DomainTag, tagged},
    log::{LogHash, TreeSize},
    state::NodeHash,
};
use alloc::{sync::Arc, vec::Vec};

/// A block's sequence number in the chain. The genesis block has height 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct Height(pub u64);

/// Milliseconds since 1970-01-01 UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct UnixMillis(pub u64);

/// The fields of a header in this format version.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a header of version 0 has these fields")]
pub struct HeaderFields {
    /// The chain ID.
    pub chain_id: Digest,
    /// The block's height.
    pub height: Height,
    /// The block's time, from the proposer's clock. It increases with every block.
    pub time: UnixMillis,
    /// Hash of the validator set that signs this block.
    pub set_hash: Digest,
    /// Hash of the validator set that signs the next block.
    pub next_set_hash: Digest,
    /// Hash of the previous header.
    pub parent_hash: Digest,
    /// Number of entries in the event log.
    pub log_size: TreeSize,
    /// Root of the event log.
    pub log_root: LogHash,
    /// Root of the state tree.
    pub state_root: NodeHash,
    /// Version of the rules that executed this block.
    pub rules_version: u32,
}

impl HeaderFields {
    /// Encodes the header.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::with_capacity(HEADER_LEN_BYTES);
        crate::encoding::put_prelude(&mut out, MessageType::Header);
        self.chain_id.put(&mut out);
        put_number(&mut out, self.height.0, 8);
        put_number(&mut out, self.time.0, 8);
        self.set_hash.put(&mut out);
        self.next_set_hash.put(&mut out);
        self.parent_hash.put(&mut out);
        put_number(&mut out, self.log_size.0, 8);
        put(&mut out, self.log_root.as_bytes());
        put(&mut out, self.state_root.as_bytes());
        put_number(&mut out, u64::from(self.rules_version), 4);
        out
    }
}

/// A decoded header: the raw bytes, the fields common to all versions, and the rest if the version is known.
#[derive(Clone, Debug, Eq)]
pub struct Header(Arc<HeaderInner>);

/// The contents of a header. They are kept on the heap because moving a 200-byte value generates extra code at each
/// use.
#[derive(Clone, Debug, PartialEq, Eq)]
struct HeaderInner {
    raw: Vec<u8>,
    fixed: CommonHeaderFields,
    rest: Option<(TreeSize, LogHash, NodeHash)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct CommonHeaderFields {
    chain_id: Digest,
    height: Height,
    time: UnixMillis,
    set_hash: Digest,
    next_set_hash: Digest,
}

impl Header {
    /// Decodes a header. For an unknown version or suite, only the fixed fields are decoded.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() > HEADER_MAX_BYTES {
            return Err(DecodeError::Bounds);
        }
        let mut reader = Reader::new(bytes);
        let header = Self::parse(bytes, &mut reader);
        reader.check(header)
    }

    /// Returns the raw bytes that the certificate covers.
    pub fn raw(&self) -> &[u8] {
        &self.0.raw
    }

    /// Returns the header hash.
    pub fn hash(&self) -> Digest {
        tagged(DomainTag::Header, &[&self.0.raw])
    }

    /// Returns the chain ID.
    pub fn chain_id(&self) -> &Digest {
        &self.0.fixed.chain_id
    }

    /// Returns the block's height.
    pub fn height(&self) -> Height {
        self.0.fixed.height
    }

    /// Returns the block's time.
    pub fn time(&self) -> UnixMillis {
        self.0.fixed.time
    }

    /// Returns the hash of the set that signs this block.
    pub fn set_hash(&self) -> &Digest {
        &self.0.fixed.set_hash
    }

    /// Returns the hash of the set that signs the next block.
    pub fn next_set_hash(&self) -> &Digest {
        &self.0.fixed.next_set_hash
    }

    /// Returns the size and root of the event log, or `None` for a newer header version.
    pub fn log(&self) -> Option<(TreeSize, LogHash)> {
        self.0.rest.map(|(size, root, _)| (size, root))
    }

    /// Returns the root of the state tree, or `None` for a newer header version.
    pub fn state_root(&self) -> Option<NodeHash> {
        self.0.rest.map(|(_, _, root)| root)
    }

    /// Returns all fields, or `None` for a newer header version.
    pub fn fields(&self) -> Option<HeaderFields> {
        let (log_size, log_root, state_root) = self.0.rest?;
        let mut tail = Reader::new(self.0.raw.get(PARENT_OFFSET..)?);
        let parent_hash = Digest::get(&mut tail).ok()?;
        let rules_version = u32::from_be_bytes(*self.0.raw.last_chunk()?);
        let CommonHeaderFields { chain_id, height, time, set_hash, next_set_hash } = self.0.fixed.clone();
        Some(HeaderFields {
            chain_id,
            height,
            time,
            set_hash,
            next_set_hash,
            parent_hash,
            log_size,
            log_root,
            state_root,
            rules_version,
        })
    }
}

impl Header {
    /// Parses a header from `reader`, which must be reading `raw`.
    fn parse(raw: &[u8], reader: &mut Reader<'_>) -> Self {
        reader.magic();
        reader.expect(MessageType::Header as u8, DecodeError::Type);
        let understood = reader.number(2) == u64::from(u16::from_be_bytes([FORMAT_VERSION, SUITE]));
        let fixed = CommonHeaderFields {
            chain_id: Digest::read(reader),
            height: Height(reader.number(8)),
            time: UnixMillis(reader.number(8)),
            set_hash: Digest::read(reader),
            next_set_hash: Digest::read(reader),
        };
        let rest = understood.then(|| read_rest(reader));
        Self(Arc::new(HeaderInner { raw: raw.to_vec(), fixed, rest }))
    }
}

/// Compares the raw bytes, which determine all other fields.
impl PartialEq for Header {
    fn eq(&self, other: &Self) -> bool {
        self.0.raw == other.0.raw
    }
}

impl From<&HeaderFields> for Header {
    fn from(fields: &HeaderFields) -> Self {
        Self(Arc::new(HeaderInner {
            raw: fields.to_bytes(),
            fixed: CommonHeaderFields {
                chain_id: fields.chain_id,
                height: fields.height,
                time: fields.time,
                set_hash: fields.set_hash,
                next_set_hash: fields.next_set_hash,
            },
            rest: Some((fields.log_size, fields.log_root, fields.state_root)),
        }))
    }
}

impl WireFormat for Header {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes16(out, &self.0.raw);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Header {
    fn read(reader: &mut Reader<'_>) -> Self {
        let raw = reader.vector(2, 0, HEADER_MAX_BYTES);
        let mut inner = Reader::new(raw);
        let header = Self::parse(raw, &mut inner);
        if let Err(error) = inner.check(()) {
            reader.fail(error);
        }
        header
    }
}

fn read_rest(reader: &mut Reader<'_>) -> (TreeSize, LogHash, NodeHash) {
    bytes32(reader);
    let rest = (TreeSize(reader.number(8)), LogHash::read(reader), NodeHash::from_bytes(bytes32(reader)));
    reader.number(4);
    reader.require(reader.rest().is_empty(), DecodeError::Trailing);
    rest
}

const PARENT_OFFSET: usize = PRELUDE_LEN_BYTES + 32 + 8 + 8 + 32 + 32;

/// Length of a header of this version, in bytes.
pub const HEADER_LEN_BYTES: usize = PARENT_OFFSET + 32 + 8 + 32 + 32 + 4;

/// Maximum header size in any version, in bytes.
pub const HEADER_MAX_BYTES: usize = 1024;

#[cfg(test)]
#[expect(clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use crate::sample::{fields, set};
    use std::vec;

    #[test]
    fn round_trips() {
        let fields = fields(&set(&[1]));
        let bytes = fields.to_bytes();
        assert_eq!(bytes.len(), HEADER_LEN_BYTES);
        let header = Header::from_bytes(&bytes);
        assert_eq!(header, Ok(Header::from(&fields)));
        let header = Header::from(&fields);
        assert_eq!(header.raw(), bytes);
        assert_eq!(header.fields().as_ref(), Some(&fields));
        assert_eq!((header.chain_id(), header.height(), header.time()), (&fields.chain_id, fields.height, fields.time));
        assert_eq!((header.set_hash(), header.next_set_hash()), (&fields.set_hash, &fields.next_set_hash));
        assert_eq!(header.log(), Some((fields.log_size, fields.log_root)));
        assert_eq!(header.state_root(), Some(fields.state_root));
        assert_eq!(header.hash(), tagged(DomainTag::Header, &[&bytes]));
    }

    #[test]
    fn decodes_fixed_fields_of_newer_versions() {
        let fields = fields(&set(&[1]));
        for offset in [5, 6] {
            let mut bytes = fields.to_bytes();
            bytes[offset] ^= 2;
            // In a newer header version, any amount of data may follow the two validator set hashes.
            for len in [PARENT_OFFSET, PARENT_OFFSET + 1, HEADER_MAX_BYTES] {
                bytes.resize(len, 0xaa);
                let header = Header::from_bytes(&bytes);
                let seen = header.as_ref().map(|header| {
                    (header.chain_id(), header.height(), header.time(), header.set_hash(), header.next_set_hash())
                });
                assert_eq!(
                    seen,
                    Ok((&fields.chain_id, fields.height, fields.time, &fields.set_hash, &fields.next_set_hash))
                );
                let rest = header.as_ref().map(|header| (header.fields(), header.log(), header.state_root()));
                assert_eq!(rest, Ok((None, None, None)));
                let wire = header.map(|header| header.to_wire());
                assert_eq!(wire.as_deref().map(Header::from_wire), Ok(Header::from_bytes(&bytes)));
            }
            bytes.truncate(PARENT_OFFSET - 1);
            assert_eq!(Header::from_bytes(&bytes), Err(DecodeError::Truncated));
        }
    }

    #[test]
    fn a_header_of_this_version_has_one_length() {
        let bytes = fields(&set(&[1])).to_bytes();
        assert_eq!(Header::from_bytes(&bytes[..HEADER_LEN_BYTES - 1]), Err(DecodeError::Truncated));
        assert_eq!(Header::from_bytes(&[&bytes[..], &[0]].concat()), Err(DecodeError::Trailing));
        assert_eq!(Header::from_bytes(&vec![0; HEADER_MAX_BYTES + 1]), Err(DecodeError::Bounds));
        assert_eq!(Header::from_bytes(b"MPRX"), Err(DecodeError::Magic));
        assert_eq!(Header::from_bytes(b"MPRF\x03"), Err(DecodeError::Type));
        assert_eq!(Header::from_wire(&[4, 1]), Err(DecodeError::Bounds));
    }
}
