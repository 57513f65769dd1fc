//! `medproof stock register` and `discard`: the register of a controlled medicine.

use super::{
    CommandContext,
    fhir_cells::patient_label,
    list_args::PeriodArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    stock_tables::Locations,
    table::table,
};
use clap::Args;
use medproof_pharmacy::{
    domain::medicines::types::quantity::Quantity,
    queries::stock::types::{CardEntry, Register, RegisterEntry},
};
use serde_json::json;

/// A period of one medicine's register.
#[derive(Debug, Args)]
pub(crate) struct RegisterArgs {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    #[command(flatten)]
    period: PeriodArgs,
    /// Also show patients and prescriptions. This is logged.
    #[arg(long)]
    patients: bool,
}

/// The unused rest of a dispensing.
#[derive(Debug, Args)]
pub(crate) struct DiscardArgs {
    /// The dispensing's ID, as listed by `stock dispensings` or `pack dispensings`.
    dispensing: String,
    /// The discarded amount with its unit, such as "5 mg".
    amount: String,
    /// The pack's code, if it has a serial.
    #[arg(long)]
    scan: Option<String>,
}

impl RegisterArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let output = &context.output;
        let locations = Locations::read(context, node)?;
        let path = if self.patients { "/v1/stock/register/patients" } else { "/v1/stock/register" };
        let view = node.get(path, &[self.period.query(), vec![("product", &self.product)]].concat())?;
        let Register { opening, entries, .. } = typed(&view)?;
        let text = |quantity: Option<Quantity>| {
            quantity.map_or_else(|| "-".into(), |it| it.text(output.language()).to_owned())
        };
        let row = |RegisterEntry { movement, local_time, expiry, manufacturer, discarded, recipients, .. }| {
            let [kind, staff, document] = origin_cells(context, &movement);
            let rests = discarded.into_iter().map(|rest| {
                let staff = signatures(Some(&rest.staff), rest.countersigner.as_ref());
                output.phrase(
                    if rest.is_replaced { "entry.discarded-before" } else { "entry.discarded" },
                    &[("value", &rest.amount), ("name", &staff)],
                )
            });
            let people = recipients
                .into_iter()
                .flat_map(|it| [Some(patient_label(&it.patient)), it.prescription, it.prescriber]);
            let details: Vec<_> = people.flatten().chain(rests).chain([document]).filter(|it| !it.is_empty()).collect();
            let [change, here, total] =
                [Some(movement.change), Some(movement.line_balance), movement.balance].map(text);
            let batch = format!("{} {} {manufacturer}", movement.lot, expiry.unwrap_or_default());
            [local_time, kind, batch, locations.of(movement.ward), change, here, total, staff, details.join(" · ")]
        };
        let mut lines = vec![output.phrase("entry.opening", &[("value", &text(opening))])];
        lines.extend(table(output, "stock-report.register", entries.into_iter().map(row)));
        Ok(CommandOutput::lines(lines, view))
    }
}

impl DiscardArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let request =
            json!({ "dispensing": self.dispensing, "amount": self.amount, "code": self.scan.unwrap_or_default() });
        let view = node.post("/v1/dispensings/discard", &[], &request)?;
        Ok(CommandOutput::lines(vec![context.output.phrase("done.stock-discard", &[])], view))
    }
}

/// Returns a movement's kind, staff and document.
pub(super) fn origin_cells(context: &CommandContext, entry: &CardEntry) -> [String; 3] {
    let output = &context.output;
    let document = entry.document.clone().unwrap_or_default();
    [
        entry
            .reversal
            .map_or_else(|| output.word("flow", entry.kind.replace('_', "-")), |kind| output.word("flow", kind)),
        signatures(entry.staff.as_ref(), entry.countersigner.as_ref()),
        if ["shortfall", "count-explained"].contains(&document.as_str()) {
            output.phrase(&format!("entry.{document}"), &[])
        } else {
            document
        },
    ]
}

fn signatures(staff: Option<&String>, countersigner: Option<&String>) -> String {
    staff.into_iter().chain(countersigner).cloned().collect::<Vec<_>>().join(" + ")
}
