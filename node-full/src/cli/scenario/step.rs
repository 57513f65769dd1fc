//! The results of a scenario's steps, and their table.

use super::super::{
    check::VerdictAudience,
    output::{OutputMessage, Printer},
};
use medproof_core::plain::Verdict;
use serde_json::{Value, json};
use std::path::Path;

/// The results of one scenario step.
pub(super) struct StepReport {
    /// The key in the message catalogue for this step's texts: its title, the problem it illustrates and the solution.
    pub(super) code: &'static str,
    /// The name and block height of each event.
    pub(super) events: Vec<(&'static str, u64)>,
    /// The proofs verified in this step.
    pub(super) proofs: Vec<VerifiedProof>,
    /// The expected refusals of requests and items.
    pub(super) refused: Vec<Value>,
    /// The pack counts that the step reports, as JSON; null if there are none.
    pub(super) counts: Value,
}

/// A proof that was saved and verified.
pub(super) struct VerifiedProof {
    /// The name of the proof file.
    pub(super) file: String,
    /// The code as printed on the pack.
    pub(super) code: String,
    /// The verdict's audience.
    pub(super) purpose: VerdictAudience,
    /// The verdict.
    pub(super) verdict: Verdict,
}

impl StepReport {
    /// Creates an empty step.
    pub(super) const fn new(code: &'static str) -> Self {
        Self { code, events: Vec::new(), proofs: Vec::new(), refused: Vec::new(), counts: Value::Null }
    }

    /// Converts the step to JSON. `folder` holds the proof files.
    pub(super) fn view(&self, output: &Printer, folder: &Path) -> Value {
        let text = output.message(&self.message());
        let proofs: Vec<Value> = self.proofs.iter().map(|proved| proved.view(folder)).collect();
        let events: Vec<Value> =
            self.events.iter().map(|(event, height)| json!({ "event": event, "height": height })).collect();
        json!({
            "step": self.code.rsplit('.').next(), "title": text.title, "problem": text.detail, "solved": text.next,
            "events": events, "refused": self.refused, "figures": self.counts, "proofs": proofs,
        })
    }

    fn message(&self) -> OutputMessage {
        OutputMessage::new(self.code)
    }
}

impl VerifiedProof {
    fn view(&self, folder: &Path) -> Value {
        json!({
            "file": folder.join(&self.file), "code": self.code, "purpose": self.purpose.name(),
            "overall": self.verdict.overall, "reasons": self.verdict.reasons,
        })
    }
}

/// Formats the steps as a table: step, event, verdict, proof.
pub(super) fn table(output: &Printer, steps: &[StepReport]) -> Vec<String> {
    let mut rows = vec![COLUMNS.map(|code| title(output, code))];
    for (number, step) in (1..).zip(steps) {
        let mut left = [format!("{number} {}", output.title(&step.message())), event_names(step)];
        for proved in &step.proofs {
            let verdict = title(output, &format!("overall.{}.{}", proved.verdict.overall, proved.purpose.name()));
            let [step, event] = std::mem::take(&mut left);
            rows.push([step, event, verdict, proved.file.clone()]);
        }
    }
    let widths: Vec<usize> = (0..COLUMNS.len())
        .map(|column| rows.iter().map(|row| row.get(column).map_or(0, |cell| width(cell))).max().unwrap_or(0))
        .collect();
    rows.iter().map(|row| line(row, &widths)).collect()
}

fn event_names(step: &StepReport) -> String {
    step.events.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(" + ")
}

fn title(output: &Printer, code: &str) -> String {
    output.title(&OutputMessage::new(code))
}

fn line(row: &[String], widths: &[usize]) -> String {
    let pad =
        |(cell, width): (&String, &usize)| format!("{cell}{}", " ".repeat(width.saturating_sub(self::width(cell))));
    row.iter().zip(widths).map(pad).collect::<Vec<_>>().join("  ").trim_end().to_owned()
}

/// Returns the display width of `text`. Chinese characters and punctuation take two columns.
fn width(text: &str) -> usize {
    text.chars().map(|c| if matches!(c, '\u{2e80}'..='\u{9fff}' | '\u{ff00}'..='\u{ff60}') { 2 } else { 1 }).sum()
}

const COLUMNS: [&str; 4] = ["cli.column.step", "cli.column.event", "cli.column.verdict", "cli.column.proof"];
