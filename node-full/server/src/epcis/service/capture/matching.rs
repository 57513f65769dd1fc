//! Matches stored events against queries.

use super::{
    limits,
    storage::{self, CapturedEvent},
};
use medproof_basics::{
    clock,
    code::Code,
    error::{NodeError, Result},
    rows::RowChange,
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
    pub(crate) fn context(&self) -> Result<Arc<JsonLdContext>> {
        JsonLdContext::from_json(&self.context).map(Arc::new).map_err(|_| corrupt_event())
    }

    /// Returns true if the event matches `query`.
    pub(crate) fn matches(&self, context: &Arc<JsonLdContext>, query: &EventQuery) -> Result<bool> {
        let event = Document::read_event(&self.bytes, context, &limits()).map_err(|_| corrupt_event())?;
        let micros = i64::try_from(self.record_ms).unwrap_or(i64::MAX).saturating_mul(1_000);
        let record_time = UnixMicros::from_unix_micros(micros);
        Ok(query.matches(&RecordedEvent { event: &event, event_id: &self.id, record_time }))
    }

    /// Returns the rows that store the event under `key` and index it.
    pub(crate) fn rows(&self, member: MemberId, key: &[u8]) -> Result<Vec<RowChange>> {
        let context = self.context()?;
        let event = Document::read_event(&self.bytes, &context, &limits()).map_err(|_| corrupt_event())?;
        storage::rows(member, key.try_into().map_err(|_| corrupt_event())?, &event, &self.id, self)
    }

    /// Returns the record time, formatted for responses.
    pub(crate) fn recorded(&self) -> String {
        clock::format_time(UnixMillis(self.record_ms))
    }
}

/// Returns the error for a stored event that can no longer be parsed.
pub(crate) fn corrupt_event() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", "epcis-event")
}
