//! Read-only views across features.

pub mod explorer;
pub mod items;
pub mod public;
pub mod sales;
pub mod search;
pub mod status;
pub mod stock;
