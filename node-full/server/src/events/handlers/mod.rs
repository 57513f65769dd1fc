//! Submitting signed events, and streaming committed ones.

pub(crate) mod outbox;

use crate::http::{app_state::SharedState, query::Query, request::RequestContext, response, response::EVENT};
use axum::{
    body::Bytes,
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::{
        IntoResponse, Response,
        sse::{self, KeepAlive, Sse},
    },
};
use futures_util::stream;
use medproof_basics::code::Code;
use medproof_core::{encoding::Message, event::Event, header::Header, log::LeafIndex};
use medproof_interop::events as service;
use medproof_pharmacy::queries::public::types::proof::StreamedEvent;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use std::{convert::Infallible, time::Duration};
use tokio::{sync::watch, time::timeout};

/// Accepts an event that the caller's member organization has already signed.
pub(crate) async fn submit(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    if context.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != EVENT) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let event = Event::from_bytes(&bytes).map_err(|cause| Problem::new(Code::NodeEvent).with("cause", cause.code()))?;
    Ok(response::with_status(StatusCode::CREATED, &service::submit(&app.node, context.caller()?.member, event).await?))
}

/// The start of a stream.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct StreamParams {
    /// The id of the last event received.
    after: Option<String>,
}

/// Streams events as they are committed, starting now or after `Last-Event-ID`. An event's id is its block height and
/// its position in the block.
pub(crate) async fn stream(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<StreamParams>,
) -> Result<Response, Problem> {
    let last = context.headers.get("last-event-id").map(|value| value.to_str().unwrap_or_default().to_owned());
    let next = service::stream_start(&app.node, last.as_deref().or(query.after.as_deref()))?;
    let event_stream = EventStream { tip: app.node.ledger().tip(), app, next, headers: context.headers };
    let events = stream::unfold(event_stream, EventStream::next);
    Ok(Sse::new(events).keep_alive(KeepAlive::new().interval(KEEP_ALIVE)).into_response())
}

struct EventStream {
    app: SharedState,
    tip: watch::Receiver<Header>,
    next: u64,
    /// The request's headers, for rechecking the token. The stream ends when the token expires.
    headers: HeaderMap,
}

impl EventStream {
    async fn next(mut self) -> Option<(Result<sse::Event, Infallible>, Self)> {
        loop {
            self.app.auth().authenticate(&self.headers).ok()?;
            match service::streamed(&self.app.node, LeafIndex(self.next)) {
                Ok(Some((id, event))) => {
                    self.next += 1;
                    return Some((Ok(to_sse(&id, &event)), self));
                }
                Ok(None) => {}
                Err(_) => return None,
            }
            if let Ok(changed) = timeout(RECHECK_INTERVAL, self.tip.changed()).await {
                changed.ok()?;
            }
        }
    }
}

fn to_sse(id: &str, event: &StreamedEvent) -> sse::Event {
    sse::Event::default().id(id).event(&event.entry.name).data(json!(event).to_string())
}

const KEEP_ALIVE: Duration = Duration::from_secs(15);

/// Interval at which an idle stream checks its token.
const RECHECK_INTERVAL: Duration = Duration::from_secs(1);
