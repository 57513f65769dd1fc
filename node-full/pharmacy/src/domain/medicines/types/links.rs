//! A member's own view of a medicine: its codes, and changes that need no event.

use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A member's answer to the question whether two codes are one medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CodeLink {
    /// A code of a medicine that is on the ledger.
    pub product: String,
    /// The other code, such as the shop barcode of a box that was recorded by its trace code.
    pub other: String,
    /// True links the codes. False removes their link, and the node does not ask about them again.
    pub is_same: bool,
}

/// The codes that a member treats as one medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LinkedCodes {
    /// The codes, starting with the requested one.
    pub codes: Vec<String>,
}

/// The result of a change that applies either to the whole network or only to the member's own stock.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum ChangeResult {
    /// The change is on the ledger.
    Ledger(LedgerReceipt),
    /// The change applies only to the member's own stock and patients.
    Own {
        /// Always true.
        is_own_only: bool,
    },
}

/// A regulator's consent to a change of a product's owner.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewConsent {
    /// The product's code.
    pub product: String,
    /// The manufacturer that may take it over, or the hospital that may give it up.
    pub member: u32,
}

/// A product that a hospital registered by mistake.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GiveUpRequest {
    /// The product's code.
    pub product: String,
}
