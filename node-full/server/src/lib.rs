//! The node's services and HTTP API, with one module per feature.
//!
//! ```text
//! routes ─► handlers ─► service ─► medproof-ledger, medproof-records
//! ```
//!
//! In each feature, `types` has the request and response types and `routes` declares the endpoints. `handlers`
//! translates between HTTP and `service`, which reads the ledger and builds the actions to submit to it.
//!
//! [`access`], [`api`], [`http`] and [`services`] are shared by all features.

pub mod access;
pub(crate) mod alerts;
pub mod api;
pub mod audit;
pub mod auth;
pub mod bulk;
pub mod catalogue;
mod compat;
pub(crate) mod contract_log;
pub mod contracts;
pub mod dispensing;
pub mod epcis;
pub mod events;
pub mod explorer;
pub mod fhir;
pub mod goods_in;
pub(crate) mod history;
pub mod http;
pub mod inventory;
pub mod items;
pub(crate) mod job;
pub mod labels;
pub mod leaflets;
pub mod medicines;
pub mod members;
pub mod packs;
pub(crate) mod projection;
pub mod public;
pub mod readings;
pub mod recalls;
pub mod replication;
pub(crate) mod reports;
pub mod search;
pub mod services;
pub mod status;
pub mod stocktakes;
pub mod suspects;
pub mod tls;
pub mod trade;

#[doc(hidden)]
pub use compat::PACK_ACTIONS;
