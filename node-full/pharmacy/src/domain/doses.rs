//! Works out which of a member's goods a patient's record names.

use super::restrictions::{
    goods::{Extent, Goods},
    letters::keys::{compared_info, keys_of},
};
use crate::domain::{
    medicines::service::{links, synonyms},
    prescriptions::codes,
    restrictions::{boxes, usability::lot_in_record},
    scanned,
};
use medproof_basics::{
    identifiers::{named_products, parse_typed_product},
    search::{
        medicine_keys,
        name_kind::{NameKind, NameKinds},
    },
};
use medproof_core::{
    coverage::{ItemLabel, LotKey},
    identity::{Lot, MemberId, PackId, ProductCode},
    scan::ScanTarget,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_records::GivenBatch;
use std::collections::BTreeSet;

/// The medicine in one dispensing or vaccination.
pub(crate) struct Dose {
    /// The products that the record names, by their canonical codes.
    pub(crate) products: BTreeSet<ProductCode>,
    /// True if the hospital's own code maps to `products`, of which the patient got only one.
    pub(crate) is_mapped: bool,
    /// True if one of `products` is on the ledger, and the record's name does not contradict its mapping.
    pub(crate) has_known_code: bool,
    /// The generic name that staff have given to the record's name.
    pub(crate) synonym: Option<String>,
    /// The keys of the medicine's names.
    pub(crate) keys: Vec<String>,
    pub(crate) pack: Option<PackId>,
    /// The batch, date and serial, without the products.
    pub(crate) goods: Goods,
}

impl Dose {
    pub(crate) fn read(index: &LedgerIndex<'_>, member: MemberId, given: &GivenBatch) -> Result<Self, Problem> {
        let label = ItemLabel::of_lot(&given.lot);
        let lot = lot_in_record(&given.lot).filter(|_| label.lot.is_some());
        let mut goods = Goods { lot, label, extent: Extent::Given, ..Goods::default() };
        goods.label.expiry = given.expiry.as_deref().and_then(medproof_lists::day);
        let mut products: Vec<_> = given.codes.iter().flat_map(|code| named_products(code)).collect();
        let mut pack = None;
        for text in given.identifiers.iter().chain(given.other_codes.iter().map(|(_, code)| code)) {
            let Ok(reading) = scanned::read_new(index, text) else { continue };
            let ScanTarget::Pack(packs) = &reading.target else { continue };
            let found = scanned::known_pack(index, packs)?;
            // A hospital's own running number can look like a trace code.
            if !products.contains(&found.product) && index.product(&found.product)?.is_none() && !text.starts_with('(')
            {
                continue;
            }
            let pack = pack.insert(found);
            products.push(pack.product.clone());
            goods.label.serial = Some(pack.serial.clone());
            if goods.label.lot.is_none() {
                goods.lot = boxes::batch(index, member, pack)?.or(reading.lot);
                goods.label.lot = goods.lot.as_ref().map(LotKey::from);
            }
            break;
        }
        let is_mapped = products.is_empty();
        for (system, code) in given.other_codes.iter().filter(|_| is_mapped) {
            match codes::find(index.view(), member, system, code)? {
                Some(found) => products.extend(found.products.iter().filter_map(|it| parse_typed_product(&it.product))),
                // Hospital systems also write a GTIN under a system of their own.
                None => {
                    let known = parse_typed_product(code).map(|code| index.product(&code)).transpose()?.flatten();
                    products.extend(known.map(|(product, _)| product));
                }
            }
        }
        let products: BTreeSet<_> =
            products.iter().map(|code| links::canonical(index, code)).collect::<Result<_, _>>()?;
        let mut keys = given.medicine_keys();
        let may_contradict = is_mapped && NameKinds::of(&given.names).0.contains(&Some(NameKind::Generic));
        let mut has_known_code = false;
        for product in &products {
            let Some(info) = compared_info(index, member, product)? else { continue };
            has_known_code |=
                !may_contradict || !keys_of(product, Some(&info)).is_disjoint(&medicine_keys::counterparts(&keys));
        }
        let synonym =
            if has_known_code { None } else { synonyms::generic_name(index.view(), member, given.stated_name())? };
        keys.extend(synonym.iter().flat_map(|name| medicine_keys::of_name(name)));
        keys.extend(products.iter().flat_map(medicine_keys::of_code));
        Ok(Self { products, is_mapped, has_known_code, synonym, keys, pack, goods })
    }

    /// Returns the batch number if it may tell the medicine, because neither a code nor a synonym does.
    pub(crate) fn telling_batch(&self) -> Option<&Lot> {
        self.goods.lot.as_ref().filter(|_| self.products.is_empty() && self.synonym.is_none())
    }

    /// Describes the dose as goods of one product.
    pub(crate) fn as_goods(
        &self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        product: &ProductCode,
    ) -> Result<Goods, Problem> {
        Ok(Goods { products: links::products(index, member, product)?, ..self.goods.clone() })
    }
}
