//! Exchange with other systems: EPCIS, FHIR, signed events and replication.

mod compat;
pub mod epcis;
pub mod events;
pub mod fhir;
pub mod replication;
