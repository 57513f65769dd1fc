//! `medproof recall`: recalls and other restrictions on lots and products, and their impact.

use super::{
    CommandContext,
    choices::{DEPTH, LOT_HOLD_REASON, SEVERITY},
    confirm::ConfirmationArgs,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Result},
    recall_args::{RecallCause, RecallEndingArgs, RecallTargetArgs},
    recall_letter::LetterCommand,
    recall_notice::NoticeCommand,
    recall_progress,
    recall_synonym::SynonymCommand,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_pharmacy::domain::restrictions::types::BatchReference;
use medproof_server::{
    inventory::types::stock::StockRow,
    medicines::types::BilingualNames,
    recalls::types::{NewRestriction, RecallImpact, RecordedRestriction, RestrictionAction, RestrictionList},
};
use serde_json::{Value, json};

/// Recall, withdraw or hold a lot or a product, and see who is affected.
#[derive(Debug, Subcommand)]
pub(crate) enum RecallCommand {
    /// List the recalls, withdrawals and holds in force.
    List,
    /// Show how many packs of a product or lot each member has.
    Impact(RecallTargetArgs),
    /// Show the progress of a recall: packs and patients for each holder.
    Progress {
        #[command(flatten)]
        target: RecallTargetArgs,
        /// Use `regulator` to see every holder, if the member has that role among others.
        #[arg(long = "as", value_name = "ROLE")]
        role: Option<String>,
    },
    /// Tell the issuer and the regulator that your work on a recall is complete.
    Complete(RecallEndingArgs),
    /// Close a recall as the regulator; its goods stay blocked.
    Close(RecallEndingArgs),
    /// Record that a patient was reached about a recall.
    Reached {
        /// The patient.
        patient: String,
        #[command(flatten)]
        target: RecallTargetArgs,
        /// Record a call that did not reach the patient.
        #[arg(long)]
        no_answer: bool,
    },
    /// Enter and follow recall letters with many medicines and batches.
    #[command(subcommand)]
    Letter(LetterCommand),
    /// Enter, list and lift recall notices for your own stock.
    #[command(subcommand)]
    Notice(NoticeCommand),
    /// Identify the brands and abbreviations in patients' records.
    #[command(subcommand)]
    Synonym(SynonymCommand),
    /// List the recalls that hospitals have reported.
    Reports,
    /// Dismiss hospitals' reports of a recall (regulator).
    Dismiss(BatchTargetArgs),
    /// List the ranges, unknown batches and holds in the public safety list.
    Listed,
    /// Dismiss or lift a notice in the safety list (regulator).
    End {
        /// Its ID in `medproof recall listed`.
        id: String,
        /// Confirm that the order for a linked code does not apply to this code.
        #[arg(long)]
        confirm: bool,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Declare that your batch is not the restricted one with a similar number.
    Distinct(BatchTargetArgs),
    /// Order a recall, withdrawal or hold, and see who is affected.
    Add {
        /// The action to take.
        #[arg(long, value_enum, default_value_t = RestrictionAction::Recall)]
        measure: RestrictionAction,
        #[command(flatten)]
        target: RecallTargetArgs,
        /// The severity: 1 highest, 3 lowest, 0 unspecified.
        #[arg(long, default_value_t = 0, value_parser = SEVERITY)]
        severity: u8,
        /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients.
        #[arg(long, default_value_t = 3, value_parser = DEPTH)]
        depth: u8,
        /// The reason code, for actions other than recall and withdraw: 1 quality, 2 inspection, 3 suspected
        /// falsification, 4 documents, 5 cleared, 6 entered by mistake.
        #[arg(long, default_value_t = 0, value_parser = LOT_HOLD_REASON)]
        reason: u8,
        /// The cause of the recall, shown to anyone who scans an affected pack.
        #[arg(long, value_enum)]
        cause: Option<RecallCause>,
        /// The role to act in, such as `hospital`; defaults to the first permitted role.
        #[arg(long = "as", value_name = "ROLE")]
        role: Option<String>,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

/// A batch.
#[derive(Debug, Args)]
pub(crate) struct BatchTargetArgs {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    /// The lot's number.
    #[arg(long)]
    lot: String,
}

impl RecallCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::in_role(
            context,
            if let Self::Add { role, .. } | Self::Progress { role, .. } = &self { role.as_deref() } else { None },
        )?;
        match self {
            Self::List => list(context, node.get("/v1/recalls", &[])?),
            Self::Impact(target) => impact(context, target.impact(&node)?),
            Self::Progress { target, .. } => recall_progress::show(context, &node, &target),
            Self::Complete(args) => recall_progress::end(context, &node, "/v1/recalls/complete", &args),
            Self::Close(args) => {
                recall_progress::end(context, &NodeClient::as_regulator(context)?, "/v1/recalls/close", &args)
            }
            Self::Reached { patient, target, no_answer } => {
                recall_progress::record_call(context, &node, &target, &patient, !no_answer)
            }
            Self::Reports => recall_progress::reports(context, &node),
            Self::Listed => recall_progress::listed(context, &node),
            Self::End { id, confirm, confirmation } => {
                confirmation.require(|| context.output.phrase("ask.recall-end", &[("id", &id)]))?;
                let receipt = NodeClient::as_regulator(context)?.post(
                    "/v1/recalls/listed/end",
                    &[],
                    &json!({ "id": id, "confirm": confirm }),
                )?;
                context.output.recorded("done.recall-end", &[], receipt)
            }
            Self::Dismiss(BatchTargetArgs { product, lot }) => {
                let label = DisplayNameResolver::new(context).lot(&product, Some(&lot));
                let receipt = NodeClient::as_regulator(context)?.post(
                    "/v1/recalls/reports/dismiss",
                    &[],
                    &BatchReference { product, lot },
                )?;
                context.output.recorded("done.recall-dismiss", &[("target", &label)], receipt)
            }
            Self::Distinct(BatchTargetArgs { product, lot }) => {
                let done = context.output.phrase("done.lot-distinct", &[("lot", &lot)]);
                Ok(CommandOutput::lines(
                    vec![done],
                    node.post("/v1/lots/distinct", &[], &BatchReference { product, lot })?,
                ))
            }
            Self::Letter(letter) => letter.perform(context, &node),
            Self::Synonym(synonym) => synonym.perform(context, &node),
            Self::Notice(notice) => notice.perform(context, &node),
            Self::Add { measure, target, severity, depth, reason, cause, role, confirmation } => {
                let output = &context.output;
                SEVERITY.warn_if_unknown(output, "--severity", Some(severity));
                DEPTH.warn_if_unknown(output, "--depth", Some(depth));
                LOT_HOLD_REASON.warn_if_unknown(output, "--reason", Some(reason));
                if reason != 0 && matches!(measure, RestrictionAction::Recall | RestrictionAction::Withdraw) {
                    output.note(&output.phrase("invalid.recall-reason", &[]));
                }
                let label = DisplayNameResolver::new(context).lot(&target.product, target.lot.as_deref());
                let (done, question) = phrase_keys(measure);
                if let Some(question) = question {
                    confirmation.require_for(output, question, || label.clone())?;
                }
                let (product, lot, cause) =
                    (target.product.clone(), target.lot.clone(), cause.map_or(0, |cause| cause as u8));
                let request = NewRestriction { measure, product, lot, severity, depth, reason, cause };
                // Regulator-only actions need a regulator token.
                let sender = if is_regulator_only(measure) { &NodeClient::as_regulator(context)? } else { &node };
                let receipt =
                    sender.post("/v1/recalls", role.as_deref().map(|role| ("as", role)).as_slice(), &request)?;
                let restriction: RecordedRestriction = typed(&receipt)?;
                let mut lines = output.recorded(done, &[("target", &label)], receipt.clone())?.lines;
                let lot = target.lot.filter(|_| !context.warnings.contains("several-batches"));
                let affected = RecallTargetArgs { lot, ..target }.impact(&node)?;
                if restriction.cause_recorded == Some(false) {
                    lines.push(output.title(&OutputMessage::new("cli.cause-missing")));
                }
                lines.push(String::new());
                lines.extend(impact(context, affected.clone())?.lines);
                Ok(CommandOutput::lines(lines, json!({ "receipt": receipt, "impact": affected })))
            }
        }
    }
}

/// Returns the phrase keys for an action's success message and confirmation question. Only actions that are hard to
/// reverse have a question.
const fn phrase_keys(measure: RestrictionAction) -> (&'static str, Option<&'static str>) {
    match measure {
        RestrictionAction::Recall => ("done.recall", Some("ask.recall")),
        RestrictionAction::Withdraw => ("done.withdraw", Some("ask.withdraw")),
        RestrictionAction::Lift => ("done.lift", Some("ask.lift")),
        RestrictionAction::Quarantine => ("done.quarantine", None),
        RestrictionAction::ReleaseQuarantine => ("done.release", None),
        RestrictionAction::Lock => ("done.lock", None),
        RestrictionAction::Unlock => ("done.unlock", None),
    }
}

const fn is_regulator_only(measure: RestrictionAction) -> bool {
    matches!(measure, RestrictionAction::Lock | RestrictionAction::Unlock | RestrictionAction::Lift)
}

fn list(context: &CommandContext, found: Value) -> Result<CommandOutput> {
    let RestrictionList { products, lots } = typed(&found)?;
    let line = |product: &str, names: &BilingualNames, lot: &str, state: &str| {
        [product, &names.name_zh, &names.name_en, lot, &context.output.state(state)].map(String::from)
    };
    let products = products.iter().map(|target| line(&target.product, &target.names, "", &target.state));
    let lots = lots.iter().map(|target| line(&target.product, &target.names, &target.lot, &target.state));
    Ok(CommandOutput::lines(table(&context.output, "columns.recalls", products.chain(lots)), found))
}

/// Formats the affected stock as a table, with one row per lot, member and pack status.
fn impact(context: &CommandContext, found: Value) -> Result<CommandOutput> {
    let (affected, labels): (RecallImpact, _) = (typed(&found)?, DisplayNameResolver::new(context));
    let line = |StockRow { product, lot, member, standing, packs, .. }: &StockRow| {
        let standing = match standing.as_str() {
            "held" => "cli.standing.held",
            "in-transit" => "cli.standing.in-transit",
            "dispensed" => "cli.standing.dispensed",
            _ => "cli.standing.out",
        };
        let standing = context.output.title(&OutputMessage::new(standing));
        [product.clone(), lot.clone(), labels.member(*member), standing, packs.to_string()]
    };
    if !context.output.is_json() {
        context.output.note(&context.output.phrase("note.recall-impact", &[]));
    }
    Ok(CommandOutput::lines(table(&context.output, "columns.impact", affected.stock.iter().map(line)), found))
}
