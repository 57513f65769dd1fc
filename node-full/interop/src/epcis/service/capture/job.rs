//! Capture jobs and the outcome of each event.

use medproof_basics::{code::Code, error::NodeError};
use medproof_epcis::mapping::{LedgerEventKind, NoLedgerEffectExplanation, Reason};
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

    /// Records that the event at `pointer` is stored, but has failed to change the ledger.
    pub(super) fn fail_unapplied(&mut self, pointer: &str, outcome: &EventOutcome) {
        let values = [("reason", &outcome.reason), ("identifier", &outcome.identifier)];
        let values = values.into_iter().filter_map(|(name, value)| Some((name, value.as_ref()?)));
        let error = NodeError::new(Code::NodeCaptureUnapplied);
        self.fail(pointer, values.fold(error, |error, (name, value)| error.with(name, value)));
    }

    /// Puts the outcomes back into the order of the document.
    pub(super) fn sort_events(&mut self) {
        self.events.sort_by_cached_key(|event| {
            let pointer = event.get("pointer").and_then(Value::as_str).unwrap_or_default();
            pointer.rsplit('/').next().and_then(|index| index.parse::<usize>().ok())
        });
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

    /// Returns true if the event had its main effect. A lot release and temperature readings only accompany it.
    pub(super) fn is_applied(&self) -> bool {
        let side_effects = [LedgerEventKind::LotRelease, LedgerEventKind::Reading].map(LedgerEventKind::number);
        self.kinds.iter().any(|(kind, _)| !side_effects.contains(kind))
    }

    pub(super) fn has_kind(&self, wanted: LedgerEventKind) -> bool {
        self.kinds.iter().any(|(kind, _)| *kind == wanted.number())
    }

    pub(super) fn has_reason(&self, reason: Reason) -> bool {
        self.reason.as_deref() == Some(reason.code())
    }

    /// Returns true if the reason is an item that is not on the ledger.
    pub(super) fn names_unknown_item(&self) -> bool {
        [Reason::PackAbsent, Reason::UnitAbsent, Reason::NotOnLedger].into_iter().any(|reason| self.has_reason(reason))
    }

    /// Sets a reason that refers to the whole event.
    pub(super) fn replace_reason(&mut self, code: &str) {
        (self.reason, self.identifier) = (Some(code.into()), None);
    }

    pub(super) fn set_reason(&mut self, why: &NoLedgerEffectExplanation) {
        self.reason = Some(why.reason.code().into());
        self.identifier.clone_from(&why.identifier);
        self.take_back = why.take_back.map(LedgerEventKind::number);
    }
}
