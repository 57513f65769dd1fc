//! Timelines: what happened to a pack or unit, which day, by which role. Not who: that is for members.

use super::proof::guess_quota;
use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{Asked, parameter},
    },
    service::public::timeline,
};
use axum::{extract::State, response::Response};

/// The steps of a pack's or unit's custody chain, oldest first, with what a client needs to fold them into the
/// running hash of the leaf.
pub(in crate::http) async fn timeline(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let code = asked.text("code").ok_or_else(|| parameter("code"))?;
    Ok(answer::json(&timeline::of_scan(&app.node, code, guess_quota(&app, &asked))?))
}
