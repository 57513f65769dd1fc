//! The alert inbox: items that need review, and their outcomes.
//!
//! | table | key | value |
//! |---|---|---|
//! | alert | id | [`Alert`] |
//! | alert-open | cause ‖ 0 ‖ id, until the alert is resolved | nothing |
//! | alert-same | SHA-256(cause ‖ 0 ‖ code ‖ 0 ‖ details), for deduplication | time, ms, u64 ‖ id, of the newest |
//!
//! An alert about a refused request or a failed queued action is visible only to the member organisation whose staff
//! was involved. An alert submitted by the public is visible to every member that the node serves.

pub use crate::alert::{Alert, AlertOutcomeKind};

use crate::{
    alert::AlertOutcome,
    code::Code,
    error::{NodeError, Result},
    keyring,
    rows::{RowChange, RowStore},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

impl Alert {
    /// Creates an alert.
    pub fn new(cause: &str, code: &str, now: UnixMillis, details: Value) -> Result<Self> {
        let suffix: [u8; 32] = keyring::random()?;
        let suffix = keyring::to_hex(suffix.get(..8).unwrap_or_default());
        let id = format!("{:016x}-{suffix}", now.0);
        Ok(Self {
            id,
            time_ms: now.0,
            cause: cause.into(),
            code: code.into(),
            member: None,
            details,
            outcome: None,
            earlier: Vec::new(),
        })
    }

    /// Restricts the alert to one member.
    #[must_use]
    pub fn for_member(self, member: MemberId) -> Self {
        Self { member: Some(member.0), ..self }
    }

    /// Returns true if `member` may see the alert.
    pub fn is_visible_to(&self, member: MemberId) -> bool {
        self.member.is_none_or(|own| own == member.0)
    }

    /// Records an outcome. Fails if the outcome has been changed too often, or if a user tries to review their own
    /// emergency access to patient data.
    pub fn resolve(mut self, resolution: AlertOutcomeKind, by: &str, now: UnixMillis) -> Result<Self> {
        if self.cause == "emergency" && self.details.get("subject").is_some_and(|subject| subject == by) {
            return Err(NodeError::new(Code::AccessOwnEmergency));
        }
        self.earlier.extend(self.outcome.take());
        if self.earlier.len() > MAX_EARLIER_OUTCOMES {
            return Err(NodeError::new(Code::RequestParameter).with("name", "outcome"));
        }
        self.outcome = Some(AlertOutcome { what: resolution, by: by.to_owned(), time_ms: now.0 });
        Ok(self)
    }

    /// Returns the rows that store the alert, or no rows if an identical alert was raised within the last hour.
    pub fn changes_unless_duplicate(&self, rows: &dyn RowStore) -> Result<Vec<RowChange>> {
        let digest = self.digest();
        let known = rows.get(DEDUP, &digest)?;
        let time = known.as_deref().and_then(<[u8]>::first_chunk).map_or(0, |time| u64::from_be_bytes(*time));
        if self.time_ms < time.saturating_add(HOUR_MS) {
            return Ok(Vec::new());
        }
        let mut changes = self.changes()?;
        changes.push(self.dedup_row(&digest));
        Ok(changes)
    }

    /// Builds the row used to detect duplicates.
    fn dedup_row(&self, digest: &[u8; 32]) -> RowChange {
        let value = [&self.time_ms.to_be_bytes()[..], self.id.as_bytes()].concat();
        RowChange { table: DEDUP, key: digest.to_vec(), value: Some(value) }
    }

    /// Returns the rows that store the alert.
    pub fn changes(&self) -> Result<Vec<RowChange>> {
        let value = serde_json::to_vec(self).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?;
        let is_open = self.outcome.is_none();
        Ok(vec![
            RowChange { table: TABLE, key: self.id.clone().into_bytes(), value: Some(value) },
            RowChange { table: OPEN, key: open_key(&self.cause, &self.id), value: is_open.then(Vec::new) },
        ])
    }

    /// Returns a digest that is equal for duplicate alerts.
    fn digest(&self) -> [u8; 32] {
        Sha256::digest(format!("{}\0{}\0{}", self.cause, self.code, self.details)).into()
    }
}

/// Returns the IDs of unresolved alerts, newest first.
pub fn unresolved_ids(rows: &dyn RowStore) -> Result<Vec<Vec<u8>>> {
    let open = rows.from(OPEN, &[], usize::MAX)?;
    let name = |key: &[u8]| key.splitn(2, |byte| *byte == 0).nth(1).map(<[u8]>::to_vec);
    let mut ids: Vec<Vec<u8>> = open.iter().filter_map(|(key, _)| name(key)).collect();
    ids.sort_unstable_by(|one, other| other.cmp(one));
    Ok(ids)
}

/// Adds an alert submitted by the public to the inbox, and returns its ID.
///
/// If an identical alert was submitted within the last ten minutes, returns that alert's ID instead. A later duplicate
/// is stored as a new alert, because several people might report the same copied barcode. Fails if too many alerts with
/// this cause are unresolved, so that flooding cannot fill the disk.
pub fn submit(rows: &dyn RowStore, alert: &Alert) -> Result<String> {
    let digest = alert.digest();
    let known = rows.get(DEDUP, &digest)?;
    if let Some((time, id)) = known.as_deref().and_then(<[u8]>::split_first_chunk::<8>)
        && alert.time_ms < u64::from_be_bytes(*time) + DEDUP_WINDOW_MS
    {
        return Ok(String::from_utf8_lossy(id).into_owned());
    }
    submit_with(rows, alert, Some(alert.dedup_row(&digest)))
}

/// Adds an alert like [`submit`], but never merges it with an identical one.
pub fn submit_distinct(rows: &dyn RowStore, alert: &Alert) -> Result<String> {
    submit_with(rows, alert, None)
}

fn submit_with(rows: &dyn RowStore, alert: &Alert, dedup_row: Option<RowChange>) -> Result<String> {
    let first = open_key(&alert.cause, "");
    let waiting = rows.from(OPEN, &first, MAX_OPEN_SUBMISSIONS)?;
    if waiting.last().is_some_and(|(key, _)| waiting.len() == MAX_OPEN_SUBMISSIONS && key.starts_with(&first)) {
        return Err(NodeError::new(Code::NodeBusy));
    }
    let mut changes = alert.changes()?;
    changes.extend(dedup_row);
    rows.put(changes)?;
    Ok(alert.id.clone())
}

fn open_key(cause: &str, id: &str) -> Vec<u8> {
    [cause.as_bytes(), &[0], id.as_bytes()].concat()
}

/// The table of alerts.
pub const TABLE: &str = "alert";
const OPEN: &str = "alert-open";
const DEDUP: &str = "alert-same";

/// Maximum number of earlier outcomes per alert.
const MAX_EARLIER_OUTCOMES: usize = 100;

const HOUR_MS: u64 = 3_600_000;

/// Identical submissions within this window are treated as one.
const DEDUP_WINDOW_MS: u64 = 10 * 60_000;

/// Maximum number of unresolved public submissions per cause.
const MAX_OPEN_SUBMISSIONS: usize = 5_000;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::rows::InMemoryRowStore;
    use serde_json::json;

    fn report(serial: usize, time_ms: u64) -> Alert {
        Alert::new("report", "report.suspected", UnixMillis(time_ms), json!({ "code": serial })).expect("an alert")
    }

    #[test]
    fn reports_are_deduplicated_and_limited_until_resolved() {
        let rows = InMemoryRowStore::default();
        let try_submit = |alert: &Alert| submit(&rows, alert).map_err(|error| error.code());
        let first = try_submit(&report(0, 1_000)).expect("kept");
        assert_eq!(try_submit(&report(0, 1_000 + DEDUP_WINDOW_MS - 1)), Ok(first.clone()));
        let later = report(0, 1_000 + DEDUP_WINDOW_MS);
        assert_ne!(try_submit(&later), Ok(first));
        for serial in 2..MAX_OPEN_SUBMISSIONS {
            let alert = report(serial, 2_000);
            rows.put(alert.changes().expect("rows")).expect("kept");
        }
        assert_eq!(try_submit(&report(1, 3_000)), Err(Code::NodeBusy));
        // Fork alerts have a separate limit, and resolved alerts do not count towards a limit.
        let fork = Alert::new("fork", "trust.fork", UnixMillis(1), Value::Null).expect("an alert");
        assert!(try_submit(&fork).is_ok());
        let settled = AlertOutcome { what: AlertOutcomeKind::Technical, by: "qa".into(), time_ms: 4_000 };
        rows.put(Alert { outcome: Some(settled), ..later }.changes().expect("rows")).expect("settled");
        assert!(try_submit(&report(1, 5_000)).is_ok());
    }
}
