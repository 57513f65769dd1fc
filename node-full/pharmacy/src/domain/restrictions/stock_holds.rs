//! Holds in a member's own books: on a quantity without serials, on a batch, or on a whole medicine.
//!
//! Holds stack, so releasing one leaves the others. A pack with a serial is put on hold on the ledger instead.

use super::types::HoldReason;
use crate::domain::medicines::service::links;
use medproof_basics::{
    db::{Json, Readable, Table, Transaction},
    error::Result,
    identifiers::{parse_product, product_text},
    keyring::to_hex,
};
use medproof_core::{
    coverage::is_same_lot,
    hash::sha256,
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::SiteId;
use serde::{Deserialize, Serialize};
use std::collections::{HashMap, HashSet};

/// A hold in force.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct StoredHold {
    /// The ID. IDs sort by time.
    pub(crate) id: String,
    /// The batch number, or `None` for the whole medicine.
    pub(crate) lot: Option<String>,
    /// The held part, or `None` for everything that the member has or receives.
    pub(crate) part: Option<HeldPart>,
    /// The most that is known to be off the shelf, if that may be less than `part`.
    #[serde(default)]
    pub(crate) confirmed: Option<HeldPart>,
    /// The last time at which it lost units that may have been another hold's.
    #[serde(default)]
    pub(crate) shared_loss_ms: Option<u64>,
    /// The product code and the serial of the counted box that was scanned for it.
    #[serde(default)]
    pub(crate) pack: Option<(String, String)>,
    /// The product code and the serial of the box that a patient has brought back.
    #[serde(default)]
    pub(crate) returned_box: Option<(String, String)>,
    /// The IDs of the holds whose units are among this one's.
    #[serde(default)]
    pub(crate) includes: Vec<String>,
    /// Whether it was meant for everything at its location.
    #[serde(default)]
    pub(crate) covered_all: bool,
    pub(crate) reason: HoldReason,
    pub(crate) note: Option<String>,
    pub(crate) staff: String,
    pub(crate) time_ms: u64,
}

/// A quantity at one location.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize)]
pub(crate) struct HeldPart {
    pub(crate) site: u64,
    units: u64,
    /// The pack size in which `units` was counted.
    pack_size: u64,
}

/// The end of a hold.
#[derive(Deserialize, Serialize)]
struct ReleasedHold {
    hold: StoredHold,
    staff: String,
    reason: Option<String>,
    time_ms: u64,
}

impl HeldPart {
    pub(crate) const NONE: Self = Self::new(SiteId(0), 0, 1);

    pub(crate) const fn new(site: SiteId, units: u64, pack_size: u64) -> Self {
        Self { site: site.0, units, pack_size }
    }

    /// Returns the number of base units at the current pack size. A corrected pack size holds the same packs.
    pub(crate) const fn units(self, pack_size: u64) -> u64 {
        self.units.saturating_mul(pack_size).div_ceil(self.pack_size)
    }
}

impl StoredHold {
    /// Creates a hold on everything of a medicine. `seed` makes its ID unique.
    pub(crate) fn new(reason: HoldReason, staff: &str, now: UnixMillis, seed: &[u8]) -> Self {
        let id = format!("{:012x}-{}", now.0, to_hex(sha256(seed).0.get(..6).unwrap_or_default()));
        Self {
            id,
            lot: None,
            part: None,
            confirmed: None,
            shared_loss_ms: None,
            pack: None,
            returned_box: None,
            includes: Vec::new(),
            covered_all: false,
            reason,
            note: None,
            staff: staff.to_owned(),
            time_ms: now.0,
        }
    }

    /// Returns the box that was scanned for the hold, or that a patient has brought back.
    pub(crate) fn held_box(&self) -> Option<PackId> {
        let (product, serial) = self.returned_box.as_ref().or(self.pack.as_ref())?;
        Some(PackId { product: parse_product(product)?, serial: Serial::new(serial).ok()? })
    }

    /// Returns true if its units go first when a recalled batch leaves without naming a hold.
    pub(crate) fn leaves_first(&self) -> bool {
        self.reason == HoldReason::Recall
    }

    /// Returns how many of its `held` units are known to be off the shelf.
    pub(crate) fn set_aside(&self, held: u64, pack_size: u64) -> u64 {
        if self.is_automatic() { 0 } else { self.confirmed.map_or(held, |part| part.units(pack_size).min(held)) }
    }

    /// Marks a hold on units that staff have not set aside themselves. A patient's return is never on a shelf.
    pub(crate) fn unconfirmed(self) -> Self {
        if self.is_patient_return() { self } else { Self { confirmed: Some(HeldPart::NONE), ..self } }
    }

    /// Returns true if a patient has brought its units back.
    pub(crate) fn is_patient_return(&self) -> bool {
        self.reason == HoldReason::PatientReturn || self.returned_box.is_some()
    }

    /// Returns true if it was placed on units where they stood, so that another hold may have been placed among them.
    pub(crate) fn blocks_shelf(&self) -> bool {
        (self.covered_all || self.is_automatic()) && self.held_box().is_none()
    }

    /// Returns true if the node places such holds by itself, so that nobody has touched the shelf.
    const fn is_automatic(&self) -> bool {
        matches!(self.reason, HoldReason::Temperature | HoldReason::Contract)
    }

    /// Returns true if all of its units are known to be off the shelf, also those of the holds that it includes.
    pub(crate) const fn is_certain(&self) -> bool {
        !self.is_automatic() && self.confirmed.is_none()
    }

    /// Adds or replaces the hold.
    pub(crate) fn save(&self, tx: &Transaction<'_>, member: MemberId, product: &ProductCode) -> Result {
        HOLDS.insert(tx, &(member, product.clone(), self.id.clone()), self)
    }

    /// Ends the hold, and keeps who did so and why.
    pub(crate) fn release(
        self,
        tx: &Transaction<'_>,
        (member, product): (MemberId, &ProductCode),
        (staff, reason): (&str, Option<&str>),
        now: UnixMillis,
    ) -> Result {
        let key = (member, product.clone(), self.id.clone());
        let released =
            ReleasedHold { hold: self, staff: staff.to_owned(), reason: reason.map(str::to_owned), time_ms: now.0 };
        HOLDS.remove(tx, &key)?;
        RELEASED.insert(tx, &key, &released)
    }
}

/// Lists the member's holds, by product and oldest first.
pub(crate) fn all(rows: &impl Readable, member: MemberId) -> Result<Vec<(ProductCode, StoredHold)>> {
    HOLDS.under(rows, &member).map(|row| row.map(|((_, product, _), hold)| (product, hold))).collect()
}

/// Returns true if a hold that has ended covered all of a batch, or all at a location, at `time_ms`.
pub(crate) fn was_held(
    rows: &impl Readable,
    (member, product, lot): &(MemberId, ProductCode, Lot),
    time_ms: u64,
) -> Result<bool> {
    let ended = RELEASED.under(rows, &(*member, product.clone())).values().collect::<Result<Vec<_>>>()?;
    Ok(ended.iter().any(|ReleasedHold { hold, time_ms: end_ms, .. }| {
        (hold.time_ms..*end_ms).contains(&time_ms)
            && (hold.part.is_none() || hold.covered_all)
            && hold.lot.as_ref().is_none_or(|held| is_same_lot(held, lot.as_str()))
    }))
}

/// Lists the temperature holds on all of a location that were placed from `since_ms` on, and that have ended only
/// because their units left.
pub(crate) fn emptied(
    rows: &impl Readable,
    (member, product, lot): &(MemberId, ProductCode, Lot),
    site: SiteId,
    since_ms: u64,
) -> Result<Vec<StoredHold>> {
    let mut holds = Vec::new();
    for row in RELEASED.under(rows, &(*member, product.clone())) {
        let (key, ReleasedHold { hold, .. }) = row?;
        let is_emptied = hold.lot.as_deref() == Some(lot.as_str()) && hold.part == Some(HeldPart::new(site, 0, 1));
        let covers = hold.reason == HoldReason::Temperature && hold.covered_all && hold.time_ms >= since_ms;
        if is_emptied && covers && !HOLDS.contains(rows, &key)? {
            holds.push(hold);
        }
    }
    Ok(holds)
}

/// Lists the holds on all of one batch.
pub(crate) fn on_batch(
    rows: &impl Readable,
    (member, product, lot): &(MemberId, ProductCode, Lot),
) -> Result<Vec<StoredHold>> {
    let mut holds = HOLDS.under(rows, &(*member, product.clone())).values().collect::<Result<Vec<_>>>()?;
    holds.retain(|it| it.part.is_none() && it.lot.as_ref().is_some_and(|held| is_same_lot(held, lot.as_str())));
    Ok(holds)
}

/// Lists the holds on quantities of one batch, oldest first.
pub(crate) fn on_parts(
    rows: &impl Readable,
    (member, product, lot): &(MemberId, ProductCode, Lot),
) -> Result<Vec<(StoredHold, HeldPart)>> {
    let holds = HOLDS.under(rows, &(*member, product.clone())).values().collect::<Result<Vec<_>>>()?;
    let of_batch = holds.into_iter().filter(|hold| hold.lot.as_deref() == Some(lot.as_str()));
    Ok(of_batch.filter_map(|hold| hold.part.map(|part| (hold, part))).collect())
}

/// Lists the holds on quantities of one batch at a location, each with its base units.
pub(crate) fn at_site(
    rows: &impl Readable,
    batch: &(MemberId, ProductCode, Lot),
    site: SiteId,
    pack_size: u64,
) -> Result<Vec<(StoredHold, u64)>> {
    let parts = on_parts(rows, batch)?.into_iter().filter(|(_, part)| part.site == site.0);
    Ok(parts.map(|(hold, part)| (hold, part.units(pack_size))).collect())
}

/// Sums the units of holds at one location. A hold that another includes adds nothing, unless it has outgrown that one.
pub(crate) fn total(holds: &[(StoredHold, u64)]) -> u64 {
    let included: HashSet<_> = holds.iter().flat_map(|(hold, _)| &hold.includes).collect();
    let sizes: HashMap<_, _> = holds.iter().map(|(hold, units)| (&hold.id, *units)).collect();
    let outermost = holds.iter().filter(|(hold, _)| !included.contains(&hold.id));
    outermost.map(|(hold, units)| hold.includes.iter().filter_map(|id| sizes.get(id)).fold(units, Ord::max)).sum()
}

/// Lists the holds at one location with their units that are known to be off the shelf. No unit counts twice.
pub(crate) fn set_aside(holds: &[(StoredHold, u64)], pack_size: u64) -> impl Iterator<Item = (&StoredHold, u64)> {
    let certain = holds.iter().filter(|(hold, _)| hold.is_certain());
    let included: HashSet<_> = certain.flat_map(|(hold, _)| &hold.includes).collect();
    let outermost = holds.iter().filter(move |(hold, _)| !included.contains(&hold.id));
    outermost.map(move |(hold, held)| (hold, hold.set_aside(*held, pack_size)))
}

/// Stops counting the holds as set aside that shared a loss with the `released` one. Its units are back on the shelf, and
/// theirs may be the ones that have left.
pub(crate) fn doubt_after_release(
    tx: &Transaction<'_>,
    (member, product): (MemberId, &ProductCode),
    released: &StoredHold,
) -> Result {
    let Some(loss_ms) = released.shared_loss_ms else { return Ok(()) };
    let site = |hold: &StoredHold| hold.part.map(|part| part.site);
    let mut holds = HOLDS.under(tx, &(member, product.clone())).values().collect::<Result<Vec<_>>>()?;
    holds.retain(|hold| hold.lot == released.lot && site(hold) == site(released) && hold.time_ms <= loss_ms);
    holds.into_iter().try_for_each(|hold| hold.unconfirmed().save(tx, member, product))
}

/// Returns the name under which a hold remembers a counted box.
pub(crate) fn box_name(pack: &PackId) -> (String, String) {
    (product_text(&pack.product), pack.serial.as_str().to_owned())
}

/// Finds a hold that was placed by scanning this counted box.
pub(crate) fn on_box(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Option<StoredHold>> {
    let name = Some(box_name(pack));
    Ok(find(index, (member, &pack.product), |hold| hold.pack == name)?.into_iter().next())
}

/// Lists the holds on units that patients have brought back in this box. Each return has its own.
pub(crate) fn on_returned_box(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Vec<StoredHold>> {
    let name = Some(box_name(pack));
    find(index, (member, &pack.product), |hold| hold.returned_box == name)
}

fn find(
    index: &LedgerIndex<'_>,
    (member, product): (MemberId, &ProductCode),
    is_wanted: impl Fn(&StoredHold) -> bool,
) -> Result<Vec<StoredHold>> {
    let products = links::products(index, member, product)?.into_iter();
    let holds = products.flat_map(|product| HOLDS.under(index.view(), &(member, product)).values());
    holds.filter(|hold| hold.as_ref().map_or(true, &is_wanted)).collect()
}

/// Returns true if the whole batch or medicine is on hold under any of `products`.
pub(super) fn covers_batch(
    rows: &impl Readable,
    member: MemberId,
    products: &[ProductCode],
    lot: &Lot,
) -> Result<bool> {
    for product in products {
        for hold in HOLDS.under(rows, &(member, product.clone())).values() {
            let StoredHold { lot: held, part, .. } = hold?;
            if part.is_none() && held.is_none_or(|held| is_same_lot(&held, lot.as_str())) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

const HOLDS: Table<(MemberId, ProductCode, String), Json<StoredHold>> = Table::new("stock-hold");
const RELEASED: Table<(MemberId, ProductCode, String), Json<ReleasedHold>> = Table::new("stock-hold-released");
