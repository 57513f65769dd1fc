//! Joins lines and products that share no name, by their [profiles](super::profile), in both directions.

use super::{
    medicines::{MedicineFinder, is_decided, product_key},
    profile::{MedicineProfile, Signs},
    store::{self, LineInForce},
    types::LetterLine,
};
use crate::domain::{medicines::service::own, restrictions::matching::Goods};
use medproof_basics::error::Result;
use medproof_core::{
    coverage::{Coverage, ItemLabel, LotKey, RecallScope},
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
    slice,
};

/// The products by the signs of the lines that may mean them.
pub(super) struct ProfileIndex(BTreeMap<Signs, Vec<Rc<Candidate>>>);

struct Candidate {
    product: ProductCode,
    profile: MedicineProfile,
    lots: OnceCell<Result<Vec<Lot>>>,
}

impl Candidate {
    fn lots(&self, index: &LedgerIndex<'_>) -> Result<&[Lot]> {
        self.lots.get_or_init(|| index.lot_numbers_of(&self.product)).as_deref().map_err(Clone::clone)
    }
}

impl ProfileIndex {
    pub(super) fn new(products: &[(ProductCode, ProductInfo)]) -> Self {
        let mut index = BTreeMap::<_, Vec<_>>::new();
        for (product, info) in products {
            let Some(profile) = MedicineProfile::of(slice::from_ref(info), "") else { continue };
            let candidate = Rc::new(Candidate { product: product.clone(), profile, lots: OnceCell::new() });
            for signs in candidate.profile.wanted_signs() {
                index.entry(signs).or_default().push(Rc::clone(&candidate));
            }
        }
        Self(index)
    }

    fn with(&self, signs: &Signs) -> impl Iterator<Item = &Rc<Candidate>> {
        self.0.get(signs).into_iter().flatten()
    }
}

impl MedicineFinder<'_> {
    /// Completes a line that has its rules. It keeps the products that it may mean now, because a record without a batch
    /// would not find it by a hint.
    pub(super) fn note_other_names(&self, mut line: LetterLine) -> Result<LetterLine> {
        line.keys.extend(self.under_other_names(&line)?.iter().map(product_key));
        Ok(line)
    }

    /// Lists the products that may be the line's medicine under another name.
    pub(crate) fn under_other_names(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        let Some(stated) = &line.profile else { return Ok(found) };
        let hints = line.hints();
        let scopes = line.scopes();
        for signs in stated.line_signs() {
            let is_hinted = |lot: Option<&LotKey>| signs.hints(lot).iter().any(|hint| hints.contains(hint));
            let is_met = |lot: &Lot| is_hinted(Some(&lot.into())) && may_cover(&scopes, lot);
            for candidate in self.profiles()?.with(&signs).filter(|it| stated.may_mean(&it.profile, signs.has_batch)) {
                if is_hinted(None) || candidate.lots(&self.index)?.iter().any(is_met) {
                    found.insert(candidate.product.clone());
                }
            }
        }
        Ok(found)
    }

    /// Lists the products with a batch in the line's scope that no detail tells from its medicine. They are only offered.
    pub(crate) fn resembling(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        let Some(stated) = &line.profile else { return Ok(found) };
        let scopes = line.scopes();
        for signs in stated.line_signs() {
            for candidate in self.profiles()?.with(&signs).filter(|it| stated.resembles(&it.profile)) {
                if candidate.lots(&self.index)?.iter().any(|lot| may_cover(&scopes, lot)) {
                    found.insert(candidate.product.clone());
                }
            }
        }
        Ok(found)
    }
}

/// A line with its hints, for comparing it with many goods.
pub(crate) struct HintedLine {
    line: LetterLine,
    hints: BTreeSet<String>,
}

impl HintedLine {
    pub(crate) fn new(line: &LetterLine) -> Self {
        Self { line: line.clone(), hints: line.hints() }
    }

    /// Returns true if the line may mean goods under another name. Their batch need not be on the ledger.
    pub(crate) fn may_mean(&self, index: &LedgerIndex<'_>, member: MemberId, goods: &Goods) -> Result<bool> {
        let find = |hint: String| Ok(Vec::from_iter(self.hints.contains(&hint).then_some(&self.line)));
        Ok(!hinted(index, member, goods, find, |line| line)?.is_empty())
    }
}

/// Lists the lines in force that may mean goods under another name.
pub(crate) fn lines(index: &LedgerIndex<'_>, member: MemberId, goods: &Goods) -> Result<Vec<LineInForce>> {
    hinted(index, member, goods, |hint| store::lines_with_hint(index.view(), member, hint), |entry| &entry.line)
}

fn hinted<T>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    goods: &Goods,
    find: impl Fn(String) -> Result<Vec<T>>,
    line_of: fn(&T) -> &LetterLine,
) -> Result<Vec<T>> {
    let known = goods.products.iter().map(|product| own::info(index, member, product)).collect::<Result<Vec<_>>>()?;
    let mut found = Vec::new();
    for info in known.iter().flatten().chain(&goods.info) {
        let Some(profile) = MedicineProfile::of(slice::from_ref(info), "") else { continue };
        for signs in profile.wanted_signs() {
            for hint in signs.hints(goods.label.lot.as_ref()) {
                for entry in find(hint)? {
                    let line = line_of(&entry);
                    if line.profile.as_ref().is_some_and(|stated| stated.may_mean(&profile, signs.has_batch))
                        && !is_decided(index, member, (line, ""), &goods.products, None)?
                    {
                        found.push(entry);
                    }
                }
            }
        }
    }
    Ok(found)
}

fn may_cover(scopes: &[RecallScope], lot: &Lot) -> bool {
    let label = ItemLabel::of_lot(lot.as_str());
    scopes.iter().any(|scope| scope.coverage(&label) != Coverage::NotCovered)
}
