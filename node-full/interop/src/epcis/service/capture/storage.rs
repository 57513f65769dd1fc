//! Storage for EPCIS events as received, each with the salt of its commitment.

use super::{
    job::{CaptureJob, EventOutcome},
    plan::CapturePlan,
    request::CaptureRequest,
};
use medproof_basics::{
    db::{Json, Readable, Scope, Table, Transaction},
    error::Result,
    rows::RowStore,
};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    event::Event,
    event_hash::{earlier_event_hashes, event_hash},
    query::{IndexField, index_keys},
};
use medproof_ledger::{block, pool::EventBundle};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};

/// A stored EPCIS event.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct CapturedEvent {
    /// The event ID.
    pub id: String,
    /// Record time, Unix ms.
    pub record_ms: u64,
    /// Event time, Unix ms.
    pub event_ms: u64,
    /// The event's JSON-LD context, as JSON.
    pub context: String,
    /// The bytes as received.
    pub bytes: String,
    /// The salt of the commitment, in hex.
    pub salt: String,
    /// The capture outcome.
    pub done: EventOutcome,
    /// The event's position in the member's order of arrival. `None` if an older version stored the event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arrival: Option<u64>,
}

/// Derives an event's key from its event hash and whether it is an error declaration.
pub fn event_key(event: &Event<'_>) -> [u8; 32] {
    key_of(event, &event_hash(event))
}

/// Returns an event's key and ID.
pub(super) fn key_and_id(event: &Event<'_>) -> ([u8; 32], String) {
    let hash = event_hash(event);
    let key = key_of(event, &hash);
    (key, event.event_id.as_ref().map_or(hash, |id| id.as_ref().into()))
}

/// Returns the other keys that older versions may have used for the event.
pub(super) fn legacy_keys(event: &Event<'_>) -> Vec<[u8; 32]> {
    earlier_event_hashes(event).iter().map(|hash| key_of(event, hash)).collect()
}

/// Returns every key under which this event could be stored: with the current or legacy hash, and as an event or an
/// error declaration.
pub(super) fn possible_keys(event: &Event<'_>) -> Vec<[u8; 32]> {
    let hashes = std::iter::once(event_hash(event)).chain(earlier_event_hashes(event));
    hashes.flat_map(|text| KEY_PREFIXES.map(|mark| hash(&[mark, text.as_bytes()]))).collect()
}

fn key_of(event: &Event<'_>, event_hash: &str) -> [u8; 32] {
    let [of_event, of_error] = KEY_PREFIXES;
    hash(&[if event.error.is_some() { of_error } else { of_event }, event_hash.as_bytes()])
}

/// Stores and indexes `event`.
pub(super) fn insert_event(
    tx: &Transaction<'_>,
    member: MemberId,
    key: &[u8],
    event: &Event<'_>,
    stored: &CapturedEvent,
) -> Result {
    EVENTS.insert(tx, &(member, key.to_vec()), stored)?;
    BY_TIME.insert(tx, &(member, stored.event_ms, key.to_vec()), &())?;
    for (field, text) in index_keys(event, &stored.id) {
        BY_FIELD.insert(tx, &(member, field_hash(field, &text), stored.event_ms, key.to_vec()), &())?;
    }
    Ok(())
}

/// Replaces the outcome of a stored event.
pub(super) fn update_outcome(tx: &Transaction<'_>, member: MemberId, key: &[u8], done: EventOutcome) -> Result {
    let key = (member, key.to_vec());
    let stored = EVENTS.require(tx, &key)?;
    if stored.done == done { Ok(()) } else { EVENTS.insert(tx, &key, &CapturedEvent { done, ..stored }) }
}

/// Loads the event with this key.
pub fn load_event(rows: &dyn RowStore, member: MemberId, key: &[u8]) -> Result<Option<CapturedEvent>> {
    EVENTS.get(rows, &(member, key.to_vec()))
}

/// Returns the time and key of up to `limit` of the member's events, in ascending order from `from_ms`. If `under`
/// gives an indexed field and a value, returns only the events that have that value.
pub fn list_event_keys(
    rows: &dyn RowStore,
    member: MemberId,
    under: Option<(IndexField, &str)>,
    from_ms: u64,
    limit: usize,
) -> Result<Vec<(u64, Vec<u8>)>> {
    let Some((field, text)) = under else {
        let found = BY_TIME.under(rows, &member).from(&(member, from_ms)).limit(limit);
        return found.keys().map(|key| key.map(|(_, time, event)| (time, event))).collect();
    };
    let hash = field_hash(field, text);
    let found = BY_FIELD.under(rows, &(member, hash)).from(&(member, hash, from_ms)).limit(limit);
    found.keys().map(|key| key.map(|(_, _, time, event)| (time, event))).collect()
}

/// Iterates over the keys of all the member's events.
pub(crate) fn event_keys<S: Readable + ?Sized>(source: &S, member: MemberId) -> impl Iterator<Item = Result<Vec<u8>>> {
    BY_TIME.under(source, &member).keys().map(|key| Ok(key?.2))
}

/// Returns the members that have stored events.
pub(crate) fn owners(source: &(impl Readable + ?Sized)) -> Result<Vec<MemberId>> {
    let mut owners = Vec::new();
    let mut next = Some(MemberId(0));
    while let Some(from) = next
        && let Some(((owner, _, _), ())) = BY_TIME.all(source).from(&from).first()?
    {
        owners.push(owner);
        next = owner.0.checked_add(1).map(MemberId);
    }
    Ok(owners)
}

/// Loads the last saved state of a job.
pub fn job(rows: &dyn RowStore, member: MemberId, job: &str) -> Result<Option<Vec<u8>>> {
    JOBS.get(rows, &(member, job.to_owned()))
}

/// Stores a new job, with its request and document.
pub(super) fn begin_job(tx: &Transaction<'_>, request: &CaptureRequest, bytes: &[u8]) -> Result {
    save_job(tx, request, &request.initial_job())?;
    insert_with_header(tx, REQUESTS, request, request, bytes)
}

/// Stores the result of a job, and deletes its request, plan and crash count.
pub(super) fn end_job(tx: &Transaction<'_>, request: &CaptureRequest, job: &CaptureJob) -> Result {
    REQUESTS.remove(tx, &job_key(request))?;
    delete_plan(tx, request)?;
    set_crashes(tx, request, 0)?;
    save_job(tx, request, job)
}

/// Preserves the document of a job that will not be run again.
pub(super) fn save_abandoned(tx: &Transaction<'_>, request: &CaptureRequest, bytes: &[u8]) -> Result {
    insert_with_header(tx, ABANDONED, request, request, bytes)
}

/// Returns the unfinished requests. Reads one row at a time, because each row includes its document.
pub(super) fn pending_requests(source: &impl Readable) -> Result<Vec<CaptureRequest>> {
    let mut requests = Vec::new();
    let mut last = None;
    while let Some((key, value)) = REQUESTS.all(source).after(last.as_ref()).first()? {
        requests.push(split_header(REQUESTS, value)?.0);
        last = Some(key);
    }
    Ok(requests)
}

/// Loads the document of a request.
pub(super) fn document(source: &impl Readable, request: &CaptureRequest) -> Result<Vec<u8>> {
    Ok(split_header::<CaptureRequest>(REQUESTS, REQUESTS.require(source, &job_key(request))?)?.1)
}

/// Stores a plan and its signed events.
pub(super) fn save_plan(
    tx: &Transaction<'_>,
    request: &CaptureRequest,
    plan: &CapturePlan,
    bundle: &EventBundle,
) -> Result {
    insert_with_header(tx, PLANS, request, plan, &block::join(bundle.events()))
}

/// Loads the plan that was in flight when the node stopped.
pub(super) fn plan(source: &impl Readable, request: &CaptureRequest) -> Result<Option<(CapturePlan, EventBundle)>> {
    let Some(value) = PLANS.get(source, &job_key(request))? else { return Ok(None) };
    let (plan, events) = split_header(PLANS, value)?;
    let events = block::split(&events).map_err(|_| PLANS.damaged())?;
    Ok(Some((plan, EventBundle::new(events))))
}

/// Deletes a plan.
pub(super) fn delete_plan(tx: &Transaction<'_>, request: &CaptureRequest) -> Result {
    PLANS.remove(tx, &job_key(request))
}

/// Returns how often the node crashed while running the job.
pub(super) fn crashes(source: &impl Readable, request: &CaptureRequest) -> Result<u8> {
    Ok(CRASHES.get(source, &job_key(request))?.unwrap_or(0))
}

/// Stores the crash count.
pub(super) fn set_crashes(tx: &Transaction<'_>, request: &CaptureRequest, count: u8) -> Result {
    if count == 0 { CRASHES.remove(tx, &job_key(request)) } else { CRASHES.insert(tx, &job_key(request), &count) }
}

fn save_job(tx: &Transaction<'_>, request: &CaptureRequest, job: &CaptureJob) -> Result {
    JOBS.insert(tx, &job_key(request), &job.to_json().to_string().into_bytes())
}

fn job_key(request: &CaptureRequest) -> (MemberId, String) {
    (request.member(), request.job.clone())
}

/// Stores `header` as JSON, followed by a line feed and `bytes`.
fn insert_with_header(
    tx: &Transaction<'_>,
    table: JobTable,
    request: &CaptureRequest,
    header: &impl Serialize,
    bytes: &[u8],
) -> Result {
    let mut value = serde_json::to_vec(header).map_err(|cause| table.damaged().with_source(cause))?;
    value.push(b'\n');
    value.extend_from_slice(bytes);
    table.insert(tx, &job_key(request), &value)
}

fn split_header<T: DeserializeOwned>(table: JobTable, mut value: Vec<u8>) -> Result<(T, Vec<u8>)> {
    let end = value.iter().position(|byte| *byte == b'\n').ok_or_else(|| table.damaged())?;
    let header = serde_json::from_slice(value.drain(..=end).as_slice());
    Ok((header.map_err(|cause| table.damaged().with_source(cause))?, value))
}

fn field_hash(field: IndexField, text: &str) -> [u8; 32] {
    hash(&[&[field as u8], text.as_bytes()])
}

fn hash(parts: &[&[u8]]) -> [u8; 32] {
    parts.iter().fold(Sha256::new(), |hash, part| hash.chain_update(part)).finalize().into()
}

/// Key prefixes for an event and for its error declaration.
const KEY_PREFIXES: [&[u8]; 2] = [b"event", b"error"];

/// The scope of transactions that store events and assign their arrival numbers.
pub(crate) const EVENT_SCOPE: Scope = Scope::Named("epcis-events");

/// The scope of the other capture transactions, so that accepting a document does not wait for a large one.
pub(super) const JOB_SCOPE: Scope = Scope::Named("epcis-jobs");

/// The events, by member and event key.
pub(super) const EVENTS: Table<(MemberId, Vec<u8>), Json<CapturedEvent>> = Table::new("epcis-event");

/// Member, event time and event key.
const BY_TIME: Table<(MemberId, u64, Vec<u8>), ()> = Table::new("epcis-time");

const BY_FIELD: Table<FieldKey, ()> = Table::new("epcis-key");

/// Member, [`field_hash`], event time and event key.
type FieldKey = (MemberId, [u8; 32], u64, Vec<u8>);

/// Bytes by member and job ID.
type JobTable = Table<(MemberId, String), Vec<u8>>;

/// The jobs, as the JSON that the API returns.
const JOBS: JobTable = Table::new("epcis-job");

/// The request and document of each job that has not ended.
const REQUESTS: JobTable = Table::new("epcis-order");

/// A job's plan and signed events, until the events are stored.
const PLANS: JobTable = Table::new("epcis-plan");

/// The request and document of each abandoned job.
const ABANDONED: JobTable = Table::new("epcis-set-aside");

/// The number of unfinished runs of each job that has not ended.
const CRASHES: Table<(MemberId, String), u8> = Table::new("epcis-crashes");
