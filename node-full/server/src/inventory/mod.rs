//! A member's stock, wards, reorder levels and statistics.

pub(crate) mod handlers;
pub(crate) mod routes;

/// A member's internal inventory
pub mod service {
    pub use crate::compat::Inventory;
}
pub use medproof_pharmacy::domain::stock::inventory::types;
