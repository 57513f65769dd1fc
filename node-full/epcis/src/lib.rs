//! EPCIS documents: parsing, validation, the CBV event hash, and mapping to ledger events.
//!
//! ```text
//! bytes ── source ── Document ── ReceivedEvent ── Event ──┬─ event_hash   event ID
//!                                                         ├─ mapping      ledger events
//!                                                         └─ query        filters and index keys
//! ```
//!
//! The crate is pure: it uses no files, clock or network. `source` converts XML and other encodings to UTF-8 JSON,
//! which all other modules work on. The standard's contexts are built in and never fetched.

#![forbid(unsafe_code)]
#![warn(missing_docs, clippy::exhaustive_enums, clippy::exhaustive_structs)]

pub mod case_number;
pub mod context;
pub mod document;
pub mod epc;
pub mod error;
pub mod event;
pub mod event_hash;
pub mod identifier;
pub mod json;
pub mod mapping;
pub mod problem;
pub mod query;
pub mod response;
pub mod sensor;
pub mod source;
pub mod text;
pub mod time;
pub mod words;

mod budget;
mod compat;
mod encoding;
mod intake;
mod json_text;
mod lot_data;
mod pointer;
mod pre_hash;
mod shape;
mod uri;
mod xml;

#[doc(hidden)]
pub use compat::*;
