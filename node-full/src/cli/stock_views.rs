//! `medproof stock lines`, `card` and `tasks`: one view of every kind of stock.

use super::{
    CommandContext,
    corrections::{ConvertArgs, CorrectDispensingArgs, ReverseEntryArgs},
    list_args::{PageArgs, present},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    stock_register::{DiscardArgs, RegisterArgs, origin_cells},
    stock_tables::Locations,
    table::{local_time_ms, table},
};
use clap::Subcommand;
use medproof_basics::messages::Language;
use medproof_pharmacy::{
    domain::medicines::types::BilingualNames,
    queries::stock::types::{CardEntry, StockCard, StockLineView, StockLines, StockTask, StockTasks, TaskKind},
};
use serde_json::json;

/// Views of all stock.
#[derive(Debug, Subcommand)]
pub(crate) enum StockViewCommand {
    /// List all stock on hand by batch and location.
    Lines {
        /// Show only this medicine, given by its code.
        #[arg(long)]
        product: Option<String>,
        #[command(flatten)]
        page: PageArgs,
    },
    /// Show a medicine's stock card, newest first.
    Card {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// Only the batch with this number.
        #[arg(long)]
        lot: Option<String>,
        #[command(flatten)]
        page: PageArgs,
    },
    /// List the questions that wait for a pharmacist.
    Tasks,
    /// Show a period of a controlled medicine's register.
    Register(RegisterArgs),
    /// Record the discarded rest of a dispensing, such as half an ampoule.
    Discard(DiscardArgs),
    /// Correct the batch of a dispensing without a serial.
    CorrectBatch(CorrectDispensingArgs),
    /// Convert a batch to the corrected pack size of its medicine.
    Convert(ConvertArgs),
    /// Reverse a write-off, shipment or return of counted stock, including a customer's or a patient's return.
    Reverse(ReverseEntryArgs),
}

impl StockViewCommand {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        match self {
            Self::Lines { product, page } => lines(context, node, &present([("product", &product)]), &page),
            Self::Card { product, lot, page } => {
                card(context, node, &present([("product", &Some(product)), ("lot", &lot)]), &page)
            }
            Self::Register(args) => args.perform(context, node),
            Self::Discard(args) => args.perform(context, node),
            Self::CorrectBatch(args) => args.perform(context, node),
            Self::Reverse(args) => args.perform(context, node),
            Self::Convert(args) => args.perform(context, node),
            Self::Tasks => tasks(&context.output, node),
        }
    }
}

fn lines(
    context: &CommandContext,
    node: &NodeClient,
    query: &[(&str, &str)],
    page: &PageArgs,
) -> Result<CommandOutput> {
    let (output, locations) = (&context.output, Locations::read(context, node)?);
    let view = page.get(node, "/v1/stock/lines", query)?;
    let StockLines { total, lines, .. } = typed(&view)?;
    let row = |line: StockLineView| {
        let [on_hand, usable] = [line.on_hand, line.usable].map(|quantity| quantity.text(output.language()).to_owned());
        let reasons: Vec<_> = line.unusable.into_iter().map(|reason| reason.title).collect();
        let reasons = reasons.join(&output.phrase("word.comma", &[]));
        [
            name(output, line.names),
            line.product,
            line.printed_lot.unwrap_or(line.lot),
            line.expiry,
            locations.of(line.ward),
            on_hand,
            usable,
            reasons,
        ]
    };
    let mut lines = table(output, "stock-report.lines", lines.into_iter().map(row));
    lines.extend(page.rest(output, total));
    Ok(CommandOutput::lines(lines, view))
}

fn card(context: &CommandContext, node: &NodeClient, query: &[(&str, &str)], page: &PageArgs) -> Result<CommandOutput> {
    let (output, locations) = (&context.output, Locations::read(context, node)?);
    let view = page.get(node, "/v1/stock/card", query)?;
    let StockCard { entries, next, .. } = typed(&view)?;
    let row = |entry: CardEntry| {
        let [kind, staff, document] = origin_cells(context, &entry);
        [
            local_time_ms(entry.time_ms),
            kind,
            entry.lot,
            locations.of(entry.ward),
            entry.change.text(output.language()).to_owned(),
            entry.balance.map(|balance| balance.text(output.language()).to_owned()).unwrap_or_default(),
            staff,
            document,
        ]
    };
    let mut lines = table(output, "stock-report.card", entries.into_iter().map(row));
    lines.extend(next.map(|_| page.more(output)));
    Ok(CommandOutput::lines(lines, view))
}

fn tasks(output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
    let view = node.get("/v1/stock/tasks", &[])?;
    let row = |task: StockTask| {
        let [product, lot, other] = [task.product, task.lot, task.other].map(Option::unwrap_or_default);
        let other =
            if task.kind == TaskKind::Recount && other.is_empty() { output.phrase("word.store", &[]) } else { other };
        let key = format!("stock-task.{}", json!(task.kind).as_str().unwrap_or_default());
        let mut text = output.phrase(&key, &[("product", &product), ("lot", &lot), ("other", &other)]);
        let has_letter = task.kind == TaskKind::UnidentifiedMedicine && !other.is_empty();
        text.extend(has_letter.then(|| output.phrase("stock-task.letter", &[("other", &other)])));
        text.extend(task.unidentified_name.map(|name| output.phrase("stock-task.generic-name", &[("name", &name)])));
        [name(output, task.names), text]
    };
    Ok(CommandOutput::lines(
        table(output, "stock-report.tasks", typed::<StockTasks>(&view)?.tasks.into_iter().map(row)),
        view,
    ))
}

/// Returns a medicine's name in the output's language, or else in the other one.
pub(super) fn name(output: &Printer, names: Option<BilingualNames>) -> String {
    let Some(BilingualNames { name_zh, name_en }) = names else { return String::new() };
    if name_en.is_empty() || (output.language() == Language::Chinese && !name_zh.is_empty()) {
        name_zh
    } else {
        name_en
    }
}
