//! The FHIR R4 API for patients' records.

pub(crate) mod service;
pub mod types;
