//! The verifier for the web: [`medproof_core::plain`] behind wasm-bindgen, without logic of its own.
//!
//! Records cross the boundary as JavaScript objects, and their TypeScript types are generated from the core crate. A
//! missing value is `null`, a `u64` is a `bigint`, and an error is thrown as a `Problem`. A panic traps, which
//! JavaScript sees as an exception.
//!
//! `wasm-pack build wasm` builds this crate alone. The npm package `@medproof/verify` in `wasm/npm` adds argument
//! checks, HTTP requests, storage and messages.

mod answer;
mod client;
mod convert;
mod fields;
mod functions;
mod inquiry;

pub use answer::{
    CheckRun, Locale, assess, assess_batch, assess_many, import_saved, recall_grounds, search_recalls,
    with_later_warnings,
};
pub use client::Client;
pub use functions::{check_fork, message_from_text, parse_scan, read_message, scan_codes, verify_signature};
pub use inquiry::{Inquiry, Reply};
