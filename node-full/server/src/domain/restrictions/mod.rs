//! Recall notices that a member enters for its own stock, and the quarantines that the node sets by itself.

pub(crate) mod blocking;
pub(crate) mod enforcement;
pub(crate) mod holds;
pub(crate) mod notices;
pub mod types;
