//! Turns other members' orders in the safety list into one letter for each product, so that they find patients, brands
//! and serials as a hospital's own letters do. An order needs none if the ledger shows it and names its medicine.

use super::{
    medicines::MedicineFinder,
    store::{self, ORDERED, order_key},
    types::{LetterChangeKind, LetterKind, LetterLine, LetterStatus, LineRule, NewLetterLine, RecallLetter},
};
use crate::domain::{
    medicines::service::{changes, links},
    restrictions::{
        enforcement::{self, NoticeRelease},
        matching::Matcher,
        safety_list::{leaves, lines, orders},
    },
};
use medproof_basics::{db::Table, error, identifiers::product_text, keyring::to_hex};
use medproof_core::{
    coverage::{Coverage, ItemLabel, LotKey},
    hash::sha256,
    identity::{Lot, MemberId, ProductCode},
    leaf::{SafetyEntry, SafetyMeasure, SafetyScope, SafetyStatus},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, job::Job, permission::RECORDERS};
use medproof_rules::body::RecallDepth;
use std::collections::{BTreeMap, BTreeSet};

/// The comparison of one member's letter with the orders for its product.
struct Reception<'a> {
    node: &'a Node,
    has_had: StockHistory,
    finder: MedicineFinder<'a>,
    product: &'a ProductCode,
    orders: Vec<&'a SafetyEntry>,
}

/// Brings the letters of the node's wholesalers, hospitals and pharmacies in line with a product's entries.
pub(crate) fn update(
    node: &Node,
    has_had: StockHistory,
    product: &ProductCode,
    entries: &[SafetyEntry],
) -> Result<(), Problem> {
    for member in node.author().members() {
        if node.roles(member).is_ok_and(|roles| roles.iter().any(|role| RECORDERS.contains(role))) {
            let view = node.view();
            let orders = entries
                .iter()
                .filter(|it| !it.key.is_report() && it.key.measure <= SafetyMeasure::Withdrawal)
                .collect();
            let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
            let reception = Reception { node, has_had, finder, product, orders };
            reception.update()?;
            reception.raise_notices()?;
        }
    }
    Ok(())
}

/// Returns false once the list has none of a letter's rules, as after a recovery or pruning. Staff may then lift it.
pub(super) fn is_still_ordered(index: &LedgerIndex<'_>, letter: &RecallLetter) -> error::Result<bool> {
    for line in letter.lines.iter().filter(|_| letter.is_received) {
        for product in line.codes() {
            if orders::of_product(index, &product)?.iter().any(|(it, _)| line.rules.contains(&(&it.key.scope).into())) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

impl Reception<'_> {
    fn update(&self) -> Result<(), Problem> {
        let Self { node, finder: MedicineFinder { index, member, .. }, product, .. } = self;
        let key = (*member, (*product).clone());
        let known =
            RECEIVED.get(index.view(), &key)?.map(|id| store::require(index.view(), *member, &id)).transpose()?;
        let known = known.filter(|letter| letter.status != LetterStatus::Lifted);
        let old_rules: BTreeSet<_> =
            known.iter().flat_map(|it| &it.lines).flat_map(|line| line.rules.clone()).collect();
        let active = self.active(&old_rules)?;
        // Absence ends nothing, because a recovery may have lost the order.
        let mut rules = &old_rules - &self.orders.iter().map(|it| LineRule::from(&it.key.scope)).collect();
        rules.extend(active.iter().map(|it| LineRule::from(&it.key.scope)));
        let issuer = self.issuer(&active)?;
        let Some(draft) = known.or_else(|| self.draft(&active, issuer)) else { return Ok(()) };
        let line = LetterLine { rules: rules.iter().cloned().collect(), ..self.identify(draft.lines.first())? };
        let has_new_name = line.profile.is_some() && draft.lines.iter().all(|old| old.profile != line.profile);
        let untried = rules.iter().filter(|rule| has_new_name || !old_rules.contains(rule)).cloned().collect();
        let has_stock = self.meets_stock(&LetterLine { rules: untried, ..line.clone() })?;
        let settled = self.settled_lots(&active)?;
        let changed = node.db().write(*member, |tx| {
            for (lot, is_settled) in &settled {
                ORDERED.set(tx, &order_key(*member, &draft.id, product, Some(lot)), is_settled.then_some(&()))?;
            }
            // Staff may have closed it, or decided about a product, meanwhile.
            let before = store::find(tx, *member, &draft.id)?.unwrap_or(draft);
            let letter = self.revise(before.clone(), line, &active, has_stock);
            if (&letter.lines, letter.severity, letter.status) == (&before.lines, before.severity, before.status) {
                return Ok(None);
            }
            store::save(tx, *member, &RecallLetter { status: LetterStatus::Lifted, ..before })?;
            store::save(tx, *member, &letter)?;
            RECEIVED.set(tx, &key, (!rules.is_empty()).then_some(&letter.id))?;
            if !old_rules.is_subset(&rules) {
                NoticeRelease::PENDING.insert(tx, member, &letter.id)?;
            }
            // The review opens the letter if it has a patient to call.
            changes::note(tx, *member, product).map(|()| Some(letter))
        })?;
        Ok(changed.map_or(Ok(()), |letter| enforcement::find_unidentified(node, *member, &letter))?)
    }

    /// Gives the member's own notices the class of a more severe order for their goods, so that staff call again.
    fn raise_notices(&self) -> Result<(), Problem> {
        let Self { node, finder: MedicineFinder { index, member, .. }, product, .. } = self;
        let mut lines = Vec::new();
        for code in links::products(index, *member, product)? {
            lines.extend(store::lines_with(index.view(), *member, product_text(&code))?);
        }
        for order in self.orders.iter().filter(|it| it.status == SafetyStatus::Active && it.severity != 0) {
            let ordered = LineRule::from(&order.key.scope);
            for entry in lines.iter().filter(|it| it.kind == LetterKind::Notice && it.line.overlaps(&ordered)) {
                let is_lower = |letter: &RecallLetter| {
                    letter.status != LetterStatus::Lifted && !(1..=order.severity).contains(&letter.severity)
                };
                if is_lower(&store::require(&node.view(), *member, &entry.letter)?) {
                    super::update(node, *member, &entry.letter, |_, letter| {
                        if is_lower(letter) {
                            letter.severity = order.severity;
                            letter.log(node, "", LetterChangeKind::Raised, order.severity.to_string());
                        }
                        Ok(())
                    })?;
                }
            }
        }
        Ok(())
    }

    /// Selects the orders in force that the letter has, or that nothing else on this node shows.
    fn active(&self, known: &BTreeSet<LineRule>) -> error::Result<Vec<&SafetyEntry>> {
        let MedicineFinder { index, member, .. } = &self.finder;
        let has_only_listed_names = leaves::stand_in_names(index, *member, self.product)?.is_some();
        let mut active = Vec::new();
        for order in self.orders.iter().filter(|it| it.status == SafetyStatus::Active) {
            // The entries may be older than this state of the ledger.
            let is_new = if leaves::is_mirrored(index, &order.key)? {
                has_only_listed_names && !self.has_own_letter(order)?
            } else {
                !lines::is_own(index, *member, &order.key)?
                    && !leaves::supporters(index, &order.key)?.members().is_empty()
            };
            active.extend((is_new || known.contains(&LineRule::from(&order.key.scope))).then_some(*order));
        }
        Ok(active)
    }

    /// Returns true if the member, as a regulator, has entered this order itself.
    fn has_own_letter(&self, order: &SafetyEntry) -> error::Result<bool> {
        let MedicineFinder { index, member, .. } = &self.finder;
        for entry in store::lines_with(index.view(), *member, product_text(self.product))? {
            if entry.line.rules.contains(&(&order.key.scope).into())
                && store::require(index.view(), *member, &entry.letter)?.is_ordering()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the name of the first member that the list shows behind an order, or nothing.
    fn issuer(&self, active: &[&SafetyEntry]) -> error::Result<String> {
        let index = &self.finder.index;
        for order in active {
            if let Some(member) = leaves::supporters(index, &order.key)?.members().first()
                && let Some(info) = index.member(*member)?
            {
                return Ok(if info.name_zh.is_empty() { info.name_en } else { info.name_zh });
            }
        }
        Ok(String::new())
    }

    fn draft(&self, active: &[&SafetyEntry], issuer: String) -> Option<RecallLetter> {
        let time_ms = active.iter().map(|it| it.changed.0).min()?;
        let hash = sha256(product_text(self.product).as_bytes());
        Some(RecallLetter {
            id: format!("{:012x}-{}", self.node.clock().now().0, to_hex(hash.0.get(..4)?)),
            kind: LetterKind::Withdrawal,
            is_received: true,
            issuer,
            status: LetterStatus::Closed,
            depth: RecallDepth::Patients as u8,
            time_ms,
            ..RecallLetter::default()
        })
    }

    /// Describes the medicine. An unregistered one gets its name after its first order, and a regulator can replace it.
    fn identify(&self, known: Option<&LetterLine>) -> Result<LetterLine, Problem> {
        let by_code = NewLetterLine { products: vec![product_text(self.product)], ..NewLetterLine::default() };
        let mut line = match known.filter(|line| line.profile.is_some()) {
            Some(named) => named.clone(),
            None => {
                let line = self.finder.identify(&by_code, "")?;
                LetterLine { medicine: line.profile.as_ref().map(|it| it.name.clone()).unwrap_or_default(), ..line }
            }
        };
        let Some(info) = leaves::stand_in_names(&self.finder.index, self.finder.member, self.product)? else {
            return Ok(line);
        };
        let medicine = if info.name_zh.is_empty() { info.name_en } else { info.name_zh };
        // Another member's unreadable name must not keep its order out.
        if let Ok(listed) = self.finder.identify(&NewLetterLine { medicine, maker: info.holder, ..by_code }, "") {
            let keys: BTreeSet<_> = line.keys.into_iter().chain(listed.keys).collect();
            line = LetterLine { keys: Vec::from_iter(keys), ..listed };
        }
        Ok(line)
    }

    fn revise(
        &self,
        mut letter: RecallLetter,
        mut line: LetterLine,
        active: &[&SafetyEntry],
        has_stock: bool,
    ) -> RecallLetter {
        if line.rules.is_empty() {
            letter.log(self.node, "", LetterChangeKind::Lifted, String::new());
            return letter;
        }
        let status = if has_stock { LetterStatus::Open } else { letter.status };
        let classes = active.iter().map(|it| it.severity).chain([letter.severity]);
        let severity = classes.filter(|class| *class != 0).min().unwrap_or(0);
        if let Some(old) = letter.lines.pop() {
            line.products = old.products;
            line.excluded = old.excluded;
            if severity != letter.severity {
                letter.log(self.node, "", LetterChangeKind::Raised, severity.to_string());
            }
        }
        if active.iter().any(|it| it.key.measure == SafetyMeasure::Recall) {
            letter.kind = LetterKind::Recall;
        }
        let cause = active.iter().filter_map(|it| it.causes.checked_ilog2()).max().map_or(letter.cause, |it| it as u8);
        RecallLetter { status, severity, cause, lines: vec![line], ..letter }
    }

    /// Returns true if the member has had a batch that the line may cover.
    fn meets_stock(&self, line: &LetterLine) -> error::Result<bool> {
        let MedicineFinder { index, member, .. } = self.finder;
        let matcher = Matcher::new(index, member);
        let scopes = line.scopes();
        if scopes.is_empty() {
            return Ok(false);
        }
        for product in self.finder.named(line)?.union(&self.finder.possible(line)?) {
            for lot in index.lot_numbers_of(product)? {
                let goods = matcher.goods(product, Some(&lot))?.units(None);
                if matcher.best(&goods, &scopes)?.is_some() && (self.has_had)(&index, member, product, Some(&lot))? {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Says for each listed batch whether the ledger decides about it: it has recalled it, or taken it out of every order.
    fn settled_lots(&self, active: &[&SafetyEntry]) -> error::Result<BTreeMap<LotKey, bool>> {
        let mut lots = BTreeMap::new();
        for order in &self.orders {
            let SafetyScope::Lot(lot) = &order.key.scope else { continue };
            let label = ItemLabel::of_lot(lot.as_str());
            let is_outside = |it: &&SafetyEntry| {
                matches!(it.key.scope, SafetyScope::Serial(..))
                    || it.coverage(self.product, &label) == Coverage::NotCovered
                    || !it.exempt_lots([*order]).is_empty()
            };
            let is_exempt = order.status == SafetyStatus::Exempt && active.iter().all(is_outside);
            *lots.entry(lot.into()).or_insert(false) |=
                is_exempt || leaves::is_mirrored(&self.finder.index, &order.key)?;
        }
        Ok(lots)
    }
}

/// The letter in force for each product.
const RECEIVED: Table<(MemberId, ProductCode), String> = Table::new("letter-received");

/// A test of whether a member has had a product or batch. The caller supplies it, because stock depends on restrictions.
pub(crate) type StockHistory = fn(&LedgerIndex<'_>, MemberId, &ProductCode, Option<&Lot>) -> error::Result<bool>;
