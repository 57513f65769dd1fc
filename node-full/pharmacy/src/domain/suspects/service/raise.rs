//! Stores alerts about packs, at most one open alert for each pack and problem.

use super::{detect::Finding, follow_up::Step, suspect_pack};
use crate::domain::{restrictions::reported_serials, scanned::item_view, suspects::types::NewSuspicion};
use medproof_basics::{
    alert::{Alert, AlertOutcomeKind, storage as alert},
    code::Code,
    db::{Database, Table, Transaction},
    error::Result,
};
use medproof_core::{
    event::EventKind,
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{MemberId, PackId},
};
use medproof_ledger::items::ItemReference;
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// An alert that is raised unless the same one is still open.
pub struct Incident {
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
    pub fn suspect(finding: Finding, kind: Option<EventKind>) -> Self {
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
    pub fn unapplied(code: String, event_id: &str, items: &[Value], count: usize) -> Self {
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

    fn key(&self, member: MemberId) -> Digest {
        sha256(json!([member.0, self.cause, self.code, self.identity]).to_string().as_bytes())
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
pub fn raise(db: &Database, member: MemberId, now: UnixMillis, incidents: Vec<Incident>) -> Result<Vec<Alert>> {
    if incidents.is_empty() {
        return Ok(Vec::new());
    }
    let mut seen = HashSet::new();
    let distinct = incidents.into_iter().filter(|incident| seen.insert(incident.key(member)));
    db.write(alert::SCOPE, |tx| distinct.map(|incident| raise_one(tx, member, now, incident)).collect())
}

fn raise_one(tx: &Transaction<'_>, member: MemberId, now: UnixMillis, mut incident: Incident) -> Result<Alert> {
    if let Some(found) = &incident.proven {
        Step::report(member, &found.pack, found.reason).queue(tx, "")?;
    }
    let key = incident.key(member);
    let quarantined = incident.quarantined.take();
    let proven = incident.proven.take().map(|found| found.pack);
    let earlier = NEWEST.get(tx, &key)?.map(|id| Alert::load(tx, &id)).transpose()?.flatten();
    let alert = if let Some(open) = earlier.filter(is_open) {
        open
    } else {
        let alert = incident.into_alert(member, now)?;
        alert.save(tx)?;
        NEWEST.insert(tx, &key, &alert.id)?;
        alert
    };
    proven.iter().try_for_each(|pack| reported_serials::note_alert(tx, member, pack, &alert.id))?;
    quarantined.map_or(Ok(()), |pack| Step::quarantine(member, &pack).queue(tx, &alert.id))?;
    Ok(alert)
}

/// Returns true until somebody has confirmed or dismissed the alert.
pub(super) fn is_open(alert: &Alert) -> bool {
    alert.outcome.as_ref().is_none_or(|outcome| outcome.what == AlertOutcomeKind::UnderInvestigation)
}

/// The ID of the newest alert for each member, item and problem.
const NEWEST: Table<Digest, String> = Table::new("alert-item");

/// The cause of an alert about a refused action or a failed check.
const REFUSAL: &str = "refusal";
/// The cause of an alert about EPCIS events that were not applied.
const EPCIS: &str = "epcis";
/// The cause of an alert that staff raised by hand.
const STAFF: &str = "staff";
