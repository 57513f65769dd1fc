//! The steps after a ledger is back in a data folder: the audit entry, and how its validator goes on.

use crate::{code::RecoveryCode, contents::Contents, service::BackupService, settings::BackupSettings};
use medproof_basics::{
    clock::{Clock, FUTURE_TOLERANCE_MS},
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::{self, DataFolder},
    keyring::to_hex,
};
use medproof_core::{header::UnixMillis, leaf::Leaf};
use medproof_ledger::{
    chain::{Ledger, is_backup_synchronous, tip},
    index::LedgerIndex,
    node::{Node, replace_validator_key, store_key},
    recovery_key, successor,
};
use medproof_server::{
    audit::service::{AuditEntry, AuditLog, AuditOutcome},
    dispensing::service::lost,
};
use medproof_store::{Store, StoreOptions};
use serde::Serialize;
use std::{fs, sync::Arc};

/// The way in which a restored node takes part in its chain.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
pub enum ChainOutcome {
    /// The validator signs with its key again.
    Continues,
    /// The node is not a validator.
    Follows,
    /// The node has a new validator key, which the other validators must admit.
    NewKey {
        /// The old public key, in hexadecimal.
        old_key: String,
        /// The new public key, in hexadecimal.
        key: String,
    },
    /// The node has started a successor chain.
    Successor {
        /// The fingerprint of the new anchor.
        fingerprint: String,
    },
}

/// Checks the ledger that `medproof restore` has put into `data`, and records the restore. Removes the ledger again if it
/// belongs to another chain.
///
/// Starts a successor chain if the node is the only validator, has no signing folder, and has no peers or archive that
/// could hold later blocks.
pub fn finish_restore(data: &DataFolder) -> Result<(Contents, Option<ChainOutcome>)> {
    let ledger = open_ledger(data)?;
    let contents = Contents::inspect(data, &ledger).inspect_err(|error| {
        if error.code() == Code::NodeBackupChain {
            let _ = fs::remove_file(data.store());
        }
    })?;
    if BackupSettings::load(data)?.is_none() {
        let was_synchronous = is_backup_synchronous(&ledger.view())?;
        // Only a node that has had a continuous backup has a recovery code.
        if was_synchronous || RecoveryCode::path(data).exists() {
            folder::write_private(&data.backup_detached(), &[])?;
        }
        if was_synchronous {
            ledger.abandon_synchronous_backup()?;
        }
    }
    recovery_key::restore(data, &ledger.view())?;
    lost::note_recovery(&ledger)?;
    audit(&AuditLog::open(ledger)?, "restore")?;
    let has_signed_here = fs::read_dir(data.signing()).is_ok_and(|mut files| files.next().is_some());
    if has_signed_here || !data.genesis().exists() || Config::load(data)?.objects.is_some() {
        return Ok((contents, None));
    }
    let node = open_node(data)?;
    let is_only_validator = successor::is_validator(&node) == Ok(true) && successor::is_possible(&node)?;
    let is_stuck = is_only_validator && node.is_alone() && !successor::can_sign(&node)?;
    Ok((contents, is_stuck.then(|| begin_successor(&node, None)).transpose()?))
}

/// Starts a successor chain on the stopped node in `data`. Refuses if the node can continue its chain.
pub fn start_successor(data: &DataFolder) -> Result<ChainOutcome> {
    BackupService::require_not_replaced(data)?;
    let node = open_node(data)?;
    let now = node.clock().now();
    let is_ahead = tip(&node.view())?.time().0 > now.0 + FUTURE_TOLERANCE_MS;
    if is_ahead {
        require_valid_key(&node, now)?;
    } else if successor::is_validator(&node) == Ok(true) && successor::can_sign(&node)? {
        return Err(NodeError::new(Code::NodeSuccessorNeedless));
    }
    begin_successor(&node, Some(now))
}

/// Gives the recovered node in `data` a validator key that may sign.
pub(crate) fn settle_validator(data: &DataFolder) -> Result<ChainOutcome> {
    let node = open_node(data)?;
    recovery_key::restore(data, &node.view())?;
    let (is_validator, can_sign) = (successor::is_validator(&node)?, successor::can_sign(&node)?);
    if is_validator && can_sign {
        return Ok(ChainOutcome::Continues);
    }
    // A kit from before the last successor chain lacks the current validator key.
    if (is_validator || !node.view().successors()?.is_empty()) && successor::is_possible(&node)? {
        return begin_successor(&node, None);
    }
    if can_sign {
        return Ok(ChainOutcome::Follows);
    }
    let old_key = to_hex(medproof_ledger::node::validator_key(data)?.key.verifying_key().as_bytes());
    let key = to_hex(&replace_validator_key(data, node.ledger().chain_id())?.0);
    Ok(if is_validator { ChainOutcome::NewKey { old_key, key } } else { ChainOutcome::Follows })
}

/// Records an operator's command in the audit log.
pub(crate) fn audit(log: &AuditLog, action: &str) -> Result {
    let entry = AuditEntry {
        time_ms: Clock::wall().now().0,
        actor: "operator".into(),
        action: action.into(),
        decision: AuditOutcome::Done,
        code: String::new(),
        count: 1,
        request: String::new(),
    };
    log.record(entry, Vec::new())
}

pub(crate) fn open_ledger(data: &DataFolder) -> Result<Arc<Ledger>> {
    let store = Store::open(&data.store(), &store_key(data)?, &StoreOptions::default())?;
    Ledger::new(store, Clock::wall(), None).map(Arc::new)
}

/// Opens the node without its object storage, whose credentials may exist only in the service's environment.
pub fn open_node(data: &DataFolder) -> Result<Node> {
    Node::open_at(data.clone(), Config { objects: None, ..Config::load(data)? }, Clock::wall(), None)
}

fn begin_successor(node: &Node, not_after: Option<UnixMillis>) -> Result<ChainOutcome> {
    let fingerprint = successor::start(node, not_after)?.fingerprint();
    audit(&AuditLog::open(Arc::<Ledger>::clone(node.ledger()))?, "successor")?;
    Ok(ChainOutcome::Successor { fingerprint })
}

/// Fails if the member's key was registered at the wrong time too, so that a successor could record nothing either.
fn require_valid_key(node: &Node, now: UnixMillis) -> Result {
    let (view, member) = (node.view(), node.config().member.id());
    let index = LedgerIndex::new(&view);
    let key = node.author().key(member, &|path| index.leaf(path))?;
    match index.leaf(&index.paths().key(member, key.number))? {
        Some(Leaf::Key(leaf)) if leaf.valid_from <= now => Ok(()),
        _ => Err(NodeError::new(Code::NodeSuccessorKey)),
    }
}
