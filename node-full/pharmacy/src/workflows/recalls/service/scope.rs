//! Finds the batches that a request about a recall means.

use crate::domain::{
    medicines::service::{links, own},
    restrictions::{letters::orders::Target, notices},
};
use medproof_basics::error::Result;
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_rules::Rule;

/// The lots that a request asks about, under each of a member's codes for the medicine.
pub(super) struct Scope {
    /// The canonical code, and the ledger's spelling of the lot.
    pub(super) target: Target,
    pub(super) batches: Vec<(ProductCode, Vec<Lot>)>,
    pub(super) issuers: Vec<MemberId>,
}

impl Scope {
    /// Looks up the lots. Refuses a product or lot that is not on the ledger, unless the member has a notice for it.
    pub(super) fn find(
        index: &LedgerIndex<'_>,
        member: MemberId,
        (product, lot): (&ProductCode, Option<&Lot>),
    ) -> std::result::Result<Self, Problem> {
        let product = index.product(product)?.map_or_else(|| product.clone(), |(canonical, _)| canonical);
        let issuers = issuers(index, &product, lot)?;
        let mut batches = Vec::new();
        for code in links::products(index, member, &product)? {
            let lots = notices::matching_lots(index, &code, lot)?;
            batches.extend((!lots.is_empty()).then_some((code, lots)));
        }
        let is_absent = batches.is_empty() && (issuers.is_empty() || lot.is_some());
        if is_absent && notices::covering(index, member, (&product, lot))?.is_none() {
            return Err(Problem::new(if issuers.is_empty() { Rule::ProductAbsent } else { Rule::LotAbsent }));
        }
        let known = || batches.iter().flat_map(|(_, lots)| lots);
        let lot = lot.map(|asked| known().find(|it| *it == asked).or_else(|| known().next()).unwrap_or(asked).clone());
        Ok(Self { target: (product, lot), batches, issuers })
    }

    /// Iterates over the lots, each with its code.
    pub(super) fn lots(&self) -> impl Iterator<Item = (&ProductCode, &Lot)> {
        self.batches.iter().flat_map(|(product, lots)| lots.iter().map(move |lot| (product, lot)))
    }
}

/// Lists the issuers of a product and of its lot.
pub(super) fn issuers(index: &LedgerIndex<'_>, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<MemberId>> {
    let mut issuers = Vec::from_iter(index.product(product)?.map(|(_, leaf)| leaf.issuer));
    if let Some(lot) = lot
        && own::batch_recorder(index, product, lot)?.is_none()
    {
        issuers.extend(index.lot(product, lot)?.map(|leaf| leaf.issuer));
    }
    Ok(issuers)
}
