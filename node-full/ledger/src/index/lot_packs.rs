//! Queries on all packs of a lot, as a recall needs them.

use super::{
    LedgerIndex, StockStatus,
    project::{pack_parent, pack_stock_status, unit_parent, unit_stock_status},
    tables,
};
use medproof_basics::{
    code::Code,
    db::{Table, Transaction},
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    leaf::{self, Leaf, StateCode},
    log::LeafIndex,
    state::{Path, Prefix},
};
use std::collections::{BTreeSet, HashSet};

/// A pack's holder and status, taking the units around it into account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PackStanding {
    /// The member that holds the pack, or that held it last.
    pub holder: MemberId,
    /// The status under which the stock counts the pack.
    pub status: StockStatus,
    /// The worst state of the pack and its units.
    pub state: StateCode,
}

impl LedgerIndex<'_> {
    /// Calls `visit` with the path and leaf of each pack of `lots`. `product` must be the canonical code.
    ///
    /// It reads all packs of the product unless [`Self::note_lot_packs`] has been told about all of these.
    pub fn each_pack(
        &self,
        product: &ProductCode,
        lots: &[Lot],
        mut visit: impl FnMut(&Path, &leaf::Pack) -> Result,
    ) -> Result {
        match self.noted_packs(product, lots)? {
            Some(packs) => packs.iter().try_for_each(|(path, pack)| visit(path, pack)),
            None => self.scan_product(product, lots, &mut visit),
        }
    }

    /// Notes that the event at `position` gave these packs the lot. They must be of one product.
    pub fn note_lot_packs(&self, tx: &Transaction<'_>, position: LeafIndex, lot: &Lot, packs: &[PackId]) -> Result {
        let Some(first) = packs.first() else { return Ok(()) };
        let hint = |pack| {
            self.paths().pack(pack).as_bytes().iter().skip(PRODUCT_BYTES).take(HINT_BYTES).copied().collect::<Vec<_>>()
        };
        LOT_PACKS.insert(tx, &(first.product.clone(), lot.clone(), position), &packs.iter().flat_map(hint).collect())
    }

    /// Reads the lots' noted packs. Returns `None` unless they are as many as the stock counts, which shows that none is
    /// missing.
    fn noted_packs(&self, product: &ProductCode, lots: &[Lot]) -> Result<Option<Vec<(Path, leaf::Pack)>>> {
        let start = self.product_prefix(product)?;
        let mut firsts = BTreeSet::new();
        let mut counted = 0;
        for lot in BTreeSet::from_iter(lots) {
            counted += self.stock(Some(product), Some(lot))?.iter().map(|row| row.packs).sum::<u64>();
            if counted > MAX_NOTED_PACKS {
                return Ok(None);
            }
            for hints in LOT_PACKS.under(self.view(), &(product.clone(), lot.clone())).values() {
                for hint in hints?.chunks(HINT_BYTES) {
                    let mut path = *start.first().as_bytes();
                    path.iter_mut().skip(PRODUCT_BYTES).zip(hint).for_each(|(to, from)| *to = *from);
                    firsts.insert(Path::new(path));
                }
            }
        }
        let wanted: HashSet<_> = lots.iter().map(|lot| self.paths().lot_ref(product, lot)).collect();
        let mut packs = Vec::<(Path, leaf::Pack)>::with_capacity(firsts.len());
        for first in &firsts {
            let Some((path, value)) = self.view().leaves_from(first, 1)?.pop() else { continue };
            if start.contains(&path) && packs.last().is_none_or(|(last, _)| *last != path) {
                packs.extend(decode_pack(&value)?.filter(|pack| wanted.contains(&pack.lot)).map(|pack| (path, pack)));
            }
        }
        Ok((packs.len() as u64 == counted).then_some(packs))
    }

    fn product_prefix(&self, product: &ProductCode) -> Result<Prefix> {
        let serial = Serial::new("0").map_err(|_| NodeError::new(Code::NodeState))?;
        Ok(Prefix::new(&self.paths().pack(&PackId { product: product.clone(), serial }), 8 * PRODUCT_BYTES as u8))
    }

    /// Reads all pack leaves of the product, one page at a time. They are adjacent in the state tree.
    fn scan_product(
        &self,
        product: &ProductCode,
        lots: &[Lot],
        visit: &mut dyn FnMut(&Path, &leaf::Pack) -> Result,
    ) -> Result {
        let wanted: HashSet<_> = lots.iter().map(|lot| self.paths().lot_ref(product, lot)).collect();
        let prefix = self.product_prefix(product)?;
        let mut last = None;
        loop {
            let mut page = self.view().leaves_from(&last.unwrap_or(*prefix.first()), PAGE_SIZE)?;
            page.retain(|(path, _)| prefix.contains(path) && Some(*path) != last);
            let Some((end, _)) = page.last() else { return Ok(()) };
            last = Some(*end);
            for (path, value) in &page {
                if let Some(pack) = decode_pack(value)?.filter(|pack| wanted.contains(&pack.lot)) {
                    visit(path, &pack)?;
                }
            }
        }
    }

    /// Returns the lot of a registered pack. `pack` must be the canonical id.
    pub fn lot_of(&self, pack: &PackId) -> Result<Option<leaf::Lot>> {
        let path = self.paths().pack(pack);
        let Some(Leaf::Pack(leaf)) = self.leaf(&path)? else { return Ok(None) };
        Ok(if let Some(Leaf::Lot(lot)) = self.leaf(&leaf.lot.path(&path))? { Some(lot) } else { None })
    }

    /// Returns the holder and status of the pack at `path`.
    pub fn pack_standing(&self, path: &Path, pack: &leaf::Pack) -> Result<PackStanding> {
        let (mut status, mut state, mut parent) = (pack_stock_status(pack), pack.state, pack_parent(pack));
        while let Some(unit) = parent {
            let Some(Leaf::Unit(unit)) = self.leaf(&self.paths().unit(unit))? else {
                return Err(NodeError::new(Code::NodeState).with("leaf", "unit"));
            };
            (status, state, parent) = (status.max(unit_stock_status(&unit)), state.max(unit.state), unit_parent(&unit));
        }
        Ok(PackStanding { holder: self.pack_whereabouts(path, pack)?.member, status, state })
    }

    /// Returns the sender of the event of `kind` at a log index, without reading the event.
    pub fn sender(&self, kind: EventKind, index: LeafIndex) -> Result<MemberId> {
        let key = tables::pair_key(&kind.0.to_be_bytes(), &index.0.to_be_bytes());
        let member = self.view().row(tables::KIND, &key)?.and_then(|bytes| bytes.try_into().ok());
        let member = member.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", tables::KIND))?;
        Ok(MemberId(u32::from_be_bytes(member)))
    }
}

/// Decodes a leaf. Returns `None` for an alias or a retired pack.
fn decode_pack(value: &[u8]) -> Result<Option<leaf::Pack>> {
    let leaf = Leaf::from_value(value).map_err(|_| NodeError::new(Code::NodeState).with("leaf", "unread"))?;
    Ok(if let Leaf::Pack(pack) = super::as_ordinary(leaf) { Some(pack) } else { None })
}

/// For each event that gave packs a lot, the first [`HINT_BYTES`] in which their paths differ. The rows are hints, which
/// readers check against the leaves.
const LOT_PACKS: Table<(ProductCode, Lot, LeafIndex), Vec<u8>> = Table::new("lot-pack");

/// The number of leading bytes that the paths of all packs of a product share.
const PRODUCT_BYTES: usize = 4;
const HINT_BYTES: usize = 8;

/// Maximum number of packs that are read by their hints. A reader holds all of their leaves in memory.
const MAX_NOTED_PACKS: u64 = 100_000;

const PAGE_SIZE: usize = 1_000;
