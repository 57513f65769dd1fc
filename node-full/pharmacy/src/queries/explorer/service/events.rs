//! Events by kind, block and sender.

use super::Reader;
use crate::{
    domain::scanned::item_name,
    queries::{
        explorer::types::{EventPage, InclusionProofs, LedgerEvent, OwnEvent},
        public::service::timeline::entry_view,
    },
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::to_hex,
};
use medproof_core::{
    encoding::WireFormat,
    event::{EventKind, LogEntry},
    header::Height,
    identity::MemberId,
    log::{LeafIndex, TreeSize},
};
use medproof_ledger::{index::LedgerIndex, items};
use medproof_platform::{
    api::{invalid, problem::Problem},
    audit::summary,
};
use medproof_rules::{body::EventBody, kind::KINDS};
use std::{cmp::Reverse, ops::Range};

/// The filters and page of a list of events.
pub struct EventQuery<'a> {
    /// Selects the events before this log index.
    pub before: Option<u64>,
    /// Maximum number of events.
    pub len: usize,
    /// The name of an event kind.
    pub kind: Option<&'a str>,
    /// Selects the events of one block.
    pub height: Option<u64>,
    /// Whether to list only the events of the caller's member.
    pub is_own: bool,
}

/// Log indexes with their senders, newest first.
type Senders = Vec<(LeafIndex, MemberId)>;

impl Reader<'_> {
    /// Lists events, newest first.
    pub fn events(&self, query: &EventQuery<'_>) -> std::result::Result<EventPage, Problem> {
        if query.is_own && self.member.is_none() {
            return Err(Problem::new(Code::AccessStaffRole));
        }
        let kind = query.kind.map(kind_by_name).transpose()?;
        let range = self.range(query)?;
        let limit = if query.is_own { MAX_SCAN } else { query.len + 1 };
        let (mut found, reached) = self.scan(kind, range.clone(), limit)?;
        found.retain(|(_, sender)| !query.is_own || self.member == Some(*sender));
        let next = match found.get(query.len) {
            Some((following, _)) => Some(following.0 + 1),
            None => (reached > range.start).then_some(reached),
        };
        let events = found.iter().take(query.len).map(|(index, _)| self.event(*index)).collect::<Result<_>>()?;
        Ok(EventPage { events, next })
    }

    /// Proves that the entries at `indexes` are among the first `size` entries of the log.
    pub fn inclusions(&self, size: u64, indexes: &[u64]) -> Result<InclusionProofs> {
        let prove = |index: &u64| -> Result<Vec<String>> {
            let proof = self.view.inclusion(LeafIndex(*index), TreeSize(size))?;
            let proof = proof.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
            Ok(proof.hashes().iter().map(|hash| to_hex(hash.as_bytes())).collect())
        };
        Ok(InclusionProofs { proofs: indexes.iter().map(prove).collect::<Result<_>>()? })
    }

    /// Returns the event at `index`, which must exist.
    pub(super) fn event(&self, index: LeafIndex) -> Result<LedgerEvent> {
        let entry = self.view.entry(index)?.and_then(|bytes| LogEntry::from_wire(&bytes).ok()).ok_or_else(damaged)?;
        let height = self.view.height_of(index)?.ok_or_else(damaged)?;
        Ok(LedgerEvent {
            index: index.0,
            height: height.0,
            time_ms: self.view.header(height)?.ok_or_else(damaged)?.time().0,
            entry: entry_view(&entry),
            envelope: to_hex(&entry.envelope.0),
            own: self.own_event(entry.kind, index)?,
        })
    }

    fn own_event(&self, kind: EventKind, position: LeafIndex) -> Result<Option<OwnEvent>> {
        let Some(member) = self.member else { return Ok(None) };
        let index = LedgerIndex::new(&self.view);
        if index.senders(kind, position.0..position.0 + 1, 1)? != [(position, member)] {
            return Ok(None);
        }
        let event = index.event(position)?.ok_or_else(damaged)?;
        let act = EventBody::decode(kind, event.body()).map_err(|_| damaged())?.act;
        let items = items::affected_by(&act).into_iter().take(MAX_ITEMS).map(|item| item_name(&item.into())).collect();
        let mut change = summary::of_act(&act);
        change.add_names(&index)?;
        Ok(Some(OwnEvent { id: to_hex(&event.head().id().0), change, items }))
    }

    /// Returns the log indexes that the block and the cursor leave.
    fn range(&self, query: &EventQuery<'_>) -> Result<Range<u64>> {
        let all = match query.height {
            Some(height) => self.view.block_entries(Height(height))?,
            None => Some(0..self.view.log_size().0),
        };
        let all = all.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
        Ok(all.start..query.before.unwrap_or(u64::MAX).clamp(all.start, all.end))
    }

    /// Returns the newest `limit` events in `range`, and the lowest log index that the search covered.
    fn scan(&self, kind: Option<EventKind>, range: Range<u64>, limit: usize) -> Result<(Senders, u64)> {
        let index = LedgerIndex::new(&self.view);
        if let Some(kind) = kind {
            let found = index.senders(kind, range.clone(), limit)?;
            let reached = found.last().filter(|_| found.len() == limit).map_or(range.start, |(last, _)| last.0);
            return Ok((found, reached));
        }
        let (start, mut found) = (range.end.saturating_sub(limit as u64).max(range.start), Vec::new());
        for kind in KINDS {
            found.extend(index.senders(kind.number, start..range.end, limit)?);
        }
        found.sort_by_key(|(position, _)| Reverse(position.0));
        Ok((found, start))
    }
}

fn kind_by_name(name: &str) -> std::result::Result<EventKind, Problem> {
    let kind = KINDS.iter().find(|kind| kind.name == name);
    kind.map(|kind| kind.number).ok_or_else(|| invalid::value("kind", name, "invalid.value"))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore)
}

/// Maximum number of events that one request searches for a member's own.
const MAX_SCAN: usize = 20_000;

const MAX_ITEMS: usize = 5;
