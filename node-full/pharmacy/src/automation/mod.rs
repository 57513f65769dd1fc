//! Work that the node does by itself.

pub mod contracts;
