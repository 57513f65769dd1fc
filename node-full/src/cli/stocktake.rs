//! `medproof stocktake`: counts a location, and approves the differences.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    list_args::PageArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result, item_text},
    serials::{self, CodeInputArgs},
    stock_tables::Locations,
    table::{local_time_ms, table},
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, error::NodeError, text::printable_name};
use medproof_pharmacy::{
    domain::medicines::types::quantity::Quantity,
    workflows::stocktakes::types::{BatchCount, CountRequest, NewStocktake, OpenedCount},
};
use medproof_server::stocktakes::types::{
    ApprovalRequest, CountResult, Difference, DifferenceKind, ReasonRequest, SignOff, Stocktake, StocktakeList,
    StocktakeReport, StocktakeStatus,
};
use serde_json::{Value, json};

/// Count the stock at a location, and book the differences.
#[derive(Debug, Subcommand)]
pub(crate) enum StocktakeCommand {
    /// Start a stocktake.
    Start {
        /// The ward to count, by name or site number; defaults to the store.
        #[arg(long)]
        location: Option<String>,
        /// Count only the medicine with this code. Repeatable.
        #[arg(long = "product", value_name = "PRODUCT")]
        products: Vec<String>,
    },
    /// Add scanned packs and cases, or the quantity of a batch without serials.
    Count(CountArgs),
    /// Show a stocktake and its differences.
    Show {
        /// The stocktake's number.
        number: u64,
        #[command(flatten)]
        page: PageArgs,
    },
    /// Approve the differences: move misplaced packs, quarantine missing ones and adjust quantities.
    Approve(DecisionArgs),
    /// Write off the packs of an approved stocktake that are still missing; cannot be undone.
    WriteOff(DecisionArgs),
    /// Cancel an open stocktake; nothing is booked.
    Cancel(DecisionArgs),
    /// List the stocktakes.
    List(PageArgs),
}

/// Scans or a quantity.
#[derive(Debug, Args)]
pub(crate) struct CountArgs {
    /// The stocktake's number.
    number: u64,
    #[command(flatten)]
    scans: CodeInputArgs,
    /// The medicine's code.
    #[arg(long, requires_all = ["lot", "quantity"])]
    product: Option<String>,
    /// The batch that was counted.
    #[arg(long, requires = "product")]
    lot: Option<String>,
    /// The batch's whole quantity at this location; replaces an earlier count.
    #[arg(long, requires = "product")]
    quantity: Option<u32>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER", requires = "product")]
    loose_units: Option<u32>,
    /// Add this count to the earlier ones, such as a colleague's of another shelf.
    #[arg(long, requires = "product")]
    add: bool,
    /// The tablets or other units that are left in the scanned pack.
    #[arg(long, value_name = "NUMBER", conflicts_with = "product")]
    left: Option<u16>,
}

/// A decision about a stocktake.
#[derive(Debug, Args)]
pub(crate) struct DecisionArgs {
    /// The stocktake's number.
    number: u64,
    /// The reason, which stays on record.
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl StocktakeCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (node, output) = (&NodeClient::new(context)?, &context.output);
        match self {
            Self::Start { location, products } => {
                record(output, node.post(PATH, &[], &NewStocktake { location, products })?)
            }
            Self::Count(count) => count.perform(output, node),
            Self::Show { number, page } => {
                report(context, node, page.get(node, &format!("{PATH}/{number}"), &[])?, Some(&page))
            }
            Self::Approve(decision) => decision.approve(context, node),
            Self::WriteOff(decision) => {
                report(context, node, decision.send(output, node, "write-off", "ask.stocktake-write-off")?, None)
            }
            Self::Cancel(decision) => record(output, decision.send(output, node, "cancel", "ask.stocktake-cancel")?),
            Self::List(page) => list(output, node, &page),
        }
    }
}

impl CountArgs {
    fn perform(self, output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
        let scans = serials::prefix_ssccs(self.scans.read()?);
        let batch = self.product.zip(self.lot).zip(self.quantity);
        let batch = batch.map(|((product, lot), quantity)| BatchCount {
            product,
            lot,
            quantity,
            loose_units: self.loose_units,
            add: self.add,
        });
        let counts = batch.map(|batch| CountRequest { scans: Vec::new(), batches: vec![batch], opened: Vec::new() });
        let parts = scans.chunks(MAX_SCANS).map(|part| match self.left {
            Some(left) => CountRequest {
                scans: Vec::new(),
                batches: Vec::new(),
                opened: part.iter().map(|code| OpenedCount { code: code.clone(), left }).collect(),
            },
            None => CountRequest { scans: part.to_vec(), batches: Vec::new(), opened: Vec::new() },
        });
        let (mut last, mut repeated, mut rejected, mut lines) = (None, 0, Vec::new(), Vec::new());
        for request in counts.into_iter().chain(parts) {
            let result: CountResult = typed(&node.post(&format!("{PATH}/{}/count", self.number), &[], &request)?)?;
            for skipped in result.rejected {
                let scan = request.scans.get(skipped.item).map_or("", String::as_str);
                lines.push(format!("{}: {}", printable_name(scan), item_text(&skipped.problem)));
                rejected.push(json!({ "scan": scan, "problem": skipped.problem }));
            }
            repeated += result.repeated;
            last = Some(result.stocktake);
        }
        let stocktake = last.ok_or_else(|| NodeError::new(Code::CliNoCodes))?;
        lines.push(progress(output, &stocktake));
        lines.extend((repeated > 0).then(|| output.phrase("stocktake.repeated", &[("count", &repeated)])));
        let view = json!({ "stocktake": stocktake, "repeated": repeated, "rejected": rejected });
        Ok(CommandOutput { exit: u8::from(!rejected.is_empty()), ..CommandOutput::lines(lines, view) })
    }
}

impl DecisionArgs {
    fn approve(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let output = &context.output;
        let path = format!("{PATH}/{}", self.number);
        let seen: StocktakeReport = typed(&node.get(&path, &[("most", "0")])?)?;
        self.confirmation.require(|| {
            let (number, count, missing) = (self.number, seen.total, seen.missing);
            output.phrase("ask.stocktake-approve", &[("number", &number), ("count", &count), ("missing", &missing)])
        })?;
        let approval = ApprovalRequest { reason: self.reason, differences: Some(seen.total) };
        report(context, node, node.post(&format!("{path}/approve"), &[], &approval)?, None)
    }

    fn send(self, output: &Printer, node: &NodeClient, step: &str, question: &str) -> Result<Value> {
        self.confirmation.require_for(output, question, || self.number.to_string())?;
        node.post(&format!("{PATH}/{}/{step}", self.number), &[], &ReasonRequest { reason: self.reason })
    }
}

fn list(output: &Printer, node: &NodeClient, page: &PageArgs) -> Result<CommandOutput> {
    let view = page.get(node, PATH, &[])?;
    let list: StocktakeList = typed(&view)?;
    let row = |stocktake: &Stocktake| {
        let decision = stocktake.approved.as_ref().or(stocktake.cancelled.as_ref());
        [
            stocktake.number.to_string(),
            location(output, stocktake),
            output.word("stocktake-status", stocktake.status),
            local_time_ms(stocktake.started.time_ms),
            stocktake.started.by.clone(),
            decision.map(|step| step.by.clone()).unwrap_or_default(),
            decision.and_then(|step| step.reason.clone()).unwrap_or_default(),
        ]
    };
    let mut lines = table(output, "stocktake.list", list.stocktakes.iter().map(row));
    lines.extend(page.rest(output, usize::try_from(list.total).unwrap_or(usize::MAX)));
    Ok(CommandOutput::lines(lines, view))
}

fn record(output: &Printer, view: Value) -> Result<CommandOutput> {
    Ok(CommandOutput::lines(heading(output, &typed(&view)?), view))
}

/// Prints a stocktake with its differences. `page` is `None` after a decision, which fails if a booking was refused.
fn report(context: &CommandContext, node: &NodeClient, view: Value, page: Option<&PageArgs>) -> Result<CommandOutput> {
    let output = &context.output;
    let (report, locations) = (typed::<StocktakeReport>(&view)?, Locations::read(context, node)?);
    let text = |quantity: Option<&Quantity>, packs: u64| {
        quantity.map_or_else(|| packs.to_string(), |it| it.text(output.language()).to_owned())
    };
    let row = |difference: &Difference| {
        let key = format!("stocktake-difference.{}", json!(difference.kind).as_str().unwrap_or_default());
        let outcome = difference.outcome.map(|outcome| output.word("stocktake-outcome", outcome));
        [
            output.phrase(&key, &[("location", &locations.of(difference.booked_ward))]),
            difference.name.clone(),
            difference.product.clone(),
            difference.lot.clone().unwrap_or_default(),
            difference.serial.clone().unwrap_or_default(),
            text(difference.booked_quantity.as_ref(), difference.booked),
            if difference.kind == DifferenceKind::NotCounted {
                String::new()
            } else {
                text(difference.found_quantity.as_ref(), difference.found)
            },
            outcome.into_iter().chain(difference.problem.as_ref().map(item_text)).collect::<Vec<_>>().join(" "),
        ]
    };
    let mut lines = heading(output, &report.stocktake);
    lines.push(progress(output, &report.stocktake));
    lines.extend(table(output, "stocktake.differences", report.differences.iter().map(row)));
    match page {
        Some(page) => lines.extend(page.rest(output, report.total)),
        None if report.differences.len() < report.total => {
            lines.push(output.phrase("stocktake.more", &[("count", &report.total)]));
        }
        None => {}
    }
    lines.extend(report.opened.iter().map(|pack| {
        output
            .phrase("stocktake.opened", &[("product", &pack.product), ("serial", &pack.serial), ("count", &pack.left)])
    }));
    lines.extend((report.refused > 0).then(|| output.phrase("stocktake.refused", &[("count", &report.refused)])));
    if report.stocktake.status == StocktakeStatus::Booking {
        lines.push(output.phrase("stocktake.pending", &[]));
    }
    Ok(CommandOutput { exit: u8::from(page.is_none() && report.refused > 0), ..CommandOutput::lines(lines, view) })
}

/// Returns a stocktake's title, and a line for each step taken.
fn heading(output: &Printer, stocktake: &Stocktake) -> Vec<String> {
    let (place, status) = (location(output, stocktake), output.word("stocktake-status", stocktake.status));
    let title =
        output.phrase("stocktake.title", &[("number", &stocktake.number), ("location", &place), ("status", &status)]);
    let steps = [
        ("stocktake.started", Some(&stocktake.started)),
        ("stocktake.approved", stocktake.approved.as_ref()),
        ("stocktake.cancelled", stocktake.cancelled.as_ref()),
        ("stocktake.written-off", stocktake.written_off.as_ref()),
    ];
    let line = |(key, step): (&str, Option<&SignOff>)| {
        let step = step?;
        let reason = step.reason.as_deref().unwrap_or_default();
        Some(output.phrase(key, &[("name", &step.by), ("time", &local_time_ms(step.time_ms)), ("reason", &reason)]))
    };
    [title].into_iter().chain(steps.into_iter().filter_map(line)).map(|line| printable_name(&line)).collect()
}

fn progress(output: &Printer, stocktake: &Stocktake) -> String {
    output.phrase("stocktake.progress", &[("packs", &stocktake.packs_scanned), ("batches", &stocktake.batches_counted)])
}

fn location(output: &Printer, stocktake: &Stocktake) -> String {
    let ward = stocktake.ward_name.clone().or_else(|| stocktake.ward.map(|site| site.to_string()));
    ward.unwrap_or_else(|| output.phrase("word.store", &[]))
}

const PATH: &str = "/v1/stocktakes";

/// Maximum number of scans that the node accepts in one request.
const MAX_SCANS: usize = 10_000;
