//! The demo: one year of supply chain activity in a fictional region, generated from a seed on a new chain.

mod calendar;
mod leaflets;
pub mod outcomes;
pub mod patients;
pub mod pharmacy;
mod purchase;
pub mod recallable;
pub mod region;
pub mod roles;
pub mod year;

use medproof_basics::{
    clock::Clock,
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring,
};
use medproof_core::{header::UnixMillis, identity::MemberId, keys::KeyNumber};
use medproof_ledger::node::{self, Node};
use std::{fs, sync::Arc};

/// The member organisation that the demo node acts for: the first hospital.
pub const HOSPITAL: MemberId = MemberId(13);
/// The demo's regulator.
pub const AUTHORITY: MemberId = MemberId(1);

/// Creates the data folder of a demo chain that starts one year ago.
pub fn create(folder: &DataFolder, config: Config) -> Result {
    let now = jiff::Timestamp::now().as_millisecond();
    let begin = jiff::Timestamp::from_millisecond(now - YEAR_MS).map_err(|_| NodeError::new(Code::NodeDemoCode))?;
    create_at(folder, config, begin)
}

/// Creates the data folder of a chain that starts at `begin`, with all of the region's members and their keys.
pub fn create_at(folder: &DataFolder, mut config: Config, begin: jiff::Timestamp) -> Result {
    folder.create()?;
    config.member.number = HOSPITAL.0;
    // Send the commitments of patient records to the ledger without the usual random delay, so that demo users do not
    // have to wait.
    config.records.window_minutes = 0;
    config.save(folder)?;
    let keys = folder.demo_keys();
    fs::create_dir_all(&keys).map_err(|cause| NodeError::file(&keys, &cause))?;
    for party in region::parties() {
        let file = keyring::member_file(&keys, party.member, KeyNumber(1));
        keyring::write_secret(&file, &region::key(party.member).secret())?;
    }
    node::init_with(folder, region::genesis(begin))
}

/// Opens a demo node with its clock set to the start of the chain.
pub fn open(folder: DataFolder, config: Config) -> Result<Arc<Node>> {
    let clock = Clock::injected(UnixMillis(1));
    let node = Node::open(folder, config, clock.clone())?;
    clock.set(UnixMillis(node.genesis().time.0 + 60_000));
    Ok(Arc::new(node))
}

const YEAR_MS: i64 = 365 * 86_400_000;
