//! The stored form of stocktakes. Values are JSON, except for numbers.
//!
//! | table | key | value |
//! |---|---|---|
//! | `stocktake` | member u32 ‖ number u64 | [`Record`] |
//! | `stocktake-open` | member ‖ location | the number of the unfinished stocktake there |
//! | `stocktake-booking` | member ‖ number | empty; present while differences are pending |
//! | `stocktake-scan` | member ‖ number ‖ pack | [`Scan`] |
//! | `stocktake-batch` | member ‖ number ‖ product ‖ lot | [`Count`] |
//! | `stocktake-line` | member ‖ number ‖ line u64 | [`Line`] |

use crate::{
    api::problem::Problem,
    inventory::service::{book::Location, decode_u64, decoded, member_key, split_member_key},
    stocktakes::types::{Difference, Stocktake, StocktakeStatus},
};
use medproof_basics::{
    code::Code,
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::{encoding::WireFormat, identity::MemberId};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// The identifier of a stocktake.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StocktakeId {
    pub(crate) member: MemberId,
    pub(crate) number: u64,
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
}

/// The newest count of a batch without serials.
#[derive(Deserialize, Serialize)]
pub(super) struct Count {
    /// The quantity in the books at the time of the count.
    pub(super) booked: u64,
    /// The number of the journal's last entry at that time.
    pub(super) journal_position: u64,
    /// The counted quantity. `None` for a batch that was in the books at the start and has yet to be counted.
    pub(super) found: Option<u64>,
}

/// A difference, with its problem in a form that can be shown in any language.
#[derive(Deserialize, Serialize)]
pub(super) struct Line {
    pub(super) difference: Difference,
    pub(super) problem: Option<Problem>,
}

impl StocktakeId {
    /// Reads the stocktake's record.
    pub(super) fn load(self, rows: &dyn RowStore) -> std::result::Result<Record, Problem> {
        self.get(rows, RECORDS, &[])?.ok_or_else(|| Problem::new(Code::RequestNotFound))
    }

    /// Returns the rows that store `record` and keep the two indexes in step with its status.
    pub(super) fn save(self, record: &Record) -> Result<Vec<RowChange>> {
        let Stocktake { status, ward, written_off, .. } = &record.stocktake;
        let booking = (*status == StocktakeStatus::Booking).then(Vec::new);
        let mut changes =
            vec![self.row(RECORDS, &[], record)?, RowChange { table: BOOKING, key: self.key(&[]), value: booking }];
        // At the time of a write-off the location may belong to a newer stocktake.
        if written_off.is_none() {
            let is_unfinished = matches!(status, StocktakeStatus::Open | StocktakeStatus::Booking);
            let key = member_key(self.member, &Location::of(*ward).to_wire());
            changes.push(RowChange {
                table: OPEN,
                key,
                value: is_unfinished.then(|| self.number.to_be_bytes().into()),
            });
        }
        Ok(changes)
    }

    pub(super) fn get<T: DeserializeOwned>(
        self,
        rows: &dyn RowStore,
        table: &'static str,
        key: &[u8],
    ) -> Result<Option<T>> {
        rows.get(table, &self.key(key))?.map(|value| decoded(serde_json::from_slice(&value))).transpose()
    }

    /// Returns the stocktake's rows in `table`, each with the rest of its key.
    pub(super) fn all<T: DeserializeOwned>(
        self,
        rows: &dyn RowStore,
        table: &'static str,
    ) -> Result<Vec<(Vec<u8>, T)>> {
        let prefix = self.key(&[]);
        let found = rows.under(table, &prefix, &prefix, usize::MAX)?.into_iter();
        found
            .map(|(mut key, value)| Ok((key.split_off(prefix.len()), decoded(serde_json::from_slice(&value))?)))
            .collect()
    }

    pub(super) fn row(self, table: &'static str, key: &[u8], value: &impl Serialize) -> Result<RowChange> {
        Ok(RowChange { table, key: self.key(key), value: Some(decoded(serde_json::to_vec(value))?) })
    }

    fn key(self, rest: &[u8]) -> Vec<u8> {
        member_key(self.member, &[&self.number.to_be_bytes()[..], rest].concat())
    }

    fn from_key(key: &[u8]) -> Result<Self> {
        let (member, number) = split_member_key(key)?;
        Ok(Self { member, number: decode_u64(number)? })
    }
}

/// Returns the number of the member's newest stocktake, or 0.
pub(super) fn newest(rows: &dyn RowStore, member: MemberId) -> Result<u64> {
    let end = StocktakeId { member, number: u64::MAX }.key(&[]);
    let last = rows.last(RECORDS, Some(&end), 1)?.pop().map(|(key, _)| StocktakeId::from_key(&key)).transpose()?;
    Ok(last.filter(|id| id.member == member).map_or(0, |id| id.number))
}

/// Returns the stocktake that is open or being booked at `location`.
pub(super) fn unfinished(rows: &dyn RowStore, member: MemberId, location: Location) -> Result<Option<StocktakeId>> {
    let number = rows.get(OPEN, &member_key(member, &location.to_wire()))?;
    number.map(|number| Ok(StocktakeId { member, number: decode_u64(&number)? })).transpose()
}

/// Lists the stocktakes of all members that have pending differences.
pub(super) fn being_booked(rows: &dyn RowStore) -> Result<Vec<StocktakeId>> {
    rows.from(BOOKING, &[], usize::MAX)?.iter().map(|(key, _)| StocktakeId::from_key(key)).collect()
}

const RECORDS: &str = "stocktake";
const OPEN: &str = "stocktake-open";
const BOOKING: &str = "stocktake-booking";
pub(super) const SCANS: &str = "stocktake-scan";
pub(super) const BATCHES: &str = "stocktake-batch";
pub(super) const LINES: &str = "stocktake-line";
