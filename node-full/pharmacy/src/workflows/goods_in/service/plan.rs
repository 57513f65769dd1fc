//! Decides, against the newest state, how each line of a delivery enters stock.

use super::{
    Source,
    checks::LotSpellings,
    line::{Goods, ParsedLine, parse_line},
    own_facts::OwnFacts,
};
use crate::{
    domain::{
        medicines::service::MAX_TEXT_BYTES,
        restrictions::{
            arrivals,
            letters::types::RecallLetter,
            reported_serials,
            usability::{Purpose, RecalledSerials, Usability},
        },
        stock::counted::{
            service as bulk,
            service::{
                batch::{Amount, Batch},
                location,
            },
        },
        trade::service::returns,
    },
    workflows::goods_in::types::{DeliveryLine, MedicineDetails, NewDelivery, ReceiptAction},
};
use medproof_basics::{code::Code, error::NodeError};
use medproof_contracts::manifest::BilingualText;
use medproof_core::{
    identity::{Day, Lot, MemberId, PackId, ProductCode, Sscc},
    info::ProductInfo,
    leaf::{self, Leaf, State, StateCode, UnitLocation},
    log::LeafIndex,
    state::Path,
};
use medproof_ledger::{
    index::{
        ItemRow, LedgerIndex, NO_ISSUER, PackStanding, StockStatus,
        project::{pack_stock_status, unit_stock_status},
    },
    items::ItemReference,
    node::Node,
};
use medproof_platform::{
    api::{names::parameter, problem::Problem, warning::Warning},
    history,
};
use medproof_rules::{
    ItemId, RefusedObjectKind, Rule,
    body::{OUTSIDE, SiteId},
};
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    num::{NonZeroU16, NonZeroU32},
};

/// The planned handling of a delivery.
#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) lines: Vec<PlannedLine>,
    /// The products that must be recorded first.
    pub(super) new_products: BTreeMap<ProductCode, ProductInfo>,
    /// The batches that must be recorded first, with their expiry dates.
    pub(super) new_lots: BTreeMap<(ProductCode, Lot), Day>,
    /// The contracts' refusals of counted goods that the user overrides, with the user's reason.
    pub(super) overridden: Vec<(NodeError, Option<String>)>,
    /// The member's own facts to store.
    pub(super) own: OwnFacts,
    /// The product of the order line that each product counts for.
    pub(super) ordered_as: BTreeMap<ProductCode, ProductCode>,
}

/// The planned handling of one line.
#[derive(Debug)]
pub(super) struct PlannedLine {
    /// The goods, completed from the ledger. `None` for a case, or if the code is unreadable.
    pub(super) goods: Option<Goods>,
    pub(super) medicine: Option<ProductInfo>,
    /// The number of packs of each batch.
    pub(super) contents: Vec<(ProductCode, Lot, u32)>,
    /// The case or pallet that the line names.
    pub(super) unit: Option<Sscc>,
    /// The location that receives the goods.
    pub(super) site: SiteId,
    /// The base units beyond the whole packs.
    pub(super) loose: u64,
    pub(super) missing: Vec<&'static str>,
    /// The units in a pack that is recorded.
    pub(super) units: Option<NonZeroU16>,
    pub(super) warning: Option<Warning>,
    /// The sentence of a contract that will quarantine the goods.
    pub(super) quarantine: Option<BilingualText>,
    pub(super) outcome: Result<ReceiptAction, Problem>,
}

impl Plan {
    /// Plans every line. A line's problem stays with the line.
    pub(super) fn new(node: &Node, member: MemberId, delivery: &NewDelivery, source: Source) -> Self {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let parsed: Vec<_> = delivery.lines.iter().map(|line| parse_line(&index, line)).collect();
        let mut planner = Planner {
            node,
            index,
            member,
            delivery,
            source,
            current: LineFacts::default(),
            plan: Self::default(),
            given: Given::default(),
            spellings: LotSpellings::default(),
            compared: HashSet::new(),
            receivable: HashSet::new(),
            recalls: RecallCache::default(),
        };
        for (line, parsed) in delivery.lines.iter().zip(&parsed) {
            if let Ok(ParsedLine::Goods(goods)) = parsed {
                planner.given.add(goods, line);
            }
        }
        for (line, parsed) in delivery.lines.iter().zip(parsed) {
            let planned = planner.line(line, parsed);
            planner.plan.lines.push(planned);
        }
        planner.plan
    }
}

/// The values that any line gives for a product or batch, and the items seen so far.
#[derive(Default)]
pub(super) struct Given {
    pub(super) medicines: BTreeMap<ProductCode, MedicineDetails>,
    pub(super) expiries: BTreeMap<(ProductCode, Lot), Day>,
    /// The answers to the question whether a code is a known medicine: its other code, or `None` for no.
    pub(super) answers: BTreeMap<ProductCode, Option<String>>,
    cases: HashSet<Sscc>,
    seen: HashSet<ItemReference>,
}

impl Given {
    fn add(&mut self, goods: &Goods, line: &DeliveryLine) {
        if let Some(details) = &line.medicine {
            self.medicines.entry(goods.product.clone()).or_insert_with(|| bounded_details(details));
        }
        if let (Some(lot), Some(expiry)) = (&goods.lot, goods.expiry) {
            self.expiries.entry((goods.product.clone(), lot.clone())).or_insert(expiry);
        }
        if line.same_as.is_some() || line.is_other_medicine {
            self.answers.entry(goods.product.clone()).or_insert_with(|| line.same_as.as_deref().map(bounded));
        }
        self.cases.extend(goods.case);
    }

    fn require_first(&mut self, item: ItemReference) -> Result<(), Problem> {
        if self.seen.insert(item) { Ok(()) } else { Err(Problem::new(Code::NodeItemTwice)) }
    }
}

fn bounded_details(details: &MedicineDetails) -> MedicineDetails {
    MedicineDetails {
        name_zh: details.name_zh.as_deref().map(bounded),
        name_en: details.name_en.as_deref().map(bounded),
        holder: details.holder.as_deref().map(bounded),
        form: details.form.as_deref().map(bounded),
        strength: details.strength.as_deref().map(bounded),
        pack_size: details.pack_size.as_deref().map(bounded),
        approval_number: details.approval_number.as_deref().map(bounded),
        atc: details.atc.as_deref().map(bounded),
        limits: details.limits,
    }
}

/// Cuts a text that every line of its product checks again. A text that is too long stays too long, even if trimmed.
fn bounded(text: &str) -> String {
    let mut characters = text.trim().chars();
    let mut kept: String = characters.by_ref().take(MAX_TEXT_BYTES).collect();
    kept.extend(characters.next().map(|_| '…'));
    kept
}

/// The state of planning one delivery.
pub(super) struct Planner<'a> {
    pub(super) node: &'a Node,
    pub(super) index: LedgerIndex<'a>,
    pub(super) member: MemberId,
    pub(super) delivery: &'a NewDelivery,
    source: Source,
    pub(super) current: LineFacts,
    pub(super) plan: Plan,
    pub(super) given: Given,
    pub(super) spellings: LotSpellings,
    /// The products whose codes have been compared with known medicines.
    pub(super) compared: HashSet<ProductCode>,
    pub(super) recalls: RecallCache,
    /// The batches that passed [`Self::require_receivable`].
    receivable: HashSet<(ProductCode, Lot)>,
}

/// The results for earlier lines. A delivery has many packs of few batches.
#[derive(Default)]
pub(super) struct RecallCache {
    pub(super) serials: HashMap<ProductCode, RecalledSerials>,
    pub(super) warnings: HashMap<(ProductCode, Lot), Option<Warning>>,
    pub(super) reported: HashMap<(ProductCode, Lot), bool>,
    pub(super) letters: Option<Vec<RecallLetter>>,
}

/// The findings about the line that is being planned.
#[derive(Clone, Copy, Default)]
pub(super) struct LineFacts {
    /// Whether it has no serial.
    is_counted: bool,
    /// Whether a customer has sent it back.
    pub(super) is_returned: bool,
    /// Whether it is received despite a restriction.
    is_blocked: bool,
    /// Whether it is a member's pack that has been outside the network.
    is_from_outside: bool,
    /// Whether one of its serials has been reported.
    pub(super) is_suspect: bool,
}

impl Planner<'_> {
    fn unit(&mut self, sscc: Sscc, planned: &mut PlannedLine) -> Result<ReceiptAction, Problem> {
        self.given.require_first(ItemReference::Unit(sscc))?;
        if self.given.cases.contains(&sscc) {
            // The lines of its packs create this case.
            return self.require_free_case(sscc).map(|()| ReceiptAction::InStock);
        }
        let Some((unit, leaf)) = self.live_unit(sscc)? else {
            let problem = Problem::new(Code::RequestOutsideCase);
            return Err(if self.index.unit(sscc)?.is_some() {
                problem.because("invalid.case-dissolved")
            } else {
                problem
            });
        };
        let path = self.index.paths().unit(unit);
        let holder = self.index.unit_whereabouts(&path, &leaf)?.member;
        let action = self.arrival(&path, holder, (unit_stock_status(&leaf), leaf.state), RefusedObjectKind::Unit)?;
        self.current.is_suspect = reported_serials::is_reported(&self.index, self.member, &ItemReference::Unit(sscc))?;
        planned.contents = self.index.contents(unit)?;
        for (product, lot, _) in &planned.contents {
            self.require_receivable(product, lot)?;
            planned.unit = Some(sscc);
        }
        Ok(action)
    }

    /// Fails if the batch must not be received. A delivery has many packs of few batches, so a pass is cached.
    pub(super) fn require_receivable(&mut self, product: &ProductCode, lot: &Lot) -> Result<(), Problem> {
        let batch = (product.clone(), lot.clone());
        if !self.receivable.contains(&batch) {
            if let Err(problem) = self.usability().require(product, lot, Purpose::Receive) {
                return self.tolerate(problem);
            }
            self.receivable.insert(batch);
        }
        Ok(())
    }

    /// Fails with a batch's restriction, unless the line is a return or counts goods that are on the shelf already. They
    /// stay blocked.
    pub(super) fn tolerate(&mut self, problem: Problem) -> Result<(), Problem> {
        self.current.is_blocked = true;
        let is_tolerated = match problem.known() {
            Some(Code::Rule(Rule::Expired)) => matches!(self.source, Source::Opening | Source::Late),
            Some(Code::Rule(Rule::State(..)) | Code::NodeNoticeRecalled | Code::NodeStockSimilarLot) => {
                self.source == Source::Late
            }
            _ => false,
        };
        if (self.current.is_counted && is_tolerated) || (self.current.is_returned && !problem.is_server_error()) {
            Ok(())
        } else {
            Err(problem)
        }
    }

    pub(super) const fn usability(&self) -> Usability<'_> {
        Usability::new(self.node, self.index, self.member)
    }

    fn line(&mut self, line: &DeliveryLine, parsed: Result<ParsedLine, Problem>) -> PlannedLine {
        let is_counted = matches!(&parsed, Ok(ParsedLine::Goods(goods)) if goods.serial.is_none());
        self.current = LineFacts { is_counted, ..LineFacts::default() };
        let mut planned = PlannedLine {
            goods: None,
            medicine: None,
            contents: Vec::new(),
            unit: None,
            site: location::store(self.node),
            loose: line.loose_units.map_or(0, |units| units.get().into()),
            missing: Vec::new(),
            units: None,
            warning: None,
            quarantine: None,
            outcome: Ok(ReceiptAction::InStock),
        };
        planned.outcome = parsed.and_then(|parsed| {
            if let Some(place) = line.location.as_deref().or(self.delivery.location.as_deref()) {
                planned.site = bulk::location(self.node, self.member, Some(place))?;
                location::require_known(self.node, self.index.view(), self.member, planned.site)?;
            }
            match parsed {
                ParsedLine::Unit(sscc) => self.unit(sscc, &mut planned),
                ParsedLine::Goods(goods) => self.goods(goods, line, &mut planned),
            }
        });
        if planned.outcome.is_ok() {
            self.choose_warning(&mut planned);
        }
        planned
    }

    /// Gives an accepted line its most serious warning. Blocked goods go to the store.
    fn choose_warning(&mut self, planned: &mut PlannedLine) {
        let LineFacts { is_returned, is_blocked, is_from_outside, is_suspect, .. } = self.current;
        if is_blocked && (is_returned || is_from_outside) {
            planned.site = location::store(self.node);
            planned.warning = Some(Warning::BlockedReturn);
        } else if is_suspect {
            planned.warning = Some(Warning::SuspectPack);
        } else if self.is_reported(planned) {
            planned.warning =
                planned.warning.filter(|it| *it == Warning::PossiblyRecalled).or(Some(Warning::RecallReported));
        } else if is_from_outside {
            planned.warning = planned.warning.or(Some(Warning::CustodyGap));
        }
    }

    fn goods(
        &mut self,
        goods: Goods,
        line: &DeliveryLine,
        planned: &mut PlannedLine,
    ) -> Result<ReceiptAction, Problem> {
        let goods = planned.goods.insert(goods);
        (planned.medicine, planned.warning) = (self.known_medicine(&goods.product)?, None);
        let registered = goods.pack().map(|pack| self.registered_pack(pack, goods)).transpose()?.flatten();
        self.recognise_box(goods, registered.is_some())?;
        let same_as = self.same_as(&goods.product)?;
        let dated = self.complete_expiry(goods, same_as.as_ref());
        if let Some(lot) = &goods.lot {
            for product in [&goods.product].into_iter().chain(&same_as) {
                self.require_receivable(product, lot)?;
            }
        }
        let is_date_disputed = dated?;
        let is_new_pack = goods.serial.is_some() && registered.is_none();
        if is_new_pack && !self.is_recordable(goods)? {
            return Err(self.unregistered(goods, Rule::PackAbsent)?);
        }
        planned.warning = self.compare_medicine(goods, line, &mut planned.medicine)?;
        planned.warning = is_date_disputed.then_some(Warning::DetailsDisputed).or(planned.warning);
        planned.units =
            planned.medicine.as_ref().and_then(|info| self.units(&goods.product, line, info)).filter(|_| is_new_pack);
        let needs = [
            ("medicine", planned.medicine.is_none()),
            ("lot", goods.lot.is_none()),
            ("expiry", goods.expiry.is_none()),
            ("quantity", goods.serial.is_none() && line.quantity.is_none() && planned.loose == 0),
            ("units_per_pack", is_new_pack && planned.medicine.is_some() && planned.units.is_none()),
        ];
        planned.missing = needs.into_iter().filter(|(_, is_missing)| *is_missing).map(|(name, _)| name).collect();
        let (true, Some(medicine), Some(lot), Some(expiry)) =
            (planned.missing.is_empty(), &planned.medicine, &goods.lot, goods.expiry)
        else {
            let problem = Problem::new(Code::RequestGoodsDetails).with("name", planned.missing.join(", "));
            return Err(if planned.missing == ["units_per_pack"] {
                problem.advise("advice.pack-size")
            } else {
                problem
            });
        };
        if self.usability().has_passed(expiry) {
            self.tolerate(Problem::new(Rule::Expired))?;
        }
        let packs = line.quantity.map_or_else(|| u32::from(planned.loose == 0), NonZeroU32::get);
        planned.contents = vec![(goods.product.clone(), lot.clone(), packs)];
        let action = match registered {
            Some(action) => action,
            None if goods.serial.is_some() => ReceiptAction::Record,
            None => self.require_countable(goods, lot).map(|()| ReceiptAction::Count)?,
        };
        goods.case.map_or(Ok(()), |case| self.require_packable(case, action))?;
        if action == ReceiptAction::Count {
            self.require_amount(
                (&goods.product, lot),
                medicine,
                line,
                Amount { packs: packs.into(), loose: planned.loose },
            )?;
        }
        if matches!(action, ReceiptAction::Record | ReceiptAction::Count) {
            self.require_plausible(&goods.product, lot, expiry)?;
            self.require_identified((&goods.product, lot), medicine, same_as)?;
        }
        planned.warning = self.compare_with_letters(goods, line, medicine)?.or(planned.warning);
        self.add_batch((&goods.product, lot), medicine, expiry, action)?;
        Ok(action)
    }

    /// Builds the refusal of goods that their manufacturer has not registered. After a takeover, a whole batch may be
    /// missing only because it is older.
    fn unregistered(&self, goods: &Goods, rule: Rule) -> Result<Problem, Problem> {
        let is_taken_over = self.index.is_recorded(&self.index.paths().product(&goods.product))?;
        Ok(match &goods.lot {
            Some(lot) if is_taken_over && self.index.lot(&goods.product, lot)?.is_none() => {
                Problem::new(Rule::LotAbsent)
                    .because("invalid.batch-after-takeover")
                    .advise("advice.batch-after-takeover")
            }
            _ => Problem::new(rule),
        })
    }

    /// Returns the action for a pack that is on the ledger, and fills in its batch. Returns `None` for a free serial.
    fn registered_pack(&mut self, pack: PackId, goods: &mut Goods) -> Result<Option<ReceiptAction>, Problem> {
        let path = self.index.paths().pack(&pack);
        self.given.require_first(ItemReference::Pack(pack.clone()))?;
        self.current.is_suspect =
            reported_serials::is_reported(&self.index, self.member, &ItemReference::Pack(pack.clone()))?;
        let leaf = match self.index.leaf(&path)? {
            Some(Leaf::Pack(leaf)) if !leaf.is_taken_back() => leaf,
            Some(Leaf::Pack(_)) | None => return Ok(None),
            Some(_) => return Err(Problem::new(Rule::PackRetired)),
        };
        let lot = self.index.item(&path)?.and_then(|row| row.lot);
        let is_same = |(printed, known): (&Lot, &Lot)| {
            printed == known
                || (printed.is_same(known)
                    && self.index.is_recorded(&self.index.paths().lot(&goods.product, known)).unwrap_or(false))
        };
        if goods.lot.is_some() && !goods.lot.as_ref().zip(lot.as_ref()).is_some_and(is_same) {
            let text = |lot: &Option<Lot>| lot.as_ref().map_or_else(String::new, |lot| lot.as_str().to_owned());
            return Err(Problem::new(Rule::LotMismatch)
                .with("lot_ledger", text(&lot))
                .with("lot_pack", text(&goods.lot)));
        }
        goods.lot = lot;
        if leaf.is_returned_outside() {
            return Ok(None);
        }
        let PackStanding { holder, status, .. } = self.index.pack_standing(&path, &leaf)?;
        if holder == OUTSIDE && status == StockStatus::InTransit {
            self.current.is_from_outside = true;
            self.current.is_returned = returns::has_sent(&self.index, self.member, &pack, LeafIndex(u64::MAX))?;
            self.current.is_blocked = arrivals::is_faulty(&self.index, &path)?;
            return Ok(Some(ReceiptAction::Receive));
        }
        let action = self.arrival(&path, holder, (pack_stock_status(&leaf), leaf.state), RefusedObjectKind::Pack);
        let from_outside = history::receipts_from_outside(&self.index, &path)?.pop();
        if holder != self.member {
            let advice = if from_outside.is_some() { "advice.second-receipt" } else { "advice.serial-elsewhere" };
            return action.map(Some).map_err(|problem| problem.because("invalid.serial-elsewhere").advise(advice));
        }
        // A delivery is planned again after its receipt, and a pack that has come back must still pass then.
        if let Some(at) = from_outside.filter(|_| status == StockStatus::Held) {
            self.current.is_returned |= returns::has_sent(&self.index, self.member, &pack, at)?;
        }
        action.map(Some)
    }

    /// Checks that an item on the ledger is on its way to the member, or already there.
    fn arrival(
        &mut self,
        path: &Path,
        holder: MemberId,
        (status, state): (StockStatus, StateCode),
        level: RefusedObjectKind,
    ) -> Result<ReceiptAction, Problem> {
        let is_opened_elsewhere = holder != self.member && state == State::PartlyDispensed.into();
        if status > StockStatus::InTransit || is_opened_elsewhere {
            return Err(state_problem(state, level));
        }
        if holder != self.member {
            return Err(Problem::new(Rule::HolderOther));
        }
        let mut above = self.index.packed_in(path)?;
        while let Some(path) = above {
            if matches!(self.index.leaf(&path)?, Some(Leaf::Unit(unit)) if unit_stock_status(&unit) != StockStatus::Held)
                && let Some(ItemRow { name: ItemId::Unit(unit), .. }) = self.index.item(&path)?
            {
                return Err(Problem::new(Code::RequestScanCase).with("sscc", unit.sscc.digits()));
            }
            above = self.index.packed_in(&path)?;
        }
        self.current.is_returned = history::is_returned(&self.index, path, LeafIndex(u64::MAX))?;
        self.current.is_blocked = status == StockStatus::InTransit && arrivals::is_faulty(&self.index, path)?;
        Ok(if status == StockStatus::InTransit { ReceiptAction::Receive } else { ReceiptAction::InStock })
    }

    /// Returns true if no member is responsible for registering these packs, as far as the line tells.
    fn is_recordable(&self, goods: &Goods) -> Result<bool, Problem> {
        let paths = self.index.paths();
        Ok(match (self.index.product(&goods.product)?, &goods.lot) {
            (None, _) => true,
            (Some((_, product)), Some(lot)) if product.issuer != NO_ISSUER => {
                self.index.is_recorded(&paths.lot(&goods.product, lot))?
            }
            (Some(_), _) => self.index.is_recorded(&paths.product(&goods.product))?,
        })
    }

    /// Refuses to count packs of a member's batch that is unknown, or whose packs have serials.
    fn require_countable(&self, goods: &Goods, lot: &Lot) -> Result<(), Problem> {
        if self.is_recordable(goods)? {
            return Ok(());
        }
        if self.index.lot(&goods.product, lot)?.is_none() {
            return Err(self.unregistered(goods, Rule::LotAbsent)?);
        }
        // Earlier releases let the stock call count such a batch, and it may go on with those.
        let is_counted = self.source == Source::Stock
            && Batch::find(&self.index, &goods.product, lot)?.was_received(self.index.view(), self.member)?;
        let has_serials = !is_counted && !self.index.stock(Some(&goods.product), Some(lot))?.is_empty();
        if has_serials { Err(parameter("code").because("invalid.scan-serials")) } else { Ok(()) }
    }

    fn require_packable(&self, case: Sscc, action: ReceiptAction) -> Result<(), Problem> {
        if matches!(action, ReceiptAction::Receive | ReceiptAction::Count) {
            return Err(parameter("case").because("invalid.case-contents"));
        }
        self.require_free_case(case)
    }

    /// Checks that the member can pack outside goods into the case.
    fn require_free_case(&self, sscc: Sscc) -> Result<(), Problem> {
        let Some((unit, leaf)) = self.live_unit(sscc)? else { return Ok(()) };
        if self.index.unit_whereabouts(&self.index.paths().unit(unit), &leaf)?.member != self.member {
            return Err(Problem::new(Rule::UnitLive));
        }
        if leaf.state == State::Active.into() {
            Ok(())
        } else {
            Err(state_problem(leaf.state, RefusedObjectKind::Unit))
        }
    }

    fn live_unit(&self, sscc: Sscc) -> Result<Option<(leaf::ParentUnitId, leaf::LogisticUnitLeaf)>, Problem> {
        let Some(unit) = self.index.unit(sscc)? else { return Ok(None) };
        Ok(match self.index.leaf(&self.index.paths().unit(unit))? {
            Some(Leaf::Unit(leaf)) if !matches!(leaf.place, UnitLocation::Dissolved(_)) => Some((unit, leaf)),
            _ => None,
        })
    }
}

fn state_problem(state: StateCode, level: RefusedObjectKind) -> Problem {
    state.known().map_or_else(|| Problem::new(Code::NodeState), |state| Problem::new(Rule::State(state, level)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::domain::medicines::service::check_info;

    #[test]
    fn shared_details_are_small_and_as_valid_as_the_originals() {
        let spaces = " ".repeat(10_000);
        for (name, is_valid) in
            [("a".repeat(10_000), false), (format!("a{spaces}b"), false), ("a".repeat(200) + &spaces, true)]
        {
            let shared = bounded_details(&MedicineDetails { name_en: Some(name), ..MedicineDetails::default() });
            assert!(shared.name_en.as_ref().is_some_and(|name| name.len() < 2 * MAX_TEXT_BYTES));
            assert_eq!(check_info(&shared.over(None)).is_ok(), is_valid);
        }
    }
}
