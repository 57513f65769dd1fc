//! Members, their keys, validators and chain parameters.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use crate::domain::members::{service, types};
