//! Stock without serials, such as infusion bags: counted by product, batch and location in a hash-chained journal.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Books and reads stock without serials.
pub mod service {
    pub use crate::compat::adapters::bulk::{
        adjust, anchor, balances, check_receipt, entries, location, receive, return_to_supplier, transfer, verify,
        write_off,
    };
    pub use medproof_pharmacy::domain::stock::counted::service::*;
}
pub use medproof_pharmacy::domain::stock::counted::types;
