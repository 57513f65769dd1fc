//! Finds the products that fill a prescription, and converts dispensed quantities into its unit.
//!
//! Nothing is guessed: a unit counts only if it is the mapping's, the pack, or the product's own base unit.

use super::codes;
use crate::domain::medicines::{
    service::{links, own},
    types::quantity::{BaseUnit, PackContents},
};
use medproof_basics::{error::Result, identifiers::parse_typed_product};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_records::{Fill, MedicationOrder};

/// The products that fill one line.
pub(super) struct Coverage<'a> {
    index: &'a LedgerIndex<'a>,
    member: MemberId,
    order: &'a MedicationOrder,
    /// Each product, with the quantity in one pack if its mapping has the line's unit.
    pub(super) products: Vec<(ProductCode, Option<f64>)>,
}

impl<'a> Coverage<'a> {
    /// Resolves a line's codes. Without substitution, a line that names a product is filled only by that one.
    pub(super) fn new(index: &'a LedgerIndex<'a>, member: MemberId, order: &'a MedicationOrder) -> Result<Self> {
        let named = order.codings.iter().filter_map(|coding| parse_typed_product(&coding.product()?));
        let named: Vec<_> = named.map(|product| (product, None)).collect();
        let mut products = Vec::new();
        for coding in &order.codings {
            let Some(mapping) = codes::find(index.view(), member, &coding.system, &coding.code)? else { continue };
            let has_unit = mapping.unit.is_some_and(|unit| has_unit(order, &unit));
            let read = |mapped: &super::types::MappedProduct| {
                Some((parse_typed_product(&mapped.product)?, mapped.per_pack.filter(|_| has_unit)))
            };
            products.extend(mapping.products.iter().filter_map(read));
        }
        if !order.allows_substitution && !named.is_empty() {
            products.retain(|(product, _)| named.iter().any(|(own, _)| own == product));
        }
        products.extend(named);
        Ok(Self { index, member, order, products })
    }

    /// Returns true if the line has the medicine whose codes these are.
    pub(super) fn covers(&self, codes: &[ProductCode]) -> bool {
        self.products.iter().any(|(product, _)| codes.contains(product))
    }

    /// Returns true if the prescriber forbids substitutes, and the mapping does not tell which medicine is meant.
    pub(super) fn is_ambiguous(&self) -> Result<bool> {
        let Some((first, _)) = self.products.first().filter(|_| !self.order.allows_substitution) else {
            return Ok(false);
        };
        let codes = all_codes(self.index, self.member, first)?;
        Ok(self.products.iter().any(|(product, _)| !codes.contains(product)))
    }

    /// Returns the prescribed quantity less `fills`, or `None` if there is none or a fill cannot be converted.
    pub(super) fn remaining<'f>(&self, fills: impl IntoIterator<Item = &'f Fill>) -> Result<Option<f64>> {
        let Some(mut remaining) = self.order.quantity else { return Ok(None) };
        for fill in fills {
            let Some(quantity) = self.convert(fill)? else { return Ok(None) };
            remaining -= quantity;
        }
        // Thirds of a pack must add up to a whole one.
        Ok(Some((remaining * PRECISION).round() / PRECISION + 0.0))
    }

    fn convert(&self, fill: &Fill) -> Result<Option<f64>> {
        if let Some(product) = fill.product.as_deref().and_then(parse_typed_product)
            && let Some(quantity) = self.convert_product(fill, &product)?
        {
            return Ok(Some(quantity));
        }
        // Another system may report in the prescription's own unit. Packs and pieces differ between products.
        let is_vague = [BaseUnit::Pack, BaseUnit::Unit].iter().any(|unit| unit.is_named(&fill.unit));
        Ok((!is_vague && has_unit(self.order, &fill.unit)).then_some(fill.value))
    }

    fn convert_product(&self, fill: &Fill, product: &ProductCode) -> Result<Option<f64>> {
        let contents = self.contents(product)?;
        let size = fill.pack_size.map(f64::from).or_else(|| size_of(contents));
        let (packs, units) = if BaseUnit::Pack.is_named(&fill.unit) {
            (Some(fill.value), size.map(|size| fill.value * size))
        } else if contents.unit.is_named(&fill.unit) || (fill.pack_size.is_some() && fill.unit == "unit") {
            (size.map(|size| fill.value / size), Some(fill.value))
        } else {
            return Ok(None);
        };
        let Some((covered, per_pack)) = self.entry_of(product)? else {
            return Ok(units.filter(|_| self.has_base_unit(contents)));
        };
        let covered_size = size_of(if covered == product { contents } else { self.contents(covered)? });
        let packs = units.zip(covered_size).map(|(units, size)| units / size).or(packs);
        Ok(match per_pack {
            Some(per_pack) => packs.map(|packs| packs * per_pack),
            None if self.is_in(BaseUnit::Pack) => packs.filter(|_| self.has_one_pack_size().unwrap_or(false)),
            None => units.filter(|_| self.has_base_unit(contents)),
        })
    }

    fn entry_of(&self, product: &ProductCode) -> Result<Option<&(ProductCode, Option<f64>)>> {
        if let Some(entry) = self.products.iter().find(|(own, _)| own == product) {
            return Ok(Some(entry));
        }
        let codes = all_codes(self.index, self.member, product)?;
        Ok(self.products.iter().find(|(own, _)| codes.contains(own)))
    }

    fn has_one_pack_size(&self) -> Result<bool> {
        if self.products.len() == 1 {
            return Ok(true);
        }
        let sizes = self.products.iter().map(|(product, _)| Ok(self.contents(product)?.per_pack));
        let sizes = sizes.collect::<Result<Vec<_>>>()?;
        Ok(sizes.iter().all(|size| size.is_some() && Some(size) == sizes.first()))
    }

    /// Returns true if the line counts base units. "Units" from another system may be a dose, such as of insulin.
    fn has_base_unit(&self, contents: PackContents) -> bool {
        let is_clear = contents.unit != BaseUnit::Unit || self.order.has_own_unit;
        contents.unit != BaseUnit::Pack && is_clear && self.is_in(contents.unit)
    }

    fn is_in(&self, unit: BaseUnit) -> bool {
        self.order.units.iter().any(|word| unit.is_named(word))
    }

    fn contents(&self, product: &ProductCode) -> Result<PackContents> {
        own::contents(self.index, self.member, &links::canonical(self.index, product)?)
    }
}

/// Lists every code of a medicine: the member's linked ones, and their aliases on the ledger.
pub(super) fn all_codes(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Vec<ProductCode>> {
    let mut codes = links::products(index, member, product)?;
    for code in codes.clone() {
        codes.extend(index.aliases(&code)?);
    }
    Ok(codes)
}

fn has_unit(order: &MedicationOrder, unit: &str) -> bool {
    order.units.iter().any(|own| own.to_lowercase() == unit.to_lowercase())
}

fn size_of(contents: PackContents) -> Option<f64> {
    contents.per_pack.map(|size| size.get().into())
}

const PRECISION: f64 = 1e6;
