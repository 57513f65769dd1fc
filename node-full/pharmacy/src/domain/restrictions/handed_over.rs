//! Dispensings that the ledger refused after an outage, when the patient already had the pack.
//!
//! The node sends each again as a past fact. While rules before version 5 refuse that too, it waits, and nobody can hand the
//! pack out again.

use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::{Scope, Table, Transaction},
    error::Result as NodeResult,
    keyring::random,
};
use medproof_core::{
    event::Event,
    hash::Digest,
    identity::{MemberId, PackId},
    leaf::State,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::Node,
};
use medproof_platform::{
    api::problem::Problem,
    job::Job,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::{
    RefusedObjectKind, Rule,
    body::{Act, Capacity, DispensedPortion, EventBody, HANDED_OVER, ItemsAtSite, PartialDispenseBody, SiteId},
};
use std::num::NonZeroU16;

/// The job that takes such a pack out of the stock.
pub struct HandedOver<'a>(pub Submitter<'a>);

/// Stores a job for each pack of a refused event, if that is a dispensing.
pub fn queue_event(tx: &Transaction<'_>, event: &Event) -> NodeResult {
    let Ok(body) = EventBody::decode(event.head().kind, event.body()) else { return Ok(()) };
    let (site, packs): (_, Vec<_>) = match body.act {
        Act::Dispense(all) => (all.site, all.items.packs.into_iter().map(|it| (it.pack, 0)).collect()),
        Act::DispensePartly(all) => (all.site, all.portions.into_iter().map(|it| (it.pack, it.amount.get())).collect()),
        _ => return Ok(()),
    };
    // A request has one event. Only that of a single pack can have a patient.
    let is_single = packs.len() == 1 && body.idempotency != Digest::ZERO;
    for (pack, amount) in packs {
        let request = if is_single { body.idempotency } else { Digest(random()?) };
        queue(tx, &(event.head().member, pack, request), (site, amount))?;
    }
    Ok(())
}

/// Stores the job for one dispensing. An amount of 0 stands for all that is left.
pub(crate) fn queue(tx: &Transaction<'_>, key: &(MemberId, PackId, Digest), intent: (SiteId, u16)) -> NodeResult {
    REFUSED.insert(tx, &(key.0, key.2), &())?;
    HandedOver::PENDING.insert(tx, key, &intent)
}

/// Returns true if the ledger counts units of the pack that a patient has, or that are missing and not in quarantine yet.
pub(crate) fn has_absent_units(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> NodeResult<bool> {
    let key = (member, pack.clone());
    let was_missing = WAS_MISSING.contains(index.view(), &key)? || WAS_MISSING_LONG_AGO.contains(index.view(), &key)?;
    if was_missing && index.quantity_left(pack)? > Some(0) {
        return Ok(true);
    }
    Ok(needs_write_off(index, member, pack)? || HandedOver::PENDING.under(index.view(), &key).first()?.is_some())
}

/// Queues the job of a pack that was missing long ago, if a correction has put it back into the stock.
pub(crate) fn requeue_missing(node: &Node, member: MemberId, pack: &PackId) -> NodeResult {
    let key = (member, pack.clone());
    let view = node.view();
    if !WAS_MISSING_LONG_AGO.contains(&view, &key)? || LedgerIndex::new(&view).quantity_left(pack)? == Some(0) {
        return Ok(());
    }
    node.db().write(member, |tx| {
        let Some(stocktake) = WAS_MISSING_LONG_AGO.get(tx, &key)? else { return Ok(()) };
        WAS_MISSING_LONG_AGO.remove(tx, &key)?;
        WAS_MISSING.insert(tx, &key, &stocktake)
    })
}

/// Returns true if staff have not yet written off the units of a late entry that the ledger lacks.
pub(crate) fn needs_write_off(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> NodeResult<bool> {
    for rest in WRITE_OFFS_DUE.under(index.view(), &(member, pack.clone())).values() {
        if index.quantity_left(pack)? > Some(rest?) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Builds the action that takes `amount` units from a pack, or empties it.
pub(crate) fn dispensing(index: &LedgerIndex<'_>, pack: &PackId, (site, amount): (SiteId, u16)) -> NodeResult<Act> {
    let items = items::resolve(index, Capacity::Holder, &[ItemReference::Pack(pack.clone())])?.items;
    let left = index.quantity_left(pack)?;
    let part = NonZeroU16::new(amount).filter(|_| left != Some(amount)).zip(items.packs.first().and_then(|it| it.salt));
    Ok(match part {
        Some((amount, salt)) => Act::DispensePartly(PartialDispenseBody {
            site,
            portions: vec![DispensedPortion { pack: pack.clone(), salt, amount }],
        }),
        None => Act::Dispense(ItemsAtSite { site, items }),
    })
}

impl Job for HandedOver<'_> {
    /// The member, the pack and the request's ID.
    type Key = (MemberId, PackId, Digest);
    type Intent = (SiteId, u16);
    type Output = ();

    const PENDING: Table<Self::Key, Self::Intent> = Table::new("handed-over-job");

    fn scope((member, ..): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, pack, id): &Self::Key, intent: &Self::Intent) -> Result<Option<()>, Problem> {
        let node = self.0.node;
        let caller =
            Caller { subject: String::new(), member: *member, staff: vec![StaffRole::Pharmacist], purpose: None };
        let call = MemberRequest { caller: &caller, role: None, id: *id };
        let _guard = self.0.outbox.hold(&[CanonicalItem::Pack(pack.clone())]).await?;
        let act = dispensing(&LedgerIndex::new(&node.view()), pack, *intent)?;
        let body = EventBody::new(*id, act).with_documents(vec![HANDED_OVER]);
        match call.send(self.0, body, Some(Capacity::Holder)).await {
            Err(problem) if problem.is_server_error() => Err(problem),
            Err(problem) => Ok(is_gone(&problem).then_some(())),
            Ok(_) => Ok(Some(())),
        }
    }
}

/// Returns true if the refusal shows that the units are no longer in the member's stock.
fn is_gone(problem: &Problem) -> bool {
    match problem.known() {
        Some(Code::Rule(Rule::State(state, RefusedObjectKind::Pack))) => {
            !matches!(state, State::Locked | State::Quarantined)
        }
        Some(Code::Rule(rule)) => matches!(rule, Rule::HolderOther | Rule::PackAbsent | Rule::QuantityShort),
        _ => false,
    }
}

/// The requests whose dispensing the ledger refused at first.
pub(crate) const REFUSED: Table<(MemberId, Digest), ()> = Table::new("dispensing-refused");
/// The units that are really left in a pack after a late entry that the ledger lacks, by that entry's ID.
pub(crate) const WRITE_OFFS_DUE: Table<(MemberId, PackId, Digest), u16> = Table::new("late-write-off-due");
/// The missing packs that a late entry has explained, each with the stocktake that missed it.
pub(crate) const WAS_MISSING: Table<(MemberId, PackId), u64> = Table::new("missing-pack-job");
/// The same after the undo period, when no job watches the pack any more.
pub(crate) const WAS_MISSING_LONG_AGO: Table<(MemberId, PackId), u64> = Table::new("missing-pack-explained");
