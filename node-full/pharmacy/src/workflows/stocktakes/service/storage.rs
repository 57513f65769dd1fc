//! The stored form of stocktakes.

use crate::{
    domain::{medicines::types::quantity::PackContents, stock::inventory::service::book::Location},
    workflows::stocktakes::types::{Difference, Stocktake, StocktakeStatus},
};
use medproof_basics::{
    code::Code,
    db::{IndexEntries, Json, Prefix, Readable, Scope, Table, Transaction},
    error::Result,
    struct_codec,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_platform::api::problem::Problem;
use serde::{Deserialize, Serialize};

/// The identifier of a stocktake.
#[derive(Clone, Copy, Debug)]
pub struct StocktakeId {
    /// The member that counts.
    pub member: MemberId,
    /// The member's number for the stocktake, from 1.
    pub number: u64,
}

/// A stocktake, with the fields that only the node needs.
#[derive(Deserialize, Serialize)]
pub(super) struct Record {
    pub(super) stocktake: Stocktake,
    /// The ID of the request that started it, or random bytes. The IDs of its bookings derive from it.
    pub(super) request: [u8; 32],
    /// The log size at the start.
    pub(super) started_at: u64,
    /// The log size at the approval.
    pub(super) approved_at: u64,
}

/// The newest scan of a pack.
#[derive(Deserialize, Serialize)]
pub(super) struct Scan {
    /// The log size at the time of the scan.
    pub(super) position: u64,
    /// The case or pallet that was scanned instead of the pack.
    pub(super) sscc: Option<String>,
    /// The base units in an opened pack: in the books at the time of the count, and found.
    #[serde(default)]
    pub(super) contents: Option<(u16, u16)>,
}

/// The newest count of a batch without serials.
#[derive(Default, Deserialize, Serialize)]
pub(super) struct Count {
    /// The quantity in the books at the time of the count.
    pub(super) booked: u64,
    /// The number of the journal's last entry at that time.
    pub(super) journal_position: u64,
    #[serde(default)]
    pub(super) time_ms: u64,
    /// The counted quantity. `None` for a batch that was in the books at the start and has yet to be counted.
    pub(super) found: Option<u64>,
    /// False if the quantities count packs, as in earlier releases.
    #[serde(default)]
    pub(super) is_in_units: bool,
    #[serde(default)]
    pub(super) counted_by: Vec<String>,
    /// The ID of the newest request, so that its retry adds nothing.
    #[serde(default)]
    pub(super) request: [u8; 32],
}

impl Count {
    /// Converts the quantities to base units.
    pub(super) fn in_units(self, contents: PackContents) -> Self {
        let factor = if self.is_in_units { 1 } else { contents.size() };
        Self { booked: self.booked * factor, found: self.found.map(|found| found * factor), is_in_units: true, ..self }
    }
}

/// A difference, with its problem in a form that can be shown in any language.
#[derive(Deserialize, Serialize)]
pub(super) struct Line {
    pub(super) difference: Difference,
    pub(super) problem: Option<Problem>,
}

impl StocktakeId {
    /// Reads the stocktake's record.
    pub(super) fn load(self, rows: &impl Readable) -> std::result::Result<Record, Problem> {
        RECORDS.get(rows, &self)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
    }

    /// Stores the stocktake's record. With the status `booking`, this also starts its job.
    pub(super) fn save(self, tx: &Transaction<'_>, record: &Record) -> Result {
        RECORDS.insert(tx, &self, record)
    }
}

struct_codec!(StocktakeId { member, number });

impl Prefix<StocktakeId> for MemberId {}

/// Returns the number of the member's newest stocktake, or 0.
pub(super) fn newest(rows: &impl Readable, member: MemberId) -> Result<u64> {
    Ok(RECORDS.under(rows, &member).descending().first()?.map_or(0, |(id, _)| id.number))
}

/// Returns the stocktake that is open or being booked at `location`.
pub(super) fn unfinished(rows: &impl Readable, member: MemberId, location: Location) -> Result<Option<StocktakeId>> {
    Ok(UNFINISHED.get(rows, &(member, location))?.map(|number| StocktakeId { member, number }))
}

fn index(id: &StocktakeId, record: &Record, entries: &mut IndexEntries) {
    let Stocktake { status, ward, written_off, .. } = &record.stocktake;
    if *status == StocktakeStatus::Booking {
        entries.add(BEING_BOOKED, id, &());
    }
    // At the time of a write-off the location may belong to a newer stocktake.
    if written_off.is_none() && matches!(status, StocktakeStatus::Open | StocktakeStatus::Booking) {
        entries.add(UNFINISHED, &(id.member, Location::of(*ward)), &id.number);
    }
}

/// A scope apart from the member's, so that comparing a large count with the books does not hold up dispensing.
pub(super) const SCOPE: Scope = Scope::Named("stocktakes");

/// The approved stocktakes whose counts the corrections know of.
pub(super) const NOTED: Table<StocktakeId, ()> = Table::new("stocktake-noted");
pub(super) const RECORDS: Table<StocktakeId, Json<Record>> = Table::new("stocktake").with_indexes(index);
const UNFINISHED: Table<(MemberId, Location), u64> = Table::new("stocktake-open");
pub(super) const BEING_BOOKED: Table<StocktakeId, ()> = Table::new("stocktake-booking");
pub(super) const SCANS: Table<(StocktakeId, PackId), Json<Scan>> = Table::new("stocktake-scan");
pub(super) const BATCHES: Table<(StocktakeId, ProductCode, Lot), Json<Count>> = Table::new("stocktake-batch");
pub(super) const LINES: Table<(StocktakeId, u64), Json<Line>> = Table::new("stocktake-line");
