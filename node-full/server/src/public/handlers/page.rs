//! Handlers for the web pages and their static files.

use crate::http::{
    app_state::{AppState, SharedState},
    pages::StaticPages,
    request::RequestContext,
    response,
};
use axum::{
    extract::State,
    http::{HeaderMap, StatusCode},
    response::{Html, IntoResponse, Redirect, Response},
};
use medproof_basics::code::Code;
use medproof_core::encoding::Message;
use medproof_pharmacy::queries::public::service::demo;
use medproof_platform::api::problem::Problem;

/// Serves the patient page.
pub(crate) async fn index(State(app): State<SharedState>, context: RequestContext) -> Response {
    patient(&app, &context.headers)
}

/// Serves any other page or static file.
pub(crate) async fn file(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    if let Some(found) = app.pages.find(&context.path, &context.headers).or_else(|| anchor(&app, &context)) {
        return Ok(found);
    }
    // Redirect a folder path to its form with a trailing slash, because the folder's pages use relative URLs.
    let folder = format!("/{}/", context.path.trim_matches('/'));
    let page = app.pages.find(&folder, &context.headers).map(|_| Redirect::permanent(&folder).into_response());
    let placeholder =
        || (folder == "/console/").then(|| (StatusCode::NOT_FOUND, Html(PLACEHOLDER_PAGE)).into_response());
    page.or_else(placeholder).ok_or_else(|| Problem::new(Code::RequestPath))
}

/// Serves the trust anchor as the static file `anchor.mpanchor`. A user who loads a web page from this node already
/// trusts the node to supply the page's scripts, so the node can supply the trust anchor too.
fn anchor(app: &AppState, context: &RequestContext) -> Option<Response> {
    let name = Some(context.path.trim_start_matches('/')).filter(|name| *name == "anchor.mpanchor")?;
    StaticPages::default().with(name, app.node.anchors().in_use().to_bytes()).find(name, &context.headers)
}

/// Serves a demo chain's `demo.json` without its tokens.
pub(crate) async fn demo(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&demo::contents(&app.node)?))
}

/// Returns the patient page, or a placeholder if the node has no pages.
pub(crate) fn patient(app: &AppState, headers: &HeaderMap) -> Response {
    app.pages.find("", headers).unwrap_or_else(|| Html(PLACEHOLDER_PAGE).into_response())
}

const PLACEHOLDER_PAGE: &str = include_str!("no_pages.html");
