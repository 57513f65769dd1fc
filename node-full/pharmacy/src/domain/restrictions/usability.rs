//! Decides whether a member may use a batch. Every route that receives, moves, hands out or reports stock asks here.
//!
//! A restriction applies under every code of the medicine. Goods that it possibly covers are unusable until a person has
//! decided: a similar batch number, another pack size, or a code that looks like the same medicine.

use super::{
    boxes,
    goods::Goods,
    letters::types::LineRule,
    lookalikes,
    matching::{self, Hit, Matcher},
    mixed,
    restricted::is_recalled,
    safety_list::orders,
    stock_holds,
    types::UnusableReason,
};
use crate::domain::medicines::service::{links, own};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    messages::{self, Language},
};
use medproof_core::{
    coverage::{Coverage, LotKey, RecallScope, gs1_lot, serial_key},
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
    leaf::{Leaf, MemberState, RecordedProduct, SafetyScope, State, StateCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::outbox};
use medproof_rules::{RefusedObjectKind, Rule};
use std::collections::HashMap;

/// The checks of one member's stock against one state of the ledger.
#[derive(Clone, Copy)]
pub struct Usability<'a> {
    node: &'a Node,
    index: LedgerIndex<'a>,
    member: MemberId,
}

/// The thing that somebody wants to do with stock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Taking it into stock. A hold does not prevent that, and covers the new goods too.
    Receive,
    /// Issuing it to a ward, dispensing, shipping or exporting it.
    HandOut,
}

/// A reason why a batch must not be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Restriction {
    /// The ledger restricts the batch or its product.
    Ledger {
        /// The state on the ledger.
        state: StateCode,
        /// Whether it is the state of a lot or of a product.
        level: RefusedObjectKind,
        /// False if it was found under a linked code or another spelling, which the rules do not see.
        is_direct: bool,
    },
    /// The member's recall letter with this ID covers it.
    Notice(String),
    /// A restriction of this similar batch, or this rule of a letter, possibly covers it.
    SimilarLot(String),
    /// The batch is restricted under a code, name or approval number that may be the same medicine.
    SimilarMedicine,
    /// The member has put the whole batch or medicine on hold, or a hold on the ledger is queued.
    Hold,
    /// It has expired.
    Expired {
        /// False if only the local day or the member's own date makes it so.
        is_direct: bool,
    },
}

/// The restrictions of single packs, by the keys of their serials.
#[derive(Default)]
pub(crate) struct RecalledSerials(HashMap<String, Restriction>);

impl RecalledSerials {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn find(&self, serial: &Serial) -> Option<&Restriction> {
        self.0.get(&serial_key(serial))
    }
}

impl<'a> Usability<'a> {
    /// Creates the checks for `member`.
    pub const fn new(node: &'a Node, index: LedgerIndex<'a>, member: MemberId) -> Self {
        Self { node, index, member }
    }

    /// Fails with the first reason that forbids `purpose`. Neither the product nor the lot has to be on the ledger.
    pub fn require(&self, product: &ProductCode, lot: &Lot, purpose: Purpose) -> std::result::Result<(), Problem> {
        if purpose == Purpose::Receive {
            self.require_admitted()?;
        }
        let applies = |restriction: &Restriction| purpose == Purpose::HandOut || restriction.prevents_receipt();
        self.restrictions(product, lot)?.into_iter().find(applies).map_or(Ok(()), |first| Err(first.problem()))?;
        let other = if purpose == Purpose::HandOut { self.restricted_mix(product, lot)? } else { None };
        other.map_or(Ok(()), |other| {
            Err(Restriction::Hold
                .problem()
                .because("invalid.mixed-batch")
                .with("value", other.as_str())
                .advise("advice.mixed-batch"))
        })
    }

    /// Returns a restricted batch that may be among this one's stock.
    pub(crate) fn restricted_mix(&self, product: &ProductCode, lot: &Lot) -> Result<Option<Lot>> {
        for other in mixed::others(&self.index, self.member, (product, lot), mixed::UNSORTED)? {
            if !self.restrictions(product, &other)?.is_empty() {
                return Ok(Some(other));
            }
        }
        Ok(None)
    }

    /// Lists every reason why the batch must not be used.
    pub fn restrictions(&self, product: &ProductCode, lot: &Lot) -> Result<Vec<Restriction>> {
        self.restrictions_of_record(product, Some(lot))
    }

    /// Like [`Self::restrictions`], for a patient's record. Without a batch, only those of the whole medicine apply.
    pub fn restrictions_of_record(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<Restriction>> {
        self.restrictions_of(&self.matcher().goods(product, lot)?)
    }

    /// Lists every reason why the goods must not be used. The certain ones come first.
    pub(crate) fn restrictions_of(&self, goods: &Goods) -> Result<Vec<Restriction>> {
        let mut found = self.under_known_codes(goods)?;
        let product = goods.products.first().filter(|_| goods.lot.is_some());
        for other in product.map(|it| lookalikes::undecided(&self.index, self.member, it)).transpose()?.iter().flatten()
        {
            let products = links::products(&self.index, self.member, other)?;
            let of_other = self.under_known_codes(&Goods { products, ..goods.clone() })?;
            if of_other.iter().any(|it| matches!(it, Restriction::Ledger { .. } | Restriction::Notice(_))) {
                found.push(Restriction::SimilarMedicine);
            }
        }
        let has_recall = found.iter().any(Restriction::is_recall);
        found.retain(|restriction| !(has_recall && restriction.is_question()));
        found.sort_by_key(Restriction::is_question);
        found.dedup();
        Ok(found)
    }

    /// Returns true if a recall or a hold, but not merely its expiry, restricts the batch or one of its boxes.
    pub(crate) fn is_restricted(&self, product: &ProductCode, lot: &Lot) -> Result<bool> {
        Ok(self.restrictions(product, lot)?.iter().any(|it| !matches!(it, Restriction::Expired { .. }))
            || self.require_no_recalled_box(product, lot).is_err())
    }

    /// Fails if this very box is a suspect, or recalled by its serial.
    pub(crate) fn require_box(&self, pack: &PackId) -> std::result::Result<(), Problem> {
        if boxes::is_suspect(&self.index, self.member, pack)? {
            return Err(Problem::new(Code::NodeStockSuspect));
        }
        self.recalled_serials(&pack.product)?.find(&pack.serial).map_or(Ok(()), |found| Err(found.problem()))
    }

    /// Reads the recalled serials of a medicine once, for checking many packs.
    pub(crate) fn recalled_serials(&self, product: &ProductCode) -> Result<RecalledSerials> {
        let mut serials = RecalledSerials::default();
        let goods = self.matcher().goods(product, None)?;
        for (entry, is_named) in self.matcher().lines_where(&goods, &|line| Ok(line.serials().next().is_some()))? {
            let restriction = if is_named { Restriction::Notice(entry.letter) } else { Restriction::SimilarMedicine };
            for serial in entry.line.serials() {
                serials.0.entry(serial_key(&serial)).or_insert_with(|| restriction.clone());
            }
        }
        for (order, state) in orders::of_product(&self.index, product)? {
            let SafetyScope::Serial(serial, _) = &order.key.scope else { continue };
            serials.0.entry(serial_key(serial)).or_insert_with(|| Restriction::listed(&order.key.scope, state));
        }
        for (pack, restriction) in self.mixed_boxes(product)? {
            serials.0.entry(serial_key(&pack.serial)).or_insert(restriction);
        }
        Ok(serials)
    }

    /// Lists the boxes from mixed stock that may be of a batch that must not be used.
    pub(crate) fn mixed_boxes(&self, product: &ProductCode) -> Result<Vec<(PackId, Restriction)>> {
        let mut found = Vec::new();
        for lot in mixed::hidden_lots(&self.index, self.member, product)? {
            let worst = match self.restrictions(product, &lot)?.into_iter().max_by_key(Restriction::is_recall) {
                Some(Restriction::Ledger { state, level, .. }) => {
                    Restriction::Ledger { state, level, is_direct: false }
                }
                Some(Restriction::Expired { .. }) => Restriction::Expired { is_direct: false },
                Some(other) => other,
                None => continue,
            };
            let packs = mixed::boxes(self.index.view(), &(self.member, product.clone(), lot))?;
            found.extend(packs.into_iter().map(|pack| (pack, worst.clone())));
        }
        Ok(found)
    }

    /// Fails if a recalled box may be among the counted ones, so that staff must scan each box.
    pub(crate) fn require_no_recalled_box(&self, product: &ProductCode, lot: &Lot) -> std::result::Result<(), Problem> {
        let hits = self.serial_hits(&self.matcher().goods(product, Some(lot))?.units(None))?;
        hits.first().map_or(Ok(()), |(_, letter)| {
            Err(Problem::new(Code::NodeStockScanNeeded).extra("notice", letter.as_deref()))
        })
    }

    pub(crate) const fn matcher(&self) -> Matcher<'a> {
        Matcher::new(self.index, self.member)
    }

    /// Lists the recalled serials that may be among the goods, each with the ID of the member's own letter.
    fn serial_hits(&self, goods: &Goods) -> Result<Vec<(LineRule, Option<String>)>> {
        let mut found: Vec<_> =
            self.matcher().hits(goods)?.into_iter().map(|hit| (hit.rule, Some(hit.letter))).collect();
        for product in &goods.products {
            for scope in
                orders::of_product(&self.index, product)?.iter().filter_map(|(it, _)| it.key.scope.to_recall_scope())
            {
                let is_met = self.matcher().coverage(goods, &scope)? != Coverage::NotCovered;
                found.extend(is_met.then(|| (LineRule::from(&scope), None)));
            }
        }
        found.retain(|(rule, _)| matches!(rule, LineRule::Serial { .. }));
        Ok(found)
    }

    fn under_known_codes(&self, goods: &Goods) -> Result<Vec<Restriction>> {
        let mut found = Vec::new();
        for (position, product) in goods.products.iter().enumerate() {
            for (number, state) in
                goods.lot.as_ref().map(|lot| self.restricted_lots(product, lot)).transpose()?.unwrap_or_default()
            {
                let is_direct = position == 0 && goods.lot.as_ref() == Some(&number);
                found.extend(match self.matcher().coverage(goods, &RecallScope::Lot((&number).into()))? {
                    Coverage::Covered => Some(Restriction::Ledger { state, level: RefusedObjectKind::Lot, is_direct }),
                    Coverage::Possibly => Some(Restriction::SimilarLot(number.as_str().into())),
                    Coverage::NotCovered => None,
                });
            }
            found.extend(self.product_state(product, position == 0)?);
        }
        let hits = self.matcher().hits(goods)?.into_iter();
        found.extend(
            hits.filter(|hit| goods.lot.is_some() || hit.coverage == Coverage::Covered).map(Restriction::of_hit),
        );
        if !found.iter().any(Restriction::is_recall) {
            for listed in self.in_safety_list(goods)? {
                found.extend((!found.contains(&listed)).then_some(listed));
            }
        }
        if let Some(lot) = &goods.lot {
            let mut is_held = stock_holds::covers_batch(self.index.view(), self.member, &goods.products, lot)?;
            for product in &goods.products {
                is_held |= outbox::has_hold(&self.index, product, lot)?;
            }
            found.extend(is_held.then_some(Restriction::Hold));
            found.extend(self.expired(&goods.products, lot)?);
        }
        Ok(found)
    }

    /// Matches goods against the orders in the safety list that no lot's leaf shows.
    pub(crate) fn in_safety_list(&self, goods: &Goods) -> Result<Vec<Restriction>> {
        let mut found = Vec::new();
        for product in &goods.products {
            for (order, state) in orders::of_batch(&self.index, product, goods.label.lot.as_ref())? {
                match &order.key.scope {
                    SafetyScope::Lot(lot) if self.index.lot(product, lot)?.is_some_and(|it| !is_active(it.state)) => {
                        continue;
                    }
                    SafetyScope::Serial(..) if goods.label.serial.is_none() => continue,
                    _ => {}
                }
                let scope = order.key.scope.to_recall_scope().unwrap_or(RecallScope::All);
                found.extend(match self.matcher().coverage(goods, &scope)? {
                    Coverage::Covered => Some(Restriction::listed(&order.key.scope, state)),
                    Coverage::Possibly => Some(Restriction::SimilarLot(LineRule::from(&scope).to_string())),
                    Coverage::NotCovered => None,
                });
            }
        }
        Ok(found)
    }

    /// Returns true if the date has passed, locally or in UTC.
    pub fn has_passed(&self, expiry: Day) -> bool {
        expiry < self.node.earliest_valid_expiry()
    }

    fn product_state(&self, product: &ProductCode, is_direct: bool) -> Result<Option<Restriction>> {
        let state = self.index.product(product)?.map(|(_, leaf)| leaf.state).filter(|state| !is_active(*state));
        Ok(state.map(|state| Restriction::Ledger { state, level: RefusedObjectKind::Product, is_direct }))
    }

    fn require_admitted(&self) -> std::result::Result<(), Problem> {
        match self.index.leaf(&self.index.paths().member(self.member))? {
            Some(Leaf::Member(leaf)) if leaf.known_state() == Some(MemberState::Admitted) => Ok(()),
            Some(Leaf::Member(leaf)) if leaf.known_state() == Some(MemberState::Suspended) => {
                Err(Problem::new(Rule::EventSuspended))
            }
            _ => Err(Problem::new(Rule::EventMember)),
        }
    }

    /// Lists the restricted lots of a product that may match `lot`. Its other lots are rarely read.
    fn restricted_lots(&self, product: &ProductCode, lot: &Lot) -> Result<Vec<(Lot, StateCode)>> {
        let mut numbers = vec![lot.clone()];
        let others: Vec<Lot> = match self.index.stored_leaf(&self.index.paths().product(product))? {
            Some(Leaf::RecordedProduct(leaf)) if leaf.restricted.len() >= RecordedProduct::MAX_RESTRICTED => {
                self.index.lot_numbers_of(product)?
            }
            Some(Leaf::RecordedProduct(leaf)) => leaf.restricted.into_iter().map(|(_, number)| number).collect(),
            Some(_) if self.matcher().is_registered(product, lot)? => Vec::new(),
            Some(_) => self.index.lot_numbers_of(product)?,
            None => return Ok(Vec::new()),
        };
        for number in others.into_iter().chain(own::spellings(lot)) {
            if LotKey::from(&number).coverage(&lot.into()) != Coverage::NotCovered && !numbers.contains(&number) {
                numbers.push(number);
            }
        }
        let mut restricted = Vec::new();
        for number in numbers {
            let leaf = self.index.lot(product, &number)?;
            restricted.extend(leaf.filter(|leaf| !is_active(leaf.state)).map(|leaf| (leaf.lot, leaf.state)));
        }
        Ok(restricted)
    }

    fn expired(&self, products: &[ProductCode], lot: &Lot) -> Result<Option<Restriction>> {
        let Some(product) = products.first() else { return Ok(None) };
        let Some(leaf) = self.index.lot(product, lot)? else { return Ok(None) };
        let is_direct = self.node.clock().now().0 >= leaf.expiry.end_ms();
        let is_expired = self.has_passed(own::expiry(&self.index, self.member, product, &leaf)?);
        Ok(is_expired.then_some(Restriction::Expired { is_direct }))
    }
}

/// Reads the batch number in a patient's record. Another system may write it in ways that the ledger never has.
pub fn lot_in_record(text: &str) -> Option<Lot> {
    gs1_lot(text.trim()).ok()
}

/// Stores that a batch is outside the restrictions that now possibly cover it. Without any, stores that its counted
/// stock has none of the recalled boxes.
pub fn declare_distinct(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> std::result::Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = links::canonical(&index, product)?;
    let usability = Usability::new(node, index, member);
    let goods = usability.matcher().goods(&product, Some(lot))?.units(None);
    let serials: Vec<_> = usability.serial_hits(&goods)?.iter().map(|(rule, _)| rule.to_string()).collect();
    let mut rules = Vec::new();
    for restriction in usability.restrictions(&product, lot)? {
        let Restriction::SimilarLot(rule) = restriction else { continue };
        rules.push(rule.to_ascii_uppercase());
    }
    let mut rules = if rules.is_empty() { serials } else { rules }.into_iter();
    Ok(node.db().write(member, |tx| {
        rules.try_for_each(|rule| matching::rule_out(tx, (member, product.clone(), lot.clone()), rule))
    })?)
}

impl Restriction {
    /// Describes an order in the safety list. As on the ledger, one for a serial locks its pack.
    fn listed(scope: &SafetyScope, state: State) -> Self {
        let (state, level) = match scope {
            SafetyScope::Serial(..) => (State::Locked, RefusedObjectKind::Pack),
            SafetyScope::All if is_recalled(state.into()) => (state, RefusedObjectKind::Product),
            _ => (state, RefusedObjectKind::Lot),
        };
        Self::Ledger { state: state.into(), level, is_direct: false }
    }

    pub(crate) fn of_hit(hit: Hit) -> Self {
        match hit.coverage {
            _ if !hit.is_named => Self::SimilarMedicine,
            Coverage::Covered => Self::Notice(hit.letter),
            _ => Self::SimilarLot(hit.rule.to_string()),
        }
    }

    /// Returns true if it lasts only until a pharmacist decides.
    pub(crate) const fn is_question(&self) -> bool {
        matches!(self, Self::SimilarLot(_) | Self::SimilarMedicine)
    }

    /// Returns true if the rules themselves refuse a pack of the batch for this reason.
    pub const fn is_direct(&self) -> bool {
        matches!(self, Self::Ledger { is_direct: true, .. } | Self::Expired { is_direct: true })
    }

    /// Returns true if the batch must not even be received. Otherwise the new goods are blocked like the others.
    pub const fn prevents_receipt(&self) -> bool {
        !matches!(self, Self::Hold | Self::SimilarMedicine)
    }

    /// Returns true for a recall or withdrawal, whether on the ledger or by a notice.
    pub fn is_recall(&self) -> bool {
        match self {
            Self::Ledger { state, .. } => is_recalled(*state),
            other => matches!(other, Self::Notice(_)),
        }
    }

    /// Returns the error code of a refusal.
    pub fn code(&self) -> Code {
        match self {
            Self::Ledger { state, level, .. } => {
                state.known().map_or(Code::NodeOutdated, |state| Rule::State(state, *level).into())
            }
            Self::Notice(_) => Code::NodeNoticeRecalled,
            Self::SimilarLot(_) => Code::NodeStockSimilarLot,
            Self::SimilarMedicine => Code::NodeStockSimilarMedicine,
            Self::Hold => Code::NodeStockHeld,
            Self::Expired { .. } => Rule::Expired.into(),
        }
    }

    /// Builds the refusal.
    pub fn problem(&self) -> Problem {
        let problem = Problem::from(NodeError::new(self.code()));
        match self {
            Self::Notice(id) => problem.extra("notice", id.as_str()),
            Self::SimilarLot(lot) => problem.extra("similar_lot", lot.as_str()),
            _ => problem,
        }
    }

    /// Describes the reason for a list.
    pub fn describe(&self, language: Language) -> UnusableReason {
        let code = self.code().as_str();
        UnusableReason {
            code: code.to_owned(),
            title: messages::render(code, &std::collections::BTreeMap::new(), language).title,
        }
    }
}

fn is_active(state: StateCode) -> bool {
    state == State::Active.into()
}
