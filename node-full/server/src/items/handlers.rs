//! Handlers for the details of packs, cases, batches and medicines.

use crate::http::{
    app_state::SharedState,
    params::{PageParams, ProductParams},
    query::Query,
    request::{RequestContext, lot, product},
    response,
};
use axum::{extract::State, response::Response};
use medproof_pharmacy::queries::items::service::{Viewer, batch, item, medicine};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::task::block_in_place;

/// A scanned item.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ItemParams {
    /// The scan of the pack, case or pallet.
    code: String,
}

/// Returns the details of a scanned pack, case or pallet.
pub(crate) async fn item(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ItemParams>,
) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| item::details(viewer, &query.code))
}

/// Returns the details of a product.
pub(crate) async fn medicine(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ProductParams>,
) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| medicine::details(viewer, &product(&query.product)?))
}

/// Lists a product's lots.
pub(crate) async fn batches(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ProductParams>,
    page: Query<PageParams>,
) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| batch::list(viewer, &product(&query.product)?, page.checked()?))
}

/// A lot.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct LotParams {
    /// GTIN-14, or scheme:code.
    product: String,
    /// The lot.
    lot: String,
}

/// Returns the details of a lot.
pub(crate) async fn batch(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<LotParams>,
) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| batch::details(viewer, &product(&query.product)?, &lot(&query.lot)?))
}

/// Lists the member's packs of a lot.
pub(crate) async fn packs(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<LotParams>,
    page: Query<PageParams>,
) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| {
        batch::packs(viewer, &product(&query.product)?, &lot(&query.lot)?, page.checked()?)
    })
}

fn respond<T: Serialize>(
    app: &SharedState,
    context: &RequestContext,
    query: impl FnOnce(&Viewer<'_>) -> Result<T, Problem>,
) -> Result<Response, Problem> {
    block_in_place(|| Ok(response::json(&query(&Viewer::new(app.submitter(), context.caller()?)?)?)))
}
