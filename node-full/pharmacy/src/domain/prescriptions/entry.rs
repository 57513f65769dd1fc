//! Enters prescriptions from paper, and stops them.

use super::types::{NewPrescription, NewPrescriptionLine, PrescriptionIds, StopPrescription};
use crate::domain::{
    medicines::{
        service::{corrections::canonical, own, record_name},
        types::quantity::BaseUnit,
    },
    stock::counted::service::batch::Amount,
    trade::service::orders::checked_text,
};
use medproof_basics::{
    caller::Caller,
    clock::{format_day, format_time},
    code::Code,
    messages::Language,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::{actor::ensure_request_id, call::MemberRequest},
};
use medproof_records::{
    AccessContext, FhirResource, FhirResourceType, PAPER_SYSTEM, PatientRecordStore, ResourceId, UNIT_SYSTEM,
    product_coding,
};
use serde_json::{Value, json};

/// Stores each line as a `MedicationRequest` that names the product itself, so it needs no mapping.
pub fn enter(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    new: &NewPrescription,
) -> Result<PrescriptionIds, Problem> {
    if !(1..=MAX_LINES).contains(&new.lines.len()) {
        return Err(invalid::parameter("lines").because("invalid.stock-lines").with("max", MAX_LINES));
    }
    let mut lines = Vec::new();
    for (item, line) in new.lines.iter().enumerate() {
        let request = to_fhir(node, call.caller, new, line).map_err(|problem| problem.extra("item", item))?;
        lines.push(FhirResource::read(FhirResourceType::MedicationRequest, &without_nulls(request).to_string())?);
    }
    let context = AccessContext { caller: call.caller, now: node.clock().now() };
    let ids = records.enter_prescription(context, &ensure_request_id(call)?.id, lines)?;
    Ok(PrescriptionIds { ids: ids.iter().map(ToString::to_string).collect() })
}

/// Stops a line. Stopping it again changes nothing.
pub fn stop(
    node: &Node,
    records: &PatientRecordStore,
    (caller, id): (&Caller, &str),
    request: &StopPrescription,
) -> Result<PrescriptionIds, Problem> {
    let context = AccessContext { caller, now: node.clock().now() };
    records.stop_prescription(context, id.parse()?, &checked_text("reason", &request.reason)?)?;
    Ok(PrescriptionIds { ids: vec![id.to_owned()] })
}

/// Parses the ID of a patient in a request.
pub fn patient_id(text: &str) -> Result<ResourceId, Problem> {
    text.parse()
        .map_err(|_| Problem::new(Code::RecordPatient).because("invalid.patient-id").advise("advice.find-patient"))
}

fn to_fhir(node: &Node, caller: &Caller, new: &NewPrescription, line: &NewPrescriptionLine) -> Result<Value, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, line.product.trim())?;
    let contents = own::contents(&index, caller.member, &product)?;
    let is_in_packs = Amount::requested(line.quantity, contents)?.packs > 0 && contents.size() > 1;
    let unit = if is_in_packs { BaseUnit::Pack } else { contents.unit };
    let unit = unit.name(1, Language::English);
    let text = |name, text: &Option<String>| text.as_deref().map(|text| checked_text(name, text)).transpose();
    let end = new.valid_until.as_deref().map(|text| names::day(text.trim())).transpose()?;
    if let Some(end) = end.filter(|end| *end < node.today()) {
        return Err(invalid::value("valid_until", &format_day(end), "invalid.prescription-past"));
    }
    let name = record_name(own::info(&index, caller.member, &product)?.as_ref());
    Ok(json!({
        "resourceType": "MedicationRequest",
        "status": "active",
        "intent": "order",
        "subject": { "reference": format!("Patient/{}", patient_id(&new.patient)?) },
        "authoredOn": format_time(node.clock().now()),
        "recorder": { "display": caller.subject },
        "groupIdentifier": text("number", &new.number)?.map(|number| json!({ "system": PAPER_SYSTEM, "value": number })),
        "requester": text("prescriber", &new.prescriber)?.map(|name| json!({ "display": name })),
        "medicationCodeableConcept": { "coding": [product_coding(&product)], "text": (!name.is_empty()).then_some(name) },
        "dosageInstruction": text("dosage", &line.dosage)?.map(|dosage| json!([{ "text": dosage }])),
        "dispenseRequest": {
            "quantity": { "value": line.quantity.value, "unit": unit, "system": UNIT_SYSTEM, "code": unit },
            "validityPeriod": end.map(|end| json!({ "end": format_day(end) })),
        },
    }))
}

/// Removes the elements without a value, which FHIR forbids.
fn without_nulls(value: Value) -> Value {
    let Value::Object(members) = value else { return value };
    members
        .into_iter()
        .filter(|(_, value)| !value.is_null())
        .map(|(name, value)| (name, without_nulls(value)))
        .collect()
}

const MAX_LINES: usize = 50;
