//! Command output, as text from the translated message catalogue or as JSON.

use super::{
    node_client::typed,
    problem::{ProblemDetails, paragraph},
};
use medproof_basics::{
    code::Code,
    error::NodeError,
    messages::{self, Language},
    phrases,
    text::{printable, printable_json},
};
use medproof_pharmacy::domain::medicines::types::links::ChangeResult;
use medproof_server::events::types::LedgerReceipt;
use serde::Serialize;
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fmt::Display,
    io::{self, Write},
    process::ExitCode,
};

/// A printer for command output in the chosen format and language.
#[derive(Clone, Copy)]
pub(crate) struct Printer {
    is_json: bool,
    language: Language,
}

/// The result of a command that ran.
#[derive(Debug)]
pub(crate) struct CommandOutput {
    /// The JSON output.
    pub(crate) view: Value,
    /// The catalogue message for text output.
    pub(crate) message: Option<OutputMessage>,
    /// Literal lines printed after the message in text output.
    pub(crate) lines: Vec<String>,
    /// The exit code.
    pub(crate) exit: u8,
}

/// A catalogue message code with its placeholder values.
#[derive(Clone, Debug)]
pub(crate) struct OutputMessage {
    code: String,
    values: BTreeMap<String, String>,
}

/// The reason a command failed.
#[derive(Debug)]
pub(crate) enum CommandError {
    /// An error in this process.
    Local(NodeError),
    /// The node refused the request. The value is its RFC 9457 problem document, in the caller's language.
    Refused(Value),
}

/// The result type of commands.
pub(crate) type Result<T> = std::result::Result<T, CommandError>;

impl Printer {
    pub(crate) const fn new(is_json: bool, language: Language) -> Self {
        Self { is_json, language }
    }

    /// Returns the output language.
    pub(crate) const fn language(&self) -> Language {
        self.language
    }

    /// Returns true if the output is JSON.
    pub(crate) const fn is_json(&self) -> bool {
        self.is_json
    }

    /// Prints a command's result to standard output.
    pub(crate) fn show(&self, answer: &CommandOutput) -> ExitCode {
        let mut lines = Vec::new();
        if self.is_json {
            lines.push(printable_json(&answer.view.to_string()));
        } else {
            lines.extend(answer.message.iter().map(|msg| self.render(msg)));
            lines.extend(answer.lines.iter().map(|line| printable(line)));
        }
        lines.push(String::new());
        match io::stdout().write_all(lines.join("\n").as_bytes()) {
            // A broken pipe is not an error: the reader may want only the first lines.
            Err(cause) if cause.kind() != io::ErrorKind::BrokenPipe => {
                self.fail(&NodeError::new(Code::CliOutput).with("cause", cause).into())
            }
            _ => ExitCode::from(answer.exit),
        }
    }

    /// Prints a failure to standard error.
    pub(crate) fn fail(&self, failure: &CommandError) -> ExitCode {
        let text = match (failure, self.is_json) {
            (CommandError::Local(error), true) => self.view(&error.into()).to_string(),
            (CommandError::Local(error), false) => self.render_with_file(error),
            (CommandError::Refused(problem), true) => problem.to_string(),
            (CommandError::Refused(problem), false) => self.refused_lines(&ProblemDetails::read(problem)).join("\n"),
        };
        // The exit code still reports the failure if standard error is closed or full.
        let _ = writeln!(io::stderr(), "{}", if self.is_json { printable_json(&text) } else { printable(&text) });
        ExitCode::FAILURE
    }

    /// Renders a message as text in the caller's language.
    pub(crate) fn render(&self, msg: &OutputMessage) -> String {
        let message = self.message(msg);
        printable(&paragraph(&message.title, &message.detail, &message.next))
    }

    /// Renders an error, followed by the name of the input file that caused it, if any.
    fn render_with_file(&self, fault: &NodeError) -> String {
        let files = fault.values().iter().filter(|(name, _)| *name == INPUT_FILE);
        let files = files.map(|(_, path)| self.phrase("label.file", &[("path", path)]));
        [self.render(&fault.into())].into_iter().chain(files).collect::<Vec<_>>().join("\n")
    }

    /// Formats a problem, the scan that caused it, and each refused item if there are several.
    fn refused_lines(&self, problem: &ProblemDetails) -> Vec<String> {
        let items = problem.items.as_slice();
        let text = problem.text();
        let is_listed =
            items.len() > 1 && items.iter().find(|item| !item.is_done()).is_some_and(|item| item.text() == text);
        let mut lines = if is_listed { Vec::new() } else { vec![text] };
        let subject = if let [item] = items { item } else { problem };
        lines.extend(subject.scan().map(|code| self.phrase("label.scan", &[("code", &code)])));
        if items.len() > 1 {
            lines.extend(item_lines(items));
        }
        if problem.nothing_received {
            lines.push(self.phrase("note.nothing-received", &[]));
        }
        // Print the error code only if the message asks the user to pass it on.
        let code = problem.code.as_str();
        if messages::render(code, &BTreeMap::new(), Language::English).next.contains("error code") {
            lines.push(self.phrase("label.error-code", &[("code", &code)]));
        }
        if problem.lacks_confirmation_advice() {
            lines.push(self.phrase("advice.confirmed", &[]));
        }
        lines
    }

    /// Returns the phrase of `family` that is named after a variant of one of the API's enums.
    pub(super) fn word(&self, family: &str, variant: impl Serialize) -> String {
        self.phrase(&format!("{family}.{}", json!(variant).as_str().unwrap_or_default()), &[])
    }

    /// Renders a phrase in the user's language.
    pub(crate) fn phrase(&self, key: &str, values: &[(&str, &dyn Display)]) -> String {
        phrases::phrase(key, values, self.language)
    }

    /// Joins texts with commas, or says that there are none.
    pub(crate) fn list(&self, texts: &[String]) -> String {
        if texts.is_empty() { self.phrase("word.no-rows", &[]) } else { texts.join(&self.phrase("word.comma", &[])) }
    }

    /// Builds the error for an invalid argument. The phrase `key` gives the cause.
    pub(crate) fn invalid_argument(&self, key: &str, values: &[(&str, &dyn Display)]) -> CommandError {
        NodeError::new(Code::CliArguments).with("cause", self.phrase(key, values)).into()
    }

    /// Prints a remark on standard error, so that standard output has only the value that scripts capture.
    pub(crate) fn note(&self, text: &str) {
        if !self.is_json {
            let _ = writeln!(io::stderr(), "{}", printable(text));
        }
    }

    /// Builds the output for a change to the ledger: the translated phrase `key`, then the block height from `receipt`.
    pub(crate) fn recorded(&self, key: &str, values: &[(&str, &dyn Display)], receipt: Value) -> Result<CommandOutput> {
        let block = match typed(&receipt)? {
            ChangeResult::Ledger(LedgerReceipt { height, .. }) => self.phrase("done.block", &[("height", &height)]),
            ChangeResult::Own { .. } => self.phrase("done.own-only", &[]),
        };
        Ok(CommandOutput::lines(vec![self.phrase(key, values), block], receipt))
    }

    /// Returns the display name of a product's or lot's state.
    pub(crate) fn state(&self, state: &str) -> String {
        self.title(&OutputMessage::new(format!("state-name.{state}")))
    }

    /// Returns a message's title.
    pub(crate) fn title(&self, msg: &OutputMessage) -> String {
        self.message(msg).title
    }

    /// Returns a message's detail text.
    pub(crate) fn detail(&self, msg: &OutputMessage) -> String {
        self.message(msg).detail
    }

    /// Renders a message as JSON.
    pub(crate) fn view(&self, msg: &OutputMessage) -> Value {
        let message = self.message(msg);
        json!({ "type": msg.code, "title": message.title, "detail": message.detail, "next": message.next })
    }

    /// Renders a message's title, detail and next step separately.
    pub(crate) fn message(&self, msg: &OutputMessage) -> messages::CatalogueMessage {
        messages::render(&msg.code, &msg.values, self.language)
    }
}

impl OutputMessage {
    /// Creates a message without values.
    pub(crate) fn new(code: impl Into<String>) -> Self {
        Self { code: code.into(), values: BTreeMap::new() }
    }

    /// Sets the value of a placeholder.
    pub(crate) fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.values.insert(name.into(), value.to_string());
        self
    }
}

impl From<&NodeError> for OutputMessage {
    fn from(error: &NodeError) -> Self {
        error.values().iter().fold(Self::new(error.code().as_str()), |msg, (name, value)| msg.with(name, value))
    }
}

impl CommandOutput {
    /// Creates output that consists of one catalogue message.
    pub(crate) const fn message(msg: OutputMessage, view: Value) -> Self {
        Self { view, lines: Vec::new(), message: Some(msg), exit: 0 }
    }

    /// Creates output that consists of literal lines.
    pub(crate) const fn lines(lines: Vec<String>, view: Value) -> Self {
        Self { view, lines, message: None, exit: 0 }
    }
}

impl From<NodeError> for CommandError {
    fn from(error: NodeError) -> Self {
        Self::Local(error)
    }
}

/// Formats the refused items of a response, numbered from 1. A long list ends with a count of the rest.
pub(super) fn item_lines(items: &[ProblemDetails]) -> Vec<String> {
    let refused = items.iter().zip(1..).filter(|(item, _)| !item.is_done());
    let line = |(item, number): (&ProblemDetails, u32)| match item.scan() {
        Some(scan) => format!("{number}: {scan}: {}", item.line()),
        None => format!("{number}: {}", item.line()),
    };
    let mut lines: Vec<String> = refused.map(line).collect();
    let more = lines.len().saturating_sub(MAX_LINES);
    if more > 0 {
        lines.truncate(MAX_LINES);
        lines.push(format!("… +{more}"));
    }
    lines
}

/// Adds the matching scan from `scans` to each refused item in `response`, so that error messages can show the scan.
pub(crate) fn with_scans(response: Result<Value>, scans: &[String]) -> Result<Value> {
    let annotate = |mut response: Value| {
        let items = response.get_mut("items").and_then(Value::as_array_mut).into_iter().flatten();
        for (item, scan) in items.zip(scans).filter(|(item, _)| !ProblemDetails::read(item).is_done()) {
            set_scan(item, scan);
        }
        if let Some(scan) = ProblemDetails::read(&response).item.and_then(|position| scans.get(position)) {
            set_scan(&mut response, scan);
        }
        response
    };
    match response {
        Err(CommandError::Refused(problem)) => Err(CommandError::Refused(annotate(problem))),
        other => other.map(annotate),
    }
}

fn set_scan(problem: &mut Value, scan: &str) {
    if let Value::Object(fields) = problem {
        fields.entry("scan").or_insert_with(|| scan.into());
    }
}

/// Formats one item's refusal on a single line.
pub(crate) fn item_text(item: &Value) -> String {
    ProblemDetails::read(item).line()
}

/// The key for the input file's path in an error's values.
pub(crate) const INPUT_FILE: &str = "input_file";

/// Maximum number of refused items in text output; JSON output has all of them.
const MAX_LINES: usize = 20;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receipt_without_a_height_is_an_error() {
        let output = Printer::new(false, Language::English);
        let recorded = |receipt| output.recorded("done.key-rotate", &[("member", &1)], receipt);
        assert!(recorded(json!({ "event": "00", "height": 7, "index": 1, "time_ms": 2 })).is_ok());
        let failure = recorded(json!({ "event": "00", "index": 1, "time_ms": 2 }));
        assert!(matches!(failure, Err(CommandError::Local(error)) if error.code() == Code::CliAnswer));
    }
}
