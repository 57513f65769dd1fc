//! The lying node's chain, with the changes that the answer tests make to it.
//!
//! Product 1 has buckets, and product 2 has none. Both have the dispensed pack `GIVEN-OUT`.

use crate::{
    ledger::Ledger,
    liar::LyingNodeChains,
    stock::{self, gtin, product_code},
};
use medproof_core::{
    identity::{Day, Lot, MemberId},
    leaf::{self, Leaf, Pack, RecordedProduct, ReportedLot, State},
};
use std::sync::LazyLock;

/// The time at which the chain is built: 2026-11-18.
pub const NOW_MS: u64 = 1_795_000_000_000;

/// A chain and the current time.
#[derive(Clone, Debug)]
pub struct World {
    pub chains: LyingNodeChains,
    pub now_ms: u64,
}

impl Default for World {
    fn default() -> Self {
        static START: LazyLock<World> = LazyLock::new(|| {
            let mut world = World { chains: LyingNodeChains::new(NOW_MS), now_ms: NOW_MS };
            world.set_pack(2, "GIVEN-OUT", State::Dispensed);
            world
        });
        START.clone()
    }
}

impl World {
    /// Lets time pass, and adds a block.
    pub fn wait(&mut self, minutes: u64) {
        self.now_ms += minutes * 60_000;
        self.chains.advance(self.now_ms);
    }

    pub fn set_pack(&mut self, n: u32, serial: &str, state: State) {
        let since = Day((self.now_ms / 86_400_000) as u32);
        let pack = Pack { state: state.into(), since, ..stock::pack(self.ledger(), n, MemberId(4)) };
        self.ledger().put_pack(n, serial, pack);
        self.wait(1);
    }

    /// Sets the state of the product's default lot.
    pub fn set_lot(&mut self, n: u32, state: State) {
        self.set_named_lot(n, stock::LOT, state);
    }

    /// Releases a lot as its manufacturer, or sets its state.
    pub fn set_named_lot(&mut self, n: u32, number: &str, state: State) {
        self.put_lot(n, &Leaf::Lot(leaf::Lot { state: state.into(), lot: Lot::new(number).expect("a lot"), ..lot() }));
    }

    /// Adds a hospital's report that the default lot is contaminated.
    pub fn report_lot(&mut self, n: u32) {
        self.put_lot(n, &Leaf::ReportedLot(ReportedLot { lot: lot(), is_recorded: false, reason: 2 }));
    }

    pub fn set_product(&mut self, n: u32, state: State) {
        let product = leaf::Product { state: state.into(), ..self.product(n) };
        self.ledger().put_product(n, product);
        self.wait(1);
    }

    /// Turns the product and its default lot into ones that a hospital recorded.
    pub fn record_product(&mut self, n: u32, lot_state: State) {
        let restricted = (lot_state != State::Active).then(|| (lot_state.into(), lot().lot)).into_iter().collect();
        let recorded =
            RecordedProduct { product: self.product(n), is_taken_over: false, last_expiry: lot().expiry, restricted };
        let path = self.ledger().paths().product(&product_code(n));
        self.ledger().put(path, &Leaf::RecordedProduct(recorded));
        self.put_lot(n, &Leaf::RecordedLot(leaf::Lot { state: lot_state.into(), ..lot() }));
    }

    /// Records further lots of a recorded product. Its leaf lists the last 40 that are not active.
    pub fn record_lots(&mut self, n: u32, lots: &[(&str, State)]) {
        let path = self.ledger().paths().product(&product_code(n));
        let Ok(Leaf::RecordedProduct(mut product)) = Leaf::from_value(&self.ledger().values[&path]) else {
            panic!("product {n} is recorded")
        };
        for (number, state) in lots {
            let leaf = leaf::Lot { lot: Lot::new(number).expect("a lot"), state: (*state).into(), ..lot() };
            product.restricted.retain(|(_, listed)| *listed != leaf.lot);
            product.restricted.extend((*state != State::Active).then(|| (leaf.state, leaf.lot.clone())));
            let lot_path = self.ledger().paths().lot(&product_code(n), &leaf.lot);
            self.ledger().put(lot_path, &Leaf::RecordedLot(leaf));
        }
        product.restricted.drain(..product.restricted.len().saturating_sub(RecordedProduct::MAX_RESTRICTED));
        self.ledger().put(path, &Leaf::RecordedProduct(product));
        self.wait(1);
    }

    fn put_lot(&mut self, n: u32, leaf: &Leaf) {
        let number = if let Leaf::Lot(leaf) = leaf { leaf.lot.clone() } else { lot().lot };
        let path = self.ledger().paths().lot(&product_code(n), &number);
        self.ledger().put(path, leaf);
        self.wait(1);
    }

    fn product(&self, n: u32) -> leaf::Product {
        let ledger = &self.chains.old.ledger;
        let leaf = Leaf::from_value(&ledger.values[&ledger.paths().product(&product_code(n))]);
        let Ok(Leaf::Product(product)) = leaf else { panic!("product {n} is registered") };
        product
    }

    const fn ledger(&mut self) -> &mut Ledger {
        &mut self.chains.now.ledger
    }
}

/// Returns a pack's code without batch or expiry date.
pub fn pack_code(n: u32, serial: &str) -> String {
    format!("https://id.gs1.org/01/{}/21/{serial}", gtin(n))
}

pub fn batch_code(n: u32, lot: &str) -> String {
    format!("https://id.gs1.org/01/{}/10/{lot}", gtin(n))
}

/// Returns the EAN-13 that a shop scans.
pub fn product_barcode(n: u32) -> String {
    gtin(n)[1..].into()
}

fn lot() -> leaf::Lot {
    leaf::Lot { expiry: Day((NOW_MS / 86_400_000) as u32 + 900), ..stock::lot() }
}
