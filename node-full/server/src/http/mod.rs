//! The HTTP API and web pages.
//!
//! ```text
//! connection ─► observe ────► auth ───────────────► handler
//! TLS, limits   id, log,      token, rate limit,
//! and timeouts  and language  body, idempotency
//! ```

mod access_page;
pub mod android_app;
pub(crate) mod app_state;
mod backup_guard;
pub mod body;
pub mod clock_page;
pub(crate) mod compression;
mod connection;
pub mod contract_override;
pub mod countersigner;
pub(crate) mod handler;
pub(crate) mod headers;
pub(crate) mod idempotency;
pub mod limits;
pub mod metrics;
pub mod middleware;
pub(crate) mod observe;
mod official_lookup;
pub mod openapi;
pub mod pages;
pub(crate) mod params;
pub(crate) mod query;
pub(crate) mod request;
pub(crate) mod response;
pub(crate) mod route;
pub(crate) mod router;
pub mod server;
pub(crate) mod warnings;
mod widget_archive;

pub use crate::epcis::handlers::capture::encoded as path_segment;
pub use access_page::render_access_page;
pub use app_state::{AppState, SharedState};
use axum::{Router, extract::DefaultBodyLimit, middleware::from_fn_with_state};
pub use idempotency::{IdempotencyStore, RequestDigest};
use medproof_basics::code::Code;
use middleware::AuthMiddleware;
pub use pages::StaticPages;
pub use router::{ENDPOINTS, endpoints_at, find_endpoint};
use std::sync::Arc;

/// Wraps `routes` in the auth and logging middleware.
pub fn with_middleware(routes: Router, auth: &Arc<AuthMiddleware>) -> Router {
    routes
        // The auth middleware enforces each endpoint's own body limit.
        .layer(DefaultBodyLimit::disable())
        .fallback(|| async { medproof_platform::api::problem::Problem::new(Code::RequestPath) })
        .layer(from_fn_with_state(Arc::clone(auth), middleware::pass))
        .layer(from_fn_with_state(Arc::clone(auth), observe::observe))
}
