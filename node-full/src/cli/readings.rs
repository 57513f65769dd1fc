//! `medproof pack readings`: imports temperature loggers' files, and shows an item's readings.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result, with_scans},
    serials::{self, CodeInputArgs},
    table::{local_time_ms, table},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::{Args, Subcommand};
use medproof_basics::error::NodeError;
use medproof_lists::{Code as ListCode, MAX_LOGGER_BYTES};
use medproof_server::{
    packs::types::ItemIdentifier,
    readings::types::{ReadingSeries, ReadingsImport, ReadingsImportResult, TemperaturePeriod},
};
use serde_json::json;
use std::path::PathBuf;

/// Import and show temperature readings.
#[derive(Debug, Subcommand)]
pub(crate) enum ReadingsCommand {
    /// Record a temperature logger's file for packs, cases or pallets.
    Import(Box<ImportReadingsArgs>),
    /// Show the readings of a pack, case or pallet, with its limits and excursions.
    Show {
        /// The code, as a scanner reads it or as printed on the pack.
        scan: String,
    },
}

/// A logger's file and the items that it monitored.
#[derive(Debug, Args)]
pub(crate) struct ImportReadingsArgs {
    /// The logger's export, as CSV or text.
    log: PathBuf,
    #[command(flatten)]
    scans: CodeInputArgs,
    /// The time zone of the logger's clock, such as Asia/Shanghai or +08:00.
    #[arg(long, allow_hyphen_values = true)]
    zone: Option<String>,
    /// The order of day, month and year in the file: dmy, mdy or ymd.
    #[arg(long)]
    dates: Option<String>,
    /// The unit, if the file states none: C or F.
    #[arg(long)]
    unit: Option<String>,
    /// The heading or number of the temperature column, if the file has several.
    #[arg(long)]
    column: Option<String>,
    /// Ignore rows before this time, such as "2030-05-31 08:00".
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Ignore rows after this time.
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
}

impl ReadingsCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        match self {
            Self::Import(import) => import.perform(context),
            Self::Show { scan } => show(context, &serials::prefix_ssccs(vec![scan]).concat()),
        }
    }
}

impl ImportReadingsArgs {
    fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let Self { log, scans, zone, dates, unit, column, since, until } = self;
        let (items, bytes) = (serials::prefix_ssccs(scans.required()?), serials::read_file(&log)?);
        if bytes.len() > MAX_LOGGER_BYTES {
            return Err(NodeError::new(ListCode::Large).with("most", MAX_LOGGER_BYTES >> 20).into());
        }
        let request = ReadingsImport { items, file: STANDARD.encode(bytes), zone, dates, unit, column, since, until };
        let response =
            with_scans(NodeClient::new(context)?.post("/v1/readings/import", &[], &request), &request.items)?;
        Ok(CommandOutput::lines(import_lines(&context.output, &typed(&response)?), response))
    }
}

fn import_lines(output: &Printer, result: &ReadingsImportResult) -> Vec<String> {
    let [start, end, min, max] = period_cells(&result.range);
    let mut lines = vec![
        output.phrase("done.readings-import", &[("count", &result.measurements), ("recorded", &result.recorded)]),
        output.phrase("label.readings-range", &[("start", &start), ("end", &end), ("min", &min), ("max", &max)]),
    ];
    if result.skipped > 0 {
        let rows = result.skipped_rows.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        lines.push(output.phrase("note.readings-skipped", &[("count", &result.skipped), ("rows", &rows)]));
    }
    if result.gaps > 0 {
        lines.push(output.phrase("note.readings-gaps", &[("count", &result.gaps), ("minutes", &result.gap_minutes)]));
    }
    lines.extend(result.quarantined.iter().map(|item| quarantine_line(output, item)));
    lines.extend(
        result
            .held_batches
            .iter()
            .map(|batch| output.phrase("note.readings-held", &[("product", &batch.product), ("lot", &batch.lot)])),
    );
    lines
}

fn show(context: &CommandContext, scan: &str) -> Result<CommandOutput> {
    let (node, output) = (NodeClient::new(context)?, &context.output);
    let page = |from: usize| {
        typed::<ReadingSeries>(&node.get("/v1/readings", &[("code", scan), ("from", &from.to_string())])?)
    };
    let mut series = page(0)?;
    while series.readings.len() < series.total {
        let more = page(series.readings.len())?.readings;
        if more.is_empty() {
            break;
        }
        series.readings.extend(more);
    }
    let rows = series.readings.iter().map(|reading| {
        let [start, end, min, max] = period_cells(&reading.period);
        let mark = if reading.is_excursion { output.phrase("word.excursion", &[]) } else { String::new() };
        [start, end, min, max, reading.sscc.clone().unwrap_or_default(), mark]
    });
    let mut lines = table(output, "columns.readings", rows);
    if let Some(limits) = series.limits {
        let (min, max) = (celsius(limits.min_decicelsius), celsius(limits.max_decicelsius));
        let (allowed, minutes) = (limits.cumulative_minutes, series.excursion_minutes);
        let summary = output.phrase(
            "label.readings-limits",
            &[("min", &min), ("max", &max), ("allowed", &allowed), ("minutes", &minutes)],
        );
        lines.extend([String::new(), summary]);
    }
    if !series.excursions.is_empty() {
        lines.extend(table(output, "columns.excursions", series.excursions.iter().map(period_cells)));
    }
    lines.extend(series.is_quarantined.then(|| quarantine_line(output, &series.item)));
    Ok(CommandOutput::lines(lines, json!(series)))
}

fn quarantine_line(output: &Printer, item: &ItemIdentifier) -> String {
    let parts: Vec<&str> = [&item.product, &item.serial, &item.sscc].into_iter().filter_map(Option::as_deref).collect();
    output.phrase("note.readings-quarantined", &[("code", &parts.join(" "))])
}

fn period_cells(period: &TemperaturePeriod) -> [String; 4] {
    let (min, max) = (celsius(period.min_decicelsius), celsius(period.max_decicelsius));
    [local_time_ms(period.start_ms), local_time_ms(period.end_ms), min, max]
}

fn celsius(decicelsius: i16) -> String {
    format!("{:.1}", f64::from(decicelsius) / 10.0)
}
