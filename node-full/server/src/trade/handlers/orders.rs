//! Places, lists, shows, cancels and invoices purchase orders.

use crate::{
    api::{invalid, problem::Problem},
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    trade::{
        service::orders::{self, view::OrderQuery},
        types::orders::OrderStatus,
    },
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use clap::ValueEnum;
use medproof_core::identity::MemberId;
use tokio::task::block_in_place;

/// Places an order with a member or an outside supplier.
pub(crate) async fn create(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json_with_names(&context, &bytes)?;
    let order = orders::create(&app, &request::member_request(&context)?, &new).await?;
    Ok(response::with_status(StatusCode::CREATED, &order))
}

/// Lists the purchases and sales of the caller's member.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let statuses = context.text("status").into_iter().flat_map(|text| text.split(','));
    let query = OrderQuery {
        statuses: statuses.map(status).collect::<Result<_, _>>()?,
        buyer: context.optional("buyer")?.map(MemberId),
        supplier: context.text("supplier"),
        product: context.text("product").map(request::product).transpose()?,
        before: context.text("before"),
        limit: context.optional("most")?,
    };
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::view::list(&app, member, &query))?))
}

/// Returns one order, by its number or ID.
pub(crate) async fn show(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::show(&app, member, &name))?))
}

/// Cancels the outstanding part of an order.
pub(crate) async fn cancel(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let cancellation = request::json_with_names(&context, &bytes)?;
    Ok(response::json(&orders::cancel(&app, &request::member_request(&context)?, &name, &cancellation).await?))
}

/// Issues an invoice for an order.
pub(crate) async fn create_invoice(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json_with_names(&context, &bytes)?;
    let invoice = orders::invoices::create(&app, &request::member_request(&context)?, &name, &new).await?;
    Ok(response::with_status(StatusCode::CREATED, &invoice))
}

/// Lists an order's invoices.
pub(crate) async fn list_invoices(
    State(app): State<SharedState>,
    context: RequestContext,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| orders::invoices::list(&app, member, &name))?))
}

fn status(text: &str) -> Result<OrderStatus, Problem> {
    let expected = "open, partly-delivered, delivered, cancelled";
    OrderStatus::from_str(text.trim(), true)
        .map_err(|_| invalid::parameter("status").because("invalid.choice").with("expected", expected))
}
