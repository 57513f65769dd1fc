//! Enters prescriptions from paper, and voids or stops them.

use super::{
    orders::Orders,
    types::{NewPrescription, NewPrescriptionLine, PaperPrescription, PrescriptionIds, StopPrescription},
    validity::Validity,
};
use crate::domain::{
    medicines::{
        service::{corrections::canonical, own, record_name},
        types::quantity::BaseUnit,
    },
    settings,
    stock::counted::service::batch::Amount,
    trade::service::orders::checked_text,
};
use medproof_basics::{
    caller::{Caller, StaffRole},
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

/// Like [`enter_paper`], for a prescription that was written today.
pub fn enter(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    new: &NewPrescription,
) -> Result<PrescriptionIds, Problem> {
    enter_paper(node, records, call, &new.clone().into())
}

/// Stores each line as a `MedicationRequest` that names the product itself, so it needs no mapping.
pub fn enter_paper(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    new: &PaperPrescription,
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

/// Stops a line's order. Stopping it again changes nothing.
pub fn stop(
    node: &Node,
    records: &PatientRecordStore,
    (caller, id): (&Caller, &str),
    request: &StopPrescription,
) -> Result<PrescriptionIds, Problem> {
    let context = AccessContext { caller, now: node.clock().now() };
    if !caller.staff.iter().any(|role| matches!(role, StaffRole::Pharmacist | StaffRole::Machine)) {
        let line = id.parse()?;
        let is_line =
            |orders: &Orders<'_>| orders.prohibitions().map(|it| it.request.id).filter(|it| *it == line).collect();
        if !select(node, records, (context, line), is_line)?.is_empty() {
            return Err(Problem::new(Code::AccessStaffRole));
        }
    }
    records.stop_prescription(context, id.parse()?, &checked_text("reason", &request.reason)?)?;
    Ok(PrescriptionIds { ids: vec![id.to_owned()] })
}

/// Voids a line that was typed wrongly, so that it can be entered again. Refuses one that staff have stopped.
pub fn void(
    node: &Node,
    records: &PatientRecordStore,
    (caller, id): (&Caller, &str),
    request: &StopPrescription,
) -> Result<PrescriptionIds, Problem> {
    let context = AccessContext { caller, now: node.clock().now() };
    let line = id.parse()?;
    let typed = |orders: &Orders<'_>| {
        let mut copies = orders.all.iter().filter(|it| it.stopped.is_empty()).flat_map(|it| &it.copies);
        Vec::from_iter(copies.any(|it| it.request.id == line && it.is_typed()).then_some(line))
    };
    if select(node, records, (context, line), typed)?.is_empty() {
        return Err(invalid::parameter("typing_error").because("invalid.prescription-not-typed"));
    }
    records.void_prescription(context, line, &checked_text("reason", &request.reason)?)?;
    Ok(PrescriptionIds { ids: vec![id.to_owned()] })
}

/// Ends every stop by staff that applies to a line. An order that its prescriber has stopped stays so.
pub fn resume(
    node: &Node,
    records: &PatientRecordStore,
    (caller, id): (&Caller, &str),
    request: &StopPrescription,
) -> Result<PrescriptionIds, Problem> {
    let context = AccessContext { caller, now: node.clock().now() };
    let line = id.parse()?;
    let stops = |orders: &Orders<'_>| {
        orders.all.iter().filter(|it| it.has(line)).flat_map(|it| &it.stopped).map(|it| it.id).collect()
    };
    records.resume_prescriptions(
        context,
        &select(node, records, (context, line), stops)?,
        &checked_text("reason", &request.reason)?,
    )?;
    Ok(PrescriptionIds { ids: vec![id.to_owned()] })
}

/// Picks lines of the patient whom `line` belongs to.
fn select(
    node: &Node,
    records: &PatientRecordStore,
    (context, line): (AccessContext<'_>, ResourceId),
    pick: impl FnOnce(&Orders<'_>) -> Vec<ResourceId>,
) -> Result<Vec<ResourceId>, Problem> {
    records.read(context, FhirResourceType::MedicationRequest, line, None)?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let validity = Validity::new(node, &settings::read(&view, context.caller.member)?);
    Ok(records.prescriptions(context, line.patient(), &|_| Ok(true), |requests| {
        let orders = Orders::new(&index, context.caller.member, validity, &requests)?;
        Ok(pick(&orders).into_iter().map(|id| (id, id)).collect())
    })?)
}

/// Parses the ID of a patient in a request.
pub fn patient_id(text: &str) -> Result<ResourceId, Problem> {
    text.parse()
        .map_err(|_| Problem::new(Code::RecordPatient).because("invalid.patient-id").advise("advice.find-patient"))
}

fn to_fhir(
    node: &Node,
    caller: &Caller,
    new: &PaperPrescription,
    line: &NewPrescriptionLine,
) -> Result<Value, Problem> {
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
    let written = new.authored_on.as_deref().map(|text| names::day(text.trim())).transpose()?;
    if let Some(day) = written {
        let days = settings::read(&view, caller.member)?.prescription_days;
        let age = node.local_day(node.clock().now()).0.checked_sub(day.0);
        if age.is_none_or(|age| end.is_none() && age >= days.into()) {
            let cause = if age.is_none() { "invalid.prescription-future" } else { "invalid.prescription-old" };
            return Err(invalid::value("authored_on", &format_day(day), cause).with("max", days));
        }
    }
    let name = record_name(own::info(&index, caller.member, &product)?.as_ref());
    Ok(json!({
        "resourceType": "MedicationRequest",
        "status": "active",
        "intent": "order",
        "subject": { "reference": format!("Patient/{}", patient_id(&new.patient)?) },
        "authoredOn": written.map_or_else(|| format_time(node.clock().now()), format_day),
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
