//! Raises alerts about suspect packs, and carries a suspicion to the regulator and the issuer.
//!
//! ```text
//! scan, refusal or staff report ─► alert ─► confirmed by staff ─┬─► report on the ledger ─► alerts at other nodes
//!                                    └─ dispensed by another ───┘   and quarantine, if confirmed
//! ```

mod detect;
mod follow_up;
pub(crate) mod incoming;
mod raise;

use self::follow_up::{FollowUp, Step};
use crate::domain::{
    restrictions::boxes,
    scanned,
    scanned::ItemIdentifier,
    stock::counted::service::suspect_boxes,
    suspects::types::{AlertDetails, FollowUpState, NewSuspicion, SuspectPack, SuspectReason, SuspectStatus},
};
pub use detect::{Inspector, Sighting};
use medproof_basics::alert::storage as alert;
use medproof_basics::{
    alert::{Alert, AlertOutcomeKind},
    caller::Caller,
    code::Code,
    db::{Table, Transaction},
    error::Result,
    identifiers::parse_product,
};
use medproof_core::{
    event::Event,
    identity::{MemberId, PackId, Serial},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{CanonicalItem, ItemReference},
    node::Node,
};
use medproof_platform::{
    api::{
        names::{parameter, product_text},
        problem::Problem,
    },
    job, permission,
    submit::{Submitter, outbox},
};
use medproof_rules::body::number;
pub use raise::{Incident, raise};
use serde::de::DeserializeOwned;
use serde_json::json;
use std::time::Duration;
use tokio::task::block_in_place;

/// Raises an alert for each pack that goods-in refuses because another member holds or has dispensed it. A pack that
/// another member has dispensed is also reported on the ledger. Blocks on the store.
pub fn refused_at_goods_in(node: &Node, caller: &Caller, packs: &[PackId]) -> std::result::Result<(), Problem> {
    Ok(raise_for_arrivals(node, caller, packs.iter().cloned().map(Sighting::of))?)
}

/// Like [`refused_at_goods_in`], for scans that staff have set aside. A label that differs from the ledger is suspect too.
pub(crate) fn set_aside_at_goods_in(node: &Node, caller: &Caller, scans: &[String]) -> Result {
    let sightings = sightings(&LedgerIndex::new(&node.view()), scans.iter().map(String::as_str))?;
    raise_for_arrivals(node, caller, sightings)
}

fn raise_for_arrivals(node: &Node, caller: &Caller, sightings: impl IntoIterator<Item = Sighting>) -> Result {
    let view = node.view();
    let inspector = inspector(node, LedgerIndex::new(&view), caller);
    let mut incidents = Vec::new();
    for sighting in sightings {
        let finding = inspector.inspect_arrival(&sighting)?;
        incidents.extend(finding.map(|found| Incident::suspect(found, Some(number::RECEIVE))));
    }
    raise(node.db(), caller.member, inspector.now, incidents).map(drop)
}

/// Reads the scans that name a pack, and skips the others.
fn sightings<'a>(index: &LedgerIndex<'_>, scans: impl Iterator<Item = &'a str>) -> Result<Vec<Sighting>> {
    let mut sightings = Vec::new();
    for scan in scans {
        if let Ok((ItemReference::Pack(pack), reading)) = scanned::read(index, scan) {
            sightings.push(Sighting::scanned(index, &pack, &reading)?);
        }
    }
    Ok(sightings)
}

/// Raises alerts for the suspect packs among the scans that `caller` checks before dispensing. Does nothing for a
/// caller who cannot dispense.
pub(crate) fn checked_for_dispensing(node: &Node, caller: &Caller, scans: &[&str]) -> Result {
    let Some(dispensers) = permission::for_event(number::DISPENSE) else { return Ok(()) };
    let dispensers = permission::Permission { purposes: &[], ..dispensers };
    if dispensers.check(caller, &node.roles(caller.member)?).is_err() {
        return Ok(());
    }
    let view = node.view();
    let inspector = inspector(node, LedgerIndex::new(&view), caller);
    let mut incidents = Vec::new();
    for sighting in sightings(&inspector.index, scans.iter().copied())? {
        incidents.extend(inspector.inspect(&sighting)?.map(|found| Incident::suspect(found, None)));
    }
    raise(node.db(), caller.member, inspector.now, incidents).map(drop)
}

/// Adds the suspect packs of a queued dispensing to the alert about its refusal. Queues the reports of proven
/// findings.
pub fn refused_in_outbox(node: &Node, tx: &Transaction<'_>, event: &Event, alert: &mut Alert) -> Result {
    let (member, view) = (event.head().member, node.view());
    if !matches!(event.head().kind, number::DISPENSE | number::DISPENSE_PARTLY) {
        return Ok(());
    }
    let (index, now) = (LedgerIndex::new(&view), node.clock().now());
    let inspector = Inspector { index, member, subject: None, now };
    let mut findings = Vec::new();
    for item in outbox::items(event) {
        let CanonicalItem::Pack(pack) = item else { continue };
        findings.extend(inspector.inspect(&Sighting::of(pack))?);
    }
    if let Some(details) = alert.details.as_object_mut().filter(|_| !findings.is_empty()) {
        let suspects: Vec<_> = findings.iter().map(|found| suspect_pack(&found.pack, found.reason)).collect();
        details.insert("suspects".to_owned(), json!(suspects));
    }
    let mut proven = findings.iter().filter(|found| found.is_proven);
    proven.try_for_each(|found| Step::report(member, &found.pack, found.reason).queue(tx, &alert.id))
}

/// Raises an alert for a pack that staff report, or returns the same report if it is still open. The alert and the
/// request for a quarantine are stored together, and the background task retries a quarantine that fails.
pub async fn report(
    submitter: Submitter<'_>,
    caller: &Caller,
    new: &NewSuspicion,
) -> std::result::Result<Alert, Problem> {
    if let Some(permission) = permission::for_event(number::QUARANTINE).filter(|_| new.quarantine) {
        permission.check(caller, &submitter.node.roles(caller.member)?).map_err(Problem::new)?;
    }
    let (pack, alert) = block_in_place(|| store_report(submitter.node, caller, new))?;
    if new.quarantine {
        let Submitter { node, .. } = submitter;
        node.db()
            .write(alert::SCOPE, |tx| block_packs(node, tx, (caller.member, &alert), Some(node.view().log_size().0)))?;
        suspect_boxes::hold(node, caller.member, &caller.subject, &pack)?;
        take_now(submitter, vec![Step::quarantine(caller.member, &pack)]).await;
    }
    Ok(alert)
}

fn store_report(node: &Node, caller: &Caller, new: &NewSuspicion) -> std::result::Result<(PackId, Alert), Problem> {
    if new.signs.len() > MAX_SIGNS {
        return Err(parameter("signs"));
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let subject =
        if new.confirmed { scanned::confirmed_subject(&index, &new.code) } else { scanned::subject(&index, &new.code) };
    let subject = subject.map_err(|problem| match problem.known() {
        Some(Code::IdentifierTyped) => problem.advise("advice.confirm-code").extra("is_confirmable", true),
        _ => problem,
    });
    let ItemReference::Pack(pack) = subject? else {
        return Err(Problem::new(Code::RequestPacksOnly));
    };
    let pack = index.canonical_pack(&pack)?.unwrap_or(pack);
    if let Some(lot) = scanned::read_new(&index, &new.code).ok().and_then(|reading| reading.lot)
        && boxes::batch(&index, caller.member, &pack)?.is_none()
    {
        node.db().write(caller.member, |tx| boxes::remember(tx, caller.member, &pack, &lot))?;
    }
    let incident = Incident::reported(&pack, new, &caller.subject);
    let mut alerts = raise(node.db(), caller.member, node.clock().now(), vec![incident])?;
    Ok((pack, alerts.pop().ok_or_else(|| Problem::new(Code::NodeStore))?))
}

/// Stores what follows from an alert's new outcome.
pub(crate) fn note_outcome(node: &Node, tx: &Transaction<'_>, member: MemberId, alert: &Alert) -> Result {
    steps(node, member, alert)?.iter().try_for_each(|step| step.queue(tx, &alert.id))?;
    for (pack, _) in packs_of(node, alert)?.into_iter().filter(|_| alert.cause != incoming::CAUSE) {
        CONFIRMED.set(tx, &(member, pack, alert.id.clone()), is_confirmed(alert).then_some(&()))?;
    }
    if raise::is_open(alert) {
        return Ok(());
    }
    block_packs(node, tx, (member, alert), is_confirmed(alert).then(|| node.view().log_size().0))?;
    incoming::close(tx, alert)
}

/// Blocks the boxes of the suspicions that were confirmed under an earlier release, and follows the reported ones.
pub fn migrate(node: &Node) -> Result {
    node.db().backfill("box-report", || incoming::migrate(node))?;
    node.db().backfill("box-suspect", || {
        for member in node.author().members() {
            let filter = alert::AlertFilter { member, cause: None, only_open: false, before: None };
            for found in alert::newest(&node.view(), filter, usize::MAX)?.iter().filter(|found| is_confirmed(found)) {
                node.db().write(alert::SCOPE, |tx| block_packs(node, tx, (member, found), Some(0)))?;
            }
        }
        Ok(())
    })
}

/// Blocks or unblocks an alert's suspects in the member's own books, because the ledger may not have them.
fn block_packs(node: &Node, tx: &Transaction<'_>, (member, alert): (MemberId, &Alert), since: Option<u64>) -> Result {
    let is_suspicion = ["suspects", "code"].iter().any(|name| alert.details.get(name).is_some());
    let mut packs = packs_of(node, alert)?.into_iter().filter(|_| is_suspicion);
    packs.try_for_each(|(pack, _)| boxes::set_suspect(tx, (member, &pack), &alert.id, since))
}

/// Tries at once to report and quarantine the packs of a confirmed alert. The background task retries what fails.
pub(crate) async fn act_on(
    submitter: Submitter<'_>,
    member: MemberId,
    alert: &Alert,
) -> std::result::Result<(), Problem> {
    if let Some(outcome) = alert.outcome.as_ref().filter(|_| is_confirmed(alert)) {
        for (pack, _) in packs_of(submitter.node, alert)? {
            suspect_boxes::hold(submitter.node, member, &outcome.by, &pack)?;
        }
    }
    take_now(submitter, steps(submitter.node, member, alert)?).await;
    Ok(())
}

/// Tries queued steps without waiting for the background task.
async fn take_now(submitter: Submitter<'_>, steps: Vec<Step>) {
    if let Err(error) = job::run_each(submitter.node.db(), &FollowUp(submitter), steps).await {
        tracing::warn!(code = error.code(), "a suspect pack's report or quarantine is not on the ledger yet");
    }
}

/// Adds the state of its packs to an alert.
pub fn details(node: &Node, member: MemberId, alert: Alert) -> Result<AlertDetails> {
    let mut packs = Vec::new();
    for (pack, reason) in packs_of(node, &alert)? {
        let report = if alert.cause == incoming::CAUSE {
            FollowUpState::Recorded
        } else {
            follow_up::report_state(node, member, &pack, reason)?
        };
        let quarantine = follow_up::quarantine_state(node, member, &pack)?;
        packs.push(SuspectStatus { pack: suspect_pack(&pack, reason), report, quarantine });
    }
    Ok(AlertDetails { waiting_reports: incoming::waiting(&node.view(), &alert)?, alert, packs })
}

/// Sends queued reports and reads other members' reports, until the node stops.
pub async fn run(submitter: Submitter<'_>) {
    loop {
        let read = block_in_place(|| incoming::catch_up(submitter.node));
        let is_sent = job::resume_all(submitter.node.db(), &FollowUp(submitter)).await;
        if let Err(error) = &read {
            tracing::error!(code = error.code().as_str(), "reports of suspect packs are delayed");
        }
        tokio::time::sleep(if read.is_ok() && is_sent { INTERVAL } else { RETRY_INTERVAL }).await;
    }
}

/// Creates the checks for the packs that `caller` has in hand.
pub(crate) fn inspector<'a>(node: &'a Node, index: LedgerIndex<'a>, caller: &'a Caller) -> Inspector<'a> {
    let (member, subject) = (caller.member, Some(caller.subject.as_str()));
    Inspector { index, member, subject, now: node.clock().now() }
}

/// Returns the steps that follow from an alert's outcome.
fn steps(node: &Node, member: MemberId, alert: &Alert) -> Result<Vec<Step>> {
    let mut steps = Vec::new();
    if is_confirmed(alert) {
        for (pack, reason) in packs_of(node, alert)? {
            steps.push(Step::quarantine(member, &pack));
            // Another member's report is already on the ledger.
            steps.extend((alert.cause != incoming::CAUSE).then(|| Step::report(member, &pack, reason)));
        }
    }
    Ok(steps)
}

fn is_confirmed(alert: &Alert) -> bool {
    alert.outcome.as_ref().is_some_and(|outcome| outcome.what == AlertOutcomeKind::Confirmed)
}

/// Returns the packs that an alert is about, each with the reason that a report would give.
fn packs_of(node: &Node, alert: &Alert) -> Result<Vec<(PackId, SuspectReason)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let named: Vec<_> = if let Some(suspects) = detail::<Vec<SuspectPack>>(alert, "suspects") {
        suspects.iter().filter_map(|one| Some((pack_id(&one.product, &one.serial)?, one.reason))).collect()
    } else if let Some(code) = detail::<String>(alert, "code") {
        let Ok(ItemReference::Pack(pack)) = scanned::confirmed_subject(&index, &code) else { return Ok(Vec::new()) };
        vec![(pack, SuspectReason::PatientReport)]
    } else {
        let items = detail::<Vec<ItemIdentifier>>(alert, "items").into_iter().flatten().chain(detail(alert, "item"));
        items.filter_map(|item| Some((pack_id(&item.product?, &item.serial?)?, SuspectReason::Other))).collect()
    };
    named.into_iter().map(|(pack, reason)| Ok((index.canonical_pack(&pack)?.unwrap_or(pack), reason))).collect()
}

fn detail<T: DeserializeOwned>(alert: &Alert, name: &str) -> Option<T> {
    T::deserialize(alert.details.get(name)?).ok()
}

fn pack_id(product: &str, serial: &str) -> Option<PackId> {
    Some(PackId { product: parse_product(product)?, serial: Serial::new(serial).ok()? })
}

fn suspect_pack(pack: &PackId, reason: SuspectReason) -> SuspectPack {
    SuspectPack { product: product_text(&pack.product), serial: pack.serial.as_str().to_owned(), reason }
}

/// The IDs of the alerts about each pack that a member has confirmed.
pub(crate) const CONFIRMED: Table<(MemberId, PackId, String), ()> = Table::new("suspect-confirmed");

const MAX_SIGNS: usize = 8;

const INTERVAL: Duration = Duration::from_millis(500);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
