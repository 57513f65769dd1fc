//! A parsed list as JSON, split into parts so that a long list can be sent in several requests.

use super::{
    cases::CaseEntry,
    plan::{OutcomeCounts, RowOutcome},
    terms::PriceEntry,
};
use medproof_core::{
    coverage::gs1_lot,
    hash::Digest,
    identity::{Lot, PackId, Serial},
    info::ProductInfo,
    leaf::{LeafPathBuilder, StorageLimits},
};
use medproof_lists::{
    Code as ListCode, ListError, ListedLot, ListedPack, ListedProduct, ListedQuantity, MAX_QUANTITY, ParsedList,
    Result, product_text, written_day,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap, HashSet};

/// The products, lots and packs sent in one request. A lot refers to its product by index, and a pack to its lot.
#[derive(Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListPart")]
pub struct ImportChunk {
    products: Vec<ProductEntry>,
    #[serde(default)]
    lots: Vec<LotEntry>,
    #[serde(default)]
    packs: Vec<PackEntry>,
    /// Cases to pack. Their contents are in this part or in earlier ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    cases: Vec<CaseEntry>,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedProduct")]
struct ProductEntry {
    row: u32,
    product: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    info: Option<ProductInfoEntry>,
    /// Its codes in the hospital's own system.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    own_codes: BTreeSet<String>,
    /// Its selling prices.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    prices: Vec<PriceEntry>,
    /// Whether an earlier part also contains this product.
    #[serde(skip)]
    is_again: bool,
}

#[derive(Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "ListedInfo")]
struct ProductInfoEntry {
    name_zh: String,
    name_en: String,
    holder: String,
    form: String,
    strength: String,
    pack_size: String,
    approval_number: String,
    atc: String,
    /// Minimum and maximum temperature in tenths of a degree, and the minutes allowed outside that range.
    limits: Option<(i16, i16, u16)>,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedLot")]
struct LotEntry {
    row: u32,
    product: usize,
    lot: String,
    #[serde(default)]
    expiry: Option<String>,
    /// The number of packs without serials to receive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    quantity: Option<u64>,
    /// The same stock by unit and location, if the list names any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    stock: Vec<StockEntry>,
    /// Its costs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    costs: Vec<PriceEntry>,
    /// Whether an earlier part also contains this lot.
    #[serde(skip)]
    is_again: bool,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedPack")]
struct PackEntry {
    row: u32,
    /// The index of the pack's lot in this part. If the pack has no lot, `product` is set instead, and the import
    /// rejects the pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    lot: Option<usize>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    product: Option<usize>,
    serial: String,
    /// A ward's name or a site number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    location: Option<String>,
    /// The quantity and its unit as the list writes them. Fewer units than a pack has mean an opened one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    units: Option<(u64, String)>,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedQuantity")]
struct StockEntry {
    row: u32,
    quantity: u64,
    /// The unit as the list writes it. Without one, the quantity counts packs.
    #[serde(default)]
    unit: Option<String>,
    /// A ward's name or a site number.
    #[serde(default)]
    location: Option<String>,
}

/// Splits a list into parts, grouping packs by lot.
pub fn parts(list: &ParsedList) -> Vec<ImportChunk> {
    let mut packs: Vec<_> = list.packs.iter().enumerate().collect();
    packs.sort_by_key(|(_, pack)| pack.lot);
    split(list, packs)
}

/// Splits a list into parts whose packs are neighbours in the state tree of the chain `chain_id`.
///
/// Packs in list order are spread over their product's whole subtree. Every part would then rewrite most pages of the
/// parts before it, and the time of an import would grow faster than its length.
pub fn parts_in_tree_order(list: &ParsedList, chain_id: &Digest) -> Vec<ImportChunk> {
    let paths = LeafPathBuilder::new(chain_id);
    let mut packs: Vec<_> = list.packs.iter().enumerate().collect();
    packs.sort_by_cached_key(|(_, pack)| {
        let id = |listed: &ListedProduct| PackId { product: listed.code.clone(), serial: pack.serial.clone() };
        let path = list.products.get(pack.product).map(|listed| paths.pack(&id(listed)));
        (pack.product, pack.lot.map(|lot| lot / MAX_MIXED_LOTS), path)
    });
    split(list, packs)
}

fn split(list: &ParsedList, packs: Vec<(usize, &ListedPack)>) -> Vec<ImportChunk> {
    let mut stock = HashMap::<usize, Vec<StockEntry>>::new();
    if list.stock.iter().any(|listed| listed.unit.is_some() || listed.location.is_some()) {
        for ListedQuantity { row, lot, quantity, unit, location } in list.stock.iter().cloned() {
            stock.entry(lot).or_default().push(StockEntry { row, quantity, unit, location });
        }
    }
    let mut builder = ImportChunkBuilder {
        list,
        stock,
        parts: Vec::new(),
        part: ImportChunk::default(),
        part_indexes: HashMap::new(),
        seen: HashSet::new(),
    };
    packs.into_iter().for_each(|pack| builder.add_pack(pack));
    (0..list.lots.len()).for_each(|lot| {
        builder.lot(lot);
    });
    (0..list.products.len()).for_each(|product| {
        builder.product(product);
    });
    builder.finish_part();
    let cases = CaseEntry::groups(&list.cases).into_iter().map(|cases| ImportChunk { cases, ..ImportChunk::default() });
    builder.parts.into_iter().chain(cases).collect()
}

/// A builder for parts. Each product and lot is repeated in every part whose packs need it.
struct ImportChunkBuilder<'a> {
    list: &'a ParsedList,
    /// The stock of the lots that are not in a part yet.
    stock: HashMap<usize, Vec<StockEntry>>,
    parts: Vec<ImportChunk>,
    part: ImportChunk,
    /// Maps `(is_lot, index in the list)` to the index of that lot or product in the current part.
    part_indexes: HashMap<(bool, usize), usize>,
    /// The products and lots added to any part so far, as `(is_lot, index in the list)`.
    seen: HashSet<(bool, usize)>,
}

impl ImportChunkBuilder<'_> {
    fn add_pack(&mut self, (position, pack): (usize, &ListedPack)) {
        if self.part.packs.len() >= MAX_PACKS {
            self.finish_part();
        }
        let lot = pack.lot.and_then(|lot| self.lot(lot));
        let product = if lot.is_none() { self.product(pack.product) } else { None };
        self.part.packs.push(PackEntry {
            row: pack.row,
            lot,
            product,
            serial: pack.serial.as_str().to_owned(),
            location: self.list.pack_locations.get(&position).cloned(),
            units: self.list.pack_units.get(&position).cloned(),
        });
    }

    fn lot(&mut self, list_index: usize) -> Option<usize> {
        if let Some(known) = self.part_indexes.get(&(true, list_index)) {
            return Some(*known);
        }
        // Start a new part before adding the product, because the lot and its product must be in the same one.
        if self.part.lots.len().max(self.part.products.len()) >= MAX_LOTS_OR_PRODUCTS {
            self.finish_part();
        }
        let listed = self.list.lots.get(list_index)?;
        let product = self.product(listed.product)?;
        let lot = self.list.printed_lots.get(&list_index).map_or(listed.lot.as_str(), String::as_str).to_owned();
        let expiry = listed.expiry.map(written_day);
        let is_again = !self.seen.insert((true, list_index));
        let quantity = self.list.quantities.get(&list_index).copied();
        let stock = self.stock.remove(&list_index).unwrap_or_default();
        let costs = PriceEntry::all(self.list.terms.costs.get(&list_index));
        self.part.lots.push(LotEntry { row: listed.row, product, lot, expiry, quantity, stock, costs, is_again });
        self.part_indexes.insert((true, list_index), self.part.lots.len() - 1);
        Some(self.part.lots.len() - 1)
    }

    fn product(&mut self, list_index: usize) -> Option<usize> {
        if let Some(known) = self.part_indexes.get(&(false, list_index)) {
            return Some(*known);
        }
        if self.part.products.len() >= MAX_LOTS_OR_PRODUCTS {
            self.finish_part();
        }
        let listed = self.list.products.get(list_index)?;
        let info = listed.info.as_ref().map(ProductInfoEntry::of);
        let is_again = !self.seen.insert((false, list_index));
        let own_codes = self.list.terms.own_codes.get(&list_index).cloned().unwrap_or_default();
        let prices = PriceEntry::all(self.list.terms.prices.get(&list_index));
        self.part.products.push(ProductEntry {
            row: listed.row,
            product: product_text(&listed.code),
            info,
            own_codes,
            prices,
            is_again,
        });
        self.part_indexes.insert((false, list_index), self.part.products.len() - 1);
        Some(self.part.products.len() - 1)
    }

    fn finish_part(&mut self) {
        self.part_indexes.clear();
        let part = std::mem::take(&mut self.part);
        self.parts.extend(Some(part).filter(|part| !part.products.is_empty()));
    }
}

impl ImportChunk {
    /// Returns the number of packs, or the number of lots, products and cases if there are no packs.
    pub fn len(&self) -> usize {
        if self.packs.is_empty() { self.lots.len() + self.products.len() + self.cases.len() } else { self.packs.len() }
    }

    /// Returns true if the part is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Counts the import outcomes in this part, separately for products and for lots. Skips products and lots that also
    /// appear in an earlier part.
    pub fn counts(&self, products: &[RowOutcome], lots: &[RowOutcome]) -> [OutcomeCounts; 2] {
        let first = self.products.iter().zip(products).filter(|(product, _)| !product.is_again);
        let lots = self.lots.iter().zip(lots).filter(|(lot, _)| !lot.is_again);
        [OutcomeCounts::of(first.map(|(_, outcome)| *outcome)), OutcomeCounts::of(lots.map(|(_, outcome)| *outcome))]
    }

    /// Converts the part back into a list.
    pub fn into_list(self) -> Result<ParsedList> {
        let mut list = ParsedList::default();
        for ProductEntry { row, product, info, own_codes, prices, .. } in self.products {
            list.terms.own_codes.extend((!own_codes.is_empty()).then_some((list.products.len(), own_codes)));
            list.terms.prices.extend(PriceEntry::listed(list.products.len(), prices));
            let code = medproof_lists::product_code(&product).map_err(|serial_error| serial_error.in_row(row))?;
            list.products.push(ListedProduct { row, code, info: info.map(ProductInfoEntry::into_info) });
        }
        for LotEntry { row, product, lot, expiry, quantity, mut stock, costs, .. } in self.lots {
            list.terms.costs.extend(PriceEntry::listed(list.lots.len(), costs));
            let serial_error =
                |code, found: &str| ListError::new(code).with("column", "lot").with("found", found).in_row(row);
            let expiry = expiry
                .map(|day| medproof_lists::day(&day).ok_or_else(|| serial_error(ListCode::Date, &day)))
                .transpose()?;
            let place =
                list.products.get(product).map(|_| product).ok_or_else(|| serial_error(ListCode::NoProduct, &lot))?;
            list.printed_lots.extend(Lot::new(&lot).is_err().then(|| (list.lots.len(), lot.clone())));
            let lot = gs1_lot(&lot).map_err(|_| serial_error(ListCode::Lot, &lot))?;
            if stock.is_empty() {
                stock.extend(quantity.map(|quantity| StockEntry { row, quantity, unit: None, location: None }));
            }
            if let Some(packs) =
                stock.iter().map(|entry| entry.quantity).find(|packs| !(1..=MAX_QUANTITY).contains(packs))
            {
                return Err(serial_error(ListCode::Quantity, &packs.to_string()));
            }
            list.quantities.extend(quantity.map(|packs| (list.lots.len(), packs)));
            let listed = |StockEntry { row, quantity, unit, location }| ListedQuantity {
                row,
                lot: list.lots.len(),
                quantity,
                unit,
                location,
            };
            list.stock.extend(stock.into_iter().map(listed));
            list.lots.push(ListedLot { row, product: place, lot, expiry });
        }
        let counted: HashSet<_> = list.stock.iter().map(|listed| listed.lot).collect();
        for PackEntry { row, lot, product, serial, location, units } in self.packs {
            let serial_error = |code| ListError::new(code).with("column", "serial").with("found", &serial).in_row(row);
            let product = match lot {
                Some(lot) => list.lots.get(lot).map(|lot| lot.product),
                None => product.filter(|product| *product < list.products.len()),
            };
            let product = product.ok_or_else(|| serial_error(ListCode::NoLot))?;
            let serial = Serial::new(&serial).map_err(|_| serial_error(ListCode::Serial))?;
            if lot.is_some_and(|lot| counted.contains(&lot)) {
                return Err(serial_error(ListCode::QuantitySerials));
            }
            list.pack_locations.extend(location.map(|location| (list.packs.len(), location)));
            list.pack_units.extend(units.map(|units| (list.packs.len(), units)));
            list.packs.push(ListedPack { row, product, lot, serial });
        }
        list.cases = self.cases.into_iter().map(CaseEntry::into_case).collect::<Result<_>>()?;
        Ok(list)
    }
}

impl ProductInfoEntry {
    fn of(info: &ProductInfo) -> Self {
        Self {
            name_zh: info.name_zh.clone(),
            name_en: info.name_en.clone(),
            holder: info.holder.clone(),
            form: info.form.clone(),
            strength: info.strength.clone(),
            pack_size: info.pack_size.clone(),
            approval_number: info.approval_number.clone(),
            atc: info.atc.clone(),
            limits: info
                .limits
                .map(|limits| (limits.min_decicelsius, limits.max_decicelsius, limits.cumulative_minutes)),
        }
    }

    fn into_info(self) -> ProductInfo {
        ProductInfo {
            name_zh: self.name_zh,
            name_en: self.name_en,
            holder: self.holder,
            form: self.form,
            strength: self.strength,
            pack_size: self.pack_size,
            approval_number: self.approval_number,
            atc: self.atc,
            limits: self.limits.map(|(min_decicelsius, max_decicelsius, cumulative_minutes)| StorageLimits {
                min_decicelsius,
                max_decicelsius,
                cumulative_minutes,
            }),
        }
    }
}

/// Maximum packs per request, which is the limit for one event.
const MAX_PACKS: usize = 10_000;

/// Maximum number of lots whose packs are sorted together. Each lot needs its own event in every part.
const MAX_MIXED_LOTS: usize = 32;

/// Maximum lots or products per request. Each needs its own event.
const MAX_LOTS_OR_PRODUCTS: usize = 500;
