//! The adapter to the consensus engine: its trait implementations and wire encodings.

pub(crate) mod certificate;
pub(crate) mod codec;
pub(crate) mod context;
pub(crate) mod crypto;
pub(crate) mod messages;
