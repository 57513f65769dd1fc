//! A table of scans with their correct parse results, and a driver for each client implementation. The scans come from
//! public bug reports about pharmacy and hospital software.

pub mod clients;
pub mod node;

use crate::suites;
use medproof_core::identity::Day;
use serde_json::{Value, json};

/// One row of the table of scans: a scan and its expected parse result.
#[derive(Clone, Debug)]
pub struct ScanCase {
    pub id: String,
    /// The text as it was scanned or typed.
    pub scan: String,
    /// The expected parse result, such as `pack sn=A lot=B exp=2028-05-31`, `lot 09506000134352 L5` or `refused: …`.
    pub expected: String,
    /// Whether a client may report the scan as ambiguous even though the table expects a single interpretation.
    may_be_ambiguous: bool,
}

/// The result of parsing a scan in a client. A parsed scan is held as the JSON form of the core crate's `Reading`,
/// which is the same for clients in every language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScanOutcome {
    Read(Value),
    /// The scan is ambiguous. Holds the possible interpretations, if the client reports them.
    Ambiguous(Vec<Value>),
    /// The scan was rejected. Holds the stable error code.
    Refused(String),
}

/// Loads the table of scans. If its file is missing, marks the test as skipped and returns `None`.
pub fn table() -> Option<Vec<ScanCase>> {
    let table = std::fs::read_to_string(suites::find("../cases/scans/scans.tsv")?).expect("a table");
    Some(table.lines().skip(1).map(ScanCase::read).collect())
}

impl ScanCase {
    fn read(line: &str) -> Self {
        let [id, _, scan, expected, _, judged] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("`{line}`") };
        Self { id: id.into(), scan: unescape(scan), expected: expected.into(), may_be_ambiguous: judged == "fine" }
    }

    /// Returns true if `outcome` is a parse result or a rejection that this row allows.
    pub fn allows(&self, outcome: &ScanOutcome) -> bool {
        let has = |word: &str| self.expected.contains(word);
        match outcome {
            ScanOutcome::Read(reading) => self.matches_reading(reading),
            ScanOutcome::Ambiguous(readings) if readings.is_empty() => has("ambiguous"),
            ScanOutcome::Ambiguous(readings) => {
                let is_named = readings.iter().any(|reading| self.matches_reading(reading));
                self.expected.starts_with("ambiguous ") || is_named && (has("ambiguous") || self.may_be_ambiguous)
            }
            ScanOutcome::Refused(_) => has("refused") || has("message"),
        }
    }

    /// Returns true if the parsed scan `reading` has every value that this row expects.
    pub fn matches_reading(&self, reading: &Value) -> bool {
        let level = format!(" {} ", reading["level"].as_str().unwrap_or_default());
        let expected = format!(" {}", self.expected);
        let Some((_, wanted)) = expected.split_once(&level) else { return false };
        let wanted = wanted.split([',', ';']).next().unwrap_or_default().split(" or ").next().unwrap_or_default();
        let wanted = wanted.split_once(" (").map_or(wanted, |(wanted, _)| wanted);
        wanted.split(' ').all(|word| match word.split_once('=') {
            Some(("sn", serial)) => reading["serial"] == json!(serial),
            Some(("lot", lot)) => reading["lot"] == json!(lot),
            Some(("exp", date)) => reading["expiry_day"] == json!(day(date)),
            _ => word == "PZN" || reading["lot"] == json!(word) || reading["products"].to_string().contains(word),
        })
    }
}

fn day(date: &str) -> Option<u32> {
    let mut parts = date.split('-').map(|part| part.parse().expect("a number"));
    Day::from_date(parts.next()?, parts.next()?, parts.next()?).map(|day| day.0)
}

/// Decodes `\xNN` and `\uNNNN` escapes.
fn unescape(text: &str) -> String {
    let mut parts = text.split('\\');
    let mut out = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let len = if part.starts_with('u') { 5 } else { 3 };
        let number = u32::from_str_radix(&part[1..len], 16).expect("a number");
        out.push(char::from_u32(number).expect("a character"));
        out += &part[len..];
    }
    out
}
