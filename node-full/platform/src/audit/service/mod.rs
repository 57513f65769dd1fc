//! The hash-chained audit log of who did what, when, and with which outcome.
//!
//! ```text
//! hash of entry n = SHA-256("medproof audit entry" ‖ hash of entry n - 1 ‖ the entry's JSON), 32 zero bytes before the first
//! ```
//!
//! Entries contain no patient data, serials or tokens. The details of each change are on the ledger. An `AuditAnchor`
//! event (kind 1302) records the newest hash on the ledger, so that the node's operator cannot rewrite the log
//! unnoticed.

pub mod anchor;
pub mod details;
mod entry;
mod export;
pub mod list;
pub mod query;

use crate::audit::types::AuditDetails;
pub use entry::{AuditEntry, AuditOutcome};
pub use export::{VerifiedExport, VerifyError, verify};
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Codec, CodecError, Compressed, Database, Json, Readable, Scope, Table, Transaction},
    error::{NodeError, Result},
    group_commit::GroupCommit,
    keyring::to_hex,
    rows::{RowChange, RowStore},
};
use medproof_core::{encoding::Reader, hash::Digest, header::UnixMillis};
use std::{
    collections::BTreeMap,
    fmt::Write,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The audit log of one node.
pub struct AuditLog {
    db: Database,
    /// The head of the durable log.
    head: Mutex<AuditLogHead>,
    pending: GroupCommit<PendingEntry>,
    refused: Mutex<RefusalCounts>,
}

/// The length and newest hash of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a head has exactly these fields")]
pub struct AuditLogHead {
    /// Number of entries.
    pub count: u64,
    /// The hash of the last entry.
    pub hash: Digest,
}

/// Refusal counts by actor, action and code. Each count is written as a single entry, so that a flood of requests
/// cannot fill the disk.
type RefusalCounts = BTreeMap<(String, String, String), u32>;

/// An entry that has no place in the chain yet, with the rows to write in the same transaction.
struct PendingEntry {
    entry: AuditEntry,
    details: AuditDetails,
    with: Vec<RowChange>,
}

/// An entry in the chain, stored as its hash followed by its JSON.
struct StoredEntry {
    hash: Digest,
    /// The exact text that was hashed.
    json: String,
    entry: AuditEntry,
}

impl AuditLog {
    /// Opens the log stored in `rows`.
    pub fn open(rows: Arc<dyn RowStore>) -> Result<Self> {
        let db = Database::new(rows);
        let snapshot = db.read();
        // Every request that changes something adds an entry. So if the newest is not indexed, an earlier release has run.
        if let Some((number, newest)) = ENTRIES.all(&snapshot).descending().first()?
            && !BY_TIME.contains(&snapshot, &(newest.entry.time_ms, number))?
        {
            db.repeat_backfills()?;
        }
        let head = Mutex::new(read_head(&snapshot)?);
        Ok(Self { db, head, pending: GroupCommit::default(), refused: Mutex::default() })
    }

    /// Writes an entry and the related row changes (`with`) in one transaction.
    pub fn record(&self, entry: AuditEntry, with: Vec<RowChange>) -> Result {
        self.record_details(entry, &AuditDetails::default(), with)
    }

    /// Like [`Self::record`], but also stores the entry's details.
    pub fn record_details(&self, entry: AuditEntry, details: &AuditDetails, with: Vec<RowChange>) -> Result {
        let pending = PendingEntry { entry, details: details.clone(), with };
        self.write(|tx, head| pending.append(tx, head))
    }

    /// Like [`Self::record_details`], but shares the transaction with concurrent requests.
    pub async fn record_async(&self, entry: AuditEntry, details: &AuditDetails, with: Vec<RowChange>) -> Result {
        let write_group = |group: &[Arc<PendingEntry>]| {
            self.write(|tx, head| group.iter().try_fold(head, |head, pending| pending.append(tx, head)))
        };
        self.pending.submit(PendingEntry { entry, details: details.clone(), with }, write_group).await
    }

    /// Counts a rejected request. The next [`Self::flush`] writes it.
    pub fn refused(&self, actor: &str, action: &str, code: &str) {
        let mut refused = lock(&self.refused);
        let key = (actor.to_owned(), action.to_owned(), code.to_owned());
        // Once `MAX_REFUSED` different keys are being counted, group further refusals by error code only, to limit
        // memory use.
        let key = if refused.len() < MAX_REFUSED { key } else { (String::new(), "many".into(), code.into()) };
        let count = refused.entry(key).or_default();
        *count = count.saturating_add(1);
    }

    /// Writes the refusals that were counted.
    pub fn flush(&self, now: UnixMillis) -> Result {
        let entry = |((actor, action, code), count)| AuditEntry {
            time_ms: now.0,
            actor,
            action,
            decision: AuditOutcome::Refused,
            code,
            count,
            request: String::new(),
        };
        // Take the refusals inside the transaction, so that a concurrent flush cannot return before they are written.
        self.write(|tx, head| {
            let refused = std::mem::take(&mut *lock(&self.refused));
            refused.into_iter().map(entry).try_fold(head, |head, entry| append(tx, head, entry))
        })
    }

    /// Returns the length and newest hash of the log.
    pub fn head(&self) -> AuditLogHead {
        *lock(&self.head)
    }

    /// Exports up to [`MAX_EXPORT`] entries starting at `from`, in the format that [`verify`] reads.
    pub fn export(&self, from: u64) -> Result<String> {
        self.export_visible(from, &|_| true)
    }

    /// Exports like [`Self::export`], but withholds entries that are not visible. Only their hashes are included.
    pub(crate) fn export_visible(&self, from: u64, is_visible: &dyn Fn(&AuditEntry) -> bool) -> Result<String> {
        let snapshot = self.db.read();
        let before = from.checked_sub(1).map(|before| ENTRIES.get(&snapshot, &before)).transpose()?.flatten();
        let before = before.map_or(Digest::ZERO, |stored| stored.hash);
        let mut format = export::FORMAT;
        let mut text = String::new();
        for stored in ENTRIES.all(&snapshot).from(&from).limit(MAX_EXPORT).values() {
            let StoredEntry { hash, mut json, entry } = stored?;
            if !is_visible(&entry) {
                format = export::PARTIAL_FORMAT;
                json = export::WITHHELD.into();
            }
            // Writing into a string cannot fail.
            let _ = writeln!(text, "{} {json}", to_hex(&hash.0));
        }
        Ok(format!("{format} {from} {}\n{text}", to_hex(&before.0)))
    }

    /// Returns the index at which the last `count` visible entries start. Searches back through at most [`MAX_EXPORT`]
    /// entries.
    pub(crate) fn start_of_last(&self, count: u64, is_visible: &dyn Fn(&AuditEntry) -> bool) -> Result<u64> {
        let (mut start, mut missing) = (self.head().count, count);
        let snapshot = self.db.read();
        let earliest = start.saturating_sub(MAX_EXPORT as u64);
        while missing > 0 && start > earliest {
            start -= 1;
            missing -= u64::from(is_visible(&ENTRIES.require(&snapshot, &start)?.entry));
        }
        Ok(start)
    }

    /// Runs `work` in a transaction. It receives the head of the log, and returns the head after its entries.
    fn write(&self, work: impl FnOnce(&Transaction<'_>, AuditLogHead) -> Result<AuditLogHead>) -> Result {
        let written = self.db.write(SCOPE, |tx| work(tx, read_head(tx)?))?;
        let mut head = lock(&self.head);
        if written.count > head.count {
            *head = written;
        }
        Ok(())
    }
}

impl PendingEntry {
    fn append(&self, tx: &Transaction<'_>, head: AuditLogHead) -> Result<AuditLogHead> {
        tx.apply(self.with.clone());
        if self.details != AuditDetails::default() {
            DETAILS.insert(tx, &head.count, &self.details)?;
        }
        append(tx, head, self.entry.clone())
    }
}

impl Codec for StoredEntry {
    fn encode(&self, out: &mut Vec<u8>) {
        self.hash.encode(out);
        self.json.encode(out);
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        let (hash, json) = <(Digest, String)>::decode(reader)?;
        Ok(Self { hash, entry: serde_json::from_str(&json)?, json })
    }
}

/// Chains `entry` to `head`, and returns the new head.
fn append(tx: &Transaction<'_>, head: AuditLogHead, entry: AuditEntry) -> Result<AuditLogHead> {
    let json = serde_json::to_string(&entry).map_err(|cause| NodeError::new(Code::NodeAudit).caused_by(cause))?;
    let hash = export::entry_hash(&head.hash, &json);
    ENTRIES.insert(tx, &head.count, &StoredEntry { hash, json, entry })?;
    Ok(AuditLogHead { count: head.count + 1, hash })
}

fn read_head(source: &impl Readable) -> Result<AuditLogHead> {
    Ok(match ENTRIES.all(source).descending().first()? {
        Some((number, stored)) => AuditLogHead { count: number + 1, hash: stored.hash },
        None => AuditLogHead { count: 0, hash: Digest::ZERO },
    })
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The scope in which entries, and the rows that come with them, are written.
pub const SCOPE: Scope = Scope::Named("audit");

/// The entries, by number.
const ENTRIES: Table<u64, Compressed<StoredEntry, 32>> = Table::<u64, Compressed<StoredEntry, 32>>::new("audit")
    .with_indexes(|number, stored, indexes| indexes.add(BY_TIME, &(stored.entry.time_ms, *number), &()));

/// The time and number of each entry. The two orders differ after the clock was set back.
const BY_TIME: Table<(u64, u64), ()> = Table::new("audit-time");

/// The details of entries, by entry number. They are not part of the hash chain.
const DETAILS: Table<u64, Compressed<Json<AuditDetails>>> = Table::new("audit-details");

/// Maximum number of entries in one export.
pub const MAX_EXPORT: usize = 100_000;

/// Maximum number of distinct refusals that are counted separately between two flushes.
const MAX_REFUSED: usize = 1_000;

/// Formats a caller as `subject@member`, the form that audit entries use.
pub fn actor(caller: &Caller) -> String {
    format!("{}@{}", caller.subject, caller.member.0)
}

/// The `action` value of login entries in the audit log.
pub(crate) const LOGIN_ACTION: &str = "POST /v1/login";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::rows::InMemoryRowStore;

    fn entry(action: &str) -> AuditEntry {
        AuditEntry {
            time_ms: 1_000,
            actor: "p1@4".into(),
            action: action.into(),
            decision: AuditOutcome::Done,
            code: String::new(),
            count: 1,
            request: "r".into(),
        }
    }

    #[test]
    fn log_continues_after_restart_and_verifies_offline() {
        let rows: Arc<dyn RowStore> = Arc::new(InMemoryRowStore::default());
        let audit = AuditLog::open(Arc::clone(&rows)).expect("opened");
        audit.record(entry("POST /v1/recalls"), Vec::new()).expect("written");
        audit.refused("", "POST /v1/recalls", "access.token");
        audit.refused("", "POST /v1/recalls", "access.token");
        audit.flush(UnixMillis(2_000)).expect("written");
        audit.flush(UnixMillis(3_000)).expect("nothing to write");
        let again = AuditLog::open(rows).expect("opened");
        assert_eq!(again.head(), audit.head());
        again.record(entry("POST /v1/lots"), Vec::new()).expect("written");
        let text = again.export(0).expect("exported");
        let verified = verify(&text).expect("whole");
        assert_eq!((verified.first, verified.count, verified.head), (0, 3, again.head().hash));
        assert_eq!(verified.entries.iter().map(|entry| entry.count).collect::<Vec<_>>(), [1, 2, 1]);
        let tail = verify(&again.export(2).expect("exported")).expect("whole");
        assert_eq!((tail.first, tail.count, tail.head), (2, 1, again.head().hash));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn concurrent_entries_form_one_chain_and_keep_their_own_rows() {
        let rows: Arc<dyn RowStore> = Arc::new(InMemoryRowStore::default());
        let audit = Arc::new(AuditLog::open(Arc::clone(&rows)).expect("opened"));
        let mut requests = tokio::task::JoinSet::new();
        for number in 0..320 {
            let (audit, rows, name) = (Arc::clone(&audit), Arc::clone(&rows), number.to_string());
            requests.spawn(async move {
                let details = AuditDetails { target: Some(name.clone()), ..AuditDetails::default() };
                let with = vec![RowChange { table: "answer", key: name.clone().into(), value: Some(Vec::new()) }];
                match number % 4 {
                    0 => audit.record_details(entry(&name), &details, with).expect("written"),
                    _ => audit.record_async(entry(&name), &details, with).await.expect("written"),
                }
                assert!(rows.get("answer", name.as_bytes()).expect("read").is_some());
            });
        }
        requests.join_all().await;
        let verified = verify(&audit.export(0).expect("exported")).expect("whole");
        assert_eq!((verified.count, verified.head), (320, audit.head().hash));
        for (number, entry) in (0_u64..).zip(&verified.entries) {
            let stored = rows.get("audit-details", &number.to_be_bytes()).expect("read").expect("details");
            let details: AuditDetails = serde_json::from_slice(&stored).expect("JSON");
            assert_eq!(details.target.as_ref(), Some(&entry.action));
        }
    }

    #[test]
    fn every_changed_byte_and_every_missing_line_is_noticed() {
        let audit = AuditLog::open(Arc::new(InMemoryRowStore::default())).expect("opened");
        for number in 0..4 {
            audit.record(entry(&format!("POST /v1/{number}")), Vec::new()).expect("written");
        }
        let text = audit.export(0).expect("exported");
        let head = audit.head().hash;
        for place in 0..text.len() {
            let mut bytes = text.clone().into_bytes();
            let byte = bytes.get_mut(place).expect("in range");
            *byte = if *byte == b'1' { b'2' } else { b'1' };
            let changed = String::from_utf8(bytes).expect("ASCII");
            assert!(verify(&changed).detects_tampering(&head), "{place}");
        }
        let lines: Vec<&str> = text.lines().collect();
        for left_out in 1..lines.len() - 1 {
            let remaining: Vec<&str> =
                lines.iter().enumerate().filter(|(at, _)| *at != left_out).map(|(_, line)| *line).collect();
            assert!(verify(&(remaining.join("\n") + "\n")).is_err(), "{left_out}");
        }
    }

    #[test]
    fn an_export_with_withheld_entries_never_passes_as_whole() {
        let audit = AuditLog::open(Arc::new(InMemoryRowStore::default())).expect("opened");
        for action in ["own", "own", "other", "own", "other"] {
            audit.record(entry(action), Vec::new()).expect("written");
        }
        let is_own = |entry: &AuditEntry| entry.action == "own";
        let text = audit.export_visible(0, &is_own).expect("exported");
        let verified = verify(&text).expect("consistent");
        assert_eq!((verified.count, verified.withheld, verified.head), (5, 2, audit.head().hash));
        assert!(verify(&text.replace(export::PARTIAL_FORMAT, export::FORMAT)).is_err());
        assert!(verify(&text.replace("own", "won")).is_err());
        assert_eq!([0, 1, 2, 9].map(|count| audit.start_of_last(count, &is_own)), [5, 3, 1, 0].map(Ok));
    }

    trait TamperCheck {
        fn detects_tampering(&self, head: &Digest) -> bool;
    }

    impl TamperCheck for std::result::Result<VerifiedExport, VerifyError> {
        /// Returns true if the export fails verification, does not start at the first entry, or does not end with the
        /// hash `head`. An auditor would notice a different final hash by comparing it with the one on the ledger.
        fn detects_tampering(&self, head: &Digest) -> bool {
            self.as_ref().map_or(true, |verified| verified.head != *head || verified.first != 0)
        }
    }
}
