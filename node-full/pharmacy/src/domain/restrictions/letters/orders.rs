//! Puts the letters of issuers and regulators on the ledger, which knows only whole products and single batches. A wider
//! line goes out for each known batch, also for those that appear later.

use super::{
    medicines::MedicineFinder,
    store::{self, INHERITED, ORDERED, order_key},
    types::{LetterKind, LetterLine, LetterStatus, LineRule, RecallLetter},
};
use crate::domain::{
    catalogue,
    medicines::service::{links, own},
    restrictions::{matching::Matcher, restricted::is_recalled, safety_list::orders::has_foreign_order},
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::AsyncMutex,
    error, text,
};
use medproof_core::{
    coverage::LotKey,
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
    leaf::{State, StateCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node, notices};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest, network},
};
use medproof_rules::{
    Rule,
    body::{
        Act, EventBody, HoldReason, LotHold, LotRecallReason, LotRelease, LotRestriction, ProductLift,
        ProductRecallReason, ProductRecord, ProductRestriction, RecallDepth, RecallReason, Severity, number,
    },
};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// A batch, or without a number a whole product.
pub(crate) type Target = (ProductCode, Option<Lot>);

/// Refuses a line about goods that the member may not recall for everybody.
pub(crate) fn require_authority(
    finder: &MedicineFinder<'_>,
    letter: &RecallLetter,
    line: &LetterLine,
) -> Result<(), Problem> {
    if letter.kind == LetterKind::Notice || letter.is_by_regulator || letter.is_received {
        return Ok(());
    }
    let mut is_own = !line.products.is_empty();
    for product in line.codes() {
        is_own &= is_issuer(&finder.index, finder.member, &(product.clone(), None))?
            || finder.index.lots(&product)?.iter().any(|leaf| leaf.issuer == finder.member);
    }
    if is_own { Ok(()) } else { Err(Problem::new(Rule::IssuerOther).because("invalid.recall-use-notice")) }
}

/// Stores a request's letter, unless a repeated request has done so. `target` is the part that is already on the ledger.
pub(crate) fn adopt(
    node: &Node,
    call: &MemberRequest<'_>,
    letter: &RecallLetter,
    target: Option<&Target>,
) -> error::Result<RecallLetter> {
    let member = call.caller.member;
    node.db().write(member, |tx| {
        let id = store::REQUESTS.get(tx, &(member, call.id))?.unwrap_or_else(|| letter.id.clone());
        if let Some(stored) = store::find(tx, member, &id)? {
            return Ok(stored);
        }
        store::REQUESTS.set(tx, &(member, call.id), (call.id != Digest::ZERO).then_some(&id))?;
        target.iter().try_for_each(|target| ORDERED.insert(tx, &key(member, letter, target), &()))?;
        store::save(tx, member, letter).map(|()| letter.clone())
    })
}

/// Orders what the ledger still lacks. Ends a letter whose every batch a regulator has released.
pub(crate) async fn publish(submitter: Submitter<'_>, member: MemberId, id: &str) -> Result<(), Problem> {
    let Submitter { node, .. } = submitter;
    let _guard = mutex(node, member).lock_owned().await;
    let letter = store::require(&node.view(), member, id)?;
    let targets = block_in_place(|| targets(node, member, &letter))?;
    let before = node.view();
    let mut result = Ok(());
    let mut is_released = !targets.is_empty() && is_listed_whole(&letter, &targets);
    for target in &targets {
        if !ORDERED.contains(&before, &key(member, &letter, target))? {
            is_released = false;
            // Each attempt signs a new event, which could still arrive after the recall has been lifted.
            if network::is_cut_off(node) {
                return Err(Problem::new(Code::NodeQuorum));
            }
            match order(submitter, member, &letter, target).await {
                Err(problem) if problem.is_server_error() => return Err(problem),
                sent => result = result.and(sent),
            }
        }
        is_released &= state(&LedgerIndex::new(&before), target)?.is_some_and(|state| !is_recalled(state));
    }
    if is_released {
        super::mark_lifted(node, member, id, ("", String::new()))?;
    }
    result
}

/// Lifts the recalls that this member has ordered for the letter alone. The caller holds the [`mutex`].
pub(super) async fn lift(submitter: Submitter<'_>, member: MemberId, letter: &RecallLetter) -> Result<(), Problem> {
    let Submitter { node, .. } = submitter;
    let own = block_in_place(|| targets(node, member, letter))?;
    let since = |letter: &RecallLetter, target: &Target| {
        INHERITED.get(&node.view(), &key(member, letter, target)).map(|time| time.unwrap_or(letter.time_ms))
    };
    let mut shared = BTreeSet::new();
    for other in store::in_force(&node.view(), member)?.iter().filter(|it| it.id != letter.id && !own.is_empty()) {
        let both = &own & &block_in_place(|| targets(node, member, other))?;
        for target in &both {
            let time_ms = since(letter, target)?.min(since(other, target)?);
            node.db().write(member, |tx| INHERITED.insert(tx, &key(member, other, target), &time_ms))?;
        }
        shared.extend(both);
    }
    for target in &own - &shared {
        let time_ms = since(letter, &target)?;
        if letter.is_by_regulator && has_foreign_order(&LedgerIndex::new(&node.view()), member, &target)? {
            continue;
        }
        let (product, lot) = target;
        let order = notices::notice(&node.view(), product.clone(), lot.clone(), None)?;
        let is_ours = |head: &medproof_core::event::EventHeader| head.member == member && head.time.0 >= time_ms;
        if !order.is_some_and(|order| is_ours(order.event.head())) {
            continue;
        }
        if !letter.is_by_regulator {
            return Err(invalid::parameter("id").because("invalid.letter-regulator-lifts"));
        }
        let reason = HoldReason::Cleared;
        let act = match lot {
            Some(lot) => Act::LotLift(LotHold { product, lot, reason }),
            None => Act::ProductLift(ProductLift { product, reason }),
        };
        send(submitter, member, letter, act).await?;
    }
    Ok(())
}

/// Returns the lock that keeps a lifting from overtaking an order.
pub(super) fn mutex(node: &Node, member: MemberId) -> AsyncMutex {
    node.db().mutex(ORDERED.name(), &member)
}

/// Lists what the letter can put on the ledger now.
pub(crate) fn targets(node: &Node, member: MemberId, letter: &RecallLetter) -> error::Result<BTreeSet<Target>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut targets = BTreeSet::new();
    let is_ordering = letter.is_ordering();
    let may_record = letter.is_by_regulator && node.supports(number::LOT_RECORD)?;
    for (line, code) in
        letter.lines.iter().filter(|_| is_ordering).flat_map(|line| line.codes().map(move |code| (line, code)))
    {
        let product = links::canonical(&index, &code)?;
        let is_known = index.product(&product)?.is_some();
        let may_order =
            |target: &Target| Ok::<_, error::NodeError>(letter.is_by_regulator || is_issuer(&index, member, target)?);
        if line.rules.contains(&LineRule::All) && (is_known || may_record) && may_order(&(product.clone(), None))? {
            targets.insert((product, None));
            continue;
        }
        let mut lots = Matcher::new(index, member).covered_lots(&product, &line.scopes())?;
        // A corrected expiry date does not take an ordered batch out of its letter.
        if line.rules.iter().any(|rule| matches!(rule, LineRule::Expiry { .. })) {
            for lot in index.lot_numbers_of(&product)? {
                let is_ordered =
                    ORDERED.contains(&view, &key(member, letter, &(product.clone(), Some(lot.clone()))))?;
                lots.extend(is_ordered.then_some(lot));
            }
        }
        if may_record && (!is_known || own::product_recorder(&index, &product)?.is_some()) {
            let known: BTreeSet<_> = lots.iter().map(LotKey::from).collect();
            lots.extend(line.batches().filter(|lot| !known.contains(&lot.into())));
        }
        for target in lots.into_iter().map(|lot| (product.clone(), Some(lot))) {
            targets.extend(may_order(&target)?.then_some(target));
        }
    }
    Ok(targets)
}

/// Builds the actions that record an outside product or batch before any hospital has received it.
pub(crate) fn missing_records(node: &Node, member: MemberId, (product, lot): &Target) -> Result<Vec<Act>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = links::canonical(&index, product)?;
    let mut acts = Vec::new();
    if index.product(&product)?.is_none() {
        let info = catalogue::service::find(node, member, &product)?.unwrap_or_default();
        acts.push(Act::ProductRecord(ProductRecord { product: product.clone(), info }));
    } else if !index.is_recorded(&index.paths().product(&product))? {
        return Ok(acts);
    }
    if let Some(lot) = lot.clone()
        && index.lot(&product, &lot)?.is_none()
    {
        acts.push(Act::LotRecord(LotRelease { product, lot, expiry: own::UNKNOWN_EXPIRY }));
    }
    Ok(acts)
}

/// Adds the cause to a recall, and returns whether the chain's rules version supports causes. If it does not, the
/// recall goes ahead without the cause.
pub(crate) fn with_cause(node: &Node, act: Act, reason: RecallReason) -> error::Result<(Act, bool)> {
    let supports_causes = node.supports(number::LOT_RECALL_REASON)?;
    let act = match act {
        act if !supports_causes || reason == RecallReason::NotStated => act,
        Act::LotRecall(measure) => Act::LotRecallReason(LotRecallReason { measure, reason }),
        Act::ProductRecall(measure) => Act::ProductRecallReason(ProductRecallReason { measure, reason }),
        act => act,
    };
    Ok((act, supports_causes))
}

/// Returns the state of a batch or product that is on the ledger.
pub(crate) fn state(index: &LedgerIndex<'_>, (product, lot): &Target) -> error::Result<Option<StateCode>> {
    Ok(match lot {
        Some(lot) => index.lot(product, lot)?.map(|leaf| leaf.state),
        None => index.product(product)?.map(|(_, leaf)| leaf.state),
    })
}

/// Returns true if `targets` is everything that the letter can ever cover.
pub(crate) fn is_listed_whole(letter: &RecallLetter, targets: &BTreeSet<Target>) -> bool {
    let listed: BTreeSet<_> =
        targets.iter().map(|(product, lot)| (product.clone(), lot.as_ref().map(LotKey::from))).collect();
    let has_rule = |product: &ProductCode, rule: &LineRule| {
        listed.contains(&(product.clone(), None))
            || matches!(rule, LineRule::Batch { lot } if listed.contains(&(product.clone(), Some(LotKey::new(lot)))))
    };
    let has_line =
        |line: &LetterLine| line.codes().all(|product| line.rules.iter().all(|rule| has_rule(&product, rule)));
    letter.lines.iter().all(|line| !line.products.is_empty() && has_line(line))
}

async fn order(
    submitter: Submitter<'_>,
    member: MemberId,
    letter: &RecallLetter,
    target: &Target,
) -> Result<(), Problem> {
    let (severity, reason) = letter.class_and_cause();
    let depth = RecallDepth::from_number(letter.depth).unwrap_or(RecallDepth::Patients);
    let is_recall = letter.kind == LetterKind::Recall;
    let act = match target.clone() {
        (product, Some(lot)) if is_recall => Act::LotRecall(LotRestriction { product, lot, severity, depth }),
        (product, Some(lot)) => Act::LotWithdraw(LotRestriction { product, lot, severity, depth }),
        (product, None) if is_recall => Act::ProductRecall(ProductRestriction { product, severity, depth }),
        (product, None) => Act::ProductWithdraw(ProductRestriction { product, severity, depth }),
    };
    for act in
        missing_records(submitter.node, member, target)?.into_iter().chain([with_cause(submitter.node, act, reason)?.0])
    {
        match send(submitter, member, letter, act).await {
            Err(problem)
                if matches!(problem.known(), Some(Code::Rule(Rule::State(State::Recalled | State::Withdrawn, _)))) => {}
            sent => sent?,
        }
    }
    Ok(submitter.node.db().write(member, |tx| ORDERED.insert(tx, &key(member, letter, target), &()))?)
}

pub(in crate::domain::restrictions) async fn send(
    submitter: Submitter<'_>,
    member: MemberId,
    letter: &RecallLetter,
    act: Act,
) -> Result<(), Problem> {
    let staff = vec![if letter.is_by_regulator { StaffRole::Regulator } else { StaffRole::Qa }];
    let caller = Caller { subject: letter.entered_by.clone(), member, staff, purpose: None };
    let call = MemberRequest { caller: &caller, role: letter.is_by_regulator.then_some("regulator"), id: Digest::ZERO };
    let capacity = act.items().map(|items| items.capacity);
    text::check_act(&act)?;
    call.send(submitter, EventBody::new(Digest::ZERO, act), capacity).await.map(drop)
}

impl RecallLetter {
    /// Returns true for the member's own order, while it is in force.
    pub(super) fn is_ordering(&self) -> bool {
        self.kind != LetterKind::Notice && self.status != LetterStatus::Lifted && !self.is_received
    }

    pub(crate) fn class_and_cause(&self) -> (Severity, RecallReason) {
        let severity = Severity::from_number(self.severity).unwrap_or(Severity::NotStated);
        (severity, RecallReason::from_number(self.cause).unwrap_or(RecallReason::NotStated))
    }
}

pub(crate) fn is_issuer(index: &LedgerIndex<'_>, member: MemberId, (product, lot): &Target) -> error::Result<bool> {
    Ok(match lot {
        Some(lot) if index.lot(product, lot)?.is_some_and(|leaf| leaf.issuer == member) => true,
        _ => index.product(product)?.is_some_and(|(_, leaf)| leaf.issuer == member),
    })
}

fn key(member: MemberId, letter: &RecallLetter, (product, lot): &Target) -> store::OrderKey {
    order_key(member, &letter.id, product, lot.as_ref().map(LotKey::from).as_ref())
}
