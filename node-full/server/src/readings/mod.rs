//! Temperature readings: importing loggers' files, and reading an item's series back.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::workflows::readings::types;
