//! The answer that a person reads: tone, headline, lines, next step, open question and expiry.
//!
//! ```text
//! CheckRun ──► Facts ──► decide(facts, replies, now) ──► Decision ──► Catalogue ──► Assessment
//! asks nodes   storable  pure                            message keys               text
//! ```
//!
//! Pages, widget, apps and libraries only show an [`Assessment`]. `docs/reference/client.md` lists the rules.

/// Declares plain records that the bindings pass on.
macro_rules! records {
    ($($record:item)*) => {$(
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize), serde(rename_all = "camelCase"))]
        #[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
        #[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
        $record
    )*};
}

/// Declares plain enums that the bindings pass on.
macro_rules! enums {
    ($($record:item)*) => {$(
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize), serde(rename_all = "kebab-case"))]
        #[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
        #[expect(clippy::exhaustive_enums, reason = "clients must handle every variant")]
        $record
    )*};
}

mod assess;
mod check;
mod date;
mod decision;
mod facts;
mod grounds;
mod listed;
mod message;
mod overview;
mod reasons;
mod records;
mod rules;
mod search;
mod situation;
mod typed_batch;

pub use assess::{assess, decide};
pub use check::{CheckItem, CheckReport, CheckRun, MAX_NAMED_LOTS, MAX_PROVED_LOTS, with_later_warnings};
pub use date::Timestamp;
pub use decision::{Decision, Prompt, PromptChoice};
pub use facts::{Facts, SavedVerdict};
pub use grounds::recall_grounds;
pub use message::{Argument, Catalogue, Message};
pub use overview::assess_many;
pub use records::*;
pub use search::{ListedMedicine, RecallSearch, search_recalls};
pub use typed_batch::assess_batch;
