//! Keeps the safety list (`docs/reference/safety-list.md`, rules version 5).
//!
//! An entry is active while the leaf of its lot or product shows the measure, or while a member supports it with a letter.

mod entries;
mod mirror;
pub(crate) mod names;
pub(crate) mod notices;
mod quota;
mod supporters;
pub(crate) mod upkeep;

pub use entries::NoticeDetails;
pub(crate) use mirror::mirror;
pub use names::name_leaf;
pub use quota::ReportQuota;
pub use supporters::Supporters;
pub use upkeep::{SweepStep, owner_prefix};

/// Maximum number of keys in one event.
pub const MAX_KEYS: usize = 1_000;
