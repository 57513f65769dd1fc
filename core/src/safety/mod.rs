//! The safety list: every recall, withdrawal, lock and quarantine of a product or lot, in one region of the state tree.
//!
//! A proof shows *all* leaves of a slice. So a node can neither select the entries nor decide which spelling matches.
//!
//! ```text
//! SafetyProof ──Client::verify_safety_list──► SafetyList ──check(product, label, now)──► SafetyCheck
//! ```
//!
//! `docs/reference/safety-list.md` has the format and the threats.

mod list;
mod memory;
mod part;
mod proof;

pub use list::{SafetyCheck, SafetyGap, SafetyList};
pub(crate) use memory::{KnownNotice, NoticeMemory};
#[cfg(feature = "prove")]
pub use part::prove_slices;
pub use proof::SafetyProof;

use crate::{
    leaf::LeafFamily,
    state::{Path, Prefix},
};

/// Returns the prefix of all paths in the list.
pub fn list_prefix() -> Prefix {
    Prefix::new(&Path::new([(LeafFamily::Safety as u8) << 4; 32]), 4)
}
