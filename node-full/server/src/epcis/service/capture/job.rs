//! Capture jobs and the outcome of each event.

use medproof_basics::error::NodeError;
use medproof_epcis::mapping::{LedgerEventKind, NoLedgerEffectExplanation};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The outcome of capturing one event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct EventOutcome {
    /// The kind and log index of each ledger event that this EPCIS event produced.
    pub kinds: Vec<(u16, u64)>,
    /// The log index of the ledger event that contains the commitment to this EPCIS event.
    pub anchored: Option<u64>,
    /// A message catalogue code that explains why the event was not applied, or was only partly applied.
    pub reason: Option<String>,
    /// The identifier that the reason refers to.
    pub identifier: Option<String>,
    /// For an EPCIS error declaration, the ledger event kind that can undo the original event.
    pub take_back: Option<u16>,
}

/// A capture job.
#[derive(Clone, Debug, Default)]
pub struct CaptureJob {
    /// The job ID.
    pub id: String,
    /// Whether the job is still running.
    pub is_running: bool,
    /// The start time.
    pub created: String,
    /// The end time.
    pub finished: Option<String>,
    /// The error behaviour: `rollback` or `proceed`.
    pub behaviour: &'static str,
    /// The document's header: senders, receivers and master data.
    pub header: Option<Value>,
    /// The outcome of each event, with its JSON pointer and ID.
    pub events: Vec<Value>,
    /// Errors in the document's events.
    pub errors: Vec<Value>,
    /// The error that rejected the document or stopped its processing.
    pub refused: Option<NodeError>,
}

impl CaptureJob {
    /// Serializes the job in the EPCIS 2.0 format, with two extensions: `events` and, if present, `header`.
    pub fn to_json(&self) -> Value {
        let mut job = json!({
            "captureID": self.id,
            "running": self.is_running,
            "success": self.errors.is_empty(),
            "captureErrorBehaviour": self.behaviour,
            "createdAt": self.created,
            "errors": self.errors,
            "events": self.events,
        });
        if let Value::Object(members) = &mut job {
            members.extend(self.finished.clone().map(|finished| ("finishedAt".to_owned(), finished.into())));
            members.extend(self.header.clone().map(|header| ("header".to_owned(), header)));
        }
        job
    }

    /// Rejects the whole document because of an error at `pointer`.
    pub(super) fn refuse(&mut self, pointer: &str, error: NodeError) {
        self.events.clear();
        self.header = None;
        self.fail(pointer, error);
    }

    /// Records an error.
    pub(super) fn fail(&mut self, pointer: &str, failure: NodeError) {
        let mut error = json!({ "pointer": pointer, "code": failure.code().as_str() });
        if let Value::Object(members) = &mut error {
            members.extend(failure.values().iter().map(|(name, value)| ((*name).to_owned(), value.as_str().into())));
        }
        self.errors.push(error);
        self.refused = Some(failure);
    }
}

impl EventOutcome {
    /// Serializes the outcome as an entry in the job's `events` list.
    pub fn to_json(&self, pointer: &str, id: &str) -> Value {
        let kinds = self.kinds.iter().map(|(kind, index)| json!({ "kind": kind, "index": index }));
        json!({
            "pointer": pointer,
            "eventID": id,
            "accepted": kinds.collect::<Vec<_>>(),
            "anchored": self.anchored,
            "reason": self.reason,
            "identifier": self.identifier,
            "takeBack": self.take_back,
        })
    }

    /// Records that the ledger accepted an event of `kind` at `index`.
    pub(super) fn accept(&mut self, kind: u16, index: u64) {
        self.kinds.push((kind, index));
        self.anchored.get_or_insert(index);
    }

    pub(super) fn set_reason(&mut self, why: &NoLedgerEffectExplanation) {
        self.reason = Some(why.reason.code().into());
        self.identifier.clone_from(&why.identifier);
        self.take_back = why.take_back.map(LedgerEventKind::number);
    }
}
