//! The stock balance of a period, and monthly totals. Both come from the stock book.

use super::book::{StockBook, StockKey};
use crate::domain::{
    medicines::service::{links, own},
    stock::{
        counted::service::batch::signed,
        inventory::types::{
            MonthTotals, MonthlyReport,
            balance::{BalanceFigures, BalanceRow, StockBalance, StockFlows},
        },
    },
};
use medproof_basics::{
    clock::{format_day, start_of_day},
    error::Result,
    messages::Language,
};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names::product_text, page::Page, problem::Problem};
use medproof_rules::Rule;
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// The parameters of a stock balance.
pub struct BalanceQuery {
    /// The first day. The default is the first of the last day's month.
    pub from: Option<Day>,
    /// The last day. The default is today.
    pub to: Option<Day>,
    /// Selects one product.
    pub product: Option<ProductCode>,
    /// The page of rows.
    pub page: Page,
    /// The language of medicines' names.
    pub language: Language,
}

/// The days of a report, in the node's time zone.
#[derive(Clone, Copy, Debug)]
pub struct Period {
    pub(crate) from: Day,
    pub(crate) to: Day,
}

impl Period {
    /// Checks the first and the last day. The default is the last day's month up to today.
    pub fn new(node: &Node, from: Option<Day>, to: Option<Day>) -> std::result::Result<Self, Problem> {
        let to = to.unwrap_or_else(|| node.today());
        let from = from.unwrap_or_else(|| first_of_month(to));
        if from > to {
            return Err(invalid::value("from", &format_day(from), "invalid.period").with("expected", format_day(to)));
        }
        Ok(Self { from, to })
    }

    /// Returns the whole month of a day.
    pub(crate) fn month_of(day: Day) -> Self {
        let from = first_of_month(day);
        Self { from, to: Day(first_of_month(Day(from.0 + 31)).0 - 1) }
    }

    /// Returns the times in it.
    pub(crate) fn times(self, node: &Node) -> Range<UnixMillis> {
        start_of_day(node.time_zone(), self.from)..start_of_day(node.time_zone(), Day(self.to.0 + 1))
    }
}

/// Builds the stock balance of `member`.
pub fn report(node: &Node, member: MemberId, query: &BalanceQuery) -> std::result::Result<StockBalance, Problem> {
    let Period { from, to } = Period::new(node, query.from, query.to)?;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let mut figures = figures(&book, from, to)?;
    if let Some(code) = &query.product {
        index.product(code)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        let products = links::products(&index, member, code)?;
        figures.retain(|key, _| products.contains(&key.product));
    }
    let (total, mut sum, mut rows) = (figures.len(), BalanceFigures::default(), Vec::new());
    for [row, _] in figures.values() {
        sum.opening += row.opening;
        sum.flows.add(row.flows);
        sum.on_hand += row.on_hand;
    }
    for (key, [figures, units]) in query.page.of(figures) {
        let contents = book.contents(&key)?;
        rows.push(BalanceRow {
            product: product_text(&key.product),
            name: product_name(&index, member, &key.product, query.language)?,
            lot: key.lot.as_str().to_owned(),
            ward: key.location.ward(),
            serialised: key.is_serialised,
            figures,
            units,
            contents,
        });
    }
    Ok(StockBalance { from: format_day(from), to: format_day(to), total, sum, rows })
}

/// Returns the packs that a member received and dispensed in each month.
pub fn monthly_totals(node: &Node, member: MemberId) -> Result<MonthlyReport> {
    let months = StockBook::open(node, member)?.months()?.into_iter();
    let totals = |(month, flows): (String, StockFlows)| MonthTotals {
        month,
        packs: flows.dispensed.try_into().unwrap_or(0),
        received: flows.received.try_into().unwrap_or(0),
    };
    Ok(MonthlyReport { months: months.map(totals).collect() })
}

/// Returns a product's name in `language`, or in the other language if it has none.
pub(crate) fn product_name(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    language: Language,
) -> Result<String> {
    let Some(info) = own::info(index, member, product)? else { return Ok(String::new()) };
    let is_chinese = info.name_en.is_empty() || (language == Language::Chinese && !info.name_zh.is_empty());
    Ok(if is_chinese { info.name_zh } else { info.name_en })
}

/// Like [`product_name`], followed by the strength.
pub(crate) fn name_with_strength(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    language: Language,
) -> Result<String> {
    let strength = own::info(index, member, product)?.map(|info| info.strength).unwrap_or_default();
    Ok(format!("{} {strength}", product_name(index, member, product, language)?).trim().to_owned())
}

/// Returns the figures in packs and in base units. Works backwards from today's stock, so that earlier years need not be
/// read.
pub(crate) fn figures(book: &StockBook, from: Day, to: Day) -> Result<BTreeMap<StockKey, [BalanceFigures; 2]>> {
    let mut figures = BTreeMap::<StockKey, [BalanceFigures; 2]>::new();
    for (key, packs, units) in book.amounts(None)? {
        let unchanged = |count| BalanceFigures { opening: count, flows: StockFlows::default(), on_hand: count };
        figures.insert(key, [packs, units].map(signed).map(unchanged));
    }
    for (day, key, movements) in book.days_since(from)? {
        let both = [movements.packs, movements.units(&key, book.contents(&key)?)];
        for (row, flows) in figures.entry(key).or_default().iter_mut().zip(both) {
            row.opening -= flows.net();
            if day <= to {
                row.flows.add(flows);
            } else {
                row.on_hand -= flows.net();
            }
        }
    }
    figures.retain(|_, row| *row != [BalanceFigures::default(); 2]);
    Ok(figures)
}

/// Returns the base units of some products' lines at the end of the day `to`. Empty lines may be missing.
pub(crate) fn closing_units(
    book: &StockBook,
    products: &BTreeSet<ProductCode>,
    to: Day,
) -> Result<BTreeMap<StockKey, i64>> {
    let mut units = BTreeMap::new();
    for product in products {
        units.extend(book.amounts(Some(product))?.into_iter().map(|(key, _, units)| (key, signed(units))));
    }
    for (_, key, movements) in book.days_since(Day(to.0 + 1))? {
        if products.contains(&key.product) {
            let change = movements.units(&key, book.contents(&key)?).net();
            *units.entry(key).or_default() -= change;
        }
    }
    Ok(units)
}

fn first_of_month(day: Day) -> Day {
    let day_of_month = format_day(day).rsplit('-').next().and_then(|digits| digits.parse::<u32>().ok());
    Day(day.0.saturating_sub(day_of_month.map_or(0, |number| number.saturating_sub(1))))
}
