//! Patients' access to their own data: an invitation code issued at the counter is exchanged for a token.

use super::HandlerResult;
use crate::{
    api::patient::{Invitation, RedeemInvitation},
    http::{
        app_state::Shared,
        request::{self, RequestContext},
        response,
    },
    ledger::clock::Clock,
    service::{patient_login, records::AccessContext},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
};
use tokio::task::block_in_place;

/// Issues an invitation code to show to the patient at the counter.
pub(in crate::http) async fn invite(
    State(app): State<Shared>,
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
pub(in crate::http) async fn token(State(app): State<Shared>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let redemption: RedeemInvitation = request::json(&context, &bytes)?;
    Ok(response::json(&patient_login::redeem(&app, &redemption.code)?))
}
