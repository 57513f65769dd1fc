//! Handlers that admit and suspend members, change their roles, and register, rotate or revoke their keys.
//!
//! Changes to regulators, and irreversible changes to other members, need the validators' approval (see the member and
//! key events in `docs/reference/events.md`). With the query `approval=request`, an endpoint changes nothing and
//! returns an approval request for the validators to sign.

pub(crate) mod approval;

use crate::http::{
    app_state::SharedState,
    query::Query,
    request,
    request::{MemberContext, parameter},
    response,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_core::identity::MemberId;
use medproof_pharmacy::domain::members::{service, service::ChangeOutcome};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// The choice between making a change and requesting its approval.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ApprovalParams {
    /// `request` returns an approval request for the validators and changes nothing.
    approval: Option<String>,
}

/// Admits a member with its first key.
pub(crate) async fn admit(
    State(app): State<SharedState>,
    query: Query<ApprovalParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(respond(
        service::admit(app.submitter(), &request::member_request(&context)?, request, query.approval.as_deref())
            .await?,
    ))
}

/// Changes a member's details, roles or status.
pub(crate) async fn change(
    State(app): State<SharedState>,
    Path(member): Path<String>,
    query: Query<ApprovalParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, update) = (parse_member_id(&member)?, request::json(&context, &bytes)?);
    Ok(respond(
        service::change(
            app.submitter(),
            &request::member_request(&context)?,
            member,
            update,
            query.approval.as_deref(),
        )
        .await?,
    ))
}

/// Changes a member's keys.
pub(crate) async fn keys(
    State(app): State<SharedState>,
    Path(member): Path<String>,
    query: Query<ApprovalParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, update) = (parse_member_id(&member)?, request::json(&context, &bytes)?);
    Ok(respond(
        service::change_keys(
            app.submitter(),
            &request::member_request(&context)?,
            member,
            update,
            query.approval.as_deref(),
        )
        .await?,
    ))
}

fn respond(outcome: ChangeOutcome) -> Response {
    match outcome {
        ChangeOutcome::Recorded(recorded) => response::with_status(StatusCode::CREATED, &recorded),
        ChangeOutcome::ApprovalRequest(request) => response::json(&request),
    }
}

fn parse_member_id(text: &str) -> Result<MemberId, Problem> {
    text.parse().map(MemberId).map_err(|_| parameter("member"))
}
