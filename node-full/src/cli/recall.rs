//! `medproof recall`: recalls and other restrictions on lots and products, and their impact.

use super::{
    Context,
    choices::{DEPTH, LOT_HOLD_REASON, SEVERITY},
    confirm::Confirmation,
    labels::Labels,
    node_client::{NodeClient, typed},
    output::{Answer, Result, Told},
    table::table,
};
use clap::{Args, Subcommand, ValueEnum};
use medproof_node::api::{
    medicine::Names,
    member::{Me, Role},
    recall::{Impact, Measure, Measures, NewMeasure, TakenMeasure},
    stock::StockRow,
};
use serde_json::{Value, json};

/// Recall, withdraw or hold a lot or a product, and see who is affected.
#[derive(Debug, Subcommand)]
pub(crate) enum Recall {
    /// List the recalls, withdrawals and holds in force.
    List,
    /// Show who has how many packs of a product or lot.
    Impact(Of),
    /// Order a recall, withdrawal or hold, and see who is affected.
    Add {
        /// The action to take.
        #[arg(long, value_enum, default_value_t = Measure::Recall)]
        measure: Measure,
        #[command(flatten)]
        of: Of,
        /// The severity: 1 highest, 3 lowest, 0 unspecified.
        #[arg(long, default_value_t = 0, value_parser = SEVERITY)]
        severity: u8,
        /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients.
        #[arg(long, default_value_t = 3, value_parser = DEPTH)]
        depth: u8,
        /// The reason, not for recall and withdraw: 1 quality, 2 inspection, 3 suspected falsification, 4 documents,
        /// 5 cleared, 6 entered by mistake.
        #[arg(long, default_value_t = 0, value_parser = LOT_HOLD_REASON)]
        reason: u8,
        /// The cause of the recall, shown to anyone who scans an affected pack.
        #[arg(long, value_enum)]
        cause: Option<Cause>,
        /// The role to act in, such as `hospital`; defaults to the first permitted role.
        #[arg(long = "as", value_name = "ROLE")]
        role: Option<String>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

/// The product or lot to act on.
#[derive(Debug, Args)]
pub(crate) struct Of {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    /// The lot; without it, the whole product.
    #[arg(long)]
    lot: Option<String>,
}

/// The cause of a recall, as numbered in `docs/EVENTS.md`.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Cause {
    /// Another quality defect.
    Quality = 1,
    /// Contaminated, or not sterile.
    Contaminated,
    /// Too much, too little, or another substance.
    WrongContents,
    /// A wrong or missing label or leaflet.
    WrongLabel,
    /// A damaged or leaking pack.
    DamagedPack,
    /// Stored or transported incorrectly.
    WrongStorage,
    /// Falsified.
    Falsified,
    /// Side effects.
    SideEffects,
}

impl Recall {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let node = NodeClient::new(context)?;
        let is_named = matches!(&self, Self::Add { role: Some(role), .. } if role == "regulator");
        let is_authority = is_named || typed::<Me>(&node.get("/v1/me", &[])?)?.member_roles == [Role::Regulator];
        let node = if is_authority { NodeClient::of_the_authority(context)? } else { node };
        match self {
            Self::List => list(context, node.get("/v1/recalls", &[])?),
            Self::Impact(of) => impact(context, of.impact(&node)?),
            Self::Add { measure, of, severity, depth, reason, cause, role, confirmation } => {
                let output = &context.output;
                SEVERITY.warn_if_unknown(output, "--severity", Some(severity));
                DEPTH.warn_if_unknown(output, "--depth", Some(depth));
                LOT_HOLD_REASON.warn_if_unknown(output, "--reason", Some(reason));
                let target = Labels::new(context).lot(&of.product, of.lot.as_deref());
                let (done, question) = phrases(measure);
                if let Some(question) = question {
                    confirmation.require_for(output, question, || target.clone())?;
                }
                let (product, lot, cause) = (of.product.clone(), of.lot.clone(), cause.map_or(0, |cause| cause as u8));
                let asks = NewMeasure { measure, product, lot, severity, depth, reason, cause };
                // Regulator-only actions need a regulator token.
                let sender = if is_the_authoritys(measure) { &NodeClient::of_the_authority(context)? } else { &node };
                let receipt = sender.post("/v1/recalls", role.as_deref().map(|role| ("as", role)).as_slice(), &asks)?;
                let taken: TakenMeasure = typed(&receipt)?;
                let mut lines = output.recorded(done, &[("target", &target)], receipt.clone()).lines;
                let reached = of.impact(&node)?;
                if taken.cause_recorded == Some(false) {
                    lines.push(output.title(&Told::new("cli.cause-missing")));
                }
                lines.push(String::new());
                lines.extend(impact(context, reached.clone())?.lines);
                Ok(Answer::lines(lines, json!({ "receipt": receipt, "impact": reached })))
            }
        }
    }
}

impl Of {
    fn impact(&self, node: &NodeClient) -> Result<Value> {
        let lot = self.lot.iter().map(|lot| ("lot", lot.as_str()));
        let query: Vec<(&str, &str)> = std::iter::once(("product", self.product.as_str())).chain(lot).collect();
        node.get("/v1/recalls/impact", &query)
    }
}

/// Returns the phrase that reports a measure, and the question for one that is hard to reverse.
const fn phrases(measure: Measure) -> (&'static str, Option<&'static str>) {
    match measure {
        Measure::Recall => ("done.recall", Some("ask.recall")),
        Measure::Withdraw => ("done.withdraw", Some("ask.withdraw")),
        Measure::Lift => ("done.lift", Some("ask.lift")),
        Measure::Quarantine => ("done.quarantine", None),
        Measure::ReleaseQuarantine => ("done.release", None),
        Measure::Lock => ("done.lock", None),
        Measure::Unlock => ("done.unlock", None),
    }
}

const fn is_the_authoritys(measure: Measure) -> bool {
    matches!(measure, Measure::Lock | Measure::Unlock | Measure::Lift)
}

fn list(context: &Context, found: Value) -> Result<Answer> {
    let Measures { products, lots } = typed(&found)?;
    let line = |product: &str, names: &Names, lot: &str, state: &str| {
        [product, &names.name_zh, &names.name_en, lot, &context.output.state(state)].map(String::from)
    };
    let products = products.iter().map(|of| line(&of.product, &of.names, "", &of.state));
    let lots = lots.iter().map(|of| line(&of.product, &of.names, &of.lot, &of.state));
    Ok(Answer::lines(table(&context.output, "columns.recalls", products.chain(lots)), found))
}

/// Formats one line per member and status.
fn impact(context: &Context, found: Value) -> Result<Answer> {
    let (reached, labels): (Impact, _) = (typed(&found)?, Labels::new(context));
    let line = |StockRow { product, lot, member, standing, packs, .. }: &StockRow| {
        let standing = match standing.as_str() {
            "held" => "cli.standing.held",
            "in-transit" => "cli.standing.in-transit",
            "dispensed" => "cli.standing.dispensed",
            _ => "cli.standing.out",
        };
        let standing = context.output.title(&Told::new(standing));
        [product.clone(), lot.clone(), labels.member(*member), standing, packs.to_string()]
    };
    Ok(Answer::lines(table(&context.output, "columns.impact", reached.stock.iter().map(line)), found))
}
