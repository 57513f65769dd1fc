//! Lists and filters audit entries for people.

use super::{
    AuditEntry, AuditLog, AuditOutcome, BY_TIME, DETAILS, ENTRIES, SCOPE,
    query::{AccountDirectory, AuditReader, person_and_member},
};
use crate::audit::types::{AuditDetails, AuditPage, AuditRow, Outcome};
use medproof_basics::{
    db::{Database, Snapshot},
    error::Result,
    messages::{self, Language},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use std::{collections::BTreeMap, ops::Range};

/// The filters and page of a list of audit entries.
pub struct AuditFilter<'a> {
    /// A part of the person's name, in lower case.
    pub person: Option<String>,
    /// The accepted actions, separated by commas.
    pub actions: Option<&'a str>,
    /// Selects one outcome.
    pub outcome: Option<Outcome>,
    /// The period, in Unix ms.
    pub time_ms: Range<u64>,
    /// Selects the entries before the one with this number.
    pub before: Option<u64>,
    /// Maximum number of entries.
    pub len: usize,
}

/// Entries with their numbers.
type Candidates<'a> = Box<dyn Iterator<Item = Result<(u64, AuditEntry)>> + 'a>;

/// Flushes the log and returns a page of the entries that `reader` may see, newest first.
pub fn page(
    node: &Node,
    audit: &AuditLog,
    accounts: &dyn AccountDirectory,
    reader: AuditReader,
    filter: &AuditFilter<'_>,
    language: Language,
) -> Result<AuditPage> {
    audit.flush(node.clock().now())?;
    let snapshot = indexed_snapshot(&audit.db, &filter.time_ms)?;
    let mut entries = Vec::new();
    let mut last = filter.before.unwrap_or(u64::MAX);
    for (scanned, candidate) in candidates(&snapshot, &filter.time_ms, last)?.enumerate() {
        let (number, entry) = candidate?;
        let is_match = filter.matches(accounts, &entry) && reader.may_see(accounts, &entry);
        if scanned == MAX_SCANNED || (is_match && entries.len() == filter.len) {
            return Ok(AuditPage { entries, next: Some(last) });
        }
        if is_match {
            entries.push(row(node, audit, accounts, number, entry, language)?);
        }
        last = number;
    }
    Ok(AuditPage { entries, next: None })
}

/// Returns a snapshot for [`candidates`]. The first search by date indexes the entries of earlier releases.
fn indexed_snapshot(db: &Database, time_ms: &Range<u64>) -> Result<Snapshot> {
    if *time_ms != ALL_TIME {
        ENTRIES.backfill_indexes(db, SCOPE)?;
    }
    Ok(db.read())
}

/// Returns the entries within `time_ms`, newest first, continuing after the entry with the number `before`.
fn candidates<'a>(snapshot: &'a Snapshot, time_ms: &Range<u64>, before: u64) -> Result<Candidates<'a>> {
    if *time_ms == ALL_TIME {
        let rows = ENTRIES.all(snapshot).before(&before).descending();
        return Ok(Box::new(rows.map(|row| row.map(|(number, stored)| (number, stored.entry)))));
    }
    let cursor = ENTRIES.get(snapshot, &before)?.map(|stored| (stored.entry.time_ms, before));
    let rows = BY_TIME.all(snapshot).from(&time_ms.start).before(&time_ms.end).descending().after(cursor.as_ref());
    Ok(Box::new(rows.keys().map(|key| {
        let (_, number) = key?;
        Ok((number, ENTRIES.require(snapshot, &number)?.entry))
    })))
}

impl AuditFilter<'_> {
    fn matches(&self, accounts: &dyn AccountDirectory, entry: &AuditEntry) -> bool {
        let is_person = |part: &String| person_and_member(accounts, entry).0.to_lowercase().contains(part.as_str());
        self.outcome.is_none_or(|wanted| wanted == outcome(entry))
            && self.actions.is_none_or(|actions| actions.split(',').any(|wanted| wanted == action(entry)))
            && self.person.as_ref().is_none_or(is_person)
    }
}

fn row(
    node: &Node,
    audit: &AuditLog,
    accounts: &dyn AccountDirectory,
    number: u64,
    entry: AuditEntry,
    language: Language,
) -> Result<AuditRow> {
    let (person, member) = person_and_member(accounts, &entry);
    let code = (!entry.code.is_empty()).then(|| entry.code.clone());
    Ok(AuditRow {
        number,
        time_ms: entry.time_ms,
        person: person.to_owned(),
        member: member.map(|member| member.0),
        outcome: outcome(&entry),
        reason: code.as_ref().map(|code| messages::render(code, &BTreeMap::new(), language).title),
        code,
        count: entry.count,
        details: details(node, audit, number)?,
        action: action(&entry).to_owned(),
        request: entry.request,
    })
}

fn details(node: &Node, audit: &AuditLog, number: u64) -> Result<AuditDetails> {
    let mut details = DETAILS.get(&audit.db.read(), &number)?.unwrap_or_default();
    let view = node.view();
    for change in &mut details.changes {
        change.add_names(&LedgerIndex::new(&view))?;
    }
    Ok(details)
}

/// Returns the entry's action without the report id that ends an entry such as `read report <id>`.
fn action(entry: &AuditEntry) -> &str {
    let has_id = entry.decision == AuditOutcome::Done && entry.action.starts_with(char::is_lowercase);
    entry.action.rsplit_once(' ').filter(|_| has_id).map_or(entry.action.as_str(), |(action, _)| action)
}

const fn outcome(entry: &AuditEntry) -> Outcome {
    match entry.decision {
        AuditOutcome::Done => Outcome::Done,
        AuditOutcome::Refused => Outcome::Refused,
        AuditOutcome::Failed => Outcome::Failed,
    }
}

const ALL_TIME: Range<u64> = 0..u64::MAX;

/// Maximum number of entries that one request examines. The client continues a longer search with `next`.
const MAX_SCANNED: usize = 20_000;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::audit::service::AuditLog;
    use medproof_basics::rows::InMemoryRowStore;
    use std::sync::Arc;

    #[test]
    fn a_date_is_found_in_an_old_log_even_if_the_clock_was_set_back() {
        let audit = AuditLog::open(Arc::new(InMemoryRowStore::default())).expect("opened");
        for time_ms in [10, 20, 90, 21, 21, 30] {
            audit.refused("", "POST /v1/recalls", "access.token");
            audit.flush(medproof_core::header::UnixMillis(time_ms)).expect("written");
        }
        audit
            .db
            .write(SCOPE, |tx| [(10, 0), (20, 1), (21, 3), (21, 4)].iter().try_for_each(|key| BY_TIME.remove(tx, key)))
            .expect("removed");
        let numbers = |time_ms: Range<u64>, before| -> Vec<u64> {
            let snapshot = indexed_snapshot(&audit.db, &time_ms).expect("indexed");
            let found = candidates(&snapshot, &time_ms, before).expect("read");
            found.map(|candidate| candidate.expect("an entry").0).collect()
        };
        assert_eq!(numbers(ALL_TIME, 3), [2, 1, 0]);
        assert_eq!(numbers(20..30, u64::MAX), [4, 3, 1]);
        assert_eq!(numbers(20..30, 4), [3, 1]);
        assert_eq!(numbers(50..u64::MAX, u64::MAX), [2]);
    }
}
