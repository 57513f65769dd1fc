//! Places, lists, shows, cancels and invoices purchase orders.

use crate::http::{
    app_state::SharedState,
    query::Query,
    request,
    request::{MemberContext, RequestContext},
    response, warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use clap::ValueEnum;
use medproof_core::identity::MemberId;
use medproof_pharmacy::{
    domain::trade::{
        service::{orders, orders::view::OrderQuery},
        types::orders::OrderStatus,
    },
    workflows::corrections,
};
use medproof_platform::api::{invalid, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// Places an order with a member or an outside supplier.
pub(crate) async fn create(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json_with_names(&context, &bytes)?;
    let order = orders::create(app.submitter(), &request::member_request(&context)?, &new).await?;
    let warning = block_in_place(|| orders::view::repeat_warning(&app.node, &order));
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &order), warning))
}

/// The filters for orders.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct OrderParams {
    /// One or more of open, partly-delivered, delivered and cancelled, separated by commas.
    status: Option<String>,
    /// The buyer's member ID.
    buyer: Option<u32>,
    /// A member ID, or a part of an outside supplier's name.
    supplier: Option<String>,
    /// The code of an ordered product.
    product: Option<String>,
    /// The `next` value of the previous page.
    before: Option<String>,
    /// The maximum number of results.
    most: Option<usize>,
}

/// Lists the purchases and sales of the caller's member.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<OrderParams>,
) -> Result<Response, Problem> {
    let statuses = query.status.as_deref().into_iter().flat_map(|text| text.split(','));
    let query = OrderQuery {
        statuses: statuses.map(status).collect::<Result<_, _>>()?,
        buyer: query.buyer.map(MemberId),
        supplier: query.supplier.as_deref(),
        product: query.product.as_deref().map(request::product).transpose()?,
        before: query.before.as_deref(),
        limit: query.most,
    };
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::view::list(&app.node, member, &query))?))
}

/// Returns one order, by its number or ID.
pub(crate) async fn show(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::show(&app.node, member, &name))?))
}

/// Cancels the outstanding part of an order.
pub(crate) async fn cancel(
    State(app): State<SharedState>,
    context: MemberContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let cancellation = request::json_with_names(&context, &bytes)?;
    Ok(response::json(
        &orders::cancel(app.submitter(), &request::member_request(&context)?, &name, &cancellation).await?,
    ))
}

/// Counts a delivery for an order afterwards.
pub(crate) async fn assign(
    State(app): State<SharedState>,
    context: MemberContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let assignment = request::json(&context, &bytes)?;
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| corrections::assignment::assign(&app.node, member, &name, &assignment))?))
}

/// Issues an invoice for an order.
pub(crate) async fn create_invoice(
    State(app): State<SharedState>,
    context: MemberContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json_with_names(&context, &bytes)?;
    let invoice = orders::invoices::create(app.submitter(), &request::member_request(&context)?, &name, &new).await?;
    Ok(response::with_status(StatusCode::CREATED, &invoice))
}

/// Issues a credit note for an order.
pub(crate) async fn create_credit_note(
    State(app): State<SharedState>,
    context: MemberContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json_with_names(&context, &bytes)?;
    let note = orders::credit_notes::create(app.submitter(), &request::member_request(&context)?, &name, &new).await?;
    Ok(response::with_status(StatusCode::CREATED, &note))
}

/// Lists an order's credit notes.
pub(crate) async fn list_credit_notes(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::credit_notes::list(&app.node, member, &name))?))
}

/// Lists an order's invoices.
pub(crate) async fn list_invoices(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::invoices::list(&app.node, member, &name))?))
}

fn status(text: &str) -> Result<OrderStatus, Problem> {
    let expected = "open, partly-delivered, delivered, cancelled";
    OrderStatus::from_str(text.trim(), true)
        .map_err(|_| invalid::parameter("status").because("invalid.choice").with("expected", expected))
}
