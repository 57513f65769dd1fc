//! Medicines: finding them by name, initials, code, holder or lot, and registering them.

use crate::{
    api::problem::Problem,
    http::{
        app_state::Shared,
        request::{self, RequestContext},
        response,
    },
    service::medicines::{self, MedicineQuery},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// Finds products whose names, initials, codes, holder or ATC code contain the words of `q`. Returns all products
/// without `q`.
pub(in crate::http) async fn find(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    if let Some(codes) = context.text("codes") {
        return Ok(response::json(&medicines::by_codes(&app.node, codes)?));
    }
    let query = MedicineQuery {
        text: context.text("q").unwrap_or_default(),
        offset: context.optional("from")?.unwrap_or(0),
        limit: context.optional("most")?,
        lot: context.text("lot").map(request::lot).transpose()?,
    };
    Ok(response::json(&medicines::search(&app.node, &query)?))
}

/// Registers a product.
pub(in crate::http) async fn register(
    State(app): State<Shared>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &medicines::register(&app, &request::call(&context)?, request).await?,
    ))
}

/// Changes a product, and its issuer if one is named.
pub(in crate::http) async fn change(
    State(app): State<Shared>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(StatusCode::CREATED, &medicines::change(&app, &request::call(&context)?, request).await?))
}

/// Registers another code of a product.
pub(in crate::http) async fn alias(
    State(app): State<Shared>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &medicines::add_alias(&app, &request::call(&context)?, request).await?,
    ))
}
