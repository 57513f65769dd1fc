//! Persistent state of the light client.
//!
//! ```text
//! memory = prelude(13) ‖ anchor (u16 length) ‖ newest header ‖ ranges ‖ log size u64 ‖ log root 32
//!        ‖ certified: count u16 (≤ 16) ‖ count × (header ‖ certificate)
//!        ‖ seen: count u16 (≤ 1,024) ‖ count × (path 32 ‖ height u64)
//!        ‖ 128 ‖ lineage, if a recovery key is pinned
//!        ‖ fork: 0 | 1 ‖ height u64 | 2 ‖ fork
//! ```
//!
//! This state is trusted without verification, so store it where only the application can write. Save it *before*
//! showing a result, so that a restart cannot roll back to older trusted state.

use super::{
    Client,
    cache::{CertifiedHeaders, MAX_CERTIFIED, MAX_SEEN, ProvedHeightCache},
    ranges::ValidatorSetRanges,
    recovery::Lineage,
};
use crate::{
    anchor::Anchor,
    certificate::Certificate,
    encoding::{
        DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, add_distinct, put, put_bytes16,
        put_count16, put_number,
    },
    fork::ForkEvidence,
    header::{Header, Height},
    log::{LogHash, TreeSize},
    state::Path,
};
use alloc::vec::Vec;

impl Client {
    /// Restores the saved state if it belongs to `anchor`. Otherwise starts from the anchor, and keeps only the pinned
    /// recovery key, if the state knows the anchor's validators.
    pub fn resume(anchor: Anchor, memory: &[u8]) -> Result<Self, DecodeError> {
        Ok(Self::from_bytes(memory)?.under(anchor))
    }

    /// Returns this client if it belongs to `anchor`, or else a new one.
    pub(crate) fn under(self, anchor: Anchor) -> Self {
        if self.anchor == anchor { self } else { Self { lineage: self.lineage_under(&anchor), ..Self::new(anchor) } }
    }
}

impl WireFormat for Client {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes16(out, &self.anchor.to_bytes());
        self.newest.put(out);
        self.ranges.put(out);
        put_number(out, self.history.0.0, 8);
        put(out, self.history.1.as_bytes());
        put_count16(out, self.certified.iter().len());
        for (header, certificate) in self.certified.iter() {
            header.put(out);
            certificate.put(out);
        }
        put_count16(out, self.seen.iter().len());
        for (path, height) in self.seen.iter() {
            put(out, path.as_bytes());
            put_number(out, height.0, 8);
        }
        if let Some(lineage) = &self.lineage {
            put_number(out, LINEAGE_TAG, 1);
            lineage.put(out);
        }
        match (&self.fork, self.forked_at) {
            (Some(fork), _) => {
                put_number(out, 2, 1);
                fork.put(out);
            }
            (None, Some(height)) => {
                put_number(out, 1, 1);
                put_number(out, height.0, 8);
            }
            (None, None) => put_number(out, 0, 1),
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let anchor = reader.vector(2, 0, usize::from(u16::MAX));
        reader.check(())?;
        let anchor = Anchor::from_bytes(anchor)?;
        let newest = Header::read(reader);
        let ranges = ValidatorSetRanges::read(reader);
        let is_same_chain = newest.chain_id() == anchor.chain_id();
        reader.require(is_same_chain && ranges.is_newest(newest.next_set_hash()), DecodeError::Value);
        let history = (TreeSize(reader.number(8)), LogHash::read(reader));
        let mut certified = CertifiedHeaders::default();
        for _ in 0..reader.count(2, 0, MAX_CERTIFIED, 2) {
            let (header, certificate) = (Header::read(reader), Certificate::read(reader));
            reader.require(!certified.contains(&header), DecodeError::Order);
            certified.remember(header, certificate);
        }
        let seen = read_seen(reader);
        let mut tag = reader.number(1);
        let mut lineage = None;
        if tag == LINEAGE_TAG {
            lineage = Some(Lineage::get(reader)?);
            tag = reader.number(1);
        }
        let (forked_at, fork) = match tag {
            0 => (None, None),
            1 => (Some(Height(reader.number(8))), None),
            kind => {
                reader.require(kind == 2, DecodeError::Value);
                let fork = ForkEvidence::get(reader)?;
                (Some(fork.height()), Some(fork))
            }
        };
        let client = Self { anchor, newest, ranges, history, certified, seen, forked_at, fork, lineage };
        reader.require(client.newest.height() >= client.start().0.height(), DecodeError::Value);
        reader.check(client)
    }
}

impl Message for Client {
    const TYPE: MessageType = MessageType::Memory;
}

fn read_seen(reader: &mut Reader<'_>) -> ProvedHeightCache {
    let count = reader.count(2, 0, MAX_SEEN, 40);
    let (mut entries, mut paths) = (Vec::with_capacity(count), Vec::new());
    for _ in 0..count {
        let path = Path::read(reader);
        add_distinct(&mut paths, path.to_wire());
        entries.push((path, Height(reader.number(8))));
    }
    reader.require(paths.len() == count, DecodeError::Order);
    ProvedHeightCache::from_entries(entries)
}

const LINEAGE_TAG: u64 = 128;
