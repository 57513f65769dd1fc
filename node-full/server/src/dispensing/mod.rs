//! Dispensing to patients, and its reversal.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Dispensing to a patient
pub mod service {
    // ADAPT dispensing::service

    /// Dispensing from stock without serials.
    pub mod counted {
        pub use crate::workflows::dispensing::service::counted::*;
        // ADAPT dispensing::service::counted
    }

    /// Synchronizes patient records with the dispensings and returns on the ledger.
    pub mod sync {
        pub use crate::workflows::dispensing::service::sync::*;
        // ADAPT dispensing::service::sync
    }
}
pub use crate::workflows::dispensing::types;
