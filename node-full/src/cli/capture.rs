//! `medproof capture`: sends EPCIS documents to the running node and reports the result of each event.

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandError, CommandOutput, OutputMessage, Printer, Result},
    progress,
};
use clap::Args;
use medproof_basics::{code::Code, folder};
use medproof_core::event::EventKind;
use medproof_rules::{Rule, kind};
use serde_json::{Value, json};
use std::{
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
            Ok(location) => Ok(job_outcome(file, wait(node, &location)?, output)),
            Err(CommandError::Refused(problem)) => Ok(refused(file, problem, output)),
            Err(failure) => Err(failure),
        }
    }
}

/// Polls the job at `location` until it finishes.
fn wait(node: &NodeClient, location: &str) -> Result<Value> {
    let mut pause = INITIAL_POLL_INTERVAL;
    loop {
        let job = node.get(location, &[])?;
        if job.get("running") != Some(&Value::Bool(true)) {
            return Ok(job);
        }
        std::thread::sleep(pause);
        pause = (pause * 2).min(MAX_POLL_INTERVAL);
    }
}

fn job_outcome(file: &Path, job: Value, output: &Printer) -> DocumentOutcome {
    let list = |name| job.get(name).and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    let (events, errors) = (list("events"), list("errors"));
    let is_success = job.get("success") == Some(&Value::Bool(true));
    let mut lines: Vec<String> = errors.iter().map(|error| error_line(file, error, output)).collect();
    lines.extend(events.iter().map(|event| event_line(file, event, output)));
    let (stored, wrong) = (events.len(), errors.iter().filter_map(|error| pointer_of_event(error)).collect::<Vec<_>>());
    let not_stored = wrong.iter().filter(|wrong| !events.iter().any(|event| pointer(event) == **wrong));
    let count = stored + not_stored.collect::<std::collections::BTreeSet<_>>().len();
    DocumentOutcome {
        lines,
        stored,
        count,
        is_success,
        has_unapplied: errors
            .iter()
            .any(|error| error.get("code") == Some(&json!(Code::NodeCaptureUnapplied.as_str()))),
        view: json!({ "file": file.display().to_string(), "job": job }),
    }
}

fn refused(file: &Path, problem: Value, output: &Printer) -> DocumentOutcome {
    let title = problem.get("title").and_then(Value::as_str).unwrap_or_default();
    let mut lines = vec![format!("{}: {title}", file.display())];
    let errors = problem.get("errors").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    lines.extend(errors.iter().map(|error| error_line(file, error, output)));
    let view = json!({ "file": file.display().to_string(), "problem": problem });
    DocumentOutcome { lines, stored: 0, count: 0, is_success: false, has_unapplied: false, view }
}

/// Formats one error with its location, description and expected value.
fn error_line(file: &Path, error: &Value, output: &Printer) -> String {
    let text = |name: &str| error.get(name).and_then(Value::as_str).unwrap_or_default();
    let subject = output.title(&OutputMessage::new(text("code")));
    let line = format!("{} {}: {subject}{}", file.display(), text("pointer"), reason_text(error, output));
    if text("expected").is_empty() {
        return line;
    }
    let detail =
        OutputMessage::new("cli.capture.fault").with("expected", text("expected")).with("found", text("found"));
    format!("{line}. {}", output.detail(&detail))
}

/// Formats one stored EPCIS event with the kinds of ledger events it produced, or the reason why it produced none.
fn event_line(file: &Path, event: &Value, output: &Printer) -> String {
    let accepted = event.get("accepted").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    let kinds: Vec<String> = accepted.iter().filter_map(|action| action.get("kind")?.as_u64()).map(kind_text).collect();
    let subject =
        if kinds.is_empty() { output.title(&OutputMessage::new("cli.capture.stored-only")) } else { kinds.join(", ") };
    format!("{} {}: {subject}{}", file.display(), pointer(event), reason_text(event, output))
}

/// Formats the reason in an event's outcome or error, with the identifier that it refers to.
fn reason_text(entry: &Value, output: &Printer) -> String {
    let text = |name: &str| entry.get(name).and_then(Value::as_str);
    let title = |code: &str| match Code::find(code) {
        // This title is the contract's sentence, which the job does not keep.
        Some(Code::Rule(Rule::ContractRefused)) => output.phrase("contract.refused", &[]),
        _ => output.title(&OutputMessage::new(code)),
    };
    let why = text("reason").map(|code| format!(": {}", title(code))).unwrap_or_default();
    let about = text("identifier").map(|identifier| format!(" ({identifier})")).unwrap_or_default();
    why + &about
}

fn pointer(value: &Value) -> &str {
    value.get("pointer").and_then(Value::as_str).unwrap_or_default()
}

/// Returns the JSON pointer to the event that contains an error: `/epcisBody/eventList/3` for
/// `/epcisBody/eventList/3/action`.
fn pointer_of_event(error: &Value) -> Option<&str> {
    let pointer = pointer(error);
    let start = pointer.find("/eventList/").map_or(0, |at| at + "/eventList".len());
    let rest = pointer.get(start + 1..)?;
    let end = rest.find('/').map_or(pointer.len(), |at| start + 1 + at);
    pointer.get(..end)
}

fn kind_text(number: u64) -> String {
    let known = u16::try_from(number).ok().and_then(|number| kind::find(EventKind(number)));
    known.map_or_else(|| number.to_string(), |kind| format!("{number} {}", kind.name))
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
            assert_eq!(pointer_of_event(&json!({ "pointer": pointer })), Some(event));
        }
        assert_eq!(pointer_of_event(&json!({ "pointer": "" })), None);
    }
}
