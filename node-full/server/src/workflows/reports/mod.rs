//! The private parts of public reports: note, place and photo.

pub(crate) mod service;
pub mod submission_types;
pub(crate) mod submissions;
pub(crate) mod types;
