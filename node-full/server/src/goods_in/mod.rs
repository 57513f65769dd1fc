//! Goods-in: receives a hospital's deliveries, whether or not their manufacturers are members.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Requests and responses.
pub mod types {
    pub use crate::compat::bodies::{DeliveryLine, NewDelivery};
    pub use medproof_pharmacy::workflows::goods_in::types::*;
}
