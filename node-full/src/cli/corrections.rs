//! `medproof medicine correct`, `take-over` and `history`, `medproof lot correct` and `correct-batch`.

use super::{
    CommandContext,
    choices::LOT_HOLD_REASON,
    labels::DisplayNameResolver,
    medicine_details::MedicineDetailArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    table::table,
};
use clap::Args;
use medproof_basics::{clock, code::Code, error::NodeError};
use medproof_core::header::UnixMillis;
use medproof_pharmacy::workflows::dispensing::types::BatchCorrectionRequest;
use medproof_rules::Rule;
use medproof_server::medicines::types::{
    MedicineInfo, MedicineSearchResults, NewMedicine,
    corrections::{ExpiryCorrection, MedicineChange, MedicineHistory},
};

/// A medicine and the details that change.
#[derive(Debug, Args)]
pub(crate) struct ChangeMedicineArgs {
    /// The medicine's code.
    product: String,
    #[command(flatten)]
    details: MedicineDetailArgs,
    /// The role to act in, such as `hospital`; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
}

/// A batch and its correct expiry date.
#[derive(Debug, Args)]
pub(crate) struct CorrectLotArgs {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    /// The lot's number.
    #[arg(long)]
    lot: String,
    /// The expiry date, `YYYY-MM-DD`.
    #[arg(long)]
    expiry: String,
    /// The reason for the correction.
    #[arg(long, value_parser = LOT_HOLD_REASON, default_value = "mistake")]
    reason: u8,
    /// The role to act in, such as `hospital`; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
}

/// A recorded pack and the batch that is printed on it.
#[derive(Debug, Args)]
pub(crate) struct CorrectBatchArgs {
    /// The code, as a scanner reads it or as printed on the pack.
    scan: String,
    /// The lot's number.
    #[arg(long)]
    lot: String,
    /// The expiry date, `YYYY-MM-DD`.
    #[arg(long)]
    expiry: Option<String>,
}

impl ChangeMedicineArgs {
    /// Corrects the details that were given.
    pub(crate) fn correct(self, context: &CommandContext) -> Result<CommandOutput> {
        if self.details == MedicineDetailArgs::default() {
            return Err(NodeError::new(Code::CliNoDetails).into());
        }
        self.send(context, "/v1/medicines/change", "done.medicine-correct")
    }

    /// Takes the medicine over with the recorded details, or with those that were given.
    pub(crate) fn take_over(self, context: &CommandContext) -> Result<CommandOutput> {
        context.output.note(&context.output.phrase("note.take-over", &[]));
        self.send(context, "/v1/medicines/take-over", "done.medicine-take-over")
    }

    fn send(self, context: &CommandContext, path: &str, done: &str) -> Result<CommandOutput> {
        let node = NodeClient::in_role(context, self.role.as_deref())?;
        let found: MedicineSearchResults = typed(&node.get("/v1/medicines", &[("codes", &self.product)])?)?;
        let current = found.medicines.into_iter().next().ok_or_else(|| NodeError::new(Rule::ProductAbsent))?.product;
        let info = MedicineInfo::from(&self.details.given().unwrap_or_default().over(current.info.map(Into::into)));
        let medicine = NewMedicine {
            product: current.product,
            name_zh: info.name_zh,
            name_en: info.name_en,
            holder: info.holder,
            form: info.form,
            strength: info.strength,
            pack_size: info.pack_size,
            approval_number: Some(info.approval_number),
            atc: Some(info.atc),
            limits: Some(info.limits),
            ..NewMedicine::default()
        };
        let receipt = node.post(path, self.role.as_deref().map(|role| ("as", role)).as_slice(), &medicine)?;
        let label = DisplayNameResolver::new(context).product(&medicine.product);
        context.output.recorded(done, &[("product", &label)], receipt)
    }
}

impl CorrectLotArgs {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let Self { product, lot, expiry, reason, role } = self;
        let correction = ExpiryCorrection { product, lot, expiry, reason: Some(reason) };
        let node = NodeClient::in_role(context, role.as_deref())?;
        let receipt =
            node.post("/v1/lots/correct", role.as_deref().map(|role| ("as", role)).as_slice(), &correction)?;
        let lot = DisplayNameResolver::new(context).lot(&correction.product, Some(&correction.lot));
        context.output.recorded("done.lot-correct", &[("lot", &lot), ("expiry", &correction.expiry)], receipt)
    }
}

/// The right batch of a dispensing without a serial.
#[derive(Debug, Args)]
pub(crate) struct CorrectDispensingArgs {
    /// The dispensing's ID, as listed by `stock dispensings`.
    dispensing: String,
    /// The batch that the patient really got.
    #[arg(long)]
    lot: String,
    /// The reason for the correction.
    #[arg(long)]
    reason: String,
}

impl CorrectDispensingArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let request = serde_json::json!({ "dispensing": self.dispensing, "lot": self.lot, "reason": self.reason });
        let view = node.post("/v1/dispensings/correct", &[], &request)?;
        Ok(CommandOutput::lines(vec![context.output.phrase("done.correct-dispensing", &[("lot", &self.lot)])], view))
    }
}

impl CorrectBatchArgs {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let request = BatchCorrectionRequest { code: self.scan, lot: self.lot, expiry: self.expiry };
        let receipt = NodeClient::new(context)?.post("/v1/packs/correct-batch", &[], &request)?;
        context.output.recorded("done.correct-batch", &[("lot", &request.lot)], receipt)
    }
}

/// Shows the changes to a medicine and its batches.
pub(crate) fn history(context: &CommandContext, product: &str) -> Result<CommandOutput> {
    let view = NodeClient::new(context)?.get("/v1/medicines/history", &[("product", product)])?;
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let row = |change: MedicineChange| {
        let day = clock::format_day(clock::day_in(&jiff::tz::TimeZone::system(), UnixMillis(change.recorded.time_ms)));
        [day, labels.member(change.member), output.phrase(&format!("change.{}", change.kind), &[]), values(change)]
    };
    let rows = typed::<MedicineHistory>(&view)?.changes.into_iter().map(row);
    Ok(CommandOutput::lines(table(output, "columns.medicine-history", rows), view))
}

/// Formats the values that hold after a change.
fn values(change: MedicineChange) -> String {
    let Some(info) = change.info else {
        let [lot, from, to] = [change.lot, change.previous_expiry, change.expiry].map(Option::unwrap_or_default);
        return format!("{lot}: {from} → {to}");
    };
    let celsius = |tenths: i16| f32::from(tenths) / 10.0;
    let limits = info.limits.map(|of| format!("{}–{} °C", celsius(of.min_decicelsius), celsius(of.max_decicelsius)));
    let texts = [info.name_zh, info.name_en, info.form, info.strength, info.pack_size, info.holder];
    let texts = texts.into_iter().chain([info.approval_number, info.atc]).chain(limits);
    texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" · ")
}

/// The real time of something that is entered from paper.
#[derive(Clone, Debug, Args)]
pub(crate) struct LateArgs {
    /// Make it a late entry of this time, `YYYY-MM-DD HH:MM`.
    #[arg(long, value_name = "TIME", requires = "late_reason")]
    happened_at: Option<String>,
    /// The reason for the late entry.
    #[arg(long, value_name = "REASON", requires = "happened_at")]
    late_reason: Option<String>,
}

impl LateArgs {
    pub(super) fn query(&self) -> Vec<(&str, &str)> {
        let values = [("happened_at", &self.happened_at), ("late_reason", &self.late_reason)];
        values.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?))).collect()
    }
}

/// A counted batch with a wrong pack size.
#[derive(Debug, Args, serde::Serialize)]
pub(crate) struct ConvertArgs {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    /// The batch number.
    #[arg(long)]
    lot: String,
    /// The reason for the correction.
    #[arg(long)]
    reason: String,
}

impl ConvertArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let view = node.post("/v1/stock/convert", &[], &self)?;
        Ok(CommandOutput::lines(vec![context.output.phrase("done.convert", &[("lot", &self.lot)])], view))
    }
}

/// A mistaken write-off or return.
#[derive(Debug, Args, serde::Serialize)]
pub(crate) struct ReverseEntryArgs {
    /// The entry's number, as `stock journal` shows it.
    entry: u64,
    /// The packs that really left or came back, if only the quantity was wrong.
    #[arg(long)]
    quantity: Option<u64>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER")]
    loose_units: Option<u32>,
    /// The reason for the correction.
    #[arg(long)]
    reason: String,
}

impl ReverseEntryArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let mut booked = super::stock::book(context, node, "/v1/stock/reverse", &[], &self)?;
        booked.lines.push(context.output.phrase("done.entry-reversal", &[("number", &self.entry)]));
        Ok(booked)
    }
}
