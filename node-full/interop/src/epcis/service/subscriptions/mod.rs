//! Subscriptions to EPCIS 2.0 named queries: the node pushes new events to a member's other systems.
//!
//! Only a 2xx status counts as delivered. After any other response the events are sent again. The one exception is an
//! event that the receiver repeatedly rejects as too large: it is skipped and listed in the subscription.

mod cursor;
mod schedule;
mod webhook;

use super::named_queries::{self, NamedQuery, QUERIES, SCOPE};
pub use cursor::{DeliveryTrigger, SubscribedQuery, SubscriptionCursor};
use cursor::{EventBatch, MAX_BATCH_BYTES};
use medproof_basics::{
    clock,
    code::Code,
    db::{Database, Json, Table},
    error::{NodeError, Result},
    http_client,
    keyring::{random, to_hex},
    rows::RowStore,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{query::EventQuery, response::EpcFormat};
use medproof_ledger::node::Node;
pub use schedule::Schedule;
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
    db: Database,
    deliveries: Mutex<HashMap<SubscriptionKey, DeliveryState>>,
}

/// The member and the subscription ID.
type SubscriptionKey = (MemberId, String);

/// A subscription.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Subscription {
    /// The subscription's ID.
    pub id: String,
    /// The name of the query.
    pub query: String,
    /// The webhook's URL.
    pub dest: String,
    signature_token: Option<String>,
    /// The time of creation, in Unix ms.
    pub created_ms: u64,
    /// The time of the last delivery, in Unix ms.
    pub notified_ms: Option<u64>,
    /// The identifier format, as a value of the `GS1-EPC-Format` header. `None` means the default.
    #[serde(default)]
    pub epc_format: Option<String>,
    place: SubscriptionCursor,
    /// The cause of the last failure. Cleared when a delivery succeeds.
    #[serde(default)]
    pub last_error: Option<String>,
    /// Number of times that the receiver rejected the next event as too large, even when it was sent on its own.
    #[serde(default)]
    too_large_tries: u32,
    /// Number of events that were skipped as too large.
    #[serde(default)]
    pub skipped_count: u64,
    /// The IDs of the most recently skipped events, oldest first.
    #[serde(default)]
    pub skipped_ids: Vec<String>,
}

/// The parameters of a new subscription.
#[derive(Clone, Debug)]
pub struct SubscriptionParams {
    /// The webhook's URL.
    pub dest: String,
    /// The secret with which deliveries are signed.
    pub signature_token: Option<String>,
    /// The trigger of deliveries.
    pub when: DeliveryTrigger,
    /// Whether to deliver a result without events.
    pub report_if_empty: bool,
    /// The record time of the oldest event to deliver.
    pub since: Option<UnixMillis>,
    /// The format of EPCs in deliveries.
    pub epc_format: Option<String>,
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
    pub const fn when(&self) -> &DeliveryTrigger {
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
        Self { node, db: Database::new(Arc::clone(&rows)), rows, deliveries: Mutex::default() }
    }

    /// Creates a subscription to a query of `member`.
    pub fn create(&self, member: MemberId, query: &str, params: SubscriptionParams) -> Result<Subscription> {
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
        self.db.write(SCOPE, |tx| {
            if SUBSCRIPTIONS.under(tx, &member).total()? >= MAX_SUBSCRIPTIONS {
                return Err(NodeError::new(Code::RequestTooLarge));
            }
            SUBSCRIPTIONS.insert(tx, &(member, subscription.id.clone()), &subscription)
        })?;
        Ok(subscription)
    }

    /// Lists the subscriptions of `member`.
    pub fn all(&self, member: MemberId) -> Result<Vec<Subscription>> {
        SUBSCRIPTIONS.under(&self.db.read(), &member).values().collect()
    }

    /// Deletes a subscription.
    pub fn delete(&self, member: MemberId, id: &str) -> Result {
        self.db.write(SCOPE, |tx| SUBSCRIPTIONS.remove(tx, &(member, id.to_owned())))
    }

    /// Deletes a named query and ends its subscriptions.
    pub fn delete_query(&self, member: MemberId, name: &str) -> Result {
        self.db.write(SCOPE, |tx| {
            for row in SUBSCRIPTIONS.under(tx, &member) {
                let (key, subscription) = row?;
                if subscription.query == name {
                    SUBSCRIPTIONS.remove(tx, &key)?;
                }
            }
            named_queries::delete(tx, member, name)
        })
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
            for (key, subscription) in due.unwrap_or_default() {
                let all = Arc::clone(&self);
                spawn_blocking(move || all.attempt(key, subscription));
            }
        }
    }

    /// Returns the subscriptions that are due, and marks them as running. An unreadable one does not stop the others.
    fn due(&self) -> Vec<(SubscriptionKey, Subscription)> {
        let mut due = Vec::new();
        for row in SUBSCRIPTIONS.all(&self.db.read()) {
            match row.and_then(|(key, subscription)| {
                Ok(self.start_if_due(&key, &subscription)?.then_some((key, subscription)))
            }) {
                Ok(started) => due.extend(started),
                Err(error) => tracing::error!(code = error.code().as_str(), "a subscription could not be read"),
            }
        }
        due
    }

    fn start_if_due(&self, key: &SubscriptionKey, subscription: &Subscription) -> Result<bool> {
        let mut deliveries = self.deliveries();
        let is_waiting = deliveries.get(key).is_some_and(|last| last.is_running || last.next > Instant::now());
        if is_waiting || !subscription.place.is_due(&*self.rows, key.0, self.node.clock().now())? {
            return Ok(false);
        }
        deliveries.entry(key.clone()).or_insert_with(DeliveryState::new).is_running = true;
        Ok(true)
    }

    fn attempt(&self, key: SubscriptionKey, mut subscription: Subscription) {
        let member = key.0;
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
        let Some(named) = named_queries::find(&self.db.read(), member, &subscription.query)? else {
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
        let key = (member, subscription.id.clone());
        self.db.write(SCOPE, |tx| {
            if SUBSCRIPTIONS.contains(tx, &key)? { SUBSCRIPTIONS.insert(tx, &key, subscription) } else { Ok(()) }
        })
    }

    /// Returns true if the configuration allows sending to this URL.
    fn may_send_to(&self, dest: &str) -> bool {
        let Some(address) = http_client::safe_uri(dest) else { return false };
        let is_plain = address.authority().is_some_and(|authority| !authority.as_str().contains('@'));
        let allowed = &self.node.config().api.webhook_hosts;
        let host = address.host().unwrap_or_default();
        is_plain && allowed.iter().any(|allowed| allowed.eq_ignore_ascii_case(host))
    }

    fn deliveries(&self) -> MutexGuard<'_, HashMap<SubscriptionKey, DeliveryState>> {
        self.deliveries.lock().unwrap_or_else(PoisonError::into_inner)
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
pub fn parsed(named: &NamedQuery) -> Result<EventQuery> {
    let pairs = named.pairs().ok_or_else(|| QUERIES.damaged())?;
    EventQuery::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str())))
        .map_err(|cause| QUERIES.damaged().with_source(cause))
}

/// Formats a timestamp for EPCIS responses.
pub fn format_time(time_ms: u64) -> String {
    clock::format_time(UnixMillis(time_ms))
}

const SUBSCRIPTIONS: Table<SubscriptionKey, Json<Subscription>> = Table::new("epcis-subscription");

/// Maximum subscriptions per member.
const MAX_SUBSCRIPTIONS: usize = 100;

/// Interval between checks for new events.
pub const TICK: Duration = Duration::from_secs(1);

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
