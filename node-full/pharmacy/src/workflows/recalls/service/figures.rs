//! Counts a holder's packs and patients of a lot or product.

use super::{
    collection,
    journeys::{Journey, Journeys},
    recipients::RecipientSearch,
    scope::Scope,
    selection::Selection,
    surplus::{self, OutsideReturns},
    without_serials,
};
use crate::{
    domain::{
        restrictions::{
            letters::{medicines::MedicineFinder, orders::Target},
            mixed::{self, MixSource},
        },
        stock::counted::service::journal,
        trade::service::orders::transit::{self, Transit},
    },
    workflows::{
        dispensing::service::lost,
        recalls::types::progress::{Collection, CountedReturns, HolderProgress, PatientProgress, RecallCounts},
    },
};
use medproof_basics::{error::Result, keyring::to_hex};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::State,
};
use medproof_ledger::{
    index::{LedgerIndex, PackStanding, StockStatus},
    node::Node,
};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    permission::CARE_PROVIDERS,
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::OUTSIDE;
use std::collections::{BTreeMap, BTreeSet};

impl Scope {
    /// Counts each member's packs on the ledger.
    pub(super) fn packs(
        &self,
        index: &LedgerIndex<'_>,
    ) -> std::result::Result<BTreeMap<MemberId, RecallCounts>, Problem> {
        let mut packs = BTreeMap::new();
        self.batches.iter().try_for_each(|(product, lots)| count_packs(index, product, lots, &mut packs))?;
        Ok(packs)
    }

    /// Adds what this node knows of a member to its `packs`. Its counted stock is left out unless `with_counted`.
    pub(super) fn holder(
        &self,
        (node, records): (&Node, &PatientRecordStore),
        (member, mut packs): (MemberId, RecallCounts),
        with_counted: bool,
    ) -> std::result::Result<HolderProgress, Problem> {
        let orders = if with_counted { transit::of_batches(node, member, &self.batches)? } else { Vec::new() };
        let sales = || orders.iter().filter(|it| it.seller == member);
        let in_transit = sales().map(|it| it.outbound + it.returning).sum();
        let counted =
            with_counted.then(|| without_serials::count(node, (member, self), &mut packs, in_transit)).transpose()?;
        if packs.returned > 0 {
            packs.split_returns(surplus::recorded(node, member, self)?);
        }
        let has_patients = node.roles(member).unwrap_or_default().iter().any(|role| CARE_PROVIDERS.contains(role));
        let mut holder = HolderProgress {
            member: member.0,
            packs,
            without_serials: counted.as_ref().map(|it| it.counts),
            patients: has_patients.then(|| count_patients(node, records, member, &self.target)).transpose()?,
            collection: Some(Collection::default()),
            disputed_lots: if with_counted { self.disputed_lots(node, member)? } else { Vec::new() },
            returns: Vec::from_iter(orders.iter().filter_map(|it| CountedReturns::of(it, member))),
            awaited_orders: Some(sales().filter(|it| it.is_outdated).count() as u64).filter(|count| *count > 0),
            ..HolderProgress::default()
        };
        if holder.is_affected() {
            holder.collection = Some(collection::of_member(node, member, self, packs, &counted.unwrap_or_default())?);
        }
        Ok(holder)
    }

    fn disputed_lots(&self, node: &Node, member: MemberId) -> Result<Vec<String>> {
        let (product, Some(lot)) = &self.target else { return Ok(Vec::new()) };
        let mut found = BTreeSet::new();
        for (code, other, source) in mixed::unsorted_with(&LedgerIndex::new(&node.view()), member, product, lot)? {
            let has_stock = !journal::balances(node, member, Some(&code), Some(&other))?.is_empty();
            found.extend((has_stock || matches!(source, MixSource::Order(_))).then(|| other.as_str().to_owned()));
        }
        Ok(found.into_iter().collect())
    }
}

fn count_packs(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lots: &[Lot],
    counts: &mut BTreeMap<MemberId, RecallCounts>,
) -> std::result::Result<(), Problem> {
    let stock = index.stock(Some(product), None)?;
    if stock.iter().filter(|row| lots.contains(&row.lot)).map(|row| row.packs).sum::<u64>() > MAX_PACKS {
        return Err(parameter("lot").because("invalid.recall-size").with("max", MAX_PACKS));
    }
    let mut journeys = Journeys::new(index);
    index.each_pack(product, lots, |path, leaf| {
        if leaf.is_taken_back() {
            return Ok(());
        }
        let (standing, journey) = (index.pack_standing(path, leaf)?, journeys.read(path)?);
        let outside_by = journey.left_network.map(|it| it.0).filter(|_| standing.holder == OUTSIDE);
        for member in journey.returned_by.iter().filter(|it| **it != standing.holder && Some(**it) != outside_by) {
            counts.entry(*member).or_default().returned += 1;
        }
        match (standing.holder, outside_by) {
            (OUTSIDE, Some(sender)) if standing.status == StockStatus::InTransit => {
                *counts.entry(sender).or_default().outside.get_or_insert(0) += 1;
            }
            (OUTSIDE, Some(sender)) => counts.entry(sender).or_default().other += 1,
            // Its sender has counted it as returned.
            (OUTSIDE, None) => {}
            (holder, _) => *counts.entry(holder).or_default().column(standing, &journey) += 1,
        }
        Ok(())
    })?;
    Ok(())
}

impl CountedReturns {
    /// Describes an order's returns, unless there are none, or `member` is the buyer and has seen them all taken back.
    fn of(transit: &Transit, member: MemberId) -> Option<Self> {
        let Transit { order, seller, returning, returned, .. } = *transit;
        let is_needed = if seller == member { returned > 0 } else { returning > 0 };
        is_needed.then(|| Self { order: to_hex(&order.0), seller: seller.0, in_transit: returning, total: returned })
    }
}

impl RecallCounts {
    /// Tells apart the returned packs that have left the network.
    pub(super) fn split_returns(&mut self, returns: OutsideReturns) {
        let surplus = returns.surplus.min(self.returned);
        if surplus > 0 {
            self.returned -= surplus;
            *self.outside.get_or_insert(0) += surplus;
        }
        self.returned_outside = Some(returns.collected.min(self.returned)).filter(|count| *count > 0);
    }

    /// Returns the figure under which its holder counts a pack.
    pub(super) fn column(&mut self, standing: PackStanding, journey: &Journey) -> &mut u64 {
        match (standing.status, standing.state.known()) {
            (StockStatus::Held | StockStatus::InTransit, Some(State::Quarantined | State::Locked)) => {
                &mut self.quarantined
            }
            (StockStatus::Held, _) => &mut self.on_hand,
            (StockStatus::InTransit, _) => &mut self.in_transit,
            (StockStatus::Dispensed, _) => &mut self.dispensed,
            (StockStatus::Out, Some(State::Destroyed)) if !journey.is_lost => &mut self.destroyed,
            (StockStatus::Out, _) if journey.returned_outside_by.is_some() => &mut self.returned,
            (StockStatus::Out, _) => &mut self.other,
        }
    }
}

/// Counts a member's patients. It has its own links, and a record may name a batch that the ledger lacks.
fn count_patients(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    (product, lot): &Target,
) -> std::result::Result<PatientProgress, Problem> {
    let view = node.view();
    let finder = &MedicineFinder::new(LedgerIndex::new(&view), member);
    let selections = &[Selection::of_batch(node, finder, std::slice::from_ref(product), lot.as_ref())?];
    let totals = RecipientSearch { node, records, finder, selections }.totals()?;
    let lost = lost::list(&finder.index, member, product, lot.as_ref().map(Lot::as_str))?.len() as u64;
    let [unknown, without_patient, unidentified] =
        [lost, totals.without_patient.saturating_sub(lost), totals.unidentified]
            .map(|count| (count > 0).then_some(count));
    Ok(PatientProgress { affected: totals.patients, reached: totals.reached, unknown, without_patient, unidentified })
}

/// Maximum number of packs in one report.
const MAX_PACKS: u64 = 1_000_000;
