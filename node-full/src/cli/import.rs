//! `medproof import`: previews and then registers a list of medicines, lots and packs.

use super::{
    CommandContext, approval, confirm,
    list_columns::{self, ColumnArgs},
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    problem::ProblemDetails,
    progress,
    table::table,
};
use clap::Args;
use medproof_basics::{code::Code, error::NodeError};
use medproof_lists::{DateOrder, ListReadOptions, ParsedList, day, product_code};
use medproof_pharmacy::workflows::lists::types::import::GoodsOrigin;
use medproof_server::{
    api::{names, problem::Problem},
    medicines::{
        service::import::{self, ImportChunk, OutcomeCounts, RowOutcome, parts},
        types::{
            columns::ListLayout,
            import::{ListImportResult, ListPreview, ListRow, ListedStock, ListedStockRow},
        },
    },
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::{
    collections::HashSet,
    io::{self, IsTerminal},
    path::PathBuf,
};

/// Register the medicines, lots and packs of a list.
///
/// The list is a workbook (.xlsx, .xls, .ods) or text (.csv, .tsv, .txt), with headings such as GTIN, Name, Lot, Expiry and
/// Serial, in English or Chinese, in any order. A preview is shown first. Importing the same list again changes
/// nothing.
#[derive(Debug, Args)]
pub(crate) struct ImportCommand {
    /// The list; `-` is standard input.
    file: PathBuf,
    #[command(flatten)]
    defaults: ImportDefaults,
    #[command(flatten)]
    columns: ColumnArgs,
    /// Show what would be registered, and register nothing.
    #[arg(long)]
    dry_run: bool,
    /// Register without asking.
    #[arg(long, conflicts_with = "dry_run")]
    yes: bool,
    /// Leave out the rows that cannot be registered.
    #[arg(long)]
    proceed: bool,
    /// Whose goods the new medicines are; by default, a row that names another manufacturer is outside stock.
    #[arg(long, value_enum)]
    goods: Option<GoodsOrigin>,
    /// Whether the goods are opening stock, or else purchases; by default, a list with quantities is opening stock.
    #[arg(long, value_name = "true|false")]
    opening: Option<bool>,
}

/// Defaults for values that a list omits.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct ImportDefaults {
    /// The default medicine for rows without one.
    #[arg(long)]
    product: Option<String>,
    /// The default lot for rows without one.
    #[arg(long)]
    lot: Option<String>,
    /// The expiry of lots without one, `YYYY-MM-DD`.
    #[arg(long)]
    expiry: Option<String>,
    /// The order of day, month and year in ambiguous dates: `dmy`, `mdy` or `ymd`.
    #[arg(long, value_name = "ORDER")]
    dates: Option<String>,
    /// The sheet of a workbook.
    #[arg(long)]
    sheet: Option<String>,
}

/// The node's results, summed over all parts of a list.
#[derive(Debug, Default)]
struct ImportTotals {
    products: OutcomeCounts,
    lots: OutcomeCounts,
    packs: OutcomeCounts,
    cases: OutcomeCounts,
    stock: ListedStock,
    rows: Vec<ListRow>,
    refused: Vec<Value>,
    refused_rows: usize,
    notes: Vec<Value>,
    /// The errors and notes so far, as JSON text.
    reported: HashSet<String>,
    layout: Option<ListLayout>,
}

/// A preview or a result. Unlike the server's `WithStock`, it also reads the response of an older node, which imports
/// neither quantities nor cases.
#[derive(Deserialize)]
struct ImportResponse<T> {
    #[serde(flatten)]
    list: T,
    #[serde(default)]
    stock: ListedStock,
    #[serde(default)]
    cases: OutcomeCounts,
}

impl ImportCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (layout, list) = self.columns.read(context, &self.file, self.defaults.options(&context.output)?)?;
        let (node, parts) = (NodeClient::new(context)?, parts(&list));
        self.columns.save(&node, &layout, &context.output)?;
        let mut total = ImportTotals { layout: Some(layout), ..ImportTotals::from_list(&list, &context.output) };
        let goods = self.goods.map(|goods| ("goods", if goods == GoodsOrigin::Own { "own" } else { "outside" }));
        let opening = self.opening.or_else(|| list.has_quantity_column.then_some(true));
        let goods =
            Vec::from_iter(goods.into_iter().chain(opening.map(|it| ("opening", if it { "true" } else { "false" }))));
        let most = MAX_LINES.to_string();
        for_each_part(&parts, |part| {
            let answer =
                node.post("/v1/import/preview", &[&[("most", most.as_str())], goods.as_slice()].concat(), part)?;
            total.add(part, typed(&answer)?);
            Ok(())
        })?;
        let has_new = total.products.new + total.lots.new + total.packs.new + total.stock.batches.new > 0;
        let has_new = has_new || total.cases.new + total.stock.prices + total.stock.own_codes > 0;
        let can_proceed = total.refused_rows == 0 || self.proceed;
        if self.dry_run || !has_new || !can_proceed {
            let exit = u8::from(!can_proceed);
            return Ok(CommandOutput { exit, ..total.to_output("cli.import.preview", &list, &context.output) });
        }
        if !self.yes && !is_confirmed(&total, &list, &context.output) {
            return Err(NodeError::new(Code::CliImportNotConfirmed).into());
        }
        let mut failed = Vec::new();
        (total.stock.packs, total.cases.new) = (0, 0);
        for_each_part(&import::parts_in_tree_order(&list, &approval::chain_id(&context.folder)?), |part| {
            let answer = node.post("/v1/import", &[&[("proceed", "true")], goods.as_slice()].concat(), part)?;
            let answer: ImportResponse<ListImportResult> = typed(&answer)?;
            total.stock.packs += answer.stock.packs;
            total.cases.new += answer.cases.new;
            failed.extend(answer.list.failed);
            Ok(())
        })?;
        total.rows.clear();
        total.stock.rows.clear();
        total.refused_rows += failed.len();
        let exit = u8::from(!failed.is_empty());
        total.refused.extend(failed);
        Ok(CommandOutput { exit, ..total.to_output("cli.import.done", &list, &context.output) })
    }
}

impl ImportDefaults {
    /// Converts the arguments to the list reader's options.
    pub(crate) fn options(&self, output: &Printer) -> Result<ListReadOptions> {
        let wrong =
            |name: &str, cause: &str| NodeError::new(Code::CliArguments).with("cause", format!("--{name}: {cause}"));
        // Use the API's parsers to get the explanation of why a value is invalid.
        let explain = |name: &str, problem: Option<Problem>| {
            let problem = problem.map(|problem| ProblemDetails::read(&problem.to_item(output.language())));
            wrong(name, &problem.unwrap_or_default().detail)
        };
        let product = self
            .product
            .as_deref()
            .map(|code| product_code(code).map_err(|_| explain("product", names::product(code).err())));
        let lot = self.lot.as_deref().map(|lot| names::lot(lot).map_err(|problem| explain("lot", Some(problem))));
        let expiry =
            self.expiry.as_deref().map(|text| day(text).ok_or_else(|| explain("expiry", names::day(text).err())));
        let orders = output.phrase("invalid.choice", &[("name", &"dates"), ("expected", &"dmy, mdy, ymd")]);
        let dates = self.dates.as_deref().map(|name| DateOrder::from_name(name).ok_or_else(|| wrong("dates", &orders)));
        let (product, lot) = (product.transpose()?, lot.transpose()?);
        Ok(ListReadOptions {
            product,
            lot,
            expiry: expiry.transpose()?,
            dates: dates.transpose()?,
            sheet: self.sheet.clone(),
        })
    }
}

/// Calls `act` on each part while showing a progress bar of rows.
fn for_each_part(parts: &[ImportChunk], mut act: impl FnMut(&ImportChunk) -> Result<()>) -> Result<()> {
    let bar = progress::bar(parts.iter().map(|part| part.len() as u64).sum());
    for part in parts {
        act(part)?;
        bar.inc(part.len() as u64);
    }
    bar.finish_and_clear();
    Ok(())
}

impl ImportTotals {
    /// Starts with the errors and notes found while parsing the list.
    fn from_list(list: &ParsedList, output: &Printer) -> Self {
        let [refused, notes] = [&list.faults, &list.notes]
            .map(|errors| errors.iter().map(|error| import::view(error, output.language())).collect());
        Self { refused, notes, refused_rows: list.refused_rows, ..Self::default() }
    }

    fn add(&mut self, part: &ImportChunk, answer: ImportResponse<ListPreview>) {
        let ImportResponse { list, stock, cases } = answer;
        let [products, lots] = part.counts(&list.fates.products, &list.fates.lots);
        self.products += products;
        self.lots += lots;
        self.packs += list.packs;
        self.cases += cases;
        self.add_stock(stock);
        self.rows.extend(list.rows);
        self.rows.truncate(MAX_LINES);
        // Report a product or lot only once, even if it occurs in several parts.
        let [refused, notes] = [list.refused, list.notes].map(|errors| {
            errors.into_iter().filter(|error| self.reported.insert(error.to_string())).collect::<Vec<_>>()
        });
        self.refused_rows += refused.len();
        self.refused.extend(refused);
        self.notes.extend(notes);
    }

    fn add_stock(&mut self, stock: ListedStock) {
        self.stock.batches += stock.batches;
        self.stock.packs += stock.packs;
        self.stock.outside_products += stock.outside_products;
        self.stock.own_products += stock.own_products;
        self.stock.is_opening |= stock.is_opening;
        self.stock.prices += stock.prices;
        self.stock.own_codes += stock.own_codes;
        self.stock.rows.extend(stock.rows);
        self.stock.rows.truncate(MAX_LINES);
    }

    /// Describes the quantities, if the list has any.
    fn stock_lines(&self, output: &Printer) -> Vec<String> {
        let ListedStock { batches, packs, rows, is_opening, prices, own_codes, .. } = &self.stock;
        let cells = |row: &ListedStockRow| {
            let outcome = output.phrase(
                match row.fate {
                    RowOutcome::New => "entry.receipt",
                    RowOutcome::Known => "entry.imported",
                    RowOutcome::Refused => "entry.refused",
                },
                &[],
            );
            [
                row.row.to_string(),
                row.product.trim_start_matches("1:").to_owned(),
                row.lot.clone(),
                [row.units.text(output.language()), row.location.as_deref().unwrap_or_default()]
                    .join(" ")
                    .trim()
                    .to_owned(),
                outcome,
                row.cost.clone().unwrap_or_default(),
                row.price.clone().unwrap_or_default(),
            ]
        };
        let count = self.stock.outside_products;
        let mut lines =
            Vec::from_iter((count > 0).then(|| output.phrase("label.import-outside", &[("count", &count)])));
        if *batches != OutcomeCounts::default() {
            lines.push(output.phrase("label.import-stock", &[("count", packs), ("known", &batches.known)]));
        }
        let booking = if *is_opening { "label.import-opening" } else { "label.import-purchase" };
        lines.extend((batches.new + count > 0).then(|| output.phrase(booking, &[])));
        if prices + own_codes > 0 {
            lines.push(output.phrase("label.import-terms", &[("count", prices), ("other", own_codes)]));
        }
        if !rows.is_empty() {
            lines.extend(table(output, "columns.import-stock", rows.iter().map(cells)));
        }
        lines
    }

    fn to_output(&self, code: &str, list: &ParsedList, output: &Printer) -> CommandOutput {
        let mut lines: Vec<String> = Vec::new();
        if !self.rows.is_empty() {
            lines = table(output, "columns.import", self.rows.iter().map(|row| row_cells(row, output)));
        }
        let all = list.packs.len().max(list.lots.len()).max(list.products.len());
        if !lines.is_empty() && all > self.rows.len() {
            lines.push(format!("… +{}", all - self.rows.len()));
        }
        if !list.cases.is_empty() {
            lines
                .push(output.phrase("label.import-cases", &[("count", &self.cases.new), ("known", &self.cases.known)]));
        }
        lines.extend(self.stock_lines(output));
        lines.extend(self.layout.iter().flat_map(|layout| list_columns::lines(&layout.columns, output)));
        for messages in [&self.refused, &self.notes] {
            lines.extend(messages.iter().take(MAX_LINES).map(|error| error_line(error, output)));
            if messages.len() > MAX_LINES {
                lines.push(format!("… +{}", messages.len() - MAX_LINES));
            }
        }
        let view = json!({
            "layout": self.layout,
            "products": self.products, "lots": self.lots, "packs": self.packs, "rows": self.rows,
            "refused_rows": self.refused_rows, "refused": self.refused, "notes": self.notes, "stock": self.stock,
            "cases": self.cases,
        });
        CommandOutput { lines, ..CommandOutput::message(self.summary_message(code), view) }
    }

    fn summary_message(&self, code: &str) -> OutputMessage {
        let known = self.products.known + self.lots.known + self.packs.known;
        let message = OutputMessage::new(code).with("products", self.products.new).with("lots", self.lots.new);
        message.with("packs", self.packs.new).with("known", known).with("refused", self.refused_rows)
    }
}

/// Shows the preview and prompts for confirmation. Returns false if not interactive.
fn is_confirmed(total: &ImportTotals, list: &ParsedList, output: &Printer) -> bool {
    if !io::stdin().is_terminal() || output.is_json() {
        return false;
    }
    let _ = output.show(&total.to_output("cli.import.preview", list, output));
    confirm::ask(&output.title(&OutputMessage::new("cli.import.question")))
}

/// Formats one row with its outcome.
fn row_cells(row: &ListRow, output: &Printer) -> [String; 7] {
    let outcome = output.title(&OutputMessage::new(match row.fate {
        RowOutcome::New => "cli.import.new",
        RowOutcome::Known => "cli.import.known",
        RowOutcome::Refused => "cli.import.refused",
    }));
    let [name, lot, expiry, serial] =
        [&row.name_en, &row.lot, &row.expiry, &row.serial].map(|text| text.clone().unwrap_or_default());
    [row.row.to_string(), row.product.trim_start_matches("1:").to_owned(), name, lot, expiry, serial, outcome]
}

fn error_line(error: &Value, output: &Printer) -> String {
    let ProblemDetails { title, detail, next, .. } = ProblemDetails::read(error);
    // A contract's sentence has its own full stop.
    let text = format!("{}. {detail} {next}", title.trim_end_matches(['.', '。']));
    // An error in a cell names its row itself.
    match error.get("row").filter(|_| error.get("column").is_none()) {
        Some(row) => output.phrase("label.import-row", &[("row", row), ("text", &text)]),
        None => text,
    }
}

/// Maximum number of rows, and of errors, in text output; JSON output has more.
const MAX_LINES: usize = 20;
