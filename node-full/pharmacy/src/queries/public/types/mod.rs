//! Request and response types of the public endpoints.

pub mod chain;
pub mod proof;
pub mod verification;
