//! The private parts of public reports: note, place and photo.

pub(crate) mod handlers;
pub(crate) mod jpeg;
pub(crate) mod routes;
pub(crate) mod service;
pub(crate) mod types;
