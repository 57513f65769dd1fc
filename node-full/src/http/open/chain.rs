//! The chain itself: anchor, headers, updates.

use crate::{
    api::{chain::UpdateView, problem::Problem},
    http::{
        answer::{self, ANCHOR, Form, JSON, UPDATE, choose},
        app_state::Shared,
        ask::{Asked, parameter},
    },
    service::public::chain::{self, header_view},
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_core::{header::Height, log::TreeSize};

/// Returns the anchor in use, or the newest one.
pub(in crate::http) async fn anchor(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let anchor = chain::anchor(&app.node, asked.optional("newest")?.unwrap_or(false));
    if choose(&asked.headers, &[(Form::Bytes, ANCHOR), (Form::Json, JSON)])? == Form::Bytes {
        return Ok(answer::message(&anchor, ANCHOR));
    }
    Ok(answer::json(&chain::anchor_view(&app.node, &anchor, app.gate.clock.now())?))
}

/// Returns the update that takes a client from `from` to the newest header. `size` is the client's log size if it
/// differs from its header's.
pub(in crate::http) async fn update(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, UPDATE), (Form::Json, JSON)])?;
    let from = Height(asked.optional("from")?.unwrap_or(0));
    let size = asked.optional("size")?.map(TreeSize);
    let update = chain::update(&app.node, from, size)?;
    if form == Form::Bytes {
        return Ok(answer::message(&update, UPDATE));
    }
    Ok(answer::json(&UpdateView {
        header: header_view(&update.header),
        hand_overs: update.hand_overs.len(),
        history_shown: update.consistency.is_some(),
    }))
}

/// Returns a header and its certificate, as an update without hand-overs or a consistency proof.
pub(in crate::http) async fn header(
    State(app): State<Shared>,
    Path(height): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, UPDATE), (Form::Json, JSON)])?;
    let height = match height.as_str() {
        "latest" => None,
        text => Some(Height(text.parse().map_err(|_| parameter("height"))?)),
    };
    let response = match form {
        Form::Bytes => answer::message(&chain::certified_header(&app.node, height)?, UPDATE),
        _ => answer::json(&header_view(&chain::header(&app.node, height)?)),
    };
    Ok(if height.is_none() { response } else { answer::kept_for(A_DAY_S, response) })
}

const A_DAY_S: u32 = 86_400;
