//! `medproof doctor`: checks for problems that would prevent the node from running.

use super::{
    CommandContext, backup, connectivity,
    output::{CommandOutput, OutputMessage, Result},
    run_file::RunningNodeInfo,
};
use medproof_basics::{
    clock::Clock,
    code::Code,
    config::{Config, ServerRole},
    error::{self, NodeError},
    folder::DataFolder,
    keyring,
};
use medproof_consensus::predict_role;
use medproof_ledger::{
    archive::ArchiveClient,
    chain, consensus_errors, genesis_file,
    node::{store_key, validator_key},
    postgres::PostgresDatabase,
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
        ("disk", disk_space(data)),
    ];
    // The following checks need the ledger file and the ports, which a running node holds.
    if !is_running {
        let config = Config::load(data).unwrap_or_default();
        checks.push(("ledger", ledger(data)));
        checks.push(("signing", signing(data)));
        checks.push(("api", check_port_free(config.api.listen)));
        checks.push(("consensus", check_port_free(config.consensus.listen)));
    }
    checks.extend(servers(data));
    checks.extend(connectivity::checks(context, run.as_ref()));
    let is_healthy = checks.iter().all(|(_, found)| found.is_ok());
    let lines = checks.iter().map(|(name, found)| line(context, name, found)).collect();
    let views: Vec<Value> = checks
        .iter()
        .map(|(name, found)| json!({ "check": name, "fault": found.as_ref().err().map(ToString::to_string) }))
        .collect();
    let message = OutputMessage::new(if is_healthy { "cli.doctor" } else { "cli.doctor.faults" });
    let view = json!({ "running": is_running, "well": is_healthy, "checks": views });
    Ok(CommandOutput { lines, exit: u8::from(!is_healthy), ..CommandOutput::message(message, view) })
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

/// Checks that PostgreSQL and the object storage respond and belong to this chain. Returns no checks if the folder or
/// configuration is unreadable, since other checks report that.
fn servers(data: &DataFolder) -> Vec<(&'static str, error::Result)> {
    let (Ok(config), Ok(genesis)) = (Config::load(data), genesis_file::stored(data)) else { return Vec::new() };
    let postgres =
        config.postgres.map(|settings| match PostgresDatabase::new(&settings, genesis.chain_id())?.height()? {
            None if settings.role == ServerRole::Read => Err(NodeError::new(Code::NodePostgresBehind)),
            _ => Ok(()),
        });
    let objects =
        config.objects.map(|settings| ArchiveClient::new(&settings, data, genesis.chain_id())?.id().map(drop));
    [("postgres", postgres), ("objects", objects)]
        .into_iter()
        .filter_map(|(name, found)| Some((name, found?)))
        .collect()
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

/// Checks that the disk has space for new events and for a copy of the ledger.
fn disk_space(data: &DataFolder) -> error::Result {
    let path = data.path();
    let disk = rustix::fs::statvfs(path).map_err(|cause| NodeError::file(path, &cause.into()))?;
    let ledger = fs::metadata(data.store()).map_or(0, |file| file.len());
    require_free_space(data, disk.f_bavail.saturating_mul(disk.f_frsize), ledger)
}

fn require_free_space(data: &DataFolder, free_bytes: u64, ledger_bytes: u64) -> error::Result {
    let required = MIN_FREE_BYTES.saturating_add(ledger_bytes);
    if free_bytes >= required {
        return Ok(());
    }
    let (found, known) = (free_bytes / MIB, required.div_ceil(MIB));
    Err(NodeError::new(Code::CliDisk).with("path", data.path().display()).with("found", found).with("known", known))
}

/// Checks that the ledger opens, has not been rolled back and is not ahead of the clock.
fn ledger(data: &DataFolder) -> error::Result {
    let options = StoreOptions { newest: read_newest(&data.newest())?, ..StoreOptions::default() };
    let store = Store::open(&data.store(), &store_key(data)?, &options)?;
    let (time, now) = (chain::tip(&store.view())?.time(), Clock::wall().now());
    if time > now {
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

/// Free space required in addition to a copy of the ledger.
const MIN_FREE_BYTES: u64 = 1 << 30;

const MIB: u64 = 1 << 20;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_disk_with_room_for_a_copy_of_the_ledger_suffices() {
        let place = tempfile::tempdir().expect("a folder");
        let data = DataFolder::new(place.path());
        for (free, ledger, suffices) in [
            (MIN_FREE_BYTES, 0, true),
            (MIN_FREE_BYTES - 1, 0, false),
            (MIN_FREE_BYTES, 1, false),
            (3 * MIN_FREE_BYTES, 2 * MIN_FREE_BYTES, true),
            (0, u64::MAX, false),
        ] {
            assert_eq!(super::require_free_space(&data, free, ledger).is_ok(), suffices, "{free} {ledger}");
        }
        let error = super::require_free_space(&data, 5 * MIB + 1, MIB + 1).expect_err("too little");
        assert_eq!(error.code().as_str(), "cli.disk");
        assert!(error.to_string().ends_with("found=`5` known=`1026`"), "{error}");
        let absent = DataFolder::new(place.path().join("absent"));
        assert_eq!(disk_space(&absent).map_err(|error| error.code().as_str()), Err("node.file"));
    }
}
