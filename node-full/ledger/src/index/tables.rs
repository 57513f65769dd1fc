//! The tables of the index, their keys and values.
//!
//! | table | key | value |
//! |---|---|---|
//! | item | path | [`ItemRow`] |
//! | salt | log index | the event's salt |
//! | step | path ‖ position in the custody chain u32 | [`CustodyStepRow`] |
//! | inside | unit path ‖ path of a direct child | empty |
//! | contents | unit path | contents at any depth: list of product ‖ lot ‖ count u32 |
//! | stock | product ‖ lot ‖ member u32 ‖ [`StockStatus`] | count u64 |
//! | product | product code | product information |
//! | lot | product code ‖ lot | empty |
//! | alias | canonical product code ‖ alias | empty |
//! | member | member u32 | member information |
//! | event | event id | log index |
//! | kind | kind u16 ‖ log index | member u32 |
//! | idempotency | member u32 ‖ request digest | log index of the first event with it |
//! | trade | trade id ‖ log index of the step, or of a movement that refers to it | empty |
//! | contract | see [`super::contracts`] | |
//! | leaflet | see [`super::leaflets`] | |

use medproof_core::{
    custody::{CustodyChainHead, CustodyStep},
    encoding::{DecodeError, Reader, WireFormat},
    event::LogEntry,
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::{ParentUnitId, State, StateCode},
    log::LeafIndex,
    state::Path,
};
use medproof_rules::ItemId;

pub(crate) const ITEM: &str = "item";
pub(crate) const SALT: &str = "salt";
pub(crate) const STEP: &str = "step";
pub(crate) const INSIDE: &str = "inside";
pub(crate) const CONTENTS: &str = "contents";
pub(crate) const STOCK: &str = "stock";
pub(crate) const PRODUCT: &str = "product";
pub(crate) const LOT: &str = "lot";
pub(crate) const ALIAS: &str = "alias";
pub(crate) const MEMBER: &str = "member";
pub(crate) const EVENT: &str = "event";
pub(crate) const KIND: &str = "kind";
pub(crate) const IDEMPOTENCY: &str = "idempotency";
pub(crate) const TRADE: &str = "trade";
pub(crate) const CONTRACT: &str = "contract";
pub(crate) const LEAFLET: &str = "leaflet";

/// The tables whose size grows with the number of packs. Consensus and proofs need none of them.
pub(crate) const ITEM_TABLES: [&str; 5] = [ITEM, STEP, INSIDE, CONTENTS, STOCK];

/// The tables that every node stores locally.
pub(crate) const EVENT_TABLES: [&str; 11] =
    [SALT, PRODUCT, LOT, ALIAS, MEMBER, EVENT, KIND, IDEMPOTENCY, TRADE, CONTRACT, LEAFLET];

/// A marker table, which has a row while the store lacks [`ITEM_TABLES`].
pub(crate) const WITHOUT_ITEMS: &str = "without-items";

/// The indexed data of a pack or unit that is not in its leaf.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ItemRow {
    /// The item's identifier.
    pub name: ItemId,
    /// A pack's lot.
    pub lot: Option<Lot>,
    /// The data needed to open (reveal) the holder commitment in the item's own leaf.
    pub held: Option<CommitmentOpening>,
    /// The data needed to open (reveal) the undo commitment, if the item's last change can be undone.
    pub undo: Option<CommitmentOpening>,
}

/// The data needed to open (reveal) a commitment: the member that it hides, and the event whose salt was used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommitmentOpening {
    /// The member.
    pub member: MemberId,
    /// The event's log index.
    pub index: LeafIndex,
}

/// One step of a custody chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CustodyStepRow {
    /// The log index of the step's event.
    pub(crate) index: LeafIndex,
    /// The path and custody state of the enclosing unit, if the event applied to that unit and not to the item
    /// directly.
    pub(crate) unit: Option<(Path, CustodyChainHead)>,
}

/// The status of packs in a member's stock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum StockStatus {
    /// Held by the member.
    Held = 0,
    /// In transit to the member.
    InTransit = 1,
    /// Dispensed by the member.
    Dispensed = 2,
    /// Out of circulation: sampled, exported, stolen or destroyed.
    Out = 3,
}

impl StockStatus {
    /// Maps an item's ledger state to its stock status. For an item on hold, `state_before_hold` is its state before the hold.
    pub(crate) fn of(state: StateCode, state_before_hold: Option<StateCode>) -> Self {
        let code = state_before_hold.unwrap_or(state).0;
        match code {
            code if code == StateCode::from(State::InTransit).0 => Self::InTransit,
            code if code == StateCode::from(State::Dispensed).0 => Self::Dispensed,
            code if OUT_OF_CIRCULATION.iter().any(|gone| StateCode::from(*gone).0 == code) => Self::Out,
            _ => Self::Held,
        }
    }

    /// Returns the status that is stored as `number`.
    pub(crate) const fn from_number(number: u8) -> Option<Self> {
        Some(match number {
            0 => Self::Held,
            1 => Self::InTransit,
            2 => Self::Dispensed,
            3 => Self::Out,
            _ => return None,
        })
    }

    /// Returns the name used in API responses.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::InTransit => "in-transit",
            Self::Dispensed => "dispensed",
            Self::Out => "out",
        }
    }
}

const OUT_OF_CIRCULATION: [State; 4] = [State::Sample, State::Exported, State::Stolen, State::Destroyed];

impl CustodyStepRow {
    pub(crate) fn new(index: LeafIndex, step: &CustodyStep) -> Self {
        let unit = match step {
            CustodyStep::Own(_) => None,
            CustodyStep::Unit(path, unit, _) => Some((*path, *unit)),
        };
        Self { index, unit }
    }

    /// Rebuilds the step from its log entry.
    pub(crate) const fn step(&self, entry: LogEntry) -> CustodyStep {
        match self.unit {
            None => CustodyStep::Own(entry),
            Some((path, unit)) => CustodyStep::Unit(path, unit, entry),
        }
    }
}

impl WireFormat for ItemRow {
    fn put(&self, out: &mut Vec<u8>) {
        match &self.name {
            ItemId::Pack(pack) => {
                out.push(0);
                pack.put(out);
            }
            ItemId::Unit(unit) => {
                out.push(1);
                unit.put(out);
            }
        }
        put_optional(self.lot.as_ref(), out);
        put_optional(self.held.as_ref(), out);
        put_optional(self.undo.as_ref(), out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let name =
            if reader.flag()? { ItemId::Unit(ParentUnitId::get(reader)?) } else { ItemId::Pack(PackId::get(reader)?) };
        Ok(Self { name, lot: get_optional(reader)?, held: get_optional(reader)?, undo: get_optional(reader)? })
    }
}

impl WireFormat for CommitmentOpening {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.member.0.to_be_bytes());
        out.extend_from_slice(&self.index.0.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { member: MemberId(reader.u32()?), index: LeafIndex(reader.u64()?) })
    }
}

impl WireFormat for CustodyStepRow {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.index.0.to_be_bytes());
        if let Some((path, unit)) = &self.unit {
            out.extend_from_slice(path.as_bytes());
            out.extend_from_slice(&unit.events.to_be_bytes());
            unit.hash.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let index = LeafIndex(reader.u64()?);
        if reader.rest().is_empty() {
            return Ok(Self { index, unit: None });
        }
        let path = Path::new(reader.array()?);
        let unit = CustodyChainHead { events: reader.u32()?, hash: Digest::get(reader)? };
        Ok(Self { index, unit: Some((path, unit)) })
    }
}

/// A number of packs of one lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LotPackCount {
    pub(crate) product: ProductCode,
    pub lot: Lot,
    pub(crate) count: u32,
}

impl WireFormat for LotPackCount {
    fn put(&self, out: &mut Vec<u8>) {
        self.product.put(out);
        self.lot.put(out);
        out.extend_from_slice(&self.count.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { product: ProductCode::get(reader)?, lot: Lot::get(reader)?, count: reader.u32()? })
    }
}

/// Builds the key of a lot's row, which is also the prefix of its stock rows.
pub(crate) fn lot_key(product: &ProductCode, lot: &Lot) -> Vec<u8> {
    let mut key = product.to_wire();
    lot.put(&mut key);
    key
}

/// Builds the key of a stock row.
pub(crate) fn stock_key(product: &ProductCode, lot: &Lot, member: MemberId, standing: StockStatus) -> Vec<u8> {
    let mut key = lot_key(product, lot);
    key.extend_from_slice(&member.0.to_be_bytes());
    key.push(standing as u8);
    key
}

/// Builds the key of a custody step.
pub(crate) fn step_key(path: &Path, position: u32) -> Vec<u8> {
    [&path.as_bytes()[..], &position.to_be_bytes()].concat()
}

/// Builds the idempotency table's key for a request digest.
pub(crate) fn request_key(member: MemberId, request_digest: &Digest) -> Vec<u8> {
    pair_key(&member.0.to_be_bytes(), &request_digest.0)
}

/// Concatenates two keys.
pub(crate) fn pair_key(first: &[u8], second: &[u8]) -> Vec<u8> {
    [first, second].concat()
}

fn put_optional<T: WireFormat>(value: Option<&T>, out: &mut Vec<u8>) {
    out.push(u8::from(value.is_some()));
    if let Some(value) = value {
        value.put(out);
    }
}

fn get_optional<T: WireFormat>(reader: &mut Reader<'_>) -> Result<Option<T>, DecodeError> {
    if reader.flag()? { T::get(reader).map(Some) } else { Ok(None) }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_core::identity::Serial;

    #[test]
    fn rows_round_trip() {
        let product = ProductCode::from_gtin14("09504000059101").expect("a GTIN");
        let pack = PackId { product: product.clone(), serial: Serial::new("A1").expect("a serial") };
        let opening = CommitmentOpening { member: MemberId(3), index: LeafIndex(9) };
        let row = ItemRow { name: ItemId::Pack(pack), lot: Lot::new("L").ok(), held: Some(opening), undo: None };
        assert_eq!(ItemRow::from_wire(&row.to_wire()), Ok(row));
        let step = CustodyStepRow { index: LeafIndex(4), unit: Some((Path::new([1; 32]), CustodyChainHead::START)) };
        assert_eq!(CustodyStepRow::from_wire(&step.to_wire()), Ok(step));
        let own = CustodyStepRow { unit: None, ..step };
        assert_eq!(CustodyStepRow::from_wire(&own.to_wire()), Ok(own));
    }

    #[test]
    fn hold_does_not_change_standing() {
        let code = StateCode::from;
        assert_eq!(StockStatus::of(code(State::Quarantined), Some(code(State::InTransit))), StockStatus::InTransit);
        assert_eq!(StockStatus::of(code(State::Locked), Some(code(State::Active))), StockStatus::Held);
        assert_eq!(StockStatus::of(code(State::Stolen), None), StockStatus::Out);
        for number in 0..4 {
            assert_eq!(StockStatus::from_number(number).map(|standing| standing as u8), Some(number));
        }
    }
}
