//! Matches stored events against queries.

use super::{
    limits,
    storage::{self, CapturedEvent},
};
use medproof_basics::{
    clock,
    db::Transaction,
    error::{NodeError, Result},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{
    context::JsonLdContext,
    document::Document,
    query::{EventQuery, RecordedEvent},
    time::UnixMicros,
};
use std::sync::Arc;

impl CapturedEvent {
    /// Returns the event's JSON-LD context.
    pub fn context(&self) -> Result<Arc<JsonLdContext>> {
        JsonLdContext::from_json(&self.context).map(Arc::new).map_err(|_| corrupt_event())
    }

    /// Returns true if the event matches `query`.
    pub(crate) fn matches(&self, context: &Arc<JsonLdContext>, query: &EventQuery) -> Result<bool> {
        let event = Document::read_event(&self.bytes, context, &limits()).map_err(|_| corrupt_event())?;
        let micros = i64::try_from(self.record_ms).unwrap_or(i64::MAX).saturating_mul(1_000);
        let record_time = UnixMicros::from_unix_micros(micros);
        Ok(query.matches(&RecordedEvent { event: &event, event_id: &self.id, record_time }))
    }

    /// Stores the event under `key` and indexes it.
    pub fn save(&self, tx: &Transaction<'_>, member: MemberId, key: &[u8]) -> Result {
        let context = self.context()?;
        let event = Document::read_event(&self.bytes, &context, &limits()).map_err(|_| corrupt_event())?;
        storage::insert_event(tx, member, key, &event, self)
    }

    /// Returns the record time, formatted for responses.
    pub fn recorded(&self) -> String {
        clock::format_time(UnixMillis(self.record_ms))
    }
}

/// Returns the error for a stored event that can no longer be parsed.
pub fn corrupt_event() -> NodeError {
    storage::EVENTS.damaged()
}
