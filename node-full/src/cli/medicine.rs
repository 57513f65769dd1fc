//! `medproof medicine`: registers and finds medicines.

use super::{
    CommandContext,
    corrections::{self, ChangeMedicineArgs},
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::error::NodeError;
use medproof_core::verdict::codes::RECORDED;
use medproof_ledger::index::NO_ISSUER;
use medproof_pharmacy::domain::medicines::types::links::{CodeLink, GiveUpRequest, LinkedCodes, NewConsent};
use medproof_rules::Rule;
use medproof_server::medicines::types::{
    Medicine as Found, MedicineInfo, MedicineSearchResults, NewMedicine, NewProductAlias, TemperatureLimits,
};
use serde::Deserialize;
use serde_json::Value;

/// Add, find and correct medicines.
#[derive(Debug, Subcommand)]
pub(crate) enum MedicineCommand {
    /// Register a medicine.
    Add(Box<AddMedicineArgs>),
    /// Register another code of a medicine.
    Alias {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// The other code.
        #[arg(long)]
        alias: String,
    },
    /// Treat two codes as one medicine in your own stock.
    Link {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// The other code.
        #[arg(long)]
        other: String,
        /// Declare them different medicines, and remove their link.
        #[arg(long)]
        different: bool,
        /// Confirm that the medicines may replace each other, although their names, strengths or forms differ.
        #[arg(long, conflicts_with = "different")]
        confirm: bool,
    },
    /// Stop being the manufacturer of a medicine that you registered by mistake.
    GiveUp {
        /// The medicine's code.
        #[arg(long)]
        product: String,
    },
    /// Allow a member to take a medicine over, or to give it up (regulator).
    Consent {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// The number of the member that takes it over or gives it up.
        #[arg(long)]
        member: u32,
    },
    /// Correct a medicine's details; the others stay as they are.
    Correct(Box<ChangeMedicineArgs>),
    /// Take over a medicine that a hospital recorded, as its manufacturer.
    TakeOver(Box<ChangeMedicineArgs>),
    /// Show the changes to a medicine and to its lots' expiry dates.
    History {
        /// The medicine's code.
        product: String,
    },
    /// Find medicines by name, initials, code or holder.
    List {
        /// Search terms; all must match.
        words: Vec<String>,
    },
    /// Show one medicine with its lots.
    Show {
        /// Its code: a GTIN-14, or scheme and code as in `2:12345678`.
        product: String,
    },
}

/// The details of a new medicine.
#[derive(Debug, Args)]
pub(crate) struct AddMedicineArgs {
    /// Its code: a GTIN-14, or scheme and code as in `2:12345678`.
    #[arg(long)]
    product: String,
    /// The name in Chinese.
    #[arg(long)]
    name_zh: String,
    /// The name in English.
    #[arg(long)]
    name_en: String,
    /// The marketing authorisation holder.
    #[arg(long)]
    holder: String,
    /// The form, such as `capsule`.
    #[arg(long)]
    form: String,
    /// The strength, such as `500 mg`.
    #[arg(long)]
    strength: String,
    /// The quantity in one pack.
    #[arg(long)]
    pack_size: String,
    /// The approval number.
    #[arg(long, default_value = "")]
    approval_number: String,
    /// The ATC code.
    #[arg(long, default_value = "")]
    atc: String,
    /// All serial numbers are random and cannot be guessed.
    #[arg(long)]
    random_serials: bool,
    /// The lowest storage temperature, in °C.
    #[arg(long, requires = "max_celsius", allow_negative_numbers = true)]
    min_celsius: Option<f32>,
    /// The highest storage temperature, in °C.
    #[arg(long, requires = "min_celsius", allow_negative_numbers = true)]
    max_celsius: Option<f32>,
    /// The total time allowed outside these temperatures, in minutes.
    #[arg(long, default_value_t = 0)]
    cumulative_minutes: u16,
}

impl MedicineCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let (output, labels) = (&context.output, DisplayNameResolver::new(context));
        match self {
            Self::Add(add) => {
                let medicine = add.into_medicine();
                let receipt = node.post("/v1/medicines", &[], &medicine)?;
                output.recorded("done.medicine-add", &[("product", &labels.product(&medicine.product))], receipt)
            }
            Self::Alias { product, alias } => {
                let new = NewProductAlias { alias, product };
                let receipt = node.post("/v1/medicines/alias", &[], &new)?;
                let product = labels.product(&new.product);
                output.recorded("done.medicine-alias", &[("alias", &new.alias), ("product", &product)], receipt)
            }
            Self::Link { product, other, different, confirm } => {
                let view = node.post(
                    "/v1/medicines/link",
                    confirm.then_some(("confirm", "true")).as_slice(),
                    &CodeLink { product, other, is_same: !different },
                )?;
                let codes = typed::<LinkedCodes>(&view)?.codes.join(", ");
                let mut lines = vec![output.phrase("done.medicine-link", &[("codes", &codes)])];
                lines.extend(different.then(|| output.phrase("note.codes-differ", &[])));
                Ok(CommandOutput::lines(lines, view))
            }
            Self::GiveUp { product } => {
                let receipt = node.post("/v1/medicines/give-up", &[], &GiveUpRequest { product: product.clone() })?;
                output.recorded("done.medicine-give-up", &[("product", &labels.product(&product))], receipt)
            }
            Self::Consent { product, member } => {
                let receipt = NodeClient::as_regulator(context)?.post(
                    "/v1/medicines/consent",
                    &[],
                    &NewConsent { product: product.clone(), member },
                )?;
                output.recorded(
                    "done.medicine-consent",
                    &[("product", &labels.product(&product)), ("member", &labels.member(member))],
                    receipt,
                )
            }
            Self::Correct(change) => change.correct(context),
            Self::TakeOver(change) => change.take_over(context),
            Self::History { product } => corrections::history(context, &product),
            Self::List { words } => {
                let found = node.get("/v1/medicines", &[("q", &words.join(" "))])?;
                Ok(CommandOutput::lines(
                    medicine_table(output, &typed::<MedicineSearchResults>(&found)?.medicines),
                    found,
                ))
            }
            Self::Show { product } => show(output, &node, &product),
        }
    }
}

impl AddMedicineArgs {
    fn into_medicine(self) -> NewMedicine {
        let limits = self.min_celsius.zip(self.max_celsius).map(|(min, max)| TemperatureLimits {
            min_decicelsius: decicelsius(min),
            max_decicelsius: decicelsius(max),
            cumulative_minutes: self.cumulative_minutes,
        });
        NewMedicine {
            product: self.product,
            name_zh: self.name_zh,
            name_en: self.name_en,
            holder: self.holder,
            form: self.form,
            strength: self.strength,
            pack_size: self.pack_size,
            approval_number: Some(self.approval_number),
            atc: Some(self.atc),
            random_serials: Some(self.random_serials),
            limits: limits.map(Some),
            issuer: None,
        }
    }
}

/// The original JSON of each result in [`MedicineSearchResults`].
#[derive(Deserialize)]
struct MedicineViews {
    medicines: Vec<Value>,
}

fn show(output: &Printer, node: &NodeClient, product: &str) -> Result<CommandOutput> {
    let code = product.rsplit(':').next().unwrap_or_default();
    let found = node.get("/v1/medicines", &[("q", code)])?;
    let medicines = typed::<MedicineSearchResults>(&found)?.medicines.into_iter();
    let mut medicines = medicines.zip(typed::<MedicineViews>(&found)?.medicines);
    // Keep only products with exactly this product code, because the search also matches names and holders that contain
    // the same digits.
    let is_code = |text: &String| text.rsplit(':').next() == Some(code);
    let is_match = |Found { product, .. }: &Found| is_code(&product.product) || product.aliases.iter().any(is_code);
    let (medicine, view) =
        medicines.find(|(medicine, _)| is_match(medicine)).ok_or_else(|| NodeError::new(Rule::ProductAbsent))?;
    let lots = medicine.lots.iter().map(|lot| [lot.lot.clone(), lot.expiry.clone(), output.state(&lot.state)]);
    let is_recorded = medicine.product.issuer == NO_ISSUER.0;
    let source = is_recorded.then(|| output.title(&OutputMessage::new(RECORDED))).into_iter().chain([String::new()]);
    let lines = [medicine_table(output, [&medicine]), source.collect(), table(output, "columns.lots", lots)].concat();
    Ok(CommandOutput::lines(lines, view))
}

fn medicine_table<'a>(output: &Printer, medicines: impl IntoIterator<Item = &'a Found>) -> Vec<String> {
    table(output, "columns.medicines", medicines.into_iter().map(|medicine| cells(output, medicine)))
}

fn cells(output: &Printer, Found { product, .. }: &Found) -> [String; 6] {
    let info = product.info.as_ref();
    let text = |of: fn(&MedicineInfo) -> &String| info.map(of).cloned().unwrap_or_default();
    [
        product.product.clone(),
        text(|info| &info.name_zh),
        text(|info| &info.name_en),
        text(|info| &info.strength),
        text(|info| &info.holder),
        output.state(&product.state),
    ]
}

/// Converts to the ledger's unit, tenths of a degree.
pub(super) fn decicelsius(celsius: f32) -> i16 {
    (celsius * 10.0).round() as i16
}
