//! The lookup of a product's recalled lots.

use super::{
    Inquiry,
    judge::{Findings, ResponseEvaluation},
    subject::InquiryTarget,
};
use crate::{
    header::UnixMillis,
    identity::Lot,
    plain::{Client, Verdict, parse_product_and_lot},
    verdict::ListedLots,
};
use alloc::{string::String, vec::Vec};

impl Inquiry {
    /// Creates an inquiry for a product, its recalled lots, and those of `lots` that are valid lot numbers.
    pub(crate) fn lots(product: &str, lots: &[&str]) -> Self {
        let lots: Vec<String> = lots.iter().copied().filter(|lot| Lot::new(lot).is_ok()).map(String::from).collect();
        Self::new(InquiryTarget::Lots { product: product.into(), lots: lots.join(" ") })
    }

    /// Returns a holder's verdicts for the product (`None`, first) and the proved lots.
    pub(crate) fn lot_verdicts(&self) -> &[(Option<String>, Verdict)] {
        self.best.as_ref().map_or(&[], |(_, best)| &best.lots)
    }

    /// Returns the lots that the product's leaf lists, for the scan at `index`.
    pub(crate) fn listed_lots(&self, index: usize) -> ListedLots {
        self.best
            .as_ref()
            .and_then(|(_, best)| best.verdicts.get(index))
            .map(|it| it.listed.clone())
            .unwrap_or_default()
    }
}

pub(super) fn judge_lots(client: &mut Client, product: &str, proof: &[u8], now_ms: u64) -> ResponseEvaluation {
    let mut verify = || {
        let (product, _) = parse_product_and_lot(product, None).map_err(|error| error.code())?;
        let mut findings = Findings::default();
        for (lot, verdict) in
            &client.0.verify_lots(&product, proof, UnixMillis(now_ms)).map_err(|error| error.code())?
        {
            if lot.is_none() {
                findings.verdicts.push(verdict.clone());
            }
            findings.lots.push((lot.as_ref().map(|lot| lot.as_str().into()), verdict.into()));
        }
        Ok(findings)
    };
    ResponseEvaluation::all_or_nothing(verify())
}
