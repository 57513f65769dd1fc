//! Whether an event that is kept answers a question.

use super::{
    limits,
    storage::{self, Kept},
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{clock, rows::Change},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{
    context::Context,
    document::Document,
    query::{Query, Recorded},
    time::Moment,
};
use std::sync::Arc;

impl Kept {
    /// The context that held for it.
    pub(crate) fn context(&self) -> Result<Arc<Context>> {
        Context::from_json(&self.context).map(Arc::new).map_err(|_| broken())
    }

    /// Whether it is among the events that `query` asks for.
    pub(crate) fn fits(&self, context: &Arc<Context>, query: &Query) -> Result<bool> {
        let event = Document::read_event(&self.bytes, context, &limits()).map_err(|_| broken())?;
        let micros = i64::try_from(self.record_ms).unwrap_or(i64::MAX).saturating_mul(1_000);
        let record_time = Moment::from_unix_micros(micros);
        Ok(query.matches(&Recorded { event: &event, event_id: &self.id, record_time }))
    }

    /// The rows that keep it under `key`, and by which it is found.
    pub(crate) fn rows(&self, member: MemberId, key: &[u8]) -> Result<Vec<Change>> {
        let context = self.context()?;
        let event = Document::read_event(&self.bytes, &context, &limits()).map_err(|_| broken())?;
        storage::rows(member, key.try_into().map_err(|_| broken())?, &event, &self.id, self)
    }

    /// When the node recorded it, as answers have it.
    pub(crate) fn recorded(&self) -> String {
        clock::written(UnixMillis(self.record_ms))
    }
}

/// An event that was read before it was kept cannot be read any more.
pub(crate) fn broken() -> Fault {
    Fault::new(Code::NodeIndex).with("table", "epcis-event")
}
