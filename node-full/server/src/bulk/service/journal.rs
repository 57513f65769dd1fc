//! The stored form of the journal and its balances.
//!
//! ```text
//! hash(0) = 32 zero bytes
//! hash(n) = SHA-256("medproof stock journal 1" ‖ member u32 ‖ hash(n − 1) ‖ JSON of entry n)
//! ```
//!
//! | table | key | value |
//! |---|---|---|
//! | stock-entry | member u32 ‖ number u64 | hash 32 ‖ [`JournalEntry`] as JSON, without its hash |
//! | stock-head | member u32 | number of entries u64 ‖ hash 32 |
//! | stock-balance | member u32 ‖ product ‖ lot ‖ site u64 | packs u64, never 0 |
//! | stock-batch-entry | member u32 ‖ product ‖ lot ‖ number u64 | nothing |
//! | stock-received | member u32 ‖ product ‖ lot | nothing |
//! | stock-request | member u32 ‖ request id 32 ‖ name of the entry kind | first number u64 ‖ last number u64 |

use crate::{bulk::types::JournalEntry, services::Services};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::to_hex,
    rows::{RowChange, RowStore},
};
use medproof_core::{
    encoding::{DecodeError, Reader, WireFormat},
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::SiteId;
use sha2::{Digest as _, Sha256};

/// The packs of one batch at one location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Balance {
    /// The product's canonical code.
    pub product: ProductCode,
    /// The batch number.
    pub lot: Lot,
    /// The location.
    pub site: SiteId,
    /// The number of packs on hand.
    pub quantity: u64,
}

/// The end of a member's journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    pub(crate) count: u64,
    pub(crate) hash: Digest,
}

/// Lists the balances of `member` that are not zero, grouped by product and batch. `product` may be an alias.
pub fn balances(
    services: &Services,
    member: MemberId,
    product: Option<&ProductCode>,
    lot: Option<&Lot>,
) -> Result<Vec<Balance>> {
    let mut prefix = member.0.to_be_bytes().to_vec();
    if let Some(product) = product {
        let Some((product, _)) = LedgerIndex::new(&services.node.view()).product(product)? else {
            return Ok(Vec::new());
        };
        prefix.extend(product.to_wire());
        prefix.extend(lot.map(WireFormat::to_wire).unwrap_or_default());
    }
    let rows = services.rows.under(BALANCES, &prefix, &prefix, usize::MAX)?;
    let mut found = rows.iter().map(|(key, value)| Balance::decode(key, value)).collect::<Result<Vec<_>>>()?;
    found.retain(|balance| lot.is_none_or(|lot| *lot == balance.lot));
    Ok(found)
}

/// Iterates over the journal of `member`, oldest first, starting after the entry `after`. Pass 0 for all entries.
pub fn entries(services: &Services, member: MemberId, after: u64) -> impl Iterator<Item = Result<JournalEntry>> {
    stored_entries(&*services.rows, member, after).map(|value| decode_entry(&value?))
}

/// Iterates over the stored values of the entries after `after`, reading one page at a time.
pub(crate) fn stored_entries(
    rows: &dyn RowStore,
    member: MemberId,
    after: u64,
) -> impl Iterator<Item = Result<Vec<u8>>> {
    let mut from = Some(entry_key(member, after.saturating_add(1)));
    let pages = std::iter::from_fn(move || {
        Some(match rows.under(ENTRIES, &member.0.to_be_bytes(), &from.take()?, PAGE_SIZE) {
            Ok(page) => {
                from = page.last().map(|(key, _)| [&key[..], &[0]].concat());
                page.into_iter().map(|(_, value)| Ok(value)).collect()
            }
            Err(error) => vec![Err(error)],
        })
    });
    pages.flatten()
}

/// Lists the members that have a journal.
pub(crate) fn members(rows: &dyn RowStore) -> Result<Vec<MemberId>> {
    let member = |key: &[u8]| key.first_chunk().map(|number| MemberId(u32::from_be_bytes(*number))).ok_or_else(damaged);
    rows.from(HEADS, &[], usize::MAX)?.iter().map(|(key, _)| member(key)).collect()
}

/// Reads one entry, which must exist.
pub(crate) fn entry(rows: &dyn RowStore, member: MemberId, number: u64) -> Result<JournalEntry> {
    decode_entry(&rows.get(ENTRIES, &entry_key(member, number))?.ok_or_else(damaged)?)
}

pub(crate) fn decode_entry(value: &[u8]) -> Result<JournalEntry> {
    let (hash, json) = value.split_first_chunk::<32>().ok_or_else(damaged)?;
    let entry: JournalEntry = serde_json::from_slice(json).map_err(|cause| damaged().with_source(cause))?;
    Ok(JournalEntry { hash: to_hex(hash), ..entry })
}

impl Balance {
    pub(super) fn decode(key: &[u8], value: &[u8]) -> Result<Self> {
        let mut reader = Reader::new(key);
        let mut read = || {
            reader.u32()?;
            Ok::<_, DecodeError>((ProductCode::get(&mut reader)?, Lot::get(&mut reader)?, SiteId(reader.u64()?)))
        };
        let (product, lot, site) = read().map_err(|cause| damaged().with_source(cause))?;
        Ok(Self { product, lot, site, quantity: decode_u64(value)? })
    }
}

impl Head {
    pub(super) const EMPTY: Self = Self { count: 0, hash: Digest::ZERO };

    pub(crate) fn read(rows: &dyn RowStore, member: MemberId) -> Result<Self> {
        rows.get(HEADS, &member.0.to_be_bytes())?.map_or(Ok(Self::EMPTY), |value| Self::decode(&value))
    }

    pub(super) fn decode(value: &[u8]) -> Result<Self> {
        let (count, hash) = value.split_last_chunk::<32>().ok_or_else(damaged)?;
        Ok(Self { count: decode_u64(count)?, hash: Digest(*hash) })
    }

    /// Returns the head after one more entry.
    pub(super) fn next(self, member: MemberId, json: &[u8]) -> Self {
        let hash = Sha256::digest([DOMAIN, &member.0.to_be_bytes(), &self.hash.0, json].concat());
        Self { count: self.count + 1, hash: Digest(hash.into()) }
    }

    pub(super) fn row(self, member: MemberId) -> RowChange {
        RowChange { table: HEADS, key: member.0.to_be_bytes().to_vec(), value: Some(self.encode()) }
    }

    pub(super) fn encode(self) -> Vec<u8> {
        [&self.count.to_be_bytes()[..], &self.hash.0].concat()
    }
}

pub(super) fn entry_key(member: MemberId, number: u64) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], &number.to_be_bytes()].concat()
}

pub(super) fn decode_u64(bytes: &[u8]) -> Result<u64> {
    bytes.try_into().map(u64::from_be_bytes).map_err(|cause| damaged().with_source(cause))
}

pub(super) fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "the stock journal is damaged")
}

pub(super) const ENTRIES: &str = "stock-entry";
pub(super) const HEADS: &str = "stock-head";
pub(super) const BALANCES: &str = "stock-balance";
pub(super) const BATCH_ENTRIES: &str = "stock-batch-entry";
pub(super) const RECEIVED: &str = "stock-received";
pub(super) const REQUESTS: &str = "stock-request";

const DOMAIN: &[u8] = b"medproof stock journal 1";
pub(crate) const PAGE_SIZE: usize = 1_000;
