//! Handlers that serve the chain's trust anchor, block headers and light client updates.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{RequestContext, parameter},
        response::{self, ANCHOR, JSON, ResponseFormat, UPDATE, negotiate},
    },
    public::{
        service::chain::{self, header_view},
        types::chain::UpdateSummary,
    },
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_core::{header::Height, log::TreeSize};

/// Returns the trust anchor that this node's pages use, or the newest anchor if the query has `newest=true`.
pub(crate) async fn anchor(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let anchor = chain::anchor(&app.node, context.optional("newest")?.unwrap_or(false));
    if negotiate(&context.headers, &[(ResponseFormat::Bytes, ANCHOR), (ResponseFormat::Json, JSON)])?
        == ResponseFormat::Bytes
    {
        return Ok(response::message(&anchor, ANCHOR));
    }
    Ok(response::json(&chain::anchor_view(&app.node, &anchor, app.auth().clock.now())?))
}

/// Returns the update that takes a light client from height `from` to the newest header. The optional `size` parameter
/// is the client's log size; it defaults to the log size in the header at height `from`.
pub(crate) async fn update(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Bytes, UPDATE), (ResponseFormat::Json, JSON)])?;
    let from = Height(context.optional("from")?.unwrap_or(0));
    let size = context.optional("size")?.map(TreeSize);
    let update = chain::update(&app.node, from, size)?;
    if form == ResponseFormat::Bytes {
        return Ok(response::message(&update, UPDATE));
    }
    Ok(response::json(&UpdateSummary {
        header: header_view(&update.header),
        hand_overs: update.hand_overs.len(),
        history_shown: update.consistency.is_some(),
    }))
}

/// Returns a header and its certificate, as an update without validator set changes or a consistency proof.
pub(crate) async fn header(
    State(app): State<SharedState>,
    Path(height): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Bytes, UPDATE), (ResponseFormat::Json, JSON)])?;
    let height = match height.as_str() {
        "latest" => None,
        text => Some(Height(text.parse().map_err(|_| parameter("height"))?)),
    };
    let response = match form {
        ResponseFormat::Bytes => response::message(&chain::certified_header(&app.node, height)?, UPDATE),
        _ => response::json(&header_view(&chain::header(&app.node, height)?)),
    };
    Ok(if height.is_none() { response } else { response::cacheable_for(ONE_DAY_S, response) })
}

const ONE_DAY_S: u32 = 86_400;
