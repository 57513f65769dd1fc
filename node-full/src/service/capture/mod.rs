//! EPCIS events of a member: kept as received, anchored on the ledger, and turned into what the ledger knows.
//!
//! ```text
//! document ─► order, on disk ─► plan: events signed one on another ─► one block ─► events and job, on disk
//!                 ▲                          │        ▲                   │
//!        after a restart, again              │        └─ something else came between
//!                                            └─ refused, with rollback: nothing is kept
//! ```
//!
//! All that a document asks for is worked out on the newest state before anything is sent, and goes into a block
//! together or not at all. So `rollback` covers what the rules refuse. A document that fits into no block is taken in
//! parts with `proceed`, and not at all with `rollback`. What was asked for is on disk before it is answered, and the
//! signed events are before they are sent: a job that was cut off is taken up with the same bytes.
//! A job during which the node went down twice is set aside.

mod anchored;
mod arrival;
mod attempt;
mod deed;
mod event_id;
mod found;
mod job;
mod plan;
mod registry;
mod request;
mod right;
mod storage;

pub use anchored::{Anchored, Shown};
pub(crate) use arrival::{arrived, count_earlier, next_arrival, row as arrival_row};
pub(crate) use found::broken;
pub use job::{Done, Job};
pub use request::CaptureRequest;
pub(crate) use storage::owners;
pub use storage::{Kept, event_key, job as find_job, kept, places};

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
        problem::Problem,
    },
    ledger::{
        clock,
        index::Index,
        keyring,
        node::Node,
        pool::{Bundle, Outcome},
        rows::{Change, Rows},
    },
    service::access::Caller,
};
use attempt::{Attempt, MAX_CRASHES};
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_epcis::{
    document::{Document, Limits, Received},
    fault::Fault as EventFault,
};
use plan::{Plan, Prepared};
use serde_json::{Value, json};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{sync::Mutex as Turn, task::block_in_place};

/// Captures documents; those of one member one after another.
pub struct Captures {
    node: Arc<Node>,
    rows: Arc<dyn Rows>,
    turns: Mutex<HashMap<MemberId, Arc<Turn<()>>>>,
    /// Jobs that were running at a crash are retried one at a time, so that a second crash counts against only one.
    retry_turn: Turn<()>,
}

impl Captures {
    /// On `node`, kept in `rows`.
    pub fn new(node: Arc<Node>, rows: Arc<dyn Rows>) -> Self {
        Self { node, rows, turns: Mutex::default(), retry_turn: Turn::new(()) }
    }

    /// Reads a document; with `proceed`, faults of single events do not refuse the others.
    pub fn check(bytes: &[u8], proceed: bool) -> std::result::Result<Document<'_>, Vec<EventFault>> {
        let document = Document::read(bytes, &limits())?;
        let faults = document.events.iter().filter_map(|received| received.event.as_ref().err()).flatten();
        let faults: Vec<EventFault> = faults.cloned().collect();
        if faults.is_empty() || proceed { Ok(document) } else { Err(faults) }
    }

    /// The events of a document whose identifier the member gave to another event.
    pub fn taken<'d>(&self, member: MemberId, document: &'d Document<'d>) -> Result<Vec<&'d Received<'d>>> {
        event_id::taken(&*self.rows, member, document)
    }

    /// Takes what `caller` asks for; from here on it is done, whatever happens to the node.
    pub fn begin(&self, caller: &Caller, proceed: bool, bytes: &[u8]) -> Result<CaptureRequest> {
        let request = CaptureRequest::new(caller, proceed, self.now_text())?;
        self.rows.put(vec![
            storage::job_row(request.member(), &request.job, request.begun().to_json().to_string().into_bytes()),
            storage::order_row(&request, bytes)?,
        ])?;
        Ok(request)
    }

    /// Starts a background job for a document and returns its id. Without `proceed`, rejects event ids that are already in use.
    pub(crate) fn spawn_job(
        self: &Arc<Self>,
        caller: &Caller,
        proceed: bool,
        document: &Document<'_>,
        bytes: &[u8],
    ) -> std::result::Result<String, Problem> {
        let taken = if proceed { None } else { self.taken(caller.member, document)?.into_iter().next() };
        if let Some(event) = taken {
            return Err(Problem::new(Code::RequestEventId).extra("pointer", event.pointer.clone()));
        }
        let request = self.begin(caller, proceed, bytes)?;
        let (job, captures) = (request.job.clone(), Arc::clone(self));
        tokio::spawn(async move { captures.run_to_end(request).await });
        Ok(job)
    }

    /// Takes up the jobs that were cut off when the node was stopped.
    pub fn resume(self: &Arc<Self>) -> Result {
        for request in storage::orders(&*self.rows)? {
            tracing::info!(job = request.job, "a capture job is taken up again");
            let captures = Arc::clone(self);
            tokio::spawn(async move { captures.run_to_end(request).await });
        }
        Ok(())
    }

    /// [`Self::run`] for nobody who waits. The document lies on disk until it is its turn: however many wait, they take
    /// no memory.
    pub async fn run_to_end(&self, request: CaptureRequest) {
        let turn = self.turn(request.member());
        let turn = turn.lock().await;
        let done = match storage::document(&*self.rows, &request) {
            Ok(bytes) => self.run_in_turn(request, &bytes).await.map(|_| ()),
            Err(fault) => Err(fault),
        };
        drop(turn);
        if let Err(fault) = done {
            tracing::error!(code = fault.code().as_str(), "a capture job was cut off");
        }
    }

    /// Does all that the document asks for, and keeps the job.
    pub async fn run(&self, request: CaptureRequest, bytes: &[u8]) -> Result<Job> {
        let turn = self.turn(request.member());
        let _turn = turn.lock().await;
        self.run_in_turn(request, bytes).await
    }

    async fn run_in_turn(&self, request: CaptureRequest, bytes: &[u8]) -> Result<Job> {
        let mut job = request.begun();
        let crashes = storage::crashes(&*self.rows, &request)?;
        if crashes >= MAX_CRASHES {
            job.refuse("", Fault::new(Code::NodeCaptureCrashed));
            return self.set_aside(&request, bytes, job);
        }
        let _retry_turn = if crashes > 0 { Some(self.retry_turn.lock().await) } else { None };
        let attempt = Attempt::begin(&*self.rows, &request, crashes)?;
        let document = match block_in_place(|| Self::check(bytes, request.proceed)) {
            Ok(document) => document,
            // An earlier version, with other limits, accepted the document.
            Err(faults) => {
                drop(attempt);
                job.errors.extend(faults.iter().map(fault_view));
                job.refused = faults.first().map(|fault| Fault::new(fault.rule));
                return self.set_aside(&request, bytes, job);
            }
        };
        job.header = header(&document);
        for received in &document.events {
            let faults = received.event.as_ref().err();
            job.errors.extend(faults.into_iter().flatten().map(fault_view));
        }
        let prepared = block_in_place(|| self.prepare(&document, &request, &mut job));
        let done = match &prepared {
            Ok(prepared) => self.parts(&request, prepared, &mut job).await,
            Err(fault) => Err(fault.clone()),
        };
        match done {
            Err(fault) if fault.code() == Code::NodeStopped => return Err(fault),
            Err(fault) => job.fail("", fault),
            Ok(()) => {}
        }
        attempt.finish(self.end(&request, &mut job))?;
        Ok(job)
    }

    /// Ends a job that cannot be run, and preserves its document.
    fn set_aside(&self, request: &CaptureRequest, bytes: &[u8], mut job: Job) -> Result<Job> {
        let code = job.refused.as_ref().map(|fault| fault.code().as_str());
        tracing::error!(job = job.id, code, "a capture job was set aside");
        let mut rows = self.end(request, &mut job);
        rows.push(storage::set_aside_row(request, bytes)?);
        self.rows.put(rows)?;
        Ok(job)
    }

    /// Marks `job` as ended, and returns the rows that record this.
    fn end(&self, request: &CaptureRequest, job: &mut Job) -> Vec<Change> {
        job.is_running = false;
        job.finished = Some(self.now_text());
        let mut rows = storage::without_order(request);
        rows.push(storage::job_row(request.member(), &job.id, job.to_json().to_string().into_bytes()));
        rows
    }

    /// What is to be planned: nothing of a document with an identifier that is taken, or with `proceed` the rest of it.
    fn prepare<'d>(
        &self,
        document: &'d Document<'d>,
        request: &CaptureRequest,
        job: &mut Job,
    ) -> Result<Vec<Prepared<'d>>> {
        let mut prepared = Prepared::all(document, request);
        for taken in self.taken(request.member(), document)? {
            prepared.retain(|event| request.proceed && event.pointer != taken.pointer);
            let fault = Fault::new(Code::RequestEventId);
            if request.proceed { job.fail(&taken.pointer, fault) } else { job.refuse(&taken.pointer, fault) }
        }
        Ok(prepared)
    }

    /// Plans, sends and keeps the document part by part: mostly it is one.
    async fn parts(&self, request: &CaptureRequest, prepared: &[Prepared<'_>], job: &mut Job) -> Result {
        let mut from = 0;
        if let Some((plan, bundle)) = storage::plan(&*self.rows, request)? {
            // The same bytes: other validators may have them already.
            if let Some(receipts) = self.send(bundle, true).await? {
                block_in_place(|| self.keep(request, prepared, plan, &receipts, &mut request.begun()))?;
            }
        }
        let mut tries = 0;
        while from < prepared.len() {
            let (plan, bundle) = block_in_place(|| self.plan(request, prepared, from))?;
            if let Some((pointer, fault)) = plan.refused {
                job.refuse(&pointer, fault);
                return Ok(());
            }
            let end = plan.end;
            let Some(receipts) = self.send(bundle, tries < SLOW_TRIES).await? else {
                tries += 1;
                if tries > MOST_TRIES {
                    return Err(Fault::new(Code::NodeBusy));
                }
                continue;
            };
            block_in_place(|| self.keep(request, prepared, plan, &receipts, job))?;
            (from, tries) = (end, 0);
        }
        Ok(())
    }

    /// A plan for the events from `from` on, which is on disk, with its signed events, before it is answered.
    fn plan(&self, request: &CaptureRequest, prepared: &[Prepared<'_>], from: usize) -> Result<(Plan, Bundle)> {
        let (plan, bundle) = plan::draw(&self.node, &*self.rows, request, prepared, from)?;
        if !bundle.events().is_empty() && plan.refused.is_none() {
            self.rows.put(vec![storage::plan_row(request, &plan, &bundle)?])?;
        }
        Ok((plan, bundle))
    }

    /// Sends signed events; answers where they stand, or nothing where something else came between, or where this node
    /// was too slow for them and `may_be_slow`: other validators may take them all the same.
    async fn send(&self, bundle: Bundle, may_be_slow: bool) -> Result<Option<Vec<LeafIndex>>> {
        if let Some(receipts) = self.sent_before(&bundle)? {
            return Ok(Some(receipts));
        }
        loop {
            match self.node.hand_in(bundle.clone()).await {
                Ok(Outcome::Accepted(receipts)) => {
                    return Ok(Some(receipts.iter().map(|receipt| receipt.index).collect()));
                }
                Ok(Outcome::Refused(_, fault)) => match self.sent_before(&bundle)? {
                    None if fault.code() == Code::NodeCaptureBlock && !may_be_slow => return Err(fault),
                    sent => return Ok(sent),
                },
                Err(fault) if fault.code() == Code::NodeBusy => tokio::time::sleep(BUSY_TIME).await,
                Err(fault) => return Err(fault),
            }
        }
    }

    /// Where the events stand, if all of them are on the ledger.
    fn sent_before(&self, bundle: &Bundle) -> Result<Option<Vec<LeafIndex>>> {
        let view = self.node.view();
        let index = Index::new(&view);
        bundle.events().iter().map(|event| index.event_index(&event.head().id())).collect()
    }

    /// Keeps the events of a part, with what became of them.
    fn keep(
        &self,
        request: &CaptureRequest,
        prepared: &[Prepared<'_>],
        plan: Plan,
        receipts: &[LeafIndex],
        job: &mut Job,
    ) -> Result {
        let now = self.node.clock().now();
        let (mut changes, mut arrival) = (Vec::new(), next_arrival(&*self.rows, request.member())?);
        for planned in plan.events {
            let Some(event) = prepared.get(planned.place) else { continue };
            let known_as = planned.known_as.clone();
            let done = planned.done(receipts);
            job.events.push(done.to_json(event.pointer, known_as.as_deref().unwrap_or(&event.id)));
            if known_as.is_none() {
                let kept = event.kept(now, done, arrival);
                changes.extend(storage::rows(request.member(), &event.key, event.event, &event.id, &kept)?);
                changes.push(arrival::row(request.member(), arrival, &event.key));
                arrival += 1;
            }
        }
        changes.push(storage::without_plan(request));
        self.rows.put(changes)
    }

    /// The turn of a member: its documents are worked out one after another.
    fn turn(&self, member: MemberId) -> Arc<Turn<()>> {
        let mut turns = self.turns.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(turns.entry(member).or_default())
    }

    fn now_text(&self) -> String {
        clock::written(self.node.clock().now())
    }
}

/// What a document says besides its events, where it says more than its version and date.
fn header(document: &Document<'_>) -> Option<Value> {
    let header: Value = serde_json::from_str(&document.header.to_string()).ok()?;
    header.as_object()?.keys().any(|key| !matches!(key.as_str(), "schemaVersion" | "creationDate")).then_some(header)
}

/// What a reader takes at most.
pub fn limits() -> Limits {
    Limits::default()
}

/// A fault of a document, as problems and jobs show it.
pub fn fault_view(fault: &EventFault) -> Value {
    json!({
        "pointer": fault.pointer,
        "code": fault.rule.code(),
        "expected": fault.expected,
        "found": fault.found,
    })
}

/// The commitment to an event's bytes.
fn commitment(salt: &[u8; 32], bytes: &str) -> Digest {
    medproof_rules::body::document(salt, bytes.as_bytes())
}

/// A new job's name, or a secret: 32 bytes that nobody can guess, in hexadecimal digits.
fn secret() -> Result<String> {
    Ok(keyring::to_hex(&keyring::random()?))
}

/// How often a document is worked out anew because something else came between.
const MOST_TRIES: u32 = 20;

/// How often it is worked out anew because this node was too slow for it.
const SLOW_TRIES: u32 = 3;

/// How long a full pool is given to empty.
const BUSY_TIME: Duration = Duration::from_millis(100);
