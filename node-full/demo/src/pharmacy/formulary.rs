//! The hospital's medicines, with their use in each season, and its wards and prescriptions.

use crate::region::{self, DemoMedicine, demo_error};
use medproof_basics::{config::OWN_SITE, error::Result};
use medproof_core::identity::MemberId;
use medproof_rules::body::SiteId;

/// A medicine that the hospital stocks.
#[derive(Clone, Debug)]
pub struct FormularyEntry {
    /// The medicine.
    pub medicine: DemoMedicine,
    /// Its index among the region's medicines.
    pub(crate) number: usize,
    /// The price of a pack in yuan.
    pub(crate) price: &'static str,
    /// The average number of packs dispensed in a month.
    pub(crate) packs_per_month: usize,
    /// The use in each month from January on, in percent of the average.
    pub(crate) season: [usize; 12],
    /// The ward that also stocks the medicine.
    pub(crate) ward: Option<SiteId>,
    /// The state of the medicine's supply at the end of the year.
    pub scenario: Scenario,
}

/// The state of a medicine's supply at the end of the year.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Scenario {
    /// Enough is in stock.
    Usual,
    /// Stock is below the reorder level, and the order is confirmed but not shipped.
    Ordered,
    /// Stock is below the reorder level, and a delivery is in transit.
    OnItsWay,
    /// Half of the last order has arrived.
    PartlyDelivered,
    /// The last delivery got too warm and is in quarantine.
    TooWarm,
    /// The first batch expires at the end of the month that is this many days from today, with packs left over.
    Expiring(i32),
    /// The manufacturer is not a member, so the hospital records the packs.
    Outside,
}

impl FormularyEntry {
    /// Returns the reorder level: half a month's use. A medicine that is not used all year has none.
    pub fn reorder_level(&self) -> Option<usize> {
        (!self.season.contains(&0)).then(|| (self.packs_per_month / 2).next_multiple_of(2).max(2))
    }

    /// Returns the wholesaler that supplies the medicine.
    pub(crate) const fn wholesaler(&self) -> MemberId {
        MemberId(7 + (self.number % 3) as u32)
    }

    pub(crate) const fn needs_cooling(&self) -> bool {
        self.medicine.info.limits.is_some()
    }

    /// Returns the manufacturer's shelf life in days.
    pub(crate) fn shelf_life_days(&self) -> u32 {
        match (self.reorder_level(), self.needs_cooling()) {
            (None, _) => 365,
            (_, false) if self.number.is_multiple_of(3) => 3 * 365,
            _ => 2 * 365,
        }
    }
}

/// Reads the formulary.
pub(crate) fn formulary() -> Result<Vec<FormularyEntry>> {
    include_str!("formulary.csv").lines().skip(1).map(|row| entry(row).ok_or_else(demo_error)).collect()
}

fn entry(row: &'static str) -> Option<FormularyEntry> {
    let [name, price, packs_per_month, season, ward, scenario] = row.split(',').collect::<Vec<_>>()[..] else {
        return None;
    };
    let (number, mut medicine) = region::medicine_named(name)?;
    let scenario = parse_scenario(scenario)?;
    if scenario == Scenario::Outside {
        medicine.info.holder = OUTSIDE_MANUFACTURER.to_owned();
    }
    let ward = if ward.is_empty() { None } else { Some(wards().find(|(key, ..)| *key == ward)?.1) };
    let season = SEASONS.iter().find(|(key, _)| *key == season)?.1;
    let packs_per_month = packs_per_month.parse().ok()?;
    Some(FormularyEntry { medicine, number, price, packs_per_month, season, ward, scenario })
}

fn parse_scenario(text: &str) -> Option<Scenario> {
    Some(match text {
        "" => Scenario::Usual,
        "ordered" => Scenario::Ordered,
        "on-its-way" => Scenario::OnItsWay,
        "partly-delivered" => Scenario::PartlyDelivered,
        "too-warm" => Scenario::TooWarm,
        "written-off" => Scenario::Expiring(-140),
        "expired" => Scenario::Expiring(-32),
        "expires-in-weeks" => Scenario::Expiring(10),
        "expires-in-months" => Scenario::Expiring(55),
        "outside" => Scenario::Outside,
        _ => return None,
    })
}

/// Returns each ward's key in the formulary, its site and its name.
pub(crate) fn wards() -> impl Iterator<Item = (&'static str, SiteId, &'static str)> {
    WARDS.into_iter().zip(OWN_SITE + 1..).map(|((key, name), site)| (key, SiteId(site), name))
}

/// The days on which a prescription is filled.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Refill {
    Monthly,
    /// Once a year, in this month.
    InMonth(i8),
    DaysAgo(&'static [u32]),
}

/// The named patients' prescriptions: the patient's index, the medicine, the days, and the number of tablets if it is
/// less than a pack.
pub(crate) const PRESCRIPTIONS: [(usize, &str, Refill, Option<u16>); 16] = [
    (0, "Amlodipine", Refill::Monthly, None),
    (0, "Influenza vaccine", Refill::InMonth(10), None),
    (1, "Metformin", Refill::Monthly, None),
    (2, "Hepatitis B vaccine", Refill::DaysAgo(&[199, 168, 17]), None),
    (3, "Levofloxacin", Refill::DaysAgo(&[64]), None),
    (4, "Influenza vaccine", Refill::InMonth(11), None),
    (4, "Furosemide", Refill::DaysAgo(&[3]), Some(14)),
    (5, "Loratadine", Refill::InMonth(4), None),
    (6, "Hepatitis B vaccine", Refill::DaysAgo(&[48, 17]), None),
    (7, "Insulin glargine", Refill::Monthly, None),
    (8, "Influenza vaccine", Refill::InMonth(10), None),
    (8, "Ambroxol", Refill::DaysAgo(&[17]), None),
    (9, "Cetirizine", Refill::InMonth(5), None),
    (10, "Omeprazole", Refill::DaysAgo(&[92, 64]), None),
    (10, "Paracetamol", Refill::DaysAgo(&[3]), Some(6)),
    (11, "Influenza vaccine", Refill::InMonth(11), None),
];

const WARDS: [(&str, &str); 6] = [
    ("respiratory", "呼吸内科 Respiratory"),
    ("cardiology", "心内科 Cardiology"),
    ("paediatrics", "儿科 Paediatrics"),
    ("emergency", "急诊科 Emergency"),
    ("intensive-care", "重症医学科 Intensive care"),
    ("vaccination", "预防接种门诊 Vaccination clinic"),
];

const SEASONS: [(&str, [usize; 12]); 6] = [
    ("", [104, 88, 104, 101, 100, 97, 98, 98, 99, 97, 104, 110]),
    ("winter", [175, 145, 115, 88, 70, 58, 55, 55, 68, 88, 122, 161]),
    ("influenza", [320, 210, 100, 35, 15, 12, 12, 12, 20, 44, 130, 290]),
    ("vaccination", [150, 50, 0, 0, 0, 0, 0, 0, 110, 330, 340, 220]),
    ("spring", [45, 65, 170, 245, 195, 95, 60, 75, 95, 65, 45, 45]),
    ("summer", [55, 55, 65, 80, 110, 150, 185, 180, 125, 80, 60, 55]),
];

pub(super) const OUTSIDE_MANUFACTURER: &str = "Red Maple Pharmaceuticals";
