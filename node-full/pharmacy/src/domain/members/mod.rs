//! Members, their keys, validators and chain parameters.

pub mod service;
pub mod types;
