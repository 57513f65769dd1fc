//! Members, their keys, validators and chain parameters.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::domain::members::{service, types};
