//! Lists and filters audit entries for people.

use super::{
    AuditEntry, AuditOutcome, DETAILS_TABLE, TABLE, number, parse,
    query::{AuditReader, person_and_member},
    split_value,
};
use crate::{
    audit::types::{AuditDetails, AuditPage, AuditRow, Outcome},
    services::Services,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    messages::{self, Language},
};
use medproof_ledger::index::LedgerIndex;
use std::{collections::BTreeMap, ops::Range};

/// The filters and page of a list of audit entries.
pub(crate) struct AuditFilter<'a> {
    /// A part of the person's name, in lower case.
    pub(crate) person: Option<String>,
    /// The accepted actions, separated by commas.
    pub(crate) actions: Option<&'a str>,
    pub(crate) outcome: Option<Outcome>,
    pub(crate) time_ms: Range<u64>,
    pub(crate) before: Option<u64>,
    pub(crate) len: usize,
}

/// Flushes the log and returns a page of the entries that `reader` may see, newest first.
pub(crate) fn page(
    services: &Services,
    reader: AuditReader,
    filter: &AuditFilter<'_>,
    language: Language,
) -> Result<AuditPage> {
    services.audit.flush(services.node.clock().now())?;
    let (mut entries, mut end) = (Vec::new(), filter.before.unwrap_or(u64::MAX));
    for _ in 0..MAX_BATCHES {
        let rows = services.rows.last(TABLE, Some(&end.to_be_bytes()), BATCH_LEN)?;
        for (key, value) in &rows {
            let (position, entry) = (number(key)?, parse(split_value(value)?.1)?);
            if filter.matches(services, &entry) && reader.may_see(services, &entry) {
                if entries.len() == filter.len {
                    return Ok(AuditPage { entries, next: Some(end) });
                }
                entries.push(row(services, position, entry, language)?);
            }
            end = position;
        }
        if rows.len() < BATCH_LEN {
            return Ok(AuditPage { entries, next: None });
        }
    }
    Ok(AuditPage { entries, next: Some(end) })
}

impl AuditFilter<'_> {
    fn matches(&self, services: &Services, entry: &AuditEntry) -> bool {
        let is_person = |part: &String| person_and_member(services, entry).0.to_lowercase().contains(part.as_str());
        self.time_ms.contains(&entry.time_ms)
            && self.outcome.is_none_or(|wanted| wanted == outcome(entry))
            && self.actions.is_none_or(|actions| actions.split(',').any(|wanted| wanted == action(entry)))
            && self.person.as_ref().is_none_or(is_person)
    }
}

fn row(services: &Services, number: u64, entry: AuditEntry, language: Language) -> Result<AuditRow> {
    let (person, member) = person_and_member(services, &entry);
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
        details: details(services, number)?,
        action: action(&entry).to_owned(),
        request: entry.request,
    })
}

fn details(services: &Services, number: u64) -> Result<AuditDetails> {
    let Some(json) = services.rows.get(DETAILS_TABLE, &number.to_be_bytes())? else {
        return Ok(AuditDetails::default());
    };
    let mut details: AuditDetails =
        serde_json::from_slice(&json).map_err(|cause| NodeError::new(Code::NodeAudit).caused_by(cause))?;
    let view = services.node.view();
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

const BATCH_LEN: usize = 200;

/// Limits one request to 20,000 entries. The client continues a longer search with `next`.
const MAX_BATCHES: usize = 100;
