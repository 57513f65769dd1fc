//! The stored form of the journal and its balances.
//!
//! ```text
//! hash(0) = 32 zero bytes
//! hash(n) = SHA-256("medproof stock journal 1" ‖ member u32 ‖ hash(n − 1) ‖ JSON of entry n)
//! ```

use crate::domain::stock::counted::types::JournalEntry;
use medproof_basics::{
    db::{Compressed, Readable, Table},
    error::Result,
    keyring::to_hex,
    struct_codec,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_rules::body::SiteId;
use medproof_store::StoreView;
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
pub struct Head {
    /// The number of entries.
    pub count: u64,
    pub(crate) hash: Digest,
}

/// Lists the balances of `member` that are not zero, grouped by product and batch. `product` may be an alias.
pub fn balances(
    node: &Node,
    member: MemberId,
    product: Option<&ProductCode>,
    lot: Option<&Lot>,
) -> Result<Vec<Balance>> {
    balances_in(&node.view(), member, product, lot)
}

/// Like [`balances`], at one view.
pub(crate) fn balances_in(
    view: &StoreView,
    member: MemberId,
    product: Option<&ProductCode>,
    lot: Option<&Lot>,
) -> Result<Vec<Balance>> {
    let canonical = product.map(|product| LedgerIndex::new(view).product(product)).transpose()?;
    let rows = match (canonical, lot) {
        (None, _) => BALANCES.under(view, &member),
        (Some(None), _) => return Ok(Vec::new()),
        (Some(Some((product, _))), None) => BALANCES.under(view, &(member, product)),
        (Some(Some((product, _))), Some(lot)) => BALANCES.under(view, &(member, product, lot.clone())),
    };
    let balance = |((_, product, lot, site), quantity)| Balance { product, lot, site, quantity };
    let mut found = rows.map(|row| row.map(balance)).collect::<Result<Vec<_>>>()?;
    found.retain(|balance| lot.is_none_or(|lot| *lot == balance.lot));
    Ok(found)
}

/// Iterates over the journal of `member`, oldest first, starting after the entry `after`. Pass 0 for all entries.
pub fn entries(node: &Node, member: MemberId, after: u64) -> impl Iterator<Item = Result<JournalEntry>> {
    stored_entries(&**node.ledger(), member, after).map(|value| decode_entry(&value?))
}

/// Iterates over the stored values of the entries after `after`.
pub fn stored_entries(
    rows: &(impl Readable + ?Sized),
    member: MemberId,
    after: u64,
) -> impl Iterator<Item = Result<Vec<u8>>> {
    ENTRIES.under(rows, &member).after(Some(&(member, after))).values()
}

/// Returns true if `member` has any counted stock at a location.
pub(crate) fn has_stock_at(rows: &impl Readable, member: MemberId, site: SiteId) -> Result<bool> {
    let mut keys = BALANCES.under(rows, &member).keys();
    Ok(keys.find(|key| key.as_ref().map_or(true, |key| key.3 == site)).transpose()?.is_some())
}

/// Lists the batches of a product that `member` has ever received without serials.
pub(crate) fn received_lots(rows: &impl Readable, member: MemberId, product: &ProductCode) -> Result<Vec<Lot>> {
    RECEIVED.under(rows, &(member, product.clone())).keys().map(|key| Ok(key?.2)).collect()
}

/// Lists the members that have a journal.
pub fn members(rows: &(impl Readable + ?Sized)) -> Result<Vec<MemberId>> {
    HEADS.all(rows).keys().collect()
}

/// Reads one entry, which must exist.
pub fn entry(rows: &(impl Readable + ?Sized), member: MemberId, number: u64) -> Result<JournalEntry> {
    decode_entry(&ENTRIES.require(rows, &(member, number))?)
}

/// Decodes the stored value of an entry.
pub fn decode_entry(value: &[u8]) -> Result<JournalEntry> {
    let (hash, json) = value.split_first_chunk::<32>().ok_or_else(|| ENTRIES.damaged())?;
    let entry: JournalEntry = serde_json::from_slice(json).map_err(|cause| ENTRIES.damaged().with_source(cause))?;
    Ok(JournalEntry { hash: to_hex(hash), ..entry })
}

impl Head {
    pub(super) const EMPTY: Self = Self { count: 0, hash: Digest::ZERO };

    /// Reads the head of a member's journal.
    pub fn read(rows: &(impl Readable + ?Sized), member: MemberId) -> Result<Self> {
        Ok(HEADS.get(rows, &member)?.unwrap_or(Self::EMPTY))
    }

    /// Returns the head after one more entry.
    pub(super) fn next(self, member: MemberId, json: &[u8]) -> Self {
        let hash = Sha256::digest([DOMAIN, &member.0.to_be_bytes(), &self.hash.0, json].concat());
        Self { count: self.count + 1, hash: Digest(hash.into()) }
    }
}

struct_codec!(Head { count, hash });

/// Entries by number. A value is the entry's hash, followed by the [`JournalEntry`] as JSON without it.
pub(super) const ENTRIES: Table<(MemberId, u64), Compressed<Vec<u8>, 32>> = Table::new("stock-entry");
pub(super) const HEADS: Table<MemberId, Head> = Table::new("stock-head");

/// The number of packs on hand, if there are any.
pub(super) const BALANCES: Table<(MemberId, ProductCode, Lot, SiteId), u64> = Table::new("stock-balance");

/// The number of base units that the opened pack of a balance lacks, if there is one.
pub(super) const OPENED: Table<(MemberId, ProductCode, Lot, SiteId), u64> = Table::new("stock-opened");
/// The numbers of each batch's entries.
pub(crate) const BATCH_ENTRIES: Table<(MemberId, ProductCode, Lot, u64), ()> = Table::new("stock-batch-entry");

/// The batches that have a receipt.
pub(super) const RECEIVED: Table<(MemberId, ProductCode, Lot), ()> = Table::new("stock-received");

/// The numbers of the first and last entry of each request, by its ID and the name of the operation.
pub(super) const REQUESTS: Table<(MemberId, Digest, String), (u64, u64)> = Table::new("stock-request");

const DOMAIN: &[u8] = b"medproof stock journal 1";
/// Maximum number of entries in one page.
pub const PAGE_SIZE: usize = 1_000;
