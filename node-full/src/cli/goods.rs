//! `medproof lot` and `medproof unit`: release lots, and pack or unpack cases and pallets.

use super::{
    CommandContext,
    corrections::CorrectLotArgs,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result, with_scans},
    serials::{CodeInputArgs, prefix_ssccs},
};
use clap::Subcommand;
use medproof_server::{
    labels::types::{GenerateSsccs, GeneratedSsccs},
    packs::types::goods::{NewLot, UnitContents},
};

/// Release and correct lots.
#[derive(Debug, Subcommand)]
pub(crate) enum LotCommand {
    /// Release a lot of a medicine.
    Add {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// The lot's number.
        #[arg(long)]
        lot: String,
        /// The expiry date, `YYYY-MM-DD`.
        #[arg(long)]
        expiry: String,
    },
    /// Correct a lot's expiry date. After its packs have moved, only the regulator can extend it.
    Correct(CorrectLotArgs),
}

/// Pack into cases and pallets, and unpack.
#[derive(Debug, Subcommand)]
pub(crate) enum UnitCommand {
    /// Generate unused SSCCs for cases and pallets.
    Sscc {
        /// The GS1 company prefix.
        #[arg(long)]
        prefix: String,
        /// The first digit of the SSCCs.
        #[arg(long, default_value = "0")]
        extension: u8,
        /// The number of SSCCs.
        #[arg(long, default_value = "1")]
        count: usize,
    },
    /// Put packs and units into a unit, creating it if needed.
    Pack {
        /// The unit's SSCC.
        #[arg(long)]
        sscc: String,
        #[command(flatten)]
        scans: CodeInputArgs,
    },
    /// Take packs and units out of a unit; everything if none is named.
    Unpack {
        /// The unit's SSCC.
        #[arg(long)]
        sscc: String,
        #[command(flatten)]
        scans: CodeInputArgs,
    },
}

impl LotCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let new = match self {
            Self::Add { product, lot, expiry } => NewLot { product, lot, expiry },
            Self::Correct(correction) => return correction.perform(context),
        };
        let receipt = NodeClient::new(context)?.post("/v1/lots", &[], &new)?;
        let lot = DisplayNameResolver::new(context).lot(&new.product, Some(&new.lot));
        context.output.recorded("done.lot-add", &[("lot", &lot), ("expiry", &new.expiry)], receipt)
    }
}

impl UnitCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (path, done, sscc, items) = match self {
            Self::Sscc { prefix, extension, count } => {
                let request = GenerateSsccs { company_prefix: prefix, extension, count };
                let view = NodeClient::new(context)?.post("/v1/ssccs", &[], &request)?;
                return Ok(CommandOutput::lines(typed::<GeneratedSsccs>(&view)?.ssccs, view));
            }
            Self::Pack { sscc, scans } => ("/v1/units/pack", "done.unit-pack", sscc, scans.required()?),
            Self::Unpack { sscc, scans } => ("/v1/units/unpack", "done.unit-unpack", sscc, scans.read()?),
        };
        let (done, count) = (if items.is_empty() { "done.unit-empty" } else { done }, items.len());
        let contents = UnitContents { sscc: sscc.clone(), items: prefix_ssccs(items) };
        let receipt = with_scans(NodeClient::new(context)?.post(path, &[], &contents), &contents.items)?;
        context.output.recorded(done, &[("sscc", &sscc), ("count", &count)], receipt)
    }
}
