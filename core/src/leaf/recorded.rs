//! The leaf of a product that a hospital recorded because its manufacturer is not a member.
//!
//! Recorded products and lots have leaf types of their own. A client that does not know them answers `cannot-tell`, so
//! it never presents a hospital's record as the manufacturer's.

use super::{Pack, Product, State, StateCode};
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    identity::{Day, Lot, MemberId},
};
use alloc::vec::Vec;

/// The leaf of a recorded product. Encoded as the fields of [`Product`] ‖ taken-over flag u8 ‖ last expiry u32 ‖ count u8
/// ‖ count × (state u8 ‖ lot text).
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct RecordedProduct {
    /// The fields of an ordinary product. Until a takeover, `issuer` is the member that recorded it.
    pub product: Product,
    /// Whether a manufacturer has taken the product over.
    pub is_taken_over: bool,
    /// The latest expiry date of any recorded lot, or day 0 if there is none.
    pub last_expiry: Day,
    /// The recorded lots that are not active, oldest restriction first. The proof for a serial that nobody recorded has
    /// no lot leaf, so this list tells the client about a recall. Entries with [`Self::REPORTED`] or
    /// [`Self::DISPUTED`] in place of a state come last.
    pub restricted: Vec<(StateCode, Lot)>,
}

impl RecordedProduct {
    /// Maximum length of [`Self::restricted`], which keeps the leaf below 1,024 bytes.
    pub const MAX_RESTRICTED: usize = 40;

    /// The mark in [`Self::restricted`] for an active lot whose recall a hospital has reported.
    pub const REPORTED: StateCode = StateCode(128);

    /// The mark in [`Self::restricted`] for a product whose details a hospital disputes, with the lot that it received.
    pub const DISPUTED: StateCode = StateCode(129);

    /// Returns the manufacturer that has taken the product over.
    pub fn owner(&self) -> Option<MemberId> {
        self.is_taken_over.then_some(self.product.issuer)
    }
}

impl WireFormat for RecordedProduct {
    fn put(&self, out: &mut Vec<u8>) {
        self.product.put(out);
        out.push(u8::from(self.is_taken_over));
        out.extend_from_slice(&self.last_expiry.0.to_be_bytes());
        out.push(self.restricted.len() as u8);
        for (state, lot) in &self.restricted {
            out.push(state.0);
            lot.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for RecordedProduct {
    fn read(reader: &mut Reader<'_>) -> Self {
        let (product, is_taken_over, last_expiry) = (Product::read(reader), reader.bit(), Day(reader.number(4) as u32));
        let count = reader.number(1) as usize;
        reader.require(count <= Self::MAX_RESTRICTED, DecodeError::Bounds);
        let restricted = (0..count).map(|_| (StateCode(reader.number(1) as u8), Lot::read(reader))).collect();
        Self { product, is_taken_over, last_expiry, restricted }
    }
}

impl Pack {
    /// Returns true if the pack's registration was cancelled, so that its serial is free again.
    ///
    /// Such a pack is destroyed, empty and has exactly two events. No pack that was moved or dispensed can reach that
    /// state.
    pub fn is_taken_back(&self) -> bool {
        (self.state, self.quantity_left, self.events) == (State::Destroyed.into(), 0, 2)
    }

    /// Returns true if the pack went back, unopened and without a hold, to a supplier that is not a member.
    ///
    /// Such a pack is exported and not empty, and has no prior state. An ordinary export always has one.
    pub fn is_returned_outside(&self) -> bool {
        self.state == State::Exported.into() && self.quantity_left > 0 && self.prior.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        hash::Digest,
        leaf::{Leaf, LeafError, StorageLimits},
        state::MAX_VALUE_BYTES,
    };

    fn with_restricted(count: usize) -> Leaf {
        let limits = Some(StorageLimits { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 9 });
        let state = State::Active.into();
        let lots = Lot::new("12345678901234567890").into_iter().cycle().take(count);
        Leaf::RecordedProduct(RecordedProduct {
            product: Product { state, issuer: MemberId(3), info_hash: Digest([1; 32]), random_serials: false, limits },
            is_taken_over: true,
            last_expiry: Day(30_000),
            restricted: lots.map(|lot| (State::Recalled.into(), lot)).collect(),
        })
    }

    #[test]
    fn the_longest_list_fits_a_leaf_and_a_longer_one_is_refused() {
        let longest = with_restricted(RecordedProduct::MAX_RESTRICTED);
        assert!((900..=MAX_VALUE_BYTES).contains(&longest.to_value().len()));
        assert_eq!(Leaf::from_value(&longest.to_value()), Ok(longest));
        let longer = with_restricted(RecordedProduct::MAX_RESTRICTED + 1).to_value();
        assert_eq!(Leaf::from_value(&longer), Err(LeafError::Malformed(DecodeError::Bounds)));
    }
}
