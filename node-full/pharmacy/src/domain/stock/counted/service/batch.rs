//! Looks up a batch on the ledger, and a member's counted stock of it.

use super::journal::{BALANCES, OPENED, RECEIVED};
use crate::domain::{
    medicines::{
        service::own,
        types::quantity::{BaseUnit, PackContents, RequestedQuantity},
    },
    restrictions::{
        stock_holds,
        usability::{Purpose, Usability},
    },
};
use medproof_basics::{clock::format_day, code::Code, db::Readable, error::NodeError, messages::Language};
use medproof_core::{
    identity::{Day, Lot, MemberId, ProductCode},
    leaf,
    leaf::{State, StateCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::{Rule, body::SiteId};

/// A batch that is on the ledger.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    /// The product's canonical code.
    pub(crate) product: ProductCode,
    pub(crate) lot: Lot,
    leaf: leaf::Lot,
    product_state: StateCode,
}

/// The counted stock of one batch at one location.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LineStock {
    pub(crate) contents: PackContents,
    /// The base units on hand.
    pub(crate) units: u64,
    /// The base units among them that a hold on a quantity covers.
    pub(crate) held: u64,
    /// The held units that are known to be off the shelf. A recall counts them as collected.
    pub(crate) set_aside: u64,
}

/// A number of packs and of further base units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Amount {
    pub(crate) packs: u64,
    pub(crate) loose: u64,
}

impl Batch {
    /// Finds a batch by any code of its product.
    pub(crate) fn find(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Self, Problem> {
        let (product, product_leaf) = index.product(product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        let leaf = index.lot(&product, lot)?.ok_or_else(|| Problem::new(Rule::LotAbsent))?;
        Ok(Self { product, lot: lot.clone(), leaf, product_state: product_leaf.state })
    }

    /// Tells staff what to do about a batch that is on the shelf, but not on the books.
    pub(crate) fn advise_correction(problem: Problem) -> Problem {
        if problem.known() == Some(Rule::LotAbsent.into()) { problem.advise("advice.unbooked-batch") } else { problem }
    }

    /// Checks that `member` may use the batch for `purpose`. `printed_expiry` is the date on the pack, if known.
    pub(crate) fn require_usable(
        &self,
        node: &Node,
        member: MemberId,
        purpose: Purpose,
        printed_expiry: Option<Day>,
    ) -> Result<(), Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let usability = Usability::new(node, index, member);
        usability.require(&self.product, &self.lot, purpose)?;
        let Some(printed) = printed_expiry.filter(|printed| *printed != self.leaf.expiry) else { return Ok(()) };
        let expected = own::printed_expiry(&index, member, &self.product, &self.leaf)?;
        if printed != expected {
            return Err(expiry_mismatch(printed, expected));
        }
        Ok(())
    }

    /// Returns the expiry date that applies to the member's stock.
    pub(crate) fn expiry(&self, index: &LedgerIndex<'_>, member: MemberId) -> Result<Day, NodeError> {
        own::expiry(index, member, &self.product, &self.leaf)
    }

    /// Returns the batch's state, or the product's state if that is not active.
    pub(crate) fn state(&self) -> StateCode {
        if self.product_state.known() == Some(State::Active) { self.leaf.state } else { self.product_state }
    }

    /// Returns true if any pack of the batch has a serial on the ledger.
    pub(crate) fn has_serials(&self, index: &LedgerIndex<'_>) -> Result<bool, Problem> {
        Ok(index.stock(Some(&self.product), Some(&self.lot))?.iter().any(|stock| stock.packs > 0))
    }

    /// Returns true if a member has made the batch and given it serials, so that nobody can receive it by count.
    pub(crate) fn needs_scans(&self, index: &LedgerIndex<'_>) -> Result<bool, Problem> {
        Ok(own::batch_recorder(index, &self.product, &self.lot)?.is_none() && self.has_serials(index)?)
    }

    /// Returns true if `member` has ever received packs of the batch without serials.
    pub(crate) fn was_received(&self, rows: &impl Readable, member: MemberId) -> Result<bool, NodeError> {
        RECEIVED.contains(rows, &self.key(member))
    }

    /// Returns the counted stock at a location.
    pub(crate) fn stock(
        &self,
        rows: &impl Readable,
        index: &LedgerIndex<'_>,
        member: MemberId,
        site: SiteId,
    ) -> Result<LineStock, NodeError> {
        let contents = own::batch_contents(rows, index, &self.key(member))?;
        let key = (member, self.product.clone(), self.lot.clone(), site);
        let packs = BALANCES.get(rows, &key)?.unwrap_or(0);
        let units = packs.saturating_mul(contents.size()).saturating_sub(OPENED.get(rows, &key)?.unwrap_or(0));
        let holds = stock_holds::at_site(rows, &self.key(member), site, contents.size())?;
        let held = stock_holds::total(&holds).min(units);
        let set_aside = stock_holds::set_aside(&holds, contents.size()).map(|(_, units)| units).sum::<u64>().min(held);
        Ok(LineStock { contents, units, held, set_aside })
    }

    /// Lists the locations that have counted stock of the batch.
    pub(crate) fn sites(&self, rows: &impl Readable, member: MemberId) -> Result<Vec<SiteId>, NodeError> {
        BALANCES.under(rows, &self.key(member)).keys().map(|key| Ok(key?.3)).collect()
    }

    /// Returns the start of the keys of this batch's rows.
    pub(crate) fn key(&self, member: MemberId) -> (MemberId, ProductCode, Lot) {
        (member, self.product.clone(), self.lot.clone())
    }
}

impl LineStock {
    /// Returns the base units that are not on hold.
    pub(crate) const fn free(self) -> u64 {
        self.units - self.held
    }

    /// Returns the number of packs, including an opened one.
    pub(crate) fn packs(self) -> u64 {
        self.units.div_ceil(self.contents.size())
    }

    /// Converts an amount to take away into base units. All packs means everything, even if one of them is opened.
    pub(crate) fn taken(self, amount: Amount) -> Result<i64, Problem> {
        let units = amount.units(self.contents)?;
        Ok(if amount.loose == 0 && amount.packs == self.packs() { units.min(signed(self.units)) } else { units })
    }
}

impl Amount {
    pub(crate) const fn packs(packs: u64) -> Self {
        Self { packs, loose: 0 }
    }

    pub(crate) const fn plus(self, other: Self) -> Self {
        Self { packs: self.packs.saturating_add(other.packs), loose: self.loose.saturating_add(other.loose) }
    }

    /// Converts a request's quantity. Refuses a unit that the medicine does not have.
    pub(crate) fn requested(quantity: RequestedQuantity, contents: PackContents) -> Result<Self, Problem> {
        let value = quantity.value.get().into();
        match quantity.unit {
            BaseUnit::Pack => Ok(Self::packs(value)),
            _ if contents.per_pack.is_none() => Err(Problem::new(Code::RequestPackSizeNeeded)),
            unit if unit == BaseUnit::Unit || unit == contents.unit => Ok(Self { packs: 0, loose: value }),
            _ => Err(invalid::parameter("unit")
                .because("invalid.unit")
                .with("expected", contents.unit.name(1, Language::English))),
        }
    }

    /// Returns the number of base units. Refuses zero, and loose units of a pack whose size is unknown.
    pub(crate) fn units(self, contents: PackContents) -> Result<i64, Problem> {
        if self.packs > MAX_PACKS || (self.packs, self.loose) == (0, 0) {
            return Err(invalid::value("quantity", &self.packs.to_string(), "invalid.quantity").with("max", MAX_PACKS));
        }
        if self.loose > 0 && contents.per_pack.is_none() {
            return Err(Problem::new(Code::RequestPackSizeNeeded));
        }
        Ok(signed((self.packs * contents.size()).saturating_add(self.loose)))
    }
}

/// Builds the refusal of a printed expiry date that is not the batch's.
pub(crate) fn expiry_mismatch(printed: Day, expected: Day) -> Problem {
    Problem::new(Rule::ExpiryMismatch)
        .with("expiry_pack", format_day(printed))
        .with("expiry_ledger", format_day(expected))
}

/// Converts a number of units, which is always far below the limit of either type.
pub(crate) fn signed(units: u64) -> i64 {
    i64::try_from(units).unwrap_or(i64::MAX)
}

const MAX_PACKS: u64 = 1_000_000_000;
