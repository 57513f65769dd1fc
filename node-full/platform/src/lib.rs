//! The foundation that all of the node's features share: submitting events, projections, jobs, errors, accounts and
//! the audit log.

pub mod api;
pub mod audit;
pub mod auth;
pub mod checkpoint;
mod compat;
pub mod contract_log;
pub mod countersigner;
pub mod history;
pub mod job;
pub mod jpeg;
pub mod lot_packs;
pub mod permission;
pub mod projection;
pub mod submit;
pub mod tls;
pub mod witnesses;
