//! The progress of a recall: where the packs are, and how many patients have been reached.

use super::{
    collection,
    journeys::{Journey, Journeys},
    recipients::RecipientSearch,
    selection::Selection,
};
use crate::{
    domain::{
        medicines::service::{links, own},
        restrictions::{letters::medicines::MedicineFinder, notices},
        stock::counted::{service::totals::totals, types::EntryKind},
    },
    workflows::{
        dispensing::service::lost,
        recalls::types::progress::{HolderProgress, PatientProgress, RecallCounts, RecallProgress},
    },
};
use medproof_basics::{caller::Caller, error::Result};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::State,
};
use medproof_ledger::{
    index::{LedgerIndex, PackStanding, StockStatus},
    node::Node,
};
use medproof_platform::{
    api::{
        names::{parameter, product_text},
        problem::Problem,
    },
    permission::CARE_PROVIDERS,
    submit::role,
};
use medproof_records::PatientRecordStore;
use medproof_rules::Rule;
use std::collections::BTreeMap;

/// The lots that a request asks about, under each of the caller's codes for the medicine.
struct Scope {
    product: ProductCode,
    batches: Vec<(ProductCode, Vec<Lot>)>,
    issuers: Vec<MemberId>,
}

/// Returns the progress for a lot or product. A regulator and the issuer see all holders, others only themselves.
pub fn progress(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> std::result::Result<RecallProgress, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let scope = Scope::find(&index, caller.member, (product, lot))?;
    let sees_all = role::is_regulator(node, caller)? || scope.issuers.contains(&caller.member);
    let mut packs = BTreeMap::new();
    for (product, lots) in &scope.batches {
        count_packs(&index, product, lots, &mut packs)?;
    }
    let mut patients =
        count_patients(node, records, &index, (product, lot), |member| sees_all || member == caller.member)?;
    let without_serials = count_without_serials(node, caller.member, &scope)?;
    for (member, _) in patients.iter().filter(|(_, patients)| patients.affected > 0 || patients.is_incomplete()) {
        packs.entry(*member).or_default();
    }
    if !sees_all || without_serials != RecallCounts::default() {
        packs.entry(caller.member).or_default();
    }
    let visible = packs.into_iter().filter(|(member, _)| sees_all || *member == caller.member);
    let mut holders = Vec::new();
    for (member, packs) in visible {
        let is_served = node.author().members().contains(&member);
        holders.push(HolderProgress {
            member: member.0,
            packs,
            without_serials: (member == caller.member).then_some(without_serials),
            patients: patients.remove(&member),
            collection: is_served
                .then(|| collection::of_member(node, member, &scope.batches, packs, member == caller.member))
                .transpose()?,
            lost_dispensings: if member == caller.member {
                lost::list(&index, member, product, lot.map(Lot::as_str))?
            } else {
                Vec::new()
            },
        });
    }
    let known = scope.batches.iter().flat_map(|(_, lots)| lots);
    let lot = lot
        .map(|asked| if known.clone().any(|lot| lot == asked) { asked } else { known.clone().next().unwrap_or(asked) });
    Ok(RecallProgress {
        product: product_text(&scope.product),
        lot: lot.map(|lot| lot.as_str().to_owned()),
        sees_all,
        holders,
    })
}

impl Scope {
    /// Looks up the lots. Refuses a product or lot that is not on the ledger, unless the member has a notice for it.
    fn find(
        index: &LedgerIndex<'_>,
        member: MemberId,
        (product, lot): (&ProductCode, Option<&Lot>),
    ) -> std::result::Result<Self, Problem> {
        let known = index.product(product)?;
        let mut issuers: Vec<_> = known.iter().map(|(_, leaf)| leaf.issuer).collect();
        let product = known.map_or_else(|| product.clone(), |(canonical, _)| canonical);
        let mut batches = Vec::new();
        for code in links::products(index, member, &product)? {
            let lots = notices::matching_lots(index, &code, lot)?;
            batches.extend((!lots.is_empty()).then_some((code, lots)));
        }
        let is_absent = batches.is_empty() && (issuers.is_empty() || lot.is_some());
        if is_absent && notices::covering(index, member, (&product, lot))?.is_none() {
            return Err(Problem::new(if issuers.is_empty() { Rule::ProductAbsent } else { Rule::LotAbsent }));
        }
        if let Some(lot) = lot
            && own::batch_recorder(index, &product, lot)?.is_none()
        {
            issuers.extend(index.lot(&product, lot)?.map(|leaf| leaf.issuer));
        }
        Ok(Self { product, batches, issuers })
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
        for member in journey.returned_by.iter().filter(|member| **member != standing.holder) {
            counts.entry(*member).or_default().returned += 1;
        }
        *counts.entry(standing.holder).or_default().column(standing, &journey) += 1;
        Ok(())
    })?;
    Ok(())
}

impl RecallCounts {
    /// Returns the figure under which its holder counts a pack.
    fn column(&mut self, standing: PackStanding, journey: &Journey) -> &mut u64 {
        match (standing.status, standing.state.known()) {
            (StockStatus::Held | StockStatus::InTransit, Some(State::Quarantined | State::Locked)) => {
                &mut self.quarantined
            }
            (StockStatus::Held, _) => &mut self.on_hand,
            (StockStatus::InTransit, _) => &mut self.in_transit,
            (StockStatus::Dispensed, _) => &mut self.dispensed,
            (StockStatus::Out, Some(State::Destroyed)) if !journey.is_lost => &mut self.destroyed,
            (StockStatus::Out, _) if journey.is_returned_outside => &mut self.returned,
            (StockStatus::Out, _) => &mut self.other,
        }
    }
}

/// Counts the patients of the hospitals and pharmacies whose records this node keeps.
fn count_patients(
    node: &Node,
    records: &PatientRecordStore,
    index: &LedgerIndex<'_>,
    (product, lot): (&ProductCode, Option<&Lot>),
    is_visible: impl Fn(MemberId) -> bool,
) -> std::result::Result<BTreeMap<MemberId, PatientProgress>, Problem> {
    let mut members = node.author().members();
    members.retain(|member| {
        let roles = node.roles(*member).unwrap_or_default();
        is_visible(*member) && roles.iter().any(|role| CARE_PROVIDERS.contains(role))
    });
    // Each member has its own links, and a record may name a batch that the ledger lacks.
    let progress = |member| {
        let finder = &MedicineFinder::new(*index, member);
        let totals = RecipientSearch {
            node,
            records,
            finder,
            selections: &[Selection::of_batch(finder, std::slice::from_ref(product), lot)?],
        }
        .totals()?;
        let lost = lost::list(index, member, product, lot.map(Lot::as_str))?.len() as u64;
        let [unknown, without_patient, unidentified] =
            [lost, totals.without_patient.saturating_sub(lost), totals.unidentified]
                .map(|count| (count > 0).then_some(count));
        Ok((
            member,
            PatientProgress {
                affected: totals.patients,
                reached: totals.reached,
                unknown,
                without_patient,
                unidentified,
            },
        ))
    };
    members.into_iter().map(progress).collect()
}

fn count_without_serials(node: &Node, member: MemberId, scope: &Scope) -> Result<RecallCounts> {
    let sums = totals(&node.view(), member, &scope.batches)?;
    let removed = |kinds: &[EntryKind]| u64::try_from(-kinds.iter().filter_map(|kind| sums.get(kind)).sum::<i64>());
    Ok(RecallCounts {
        on_hand: u64::try_from(sums.values().sum::<i64>()).unwrap_or(0),
        returned: removed(&[EntryKind::SupplierReturn]).unwrap_or(0),
        destroyed: removed(&[EntryKind::WriteOff]).unwrap_or(0),
        dispensed: removed(&[EntryKind::Dispense, EntryKind::Undo, EntryKind::PatientReturn]).unwrap_or(0),
        other: removed(&[EntryKind::Adjustment]).unwrap_or(0),
        ..RecallCounts::default()
    })
}

/// Maximum number of packs in one report.
const MAX_PACKS: u64 = 1_000_000;
