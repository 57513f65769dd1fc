//! Prescriptions, and the comparison of a dispensing with them. The patient record store keeps them as FHIR resources.

pub(crate) mod check;
pub mod codes;
mod copies;
pub mod entry;
pub mod equivalence;
mod likeness;
pub(crate) mod list;
mod measure;
mod objections;
mod orders;
mod possible_copies;
mod remainder;
mod rivals;
pub mod types;
mod validity;
