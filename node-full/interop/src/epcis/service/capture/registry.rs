//! Ledger lookups for mapping an EPCIS event, answered from the point of view of its sender.

use medproof_basics::error::{NodeError, Result};
use medproof_core::{
    identity::{Lot, MemberId, PackId, ProductCode, Sscc},
    leaf::{HoldFlags, Leaf, ParentUnitId, PriorState, State, StateCode, UnitLocation},
};
use medproof_epcis::mapping::{LedgerLookup, LedgerLot, LedgerPack, LedgerProduct, LedgerUnit, PartyOrLocation};
use medproof_ledger::{
    genesis_file::Role,
    index::{
        HolderAndLocation, LedgerIndex, StockStatus,
        project::{pack_stock_status, unit_stock_status},
    },
};
use medproof_pharmacy::domain::medicines::service::units_of_product;
use std::num::NonZeroU16;

/// A [`LedgerLookup`] backed by the ledger index at one block height.
pub(super) struct IndexedLedgerLookup<'a> {
    pub(super) index: LedgerIndex<'a>,
    pub(super) sender: MemberId,
    pub(super) roles: &'a [Role],
}

impl IndexedLedgerLookup<'_> {
    fn topmost(&self, inside: Option<ParentUnitId>) -> Result<Option<Sscc>> {
        let Some(mut unit) = inside else { return Ok(None) };
        loop {
            match self.index.leaf(&self.index.paths().unit(unit))? {
                Some(Leaf::Unit(leaf)) => match leaf.place {
                    UnitLocation::Inside(above) => unit = above,
                    _ => return Ok(Some(unit.sscc)),
                },
                _ => return Ok(None),
            }
        }
    }

    /// Returns true if the sender holds the item. An item in transit does not count as held until it has been received.
    fn holds(&self, whereabouts: &HolderAndLocation, status: StockStatus) -> bool {
        whereabouts.member == self.sender && status != StockStatus::InTransit
    }
}

impl LedgerLookup for IndexedLedgerLookup<'_> {
    type Error = NodeError;

    fn sender(&self) -> MemberId {
        self.sender
    }

    fn sender_dispenses(&self) -> bool {
        self.roles.iter().any(|role| matches!(role, Role::Hospital | Role::Pharmacy))
    }

    fn pack(&self, pack: &PackId) -> Result<Option<LedgerPack>> {
        let Some(pack) = self.index.canonical_pack(pack)? else { return Ok(None) };
        let path = self.index.paths().pack(&pack);
        let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)? else { return Ok(None) };
        let Some(Leaf::Lot(lot)) = self.index.leaf(&leaf.lot.path(&path))? else { return Ok(None) };
        let whereabouts = self.index.pack_whereabouts(&path, &leaf)?;
        Ok(Some(LedgerPack {
            lot: lot.lot,
            expiry: lot.expiry,
            is_held: self.holds(&whereabouts, pack_stock_status(&leaf)),
            is_quarantined: leaf.state == StateCode::from(State::Quarantined),
            topmost: self.topmost(whereabouts.inside)?,
            pack,
        }))
    }

    fn unit(&self, sscc: Sscc) -> Result<Option<LedgerUnit>> {
        let Some(unit) = self.index.unit(sscc)? else { return Ok(None) };
        let path = self.index.paths().unit(unit);
        let Some(Leaf::Unit(leaf)) = self.index.leaf(&path)? else { return Ok(None) };
        let whereabouts = self.index.unit_whereabouts(&path, &leaf)?;
        Ok(Some(LedgerUnit {
            is_held: self.holds(&whereabouts, unit_stock_status(&leaf)),
            is_quarantined: leaf.state == StateCode::from(State::Quarantined),
            topmost: self.topmost(whereabouts.inside)?,
        }))
    }

    fn lot(&self, product: &ProductCode, lot: &Lot) -> Result<Option<LedgerLot>> {
        let Some((product, _)) = self.index.product(product)? else { return Ok(None) };
        match self.index.leaf(&self.index.paths().lot(&product, lot))? {
            Some(Leaf::Lot(leaf)) => Ok(Some(LedgerLot { product, expiry: leaf.expiry })),
            _ => Ok(None),
        }
    }

    fn product(&self, product: &ProductCode) -> Result<Option<LedgerProduct>> {
        let found = self.index.product(product)?;
        Ok(found.map(|(product, leaf)| LedgerProduct { product, is_issuer: leaf.issuer == self.sender }))
    }

    fn units_per_pack(&self, product: &ProductCode) -> Result<NonZeroU16> {
        units_of_product(&self.index, product)
    }

    fn is_pack_out_of_use(&self, pack: &PackId) -> Result<bool> {
        let path = self.index.paths().pack(pack);
        let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)? else { return Ok(false) };
        Ok(self.index.pack_whereabouts(&path, &leaf)?.member == self.sender && is_out_of_use(leaf.state, leaf.prior))
    }

    fn is_unit_out_of_use(&self, sscc: Sscc) -> Result<bool> {
        let Some(unit) = self.index.unit(sscc)? else { return Ok(false) };
        let path = self.index.paths().unit(unit);
        let Some(Leaf::Unit(leaf)) = self.index.leaf(&path)? else { return Ok(false) };
        if matches!(leaf.place, UnitLocation::Dissolved(_)) {
            return Ok(true);
        }
        Ok(self.index.unit_whereabouts(&path, &leaf)?.member == self.sender && is_out_of_use(leaf.state, leaf.prior))
    }

    /// Finds a member by its GLN on the ledger.
    fn member(&self, party: &PartyOrLocation) -> Result<Option<MemberId>> {
        let Some(gln) = party.gln else { return Ok(None) };
        let gln = format!("{gln:013}");
        let members = self.index.members()?;
        Ok(members.into_iter().find(|(_, info)| info.gln == gln).map(|(member, _)| member))
    }
}

/// Returns true if an item has left the supply chain or is in its holder's quarantine.
fn is_out_of_use(state: StateCode, prior: Option<PriorState>) -> bool {
    matches!(state.known(), Some(State::Dispensed | State::Sample | State::Exported | State::Stolen | State::Destroyed))
        || matches!(prior, Some(PriorState::Held { holds, .. }) if holds.bits() & HoldFlags::QUARANTINE != 0)
}
