//! Marking goods: random serials, SSCCs, and printable GS1 DataMatrix labels for packs, cases and pallets.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::workflows::labels::{service, types};
