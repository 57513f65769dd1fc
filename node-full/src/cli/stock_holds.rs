//! `medproof stock hold`, `release` and `patient-return`.

use super::{
    CommandContext,
    corrections::LateArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result, item_text},
    stock::QuantityArgs,
};
use clap::{Args, Subcommand, ValueEnum};
use medproof_pharmacy::{
    domain::stock::inventory::types::quarantine::{HoldLine, HoldReason, HoldRelease, HoldsPlaced, NewHolds},
    workflows::dispensing::types::{DispensingRecord, PatientReturn},
};
use medproof_server::http::path_segment;

/// Holds on any kind of stock.
#[derive(Debug, Subcommand)]
pub(crate) enum HoldCommand {
    /// Put a pack, a quantity, a batch or a medicine on hold.
    Hold(HoldArgs),
    /// End a hold on a quantity, a batch or a medicine.
    Release {
        /// The hold's ID, as listed by `stock quarantine`.
        id: String,
        /// The reason, which stays on record.
        #[arg(long)]
        reason: String,
    },
    /// Book medicine that a patient brings back, and put it on hold.
    PatientReturn {
        /// The dispensing's ID, as listed by `stock dispensings` or `pack dispensings`.
        dispensing: String,
        /// The pack's code, if it has a serial.
        scan: Option<String>,
        #[command(flatten)]
        quantity: QuantityArgs,
        /// The ward that gets the goods; without it, counted stock goes where it came from, and other stock to the store.
        #[arg(long, value_name = "WARD")]
        location: Option<String>,
        #[command(flatten)]
        late: LateArgs,
    },
}

/// The stock to hold.
#[derive(Debug, Args)]
pub(crate) struct HoldArgs {
    /// The code, as a scanner reads it or as printed on the pack.
    #[arg(required_unless_present = "product")]
    scan: Option<String>,
    /// The medicine's code, instead of a scan without a serial.
    #[arg(long, conflicts_with = "scan")]
    product: Option<String>,
    /// The batch number, if no scan gives it.
    #[arg(long)]
    lot: Option<String>,
    /// Only the counted stock at this ward, or in the store.
    #[arg(long, value_name = "WARD")]
    location: Option<String>,
    /// The number of packs, such as bags or bottles.
    #[arg(long)]
    quantity: Option<u64>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER")]
    loose_units: Option<u32>,
    /// The reason for the hold.
    #[arg(long, value_enum)]
    reason: Reason,
    /// A note. Do not name a patient.
    #[arg(long)]
    note: Option<String>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Reason {
    Quality,
    SuspectedFalsification,
    Damaged,
    Documents,
    Temperature,
    Inspection,
    RecallExpected,
    Recall,
}

impl HoldCommand {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let output = &context.output;
        match self {
            Self::Hold(args) => {
                let view = node.post("/v1/stock/holds", &[], &args.request())?;
                let placed: HoldsPlaced = typed(&view)?;
                let done = if placed.is_pending { "done.stock-hold-pending" } else { "done.stock-hold" };
                let refusals: Vec<_> = placed.problems.iter().flatten().map(item_text).collect();
                let exit = u8::from(!refusals.is_empty());
                let lines = if refusals.is_empty() { vec![output.phrase(done, &[])] } else { refusals };
                Ok(CommandOutput { exit, ..CommandOutput::lines(lines, view) })
            }
            Self::Release { id, reason } => {
                let view =
                    node.post(&format!("/v1/stock/holds/{}/release", path_segment(&id)), &[], &HoldRelease { reason })?;
                Ok(CommandOutput::lines(vec![output.phrase("done.stock-release", &[("id", &id)])], view))
            }
            Self::PatientReturn { dispensing, scan, quantity, location, late } => {
                let request =
                    PatientReturn { dispensing, code: scan.unwrap_or_default(), quantity: quantity.given(), location };
                let view = node.post("/v1/dispensings/return", &late.query(), &request)?;
                let DispensingRecord { quantity, returned_quantity, .. } = typed(&view)?;
                let [given, returned] =
                    [&quantity, &returned_quantity].map(|quantity| quantity.text(output.language()));
                Ok(CommandOutput::lines(
                    vec![output.phrase("done.patient-return", &[("done", &returned), ("count", &given)])],
                    view,
                ))
            }
        }
    }
}

impl HoldArgs {
    fn request(self) -> NewHolds {
        let Self { scan: code, product, lot, location, quantity, loose_units, reason, note } = self;
        let code = super::serials::prefix_ssccs(Vec::from_iter(code)).pop();
        let reason = match reason {
            Reason::Quality => HoldReason::Quality,
            Reason::SuspectedFalsification => HoldReason::SuspectedFalsification,
            Reason::Damaged => HoldReason::Damaged,
            Reason::Documents => HoldReason::Documents,
            Reason::Temperature => HoldReason::Temperature,
            Reason::Inspection => HoldReason::Inspection,
            Reason::RecallExpected => HoldReason::RecallExpected,
            Reason::Recall => HoldReason::Recall,
        };
        NewHolds { lines: vec![HoldLine { code, product, lot, location, quantity, loose_units }], reason, note }
    }
}
