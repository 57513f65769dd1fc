//! The FHIR R4 API for patients' records.

pub mod service;
pub mod types;
