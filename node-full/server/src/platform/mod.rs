//! The foundation that all features share.

pub mod api;
pub mod audit;
pub mod auth;
pub(crate) mod contract_log;
pub(crate) mod history;
pub(crate) mod job;
pub(crate) mod jpeg;
pub(crate) mod permission;
pub(crate) mod projection;
pub mod submit;
pub mod tls;
pub mod witnesses;
