//! Streams new events that match a named query over WebSocket.

use super::{
    super::{app_state::Shared, ask::Asked},
    events,
    subscriptions::{time, when},
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
        problem::Problem,
    },
    service::{
        named_queries::NamedQuery,
        subscriptions::{Followed, Place, Schedule, TICK, parsed},
    },
};
use axum::{
    extract::ws::{CloseFrame, Message, WebSocket, WebSocketUpgrade, close_code},
    http::HeaderMap,
    response::Response,
};
use medproof_core::identity::MemberId;
use medproof_epcis::{answer::EpcFormat, query::Query};
use std::time::Duration;
use tokio::{task::block_in_place, time::interval};

/// The state of one WebSocket subscriber.
struct Watcher {
    app: Shared,
    member: MemberId,
    name: String,
    query: Query,
    place: Place,
    format: EpcFormat,
    /// The request's headers, for rechecking the token, which may expire before the connection ends.
    headers: HeaderMap,
}

/// Accepts a WebSocket connection. The query parameters select streaming or a schedule.
pub(super) fn begin(
    app: Shared,
    asked: &Asked,
    named: &NamedQuery,
    upgrade: WebSocketUpgrade,
) -> std::result::Result<Response, Problem> {
    let said = |name: &str| asked.query.get(name).map(String::as_str);
    let is = |name| said(name).is_some_and(|value| value.eq_ignore_ascii_case("true"));
    let when = when(is("stream"), Schedule::of_parameters(said))?;
    let (member, now) = (asked.caller()?.member, app.node.clock().now());
    let since = said("initialRecordTime").map(time).transpose()?;
    let place = Place::begin(&*app.rows, member, (when, is("reportIfEmpty")), since, now)?;
    let place = place.ok_or_else(|| Problem::new(Code::RequestSchedule))?;
    let (name, query, format) = (named.name.clone(), parsed(named)?, events::format(asked)?);
    let watcher = Watcher { app, member, name, query, place, format, headers: asked.headers.clone() };
    Ok(upgrade.max_message_size(MAX_SAID_BYTES).on_upgrade(|socket| watcher.watch(socket)))
}

impl Watcher {
    /// Sends new events until the client disconnects or the token expires.
    async fn watch(mut self, mut socket: WebSocket) {
        let (mut tick, mut sign) = (interval(TICK), interval(SIGN_OF_LIFE));
        loop {
            let said = tokio::select! {
                said = socket.recv() => match said {
                    None | Some(Err(_) | Ok(Message::Close(_))) => return,
                    Some(Ok(_)) => continue,
                },
                _ = sign.tick() => Some(Message::Ping(Vec::new().into())),
                _ = tick.tick() => match block_in_place(|| self.news()) {
                    Ok((document, is_end)) => {
                        if !is_end {
                            tick.reset_immediately();
                        }
                        document.map(|document| Message::Text(document.into()))
                    }
                    Err(fault) => Some(ended(&fault)),
                },
            };
            let Some(message) = said else { continue };
            let is_end = matches!(message, Message::Close(_));
            if socket.send(message).await.is_err() || is_end {
                return;
            }
        }
    }

    /// Returns the next document of new events, and whether the subscriber has caught up.
    fn news(&mut self) -> Result<(Option<String>, bool)> {
        self.app.gate.authenticate(&self.headers)?;
        let (rows, now) = (&*self.app.rows, self.app.node.clock().now());
        if !self.place.is_due(rows, self.member, now)? {
            return Ok((None, true));
        }
        let Self { member, ref name, ref query, format, .. } = *self;
        let followed = Followed { member, name, query, subscription: None, format };
        self.place.step(rows, followed, now)
    }
}

/// Builds the close frame for an error.
fn ended(fault: &Fault) -> Message {
    Message::Close(Some(CloseFrame { code: close_code::POLICY, reason: fault.code().as_str().into() }))
}

/// Clients are not expected to send anything.
const MAX_SAID_BYTES: usize = 1 << 10;

/// The keep-alive interval; proxies close idle connections.
const SIGN_OF_LIFE: Duration = Duration::from_secs(30);
