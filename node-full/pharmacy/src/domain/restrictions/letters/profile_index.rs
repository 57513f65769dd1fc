//! Finds the products that a line may mean although they share no name, by their [profiles](super::profile).

use super::{
    profile::{MedicineProfile, SharedBatch, Signs},
    rule::may_cover,
    store,
    types::LetterLine,
};
use medproof_basics::{error::Result, identifiers::product_text};
use medproof_core::{
    coverage::{LotKey, RecallScope},
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
    slice,
};

/// The products, also by the signs of the lines that may mean them.
#[derive(Default)]
pub(super) struct ProfileIndex {
    all: Vec<Rc<Candidate>>,
    by_signs: BTreeMap<Signs, Vec<Rc<Candidate>>>,
}

struct Candidate {
    product: ProductCode,
    profile: MedicineProfile,
    lots: OnceCell<Result<BTreeSet<LotKey>>>,
}

impl ProfileIndex {
    pub(super) fn new(products: &[(ProductCode, ProductInfo)]) -> Self {
        let mut index = Self::default();
        for (product, info) in products {
            let Some(profile) = MedicineProfile::of(slice::from_ref(info), "") else { continue };
            let candidate = Rc::new(Candidate { product: product.clone(), profile, lots: OnceCell::new() });
            for signs in candidate.profile.wanted_signs() {
                index.by_signs.entry(signs).or_default().push(Rc::clone(&candidate));
            }
            index.all.push(candidate);
        }
        index
    }

    /// Lists the products with two signs of the line's medicine.
    pub(super) fn likely(&self, index: &LedgerIndex<'_>, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        let Some(stated) = &line.profile else { return Ok(found) };
        let hints = line.hints();
        let scopes = line.scopes();
        for signs in stated.line_signs() {
            let max_len = if signs.has_batch { usize::MAX } else { 0 };
            let candidates = self.by_signs.get(&signs).into_iter().flatten();
            for candidate in candidates.filter(|it| stated.may_mean(&it.profile, max_len)) {
                let fits =
                    |(hint, len): &(String, usize)| hints.contains(hint) && stated.may_mean(&candidate.profile, *len);
                let is_hinted = |lot: Option<&LotKey>| signs.hints(lot).iter().any(fits);
                let is_met = |lot: &LotKey| is_hinted(Some(lot)) && may_cover(&scopes, lot.as_str());
                if is_hinted(None) || candidate.lots(index)?.iter().any(is_met) {
                    found.insert(candidate.product.clone());
                }
            }
        }
        Ok(found)
    }

    /// Lists the products with one sign and a batch in the line's scope. Without a name, the batch number is the only sign.
    pub(super) fn resembling(
        &self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        line: &LetterLine,
    ) -> Result<Vec<(ProductCode, SharedBatch)>> {
        let mut found = Vec::new();
        let Some(stated) = &line.profile else {
            let scopes = known_numbers(index, member, line)?;
            for candidate in self.all.iter().filter(|it| !scopes.is_empty() && line.lacks_scheme_of(&it.product)) {
                if candidate.lots(index)?.iter().any(|lot| may_cover(&scopes, lot.as_str())) {
                    found.push((candidate.product.clone(), SharedBatch::Common));
                }
            }
            return Ok(found);
        };
        let scopes = line.scopes();
        let batches: BTreeSet<_> = line.batches().map(|lot| LotKey::from(&lot)).collect();
        let at_most = SharedBatch::of(&batches);
        for candidate in self.all.iter().filter(|it| stated.resembles(&it.profile, at_most)) {
            let lots = candidate.lots(index)?;
            let batch = SharedBatch::of(lots.intersection(&batches));
            if stated.resembles(&candidate.profile, batch) && lots.iter().any(|lot| may_cover(&scopes, lot.as_str())) {
                found.push((candidate.product.clone(), batch));
            }
        }
        Ok(found)
    }
}

/// Lists a line's batch numbers. One that covers more also has those of its codes on the ledger and in other letters.
pub(super) fn known_numbers(index: &LedgerIndex<'_>, member: MemberId, line: &LetterLine) -> Result<Vec<RecallScope>> {
    let mut scopes = line.numbered_scopes();
    let is_wider = scopes.len() < line.rules.len();
    for code in line.codes().filter(|_| is_wider) {
        scopes.extend(index.lot_numbers_of(&code)?.iter().map(|lot| RecallScope::Lot(lot.into())));
        let others = store::lines_with(index.view(), member, product_text(&code))?;
        scopes.extend(others.iter().flat_map(|other| other.line.numbered_scopes()));
    }
    Ok(scopes)
}

impl Candidate {
    fn lots(&self, index: &LedgerIndex<'_>) -> Result<&BTreeSet<LotKey>> {
        let read = || Ok(index.lot_numbers_of(&self.product)?.iter().map(LotKey::from).collect());
        self.lots.get_or_init(read).as_ref().map_err(Clone::clone)
    }
}
