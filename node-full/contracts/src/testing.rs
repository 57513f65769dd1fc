//! Runs a contract's `tests.toml`.
//!
//! Each step lists the lines that it expects, in the order refusal, notices, actions, public values, answer. A line is
//! a kind and a message key, such as `refuse too-short`, followed by any of the message's values, such as `days=89`.

use crate::{
    EntryPoint, Manifest, Program, RunOutput, Simulator, invalid, json,
    manifest::{LedgerPart, NodeData},
    parameters,
};
use medproof_basics::{error::Result, text::printable_name};
use medproof_contract::{Day, Event, FromValue, Snapshot, Value, abi::Input};
use medproof_rules::contract::{ContractMessage, NoticeKind, Visibility};
use serde::Deserialize;
use serde_json::{Map, Value as Json};

/// The result of one test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TestResult {
    /// The test's name.
    pub name: String,
    /// The first step that went otherwise than expected, if any.
    pub failure: Option<StepFailure>,
}

/// A step that went otherwise than expected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepFailure {
    /// The step's number, from 1.
    pub step: usize,
    /// The expected lines.
    pub expected: Vec<String>,
    /// The lines that the contract produced.
    pub found: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TestFile {
    test: Vec<Test>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Test {
    name: String,
    today: Option<String>,
    #[serde(default)]
    parameters: Map<String, Json>,
    step: Vec<Step>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Step {
    /// The day of this step and the following ones.
    today: Option<String>,
    member: Option<u32>,
    event: Option<Json>,
    snapshot: Option<Json>,
    query: Option<String>,
    #[serde(default)]
    argument: Json,
    #[serde(default, rename = "override")]
    is_overridden: bool,
    expect: Vec<String>,
}

/// Runs every test, each on empty state. Fails if the file itself is invalid.
pub fn run(program: &Program, tests: &str) -> Result<Vec<TestResult>> {
    let file: TestFile = toml::from_str(tests).map_err(invalid_file)?;
    if file.test.is_empty() || file.test.iter().any(|test| test.step.is_empty()) {
        return Err(invalid_file("it needs a test, and each test needs a step"));
    }
    let result = |test: Test| Ok(TestResult { failure: test.run(program)?, name: printable_name(&test.name) });
    file.test.into_iter().map(result).collect()
}

impl Test {
    fn run(&self, program: &Program) -> Result<Option<StepFailure>> {
        let manifest = program.manifest()?;
        let parameters = parameters::complete(&manifest.parameters, &self.parameters, &|_, value| Ok(value))?;
        let (mut simulator, mut today) = (Simulator::new(program), self.today.as_deref().unwrap_or(DEFAULT_DAY));
        for (step, number) in self.step.iter().zip(1..) {
            today = step.today.as_deref().unwrap_or(today);
            let today =
                Day::parse(today).ok_or_else(|| invalid_file(format_args!("`{today}` is not a YYYY-MM-DD date")))?;
            let member = step.member.unwrap_or(1);
            let (entry, data) = step.data(member)?;
            if let Some(cause) = never_happens(manifest, entry, &data) {
                return Err(invalid_file(format_args!("test “{}”, step {number}: {cause}", self.name)));
            }
            let input = Input { member, today, parameters: parameters.clone(), data };
            let found = match simulator.run(entry, input, step.is_overridden) {
                Ok(output) => lines(manifest, entry, &output, step.is_overridden),
                Err(cause) => vec![format!("fail {cause}")],
            };
            if found.len() != step.expect.len() || !step.expect.iter().zip(&found).all(|(a, b)| matches(a, b)) {
                return Ok(Some(StepFailure { step: number, expected: step.expect.clone(), found }));
            }
        }
        Ok(None)
    }
}

impl Step {
    fn data(&self, member: u32) -> Result<(EntryPoint, Value)> {
        match (&self.event, &self.snapshot, &self.query) {
            (Some(event), None, None) => Ok((EntryPoint::Event, Event { sender: member, ..read(event)? }.into())),
            (None, Some(snapshot), None) => Ok((EntryPoint::Node, read::<Snapshot>(snapshot)?.into())),
            (None, None, Some(query)) => Ok((EntryPoint::Query, (query, read::<Value>(&self.argument)?).into())),
            _ => Err(invalid_file("a step needs exactly one of `event`, `snapshot` and `query`")),
        }
    }
}

/// Returns the reason why a node would never give the contract this input, if there is one.
fn never_happens(manifest: &Manifest, entry: EntryPoint, data: &Value) -> Option<String> {
    let data = json::from_value(data);
    let text = |pointer| data.pointer(pointer).and_then(Json::as_str).unwrap_or_default();
    match entry {
        EntryPoint::Event => {
            let kind = text("/kind");
            let runs = |part: &LedgerPart| kind == "contract-call" || part.triggers.iter().any(|name| name == kind);
            (!manifest.ledger.as_ref().is_some_and(runs))
                .then(|| format!("`ledger.triggers` in contract.toml lacks `{kind}`"))
        }
        EntryPoint::Node => {
            let is_read = |list| manifest.node.as_ref().is_some_and(|part| part.reads.contains(&list));
            let is_given = |name| data.get(name).and_then(|list| list.get(0)).is_some();
            let mut lists = [("stock", NodeData::Stock), ("orders", NodeData::Orders)].into_iter();
            let (name, _) = lists.find(|(name, list)| is_given(*name) && !is_read(*list))?;
            Some(format!("`node.reads` in contract.toml lacks `{name}`"))
        }
        EntryPoint::Query => {
            let is_declared = manifest.queries.iter().any(|query| query.name == text("/0"));
            (!is_declared).then(|| format!("`queries` in contract.toml lacks `{}`", text("/0")))
        }
    }
}

/// Reads an input. Missing fields get their defaults, but unknown ones are an error.
fn read<T: FromValue + Into<Value> + Clone>(given: &Json) -> Result<T> {
    let wrong_type = || {
        invalid_file(format_args!(
            "a field has the wrong type; write dates in quotes, and whole numbers without: {given}"
        ))
    };
    let input = json::to_value(given).and_then(T::from_value).ok_or_else(wrong_type)?;
    match unknown_field(given, &json::from_value(&input.clone().into())) {
        Some(name) => Err(invalid_file(format_args!("unknown field `{name}`"))),
        None => Ok(input),
    }
}

fn unknown_field<'a>(given: &'a Json, read: &Json) -> Option<&'a str> {
    match given {
        Json::Object(fields) => fields.iter().find_map(|(name, value)| match read.get(name) {
            Some(read) => unknown_field(value, read),
            None => Some(name.as_str()),
        }),
        Json::Array(values) => values.iter().zip(read.as_array()?).find_map(|(value, read)| unknown_field(value, read)),
        _ => None,
    }
}

fn lines(manifest: &Manifest, entry: EntryPoint, output: &RunOutput, is_overridden: bool) -> Vec<String> {
    let mut lines: Vec<_> = output.refusal.iter().map(|message| line(manifest, "refuse", message)).collect();
    if output.refusal.is_some() && !is_overridden {
        return lines;
    }
    lines.extend(output.notices.iter().map(|notice| line(manifest, notice_name(notice.kind), &notice.message)));
    lines.extend(output.actions.iter().map(|action| line(manifest, action.kind.name(), &action.reason)));
    let public = output.writes.iter().filter(|((visibility, _), _)| *visibility == Visibility::Public);
    lines.extend(public.map(|((_, key), text)| format!("publish {key} {}", String::from_utf8_lossy(text))));
    if entry == EntryPoint::Query {
        let mut answer = json::from_value(&output.answer);
        answer.sort_all_objects();
        lines.push(format!("answer {answer}"));
    }
    lines
}

/// Formats a message. A message that staff could not read in both languages becomes a line that no test expects.
fn line(manifest: &Manifest, kind: &str, message: &ContractMessage) -> String {
    let Some(sentence) = manifest.messages.get(&message.key) else {
        return format!("error: contract.toml has no message `{}`", message.key);
    };
    let placeholders = [&sentence.en, &sentence.zh].into_iter().flat_map(|text| text.split('{').skip(1));
    let mut names = placeholders.filter_map(|rest| rest.split([':', '}']).next());
    if let Some(name) = names.find(|name| message.values.iter().all(|(known, _)| known != name)) {
        return format!("error: the message `{}` needs a value for `{name}`", message.key);
    }
    let values = message.values.iter().map(|(name, value)| format!(" {name}={value}"));
    format!("{kind} {}{}", message.key, values.collect::<String>())
}

const fn notice_name(kind: NoticeKind) -> &'static str {
    match kind {
        NoticeKind::Note => "note",
        NoticeKind::Alert => "alert",
        NoticeKind::RegulatorAlert => "alert-regulator",
        NoticeKind::Quarantine => "quarantine",
    }
}

/// Returns true if the lines are equal, except that `expected` may omit or reorder the `name=value` pairs.
fn matches(expected: &str, found: &str) -> bool {
    let words = |line| str::split_whitespace(line).partition::<Vec<_>, _>(|word| word.contains('='));
    let ((pairs, plain), (found_pairs, found_plain)) = (words(expected), words(found));
    !plain.is_empty() && found_plain.starts_with(&plain) && pairs.iter().all(|pair| found_pairs.contains(pair))
}

fn invalid_file(cause: impl std::fmt::Display) -> medproof_basics::error::NodeError {
    invalid(format_args!("tests.toml: {cause}"))
}

const DEFAULT_DAY: &str = "2030-01-01";
