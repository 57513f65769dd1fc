//! The node's HTTP API and background tasks, with one module for each feature.
//!
//! ```text
//! routes ─► handlers ─► medproof-interop ─► medproof-pharmacy ─► medproof-platform
//! ```
//!
//! In each feature, `routes` declares the endpoints, and `handlers` translates between HTTP and the crates below. A
//! feature also re-exports its `service` and `types` from those crates, under their released paths.
//!
//! [`access`], [`http`] and [`services`] are shared by all features.

pub mod access;
pub(crate) mod alerts;
pub mod audit;
pub mod auth;
pub mod bulk;
pub mod catalogue;
mod compat;
pub mod contracts;
pub mod dispensing;
pub mod epcis;
pub mod events;
pub mod explorer;
pub mod fhir;
pub mod goods_in;
pub mod http;
pub mod inventory;
pub mod items;
pub mod labels;
pub mod leaflets;
pub mod medicines;
pub mod members;
pub mod packs;
pub(crate) mod prescriptions;
pub mod public;
pub mod readings;
pub mod recalls;
pub(crate) mod reports;
pub(crate) mod sales;
pub mod search;
pub mod services;
pub mod status;
pub mod stocktakes;
pub mod suspects;
pub mod trade;

#[doc(hidden)]
pub use crate::compat::PACK_ACTIONS;
pub use medproof_interop::replication;
pub use medproof_platform::{api, tls};
