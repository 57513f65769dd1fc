//! Exports medicines, lots and stock, with headings that the import recognizes.

use super::import;
use crate::domain::stock::{
    counted as bulk,
    inventory::service::held_packs::{HoldNotes, packs_on_hold},
};
use medproof_basics::{
    error::Result,
    messages::{self, Language},
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, State, StateCode},
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_lists::{CellValue, ListFileFormat, product_text};
use medproof_platform::projection::Projected;
use std::collections::BTreeMap;

/// An exportable list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ExportKind {
    /// Medicines with their details.
    Medicines,
    /// Lots with their expiry dates.
    Lots,
    /// A member's own packs, by lot.
    Stock,
}

/// The contents of an exported spreadsheet: column headings and rows.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::exhaustive_structs, reason = "a table has these parts")]
pub struct ExportTable {
    /// The column headings.
    pub headings: Vec<&'static str>,
    /// The rows.
    pub rows: Vec<Vec<CellValue>>,
}

impl ExportKind {
    /// All exportable lists.
    pub const ALL: [Self; 3] = [Self::Medicines, Self::Lots, Self::Stock];

    /// Returns the name used in paths and commands.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Medicines => "medicines",
            Self::Lots => "lots",
            Self::Stock => "stock",
        }
    }

    /// Builds the list from the current state. The stock list is for `member`.
    pub fn table(self, index: &LedgerIndex<'_>, member: MemberId, language: Language) -> Result<ExportTable> {
        let products: BTreeMap<ProductCode, ProductInfo> = index.products()?.into_iter().collect();
        let rows = match self {
            Self::Medicines => medicines(index, &products, language)?,
            Self::Lots => lots(index, &products, language)?,
            Self::Stock => stock(index, member, language, &BTreeMap::new())?,
        };
        Ok(ExportTable { headings: self.headings(language).to_vec(), rows })
    }

    /// Writes the list as a file in `format`. The stock list also gets the stock without serials, and shows packs on
    /// hold in rows of their own.
    pub fn file(self, node: &Node, member: MemberId, language: Language, format: ListFileFormat) -> Result<Vec<u8>> {
        let table = match self {
            Self::Stock => {
                ExportTable { headings: self.headings(language).to_vec(), rows: all_stock(node, member, language)? }
            }
            _ => self.table(&LedgerIndex::new(&node.view()), member, language)?,
        };
        medproof_lists::write(format, &table.headings, &table.rows).map_err(|cause| import::to_node_error(&cause))
    }

    const fn headings(self, language: Language) -> &'static [&'static str] {
        match (self, language) {
            (Self::Medicines, Language::Chinese) => &[
                "商品条码",
                "中文名称",
                "英文名称",
                "上市许可持有人",
                "剂型",
                "规格",
                "包装规格",
                "批准文号",
                "ATC编码",
                "最低温度",
                "最高温度",
                "允许超温分钟",
                "状态",
            ],
            (Self::Medicines, _) => &[
                "GTIN",
                "Name (Chinese)",
                "Name (English)",
                "Holder",
                "Form",
                "Strength",
                "Pack size",
                "Approval number",
                "ATC code",
                "Min °C",
                "Max °C",
                "Minutes outside",
                "State",
            ],
            (Self::Lots, Language::Chinese) => &["商品条码", "药品名称", "批号", "有效期至", "状态"],
            (Self::Lots, _) => &["GTIN", "Name", "Lot", "Expiry", "State"],
            (Self::Stock, Language::Chinese) => &["商品条码", "药品名称", "批号", "有效期至", "状态", "盒数"],
            (Self::Stock, _) => &["GTIN", "Name", "Lot", "Expiry", "State", "Packs"],
        }
    }
}

fn medicines(
    index: &LedgerIndex<'_>,
    products: &BTreeMap<ProductCode, ProductInfo>,
    language: Language,
) -> Result<Vec<Vec<CellValue>>> {
    let mut rows = Vec::with_capacity(products.len());
    for (product, info) in products {
        let texts = [
            &info.name_zh,
            &info.name_en,
            &info.holder,
            &info.form,
            &info.strength,
            &info.pack_size,
            &info.approval_number,
            &info.atc,
        ];
        let celsius = |limit: i16| CellValue::Number(f64::from(limit) / 10.0);
        let none = || CellValue::Text(String::new());
        let limits = info.limits.map_or_else(
            || [none(), none(), none()],
            |limits| {
                let minutes = CellValue::Number(f64::from(limits.cumulative_minutes));
                [celsius(limits.min_decicelsius), celsius(limits.max_decicelsius), minutes]
            },
        );
        let state = index.product(product)?.map(|(_, leaf)| state(leaf.state, language)).unwrap_or_default();
        let texts = texts.into_iter().map(|text| CellValue::Text(text.clone()));
        let code = CellValue::Text(product_text(product));
        rows.push([code].into_iter().chain(texts).chain(limits).chain([CellValue::Text(state)]).collect());
    }
    Ok(rows)
}

fn lots(
    index: &LedgerIndex<'_>,
    products: &BTreeMap<ProductCode, ProductInfo>,
    language: Language,
) -> Result<Vec<Vec<CellValue>>> {
    let mut rows = Vec::new();
    for (product, info) in products {
        for lot in index.lots(product)? {
            let texts = [product_text(product), name(info, language), lot.lot.as_str().to_owned()].map(CellValue::Text);
            let rest = [CellValue::Day(lot.expiry), CellValue::Text(state(lot.state, language))];
            rows.push(texts.into_iter().chain(rest).collect());
        }
    }
    Ok(rows)
}

fn all_stock(node: &Node, member: MemberId, language: Language) -> Result<Vec<Vec<CellValue>>> {
    let projected = Projected::read(node, &[&HoldNotes])?;
    let mut on_hold = BTreeMap::new();
    for held in packs_on_hold(node, &projected, member)?.iter().filter(|held| held.state.standing == StockStatus::Held)
    {
        *on_hold.entry((held.pack.product.clone(), held.lot.clone())).or_default() += 1;
    }
    let mut rows = stock(&projected.index(), member, language, &on_hold)?;
    rows.extend(counted_stock(node, &projected.index(), member, language)?);
    Ok(rows)
}

/// Returns one row for each lot and status of packs with serials. `on_hold` has the packs on hand that are on hold.
fn stock(
    index: &LedgerIndex<'_>,
    member: MemberId,
    language: Language,
    on_hold: &BTreeMap<(ProductCode, Lot), u64>,
) -> Result<Vec<Vec<CellValue>>> {
    let mut rows = Vec::new();
    for stock in index.stock(None, None)?.into_iter().filter(|stock| stock.member == member) {
        let name = index.product_info(&stock.product)?.map(|info| name(&info, language)).unwrap_or_default();
        let held = on_hold.get(&(stock.product.clone(), stock.lot.clone())).copied();
        let held = held.filter(|_| stock.standing == StockStatus::Held).unwrap_or(0);
        let free = (title(standing_key(stock.standing), language), stock.packs.saturating_sub(held));
        for (standing, packs) in [free, (state(State::Quarantined.into(), language), held)] {
            if packs > 0 {
                rows.push(stock_row(index, &stock.product, &stock.lot, [name.clone(), standing], packs)?);
            }
        }
    }
    Ok(rows)
}

/// Returns one row for each lot without serials, summed over its locations.
fn counted_stock(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    language: Language,
) -> Result<Vec<Vec<CellValue>>> {
    let mut totals = BTreeMap::<_, u64>::new();
    for balance in bulk::service::balances(node, member, None, None)? {
        *totals.entry((balance.product, balance.lot)).or_default() += balance.quantity;
    }
    let mut rows = Vec::new();
    for ((product, lot), packs) in totals {
        let name = index.product_info(&product)?.map(|info| name(&info, language)).unwrap_or_default();
        rows.push(stock_row(index, &product, &lot, [name, title("cli.standing.counted", language)], packs)?);
    }
    Ok(rows)
}

fn stock_row(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: &Lot,
    [name, standing]: [String; 2],
    packs: u64,
) -> Result<Vec<CellValue>> {
    let expiry = match index.leaf(&index.paths().lot(product, lot))? {
        Some(Leaf::Lot(lot)) => CellValue::Day(lot.expiry),
        _ => CellValue::Text(String::new()),
    };
    let texts = [product_text(product), name, lot.as_str().to_owned()].map(CellValue::Text);
    Ok(texts.into_iter().chain([expiry, CellValue::Text(standing), CellValue::Number(packs as f64)]).collect())
}

fn name(info: &ProductInfo, language: Language) -> String {
    if language == Language::Chinese { info.name_zh.clone() } else { info.name_en.clone() }
}

fn state(code: StateCode, language: Language) -> String {
    title(&format!("state-name.{}", code.known().map_or("newer", State::name)), language)
}

const fn standing_key(standing: StockStatus) -> &'static str {
    match standing {
        StockStatus::Held => "cli.standing.held",
        StockStatus::InTransit => "cli.standing.in-transit",
        StockStatus::Dispensed => "cli.standing.dispensed",
        StockStatus::Out => "cli.standing.out",
    }
}

fn title(key: &str, language: Language) -> String {
    messages::find(key, language).map(|message| message.title.clone()).unwrap_or_default()
}
