//! Patients' access to their own data: an invitation code issued at the counter is exchanged for a token.

use super::HandlerResult;
use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{
    body::Bytes,
    extract::{Path, State},
};
use medproof_basics::clock::Clock;
use medproof_interop::fhir::{
    service::patient_login,
    types::{Invitation, RedeemInvitationRequest},
};
use medproof_records::AccessContext;
use tokio::task::block_in_place;

/// Issues an invitation code to show to the patient at the counter.
pub(crate) async fn invite(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    // Tokens and invitations use the wall clock, even on a demo chain with simulated time.
    let actor = AccessContext { caller: context.caller()?, now: Clock::wall().now() };
    let id = id.parse()?;
    let invitation = block_in_place(|| app.records.invite(actor, id))?;
    Ok(response::json(&Invitation { code: invitation.code, until_ms: invitation.until.0 }))
}

/// Exchanges an invitation code for a token.
pub(crate) async fn token(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let redemption: RedeemInvitationRequest = request::json(&context, &bytes)?;
    Ok(response::json(&patient_login::redeem(&app.node, &app.records, &redemption.code)?))
}
