//! Recalls and other restrictions on lots and products.

pub mod entries;
pub mod letters;
pub mod progress;
pub mod recipients;
pub mod reports;

use crate::domain::{medicines::types::BilingualNames, stock::inventory::types::stock::StockRow};
use clap::ValueEnum;
use medproof_rules::body::RecallDepth;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request to impose or lift a restriction on a lot or product.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewMeasure")]
pub struct NewRestriction {
    /// The action to take.
    pub measure: RestrictionAction,
    /// The product's code.
    pub product: String,
    /// The lot; without it, the whole product.
    pub lot: Option<String>,
    /// The severity: 1 is the highest, 0 means unspecified.
    #[serde(default)]
    pub severity: u8,
    /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients.
    #[serde(default = "patients")]
    pub depth: u8,
    /// The numeric reason code for a quarantine, a lock or the lifting of a restriction. The codes are listed in
    /// `docs/reference/events.md`.
    #[serde(default)]
    pub reason: u8,
    /// The public cause of the recall: 1 quality, 2 contaminated, 3 wrong contents, 4 wrong label, 5 damaged pack, 6
    /// wrong storage, 7 falsified, 8 side effects.
    // Omitted when unset, because older nodes do not know the field.
    #[serde(default, skip_serializing_if = "is_unspecified")]
    pub cause: u8,
}

/// An action that restricts or releases a lot or product.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Measure")]
pub enum RestrictionAction {
    /// Recall it.
    Recall,
    /// Withdraw it.
    Withdraw,
    /// Quarantine a lot (issuer).
    Quarantine,
    /// Release a lot from quarantine.
    ReleaseQuarantine,
    /// Lock a lot (regulator).
    Lock,
    /// Unlock a lot.
    Unlock,
    /// Lift a recall or withdrawal (regulator).
    Lift,
}

/// The result of imposing or lifting a restriction.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "TakenMeasure")]
pub struct RecordedRestriction {
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: medproof_platform::submit::types::LedgerReceipt,
    /// Whether the given cause was recorded. Chains with older rules cannot store it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause_recorded: Option<bool>,
}

/// The products and lots that are recalled, withdrawn or held.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Measures")]
pub struct RestrictionList {
    /// The products that are restricted as a whole.
    pub products: Vec<RestrictedProduct>,
    /// The restricted lots.
    pub lots: Vec<RestrictedLot>,
}

/// A restricted product.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "MeasuredProduct")]
pub struct RestrictedProduct {
    /// Its code.
    pub product: String,
    /// Its names.
    pub names: BilingualNames,
    /// The name of its state.
    pub state: String,
}

/// A restricted lot.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "MeasuredLot")]
pub struct RestrictedLot {
    /// The product's code.
    pub product: String,
    /// The product's names.
    pub names: BilingualNames,
    /// The lot's number.
    pub lot: String,
    /// The expiry date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The name of its state.
    pub state: String,
}

/// The members and packs affected by a restriction.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Impact")]
pub struct RecallImpact {
    /// The product's code.
    pub product: String,
    /// Whether the counts cover all members or only the caller's.
    pub sees_all: bool,
    /// Pack counts by member.
    pub stock: Vec<StockRow>,
}

const fn is_unspecified(cause: &u8) -> bool {
    *cause == 0
}

const fn patients() -> u8 {
    RecallDepth::Patients as u8
}
