//! Corrections of medicines and batches.

use super::MedicineInfo;
use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request to correct a batch's expiry date.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExpiryCorrection {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The correct date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The reason: 1 quality, 2 inspection, 4 documents, or 6 entered by mistake, which is the default.
    pub reason: Option<u8>,
}

/// The changes to a medicine and to its batches' expiry dates.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MedicineHistory {
    /// The changes, oldest first.
    pub changes: Vec<MedicineChange>,
}

/// One event that set a medicine's details or corrected a batch.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MedicineChange {
    /// The event's kind: `product-register`, `product-record`, `product-change`, `product-take-over` or `lot-correct`.
    pub kind: String,
    /// The member that sent the event.
    pub member: u32,
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: LedgerReceipt,
    /// The medicine's details from then on.
    pub info: Option<MedicineInfo>,
    /// The corrected batch.
    pub lot: Option<String>,
    /// The batch's expiry date before the correction.
    pub previous_expiry: Option<String>,
    /// The batch's expiry date after the correction.
    pub expiry: Option<String>,
    /// The reason for the correction, numbered as in the request.
    pub reason: Option<u8>,
}
