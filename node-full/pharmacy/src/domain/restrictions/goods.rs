//! The goods that a restriction is matched against.

use crate::domain::medicines::service::own;
use medproof_core::{
    coverage::ItemLabel,
    identity::{Lot, ProductCode, Serial},
    info::ProductInfo,
};

/// Goods of one medicine.
#[derive(Clone, Default)]
pub(crate) struct Goods {
    /// The member's codes for the medicine, starting with the one on the goods.
    pub(crate) products: Vec<ProductCode>,
    /// The batch number as it is spelt.
    pub(crate) lot: Option<Lot>,
    pub(crate) label: ItemLabel,
    pub(crate) extent: Extent,
    /// The details of a medicine that the ledger does not have yet.
    pub(crate) info: Option<ProductInfo>,
}

impl Goods {
    /// Narrows a batch to some of its units.
    pub(crate) fn units(mut self, serial: Option<Serial>) -> Self {
        self.label.serial = serial;
        Self { extent: Extent::Units, ..self }
    }

    pub(super) fn spellings(&self) -> impl Iterator<Item = (&ProductCode, Lot)> {
        let lots = || self.lot.iter().flat_map(own::spellings);
        self.products.iter().flat_map(move |product| lots().map(move |lot| (product, lot)))
    }
}

/// The amount of goods that a question is about.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Extent {
    /// A whole batch, which a recalled serial does not block.
    #[default]
    Batch,
    /// Units that somebody wants to receive or hand out.
    Units,
    /// Units that a patient has got.
    Given,
}
