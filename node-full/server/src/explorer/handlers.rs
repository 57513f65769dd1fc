//! Reading blocks and events.

use crate::{
    api::{page::cursor_page_len, problem::Problem},
    explorer::service::{Reader, events::EventQuery},
    http::{
        app_state::SharedState,
        request::{RequestContext, parameter},
        response,
    },
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Lists blocks.
pub(crate) async fn blocks(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let (before, len) = (context.optional("before")?, cursor_page_len(context.optional("most")?)?);
    let with_events = context.optional("with_events")?.unwrap_or(false);
    let page = block_in_place(|| Reader::new(&app, context.caller.as_ref()).blocks(before, len, with_events))?;
    Ok(response::json(&page))
}

/// Returns one block.
pub(crate) async fn block(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    Ok(response::json(&block_in_place(|| Reader::new(&app, context.caller.as_ref()).find_block(&name))?))
}

/// Lists events.
pub(crate) async fn events(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let query = EventQuery {
        before: context.optional("before")?,
        len: cursor_page_len(context.optional("most")?)?,
        kind: context.text("kind"),
        height: context.optional("height")?,
        is_own: context.optional("own")?.unwrap_or(false),
    };
    if query.is_own {
        context.caller()?;
    }
    Ok(response::json(&block_in_place(|| Reader::new(&app, context.caller.as_ref()).events(&query))?))
}

/// Returns inclusion proofs.
pub(crate) async fn inclusions(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let (size, indexes): (u64, String) = (context.required("size")?, context.required("indexes")?);
    let indexes: Result<Vec<u64>, _> = indexes.split(',').map(str::parse).collect();
    let indexes = indexes.map_err(|_| parameter("indexes"))?;
    cursor_page_len(Some(indexes.len())).map_err(|_| parameter("indexes"))?;
    Ok(response::json(&block_in_place(|| Reader::new(&app, None).inclusions(size, &indexes))?))
}
