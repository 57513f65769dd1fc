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
pub mod audit;
pub mod auth;
pub mod automation;
pub mod bulk;
pub mod catalogue;
mod compat;
pub mod contracts;
pub mod dispensing;
pub mod domain;
pub mod epcis;
pub mod events;
pub mod explorer;
pub mod fhir;
pub mod goods_in;
pub mod http;
pub mod interop;
pub mod inventory;
pub mod items;
pub mod labels;
pub mod leaflets;
pub mod medicines;
pub mod members;
pub mod packs;
pub mod platform;
pub mod public;
pub mod queries;
pub mod readings;
pub mod recalls;
pub(crate) mod reports;
pub mod search;
pub mod services;
pub mod status;
pub mod stocktakes;
pub mod suspects;
pub mod trade;
pub mod workflows;

#[doc(hidden)]
pub use crate::compat::PACK_ACTIONS;
pub use crate::{
    interop::replication,
    platform::{api, tls},
};
