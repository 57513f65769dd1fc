//! `medproof patient record` with a FHIR bundle: reports what became of each entry.

use super::{
    output::{CommandOutput, Printer, item_text},
    patient::text,
};
use serde_json::Value;
use std::collections::BTreeMap;

/// Lists the saved and refused entries of `bundle`, and the skipped types. The exit code is 1 if any entry was refused.
pub(super) fn report(output: &Printer, bundle: &Value, response: Value) -> CommandOutput {
    let (mut lines, mut skipped_types) = (Vec::new(), BTreeMap::<&str, usize>::new());
    let (mut saved, mut refused) = (0_usize, 0_usize);
    for (at, (sent, result)) in entries(bundle).zip(entries(&response)).enumerate() {
        let location = text(result, "/response/location");
        match result.pointer("/response/outcome") {
            Some(_) if text(result, "/response/status").starts_with('2') => {
                let names = [text(sent, "/resource/resourceType"), text(sent, "/request/url")];
                *skipped_types
                    .entry(names.into_iter().find(|name| !name.is_empty()).unwrap_or_default())
                    .or_default() += 1;
            }
            Some(outcome) => {
                refused += 1;
                lines.push(format!("entry[{at}]: {}", item_text(outcome)));
            }
            // A read in a batch saves nothing. Its result is in the JSON output.
            None if location.is_empty() => {}
            None => {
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
    CommandOutput { exit: u8::from(refused > 0), ..CommandOutput::lines(lines, response) }
}

fn entries(bundle: &Value) -> impl Iterator<Item = &Value> {
    bundle.get("entry").and_then(Value::as_array).into_iter().flatten()
}
