//! Imports lists of medicines, lots and packs: previews the changes and builds the events.
//!
//! ```text
//! List ─► Plan::of(index, member, today) ─┬─ preview: new, known and rejected rows
//!                                         └─ steps: products, then lots, then packs, then cases and quantities
//! ```
//!
//! A plan depends only on the newest state, so importing the same list again produces no steps.

mod cases;
mod differences;
mod layout;
pub(crate) mod origin;
mod part;
mod plan;
mod receiving;
mod register;
mod step;
pub mod suppliers;
mod terms;
mod workflow;

pub(crate) use layout::column_reading;
pub use layout::{ReadFile, read_list};
use medproof_basics::{messages, messages::Language};
pub use medproof_platform::api::invalid::to_node_error;
pub use part::{ImportChunk, parts, parts_in_tree_order};
pub use plan::{ImportPlan, OutcomeCounts, RowOutcome, RowPreview};
use serde_json::{Value, json};
pub use step::ImportStep;
pub use workflow::{apply, prepare, prepare_as, prepare_stock, preview};

/// Formats an error or note about one row in the caller's language.
pub fn view(cause: &medproof_lists::ListError, language: Language) -> Value {
    let values = cause.values().iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
    let message = messages::render(cause.code().as_str(), &values, language);
    json!({
        "type": cause.code().as_str(), "row": cause.row(), "column": cause.value("column"),
        "title": message.title, "detail": message.detail, "next": message.next,
    })
}
