//! The alert inbox.

pub(crate) mod handlers;
pub(crate) mod routes;
