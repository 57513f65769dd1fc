//! Stores what a delivery says about the member's own medicines and batches, and disputes what others recorded.

use crate::domain::medicines::service::{links, own};
use crate::domain::restrictions::{boxes, letters::unidentified};
use medproof_basics::{db::Transaction, identifiers::product_text};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{Act, ProductDispute, number};
use std::{collections::BTreeMap, num::NonZeroU16};

/// The member's own facts in a delivery.
#[derive(Debug, Default)]
pub(super) struct OwnFacts {
    pub(super) details: BTreeMap<ProductCode, ProductInfo>,
    /// The confirmed expiry dates that differ from the ledger's.
    pub(super) dates: BTreeMap<(ProductCode, Lot), Day>,
    /// The expiry dates of all outside batches.
    pub(super) seen_dates: BTreeMap<(ProductCode, Lot), Day>,
    pub(super) pack_sizes: BTreeMap<(ProductCode, Lot), NonZeroU16>,
    pub(super) printed_lots: BTreeMap<(ProductCode, Lot), String>,
    /// The batches of the boxes that were scanned for counted quantities.
    pub(super) boxes: BTreeMap<PackId, Lot>,
    /// The products that cannot be told from the medicine of a letter, each with its ID.
    pub(super) unidentified: Vec<(ProductCode, String)>,
    /// Pairs of codes, and whether they are one medicine.
    pub(super) links: Vec<(ProductCode, ProductCode, bool)>,
    /// The dates and details that contradict another hospital's.
    pub(super) disputes: BTreeMap<(ProductCode, Lot), (Option<Day>, Option<ProductInfo>)>,
}

impl OwnFacts {
    /// Lists the codes that the delivery links to `product`.
    pub(super) fn linked_to<'a>(&'a self, product: &'a ProductCode) -> impl Iterator<Item = &'a ProductCode> {
        let pairs = self.links.iter().filter(|link| link.2).flat_map(|(one, other, _)| [(one, other), (other, one)]);
        pairs.filter(move |(code, _)| *code == product).map(|(_, other)| other)
    }

    /// Stores the facts. The goods must be on the ledger.
    pub(super) fn save(
        &self,
        tx: &Transaction<'_>,
        index: &LedgerIndex<'_>,
        (member, now): (MemberId, UnixMillis),
    ) -> Result<(), Problem> {
        let key = |(product, lot): &(ProductCode, Lot)| (member, product.clone(), lot.clone());
        self.details.iter().try_for_each(|(product, info)| own::set_info(tx, member, product, Some(info)))?;
        self.dates.iter().try_for_each(|(batch, day)| own::set_expiry(tx, index, &key(batch), *day))?;
        self.seen_dates.iter().try_for_each(|(batch, day)| own::pin_expiry(tx, index, &key(batch), *day))?;
        self.printed_lots.iter().try_for_each(|(batch, text)| own::set_printed_lot(tx, &key(batch), text))?;
        self.boxes.iter().try_for_each(|(pack, lot)| boxes::remember(tx, member, pack, lot))?;
        self.unidentified.iter().try_for_each(|(product, letter)| unidentified::save(tx, member, product, letter))?;
        for (batch, size) in &self.pack_sizes {
            let fixed = own::fix_pack_size(tx, &key(batch), *size)?;
            if fixed != *size {
                let problem = invalid::value("units_per_pack", &size.to_string(), "invalid.differs-from-medicine");
                return Err(problem.with("expected", fixed));
            }
        }
        for (product, other, is_same) in &self.links {
            let decide = if *is_same { links::join } else { links::separate };
            decide(tx, index, (member, now), product, other)?;
        }
        Ok(())
    }

    /// Tells the hospitals that recorded the goods, and the regulator, about the contradictions. Older rules cannot.
    pub(super) async fn dispute(&self, submitter: Submitter<'_>, call: MemberRequest<'_>) -> Result<(), Problem> {
        if self.disputes.is_empty() || !submitter.node.supports(number::PRODUCT_DISPUTE)? {
            return Ok(());
        }
        for ((product, lot), (expiry, info)) in self.disputes.clone() {
            let name = format!("dispute {} {}", product_text(&product), lot.as_str());
            let act = Act::ProductDispute(ProductDispute { product, lot, expiry, info });
            match call.step(name.as_bytes()).submit(submitter, act).await {
                Err(problem) if problem.is_server_error() => return Err(problem),
                Err(problem) => tracing::warn!(code = problem.code(), "the ledger refused a dispute"),
                Ok(_) => {}
            }
        }
        Ok(())
    }
}
