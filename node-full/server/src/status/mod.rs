//! Health checks and monitoring.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Readiness and health of this node.
pub mod service {
    pub use crate::queries::status::service::*;

    /// The one list of warnings that `status`, `doctor`, the console, the metrics and the log show.
    pub mod warnings {
        pub use crate::{compat::adapters::warnings::watch, queries::status::service::warnings::*};
    }
}
pub use crate::queries::status::types;
