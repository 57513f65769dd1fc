//! Requests that create lots, packs and units.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// A lot to release.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewLot {
    /// The product's code.
    pub product: String,
    /// The lot's number.
    pub lot: String,
    /// The expiry date, `YYYY-MM-DD`.
    pub expiry: String,
}

/// Packs of a lot to register.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewPacks")]
pub struct PackRegistration {
    /// The product's code.
    pub product: String,
    /// The lot, which has been released.
    pub lot: String,
    /// Number of units per pack, such as tablets. Defaults to the number in the product's pack size.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "u16")]
    pub quantity: Option<NonZeroU16>,
    /// Their serials.
    pub serials: Vec<String>,
}

/// A [`PackRegistration`] that always states its quantity.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RegisterPacksRequest {
    /// The product's code.
    pub product: String,
    /// The lot, which has been released.
    pub lot: String,
    /// Number of units per pack, if they can be dispensed individually.
    #[serde(default = "one")]
    #[schemars(with = "u16")]
    pub quantity: NonZeroU16,
    /// Their serials.
    pub serials: Vec<String>,
}

/// A request to register additional codes for packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPackAliases {
    /// One alias per pack.
    pub aliases: Vec<NewPackAlias>,
}

/// Scans of the two codes on one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPackAlias {
    /// The additional code.
    pub alias: String,
    /// The code under which the pack is registered.
    pub pack: String,
}

/// The items to pack into, or unpack from, a case or pallet.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UnitContents {
    /// The unit's SSCC.
    pub sscc: String,
    /// Scans of the items. When unpacking, an empty list means all of them.
    #[serde(default)]
    pub items: Vec<String>,
}

const fn one() -> NonZeroU16 {
    NonZeroU16::MIN
}
