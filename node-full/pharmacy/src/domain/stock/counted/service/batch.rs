//! Looks up a batch on the ledger and decides whether it may be used.

use super::journal::{BALANCES, RECEIVED};
use crate::domain::restrictions::blocking::require_no_notice;
use medproof_basics::{clock::format_day, code::Code, db::Readable, error::NodeError};
use medproof_core::{
    identity::{Day, Lot, MemberId, ProductCode},
    leaf::{Leaf, State, StateCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::{RefusedObjectKind, Rule, body::SiteId};

/// A batch that is on the ledger.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    /// The product's canonical code.
    pub(crate) product: ProductCode,
    pub(crate) lot: Lot,
    pub(crate) expiry: Day,
    lot_state: StateCode,
    product_state: StateCode,
}

impl Batch {
    /// Finds a batch by any code of its product.
    pub(crate) fn find(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Self, Problem> {
        let (product, leaf) = index.product(product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        let Some(Leaf::Lot(found)) = index.leaf(&index.paths().lot(&product, lot))? else {
            return Err(Problem::new(Rule::LotAbsent));
        };
        Ok(Self { product, lot: lot.clone(), expiry: found.expiry, lot_state: found.state, product_state: leaf.state })
    }

    /// Checks that `member` may receive the batch, issue it to a ward or dispense it. `printed_expiry` is the date on
    /// the pack, if known.
    pub(crate) fn require_usable(
        &self,
        node: &Node,
        member: MemberId,
        printed_expiry: Option<Day>,
    ) -> Result<(), Problem> {
        require_active(self.lot_state, RefusedObjectKind::Lot)?;
        require_active(self.product_state, RefusedObjectKind::Product)?;
        require_no_notice(node, member, &self.product, &self.lot)?;
        if let Some(printed) = printed_expiry.filter(|printed| *printed != self.expiry) {
            let problem = Problem::new(Rule::ExpiryMismatch).with("expiry_pack", format_day(printed));
            return Err(problem.with("expiry_ledger", format_day(self.expiry)));
        }
        if node.clock().now().0 < self.expiry.end_ms() { Ok(()) } else { Err(Problem::new(Rule::Expired)) }
    }

    /// Returns the batch's state, or the product's state if that is not active.
    pub(crate) fn state(&self) -> StateCode {
        if self.product_state.known() == Some(State::Active) { self.lot_state } else { self.product_state }
    }

    /// Returns true if any pack of the batch has a serial on the ledger.
    pub(crate) fn has_serials(&self, index: &LedgerIndex<'_>) -> Result<bool, Problem> {
        Ok(index.stock(Some(&self.product), Some(&self.lot))?.iter().any(|stock| stock.packs > 0))
    }

    /// Returns true if `member` has ever received packs of the batch without serials.
    pub(crate) fn was_received(&self, rows: &impl Readable, member: MemberId) -> Result<bool, Problem> {
        Ok(RECEIVED.contains(rows, &self.key(member))?)
    }

    /// Returns the number of packs without serials at a location.
    pub(super) fn balance(&self, rows: &impl Readable, member: MemberId, site: SiteId) -> Result<u64, NodeError> {
        Ok(BALANCES.get(rows, &(member, self.product.clone(), self.lot.clone(), site))?.unwrap_or(0))
    }

    /// Returns the start of the keys of this batch's rows.
    pub(super) fn key(&self, member: MemberId) -> (MemberId, ProductCode, Lot) {
        (member, self.product.clone(), self.lot.clone())
    }
}

fn require_active(state: StateCode, level: RefusedObjectKind) -> Result<(), Problem> {
    match state.known() {
        Some(State::Active) => Ok(()),
        Some(state) => Err(Problem::new(Rule::State(state, level))),
        None => Err(Problem::new(Code::NodeOutdated)),
    }
}
