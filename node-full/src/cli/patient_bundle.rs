//! `medproof patient record` with a FHIR bundle: reports what became of each entry.

use super::{
    fhir_cells::text,
    node_client::typed,
    output::{CommandOutput, Printer, Result, item_text},
};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// The node's response to a batch or transaction.
#[derive(Deserialize)]
struct ResponseBundle {
    #[serde(default)]
    entry: Vec<ResponseEntry>,
}

#[derive(Deserialize)]
struct ResponseEntry {
    response: EntryResult,
}

#[derive(Deserialize)]
struct EntryResult {
    /// The HTTP status code and its reason phrase.
    status: String,
    /// The saved resource's version.
    location: Option<String>,
    /// An `OperationOutcome`, if the entry was refused or skipped.
    outcome: Option<Value>,
}

/// Lists the saved and refused entries of `bundle`, and the skipped types. The exit code is 1 if any entry was refused.
pub(super) fn report(output: &Printer, bundle: &Value, response: Value) -> Result<CommandOutput> {
    let ResponseBundle { entry: results } = typed(&response)?;
    let (mut lines, mut skipped_types) = (Vec::new(), BTreeMap::<&str, usize>::new());
    let (mut saved, mut refused) = (0_usize, 0_usize);
    for (at, (sent, ResponseEntry { response: result })) in entries(bundle).zip(results).enumerate() {
        match (result.outcome, result.location) {
            (Some(_), _) if result.status.starts_with('2') => {
                let names = [text(sent, "/resource/resourceType"), text(sent, "/request/url")];
                *skipped_types
                    .entry(names.into_iter().find(|name| !name.is_empty()).unwrap_or_default())
                    .or_default() += 1;
            }
            (Some(outcome), _) => {
                refused += 1;
                lines.push(format!("entry[{at}]: {}", item_text(&outcome)));
            }
            // A read in a batch saves nothing. Its result is in the JSON output.
            (None, None) => {}
            (None, Some(location)) => {
                saved += 1;
                lines.push(format!("entry[{at}]: {}", location.split("/_history/").next().unwrap_or_default()));
            }
        }
    }
    for (kind, count) in &skipped_types {
        lines.push(output.phrase("label.patient-skipped", &[("kind", kind), ("count", count)]));
    }
    let skipped: usize = skipped_types.values().sum();
    lines
        .push(output.phrase("done.patient-bundle", &[("saved", &saved), ("skipped", &skipped), ("refused", &refused)]));
    Ok(CommandOutput { exit: u8::from(refused > 0), ..CommandOutput::lines(lines, response) })
}

fn entries(bundle: &Value) -> impl Iterator<Item = &Value> {
    bundle.get("entry").and_then(Value::as_array).into_iter().flatten()
}
