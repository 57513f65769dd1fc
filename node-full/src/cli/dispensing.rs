//! Commands that dispense to a patient, list a pack's dispensings, and reverse one.

use super::{
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    table::table,
};
use jiff::{Timestamp, tz::TimeZone};
use medproof_server::dispensing::types::{DispenseRequest, DispensingList, DispensingRecord, UndoDispensingRequest};
use serde_json::json;

/// Dispenses to a patient, and prints the reference of the resulting FHIR record.
pub(super) fn dispense(output: &Printer, node: &NodeClient, request: &DispenseRequest) -> Result<CommandOutput> {
    let response = node.post("/v1/dispensings", &[], request)?;
    let DispensingRecord { record, ledger, amount, .. } = typed(&response)?;
    let DispenseRequest { code, patient, .. } = request;
    output.note(&output.phrase("done.patient-dispense", &[("count", &amount), ("code", code), ("patient", patient)]));
    let lines = record.iter().map(|record| format!("{RECORD}/{record}")).collect();
    let message = ledger.map(|_| OutputMessage::new("cli.pending").with("done", 1).with("count", 1));
    Ok(CommandOutput {
        message,
        ..CommandOutput::lines(lines, json!({ "resourceType": RECORD, "id": record, "dispensing": response }))
    })
}

/// Prints a pack's dispensings, one per line.
pub(super) fn list(output: &Printer, node: &NodeClient, scan: &str) -> Result<CommandOutput> {
    let response = node.get("/v1/dispensings", &[("code", scan)])?;
    let DispensingList { left, dispensings, .. } = typed(&response)?;
    let message = OutputMessage::new("cli.dispensings").with("count", dispensings.len()).with("left", left);
    Ok(CommandOutput {
        lines: table(output, "columns.dispensings", dispensings.iter().map(cells)),
        ..CommandOutput::message(message, response)
    })
}

/// Reverses a dispensing, or a part of it.
pub(super) fn undo(
    node: &NodeClient,
    query: &[(&str, &str)],
    request: &UndoDispensingRequest,
) -> Result<CommandOutput> {
    let response = node.post("/v1/dispensings/undo", query, request)?;
    let DispensingRecord { amount, returned, .. } = typed(&response)?;
    Ok(CommandOutput::message(
        OutputMessage::new("cli.dispensing-returned").with("done", returned).with("count", amount),
        response,
    ))
}

fn cells(dispensing: &DispensingRecord) -> [String; 5] {
    let DispensingRecord { id, time_ms, amount, returned, staff, .. } = dispensing;
    let time = i64::try_from(*time_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok()).unwrap_or_default();
    let time = TimeZone::system().to_datetime(time).strftime("%Y-%m-%d %H:%M");
    [id.clone(), time.to_string(), amount.to_string(), returned.to_string(), staff.as_deref().unwrap_or("-").to_owned()]
}

const RECORD: &str = "MedicationDispense";
