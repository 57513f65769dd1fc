//! Determines at each engine start whether this node votes, based on the files in its folder.

use crate::{
    chain::NextHeightInfo,
    config::{Config, ValidatorKey},
    engine::crypto::GuardedSigner,
    error::Error,
    folder_identity,
    signing::{SignedVote, SigningState},
};
use medproof_core::{hash::Digest, header::Height, keys::PublicKey};
use std::{
    fs::{File, OpenOptions},
    io,
    path::{Path, PathBuf},
};

/// A node's voting status, with the reason if it does not vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum VotingRole {
    /// The node votes whenever its key is in the validator set.
    Validator,
    /// The node has no validator key.
    Follower,
    /// The validator key has been used, but its signing state is missing because the node was restored or moved. The
    /// key no longer votes and must be replaced in the validator set. If it was the only validator, a new chain and
    /// trust anchor are needed.
    LostSigningState,
    /// The signing state was copied from another folder and may be out of date. The key no longer votes on this node.
    CopiedSigningState,
    /// This node is the only validator and has voted up to this height, but was restored from a backup with a shorter
    /// chain. No peer can supply the missing blocks, and the node must not produce different ones.
    LostBlocks(Height),
    /// The key was seen signing elsewhere. It no longer votes on this node.
    SpentKey,
    /// The node voted at this height but lost its write-ahead log, the blocks it voted on, or earlier blocks. It acts
    /// as a follower and resumes voting automatically once it is past that height.
    LostLog(Height),
}

/// The state of a node's chain at startup.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct ChainStatus {
    /// The chain ID.
    pub chain_id: Digest,
    /// The height to decide next.
    pub next: NextHeightInfo,
    /// The header hashes of the undecided blocks stored at that height.
    pub kept: Vec<Digest>,
}

/// Determines the node's role and returns it with the signer, if the node votes.
pub(crate) fn choose_role(config: &Config, status: &ChainStatus) -> Result<(VotingRole, Option<GuardedSigner>), Error> {
    let Some(ValidatorKey { key, used_marker }) = &config.validator else { return Ok((VotingRole::Follower, None)) };
    let public = PublicKey(key.verifying_key().to_bytes());
    let path = state_path(config);
    let chain_id = status.chain_id;
    let state = match SigningState::open(&path, &chain_id, &public)? {
        Some(state) => {
            if let Some(role) = non_voting_role(&state, &config.folder, status).map_err(Error::Disk)? {
                return Ok((role, None));
            }
            folder_identity::ensure_marked(&config.folder).map_err(Error::Disk)?;
            state
        }
        // There is no signing state, although the chain already has blocks or the key was used before. Assume that the
        // state was lost.
        None if status.next.height > Height(1) || used_marker.exists() => {
            return Ok((VotingRole::LostSigningState, None));
        }
        None => create(&path, used_marker, &chain_id, &public)?,
    };
    Ok((VotingRole::Validator, Some(GuardedSigner::new(chain_id, key.clone(), state, wal_path(config, true)))))
}

/// Returns the role that a stopped node would have at its next start, without changing its state.
pub fn predict_role(folder: &Path, validator: &ValidatorKey, status: &ChainStatus) -> Result<VotingRole, Error> {
    let public = PublicKey(validator.key.verifying_key().to_bytes());
    let Some(state) = SigningState::open(&folder.join(STATE_FILE), &status.chain_id, &public)? else {
        let is_used = status.next.height > Height(1) || validator.used_marker.exists();
        return Ok(if is_used { VotingRole::LostSigningState } else { VotingRole::Validator });
    };
    Ok(non_voting_role(&state, folder, status).map_err(Error::Disk)?.unwrap_or(VotingRole::Validator))
}

/// Checks whether a key with this signing state can vote. Returns `None` if it can. Otherwise returns the
/// [`VotingRole`] that gives the reason.
fn non_voting_role(state: &SigningState, folder: &Path, status: &ChainStatus) -> io::Result<Option<VotingRole>> {
    let is_alone = status.next.set.validators().len() == 1;
    Ok(if state.is_spent() {
        Some(VotingRole::SpentKey)
    } else if folder_identity::is_copy(folder)? {
        Some(VotingRole::CopiedSigningState)
    } else if is_alone && has_lost_blocks(state, status) {
        Some(VotingRole::LostBlocks(state.height()))
    } else if !is_alone && (has_lost_blocks(state, status) || has_lost_log(state, folder, status)) {
        Some(VotingRole::LostLog(state.height()))
    } else {
        None
    })
}

/// Prepares a new validator key on a node that already has a chain, so that a follower can become a validator.
///
/// Without this step, such a node is indistinguishable from one restored from a backup. Fails if the key is marked as
/// used or has a signing state in `folder`.
pub fn enrol(folder: &Path, validator: &ValidatorKey, chain_id: &Digest) -> Result<(), Error> {
    crate::create_private_folder(folder).map_err(Error::Disk)?;
    if validator.used_marker.exists() {
        return Err(crate::SigningError::Past.into());
    }
    let public = PublicKey(validator.key.verifying_key().to_bytes());
    create(&folder.join(STATE_FILE), &validator.used_marker, chain_id, &public).map(|_| ())
}

/// Creates the marker file, which records that the key has been used. Then creates the key's signing state. With this
/// order, a crash between the two steps disables the key instead of risking a double vote.
fn create(path: &Path, marker: &Path, chain_id: &Digest, key: &PublicKey) -> Result<SigningState, Error> {
    write_marker(marker).map_err(Error::Disk)?;
    let state = SigningState::create(path, chain_id, key)?;
    // Mark this folder as the original location of the new signing state. This replaces any marker that was copied here
    // along with an earlier key's state.
    path.parent().map_or(Ok(()), folder_identity::mark).map_err(Error::Disk)?;
    Ok(state)
}

fn write_marker(marker: &Path) -> io::Result<()> {
    OpenOptions::new().write(true).create_new(true).open(marker)?.sync_all()?;
    match marker.parent() {
        Some(folder) => File::open(folder)?.sync_all(),
        None => Ok(()),
    }
}

/// Returns true if the chain was restored from an older backup: it ends below the height of the last vote, or lacks a
/// block that was voted for. Replaying the write-ahead log would then make the engine decide on a missing block.
fn has_lost_blocks(state: &SigningState, ChainStatus { next, kept: stored, .. }: &ChainStatus) -> bool {
    let is_lost = |vote: &SignedVote| vote.header_hash != Digest::ZERO && !stored.contains(&vote.header_hash);
    state.height() > next.height || (state.height() == next.height && state.votes().iter().any(is_lost))
}

/// Returns true if the key has voted at the next height but the write-ahead log is missing. The engine would then
/// forget which block it is locked on. A sole validator does not need this check, because the signing state alone stops
/// it from contradicting its votes.
fn has_lost_log(state: &SigningState, folder: &Path, status: &ChainStatus) -> bool {
    state.height() == status.next.height && !folder.join(LOG_FILE).exists()
}

/// Deletes the write-ahead log. This is needed when the log refers to a missing block. After the next start, the node
/// does not vote until the chain has passed the height of its old votes.
pub(crate) fn remove_wal(folder: &Path) -> io::Result<()> {
    std::fs::remove_file(folder.join(LOG_FILE))
}

fn state_path(config: &Config) -> PathBuf {
    config.folder.join(STATE_FILE)
}

/// Returns the path of the write-ahead log. A follower uses a different file name, so that its log is never mistaken
/// for a validator's.
pub(crate) fn wal_path(config: &Config, is_voting: bool) -> PathBuf {
    config.folder.join(if is_voting { LOG_FILE } else { "follower.wal" })
}

pub(crate) const STATE_FILE: &str = "signing.state";

pub(crate) const LOG_FILE: &str = "consensus.wal";
