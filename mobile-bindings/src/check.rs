//! Checks and their answers. The caller performs the HTTP requests.

use crate::{
    Assessment, Attempt, Client, ClientError, Contents, Finding, Overview, Question, Replies, Reply, Verdict,
    catalogue::{LocalTexts, Texts},
    record::{IntoFfi, record},
};
use medproof_core::answer::{self, Change, CheckItem, CheckMode, Facts, SavedVerdict, Timestamp};
use std::sync::{Arc, Mutex, PoisonError};

/// A scan to check, with whatever the device has stored about it.
#[uniffi::remote(Record)]
pub struct CheckItem {
    /// The scanned or typed text.
    pub scan: String,
    /// The facts of an earlier check. They count until something newer is proved.
    #[uniffi(default = None)]
    pub facts: Option<String>,
    /// A proof from a file or QR code, to use if no node sends one.
    #[uniffi(default = None)]
    pub proof: Option<Vec<u8>>,
    /// A proof that this device stored. It is ignored if it does not cover the scan.
    #[uniffi(default = None)]
    pub saved_proof: Option<Vec<u8>>,
    /// A node that already knows the pack. An anonymous check may name the pack to it.
    #[uniffi(default = None)]
    pub known_to: Option<String>,
}

/// A verdict that an application saved without facts. Days count from 1970-01-01.
#[uniffi::remote(Record)]
pub struct SavedVerdict {
    pub scan: String,
    pub overall: String,
    pub reasons: Vec<String>,
    pub lot: Option<String>,
    pub expiry_day: Option<u32>,
    pub dispensed_day: Option<u32>,
    pub time_ms: Option<u64>,
}

record! {
    in answer:
    /// The result of checking one scan.
    CheckReport {
        /// The verified facts, for `assess`.
        facts: String,
        /// The change since the item's earlier facts.
        change: Option<Change>,
        /// The proof and its source.
        finding: Finding,
        /// The verdicts for holder, buyer, dispenser and receiver. Empty if there was nothing to verify.
        verdicts: Vec<Verdict>,
        /// The requests for the header and the verdict.
        attempts: Vec<Attempt>,
    }
}

/// The inputs of one answer.
#[derive(Clone, Debug, PartialEq, Eq, uniffi::Record)]
#[expect(clippy::exhaustive_structs, reason = "callers fill it in")]
pub struct StoredAnswer {
    /// The verified facts.
    pub facts: String,
    /// The person's replies.
    pub replies: Replies,
}

/// One check of any number of scans. It produces the requests to send and evaluates the replies.
#[derive(Debug, uniffi::Object)]
pub struct CheckRun {
    client: Arc<Client>,
    /// The check, and the time of its latest step.
    state: Mutex<(answer::CheckRun, u64)>,
}

#[uniffi::export]
impl CheckRun {
    /// Creates a check of up to 10,000 items.
    #[uniffi::constructor]
    pub fn new(client: Arc<Client>, items: Vec<CheckItem>, mode: CheckMode) -> Result<Arc<Self>, ClientError> {
        Ok(Arc::new(Self { client, state: Mutex::new((answer::CheckRun::new(items, mode)?, 0)) }))
    }

    /// Returns the first requests. All `nodes` are asked for their newest header, and those in `order` for proofs.
    pub fn begin(&self, nodes: Vec<String>, order: Vec<String>, now_ms: u64) -> Vec<Question> {
        let (run, time_ms) = &mut *self.lock();
        *time_ms = now_ms;
        self.client.with(|client| run.begin(client, &nodes, order, now_ms)).into_ffi()
    }

    /// Takes one reply per outstanding request, in order, and returns the next requests. An empty list means that the
    /// check is finished. Save the client's memory before showing a result.
    pub fn next(&self, replies: Vec<Reply>, now_ms: u64) -> Vec<Question> {
        let (run, time_ms) = &mut *self.lock();
        *time_ms = now_ms;
        self.client.with(|client| run.next(client, replies.into_iter().map(Into::into).collect(), now_ms)).into_ffi()
    }

    /// Returns true once the remaining requests only add names and the details of recalls.
    pub fn is_decided(&self) -> bool {
        self.lock().0.is_decided()
    }

    /// Returns one report per item. Call this once the check is decided.
    pub fn reports(&self) -> Vec<CheckReport> {
        let (run, time_ms) = &*self.lock();
        self.client.with(|client| run.reports(client, *time_ms)).into_ffi()
    }

    /// Returns how much of each scanned case or pallet was scanned too, in the mode `Together`.
    pub fn contents(&self) -> Vec<Contents> {
        self.lock().0.contents().into_ffi()
    }
}

impl CheckRun {
    fn lock(&self) -> std::sync::MutexGuard<'_, (answer::CheckRun, u64)> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Decides the answer at `now_ms`. `language` is a BCP 47 tag.
#[uniffi::export]
pub fn assess(facts: String, replies: Replies, language: String, now_ms: u64) -> Result<Assessment, ClientError> {
    assess_local(facts, replies, language, now_ms, 0)
}

/// Decides like `assess`. East of UTC, medicine expires at the device's midnight.
#[uniffi::export]
pub fn assess_local(
    facts: String,
    replies: Replies,
    language: String,
    now_ms: u64,
    utc_offset_seconds: i32,
) -> Result<Assessment, ClientError> {
    let texts = LocalTexts(Texts::of(&language), utc_offset_seconds);
    Ok(answer::assess(&Facts::decode(&facts)?, &replies.into(), Timestamp(now_ms), &texts)?.into())
}

/// Decides several answers and sums them up.
#[uniffi::export]
pub fn assess_many(stored: Vec<StoredAnswer>, language: String, now_ms: u64) -> Result<Overview, ClientError> {
    assess_many_local(stored, language, now_ms, 0)
}

/// Decides several answers like `assess_local`, and sums them up.
#[uniffi::export]
pub fn assess_many_local(
    stored: Vec<StoredAnswer>,
    language: String,
    now_ms: u64,
    utc_offset_seconds: i32,
) -> Result<Overview, ClientError> {
    let texts = LocalTexts(Texts::of(&language), utc_offset_seconds);
    let decode = |stored: StoredAnswer| Facts::decode(&stored.facts).map(|facts| (facts, stored.replies.into()));
    let entries = stored.into_iter().map(decode).collect::<Result<Vec<_>, _>>()?;
    Ok(answer::assess_many(&entries, Timestamp(now_ms), &texts)?.into())
}

/// Adds the warnings that the client has verified since `facts` were proved.
#[uniffi::export]
pub fn with_later_warnings(client: &Client, facts: String, now_ms: u64) -> Result<String, ClientError> {
    let facts = Facts::decode(&facts)?;
    Ok(client.with(|client| answer::with_later_warnings(client, facts, Timestamp(now_ms))).encode())
}

/// Converts a saved verdict to facts. Its warnings stay, and a good verdict is green again after the next check.
#[uniffi::export]
pub fn import_saved(saved: SavedVerdict) -> String {
    Facts::from(saved).encode()
}
