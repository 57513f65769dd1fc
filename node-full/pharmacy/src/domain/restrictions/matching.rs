//! Applies the matcher of `medproof_core` to a member's goods. It adds what only the node knows: linked codes, the dates
//! of batches, the batches of boxes, and the decisions of pharmacists.

use super::{
    boxes,
    goods::{Extent, Goods},
    letters::{
        brands,
        keys::{compared_info, is_decided, keys_of},
        store::{self, LineInForce, ORDERED, order_key},
        types::{LetterKind, LetterLine, LineRule},
    },
    stock_holds,
};
use crate::domain::{
    medicines::service::{links, own, synonyms},
    pack_history::has_loose_returns,
};
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
    identifiers::product_text,
};
use medproof_core::{
    coverage::{Coverage, ItemLabel, LotKey, RecallScope},
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
};
use medproof_ledger::index::LedgerIndex;
use std::collections::BTreeSet;

/// The comparison of one member's goods with recalls.
#[derive(Clone, Copy)]
pub(crate) struct Matcher<'a> {
    index: LedgerIndex<'a>,
    member: MemberId,
}

/// A test of a letter's line.
pub(crate) type LineFilter<'a> = dyn Fn(&LetterLine) -> Result<bool> + 'a;

/// A rule in force that covers goods, or may cover them.
pub(crate) struct Hit {
    pub(crate) letter: String,
    pub(crate) rule: LineRule,
    pub(crate) coverage: Coverage,
    /// False if the line only looks like the medicine.
    pub(crate) is_named: bool,
}

impl Hit {
    pub(crate) fn is_certain(&self) -> bool {
        self.is_named && self.coverage == Coverage::Covered
    }
}

impl<'a> Matcher<'a> {
    pub(crate) const fn new(index: LedgerIndex<'a>, member: MemberId) -> Self {
        Self { index, member }
    }

    /// Describes a batch, or goods whose batch is not known.
    pub(crate) fn goods(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Goods> {
        let products = links::products(&self.index, self.member, product)?;
        let mut label = ItemLabel::default();
        label.lot = lot.map(LotKey::from);
        Ok(Goods { products, lot: lot.cloned(), label, ..Goods::default() })
    }

    /// Compares goods with the member's letters. Rules for all batches come last.
    pub(crate) fn hits(&self, goods: &Goods) -> Result<Vec<Hit>> {
        let mut hits = Vec::new();
        let may_cover = |line: &LetterLine| {
            line.rules
                .iter()
                .try_fold(false, |found, it| Ok(found || self.coverage(goods, &it.scope())? != Coverage::NotCovered))
        };
        for (entry, is_named) in self.lines_where(goods, &may_cover)? {
            for rule in &entry.line.rules {
                let scope = rule.scope();
                let coverage = self.coverage(goods, &scope)?;
                if coverage != Coverage::NotCovered && !self.is_left_to_ledger(&entry, goods, &scope)? {
                    hits.push(Hit { letter: entry.letter.clone(), rule: rule.clone(), coverage, is_named });
                }
            }
        }
        hits.sort_by_key(|hit| (!hit.is_certain(), hit.rule == LineRule::All));
        Ok(hits)
    }

    /// Lists the lines in force that are about the medicine (true), or may be (false).
    pub(crate) fn lines(&self, goods: &Goods) -> Result<Vec<(LineInForce, bool)>> {
        self.lines_where(goods, &|_| Ok(true))
    }

    /// Like [`Self::lines`], but may leave out those that are not wanted. That saves comparing their names, which costs
    /// more than anything else in a dispensing.
    pub(crate) fn lines_where(&self, goods: &Goods, is_wanted: &LineFilter<'_>) -> Result<Vec<(LineInForce, bool)>> {
        let Self { index, member } = self;
        let mut lines = Vec::new();
        if !store::has_any(index.view(), *member)? {
            return Ok(lines);
        }
        let new_info = goods.info.as_ref().map(|info| synonyms::expand(index.view(), *member, info)).transpose()?;
        let mut keys = BTreeSet::new();
        for product in &goods.products {
            // A line may name a code that became an alias later.
            for code in index.aliases(product)?.iter().chain([product]) {
                lines.extend(
                    store::lines_with(index.view(), *member, product_text(code))?.into_iter().map(|it| (it, true)),
                );
            }
            keys.extend(keys_of(product, compared_info(index, *member, product)?.as_ref()));
            keys.extend(new_info.iter().flat_map(|info| keys_of(product, Some(info))));
        }
        for key in synonyms::with_brands(index.view(), *member, keys)? {
            for entry in store::lines_with(index.view(), *member, key.clone())? {
                if is_wanted(&entry.line)?
                    && !is_decided(index, *member, (&entry.line, &key), &goods.products, new_info.as_ref())?
                {
                    lines.push((entry, false));
                }
            }
        }
        lines.extend(brands::lines(index, *member, goods)?.into_iter().map(|entry| (entry, false)));
        Ok(lines)
    }

    /// Matches goods against a scope of their medicine.
    pub(crate) fn coverage(&self, goods: &Goods, scope: &RecallScope) -> Result<Coverage> {
        let coverage = match scope {
            RecallScope::Expiry(_) => self.by_expiry(goods, scope)?,
            RecallScope::Serial(..) if goods.extent == Extent::Batch => Coverage::NotCovered,
            RecallScope::Serial(serial, lot) if goods.label.serial.is_none() => {
                self.may_be_box(goods, serial, lot.clone())?
            }
            _ => scope.coverage(&goods.label),
        };
        Ok(if coverage == Coverage::Possibly && self.is_ruled_out(goods, scope)? {
            Coverage::NotCovered
        } else {
            coverage
        })
    }

    /// Returns the first of the scopes that cover goods most certainly.
    pub(crate) fn best<'s>(
        &self,
        goods: &Goods,
        scopes: &'s [RecallScope],
    ) -> Result<Option<(Coverage, &'s RecallScope)>> {
        let mut best = None;
        for scope in scopes {
            match self.coverage(goods, scope)? {
                Coverage::Covered => return Ok(Some((Coverage::Covered, scope))),
                Coverage::Possibly => best = best.or(Some((Coverage::Possibly, scope))),
                Coverage::NotCovered => {}
            }
        }
        Ok(best)
    }

    /// Lists a product's batches on the ledger that one of the scopes certainly covers.
    pub(crate) fn covered_lots(&self, product: &ProductCode, scopes: &[RecallScope]) -> Result<Vec<Lot>> {
        // Most scopes are single batches, which need no search for similar numbers here.
        let (single, wide): (Vec<_>, Vec<_>) = scopes.iter().cloned().partition(|it| matches!(it, RecallScope::Lot(_)));
        let mut covered = Vec::new();
        for lot in self.index.lot_numbers_of(product)? {
            let is_covered = single.contains(&RecallScope::Lot((&lot).into()))
                || (!wide.is_empty()
                    && matches!(self.best(&self.goods(product, Some(&lot))?, &wide)?, Some((Coverage::Covered, _))));
            covered.extend(is_covered.then_some(lot));
        }
        Ok(covered)
    }

    /// Returns true if a member manufacturer has registered a batch under exactly this number.
    pub(super) fn is_registered(&self, product: &ProductCode, lot: &Lot) -> Result<bool> {
        Ok(self.index.lot(product, lot)?.is_some() && own::batch_recorder(&self.index, product, lot)?.is_none())
    }

    /// Matches every date that anybody has stated for the goods. If they disagree, a person must decide.
    fn by_expiry(&self, goods: &Goods, scope: &RecallScope) -> Result<Coverage> {
        let mut dates = Vec::from_iter(goods.label.expiry);
        for (product, lot) in goods.spellings() {
            let Some(leaf) = self.index.lot(product, &lot)? else { continue };
            dates.extend([leaf.expiry, own::printed_expiry(&self.index, self.member, product, &leaf)?]);
            dates.extend(own::corrected_dates(&self.index, product, &lot)?);
        }
        let answer = |day: Day| {
            let mut label = ItemLabel::default();
            label.expiry = Some(day);
            scope.coverage(&label)
        };
        let answers: BTreeSet<_> = dates.into_iter().filter(|day| *day != own::UNKNOWN_EXPIRY).map(answer).collect();
        Ok(match answers.first() {
            Some(only) if answers.len() == 1 => *only,
            // Nobody holds a batch without a date, and goods-in asks again once it has one.
            None if goods.extent == Extent::Batch => Coverage::NotCovered,
            _ => Coverage::Possibly,
        })
    }

    /// Matches units without a serial against one recalled box. They are not from it if it is accounted for.
    fn may_be_box(&self, goods: &Goods, serial: &Serial, mut lot: Option<LotKey>) -> Result<Coverage> {
        for product in &goods.products {
            let pack = PackId { product: product.clone(), serial: serial.clone() };
            let is_tracked =
                boxes::recorded_batch(&self.index, &pack)?.is_some() && !has_loose_returns(self.index.view(), &pack)?;
            let is_set_aside =
                goods.extent == Extent::Units && stock_holds::on_box(&self.index, self.member, &pack)?.is_some();
            if is_tracked || is_set_aside {
                return Ok(Coverage::NotCovered);
            }
            lot = boxes::batch(&self.index, self.member, &pack)?.as_ref().map(LotKey::from).or(lot);
        }
        Ok(RecallScope::Serial(serial.clone(), lot).coverage(&goods.label))
    }

    fn is_ruled_out(&self, goods: &Goods, scope: &RecallScope) -> Result<bool> {
        // A search of the shelf for a box says nothing about the boxes that have left it.
        if matches!(scope, RecallScope::Serial(..)) && goods.extent == Extent::Given {
            return Ok(false);
        }
        let rule = LineRule::from(scope).to_string();
        let recalled = Lot::new(&rule).ok().filter(|_| matches!(scope, RecallScope::Lot(_)));
        for (product, lot) in goods.spellings() {
            let is_separate = match &recalled {
                Some(recalled) => self.is_registered(product, recalled)? && self.is_registered(product, &lot)?,
                None => false,
            };
            if is_separate
                || DISTINCT_LOTS.contains(self.index.view(), &(self.member, product.clone(), lot, rule.clone()))?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns true if an order has reached the ledger for these goods, so that a regulator's lifting counts.
    fn is_left_to_ledger(&self, entry: &LineInForce, goods: &Goods, scope: &RecallScope) -> Result<bool> {
        let lot = if let RecallScope::Lot(named) = scope { Some(named) } else { goods.label.lot.as_ref() };
        let mut is_ordered = false;
        for product in goods.products.iter().filter(|_| entry.kind != LetterKind::Notice) {
            for lot in [lot, None] {
                is_ordered |=
                    ORDERED.contains(self.index.view(), &order_key(self.member, &entry.letter, product, lot))?;
            }
        }
        Ok(is_ordered)
    }
}

/// Stores a pharmacist's decision that a batch is outside a rule that possibly covers it.
pub(super) fn rule_out(tx: &Transaction<'_>, (member, product, lot): own::BatchKey, rule: String) -> Result {
    DISTINCT_LOTS.insert(tx, &(member, product, lot, rule), &())
}

/// The batches that a person has told apart from a rule. For one batch, the rule is its number in upper case.
const DISTINCT_LOTS: Table<(MemberId, ProductCode, Lot, String), ()> = Table::new("lot-distinct");
