//! The alert inbox: items that need review, and their outcomes.
//!
//! An alert about a refused request or a failed queued action is visible only to the member organisation whose staff
//! was involved. An alert submitted by the public is visible to every member that the node serves.

pub use crate::alert::{Alert, AlertOutcomeKind};
#[doc(hidden)]
pub use crate::compat::alert_storage::*;
use crate::{
    alert::AlertOutcome,
    code::Code,
    db::{Json, Readable, Scope, Table, Transaction},
    error::{NodeError, Result},
    keyring,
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

    /// Reads an alert, whichever member it belongs to.
    pub fn load(source: &impl Readable, id: &str) -> Result<Option<Self>> {
        ALERTS.get(source, &id.to_owned())
    }

    /// Stores the alert. To change a stored one, `tx` must have the scope [`SCOPE`].
    pub fn save(&self, tx: &Transaction<'_>) -> Result {
        ALERTS.insert(tx, &self.id, self)
    }

    /// Stores the alert, unless an identical one was raised within the last hour.
    pub fn save_unless_duplicate(&self, tx: &Transaction<'_>) -> Result {
        if self.duplicate_within(tx, HOUR_MS)?.is_some() {
            return Ok(());
        }
        self.note_newest(tx)?;
        self.save(tx)
    }

    /// Adds an alert from the public to the inbox, and returns its ID. `tx` must have the scope [`SCOPE`].
    ///
    /// If an identical alert was submitted within the last ten minutes, returns that alert's ID instead. A later
    /// duplicate is stored as a new alert, because several people might report the same copied barcode.
    pub fn submit(&self, tx: &Transaction<'_>) -> Result<String> {
        if let Some(id) = self.duplicate_within(tx, DEDUP_WINDOW_MS)? {
            return Ok(id);
        }
        self.note_newest(tx)?;
        self.submit_distinct(tx)
    }

    /// Like [`Self::submit`], but never merges the alert with an identical one. Both fail if too many alerts with this
    /// cause are unresolved, so that flooding cannot fill the disk.
    pub fn submit_distinct(&self, tx: &Transaction<'_>) -> Result<String> {
        if OPEN.under(tx, &cause_key(&self.cause, "")).limit(MAX_OPEN_SUBMISSIONS).total()? == MAX_OPEN_SUBMISSIONS {
            return Err(NodeError::new(Code::NodeBusy));
        }
        self.save(tx)?;
        Ok(self.id.clone())
    }

    fn duplicate_within(&self, tx: &Transaction<'_>, window_ms: u64) -> Result<Option<String>> {
        let newest = NEWEST_DUPLICATE.get(tx, &self.digest())?;
        Ok(newest.filter(|(time, _)| self.time_ms < time.0.saturating_add(window_ms)).map(|(_, id)| id))
    }

    fn note_newest(&self, tx: &Transaction<'_>) -> Result {
        NEWEST_DUPLICATE.insert(tx, &self.digest(), &(UnixMillis(self.time_ms), self.id.clone()))
    }

    /// Returns a digest that is equal for duplicate alerts.
    fn digest(&self) -> [u8; 32] {
        Sha256::digest(format!("{}\0{}\0{}", self.cause, self.code, self.details)).into()
    }
}

/// A filter for [`newest`].
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct AlertFilter<'a> {
    /// The member that must be allowed to see the alerts.
    pub member: MemberId,
    /// Selects one cause.
    pub cause: Option<&'a str>,
    /// Selects the alerts without an outcome.
    pub only_open: bool,
    /// Selects the alerts older than the one with this ID.
    pub before: Option<&'a str>,
}

/// Returns up to `limit` matching alerts, newest first.
pub fn newest(rows: &impl Readable, filter: AlertFilter<'_>, limit: usize) -> Result<Vec<Alert>> {
    let before = filter.before.map(str::to_owned);
    let alerts: Box<dyn Iterator<Item = Result<Alert>>> = if filter.only_open {
        let ids = open_ids(rows)?.into_iter().filter(|id| before.as_ref().is_none_or(|before| id < before));
        Box::new(ids.map(|id| ALERTS.require(rows, &id)))
    } else {
        Box::new(ALERTS.all(rows).descending().after(before.as_ref()).values())
    };
    let is_wanted =
        |alert: &Alert| alert.is_visible_to(filter.member) && filter.cause.is_none_or(|cause| alert.cause == cause);
    alerts.filter(|alert| alert.as_ref().map_or(true, is_wanted)).take(limit).collect()
}

/// Returns the IDs of all unresolved alerts, newest first.
pub(crate) fn open_ids(source: &(impl Readable + ?Sized)) -> Result<Vec<String>> {
    let mut ids = OPEN.all(source).keys().map(|key| id_in(&key?)).collect::<Result<Vec<_>>>()?;
    ids.sort_unstable_by(|one, other| other.cmp(one));
    Ok(ids)
}

fn cause_key(cause: &str, id: &str) -> String {
    format!("{cause}\0{id}")
}

fn id_in(cause_key: &str) -> Result<String> {
    cause_key.split_once('\0').map(|(_, id)| id.to_owned()).ok_or_else(|| OPEN.damaged())
}

/// The scope of transactions that change stored alerts, or decide from them whether to raise one.
pub const SCOPE: Scope = Scope::Named("alerts");

/// Alerts by ID. IDs sort by time.
pub(crate) const ALERTS: Table<String, Json<Alert>> = Table::new("alert").with_indexes(|_, alert: &Alert, entries| {
    if alert.outcome.is_none() {
        entries.add(OPEN, &cause_key(&alert.cause, &alert.id), &());
    }
});

/// The unresolved alerts, by [`cause_key`].
const OPEN: Table<String, ()> = Table::new("alert-open");

/// The time and ID of the newest alert with each digest.
const NEWEST_DUPLICATE: Table<[u8; 32], (UnixMillis, String)> = Table::new("alert-same");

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
    use crate::rows::{InMemoryRowStore, RowStore};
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
