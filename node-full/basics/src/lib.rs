//! Basics that all of the node's crates share: errors and their messages, configuration, the clock, the data folder and
//! its key files, and outbound HTTP.

pub mod alert;
pub mod blocking;
pub mod caller;
pub mod clock;
pub mod code;
mod compat;
pub mod config;
pub mod db;
pub mod error;
pub mod folder;
pub mod group_commit;
pub mod http_client;
pub mod identifiers;
pub mod json;
pub mod keyring;
pub mod log_queue;
pub mod messages;
pub mod phrases;
pub mod role;

pub mod search;
pub mod text;

pub use db::rows;
