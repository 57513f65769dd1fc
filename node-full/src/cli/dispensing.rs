//! Commands that dispense to a patient, list a pack's dispensings, and reverse one.

use super::{
    CommandContext,
    fhir_cells::patient_label,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    stock::{BatchArgs, QuantityArgs},
    table::{local_time_ms, table},
};
use clap::Args;
use medproof_basics::{
    code::Code,
    identifiers::{named_products, product_text},
};
use medproof_pharmacy::{domain::prescriptions::types::CheckResult, workflows::dispensing::types::DispenseRequest};
use medproof_server::dispensing::types::{DispensingList, DispensingRecord, UndoDispensingRequest};
use serde_json::{Value, json};
use std::num::NonZeroU16;

/// A dispensing to a patient.
#[derive(Debug, Args)]
pub(crate) struct DispenseArgs {
    /// The patient.
    patient: String,
    #[command(flatten)]
    batch: BatchArgs,
    /// The ward that dispenses packs without serials; without it, the store.
    #[arg(long, value_name = "WARD")]
    location: Option<String>,
    /// Number of units, such as tablets; without it, all that is left in the pack. Without a serial: the number of
    /// packs, by default 1.
    #[arg(long)]
    amount: Option<NonZeroU16>,
    #[command(flatten)]
    quantity: QuantityArgs,
    /// Confirm a quantity that is more than the books have.
    #[arg(long)]
    allow_shortfall: bool,
    /// The ID of the prescription to fill, if several fit.
    #[arg(long, value_name = "ID")]
    prescription: Option<String>,
    /// Dispense although the prescription check objects, for this reason.
    #[arg(long = "override", value_name = "REASON")]
    override_reason: Option<String>,
    /// The number of this dispensing in the hospital's own system.
    #[arg(long, value_name = "NUMBER")]
    reference: Option<String>,
    #[command(flatten)]
    late: super::corrections::LateArgs,
}

impl DispenseArgs {
    fn request(self) -> DispenseRequest {
        let Self {
            patient,
            batch,
            location,
            amount,
            quantity,
            allow_shortfall,
            prescription,
            override_reason,
            reference,
            ..
        } = self;
        let BatchArgs { scan, product, lot } = batch;
        let (code, quantity) = (scan.unwrap_or_default(), quantity.given());
        DispenseRequest {
            code,
            product,
            lot,
            location,
            patient,
            amount,
            quantity,
            allow_shortfall,
            prescription,
            override_reason,
            reference,
        }
    }
}

/// Names the option that answers a refusal, if there is one.
pub(super) fn hint(output: &Printer, refusal: &Value) -> Option<String> {
    let key = match Code::find(refusal.get("type")?.as_str()?)? {
        Code::RequestCountersignerNeeded => "note.countersigner",
        Code::PrescriptionSeveral => "note.prescription-choose",
        _ => refusal.get("prescriptions").map(|_| "note.prescription-override")?,
    };
    Some(output.phrase(key, &[]))
}

/// Dispenses to a patient, and prints the reference of the resulting FHIR record.
pub(super) fn dispense(context: &CommandContext, node: &NodeClient, args: DispenseArgs) -> Result<CommandOutput> {
    let late = args.late.clone();
    let request = &args.request();
    let (output, response) = (&context.output, node.post("/v1/dispensings", &late.query(), request)?);
    let DispensingRecord { amount, record, record_type, ledger, quantity, counted, prescription_check, .. } =
        typed(&response)?;
    let kind = record_type.as_deref().unwrap_or("MedicationDispense");
    if !output.is_json() {
        let (code, patient) = (goods_label(context, request), &request.patient);
        let found = node.get(&format!("/fhir/Patient/{patient}"), &[]);
        let patient = found.map_or_else(|_| patient.clone(), |found| patient_label(&found));
        output.note(&output.phrase(
            "done.patient-dispense",
            &[("count", &quantity.text(output.language())), ("code", &code), ("patient", &patient)],
        ));
        if prescription_check.is_some_and(|check| check.result == CheckResult::Matches) {
            output.note(&output.phrase("note.prescription-matches", &[]));
        }
    }
    let lines = record.iter().map(|record| format!("{kind}/{record}")).collect();
    // A shortfall counts like `amount`, which may be in base units.
    let per_pack = quantity.contents.per_pack.filter(|_| quantity.value == i64::from(amount)).map_or(1, u16::from);
    let shortfall = counted.map(|counted| counted.shortfall.div_ceil(per_pack)).filter(|packs| *packs > 0);
    let warning = shortfall.map(|packs| OutputMessage::new(Code::NodeStockShortfall.as_str()).with("count", packs));
    let message = ledger.map(|_| OutputMessage::new("cli.pending").with("done", 1).with("count", 1)).or(warning);
    Ok(CommandOutput {
        message,
        ..CommandOutput::lines(lines, json!({ "resourceType": kind, "id": record, "dispensing": response }))
    })
}

/// Returns the medicine's name, with the lot and the scan that the request gives.
fn goods_label(context: &CommandContext, request: &DispenseRequest) -> String {
    let product = named_products(request.product.as_ref().unwrap_or(&request.code)).first().map(product_text);
    let name = product.map(|product| DisplayNameResolver::new(context).lot(&product, request.lot.as_deref()));
    format!("{} {}", name.unwrap_or_default(), request.code.replace('\u{1d}', " ")).trim().to_owned()
}

/// Prints a pack's dispensings, one per line.
pub(super) fn list(output: &Printer, node: &NodeClient, scan: &str) -> Result<CommandOutput> {
    let response = node.get("/v1/dispensings", &[("code", scan)])?;
    let DispensingList { left, dispensings, .. } = typed(&response)?;
    let message = OutputMessage::new("cli.dispensings").with("count", dispensings.len()).with("left", left);
    Ok(CommandOutput {
        lines: table(output, "columns.dispensings", dispensings.iter().map(|dispensing| cells(output, dispensing))),
        ..CommandOutput::message(message, response)
    })
}

/// Prints a page of the dispensings from a batch without serials.
pub(super) fn list_counted(output: &Printer, node: &NodeClient, query: &[(&str, &str)]) -> Result<CommandOutput> {
    let response = node.get("/v1/dispensings", query)?;
    let DispensingList { dispensings, next, .. } = typed(&response)?;
    let mut lines =
        table(output, "columns.dispensings", dispensings.iter().map(|dispensing| cells(output, dispensing)));
    lines.extend(next.map(|number| output.phrase("label.older", &[("number", &number)])));
    Ok(CommandOutput::lines(lines, response))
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

fn cells(output: &Printer, dispensing: &DispensingRecord) -> [String; 5] {
    let DispensingRecord { id, time_ms, quantity, returned_quantity, staff, .. } = dispensing;
    [
        id.clone(),
        local_time_ms(*time_ms),
        quantity.text(output.language()).to_owned(),
        returned_quantity.text(output.language()).to_owned(),
        staff.as_deref().unwrap_or("-").to_owned(),
    ]
}
