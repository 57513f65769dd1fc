//! The month-end report, the list of dispensings, and its comparison with an uploaded list. Money is a decimal string.

use crate::domain::medicines::types::quantity::{PackContents, Quantity};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A period's stock in units and money.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockValue {
    /// The first day, `YYYY-MM-DD` in the node's time zone.
    pub from: String,
    /// The last day.
    pub to: String,
    /// The currency.
    pub currency: String,
    /// The number of rows on all pages.
    pub total: usize,
    /// The sums of the rows on all pages.
    pub sum: ValueColumns<ValueSum>,
    /// One page of rows, sorted by medicine and batch.
    pub rows: Vec<ValueRow>,
    /// The close, if the period is exactly one closed month.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<MonthClose>,
}

/// A request to close a month.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMonthClose {
    /// The month, `YYYY-MM`.
    pub month: String,
    /// Closes it although some costs or prices are missing. They then stay missing in that month.
    #[serde(default)]
    pub confirmed: bool,
}

/// The close of a month, after which its report never changes.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MonthClose {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The person who closed it.
    pub staff: String,
}

/// The figures of one batch, at all locations together.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ValueRow {
    /// The code that stands for the medicine.
    pub product: String,
    /// The medicine's name in the caller's language.
    pub name: String,
    /// The batch number.
    pub lot: String,
    /// The base unit and the pack size.
    pub contents: PackContents,
    /// The figures.
    pub figures: ValueColumns<ValueFigure>,
}

/// Figures for which `opening + purchases - returns - sales - losses + corrections = closing` holds. All but `revenue` are
/// at the batch's moving average cost.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
#[schemars(rename = "{T}Columns")]
pub struct ValueColumns<T> {
    /// The stock at the start.
    pub opening: T,
    /// Received, at the cost of each receipt, and the corrections of receipts.
    pub purchases: T,
    /// Returned to a supplier, or shipped.
    pub returns: T,
    /// Dispensed, less undos and patients' returns.
    pub sales: T,
    /// Written off, and stocktake differences. A surplus is negative.
    pub losses: T,
    /// Revaluations, corrected batches, and corrected costs of goods that have left.
    pub corrections: T,
    /// The stock at the end.
    pub closing: T,
    /// The sales at their selling prices.
    pub revenue: T,
}

/// A quantity and its value.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ValueFigure {
    /// The base units.
    pub units: i64,
    /// The amount. Null if a price is missing.
    pub amount: Option<String>,
}

/// The sum of a column.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ValueSum {
    /// The amount. Null if a row has none.
    pub amount: Option<String>,
    /// The sum of the rows that have an amount.
    pub known: String,
    /// The number of rows without one.
    pub missing: usize,
}

/// A period's dispensings and their reversals.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SaleList {
    /// The first day, `YYYY-MM-DD` in the node's time zone.
    pub from: String,
    /// The last day.
    pub to: String,
    /// The currency.
    pub currency: String,
    /// The number of lines on all pages.
    pub total: usize,
    /// One page of lines, newest first.
    pub lines: Vec<SaleLine>,
}

/// One dispensing from one pack or batch, or a reversal. It names no patient.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SaleLine {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The kind.
    pub kind: SaleKind,
    /// The pack's code as printed. Null for stock without serials.
    pub code: Option<String>,
    /// The product's code.
    pub product: String,
    /// The medicine's name in the caller's language.
    pub name: String,
    /// The batch number.
    pub lot: String,
    /// The batch's expiry date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The quantity. Negative for a reversal.
    pub quantity: Quantity,
    /// Whether it is not a number of whole packs.
    pub is_split: bool,
    /// Whether the patient had a ward.
    pub is_inpatient: bool,
    /// The person or client application, if this node knows it.
    pub staff: Option<String>,
    /// The selling price of one pack at the time of the dispensing.
    pub price: Option<String>,
    /// The quantity at that price.
    pub amount: Option<String>,
    /// The average cost of one pack at the time.
    pub cost: Option<String>,
}

/// The kind of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum SaleKind {
    /// Dispensed.
    Dispensing,
    /// Reversed as a mistake.
    Undo,
    /// Brought back by the patient.
    Return,
}

/// The differences between a period's dispensings and the list that the hospital's system uploaded.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct TraceCodeComparison {
    /// The first day, `YYYY-MM-DD` in the node's time zone.
    pub from: String,
    /// The last day.
    pub to: String,
    /// The number of codes in the list, including repeats.
    pub listed: usize,
    /// The number of packs that are in both, without a finding.
    pub matched: usize,
    /// The number of dispensings that have no trace code, and so were not compared.
    pub without_code: usize,
    /// The number of findings of each kind.
    pub counts: BTreeMap<String, usize>,
    /// The first 10,000 findings, sorted by kind.
    pub findings: Vec<TraceCodeFinding>,
    /// The sheets that were not read, because they are hidden or have no codes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unread_sheets: Vec<String>,
    /// The reading of the list's columns.
    #[serde(default)]
    pub columns: Vec<crate::workflows::lists::types::columns::ColumnReading>,
}

/// One pack that needs attention.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct TraceCodeFinding {
    /// The finding.
    pub kind: FindingKind,
    /// The pack's code. Null if it is unreadable, because the cell may hold anything.
    pub code: Option<String>,
    /// The product's code.
    pub product: Option<String>,
    /// The first rows of the list that have the code.
    pub rows: Vec<u32>,
    /// The sheet of each of those rows, if the list has several.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sheets: Vec<String>,
    /// The time of the member's last dispensing from the pack, in Unix ms.
    pub time_ms: Option<u64>,
    /// Whether a part of the pack was dispensed. Such a sale may have been uploaded without a code.
    pub is_split: bool,
    /// Whether it went to an inpatient, whose sales may be uploaded after discharge.
    pub is_inpatient: bool,
}

/// The kind of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "TraceCodeFindingKind")]
#[non_exhaustive]
pub enum FindingKind {
    /// Listed, but another member dispensed it.
    DispensedElsewhere,
    /// Listed twice as a whole pack, or more often than it was dispensed.
    Doubled,
    /// Listed, but the member still has it.
    InStock,
    /// Listed, but destroyed, sent away or never received.
    NotDispensed,
    /// Listed, but not on the ledger.
    Unknown,
    /// The cell has no code of a pack.
    Unreadable,
    /// Dispensed in the period, but not listed.
    Missing,
    /// Listed, and the patient brought it back. The return must have been uploaded too.
    Returned,
    /// Listed, and dispensed outside the period.
    OtherPeriod,
    /// Listed, but the row does not say that the upload succeeded.
    NotUploaded,
    /// Listed as a whole pack but dispensed in part, or the other way round.
    SplitDiffers,
}

/// The progress of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[non_exhaustive]
pub struct Progress {
    /// The share of the work that is done, 0 to 100.
    pub percent: u8,
}
