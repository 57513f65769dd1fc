//! State tree leaves for logistic units, such as cases and pallets, and for their temperature exposure.
//!
//! An action on a unit applies to all of its contents, so shipping a pallet changes only one leaf.

use super::{PriorState, StateCode, StorageLimits, item};
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_count16, put_number},
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Sscc},
    storage_limits::{get_limits, put_limits},
};
use alloc::vec::Vec;

/// Maximum nesting depth of units above a pack.
pub const MAX_UNIT_DEPTH: usize = 4;

/// The identifier of a logistic unit. The items inside the unit store it as their parent. Encoded as SSCC u64 ‖
/// generation u32.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a link names these two things")]
pub struct ParentUnitId {
    /// The unit's code.
    pub sscc: Sscc,
    /// The generation, which distinguishes reuses of the SSCC.
    pub generation: u32,
}

/// A pack's location: with a holder or inside a unit. Encoded as 0 ‖ holder commitment 32, or 1 ‖ parent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a new case needs a new leaf version")]
pub enum PackLocation {
    /// Held directly by a member, outside any unit. The digest commits to the member.
    Holder(Digest),
    /// Inside a unit.
    Inside(ParentUnitId),
}

/// A unit's location. Encoded like [`PackLocation`], or as 2 ‖ holder commitment 32 for a unit that has been unpacked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a new case needs a new leaf version")]
pub enum UnitLocation {
    /// Held by a member.
    Holder(Digest),
    /// Inside another unit.
    Inside(ParentUnitId),
    /// The unit has been unpacked, and the digest commits to its last holder. That member also counts as the holder of
    /// each unpacked item, until the item's own leaf is next updated.
    Dissolved(Digest),
}

/// The leaf of a logistic unit. Each reuse (generation) of an SSCC has its own leaf. See `docs/reference/format.md` for
/// the encoding.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct LogisticUnitLeaf {
    /// The unit's own state.
    pub state: StateCode,
    /// The earlier state to restore if the last change is undone or all holds are lifted.
    pub prior: Option<PriorState>,
    /// The day the current state began, taken from the block's time.
    pub since: Day,
    /// The unit's location: with a holder, inside another unit, or unpacked.
    pub place: UnitLocation,
    /// Number of direct children.
    pub children: u32,
    /// Number of packing levels down to the packs: 1 if packs are direct children.
    pub levels: u8,
    /// The tightest storage limits of the contents.
    pub limits: Option<StorageLimits>,
    /// Number of events in the custody chain.
    pub events: u32,
    /// Running hash of the custody chain.
    pub custody: Digest,
}

/// A period spent outside the storage range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "an interval has two ends")]
pub struct ExcursionInterval {
    /// The first millisecond out of range.
    pub start: UnixMillis,
    /// The first millisecond back in range.
    pub end: UnixMillis,
}

/// The periods that a pack or unit spent outside its storage temperature range, merged and sorted.
///
/// Encoded as accepted minutes u32 ‖ count u16 (≤ 60) ‖ count × (start u64 ‖ end u64).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TemperatureExposure {
    accepted_minutes: u32,
    intervals: Vec<ExcursionInterval>,
}

impl TemperatureExposure {
    /// Creates an exposure. `accepted_minutes` is the total out-of-range time that quality assurance allows.
    /// `intervals` must be sorted, with a gap between each one and the next.
    pub fn new(accepted_minutes: u32, intervals: Vec<ExcursionInterval>) -> Result<Self, DecodeError> {
        check_intervals(&intervals)?;
        Ok(Self { accepted_minutes, intervals })
    }

    /// Returns the total out-of-range minutes that quality assurance allowed when it last released the item. This
    /// allowance replaces the limit in [`StorageLimits`] if the allowance is higher.
    pub const fn accepted_minutes(&self) -> u32 {
        self.accepted_minutes
    }

    /// Returns the out-of-range intervals.
    pub fn intervals(&self) -> &[ExcursionInterval] {
        &self.intervals
    }
}

fn check_intervals(intervals: &[ExcursionInterval]) -> Result<(), DecodeError> {
    if intervals.len() > MAX_INTERVALS {
        return Err(DecodeError::Bounds);
    }
    if intervals.iter().any(|interval| interval.start >= interval.end) {
        return Err(DecodeError::Value);
    }
    if intervals.is_sorted_by(|a, b| a.end < b.start) { Ok(()) } else { Err(DecodeError::Order) }
}

impl WireFormat for ParentUnitId {
    fn put(&self, out: &mut Vec<u8>) {
        self.sscc.put(out);
        put_number(out, u64::from(self.generation), 4);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ParentUnitId {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { sscc: Sscc::read(reader), generation: reader.number(4) as u32 }
    }
}

impl WireFormat for PackLocation {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Holder(holder) => UnitLocation::Holder(*holder).put(out),
            Self::Inside(parent) => UnitLocation::Inside(*parent).put(out),
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for PackLocation {
    fn read(reader: &mut Reader<'_>) -> Self {
        match UnitLocation::read(reader) {
            UnitLocation::Holder(holder) => Self::Holder(holder),
            UnitLocation::Inside(parent) => Self::Inside(parent),
            UnitLocation::Dissolved(holder) => {
                reader.fail(DecodeError::Value);
                Self::Holder(holder)
            }
        }
    }
}

impl WireFormat for UnitLocation {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Holder(holder) => {
                out.push(0);
                holder.put(out);
            }
            Self::Inside(parent) => {
                out.push(1);
                parent.put(out);
            }
            Self::Dissolved(holder) => {
                out.push(2);
                holder.put(out);
            }
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for UnitLocation {
    #[inline(never)]
    fn read(reader: &mut Reader<'_>) -> Self {
        match reader.number(1) {
            0 => Self::Holder(Digest::read(reader)),
            1 => Self::Inside(ParentUnitId::read(reader)),
            kind => {
                reader.require(kind == 2, DecodeError::Value);
                Self::Dissolved(Digest::read(reader))
            }
        }
    }
}

impl WireFormat for LogisticUnitLeaf {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state.0);
        item::put_prior(self.prior, out);
        out.extend_from_slice(&self.since.0.to_be_bytes());
        self.place.put(out);
        out.extend_from_slice(&self.children.to_be_bytes());
        out.push(self.levels);
        put_limits(self.limits, out);
        out.extend_from_slice(&self.events.to_be_bytes());
        self.custody.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for LogisticUnitLeaf {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: StateCode(reader.number(1) as u8),
            prior: item::get_prior(reader),
            since: Day(reader.number(4) as u32),
            place: UnitLocation::read(reader),
            children: reader.number(4) as u32,
            levels: reader.number(1) as u8,
            limits: get_limits(reader),
            events: reader.number(4) as u32,
            custody: Digest::read(reader),
        }
    }
}

impl WireFormat for ExcursionInterval {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.start.0.to_be_bytes());
        out.extend_from_slice(&self.end.0.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ExcursionInterval {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { start: UnixMillis(reader.number(8)), end: UnixMillis(reader.number(8)) }
    }
}

impl WireFormat for TemperatureExposure {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.accepted_minutes.to_be_bytes());
        put_count16(out, self.intervals.len());
        self.intervals.iter().for_each(|interval| interval.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for TemperatureExposure {
    fn read(reader: &mut Reader<'_>) -> Self {
        let accepted_minutes = reader.number(4) as u32;
        let count = reader.count(2, 0, MAX_INTERVALS, 16);
        let intervals = reader.fields(count);
        if let Err(error) = check_intervals(&intervals) {
            reader.fail(error);
        }
        Self { accepted_minutes, intervals }
    }
}

/// Maximum number of intervals in an exposure leaf.
pub const MAX_INTERVALS: usize = 60;

#[cfg(test)]
mod tests {
    use super::*;
    use std::vec;

    fn interval(start: u64, end: u64) -> ExcursionInterval {
        ExcursionInterval { start: UnixMillis(start), end: UnixMillis(end) }
    }

    #[test]
    fn intervals_are_merged_and_ascend() {
        let make = |intervals: &[(u64, u64)]| {
            TemperatureExposure::new(5, intervals.iter().map(|(start, end)| interval(*start, *end)).collect())
        };
        let good = make(&[(0, 1), (2, 5), (6, u64::MAX)]);
        assert_eq!(good.as_ref().map(|exposure| exposure.intervals().len()), Ok(3));
        assert_eq!(good.as_ref().map(TemperatureExposure::accepted_minutes), Ok(5));
        let bytes = good.as_ref().map(TemperatureExposure::to_wire);
        assert_eq!(bytes.as_deref().map(TemperatureExposure::from_wire), Ok(good.clone()));
        assert_eq!(make(&[(1, 1)]), Err(DecodeError::Value));
        assert_eq!(make(&[(2, 1)]), Err(DecodeError::Value));
        // Intervals that touch or overlap are rejected, because the caller must merge them first.
        assert_eq!(make(&[(0, 1), (1, 2)]), Err(DecodeError::Order));
        assert_eq!(make(&[(0, 3), (2, 5)]), Err(DecodeError::Order));
        assert_eq!(make(&[(4, 5), (0, 1)]), Err(DecodeError::Order));
        assert!(TemperatureExposure::new(0, (0..60).map(|at| interval(at * 2, at * 2 + 1)).collect()).is_ok());
        assert_eq!(TemperatureExposure::new(0, vec![interval(0, 1); 61]), Err(DecodeError::Bounds));
    }

    #[test]
    fn pack_place_cannot_be_dissolved() {
        let dissolved = UnitLocation::Dissolved(Digest([7; 32])).to_wire();
        assert_eq!(UnitLocation::from_wire(&dissolved), Ok(UnitLocation::Dissolved(Digest([7; 32]))));
        assert_eq!(PackLocation::from_wire(&dissolved), Err(DecodeError::Value));
        assert_eq!(UnitLocation::from_wire(&[3; 33]), Err(DecodeError::Value));
        let held = PackLocation::Holder(Digest([7; 32]));
        assert_eq!(PackLocation::from_wire(&held.to_wire()), Ok(held));
    }
}
