//! The reading of a list's columns, and the mappings that a member saves for its suppliers.

use super::import::{ListPreview, WithStock};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A preview, with the columns of its file.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ListPreviewWithColumns {
    /// The medicines, lots, packs and stock.
    #[serde(flatten)]
    pub preview: WithStock<ListPreview>,
    /// The reading of the file's columns. A list that was sent as JSON has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub layout: Option<ListLayout>,
    /// The problem document that says why the rows cannot be read yet. Only with `ask=true`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub question: Option<Value>,
}

/// The columns of a file.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ListLayout {
    /// The number of the heading row, or 0 if there is none.
    pub heading_row: u32,
    /// The columns that have a heading or a value.
    pub columns: Vec<ColumnReading>,
    /// The choices that were applied, ready to be saved for a supplier.
    pub mapping: ListMapping,
}

/// One column, and how it is read.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ColumnReading {
    /// The position, from 1.
    pub number: usize,
    /// The heading or, without one, the spreadsheet letters.
    pub name: String,
    /// The first different values.
    pub examples: Vec<String>,
    /// The field, such as `gtin`, `lot` or `ignore`. It is null while `question` is open.
    pub field: Option<String>,
    /// Whether the user or a saved mapping chose the field.
    pub is_chosen: bool,
    /// The problem document that says why the user must choose the field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Value>,
}

/// The user's choices of how to read a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ListMapping {
    /// Choices as `FIELD=COLUMN`, where `COLUMN` is a heading, a number from 1, or spreadsheet letters.
    pub columns: Vec<String>,
    /// The number of the heading row, or 0 for a list without headings. Without it, the row is detected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heading_row: Option<u32>,
    /// The number of columns that a file must have, if a choice refers to a position.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub width: Option<usize>,
    /// The order of ambiguous dates: `dmy`, `mdy` or `ymd`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dates: Option<String>,
}

/// The mapping for one supplier's lists.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[expect(clippy::exhaustive_structs, reason = "a name and its value")]
pub struct SupplierMapping {
    /// The supplier's name.
    pub supplier: String,
    /// The choices.
    pub mapping: ListMapping,
}

/// A member's saved mappings.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct SupplierMappings {
    /// The mappings, sorted by supplier.
    pub mappings: Vec<SupplierMapping>,
}

/// A request to remove a saved mapping.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveMapping {
    /// The supplier's name.
    pub supplier: String,
}
