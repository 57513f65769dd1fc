//! Summaries of changes, from which pages build sentences.

use crate::{
    api::names::product_text,
    bulk::types::{EntryKind, JournalEntry},
    explorer::types::{ChangeSummary, ChangedMedicine, NamedMember},
};
use medproof_basics::{error::Result, identifiers::parse_product};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::{body::Act, kind};

/// Summarizes an action. [`ChangeSummary::add_names`] fills in the names.
pub(crate) fn of_act(act: &Act) -> ChangeSummary {
    let mut change = ChangeSummary {
        kind: kind::find(act.kind()).map_or("other", |kind| kind.name).to_owned(),
        units: act.items().map_or(u64::from(matches!(act, Act::Dissolve(_))), |items| items.units.len() as u64),
        member: other_member(act).map(|member| NamedMember { number: member.0, ..NamedMember::default() }),
        ..ChangeSummary::default()
    };
    let line = |product: &ProductCode, packs| ChangedMedicine {
        product: product_text(product),
        packs,
        ..ChangedMedicine::default()
    };
    for item in act.items().into_iter().flat_map(|items| &items.packs) {
        change.add(line(&item.pack.product, 1));
    }
    if let Act::DispensePartly(fields) = act {
        for portion in &fields.portions {
            change.add(ChangedMedicine { amount: portion.amount.get().into(), ..line(&portion.pack.product, 1) });
        }
    }
    if let Act::Suspicion(fields) = act {
        fields.packs.0.iter().for_each(|pack| change.add(line(&pack.product, 1)));
    }
    if let Some((product, lot)) = product_and_lot(act) {
        let packs = match act {
            Act::PackRegister(fields) | Act::PackRecord(fields) => i64::try_from(fields.serials.len()).unwrap_or(0),
            _ => 0,
        };
        change.add(ChangedMedicine { lot: lot.map(|lot| lot.as_str().to_owned()), ..line(product, packs) });
    }
    change
}

/// Summarizes an entry of the stock journal. A move has two entries, and only its arrival counts.
pub(crate) fn of_journal_entry(entry: &JournalEntry) -> Option<ChangeSummary> {
    if entry.kind == EntryKind::Move && entry.change < 0 {
        return None;
    }
    let packs = if entry.kind == EntryKind::Adjustment { entry.change } else { entry.change.saturating_abs() };
    let (product, lot) = (entry.product.clone(), Some(entry.lot.clone()));
    Some(ChangeSummary {
        kind: format!("stock-{}", serde_json::to_value(entry.kind).ok()?.as_str()?),
        medicines: vec![ChangedMedicine { product, lot, packs, ..ChangedMedicine::default() }],
        ..ChangeSummary::default()
    })
}

/// Returns a member with its current names.
pub(super) fn named_member(index: &LedgerIndex<'_>, member: MemberId) -> Result<NamedMember> {
    let (name_zh, name_en) = index.member(member)?.map(|info| (info.name_zh, info.name_en)).unwrap_or_default();
    Ok(NamedMember { number: member.0, name_zh, name_en })
}

impl ChangeSummary {
    /// Adds another change of the same kind.
    pub(crate) fn merge(&mut self, other: Self) {
        self.units += other.units;
        self.has_more |= other.has_more;
        other.medicines.into_iter().for_each(|line| self.add(line));
    }

    /// Fills in the current names of the medicines and of the member.
    pub(crate) fn add_names(&mut self, index: &LedgerIndex<'_>) -> Result {
        for line in &mut self.medicines {
            let Some(code) = parse_product(&line.product) else { continue };
            if let Some(info) = index.product_info(&code)? {
                (line.name_zh, line.name_en, line.strength) = (info.name_zh, info.name_en, info.strength);
            }
        }
        if let Some(member) = &mut self.member {
            *member = named_member(index, MemberId(member.number))?;
        }
        Ok(())
    }

    fn add(&mut self, line: ChangedMedicine) {
        let is_same = |known: &&mut ChangedMedicine| known.product == line.product && known.lot == line.lot;
        if let Some(known) = self.medicines.iter_mut().find(is_same) {
            known.packs = known.packs.saturating_add(line.packs);
            known.amount += line.amount;
        } else if self.medicines.len() < MAX_MEDICINES {
            self.medicines.push(line);
        } else {
            self.has_more = true;
        }
    }
}

fn product_and_lot(act: &Act) -> Option<(&ProductCode, Option<&Lot>)> {
    Some(match act {
        Act::ProductRegister(fields) => (&fields.product, None),
        Act::ProductChange(fields) => (&fields.product, None),
        Act::ProductWithdraw(fields) | Act::ProductRecall(fields) => (&fields.product, None),
        Act::ProductLift(fields) => (&fields.product, None),
        Act::ProductAlias(fields) => (&fields.canonical, None),
        Act::ProductRecallReason(fields) => (&fields.measure.product, None),
        Act::ProductRecord(fields) | Act::ProductTakeOver(fields) => (&fields.product, None),
        Act::LeafletFile(fields) => (&fields.product, None),
        Act::LeafletPublish(fields) => (&fields.product, None),
        Act::LeafletWithdraw(fields) => (&fields.product, None),
        Act::LotRelease(fields) | Act::LotRecord(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotQuarantine(fields)
        | Act::LotReleaseQuarantine(fields)
        | Act::LotLock(fields)
        | Act::LotUnlock(fields)
        | Act::LotLift(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotWithdraw(fields) | Act::LotRecall(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotRecallReason(fields) => (&fields.measure.product, Some(&fields.measure.lot)),
        Act::LotCorrect(fields) => (&fields.product, Some(&fields.lot)),
        Act::PackRegister(fields) | Act::PackRecord(fields) => (&fields.product, Some(&fields.lot)),
        _ => return None,
    })
}

const fn other_member(act: &Act) -> Option<MemberId> {
    Some(match act {
        Act::MemberAdmit(fields) => fields.member,
        Act::MemberChange(fields) => fields.member,
        Act::MemberRoles(fields) => fields.member,
        Act::MemberSuspend(fields) | Act::MemberResume(fields) | Act::MemberExclude(fields) => fields.member,
        Act::Order(step)
        | Act::Confirmation(step)
        | Act::Sale(step)
        | Act::DespatchAdvice(step)
        | Act::Delivery(step)
        | Act::Discrepancy(step) => step.counterparty,
        Act::Ship(fields) => fields.consignee,
        Act::Return(fields) => fields.consignee,
        _ => return None,
    })
}

const MAX_MEDICINES: usize = 20;
