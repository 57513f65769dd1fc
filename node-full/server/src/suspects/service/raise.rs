//! Stores alerts about packs, at most one open alert for each pack and problem.
//!
//! | table | key | value |
//! |---|---|---|
//! | alert-item | SHA-256 of the member, the item and the problem | ID of the newest alert |

use super::{detect::Finding, follow_up, lock_alerts, suspect_pack};
use crate::{alerts::service::load, packs::service::scanned::item_view, suspects::types::NewSuspicion};
use medproof_basics::{
    alert::{Alert, AlertOutcomeKind},
    code::Code,
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::{
    event::EventKind,
    hash::sha256,
    header::UnixMillis,
    identity::{MemberId, PackId},
};
use medproof_ledger::items::ItemReference;
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// An alert that is raised unless the same one is still open.
pub(crate) struct Incident {
    cause: &'static str,
    code: String,
    /// The details that distinguish this incident from others.
    identity: Value,
    /// The further details.
    context: Map<String, Value>,
    /// The finding to report at once.
    proven: Option<Finding>,
    /// The pack to quarantine at once.
    quarantined: Option<PackId>,
}

impl Incident {
    /// Describes a suspect pack. `kind` is the refused event, if somebody tried one.
    pub(crate) fn suspect(finding: Finding, kind: Option<EventKind>) -> Self {
        let item = item_view(&ItemReference::Pack(finding.pack.clone()));
        let identity = json!({ "item": item, "suspects": [suspect_pack(&finding.pack, finding.reason)] });
        let emvs = finding.emvs_alert().map(|code| ("emvs_alert".to_owned(), json!(code)));
        let context = emvs.into_iter().chain(kind.map(|kind| ("kind".to_owned(), json!(kind.0)))).collect();
        let code = finding.rule.code().to_owned();
        Self {
            cause: REFUSAL,
            code,
            identity,
            context,
            proven: finding.is_proven.then_some(finding),
            quarantined: None,
        }
    }

    /// Describes a refusal that is no suspicion, but for which the European system (EMVS) raises an alert.
    pub(crate) fn refusal(item: &ItemReference, kind: EventKind, code: &str, emvs_alert: &str) -> Self {
        let identity = json!({ "emvs_alert": emvs_alert, "kind": kind.0, "item": item_view(item) });
        Self { cause: REFUSAL, code: code.to_owned(), identity, context: Map::new(), proven: None, quarantined: None }
    }

    /// Describes EPCIS events that should have changed packs but failed with `code`. `event_id` names the first of them,
    /// and `items` lists the first of their `count` packs and units.
    pub(crate) fn unapplied(code: String, event_id: &str, items: &[Value], count: usize) -> Self {
        let identity = json!({ "event_id": event_id, "items": items, "count": count });
        Self { cause: EPCIS, code, identity, context: Map::new(), proven: None, quarantined: None }
    }

    /// Describes a pack that the staff member `subject` reports.
    pub(super) fn reported(pack: &PackId, report: &NewSuspicion, subject: &str) -> Self {
        let (item, suspect) = (item_view(&ItemReference::Pack(pack.clone())), suspect_pack(pack, report.reason));
        let identity = json!({ "item": item, "suspects": [suspect], "signs": report.signs });
        let context = Map::from_iter([("reported_by".to_owned(), json!(subject))]);
        let (code, quarantined) = (Code::NodeSuspectPack.as_str().to_owned(), report.quarantine.then(|| pack.clone()));
        Self { cause: STAFF, code, identity, context, proven: None, quarantined }
    }

    fn key(&self, member: MemberId) -> Vec<u8> {
        sha256(json!([member.0, self.cause, self.code, self.identity]).to_string().as_bytes()).0.to_vec()
    }

    fn into_alert(self, member: MemberId, now: UnixMillis) -> Result<Alert> {
        let mut details = self.context;
        details.insert("member".to_owned(), member.0.into());
        if let Value::Object(identity) = self.identity {
            details.extend(identity);
        }
        Ok(Alert::new(self.cause, &self.code, now, Value::Object(details))?.for_member(member))
    }
}

/// Raises an alert for each incident that has no open one, and queues its report and quarantine, if any. Returns the
/// open alert of each distinct incident.
pub(crate) fn raise(
    rows: &dyn RowStore,
    member: MemberId,
    now: UnixMillis,
    incidents: Vec<Incident>,
) -> Result<Vec<Alert>> {
    if incidents.is_empty() {
        return Ok(Vec::new());
    }
    let _lock = lock_alerts();
    let (mut alerts, mut changes, mut seen) = (Vec::new(), Vec::new(), HashSet::new());
    for incident in incidents {
        let key = incident.key(member);
        if !seen.insert(key.clone()) {
            continue;
        }
        changes.extend(incident.proven.as_ref().map(|found| follow_up::report_row(member, &found.pack, found.reason)));
        let quarantined = incident.quarantined.clone();
        let earlier = rows.get(BY_ITEM, &key)?.map(|id| load(rows, &id)).transpose()?.flatten();
        let alert = if let Some(open) = earlier.filter(is_open) {
            open
        } else {
            let alert = incident.into_alert(member, now)?;
            changes.extend(alert.changes()?);
            changes.push(RowChange { table: BY_ITEM, key, value: Some(alert.id.clone().into_bytes()) });
            alert
        };
        changes.extend(quarantined.map(|pack| follow_up::quarantine_row(member, &pack, &alert)));
        alerts.push(alert);
    }
    // Use a single commit, since a request can have thousands of refused items.
    if !changes.is_empty() {
        rows.put(changes)?;
    }
    Ok(alerts)
}

/// Returns true until somebody has confirmed or dismissed the alert.
pub(super) fn is_open(alert: &Alert) -> bool {
    alert.outcome.as_ref().is_none_or(|outcome| outcome.what == AlertOutcomeKind::UnderInvestigation)
}

const BY_ITEM: &str = "alert-item";

/// The cause of an alert about a refused action or a failed check.
const REFUSAL: &str = "refusal";
/// The cause of an alert about EPCIS events that were not applied.
const EPCIS: &str = "epcis";
/// The cause of an alert that staff raised by hand.
const STAFF: &str = "staff";
