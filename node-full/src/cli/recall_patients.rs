//! Prints the node's list of the patients who got recalled goods, and records calls to them.

use super::{
    CommandContext,
    fhir_cells::{patient_cells, record_cells, text},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    stock_views,
    table::table,
};
use jiff::Timestamp;
use medproof_pharmacy::workflows::recalls::types::recipients::{Recipient, RecipientList, RecipientTotals};
use serde::Serialize;
use serde_json::json;

/// Loads all pages.
pub(super) fn load(node: &NodeClient, subject: &[(&str, &str)]) -> Result<RecipientList> {
    let mut list: RecipientList = typed(&node.get(PATH, subject)?)?;
    while let Some(after) = list.next.take() {
        let page: RecipientList = typed(&node.get(PATH, &[subject, &[("after", &after)]].concat())?)?;
        list.recipients.extend(page.recipients);
        list.next = page.next;
    }
    Ok(list)
}

/// Finds a patient on the list by their ID.
pub(super) fn find(node: &NodeClient, subject: &[(&str, &str)], patient: &str) -> Result<Option<Recipient>> {
    Ok(load(node, subject)?.recipients.into_iter().find(|it| text(&it.patient, "/id") == patient))
}

pub(super) fn of_letter(context: &CommandContext, node: &NodeClient, id: &str) -> Result<CommandOutput> {
    let CommandContext { output, .. } = context;
    let list = load(node, &[("letter", id)])?;
    let mut rows = Vec::new();
    for Recipient { patient, doses, call, .. } in &list.recipients {
        let status = call.as_ref().map_or("not-called", |call| if call.is_reached { "reached" } else { "no-answer" });
        let contacts = patient.get("telecom").and_then(|all| all.as_array()).into_iter().flatten();
        let contacts = output.list(&contacts.map(|contact| text(contact, "/value").to_owned()).collect::<Vec<_>>());
        for dose in doses {
            let [id, name, .., number] = patient_cells(patient);
            let [_, day, _, quantity, _] = record_cells(&dose.record, output.language());
            let medicine = stock_views::name(output, Some(dose.names.clone()));
            let doubt = dose.doubt.map(|doubt| word(output, doubt)).unwrap_or_default();
            rows.push([
                id,
                name,
                number,
                contacts.clone(),
                medicine,
                dose.lot.clone(),
                day,
                quantity,
                word(output, status),
                doubt,
            ]);
        }
    }
    let lines = [
        table(output, "columns.recipients", rows),
        totals(output, list.totals.unwrap_or_default()),
        unidentified(output, &list),
    ]
    .concat();
    Ok(CommandOutput::lines(lines, json!(list)))
}

/// Records a call about everything that a patient got from a letter.
pub(super) fn reached(
    context: &CommandContext,
    node: &NodeClient,
    (id, patient): (&str, &str),
    is_reached: bool,
) -> Result<CommandOutput> {
    let found = find(node, &[("letter", id)], patient)?
        .ok_or_else(|| context.output.invalid_argument("invalid.not-a-recipient", &[("patient", &patient)]))?;
    let done = record_call(context, node, (patient, &found.topics), is_reached)?;
    Ok(CommandOutput::lines(vec![done], json!({ "topics": found.topics })))
}

/// Writes a FHIR `Communication` for each topic, and returns the sentence that says so.
pub(super) fn record_call(
    context: &CommandContext,
    node: &NodeClient,
    (patient, topics): (&str, &[String]),
    is_reached: bool,
) -> Result<String> {
    for topic in topics {
        let call = json!({
            "resourceType": "Communication",
            "status": if is_reached { "completed" } else { "not-done" },
            "subject": { "reference": format!("Patient/{patient}") },
            "topic": { "text": topic },
            "sent": format!("{:.3}", Timestamp::now()),
        });
        node.post_document("/fhir/Communication", &[], call.to_string().as_bytes())?;
    }
    let done = if is_reached { "done.patient-reached" } else { "done.patient-not-reached" };
    Ok(context.output.phrase(done, &[("patient", &patient)]))
}

pub(super) fn totals(output: &Printer, totals: RecipientTotals) -> Vec<String> {
    let RecipientTotals { patients, possible, reached, .. } = totals;
    let known = output.phrase("letter.patients", &[("count", &patients), ("possible", &possible), ("done", &reached)]);
    [known].into_iter().chain(gaps(output, totals.without_patient, totals.unidentified)).collect()
}

/// Returns the sentences that say why a list is incomplete.
pub(super) fn gaps(output: &Printer, without_patient: u64, unidentified: u64) -> Vec<String> {
    let counts = [("letter.without-patient", without_patient), ("letter.unidentified", unidentified)];
    counts.iter().filter(|(_, count)| *count > 0).map(|(key, count)| output.phrase(key, &[("count", count)])).collect()
}

/// Lists the names that staff must identify.
pub(super) fn unidentified(output: &Printer, list: &RecipientList) -> Vec<String> {
    if list.unidentified.is_empty() {
        return Vec::new();
    }
    let rows = list.unidentified.iter().map(|medicine| [medicine.name.clone(), medicine.records.to_string()]);
    [table(output, "columns.unidentified", rows), vec![output.phrase("letter.identify", &[])]].concat()
}

/// Translates a status, a relation or a doubt by its name in the API.
pub(super) fn word(output: &Printer, value: impl Serialize) -> String {
    output.phrase(&format!("letter-word.{}", json!(value).as_str().unwrap_or_default()), &[])
}

const PATH: &str = "/v1/recalls/recipients";
