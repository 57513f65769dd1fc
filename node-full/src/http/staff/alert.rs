//! The alert inbox for staff.

use crate::{
    api::{alert::SettledAlert, problem::Problem},
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::alert_inbox::{self, AlertQuery},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    response::Response,
};

/// Lists the newest alerts for the caller's member. `cause` filters by cause, `before` selects the page, and `open`
/// returns only unresolved alerts.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    let query = AlertQuery {
        cause: asked.text("cause"),
        limit: asked.optional("most")?,
        before: asked.text("before"),
        only_open: asked.optional("open")?.unwrap_or_default(),
    };
    Ok(answer::json(&alert_inbox::list(&app, member, &query)?))
}

/// Records the outcome of an alert.
pub(in crate::http) async fn settle(
    State(app): State<Shared>,
    Path(id): Path<String>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let SettledAlert { outcome } = ask::json(&asked, &bytes)?;
    Ok(answer::json(&alert_inbox::settle(&app, asked.caller()?, &id, outcome, app.gate.clock.now())?))
}
