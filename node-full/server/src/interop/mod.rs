//! Exchange with other systems.

pub mod epcis;
pub mod events;
pub mod fhir;
pub mod replication;
