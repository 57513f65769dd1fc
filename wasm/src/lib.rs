//! The verifier for the web, behind wasm-bindgen.
//!
//! The package contains two builds. The default build exposes only [`medproof_core::plain::flat`], whose functions take
//! and return bytes. The npm package `@medproof/verify` encodes the requests and decodes the responses into typed
//! objects; see `wasm/npm/src/fields.ts`. Using `serde-wasm-bindgen` instead would make the download much larger. This
//! build also omits the standard library, whose allocator and panic messages take 8 KB. A panic traps, which JavaScript
//! sees as an exception.
//!
//! The `full` feature adds seller proofs and disclosed records, and returns objects for them. It is a separate build so
//! that most visitors do not have to download it.

#![cfg_attr(all(target_family = "wasm", not(feature = "full")), no_std)]

extern crate alloc;

mod client;
#[cfg(feature = "full")]
mod full;
mod functions;
#[cfg(target_family = "wasm")]
mod runtime;

pub use client::Client;
#[cfg(feature = "messages")]
pub use functions::read_message;
pub use functions::{check_fork, message_from_text, parse_scan, scan_codes};
