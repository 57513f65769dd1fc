//! Booking and reading stock without serials.

use crate::{
    api::problem::Problem,
    bulk::{
        service::{self, Booking, overview, requests},
        types::{JournalAnchored, JournalEntry, JournalPage},
    },
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    services::Services,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use serde::de::DeserializeOwned;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Books a receipt.
pub(crate) async fn receive(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    book(&app, &context, &bytes, requests::receive)
}

/// Books a move.
pub(crate) async fn transfer(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    book(&app, &context, &bytes, requests::transfer)
}

/// Books a write-off.
pub(crate) async fn write_off(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    book(&app, &context, &bytes, requests::write_off)
}

/// Books a return to the supplier.
pub(crate) async fn return_to_supplier(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    book(&app, &context, &bytes, requests::return_to_supplier)
}

/// Lists the balances.
pub(crate) async fn balances(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let (member, filter) = (context.caller()?.member, filter(&context)?);
    Ok(response::json(&block_in_place(|| overview::list(&app, member, &filter, context.text("location")))?))
}

/// Returns a page of the journal.
pub(crate) async fn journal(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let (member, filter) = (context.caller()?.member, filter(&context)?);
    let (before, limit) = (context.optional("before")?, context.optional("most")?);
    Ok(response::json(&block_in_place(|| overview::journal_page(&app, member, &filter, before, limit))?))
}

/// Checks the journal.
pub(crate) async fn verify(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::verify(&app, member))?))
}

/// Anchors the journal.
pub(crate) async fn anchor(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&JournalAnchored { anchored_entries: service::anchor(&app, context.caller()?.member).await? }))
}

fn book<R: DeserializeOwned>(
    services: &Services,
    context: &RequestContext,
    bytes: &[u8],
    perform: impl FnOnce(&Services, Booking<'_>, &R) -> Result<Vec<JournalEntry>, Problem>,
) -> HandlerResult {
    let (request, caller) = (request::json(context, bytes)?, context.caller()?);
    let booking = Booking { member: caller.member, staff: &caller.subject, request: context.call };
    let entries = block_in_place(|| perform(services, booking, &request))?;
    Ok(response::with_status(StatusCode::CREATED, &JournalPage { entries, next: None }))
}

fn filter(context: &RequestContext) -> Result<overview::Filter, Problem> {
    Ok(overview::Filter {
        product: context.text("product").map(request::product).transpose()?,
        lot: context.text("lot").map(request::lot).transpose()?,
    })
}
