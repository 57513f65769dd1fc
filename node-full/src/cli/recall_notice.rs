//! `medproof recall notice`: recall notices for the member's own stock.

use super::{
    CommandContext,
    choices::SEVERITY,
    confirm::ConfirmationArgs,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    recall_args::{RecallCause, RecallTargetArgs},
    recall_progress,
    table::{local_time_ms, table},
};
use clap::Subcommand;
use medproof_pharmacy::domain::restrictions::types::Publication;
use medproof_server::{
    http::path_segment,
    recalls::types::notice::{LiftNoticeRequest, NewStockNotice, StockNotice, StockNoticeList, StockNoticeResult},
};
use serde_json::Value;

/// Enter, list and lift recall notices for your own stock.
#[derive(Debug, Subcommand)]
pub(crate) enum NoticeCommand {
    /// Enter a recall notice: block the lot or product, and quarantine your packs.
    Add {
        #[command(flatten)]
        target: RecallTargetArgs,
        /// The company or authority that issued the notice.
        #[arg(long)]
        issuer: String,
        /// The notice's own number.
        #[arg(long)]
        reference: Option<String>,
        /// The severity: 1 highest, 3 lowest, 0 unspecified.
        #[arg(long, visible_alias = "class", default_value_t = 0, value_parser = SEVERITY)]
        severity: u8,
        /// The cause that the notice gives.
        #[arg(long, value_enum)]
        cause: Option<RecallCause>,
    },
    /// List your recall notices, newest first.
    List {
        /// Only entries older than the one with this ID.
        #[arg(long, value_name = "ID")]
        before: Option<String>,
    },
    /// Lift a recall notice, and release the packs that it quarantined.
    Lift {
        /// The notice's ID.
        id: String,
        /// The reason for lifting it.
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

impl NoticeCommand {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        match self {
            Self::Add { target: RecallTargetArgs { product, lot }, issuer, reference, severity, cause } => {
                let cause = cause.map_or(0, |cause| cause as u8);
                let notice = NewStockNotice { product, lot, severity, cause, issuer, reference };
                changed(context, node, "done.notice-add", node.post(PATH, &[], &notice)?)
            }
            Self::List { before } => {
                list(&context.output, node.get(PATH, before.as_deref().map(|id| ("before", id)).as_slice())?)
            }
            Self::Lift { id, reason, confirmation } => {
                confirmation.require_for(&context.output, "ask.notice-lift", || id.clone())?;
                let lifted =
                    node.post(&format!("{PATH}/{}/lift", path_segment(&id)), &[], &LiftNoticeRequest { reason })?;
                changed(context, node, "done.notice-lift", lifted)
            }
        }
    }
}

/// Says what was done, and shows the progress of a notice that is in force.
fn changed(context: &CommandContext, node: &NodeClient, done: &str, response: Value) -> Result<CommandOutput> {
    let (StockNoticeResult { notice, is_known, is_pending, .. }, output) = (typed(&response)?, &context.output);
    let label = DisplayNameResolver::new(context).lot(&notice.product, notice.lot.as_deref());
    let mut lines = vec![output.phrase(done, &[("target", &label), ("id", &notice.id)])];
    lines.extend(is_pending.then(|| output.phrase("note.notice-pending", &[])));
    if ["several-batches", "possibly-recalled"].iter().any(|name| context.warnings.contains(name)) {
        let letter = node.get(&format!("/v1/recalls/letters/{}", notice.id), &[])?;
        lines.extend(super::recall_letter_views::details(output, letter)?.lines);
    } else if is_known && notice.lifted.is_none() && !output.is_json() {
        let target = RecallTargetArgs { product: notice.product, lot: notice.lot };
        lines.push(String::new());
        lines.extend(recall_progress::show(context, node, &target)?.lines);
    } else if !is_known && notice.lifted.is_none() {
        lines.push(output.phrase("note.notice-unknown", &[]));
    }
    Ok(CommandOutput::lines(lines, response))
}

fn list(output: &Printer, found: Value) -> Result<CommandOutput> {
    let StockNoticeList { notices, next, .. } = typed(&found)?;
    let cells = |notice: StockNotice| {
        let state = match notice.lifted {
            None if notice.publication == Publication::Unpublished => output.phrase("word.notice-unpublished", &[]),
            None if notice.publication == Publication::Dismissed => output.phrase("word.notice-dismissed", &[]),
            None => output.phrase("word.notice-in-force", &[]),
            Some(lifting) => output.phrase("word.notice-lifted", &[("reason", &lifting.reason)]),
        };
        let class = if notice.severity == 0 { String::new() } else { notice.severity.to_string() };
        let (lot, reference) = (notice.lot.unwrap_or_default(), notice.reference.unwrap_or_default());
        [notice.id, local_time_ms(notice.time_ms), notice.product, lot, class, notice.issuer, reference, state]
    };
    let mut lines = table(output, "columns.notices", notices.into_iter().map(cells));
    lines.extend(next.map(|id| output.phrase("note.older-entries", &[("id", &id)])));
    Ok(CommandOutput::lines(lines, found))
}

const PATH: &str = "/v1/recalls/notices";
