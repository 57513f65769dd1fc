//! The API's request and response types, errors and user-facing messages.
//!
//! The HTTP handlers, the CLI and the OpenAPI description at `/openapi.json` all share these types.

pub mod account;
pub mod alert;
pub mod api_key;
pub(crate) mod caller;
pub mod chain;
pub mod code;
pub mod dispensing;
pub mod error;
pub mod goods;
pub mod health;
pub(crate) mod identifiers;
pub(crate) mod invalid;
pub mod inventory;
pub mod json;
pub mod list;
pub mod medicine;
pub mod member;
pub mod messages;
pub mod names;
pub mod network;
pub mod packs;
pub mod patient;
pub mod phrases;
pub mod problem;
pub mod proof;
pub mod recall;
pub mod recorded;
pub mod report;
pub(crate) mod role;
pub mod stock;
pub mod text;
pub mod trade;
pub mod verification;
