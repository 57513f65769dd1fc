//! The FHIR R4 API for patients' records.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_interop::fhir::types;
