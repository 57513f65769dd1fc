//! Segments, which store consecutive blocks as one object, and the local table that lists the archived segments.
//!
//! ```text
//! segment = for each block: header ‖ certificate ‖ body, each prefixed with its length u32
//! row     = first height u64 → last height u64
//! ```

use crate::{chain, index::decoded};
use medproof_basics::error::Result;
use medproof_consensus::Block;
use medproof_core::{
    certificate::Certificate,
    encoding::{Reader, WireFormat},
    header::{Header, Height},
};
use medproof_store::{RowRange, RowWrite, StoreView, field, put_field};
use std::ops::Bound;

/// The range of block heights in one segment, inclusive at both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SegmentRange {
    pub(super) first: u64,
    pub(super) last: u64,
}

impl SegmentRange {
    /// Returns the last known segment that starts at or before `height`.
    pub(super) fn up_to(view: &StoreView, height: u64) -> Result<Option<Self>> {
        let range = RowRange {
            from: Bound::Unbounded,
            to: Bound::Included(height.to_be_bytes().to_vec()),
            reverse: true,
            limit: 1,
        };
        let number = |bytes: &[u8]| decoded(TABLE, Reader::new(bytes).u64());
        view.rows(TABLE, &range)?
            .pop()
            .map(|(first, last)| Ok(Self { first: number(&first)?, last: number(&last)? }))
            .transpose()
    }

    pub(super) fn row(self) -> RowWrite {
        RowWrite { table: TABLE, key: self.first.to_be_bytes().to_vec(), value: Some(self.last.to_be_bytes().to_vec()) }
    }
}

/// Returns the height of the last block known to be archived.
pub(super) fn last_archived_height(view: &StoreView) -> Result<u64> {
    Ok(SegmentRange::up_to(view, u64::MAX)?.map_or(0, |span| span.last))
}

/// Returns the size of the log after the block at `height`.
pub(super) fn log_size(view: &StoreView, height: u64) -> Result<u64> {
    Ok(view.block_entries(Height(height))?.unwrap_or_default().end)
}

pub(super) fn name(first: u64) -> String {
    format!("blocks/{first:020}")
}

/// Encodes a segment that starts at block `first`, which `view` must have.
pub(super) fn write(view: &StoreView, first: u64) -> Result<(SegmentRange, Vec<u8>)> {
    let (mut bytes, mut next) = (Vec::new(), first);
    while bytes.len() < FULL_BYTES
        && let Some(decided) = chain::decided(view, Height(next))?
    {
        for part in [decided.block.header.raw(), &decided.certificate.to_wire(), &decided.block.body] {
            put_field(&mut bytes, part);
        }
        next += 1;
    }
    Ok((SegmentRange { first, last: next - 1 }, bytes))
}

/// Decodes a segment. Returns `None` unless `bytes` hold one or more consecutive blocks starting at `first`.
pub(super) fn read(bytes: &[u8], first: u64) -> Option<Vec<(Block, Certificate)>> {
    let (mut reader, mut blocks) = (Reader::new(bytes), Vec::new());
    while blocks.is_empty() || !reader.rest().is_empty() {
        let (mut next, height) = (|| field(&mut reader).ok(), Height(first + blocks.len() as u64));
        let header = Header::from_bytes(next()?).ok().filter(|header| header.height() == height)?;
        let certificate = Certificate::from_wire(next()?).ok()?;
        blocks.push((Block { header, body: next()?.to_vec().into() }, certificate));
    }
    Some(blocks)
}

pub(super) const TABLE: &str = "archive-blocks";

/// The size at which a segment is closed. It is small because fetching one old event downloads its whole segment.
const FULL_BYTES: usize = 1 << 20;
