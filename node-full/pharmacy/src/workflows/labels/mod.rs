//! Marking goods: random serials, SSCCs, and printable GS1 DataMatrix labels for packs, cases and pallets.

pub mod service;
pub mod types;
