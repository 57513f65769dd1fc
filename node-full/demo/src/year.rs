//! Simulates the demo year: lots are made, packed, shipped, received and dispensed, with a few incidents.

use crate::{
    HOSPITAL,
    calendar::Calendar,
    leaflets, patients,
    pharmacy::{Pharmacy, end_of_month},
    purchase::{Purchase, TradeSide},
    region::{self, DemoMedicine, DemoMember, SeededRng},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, Sscc},
    leaf::ParentUnitId,
};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_rules::{
    Rule,
    body::{
        Act, AggregationBody, Capacity, Dissolve, EventBody, EventItems, ItemsAtSite, LotRecallReason, LotRelease,
        LotRestriction, PackIdList, PackRegister, ProductRegister, Reading, RecallDepth, RecallReason, Receive,
        Severity, Ship, SiteId, Suspicion, SuspicionReason, TemperatureRangeOverTime, TradeId,
    },
};
use std::{
    collections::BTreeMap,
    num::NonZero,
    sync::{Arc, OnceLock},
};
use tokio::task::JoinSet;

/// The size of the generated data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DemoSize {
    /// The number of lots, each of 1,000 packs. At least 8 are generated, because the demo's incidents need particular
    /// lots. From 100 on, the smaller batches of the hospital's pharmacy replace 90 of them.
    pub lots: usize,
    /// The number of products.
    pub products: usize,
}

impl DemoSize {
    /// A hospital pharmacy's year, and ten regional lots.
    pub const FULL: Self = Self { lots: 100, products: 200 };
    /// A size suitable for tests: 10,000 packs of 20 products.
    pub const SMALL: Self = Self { lots: 10, products: 20 };

    const fn has_pharmacy(self) -> bool {
        self.lots >= Self::FULL.lots
    }

    fn regional_lots(self) -> usize {
        if self.has_pharmacy() { self.lots - LOTS_REPLACED_BY_PHARMACY } else { self.lots.max(MIN_LOTS) }
    }
}

/// A lot in the demo, with its packs, cases and pallet.
#[derive(Clone, Debug)]
pub struct DemoLot {
    /// The medicine.
    pub medicine: DemoMedicine,
    /// The lot number.
    pub lot: Lot,
    /// The expiry date.
    pub expiry: Day,
    /// The packs, ordered so that each consecutive group of 50 fills one case.
    pub packs: Vec<PackId>,
    /// The cases, 50 packs each.
    pub cases: Vec<Sscc>,
    /// The pallet that holds the cases at first.
    pub pallet: Sscc,
    maker: MemberId,
    /// The wholesaler that sells the lot to the customers.
    pub(crate) wholesaler: MemberId,
    /// The four customers, each of which buys five cases.
    pub(crate) customers: Vec<DemoMember>,
}

impl DemoLot {
    /// Returns each customer with the packs and the cases that it buys.
    pub(crate) fn shares(&self) -> impl Iterator<Item = (&DemoMember, &[PackId], &[Sscc])> {
        let goods = self.packs.chunks(CASES_PER_CUSTOMER * PACKS_PER_CASE).zip(self.cases.chunks(CASES_PER_CUSTOMER));
        self.customers.iter().zip(goods).map(|(customer, (packs, cases))| (customer, packs, cases))
    }
}

/// An event with its sender and the sender's role.
pub(crate) type MemberEvent = (MemberId, Role, EventBody);

/// The generator of the demo year's events, with the data generated so far.
pub struct DemoYearGenerator {
    pub(crate) node: Arc<Node>,
    pub(crate) begin_ms: u64,
    has_pharmacy: bool,
    /// The IDs of the hospital's patients, if the pharmacy's year has created them.
    pub(crate) patients: OnceLock<Vec<String>>,
    batches: Vec<DemoLot>,
    parties: Vec<DemoMember>,
}

/// The scenario that a lot goes through in the demo.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LotScenario {
    /// Sold and partly dispensed.
    Usual,
    /// Its pallet stays with the wholesaler.
    Pallet,
    /// Its pallet is in transit.
    InTransit,
    /// Its pallet got too warm.
    Warm,
}

impl DemoYearGenerator {
    /// Starts the demo year by registering the products, at the current time of `node`'s clock.
    pub async fn begin(node: Arc<Node>, scale: DemoSize) -> Result<Self> {
        let begin_ms = node.clock().now().0;
        let parties = region::parties();
        let medicines = region::medicines(scale.products.max(1))?;
        let batches = batches(scale, &medicines, &parties, begin_ms)?;
        let year =
            Self { node, begin_ms, has_pharmacy: scale.has_pharmacy(), patients: OnceLock::new(), batches, parties };
        let register = medicines.into_iter().enumerate().map(|(number, medicine)| {
            let act = ProductRegister { product: medicine.code, info: medicine.info, random_serials: true };
            (maker(number), Role::Manufacturer, Act::ProductRegister(act))
        });
        year.submit_acts(register.collect()).await?;
        year.publish_leaflets().await?;
        Ok(year)
    }

    /// Publishes example leaflets for the medicines of the regional lots, which the samples come from.
    async fn publish_leaflets(&self) -> Result {
        let lots: BTreeMap<_, _> = self.batches.iter().map(|lot| (&lot.medicine.gtin, lot)).collect();
        for example in leaflets::EXAMPLES {
            let (mut files, mut publications) = (Vec::new(), Vec::new());
            for lot in lots.values() {
                let (file, publication) = leaflets::actions(&self.node, lot.maker, &lot.medicine, example)?;
                files.push((lot.maker, Role::Manufacturer, file));
                publications.push((lot.maker, Role::Manufacturer, publication));
            }
            self.submit_acts(files).await?;
            self.submit_acts(publications).await?;
        }
        Ok(())
    }

    /// Returns the lots.
    pub fn batches(&self) -> &[DemoLot] {
        &self.batches
    }

    /// Simulates the year. Calls `progress` with the finished and the total amount of work.
    pub async fn pass(&self, progress: &(dyn Fn(usize, usize) + Sync)) -> Result {
        let numbered: Vec<(usize, &DemoLot)> = self.batches.iter().enumerate().collect();
        let waves: Vec<_> = numbered.chunks(LOTS_PER_WAVE).collect();
        if self.has_pharmacy {
            self.pass_with_pharmacy(&waves, progress).await?;
        } else {
            let mut calendar = Calendar { year: self, pharmacy: None, progress };
            let days = 300 / waves.len().max(1) as u64;
            for (wave, batches) in waves.iter().enumerate() {
                self.wave(&mut calendar, 10 + wave as u64 * days, batches).await?;
            }
            calendar.go_to(340).await?;
            self.recall().await?;
            calendar.go_to(350).await?;
            self.suspicions().await?;
            calendar.finish().await?;
        }
        self.node.clock().follow_wall();
        self.record_event_today().await
    }

    /// Simulates the regional lots together with the hospital's pharmacy. The first wave comes last, so that the lot
    /// that is recalled is still in use.
    async fn pass_with_pharmacy(
        &self,
        waves: &[&[(usize, &DemoLot)]],
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> Result {
        let patients = patients::admit(&self.node)?;
        let pharmacy = Pharmacy::open(self, self.patients.get_or_init(|| patients)).await?;
        let mut calendar = Calendar { year: self, pharmacy: Some(pharmacy), progress };
        let days = 300 / waves.len().max(1) as u64;
        for (wave, batches) in waves.iter().enumerate().rev() {
            self.wave(&mut calendar, 310 - wave as u64 * days, batches).await?;
        }
        calendar.pharmacy_on(338).await?.use_regional_lots().await?;
        calendar.pharmacy_on(344).await?.order_infusions().await?;
        calendar.go_to(350).await?;
        self.suspicions().await?;
        calendar.pharmacy_on(354).await?.receive_infusions().await?;
        calendar.pharmacy_on(355).await?.receive_trace_codes().await?;
        calendar.pharmacy_on(356).await?.use_infusions().await?;
        calendar.pharmacy_on(357).await?.enter_prescriptions().await?;
        calendar.go_to(358).await?;
        self.recall().await?;
        calendar.pharmacy_on(359).await?.start_recall().await?;
        calendar.pharmacy_on(362).await?.return_recalled_packs().await?;
        calendar.pharmacy_on(363).await?.raise_alerts().await?;
        calendar.finish().await
    }

    /// Records one event today, so that the newest block header has a current timestamp.
    async fn record_event_today(&self) -> Result {
        let Some(batch) = self.batches.get(3) else { return Ok(()) };
        let (Some(customer), Some(pack)) = (batch.customers.first(), batch.packs.get(2 * PACKS_PER_CASE)) else {
            return Ok(());
        };
        let items = self.items(vec![ItemReference::Pack(pack.clone())])?;
        let act = Act::PutAway(ItemsAtSite { site: site(customer.member), items });
        self.submit_acts(vec![(customer.member, customer.role, act)]).await
    }

    async fn wave(&self, calendar: &mut Calendar<'_>, day: u64, batches: &[(usize, &DemoLot)]) -> Result {
        calendar.go_to(day).await?;
        self.make(batches).await?;
        calendar.go_to(day + 1).await?;
        self.pack(batches).await?;
        calendar.go_to(day + 2).await?;
        self.sell_pallets(batches).await?;
        let sold: Vec<&DemoLot> = batches
            .iter()
            .filter(|(number, _)| self.lot_plan(*number) == LotScenario::Usual)
            .map(|(_, batch)| *batch)
            .collect();
        calendar.go_to(day + 3).await?;
        let mut purchases = Purchase::all(&sold);
        self.step(&mut purchases, TradeSide::Buyer, Act::Order).await?;
        self.step(&mut purchases, TradeSide::Seller, Act::Confirmation).await?;
        calendar.go_to(day + 5).await?;
        self.step(&mut purchases, TradeSide::Seller, Act::Sale).await?;
        self.step(&mut purchases, TradeSide::Seller, Act::DespatchAdvice).await?;
        self.sell_cases(&sold, &purchases).await?;
        self.step(&mut purchases, TradeSide::Buyer, Act::Delivery).await?;
        self.report(&mut purchases).await?;
        calendar.go_to(day + 8).await?;
        self.dispense(&sold).await
    }

    async fn make(&self, batches: &[(usize, &DemoLot)]) -> Result {
        let release = |batch: &DemoLot| {
            let (product, lot) = (batch.medicine.code.clone(), batch.lot.clone());
            (batch.maker, Role::Manufacturer, Act::LotRelease(LotRelease { product, lot, expiry: batch.expiry }))
        };
        self.submit_acts(batches.iter().map(|(_, batch)| release(batch)).collect()).await?;
        let register = |batch: &DemoLot| {
            let (product, lot) = (batch.medicine.code.clone(), batch.lot.clone());
            let serials = batch.packs.iter().map(|pack| pack.serial.clone()).collect();
            let quantity = NonZero::<u16>::MIN;
            (batch.maker, Role::Manufacturer, Act::PackRegister(PackRegister { product, lot, quantity, serials }))
        };
        self.submit_acts(batches.iter().map(|(_, batch)| register(batch)).collect()).await
    }

    async fn pack(&self, batches: &[(usize, &DemoLot)]) -> Result {
        let mut acts = Vec::new();
        for (_, batch) in batches {
            for (case, packs) in batch.cases.iter().zip(batch.packs.chunks(PACKS_PER_CASE)) {
                let items = self.pack_items(packs)?;
                acts.push((batch.maker, Role::Manufacturer, aggregate(*case, items)));
            }
        }
        self.submit_acts(acts).await?;
        let mut acts = Vec::new();
        for (_, batch) in batches {
            let items = self.items(batch.cases.iter().copied().map(ItemReference::Unit).collect())?;
            acts.push((batch.maker, Role::Manufacturer, aggregate(batch.pallet, items)));
        }
        self.submit_acts(acts).await
    }

    async fn sell_pallets(&self, batches: &[(usize, &DemoLot)]) -> Result {
        let mut acts = Vec::new();
        for (_, batch) in batches {
            acts.push((
                batch.maker,
                Role::Manufacturer,
                self.ship(batch.maker, batch.wholesaler, vec![batch.pallet], None)?,
            ));
        }
        self.submit_acts(acts).await?;
        let mut acts = Vec::new();
        for (number, batch) in batches {
            match self.lot_plan(*number) {
                LotScenario::InTransit => {}
                LotScenario::Warm => {
                    acts.push((batch.wholesaler, Role::Wholesaler, self.temperature_excursion(batch)?))
                }
                LotScenario::Usual | LotScenario::Pallet => {
                    acts.push((
                        batch.wholesaler,
                        Role::Wholesaler,
                        self.receive(batch.wholesaler, vec![batch.pallet], None)?,
                    ));
                }
            }
        }
        self.submit_acts(acts).await
    }

    async fn sell_cases(&self, batches: &[&DemoLot], purchases: &[Purchase<'_>]) -> Result {
        let unpack = batches.iter().map(|batch| Ok((batch.wholesaler, Role::Wholesaler, self.dissolve(batch.pallet)?)));
        self.submit_acts(unpack.collect::<Result<_>>()?).await?;
        let ship = purchases.iter().map(|purchase| {
            let (from, to) = (purchase.batch.wholesaler, purchase.customer.member);
            Ok((from, Role::Wholesaler, self.ship(from, to, purchase.cases.to_vec(), purchase.trade())?))
        });
        self.submit_acts(ship.collect::<Result<_>>()?).await?;
        let receive = purchases.iter().map(|purchase| {
            let DemoMember { member, role, .. } = purchase.customer;
            Ok((*member, *role, self.receive(*member, purchase.cases.to_vec(), purchase.trade())?))
        });
        self.submit_acts(receive.collect::<Result<_>>()?).await
    }

    /// Records a discrepancy report from the customer that received the misprinted pack.
    async fn report(&self, purchases: &mut [Purchase<'_>]) -> Result {
        let Some(batch) = self.batches.get(MISPRINTED_LOT_INDEX) else { return Ok(()) };
        let first = purchases.iter_mut().find(|purchase| purchase.is_of(batch));
        let (Some(purchase), Some(pack)) = (first, batch.packs.get(crate::outcomes::SEALED_PACK_INDEX)) else {
            return Ok(());
        };
        self.misprint(purchase, pack.serial.as_str(), crate::outcomes::OTHER_LOT).await
    }

    /// Records that each customer unpacks three of its five cases and dispenses one and a half of them.
    async fn dispense(&self, batches: &[&DemoLot]) -> Result {
        let mut unpack = Vec::new();
        for batch in batches {
            for (customer, _, cases) in batch.shares() {
                for case in cases.iter().take(3) {
                    unpack.push((customer.member, customer.role, self.dissolve(*case)?));
                }
            }
        }
        self.submit_acts(unpack).await?;
        let mut acts = Vec::new();
        for batch in batches {
            for (customer, packs, _) in batch.shares() {
                for given in packs.get(..PACKS_PER_CASE + PACKS_PER_CASE / 2).unwrap_or_default().chunks(25) {
                    let items = self.pack_items(given)?;
                    let act = Act::Dispense(ItemsAtSite { site: site(customer.member), items });
                    acts.push((customer.member, customer.role, act));
                }
            }
        }
        self.submit_acts(acts).await
    }

    async fn recall(&self) -> Result {
        let Some(batch) = self.batches.first() else { return Ok(()) };
        let (product, lot) = (batch.medicine.code.clone(), batch.lot.clone());
        let restriction = LotRestriction { product, lot, severity: Severity::One, depth: RecallDepth::Patients };
        let recall = LotRecallReason { measure: restriction, reason: RecallReason::Contaminated };
        self.submit_acts(vec![(batch.maker, Role::Manufacturer, Act::LotRecallReason(recall))]).await
    }

    /// Records suspicion reports from pharmacies: ten for copied serials that were dispensed twice, and ten for serials
    /// that were never registered.
    async fn suspicions(&self) -> Result {
        let Some(batch) = self.batches.get(2) else { return Ok(()) };
        let pharmacies: Vec<&DemoMember> = self.parties.iter().filter(|party| party.role == Role::Pharmacy).collect();
        let (mut rng, mut acts) = (SeededRng::new("invented"), Vec::new());
        for (number, pharmacy) in pharmacies.iter().cycle().take(10).enumerate() {
            let cloned = batch.packs.get(number).cloned().into_iter().collect();
            let invented = vec![PackId { product: batch.medicine.code.clone(), serial: rng.serial()? }];
            for (reason, packs) in
                [(SuspicionReason::DispensedTwice, cloned), (SuspicionReason::NotRegistered, invented)]
            {
                let act = Act::Suspicion(Suspicion { reason, packs: PackIdList(packs) });
                acts.push((pharmacy.member, pharmacy.role, act));
            }
        }
        self.submit_acts(acts).await
    }

    /// Returns the scenario for the lot at index `number`. Only the last three lots differ from the usual one.
    fn lot_plan(&self, number: usize) -> LotScenario {
        match self.batches.len() - number {
            1 => LotScenario::Pallet,
            2 => LotScenario::InTransit,
            3 => LotScenario::Warm,
            _ => LotScenario::Usual,
        }
    }

    pub(crate) fn ship(
        &self,
        from: MemberId,
        consignee: MemberId,
        units: Vec<Sscc>,
        trade: Option<TradeId>,
    ) -> Result<Act> {
        let items = self.items(units.into_iter().map(ItemReference::Unit).collect())?;
        Ok(Act::Ship(Ship { consignee, site: site(from), trade, items }))
    }

    pub(crate) fn receive(&self, by: MemberId, units: Vec<Sscc>, trade: Option<TradeId>) -> Result<Act> {
        let items = self.items(units.into_iter().map(ItemReference::Unit).collect())?;
        Ok(Act::Receive(Receive { site: site(by), trade, items }))
    }

    pub(crate) fn dissolve(&self, unit: Sscc) -> Result<Act> {
        let view = self.node.view();
        let item = items::unit_item(&LedgerIndex::new(&view), Capacity::Holder, unit)?;
        let salt = item.salt.ok_or_else(|| NodeError::new(Rule::UnitAbsent))?;
        Ok(Act::Dissolve(Dissolve { unit: item.unit, salt }))
    }

    /// Builds a temperature reading for the lot's pallet: 15 °C for eleven hours in transit.
    fn temperature_excursion(&self, batch: &DemoLot) -> Result<Act> {
        let end = self.node.clock().now().0;
        let temperatures = vec![TemperatureRangeOverTime {
            start: UnixMillis(end - 11 * 3_600_000),
            end: UnixMillis(end),
            lowest_decicelsius: 148,
            highest_decicelsius: 152,
        }];
        Ok(Act::Reading(Reading { items: self.items(vec![ItemReference::Unit(batch.pallet)])?, temperatures }))
    }

    pub(crate) fn pack_items(&self, packs: &[PackId]) -> Result<EventItems> {
        self.items(packs.iter().cloned().map(ItemReference::Pack).collect())
    }

    pub(crate) fn items(&self, subjects: Vec<ItemReference>) -> Result<EventItems> {
        let view = self.node.view();
        let named = items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &subjects)?;
        named.found.into_iter().collect::<Result<Vec<_>>>()?;
        Ok(named.items)
    }

    /// Sets the clock to `time`, unless it is later already.
    pub(crate) fn advance_clock(&self, time: UnixMillis) {
        self.node.clock().set(time.max(self.node.clock().now()));
    }

    pub(crate) fn wait_minutes(&self, minutes: u64) {
        self.advance_clock(UnixMillis(self.node.clock().now().0 + minutes * 60_000));
    }

    /// Submits independent actions concurrently, each as its own event.
    async fn submit_acts(&self, acts: Vec<(MemberId, Role, Act)>) -> Result {
        self.submit_events(acts.into_iter().map(|(member, role, act)| event(member, role, act)).collect()).await
    }

    /// Submits independent events concurrently.
    pub(crate) async fn submit_events(&self, events: Vec<MemberEvent>) -> Result {
        let mut running = JoinSet::new();
        for (member, role, body) in events {
            let node = Arc::clone(&self.node);
            running.spawn(async move { node.act(member, role, &body).await });
        }
        while let Some(done) = running.join_next().await {
            done.map_err(|cause| NodeError::new(Code::NodeStopped).caused_by(cause))??;
        }
        Ok(())
    }
}

fn batches(scale: DemoSize, medicines: &[DemoMedicine], parties: &[DemoMember], begin_ms: u64) -> Result<Vec<DemoLot>> {
    let count = scale.regional_lots();
    let of = |role: Role| parties.iter().filter(move |party| party.role == role).cloned();
    let wholesalers: Vec<DemoMember> = of(Role::Wholesaler).collect();
    let customers: Vec<DemoMember> = of(Role::Hospital).chain(of(Role::Pharmacy)).collect();
    let first_day = (begin_ms / DAY_MS) as u32;
    let cold = medicines.iter().position(|medicine| medicine.info.limits.is_some());
    let mut rng = SeededRng::new("serials");
    let mut batches = Vec::with_capacity(count);
    for number in 0..count {
        let medicine = match (count - number, cold) {
            (3, Some(cold)) => cold,
            _ => number % medicines.len(),
        };
        let Some(chosen) = medicines.get(medicine) else { continue };
        let serials = (0..PACKS_PER_PALLET).map(|_| rng.serial()).collect::<Result<Vec<_>>>()?;
        let first_unit = number as u64 * 100 + 1;
        batches.push(DemoLot {
            packs: serials.into_iter().map(|serial| PackId { product: chosen.code.clone(), serial }).collect(),
            medicine: chosen.clone(),
            lot: Lot::new(&format!("D{number:04}")).map_err(|_| NodeError::new(Code::NodeDemoCode))?,
            expiry: expiry(scale, first_day, number),
            cases: (0..PACKS_PER_PALLET / PACKS_PER_CASE)
                .map(|case| region::sscc(first_unit + case as u64))
                .collect::<Result<_>>()?,
            pallet: region::sscc(first_unit + 99)?,
            maker: maker(medicine),
            wholesaler: wholesalers.get(number % wholesalers.len()).map_or(MemberId(0), |party| party.member),
            customers: buyers(&customers, number, !scale.has_pharmacy() || number < SAMPLE_LOTS),
        });
    }
    Ok(batches)
}

fn expiry(scale: DemoSize, first_day: u32, lot: usize) -> Day {
    match lot {
        // Give the second lot a short shelf life, so that it has expired by the end of the demo year.
        1 => Day(first_day + 335),
        _ if scale.has_pharmacy() => end_of_month(Day(first_day + 800 + lot as u32 * 53 % 240)),
        _ => Day(first_day + 900),
    }
}

/// Picks a lot's four buyers, taking the customers in turn. If the demo node's own hospital may buy, it also buys from
/// every third lot.
fn buyers(customers: &[DemoMember], lot: usize, may_hospital_buy: bool) -> Vec<DemoMember> {
    let customers = customers.iter().filter(|party| may_hospital_buy || party.member != HOSPITAL);
    let mut buyers: Vec<DemoMember> = customers.clone().cycle().skip(lot * 4).take(4).cloned().collect();
    let own = customers.clone().find(|party| party.member == HOSPITAL);
    let is_there = buyers.iter().any(|party| party.member == HOSPITAL);
    if let (Some(own), Some(first)) = (own.filter(|_| lot.is_multiple_of(3) && !is_there), buyers.first_mut()) {
        first.clone_from(own);
    }
    buyers
}

/// Returns the manufacturer of a product.
pub(crate) fn maker(medicine: usize) -> MemberId {
    MemberId(2 + (medicine % 5) as u32)
}

/// Returns a member's site ID, from a range that no GLN uses.
pub(crate) fn site(member: MemberId) -> SiteId {
    SiteId(10_000_000_000_000 + u64::from(member.0))
}

pub(crate) fn event(member: MemberId, role: Role, act: Act) -> MemberEvent {
    (member, role, EventBody::new(Digest::ZERO, act))
}

pub(crate) fn aggregate(sscc: Sscc, items: EventItems) -> Act {
    Act::Aggregate(AggregationBody { unit: ParentUnitId { sscc, generation: 1 }, unit_salt: None, items })
}

pub(crate) const DAY_MS: u64 = 86_400_000;
/// Packs in a case.
pub(crate) const PACKS_PER_CASE: usize = 50;
/// Packs on a pallet.
pub(crate) const PACKS_PER_PALLET: usize = 1_000;
/// Cases that each customer gets.
const CASES_PER_CUSTOMER: usize = 5;
/// The index of the lot with one misprinted pack.
const MISPRINTED_LOT_INDEX: usize = 3;
/// The number of lots made at a time.
const LOTS_PER_WAVE: usize = 10;
/// The number of lots, from the first on, that have a sample or the pack to recall.
const SAMPLE_LOTS: usize = 5;
/// The number of regional lots that take about as long to generate as the pharmacy's year.
const LOTS_REPLACED_BY_PHARMACY: usize = 90;
/// Minimum number of lots that the demo needs.
const MIN_LOTS: usize = 8;
