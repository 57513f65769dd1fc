//! The private parts of public reports: note, place and photo.

pub(crate) mod handlers;
pub(crate) mod routes;
