//! The HTTP API and web pages.
//!
//! ```text
//! connection ─► observe ────► auth ───────────────► handler
//! TLS, limits   id, log,      token, rate limit,
//! and timeouts  and language  body, idempotency
//! ```

mod action_params;
pub mod android_app;
mod answer;
mod api_keys;
mod app_state;
mod ask;
pub mod body;
mod compression;
mod epcis;
mod fhir;
pub mod gate;
mod headers;
mod health;
pub mod limits;
mod login;
pub mod metrics;
mod observe;
mod open;
pub mod openapi;
pub mod pages;
mod params;
mod replay;
mod route;
pub(crate) mod routes;
pub mod server;
mod staff;
mod stream;

pub use app_state::{AppState, Shared};
pub use epcis::capture::encoded as path_segment;
pub use pages::Pages;
pub use replay::{Call, Replay};

use crate::api::code::Code;
use axum::{Router, extract::DefaultBodyLimit, middleware};
use gate::Gate;
use std::sync::Arc;

/// Wraps `routes` in the auth and logging middleware.
pub fn guarded(routes: Router, gate: &Arc<Gate>) -> Router {
    routes
        // The auth middleware enforces each endpoint's own body limit.
        .layer(DefaultBodyLimit::disable())
        .fallback(|| async { crate::api::problem::Problem::new(Code::RequestPath) })
        .layer(middleware::from_fn_with_state(Arc::clone(gate), gate::pass))
        .layer(middleware::from_fn_with_state(Arc::clone(gate), observe::observe))
}
