//! `medproof pack readings import`: previews and imports a temperature logger's file.

use super::{
    CommandContext, list_columns,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, Printer, Result, with_scans},
    readings::{celsius, period_cells, quarantine_line},
    serials::{self, CodeInputArgs},
    stock_tables::Locations,
    table::table,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use jiff::{Timestamp, tz::TimeZone};
use medproof_basics::{error::NodeError, messages::Language};
use medproof_lists::{Code as ListCode, MAX_LOGGER_BYTES};
use medproof_server::readings::types::{
    AssessedStock, LogImport, LogPreview, ReadingsImport, ReadingsImportResult, StockFate, TemperatureFinding,
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, path::PathBuf};

/// A logger's file and the stock that it monitored.
#[derive(Debug, Args)]
pub(crate) struct ImportReadingsArgs {
    /// The logger's export, as CSV, text or a workbook.
    log: PathBuf,
    #[command(flatten)]
    scans: CodeInputArgs,
    /// The location that the logger monitored, such as a refrigerator.
    #[arg(long, conflicts_with_all = ["codes", "file"])]
    location: Option<String>,
    /// Show how the file is read and what would be put on hold, and record nothing.
    #[arg(long)]
    dry_run: bool,
    /// The time zone of the logger's clock, such as Asia/Shanghai or +08:00.
    #[arg(long, allow_hyphen_values = true)]
    zone: Option<String>,
    /// The order of day, month and year in the file: dmy, mdy or ymd.
    #[arg(long)]
    dates: Option<String>,
    /// The unit, if the file states none: C or F.
    #[arg(long)]
    unit: Option<String>,
    /// Choose a column's field, as in `temperature=3`, `min=Low` or `ignore=Room`; may be given more than once. A column
    /// alone is the only probe to read.
    #[arg(long = "column", value_name = "COLUMN")]
    columns: Vec<String>,
    /// The number of the heading row, if the file has several tables.
    #[arg(long, value_name = "ROW")]
    heading_row: Option<u32>,
    /// The device, if the file has several.
    #[arg(long)]
    device: Option<String>,
    /// The action for stock that was present during a gap or an unexplained alarm.
    #[arg(long, value_parser = ["hold", "alert"])]
    unknown: Option<String>,
    /// Ignore rows before this time, such as "2030-05-31 08:00".
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Ignore rows after this time.
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
}

impl ImportReadingsArgs {
    pub(super) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let output = &context.output;
        let is_dry_run = self.dry_run;
        let request = self.into_request()?;
        let node = NodeClient::new(context)?;
        let post = |path| with_scans(node.post(path, &[], &request), &request.log.items);
        let response = post("/v1/readings/preview")?;
        let preview: LogPreview = typed(&response)?;
        let mut lines = list_columns::lines(&preview.columns, output);
        if let Some(mut question) = preview.question {
            if let (true, Some(members)) = (output.is_json(), question.as_object_mut()) {
                members
                    .extend([("columns".into(), json!(preview.columns)), ("devices".into(), json!(preview.devices))]);
            } else {
                lines.extend(
                    preview.devices.iter().map(|name| output.phrase("label.readings-device", &[("name", name)])),
                );
                let _ = output.show(&CommandOutput::lines(lines, Value::Null));
            }
            return Err(CommandError::Refused(question));
        }
        let places = Locations::read(context, &node)?;
        if let Some(result) = preview.result.filter(|_| is_dry_run) {
            lines.push(String::new());
            lines.extend(summary_lines(output, &result));
            lines.extend(stock_lines(output, &places, &result.stock, "word.readings-will-hold"));
            lines.push(output.phrase("note.readings-dry-run", &[]));
            return Ok(CommandOutput::lines(lines, response));
        }
        let response = post("/v1/readings/import")?;
        Ok(CommandOutput::lines(result_lines(output, &places, &typed(&response)?), response))
    }

    fn into_request(self) -> Result<LogImport> {
        let Self { log, scans, location, zone, dates, unit, columns, since, until, .. } = self;
        let items = if location.is_some() { Vec::new() } else { serials::prefix_ssccs(scans.required()?) };
        let bytes = serials::read_file(&log)?;
        if bytes.len() > MAX_LOGGER_BYTES {
            return Err(NodeError::new(ListCode::Large).with("most", MAX_LOGGER_BYTES >> 20).into());
        }
        let (choices, mut probes): (Vec<_>, Vec<_>) = columns.into_iter().partition(|choice| choice.contains('='));
        let mut request = LogImport::default();
        request.log = ReadingsImport {
            items,
            file: STANDARD.encode(bytes),
            zone,
            dates,
            unit,
            column: probes.pop(),
            since,
            until,
        };
        request.columns = probes.iter().map(|probe| format!("temperature={probe}")).chain(choices).collect();
        request.location = location;
        request.heading_row = self.heading_row;
        request.device = self.device;
        request.hold_unknown = self.unknown.map(|action| action == "hold");
        Ok(request)
    }
}

fn result_lines(output: &Printer, places: &Locations, result: &ReadingsImportResult) -> Vec<String> {
    let mut lines =
        vec![output.phrase("done.readings-import", &[("count", &result.measurements), ("recorded", &result.recorded)])];
    lines.extend(summary_lines(output, result));
    lines.extend(stock_lines(output, places, &result.stock, "word.readings-held"));
    if result.quarantined.len() <= MAX_LISTED_ITEMS {
        lines.extend(result.quarantined.iter().map(|item| quarantine_line(output, item)));
    }
    for batch in &result.held_batches {
        lines.push(output.phrase("note.readings-held", &[("product", &batch.product), ("lot", &batch.lot)]));
    }
    lines.extend(result.alert.iter().map(|id| output.phrase("note.readings-alert", &[("id", id)])));
    lines
}

fn summary_lines(output: &Printer, result: &ReadingsImportResult) -> Vec<String> {
    let [start, end, min, max] = period_cells(&result.range);
    let end = format!("{end} ({})", Timestamp::now().to_zoned_datetime(TimeZone::system()).strftime("%:Q"));
    let mut lines =
        vec![output.phrase("label.readings-range", &[("start", &start), ("end", &end), ("min", &min), ("max", &max)])];
    lines.extend(
        [min, max]
            .iter()
            .any(|text| text.contains(char::is_alphabetic))
            .then(|| output.phrase("note.readings-off-scale", &[])),
    );
    lines.extend(result.stated_zone.iter().map(|zone| output.phrase("note.readings-zone", &[("zone", zone)])));
    if !result.unread_columns.is_empty() {
        lines.push(output.phrase("note.readings-unread", &[("names", &output.list(&result.unread_columns))]));
    }
    lines.extend(result.ends_outside.then(|| output.phrase("note.readings-ends-outside", &[])));
    if result.skipped > 0 {
        let rows = result.skipped_rows.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        lines.push(output.phrase("note.readings-skipped", &[("count", &result.skipped), ("rows", &rows)]));
    }
    if result.gaps > 0 {
        lines.push(output.phrase("note.readings-gaps", &[("count", &result.gaps), ("minutes", &result.gap_minutes)]));
    }
    lines
}

fn stock_lines(output: &Printer, places: &Locations, stock: &[AssessedStock], hold_phrase: &str) -> Vec<String> {
    if stock.is_empty() {
        return vec![output.phrase("note.readings-no-stock", &[])];
    }
    let word = |kind: &str, value: Value| output.phrase(&format!("{kind}.{}", value.as_str().unwrap_or_default()), &[]);
    let cells = |line: &AssessedStock| {
        let is_chinese =
            line.name_en.is_empty() || (output.language() == Language::Chinese && !line.name_zh.is_empty());
        [
            if is_chinese { line.name_zh.clone() } else { line.name_en.clone() },
            line.number.clone(),
            line.quantity.as_ref().map(|quantity| quantity.text(output.language()).to_owned()).unwrap_or_default(),
            if line.fate == StockFate::OnHand { places.of(line.ward) } else { word("stock-fate", json!(line.fate)) },
            line.limits
                .map(|limits| format!("{}…{}", celsius(limits.min_decicelsius), celsius(limits.max_decicelsius)))
                .unwrap_or_default(),
            line.limits
                .map(|limits| format!("{}/{}", line.excursion_minutes, limits.cumulative_minutes))
                .unwrap_or_default(),
            word("temperature-finding", json!(line.finding)),
            if line.is_put_on_hold { output.phrase(hold_phrase, &[]) } else { String::new() },
        ]
    };
    let mut lines = vec![String::new()];
    lines.extend(table(output, "columns.assessed-stock", stock.iter().map(cells)));
    let advice = stock.iter().filter_map(|line| match (line.finding, line.fate) {
        (TemperatureFinding::Exceeded, StockFate::SentOn) => Some("note.readings-sent-on"),
        (TemperatureFinding::Unknown, StockFate::OnHand) if !line.is_put_on_hold => Some("note.readings-unknown"),
        (TemperatureFinding::NoLimits, _) => Some("note.readings-no-limits"),
        _ => None,
    });
    lines.extend(advice.collect::<BTreeSet<_>>().into_iter().map(|key| output.phrase(key, &[])));
    lines
}

const MAX_LISTED_ITEMS: usize = 20;
