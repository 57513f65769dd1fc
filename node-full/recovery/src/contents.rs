//! Checks that a restored ledger fits its keys, and counts what it holds.

use medproof_basics::{
    clock::Clock,
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring,
    rows::RowStore,
};
use medproof_ledger::{
    author::EventSigner,
    chain::{Ledger, tip},
    genesis_file,
    index::LedgerIndex,
};
use medproof_records::PatientRecordStore;
use medproof_server::{audit::service::AuditLog, auth::service::accounts::AccountStore};
use serde::Serialize;
use std::sync::Arc;

/// A summary of a restored ledger.
#[derive(Debug, Serialize)]
pub struct Contents {
    /// The height of the newest block.
    pub height: u64,
    /// The time of the newest block, in Unix ms.
    pub block_time_ms: u64,
    /// The number of events.
    pub entries: u64,
    /// The number of patients, or `None` if their records do not open.
    pub patients: Option<usize>,
    /// The number of entries in the audit log.
    pub audit_entries: u64,
    /// The accounts that can log in.
    pub open_accounts: Vec<String>,
    /// The API keys that are valid.
    pub valid_api_keys: Vec<String>,
    /// The keys that are missing or wrong.
    #[serde(skip)]
    pub key_problems: Vec<NodeError>,
}

impl Contents {
    /// Reads `ledger` with the keys in `data`. Fails if it belongs to another chain.
    pub(crate) fn inspect(data: &DataFolder, ledger: &Arc<Ledger>) -> Result<Self> {
        if data.genesis().exists() && genesis_file::stored(data)?.chain_id() != *ledger.chain_id() {
            return Err(NodeError::new(Code::NodeBackupChain));
        }
        let (view, rows) = (ledger.view(), || -> Arc<dyn RowStore> { Arc::<Ledger>::clone(ledger) });
        let (accounts, patients) = (AccountStore::new(rows()), PatientRecordStore::verify(data, rows()));
        Ok(Self {
            height: tip(&view)?.height().0,
            block_time_ms: tip(&view)?.time().0,
            entries: view.log_size().0,
            patients: patients.clone().ok(),
            audit_entries: AuditLog::open(rows())?.head().count,
            open_accounts: accounts.open_account_names()?,
            valid_api_keys: accounts.valid_key_names()?,
            key_problems: [patients.err(), check_member_key(data, ledger).err()].into_iter().flatten().collect(),
        })
    }
}

/// Fails if the node has keys of its member, but the ledger accepts none of them.
fn check_member_key(data: &DataFolder, ledger: &Ledger) -> Result {
    let (member, view) = (Config::load(data)?.member, ledger.view());
    let signer = EventSigner::new(*ledger.chain_id(), member.lane, Clock::wall(), keyring::member_keys(&data.keys())?);
    if signer.members().contains(&member.id()) {
        signer.key(member.id(), &|path| LedgerIndex::new(&view).leaf(path))?;
    }
    Ok(())
}
