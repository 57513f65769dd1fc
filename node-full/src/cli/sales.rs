//! `medproof sales`: a period's dispensings with their trace codes, and their comparison with an uploaded list.

use super::{
    CommandContext, export,
    labels::DisplayNameResolver,
    list_args::{PageArgs, PeriodArgs},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    progress,
    stock_value::money,
    table::{local_time_ms, table},
};
use clap::Subcommand;
use medproof_basics::folder;
use medproof_pharmacy::queries::sales::types::{Progress, SaleLine, SaleList, TraceCodeComparison, TraceCodeFinding};
use serde_json::Value;
use std::path::PathBuf;

/// List, export and compare a period's dispensings and their trace codes.
#[derive(Debug, Subcommand)]
pub(crate) enum SalesCommand {
    /// List the dispensings and returns with their prices, newest first.
    List {
        #[command(flatten)]
        period: PeriodArgs,
        /// Show only this medicine, given by its code.
        #[arg(long)]
        product: Option<String>,
        #[command(flatten)]
        page: PageArgs,
    },
    /// Save the dispensings and returns as a spreadsheet. Nothing is sent to the insurer.
    Export {
        #[command(flatten)]
        period: PeriodArgs,
        /// The output file, ending in `.xlsx` or `.csv`.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Compare the dispensings with the trace codes that the hospital's system uploaded.
    Compare {
        /// A CSV or Excel file with a column of trace codes.
        file: PathBuf,
        #[command(flatten)]
        period: PeriodArgs,
        /// The name of the sheet to read.
        #[arg(long, value_name = "NAME")]
        sheet: Option<String>,
        /// Choose a column's field: code, split, kind, reversal, quantity, result, uploaded, error-code or ignore.
        #[arg(long = "column", value_name = "FIELD=COLUMN")]
        columns: Vec<String>,
    },
}

impl SalesCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (node, output) = (NodeClient::new(context)?, &context.output);
        match self {
            Self::List { period, product, page } => {
                let mut query = period.query();
                query.extend(product.as_deref().map(|product| ("product", product)));
                let view = page.get(&node, "/v1/sales", &query)?;
                let SaleList { total, lines, .. } = typed(&view)?;
                let mut lines = table(output, "columns.sales", lines.into_iter().map(|line| sale_cells(output, line)));
                lines.extend(page.rest(output, total));
                Ok(CommandOutput::lines(lines, view))
            }
            Self::Export { period, out } => export::save(context, "/v1/sales/export", &period.query(), &out),
            Self::Compare { file, period, sheet, columns } => {
                let columns = columns.join("\n");
                let mut query = period.query();
                query.extend(sheet.as_deref().map(|sheet| ("sheet", sheet)));
                query.extend((!columns.is_empty()).then_some(("columns", columns.as_str())));
                query.push(("progress", "true"));
                let bar = progress::bar(100);
                let show =
                    |line: &Value| typed(line).into_iter().for_each(|it: Progress| bar.set_position(it.percent.into()));
                let view = node.post_file_for_lines("/v1/sales/compare", &query, &folder::read(&file)?, show);
                bar.finish_and_clear();
                let view = view?;
                Ok(CommandOutput::lines(comparison_lines(context, typed(&view)?), view))
            }
        }
    }
}

fn sale_cells(output: &Printer, line: SaleLine) -> [String; 8] {
    [
        local_time_ms(line.time_ms),
        output.word("sale", line.kind),
        line.name,
        line.lot,
        line.code.unwrap_or_default(),
        line.quantity.text(output.language()).to_owned(),
        money(output, line.amount.as_deref()),
        line.staff.unwrap_or_default(),
    ]
}

fn comparison_lines(context: &CommandContext, comparison: TraceCodeComparison) -> Vec<String> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let TraceCodeComparison {
        from, to, listed, matched, without_code, counts, findings, unread_sheets, columns, ..
    } = comparison;
    let (count, shown) = (counts.values().sum::<usize>(), findings.len());
    let mut names = std::collections::BTreeMap::new();
    let row = |finding: TraceCodeFinding| {
        let flags = [(finding.is_split, "word.split-pack"), (finding.is_inpatient, "word.inpatient")];
        let flags: Vec<_> =
            flags.iter().filter(|(is_set, _)| *is_set).map(|(_, key)| output.phrase(key, &[])).collect();
        let name =
            finding.product.map(|code| names.entry(code).or_insert_with_key(|code| labels.product(code)).clone());
        let place = |(at, row): (usize, &u32)| {
            finding.sheets.get(at).map_or_else(|| row.to_string(), |sheet| format!("{sheet}!{row}"))
        };
        [
            output.word("trace-finding", finding.kind),
            finding.code.unwrap_or_default(),
            name.unwrap_or_default(),
            output.list(&finding.rows.iter().enumerate().map(place).collect::<Vec<_>>()),
            finding.time_ms.map(local_time_ms).unwrap_or_default(),
            output.list(&flags),
        ]
    };
    let mut lines = super::list_columns::lines(&columns, output);
    lines.extend(table(output, "columns.trace-findings", findings.into_iter().map(row)));
    lines.push(output.phrase(
        "note.trace-comparison",
        &[
            ("from", &from),
            ("to", &to),
            ("listed", &listed),
            ("matched", &matched),
            ("count", &count),
            ("other", &without_code),
        ],
    ));
    lines.extend(
        (!unread_sheets.is_empty())
            .then(|| output.phrase("note.unread-sheets", &[("names", &output.list(&unread_sheets))])),
    );
    lines.extend((shown < count).then(|| output.phrase("note.first-findings", &[("count", &shown)])));
    lines
}
