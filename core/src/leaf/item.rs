//! State tree leaves for trade items: products, lots and packs.

use super::{LotRef, PackLocation, StateCode};
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    event::MemberRole,
    hash::Digest,
    identity::{self, Day, MemberId},
    keys::KeyNumber,
    storage_limits::{StorageLimits, get_limits, put_limits},
};
use alloc::vec::Vec;

/// The leaf of a product. Encoded as state u8 ‖ issuer u32 ‖ info hash 32 ‖ random-serials flag u8 ‖ storage limits.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Product {
    /// The product's own state.
    pub state: StateCode,
    /// The member that registered it.
    pub issuer: MemberId,
    /// Hash of the product information.
    pub info_hash: Digest,
    /// Whether serials have at least 64 random bits. Nodes serve buckets (proofs of many packs at once) only for such
    /// products.
    pub random_serials: bool,
    /// The storage limits, if the product has any.
    pub limits: Option<StorageLimits>,
}

/// The leaf of a lot. Encoded as state u8 ‖ expiry u32 ‖ issuer u32 ‖ role u8 ‖ key number u16 ‖ released u32 ‖ lot
/// text.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Lot {
    /// The lot's own state.
    pub state: StateCode,
    /// Last day on which it may be used.
    pub expiry: Day,
    /// The member that released it.
    pub issuer: MemberId,
    /// The issuer's role at release.
    pub issuer_role: MemberRole,
    /// The key that signed the release.
    pub key_number: KeyNumber,
    /// The day of release, taken from the block's time.
    pub released: Day,
    /// The lot number as printed on the pack.
    pub lot: identity::Lot,
}

/// The leaf of a pack. See `docs/reference/format.md` for the encoding.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Pack {
    /// The pack's own state.
    pub state: StateCode,
    /// The lot that it belongs to.
    pub lot: LotRef,
    /// The earlier state to restore if the last change is undone or all holds are lifted.
    pub prior: Option<PriorState>,
    /// The quantity left in the pack, or 0 once all of it has been dispensed.
    pub quantity_left: u16,
    /// The day the current state began, taken from the block's time.
    pub since: Day,
    /// The member that holds the pack, or the logistic unit that contains it.
    pub place: PackLocation,
    /// The issuer's key that registered the pack.
    pub registering_key: KeyNumber,
    /// The day of registration, taken from the block's time.
    pub registered: Day,
    /// Number of events in the custody chain.
    pub events: u32,
    /// Running hash of the custody chain.
    pub custody: Digest,
}

/// An item's earlier state, restored if the last change is undone or all holds are lifted.
///
/// An `Option<PriorState>` is encoded as 0 for `None`, as 1 ‖ state u8 ‖ quantity u16 ‖ place commitment 32 for `Undo`, or
/// as 2 ‖ state u8 ‖ holds u8 for `Held`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a new case needs a new leaf version")]
pub enum PriorState {
    /// The last change can be undone, but only at the site where it was made.
    Undo {
        /// The previous state.
        state: StateCode,
        /// The previous quantity of a pack. Always 0 for a logistic unit.
        quantity: u16,
        /// Commitment to the member and site that made the change.
        place: Digest,
    },
    /// The item is on hold. The previous state is restored when the last hold is lifted.
    Held {
        /// The previous state.
        state: StateCode,
        /// The active holds.
        holds: HoldFlags,
    },
}

/// Bit flags for the holds on an item: 1 holder lock, 2 issuer lock, 4 regulator lock, 8 cold-chain excursion, 16
/// holder quarantine.
///
/// Each party can lift only its own hold. The other bits are reserved for newer clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldFlags(u8);

impl HoldFlags {
    /// Locked by the holder.
    pub const HOLDER: u8 = 1;
    /// Locked by the issuer.
    pub const ISSUER: u8 = 2;
    /// Locked by a regulator.
    pub const REGULATOR: u8 = 4;
    /// Held after a cold-chain excursion.
    pub const EXCURSION: u8 = 8;
    /// Quarantined by the holder.
    pub const QUARANTINE: u8 = 16;

    /// Creates the flags. At least one bit must be set.
    pub const fn new(bits: u8) -> Result<Self, DecodeError> {
        if bits == 0 { Err(DecodeError::Value) } else { Ok(Self(bits)) }
    }

    /// Returns the raw bits.
    pub const fn bits(self) -> u8 {
        self.0
    }

    /// Returns true if a bit unknown to this client is set.
    pub const fn is_newer(self) -> bool {
        self.0 & 0xe0 != 0
    }

    /// Returns true if storage limits were exceeded.
    pub const fn has_excursion(self) -> bool {
        self.0 & Self::EXCURSION != 0
    }
}

/// A compact leaf for a long-expired, inactive pack: state u8 ‖ lot 28 ‖ holder 32 ‖ events u32 ‖ custody 32.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct RetiredPack {
    /// The pack's effective state, which takes the states of its enclosing units into account.
    pub state: StateCode,
    /// The lot that it belongs to.
    pub lot: LotRef,
    /// Commitment to the member that last held the pack.
    pub holder: Digest,
    /// Number of events in the custody chain.
    pub events: u32,
    /// Running hash of the custody chain.
    pub custody: Digest,
}

impl WireFormat for Product {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state.0);
        out.extend_from_slice(&self.issuer.0.to_be_bytes());
        self.info_hash.put(out);
        out.push(u8::from(self.random_serials));
        put_limits(self.limits, out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Product {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: StateCode(reader.number(1) as u8),
            issuer: MemberId(reader.number(4) as u32),
            info_hash: Digest::read(reader),
            random_serials: reader.bit(),
            limits: get_limits(reader),
        }
    }
}

impl WireFormat for Lot {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state.0);
        out.extend_from_slice(&self.expiry.0.to_be_bytes());
        out.extend_from_slice(&self.issuer.0.to_be_bytes());
        out.push(self.issuer_role.0);
        out.extend_from_slice(&self.key_number.0.to_be_bytes());
        out.extend_from_slice(&self.released.0.to_be_bytes());
        self.lot.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Lot {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: StateCode(reader.number(1) as u8),
            expiry: Day(reader.number(4) as u32),
            issuer: MemberId(reader.number(4) as u32),
            issuer_role: MemberRole(reader.number(1) as u8),
            key_number: KeyNumber(reader.number(2) as u16),
            released: Day(reader.number(4) as u32),
            lot: identity::Lot::read(reader),
        }
    }
}

impl WireFormat for Pack {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state.0);
        self.lot.put(out);
        put_prior(self.prior, out);
        out.extend_from_slice(&self.quantity_left.to_be_bytes());
        out.extend_from_slice(&self.since.0.to_be_bytes());
        self.place.put(out);
        out.extend_from_slice(&self.registering_key.0.to_be_bytes());
        out.extend_from_slice(&self.registered.0.to_be_bytes());
        out.extend_from_slice(&self.events.to_be_bytes());
        self.custody.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Pack {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: StateCode(reader.number(1) as u8),
            lot: LotRef::read(reader),
            prior: get_prior(reader),
            quantity_left: reader.number(2) as u16,
            since: Day(reader.number(4) as u32),
            place: PackLocation::read(reader),
            registering_key: KeyNumber(reader.number(2) as u16),
            registered: Day(reader.number(4) as u32),
            events: reader.number(4) as u32,
            custody: Digest::read(reader),
        }
    }
}

impl WireFormat for RetiredPack {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state.0);
        self.lot.put(out);
        self.holder.put(out);
        out.extend_from_slice(&self.events.to_be_bytes());
        self.custody.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for RetiredPack {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: StateCode(reader.number(1) as u8),
            lot: LotRef::read(reader),
            holder: Digest::read(reader),
            events: reader.number(4) as u32,
            custody: Digest::read(reader),
        }
    }
}

/// Appends an optional prior state.
pub(super) fn put_prior(prior: Option<PriorState>, out: &mut Vec<u8>) {
    match prior {
        None => out.push(0),
        Some(PriorState::Undo { state, quantity, place }) => {
            out.extend_from_slice(&[1, state.0]);
            out.extend_from_slice(&quantity.to_be_bytes());
            place.put(out);
        }
        Some(PriorState::Held { state, holds }) => out.extend_from_slice(&[2, state.0, holds.bits()]),
    }
}

/// Reads an optional prior state.
#[inline(never)]
pub(super) fn get_prior(reader: &mut Reader<'_>) -> Option<PriorState> {
    let kind = reader.number(1);
    reader.require(kind <= 2, DecodeError::Value);
    if kind == 0 {
        return None;
    }
    let state = StateCode(reader.number(1) as u8);
    if kind == 1 {
        return Some(PriorState::Undo { state, quantity: reader.number(2) as u16, place: Digest::read(reader) });
    }
    let holds = HoldFlags(reader.number(1) as u8);
    reader.require(holds.0 != 0, DecodeError::Value);
    Some(PriorState::Held { state, holds })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::vec;

    fn read<T>(bytes: &[u8], field: fn(&mut Reader<'_>) -> T) -> Result<T, DecodeError> {
        let mut reader = Reader::new(bytes);
        let value = field(&mut reader);
        reader.finish().map(|()| value)
    }

    #[test]
    fn limits_are_optional_and_ordered() {
        let limits = |min, max| StorageLimits { min_decicelsius: min, max_decicelsius: max, cumulative_minutes: 9 };
        for some in [None, Some(limits(-200, 80)), Some(limits(i16::MIN, i16::MAX)), Some(limits(7, 7))] {
            let mut bytes = Vec::new();
            put_limits(some, &mut bytes);
            assert_eq!(bytes.len(), if some.is_some() { 7 } else { 1 });
            assert_eq!(read(&bytes, get_limits), Ok(some));
        }
        let mut inverted = Vec::new();
        put_limits(Some(limits(1, 0)), &mut inverted);
        assert_eq!(read(&inverted, get_limits), Err(DecodeError::Value));
        assert_eq!(read(&[2], get_limits), Err(DecodeError::Value));
    }

    #[test]
    fn holds_need_at_least_one_bit() {
        assert_eq!(HoldFlags::new(0), Err(DecodeError::Value));
        for bits in 1..=255 {
            let holds = HoldFlags::new(bits);
            assert_eq!(holds.map(HoldFlags::bits), Ok(bits));
            assert_eq!(holds.map(HoldFlags::is_newer), Ok(bits > 31));
            assert_eq!(holds.map(HoldFlags::has_excursion), Ok(bits & 8 != 0));
        }
    }

    #[test]
    fn a_prior_is_none_an_undo_or_a_hold() {
        let state = StateCode(1);
        let held = HoldFlags::new(3).map(|holds| PriorState::Held { state, holds });
        let undo = PriorState::Undo { state, quantity: 0x0203, place: Digest([4; 32]) };
        for (prior, begin) in [(None, vec![0]), (Some(undo), vec![1, 1, 2, 3, 4]), (held.ok(), vec![2, 1, 3])] {
            let mut bytes = Vec::new();
            put_prior(prior, &mut bytes);
            assert!(bytes.starts_with(&begin));
            assert_eq!(read(&bytes, get_prior), Ok(prior));
        }
        assert_eq!(read(&[2, 1, 0], get_prior), Err(DecodeError::Value));
        assert_eq!(read(&[3], get_prior), Err(DecodeError::Value));
    }
}
