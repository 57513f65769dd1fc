//! Requests for serials, SSCCs and labels.

use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// A request to generate random serials and register them as packs of a lot.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GenerateSerials {
    /// The product's code.
    pub product: String,
    /// The lot, which has been released.
    pub lot: String,
    /// The number of packs, 1 to 10,000.
    pub count: usize,
    /// The number of units per pack. Defaults to the number in the product's pack size.
    #[schemars(with = "Option<u16>")]
    pub quantity: Option<NonZeroU16>,
}

/// Serials that were generated and registered.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct GeneratedSerials {
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: LedgerReceipt,
    /// The serials, each with 80 random bits.
    pub serials: Vec<String>,
}

/// A request for unused SSCCs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GenerateSsccs {
    /// The GS1 company prefix, 4 to 12 digits.
    pub company_prefix: String,
    /// The SSCC's first digit, which the company chooses.
    #[serde(default)]
    pub extension: u8,
    /// The number of SSCCs, 1 to 10,000.
    pub count: usize,
}

/// Unused SSCCs. Each reaches the ledger when something is packed into its unit.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct GeneratedSsccs {
    /// The SSCCs, 18 digits each.
    pub ssccs: Vec<String>,
}

/// A request for labels. They are printed in the order of `serials`, then `items`; together at most 10,000.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LabelRequest {
    /// The file format.
    pub format: LabelFormat,
    /// The ZPL printer's resolution: 203 (the default), 300 or 600.
    pub dpi: Option<u16>,
    /// The product of `serials`.
    pub product: Option<String>,
    /// Serials of packs.
    #[serde(default)]
    pub serials: Vec<String>,
    /// Codes of packs, cases or pallets, as scanned or as `(00)` and an SSCC.
    #[serde(default)]
    pub items: Vec<String>,
}

/// The file format of labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum LabelFormat {
    /// A PDF document with one page for each label.
    Pdf,
    /// ZPL II commands for a label printer.
    Zpl,
}
