//! One search for medicines, batches, packs, orders and members. Patients are searched through FHIR, which logs access.

pub mod service;
pub mod types;
