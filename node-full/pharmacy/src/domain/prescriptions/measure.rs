//! Finds the products that fill a prescription, and converts dispensed quantities into its unit.
//!
//! Nothing is guessed: a unit counts only if it is the mapping's, the pack, or the product's own base unit.

use super::{
    codes, equivalence,
    likeness::{self, Medicine},
    types::{Cause, CodeMapping},
};
use crate::domain::medicines::{
    service::{is_whole_pack, links, own},
    types::quantity::{BaseUnit, PackContents},
};
use medproof_basics::{error::Result, identifiers::parse_typed_product};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_records::{Fill, MedicationOrder};

/// The products that fill one line.
#[derive(Clone)]
pub(super) struct Coverage<'a> {
    index: &'a LedgerIndex<'a>,
    member: MemberId,
    order: &'a MedicationOrder,
    /// Each product, with the quantity in one pack if its mapping has the line's unit.
    pub(super) products: Vec<(ProductCode, Option<f64>)>,
    /// The products that the line names by their own codes.
    named: Vec<ProductCode>,
    mappings: Vec<CodeMapping>,
    /// Every code of the products.
    codes: Vec<ProductCode>,
}

impl<'a> Coverage<'a> {
    /// Resolves a line's codes. Without substitution, a line that names a product is filled only by that one.
    pub(super) fn new(index: &'a LedgerIndex<'a>, member: MemberId, order: &'a MedicationOrder) -> Result<Self> {
        let named = order.codings.iter().filter_map(|coding| parse_typed_product(&coding.product()?));
        let named: Vec<_> = named.collect();
        let mut mappings = Vec::new();
        let mut products = Vec::new();
        for coding in &order.codings {
            let Some(mapping) = codes::find(index.view(), member, &coding.system, &coding.code)? else { continue };
            let has_unit = mapping.unit.as_ref().is_some_and(|unit| has_unit(order, unit));
            let read = |mapped: &super::types::MappedProduct| {
                Some((parse_typed_product(&mapped.product)?, mapped.per_pack.filter(|_| has_unit)))
            };
            products.extend(mapping.products.iter().filter_map(read));
            mappings.push(mapping);
        }
        if !order.allows_substitution && !order.do_not_perform && !named.is_empty() {
            products.retain(|(product, _)| named.contains(product));
        }
        products.extend(named.iter().map(|product| (product.clone(), None)));
        let codes = products.iter().map(|(product, _)| all_codes(index, member, product));
        let codes = codes.collect::<Result<Vec<_>>>()?.concat();
        Ok(Self { index, member, order, products, named, mappings, codes })
    }

    pub(super) fn covers(&self, product: &ProductCode) -> bool {
        self.codes.contains(product)
    }

    pub(super) fn medicines(&self) -> Result<Vec<Medicine>> {
        self.products.iter().map(|(product, _)| self.medicine(product)).collect()
    }

    /// Returns true if two lines are about one medicine. A name counts only where a line has no code.
    pub(super) fn has_medicine_of(&self, other: &Coverage<'_>) -> bool {
        let lacks_code = self.order.codings.is_empty() || other.order.codings.is_empty();
        self.order.has_code_of(other.order)
            || self.codes.iter().any(|code| other.covers(code))
            || (lacks_code && self.order.name == other.order.name)
    }

    /// Returns the reason why a covered medicine may not be the one that the prescriber means.
    pub(super) fn doubt(&self, given: &Medicine) -> Result<Option<Cause>> {
        let codes = all_codes(self.index, self.member, &given.code)?;
        let named = self.named.iter().filter(|product| codes.contains(product)).max_by_key(|it| **it == given.code);
        let mut differences =
            Vec::from_iter(named.map(|it| self.medicine(it)).transpose()?.and_then(|it| it.difference(given)));
        for mapping in self.mappings.iter().filter(|_| named.is_none()) {
            let mapped = equivalence::mapped(self.index, self.member, mapping)?;
            let own = mapped.iter().filter(|it| codes.contains(&it.code)).max_by_key(|it| it.code == given.code);
            let Some(own) = own else { continue };
            let name = self.order.name.as_ref().filter(|name| own.conflicts_with(name, mapping.unit.is_none()));
            differences.extend(name.map(|name| own.difference_to_code((&mapping.system, &mapping.code), name)));
            differences.extend(mapped.iter().chain([given]).filter_map(|other| other.difference(own)));
        }
        let is_one_of_several = self.products.iter().any(|(product, _)| !codes.contains(product));
        if is_one_of_several && !self.order.allows_substitution {
            return Ok(Some(("invalid.prescription-substitute", String::new())));
        }
        if is_one_of_several && self.order.is_substitution_unclear && named.is_none() {
            return Ok(Some(("invalid.prescription-unread", "substitution".into())));
        }
        let open = likeness::unconfirmed(self.index, self.member, differences)?;
        Ok(open.map(|difference| ("invalid.prescription-differs", difference.names.join(" / "))))
    }

    /// Returns the sum of `fills` in the line's unit, or `None` if one cannot be converted.
    pub(super) fn sum<'f>(&self, fills: impl IntoIterator<Item = &'f Fill>) -> Result<Option<f64>> {
        fills.into_iter().map(|fill| self.convert(fill)).sum()
    }

    fn convert(&self, fill: &Fill) -> Result<Option<f64>> {
        if let Some(product) = fill.product.as_deref().and_then(parse_typed_product) {
            // The order may have changed since. Tablets of another strength are not its tablets.
            if !self.covers(&product) && !self.products.is_empty() {
                let given = self.medicine(&product)?;
                if self.medicines()?.iter().all(|own| own.difference(&given).is_some()) {
                    return Ok(None);
                }
            }
            if let Some(quantity) = self.convert_product(fill, &product)? {
                return Ok(Some(quantity));
            }
        }
        // Another system may report in the prescription's own unit. Packs and pieces differ between products.
        let is_vague = [BaseUnit::Pack, BaseUnit::Unit].iter().any(|unit| unit.is_named(&fill.unit));
        Ok((!is_vague && has_unit(self.order, &fill.unit)).then_some(fill.value))
    }

    fn convert_product(&self, fill: &Fill, product: &ProductCode) -> Result<Option<f64>> {
        let contents = self.contents(product)?;
        let size = fill.pack_size.map(f64::from).or_else(|| size_of(contents));
        let (packs, units) = if self.is_pack(product, &fill.unit)? {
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
            None if self.is_in_packs_of(covered)? => packs.filter(|_| self.has_one_pack_size().unwrap_or(false)),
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

    fn is_in_packs_of(&self, product: &ProductCode) -> Result<bool> {
        let words = self.order.units.iter().map(|word| self.is_pack(product, word)).collect::<Result<Vec<_>>>()?;
        Ok(words.contains(&true))
    }

    /// Returns true for a word for any pack, or for this product's container unless that is its base unit.
    fn is_pack(&self, product: &ProductCode, word: &str) -> Result<bool> {
        Ok(BaseUnit::Pack.is_named(word)
            || (!self.contents(product)?.unit.is_named(word) && is_whole_pack(&self.medicine(product)?.info, word)))
    }

    pub(super) fn medicine(&self, product: &ProductCode) -> Result<Medicine> {
        Medicine::read(self.index, self.member, product)
    }

    fn is_in(&self, unit: BaseUnit) -> bool {
        self.order.units.iter().any(|word| unit.is_named(word))
    }

    fn contents(&self, product: &ProductCode) -> Result<PackContents> {
        own::contents(self.index, self.member, &links::canonical(self.index, product)?)
    }
}

/// Lists every code of a medicine: the member's linked ones, and their aliases on the ledger.
fn all_codes(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Vec<ProductCode>> {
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
