//! Stock without serials, such as infusion bags: counted by product, batch and location in a hash-chained journal.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Books and reads stock without serials.
pub mod service {
    pub use crate::domain::stock::counted::service::*;
    // ADAPT bulk::service
}
pub use crate::domain::stock::counted::types;
