//! Prescriptions, and the comparison of a dispensing with them. The patient record store keeps them as FHIR resources.

pub(crate) mod check;
pub mod codes;
pub mod entry;
pub(crate) mod list;
mod measure;
pub mod types;
mod validity;
