//! The pack that visitors recall on the start page. No sample in [`crate::outcomes`] shares its lot, so a recall
//! leaves their verdicts as they are.

use crate::{
    outcomes::label,
    region::{self, MAX_MEDICINES, SeededRng},
    year::PACKS_PER_PALLET,
};
use medproof_basics::error::Result;
use medproof_core::identity::PackId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use serde::Serialize;

/// A pack, and the lot that a recall must name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RecallablePack {
    /// The text of the scan.
    pub scan: String,
    /// The product's GTIN-14.
    pub product: String,
    /// The lot number.
    pub lot: String,
}

/// Finds the pack from the seed and the ledger, so that it also works in a folder that an earlier release made.
pub fn find(node: &Node) -> Result<Option<RecallablePack>> {
    let mut serials = SeededRng::new("serials");
    for _ in 0..LOT_INDEX * PACKS_PER_PALLET + PACK_INDEX {
        serials.bytes();
    }
    let (serial, lot) = (serials.serial()?, format!("D{LOT_INDEX:04}"));
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for medicine in region::medicines(MAX_MEDICINES)? {
        let pack = PackId { product: medicine.code, serial: serial.clone() };
        if index.leaf(&index.paths().pack(&pack))?.is_none() {
            continue;
        }
        let expiry = index.lots(&pack.product)?.iter().find(|it| it.lot.as_str() == lot).map(|it| it.expiry);
        return Ok(expiry.map(|expiry| RecallablePack {
            scan: label(&pack, &lot, expiry),
            product: medicine.gtin,
            lot,
        }));
    }
    Ok(None)
}

/// The first lot without an incident or a sample.
const LOT_INDEX: usize = 4;

/// A loose pack of the lot's third customer, which is the demo's hospital.
const PACK_INDEX: usize = 620;
