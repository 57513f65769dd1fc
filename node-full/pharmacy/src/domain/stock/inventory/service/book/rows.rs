//! The keys and values of the stock book, and their encoding.

use crate::domain::{
    medicines::types::quantity::PackContents,
    stock::{counted::service::batch::signed, inventory::types::balance::StockFlows},
};
use medproof_basics::{
    db::{Codec, CodecError, Value},
    struct_codec,
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    identity::{Lot, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_rules::body::SiteId;

/// A place where stock is kept: a ward's site number, or 0 for the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Location(u64);

/// A batch at a location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StockKey {
    pub(crate) product: ProductCode,
    pub(crate) lot: Lot,
    pub(crate) location: Location,
    /// False for counted stock.
    pub(crate) is_serialised: bool,
}

/// A pack that the member has or had.
#[derive(Clone, Debug)]
pub(crate) struct BookedPack {
    pub(crate) lot: Lot,
    /// The pack's location, or its last one if it has left.
    pub(crate) location: Location,
    /// The column in which the pack left the stock. `None` while it is on hand.
    pub(crate) left_by: Option<Flow>,
    /// The log index of the last event that moved the pack or took doses from it.
    pub(crate) changed: u64,
    /// The base units in the pack, or those that it had when it left.
    pub(crate) units: u16,
    /// The base units of the last partial dispensing, which an undo puts back.
    pub(super) last_taken: u16,
}

/// Movements in packs and in base units.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Movements {
    pub(crate) packs: StockFlows,
    /// For packs with serials, the base units. For counted stock, the base units beyond those of `packs` full packs, so
    /// that a corrected pack size also corrects the past.
    pub(super) stored_units: StockFlows,
}

/// The format of [`Movements`] whose compact form is a bit mask u16 of the columns that are not zero, and those columns.
pub(super) struct SparseMovements;

/// A column of the stock balance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Flow {
    Received = 1,
    MovedIn,
    MovedOut,
    Dispensed,
    WrittenOff,
    Returned,
    Adjusted,
}

impl Location {
    pub(crate) const STORE: Self = Self(0);

    /// Returns the location of a ward, or the store for `None`.
    pub(crate) fn of(ward: Option<u64>) -> Self {
        Self(ward.unwrap_or(0))
    }

    /// Returns the location with a site number. The node's own site is the store.
    pub(crate) fn of_site(node: &Node, site: SiteId) -> Self {
        Self::of((site.0 != node.config().member.site).then_some(site.0))
    }

    /// Returns the ward's site number, or `None` for the store.
    pub(crate) fn ward(self) -> Option<u64> {
        (self != Self::STORE).then_some(self.0)
    }
}

impl BookedPack {
    pub(crate) const fn is_on_hand(&self) -> bool {
        self.left_by.is_none()
    }
}

impl Movements {
    /// Books a change of the stock on hand. `units` is stored as it is.
    pub(super) const fn book(&mut self, flow: Flow, packs: i64, units: i64) {
        self.packs.book(flow, packs);
        self.stored_units.book(flow, units);
    }

    pub(super) fn add(&mut self, other: Self) {
        self.packs.add(other.packs);
        self.stored_units.add(other.stored_units);
    }

    /// Returns the net change in packs and in stored units.
    pub(super) const fn net(&self) -> (i64, i64) {
        (self.packs.net(), self.stored_units.net())
    }

    /// Returns the movements in base units.
    pub(crate) fn units(mut self, key: &StockKey, contents: PackContents) -> StockFlows {
        for flow in Flow::ALL {
            *self.stored_units.column(flow) =
                key.units(contents, *self.packs.column(flow), *self.stored_units.column(flow));
        }
        self.stored_units
    }
}

impl StockKey {
    /// Converts a stored number of units into base units.
    pub(super) fn units(&self, contents: PackContents, packs: i64, stored: i64) -> i64 {
        if self.is_serialised { stored } else { packs.saturating_mul(signed(contents.size())).saturating_add(stored) }
    }
}

impl Flow {
    const ALL: [Self; 7] = [
        Self::Received,
        Self::MovedIn,
        Self::MovedOut,
        Self::Dispensed,
        Self::WrittenOff,
        Self::Returned,
        Self::Adjusted,
    ];
}

impl StockFlows {
    /// Books a `change` of the stock on hand in the column `flow`. Columns of outgoing stock count it as positive.
    pub(crate) const fn book(&mut self, flow: Flow, change: i64) {
        let is_incoming = matches!(flow, Flow::Received | Flow::MovedIn | Flow::Adjusted);
        *self.column(flow) += if is_incoming { change } else { -change };
    }

    /// Adds other movements to these.
    pub fn add(&mut self, mut other: Self) {
        Flow::ALL.into_iter().for_each(|flow| *self.column(flow) += *other.column(flow));
    }

    /// Returns the change of the stock on hand.
    pub(crate) const fn net(&self) -> i64 {
        self.received + self.moved_in + self.adjusted
            - (self.moved_out + self.dispensed + self.written_off + self.returned)
    }

    const fn column(&mut self, flow: Flow) -> &mut i64 {
        match flow {
            Flow::Received => &mut self.received,
            Flow::MovedIn => &mut self.moved_in,
            Flow::MovedOut => &mut self.moved_out,
            Flow::Dispensed => &mut self.dispensed,
            Flow::WrittenOff => &mut self.written_off,
            Flow::Returned => &mut self.returned,
            Flow::Adjusted => &mut self.adjusted,
        }
    }
}

impl Codec for StockFlows {
    fn encode(&self, out: &mut Vec<u8>) {
        let mut flows = *self;
        Flow::ALL.into_iter().for_each(|flow| out.extend_from_slice(&flows.column(flow).to_be_bytes()));
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        let mut flows = Self::default();
        for flow in Flow::ALL {
            *flows.column(flow) = i64::from_be_bytes(reader.array()?);
        }
        Ok(flows)
    }
}

impl Value for SparseMovements {
    type Item = Movements;

    fn to_row(item: &Movements) -> Result<Vec<u8>, CodecError> {
        Ok(item.encoded())
    }

    fn to_compact_row(item: &Movements) -> Result<Vec<u8>, CodecError> {
        let full = item.encoded();
        let mut mask = 0_u16;
        let mut columns = Vec::new();
        for (bit, column) in full.as_chunks::<8>().0.iter().enumerate().filter(|(_, it)| **it != [0; 8]) {
            mask |= 1 << bit;
            columns.extend(column);
        }
        Ok((mask, columns).encoded())
    }

    fn from_row(bytes: &[u8]) -> Result<Movements, CodecError> {
        let mut full = [0; 2 * Flow::ALL.len() * 8];
        if bytes.len() == full.len() {
            return Movements::decode_exact(bytes);
        }
        let mut reader = Reader::new(bytes);
        let mask = reader.u16()?;
        for (_, column) in full.as_chunks_mut::<8>().0.iter_mut().enumerate().filter(|(bit, _)| mask >> bit & 1 == 1) {
            *column = reader.array()?;
        }
        reader.finish()?;
        Movements::decode_exact(&full)
    }
}

impl Codec for BookedPack {
    fn encode(&self, out: &mut Vec<u8>) {
        self.lot.encode(out);
        self.location.encode(out);
        out.push(self.left_by.map_or(0, |flow| flow as u8));
        (self.changed, self.units, self.last_taken).encode(out);
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        let (lot, location) = (Lot::decode(reader)?, Location::decode(reader)?);
        let left_by = match reader.u8()? {
            0 => None,
            number => Some(Flow::ALL.into_iter().find(|flow| *flow as u8 == number).ok_or(DecodeError::Value)?),
        };
        Ok(Self { lot, location, left_by, changed: reader.u64()?, units: reader.u16()?, last_taken: reader.u16()? })
    }
}

struct_codec!(Location { 0 });
struct_codec!(Movements { packs, stored_units });
struct_codec!(StockKey { product, lot, location, is_serialised });
