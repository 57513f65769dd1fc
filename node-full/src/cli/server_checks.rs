//! `medproof doctor`'s checks of PostgreSQL and object storage. They try what the node's role needs.

use medproof_basics::{
    config::{Config, PostgresConfig, ServerRole},
    error::Result,
    folder::DataFolder,
    keyring,
};
use medproof_core::hash::Digest;
use medproof_ledger::{archive::ArchiveClient, genesis_file, postgres::PostgresDatabase};

/// Checks each configured server. Returns no checks if the folder or configuration is unreadable, since other checks
/// report that.
pub(super) fn checks(data: &DataFolder) -> Vec<(&'static str, Result)> {
    let (Ok(config), Ok(genesis)) = (Config::load(data), genesis_file::stored(data)) else { return Vec::new() };
    // A node with a member's key can capture EPCIS events, which even a reader uploads.
    let captures = !keyring::member_keys(&data.keys()).is_ok_and(|keys| keys.is_empty());
    let postgres = config.postgres.map(|settings| ("postgres", postgres(&settings, genesis.chain_id(), captures)));
    let objects = config.objects.map(|settings| {
        ("objects", ArchiveClient::new(&settings, data, genesis.chain_id()).and_then(|archive| archive.probe(captures)))
    });
    postgres.into_iter().chain(objects).collect()
}

fn postgres(settings: &PostgresConfig, chain_id: Digest, captures: bool) -> Result {
    let database = PostgresDatabase::new(settings, chain_id)?;
    if settings.role == ServerRole::Write {
        return database.probe_writer();
    }
    database.probe_reader()?;
    if captures { database.probe_capture() } else { Ok(()) }
}
