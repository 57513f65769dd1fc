//! `medproof alert`: lists alerts, reports suspect packs, and confirms or dismisses a suspicion.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    contract::activity_text,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    table::{local_time_ms, table},
};
use clap::{Subcommand, ValueEnum};
use medproof_basics::alert::{Alert, AlertList, AlertOutcomeKind, NewAlertOutcome};
use medproof_server::{
    contracts::types::{ActivityEntry, BilingualText},
    http::path_segment,
    packs::types::ItemIdentifier,
    suspects::types::{AlertDetails, FollowUpState, NewSuspicion, SuspectReason, SuspectStatus},
};
use serde::Deserialize;
use serde_json::Value;

/// Review alerts, and report suspect packs.
#[derive(Debug, Subcommand)]
pub(crate) enum AlertCommand {
    /// List alerts, newest first.
    List {
        /// Only alerts that nobody has reviewed.
        #[arg(long)]
        open: bool,
        /// Only entries older than the one with this ID.
        #[arg(long, value_name = "ID")]
        before: Option<String>,
    },
    /// Show an alert, and whether its packs are reported and quarantined.
    Show {
        /// The alert's ID.
        id: String,
    },
    /// Raise an alert for a suspect pack, and quarantine it if it is in stock.
    Report {
        /// The code on the suspect pack.
        code: String,
        /// The reason for the suspicion.
        #[arg(long, value_enum, default_value_t = SuspectReason::LooksFalsified)]
        reason: SuspectReason,
        /// Report a typed code that is not registered, after comparing it with the pack.
        #[arg(long)]
        confirmed: bool,
    },
    /// Confirm a suspicion: report the pack to the regulator and its issuer, and quarantine it.
    Confirm {
        /// The alert's ID.
        id: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Close an alert as a false alarm.
    Dismiss {
        /// The alert's ID.
        id: String,
        /// The cause of the false alarm.
        #[arg(long, value_enum, default_value_t = FalseAlarm::Procedural)]
        cause: FalseAlarm,
    },
}

/// The cause of a false alarm.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum FalseAlarm {
    /// A handling error, such as a double scan.
    Procedural,
    /// A fault of a scanner or a program.
    Technical,
}

/// The details of an alert with the cause `contract`.
#[derive(Deserialize)]
struct ContractAlert {
    contract: String,
    title: BilingualText,
    activity: ActivityEntry,
}

/// The details of an alert with the cause `return`.
#[derive(Deserialize)]
struct ReturnAlert {
    sender: u32,
    consignee: u32,
    index: u64,
    count: u64,
}

impl AlertCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let settle = |id: &str, outcome| node.post(&path(id), &[], &NewAlertOutcome { outcome });
        let id = match self {
            Self::List { open, before } => {
                let query =
                    open.then_some(("open", "true")).into_iter().chain(before.as_deref().map(|id| ("before", id)));
                return list(&context.output, node.get("/v1/alerts", &query.collect::<Vec<_>>())?);
            }
            Self::Show { id } => id,
            Self::Report { code, reason, confirmed } => {
                typed::<Alert>(&node.post(
                    "/v1/alerts",
                    &[],
                    &NewSuspicion { code, reason, signs: Vec::new(), confirmed, quarantine: true },
                )?)?
                .id
            }
            Self::Confirm { id, confirmation } => {
                confirmation.require_for(&context.output, "ask.alert-confirm", || id.clone())?;
                settle(&id, AlertOutcomeKind::Confirmed).map(|_| id)?
            }
            Self::Dismiss { id, cause } => {
                let outcome = match cause {
                    FalseAlarm::Procedural => AlertOutcomeKind::Procedural,
                    FalseAlarm::Technical => AlertOutcomeKind::Technical,
                };
                settle(&id, outcome).map(|_| id)?
            }
        };
        show(context, node.get(&path(&id), &[])?)
    }
}

fn list(output: &Printer, found: Value) -> Result<CommandOutput> {
    let AlertList { alerts, next } = typed(&found)?;
    let mut lines = table(output, "columns.alerts", alerts.iter().map(|alert| cells(output, alert)));
    lines.extend(next.map(|id| output.phrase("note.older-entries", &[("id", &id)])));
    Ok(CommandOutput::lines(lines, found))
}

fn show(context: &CommandContext, found: Value) -> Result<CommandOutput> {
    let (AlertDetails { alert, packs, waiting_reports, .. }, output) = (typed(&found)?, &context.output);
    let mut lines = table(output, "columns.alerts", [cells(output, &alert)]);
    if let Ok(ForwardedAlert { reporter }) = typed(&alert.details) {
        let member = DisplayNameResolver::new(context).member(reporter);
        lines.push(output.phrase("note.alert-reporter", &[("member", &member), ("count", &waiting_reports)]));
    }
    if let Ok(ContractAlert { contract, title, activity }) = typed(&alert.details) {
        let (title, member) = (title.get(output.language()), DisplayNameResolver::new(context).member(activity.member));
        lines.push(output.phrase("note.alert-contract", &[("id", &contract), ("title", &title), ("member", &member)]));
    }
    if let Ok(ReturnAlert { sender, consignee, index, count }) = typed(&alert.details) {
        let labels = DisplayNameResolver::new(context);
        let (sender, consignee) = (labels.member(sender), labels.member(consignee));
        lines.push(output.phrase(
            "note.alert-return",
            &[("sender", &sender), ("consignee", &consignee), ("index", &index), ("count", &count)],
        ));
    }
    if !packs.is_empty() {
        lines.push(String::new());
        lines.extend(table(output, "columns.suspects", packs.iter().map(|pack| pack_cells(output, pack))));
    }
    Ok(CommandOutput::lines(lines, found))
}

fn cells(output: &Printer, alert: &Alert) -> [String; 5] {
    let state = match alert.outcome.as_ref().map(|outcome| outcome.what) {
        None => "word.alert-open",
        Some(AlertOutcomeKind::UnderInvestigation) => "word.alert-investigated",
        Some(AlertOutcomeKind::Confirmed) => "word.alert-confirmed",
        Some(AlertOutcomeKind::Procedural | AlertOutcomeKind::Technical) => "word.alert-dismissed",
    };
    let title = output.title(&OutputMessage::new(&alert.code));
    let problem = match (alert.cause.as_str(), typed(&alert.details)) {
        ("report", _) => output.phrase("word.suspect-patient-report", &[]),
        ("contract", Ok(ContractAlert { contract, activity, .. })) => {
            let title = format!("{title} ({contract})");
            output
                .phrase("label.catalogue-message", &[("title", &title), ("detail", &activity_text(output, &activity))])
        }
        _ => title,
    };
    [alert.id.clone(), local_time_ms(alert.time_ms), output.phrase(state, &[]), problem, first_item(alert)]
}

/// The details of an alert that another member has reported.
#[derive(Deserialize)]
struct ForwardedAlert {
    reporter: u32,
}

/// The details of an alert about one or several packs or units.
#[derive(Deserialize)]
struct ItemAlert {
    item: Option<ItemIdentifier>,
    #[serde(default)]
    items: Vec<ItemIdentifier>,
}

/// The details of an alert about a scan.
#[derive(Deserialize)]
struct ScanAlert {
    code: String,
}

/// Returns the code of the first pack or unit that an alert names.
fn first_item(alert: &Alert) -> String {
    if let Ok(ItemAlert { item, items }) = typed(&alert.details)
        && let Some(ItemIdentifier { product, serial, sscc }) = item.or_else(|| items.into_iter().next())
    {
        return [product, serial, sscc].into_iter().flatten().collect::<Vec<_>>().join(" ");
    }
    typed(&alert.details).map(|ScanAlert { code }| code.replace('\u{1d}', " ")).unwrap_or_default()
}

fn pack_cells(output: &Printer, status: &SuspectStatus) -> [String; 5] {
    let reason = match status.pack.reason {
        SuspectReason::Other => "word.suspect-other",
        SuspectReason::DispensedTwice => "word.suspect-dispensed-twice",
        SuspectReason::NotRegistered => "word.suspect-not-registered",
        SuspectReason::Mislabelled => "word.suspect-mislabelled",
        SuspectReason::LooksFalsified => "word.suspect-looks-falsified",
        SuspectReason::HeldElsewhere => "word.suspect-held-elsewhere",
        SuspectReason::PatientReport => "word.suspect-patient-report",
    };
    let step = |state| match state {
        None => "word.step-not-in-stock",
        Some(FollowUpState::NotStarted) => "word.step-not-started",
        Some(FollowUpState::Pending) => "word.step-pending",
        Some(FollowUpState::Recorded) => "word.step-recorded",
    };
    let [reason, report, quarantine] =
        [reason, step(Some(status.report)), step(status.quarantine)].map(|key| output.phrase(key, &[]));
    [status.pack.product.clone(), status.pack.serial.clone(), reason, report, quarantine]
}

fn path(id: &str) -> String {
    format!("/v1/alerts/{}", path_segment(id))
}
