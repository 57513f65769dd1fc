//! The ledger lookups needed for mapping. They are defined as a trait so that this crate does no I/O.

use crate::{epc::canonical, event::TypedId};
use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode, Sscc};
use std::{borrow::Cow, num::NonZeroU16};

/// A view of the ledger from the perspective of the event's sender.
pub trait LedgerLookup {
    /// The error returned when a lookup fails.
    type Error;

    /// Returns the sender.
    fn sender(&self) -> MemberId;

    /// Returns true if the sender acts as a hospital or pharmacy.
    fn sender_dispenses(&self) -> bool;

    /// Looks up a pack, resolving aliases.
    fn pack(&self, pack: &PackId) -> Result<Option<LedgerPack>, Self::Error>;

    /// Looks up a logistic unit. If its SSCC has been reused, returns the newest unit.
    fn unit(&self, unit: Sscc) -> Result<Option<LedgerUnit>, Self::Error>;

    /// Looks up a lot, resolving product aliases.
    fn lot(&self, product: &ProductCode, lot: &Lot) -> Result<Option<LedgerLot>, Self::Error>;

    /// Looks up a product, resolving aliases.
    fn product(&self, product: &ProductCode) -> Result<Option<LedgerProduct>, Self::Error>;

    /// Returns the number of units, such as tablets, in a pack of a product. It applies if the event states none.
    fn units_per_pack(&self, _product: &ProductCode) -> Result<NonZeroU16, Self::Error> {
        Ok(NonZeroU16::MIN)
    }

    /// Returns true if a pack has left the supply chain, or if the sender has already quarantined it.
    fn is_pack_out_of_use(&self, _pack: &PackId) -> Result<bool, Self::Error> {
        Ok(false)
    }

    /// Returns true if a unit is dissolved or has left the supply chain, or if the sender has already quarantined it.
    fn is_unit_out_of_use(&self, _unit: Sscc) -> Result<bool, Self::Error> {
        Ok(false)
    }

    /// Looks up the member organisation that a source or destination identifies.
    fn member(&self, party: &PartyOrLocation) -> Result<Option<MemberId>, Self::Error>;

    /// Returns the site ID of a location: the ID that the sender has assigned to it, or else its GLN.
    fn site(&self, place: &PartyOrLocation) -> Result<Option<u64>, Self::Error> {
        Ok(place.gln)
    }
}

/// A pack on the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct LedgerPack {
    /// The pack's canonical ID, with any alias resolved.
    pub pack: PackId,
    /// Its lot.
    pub lot: Lot,
    /// The lot's expiry date.
    pub expiry: Day,
    /// Whether the sender holds the pack, directly or through its logistic unit. False while the pack is in transit.
    pub is_held: bool,
    /// Whether the pack is in quarantine (state code 8).
    pub is_quarantined: bool,
    /// The outermost logistic unit that currently contains the pack.
    pub topmost: Option<Sscc>,
}

/// A logistic unit on the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct LedgerUnit {
    /// Whether the sender holds the unit, directly or through an enclosing unit. False while the unit is in transit.
    pub is_held: bool,
    /// Whether the unit is in quarantine (state code 8).
    pub is_quarantined: bool,
    /// The outermost logistic unit that currently contains this one.
    pub topmost: Option<Sscc>,
}

/// A lot on the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct LedgerLot {
    /// The canonical code of its product.
    pub product: ProductCode,
    /// The lot's expiry date.
    pub expiry: Day,
}

/// A product on the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct LedgerProduct {
    /// Its canonical code.
    pub product: ProductCode,
    /// Whether the sender is the product's issuer.
    pub is_issuer: bool,
}

/// A party or location in an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PartyOrLocation {
    /// Its canonical identifier.
    pub id: String,
    /// Its Global Location Number, check digit included.
    pub gln: Option<u64>,
}

impl PartyOrLocation {
    /// Parses an identifier in any spelling. Extracts the GLN if it is a Digital Link with AI 414 or 417, or the
    /// equivalent URN.
    pub fn read(text: &str) -> Self {
        let id = canonical(text).unwrap_or_else(|| text.into());
        let gln = GLN_KEYS.iter().find_map(|key| id.strip_prefix(key)?.get(..13)?.parse().ok());
        Self { id, gln }
    }

    /// Returns the party in `list` that has one of `types`. The types are tried in order.
    pub(crate) fn of_type(list: &[TypedId<'_>], types: &[&str]) -> Option<Self> {
        let with =
            |wanted: &&str| list.iter().find(|typed| typed.kind.as_ref().is_some_and(|kind| kind.as_str() == *wanted));
        types.iter().find_map(with).map(|typed| Self::read(&typed.id))
    }
}

impl From<&Cow<'_, str>> for PartyOrLocation {
    fn from(text: &Cow<'_, str>) -> Self {
        Self::read(text)
    }
}

const GLN_KEYS: [&str; 2] = ["https://id.gs1.org/417/", "https://id.gs1.org/414/"];
