//! The verifier for Kotlin, Swift and Python.
//!
//! This crate exposes [`medproof_core::plain`] and [`medproof_core::answer`] under the same names, and adds no logic.
//! Binary data is passed as byte arrays, times as Unix ms, and dates as days since 1970-01-01. The crate does not
//! access the clock, files or network.

#![warn(missing_docs, clippy::exhaustive_enums, clippy::exhaustive_structs)]

mod assessment;
mod bundle;
mod catalogue;
mod check;
mod client;
mod contract;
mod error;
mod functions;
mod grounds;
mod inquiry;
mod leaflet;
mod notice;
mod policy;
mod record;
mod search;
mod seller;
mod verdict;

pub use assessment::{Assessment, Choice, OpenQuestion, Overview, Replies};
pub use bundle::{Happening, MemberInfo, Opened, ProductInfo};
pub use catalogue::error_advice;
pub use check::{
    CheckReport, CheckRun, StoredAnswer, assess, assess_local, assess_many, assess_many_local, import_saved,
    with_later_warnings,
};
pub use client::Client;
pub use contract::ContractValue;
pub use error::ClientError;
pub use functions::{chain_key, check_fork, message_from_text, parse_scan, read_message, scan_codes};
pub use grounds::recall_grounds;
pub use inquiry::{Attempt, Fault, Finding, Inquiry, InquiryDetails, Question, Reply};
pub use leaflet::{Leaflet, LeafletAlerts, LeafletEdition, LeafletNode, LeafletPublication};
pub use notice::Recalled;
pub use policy::{Mode, Policy, Purpose};
pub use record::{Advanced, AnchorInfo, Contents, Many, ManySettled, Problem, Reading, ScanInfo, Settled};
pub use search::{assess_batch, search_recalls};
pub use seller::Seller;
pub use verdict::{Axes, Issuer, States, Verdict};

uniffi::setup_scaffolding!();
