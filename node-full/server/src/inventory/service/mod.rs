//! A member's internal inventory: wards and their packs, reorder levels, the stock balance and packs on hold.
//!
//! The ledger records which member holds a pack, and its events record the ward it was issued to. The node reads each
//! event once and stores the results in its own rows, so queries do not slow down as the log grows.

pub(crate) mod balance;
pub(crate) mod book;
pub(crate) mod changes;
pub(crate) mod history;
pub(crate) mod holds;
pub(crate) mod levels;
pub(crate) mod overview;
pub(crate) mod quarantine;
pub(crate) mod stock;
mod wards;

use crate::services::Services;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::identity::MemberId;
use medproof_ledger::index::LedgerIndex;
use medproof_store::StoreView;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The inventories of the members that this node serves.
pub struct Inventory {
    rows: Arc<dyn RowStore>,
    /// Serialises changes to the list of wards.
    wards: Mutex<()>,
    journal: Mutex<()>,
    /// Serialises access to the rows that are derived from the log, and changes to stocktakes.
    derived: Mutex<()>,
    /// The packs on hold that were listed last. A dashboard asks for them three times at once.
    hold_cache: Mutex<Option<holds::CachedHolds>>,
    /// Held while a stocktake's differences are being booked.
    pub(crate) booking: tokio::sync::Mutex<()>,
    /// The changes that node contracts have not seen yet.
    pub(crate) changes: changes::LocalChanges,
    /// Serialises each member's node contracts and their proposals.
    pub(crate) contract_locks: Mutex<HashMap<MemberId, Arc<tokio::sync::Mutex<()>>>>,
}

/// Exclusive access to the derived rows, with a view of the ledger that is at least as new as they are.
pub(crate) struct InventoryGuard<'a> {
    services: &'a Services,
    rows: &'a dyn RowStore,
    view: StoreView,
    _lock: MutexGuard<'a, ()>,
}

impl Inventory {
    /// Opens the inventory stored in `rows`.
    pub fn new(rows: Arc<dyn RowStore>) -> Self {
        let (wards, journal, derived) = (Mutex::default(), Mutex::default(), Mutex::default());
        Self {
            rows,
            wards,
            journal,
            derived,
            hold_cache: Mutex::default(),
            booking: tokio::sync::Mutex::default(),
            changes: changes::LocalChanges::default(),
            contract_locks: Mutex::default(),
        }
    }

    /// Serialises bookings in the journals of stock without serials.
    pub(crate) fn lock_journal(&self) -> MutexGuard<'_, ()> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock(&self) -> MutexGuard<'_, ()> {
        self.wards.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<'a> InventoryGuard<'a> {
    /// Waits for exclusive access.
    pub(crate) fn new(services: &'a Services) -> Self {
        let lock = services.inventory().derived.lock().unwrap_or_else(PoisonError::into_inner);
        Self { services, rows: &*services.rows, view: services.node.view(), _lock: lock }
    }

    /// Reads new events into the stock books that are in use, so that the next query has little to catch up on.
    pub(crate) fn refresh(&self) -> Result {
        self.members_with_book()?.into_iter().try_for_each(|member| self.book(member).map(|_| ()))
    }

    /// Returns the ledger's index at the guard's view.
    pub(crate) fn index(&self) -> LedgerIndex<'_> {
        LedgerIndex::new(&self.view)
    }

    /// Returns the log index that the next event will get.
    pub(crate) fn position(&self) -> u64 {
        self.view.log_size().0
    }
}

pub(crate) fn member_key(member: MemberId, rest: &[u8]) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], rest].concat()
}

pub(crate) fn split_member_key(key: &[u8]) -> Result<(MemberId, &[u8])> {
    let (member, rest) = key.split_first_chunk().ok_or_else(damaged)?;
    Ok((MemberId(u32::from_be_bytes(*member)), rest))
}

pub(crate) fn decode_u64(value: &[u8]) -> Result<u64> {
    value.try_into().map(u64::from_be_bytes).map_err(|cause| damaged().with_source(cause))
}

/// Converts the error of a row that does not decode.
pub(crate) fn decoded<T, E: std::error::Error + Send + Sync + 'static>(row: std::result::Result<T, E>) -> Result<T> {
    row.map_err(|cause| damaged().with_source(cause))
}

pub(crate) fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "the inventory data is damaged")
}

/// Number of events read from the index at a time.
const BATCH_SIZE: usize = 1_000;
