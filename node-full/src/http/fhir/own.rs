//! A patient's way to the own data: a code from the counter, and the token that it is exchanged for.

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

/// A code for the patient, to be shown at the counter.
pub(in crate::http) async fn invite(State(app): State<Shared>, Path(id): Path<String>, asked: Asked) -> Answer {
    // Tokens and what leads to them follow the wall clock, whatever time a demonstration chain has.
    let by = By { caller: asked.caller()?, now: Clock::wall().now() };
    let id = id.parse()?;
    let invitation = block_in_place(|| app.records.invite(by, id))?;
    Ok(answer::json(&Invitation { code: invitation.code, until_ms: invitation.until.0 }))
}

/// The token of whoever shows such a code.
pub(in crate::http) async fn token(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let shown: ShownInvitation = ask::json(&asked, &bytes)?;
    Ok(answer::json(&patient_login::redeem(&app, &shown.code)?))
}
