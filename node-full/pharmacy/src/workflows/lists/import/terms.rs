//! Imports a list's own codes, costs and selling prices. An import adds them, and never replaces a price.

use super::{
    plan::{ImportPlan, MAX_ERRORS, RowOutcome},
    receiving::amount,
};
use crate::domain::{
    medicines::{
        service::{own, pack_contents},
        types::quantity::PackContents,
    },
    money::Money,
    prescriptions::{
        codes::{self, OWN_SYSTEM},
        types::{CodeMapping, MappedProduct},
    },
    prices::{Price, costs::BATCH_COSTS, selling, types::NewPrice},
    settings,
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    identifiers::product_text,
};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_lists::{Code as ListCode, ListError, ListedPrice, ListedQuantity, ParsedList, own_product};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::call::MemberRequest,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};

/// A price in a part of a list.
#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedPrice")]
pub(super) struct PriceEntry {
    row: u32,
    /// The price in ten-thousandths.
    amount: u64,
    /// The unit that it is for. Without one, that is a pack.
    per: Option<String>,
    /// The quantity that has this price, in `unit`.
    quantity: u64,
    unit: Option<String>,
}

impl PriceEntry {
    pub(super) fn all(prices: Option<&Vec<ListedPrice>>) -> Vec<Self> {
        let entry = |ListedPrice { row, amount, per, quantity, unit }| Self { row, amount, per, quantity, unit };
        prices.into_iter().flatten().cloned().map(entry).collect()
    }

    pub(super) fn listed(index: usize, entries: Vec<Self>) -> Option<(usize, Vec<ListedPrice>)> {
        let price = |Self { row, amount, per, quantity, unit }| ListedPrice { row, amount, per, quantity, unit };
        (!entries.is_empty()).then(|| (index, entries.into_iter().map(price).collect()))
    }
}

/// Gives each medicine without a barcode the only product of its own code, or else a code that no other member has.
pub(super) fn identify(node: &Node, member: MemberId, list: &mut ParsedList) -> Result<(), Problem> {
    let mut barcodes = HashMap::<&String, Vec<String>>::new();
    let mut uncoded = Vec::new();
    for (index, product) in list.products.iter_mut().enumerate() {
        let text = product_text(&product.code);
        let own = || list.terms.own_codes.get(&index).into_iter().flatten();
        match own().find(|code| own_product(code).is_ok_and(|made| made == product.code)) {
            Some(code) => uncoded.push((product, code)),
            None => own().for_each(|code| barcodes.entry(code).or_default().push(text.clone())),
        }
    }
    for (product, code) in uncoded {
        let mapped: Vec<_> = mapping(node, member, code)?.products.into_iter().map(|it| it.product).collect();
        let known = barcodes.get(code).filter(|_| mapped.is_empty()).unwrap_or(&mapped);
        product.code = match known.as_slice() {
            [only] => names::product(only)?,
            _ => own_product(&format!("{}-{code}", member.0)).map_err(|_| invalid::parameter("own-code"))?,
        };
    }
    Ok(())
}

impl ImportPlan {
    /// Converts the prices to packs, and notes those that are not used.
    pub(super) fn plan_terms(&mut self, node: &Node, member: MemberId) -> Result<(), Problem> {
        let view = node.view();
        let currency = settings::read(&view, member)?.currency;
        let current = selling::list(node, member)?.prices.into_iter().map(|it| (it.product, it.price));
        let mut current: HashMap<_, _> = current.collect();
        let mut notes = Vec::new();
        let mut all_contents = BTreeMap::new();
        for (at, ((listed, code), outcome)) in
            self.list.products.iter().zip(&self.codes).zip(&self.products).enumerate()
        {
            let contents = match (outcome, &listed.info) {
                (RowOutcome::Refused, _) => continue,
                (RowOutcome::New, Some(info)) => pack_contents(info),
                _ => own::contents(&LedgerIndex::new(&view), member, code)?,
            };
            all_contents.insert(at, contents);
            for own in self.list.terms.own_codes.get(&at).into_iter().flatten() {
                let is_mapped = mapping(node, member, own)?.products.iter().any(|it| it.product == product_text(code));
                self.terms.codes.extend((!is_mapped).then(|| (at, own.clone())));
            }
            let mut prices = Vec::from_iter(self.list.terms.prices.get(&at).into_iter().flatten());
            // The price of one tablet is often rounded.
            prices.sort_by_key(|price| units(1, price.per.as_ref(), contents) != Some(contents.size().into()));
            for listed in prices {
                let Some(price) = per_pack(std::slice::from_ref(listed), contents, &currency, &mut notes) else {
                    continue;
                };
                let kept = current.entry(product_text(code)).or_insert_with(|| {
                    self.terms.prices.insert(at, price.clone());
                    price.price.clone()
                });
                let note = ListError::new(ListCode::NotePriceKept).with("found", &price.price).with("first", &*kept);
                notes.extend((*kept != price.price).then(|| note.in_row(listed.row)));
            }
        }
        for (at, costs) in &self.list.terms.costs {
            let contents = self.list.lots.get(*at).and_then(|lot| all_contents.get(&lot.product));
            self.terms.costs.extend(contents.and_then(|it| Some((*at, per_pack(costs, *it, &currency, &mut notes)?))));
        }
        self.list.notes.extend(notes.into_iter().take(MAX_ERRORS));
        Ok(())
    }

    /// Stores the costs for the receipt that `call` is about to make.
    pub(super) fn save_costs(&self, node: &Node, call: &MemberRequest<'_>) -> Result<(), Problem> {
        node.db().write(call.caller.member, |tx| {
            for (at, cost) in &self.terms.costs {
                let lot = self.list.lots.get(*at);
                let Some((code, lot)) = lot.and_then(|lot| self.codes.get(lot.product)).zip(lot) else { continue };
                BATCH_COSTS.insert(tx, &(call.caller.member, (call.id, code.clone(), lot.lot.clone())), cost)?;
            }
            Ok(())
        })
    }

    /// Sets the prices and maps the codes of the medicines that are on the ledger by now.
    pub(super) fn save_terms(
        &self,
        node: &Node,
        caller: &Caller,
        refused: &mut Vec<(u32, Problem)>,
    ) -> Result<(), Problem> {
        let prices = self.terms.prices.iter().map(|(at, price)| (*at, Some(&price.price), None));
        for (at, price, own) in prices.chain(self.terms.codes.iter().map(|(at, code)| (*at, None, Some(code)))) {
            let Some((listed, code)) = self.list.products.get(at).zip(self.codes.get(at)) else { continue };
            if !caller.staff.contains(&StaffRole::Pharmacist) {
                refused.push((listed.row, Problem::new(Code::AccessStaffRole).because("invalid.import-terms")));
                break;
            }
            let product = product_text(code);
            let saved = match own {
                _ if LedgerIndex::new(&node.view()).product(code)?.is_none() => continue,
                Some(own) => mapping(node, caller.member, own).and_then(|mut mapping| {
                    mapping.products.push(MappedProduct { product, per_pack: None });
                    codes::set(node, caller.member, &mapping).map(drop)
                }),
                None => selling::set(node, caller, &NewPrice { product, price: price.cloned() }),
            };
            match saved {
                Err(problem) if problem.is_server_error() => return Err(problem),
                saved => refused.extend(saved.err().map(|problem| (listed.row, problem))),
            }
        }
        Ok(())
    }
}

fn mapping(node: &Node, member: MemberId, code: &str) -> Result<CodeMapping, Problem> {
    let empty = || CodeMapping { system: OWN_SYSTEM.into(), code: code.into(), unit: None, products: Vec::new() };
    Ok(codes::find(&node.view(), member, OWN_SYSTEM, code)?.unwrap_or_else(empty))
}

/// Returns the price of one pack, weighted by the rows' quantities. Adds a note if a unit is not the medicine's.
fn per_pack(
    prices: &[ListedPrice],
    contents: PackContents,
    currency: &str,
    notes: &mut Vec<ListError>,
) -> Option<Price> {
    let has_stock = prices.iter().any(|it| it.quantity > 0);
    let (mut value, mut total) = (0_u128, 0);
    for price in prices.iter().filter(|it| it.quantity > 0 || !has_stock) {
        let weight = units(price.quantity.max(1), price.unit.as_ref(), contents);
        let Some((weight, per)) = weight.zip(units(1, price.per.as_ref(), contents)) else {
            let note = ListError::new(ListCode::NotePrice).with("found", price.per.as_deref().unwrap_or_default());
            notes.push(note.in_row(price.row));
            return None;
        };
        value = value.saturating_add(u128::from(price.amount) * u128::from(contents.size()) / per * weight);
        total += weight;
    }
    let average = value.saturating_add(total / 2).checked_div(total)?;
    let text = format!("{}.{:04}", average / 10_000, average % 10_000);
    Some(Price::new(Money::parse(text.trim_end_matches('0').trim_end_matches('.'))?, currency, None))
}

fn units(quantity: u64, unit: Option<&String>, contents: PackContents) -> Option<u128> {
    let listed = ListedQuantity {
        row: 0,
        lot: 0,
        quantity: quantity.min(medproof_lists::MAX_QUANTITY),
        unit: unit.cloned(),
        location: None,
    };
    amount(&listed, contents, true).ok()?.units(contents).ok()?.try_into().ok()
}
