//! The operations that staff perform, built from the domain's parts.

pub mod corrections;
pub mod dispensing;
pub mod goods_in;
pub mod holds;
pub mod labels;
pub mod lists;
pub mod packs;
pub mod readings;
pub mod recalls;
pub mod reports;
pub mod stocktakes;
