//! The HTTP API and web pages.
//!
//! ```text
//! connection ─► observe ────► auth ───────────────► handler
//! TLS, limits   id, log,      token, rate limit,
//! and timeouts  and language  body, idempotency
//! ```

mod action_params;
pub mod android_app;
mod api_keys;
mod app_state;
pub mod body;
mod compression;
mod connection;
mod epcis;
mod fhir;
mod headers;
mod health;
mod idempotency;
pub mod limits;
mod login;
pub mod metrics;
pub mod middleware;
mod observe;
mod open;
pub mod openapi;
pub mod pages;
mod params;
mod request;
mod response;
mod route;
pub(crate) mod routes;
pub mod server;
mod staff;

pub use app_state::{AppState, Shared};
pub use epcis::capture::encoded as path_segment;
pub use idempotency::{IdempotencyStore, RequestDigest};
pub use pages::Pages;

use crate::api::code::Code;
use axum::{Router, extract::DefaultBodyLimit, middleware::from_fn_with_state};
use middleware::AuthMiddleware;
use std::sync::Arc;

/// Wraps `routes` in the auth and logging middleware.
pub fn guarded(routes: Router, auth: &Arc<AuthMiddleware>) -> Router {
    routes
        // The auth middleware enforces each endpoint's own body limit.
        .layer(DefaultBodyLimit::disable())
        .fallback(|| async { crate::api::problem::Problem::new(Code::RequestPath) })
        .layer(from_fn_with_state(Arc::clone(auth), middleware::pass))
        .layer(from_fn_with_state(Arc::clone(auth), observe::observe))
}
