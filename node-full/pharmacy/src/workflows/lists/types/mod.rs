//! The requests and responses of list imports.

pub mod columns;
pub mod import;
