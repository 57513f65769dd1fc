//! Health checks and monitoring.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Readiness and health of this node.
pub mod service {
    pub use medproof_pharmacy::queries::status::service::*;

    /// The one list of warnings that `status`, `doctor`, the console, the metrics and the log show.
    pub mod warnings {
        pub use crate::compat::adapters::warnings::watch;
        pub use medproof_pharmacy::queries::status::service::warnings::*;
    }
}
pub use medproof_pharmacy::queries::status::types;
