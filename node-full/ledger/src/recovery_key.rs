//! The recovery key's commitment and successions, by which clients follow a successor chain.
//!
//! They are files among the keys, so the recovery kit has them even if the ledger goes back to an older backup. The
//! ledger has a copy, so its backup has them even if the keys are older. None of them is secret.
//!
//! ```text
//! keys/succession/commitment           the current validator's commitment
//! keys/succession/GENERATION.unsigned  a step that waits for the recovery key
//! keys/succession/GENERATION.signed    the step that clients get
//! keys/succession/GENERATION.partial   marks a step that some clients cannot follow
//! ```

use crate::{chain, key_files::validator_key, node::Node};
use ed25519_dalek::{Signer, SigningKey};
use medproof_basics::{
    code::Code,
    db::{Table, Transaction},
    error::{NodeError, Result},
    folder::{self, DataFolder},
    keyring,
    rows::RowStore,
};
use medproof_core::{
    client::{RecoveryUpdate, Update},
    encoding::WireFormat,
    handover::MAX_HAND_OVERS,
    header::Height,
    keys::{PublicKey, Signature},
    succession::{MAX_SUCCESSIONS, RecoveryCommitment, Succession, SuccessionStep},
    validators::ValidatorSet,
};
use medproof_store::StoreView;
use std::{
    collections::BTreeSet,
    fs::{self, DirBuilder},
    io::ErrorKind,
    os::unix::fs::DirBuilderExt,
    path::PathBuf,
};

/// Returns the commitment, if the chain has a recovery key.
pub fn commitment(data: &DataFolder) -> Result<Option<RecoveryCommitment>> {
    directory(data).join(COMMITMENT).exists().then(|| read(data, COMMITMENT)).transpose()
}

/// Returns true if the node is its chain's only validator.
pub fn is_applicable(node: &Node) -> Result<bool> {
    let own = keyring::public_key(&validator_key(node.folder())?.key);
    Ok(chain::signing_set(&node.view())?.only_key() == Some(&own))
}

/// Commits the chain's only validator to `recovery_key`.
pub fn commit(node: &Node, recovery_key: PublicKey) -> Result {
    if !is_applicable(node)? {
        return Err(NodeError::new(Code::NodePaperKeyShared));
    }
    let key = validator_key(node.folder())?.key;
    let signature =
        Signature(key.sign(&RecoveryCommitment::message(node.ledger().chain_id(), &recovery_key)).to_bytes());
    write(
        node.folder(),
        COMMITMENT,
        &RecoveryCommitment { validator: keyring::public_key(&key), recovery_key, signature },
    )
}

/// Signs the commitment again if the validator has a new key, and synchronizes the files with the ledger's copy.
pub fn renew(node: &Node) -> Result {
    restore(node.folder(), &node.view())?;
    let Some(old) = commitment(node.folder())? else { return Ok(()) };
    let has_changed = chain::signing_set(&node.view())?.only_key().is_some_and(|key| *key != old.validator);
    if has_changed && is_applicable(node) == Ok(true) {
        commit(node, old.recovery_key)?;
    }
    // A write would block while the backup is paused.
    if node.backup_health().is_paused() { Ok(()) } else { save(node) }
}

/// Restores missing or outdated files from the ledger's copy. A commitment that the ledger does not know is newer, and stays.
pub fn restore(data: &DataFolder, view: &StoreView) -> Result {
    let history = COMMITMENTS.all(view).values().collect::<Result<Vec<_>>>()?;
    let Some(newest) = history.last() else { return Ok(()) };
    let files = STEP_FILES.all(view).collect::<Result<Vec<_>>>()?;
    let is_outdated = commitment(data)?.is_none_or(|own| {
        let mut steps = files.iter().filter_map(|(_, bytes)| SuccessionStep::from_wire(bytes).ok());
        let bytes = own.to_wire();
        bytes != *newest && (history.contains(&bytes) || steps.any(|step| step.succession.commitment == own))
    });
    if is_outdated {
        write_bytes(data, COMMITMENT, newest)?;
    }
    for ((generation, suffix), bytes) in &files {
        let name = format!("{generation}{suffix}");
        if SUFFIXES.contains(&suffix.as_str()) && !directory(data).join(&name).exists() {
            write_bytes(data, &name, bytes)?;
        }
    }
    Ok(())
}

/// Prepares the succession from the `replaced` set to the successor chain that the newest block has started.
pub(crate) fn draft(node: &Node, replaced: &ValidatorSet) -> Result {
    let data = node.folder();
    let Some(commitment) = commitment(data)? else { return Ok(()) };
    let view = node.view();
    let starts = view.successors()?;
    let previous_start = starts.iter().rev().nth(1).copied().unwrap_or(Height(0));
    let succession = Succession {
        generation: last_generation(data)?.saturating_add(1).max(starts.len() as u32),
        commitment,
        header: chain::tip(&view)?.clone(),
        set: chain::signing_set(&view)?,
        signature: Signature([0; 64]),
    };
    if leaves_clients_behind(data, &succession, replaced)? {
        write_bytes(data, &format!("{}{PARTIAL}", succession.generation), &[1])?;
    }
    let step = SuccessionStep { hand_overs: view.hand_overs(previous_start, MAX_HAND_OVERS)?, succession };
    write(data, &format!("{}{UNSIGNED}", step.succession.generation), &step)?;
    renew(node)
}

/// Returns true if some clients need a new anchor even after the newest succession is signed.
pub fn is_partial(data: &DataFolder) -> Result<bool> {
    Ok(generations(data, PARTIAL)?.contains(&last_generation(data)?))
}

/// Returns the steps that wait for the current recovery key, the oldest first.
pub fn unsigned(data: &DataFolder) -> Result<Vec<SuccessionStep>> {
    let recovery_key = commitment(data)?.map(|commitment| commitment.recovery_key);
    let mut steps: Vec<SuccessionStep> = Vec::new();
    for generation in generations(data, UNSIGNED)?.difference(&generations(data, SIGNED)?) {
        steps.push(read(data, &format!("{generation}{UNSIGNED}"))?);
    }
    steps.retain(|step| Some(step.succession.commitment.recovery_key) == recovery_key);
    Ok(steps)
}

/// Fails unless `key` is the chain's recovery key.
pub fn require_key(data: &DataFolder, key: &SigningKey) -> Result {
    let commitment = commitment(data)?.ok_or_else(|| NodeError::new(Code::NodePaperKeyAbsent))?;
    if commitment.recovery_key == keyring::public_key(key) {
        Ok(())
    } else {
        Err(NodeError::new(Code::NodePaperKeyWrong))
    }
}

/// Signs and publishes all waiting steps. Ed25519 is deterministic, so signing a step again makes no rival.
pub fn sign(data: &DataFolder, key: &SigningKey) -> Result {
    require_key(data, key)?;
    for mut step in unsigned(data)? {
        step.succession.signature = Signature(key.sign(&step.succession.message()).to_bytes());
        write(data, &format!("{}{SIGNED}", step.succession.generation), &step)?;
    }
    Ok(())
}

/// Adds the commitment and the successions to the update for a client in `client_generation`. Returns `None` if the
/// chain has no recovery key and was never recovered.
pub fn extend(node: &Node, update: &Update, client_generation: u32) -> Result<Option<RecoveryUpdate>> {
    let commitment = commitment(node.folder())?;
    let successor_height = node.view().successors()?.pop();
    if commitment.is_none() && successor_height.is_none() {
        return Ok(None);
    }
    let mut steps = Vec::new();
    for generation in generations(node.folder(), SIGNED)?.into_iter().rev().take(MAX_SUCCESSIONS).rev() {
        let mut step: SuccessionStep = read(node.folder(), &format!("{generation}{SIGNED}"))?;
        // A client needs the steps that it has taken only to notice a rival.
        if generation <= client_generation {
            step.hand_overs.clear();
        }
        steps.push(step);
    }
    let successor_height = successor_height.unwrap_or(Height(0));
    Ok(Some(RecoveryUpdate { steps, successor_height, commitment, update: update.clone() }))
}

/// Copies new and changed files into the ledger.
fn save(node: &Node) -> Result {
    let data = node.folder();
    let view = node.view();
    let rows: &dyn RowStore = &**node.ledger();
    let history = COMMITMENTS.all(&view).values().collect::<Result<Vec<_>>>()?;
    let changes = Transaction::collect(rows, |tx| {
        if let Some(new) = commitment(data)?.map(|own| own.to_wire()).filter(|own| !history.contains(own)) {
            COMMITMENTS.insert(tx, &(history.len() as u64), &new)?;
        }
        for suffix in SUFFIXES {
            for generation in generations(data, suffix)? {
                let bytes = folder::read(&directory(data).join(format!("{generation}{suffix}")))?;
                let key = (generation, suffix.to_owned());
                if STEP_FILES.get(&view, &key)?.as_ref() != Some(&bytes) {
                    STEP_FILES.insert(tx, &key, &bytes)?;
                }
            }
        }
        Ok(())
    })?;
    if changes.is_empty() { Ok(()) } else { rows.put(changes) }
}

/// Returns true if no succession names the `replaced` validator, or if `new` will be signed together with a partial one.
fn leaves_clients_behind(data: &DataFolder, new: &Succession, replaced: &ValidatorSet) -> Result<bool> {
    let names_replaced = |succession: &Succession| replaced.only_key() == Some(&succession.commitment.validator);
    let mut is_named = names_replaced(new);
    for generation in generations(data, UNSIGNED)? {
        let step: SuccessionStep = read(data, &format!("{generation}{UNSIGNED}"))?;
        is_named |= names_replaced(&step.succession);
    }
    Ok(!is_named || (is_partial(data)? && !unsigned(data)?.is_empty()))
}

fn last_generation(data: &DataFolder) -> Result<u32> {
    Ok(generations(data, UNSIGNED)?.into_iter().chain(generations(data, SIGNED)?).max().unwrap_or(0))
}

fn generations(data: &DataFolder, suffix: &str) -> Result<BTreeSet<u32>> {
    let entries = match fs::read_dir(directory(data)).and_then(Iterator::collect::<std::io::Result<Vec<_>>>) {
        Err(cause) if cause.kind() == ErrorKind::NotFound => Vec::new(),
        entries => entries.map_err(|cause| NodeError::file(&directory(data), &cause))?,
    };
    Ok(entries.iter().filter_map(|entry| entry.file_name().to_str()?.strip_suffix(suffix)?.parse().ok()).collect())
}

fn read<T: WireFormat>(data: &DataFolder, name: &str) -> Result<T> {
    let path = directory(data).join(name);
    T::from_wire(&folder::read(&path)?).map_err(|cause| NodeError::contents(&path, cause.code()))
}

fn write(data: &DataFolder, name: &str, value: &impl WireFormat) -> Result {
    write_bytes(data, name, &value.to_wire())
}

fn write_bytes(data: &DataFolder, name: &str, bytes: &[u8]) -> Result {
    let path = directory(data);
    DirBuilder::new().recursive(true).mode(0o700).create(&path).map_err(|cause| NodeError::file(&path, &cause))?;
    folder::write_private(&path.join(name), bytes)
}

fn directory(data: &DataFolder) -> PathBuf {
    data.keys().join("succession")
}

const COMMITMENT: &str = "commitment";
const UNSIGNED: &str = ".unsigned";
const SIGNED: &str = ".signed";
const PARTIAL: &str = ".partial";
const SUFFIXES: [&str; 3] = [UNSIGNED, SIGNED, PARTIAL];

/// Every commitment that the node has had, the oldest first.
const COMMITMENTS: Table<u64, Vec<u8>> = Table::new("recovery-commitment");
/// The files of the steps, by generation and suffix.
const STEP_FILES: Table<(u32, String), Vec<u8>> = Table::new("recovery-step");
