//! Subscriptions to EPCIS 2.0 named queries: the node pushes new events to a member's other systems.
//!
//! | table | key | value |
//! |---|---|---|
//! | epcis-subscription | member u32 ‖ subscription ID | [`Subscription`] as JSON |
//!
//! Only a 2xx status counts as delivered. After any other response the events are sent again. The one exception is an
//! event that the receiver repeatedly rejects as too large: it is skipped and listed in the subscription.

mod cursor;
mod schedule;
mod webhook;

pub use cursor::{DeliveryTrigger, SubscribedQuery, SubscriptionCursor};
pub use schedule::Schedule;

use super::named_queries::{self, NamedQuery};
use cursor::{EventBatch, MAX_BATCH_BYTES};
use medproof_basics::{
    clock,
    code::Code,
    error::{NodeError, Result},
    http_client,
    keyring::{random, to_hex},
    rows::{RowChange, RowStore},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{query::EventQuery, response::EpcFormat};
use medproof_ledger::node::Node;
use serde::{Deserialize, Serialize};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::{task::spawn_blocking, time::MissedTickBehavior};
use webhook::{DeliveryError, Webhook};

/// The subscriptions of the members that this node serves.
pub struct SubscriptionService {
    node: Arc<Node>,
    rows: Arc<dyn RowStore>,
    /// Held while writing, so that a deleted subscription cannot be written back.
    writing: Mutex<()>,
    deliveries: Mutex<HashMap<Vec<u8>, DeliveryState>>,
}

/// A subscription.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Subscription {
    pub(crate) id: String,
    /// The name of the query.
    pub(crate) query: String,
    pub(crate) dest: String,
    signature_token: Option<String>,
    pub(crate) created_ms: u64,
    pub(crate) notified_ms: Option<u64>,
    /// The identifier format, as a value of the `GS1-EPC-Format` header. `None` means the default.
    #[serde(default)]
    pub(crate) epc_format: Option<String>,
    place: SubscriptionCursor,
    /// The cause of the last failure. Cleared when a delivery succeeds.
    #[serde(default)]
    pub(crate) last_error: Option<String>,
    /// Number of times that the receiver rejected the next event as too large, even when it was sent on its own.
    #[serde(default)]
    too_large_tries: u32,
    /// Number of events that were skipped as too large.
    #[serde(default)]
    pub(crate) skipped_count: u64,
    /// The IDs of the most recently skipped events, oldest first.
    #[serde(default)]
    pub(crate) skipped_ids: Vec<String>,
}

/// The parameters of a new subscription.
#[derive(Clone, Debug)]
pub(crate) struct SubscriptionParams {
    pub(crate) dest: String,
    pub(crate) signature_token: Option<String>,
    pub(crate) when: DeliveryTrigger,
    pub(crate) report_if_empty: bool,
    pub(crate) since: Option<UnixMillis>,
    pub(crate) epc_format: Option<String>,
}

/// The delivery and retry state of one subscription.
struct DeliveryState {
    is_running: bool,
    failures: u32,
    /// The earliest time for the next attempt.
    next: Instant,
}

impl Subscription {
    /// Returns the trigger: streaming or a schedule.
    pub(crate) const fn when(&self) -> &DeliveryTrigger {
        self.place.when()
    }

    /// Counts an HTTP 413 (too large) response to a single-event batch. After [`MAX_TOO_LARGE_TRIES`] such responses,
    /// records the event as skipped and returns true.
    fn skip_if_too_large(&mut self, batch: &EventBatch) -> bool {
        let [event_id] = batch.event_ids.as_slice() else { return false };
        self.too_large_tries += 1;
        if self.too_large_tries < MAX_TOO_LARGE_TRIES {
            return false;
        }
        tracing::error!(subscription = self.id, ?event_id, "skipped an event that is too large for the subscriber");
        self.skipped_count += 1;
        self.skipped_ids.push(event_id.clone());
        if self.skipped_ids.len() > MAX_SKIPPED_IDS {
            self.skipped_ids.remove(0);
        }
        true
    }
}

impl SubscriptionService {
    /// Opens the subscriptions stored in `rows`.
    pub fn new(node: Arc<Node>, rows: Arc<dyn RowStore>) -> Self {
        Self { node, rows, writing: Mutex::new(()), deliveries: Mutex::default() }
    }

    /// Creates a subscription to a query of `member`.
    pub(crate) fn create(&self, member: MemberId, query: &str, params: SubscriptionParams) -> Result<Subscription> {
        if !self.may_send_to(&params.dest) {
            return Err(NodeError::new(Code::RequestWebhook));
        }
        let now = self.node.clock().now();
        let cursor =
            SubscriptionCursor::begin(&*self.rows, member, (params.when, params.report_if_empty), params.since, now)?;
        let subscription = Subscription {
            id: to_hex(random()?.first_chunk::<16>().unwrap_or(&[0; 16])),
            query: query.to_owned(),
            dest: params.dest,
            signature_token: params.signature_token,
            created_ms: now.0,
            notified_ms: None,
            epc_format: params.epc_format,
            place: cursor.ok_or_else(|| NodeError::new(Code::RequestSchedule))?,
            last_error: None,
            too_large_tries: 0,
            skipped_count: 0,
            skipped_ids: Vec::new(),
        };
        let _held = self.hold();
        if self.all(member)?.len() >= MAX_SUBSCRIPTIONS {
            return Err(NodeError::new(Code::RequestTooLarge));
        }
        self.rows.put(vec![row(member, &subscription)?])?;
        Ok(subscription)
    }

    /// Lists the subscriptions of `member`.
    pub(crate) fn all(&self, member: MemberId) -> Result<Vec<Subscription>> {
        let prefix = member.0.to_be_bytes();
        let own = self.rows.from(TABLE, &prefix, usize::MAX)?.into_iter();
        own.take_while(|(key, _)| key.starts_with(&prefix)).map(|(_, value)| read(&value)).collect()
    }

    /// Deletes a subscription.
    pub(crate) fn delete(&self, member: MemberId, id: &str) -> Result {
        let _held = self.hold();
        self.rows.put(vec![RowChange { table: TABLE, key: key(member, id), value: None }])
    }

    /// Deletes a named query and ends its subscriptions.
    pub(crate) fn delete_query(&self, member: MemberId, name: &str) -> Result {
        named_queries::delete(&*self.rows, member, name)?;
        for subscription in self.all(member)?.iter().filter(|subscription| subscription.query == name) {
            self.delete(member, &subscription.id)?;
        }
        Ok(())
    }

    /// Delivers new events until the node stops.
    pub async fn run(self: Arc<Self>) {
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            let all = Arc::clone(&self);
            // Each delivery gets its own thread, so that a slow receiver does not delay the others.
            let due = spawn_blocking(move || all.due()).await;
            for (key, member, subscription) in due.unwrap_or_default() {
                let all = Arc::clone(&self);
                spawn_blocking(move || all.attempt(key, member, subscription));
            }
        }
    }

    /// Returns the subscriptions that are due, and marks them as running.
    fn due(&self) -> Vec<(Vec<u8>, MemberId, Subscription)> {
        let found = self.rows.from(TABLE, &[], usize::MAX).unwrap_or_else(|error| {
            tracing::error!(code = error.code().as_str(), "subscriptions could not be read");
            Vec::new()
        });
        let (now, mut due) = (self.node.clock().now(), Vec::new());
        for (key, value) in found {
            let mut deliveries = self.deliveries();
            if deliveries.get(&key).is_some_and(|last| last.is_running || last.next > Instant::now()) {
                continue;
            }
            let Some(member) = key.first_chunk().map(|member| MemberId(u32::from_be_bytes(*member))) else { continue };
            let Ok(subscription) = read(&value) else { continue };
            if subscription.place.is_due(&*self.rows, member, now).unwrap_or_default() {
                let last = deliveries.entry(key.clone()).or_insert_with(DeliveryState::new);
                last.is_running = true;
                due.push((key, member, subscription));
            }
        }
        due
    }

    fn attempt(&self, key: Vec<u8>, member: MemberId, mut subscription: Subscription) {
        let start = subscription.place.clone();
        let done = self.notify(member, &mut subscription);
        if let Err(cause) = &done {
            subscription.last_error = Some(cause.to_string());
            if let Err(error) = self.write(member, &subscription) {
                tracing::error!(fault = %error, "a subscription could not be saved");
            }
        }
        let mut deliveries = self.deliveries();
        match done {
            Ok(()) => _ = deliveries.remove(&key),
            Err(cause) => {
                let last = deliveries.entry(key).or_insert_with(DeliveryState::new);
                // Reset the backoff if the receiver accepted events since the last failure.
                last.failures = if subscription.place == start { last.failures + 1 } else { 1 };
                last.is_running = false;
                last.next = Instant::now() + backoff(last.failures);
                tracing::warn!(subscription = subscription.id, %cause, "a subscriber was not reached");
            }
        }
    }

    fn notify(&self, member: MemberId, subscription: &mut Subscription) -> std::result::Result<(), DeliveryError> {
        let Some(named) = named_queries::find(&*self.rows, member, &subscription.query)? else {
            return Ok(self.delete(member, &subscription.id)?);
        };
        // Check the destination again, because the list of allowed hosts may have changed since the subscription was
        // created.
        if !self.may_send_to(&subscription.dest) {
            return Err(NodeError::new(Code::RequestWebhook).into());
        }
        let (query, id) = (parsed(&named)?, subscription.id.clone());
        let format = subscription.epc_format.as_deref().and_then(EpcFormat::of_header).unwrap_or_default();
        let followed = SubscribedQuery { member, name: &named.name, query: &query, subscription: Some(&id), format };
        self.deliver(followed, subscription)
    }

    /// Sends all new events in order, and saves the position after each batch. An HTTP 413 (too large) response halves
    /// the batch size.
    fn deliver(
        &self,
        followed: SubscribedQuery<'_>,
        subscription: &mut Subscription,
    ) -> std::result::Result<(), DeliveryError> {
        let webhook = Webhook::new(&subscription.dest, subscription.signature_token.as_deref())?;
        let (now, mut max_bytes) = (self.node.clock().now(), MAX_BATCH_BYTES);
        loop {
            let mut cursor = subscription.place.clone();
            let batch = cursor.next_batch(&*self.rows, followed, now, max_bytes)?;
            match batch.document.as_deref().map(|document| webhook.post(document)) {
                None => {}
                Some(Ok(())) => subscription.notified_ms = Some(self.node.clock().now().0),
                Some(Err(cause)) if cause.suggests_smaller_batch() && batch.event_ids.len() > 1 => {
                    max_bytes = batch.len_bytes / 2;
                    continue;
                }
                Some(Err(DeliveryError::TooLarge)) if subscription.skip_if_too_large(&batch) => {}
                Some(Err(cause)) => return Err(cause),
            }
            if cursor != subscription.place {
                (subscription.place, subscription.last_error, subscription.too_large_tries) = (cursor, None, 0);
                self.write(followed.member, subscription)?;
            }
            if batch.is_end {
                return Ok(());
            }
        }
    }

    /// Saves a subscription unless it has been deleted.
    fn write(&self, member: MemberId, subscription: &Subscription) -> Result {
        let _held = self.hold();
        match self.rows.get(TABLE, &key(member, &subscription.id))? {
            Some(_) => self.rows.put(vec![row(member, subscription)?]),
            None => Ok(()),
        }
    }

    /// Returns true if the configuration allows sending to this URL.
    fn may_send_to(&self, dest: &str) -> bool {
        let Some(address) = http_client::safe_uri(dest) else { return false };
        let is_plain = address.authority().is_some_and(|authority| !authority.as_str().contains('@'));
        let allowed = &self.node.config().api.webhook_hosts;
        let host = address.host().unwrap_or_default();
        is_plain && allowed.iter().any(|allowed| allowed.eq_ignore_ascii_case(host))
    }

    fn deliveries(&self) -> MutexGuard<'_, HashMap<Vec<u8>, DeliveryState>> {
        self.deliveries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn hold(&self) -> MutexGuard<'_, ()> {
        self.writing.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl DeliveryState {
    fn new() -> Self {
        Self { is_running: false, failures: 0, next: Instant::now() }
    }
}

/// Returns the exponential backoff after `failures` failed deliveries.
fn backoff(failures: u32) -> Duration {
    TICK.saturating_mul(2_u32.saturating_pow(failures.min(10))).min(MAX_BACKOFF)
}

/// Parses a stored named query, which was validated before it was saved.
pub(crate) fn parsed(named: &NamedQuery) -> Result<EventQuery> {
    let pairs = named.pairs().ok_or_else(damaged)?;
    EventQuery::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str())))
        .map_err(|cause| damaged().with_source(cause))
}

fn row(member: MemberId, subscription: &Subscription) -> Result<RowChange> {
    let value = serde_json::to_vec(subscription).map_err(|cause| damaged().with_source(cause))?;
    Ok(RowChange { table: TABLE, key: key(member, &subscription.id), value: Some(value) })
}

fn key(member: MemberId, id: &str) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], id.as_bytes()].concat()
}

fn read(value: &[u8]) -> Result<Subscription> {
    serde_json::from_slice(value).map_err(|cause| damaged().with_source(cause))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "a subscription is damaged")
}

/// Formats a timestamp for EPCIS responses.
pub(crate) fn format_time(time_ms: u64) -> String {
    clock::format_time(UnixMillis(time_ms))
}

const TABLE: &str = "epcis-subscription";

/// Maximum subscriptions per member.
const MAX_SUBSCRIPTIONS: usize = 100;

/// Interval between checks for new events.
pub(crate) const TICK: Duration = Duration::from_secs(1);

/// Maximum number of HTTP 413 responses for one event. When this limit is reached, the event is skipped. Several tries
/// are allowed because a receiver can respond with 413 by mistake during a deployment.
const MAX_TOO_LARGE_TRIES: u32 = 3;

/// Maximum number of skipped event IDs stored in a subscription. The node's log output lists all of them.
const MAX_SKIPPED_IDS: usize = 1_000;

const MAX_BACKOFF: Duration = Duration::from_secs(600);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_the_limit() {
        let pauses = [1, 2, 9, 10, u32::MAX].map(|failures| backoff(failures).as_secs());
        assert_eq!(pauses, [2, 4, 512, 600, 600]);
    }
}
