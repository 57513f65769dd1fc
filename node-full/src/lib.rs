//! A MedProof node: events in, blocks and proofs out.
//!
//! ```text
//! http, demo ─► service ─► ledger ─► api
//! ```
//!
//! Each layer uses only the layers to its right. The `medproof` binary is built on top of them.
//!
//! `medproof-rules` validates events, `medproof-consensus` agrees on blocks, and `medproof-store` stores them. This
//! crate connects the three and provides the interfaces for users and programs.

pub mod api;
pub mod demo;
pub mod http;
pub mod ledger;
pub mod service;
