//! Reading blocks and events.

use crate::http::{
    app_state::SharedState,
    params::CursorParams,
    query::Query,
    request::{RequestContext, parameter},
    response,
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_pharmacy::queries::explorer::service::{Reader, events::EventQuery};
use medproof_platform::api::{page::cursor_page_len, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// The filter for blocks.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct BlockParams {
    /// `true` leaves out empty blocks.
    #[serde(default)]
    with_events: bool,
}

/// Lists blocks.
pub(crate) async fn blocks(
    State(app): State<SharedState>,
    context: RequestContext,
    cursor: Query<CursorParams>,
    query: Query<BlockParams>,
) -> HandlerResult {
    let len = cursor_page_len(cursor.most)?;
    let page = block_in_place(|| {
        Reader::new(&app.node, context.caller.as_ref()).blocks(cursor.before, len, query.with_events)
    })?;
    Ok(response::json(&page))
}

/// Returns one block.
pub(crate) async fn block(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    Ok(response::json(&block_in_place(|| Reader::new(&app.node, context.caller.as_ref()).find_block(&name))?))
}

/// The filters for events.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct EventParams {
    /// The name of an event kind, such as `dispense`.
    kind: Option<String>,
    /// The height of a block.
    height: Option<u64>,
    /// `true` lists only the events of the caller's member.
    #[serde(default)]
    own: bool,
}

/// Lists events.
pub(crate) async fn events(
    State(app): State<SharedState>,
    context: RequestContext,
    cursor: Query<CursorParams>,
    query: Query<EventParams>,
) -> HandlerResult {
    let query = EventQuery {
        before: cursor.before,
        len: cursor_page_len(cursor.most)?,
        kind: query.kind.as_deref(),
        height: query.height,
        is_own: query.own,
    };
    if query.is_own {
        context.caller()?;
    }
    Ok(response::json(&block_in_place(|| Reader::new(&app.node, context.caller.as_ref()).events(&query))?))
}

/// The events to prove.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct InclusionParams {
    /// The log size in a header that the client trusts.
    size: u64,
    /// Up to 100 log indexes, separated by commas.
    indexes: String,
}

/// Returns inclusion proofs.
pub(crate) async fn inclusions(State(app): State<SharedState>, query: Query<InclusionParams>) -> HandlerResult {
    let indexes: Result<Vec<u64>, _> = query.indexes.split(',').map(str::parse).collect();
    let indexes = indexes.map_err(|_| parameter("indexes"))?;
    cursor_page_len(Some(indexes.len())).map_err(|_| parameter("indexes"))?;
    Ok(response::json(&block_in_place(|| Reader::new(&app.node, None).inclusions(query.size, &indexes))?))
}
