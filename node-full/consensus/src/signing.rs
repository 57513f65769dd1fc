//! The signing state: the validator key's latest votes, written to disk before a signature is released.
//!
//! ```text
//! file   = "MPSS" ‖ version u8 (1) ‖ spent u8 ‖ chain id 32 ‖ key 32 ‖ height u64
//!        ‖ count u16 ‖ count × vote ‖ SHA-256 of all before
//! vote   = round u32 ‖ kind u8 ‖ proof-of-lock round i32 ‖ header hash 32
//! ```
//!
//! A vote is signed only if it is for a later step than every vote already signed, or is identical to one of them.
//! Conflicting votes are never signed. The file is replaced atomically and has mode 0600. It must be excluded from
//! backups, because restoring an old copy would allow heights to be signed twice. For the same reason, a key that has
//! been used stops signing if its file is lost: see [`VotingRole::LostSigningState`](crate::Role::LostSigningState).

use medproof_core::{
    certificate::VoteKind,
    encoding::{DecodeError, Reader, WireFormat},
    hash::{Digest, sha256},
    header::Height,
    keys::PublicKey,
};
use std::{
    fs::{self, File, OpenOptions, TryLockError},
    io::{self, Write},
    path::{Path, PathBuf},
};

/// The on-disk record of what the validator key has signed.
#[derive(Debug)]
pub struct SigningState {
    path: PathBuf,
    record: SigningRecord,
    /// An exclusive file lock, held for this value's lifetime. Without it, two instances could sign conflicting votes.
    _lock: File,
}

/// A vote or proposal about to be signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SigningRequest {
    /// The height voted on.
    pub height: Height,
    /// The round, kind and value of the vote.
    pub vote: SignedVote,
}

/// The contents of a vote or proposal, apart from its height.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SignedVote {
    /// The round.
    pub round: u32,
    /// Prevote, precommit or proposal.
    pub kind: VoteKind,
    /// The proof-of-lock round, in which a quorum prevoted for the proposed block, or −1 if there is none.
    pub lock_round: i32,
    /// The hash of the header voted for, or zeros for a nil vote.
    pub header_hash: Digest,
}

/// The reason that signing failed.
#[derive(Debug)]
#[non_exhaustive]
pub enum SigningError {
    /// The key signed a different value for this height, round and kind.
    Contradiction,
    /// The key has already signed for a later height, round or vote kind.
    Past,
    /// The key is in use elsewhere: it made a signature that is not recorded in this signing state.
    Spent,
    /// Another process, possibly one that is shutting down, holds the lock on the signing state file.
    InUse,
    /// The signing state file is corrupted or has an unsupported version.
    Unreadable(DecodeError),
    /// The signing state file belongs to another chain or key.
    Foreign,
    /// The disk failed.
    Disk(io::Error),
}

impl SigningError {
    /// Returns the stable error code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Contradiction => "consensus.signing.contradiction",
            Self::Past => "consensus.signing.past",
            Self::Spent => "consensus.signing.spent",
            Self::InUse => "consensus.signing.in-use",
            Self::Unreadable(_) => "consensus.signing.unreadable",
            Self::Foreign => "consensus.signing.foreign",
            Self::Disk(_) => "consensus.signing.disk",
        }
    }
}

impl std::fmt::Display for SigningError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Unreadable(error) => write!(f, "{} ({error})", self.code()),
            Self::Disk(error) => write!(f, "{} ({error})", self.code()),
            _ => f.write_str(self.code()),
        }
    }
}

impl std::error::Error for SigningError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Unreadable(error) => Some(error),
            Self::Disk(error) => Some(error),
            _ => None,
        }
    }
}

impl SigningState {
    /// Reads the signing state file at `path`. Returns `None` if it does not exist.
    pub fn open(path: &Path, chain_id: &Digest, key: &PublicKey) -> Result<Option<Self>, SigningError> {
        if !path.try_exists().map_err(SigningError::Disk)? {
            return Ok(None);
        }
        let lock = lock(path)?;
        let bytes = fs::read(path).map_err(SigningError::Disk)?;
        let record = SigningRecord::from_bytes(&bytes).map_err(SigningError::Unreadable)?;
        if record.chain_id != *chain_id || record.key != *key {
            return Err(SigningError::Foreign);
        }
        Ok(Some(Self { path: path.to_owned(), record, _lock: lock }))
    }

    /// Creates the file for a key that has not signed on this chain. Fails if the file exists.
    pub fn create(path: &Path, chain_id: &Digest, key: &PublicKey) -> Result<Self, SigningError> {
        let lock = lock(path)?;
        if path.exists() {
            return Err(SigningError::Past);
        }
        let record =
            SigningRecord { spent: false, chain_id: *chain_id, key: *key, height: Height(0), votes: Vec::new() };
        record.write(path).map_err(SigningError::Disk)?;
        Ok(Self { path: path.to_owned(), record, _lock: lock })
    }

    /// Writes `ballot` to disk, after which it is safe to sign. Recording the same ballot again is allowed.
    pub fn record(&mut self, ballot: &SigningRequest) -> Result<(), SigningError> {
        if !self.record.allows(ballot)? {
            return Ok(());
        }
        let next = self.record.with(ballot);
        next.write(&self.path).map_err(SigningError::Disk)?;
        self.record = next;
        Ok(())
    }

    /// Checks a precommit by this key that was found in a certificate. If the signing state shows that this node did
    /// not sign it, the key is in use elsewhere. The key is then permanently disabled on this node, and `Err(Spent)` is
    /// returned.
    pub fn witness(&mut self, ballot: &SigningRequest) -> Result<(), SigningError> {
        if self.record.could_have_signed(ballot) {
            return Ok(());
        }
        let spent = SigningRecord { spent: true, ..self.record.clone() };
        spent.write(&self.path).map_err(SigningError::Disk)?;
        self.record = spent;
        Err(SigningError::Spent)
    }

    /// Returns true if the key has been disabled because it was seen signing elsewhere.
    pub const fn is_spent(&self) -> bool {
        self.record.spent
    }

    /// Returns the height of the last vote, or 0 before the first.
    pub const fn height(&self) -> Height {
        self.record.height
    }

    /// Returns the votes signed at [`Self::height`], in signing order.
    pub fn votes(&self) -> &[SignedVote] {
        &self.record.votes
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct SigningRecord {
    spent: bool,
    chain_id: Digest,
    key: PublicKey,
    height: Height,
    votes: Vec<SignedVote>,
}

impl SigningRecord {
    /// Returns true for a new ballot, false for a repeated one, and an error if it must not be signed.
    fn allows(&self, ballot: &SigningRequest) -> Result<bool, SigningError> {
        if self.spent {
            return Err(SigningError::Spent);
        }
        if ballot.height != self.height {
            return if ballot.height > self.height { Ok(true) } else { Err(SigningError::Past) };
        }
        let step = ballot.vote.step();
        match self.votes.iter().find(|vote| vote.step() == step) {
            Some(vote) if *vote == ballot.vote => Ok(false),
            Some(_) => Err(SigningError::Contradiction),
            None if self.votes.last().is_some_and(|last| step < last.step()) => Err(SigningError::Past),
            None => Ok(true),
        }
    }

    fn with(&self, ballot: &SigningRequest) -> Self {
        let mut votes = if ballot.height == self.height { self.votes.clone() } else { Vec::new() };
        votes.push(ballot.vote);
        let surplus = votes.len().saturating_sub(MAX_VOTES);
        votes.drain(..surplus);
        Self { height: ballot.height, votes, ..self.clone() }
    }

    /// Returns true if this node could have signed `ballot`. Always returns true for an earlier height, because its
    /// votes are no longer tracked. Always returns false for a later height.
    fn could_have_signed(&self, ballot: &SigningRequest) -> bool {
        ballot.height < self.height || (ballot.height == self.height && self.knows(&ballot.vote))
    }

    /// Returns true if `vote` was signed at this height, or is from an early round that is no longer tracked.
    fn knows(&self, vote: &SignedVote) -> bool {
        let forgotten = self.votes.len() == MAX_VOTES && self.votes.first().is_some_and(|f| vote.step() < f.step());
        forgotten || self.votes.contains(vote)
    }

    fn to_bytes(&self) -> Vec<u8> {
        let mut out = [&MAGIC[..], &[VERSION, u8::from(self.spent)], &self.chain_id.0, &self.key.0].concat();
        out.extend_from_slice(&self.height.0.to_be_bytes());
        medproof_core::encoding::put_count16(&mut out, self.votes.len());
        self.votes.iter().for_each(|vote| vote.put(&mut out));
        let checksum = sha256(&out);
        out.extend_from_slice(&checksum.0);
        out
    }

    fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let (body, checksum) = bytes.split_last_chunk::<32>().ok_or(DecodeError::Truncated)?;
        if sha256(body).0 != *checksum {
            return Err(DecodeError::Value);
        }
        let mut reader = Reader::new(body);
        if reader.array()? != MAGIC {
            return Err(DecodeError::Magic);
        }
        if reader.u8()? != VERSION {
            return Err(DecodeError::NewerVersion);
        }
        let record = Self {
            spent: reader.flag()?,
            chain_id: Digest::get(&mut reader)?,
            key: PublicKey::get(&mut reader)?,
            height: Height(reader.u64()?),
            votes: get_votes(&mut reader)?,
        };
        reader.finish()?;
        Ok(record)
    }

    /// Replaces the file atomically.
    fn write(&self, path: &Path) -> io::Result<()> {
        let next = path.with_extension("next");
        let mut file = create_private_file(&next)?;
        file.write_all(&self.to_bytes())?;
        file.sync_all()?;
        fs::rename(&next, path)?;
        match path.parent() {
            Some(folder) => File::open(folder)?.sync_all(),
            None => Ok(()),
        }
    }
}

impl SignedVote {
    /// Returns the vote's position in the signing order within its height.
    const fn step(&self) -> (u32, u8) {
        let kind = match self.kind {
            VoteKind::Proposal => 0,
            VoteKind::Prevote => 1,
            _ => 2,
        };
        (self.round, kind)
    }

    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.round.to_be_bytes());
        out.push(self.kind as u8);
        out.extend_from_slice(&self.lock_round.to_be_bytes());
        out.extend_from_slice(&self.header_hash.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let round = reader.u32()?;
        let kind = match reader.u8()? {
            1 => VoteKind::Prevote,
            2 => VoteKind::Precommit,
            3 => VoteKind::Proposal,
            _ => return Err(DecodeError::Value),
        };
        let lock_round = i32::from_be_bytes(reader.array()?);
        Ok(Self { round, kind, lock_round, header_hash: Digest::get(reader)? })
    }
}

fn get_votes(reader: &mut Reader<'_>) -> Result<Vec<SignedVote>, DecodeError> {
    let count = reader.count16(0..=MAX_VOTES, VOTE_LEN_BYTES)?;
    let votes: Vec<_> = (0..count).map(|_| SignedVote::get(reader)).collect::<Result<_, _>>()?;
    if votes.is_sorted_by(|a, b| a.step() < b.step()) { Ok(votes) } else { Err(DecodeError::Order) }
}

/// Takes an exclusive lock on a `.lock` file next to `path`. The operating system releases the lock even if the process
/// crashes.
fn lock(path: &Path) -> Result<File, SigningError> {
    let file = create_private_file(&path.with_extension("lock")).map_err(SigningError::Disk)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(SigningError::InUse),
        Err(TryLockError::Error(error)) => Err(SigningError::Disk(error)),
    }
}

/// Creates or truncates a file that only the current user can read.
fn create_private_file(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.open(path)
}

const MAGIC: [u8; 4] = *b"MPSS";
const VERSION: u8 = 1;
const VOTE_LEN_BYTES: usize = 41;

/// Maximum number of votes recorded per height, enough for 64 rounds. Once a round has been dropped from the record,
/// requests to sign in that round fail with [`SigningError::Past`].
const MAX_VOTES: usize = 192;
