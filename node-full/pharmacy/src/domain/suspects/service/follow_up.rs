//! Reports suspect packs on the ledger and quarantines them. A dispensed one is marked as recalled, which warns its patient.
//!
//! A step is stored together with the alert that asks for it, and removed once the ledger has it. A report's request ID
//! derives from the member, the pack and the reason, so no retry and no second node of the member records it twice.

use super::CONFIRMED;
use crate::domain::{
    restrictions::{
        publication,
        quarantines::{self, Hold},
        stock_holds,
    },
    suspects::types::{FollowUpState, SuspectReason},
};
use medproof_basics::{
    alert::{Alert, storage as alert},
    db::{Codec, Scope, Table, Transaction},
    error::Result,
    struct_codec,
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{MemberId, PackId},
    leaf::Leaf,
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_platform::{api::problem::Problem, job::Job, submit::Submitter};
use medproof_rules::body::{self, Act, EventBody, PackIdList, Suspicion, SuspicionReason};
use medproof_store::StoreView;

/// A report or a quarantine of one pack.
#[derive(Clone)]
pub(crate) struct Step {
    member: MemberId,
    pack: PackId,
    /// The report's reason, or [`QUARANTINE`].
    action: u8,
}

struct_codec!(Step { member, pack, action });

/// The job that takes one step.
pub(crate) struct FollowUp<'a>(pub(crate) Submitter<'a>);

impl Step {
    pub(super) fn report(member: MemberId, pack: &PackId, reason: SuspectReason) -> Self {
        Self { member, pack: pack.clone(), action: ledger_reason(reason) }
    }

    pub(super) fn quarantine(member: MemberId, pack: &PackId) -> Self {
        Self { member, pack: pack.clone(), action: QUARANTINE }
    }

    /// Stores the step for the alert with this ID. Only a quarantine remembers its alert.
    pub(super) fn queue(&self, tx: &Transaction<'_>, alert: &str) -> Result {
        STEPS.insert(tx, self, &if self.action == QUARANTINE { alert.to_owned() } else { String::new() })
    }

    /// Returns the report's ID. Each further confirmed alert about the pack changes it, so that its details travel too.
    fn request_id(&self, view: &StoreView) -> Result<Digest> {
        let confirmed = CONFIRMED.under(view, &(self.member, self.pack.clone())).total()?;
        let further = if confirmed > 1 { (confirmed as u64).encoded() } else { Vec::new() };
        Ok(body::idempotency(self.member, &sha256(&[self.encoded(), further].concat()).0, STEPS.name().as_bytes()))
    }

    fn is_reported(&self, view: &StoreView) -> Result<bool> {
        Ok(LedgerIndex::new(view).find_by_request(self.member, &self.request_id(view)?)?.is_some())
    }
}

impl Job for FollowUp<'_> {
    type Key = Step;
    type Intent = String;
    type Output = ();

    const PENDING: Table<Step, String> = STEPS;

    fn scope(_: &Step) -> Scope {
        alert::SCOPE
    }

    async fn advance(&self, step: &Step, alert: &String) -> std::result::Result<Option<()>, Problem> {
        let Self(submitter) = *self;
        let Step { member, pack, action } = step.clone();
        if action == QUARANTINE {
            let Some(alert) = alert_if_dispensed(submitter.node, member, &pack, alert)? else {
                return Ok(quarantines::quarantine(submitter, member, &[pack], Hold::Suspect).await?.then_some(()));
            };
            if super::is_confirmed(&alert) {
                publication::mark_serials(submitter, member, &[pack]).await?;
            }
            return Ok(None);
        }
        if !step.is_reported(&submitter.node.view())? {
            let reason = SuspicionReason::from_number(action).ok_or_else(|| STEPS.damaged())?;
            let act = Act::Suspicion(Suspicion { reason, packs: PackIdList(vec![pack]) });
            quarantines::send(submitter, member, &EventBody::new(step.request_id(&submitter.node.view())?, act))
                .await?;
        }
        Ok(Some(()))
    }
}

/// Returns the state of the member's report of a pack.
pub(super) fn report_state(
    node: &Node,
    member: MemberId,
    pack: &PackId,
    reason: SuspectReason,
) -> Result<FollowUpState> {
    let step = Step::report(member, pack, reason);
    let view = node.view();
    Ok(state(step.is_reported(&view)?, STEPS.contains(&view, &step)?))
}

/// Returns the state of a pack's quarantine, or `None` if the member does not have the pack in stock.
pub(super) fn quarantine_state(node: &Node, member: MemberId, pack: &PackId) -> Result<Option<FollowUpState>> {
    let view = node.view();
    let is_queued = STEPS.contains(&view, &Step::quarantine(member, pack))?;
    let index = LedgerIndex::new(&view);
    if stock_holds::all(&view, member)?.iter().any(|(_, hold)| hold.held_box().as_ref() == Some(pack)) {
        return Ok(Some(FollowUpState::Recorded));
    }
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    let is_quarantined = quarantines::is_quarantined(&leaf);
    Ok(quarantines::is_in_stock(&index, member, &path, &leaf)?.then_some(state(is_quarantined, is_queued)))
}

/// Returns the alert if the member has dispensed the pack and the alert is not dismissed. The quarantine then waits, because
/// an undo or a patient's return would put the pack back on the shelf.
fn alert_if_dispensed(node: &Node, member: MemberId, pack: &PackId, alert: &str) -> Result<Option<Alert>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    let standing = index.pack_standing(&path, &leaf)?;
    if (standing.holder, standing.status) != (member, StockStatus::Dispensed) {
        return Ok(None);
    }
    let alert = Alert::load(&view, alert)?;
    Ok(alert.filter(|alert| super::raise::is_open(alert) || super::is_confirmed(alert)))
}

const fn state(is_recorded: bool, is_queued: bool) -> FollowUpState {
    match (is_recorded, is_queued) {
        (true, _) => FollowUpState::Recorded,
        (false, true) => FollowUpState::Pending,
        (false, false) => FollowUpState::NotStarted,
    }
}

/// Returns the number that a report has on the ledger. The ledger has none for a pack that is held elsewhere; readers
/// infer that reason from the pack's holder.
const fn ledger_reason(reason: SuspectReason) -> u8 {
    if matches!(reason, SuspectReason::HeldElsewhere) { SuspectReason::Other as u8 } else { reason as u8 }
}

/// The steps to take, with the ID of the alert that asks for a quarantine.
const STEPS: Table<Step, String> = Table::new("suspect-step");
const QUARANTINE: u8 = u8::MAX;
