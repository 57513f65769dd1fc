//! Orders, sales and deliveries.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Trade steps.
pub mod service {
    pub use crate::compat::adapters::trade::{book_receipt, book_return, check_receipt, run_document_exchange};
    pub use medproof_pharmacy::domain::trade::service::*;

    /// An index of trade steps by member, including expected deliveries and unshipped orders.
    pub mod parties {
        pub use crate::compat::TradeIndex;
    }
}

/// Trades
pub mod types {
    pub use medproof_pharmacy::domain::trade::types::*;

    /// Purchase orders
    pub mod orders {
        pub use crate::compat::bodies::{NewOrder, PurchaseOrder};
        pub use medproof_pharmacy::{domain::trade::types::orders::*, workflows::packs::types::MovementResult};
    }
}
