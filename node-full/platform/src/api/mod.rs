//! The API's request and response types, errors and user-facing messages.
//!
//! The HTTP handlers, the CLI and the OpenAPI document at `/openapi.json` all share these types.

pub mod invalid;
pub mod names;
pub mod page;
pub mod problem;
pub mod warning;
