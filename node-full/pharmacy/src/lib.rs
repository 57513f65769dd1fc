//! The pharmacy's logic. It knows nothing of HTTP.
//!
//! Each layer uses only those below it, and the features within a layer form no cycle.
//!
//! ```text
//! queries ─► automation ─► workflows ─► domain ─► medproof-platform
//! ```

pub mod automation;
mod compat;
pub mod domain;
pub mod queries;
pub mod workflows;
