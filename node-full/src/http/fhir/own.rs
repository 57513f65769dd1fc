//! Patients' access to their own data: an invitation code issued at the counter is exchanged for a token.

use super::Answer;
use crate::{
    api::patient::{Invitation, ShownInvitation},
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    ledger::clock::Clock,
    service::{patient_login, records::By},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
};
use tokio::task::block_in_place;

/// Issues an invitation code to show to the patient at the counter.
pub(in crate::http) async fn invite(State(app): State<Shared>, Path(id): Path<String>, asked: Asked) -> Answer {
    // Tokens and invitations use the wall clock, even on a demo chain with simulated time.
    let by = By { caller: asked.caller()?, now: Clock::wall().now() };
    let id = id.parse()?;
    let invitation = block_in_place(|| app.records.invite(by, id))?;
    Ok(answer::json(&Invitation { code: invitation.code, until_ms: invitation.until.0 }))
}

/// Exchanges an invitation code for a token.
pub(in crate::http) async fn token(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let shown: ShownInvitation = ask::json(&asked, &bytes)?;
    Ok(answer::json(&patient_login::redeem(&app, &shown.code)?))
}
