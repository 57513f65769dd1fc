//! Import and export of lists of medicines, batches and packs.

pub mod export;
pub mod import;
pub mod types;
