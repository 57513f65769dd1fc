//! Builds the events that register a list's new entries.

use super::plan::{ImportPlan, RowOutcome};
use medproof_core::identity::{Lot, ProductCode, Serial};
use medproof_rules::body::{Act, HoldReason, LotCorrection, LotRelease, PackRegister, ProductRecord, ProductRegister};
use std::{collections::BTreeMap, num::NonZeroU16};

/// One event of an import, with the first list row that needs this event.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::exhaustive_structs, reason = "an event and its row")]
pub struct ImportStep {
    /// The row number.
    pub row: u32,
    /// Number of products, lots or packs that it registers.
    pub count: usize,
    /// The action.
    pub act: Act,
}

impl ImportPlan {
    /// Returns the events in three groups: products, lots and packs. Each group must be committed before the next is
    /// sent.
    pub fn steps(&self) -> [Vec<ImportStep>; 3] {
        let new = |outcome: &RowOutcome| *outcome == RowOutcome::New;
        let products =
            self.list.products.iter().zip(&self.products).enumerate().filter(|(_, (_, outcome))| new(outcome));
        let products = products.filter_map(|(position, (listed, _))| {
            let (product, info) = (listed.code.clone(), listed.info.clone()?);
            let act = if self.is_outside(position) {
                Act::ProductRecord(ProductRecord { product, info })
            } else {
                Act::ProductRegister(ProductRegister { product, info, random_serials: false })
            };
            Some(ImportStep { row: listed.row, count: 1, act })
        });
        let lots = self.list.lots.iter().zip(&self.lots).filter(|(_, outcome)| new(outcome)).filter_map(|(lot, _)| {
            let (product, expiry) = (self.codes.get(lot.product)?.clone(), lot.expiry?);
            let is_outside = self.is_outside(lot.product);
            let (row, lot, reason) = (lot.row, lot.lot.clone(), HoldReason::Mistake);
            let act = match self.corrected.get(&(product.clone(), lot.clone())).copied() {
                Some(previous) => Act::LotCorrect(LotCorrection { product, lot, previous, expiry, reason }),
                None if is_outside => Act::LotRecord(LotRelease { product, lot, expiry }),
                None => Act::LotRelease(LotRelease { product, lot, expiry }),
            };
            Some(ImportStep { row, count: 1, act })
        });
        [products.collect(), lots.collect(), self.pack_steps()]
    }

    fn pack_steps(&self) -> Vec<ImportStep> {
        let mut of_lots: BTreeMap<usize, (u32, Vec<Serial>)> = BTreeMap::new();
        for (pack, _) in self.list.packs.iter().zip(&self.packs).filter(|(_, outcome)| **outcome == RowOutcome::New) {
            let Some(lot) = pack.lot.filter(|_| !self.is_outside(pack.product)) else { continue };
            let (first_row, serials) = of_lots.entry(lot).or_insert_with(|| (pack.row, Vec::new()));
            *first_row = pack.row.min(*first_row);
            serials.push(pack.serial.clone());
        }
        let mut steps = Vec::new();
        for (place, (row, serials)) in of_lots {
            let Some(lot) = self.list.lots.get(place) else { continue };
            let Some((code, units)) = self.codes.get(lot.product).zip(self.units.get(lot.product)) else { continue };
            steps.extend(serials.chunks(MAX_SERIALS).map(|part| step(row, code, &lot.lot, *units, part)));
        }
        steps
    }
}

fn step(row: u32, product: &ProductCode, lot: &Lot, quantity: NonZeroU16, serials: &[Serial]) -> ImportStep {
    let (product, lot, count) = (product.clone(), lot.clone(), serials.len());
    let act = PackRegister { product, lot, quantity, serials: serials.to_vec() };
    ImportStep { row, count, act: Act::PackRegister(act) }
}

/// Maximum serials per event.
const MAX_SERIALS: usize = 10_000;
