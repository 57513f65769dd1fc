//! `medproof pack readings`: imports temperature loggers' files, and shows an item's readings.

use super::{
    CommandContext,
    fhir_cells::{patient_cells, record_cells},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    readings_import::ImportReadingsArgs,
    serials,
    table::{local_time_ms, table},
};
use clap::Subcommand;
use medproof_lists::OFF_SCALE_MILLICELSIUS;
use medproof_server::{
    packs::types::ItemIdentifier,
    readings::types::{ExposedDoses, ReadingSeries, TemperaturePeriod},
};
use serde_json::{Value, json};

/// Import and show temperature readings.
#[derive(Debug, Subcommand)]
pub(crate) enum ReadingsCommand {
    /// Record a temperature logger's file for a location, or for packs, cases or batches.
    Import(Box<ImportReadingsArgs>),
    /// Show the readings of a pack, case or pallet, with its limits and excursions.
    Show {
        /// The code, as a scanner reads it or as printed on the pack.
        #[arg(required_unless_present = "location")]
        scan: Option<String>,
        /// The location that the logger monitored, such as a refrigerator.
        #[arg(long, conflicts_with = "scan")]
        location: Option<String>,
    },
    /// List the patients who got stock after it may have been spoiled.
    Patients {
        /// The ID of the alert that the import raised.
        alert: String,
    },
}

impl ReadingsCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        match self {
            Self::Import(import) => import.perform(context),
            Self::Show { location: Some(location), .. } => show(context, ("location", &location)),
            Self::Show { scan, .. } => show(context, ("code", &serials::prefix_ssccs(Vec::from_iter(scan)).concat())),
            Self::Patients { alert } => patients(context, &alert),
        }
    }
}

fn patients(context: &CommandContext, alert: &str) -> Result<CommandOutput> {
    let response = NodeClient::new(context)?.get("/v1/readings/patients", &[("alert", alert)])?;
    let ExposedDoses { doses, .. } = typed(&response)?;
    let rows = doses.iter().map(|dose| {
        let [id, name, birth_date, _, number] = patient_cells(&dose.patient);
        let [_, day, medicine, ..] = record_cells(&dose.record, context.output.language());
        let mut contacts = dose.patient.get("telecom").and_then(Value::as_array).into_iter().flatten();
        let phone = contacts.find(|contact| contact["system"] == "phone").and_then(|contact| contact["value"].as_str());
        [id, name, birth_date, number, phone.unwrap_or_default().to_owned(), day, medicine, dose.batch.lot.clone()]
    });
    let mut lines = table(&context.output, "columns.exposed-doses", rows);
    lines.push(context.output.phrase("note.readings-doses", &[("count", &doses.len())]));
    Ok(CommandOutput::lines(lines, response))
}

fn show(context: &CommandContext, subject: (&str, &str)) -> Result<CommandOutput> {
    let (node, output) = (NodeClient::new(context)?, &context.output);
    let page =
        |from: usize| typed::<ReadingSeries>(&node.get("/v1/readings", &[subject, ("from", &from.to_string())])?);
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

pub(super) fn quarantine_line(output: &Printer, item: &ItemIdentifier) -> String {
    let parts: Vec<&str> = [&item.product, &item.serial, &item.sscc].into_iter().filter_map(Option::as_deref).collect();
    output.phrase("note.readings-quarantined", &[("code", &parts.join(" "))])
}

pub(super) fn period_cells(period: &TemperaturePeriod) -> [String; 4] {
    let (min, max) = (celsius(period.min_decicelsius), celsius(period.max_decicelsius));
    [local_time_ms(period.start_ms), local_time_ms(period.end_ms), min, max]
}

pub(super) fn celsius(decicelsius: i16) -> String {
    match i32::from(decicelsius) * 100 / OFF_SCALE_MILLICELSIUS {
        0 => format!("{:.1}", f64::from(decicelsius) / 10.0),
        1.. => "HI".to_owned(),
        _ => "LO".to_owned(),
    }
}
