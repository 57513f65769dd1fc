//! Uses a WebSocket to stream new events that match a named query.

use super::{
    events,
    subscriptions::{delivery_mode, time},
};
use crate::http::{app_state::SharedState, request::RequestContext};
use axum::{
    extract::ws::{CloseFrame, Message, WebSocket, WebSocketUpgrade, close_code},
    http::HeaderMap,
    response::Response,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::identity::MemberId;
use medproof_epcis::{query::EventQuery, response::EpcFormat};
use medproof_interop::epcis::service::{
    named_queries::NamedQuery,
    subscriptions::{Schedule, SubscribedQuery, SubscriptionCursor, TICK, parsed},
};
use medproof_platform::api::problem::Problem;
use std::time::Duration;
use tokio::{task::block_in_place, time::interval};

/// The state of one WebSocket subscriber.
struct WebSocketSubscriber {
    app: SharedState,
    member: MemberId,
    name: String,
    query: EventQuery,
    cursor: SubscriptionCursor,
    format: EpcFormat,
    /// The request's headers, for rechecking the token, which may expire before the connection ends.
    headers: HeaderMap,
}

/// Accepts a WebSocket connection. The query parameters select streaming or a schedule.
pub(super) fn begin(
    app: SharedState,
    context: &RequestContext,
    named: &NamedQuery,
    pairs: &[(String, String)],
    upgrade: WebSocketUpgrade,
) -> std::result::Result<Response, Problem> {
    let param = |name: &str| pairs.iter().rfind(|(key, _)| key == name).map(|(_, value)| value.as_str());
    let is = |name| param(name).is_some_and(|value| value.eq_ignore_ascii_case("true"));
    let when = delivery_mode(is("stream"), Schedule::of_parameters(param))?;
    let (member, now) = (context.caller()?.member, app.node.clock().now());
    let since = param("initialRecordTime").map(time).transpose()?;
    let place = SubscriptionCursor::begin(&*app.rows, member, (when, is("reportIfEmpty")), since, now)?;
    let place = place.ok_or_else(|| Problem::new(Code::RequestSchedule))?;
    let (name, query, format) = (named.name.clone(), parsed(named)?, events::format(context)?);
    let watcher =
        WebSocketSubscriber { app, member, name, query, cursor: place, format, headers: context.headers.clone() };
    Ok(upgrade.max_message_size(MAX_INCOMING_BYTES).on_upgrade(|socket| watcher.watch(socket)))
}

impl WebSocketSubscriber {
    /// Sends new events until the client disconnects or the token expires.
    async fn watch(mut self, mut socket: WebSocket) {
        let (mut tick, mut ping) = (interval(TICK), interval(PING_INTERVAL));
        loop {
            let incoming = tokio::select! {
                incoming = socket.recv() => match incoming {
                    None | Some(Err(_) | Ok(Message::Close(_))) => return,
                    Some(Ok(_)) => continue,
                },
                _ = ping.tick() => Some(Message::Ping(Vec::new().into())),
                _ = tick.tick() => match block_in_place(|| self.next_document()) {
                    Ok((document, is_end)) => {
                        if !is_end {
                            tick.reset_immediately();
                        }
                        document.map(|document| Message::Text(document.into()))
                    }
                    Err(error) => Some(close_message(&error)),
                },
            };
            let Some(message) = incoming else { continue };
            let is_end = matches!(message, Message::Close(_));
            if socket.send(message).await.is_err() || is_end {
                return;
            }
        }
    }

    /// Returns the next document of new events, and whether the subscriber has caught up.
    fn next_document(&mut self) -> Result<(Option<String>, bool)> {
        self.app.auth().authenticate(&self.headers)?;
        let (rows, now) = (&*self.app.rows, self.app.node.clock().now());
        if !self.cursor.is_due(rows, self.member, now)? {
            return Ok((None, true));
        }
        let Self { member, ref name, ref query, format, .. } = *self;
        let followed = SubscribedQuery { member, name, query, subscription: None, format };
        self.cursor.step(rows, followed, now)
    }
}

/// Builds the close frame for an error.
fn close_message(error: &NodeError) -> Message {
    Message::Close(Some(CloseFrame { code: close_code::POLICY, reason: error.code().as_str().into() }))
}

/// Maximum size of an incoming message. It is small because clients are not expected to send any.
const MAX_INCOMING_BYTES: usize = 1 << 10;

/// The keep-alive interval; proxies close idle connections.
const PING_INTERVAL: Duration = Duration::from_secs(30);
