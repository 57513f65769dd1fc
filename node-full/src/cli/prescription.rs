//! `medproof prescription`: enters, lists and stops prescriptions, and maps their codes.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    stock::QuantityArgs,
    table::table,
};
use clap::{ArgGroup, Args, Subcommand};
use medproof_basics::messages::Language;
use medproof_pharmacy::domain::{
    medicines::types::quantity::BaseUnit,
    prescriptions::types::{
        CodeMapping, CodeMappings, LineState, MappedProduct, NewPrescription, NewPrescriptionLine, PaperPrescription,
        PrescriptionIds, PrescriptionLine, PrescriptionList, StopPrescription,
    },
};
use medproof_server::http::path_segment;

/// Enter, list and stop prescriptions, and map their codes to medicines.
#[derive(Debug, Subcommand)]
pub(crate) enum PrescriptionCommand {
    /// Enter one line of a prescription from paper.
    Add(AddArgs),
    /// List a patient's open prescriptions with what is left of each.
    List {
        /// The patient.
        patient: String,
        /// Also list those that are filled, stopped or expired.
        #[arg(long)]
        all: bool,
    },
    /// Stop one line of a prescription.
    Stop(StopArgs),
    /// Void a mistyped line from paper, so that it can be entered again.
    Void(StopArgs),
    /// End the pharmacy's stop of a prescription.
    Resume(StopArgs),
    /// Name the medicines that fill prescriptions with a code.
    Map {
        /// The code in the prescriptions: `CODE` or `SYSTEM|CODE`.
        code: String,
        /// The medicines' codes. With a unit, write `CODE=QUANTITY`, where the quantity is that of one pack.
        #[arg(required_unless_present = "remove")]
        products: Vec<String>,
        /// The prescriptions' unit, such as mL, if it is neither the pack nor the medicine's base unit.
        #[arg(long)]
        unit: Option<String>,
        /// Remove the mapping.
        #[arg(long, conflicts_with_all = ["products", "unit"])]
        remove: bool,
        /// Confirm that the medicines may replace each other, although their names, strengths or forms differ.
        #[arg(long, conflicts_with = "remove")]
        confirm: bool,
    },
    /// List the mapped codes.
    Codes,
}

/// One line of a prescription on paper.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("prescribed").required(true).args(["packs", "units"])))]
pub(crate) struct AddArgs {
    /// The patient.
    patient: String,
    /// The medicine's code, or the code on one of its packs.
    product: String,
    #[command(flatten)]
    quantity: QuantityArgs,
    /// The dosage instructions, for the label.
    #[arg(long, value_name = "TEXT")]
    dosage: Option<String>,
    /// The number on the prescription.
    #[arg(long)]
    number: Option<String>,
    /// The prescriber's name.
    #[arg(long, value_name = "NAME")]
    prescriber: Option<String>,
    /// The day on which it was written, YYYY-MM-DD; defaults to today.
    #[arg(long, value_name = "DAY")]
    written: Option<String>,
    /// The last day on which it may be filled, YYYY-MM-DD.
    #[arg(long, value_name = "DAY")]
    valid_until: Option<String>,
}

/// A line to stop, void or resume.
#[derive(Debug, Args)]
pub(crate) struct StopArgs {
    /// The line's ID, as listed by `prescription list`.
    id: String,
    /// The reason, for the patient's record.
    #[arg(long)]
    reason: String,
}

impl StopArgs {
    fn send(self, node: &NodeClient, action: &str, query: &[(&str, &str)], done: String) -> Result<CommandOutput> {
        let id = path_segment(self.id.trim_start_matches("MedicationRequest/"));
        let view =
            node.post(&format!("/v1/prescriptions/{id}/{action}"), query, &StopPrescription { reason: self.reason })?;
        Ok(CommandOutput::lines(vec![done], view))
    }
}

impl PrescriptionCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (node, output) = (NodeClient::new(context)?, &context.output);
        match self {
            Self::Add(AddArgs { patient, product, quantity, dosage, number, prescriber, written, valid_until }) => {
                let line = quantity.given().map(|quantity| NewPrescriptionLine { product, quantity, dosage });
                let mut new = PaperPrescription::from(NewPrescription {
                    patient,
                    number,
                    prescriber,
                    valid_until,
                    lines: Vec::from_iter(line),
                });
                new.authored_on = written;
                let view = node.post("/v1/prescriptions", &[], &new)?;
                output.note(&output.phrase("done.prescription-add", &[]));
                Ok(CommandOutput::lines(typed::<PrescriptionIds>(&view)?.ids, view))
            }
            Self::List { patient, all } => {
                let view = node.get("/v1/prescriptions", &[("patient", &patient), ("all", &all.to_string())])?;
                let rows = typed::<PrescriptionList>(&view)?.lines.into_iter().map(|line| cells(context, line));
                Ok(CommandOutput::lines(table(output, "columns.prescriptions", rows), view))
            }
            Self::Stop(args) => args.send(&node, "stop", &[], output.phrase("done.prescription-stop", &[])),
            Self::Void(args) => {
                args.send(&node, "stop", &[("typing_error", "true")], output.phrase("done.prescription-void", &[]))
            }
            Self::Resume(args) => args.send(&node, "resume", &[], output.phrase("done.prescription-resume", &[])),
            Self::Map { code, products, unit, remove: _, confirm } => {
                let (system, code) = code.split_once('|').unwrap_or(("", &code));
                let products = products.iter().map(|text| mapped_product(output, text)).collect::<Result<_>>()?;
                node.post(
                    CODES,
                    confirm.then_some(("confirm", "true")).as_slice(),
                    &CodeMapping { system: system.into(), code: code.into(), unit, products },
                )?;
                codes(context, &node)
            }
            Self::Codes => codes(context, &node),
        }
    }
}

fn cells(context: &CommandContext, line: PrescriptionLine) -> [String; 8] {
    let output = &context.output;
    let quantity = |value: Option<f64>| {
        let unit = line.unit.as_deref().unwrap_or_default();
        let own = BaseUnit::from_word(unit).filter(|own| own.name(1, Language::English) == unit);
        let text = |value: f64| {
            format!(
                "{value} {}",
                match own {
                    Some(BaseUnit::Pack) if output.language() == Language::Chinese => "盒",
                    Some(own) => own.name(value as u64, output.language()),
                    None => unit,
                }
            )
        };
        value.map_or_else(|| "-".to_owned(), text)
    };
    let labels = DisplayNameResolver::new(context);
    let medicine = if line.products.is_empty() {
        let codes: Vec<_> = line.codes.iter().map(|code| full_code(&code.system, &code.code)).collect();
        output.phrase(
            "label.unmapped",
            &[("name", &line.name.as_deref().unwrap_or_default()), ("code", &output.list(&codes))],
        )
    } else {
        output.list(&line.products.iter().map(|product| labels.product(product)).collect::<Vec<_>>())
    };
    let [prescribed, mut remaining, available] = [line.quantity, line.remaining, line.available].map(quantity);
    if available != remaining {
        remaining = output.phrase("label.prescription-fill", &[("value", &remaining), ("found", &available)]);
    }
    let state = if line.is_prohibition {
        output.phrase("prescription-state.forbidden", &[])
    } else if line.is_typed && line.state == LineState::NotOrdered {
        output.phrase("prescription-state.void", &[])
    } else {
        output.word("prescription-state", line.state)
    };
    let is_chinese = output.language() == Language::Chinese;
    let remarks = line.remarks.into_iter().map(|it| if is_chinese { it.text_zh } else { it.text_en });
    let dosage = if is_chinese { line.dosage_zh } else { line.dosage };
    [
        line.id,
        line.number.unwrap_or_default(),
        medicine,
        prescribed,
        remaining,
        state,
        line.valid_until,
        dosage.into_iter().chain(remarks).collect::<Vec<_>>().join(" · "),
    ]
}

fn mapped_product(output: &Printer, text: &str) -> Result<MappedProduct> {
    let Some((product, quantity)) = text.rsplit_once('=') else {
        return Ok(MappedProduct { product: text.to_owned(), per_pack: None });
    };
    let per_pack = quantity.trim().parse().ok().filter(|quantity: &f64| quantity.is_finite());
    let per_pack = per_pack.ok_or_else(|| output.invalid_argument("invalid.prescription-per-pack", &[]))?;
    Ok(MappedProduct { product: product.to_owned(), per_pack: Some(per_pack) })
}

fn codes(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let (view, labels) = (node.get(CODES, &[])?, DisplayNameResolver::new(context));
    let mut rows = Vec::new();
    for CodeMapping { system, code, unit, products } in typed::<CodeMappings>(&view)?.mappings {
        rows.extend(products.into_iter().map(|MappedProduct { product, per_pack }| {
            let contents = per_pack.zip(unit.as_ref()).map(|(quantity, unit)| format!("{quantity} {unit}"));
            [full_code(&system, &code), labels.product(&product), contents.unwrap_or_default()]
        }));
    }
    Ok(CommandOutput::lines(table(&context.output, "columns.prescription-codes", rows), view))
}

fn full_code(system: &str, code: &str) -> String {
    if system.is_empty() { code.to_owned() } else { format!("{system}|{code}") }
}

const CODES: &str = "/v1/prescription-codes";
