//! Goods-in: receives a hospital's deliveries, whether or not their manufacturers are members.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::workflows::goods_in::types;
