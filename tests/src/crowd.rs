//! A large synthetic ledger, so that proofs have a realistic depth.

use crate::{
    ledger::{Ledger, TestValidators},
    rng::Rng,
    stock::{lot, pack, pack_id, parent, product, product_code, unit},
};
use medproof_core::{
    identity::{self, MemberId},
    leaf::{Leaf, PackLocation, UnitLocation},
};

/// The number of packs in one lot.
pub const LOT_PACKS: u32 = 10_000;

/// The number of packs on the pallet that the benchmarks query.
pub const PALLET_PACKS: usize = 1_000;

/// Builds a ledger in which product 1 has `packs` packs, and ten other products have a tenth as many each.
///
/// The first [`PALLET_PACKS`] packs of product 1 are on pallet 1. The others are loose.
pub fn large_ledger(packs: u32, quorum: TestValidators) -> Ledger {
    let mut ledger = Ledger::new("crowd", quorum);
    let mut rng = Rng(20_260_101);
    for n in 2..12 {
        fill(&mut ledger, n, packs / 10, &mut rng);
    }
    fill(&mut ledger, 1, packs, &mut Rng(1));
    let pallet = PackLocation::Inside(parent(1, 1));
    for serial in pallet_serials() {
        let leaf = medproof_core::leaf::Pack { place: pallet, ..pack(&ledger, 1, MemberId(3)) };
        ledger.put_pack(1, &serial, leaf);
    }
    let holder = UnitLocation::Holder(crate::stock::commitment(MemberId(3)));
    ledger.put_unit(1, 1, unit(PALLET_PACKS as u32, holder));
    ledger
}

/// Returns the serials of product 1 that are on the pallet.
pub fn pallet_serials() -> Vec<String> {
    let mut rng = Rng(1);
    (0..PALLET_PACKS).map(|_| rng.serial()).collect()
}

/// Returns the serials of the first `count` loose packs of product 1, that is, packs that are not on the pallet.
pub fn loose_serials(count: usize) -> Vec<String> {
    let mut rng = Rng(1);
    (0..PALLET_PACKS + count).map(|_| rng.serial()).skip(PALLET_PACKS).collect()
}

/// Adds product `n` with `packs` packs and their lots.
fn fill(ledger: &mut Ledger, n: u32, packs: u32, rng: &mut Rng) {
    let code = product_code(n);
    let paths = ledger.paths();
    let mut changes = vec![(paths.product(&code), Leaf::Product(product()))];
    let lots: Vec<_> = (0..packs.div_ceil(LOT_PACKS)).map(lot_leaf).collect();
    changes.extend(lots.iter().map(|lot| (paths.lot(&code, &lot.lot), Leaf::Lot(lot.clone()))));
    let loose = pack(ledger, n, MemberId(4));
    let refs: Vec<_> = lots.iter().map(|lot| paths.lot_ref(&code, &lot.lot)).collect();
    changes.extend((0..packs).map(|index| {
        let lot = refs[(index / LOT_PACKS) as usize];
        (paths.pack(&pack_id(n, &rng.serial())), Leaf::Pack(medproof_core::leaf::Pack { lot, ..loose.clone() }))
    }));
    let changes = changes.into_iter().map(|(path, leaf)| (path, Some(leaf.to_value()))).collect();
    ledger.tree.update(changes).expect("leaves are short");
}

/// Builds the leaf of the lot with the given index. Lot 0 is the default lot, which appears in all test scans.
fn lot_leaf(index: u32) -> medproof_core::leaf::Lot {
    let name = if index == 0 { crate::stock::LOT.to_string() } else { format!("LOT-{index}") };
    medproof_core::leaf::Lot { lot: identity::Lot::new(&name).expect("a lot"), ..lot() }
}
