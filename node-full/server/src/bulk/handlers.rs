//! Booking and reading stock without serials.

use crate::http::{
    app_state::SharedState,
    params::CursorParams,
    query::Query,
    request,
    request::{MemberContext, RequestContext},
    response, warnings,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_ledger::node::Node;
use medproof_pharmacy::{
    domain::stock::counted::{
        service,
        service::{Booking, overview, repeats, requests, sales},
        types::{JournalAnchored, JournalEntry, JournalPage, StockDeliveryRequest, StockWriteOffRequest},
    },
    domain::stock::{handover, late::LateParams},
    domain::trade::service::orders::shipments,
    workflows::corrections::{late_move, removal},
    workflows::goods_in::service::adapters,
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::{Deserialize, de::DeserializeOwned};
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Books a receipt.
pub(crate) async fn receive(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    let (entries, found) = adapters::receive_with_warnings(app.submitter(), call, &request, context.language).await?;
    Ok(warnings::attach(created(entries), found))
}

/// Books a move.
pub(crate) async fn transfer(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let late = late.checked(&app.node, context.caller()?)?;
    hand_out(&app.node, &context, &bytes, |node, booking, request| match &late {
        Some(late) => late_move::book(node, booking, request, late),
        None => requests::transfer(node, booking, request),
    })
}

/// Books a write-off.
pub(crate) async fn write_off(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let late = late.checked(&app.node, context.caller()?)?;
    let mut warning = None;
    let response = book(&app.node, &context, &bytes, |node, origin, request: &StockWriteOffRequest<_>| {
        warning = requests::hold_warning(node, origin, request.location.as_deref(), &request.lines);
        requests::write_off_as_of(node, origin, request, late.as_ref())
    })?;
    Ok(warnings::attach(response, warning))
}

/// Reverses a write-off or a return.
pub(crate) async fn reverse(State(app): State<SharedState>, context: MemberContext, bytes: Bytes) -> HandlerResult {
    let request = request::json(&context, &bytes)?;
    let call = request::member_request(&context)?;
    Ok(created(block_in_place(|| removal::reverse(&app.node, &app.records, call, &request))?))
}

/// Books a return to the supplier.
pub(crate) async fn return_to_supplier(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let late = late.checked(&app.node, context.caller()?)?;
    let mut found = Vec::new();
    let response = book(&app.node, &context, &bytes, |node, origin, request: &StockDeliveryRequest<_>| {
        found.extend(requests::hold_warning(node, origin, request.location.as_deref(), &request.lines));
        let (entries, warning) = requests::return_with_warning(node, origin, request, late.as_ref())?;
        found.extend(warning);
        Ok(entries)
    })?;
    Ok(warnings::attach(response, found))
}

/// Books a shipment to a customer.
pub(crate) async fn ship(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let late = late.checked(&app.node, context.caller()?)?;
    hand_out(&app.node, &context, &bytes, |node, origin, request| sales::ship(node, origin, request, late.as_ref()))
}

/// Books a customer's return.
pub(crate) async fn take_back(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let late = late.checked(&app.node, context.caller()?)?;
    book(&app.node, &context, &bytes, |node, origin, request| sales::take_back(node, origin, request, late.as_ref()))
}

/// The order whose shipments are wanted.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ShipmentParams {
    /// The order's number or ID.
    order: Option<String>,
}

/// Lists counted shipments and returns.
pub(crate) async fn shipments(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ShipmentParams>,
) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| match &query.order {
        Some(order) => shipments::of_order(&app.node, member, order),
        None => shipments::incoming(&app.node, member),
    })?))
}

/// The filters for balances and journal entries.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct BatchParams {
    /// GTIN-14, or scheme:code.
    product: Option<String>,
    /// A batch number.
    lot: Option<String>,
}

/// The location of balances.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct LocationParams {
    /// A ward's name or a site number.
    location: Option<String>,
}

/// Lists the balances.
pub(crate) async fn balances(
    State(app): State<SharedState>,
    context: RequestContext,
    batch: Query<BatchParams>,
    query: Query<LocationParams>,
) -> HandlerResult {
    let (member, filter) = (context.caller()?.member, filter(&batch)?);
    Ok(response::json(&block_in_place(|| overview::list(&app.node, member, &filter, query.location.as_deref()))?))
}

/// Returns a page of the journal.
pub(crate) async fn journal(
    State(app): State<SharedState>,
    context: RequestContext,
    batch: Query<BatchParams>,
    cursor: Query<CursorParams>,
) -> HandlerResult {
    let (member, filter) = (context.caller()?.member, filter(&batch)?);
    let CursorParams { before, most: limit } = *cursor;
    Ok(response::json(&block_in_place(|| overview::journal_page(&app.node, member, &filter, before, limit))?))
}

/// Checks the journal.
pub(crate) async fn verify(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::verify(&app.node, member))?))
}

/// Anchors the journal.
pub(crate) async fn anchor(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&JournalAnchored {
        anchored_entries: service::anchor(app.submitter(), context.caller()?.member).await?,
    }))
}

fn book<R: DeserializeOwned>(
    node: &Node,
    context: &RequestContext,
    bytes: &[u8],
    perform: impl FnOnce(&Node, Booking<'_>, &R) -> Result<Vec<JournalEntry>, Problem>,
) -> HandlerResult {
    let request = request::json(context, bytes)?;
    let booking = booking(context)?;
    block_in_place(|| {
        let entries = perform(node, booking, &request)?;
        let warning = repeats::committed_warning(node, booking.member, &entries);
        Ok(warnings::attach(created(entries), warning))
    })
}

/// Like [`book`], with the warnings for goods that go on towards a patient.
fn hand_out<R: DeserializeOwned>(
    node: &Node,
    context: &RequestContext,
    bytes: &[u8],
    perform: impl FnOnce(&Node, Booking<'_>, &R) -> Result<Vec<JournalEntry>, Problem>,
) -> HandlerResult {
    let mut doubts = Vec::new();
    let response = book(node, context, bytes, |node, booking, request| {
        perform(node, booking, request)
            .inspect(|entries| doubts = handover::booking_warnings(node, booking.member, entries))
    })?;
    Ok(warnings::attach(response, doubts.into_iter().chain(handover::outage_warning(node))))
}

fn booking(context: &RequestContext) -> Result<Booking<'_>, Problem> {
    let caller = context.caller()?;
    Ok(Booking { member: caller.member, staff: &caller.subject, request: context.call })
}

fn created(entries: Vec<JournalEntry>) -> Response {
    response::with_status(StatusCode::CREATED, &JournalPage { entries, next: None })
}

fn filter(query: &BatchParams) -> Result<overview::Filter, Problem> {
    Ok(overview::Filter {
        product: query.product.as_deref().map(request::product).transpose()?,
        lot: query.lot.as_deref().map(request::lot).transpose()?,
    })
}
