//! Summaries of changes, from which pages build sentences.

use crate::{api::names::product_text, history::product_and_lot};
use medproof_basics::{error::Result, identifiers::parse_product};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::{body::Act, kind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A change to the ledger or the stock journal. It has no serials and nothing about patients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct ChangeSummary {
    /// The event kind's name, or `stock-` and the kind of a journal entry.
    pub kind: String,
    /// Up to 20 medicines and lots.
    pub medicines: Vec<ChangedMedicine>,
    /// Whether the change concerns more medicines or lots than are listed.
    pub has_more: bool,
    /// Number of cases and pallets.
    pub units: u64,
    /// The consignee, the trading partner, or the member that was changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<NamedMember>,
}

/// A medicine in a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct ChangedMedicine {
    /// The product, as `scheme:code`.
    pub product: String,
    /// Its name in Chinese.
    pub name_zh: String,
    /// Its name in English.
    pub name_en: String,
    /// Its strength.
    pub strength: String,
    /// The lot, if the change names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// Number of packs; 0 for a change to the product or lot itself, and negative for a stocktake's shortage.
    pub packs: i64,
    /// The quantity, such as tablets, that was dispensed from opened packs; otherwise 0.
    pub amount: u64,
}

/// A member with its names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "LedgerMember")]
pub struct NamedMember {
    /// The member's number.
    pub number: u32,
    /// Its name in Chinese.
    pub name_zh: String,
    /// Its name in English.
    pub name_en: String,
}

/// Summarizes an action. [`ChangeSummary::add_names`] fills in the names.
pub fn of_act(act: &Act) -> ChangeSummary {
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
    let amount = if let Act::WriteOffPartly(fields) = act { fields.amount.get().into() } else { 0 };
    for item in act.items().into_iter().flat_map(|items| &items.packs) {
        change.add(ChangedMedicine { amount, ..line(&item.pack.product, 1) });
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

/// Returns a member with its current names.
pub fn named_member(index: &LedgerIndex<'_>, member: MemberId) -> Result<NamedMember> {
    let (name_zh, name_en) = index.member(member)?.map(|info| (info.name_zh, info.name_en)).unwrap_or_default();
    Ok(NamedMember { number: member.0, name_zh, name_en })
}

impl ChangeSummary {
    /// Adds another change of the same kind.
    pub fn merge(&mut self, other: Self) {
        self.units += other.units;
        self.has_more |= other.has_more;
        other.medicines.into_iter().for_each(|line| self.add(line));
    }

    /// Fills in the current names of the medicines and of the member.
    pub fn add_names(&mut self, index: &LedgerIndex<'_>) -> Result {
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
