//! The export format of the audit log, and its offline verification.
//!
//! ```text
//! medproof-audit-0 <number of the first entry> <hash before it>
//! <hash of the entry> <the entry's JSON>
//! …
//! ```
//!
//! A member's export may omit other members' entries. It then begins with `medproof-audit-1`, and each omitted entry
//! appears as `<hash> -`. Those hashes cannot be recomputed, so the file's last hash authenticates only the entries
//! after the last omission.

use super::AuditEntry;
use medproof_basics::{code::Code, keyring::from_hex};
use medproof_core::hash::Digest;
use sha2::{Digest as _, Sha256};
use std::fmt;

/// The contents of a verified export.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerifiedExport {
    /// The sequence number of the first entry.
    pub first: u64,
    /// Number of entries.
    pub count: u64,
    /// The hash of the last entry, which is the value anchored on the ledger.
    pub head: Digest,
    /// The entries.
    pub entries: Vec<AuditEntry>,
    /// Number of entries that were withheld and appear only as a hash. They are included in `count` but not in
    /// `entries`.
    pub withheld: u64,
}

/// The reason why an export failed verification.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum VerifyError {
    /// The file does not start with a valid audit log header.
    Format,
    /// A line does not consist of a hash and an entry.
    Line {
        /// The line number, starting at 1.
        line: usize,
    },
    /// A line's hash does not continue the hash chain.
    Hash {
        /// The line number, starting at 1.
        line: usize,
    },
}

/// Checks the text of an exported log.
pub fn verify(text: &str) -> Result<VerifiedExport, VerifyError> {
    let mut lines = text.split_terminator('\n').enumerate();
    let (_, first_line) = lines.next().ok_or(VerifyError::Format)?;
    let (first, mut head) = heading(first_line).ok_or(VerifyError::Format)?;
    let is_partial = first_line.starts_with(PARTIAL_FORMAT);
    let (mut entries, mut withheld) = (Vec::new(), 0);
    for (place, text) in lines {
        let line = place + 1;
        let (hash, json) = text.split_once(' ').ok_or(VerifyError::Line { line })?;
        let hash = from_hex(hash).map(Digest).ok_or(VerifyError::Line { line })?;
        if is_partial && json == WITHHELD {
            (head, withheld) = (hash, withheld + 1);
            continue;
        }
        head = entry_hash(&head, json);
        if hash != head {
            return Err(VerifyError::Hash { line });
        }
        entries.push(serde_json::from_str(json).map_err(|_| VerifyError::Line { line })?);
    }
    if is_partial && withheld == 0 {
        return Err(VerifyError::Format);
    }
    Ok(VerifiedExport { first, count: entries.len() as u64 + withheld, head, entries, withheld })
}

/// Computes the hash of an entry whose predecessor has the hash `before`.
pub(super) fn entry_hash(before: &Digest, json: &str) -> Digest {
    let hash = Sha256::new().chain_update(b"medproof audit entry").chain_update(before.0).chain_update(json.as_bytes());
    Digest(hash.finalize().into())
}

fn heading(line: &str) -> Option<(u64, Digest)> {
    let rest = line.strip_prefix(FORMAT).or_else(|| line.strip_prefix(PARTIAL_FORMAT))?;
    let mut words = rest.strip_prefix(' ')?.split(' ');
    let (first, before) = (words.next()?.parse().ok()?, from_hex(words.next()?)?);
    let is_start = first != 0 || before == [0; 32];
    (words.next().is_none() && is_start).then_some((first, Digest(before)))
}

/// The format identifier that starts a complete export.
pub(super) const FORMAT: &str = "medproof-audit-0";

/// The format identifier that starts an export with withheld entries.
pub(super) const PARTIAL_FORMAT: &str = "medproof-audit-1";

/// The text in place of a withheld entry.
pub(super) const WITHHELD: &str = "-";

impl VerifyError {
    /// Returns the error code.
    pub const fn code(&self) -> Code {
        match self {
            Self::Format => Code::AuditFormat,
            Self::Line { .. } => Code::AuditLine,
            Self::Hash { .. } => Code::AuditHash,
        }
    }
}

impl fmt::Display for VerifyError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Format => formatter.write_str("not an audit log"),
            Self::Line { line } => write!(formatter, "line {line} is not an entry"),
            Self::Hash { line } => write!(formatter, "line {line} does not follow the one before"),
        }
    }
}

impl std::error::Error for VerifyError {}
