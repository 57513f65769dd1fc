//! A member's stock: packs with serials, and counted stock without them.

pub mod counted;
pub mod handover;
pub mod inventory;
pub mod late;
pub(crate) mod notes;
pub(crate) mod temperature;

mod history;

pub use history::has_had;
