//! EPCIS capture: stores a member's events as received, anchors them (puts a commitment to each on the ledger), and
//! converts them to ledger events.
//!
//! ```text
//! document ─► request on disk ─► plan: a chain of signed events ─► one block ─► events and job on disk
//!                 ▲                          │        ▲                   │
//!        resumed after a restart             │        └─ retried after a conflict
//!                                            └─ rejected with rollback: nothing is stored
//! ```
//!
//! The whole document is planned against the newest state before anything is sent, and it goes into a block atomically.
//! With the error behaviour `rollback`, a refusal by the ledger's rules therefore rejects the whole document too. A
//! document too large for one block is rejected in `rollback` mode, and split into parts in `proceed` mode.
//!
//! Events are applied in order of their event time. One that should change packs but cannot is stored, fails the job and
//! raises an alert (see `review`). It is tried again when it is resent.
//!
//! The request is saved before the node responds, and the signed events are saved before they are sent, so an
//! interrupted job resumes with the same bytes. A job is abandoned if the node crashes twice while running it.

mod action;
mod anchored;
mod arrival;
mod attempt;
mod event_id;
mod history;
mod job;
mod matching;
mod permission;
mod plan;
mod prepared;
mod registry;
mod request;
mod review;
mod storage;
mod suspect;

pub use anchored::{EventCommitmentProof, VerifiedEventCommitment};
pub(crate) use arrival::{assign as assign_arrival, events_since, next_arrival, number_legacy_events};
use attempt::{JobAttempt, MAX_CRASHES};
pub use job::{CaptureJob, EventOutcome};
pub use matching::corrupt_event;
use medproof_basics::{
    caller::Caller,
    clock,
    code::Code,
    db::{Database, Transaction},
    error::{NodeError, Result},
    keyring,
    rows::RowStore,
};
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_epcis::{
    document::{Document, ParseLimits, ReceivedEvent},
    error::DocumentError as EventFault,
};
use medproof_ledger::{
    index::LedgerIndex,
    node::Node,
    pool::{BundleOutcome, EventBundle},
};
use medproof_platform::api::problem::Problem;
use plan::CapturePlan;
use prepared::PreparedEvent;
pub use request::CaptureRequest;
use serde_json::{Value, json};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use storage::JOB_SCOPE;
pub use storage::{CapturedEvent, event_key, job as find_job, list_event_keys, load_event};
pub(crate) use storage::{EVENT_SCOPE, event_keys, owners};
use tokio::{sync::Mutex as AsyncMutex, task::block_in_place};

/// The capture service. It processes each member's documents one at a time.
pub struct CaptureService {
    node: Arc<Node>,
    rows: Arc<dyn RowStore>,
    db: Database,
    member_locks: Mutex<HashMap<MemberId, Arc<AsyncMutex<()>>>>,
    /// A lock held while retrying a job that was running when the node crashed. Such jobs are retried one at a time, so
    /// that a second crash is blamed only on the job that caused it.
    retry_lock: AsyncMutex<()>,
}

impl CaptureService {
    /// Creates the service for `node`, with storage in `rows`.
    pub fn new(node: Arc<Node>, rows: Arc<dyn RowStore>) -> Self {
        Self {
            node,
            db: Database::new(Arc::clone(&rows)),
            rows,
            member_locks: Mutex::default(),
            retry_lock: AsyncMutex::new(()),
        }
    }

    /// Parses a document. If `proceed` is set, the document is accepted even if individual events have errors.
    pub fn check(bytes: &[u8], proceed: bool) -> std::result::Result<Document<'_>, Vec<EventFault>> {
        let document = Document::read(bytes, &limits())?;
        let errors = document.events.iter().filter_map(|received| received.event.as_ref().err()).flatten();
        let errors: Vec<EventFault> = errors.cloned().collect();
        if errors.is_empty() || proceed { Ok(document) } else { Err(errors) }
    }

    /// Returns the events in a document that reuse the ID of one of the member's other events.
    pub fn conflicting_events<'d>(
        &self,
        member: MemberId,
        document: &'d Document<'d>,
    ) -> Result<Vec<&'d ReceivedEvent<'d>>> {
        event_id::conflicts(&*self.rows, member, document)
    }

    /// Accepts and saves a capture request. From here on the job survives a restart or crash.
    pub fn begin(&self, caller: &Caller, proceed: bool, bytes: &[u8]) -> Result<CaptureRequest> {
        let request = CaptureRequest::new(caller, proceed, self.now_text())?;
        self.db.write(JOB_SCOPE, |tx| storage::begin_job(tx, &request, bytes))?;
        Ok(request)
    }

    /// Starts a background job for a document and returns its id. Without `proceed`, rejects event ids that are already in use.
    pub fn spawn_job(
        self: &Arc<Self>,
        caller: &Caller,
        proceed: bool,
        document: &Document<'_>,
        bytes: &[u8],
    ) -> std::result::Result<String, Problem> {
        let taken = if proceed { None } else { self.conflicting_events(caller.member, document)?.into_iter().next() };
        if let Some(event) = taken {
            return Err(Problem::new(Code::RequestEventId).extra("pointer", event.pointer.clone()));
        }
        let request = self.begin(caller, proceed, bytes)?;
        let (job, captures) = (request.job.clone(), Arc::clone(self));
        tokio::spawn(async move { captures.run_to_end(request).await });
        Ok(job)
    }

    /// Resumes the jobs that were interrupted when the node stopped.
    pub fn resume(self: &Arc<Self>) -> Result {
        for request in storage::pending_requests(&self.db.read())? {
            tracing::info!(job = request.job, "a capture job is taken up again");
            let captures = Arc::clone(self);
            tokio::spawn(async move { captures.run_to_end(request).await });
        }
        Ok(())
    }

    /// Runs a job like [`Self::run`], in the background. The document stays on disk until the job starts, so queued
    /// documents use no memory.
    pub async fn run_to_end(&self, request: CaptureRequest) {
        let lock = self.member_lock(request.member());
        let lock = lock.lock().await;
        let document = storage::document(&self.db.read(), &request);
        let done = match document {
            Ok(bytes) => self.run_locked(request, &bytes).await.map(|_| ()),
            Err(error) => Err(error),
        };
        drop(lock);
        if let Err(error) = done {
            tracing::error!(code = error.code().as_str(), "a capture job was cut off");
        }
    }

    /// Processes the document and saves the job.
    pub async fn run(&self, request: CaptureRequest, bytes: &[u8]) -> Result<CaptureJob> {
        let lock = self.member_lock(request.member());
        let _guard = lock.lock().await;
        self.run_locked(request, bytes).await
    }

    async fn run_locked(&self, request: CaptureRequest, bytes: &[u8]) -> Result<CaptureJob> {
        let mut job = request.initial_job();
        let crashes = storage::crashes(&self.db.read(), &request)?;
        if crashes >= MAX_CRASHES {
            job.refuse("", NodeError::new(Code::NodeCaptureCrashed));
            return self.abandon(&request, bytes, job);
        }
        let _retry_guard = if crashes > 0 { Some(self.retry_lock.lock().await) } else { None };
        let attempt = JobAttempt::begin(&self.db, &request, crashes)?;
        let document = match block_in_place(|| Self::check(bytes, request.proceed)) {
            Ok(document) => document,
            // The saved document no longer passes validation. This can happen if an earlier version of the node, with
            // different limits, accepted it.
            Err(errors) => {
                drop(attempt);
                job.errors.extend(errors.iter().map(error_view));
                job.refused = errors.first().map(|error| NodeError::new(error.rule));
                return self.abandon(&request, bytes, job);
            }
        };
        job.header = header(&document);
        for received in &document.events {
            let errors = received.event.as_ref().err();
            job.errors.extend(errors.into_iter().flatten().map(error_view));
        }
        let prepared = block_in_place(|| self.prepare(&document, &request, &mut job));
        let done = match &prepared {
            Ok(prepared) => self.process_parts(&request, prepared, &mut job).await,
            Err(error) => Err(error.clone()),
        };
        match done {
            Err(error) if error.code() == Code::NodeStopped => return Err(error),
            Err(error) => job.fail("", error),
            Ok(()) => {}
        }
        self.end(&mut job);
        attempt.finish(&job)?;
        Ok(job)
    }

    /// Ends a job that cannot be run, and preserves its document.
    fn abandon(&self, request: &CaptureRequest, bytes: &[u8], mut job: CaptureJob) -> Result<CaptureJob> {
        let code = job.refused.as_ref().map(|error| error.code().as_str());
        tracing::error!(job = job.id, code, "a capture job was set aside");
        self.end(&mut job);
        self.db.write(JOB_SCOPE, |tx| {
            storage::end_job(tx, request, &job)?;
            storage::save_abandoned(tx, request, bytes)
        })?;
        Ok(job)
    }

    /// Marks `job` as ended.
    fn end(&self, job: &mut CaptureJob) {
        job.is_running = false;
        job.sort_events();
        job.finished = Some(self.now_text());
    }

    /// Returns the events to plan. If an event's ID is already in use, the result depends on the error behaviour. With
    /// `proceed`, only that event is left out. With `rollback`, the whole document is rejected and no events are
    /// returned.
    fn prepare<'d>(
        &self,
        document: &'d Document<'d>,
        request: &CaptureRequest,
        job: &mut CaptureJob,
    ) -> Result<Vec<PreparedEvent<'d>>> {
        let mut prepared = PreparedEvent::all(document, request);
        for conflict in self.conflicting_events(request.member(), document)? {
            prepared.retain(|event| request.proceed && event.pointer != conflict.pointer);
            let error = NodeError::new(Code::RequestEventId);
            if request.proceed { job.fail(&conflict.pointer, error) } else { job.refuse(&conflict.pointer, error) }
        }
        prepared::mark_superseded(&*self.rows, request.member(), &mut prepared)?;
        Ok(prepared)
    }

    /// Plans, submits and stores the document in parts that each fit in a block. Most documents need only one part.
    async fn process_parts(
        &self,
        request: &CaptureRequest,
        prepared: &[PreparedEvent<'_>],
        job: &mut CaptureJob,
    ) -> Result {
        let mut from = 0;
        let interrupted = storage::plan(&self.db.read(), request)?;
        if let Some((plan, bundle)) = interrupted {
            // An interrupted run of this job left signed events behind. Resend them unchanged, because other validators
            // may already have them.
            if let Some(receipts) = self.send(bundle, true).await? {
                self.db.write(EVENT_SCOPE, |tx| {
                    self.store_part(tx, request, prepared, plan, &receipts, &mut request.initial_job())
                })?;
            }
        }
        let mut tries = 0;
        while from < prepared.len() {
            let (plan, bundle) = block_in_place(|| self.plan(request, prepared, from))?;
            if let Some((pointer, error)) = plan.refused {
                job.refuse(&pointer, error);
                return Ok(());
            }
            let end = plan.end;
            let Some(receipts) = self.send(bundle, tries < MAX_SLOW_RETRIES).await? else {
                tries += 1;
                if tries > MAX_RETRIES {
                    return Err(NodeError::new(Code::NodeBusy));
                }
                continue;
            };
            self.db.write(EVENT_SCOPE, |tx| self.store_part(tx, request, prepared, plan, &receipts, job))?;
            (from, tries) = (end, 0);
        }
        Ok(())
    }

    /// Plans the events starting at `from`. Saves the plan and its signed events before returning.
    fn plan(
        &self,
        request: &CaptureRequest,
        prepared: &[PreparedEvent<'_>],
        from: usize,
    ) -> Result<(CapturePlan, EventBundle)> {
        let (plan, bundle) = plan::build(&self.node, &*self.rows, request, prepared, from)?;
        if !bundle.events().is_empty() && plan.refused.is_none() {
            self.db.write(JOB_SCOPE, |tx| storage::save_plan(tx, request, &plan, &bundle))?;
        }
        Ok((plan, bundle))
    }

    /// Submits signed events and returns their log indexes.
    ///
    /// Returns `None` if the events conflict with a newer state and must be planned again. If this node was too slow,
    /// the result depends on `may_be_slow`. If it is set, returns `None`, because other validators might still accept
    /// the events. Otherwise fails.
    async fn send(&self, bundle: EventBundle, may_be_slow: bool) -> Result<Option<Vec<LeafIndex>>> {
        if let Some(receipts) = self.sent_before(&bundle)? {
            return Ok(Some(receipts));
        }
        loop {
            match self.node.submit_bundle(bundle.clone()).await {
                Ok(BundleOutcome::Accepted(receipts)) => {
                    return Ok(Some(receipts.iter().map(|receipt| receipt.index).collect()));
                }
                Ok(BundleOutcome::Refused(_, error)) => match self.sent_before(&bundle)? {
                    None if error.code() == Code::NodeCaptureBlock && !may_be_slow => return Err(error),
                    sent => return Ok(sent),
                },
                Err(error) if error.code() == Code::NodeBusy => tokio::time::sleep(BUSY_RETRY_DELAY).await,
                Err(error) => return Err(error),
            }
        }
    }

    /// Returns the log indexes of the events if all of them are on the ledger.
    fn sent_before(&self, bundle: &EventBundle) -> Result<Option<Vec<LeafIndex>>> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        bundle.events().iter().map(|event| index.event_index(&event.head().id())).collect()
    }

    /// Stores the events of one part with their outcomes.
    fn store_part(
        &self,
        tx: &Transaction<'_>,
        request: &CaptureRequest,
        prepared: &[PreparedEvent<'_>],
        plan: CapturePlan,
        receipts: &[LeafIndex],
        job: &mut CaptureJob,
    ) -> Result {
        let now = self.node.clock().now();
        let mut arrival = next_arrival(tx, request.member())?;
        for planned in plan.events {
            let Some(event) = prepared.get(planned.place) else { continue };
            let (known_as, retried_key, has_failed) =
                (planned.known_as.clone(), planned.retried_key, planned.has_failed);
            let done = planned.into_outcome(receipts);
            job.events.push(done.to_json(event.pointer, known_as.as_deref().unwrap_or(&event.id)));
            if has_failed {
                job.fail_unapplied(event.pointer, &done);
            }
            if let Some(key) = retried_key {
                storage::update_outcome(tx, request.member(), &key, done)?;
            } else if known_as.is_none() {
                let stored = event.to_stored(now, done, arrival);
                storage::insert_event(tx, request.member(), &event.key, event.event, &stored)?;
                assign_arrival(tx, request.member(), arrival, &event.key)?;
                arrival += 1;
            }
        }
        storage::delete_plan(tx, request)
    }

    /// Returns the lock that serializes a member's documents.
    fn member_lock(&self, member: MemberId) -> Arc<AsyncMutex<()>> {
        let mut locks = self.member_locks.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(locks.entry(member).or_default())
    }

    fn now_text(&self) -> String {
        clock::format_time(self.node.clock().now())
    }
}

/// Returns the document's header if it has more than a version and a date.
fn header(document: &Document<'_>) -> Option<Value> {
    let header: Value = serde_json::from_str(&document.header.to_string()).ok()?;
    header.as_object()?.keys().any(|key| !matches!(key.as_str(), "schemaVersion" | "creationDate")).then_some(header)
}

/// Returns the parser limits.
pub fn limits() -> ParseLimits {
    ParseLimits::default()
}

/// Formats a document error for problem responses and jobs.
pub fn error_view(error: &EventFault) -> Value {
    json!({
        "pointer": error.pointer,
        "code": error.rule.code(),
        "expected": error.expected,
        "found": error.found,
    })
}

/// Computes the commitment to an event's bytes.
fn commitment(salt: &[u8; 32], bytes: &str) -> Digest {
    medproof_rules::body::document(salt, bytes.as_bytes())
}

/// Returns 32 random bytes in hex, for job IDs and secrets.
fn secret() -> Result<String> {
    Ok(keyring::to_hex(&keyring::random()?))
}

/// Maximum number of times a document is replanned after a conflict.
const MAX_RETRIES: u32 = 20;

/// Maximum number of times a document is replanned because this node was too slow.
const MAX_SLOW_RETRIES: u32 = 3;

/// Retry delay when the pool of pending events is full.
const BUSY_RETRY_DELAY: Duration = Duration::from_millis(100);
