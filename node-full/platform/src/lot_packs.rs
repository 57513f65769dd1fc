//! The projection that lets a recall read a lot's packs without reading all packs of its product.

use crate::{
    history,
    projection::{Cursor, Projection, events_of},
};
use medproof_basics::{db::Transaction, error::Result};
use medproof_core::{
    identity::{PackId, Serial},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::{Act, number};

/// The projection of the events that give packs their lot. Readers need not wait for it.
pub struct LotPacks;

impl Projection for LotPacks {
    fn cursor(&self) -> Cursor {
        Cursor::new("lot-pack-cursor", "lot-pack")
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::PACK_REGISTER, number::PACK_RECORD, number::PACK_LOT_CORRECT], first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let at = LeafIndex(position);
        let act = history::act_at(index, at)?;
        match &act {
            Act::PackRegister(new) | Act::PackRecord(new) => {
                let pack = |serial: &Serial| PackId { product: new.product.clone(), serial: serial.clone() };
                index.note_lot_packs(tx, at, &new.lot, &Vec::from_iter(new.serials.iter().map(pack)))
            }
            Act::PackLotCorrect(fields) => history::packs_of(&act)
                .chunk_by(|one, next| one.product == next.product)
                .try_for_each(|packs| index.note_lot_packs(tx, at, &fields.lot, packs)),
            _ => Ok(()),
        }
    }
}
