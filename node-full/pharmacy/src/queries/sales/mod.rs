//! A period's stock in money, and its dispensings with their prices and trace codes.
//!
//! Only closed months are stored. The rest follows from the stock book, so it covers every route and every kind of stock.

mod batch_account;
mod books;
mod closing;
pub mod comparison;
pub mod dispensings;
pub mod export;
pub(crate) mod handovers;
mod holding;
mod late_sales;
mod movements;
mod origin;
mod page;
mod removals;
mod resales;
mod resized;
mod statement;
mod terms;
pub mod types;
pub mod value;
