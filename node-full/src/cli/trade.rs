//! `medproof order` and `medproof delivery`: records trade steps and compares deliveries with despatch advices.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    order::{self, InvoiceArgs, NewOrderArgs, SearchOrdersArgs},
    output::{CommandOutput, OutputMessage, Result, item_text},
    serials::{CodeInputArgs, read_json},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, error::NodeError};
use medproof_server::{
    packs::types::ItemIdentifier,
    trade::types::{
        DeliveryReport as Found, NewTradeStep, RecordedTradeStep, TradeStep, TradeStepKind, TradeStepPage,
        orders::CheckedDelivery,
    },
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::PathBuf;

/// Place, follow and cancel orders, and record the steps of a trade.
#[derive(Debug, Subcommand)]
pub(crate) enum OrderCommand {
    /// Place an order with a member or an outside supplier.
    Create(NewOrderArgs),
    /// Show an order, and how much of each line has arrived.
    Show {
        /// The order's number or ID.
        order: String,
    },
    /// List purchases and sales with their status, newest first.
    Search(SearchOrdersArgs),
    /// Cancel the outstanding part of an order.
    Cancel {
        /// The order's number or ID.
        order: String,
        /// The reason for cancelling, which the other party can read.
        #[arg(long)]
        reason: Option<String>,
    },
    /// Count a member's packs for an order, if they were shipped and received without one.
    Assign(order::AssignArgs),
    /// Issue an invoice for an order, as its seller.
    Invoice(InvoiceArgs),
    /// Issue a credit note for invoiced packs, as the order's seller.
    Credit(order::CreditNoteArgs),
    /// Show an order's invoices and credit notes.
    Invoices {
        /// The order's number or ID.
        order: String,
    },
    /// List the counted shipments and the returns that are on their way here.
    Incoming,
    /// List the member's trade steps, newest first.
    List,
    /// Record a trade step. Only the two parties keep its document; the ledger holds a cryptographic commitment to it.
    Add(NewTradeStepArgs),
}

/// Compare a delivery with what was sent.
#[derive(Debug, Subcommand)]
pub(crate) enum DeliveryCommand {
    /// List missing, extra and mismatched packs; do this before you unpack the cases.
    Check(DeliveryArgs),
    /// Compare the delivery with the despatch advice, and send the result to the sender as a discrepancy report.
    Report {
        /// The id of the delivery step that this report refers to.
        #[arg(long)]
        follows: String,
        #[command(flatten)]
        count: DeliveryArgs,
    },
}

/// A step of a trade.
#[derive(Debug, Args)]
pub(crate) struct NewTradeStepArgs {
    /// The kind of step.
    #[arg(value_enum)]
    step: TradeStepKind,
    /// The member number of the other party.
    #[arg(long)]
    with: u32,
    /// The id of the step that this one follows.
    #[arg(long)]
    follows: Option<String>,
    /// The document, as JSON.
    #[arg(long, value_name = "FILE")]
    document: PathBuf,
}

/// The scans of a delivery and its despatch advice.
#[derive(Debug, Args)]
pub(crate) struct DeliveryArgs {
    /// The id of the despatch advice.
    #[arg(long)]
    advice: String,
    #[command(flatten)]
    scans: CodeInputArgs,
}

impl OrderCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        match self {
            Self::Create(args) => args.perform(context, &node),
            Self::Show { order } => order::show(context, &node, &order),
            Self::Search(args) => args.perform(context, &node),
            Self::Cancel { order, reason } => order::cancel(context, &node, &order, reason),
            Self::Assign(args) => args.perform(context, &node),
            Self::Incoming => order::incoming(context, &node),
            Self::Invoice(args) => args.perform(context, &node),
            Self::Credit(args) => args.perform(context, &node),
            Self::Invoices { order } => order::invoices(context, &node, &order),
            Self::List => {
                let found = node.get("/v1/orders", &[])?;
                let (TradeStepPage { steps, .. }, labels) = (typed(&found)?, DisplayNameResolver::new(context));
                let lines =
                    table(&context.output, "columns.orders", steps.iter().map(|step| cells(context, &labels, step)));
                Ok(CommandOutput::lines(lines, found))
            }
            Self::Add(NewTradeStepArgs { step, with, follows, document }) => {
                record_step(context, &node, (step, with, follows), read_json(context, &document)?)
            }
        }
    }
}

impl DeliveryCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        match self {
            Self::Check(count) => report_output(context, count.check(&node)?),
            Self::Report { follows, count } => {
                let report = count.check(&node)?;
                let sender = typed::<Found>(&report)?.from.first().copied();
                let sender = sender.ok_or_else(|| NodeError::new(Code::CliDeliveryNobody))?;
                let taken =
                    record_step(context, &node, (TradeStepKind::Discrepancy, sender, Some(follows)), report.clone())?;
                let checked = report_output(context, report)?;
                let lines = taken.lines.into_iter().chain(checked.lines).collect();
                let view = json!({ "receipt": taken.view, "report": checked.view });
                Ok(CommandOutput { lines, view, ..checked })
            }
        }
    }
}

impl DeliveryArgs {
    fn check(&self, node: &NodeClient) -> Result<Value> {
        node.post("/v1/deliveries/check", &[("advice", &self.advice)], &json!(self.scans.required()?))
    }
}

/// Records a step and prints its id, which the next step refers to.
fn record_step(
    context: &CommandContext,
    node: &NodeClient,
    (step, with, follows): (TradeStepKind, u32, Option<String>),
    document: Value,
) -> Result<CommandOutput> {
    let receipt =
        node.post("/v1/orders", &[], &NewTradeStep { step, counterparty: with, follows, trade: None, document })?;
    let RecordedTradeStep { trade, .. } = typed(&receipt)?;
    let (step, member) = (step_name(context, json!(step).as_str()), DisplayNameResolver::new(context).member(with));
    let mut answer = context.output.recorded("done.order", &[("step", &step), ("member", &member)], receipt)?;
    answer.lines.extend([context.output.phrase("done.order-id", &[]), trade]);
    Ok(answer)
}

/// Formats a delivery report: the count of matching packs, then one line for each missing, extra or mismatched item.
fn report_output(context: &CommandContext, report: Value) -> Result<CommandOutput> {
    let CheckedDelivery { report: Found { missing, over, misaligned, agreed, advised, .. }, order } = typed(&report)?;
    let differ = missing.len() + over.len() + misaligned.len();
    let code = if differ == 0 { "cli.delivery.agrees" } else { "cli.delivery.differs" };
    let message = OutputMessage::new(code).with("done", agreed).with("count", advised);
    let mut lines = Vec::new();
    for item in missing {
        lines.push(format!("-  {}", item_name(&item.into())?));
    }
    for (mark, items) in [('+', over), ('≠', misaligned)] {
        for item in items {
            lines.push(format!("{mark}  {}  {}", item_name(&item)?, item_text(&item)));
        }
    }
    lines.extend(order.map(|order| order::comparison_line(&context.output, order)));
    Ok(CommandOutput { lines, exit: u8::from(differ > 0), ..CommandOutput::message(message, report) })
}

/// Formats the identifiers of a pack or unit in a delivery report.
fn item_name(item: &Value) -> Result<String> {
    #[derive(Deserialize)]
    struct ReportedItem {
        #[serde(flatten)]
        id: ItemIdentifier,
        lot: Option<String>,
    }
    let ReportedItem { id: ItemIdentifier { product, serial, sscc }, lot } = typed(item)?;
    let texts = [product, lot, serial, sscc].into_iter().flatten();
    Ok(texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join("  "))
}

fn cells(context: &CommandContext, labels: &DisplayNameResolver<'_>, step: &TradeStep) -> [String; 5] {
    let name = step_name(context, step.step.as_deref());
    [step.day.clone(), name, labels.member(step.member), labels.member(step.counterparty), step.trade.clone()]
}

fn step_name(context: &CommandContext, step: Option<&str>) -> String {
    step.map(|step| context.output.phrase(&format!("step.{step}"), &[])).unwrap_or_default()
}
