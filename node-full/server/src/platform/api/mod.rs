//! The API's request and response types, errors and user-facing messages.
//!
//! The HTTP handlers, the CLI and the OpenAPI document at `/openapi.json` all share these types.

pub(crate) mod invalid;
pub mod names;
pub(crate) mod page;
pub mod problem;
pub mod warning;
