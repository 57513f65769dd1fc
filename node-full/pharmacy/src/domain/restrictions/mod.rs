//! Recall notices that a member enters for its own stock, and the quarantines that the node sets by itself.

pub mod blocking;
pub mod enforcement;
pub mod holds;
pub mod notices;
pub mod types;
