//! Compares what people type at goods-in with what is already known.

use crate::{
    domain::medicines::service::{links, units_per_pack},
    workflows::goods_in::types::MedicineDetails,
};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, problem::Problem, warning::Warning};
use std::collections::BTreeMap;

/// The batch numbers on the ledger and in the delivery, by product and by their spelling in upper case.
#[derive(Default)]
pub(super) struct LotSpellings(BTreeMap<ProductCode, BTreeMap<LotKey, Vec<Lot>>>);

impl LotSpellings {
    /// Adds `lot`, and returns the product's other batch numbers that differ from it only in case.
    pub(super) fn add(
        &mut self,
        index: &LedgerIndex<'_>,
        product: &ProductCode,
        lot: &Lot,
    ) -> Result<Vec<Lot>, Problem> {
        let on_ledger = if self.0.contains_key(product) { Vec::new() } else { index.lots(product)? };
        let of_product = self.0.entry(product.clone()).or_default();
        for leaf in on_ledger {
            of_product.entry(LotKey::from(&leaf.lot)).or_default().push(leaf.lot);
        }
        let spellings = of_product.entry(lot.into()).or_default();
        if !spellings.contains(lot) {
            spellings.push(lot.clone());
        }
        Ok(spellings.iter().filter(|other| *other != lot).cloned().collect())
    }
}

/// Refuses a strength or pack size that contradicts the medicine's, because the pack may be another product. Warns of
/// other differences, because goods-in never changes a known medicine.
pub(super) fn compare_details(given: &MedicineDetails, known: &ProductInfo) -> Result<Option<Warning>, Problem> {
    let mut typed = given.clone().over(Some(known.clone()));
    if links::is_same_strength(&typed, known) {
        typed.strength.clone_from(&known.strength);
    }
    let units = units_per_pack(known);
    if units.get() > 1 && units_per_pack(&typed) == units {
        typed.pack_size.clone_from(&known.pack_size);
    }
    let differs = |typed: &str, known: &str| !typed.is_empty() && links::fold(typed) != links::fold(known);
    let decisive = [("strength", &typed.strength, &known.strength), ("pack_size", &typed.pack_size, &known.pack_size)];
    for (name, typed, known) in decisive {
        if !known.is_empty() && differs(typed, known) {
            let problem = invalid::value(name, typed, "invalid.differs-from-medicine").with("expected", known);
            return Err(problem.advise("advice.differs-from-medicine"));
        }
    }
    let has_other_text = texts(&typed).into_iter().zip(texts(known)).any(|(typed, known)| differs(typed, known));
    Ok((has_other_text || typed.limits != known.limits).then_some(Warning::DetailsNotSaved))
}

fn texts(info: &ProductInfo) -> [&str; 8] {
    let ProductInfo { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, .. } = info;
    [name_zh, name_en, holder, form, strength, pack_size, approval_number, atc].map(String::as_str)
}
