//! The FHIR R4 API for patients' records.

pub(crate) mod handlers;
pub(crate) mod routes;
pub(crate) mod service;
pub mod types;
