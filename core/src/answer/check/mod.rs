//! Gathers the [`Facts`](super::Facts) for some scans, as a sans-I/O state machine like [`Inquiry`].
//!
//! ```text
//! newest header ──► verdicts ──► recalled batches ──► liftings after a recovery ──► names and recall orders
//! ```
//!
//! The requests of one stage run side by side, and those for the safety list beside the verdicts.
//! A node that fails to respond is not asked again.

mod entry;
mod later;
mod learn;
mod lists;
mod plan;

pub use later::with_later_warnings;
pub use plan::{MAX_NAMED_LOTS, MAX_PROVED_LOTS};

use super::{Change, CheckMode, facts::Names};
use crate::plain::{Attempt, Client, Contents, Finding, Inquiry, Problem, Question, Reply, Verdict, scan_codes};
use alloc::{string::String, vec::Vec};
use core::mem;
use entry::Entry;
use lists::SafetyLists;
use plan::{Job, Task};

/// A scan to check, with whatever the device has stored about it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct CheckItem {
    /// The scanned or typed text.
    pub scan: String,
    /// The encoded facts of an earlier check. They count until something newer is proved.
    pub facts: Option<String>,
    /// A proof from a file or QR code, to use if no node sends one.
    pub proof: Option<Vec<u8>>,
    /// A proof that this device stored. Unlike `proof`, it is ignored if it does not cover the scan.
    pub saved_proof: Option<Vec<u8>>,
    /// A node that already knows the pack, such as the hospital's. An anonymous check may name the pack to it.
    pub known_to: Option<String>,
}

/// The result of checking one scan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct CheckReport {
    /// The encoded facts.
    pub facts: String,
    /// The change since the item's earlier facts.
    pub change: Option<Change>,
    /// The proof and its source. In the mode `Together` it has no proof.
    pub finding: Finding,
    /// The verdicts for holder, buyer, dispenser and receiver. Empty if there was nothing to verify.
    pub verdicts: Vec<Verdict>,
    /// The requests for the header and the verdict.
    pub attempts: Vec<Attempt>,
}

/// The state machine for one check of any number of scans.
#[derive(Debug)]
pub struct CheckRun {
    mode: CheckMode,
    entries: Vec<Entry>,
    stage: Stage,
    /// The nodes to ask, in order.
    order: Vec<String>,
    /// The jobs of this stage that have not begun, the next one last.
    waiting: Vec<Job>,
    /// The jobs with outstanding requests.
    running: Vec<(Job, Vec<Question>)>,
    header: CheckReport,
    lists: Option<SafetyLists>,
    contents: Vec<Contents>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Header,
    Verdicts,
    Batches,
    Liftings,
    Details,
    Finished,
}

impl CheckRun {
    /// Creates a check. Fails with `argument.too-many` above 10,000 items.
    ///
    /// An anonymous check also updates the device's copy of the whole safety list, even without items.
    pub fn new(items: Vec<CheckItem>, mode: CheckMode) -> Result<Self, Problem> {
        if items.len() > MAX_ITEMS {
            return Err(Problem::new("argument.too-many"));
        }
        Ok(Self {
            mode,
            entries: items.into_iter().map(Entry::new).collect(),
            stage: Stage::Header,
            order: Vec::new(),
            waiting: Vec::new(),
            running: Vec::new(),
            header: CheckReport::default(),
            lists: None,
            contents: Vec::new(),
        })
    }

    /// Returns true if the check sends any request.
    pub fn needs_nodes(&self) -> bool {
        let has_code = self.entries.iter().any(|entry| !scan_codes(&entry.facts.scan).is_empty());
        (has_code && self.mode != CheckMode::Offline) || (self.entries.is_empty() && self.mode == CheckMode::Anonymous)
    }

    /// Returns the first requests. All `nodes` are asked for their newest header, and those in `order` for proofs.
    /// Checks that share one [`Inquiry::header`] pass no `nodes`.
    pub fn begin(&mut self, client: &mut Client, nodes: &[String], order: Vec<String>, now_ms: u64) -> Vec<Question> {
        for entry in &self.entries {
            learn::restore(client, &entry.facts);
        }
        if self.needs_nodes() {
            self.order = order;
            let mut job = Job::new(Task::Header, Inquiry::header());
            let questions = job.inquiry.begin(client, nodes, Vec::new(), now_ms);
            self.track(client, job, questions, now_ms);
        }
        self.schedule(client, now_ms)
    }

    /// Takes one reply per outstanding request, in order, and returns the next requests. An empty list means that the
    /// check is finished. Save the client's memory before showing a result.
    pub fn next(&mut self, client: &mut Client, replies: Vec<Reply>, now_ms: u64) -> Vec<Question> {
        let mut replies = replies.into_iter();
        for (mut job, questions) in mem::take(&mut self.running) {
            let mut own = Vec::new();
            for (question, reply) in questions.iter().zip(&mut replies) {
                // On a slow connection, the small lookups can still succeed after the list has timed out.
                if matches!(reply, Reply::Broken { .. }) && !matches!(job.task, Task::Header | Task::SafetyList) {
                    self.order.retain(|node| *node != question.node);
                }
                own.push(reply);
            }
            let questions = job.inquiry.next(client, own, now_ms);
            self.track(client, job, questions, now_ms);
        }
        self.schedule(client, now_ms)
    }

    /// Returns true once the remaining requests only add names and the details of recalls.
    pub fn is_decided(&self) -> bool {
        self.stage >= Stage::Details
    }

    /// Returns one report per item. Call this once the check [is decided](Self::is_decided).
    pub fn reports(&self, client: &Client, now_ms: u64) -> Vec<CheckReport> {
        let none = SafetyLists::default();
        let lists = self.lists.as_ref().unwrap_or(&none);
        self.entries.iter().map(|entry| entry.report(client, &self.header, lists, now_ms)).collect()
    }

    /// Returns how much of each scanned case or pallet was scanned too, in the mode `Together`.
    pub fn contents(&self) -> Vec<Contents> {
        self.contents.clone()
    }

    /// Starts waiting jobs, moves on when a stage is complete, and returns the outstanding requests.
    fn schedule(&mut self, client: &mut Client, now_ms: u64) -> Vec<Question> {
        while self.running.len() < MAX_RUNNING && self.stage != Stage::Finished {
            if let Some(mut job) = self.waiting.pop() {
                let order = self.order.iter().filter(|node| job.may_ask(node)).cloned().collect();
                let questions = job.inquiry.begin(client, &[], order, now_ms);
                self.track(client, job, questions, now_ms);
            } else if self.running.is_empty() {
                self.next_stage(client);
            } else {
                break;
            }
        }
        let mut questions = Vec::new();
        self.running.iter().for_each(|(_, own)| questions.extend_from_slice(own));
        questions
    }

    fn next_stage(&mut self, client: &mut Client) {
        if self.stage == Stage::Batches {
            self.entries.iter().filter(|entry| entry.is_current()).for_each(|entry| learn::from_list(client, entry));
        }
        (self.stage, self.waiting) = match self.stage {
            Stage::Header => (Stage::Verdicts, plan::verdicts(&self.entries, self.mode)),
            Stage::Verdicts => {
                (Stage::Batches, plan::batches(&self.entries, self.mode, client, self.lists.as_ref(), &self.order))
            }
            Stage::Batches => (Stage::Liftings, plan::liftings(&self.entries, client)),
            Stage::Liftings => (Stage::Details, plan::details(&self.entries, client)),
            Stage::Details | Stage::Finished => (Stage::Finished, Vec::new()),
        };
        self.plan_safety_list(client);
        self.waiting.reverse();
    }

    /// Plans the next lookup of the safety list. Any proof may be the first to show that the chain keeps one.
    fn plan_safety_list(&mut self, client: &Client) {
        if client.expects_safety_list() && !self.is_decided() {
            let scans = self.entries.iter().map(|entry| entry.item.scan.as_str());
            let is_whole = self.mode == CheckMode::Anonymous;
            let inquiry = self.lists.get_or_insert_with(|| SafetyLists::new(scans, is_whole)).plan(client);
            self.waiting.extend(inquiry.map(|inquiry| Job::new(Task::SafetyList, inquiry)));
        }
    }

    fn track(&mut self, client: &mut Client, job: Job, questions: Vec<Question>, now_ms: u64) {
        if questions.is_empty() { self.finish(client, &job, now_ms) } else { self.running.push((job, questions)) }
    }

    fn finish(&mut self, client: &mut Client, job: &Job, now_ms: u64) {
        let inquiry = &job.inquiry;
        match &job.task {
            Task::Header => {
                self.header.finding = inquiry.finding();
                self.header.attempts = inquiry.details().attempts;
            }
            Task::Verdict(index) => {
                let Some(entry) = self.entries.get_mut(*index) else { return };
                entry.take_verdict(client, inquiry, self.mode, now_ms);
                if self.mode == CheckMode::Anonymous && job.node.is_none() && !entry.is_current() {
                    self.waiting.extend(plan::named_verdict(*index, entry));
                }
            }
            Task::AllVerdicts if is_post_refused(inquiry) => {
                self.waiting.extend(plan::verdicts(&self.entries, CheckMode::Standard));
            }
            Task::AllVerdicts => self.contents = entry::take_verdicts(&mut self.entries, client, inquiry, now_ms),
            Task::SafetyList => {
                self.lists.iter_mut().for_each(|lists| lists.take(client, inquiry));
                self.plan_safety_list(client);
            }
            Task::Batches(product) => {
                let lots = learn::from_lots(client, product, inquiry, now_ms);
                let listed = inquiry.listed_lots(0);
                let is_anonymous = self.mode == CheckMode::Anonymous;
                let has_unknown_signers = entry::has_unknown_signers(&inquiry.details().attempts);
                for entry in self.of_product(product) {
                    entry.has_unknown_batch_signers |= has_unknown_signers;
                    entry.take_batches(&lots, &listed, is_anonymous);
                }
            }
            // The inquiry itself removes the recall.
            Task::Lifting(..) => {}
            Task::Names(product) => {
                if let Some(names) = inquiry.details().product.map(Names::from) {
                    self.of_product(product).for_each(|entry| entry.facts.names = Some(names.clone()));
                }
            }
            Task::Order(product, lot) => learn::from_notice(client, product, lot.as_deref(), inquiry),
        }
    }

    fn of_product<'a>(&'a mut self, product: &'a String) -> impl Iterator<Item = &'a mut Entry> {
        self.entries.iter_mut().filter(move |entry| entry.products().contains(product))
    }
}

/// Returns true if the nodes serve only GET, as behind a cache. Each item then needs its own lookup.
fn is_post_refused(inquiry: &Inquiry) -> bool {
    inquiry.finding().node.is_none() && inquiry.details().attempts.iter().any(|attempt| attempt.outcome == "status 405")
}

/// Maximum number of items, which is the number of codes that one proof can cover.
const MAX_ITEMS: usize = 10_000;

/// Maximum number of lookups at a time.
const MAX_RUNNING: usize = 8;
