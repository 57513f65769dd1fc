//! The history of a pack or unit, with the members that the caller may know.
//!
//! A regulator and the product's issuer see every member. Others see themselves, the issuer, regulators, and the members
//! with which they exchanged this item. Wards and amounts are shown only to the member that recorded them.

use super::Viewer;
use crate::{
    domain::stock::{inventory::service::book::Location, notes::MovementNote},
    queries::items::types::{HistoryEntry, MemberName},
    workflows::{packs::service::notes, recalls::service::journeys::Journeys},
};
use medproof_basics::error::Result;
use medproof_core::{event::EventKind, identity::MemberId, log::LeafIndex};
use medproof_ledger::{genesis_file::Role, items::CanonicalItem};
use medproof_platform::history::body_at;
use medproof_rules::body::{Act, number};
use std::collections::BTreeSet;

/// The events of one item.
pub(super) struct Journey<'a> {
    viewer: &'a Viewer<'a>,
    item: &'a CanonicalItem,
    steps: Vec<Step>,
    sees_all: bool,
    known: BTreeSet<MemberId>,
}

struct Step {
    position: LeafIndex,
    kind: EventKind,
    sender: MemberId,
    consignee: Option<MemberId>,
    is_indirect: bool,
}

impl<'a> Journey<'a> {
    pub(super) fn read(viewer: &'a Viewer<'a>, item: &'a CanonicalItem) -> Result<Self> {
        let (index, own) = (viewer.index(), viewer.member());
        let (mut known, mut sees_all) = (BTreeSet::from([own]), viewer.is_regulator);
        if let CanonicalItem::Pack(pack) = item {
            sees_all = viewer.oversees(&pack.product)?;
            known.insert(viewer.product(&pack.product)?.1.issuer);
        }
        let (path, mut steps) = (item.path(&index.paths()), Vec::new());
        let direct: BTreeSet<_> = index.custody(&path)?.into_iter().map(|(position, _)| position).collect();
        for (position, kind) in Journeys::new(&index).events(&path)? {
            let sender = index.sender(kind, position)?;
            let consignee = match matches!(kind, number::SHIP | number::RETURN).then(|| viewer.act(position)) {
                Some(act) => consignee(&act?),
                None => None,
            };
            if let Some(consignee) = consignee.filter(|consignee| own == sender || own == *consignee) {
                known.extend([sender, consignee]);
            }
            steps.push(Step { position, kind, sender, consignee, is_indirect: !direct.contains(&position) });
        }
        Ok(Self { viewer, item, steps, sees_all, known })
    }

    /// Returns true if the caller may know the part that `member` plays.
    pub(super) fn knows(&self, member: MemberId) -> bool {
        self.sees_all || self.known.contains(&member)
    }

    /// Returns a member's names if the caller may know them.
    pub(super) fn name(&self, member: MemberId) -> Result<Option<MemberName>> {
        if self.knows(member) { self.viewer.name(member) } else { Ok(None) }
    }

    /// Describes the events, oldest first.
    pub(super) fn entries(&self, holder: MemberId) -> Result<Vec<HistoryEntry>> {
        self.steps.iter().map(|step| self.entry(step, holder)).collect()
    }

    fn entry(&self, step: &Step, holder: MemberId) -> Result<HistoryEntry> {
        let (viewer, own) = (self.viewer, self.viewer.member());
        let mut entry = HistoryEntry { is_indirect: step.is_indirect, ..viewer.entry(step.position)? };
        let is_regulator = entry.role == Role::Regulator as u8;
        entry.member = if is_regulator { viewer.name(step.sender)? } else { self.name(step.sender)? };
        entry.consignee = step.consignee.map(|consignee| self.name(consignee)).transpose()?.flatten();
        if matches!(step.kind, number::RELEASE | number::UNLOCK) {
            entry.note = notes::read(&viewer.submitter.node.view(), own, step.position.0)?;
        }
        if matches!(step.kind, number::RETURN_OUTSIDE | number::SHIP_OUTSIDE) && step.sender == own {
            let request = body_at(&viewer.index(), step.position)?.idempotency;
            if let Some(MovementNote::Document(papers)) = MovementNote::find(&viewer.view, own, &request)? {
                entry.note = Some(papers.join(" · "));
            }
        }
        // Decode only these kinds. A registration can be large, and may be in the archive.
        if !DETAILED_KINDS.contains(&step.kind) || !(self.sees_all || own == step.sender || own == holder) {
            return Ok(entry);
        }
        let act = viewer.act(step.position)?;
        entry.reason = reason(&act).filter(|reason| *reason != 0);
        match (&act, self.item) {
            _ if own != step.sender => {}
            (Act::WardIssue(issue), _) => entry.ward = viewer.ward(Location::of(Some(issue.site.0))),
            (Act::DispenseReturn(returned), _) => entry.amount = Some(returned.amount.get()),
            (Act::WriteOffPartly(fields), _) => entry.amount = Some(fields.amount.get()),
            (Act::DispensePartly(partly), CanonicalItem::Pack(pack)) => {
                let portion = partly.portions.iter().find(|portion| portion.pack == *pack);
                entry.amount = portion.map(|portion| portion.amount.get());
            }
            _ => {}
        }
        Ok(entry)
    }
}

const fn consignee(act: &Act) -> Option<MemberId> {
    match act {
        Act::Ship(fields) => Some(fields.consignee),
        Act::Return(fields) => Some(fields.consignee),
        _ => None,
    }
}

const fn reason(act: &Act) -> Option<u8> {
    Some(match act {
        Act::Return(fields) => fields.reason as u8,
        Act::ReturnOutside(fields) => fields.reason as u8,
        Act::Destroy(fields) => fields.reason as u8,
        Act::WriteOffPartly(fields) => fields.reason as u8,
        Act::Lock(fields) => fields.reason as u8,
        Act::Quarantine(fields) => fields.reason as u8,
        _ => return None,
    })
}

/// The kinds that have a reason, a ward or an amount.
const DETAILED_KINDS: [EventKind; 9] = [
    number::WRITE_OFF_PARTLY,
    number::RETURN,
    number::RETURN_OUTSIDE,
    number::DESTROY,
    number::LOCK,
    number::QUARANTINE,
    number::WARD_ISSUE,
    number::DISPENSE_PARTLY,
    number::DISPENSE_RETURN,
];
