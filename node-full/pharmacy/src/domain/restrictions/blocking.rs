//! Applies [`Usability`] to events on packs and cases, for the restrictions that the ledger's rules cannot see.

use super::{
    arrivals, boxes, handed_over,
    notices::covering,
    spoiled,
    usability::{Purpose, RecalledSerials, Restriction, Usability},
};
use medproof_basics::error::{NodeError, Result};
use medproof_core::{
    event::EventKind,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, OUTSIDE, number};
use std::collections::{HashMap, HashSet, hash_map::Entry};

/// The checks for one kind of event. It caches each batch's restrictions, because an event can name 10,000 packs.
pub(crate) struct EventCheck<'a> {
    index: LedgerIndex<'a>,
    usability: Usability<'a>,
    member: MemberId,
    kind: EventKind,
    batches: HashMap<(ProductCode, Lot), Vec<Restriction>>,
    serials: HashMap<ProductCode, RecalledSerials>,
    doubtful: Option<HashSet<PackId>>,
}

/// Fails if `member` has a recall notice in force for the lot or its product. `product` may be any code of the product,
/// and neither has to be on the ledger.
pub fn require_no_notice(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> std::result::Result<(), Problem> {
    let notice = covering(&LedgerIndex::new(&node.view()), member, (product, Some(lot)))?;
    notice.map_or(Ok(()), |id| Err(Restriction::Notice(id).problem()))
}

/// Fails if the action uses stock that must not be used.
pub fn check_act(node: &Node, index: &LedgerIndex<'_>, member: MemberId, act: &Act) -> Result {
    let mut check = EventCheck::new(node, *index, member, act.kind());
    let mut found = match act {
        Act::PackRecord(packs) => check.of_batch(&packs.product, &packs.lot, true)?,
        _ => None,
    };
    for item in items::affected_by(act) {
        found = found.map_or_else(|| check.restriction(&item), |found| Ok(Some(found)))?;
    }
    found.map_or(Ok(()), |restriction| Err(NodeError::new(restriction.code())))
}

impl<'a> EventCheck<'a> {
    pub(crate) fn new(node: &'a Node, index: LedgerIndex<'a>, member: MemberId, kind: EventKind) -> Self {
        Self {
            index,
            usability: Usability::new(node, index, member),
            member,
            kind,
            batches: HashMap::new(),
            serials: HashMap::new(),
            doubtful: None,
        }
    }

    /// Returns the reason why the event must not name the item. Returning, receiving a return and destroying always stay
    /// possible.
    pub(crate) fn restriction(&mut self, item: &CanonicalItem) -> Result<Option<Restriction>> {
        let Some(found) = self.of_item(item)? else { return Ok(None) };
        let is_return = self.kind == number::RECEIVE && self.may_be_return(item)?;
        Ok((!is_return).then_some(found))
    }

    /// Returns true for a return from a member, and for a pack from outside the network, which may be one.
    fn may_be_return(&self, item: &CanonicalItem) -> Result<bool> {
        let path = item.path(&self.index.paths());
        if let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)?
            && self.index.pack_whereabouts(&path, &leaf)?.member == OUTSIDE
        {
            return Ok(true);
        }
        history::is_returned(&self.index, &path, LeafIndex(u64::MAX))
    }

    fn of_item(&mut self, item: &CanonicalItem) -> Result<Option<Restriction>> {
        if self.purpose().is_none() && !matches!(self.kind, number::RECEIVE | number::RELEASE) {
            return Ok(None);
        }
        let unit = match item {
            CanonicalItem::Unit(unit) => *unit,
            CanonicalItem::Pack(pack) => {
                if self.purpose() == Some(Purpose::HandOut)
                    && spoiled::needs_quarantine(&self.index, self.member, pack)?
                {
                    return Ok(Some(Restriction::Hold));
                }
                if let Some(found) = self.of_box(pack)? {
                    return Ok(Some(found));
                }
                let Some(leaf) = self.index.lot_of(pack)? else { return Ok(None) };
                return self.of_batch(&pack.product, &leaf.lot, true);
            }
        };
        let mut found = Vec::new();
        let mut has_blocked_boxes = !self.doubtful()?.is_empty();
        for (product, lot, _) in self.index.contents(unit)? {
            has_blocked_boxes |= !self.serials_of(&product)?.is_empty();
            found.push(self.of_batch(&product, &lot, false)?);
        }
        if has_blocked_boxes {
            for pack in self.index.packs_in(unit)? {
                found.extend(self.of_box(&pack)?.map(Some));
            }
        }
        // A unit cannot be opened in transit, so refusing a mixed one would also block its other goods. Its recalled packs
        // stay in quarantine.
        let is_mixed_arrival = self.kind == number::RECEIVE && found.contains(&None);
        Ok(found.into_iter().flatten().next().filter(|_| !is_mixed_arrival))
    }

    fn of_box(&mut self, pack: &PackId) -> Result<Option<Restriction>> {
        if self.purpose() == Some(Purpose::HandOut)
            && (self.doubtful()?.contains(pack)
                || boxes::is_suspect(&self.index, self.member, pack)?
                || handed_over::has_absent_units(&self.index, self.member, pack)?)
        {
            return Ok(Some(Restriction::Hold));
        }
        Ok(self.serials_of(&pack.product)?.find(&pack.serial).cloned())
    }

    /// Returns the packs that have arrived, and whose quarantine is not on the ledger yet.
    fn doubtful(&mut self) -> Result<&HashSet<PackId>> {
        let known = self.doubtful.take();
        Ok(self.doubtful.insert(known.map_or_else(|| arrivals::awaiting_quarantine(&self.index, self.member), Ok)?))
    }

    fn serials_of(&mut self, product: &ProductCode) -> Result<&RecalledSerials> {
        Ok(match self.serials.entry(product.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(self.usability.recalled_serials(product)?),
        })
    }

    /// Returns the first restriction that forbids the event. The rules check a loose pack's own lot and product, and
    /// their refusal is more exact, but they do not look into a case.
    fn of_batch(&mut self, product: &ProductCode, lot: &Lot, is_loose: bool) -> Result<Option<Restriction>> {
        let key = (product.clone(), lot.clone());
        if !self.batches.contains_key(&key) {
            self.batches.insert(key.clone(), self.usability.restrictions(product, lot)?);
        }
        let forbids = |restriction: &&Restriction| match self.purpose() {
            Some(Purpose::Receive) if !restriction.prevents_receipt() => false,
            Some(_) => !(is_loose && restriction.is_direct()),
            // A member's recalled shipment can be received, so that it can be returned.
            None => matches!(restriction, Restriction::Notice(_)),
        };
        Ok(self.batches.get(&key).and_then(|restrictions| restrictions.iter().find(forbids)).cloned())
    }

    const fn purpose(&self) -> Option<Purpose> {
        match self.kind {
            number::PACK_RECORD => Some(Purpose::Receive),
            number::WARD_ISSUE
            | number::DISPENSE
            | number::DISPENSE_PARTLY
            | number::SHIP
            | number::SHIP_OUTSIDE
            | number::EXPORT => Some(Purpose::HandOut),
            _ => None,
        }
    }
}
