//! `medproof doctor`: checks for problems that would prevent the node from running, and lists its warnings.

use super::{
    CommandContext, backup, connectivity,
    output::{CommandError, CommandOutput, OutputMessage, Result},
    run_file::RunningNodeInfo,
    server_checks, status,
};
use medproof_basics::{
    clock::{Clock, FUTURE_TOLERANCE_MS},
    code::Code,
    config::Config,
    error::{self, NodeError},
    folder::DataFolder,
    keyring,
};
use medproof_consensus::predict_role;
use medproof_ledger::{
    chain, consensus_errors, genesis_file,
    node::{store_key, validator_key},
};
use medproof_server::{
    status::{
        service::{
            clock_guard,
            warnings::{CheckInput, require_disk_space},
        },
        types::{NodeWarning, WarningSeverity},
    },
    tls::TlsCertificate,
};
use medproof_store::{Store, StoreOptions, read_newest};
use serde_json::{Value, json};
use std::{
    fs,
    net::{SocketAddr, TcpListener},
};

pub(crate) fn perform(context: &CommandContext) -> Result<CommandOutput> {
    let data = &context.folder;
    let run = RunningNodeInfo::find(data)?;
    let is_running = run.is_some();
    let mut checks: Vec<(&str, error::Result)> = vec![
        ("folder", genesis_file::stored(data).map(|_| ())),
        ("keys", keys(data)),
        ("config", Config::load(data).map(|_| ())),
        ("disk", require_disk_space(data)),
    ];
    // The following checks need the ledger file and the ports, which a running node holds.
    if !is_running {
        let config = Config::load(data).unwrap_or_default();
        checks.push(("ledger", ledger(data)));
        checks.push(("signing", signing(data)));
        checks.push(("api", check_port_free(config.api.listen)));
        checks.push(("consensus", check_port_free(config.consensus.listen)));
    }
    checks.extend(server_checks::checks(data));
    checks.extend(connectivity::checks(context, run.as_ref()));
    checks.extend(medproof_recovery::check_backup(data).map(|found| ("backup", found)));
    let mut warnings = match if is_running { status::warnings(context) } else { stopped_warnings(context) } {
        Ok(warnings) => warnings,
        // A failed check above already names the cause.
        Err(_) if checks.iter().any(|(name, found)| BLOCKING_CHECKS.contains(name) && found.is_err()) => Vec::new(),
        Err(CommandError::Local(error)) => {
            checks.push(("warnings", Err(error)));
            Vec::new()
        }
        Err(refused) => return Err(refused),
    };
    let failed: Vec<_> = checks.iter().filter_map(|(_, found)| Some(found.as_ref().err()?.code().as_str())).collect();
    warnings.retain(|warning| !failed.contains(&warning.code.as_str()));
    Ok(report(context, is_running, &checks, &warnings))
}

fn report(
    context: &CommandContext,
    is_running: bool,
    checks: &[(&str, error::Result)],
    warnings: &[NodeWarning],
) -> CommandOutput {
    let failures = || warnings.iter().filter(|warning| warning.is_failure());
    let is_healthy = checks.iter().all(|(_, found)| found.is_ok()) && failures().next().is_none();
    let mut lines: Vec<String> = checks.iter().map(|(name, found)| line(context, name, found)).collect();
    lines.extend(warnings.iter().map(|one| format!("{} {}: {}", status::mark(one), one.check, one.text("\n  "))));
    let views: Vec<Value> = checks
        .iter()
        .map(|(name, found)| json!({ "check": name, "fault": found.as_ref().err().map(ToString::to_string) }))
        .chain(failures().map(|warning| json!({ "check": warning.check, "fault": warning.code })))
        .collect();
    let message = OutputMessage::new(match (is_healthy, warnings.is_empty()) {
        (false, _) => "cli.doctor.faults",
        (true, false) => "cli.status.warnings",
        (true, true) => "cli.doctor",
    });
    let view = json!({ "running": is_running, "well": is_healthy, "checks": views, "warnings": warnings });
    CommandOutput { lines, exit: u8::from(!is_healthy), ..CommandOutput::message(message, view) }
}

/// Returns the warnings of a stopped node, including a clock or certificate with which it would not start.
fn stopped_warnings(context: &CommandContext) -> Result<Vec<NodeWarning>> {
    let (folder, config, language) = (&context.folder, &Config::load(&context.folder)?, context.output.language());
    let store = Store::open(&folder.store(), &store_key(folder)?, &StoreOptions::default()).map_err(NodeError::from)?;
    let loaded = TlsCertificate::load(&config.api);
    let certificate = loaded.as_ref().ok().and_then(Option::as_ref);
    let input = CheckInput { folder, config, view: store.view(), certificate, now: Clock::wall().now() };
    let refusals =
        [("clock", clock_guard::check_start(folder, &input.view).err()), ("certificate", loaded.clone().err())];
    let refusals = refusals
        .into_iter()
        .filter_map(|(check, error)| Some(NodeWarning::new(check, WarningSeverity::Error, &error?, language)));
    Ok(refusals.chain(input.warnings(language)).collect())
}

fn line(context: &CommandContext, name: &str, found: &error::Result) -> String {
    match found {
        Ok(()) => format!("+ {name}"),
        Err(error) => {
            let fault = backup::with_path(error.clone(), &context.folder.store());
            format!("- {name}: {}", context.output.render(&(&fault).into()).replace('\n', "\n  "))
        }
    }
}

/// Checks that every key is readable by its owner only.
fn keys(data: &DataFolder) -> error::Result {
    let keys = data.keys();
    for entry in fs::read_dir(&keys).map_err(|cause| NodeError::file(&keys, &cause))? {
        let path = entry.map_err(|cause| NodeError::file(&keys, &cause))?.path();
        if path.extension().is_some_and(|ending| ending == "key") {
            keyring::read_secret(&path)?;
        }
    }
    store_key(data).map(|_| ())
}

/// Checks that the ledger opens, has not been rolled back and is not ahead of the clock.
fn ledger(data: &DataFolder) -> error::Result {
    let options = StoreOptions { newest: read_newest(&data.newest())?, ..StoreOptions::default() };
    let store = Store::open(&data.store(), &store_key(data)?, &options)?;
    let (time, now) = (chain::tip(&store.view())?.time(), Clock::wall().now());
    // A larger lead has its own warning, with other advice.
    if time > now && time.0 - now.0 <= FUTURE_TOLERANCE_MS {
        Err(NodeError::new(Code::CliClock).with("seconds", (time.0 - now.0).div_ceil(1_000)))
    } else {
        Ok(())
    }
}

/// Checks that the validator key is allowed to sign, based on the ledger and the key's signing record.
pub(super) fn signing(data: &DataFolder) -> error::Result {
    let store = Store::open(&data.store(), &store_key(data)?, &StoreOptions::default())?;
    let standing = chain::chain_status(&store.view())?;
    let role = predict_role(&data.signing(), &validator_key(data)?, &standing).map_err(consensus_errors::from_error)?;
    consensus_errors::from_role(&role).map_or(Ok(()), Err)
}

fn check_port_free(address: SocketAddr) -> error::Result {
    let bound = TcpListener::bind(address);
    bound.map(|_| ()).map_err(|cause| NodeError::new(Code::NodeHttpListen).with("address", address).caused_by(cause))
}

/// The checks without which the warnings cannot be read.
const BLOCKING_CHECKS: [&str; 5] = ["folder", "keys", "config", "ledger", "api"];
