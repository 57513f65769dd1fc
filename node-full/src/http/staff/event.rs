//! Events: handing in signed ones, and watching those that are agreed on.

use super::{
    super::{
        answer::{self, EVENT},
        app_state::{AppState, Shared},
        ask::{Asked, parameter},
        open::timeline::entry_view,
    },
    recorded,
};
use crate::{
    api::{code::Code, fault::Fault, problem::Problem, proof::StreamedEvent, text},
    ledger::index::Index,
    service::call::placed,
};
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
use medproof_core::{
    encoding::Message,
    event::Event,
    header::{Header, Height},
    log::LeafIndex,
};
use medproof_rules::body::Body;
use serde_json::json;
use std::{convert::Infallible, time::Duration};
use tokio::{sync::watch, time::timeout};

/// Takes an event that the caller's member signed itself.
pub(in crate::http) async fn submit(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    if asked.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != EVENT) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let event = Event::from_bytes(&bytes).map_err(|cause| Problem::new(Code::NodeEvent).with("cause", cause.code()))?;
    if event.head().member != asked.caller()?.member {
        return Err(Problem::new(Code::AccessMemberOther));
    }
    let (id, kind) = (event.head().id(), event.head().kind);
    // The rules refuse a body that cannot be decoded.
    if let Ok(body) = Body::decode(kind, event.body()) {
        text::check_act(&body.act)?;
    }
    let receipt = match app.node.submit(event).await {
        Ok(receipt) => receipt,
        Err(fault) => match Index::new(&app.node.view()).event_index(&id)? {
            // It is there: the answer to the first call was lost.
            Some(index) => placed(&app, index)?.1,
            None => return Err(Problem::from(fault).of_kind(kind)),
        },
    };
    Ok(answer::with_status(StatusCode::CREATED, &recorded(&receipt)))
}

/// Every event from now on, or from behind `Last-Event-ID`, as it is agreed on. The id is
/// the block's height and the event's place in it.
pub(in crate::http) async fn stream(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let last = asked.headers.get("last-event-id").map(|value| value.to_str().unwrap_or_default().to_owned());
    let next = match last.as_deref().or(asked.text("after")) {
        Some(id) => behind(&app, id)?,
        None => app.node.view().log_size().0,
    };
    let watching = Watching { tip: app.node.ledger().tip(), app, next, headers: asked.headers };
    let events = stream::unfold(watching, Watching::next);
    Ok(Sse::new(events).keep_alive(KeepAlive::new().interval(KEEP_ALIVE)).into_response())
}

struct Watching {
    app: Shared,
    tip: watch::Receiver<Header>,
    next: u64,
    /// The request's headers: the stream ends when their token does.
    headers: HeaderMap,
}

impl Watching {
    async fn next(mut self) -> Option<(Result<sse::Event, Infallible>, Self)> {
        loop {
            self.app.gate.authenticate(&self.headers).ok()?;
            match told(&self.app, LeafIndex(self.next)) {
                Ok(Some(event)) => {
                    self.next += 1;
                    return Some((Ok(event), self));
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

fn told(app: &AppState, index: LeafIndex) -> Result<Option<sse::Event>, Fault> {
    let Some(placed) = app.node.view().event(index)? else { return Ok(None) };
    let event = Event::from_bytes(&placed.event).map_err(|_| Fault::new(Code::NodeStore))?;
    let entry = entry_view(&event.log_entry());
    let (member, height, name) = (event.head().member.0, placed.height.0, entry.name.clone());
    let data = json!(StreamedEvent { entry, member, height, index: index.0 });
    let id = format!("{height}.{}", placed.place);
    Ok(Some(sse::Event::default().id(id).event(name).data(data.to_string())))
}

/// The place in the log behind the event that an id, height and place in the block, names.
fn behind(app: &AppState, id: &str) -> Result<u64, Problem> {
    let numbers =
        id.split_once('.').and_then(|(height, place)| Some((Height(height.parse().ok()?), place.parse::<u64>().ok()?)));
    let (height, place) = numbers.ok_or_else(|| parameter("after"))?;
    let entries = app.node.view().block_entries(height).map_err(Fault::from)?.ok_or_else(|| parameter("after"))?;
    Ok(entries.start.saturating_add(place).saturating_add(1))
}

const KEEP_ALIVE: Duration = Duration::from_secs(15);

/// Interval at which an idle stream checks its token.
const RECHECK_INTERVAL: Duration = Duration::from_secs(1);
