//! The effects of an event, with everything that projections (indexes, timelines, streams) need.

#[doc(hidden)]
pub use crate::compat::in_effect::*;
use crate::{body::EventSalt, contract::ContractEffect};
use medproof_core::{
    custody::CustodyStep,
    hash::Digest,
    identity::{self, MemberId, PackId, ProductCode},
    info::{MemberInfo, ProductInfo},
    keys::KeyNumber,
    leaf::{self, ChainParameters, ParentUnitId, TemperatureExposure},
    leaflet::LeafletList,
    state::Path,
    validators::ValidatorSet,
};

/// A change to one leaf, with the identifiers that the leaf itself does not store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LeafEffect {
    /// A member was admitted or changed.
    Member {
        /// The member's ID.
        member: MemberId,
        /// The previous leaf, or `None` for a new member.
        before: Option<leaf::Member>,
        /// The updated leaf.
        after: leaf::Member,
        /// The member's details, if the event included them. The leaf stores only their hash.
        info: Option<MemberInfo>,
    },
    /// A key was registered, revoked or marked as compromised.
    Key {
        /// The key's owner.
        member: MemberId,
        /// The key's number.
        number: KeyNumber,
        /// The updated leaf.
        after: leaf::MemberKeyLeaf,
    },
    /// The validator set changed, effective from the next block.
    Validators(ValidatorSet),
    /// The chain parameters changed.
    Parameters(ChainParameters),
    /// The rules version changed, effective from the next block.
    RulesVersion(u32),
    /// A product was registered or changed.
    Product {
        /// Its canonical code.
        product: ProductCode,
        /// The previous leaf, or `None` for a new product.
        before: Option<leaf::Product>,
        /// The updated leaf.
        after: leaf::Product,
        /// The product's details, if the event included them. The leaf stores only their hash.
        info: Option<ProductInfo>,
    },
    /// A leaflet was published or withdrawn.
    Leaflets {
        /// The product's canonical code.
        product: ProductCode,
        /// The updated list. The leaf stores only its hash.
        after: LeafletList,
    },
    /// An alias (an additional code) was added to a product.
    ProductAlias {
        /// The additional code.
        alias: ProductCode,
        /// The product's canonical code.
        canonical: ProductCode,
    },
    /// A lot was released or changed.
    Lot {
        /// Its product.
        product: ProductCode,
        /// The previous leaf, or `None` for a new lot.
        before: Option<leaf::Lot>,
        /// The updated leaf, which includes the lot number.
        after: leaf::Lot,
    },
    /// A pack was registered, or an event was appended to its custody chain.
    Pack(PackEffect),
    /// An alias (an additional code) was added to a pack.
    PackAlias {
        /// The additional identity.
        alias: PackId,
        /// The pack's canonical identity.
        canonical: PackId,
    },
    /// A unit was created, or an event was appended to its custody chain.
    Unit(UnitEffect),
    /// The temperature exposure of a pack or unit changed. The exposure lists the periods spent outside the allowed
    /// range.
    Exposure {
        /// The pack or unit.
        item: ItemId,
        /// The updated leaf.
        after: TemperatureExposure,
    },
    /// A commitment to a patient's record was added.
    Record {
        /// The record's random id.
        record: [u8; 32],
        /// The commitment to its fields.
        commitment: Digest,
    },
    /// A contract was published, created, followed, left or run.
    Contract(ContractEffect),
}

/// The identifier of a pack or a logistic unit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_enums, reason = "items are packs or units")]
pub enum ItemId {
    /// A pack by its canonical identity.
    Pack(PackId),
    /// A logistic unit by its SSCC and generation.
    Unit(ParentUnitId),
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
/// Compare `place` in the two leaves to see whether the pack joined or left a unit. A pack inside a unit is held by the
/// holder of the outermost unit. If the pack's parent unit is dissolved, the pack is held by the holder named in that
/// unit's last effect.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct PackEffect {
    /// Its canonical identity.
    pub pack: PackId,
    /// The path of its leaf.
    pub path: Path,
    /// Its lot.
    pub lot: identity::Lot,
    /// The previous leaf, or `None` for a new pack.
    pub before: Option<leaf::Pack>,
    /// The updated leaf.
    pub after: leaf::Pack,
    /// The new holder, if the event set one.
    pub held: Option<NewHolder>,
    /// The salt needed to undo this event, or `None` if it cannot be undone.
    pub undo: Option<EventSalt>,
    /// The steps appended to its custody chain. There are two if it moved from one unit to another.
    pub steps: Vec<CustodyStep>,
}

/// A change to a unit.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "built by the rules only")]
pub struct UnitEffect {
    /// The unit.
    pub unit: ParentUnitId,
    /// The path of its leaf.
    pub path: Path,
    /// The previous leaf, or `None` if the event created this generation of the unit.
    pub before: Option<leaf::LogisticUnitLeaf>,
    /// The updated leaf.
    pub after: leaf::LogisticUnitLeaf,
    /// The new holder, if the event set one. For a dissolved unit, this is the holder of its former contents.
    pub held: Option<NewHolder>,
    /// The salt needed to undo this event, or `None` if it cannot be undone.
    pub undo: Option<EventSalt>,
    /// The steps appended to its custody chain.
    pub steps: Vec<CustodyStep>,
}
