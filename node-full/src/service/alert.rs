//! The alert inbox: what somebody has to look at, and what became of it.
//!
//! | table | key | value |
//! |---|---|---|
//! | alert | id | [`Alert`] |
//! | alert-open | cause ‖ 0 ‖ id, until somebody said what became of it | nothing |
//! | alert-same | SHA-256(cause ‖ 0 ‖ code ‖ 0 ‖ details), of what everybody may hand in | time, ms, u64 ‖ id, of the newest |
//!
//! Refusals and what waited in vain belong to the member whose staff it was about; what everybody may hand in, to all
//! whom the node serves.

pub(crate) use crate::api::alert::{Alert, What};

use crate::{
    api::{
        alert::Outcome,
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        keyring,
        rows::{Change, Rows},
    },
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

impl Alert {
    /// A new alert.
    pub(crate) fn new(cause: &str, code: &str, now: UnixMillis, details: Value) -> Result<Self> {
        let chance: [u8; 32] = keyring::random()?;
        let chance = keyring::to_hex(chance.get(..8).unwrap_or_default());
        let id = format!("{:016x}-{chance}", now.0);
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

    /// The same alert, of one member.
    #[must_use]
    pub(crate) fn of(self, member: MemberId) -> Self {
        Self { member: Some(member.0), ..self }
    }

    /// Whether it concerns a member.
    pub(crate) fn is_seen_by(&self, member: MemberId) -> bool {
        self.member.is_none_or(|own| own == member.0)
    }

    /// The same alert, of which somebody says what became. Refused if too many said so before, and to whoever opened a
    /// patient's data in an emergency: somebody else has to look at that.
    pub(crate) fn settled(mut self, what: What, by: &str, now: UnixMillis) -> Result<Self> {
        if self.cause == "emergency" && self.details.get("subject").is_some_and(|subject| subject == by) {
            return Err(Fault::new(Code::AccessOwnEmergency));
        }
        self.earlier.extend(self.outcome.take());
        if self.earlier.len() > MOST_EARLIER {
            return Err(Fault::new(Code::RequestParameter).with("name", "outcome"));
        }
        self.outcome = Some(Outcome { what, by: by.to_owned(), time_ms: now.0 });
        Ok(self)
    }

    /// The rows that keep it, or none if there was the same within the last hour.
    pub(crate) fn once(&self, rows: &dyn Rows) -> Result<Vec<Change>> {
        let same = self.digest();
        let known = rows.get(SAME, &same)?;
        let time = known.as_deref().and_then(<[u8]>::first_chunk).map_or(0, |time| u64::from_be_bytes(*time));
        if self.time_ms < time.saturating_add(AN_HOUR_MS) {
            return Ok(Vec::new());
        }
        let mut changes = self.changes()?;
        changes.push(self.newest(&same));
        Ok(changes)
    }

    /// The row by which the same is known again.
    fn newest(&self, same: &[u8; 32]) -> Change {
        let value = [&self.time_ms.to_be_bytes()[..], self.id.as_bytes()].concat();
        Change { table: SAME, key: same.to_vec(), value: Some(value) }
    }

    /// The rows that keep it.
    pub(crate) fn changes(&self) -> Result<Vec<Change>> {
        let value = serde_json::to_vec(self).map_err(|cause| Fault::new(Code::NodeStore).caused_by(cause))?;
        let is_open = self.outcome.is_none();
        Ok(vec![
            Change { table: TABLE, key: self.id.clone().into_bytes(), value: Some(value) },
            Change { table: OPEN, key: open_key(&self.cause, &self.id), value: is_open.then(Vec::new) },
        ])
    }

    /// What is the same where the same was handed in.
    fn digest(&self) -> [u8; 32] {
        Sha256::digest(format!("{}\0{}\0{}", self.cause, self.code, self.details)).into()
    }
}

/// The names of the alerts of which nobody said yet what became of them, the newest first.
pub(crate) fn open(rows: &dyn Rows) -> Result<Vec<Vec<u8>>> {
    let open = rows.from(OPEN, &[], usize::MAX)?;
    let name = |key: &[u8]| key.splitn(2, |byte| *byte == 0).nth(1).map(<[u8]>::to_vec);
    let mut names: Vec<Vec<u8>> = open.iter().filter_map(|(key, _)| name(key)).collect();
    names.sort_unstable_by(|one, other| other.cmp(one));
    Ok(names)
}

/// Puts what anybody may hand in into the inbox; answers its id, or that of the same from a moment ago. Later the same is
/// another alert: a code that was copied is reported by more than one. Refused while too much of the kind waits for
/// somebody to look at it: whoever floods the node fills no disk.
pub(crate) fn hand_in(rows: &dyn Rows, alert: &Alert) -> Result<String> {
    let same = alert.digest();
    let known = rows.get(SAME, &same)?;
    if let Some((time, id)) = known.as_deref().and_then(<[u8]>::split_first_chunk::<8>)
        && alert.time_ms < u64::from_be_bytes(*time) + A_MOMENT_MS
    {
        return Ok(String::from_utf8_lossy(id).into_owned());
    }
    let first = open_key(&alert.cause, "");
    let waiting = rows.from(OPEN, &first, MOST_HANDED_IN)?;
    if waiting.last().is_some_and(|(key, _)| waiting.len() == MOST_HANDED_IN && key.starts_with(&first)) {
        return Err(Fault::new(Code::NodeBusy));
    }
    let mut changes = alert.changes()?;
    changes.push(alert.newest(&same));
    rows.put(changes)?;
    Ok(alert.id.clone())
}

fn open_key(cause: &str, id: &str) -> Vec<u8> {
    [cause.as_bytes(), &[0], id.as_bytes()].concat()
}

/// The table of alerts.
pub(crate) const TABLE: &str = "alert";
const OPEN: &str = "alert-open";
const SAME: &str = "alert-same";

/// So often somebody may think otherwise of an alert.
const MOST_EARLIER: usize = 100;

const AN_HOUR_MS: u64 = 3_600_000;

/// For so long the same is a second press of a button.
const A_MOMENT_MS: u64 = 10 * 60_000;

/// The most alerts of one kind by people without a token that nobody has looked at.
const MOST_HANDED_IN: usize = 5_000;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::ledger::rows::MemoryRows;
    use serde_json::json;

    fn report(serial: usize, time_ms: u64) -> Alert {
        Alert::new("report", "report.suspected", UnixMillis(time_ms), json!({ "code": serial })).expect("an alert")
    }

    #[test]
    fn the_same_report_is_one_for_a_moment_and_too_many_are_refused_until_somebody_looks() {
        let rows = MemoryRows::default();
        let hand_in = |alert: &Alert| hand_in(&rows, alert).map_err(|error| error.code());
        let first = hand_in(&report(0, 1_000)).expect("kept");
        assert_eq!(hand_in(&report(0, 1_000 + A_MOMENT_MS - 1)), Ok(first.clone()));
        let later = report(0, 1_000 + A_MOMENT_MS);
        assert_ne!(hand_in(&later), Ok(first));
        for serial in 2..MOST_HANDED_IN {
            let alert = report(serial, 2_000);
            rows.put(alert.changes().expect("rows")).expect("kept");
        }
        assert_eq!(hand_in(&report(1, 3_000)), Err(Code::NodeBusy));
        // Forks are counted by themselves, and what was looked at is not counted.
        let fork = Alert::new("fork", "trust.fork", UnixMillis(1), Value::Null).expect("an alert");
        assert!(hand_in(&fork).is_ok());
        let settled = Outcome { what: What::Technical, by: "qa".into(), time_ms: 4_000 };
        rows.put(Alert { outcome: Some(settled), ..later }.changes().expect("rows")).expect("settled");
        assert!(hand_in(&report(1, 5_000)).is_ok());
    }
}
