//! A member's stock book for one period, with the links and prices that its reports need.

use crate::domain::{
    medicines::{
        service::{links, past_links::PastLinks},
        types::quantity::PackContents,
    },
    money::{Money, UnitValue},
    prices::{Position, costs, selling::PriceHistory},
    settings,
    stock::inventory::service::{
        balance::{self, Period},
        book::{CardRow, StockBook, StockKey},
    },
    trade::service::orders::index::Orders,
};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::node::Node;
use medproof_platform::{api::problem::Problem, history};
use std::{collections::BTreeMap, ops::Range};

/// A member's books for one period.
pub(super) struct Books {
    pub(super) book: StockBook,
    pub(super) member: MemberId,
    pub(super) currency: String,
    pub(super) orders: Orders,
    /// The links at the end of the period.
    pub(super) links: PastLinks,
    pub(super) times: Range<UnixMillis>,
    /// The closing stock of each line that had stock or moved, by the medicine's main code.
    pub(super) medicines: BTreeMap<ProductCode, Vec<(StockKey, i64)>>,
    /// The times of each closed month, with the size of the log at its close. Only revenue depends on them.
    pub(super) closed_months: Vec<(Range<UnixMillis>, u64)>,
    /// The period's late sales, newest first.
    pub(super) late_sales: Vec<LateSale>,
}

/// The packs of one batch that become a sale after the month of their shipment was closed.
pub(super) struct LateSale {
    pub(super) time: UnixMillis,
    pub(super) shipment: LeafIndex,
    pub(super) shipped: UnixMillis,
    pub(super) key: StockKey,
    /// Negative if they stop being one.
    pub(super) packs: i64,
    pub(super) price: Option<Money>,
}

impl Books {
    /// Opens the books, for all medicines or for one.
    pub(super) fn open(
        node: &Node,
        member: MemberId,
        period: Period,
        only: Option<&ProductCode>,
    ) -> Result<Self, Problem> {
        let mut books = Self::without_medicines(node, member, period)?;
        for product in costs::amended_products(books.book.rows(), member, &books.times)? {
            books.medicines.entry(books.main_code(&product)?).or_default();
        }
        for (key, [_, units]) in balance::figures(&books.book, period.from, period.to)? {
            books.medicines.entry(books.main_code(&key.product)?).or_default().push((key, units.on_hand));
        }
        if let Some(main) = only.map(|product| books.medicine(product)).transpose()? {
            books.medicines.retain(|code, _| *code == main);
        }
        Ok(books)
    }

    /// Like [`Self::open`], but leaves it to the caller to add `medicines`.
    pub(super) fn without_medicines(node: &Node, member: MemberId, period: Period) -> Result<Self, Problem> {
        let book = StockBook::open(node, member)?;
        let times = period.times(node);
        let links = PastLinks::before(&book.index(), member, times.end)?;
        let currency = settings::read(book.rows(), member)?.currency;
        let (medicines, closed_months, late_sales) = Default::default();
        Ok(Self {
            orders: Orders::read(node)?,
            links,
            times,
            book,
            member,
            currency,
            medicines,
            closed_months,
            late_sales,
        })
    }

    /// Returns the size of the log at the close of an event's month. It is 0 if an earlier release has closed that.
    pub(super) fn closed_at(&self, at: LeafIndex) -> Result<Option<u64>, Problem> {
        let time = history::block_time(&self.orders.index(), at)?;
        Ok(self.closed_months.iter().find(|(times, _)| times.contains(&time)).map(|(_, log_size)| *log_size))
    }

    /// Returns the main code of a product's medicine.
    pub(super) fn main_code(&self, product: &ProductCode) -> Result<ProductCode, Problem> {
        Ok(self.links.main_code(&links::canonical(&self.book.index(), product)?).clone())
    }

    /// Like [`Self::main_code`], but refuses an unknown product.
    pub(super) fn medicine(&self, product: &ProductCode) -> Result<ProductCode, Problem> {
        self.book.index().product(product)?.ok_or_else(|| Problem::new(medproof_rules::Rule::ProductAbsent))?;
        self.main_code(product)
    }

    /// Reads the selling prices of a product.
    pub(super) fn prices(&self, code: &ProductCode) -> Result<PriceHistory, Problem> {
        Ok(PriceHistory::read(&self.book.index(), self.member, &self.links.products(code))?)
    }

    /// Returns the selling price of one base unit at a position.
    pub(super) fn price(
        &self,
        prices: Option<&PriceHistory>,
        at: Position,
        contents: PackContents,
    ) -> Result<Option<UnitValue>, Problem> {
        let price = prices.map_or(Ok(None), |prices| prices.at(self.book.rows(), self.member, at))?;
        Ok(price.and_then(|it| it.unit_value(contents, &self.currency)))
    }
}

/// Returns the place of a row in the books.
pub(super) const fn position(row: &CardRow) -> Position {
    if row.key.is_serialised { Position::Log(row.position) } else { Position::Journal(row.position) }
}
