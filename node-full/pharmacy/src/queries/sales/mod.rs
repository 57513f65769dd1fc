//! A period's stock in money, and its dispensings with their prices and trace codes.
//!
//! Nothing here is stored. It follows from the stock book, so it covers every route and every kind of stock.

pub mod comparison;
pub mod dispensings;
pub mod export;
pub(crate) mod handovers;
mod holding;
mod movements;
pub mod types;
pub mod value;
