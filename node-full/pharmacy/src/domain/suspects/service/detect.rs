//! Decides whether a pack that somebody has in hand is suspect.

use crate::domain::stock::counted::service::returned_boxes;
use crate::domain::{pack_history::HistoryReader, scanned::printed_data_mismatch, suspects::types::SuspectReason};
use medproof_basics::error::Result;
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId},
    leaf::{Leaf, State},
    scan::ScanInterpretation,
};
use medproof_ledger::index::{LedgerIndex, NO_ISSUER};
use medproof_platform::{
    history::{self, state_without_holds},
    submit::actor::RequestActor,
};
use medproof_rules::{
    RefusedObjectKind, Rule,
    body::{OUTSIDE, number},
    nmvs,
};

/// A pack that somebody tries to receive, issue or dispense.
#[derive(Clone, Debug)]
pub struct Sighting {
    pack: PackId,
    /// The lot on the pack, if its code has one.
    lot: Option<Lot>,
    /// The first difference between the pack's printed data and the ledger.
    mismatch: Option<Rule>,
}

/// The evidence against a pack.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The pack, by its canonical identity if it is registered.
    pub(super) pack: PackId,
    pub(super) reason: SuspectReason,
    /// The rule that the pack breaks.
    pub(super) rule: Rule,
    /// True if the ledger shows that another member dispensed the serial, or received it from outside the network. Such a
    /// finding needs no confirmation.
    pub(super) is_proven: bool,
}

/// The checks of one member's packs against one state of the ledger.
pub struct Inspector<'a> {
    /// The state of the ledger.
    pub index: LedgerIndex<'a>,

    /// The member that has the packs in hand.
    pub member: MemberId,
    /// The staff member who scanned. Without one, the member's own dispensings are never suspect.
    pub subject: Option<&'a str>,
    /// The current time.
    pub now: UnixMillis,
}

impl Sighting {
    /// Describes a pack whose printed data is not known.
    pub const fn of(pack: PackId) -> Self {
        Self { pack, lot: None, mismatch: None }
    }

    /// Describes a scanned pack.
    pub(crate) fn scanned(index: &LedgerIndex<'_>, pack: &PackId, reading: &ScanInterpretation) -> Result<Self> {
        Ok(Self { pack: pack.clone(), lot: reading.lot.clone(), mismatch: printed_data_mismatch(index, reading)? })
    }

    /// Describes a pack that a document names, possibly with its lot and expiry date.
    pub fn named(index: &LedgerIndex<'_>, pack: &PackId, lot: Option<&Lot>, expiry: Option<Day>) -> Result<Self> {
        let known = index.canonical_pack(pack)?.map(|pack| index.lot_of(&pack)).transpose()?.flatten();
        let mismatch = match known {
            // A hospital typed the batch of a recorded pack, so only another number is evidence against the pack.
            Some(known) if known.issuer == NO_ISSUER => {
                lot.filter(|lot| !lot.is_same(&known.lot)).map(|_| Rule::LotMismatch)
            }
            Some(known) if lot.is_some_and(|lot| *lot != known.lot) => Some(Rule::LotMismatch),
            Some(known) if expiry.is_some_and(|expiry| expiry != known.expiry) => Some(Rule::ExpiryMismatch),
            _ => None,
        };
        Ok(Self { pack: pack.clone(), lot: lot.cloned(), mismatch })
    }
}

impl Finding {
    /// Returns the alert code of the European system (EMVS).
    pub(super) fn emvs_alert(&self) -> Option<&'static str> {
        let row = nmvs::find(self.rule, number::DISPENSE)?;
        row.own_alert.filter(|_| !self.is_proven).or(row.alert)
    }
}

impl Inspector<'_> {
    /// Returns the evidence against a pack, or `None` if it is not suspect.
    pub fn inspect(&self, sighting: &Sighting) -> Result<Option<Finding>> {
        let Some(pack) = self.index.canonical_pack(&sighting.pack)? else {
            let is_suspect = self.index.product(&sighting.pack.product)?.is_some() && !self.is_unrecorded(sighting)?;
            let (pack, reason) = (sighting.pack.clone(), SuspectReason::NotRegistered);
            return Ok(is_suspect.then_some(Finding { pack, reason, rule: Rule::PackAbsent, is_proven: false }));
        };
        let path = self.index.paths().pack(&pack);
        let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)? else { return Ok(None) };
        let is_own = self.index.pack_whereabouts(&path, &leaf)?.member == self.member;
        let found = |reason, rule, is_proven| Some(Finding { pack: pack.clone(), reason, rule, is_proven });
        Ok(match (state_without_holds(&leaf), sighting.mismatch) {
            (Some(State::Dispensed | State::PartlyDispensed), _) if !is_own => {
                found(SuspectReason::DispensedTwice, DISPENSED, true)
            }
            (_, Some(rule)) => found(SuspectReason::Mislabelled, rule, false),
            _ if returned_boxes::available(&self.index, self.member, &pack, None)?.is_some() => None,
            (Some(State::Dispensed), _) if !self.is_double_scan(&pack)? => {
                found(SuspectReason::DispensedTwice, DISPENSED, false)
            }
            (Some(State::Stolen), _) => found(SuspectReason::Other, STOLEN, false),
            _ => None,
        })
    }

    /// Returns true for a serial that is absent from a lot that hospitals record. No manufacturer has listed the serials
    /// of such a lot, so the absence proves nothing.
    pub(crate) fn is_unrecorded(&self, sighting: &Sighting) -> Result<bool> {
        let (index, paths) = (&self.index, self.index.paths());
        let Some((product, _)) = index.product(&sighting.pack.product)? else { return Ok(false) };
        if !index.is_recorded(&paths.product(&product))? || index.canonical_pack(&sighting.pack)?.is_some() {
            return Ok(false);
        }
        // After a takeover the manufacturer releases lots of its own, and registers all of their serials.
        let Some(lot) = &sighting.lot else { return Ok(true) };
        Ok(index.lot(&product, lot)?.is_none_or(|leaf| leaf.issuer == NO_ISSUER))
    }

    /// Returns true if the same person dispensed the pack within the last day.
    fn is_double_scan(&self, pack: &PackId) -> Result<bool> {
        let Some(subject) = self.subject else { return Ok(true) };
        let history = HistoryReader::new(&self.index).read(pack)?;
        let Some(last) = history.dispensings.last() else { return Ok(false) };
        let actor = RequestActor::find(self.index.view(), self.member, &last.id)?;
        let is_recent = self.now.0 < last.head.time.0.saturating_add(DOUBLE_SCAN_MS);
        Ok(is_recent && actor.is_some_and(|actor| actor.subject == subject))
    }

    /// Like [`Self::inspect`], for an event of `kind`. A second receipt from outside the network is suspect too.
    pub fn inspect_use(&self, sighting: &Sighting, kind: EventKind) -> Result<Option<Finding>> {
        match self.inspect(sighting)? {
            None if kind == number::RECEIVE => Ok(self.held_elsewhere(sighting)?.filter(|it| it.is_proven)),
            found => Ok(found),
        }
    }

    /// Like [`Self::inspect`], at goods-in. A pack that the ledger has at another member is suspect too.
    pub(super) fn inspect_arrival(&self, sighting: &Sighting) -> Result<Option<Finding>> {
        self.inspect(sighting)?.map_or_else(|| self.held_elsewhere(sighting), |found| Ok(Some(found)))
    }

    fn held_elsewhere(&self, sighting: &Sighting) -> Result<Option<Finding>> {
        let Some(pack) = self.index.canonical_pack(&sighting.pack)? else { return Ok(None) };
        let path = self.index.paths().pack(&pack);
        let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)? else { return Ok(None) };
        if leaf.is_returned_outside()
            || [self.member, OUTSIDE].contains(&self.index.pack_whereabouts(&path, &leaf)?.member)
        {
            return Ok(None);
        }
        // Nothing shows which of two packs from outside is the real one, so the first receiver must know at once.
        let first = history::receipts_from_outside(&self.index, &path)?.pop();
        let receiver = first.map(|at| self.index.sender(number::RECEIVE, at)).transpose()?;
        let is_proven = receiver.is_some_and(|receiver| receiver != self.member);
        Ok(Some(Finding { pack, reason: SuspectReason::HeldElsewhere, rule: Rule::HolderOther, is_proven }))
    }
}

const DISPENSED: Rule = Rule::State(State::Dispensed, RefusedObjectKind::Pack);
const STOLEN: Rule = Rule::State(State::Stolen, RefusedObjectKind::Pack);

/// The time during which scanning one's own dispensing again counts as a slip.
const DOUBLE_SCAN_MS: u64 = 24 * 3_600_000;
