//! Decides, against the newest state, how each line of a delivery enters stock.

use super::{
    checks::{LotSpellings, compare_details},
    line::{Goods, ParsedLine, parse_line},
};
use crate::{
    domain::{
        catalogue, medicines,
        medicines::service::{plausibility::is_distant, units_per_pack},
        restrictions::blocking::require_no_notice,
    },
    workflows::goods_in::types::{DeliveryLine, MedicineDetails, NewDelivery, ReceiptAction},
};
use medproof_basics::{
    clock::{day_of, format_day},
    code::Code,
    error::NodeError,
};
use medproof_contracts::manifest::BilingualText;
use medproof_core::{
    identity::{Day, Lot, MemberId, PackId, ProductCode, Sscc},
    info::ProductInfo,
    leaf::{self, Leaf, State, StateCode, UnitLocation},
    state::Path,
};
use medproof_ledger::{
    index::{
        ItemRow, LedgerIndex, NO_ISSUER, StockStatus,
        project::{pack_stock_status, unit_stock_status},
    },
    items::ItemReference,
    node::Node,
};
use medproof_platform::api::{
    invalid,
    names::{parameter, product_text},
    problem::Problem,
    warning::Warning,
};
use medproof_rules::{ItemId, RefusedObjectKind, Rule};
use std::{
    collections::{BTreeMap, HashSet},
    num::NonZeroU16,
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
}

/// The planned handling of one line.
#[derive(Debug)]
pub(super) struct PlannedLine {
    /// The goods, completed from the ledger. `None` for a case, or if the code is unreadable.
    pub(super) goods: Option<Goods>,
    pub(super) medicine: Option<ProductInfo>,
    /// The number of packs of each batch.
    pub(super) contents: Vec<(ProductCode, Lot, u32)>,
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
    pub(super) fn new(node: &Node, member: MemberId, delivery: &NewDelivery) -> Self {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let parsed: Vec<_> = delivery.lines.iter().map(|line| parse_line(&index, line)).collect();
        let (plan, given, spellings) = (Self::default(), Given::default(), LotSpellings::default());
        let mut planner = Planner { node, index, member, is_confirmed: delivery.confirmed, plan, given, spellings };
        for (line, parsed) in delivery.lines.iter().zip(&parsed) {
            if let Ok(ParsedLine::Goods(goods)) = parsed {
                planner.given.add(goods, line);
            }
        }
        for (line, parsed) in delivery.lines.iter().zip(parsed) {
            let outcome = Ok(ReceiptAction::InStock);
            let mut planned = PlannedLine {
                goods: None,
                medicine: None,
                contents: vec![],
                missing: vec![],
                units: None,
                warning: None,
                quarantine: None,
                outcome,
            };
            planned.outcome = parsed.and_then(|parsed| match parsed {
                ParsedLine::Unit(sscc) => planner.unit(sscc, &mut planned),
                ParsedLine::Goods(goods) => planner.goods(goods, line, &mut planned),
            });
            planner.plan.lines.push(planned);
        }
        planner.plan
    }
}

/// The values that any line gives for a product or batch, and the items seen so far.
#[derive(Default)]
struct Given {
    medicines: BTreeMap<ProductCode, MedicineDetails>,
    expiries: BTreeMap<(ProductCode, Lot), Day>,
    cases: HashSet<Sscc>,
    seen: HashSet<ItemReference>,
}

impl Given {
    fn add(&mut self, goods: &Goods, line: &DeliveryLine) {
        if let Some(details) = &line.medicine {
            self.medicines.entry(goods.product.clone()).or_insert_with(|| details.clone());
        }
        if let (Some(lot), Some(expiry)) = (&goods.lot, goods.expiry) {
            self.expiries.entry((goods.product.clone(), lot.clone())).or_insert(expiry);
        }
        self.cases.extend(goods.case);
    }

    fn require_first(&mut self, item: ItemReference) -> Result<(), Problem> {
        if self.seen.insert(item) { Ok(()) } else { Err(Problem::new(Code::NodeItemTwice)) }
    }
}

struct Planner<'a> {
    node: &'a Node,
    index: LedgerIndex<'a>,
    member: MemberId,
    is_confirmed: bool,
    plan: Plan,
    given: Given,
    spellings: LotSpellings,
}

impl Planner<'_> {
    fn unit(&mut self, sscc: Sscc, planned: &mut PlannedLine) -> Result<ReceiptAction, Problem> {
        self.given.require_first(ItemReference::Unit(sscc))?;
        if self.given.cases.contains(&sscc) {
            // The lines of its packs create this case.
            return self.require_free_case(sscc).map(|()| ReceiptAction::InStock);
        }
        let Some((unit, leaf)) = self.live_unit(sscc)? else { return Err(Problem::new(Code::RequestOutsideCase)) };
        let path = self.index.paths().unit(unit);
        let holder = self.index.unit_whereabouts(&path, &leaf)?.member;
        let action = self.arrival(&path, holder, (unit_stock_status(&leaf), leaf.state), RefusedObjectKind::Unit)?;
        planned.contents = self.index.contents(unit)?;
        for (product, lot, _) in &planned.contents {
            self.require_usable(product, lot)?;
        }
        Ok(action)
    }

    fn goods(
        &mut self,
        goods: Goods,
        line: &DeliveryLine,
        planned: &mut PlannedLine,
    ) -> Result<ReceiptAction, Problem> {
        let goods = planned.goods.insert(goods);
        let known = self.index.product_info(&goods.product)?;
        planned.medicine = if known.is_some() { known } else { self.new_medicine(&goods.product)? };
        let registered = goods.pack().map(|pack| self.registered_pack(pack, goods)).transpose()?.flatten();
        self.complete_expiry(goods)?;
        let is_new_pack = goods.serial.is_some() && registered.is_none();
        if is_new_pack && !self.is_recordable(goods)? {
            return Err(self.unregistered(goods, Rule::PackAbsent)?);
        }
        if let Some(medicine) = &planned.medicine {
            planned.warning = line.medicine.as_ref().map_or(Ok(None), |given| compare_details(given, medicine))?;
            planned.units = self.units(&goods.product, line, medicine).filter(|_| is_new_pack);
        }
        let needs = [
            ("medicine", planned.medicine.is_none()),
            ("lot", goods.lot.is_none()),
            ("expiry", goods.expiry.is_none()),
            ("quantity", goods.serial.is_none() && line.quantity.is_none()),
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
        self.require_usable(&goods.product, lot)?;
        if expiry < day_of(self.node.clock().now()) {
            return Err(Problem::new(Rule::Expired));
        }
        planned.contents = vec![(goods.product.clone(), lot.clone(), line.quantity.map_or(1, |packs| packs.get()))];
        let action = match registered {
            Some(action) => action,
            None if goods.serial.is_some() => ReceiptAction::Record,
            None => self.require_countable(goods, lot).map(|()| ReceiptAction::Count)?,
        };
        if let Some(case) = goods.case {
            if matches!(action, ReceiptAction::Receive | ReceiptAction::Count) {
                return Err(parameter("case").because("invalid.case-contents"));
            }
            self.require_free_case(case)?;
        }
        if matches!(action, ReceiptAction::Record | ReceiptAction::Count) {
            self.require_plausible(&goods.product, lot, expiry)?;
        }
        self.add_batch(&goods.product, medicine, lot, expiry)?;
        Ok(action)
    }

    /// Returns the units in an outside pack, or `None` if nobody has stated them or a pack size.
    fn units(&self, product: &ProductCode, line: &DeliveryLine, medicine: &ProductInfo) -> Option<NonZeroU16> {
        let of = |info: &ProductInfo| (!info.pack_size.is_empty()).then(|| units_per_pack(info));
        let given = || line.medicine.iter().chain(self.given.medicines.get(product));
        line.units_per_pack
            .or_else(|| of(medicine))
            .or_else(|| given().find_map(|details| of(&details.clone().over(None))))
    }

    /// Refuses a new batch that looks mistyped, unless the user has confirmed it. Always refuses another spelling of a
    /// restricted batch.
    fn require_plausible(&mut self, product: &ProductCode, lot: &Lot, expiry: Day) -> Result<(), Problem> {
        let similar = self.spellings.add(&self.index, product, lot)?;
        similar.iter().try_for_each(|other| self.require_usable(product, other))?;
        if self.is_confirmed || self.lot(product, lot)?.is_some() {
            return Ok(());
        }
        let problem = match similar.first() {
            Some(other) => invalid::value("lot", lot.as_str(), "invalid.similar-lot").with("expected", other.as_str()),
            None if is_distant(self.node, expiry) => {
                invalid::value("expiry", &format_day(expiry), "invalid.distant-expiry")
            }
            None => return Ok(()),
        };
        Err(problem.advise("advice.confirm-batch").extra("is_confirmable", true))
    }

    /// Builds the refusal of goods that their manufacturer has not registered. After a takeover, a whole batch may be
    /// missing only because it is older.
    fn unregistered(&self, goods: &Goods, rule: Rule) -> Result<Problem, Problem> {
        let is_taken_over = self.index.is_recorded(&self.index.paths().product(&goods.product))?;
        Ok(match &goods.lot {
            Some(lot) if is_taken_over && self.lot(&goods.product, lot)?.is_none() => Problem::new(Rule::LotAbsent)
                .because("invalid.batch-after-takeover")
                .advise("advice.batch-after-takeover"),
            _ => Problem::new(rule),
        })
    }

    /// Returns the action for a pack that is on the ledger, and fills in its batch. Returns `None` for a free serial.
    fn registered_pack(&mut self, pack: PackId, goods: &mut Goods) -> Result<Option<ReceiptAction>, Problem> {
        let path = self.index.paths().pack(&pack);
        self.given.require_first(ItemReference::Pack(pack))?;
        let leaf = match self.index.leaf(&path)? {
            Some(Leaf::Pack(leaf)) if !leaf.is_taken_back() => leaf,
            Some(Leaf::Pack(_)) | None => return Ok(None),
            Some(_) => return Err(Problem::new(Rule::PackRetired)),
        };
        let lot = self.index.item(&path)?.and_then(|row| row.lot);
        if goods.lot.is_some() && goods.lot != lot {
            let text = |lot: &Option<Lot>| lot.as_ref().map_or_else(String::new, |lot| lot.as_str().to_owned());
            return Err(Problem::new(Rule::LotMismatch)
                .with("lot_ledger", text(&lot))
                .with("lot_pack", text(&goods.lot)));
        }
        goods.lot = lot;
        if leaf.is_returned_outside() {
            return Ok(None);
        }
        let holder = self.index.pack_whereabouts(&path, &leaf)?.member;
        let action = self.arrival(&path, holder, (pack_stock_status(&leaf), leaf.state), RefusedObjectKind::Pack);
        action.map(Some).map_err(|problem| {
            if holder == self.member {
                problem
            } else {
                problem.because("invalid.serial-elsewhere").advise("advice.serial-elsewhere")
            }
        })
    }

    /// Checks that an item on the ledger is on its way to the member, or already there.
    fn arrival(
        &self,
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
        Ok(if status == StockStatus::InTransit { ReceiptAction::Receive } else { ReceiptAction::InStock })
    }

    /// Fills in the expiry date from the ledger or from another line, and refuses a different one.
    fn complete_expiry(&self, goods: &mut Goods) -> Result<(), Problem> {
        let Some(lot) = &goods.lot else { return Ok(()) };
        let on_ledger = self.lot(&goods.product, lot)?.map(|leaf| leaf.expiry);
        let Some(known) = on_ledger.or_else(|| self.given.expiries.get(&(goods.product.clone(), lot.clone())).copied())
        else {
            return Ok(());
        };
        match *goods.expiry.get_or_insert(known) {
            printed if printed == known => Ok(()),
            printed => Err(Problem::new(Rule::ExpiryMismatch)
                .with("expiry_ledger", format_day(known))
                .with("expiry_pack", format_day(printed))),
        }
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
        if self.lot(&goods.product, lot)?.is_none() {
            return Err(self.unregistered(goods, Rule::LotAbsent)?);
        }
        let has_serials = !self.index.stock(Some(&goods.product), Some(lot))?.is_empty();
        if has_serials { Err(parameter("code").because("invalid.scan-serials")) } else { Ok(()) }
    }

    /// Refuses a product or batch that is restricted on the ledger or by one of the member's recall notices.
    fn require_usable(&self, product: &ProductCode, lot: &Lot) -> Result<(), Problem> {
        let states = [
            (self.index.product(product)?.map(|(_, leaf)| leaf.state), RefusedObjectKind::Product),
            (self.lot(product, lot)?.map(|leaf| leaf.state), RefusedObjectKind::Lot),
        ];
        for (state, level) in states {
            if let Some(state) = state.filter(|state| *state != State::Active.into()) {
                return Err(state_problem(state, level));
            }
        }
        require_no_notice(self.node, self.member, product, lot)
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

    /// Returns the details of a medicine that is not on the ledger, or `None` if they have no name.
    fn new_medicine(&self, product: &ProductCode) -> Result<Option<ProductInfo>, Problem> {
        if let Some(planned) = self.plan.new_products.get(product) {
            return Ok(Some(planned.clone()));
        }
        let listed = catalogue::service::find(self.node, self.member, product)?;
        let info = self.given.medicines.get(product).cloned().unwrap_or_default().over(listed);
        medicines::service::check_info(&info).map_err(|problem| problem.extra("product", product_text(product)))?;
        Ok(Some(info).filter(|info| !(info.name_zh.is_empty() && info.name_en.is_empty())))
    }

    fn add_batch(&mut self, product: &ProductCode, info: &ProductInfo, lot: &Lot, expiry: Day) -> Result<(), Problem> {
        if self.index.product(product)?.is_none() {
            self.plan.new_products.entry(product.clone()).or_insert_with(|| info.clone());
        }
        if self.lot(product, lot)?.is_none() {
            self.plan.new_lots.insert((product.clone(), lot.clone()), expiry);
        }
        Ok(())
    }

    fn lot(&self, product: &ProductCode, lot: &Lot) -> Result<Option<leaf::Lot>, Problem> {
        let leaf = self.index.leaf(&self.index.paths().lot(product, lot))?;
        Ok(if let Some(Leaf::Lot(leaf)) = leaf { Some(leaf) } else { None })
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
