//! Goods-in: receives a hospital's deliveries, whether or not their manufacturers are members.

pub mod service;
pub mod types;
