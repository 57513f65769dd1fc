//! Medicines: finding them by name, initials, code, holder or lot, and registering them.

pub(crate) mod corrections;
pub(crate) mod export;
pub(crate) mod import;

use crate::http::{
    app_state::SharedState,
    query::Query,
    request,
    request::{MemberContext, RequestContext},
    response, warnings,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::domain::{
    controlled,
    medicines::{service, service::MedicineQuery, types::NewMedicine},
    prescriptions::{equivalence, types::ConfirmParams},
    restrictions::enforcement,
};
use medproof_pharmacy::workflows::corrections::pack_size;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// A search for products.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SearchParams {
    /// Search words: names, initials, codes or holder.
    #[serde(default)]
    q: String,
    /// Up to 200 comma-separated product codes; returns only these, without lots.
    codes: Option<String>,
    /// Only products with this lot.
    lot: Option<String>,
    /// The number of results to skip.
    #[serde(default)]
    from: usize,
    /// The maximum number of results.
    most: Option<usize>,
}

/// Finds products whose names, initials, codes, holder or ATC code contain the words in the query parameter `q`. If `q`
/// is missing, all products match.
pub(crate) async fn find(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<SearchParams>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    if let Some(codes) = query.codes.as_deref() {
        return Ok(response::json(&service::by_codes(&app.node, member, codes)?));
    }
    let query = MedicineQuery {
        text: &query.q,
        offset: query.from,
        limit: query.most,
        lot: query.lot.as_deref().map(request::lot).transpose()?,
    };
    Ok(response::json(&block_in_place(|| service::search(&app.node, member, &query))?))
}

/// Registers a product.
pub(crate) async fn register(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &service::register(app.submitter(), &request::member_request(&context)?, request).await?,
    ))
}

/// Updates a product's information. Also changes its issuer if the request names one.
pub(crate) async fn change(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request: NewMedicine = request::json(&context, &bytes)?;
    controlled::admit_change(&app.node, context.caller()?.member, &request.product)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &pack_size::change_medicine(app.submitter(), &app.records, &request::member_request(&context)?, request)
            .await?,
    ))
}

/// Registers an additional code (an alias) for a product.
pub(crate) async fn alias(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let call = request::member_request(&context)?;
    let done = service::add_alias(app.submitter(), &call, request).await?;
    enforcement::enforce_now(app.submitter(), call.caller.member).await;
    Ok(response::with_status(StatusCode::CREATED, &done))
}

/// Links two codes for the member's own stock, or separates them.
pub(crate) async fn link(
    State(app): State<SharedState>,
    context: RequestContext,
    answer: Query<ConfirmParams>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, caller) = (request::json(&context, &bytes)?, context.caller()?);
    let (codes, warning) = block_in_place(|| equivalence::link(&app.node, caller, &request, &answer))?;
    enforcement::enforce_now(app.submitter(), caller.member).await;
    Ok(warnings::attach(response::json(&codes), warning))
}
