//! Lists of medicines, lots and packs: what registering them would do, and the events that do it.
//!
//! ```text
//! List ─► Plan::of(index, member, today) ─┬─ what is new, what is there, what is refused: the preview
//!                                         └─ steps: products, then lots, then packs
//! ```
//!
//! A plan looks at the newest state alone, so the same list a second time has no steps.

mod part;
mod plan;
mod register;
mod step;
mod workflow;

pub use part::{Part, parts};
pub use plan::{Count, Fate, Outcome, Plan};
pub use step::Step;
pub(crate) use workflow::{apply, prepare, preview};

use crate::api::{
    fault::Fault,
    messages::{self, Language},
};
use serde_json::{Value, json};

/// A refusal of a list, as the node has others.
pub fn fault(cause: &medproof_lists::Fault) -> Fault {
    cause.values().iter().fold(Fault::new(cause.code()), |fault, (name, value)| fault.with(name, value))
}

/// A refusal of one row, or a note about it, in the caller's language.
pub fn view(cause: &medproof_lists::Fault, language: Language) -> Value {
    let values = cause.values().iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
    let told = messages::tell(cause.code().as_str(), &values, language);
    json!({
        "type": cause.code().as_str(), "row": cause.row(), "column": cause.value("column"),
        "title": told.title, "detail": told.detail, "next": told.next,
    })
}
