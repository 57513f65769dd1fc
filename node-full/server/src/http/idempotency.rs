//! Idempotent retries: a request with the same `Idempotency-Key` and body gets the same response for 30 days.
//!
//! | state of the key | same request and body | different request |
//! |---|---|---|
//! | completed | the cached response, with `Idempotency-Replayed: true` | 422 |
//! | provisional: not yet on the ledger | the current state | 422 |
//! | in progress | 409, retry | 422 |
//!
//! Server errors (5xx) and rate limit responses (429) are not cached, so they can be retried. The response is stored in
//! the same transaction as the audit entry, before it is sent.
//!
//! The cache misses if the node crashed after committing the event but before storing the response, or if the retry
//! reaches another of the member's nodes. Handlers then find the event on the ledger by its [`RequestDigest`]. A
//! different request with the same key on another node counts as a separate request.

use crate::access::Endpoint;
use axum::{
    body::{Body, HttpBody},
    extract::Request,
    http::{HeaderName, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use http_body_util::BodyExt;
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Compressed, Database, Json, Table, Transaction},
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, header::UnixMillis};
use medproof_pharmacy::workflows::dispensing::service::admission;
use medproof_platform::{api::problem::Problem, audit};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The hash that identifies a request. It is stored in the body of the resulting event, and is all zeros if the request
/// has no idempotency key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestDigest(pub Digest);

/// A store of responses by idempotency key.
pub struct IdempotencyStore {
    db: Database,
    in_flight: Arc<Mutex<HashMap<Digest, Digest>>>,
}

/// A request in progress. Its key stays reserved until this is dropped.
#[derive(Debug)]
pub struct InFlightRequest {
    identity: RequestIdentity,
    keys: Arc<Mutex<HashMap<Digest, Digest>>>,
}

/// The hashes by which a retry of a request is recognised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestIdentity {
    /// A request without an idempotency key.
    Once,
    /// A request with an idempotency key.
    Keyed {
        /// A hash of the idempotency key and the caller's member ID.
        key: Digest,
        /// The request digest that is stored on the ledger. Without the idempotency key, it reveals nothing about the
        /// request.
        call: Digest,
    },
}

/// The result of looking up a request in the store.
#[derive(Debug)]
pub enum CacheLookup {
    /// A cached response exists.
    Known(Response),
    /// The request must be executed.
    New(InFlightRequest),
}

/// A cached response with its request digest and time.
#[derive(Debug, Deserialize, Serialize)]
struct CacheEntry {
    call: [u8; 32],
    time_ms: u64,
    #[serde(flatten)]
    answer: CachedResponse,
}

/// A stored response. A `status` of zero means that the key is reserved but no response was cached.
#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default)]
struct CachedResponse {
    status: u16,
    media_type: String,
    language: String,
    location: String,
    etag: String,
    warnings: String,
    body: String,
}

/// A marker for responses that must not be cached, such as provisional ones. Only the request digest is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DoNotCache;

impl RequestIdentity {
    /// Computes the identity of a request.
    pub fn of(request: &Request, endpoint: &Endpoint, caller: &Caller) -> std::result::Result<Self, Problem> {
        let mut values = request.headers().get_all(&KEY_HEADER).iter();
        let Some(value) = values.next() else { return Ok(Self::Once) };
        let text =
            value.to_str().ok().filter(|text| (1..=MAX_KEY_BYTES).contains(&text.len()) && values.next().is_none());
        let text = text.ok_or(Problem::new(Code::RequestKey))?;
        let mut hash = Sha256::new().chain_update(endpoint.path).chain_update([0]);
        hash.update(request.uri().path());
        hash.update([0]);
        hash.update(request.uri().query().unwrap_or_default());
        hash.update([0]);
        let body = request.extensions().get::<super::body::BodyDigest>().map_or([0; 32], |digest| digest.0);
        let content: [u8; 32] = hash.chain_update(body).finalize().into();
        let value = |content| medproof_rules::body::idempotency(caller.member, content, text.as_bytes());
        Ok(Self::Keyed { key: value(&[0; 32]), call: value(&content) })
    }
}

impl InFlightRequest {
    /// Returns the digest to store in the event's body.
    pub const fn call(&self) -> RequestDigest {
        match &self.identity {
            RequestIdentity::Once => RequestDigest(Digest::ZERO),
            RequestIdentity::Keyed { call, .. } => RequestDigest(*call),
        }
    }
}

impl Drop for InFlightRequest {
    fn drop(&mut self) {
        if let RequestIdentity::Keyed { key, .. } = &self.identity {
            self.keys.lock().unwrap_or_else(PoisonError::into_inner).remove(key);
        }
    }
}

impl IdempotencyStore {
    /// Creates a store backed by `rows`.
    pub fn new(rows: Arc<dyn RowStore>) -> Self {
        Self { db: Database::new(rows), in_flight: Arc::default() }
    }

    /// Starts a request. Returns the cached response if there is one, and fails if the key is in use or belongs to a
    /// different request.
    pub fn begin(&self, identity: RequestIdentity, now: UnixMillis) -> std::result::Result<CacheLookup, Problem> {
        let keys = Arc::clone(&self.in_flight);
        let RequestIdentity::Keyed { key, call } = identity else {
            return Ok(CacheLookup::New(InFlightRequest { identity, keys }));
        };
        let mut open = self.lock();
        match open.get(&key) {
            Some(other) if *other != call => return Err(Problem::new(Code::RequestKeyReused)),
            Some(_) => return Err(Problem::new(Code::RequestKeyInUse).retry_after_s(1)),
            None => {}
        }
        match self.cached(&key, now)? {
            Some(entry) if entry.call != call.0 => Err(Problem::new(Code::RequestKeyReused)),
            Some(entry) if entry.answer.status > 0 => Ok(CacheLookup::Known(entry.into_response())),
            _ => {
                open.insert(key, call);
                drop(open);
                Ok(CacheLookup::New(InFlightRequest { identity, keys }))
            }
        }
    }

    /// Returns the response and the rows that cache it. Keep `request` until they are written, or a retry could run twice.
    pub(crate) async fn cache_rows(
        &self,
        request: &InFlightRequest,
        response: Response,
        now: UnixMillis,
    ) -> (Response, Vec<RowChange>) {
        let RequestIdentity::Keyed { key, call } = request.identity else { return (response, Vec::new()) };
        let (response, answer) = to_cacheable(response).await;
        let Some(answer) = answer else { return (response, Vec::new()) };
        let entry = CacheEntry { call: call.0, time_ms: now.0, answer };
        match Transaction::collect(&self.db.read(), |tx| RESPONSES.insert(tx, &key, &entry)) {
            Ok(rows) => (response, rows),
            Err(error) => (Problem::from(error).into_response(), Vec::new()),
        }
    }

    /// Completes a request and caches its response. `write` must store the given row changes in one transaction with
    /// the request's other changes.
    pub async fn finish(
        &self,
        open: InFlightRequest,
        response: Response,
        now: UnixMillis,
        write: impl FnOnce(Vec<RowChange>) -> Result,
    ) -> Response {
        let (response, changes) = self.cache_rows(&open, response, now).await;
        write(changes).map_or_else(|error| Problem::from(error).into_response(), |()| response)
    }

    /// Removes responses older than 30 days.
    pub fn remove_expired(&self, now: UnixMillis) -> Result {
        let mut last = None;
        loop {
            let mut expired = Vec::new();
            for row in RESPONSES.all(&self.db.read()).after(last.take().as_ref()).limit(SWEEP_BATCH_SIZE) {
                let (key, entry) = row?;
                expired.extend(entry.is_old(now).then_some(key));
                last = Some(key);
            }
            if last.is_none() {
                return Ok(());
            }
            // Check again in the scope in which responses are stored, because a request may have reused the key.
            self.db.write(audit::service::SCOPE, |tx| -> Result {
                for key in &expired {
                    if RESPONSES.get(tx, key)?.is_some_and(|entry| entry.is_old(now)) {
                        RESPONSES.remove(tx, key)?;
                    }
                }
                Ok(())
            })?;
        }
    }

    fn cached(&self, key: &Digest, now: UnixMillis) -> Result<Option<CacheEntry>> {
        Ok(RESPONSES.get(&self.db.read(), key)?.filter(|entry| !entry.is_old(now)))
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Digest, Digest>> {
        self.in_flight.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl CacheEntry {
    const fn is_old(&self, now: UnixMillis) -> bool {
        self.time_ms + RETENTION_MS < now.0
    }
}

impl IntoResponse for CacheEntry {
    fn into_response(self) -> Response {
        let CachedResponse { status, media_type, language, location, etag, warnings, body } = self.answer;
        let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let mut response = match Problem::from_cached(&body, status) {
            Some(problem) if media_type == PROBLEM => problem.into_response(),
            _ => (status, body).into_response(),
        };
        let headers = response.headers_mut();
        let named = [
            (header::CONTENT_TYPE, media_type),
            (header::CONTENT_LANGUAGE, language),
            (header::LOCATION, location),
            (header::ETAG, etag),
            (WARNINGS, warnings),
        ];
        for (name, value) in named {
            if let Ok(value) = HeaderValue::from_str(&value)
                && !value.is_empty()
            {
                headers.insert(name, value);
            }
        }
        headers.insert(REPLAYED, HeaderValue::from_static("true"));
        response
    }
}

/// Returns the response and its cacheable form, if it has one.
async fn to_cacheable(response: Response) -> (Response, Option<CachedResponse>) {
    let status = response.status();
    if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS {
        return (response, None);
    }
    // A second person answers a question under the same key, and a question about a prescription names the patient.
    let is_question = response.extensions().get::<Problem>().is_some_and(admission::is_question);
    if is_question || response.extensions().get::<DoNotCache>().is_some() {
        return (response, Some(CachedResponse::default()));
    }
    if let Some(problem) = response.extensions().get::<Problem>() {
        let body = serde_json::to_string(problem).unwrap_or_default();
        let answer =
            CachedResponse { status: status.as_u16(), media_type: PROBLEM.into(), body, ..CachedResponse::default() };
        return (response, Some(answer));
    }
    // A streamed response cannot be cached.
    if response.body().size_hint().exact().is_none() {
        return (response, None);
    }
    let (parts, body) = response.into_parts();
    let bytes = body.collect().await.map(http_body_util::Collected::to_bytes).unwrap_or_default();
    let text = |name| parts.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned();
    let entry = String::from_utf8(bytes.to_vec()).ok().map(|body| CachedResponse {
        status: status.as_u16(),
        media_type: text(header::CONTENT_TYPE),
        language: text(header::CONTENT_LANGUAGE),
        location: text(header::LOCATION),
        etag: text(header::ETAG),
        warnings: text(WARNINGS),
        body,
    });
    (Response::from_parts(parts, Body::from(bytes)), entry)
}

/// The cached responses, by the hash of their idempotency key.
const RESPONSES: Table<Digest, Compressed<Json<CacheEntry>>> = Table::new("answer");

const PROBLEM: &str = "application/problem+json";
const WARNINGS: HeaderName = HeaderName::from_static(medproof_platform::api::warning::Warning::HEADER);
const KEY_HEADER: HeaderName = HeaderName::from_static("idempotency-key");
const REPLAYED: HeaderName = HeaderName::from_static("idempotency-replayed");
const MAX_KEY_BYTES: usize = 128;
const RETENTION_MS: u64 = 30 * 86_400_000;

/// Number of rows that `remove_expired` reads at a time.
const SWEEP_BATCH_SIZE: usize = 256;

#[cfg(test)]
#[expect(clippy::expect_used, clippy::panic, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::rows::InMemoryRowStore;
    use medproof_core::leaf::State;
    use medproof_rules::{RefusedObjectKind, Rule};

    const NOW: UnixMillis = UnixMillis(1_000_000);

    fn keyed(key: u8, content: u8) -> RequestIdentity {
        RequestIdentity::Keyed { key: Digest([key; 32]), call: Digest([content; 32]) }
    }

    async fn body(response: Response) -> String {
        let bytes = response.into_body().collect().await.expect("a body").to_bytes();
        String::from_utf8(bytes.to_vec()).expect("text")
    }

    #[tokio::test]
    async fn response_is_cached_across_restarts_for_thirty_days() {
        let rows: Arc<dyn RowStore> = Arc::new(InMemoryRowStore::default());
        let store = IdempotencyStore::new(Arc::clone(&rows));
        let Ok(CacheLookup::New(first)) = store.begin(keyed(1, 1), NOW) else { panic!("not new") };
        assert_eq!(store.begin(keyed(1, 1), NOW).err().map(|problem| problem.status().as_u16()), Some(409));
        assert_eq!(store.begin(keyed(1, 2), NOW).err().map(|problem| problem.status().as_u16()), Some(422));
        let answer = (StatusCode::CREATED, "made").into_response();
        let answer = store.finish(first, answer, NOW, |changes| rows.put(changes)).await;
        assert_eq!(body(answer).await, "made");

        let again = IdempotencyStore::new(Arc::clone(&rows));
        let Ok(CacheLookup::Known(answer)) = again.begin(keyed(1, 1), NOW) else { panic!("not known") };
        assert_eq!((answer.status(), answer.headers().get(REPLAYED).is_some()), (StatusCode::CREATED, true));
        assert_eq!(body(answer).await, "made");
        assert_eq!(
            again.begin(keyed(1, 2), NOW).err().map(|problem| problem.code().to_owned()),
            Some("request.key-reused".into())
        );
        let later = UnixMillis(NOW.0 + RETENTION_MS + 1);
        again.remove_expired(UnixMillis(later.0 - 1)).expect("swept");
        assert!(matches!(again.begin(keyed(1, 1), UnixMillis(later.0 - 1)), Ok(CacheLookup::Known(_))));
        assert!(matches!(again.begin(keyed(1, 2), later), Ok(CacheLookup::New(_))));
        again.remove_expired(later).expect("swept");
        assert_eq!(rows.get("answer", &[1; 32]).expect("read"), None);
    }

    #[test]
    fn abandoned_request_releases_its_key() {
        let store = IdempotencyStore::new(Arc::new(InMemoryRowStore::default()));
        let begun = store.begin(keyed(1, 1), NOW);
        assert!(store.begin(keyed(1, 1), NOW).is_err());
        drop(begun);
        assert!(matches!(store.begin(keyed(1, 2), NOW), Ok(CacheLookup::New(_))));
    }

    #[tokio::test]
    async fn refusals_are_cached_but_failures_are_not() {
        let rows: Arc<dyn RowStore> = Arc::new(InMemoryRowStore::default());
        let store = IdempotencyStore::new(Arc::clone(&rows));
        let dispensed = Rule::State(State::Dispensed, RefusedObjectKind::Pack).into();
        for (key, code, is_cached) in [(1, dispensed, true), (2, Code::NodeBusy, false), (3, Code::AccessLimit, false)]
        {
            let Ok(CacheLookup::New(in_flight)) = store.begin(keyed(key, 1), NOW) else { panic!("not new") };
            store.finish(in_flight, Problem::new(code).into_response(), NOW, |changes| rows.put(changes)).await;
            match store.begin(keyed(key, 1), NOW) {
                Ok(CacheLookup::Known(answer)) => {
                    assert!(is_cached, "{code:?}");
                    let problem = answer.extensions().get::<Problem>().expect("a problem");
                    assert_eq!((problem.code(), answer.status().as_u16()), (code.as_str(), 409));
                }
                _ => assert!(!is_cached, "{code:?}"),
            }
        }
    }

    #[tokio::test]
    async fn provisional_response_is_not_cached_but_reserves_its_key() {
        let rows: Arc<dyn RowStore> = Arc::new(InMemoryRowStore::default());
        let store = IdempotencyStore::new(Arc::clone(&rows));
        for _ in 0..2 {
            let Ok(CacheLookup::New(open)) = store.begin(keyed(1, 1), NOW) else { panic!("not new") };
            let mut answer = (StatusCode::ACCEPTED, "waits").into_response();
            answer.extensions_mut().insert(DoNotCache);
            let answer = store.finish(open, answer, NOW, |changes| rows.put(changes)).await;
            assert_eq!(body(answer).await, "waits");
            let other = store.begin(keyed(1, 2), NOW);
            assert_eq!(other.err().map(|problem| problem.code().to_owned()), Some("request.key-reused".into()));
        }
    }
}
