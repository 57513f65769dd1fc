//! Simulates one medicine's stock day by day, and adds the resulting steps to the plan.
//!
//! The pharmacy orders on the 1st, 11th and 21st, and the goods arrive three days later. It records dispensing every
//! fifth day, and dispenses the packs that expire first.

use super::{
    formulary::{FormularyEntry, PRESCRIPTIONS, Refill, Scenario},
    plan::{
        Batch, BatchStep, Case, ClosingStock, Movement, Order, OrderStep, PackRef, PharmacyPlan, Step, date_of,
        end_of_month,
    },
};
use crate::region::{SeededRng, demo_error};
use medproof_basics::{config::OWN_SITE, error::Result};
use medproof_core::identity::{Day, Lot};
use medproof_rules::body::SiteId;
use std::ops::Range;

/// The state of one medicine during the simulation.
pub(super) struct MedicineSimulation<'a> {
    plan: &'a mut PharmacyPlan,
    medicine: usize,
    entry: &'a FormularyEntry,
    rng: SeededRng,
    first_day: Day,
    /// The total number of packs needed before each day, from the first day on.
    demand: Vec<usize>,
    /// The packs that the hospital holds or expects, sorted by expiry date.
    stock: Vec<StockedPack>,
    /// The cases that the wholesaler has not sold yet.
    unsold: Range<usize>,
    previous_order_day: Day,
}

struct StockedPack {
    pack: PackRef,
    arrival: Day,
    expiry: Day,
    is_in_ward: bool,
}

impl<'a> MedicineSimulation<'a> {
    pub(super) fn new(plan: &'a mut PharmacyPlan, medicine: usize, entry: &'a FormularyEntry, first_day: Day) -> Self {
        let mut rng = SeededRng::new(&entry.medicine.info.name_en);
        let (mut demand, mut total, mut percent) = (vec![0], 0, 100);
        for day in first_day.0..plan.today.0 + FORECAST_DAYS {
            if (day - first_day.0).is_multiple_of(10) {
                percent = 75 + rng.below(51);
            }
            let season = entry.season.get(date_of(Day(day)).month().unsigned_abs() as usize - 1).unwrap_or(&100);
            total += entry.packs_per_month * season * percent;
            demand.push(total / (30 * 100 * 100));
        }
        let (stock, unsold) = (Vec::new(), 0..0);
        Self { plan, medicine, entry, rng, first_day, demand, stock, unsold, previous_order_day: first_day }
    }

    /// Simulates the year.
    pub(super) fn run(mut self) -> Result<ClosingStock> {
        let mut unrecorded = self.first_day;
        for day in (self.first_day.0..self.plan.today.0).map(Day) {
            let (day_of_month, next) = (date_of(day).day(), Day(day.0 + 1));
            if day == self.first_day || [1, 11, 21].contains(&day_of_month) {
                self.reorder(day)?;
                self.previous_order_day = day;
            }
            self.place_last_order(day)?;
            self.fill_prescriptions(day);
            if [5, 10, 15, 20, 25].contains(&day_of_month) || day == end_of_month(day) || next == self.plan.today {
                self.dispense(day, self.demand(unrecorded, next.0 - unrecorded.0));
                self.destroy_expired(day);
                unrecorded = next;
            }
        }
        self.stock.retain(|pack| pack.arrival < self.plan.today);
        let in_ward = self.stock.iter().filter(|pack| pack.is_in_ward).count();
        Ok(ClosingStock { expiries: self.stock.iter().map(|pack| pack.expiry).collect(), in_ward })
    }

    /// Returns the number of packs needed in the `days` days from `from` on.
    fn demand(&self, from: Day, days: u32) -> usize {
        let before = |day: u32| self.demand.get((day - self.first_day.0) as usize).or(self.demand.last()).copied();
        before(from.0 + days).unwrap_or(0) - before(from.0).unwrap_or(0)
    }

    /// Orders if the stock would fall below the reorder level before the following order can arrive.
    fn reorder(&mut self, day: Day) -> Result {
        let level = self.entry.reorder_level().unwrap_or(0);
        let usable = self.stock.iter().filter(|pack| pack.expiry.0 > day.0 + REORDER_DAYS).count();
        let reserve = if level == 0 { 0 } else { level + PRESCRIPTION_RESERVE };
        if usable >= self.demand(day, REORDER_DAYS) + reserve {
            return Ok(());
        }
        let days = if self.entry.packs_per_month >= 25 { 32 } else { 62 } + self.rng.below(20) as u32;
        let mut packs = self.demand(day, days) + reserve - usable;
        packs = packs.next_multiple_of(if packs > 30 { 10 } else { 2 });
        match self.entry.scenario {
            Scenario::Ordered | Scenario::OnItsWay => {
                packs = packs.min((self.demand(day, self.plan.today.0 - day.0) + level / 2).saturating_sub(usable));
            }
            Scenario::Expiring(days) if day == self.first_day => {
                let expiry = end_of_month(Day(self.plan.today.0.saturating_add_signed(days)));
                let packs = self.demand(day, expiry.0 + 1 - day.0) + reserve + self.rng.below(6);
                let case = self.add_batch(day, expiry, packs, 1)?.start;
                return self.add_order(Order { day, case, packs, is_too_warm: false });
            }
            _ => {}
        }
        if packs == 0 {
            return Ok(());
        }
        let case = self.supply(day, packs)?;
        self.add_order(Order { day, case, packs: self.plan.case(case)?.0.packs, is_too_warm: false })
    }

    /// Places the order that the medicine's scenario ends with, if it is due.
    fn place_last_order(&mut self, day: Day) -> Result {
        let deliveries = match (self.entry.scenario, self.plan.today.0 - day.0) {
            (Scenario::Ordered, DESPATCH_DAYS) | (Scenario::OnItsWay, DELIVERY_DAYS) | (Scenario::TooWarm, 6) => 1,
            (Scenario::PartlyDelivered, 8) => 2,
            _ => return Ok(()),
        };
        let packs = self.demand(day, 40).next_multiple_of(10);
        let case = self.supply(day, packs)?;
        let is_too_warm = self.entry.scenario == Scenario::TooWarm;
        self.add_order(Order { day, case, packs: packs * deliveries, is_too_warm })
    }

    /// Returns the case for an order. A batch of a medicine in steady use may last for several deliveries.
    fn supply(&mut self, day: Day, packs: usize) -> Result<usize> {
        if self.unsold.is_empty() {
            let is_steady = self.entry.scenario == Scenario::Usual && self.entry.season.iter().all(|share| *share > 80);
            let cases = if is_steady && self.entry.packs_per_month > 10 { 1 + self.rng.below(3) } else { 1 };
            // A batch arrives with enough shelf life to be used up well before it expires.
            let (shortest, longest) = (160 + 90 * cases, self.entry.shelf_life_days() as usize - 50);
            let days_left = (shortest + self.rng.below(longest - shortest)) as u32;
            self.unsold = self.add_batch(day, end_of_month(Day(day.0 + days_left)), packs, cases)?;
        }
        self.unsold.next().ok_or_else(demo_error)
    }

    /// Adds a batch for an order on `day`, and returns its cases.
    fn add_batch(&mut self, day: Day, expiry: Day, packs: usize, cases: usize) -> Result<Range<usize>> {
        let (batch, first) = (self.plan.batches.len(), self.plan.cases.len());
        let made = date_of(Day(expiry.0 - self.entry.shelf_life_days() + 1)).strftime("%y%m");
        let lot = Lot::new(&format!("{made}{:03}", batch + 101)).map_err(|_| demo_error())?;
        self.plan.cases.extend((0..cases).map(|_| Case { batch, packs }));
        self.plan.batches.push(Batch { medicine: self.medicine, lot, expiry, cases: first..first + cases });
        let (made, arrival) = (self.previous_order_day, Day(day.0 + DELIVERY_DAYS));
        let steps = if self.entry.scenario == Scenario::Outside {
            vec![(arrival, BatchStep::RecordLot), (arrival, BatchStep::RecordPacks)]
        } else {
            let making = [BatchStep::Release, BatchStep::Register, BatchStep::Pack, BatchStep::Ship];
            making.into_iter().map(|step| (made, step)).chain([(Day(made.0 + 2), BatchStep::Receive)]).collect()
        };
        for (day, step) in steps {
            self.plan.add(day, Step::Batch(step, batch));
        }
        Ok(first..first + cases)
    }

    fn add_order(&mut self, order: Order) -> Result {
        let (day, (case, batch, _)) = (order.day, self.plan.case(order.case)?);
        if !order.is_too_warm {
            let (arrival, expiry) = (Day(day.0 + DELIVERY_DAYS), batch.expiry);
            let packs = (0..case.packs).map(|index| PackRef { case: order.case, index });
            self.stock.extend(packs.map(|pack| StockedPack { pack, arrival, expiry, is_in_ward: false }));
            self.stock.sort_by_key(|pack| pack.expiry);
        }
        if self.entry.scenario == Scenario::Outside {
            return Ok(());
        }
        for (days, step) in ORDER_STEPS {
            self.plan.add(Day(day.0 + days), Step::Order(step, self.plan.orders.len()));
        }
        self.plan.orders.push(order);
        Ok(())
    }

    fn fill_prescriptions(&mut self, day: Day) {
        let date = date_of(day);
        for (patient, medicine, refill, amount) in PRESCRIPTIONS {
            let is_visit = date.day() == 5 * (1 + patient % 5) as i8;
            let is_due = match refill {
                Refill::Monthly => is_visit,
                Refill::InMonth(month) => is_visit && date.month() == month,
                Refill::DaysAgo(days) => days.contains(&(self.plan.today.0 - day.0)),
            };
            if is_due
                && medicine == self.entry.medicine.info.name_en
                && let Some(pack) = self.take(day, false, 1).pop()
            {
                self.plan.add(day, Step::Prescription { patient, pack, amount });
            }
        }
    }

    /// Dispenses `packs` packs, a third of them in the ward, and refills the ward.
    fn dispense(&mut self, day: Day, mut packs: usize) {
        if let Some(ward) = self.entry.ward {
            let share = (packs + self.rng.below(3)) / 3;
            let used = self.take(day, true, share);
            packs -= used.len();
            self.plan.add(day, Step::Move(Movement::Dispense(ward), used));
        }
        let mut used = self.take(day, false, packs);
        used.extend(self.take(day, true, packs - used.len()));
        self.plan.add(day, Step::Move(Movement::Dispense(SiteId(OWN_SITE)), used));
        let Some(ward) = self.entry.ward else { return };
        let (wanted, held) = (2 + self.demand(day, 20) / 3, self.stock.iter().filter(|pack| pack.is_in_ward).count());
        if held * 2 <= wanted {
            let shelf = self.stock.iter_mut().filter(|pack| pack.is_available(day, false));
            let issue = |pack: &mut StockedPack| {
                pack.is_in_ward = true;
                pack.pack
            };
            let issued = shelf.take(wanted - held).map(issue).collect();
            self.plan.add(day, Step::Move(Movement::Issue(ward), issued));
        }
    }

    /// Removes up to `count` packs from the ward or from the pharmacy's shelf.
    fn take(&mut self, day: Day, is_in_ward: bool, count: usize) -> Vec<PackRef> {
        let available = self.stock.extract_if(.., |pack| pack.is_available(day, is_in_ward));
        available.take(count).map(|pack| pack.pack).collect()
    }

    fn destroy_expired(&mut self, day: Day) {
        let expired = self.stock.extract_if(.., |pack| pack.expiry.0 + DISPOSAL_DAYS < day.0);
        self.plan.add(day, Step::Move(Movement::DestroyExpired, expired.map(|pack| pack.pack).collect()));
    }
}

impl StockedPack {
    fn is_available(&self, day: Day, is_in_ward: bool) -> bool {
        self.is_in_ward == is_in_ward && (self.arrival..=self.expiry).contains(&day)
    }
}

/// The days from an order to its despatch, and to its delivery.
const DESPATCH_DAYS: u32 = 2;
const DELIVERY_DAYS: u32 = 3;

/// Each step of an order, with its days after the order.
const ORDER_STEPS: [(u32, OrderStep); 6] = [
    (0, OrderStep::Place),
    (0, OrderStep::Confirm),
    (DESPATCH_DAYS, OrderStep::Despatch),
    (DELIVERY_DAYS, OrderStep::Receive),
    (DELIVERY_DAYS, OrderStep::Accept),
    (DELIVERY_DAYS, OrderStep::Unpack),
];

/// The longest time from one order day until the delivery of the next.
const REORDER_DAYS: u32 = 11 + DELIVERY_DAYS;
/// The days after today for which the demand is known.
const FORECAST_DAYS: u32 = 100;
/// The packs ordered beyond the forecast, for the named patients.
const PRESCRIPTION_RESERVE: usize = 2;
/// The days for which expired packs wait for disposal.
const DISPOSAL_DAYS: u32 = 40;
