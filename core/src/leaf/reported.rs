//! The leaf of a lot for which a hospital or pharmacy has reported a recall.
//!
//! It replaces the lot's ordinary leaf, which every proof of the lot or of its packs contains. So a node cannot leave the
//! report out, and a client that does not know this leaf type never answers `ok`.

use super::Lot;
use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat};
use alloc::vec::Vec;

/// The leaf of a reported lot. It does not name the reporter. Encoded as the fields of [`Lot`] ‖ recorded flag u8 ‖
/// reason u8.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct ReportedLot {
    /// The fields of an ordinary lot.
    pub lot: Lot,
    /// Whether a hospital recorded the lot.
    pub is_recorded: bool,
    /// The cause of the recall, numbered as for a recall on the ledger. 0 if it is not stated.
    pub reason: u8,
}

impl WireFormat for ReportedLot {
    fn put(&self, out: &mut Vec<u8>) {
        self.lot.put(out);
        out.extend_from_slice(&[u8::from(self.is_recorded), self.reason]);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ReportedLot {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { lot: Lot::read(reader), is_recorded: reader.bit(), reason: reader.number(1) as u8 }
    }
}
