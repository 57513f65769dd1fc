//! One search for medicines, batches, packs, orders and members. Patients are searched through FHIR, which logs access.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::queries::search::types;
