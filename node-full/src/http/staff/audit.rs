//! The audit log, as far as the caller may read it.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::{AppState, Shared},
        ask::Asked,
        gate, login,
    },
    ledger::clock::Clock,
    service::audit::{Decision, Entry},
};
use axum::{extract::State, response::Response};
use medproof_core::identity::MemberId;
use tokio::task::block_in_place;

/// Exports the log from entry `from` on, or its `last` visible entries. Only the node's operator sees those of other members.
pub(in crate::http) async fn export(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let (member, from, last) = (asked.caller()?.member, asked.optional("from")?, asked.optional("last")?);
    let token = app.gate.tokens.check_scoped(gate::bearer(&asked.headers)?, Clock::wall().now());
    let is_operator = token.is_ok_and(|(_, scope)| scope.is_operator);
    let is_visible = |entry: &Entry| is_operator || entry.actor.is_empty() || owner(&app, entry) == Some(member);
    let text = block_in_place(|| {
        app.audit.flush(app.gate.clock.now())?;
        let from = match (from, last) {
            (None, Some(last)) => app.audit.start_of_last(last, &is_visible)?,
            (from, _) => from.unwrap_or(0),
        };
        app.audit.export_visible(from, &is_visible)
    })?;
    Ok(answer::bytes(text.into_bytes(), "text/plain; charset=utf-8"))
}

/// Returns the member of an entry's actor. A refused login has only the account's name.
fn owner(app: &AppState, entry: &Entry) -> Option<MemberId> {
    if entry.action == login::ACTION && entry.decision == Decision::Refused {
        return app.accounts.member_of(&entry.actor);
    }
    entry.actor.rsplit_once('@')?.1.parse().ok().map(MemberId)
}
