//! Queries on all packs of a lot, as a recall needs them.

use super::{
    LedgerIndex, StockStatus, lot_cache,
    project::{pack_parent, pack_stock_status, unit_parent, unit_stock_status},
    tables,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    leaf::{self, Leaf, StateCode},
    log::LeafIndex,
    state::{Path, Prefix},
};
use std::collections::HashSet;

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
    /// The first call for a lot reads all packs of the product. Later ones read only the lot's, until it gains a pack.
    pub fn each_pack(
        &self,
        product: &ProductCode,
        lots: &[Lot],
        mut visit: impl FnMut(&Path, &leaf::Pack) -> Result,
    ) -> Result {
        let [lot] = lots else { return self.scan_product(product, lots, &mut visit) };
        let lot_path = self.paths().lot(product, lot);
        if let Some(packs) = self.cached_packs(product, lot, &lot_path)? {
            return packs.iter().try_for_each(|(path, pack)| visit(path, pack));
        }
        let mut paths = Vec::new();
        self.scan_product(product, lots, &mut |path, pack| {
            paths.push(*path);
            visit(path, pack)
        })?;
        lot_cache::insert(lot_path, paths);
        Ok(())
    }

    /// Reads the packs at the lot's cached paths. Returns `None` unless they are as many as the stock counts for the lot,
    /// which shows that none is missing.
    fn cached_packs(
        &self,
        product: &ProductCode,
        lot: &Lot,
        lot_path: &Path,
    ) -> Result<Option<Vec<(Path, leaf::Pack)>>> {
        let Some(paths) = lot_cache::get(lot_path) else { return Ok(None) };
        let mut packs = Vec::with_capacity(paths.len());
        for path in paths.iter() {
            let pack = self.view().leaf(path)?.map(|value| decode_pack(&value)).transpose()?.flatten();
            packs.extend(pack.filter(|pack| pack.lot.path(path) == *lot_path).map(|pack| (*path, pack)));
        }
        let counted: u64 = self.stock(Some(product), Some(lot))?.iter().map(|row| row.packs).sum();
        Ok((packs.len() as u64 == counted).then_some(packs))
    }

    /// Reads all pack leaves of the product, one page at a time. They are adjacent in the state tree.
    fn scan_product(
        &self,
        product: &ProductCode,
        lots: &[Lot],
        visit: &mut dyn FnMut(&Path, &leaf::Pack) -> Result,
    ) -> Result {
        let wanted: HashSet<_> = lots.iter().map(|lot| self.paths().lot_ref(product, lot)).collect();
        let serial = Serial::new("0").map_err(|_| NodeError::new(Code::NodeState))?;
        let prefix = Prefix::new(&self.paths().pack(&PackId { product: product.clone(), serial }), PRODUCT_BITS);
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

/// The number of leading bits that the paths of all packs of a product share.
const PRODUCT_BITS: u8 = 32;

const PAGE_SIZE: usize = 1_000;
