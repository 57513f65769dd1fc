//! The plan of the pharmacy's year: its batches, its orders and every step by day. Planning needs no ledger.

use super::{
    formulary::{FormularyEntry, formulary},
    simulation::MedicineSimulation,
};
use crate::{
    region::{SeededRng, demo_error},
    year::DAY_MS,
};
use jiff::{Timestamp, civil::Date, tz::Offset};
use medproof_basics::error::Result;
use medproof_core::{
    header::UnixMillis,
    identity::{Day, Lot, PackId},
};
use medproof_rules::body::SiteId;
use std::{collections::BTreeMap, ops::Range};

/// The pharmacy's year. The same first day always gives the same plan.
#[derive(Debug)]
pub struct PharmacyPlan {
    /// The medicines.
    pub formulary: Vec<FormularyEntry>,
    /// The day after the last step.
    pub(super) today: Day,
    pub(super) batches: Vec<Batch>,
    pub(super) cases: Vec<Case>,
    pub(super) orders: Vec<Order>,
    /// The steps by time. Steps with the same time do not depend on each other.
    pub(super) steps: BTreeMap<UnixMillis, Vec<Step>>,
    /// The expected stock of each medicine today.
    pub closing_stock: Vec<ClosingStock>,
}

/// The packs of a medicine that the hospital holds at the end of the year, apart from a quarantined delivery.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ClosingStock {
    /// The expiry date of each unopened pack.
    pub expiries: Vec<Day>,
    /// The number of those packs that are in a ward.
    pub in_ward: usize,
}

/// A batch of a medicine. Like all references in the plan, `medicine` and `cases` are indexes into its lists.
#[derive(Debug)]
pub(super) struct Batch {
    pub(super) medicine: usize,
    pub(super) lot: Lot,
    pub(super) expiry: Day,
    pub(super) cases: Range<usize>,
}

/// The packs of one delivery.
#[derive(Debug)]
pub(super) struct Case {
    pub(super) batch: usize,
    pub(super) packs: usize,
}

/// An order, and the case that is delivered for it.
#[derive(Debug)]
pub(super) struct Order {
    pub(super) day: Day,
    pub(super) case: usize,
    pub(super) packs: usize,
    pub(super) is_too_warm: bool,
}

/// A pack in a case.
#[derive(Clone, Copy, Debug)]
pub(super) struct PackRef {
    pub(super) case: usize,
    pub(super) index: usize,
}

/// One step of the year.
#[derive(Debug)]
pub(super) enum Step {
    Batch(BatchStep, usize),
    Order(OrderStep, usize),
    Move(Movement, Vec<PackRef>),
    /// Dispensing to a named patient. `amount` is the number of tablets if it is less than a pack.
    Prescription {
        patient: usize,
        pack: PackRef,
        amount: Option<u16>,
    },
}

/// A step on a batch's way to the wholesaler, or into the hospital's records if its manufacturer is not a member.
#[derive(Clone, Copy, Debug)]
pub(super) enum BatchStep {
    Release,
    Register,
    Pack,
    Ship,
    Receive,
    RecordLot,
    RecordPacks,
}

/// A step from an order to the shelf.
#[derive(Clone, Copy, Debug)]
pub(super) enum OrderStep {
    Place,
    Confirm,
    Despatch,
    Receive,
    /// The hospital confirms the delivery and reads the temperature logger.
    Accept,
    /// The hospital opens the case, or quarantines it if it got too warm.
    Unpack,
}

/// A movement of loose packs in the hospital.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Movement {
    Dispense(SiteId),
    Issue(SiteId),
    DestroyExpired,
}

impl PharmacyPlan {
    /// Plans the 365 days from `first_day` on.
    pub fn new(first_day: Day) -> Result<Self> {
        let mut plan = Self {
            formulary: formulary()?,
            today: Day(first_day.0 + 365),
            batches: Vec::new(),
            cases: Vec::new(),
            orders: Vec::new(),
            steps: BTreeMap::new(),
            closing_stock: Vec::new(),
        };
        for (medicine, entry) in plan.formulary.clone().iter().enumerate() {
            let stock = MedicineSimulation::new(&mut plan, medicine, entry, Day(first_day.0 + 1)).run()?;
            plan.closing_stock.push(stock);
        }
        Ok(plan)
    }

    /// Adds a step, unless it would happen today or later. Equal movements of one day share an event.
    pub(super) fn add(&mut self, day: Day, step: Step) {
        if day >= self.today {
            return;
        }
        let time = UnixMillis(u64::from(day.0) * DAY_MS + OPENING_MS + step.slot() * SLOT_MS);
        let steps = self.steps.entry(time).or_default();
        if let Step::Move(movement, packs) = &step {
            if packs.is_empty() {
                return;
            }
            for earlier in steps.iter_mut() {
                if let Step::Move(same, earlier) = earlier
                    && same == movement
                {
                    return earlier.extend(packs);
                }
            }
        }
        steps.push(step);
    }

    /// Returns a batch with its medicine.
    pub(super) fn batch(&self, batch: usize) -> Result<(&Batch, &FormularyEntry)> {
        let batch = self.batches.get(batch).ok_or_else(demo_error)?;
        Ok((batch, self.formulary.get(batch.medicine).ok_or_else(demo_error)?))
    }

    /// Returns a case with its batch and medicine.
    pub(super) fn case(&self, case: usize) -> Result<(&Case, &Batch, &FormularyEntry)> {
        let case = self.cases.get(case).ok_or_else(demo_error)?;
        let (batch, entry) = self.batch(case.batch)?;
        Ok((case, batch, entry))
    }

    /// Returns an order's number: its date, and its position among that day's orders.
    pub(super) fn order_number(&self, order: usize, day: Day) -> String {
        order_number(day, 1 + self.orders.iter().take(order).filter(|earlier| earlier.day == day).count())
    }

    pub(super) fn pack(&self, PackRef { case, index }: PackRef) -> Result<PackId> {
        let serial = SeededRng::new(&format!("pack {index} of case {case}")).serial()?;
        Ok(PackId { product: self.case(case)?.2.medicine.code.clone(), serial })
    }

    pub(super) fn packs_in(&self, case: usize) -> Result<Vec<PackId>> {
        (0..self.case(case)?.0.packs).map(|index| self.pack(PackRef { case, index })).collect()
    }
}

impl Step {
    /// Returns the step's place in the working day. Unrelated steps share a slot, and so a block.
    const fn slot(&self) -> u64 {
        match self {
            Self::Batch(BatchStep::Release | BatchStep::Receive, _) | Self::Order(OrderStep::Place, _) => 0,
            Self::Batch(BatchStep::Register, _) | Self::Order(OrderStep::Confirm | OrderStep::Despatch, _) => 1,
            Self::Batch(BatchStep::Pack | BatchStep::RecordLot, _) | Self::Order(OrderStep::Receive, _) => 2,
            Self::Batch(BatchStep::Ship | BatchStep::RecordPacks, _) | Self::Order(OrderStep::Accept, _) => 3,
            Self::Order(OrderStep::Unpack, _) => 4,
            Self::Move(..) | Self::Prescription { .. } => 5,
        }
    }
}

pub(super) fn order_number(day: Day, position: usize) -> String {
    format!("PO-{}-{position:02}", date_of(day).strftime("%y%m%d"))
}

/// Returns a day's calendar date.
pub(super) fn date_of(day: Day) -> Date {
    Offset::UTC.to_datetime(Timestamp::from_second(i64::from(day.0) * 86_400).unwrap_or_default()).date()
}

/// Returns the last day of a day's month.
pub(crate) fn end_of_month(day: Day) -> Day {
    let date = date_of(day);
    Day(day.0 + u32::from((date.days_in_month() - date.day()).unsigned_abs()))
}

/// The time of the first step in a day: 07:00 UTC, which is within working hours in China and in Europe.
const OPENING_MS: u64 = 7 * 3_600_000;
const SLOT_MS: u64 = 23 * 60_000;
