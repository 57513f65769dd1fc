//! Storage for EPCIS events as received, each with the salt of its commitment.
//!
//! | table | key | value |
//! |---|---|---|
//! | epcis-event | member u32 ‖ event key 32 | [`CapturedEvent`] as JSON |
//! | epcis-time | member u32 ‖ event time, ms, u64 ‖ event key | nothing |
//! | epcis-key | member u32 ‖ hash of field and key 32 ‖ event time ‖ event key | nothing |
//! | epcis-job | member u32 ‖ job | the job as JSON |
//! | epcis-order | member u32 ‖ job | request JSON, line feed, document; until the job has ended |
//! | epcis-plan | member u32 ‖ job | plan JSON, line feed, signed events; until the events are stored |
//! | epcis-crashes | member u32 ‖ job | number of unfinished runs, u8; until the job has ended |
//! | epcis-set-aside | member u32 ‖ job | the request and document of an abandoned job |

use super::{job::EventOutcome, plan::CapturePlan, request::CaptureRequest};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    event::Event,
    event_hash::{earlier_event_hashes, event_hash},
    query::{IndexField, index_keys},
};
use medproof_ledger::{block, pool::EventBundle};
use serde::{Deserialize, Serialize};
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

/// Builds the rows that store and index `event`.
pub(super) fn rows(
    member: MemberId,
    key: &[u8; 32],
    event: &Event<'_>,
    id: &str,
    stored: &CapturedEvent,
) -> Result<Vec<RowChange>> {
    let time = stored.event_ms.to_be_bytes();
    let owner = member.0.to_be_bytes();
    let mark = |table, parts: &[&[u8]]| RowChange { table, key: parts.concat(), value: Some(Vec::new()) };
    let mut rows = vec![event_row(member, key, stored)?, mark(TIME, &[&owner, &time, key])];
    for (field, text) in index_keys(event, id) {
        rows.push(mark(KEY, &[&owner, &field_hash(field, &text), &time, key]));
    }
    Ok(rows)
}

/// Builds the row that stores an event, without its index rows.
pub(super) fn event_row(member: MemberId, key: &[u8; 32], stored: &CapturedEvent) -> Result<RowChange> {
    let value = serde_json::to_vec(stored).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?;
    Ok(RowChange { table: EVENT, key: [&member.0.to_be_bytes()[..], key].concat(), value: Some(value) })
}

/// Loads the event with this key.
pub fn load_event(rows: &dyn RowStore, member: MemberId, key: &[u8]) -> Result<Option<CapturedEvent>> {
    let value = rows.get(EVENT, &[&member.0.to_be_bytes()[..], key].concat())?;
    let read = |value: Vec<u8>| {
        serde_json::from_slice(&value).map_err(|_| NodeError::new(Code::NodeIndex).with("table", EVENT))
    };
    value.map(read).transpose()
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
    let owner = member.0.to_be_bytes();
    let (table, prefix) = match under {
        None => (TIME, owner.to_vec()),
        Some((field, text)) => (KEY, [&owner[..], &field_hash(field, text)].concat()),
    };
    let found = rows.under(table, &prefix, &[&prefix[..], &from_ms.to_be_bytes()].concat(), limit)?;
    let place = |(key, _): (Vec<u8>, Vec<u8>)| {
        let (time, event) = key.strip_prefix(prefix.as_slice())?.split_first_chunk::<8>()?;
        Some((u64::from_be_bytes(*time), event.to_vec()))
    };
    Ok(found.into_iter().map_while(place).collect())
}

/// Returns the members that have stored events.
pub(crate) fn owners(rows: &dyn RowStore) -> Result<Vec<MemberId>> {
    let (mut owners, mut next) = (Vec::new(), Some(0_u32));
    while let Some(from) = next
        && let Some((key, _)) = rows.from(TIME, &from.to_be_bytes(), 1)?.pop()
    {
        let owner = u32::from_be_bytes(*key.first_chunk().ok_or_else(|| corrupt_table(TIME))?);
        owners.push(MemberId(owner));
        next = owner.checked_add(1);
    }
    Ok(owners)
}

/// Loads the last saved state of a job.
pub fn job(rows: &dyn RowStore, member: MemberId, job: &str) -> Result<Option<Vec<u8>>> {
    rows.get(JOB, &job_key(member, job))
}

/// Builds the row for a job.
pub(super) fn job_row(member: MemberId, job: &str, value: Vec<u8>) -> RowChange {
    RowChange { table: JOB, key: job_key(member, job), value: Some(value) }
}

/// Builds the row that holds a request and its document until the job ends.
pub(super) fn request_row(request: &CaptureRequest, bytes: &[u8]) -> Result<RowChange> {
    Ok(RowChange {
        table: REQUEST,
        key: job_key(request.member(), &request.job),
        value: Some(encode_with_header(request, bytes)?),
    })
}

/// Returns the unfinished requests. Reads one row at a time, because each row includes its document.
pub(super) fn pending_requests(rows: &dyn RowStore) -> Result<Vec<CaptureRequest>> {
    let (mut orders, mut start) = (Vec::new(), Vec::new());
    while let Some((key, value)) = rows.from(REQUEST, &start, 1)?.pop() {
        orders.push(decode_with_header(REQUEST, &value)?.0);
        // Continue after this key.
        start = [key.as_slice(), &[0]].concat();
    }
    Ok(orders)
}

/// Loads the document of a request.
pub(super) fn document(rows: &dyn RowStore, request: &CaptureRequest) -> Result<Vec<u8>> {
    let value = rows.get(REQUEST, &job_key(request.member(), &request.job))?.ok_or_else(|| corrupt_table(REQUEST))?;
    decode_with_header::<CaptureRequest>(REQUEST, &value).map(|(_, bytes)| bytes)
}

/// Builds the row that holds a plan and its signed events.
pub(super) fn plan_row(request: &CaptureRequest, plan: &CapturePlan, bundle: &EventBundle) -> Result<RowChange> {
    let value = encode_with_header(plan, &block::join(bundle.events()))?;
    Ok(RowChange { table: PLAN, key: job_key(request.member(), &request.job), value: Some(value) })
}

/// Loads the plan that was in flight when the node stopped.
pub(super) fn plan(rows: &dyn RowStore, request: &CaptureRequest) -> Result<Option<(CapturePlan, EventBundle)>> {
    let Some(value) = rows.get(PLAN, &job_key(request.member(), &request.job))? else { return Ok(None) };
    let (plan, events) = decode_with_header(PLAN, &value)?;
    let events = block::split(&events).map_err(|_| corrupt_table(PLAN))?;
    Ok(Some((plan, EventBundle::new(events))))
}

/// Builds the change that deletes a plan.
pub(super) fn delete_plan(request: &CaptureRequest) -> RowChange {
    RowChange { table: PLAN, key: job_key(request.member(), &request.job), value: None }
}

/// Builds the changes that delete a request, its plan and its crash count.
pub(super) fn delete_request(request: &CaptureRequest) -> Vec<RowChange> {
    let gone = RowChange { table: REQUEST, key: job_key(request.member(), &request.job), value: None };
    vec![gone, delete_plan(request), crashes_row(request, 0)]
}

/// Returns how often the node crashed while running the job.
pub(super) fn crashes(rows: &dyn RowStore, request: &CaptureRequest) -> Result<u8> {
    let value = rows.get(CRASHES, &job_key(request.member(), &request.job))?;
    Ok(value.and_then(|value| value.first().copied()).unwrap_or(0))
}

/// Builds the row that holds the crash count.
pub(super) fn crashes_row(request: &CaptureRequest, count: u8) -> RowChange {
    RowChange { table: CRASHES, key: job_key(request.member(), &request.job), value: (count > 0).then(|| vec![count]) }
}

/// Builds the row that preserves the document of a job that will not be run again.
pub(super) fn abandoned_row(request: &CaptureRequest, bytes: &[u8]) -> Result<RowChange> {
    Ok(RowChange { table: ABANDONED, ..request_row(request, bytes)? })
}

fn job_key(member: MemberId, job: &str) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], job.as_bytes()].concat()
}

/// Encodes `head` as JSON, followed by a line feed and `bytes`.
fn encode_with_header(head: &impl Serialize, bytes: &[u8]) -> Result<Vec<u8>> {
    let mut value = serde_json::to_vec(head).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?;
    value.push(b'\n');
    value.extend_from_slice(bytes);
    Ok(value)
}

fn decode_with_header<T: serde::de::DeserializeOwned>(table: &'static str, value: &[u8]) -> Result<(T, Vec<u8>)> {
    let end = value.iter().position(|byte| *byte == b'\n').ok_or_else(|| corrupt_table(table))?;
    let (head, rest) = value.split_at(end);
    let head = serde_json::from_slice(head).map_err(|_| corrupt_table(table))?;
    Ok((head, rest.get(1..).unwrap_or_default().to_vec()))
}

fn corrupt_table(table: &'static str) -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", table)
}

fn field_hash(field: IndexField, text: &str) -> [u8; 32] {
    hash(&[&[field as u8], text.as_bytes()])
}

fn hash(parts: &[&[u8]]) -> [u8; 32] {
    parts.iter().fold(Sha256::new(), |hash, part| hash.chain_update(part)).finalize().into()
}

/// Key prefixes for an event and for its error declaration.
const KEY_PREFIXES: [&[u8]; 2] = [b"event", b"error"];

const EVENT: &str = "epcis-event";
const TIME: &str = "epcis-time";
const KEY: &str = "epcis-key";
const JOB: &str = "epcis-job";
const REQUEST: &str = "epcis-order";
const PLAN: &str = "epcis-plan";
const CRASHES: &str = "epcis-crashes";
const ABANDONED: &str = "epcis-set-aside";
