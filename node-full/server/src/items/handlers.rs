//! Handlers for the details of packs, cases, batches and medicines.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    items::service::{Viewer, batch, item, medicine},
};
use axum::{extract::State, response::Response};
use medproof_core::identity::{Lot, ProductCode};
use serde::Serialize;
use tokio::task::block_in_place;

/// Returns the details of a scanned pack, case or pallet.
pub(crate) async fn item(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let code: String = context.required("code")?;
    respond(&app, &context, |viewer| item::details(viewer, &code))
}

/// Returns the details of a product.
pub(crate) async fn medicine(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| medicine::details(viewer, &product(&context)?))
}

/// Lists a product's lots.
pub(crate) async fn batches(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| batch::list(viewer, &product(&context)?, context.page()?))
}

/// Returns the details of a lot.
pub(crate) async fn batch(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| batch::details(viewer, &product(&context)?, &lot(&context)?))
}

/// Lists the member's packs of a lot.
pub(crate) async fn packs(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    respond(&app, &context, |viewer| batch::packs(viewer, &product(&context)?, &lot(&context)?, context.page()?))
}

fn respond<T: Serialize>(
    app: &SharedState,
    context: &RequestContext,
    query: impl FnOnce(&Viewer<'_>) -> Result<T, Problem>,
) -> Result<Response, Problem> {
    block_in_place(|| Ok(response::json(&query(&Viewer::new(app, context.caller()?)?)?)))
}

fn product(context: &RequestContext) -> Result<ProductCode, Problem> {
    request::product(&context.required::<String>("product")?)
}

fn lot(context: &RequestContext) -> Result<Lot, Problem> {
    request::lot(&context.required::<String>("lot")?)
}
