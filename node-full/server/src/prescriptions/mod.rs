//! Prescriptions, and the mapping of their codes.

pub(crate) mod handlers;
pub(crate) mod routes;
