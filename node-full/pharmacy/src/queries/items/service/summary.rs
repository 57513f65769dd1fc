//! Short descriptions of batches, packs and units.

use super::{Viewer, index_error};
use crate::{
    domain::{
        medicines::{service::own, types::MedicineInfo},
        restrictions::{notices::covering, usability::Usability},
        scanned::item_name,
    },
    queries::items::types::{BatchSummary, ItemSummary},
};
use medproof_basics::{
    clock::format_day,
    error::{NodeError, Result},
};
use medproof_core::{
    identity::{Lot, MemberId, PackId, ProductCode, ProductCodeScheme},
    leaf::{self, Leaf, State, UnitLocation},
    scan::write::with_check_digit,
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem};
use medproof_platform::{
    api::names::{product_text, state_name},
    submit::unpacking::enclosing,
};
use medproof_rules::Rule;

impl Viewer<'_> {
    /// Describes a batch. `product` must be the canonical code.
    pub fn batch(&self, product: &ProductCode, lot: &Lot) -> Result<BatchSummary> {
        let (index, leaf) = (self.index(), self.lot(product, lot)?);
        let notice = covering(&index, self.member(), (product, Some(lot)))?;
        let restrictions = Usability::new(self.submitter.node, index, self.member()).restrictions(product, lot)?;
        let expiry = own::expiry(&index, self.member(), product, &leaf)?;
        let state = leaf.state.max(self.product(product)?.1.state);
        Ok(BatchSummary {
            product: product_text(product),
            info: own::info(&index, self.member(), product)?.as_ref().map(MedicineInfo::from),
            lot: lot.as_str().to_owned(),
            printed_lot: own::printed_lot(index.view(), &(self.member(), product.clone(), lot.clone()))?,
            expiry: if expiry == own::UNKNOWN_EXPIRY { String::new() } else { format_day(expiry) },
            is_expired: expiry < self.submitter.node.earliest_valid_expiry(),
            restrictions: restrictions.iter().map(|restriction| restriction.code().as_str().to_owned()).collect(),
            is_reported: index.recall_reports(product, lot)?.open().next().is_some(),
            state: state_name(if restrictions.iter().any(|found| found.is_recall() && !found.is_direct()) {
                State::Recalled.into()
            } else {
                state
            })
            .to_owned(),
            notice,
        })
    }

    /// Describes an item with its batch, but without its ward.
    pub(crate) fn item_with_batch(&self, item: &CanonicalItem) -> Result<ItemSummary> {
        let (index, summary) = (self.index(), self.item(item)?);
        let CanonicalItem::Pack(pack) = item else { return Ok(summary) };
        let lot = index.item(&item.path(&index.paths()))?.and_then(|row| row.lot).ok_or_else(index_error)?;
        Ok(ItemSummary { batch: Some(self.batch(&pack.product, &lot)?), ..summary })
    }

    /// Returns the member that has an item, had it last, or is to receive it.
    pub(crate) fn holder(&self, item: &CanonicalItem) -> Result<MemberId> {
        let index = self.index();
        let path = item.path(&index.paths());
        match index.leaf(&path)? {
            Some(Leaf::Pack(pack)) => Ok(index.pack_whereabouts(&path, &pack)?.member),
            Some(Leaf::Unit(unit)) => Ok(index.unit_whereabouts(&path, &unit)?.member),
            _ => Err(NodeError::new(Rule::PackRetired)),
        }
    }

    /// Describes an item without its batch and ward.
    pub(super) fn item(&self, item: &CanonicalItem) -> Result<ItemSummary> {
        let index = self.index();
        let path = item.path(&index.paths());
        let state = match index.leaf(&path)? {
            Some(Leaf::Pack(pack)) => state_name(index.pack_standing(&path, &pack)?.state),
            Some(Leaf::Unit(unit)) if matches!(unit.place, UnitLocation::Dissolved(_)) => "unpacked",
            Some(Leaf::Unit(unit)) => {
                state_name(enclosing(&index, item)?.iter().map(|outer| outer.leaf.state).fold(unit.state, Ord::max))
            }
            _ => return Err(NodeError::new(Rule::PackRetired)),
        };
        let code = match item {
            CanonicalItem::Pack(pack) => pack_code(&index, pack)?,
            CanonicalItem::Unit(unit) => Some(format!("]C100{}", unit.sscc.digits())),
        };
        Ok(ItemSummary {
            name: item_name(&item.clone().into()),
            code,
            state: state.to_owned(),
            batch: None,
            ward: None,
        })
    }

    pub(super) fn lot(&self, product: &ProductCode, lot: &Lot) -> Result<leaf::Lot> {
        let index = self.index();
        match index.leaf(&index.paths().lot(product, lot))? {
            Some(Leaf::Lot(leaf)) => Ok(leaf),
            _ => Err(NodeError::new(Rule::LotAbsent)),
        }
    }
}

/// Writes a scan for a pack, with the first of its product's codes that a barcode can carry. The symbology
/// identifier marks it as exact: in typed text, look-alike characters could name another pack.
fn pack_code(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<String>> {
    let serial = pack.serial.as_str();
    let gs1 = |gtin: &str| format!("]d201{gtin}21{serial}");
    let write = |product: &ProductCode| match product.scheme() {
        ProductCodeScheme::Gtin => Some(gs1(product.code())),
        ProductCodeScheme::Pzn => with_check_digit(&[NTIN_PREFIX, product.code()].concat()).map(|ntin| gs1(&ntin)),
        ProductCodeScheme::China if serial.len() == TRACE_SERIAL_LEN => Some([product.code(), serial].concat()),
        _ => None,
    };
    match write(&pack.product) {
        None => Ok(index.aliases(&pack.product)?.iter().find_map(write)),
        code => Ok(code),
    }
}

/// The digits that precede a PZN in its GTIN form.
const NTIN_PREFIX: &str = "04150";

/// The length of the serial in a Chinese trace code.
const TRACE_SERIAL_LEN: usize = 13;
