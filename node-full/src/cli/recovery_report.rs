//! Tells the operator what a restore, a recovery or its rehearsal brought back, and what is left to do.

use super::{
    CommandContext,
    output::{CommandOutput, Printer, Result},
};
use medproof_basics::{clock::format_second, config::Config, error::NodeError};
use medproof_core::header::UnixMillis;
use medproof_ledger::recovery_key;
use medproof_recovery::{ChainOutcome, Completeness, Contents, RecoveryReport};
use serde_json::{Value, json};

/// Describes a finished takeover. The phrase `next` says how to go on.
pub(super) fn of_takeover(context: &CommandContext, report: &RecoveryReport, next: &str) -> Result<CommandOutput> {
    let output = &context.output;
    let mut lines = vec![output.phrase("recovery.done", &[("path", &context.folder.path().display())])];
    lines.extend(findings(output, report));
    if report.completeness != Completeness::Complete {
        lines.extend(loss_lines(output, &report.contents, report.complete_ms));
    }
    lines.extend(chain_lines(context, &report.chain)?);
    lines.extend((report.completeness == Completeness::Copy).then(|| output.phrase("recovery.copy-in-use", &[])));
    lines.extend(["recovery.old-node", next].map(|key| output.phrase(key, &[])));
    let mut view = view(output, report);
    if let (ChainOutcome::Successor { .. }, Some(Value::Object(chain))) = (&report.chain, view.get_mut("chain")) {
        chain.insert("signed".into(), json!(is_succession_signed(context)? == Some(true)));
        chain.insert("partial".into(), json!(recovery_key::is_partial(&context.folder)?));
    }
    Ok(CommandOutput::lines(lines, view))
}

/// Describes a rehearsal. It fails on any damage, also if a recovery would get around it, and unless the backup `is_current`.
pub(super) fn of_rehearsal(output: &Printer, report: &RecoveryReport, is_current: bool) -> CommandOutput {
    let has_passed = is_current
        && problems(report).next().is_none()
        && !matches!(report.completeness, Completeness::Damaged | Completeness::Ended);
    let mut lines = vec![output.phrase(if has_passed { "recovery.verified" } else { "recovery.not-verified" }, &[])];
    lines.extend(findings(output, report));
    let chain = match report.chain {
        ChainOutcome::Continues | ChainOutcome::Follows => "recovery.would-continue",
        ChainOutcome::NewKey { .. } => "recovery.would-new-key",
        ChainOutcome::Successor { .. } => "recovery.would-succeed",
    };
    lines.push(output.phrase(chain, &[]));
    let mut view = view(output, report);
    // The rehearsal's key and anchor are gone, and a real recovery makes others.
    if let Some(Value::Object(chain)) = view.get_mut("chain") {
        chain.retain(|name, _| name == "outcome");
    }
    CommandOutput { exit: u8::from(!has_passed), ..CommandOutput::lines(lines, view) }
}

/// Summarises the data, and names missing keys.
pub(super) fn contents_lines(output: &Printer, contents: &Contents) -> Vec<String> {
    let summary = output.phrase(
        "recovery.contents",
        &[
            ("height", &contents.height),
            ("events", &contents.entries),
            ("accounts", &contents.open_accounts.len()),
            ("audit", &contents.audit_entries),
        ],
    );
    let patients = match contents.patients {
        Some(count) => output.phrase("recovery.patients", &[("count", &count)]),
        None => output.phrase("recovery.no-patients", &[]),
    };
    let problems = contents.key_problems.iter().map(|problem| output.detail(&problem.into()));
    [summary, patients].into_iter().chain(problems).collect()
}

/// Says what may be missing after `complete_ms`, and lists the access that may have been withdrawn since.
pub(super) fn loss_lines(output: &Printer, contents: &Contents, complete_ms: u64) -> [String; 3] {
    let (accounts, keys) = (output.list(&contents.open_accounts), output.list(&contents.valid_api_keys));
    [
        output.phrase("recovery.may-be-missing", &[("time", &time(complete_ms))]),
        output.phrase("recovery.lost-patients", &[]),
        output.phrase("recovery.access", &[("accounts", &accounts), ("keys", &keys)]),
    ]
}

/// Says how the node takes part in its chain from now on.
pub(super) fn chain_lines(context: &CommandContext, chain: &ChainOutcome) -> Result<Vec<String>> {
    let (output, config) = (&context.output, Config::load(&context.folder)?);
    Ok(match chain {
        ChainOutcome::Continues => vec![output.phrase("recovery.continues", &[])],
        ChainOutcome::Follows => vec![output.phrase("recovery.follows", &[])],
        ChainOutcome::NewKey { old_key, key } => {
            vec![output.phrase("recovery.new-key", &[("old", old_key), ("key", key)])]
        }
        ChainOutcome::Successor { fingerprint } => {
            let anchor = context.folder.anchor();
            let has_servers = config.postgres.is_some() || config.objects.is_some() || !config.witnesses.is_empty();
            let phrases = match is_succession_signed(context)? {
                None => ["recovery.successor", "paper-key.missing"],
                Some(false) => ["paper-key.successor", "paper-key.unsigned"],
                Some(true) if recovery_key::is_partial(&context.folder)? => {
                    ["paper-key.successor", "paper-key.partial"]
                }
                Some(true) => ["paper-key.successor", "paper-key.signed"],
            };
            let phrases = phrases.into_iter().chain(has_servers.then_some("recovery.successor-servers"));
            phrases
                .map(|key| output.phrase(key, &[("fingerprint", fingerprint), ("path", &anchor.display())]))
                .collect()
        }
    })
}

/// Returns whether the successor chain that has just started is signed, or `None` without a paper key.
fn is_succession_signed(context: &CommandContext) -> Result<Option<bool>> {
    let is_signed = recovery_key::unsigned(&context.folder)?.is_empty();
    Ok(recovery_key::commitment(&context.folder)?.map(|_| is_signed))
}

/// Formats Unix ms as local time, rounded down to the second.
pub(super) fn time(time_ms: u64) -> String {
    format_second(UnixMillis(time_ms))
}

fn findings(output: &Printer, report: &RecoveryReport) -> Vec<String> {
    let mut lines =
        vec![output.phrase("recovery.location", &[("path", &report.location), ("time", &time(report.complete_ms))])];
    lines.extend(contents_lines(output, &report.contents));
    lines.extend(report.damage.iter().map(|damage| output.detail(&damage.into())));
    let completeness = match report.completeness {
        Completeness::Complete if !report.contents.key_problems.is_empty() => return lines,
        Completeness::Ended => "recovery.is-ended",
        Completeness::Complete => "recovery.is-complete",
        Completeness::Asynchronous => "recovery.is-asynchronous",
        Completeness::Copy => "recovery.is-copy",
        Completeness::Damaged => "recovery.is-damaged",
    };
    lines.push(output.phrase(completeness, &[]));
    lines
}

fn problems(report: &RecoveryReport) -> impl Iterator<Item = &NodeError> {
    report.contents.key_problems.iter().chain(&report.damage)
}

fn view(output: &Printer, report: &RecoveryReport) -> Value {
    let mut view = json!(report);
    if let Value::Object(fields) = &mut view {
        fields.insert("problems".into(), problems(report).map(|problem| output.view(&problem.into())).collect());
    }
    view
}
