//! `medproof capture`: sends EPCIS documents to the running node and reports the result of each event.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, OutputMessage, Printer, Result},
    problem::ProblemDetails,
    progress,
};
use clap::Args;
use medproof_basics::{code::Code, folder};
use medproof_core::event::EventKind;
use medproof_rules::{Rule, kind};
use serde::Deserialize;
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    time::Duration,
};

/// Send EPCIS documents to the running node, and show the result for each event.
///
/// Without `--proceed`, a document is stored entirely or not at all: one unreadable or refused event rejects it. An
/// event about items that are not on the ledger is still stored. It changes no state and is shown as "stored only".
///
/// Events are applied in time order. The command fails if one should change packs but cannot. Send the document again
/// once the cause is removed.
#[derive(Debug, Args)]
pub(crate) struct CaptureCommand {
    /// The documents: EPCIS in JSON or XML.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Store the valid events of a document even if others are invalid.
    #[arg(long)]
    proceed: bool,
    /// The sending member; defaults to the node's own.
    #[arg(long)]
    member: Option<u32>,
}

/// The result of capturing one document.
struct DocumentOutcome {
    view: Value,
    lines: Vec<String>,
    stored: usize,
    count: usize,
    is_success: bool,
    /// Whether a stored event has failed to change its packs.
    has_unapplied: bool,
}

/// A capture job, as `GET /epcis/capture/{id}` returns it.
#[derive(Deserialize)]
struct Job {
    running: bool,
    success: bool,
    events: Vec<StoredEvent>,
    errors: Vec<EventError>,
}

/// The outcome of an event that the node has stored.
#[derive(Deserialize)]
struct StoredEvent {
    pointer: String,
    /// The ledger events that it produced.
    accepted: Vec<AcceptedEvent>,
    #[serde(flatten)]
    cause: Cause,
}

#[derive(Deserialize)]
struct AcceptedEvent {
    kind: u16,
}

/// An error at one place in a document.
#[derive(Deserialize)]
struct EventError {
    pointer: String,
    code: String,
    #[serde(default)]
    expected: String,
    #[serde(default)]
    found: String,
    #[serde(flatten)]
    cause: Cause,
}

/// The reason why an event was not applied, and the identifier that it refers to.
#[derive(Deserialize)]
struct Cause {
    reason: Option<String>,
    identifier: Option<String>,
}

/// The errors in the node's refusal of a whole document.
#[derive(Deserialize)]
struct Refusal {
    #[serde(default)]
    errors: Vec<EventError>,
}

impl CaptureCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::for_member(context, self.member)?;
        let bar = progress::bar(self.files.len() as u64);
        let mut outcomes = Vec::with_capacity(self.files.len());
        for file in &self.files {
            bar.set_message(file.display().to_string());
            outcomes.push(self.send(&node, file, &context.output)?);
            bar.inc(1);
        }
        bar.finish_and_clear();
        Ok(summary(outcomes))
    }

    fn send(&self, node: &NodeClient, file: &Path, output: &Printer) -> Result<DocumentOutcome> {
        let bytes = folder::read(file)?;
        let behaviour = if self.proceed { "proceed" } else { "rollback" };
        match node.post_document("/epcis/capture", &[("gs1-capture-error-behaviour", behaviour)], &bytes) {
            Ok(location) => job_outcome(file, wait(node, &location)?, output),
            Err(CommandError::Refused(problem)) => refused(file, problem, output),
            Err(failure) => Err(failure),
        }
    }
}

/// Polls the job at `location` until it finishes.
fn wait(node: &NodeClient, location: &str) -> Result<Value> {
    let mut pause = INITIAL_POLL_INTERVAL;
    loop {
        let job = node.get(location, &[])?;
        if !typed::<Job>(&job)?.running {
            return Ok(job);
        }
        std::thread::sleep(pause);
        pause = (pause * 2).min(MAX_POLL_INTERVAL);
    }
}

fn job_outcome(file: &Path, job: Value, output: &Printer) -> Result<DocumentOutcome> {
    let Job { success, events, errors, .. } = typed(&job)?;
    let mut lines: Vec<String> = errors.iter().map(|error| error_line(file, error, output)).collect();
    lines.extend(events.iter().map(|event| event_line(file, event, output)));
    let failed = errors.iter().filter_map(|error| pointer_of_event(&error.pointer));
    let not_stored: BTreeSet<_> = failed.filter(|failed| events.iter().all(|event| event.pointer != *failed)).collect();
    Ok(DocumentOutcome {
        lines,
        stored: events.len(),
        count: events.len() + not_stored.len(),
        is_success: success,
        has_unapplied: errors.iter().any(|error| error.code == Code::NodeCaptureUnapplied.as_str()),
        view: json!({ "file": file.display().to_string(), "job": job }),
    })
}

fn refused(file: &Path, problem: Value, output: &Printer) -> Result<DocumentOutcome> {
    let mut lines = vec![format!("{}: {}", file.display(), ProblemDetails::read(&problem).title)];
    lines.extend(typed::<Refusal>(&problem)?.errors.iter().map(|error| error_line(file, error, output)));
    let view = json!({ "file": file.display().to_string(), "problem": problem });
    Ok(DocumentOutcome { lines, stored: 0, count: 0, is_success: false, has_unapplied: false, view })
}

/// Formats one error with its location, description and expected value.
fn error_line(file: &Path, error: &EventError, output: &Printer) -> String {
    let subject = output.title(&OutputMessage::new(&error.code));
    let line = format!("{} {}: {subject}{}", file.display(), error.pointer, reason_text(&error.cause, output));
    if error.expected.is_empty() {
        return line;
    }
    let detail = OutputMessage::new("cli.capture.fault").with("expected", &error.expected).with("found", &error.found);
    format!("{line}. {}", output.detail(&detail))
}

/// Formats one stored EPCIS event with the kinds of ledger events it produced, or the reason why it produced none.
fn event_line(file: &Path, event: &StoredEvent, output: &Printer) -> String {
    let kinds: Vec<String> = event.accepted.iter().map(|accepted| kind_text(accepted.kind)).collect();
    let subject =
        if kinds.is_empty() { output.title(&OutputMessage::new("cli.capture.stored-only")) } else { kinds.join(", ") };
    format!("{} {}: {subject}{}", file.display(), event.pointer, reason_text(&event.cause, output))
}

/// Formats the reason in an event's outcome or error, with the identifier that it refers to.
fn reason_text(cause: &Cause, output: &Printer) -> String {
    let title = |code: &str| match Code::find(code) {
        // This title is the contract's sentence, which the job does not keep.
        Some(Code::Rule(Rule::ContractRefused)) => output.phrase("contract.refused", &[]),
        _ => output.title(&OutputMessage::new(code)),
    };
    let why = cause.reason.as_deref().map(|code| format!(": {}", title(code))).unwrap_or_default();
    let about = cause.identifier.as_deref().map(|identifier| format!(" ({identifier})")).unwrap_or_default();
    why + &about
}

/// Returns the JSON pointer to the event that contains an error: `/epcisBody/eventList/3` for
/// `/epcisBody/eventList/3/action`.
fn pointer_of_event(pointer: &str) -> Option<&str> {
    let start = pointer.find("/eventList/").map_or(0, |at| at + "/eventList".len());
    let rest = pointer.get(start + 1..)?;
    let end = rest.find('/').map_or(pointer.len(), |at| start + 1 + at);
    pointer.get(..end)
}

fn kind_text(number: u16) -> String {
    kind::find(EventKind(number)).map_or_else(|| number.to_string(), |kind| format!("{number} {}", kind.name))
}

fn summary(outcomes: Vec<DocumentOutcome>) -> CommandOutput {
    let (stored, count) =
        outcomes.iter().fold((0, 0), |(stored, count), outcome| (stored + outcome.stored, count + outcome.count));
    let is_success = outcomes.iter().all(|outcome| outcome.is_success);
    let has_unapplied = outcomes.iter().any(|outcome| outcome.has_unapplied);
    let headline = if has_unapplied { "cli.capture.unapplied" } else { "cli.capture" };
    let message = OutputMessage::new(headline).with("done", stored).with("count", count).with("len", outcomes.len());
    let mut lines = Vec::new();
    let mut views = Vec::with_capacity(outcomes.len());
    for outcome in outcomes {
        lines.extend(outcome.lines);
        views.push(outcome.view);
    }
    let more = lines.len().saturating_sub(MAX_LINES);
    if more > 0 {
        lines.truncate(MAX_LINES);
        lines.push(format!("… +{more}"));
    }
    let view = json!({ "stored": stored, "count": count, "documents": views });
    CommandOutput { view, lines, message: Some(message), exit: u8::from(!is_success) }
}

/// The initial interval for polling a job; it doubles up to the maximum.
const INITIAL_POLL_INTERVAL: Duration = Duration::from_millis(20);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum number of lines in text output; JSON output is not truncated.
const MAX_LINES: usize = 200;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_event_that_contains_an_error() {
        for (pointer, event) in [
            ("/epcisBody/eventList/3/action", "/epcisBody/eventList/3"),
            ("/epcisBody/eventList/12", "/epcisBody/eventList/12"),
            ("/0/epcList/1", "/0"),
        ] {
            assert_eq!(pointer_of_event(pointer), Some(event));
        }
        assert_eq!(pointer_of_event(""), None);
    }
}
