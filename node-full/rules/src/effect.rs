//! The effects of an event, with everything that projections (indexes, timelines, streams) need.

use crate::body::EventSalt;
#[doc(hidden)]
pub use crate::compat::in_effect::*;
use medproof_core::{
    custody::Step,
    hash::Digest,
    identity::{self, MemberId, PackId, ProductCode},
    info::{MemberInfo, ProductInfo},
    keys::KeyNumber,
    leaf::{self, Exposure, Parameters, Parent},
    state::Path,
    validators::ValidatorSet,
};

/// A change to one leaf, with the identifiers that the leaf itself does not store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Effect {
    /// A member was admitted or changed.
    Member {
        /// The member's ID.
        member: MemberId,
        /// The leaf before; `None` for a new member.
        before: Option<leaf::Member>,
        /// The leaf now.
        after: leaf::Member,
        /// The information behind the leaf's hash, if the event included it.
        info: Option<MemberInfo>,
    },
    /// A key was registered, revoked or marked as compromised.
    Key {
        /// The key's owner.
        member: MemberId,
        /// The key's number.
        number: KeyNumber,
        /// The leaf now.
        after: leaf::Key,
    },
    /// The validators of the next block.
    Validators(ValidatorSet),
    /// New parameters.
    Parameters(Parameters),
    /// The rules of the next block.
    RulesVersion(u32),
    /// A product was registered or changed.
    Product {
        /// Its canonical code.
        product: ProductCode,
        /// The leaf before; `None` for a new product.
        before: Option<leaf::Product>,
        /// The leaf now.
        after: leaf::Product,
        /// The information behind the leaf's hash, if the event included it.
        info: Option<ProductInfo>,
    },
    /// Another code of a product.
    ProductAlias {
        /// The other code.
        alias: ProductCode,
        /// The product's canonical code.
        canonical: ProductCode,
    },
    /// A lot was released or changed.
    Lot {
        /// Its product.
        product: ProductCode,
        /// The leaf before; `None` for a new lot.
        before: Option<leaf::Lot>,
        /// The leaf now, with the lot's name.
        after: leaf::Lot,
    },
    /// A pack was registered, or an event was appended to its chain.
    Pack(PackEffect),
    /// Another code on a pack.
    PackAlias {
        /// The other identity.
        alias: PackId,
        /// The pack's canonical identity.
        canonical: PackId,
    },
    /// A unit was created, or an event was appended to its chain.
    Unit(UnitEffect),
    /// The out-of-range periods of a pack or unit changed.
    Exposure {
        /// The pack or unit.
        item: ItemId,
        /// The leaf now.
        after: Exposure,
    },
    /// A commitment to a patient's record.
    Record {
        /// The record's random id.
        record: [u8; 32],
        /// The commitment to its fields.
        commitment: Digest,
    },
}

/// A pack or a unit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_enums, reason = "items are packs or units")]
pub enum ItemId {
    /// A pack by its canonical identity.
    Pack(PackId),
    /// One generation of a unit.
    Unit(Parent),
}

/// An item's new holder and the salt that opens the holder commitment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a holder is these two things")]
pub struct NewHolder {
    /// The holder.
    pub member: MemberId,
    /// The event's salt, which the holder needs for its next action.
    pub salt: EventSalt,
}

/// A change to a pack.
///
/// Joining and leaving can be derived from the places before and after. A pack inside a unit is held by the holder of
/// the outermost unit. If its parent is dissolved, it is held by the holder in that unit's last effect.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct PackEffect {
    /// Its canonical identity.
    pub pack: PackId,
    /// The path of its leaf.
    pub path: Path,
    /// Its lot.
    pub lot: identity::Lot,
    /// The leaf before; `None` for a new pack.
    pub before: Option<leaf::Pack>,
    /// The leaf now.
    pub after: leaf::Pack,
    /// The new holder, if the event set one.
    pub held: Option<NewHolder>,
    /// The salt that opens the place commitment, if this event can be undone.
    pub undo: Option<EventSalt>,
    /// The steps appended to its custody chain. There are two if it moved from one unit to another.
    pub steps: Vec<Step>,
}

/// A change to a unit.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct UnitEffect {
    /// The unit.
    pub unit: Parent,
    /// The path of its leaf.
    pub path: Path,
    /// The leaf before; `None` for a new generation.
    pub before: Option<leaf::Unit>,
    /// The leaf now.
    pub after: leaf::Unit,
    /// The new holder of the unit or, if it is dissolved, of its contents, if the event set one.
    pub held: Option<NewHolder>,
    /// The salt that opens the place commitment, if this event can be undone.
    pub undo: Option<EventSalt>,
    /// The steps appended to its custody chain.
    pub steps: Vec<Step>,
}
