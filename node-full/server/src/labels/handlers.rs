//! Handlers that generate serials, SSCCs and labels.

use crate::http::{
    app_state::SharedState,
    request,
    request::{MemberContext, RequestContext},
    response,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::workflows::labels::{
    service,
    service::{serials, ssccs},
    types::{LabelFormat, LabelRequest},
};
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

/// Generates and registers serials.
pub(crate) async fn serials(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let generated =
        serials::generate(app.submitter(), &request::member_request(&context)?, request::json(&context, &bytes)?)
            .await?;
    Ok(response::with_status(StatusCode::CREATED, &generated))
}

/// Generates SSCCs.
pub(crate) async fn ssccs(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, request) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::with_status(StatusCode::CREATED, &block_in_place(|| ssccs::generate(&app.node, member, &request))?))
}

/// Returns labels as a file.
pub(crate) async fn labels(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, request) = (context.caller()?.member, request::json::<LabelRequest>(&context, &bytes)?);
    let file = block_in_place(|| service::print(&app.node, member, &request))?;
    Ok(response::bytes(file, if request.format == LabelFormat::Pdf { PDF } else { ZPL }))
}

pub(crate) const PDF: &str = "application/pdf";
pub(crate) const ZPL: &str = "application/zpl";
