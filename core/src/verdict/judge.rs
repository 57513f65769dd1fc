//! Computation of a verdict from verified facts. The rules apply in this order:
//!
//! 1. Verification failed: `cannot-tell`, which says nothing about the pack.
//! 2. Scan unreadable or ambiguous: `cannot-tell`.
//! 3. Product proved absent: `unknown`. Serial, lot or SSCC proved absent: `do-not-use`.
//! 4. The verdict table, applied to the worst state of all leaves. A lot or product scan is at best `warn`.
//!    So is a unit scan, except for a receiver, because its contents were not checked.
//! 5. `do-not-use` if lot or expiry mismatch, the codes identify different packs or products, the lot has
//!    expired, the pack is retired, or the issuer's key was compromised before release or registration.
//!    Without a lot on the ledger, the expiry date printed on the pack counts, even for an unknown product.
//! 6. An item that a hospital recorded is at best `warn` for a buyer. A serial or lot that nobody recorded is
//!    `unknown` instead of the `do-not-use` of rule 3, unless another rule rejects it.
//!    Its lot number matches in any case, and another printed expiry date is only a `warn`; the earlier date counts.
//! 7. A recall that a hospital has reported, and details that a hospital disputes, are at best `warn`.
//! 8. `ok` and `warn` become `cannot-tell` if the proof is not current or a leaf needs a newer client.

use super::{
    BlockHeightAndTime, ExpiryStatus, Freshness, IdentifierStatus, IssuerDetails, ItemLevel, KeyState, ListedLots,
    MatchOutcome, Overall, PackDetails, Policy, PrintedDataComparison, ProofOrigin, Purpose, StatesByLevel,
    TrustStatus, Verdict, codes, recorded, table,
};
use crate::{
    facts::{LedgerDataForScan, LotIssuer, PackLeaf},
    header::UnixMillis,
    leaf::{self, HoldFlags, MemberState, PriorState, State, StateCode, UnitLocation},
    scan::{ScanInterpretation, ScanTarget},
    trust_error::TrustError,
};
use alloc::vec::Vec;

/// The verified ledger data for one scan, and the header that it was proved against.
pub(crate) struct VerifiedLedgerData {
    pub(crate) facts: LedgerDataForScan,
    pub(crate) as_of: BlockHeightAndTime,
    /// The latest certified time. It is a lower bound on the current time, regardless of the device's clock.
    pub(crate) newest: UnixMillis,
    /// Whether the header is older than the newest trusted one.
    pub(crate) is_older: bool,
    /// Whether this client has already seen a proof for the pack at a greater height.
    pub(crate) is_superseded: bool,
}

/// Builds the verdict for a failed verification or a scan that identifies nothing.
pub(crate) fn judge_unchecked(trust: TrustStatus, identifier: IdentifierStatus) -> Verdict {
    let mut reasons = Vec::new();
    if let TrustStatus::Failed(error) = trust {
        reasons.push(error.code());
    }
    match identifier {
        IdentifierStatus::Unreadable(error) => reasons.push(error.code()),
        IdentifierStatus::Ambiguous => reasons.push(codes::AMBIGUOUS),
        _ => {}
    }
    Verdict {
        overall: Overall::CannotTell,
        reasons,
        trust,
        freshness: None,
        identifier,
        agreement: PrintedDataComparison::default(),
        ledger_lot: None,
        states: StatesByLevel::default(),
        expiry: None,
        issuer: None,
        pack: None,
        as_of: None,
        listed: ListedLots::default(),
        by_purpose: Vec::new(),
    }
}

/// Computes the verdict for a scan whose required leaves are all proved.
pub(crate) fn judge(
    reading: &ScanInterpretation,
    checked: &VerifiedLedgerData,
    now: UnixMillis,
    policy: &Policy,
) -> Verdict {
    let facts = &checked.facts;
    let freshness = freshness(checked, now, policy);
    let identifier = identifier(&reading.target, facts);
    let agreement = agreement(reading, facts);
    let levels = levels(reading, facts);
    let is_unrecorded = recorded::is_unrecorded(identifier, reading, facts, checked.newest.max(now));
    let states = states(&levels);
    let expiry = expiry(facts, checked.newest.max(now));
    let issuer = facts.issuers.first().map(|_| issuer(facts, checked.as_of.time));
    let is_newer = is_newer(facts, &levels) || holds(facts).any(HoldFlags::is_newer);
    let mut judged = VerdictBuilder { overall: Overall::Ok, reasons: Vec::new() };

    judged.add_reason_if(is_newer, codes::NEWER_LEAF);
    judged.add_reason_if(checked.is_older, codes::OLDER_HEADER);
    judged.freshness(&freshness, checked.is_superseded);
    if is_unrecorded {
        judged.warn(codes::NOT_RECORDED);
    } else {
        judged.identifier(identifier, policy.purpose);
    }
    judged.agreement(agreement, reading, facts);
    let is_complete_pack = !is_newer && !is_unrecorded && identifier == IdentifierStatus::Registered(ItemLevel::Pack);
    judged.states(&levels, facts, policy, is_complete_pack);
    judged.reports(reading, facts);
    judged.reject_if(expiry.is_some_and(|expiry| expiry.is_expired), codes::EXPIRED);
    judged.printed_expiry(reading, facts, checked.newest.max(now));
    if let Some(issuer) = issuer {
        judged.reject_if(issuer.key_then == KeyState::Compromised, codes::KEY_COMPROMISED);
        let is_barred = issuer.member_now.is_some_and(|state| state != MemberState::Admitted);
        judged.add_reason_if(is_barred, codes::ISSUER_NOT_ADMITTED);
    }
    if is_unrecorded && judged.overall == Overall::Warn {
        judged.overall = Overall::Unknown;
    } else if recorded::is_recorded(identifier, facts) {
        judged.recorded(policy.purpose);
    }
    let mut overall = table::aged(judged.overall, &freshness);
    if is_newer && overall != Overall::DoNotUse {
        overall = Overall::CannotTell;
    }
    let mut by_purpose = Vec::new();
    if policy.has_all_purposes && matches!(identifier, IdentifierStatus::Registered(_)) {
        for purpose in Purpose::ALL {
            by_purpose.push(judge(reading, checked, now, &Policy::new(purpose, policy.mode)));
        }
    }
    Verdict {
        overall,
        reasons: judged.reasons,
        trust: if is_newer { TrustStatus::NeedsNewerClient } else { TrustStatus::Quorum },
        freshness: Some(freshness),
        identifier,
        agreement,
        ledger_lot: facts.lots.first().map(|lot| lot.lot.clone()),
        states,
        expiry,
        issuer,
        pack: pack_details(facts),
        as_of: Some(checked.as_of),
        listed: ListedLots::of(facts),
        by_purpose,
    }
}

/// The overall result and the reasons collected so far.
struct VerdictBuilder {
    overall: Overall,
    reasons: Vec<&'static str>,
}

impl VerdictBuilder {
    fn add_reason_if(&mut self, applies: bool, code: &'static str) {
        if applies {
            self.reasons.push(code);
        }
    }

    fn reject_if(&mut self, applies: bool, code: &'static str) {
        self.add_reason_if(applies, code);
        if applies && self.overall != Overall::Unknown {
            self.overall = Overall::DoNotUse;
        }
    }

    fn warn(&mut self, code: &'static str) {
        self.reasons.push(code);
        if self.overall == Overall::Ok {
            self.overall = Overall::Warn;
        }
    }

    /// Notes that a hospital recorded the item. That is enough for its staff and patients, but a buyer deals with a
    /// seller whom the record does not cover.
    fn recorded(&mut self, purpose: Purpose) {
        if purpose == Purpose::Buyer { self.warn(codes::RECORDED) } else { self.reasons.push(codes::RECORDED) }
    }

    fn freshness(&mut self, freshness: &Freshness, is_superseded: bool) {
        match freshness {
            Freshness::Fresh { .. } => {}
            Freshness::Carried { .. } => self.reasons.push(codes::CARRIED),
            Freshness::Stale { .. } if is_superseded => self.reasons.push(codes::SUPERSEDED),
            Freshness::Stale { .. } => self.reasons.push(codes::STALE),
            Freshness::Future { .. } => self.reasons.push(codes::FUTURE),
        }
    }

    fn identifier(&mut self, identifier: IdentifierStatus, purpose: Purpose) {
        match identifier {
            IdentifierStatus::Registered(ItemLevel::Unit) if purpose == Purpose::Receiver => {
                self.reasons.push(codes::UNIT_ONLY)
            }
            IdentifierStatus::Registered(ItemLevel::Unit) => self.warn(codes::UNIT_ONLY),
            IdentifierStatus::Registered(ItemLevel::Lot) => self.warn(codes::LOT_ONLY),
            IdentifierStatus::Registered(ItemLevel::Product) => self.warn(codes::PRODUCT_ONLY),
            IdentifierStatus::Absent(ItemLevel::Lot) => self.reject_if(true, codes::ABSENT_LOT),
            IdentifierStatus::Absent(ItemLevel::Unit) => self.reject_if(true, codes::ABSENT_UNIT),
            IdentifierStatus::Absent(_) => self.reject_if(true, codes::ABSENT_PACK),
            IdentifierStatus::UnknownProduct => {
                self.overall = Overall::Unknown;
                self.reasons.push(codes::UNKNOWN_PRODUCT);
            }
            _ => {}
        }
    }

    fn agreement(&mut self, agreement: PrintedDataComparison, reading: &ScanInterpretation, facts: &LedgerDataForScan) {
        self.reject_if(agreement.lot == MatchOutcome::Mismatch, codes::LOT_MISMATCH);
        match (agreement.expiry, facts.has_recorded_lot) {
            (MatchOutcome::Mismatch, true) => self.warn(codes::EXPIRY_DIFFERS),
            (expiry, _) => self.reject_if(expiry == MatchOutcome::Mismatch, codes::EXPIRY_MISMATCH),
        }
        // Count only the pack leaves that were decoded. An undecoded leaf might be an alias of the same pack, so it is
        // no evidence of a second pack.
        let read = facts.packs.iter().filter(|pack| pack.leaf != PackLeaf::Unread).count();
        let differ = if facts.has_conflicting_products { !facts.packs.is_empty() } else { read > 1 };
        self.reject_if(differ, codes::CODES_DIFFER);
        // Warn if the pack was found by a secondary product code in the scan, but the main product code is not
        // registered.
        if let (ScanTarget::Pack(packs), false) = (&reading.target, facts.packs.is_empty())
            && packs.first().is_some_and(|pack| facts.absent.contains(&pack.product))
        {
            self.warn(codes::MAIN_CODE_UNKNOWN);
        }
    }

    /// Adds the warnings that hospitals have raised.
    fn reports(&mut self, reading: &ScanInterpretation, facts: &LedgerDataForScan) {
        if facts.reported_reason.is_some() || recorded::is_listed_as_reported(reading, facts) {
            self.warn(codes::RECALL_REPORTED);
        }
        let position = facts.reported_reason.and_then(|reason| usize::from(reason).checked_sub(1));
        self.reasons.extend(position.and_then(|position| codes::RECALL_REASONS.get(position)));
        if recorded::is_disputed(facts) {
            self.warn(codes::DISPUTED);
        }
    }

    /// Rejects a pack whose printed expiry date has passed, if the ledger has no date for it or only a hospital's later
    /// one. This overrides `unknown`: an expired medicine must not be used, whether it is registered or not.
    fn printed_expiry(&mut self, reading: &ScanInterpretation, facts: &LedgerDataForScan, now: UnixMillis) {
        let is_decisive = facts.lots.iter().all(|lot| facts.has_recorded_lot && now.0 < lot.expiry.end_ms());
        if is_decisive && reading.expiry.is_some_and(|day| now.0 >= day.end_ms()) {
            self.reasons.push(codes::EXPIRED_ON_PACK);
            self.overall = Overall::DoNotUse;
        }
    }

    /// Adds the reasons for the items' states and applies the verdict table. `is_complete_pack` is true if a pack is
    /// registered and all its leaves were decoded. Only then can it be reported as active.
    fn states(&mut self, levels: &LevelStates, facts: &LedgerDataForScan, policy: &Policy, is_complete_pack: bool) {
        for (level, worst) in levels {
            if let Some(code) = worst.known.and_then(|state| codes::state(state, *level)) {
                self.reasons.push(code);
            }
        }
        self.add_reason_if(holds(facts).any(HoldFlags::has_excursion), codes::EXCURSION);
        let is_retired = facts.packs.iter().any(|pack| matches!(pack.leaf, PackLeaf::Retired(_)));
        self.reject_if(is_retired, codes::RETIRED_PACK);
        let is_dissolved = facts.packs.is_empty()
            && facts.units.first().is_some_and(|(_, unit)| matches!(unit.place, UnitLocation::Dissolved(_)));
        if is_dissolved {
            self.warn(codes::DISSOLVED_UNIT);
        }
        let Some(effective) = effective(levels) else { return };
        let cell = table::cell(effective, policy.purpose);
        self.add_reason_if(is_complete_pack && effective == State::Active, codes::ACTIVE);
        self.add_reason_if(
            is_complete_pack && effective == State::Active && cell == Overall::Warn,
            codes::NOT_DISPENSED,
        );
        match cell {
            Overall::Warn if self.overall == Overall::Ok => self.overall = Overall::Warn,
            Overall::DoNotUse if self.overall != Overall::Unknown => self.overall = Overall::DoNotUse,
            _ => {}
        }
    }
}

/// The worst state at each of the four levels: pack, unit, lot and product.
type LevelStates = [(ItemLevel, WorstState); 4];

/// The worst state of one level.
#[derive(Clone, Copy, Default)]
struct WorstState {
    code: Option<StateCode>,
    known: Option<State>,
    is_newer: bool,
}

impl WorstState {
    fn note(&mut self, code: StateCode) {
        let known = code.known();
        self.code = self.code.max(Some(code));
        self.known = self.known.max(known);
        self.is_newer |= known.is_none();
    }
}

/// Iterates over the holds on the packs and units.
fn holds(facts: &LedgerDataForScan) -> impl Iterator<Item = HoldFlags> {
    let packs = facts.packs.iter().filter_map(|pack| match &pack.leaf {
        PackLeaf::Live(leaf) => leaf.prior,
        PackLeaf::Retired(_) | PackLeaf::Unread => None,
    });
    packs.chain(facts.units.iter().filter_map(|(_, unit)| unit.prior)).filter_map(|prior| match prior {
        PriorState::Held { holds, .. } => Some(holds),
        PriorState::Undo { .. } => None,
    })
}

pub(crate) fn freshness(checked: &VerifiedLedgerData, now: UnixMillis, policy: &Policy) -> Freshness {
    let (UnixMillis(now), UnixMillis(time)) = (now, checked.as_of.time);
    let age_ms = now.max(checked.newest.0).saturating_sub(time);
    if time > now.saturating_add(policy.clock_tolerance_ms) {
        return Freshness::Future { ahead_ms: time - now };
    }
    if age_ms > policy.max_age_ms() || checked.is_superseded {
        return Freshness::Stale { age_ms };
    }
    match policy.mode {
        ProofOrigin::Online => Freshness::Fresh { age_ms },
        ProofOrigin::Carried => Freshness::Carried { age_ms },
    }
}

fn identifier(target: &ScanTarget, facts: &LedgerDataForScan) -> IdentifierStatus {
    let (level, is_registered) = match target {
        ScanTarget::Pack(_) => (ItemLevel::Pack, !facts.packs.is_empty()),
        ScanTarget::Lot { .. } => (ItemLevel::Lot, !facts.lots.is_empty()),
        ScanTarget::Product(_) => (ItemLevel::Product, !facts.products.is_empty()),
        ScanTarget::Unit(_) => (ItemLevel::Unit, !facts.units.is_empty()),
    };
    let is_product_known = !facts.products.is_empty() || level == ItemLevel::Unit;
    match (is_registered, is_product_known) {
        (true, _) => IdentifierStatus::Registered(level),
        // A leaf that this client cannot decode might be the scanned item, so its absence is not proved.
        (false, _) if facts.newer => IdentifierStatus::NotProved,
        (false, true) => IdentifierStatus::Absent(level),
        (false, false) => IdentifierStatus::UnknownProduct,
    }
}

fn agreement(reading: &ScanInterpretation, facts: &LedgerDataForScan) -> PrintedDataComparison {
    if facts.lots.is_empty() {
        return PrintedDataComparison::default();
    }
    let all = |is_same: bool| if is_same { MatchOutcome::Match } else { MatchOutcome::Mismatch };
    let is_same = |known: &str, printed: &str| {
        known == printed || (facts.has_recorded_lot && crate::coverage::is_same_lot(known, printed))
    };
    let has_number = |printed: &str| facts.lots.iter().all(|leaf| is_same(leaf.lot.as_str(), printed));
    PrintedDataComparison {
        lot: reading.lot.as_ref().map_or(MatchOutcome::NotOnPack, |lot| all(has_number(lot.as_str()))),
        expiry: reading.expiry.map_or(MatchOutcome::NotOnPack, |day| all(facts.lots.iter().all(|l| l.expiry == day))),
    }
}

fn levels(reading: &ScanInterpretation, facts: &LedgerDataForScan) -> LevelStates {
    let [mut pack, mut unit, mut lot, mut product] = [WorstState::default(); 4];
    for fact in &facts.packs {
        match &fact.leaf {
            PackLeaf::Live(leaf) if recorded::is_cancelled(leaf, facts) => {}
            PackLeaf::Live(leaf) => pack.note(leaf.state),
            PackLeaf::Retired(leaf) => pack.note(leaf.state),
            PackLeaf::Unread => {}
        }
    }
    facts.units.iter().for_each(|(_, leaf)| unit.note(leaf.state));
    facts.lots.iter().for_each(|leaf| lot.note(leaf.state));
    recorded::listed_state(reading, facts).into_iter().for_each(|state| lot.note(state));
    facts.products.iter().for_each(|(_, leaf)| product.note(leaf.state));
    [(ItemLevel::Pack, pack), (ItemLevel::Unit, unit), (ItemLevel::Lot, lot), (ItemLevel::Product, product)]
}

fn states(levels: &LevelStates) -> StatesByLevel {
    let [pack, unit, lot, product] = levels.map(|(_, worst)| worst.code);
    StatesByLevel { pack, unit, lot, product, effective: effective(levels) }
}

fn effective(levels: &LevelStates) -> Option<State> {
    levels.iter().fold(None, |effective, (_, worst)| effective.max(worst.known))
}

/// Returns true if any leaf or state needs a newer client.
fn is_newer(facts: &LedgerDataForScan, levels: &LevelStates) -> bool {
    facts.newer
        || levels.iter().any(|(_, worst)| worst.is_newer)
        || facts.issuers.iter().filter_map(|issuer| issuer.leaf.as_ref()).any(|leaf| leaf.known_state().is_none())
}

fn expiry(facts: &LedgerDataForScan, now: UnixMillis) -> Option<ExpiryStatus> {
    let day = facts.lots.iter().map(|lot| lot.expiry).min()?;
    Some(ExpiryStatus { day, is_expired: now.0 >= day.end_ms() })
}

/// Returns the first issuer whose key was compromised, or else the last issuer.
fn issuer(facts: &LedgerDataForScan, time: UnixMillis) -> IssuerDetails {
    let mut worst: Option<IssuerDetails> = None;
    for fact in &facts.issuers {
        let issuer = one_issuer(fact, time);
        if worst.is_none_or(|known| known.key_then != KeyState::Compromised) {
            worst = Some(issuer);
        }
    }
    worst.unwrap_or(IssuerDetails {
        member: crate::identity::MemberId(0),
        role: crate::event::MemberRole(0),
        key_then: KeyState::Valid,
        key_now: KeyState::Valid,
        member_now: None,
    })
}

fn one_issuer(fact: &LotIssuer, time: UnixMillis) -> IssuerDetails {
    let key_now = match &fact.release_key {
        Some(key) if key.compromised_since.is_some() => KeyState::Compromised,
        Some(key) if key.is_revoked_at(time) => KeyState::Revoked,
        _ => KeyState::Valid,
    };
    IssuerDetails {
        member: fact.member,
        role: fact.role,
        key_then: if fact.was_compromised { KeyState::Compromised } else { KeyState::Valid },
        key_now,
        member_now: fact.leaf.as_ref().and_then(leaf::Member::known_state),
    }
}

fn pack_details(facts: &LedgerDataForScan) -> Option<PackDetails> {
    match &facts.packs.first()?.leaf {
        PackLeaf::Live(pack) => {
            Some(PackDetails { since: pack.since, quantity_left: pack.quantity_left, events: pack.events })
        }
        PackLeaf::Retired(_) | PackLeaf::Unread => None,
    }
}

impl From<TrustError> for Verdict {
    fn from(error: TrustError) -> Self {
        judge_unchecked(TrustStatus::Failed(error), IdentifierStatus::NotProved)
    }
}
