//! The month-end report: each batch's opening stock, purchases, sales, losses and closing stock, in units and money.
//!
//! A period is computed with the links at its end, and a closed month is read as it was stored. So a report is split at
//! such months, and each part opens with the stock that the one before closed with.

use super::{
    books::Books,
    closing::{self, ClosedMonth},
    late_sales,
    statement::{Statement, Sum},
    types::{MonthClose, NewMonthClose, StockValue, ValueColumns, ValueFigure, ValueRow, ValueSum},
};
use crate::domain::{
    medicines::service::past_links::{self, PastLinks},
    money::format_amount,
    prices::{selling, types::NewPrice},
    settings,
    stock::inventory::service::balance::{BalanceQuery, Period},
};
use medproof_basics::{caller::Caller, clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::{
    coverage::is_same_lot,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::Rule;
use std::collections::BTreeSet;

/// The reader of one report's parts.
struct Report<'a> {
    node: &'a Node,
    member: MemberId,
    period: Period,
    currency: String,
    links: PastLinks,
    /// The main code of the only medicine to show.
    only: Option<ProductCode>,
    /// The closed months, each with the size of the log at its close.
    closed_months: Vec<(Period, u64)>,
}

/// Builds the report of `member`.
pub fn report(node: &Node, member: MemberId, query: &BalanceQuery) -> Result<StockValue, Problem> {
    let period = Period::new(node, query.from, query.to)?;
    let report = Report::new(node, member, period, query.product.as_ref())?;
    let format = |amount| format_amount(amount, &report.currency);
    let mut rows = Vec::new();
    let mut sum = ValueColumns::<Sum>::default();
    for ((product, _), mut row) in report.read()?.0 {
        row.figures.opening = row.figures.opening.plus(row.imported);
        sum.all_mut().into_iter().zip(row.figures.all()).for_each(|(sum, figure)| sum.add(0, figure.amount()));
        rows.push(ValueRow {
            product: product_text(&product),
            name: if query.language == Language::Chinese { row.name_zh } else { row.name_en },
            lot: row.lot,
            contents: row.contents,
            figures: row.figures.map(|figure| ValueFigure { units: figure.units, amount: figure.amount().map(format) }),
        });
    }
    rows.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(StockValue {
        from: format_day(period.from),
        to: format_day(period.to),
        total: rows.len(),
        sum: sum.map(|sum| ValueSum {
            amount: sum.amount().map(format),
            known: format(sum.known),
            missing: sum.missing,
        }),
        rows: query.page.of(rows).collect(),
        closed: report.closed(period)?.map(|month| month.close),
        currency: report.currency.clone(),
    })
}

/// Stores the report of a month that is over. Closing it again changes nothing.
pub fn close(node: &Node, caller: &Caller, new: &NewMonthClose) -> Result<MonthClose, Problem> {
    let month = new.month.trim();
    let first = names::day(&format!("{month}-01")).map_err(|_| invalid::value("month", month, "invalid.month"))?;
    let period = Period::month_of(first);
    if period.to >= node.today() {
        return Err(invalid::value("month", month, "invalid.month-open"));
    }
    let mut report = Report::new(node, caller.member, period, None)?;
    let log_size = node.view().log_size().0;
    report.closed_months.push((period, log_size));
    let statement = report.read()?;
    let has_missing = statement.0.values().flat_map(|row| row.figures.all()).any(|sum| sum.missing > 0);
    if has_missing && !new.confirmed && report.closed(period)?.is_none() {
        return Err(invalid::value("month", month, "invalid.month-missing").extra("is_confirmable", true));
    }
    let close = MonthClose { time_ms: node.clock().now().0, staff: caller.subject.clone() };
    let month = ClosedMonth { close, currency: report.currency, log_size };
    Ok(node.db().write(caller.member, |tx| closing::save(tx, (caller.member, first), month, statement))?)
}

/// Corrects a mistyped selling price, also for the dispensings since it was set, unless a closed month has some of that time.
pub fn correct_price(node: &Node, caller: &Caller, new: &NewPrice) -> Result<(), Problem> {
    let last_closed = closing::first_days(&node.view(), caller.member)?.into_iter().max();
    let open_from = last_closed.map_or(UnixMillis(0), |first| Period::month_of(first).times(node).end);
    selling::correct(node, caller, new, open_from)
}

/// Returns true if a batch, or without `lot` any batch of the medicine, has ever had stock without a cost.
pub fn lacks_cost(node: &Node, member: MemberId, product: &ProductCode, lot: Option<&Lot>) -> Result<bool, Problem> {
    let books = Books::open(node, member, Period::new(node, Some(Day(0)), None)?, Some(product))?;
    let rows = Statement::compute(&books)?.0.into_values();
    let mut figures =
        rows.filter(|row| lot.is_none_or(|lot| is_same_lot(lot.as_str(), &row.lot))).map(|row| row.figures);
    Ok(figures.any(|row| [row.purchases, row.sales, row.losses, row.closing].iter().any(|sum| sum.missing > 0)))
}

impl<'a> Report<'a> {
    fn new(node: &'a Node, member: MemberId, period: Period, only: Option<&ProductCode>) -> Result<Self, Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let links = PastLinks::before(&index, member, period.times(node).end)?;
        let main_code = |code| -> Result<_, Problem> {
            let (canonical, _) = index.product(code)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
            Ok(links.main_code(&canonical).clone())
        };
        let only = only.map(main_code).transpose()?;
        let closed_in = closing::find(&view, member, period)?.map(|month| month.currency);
        let currency = closed_in.unwrap_or(settings::read(&view, member)?.currency);
        Ok(Self { node, member, period, currency, links, only, closed_months: closing::log_sizes(&view, member)? })
    }

    fn read(&self) -> Result<Statement, Problem> {
        let mut whole = Statement::default();
        let mut from = self.period.from;
        for end in self.part_ends()? {
            let period = Period { from, to: Day(end.0 - 1) };
            whole =
                if from == self.period.from { self.first_part(period)? } else { whole.followed_by(self.part(period)?) };
            from = end;
        }
        whole.0.retain(|(product, _), row| self.shows(product) && !row.figures.is_empty());
        Ok(whole)
    }

    /// Lists the day after each part. A month that is closed or changes a link is a part of its own.
    fn part_ends(&self) -> Result<BTreeSet<Day>, Problem> {
        let Period { from, to } = self.period;
        let mut days = closing::first_days(&self.node.view(), self.member)?;
        days.extend(self.link_changes(self.period)?);
        let ends = days.into_iter().map(Period::month_of).flat_map(|month| [month.from, Day(month.to.0 + 1)]);
        Ok(ends.filter(|end| from < *end && *end <= to).chain([Day(to.0 + 1)]).collect())
    }

    fn first_part(&self, period: Period) -> Result<Statement, Problem> {
        let part = self.part(period)?;
        let Some(eve) = period.from.0.checked_sub(1).map(Day) else { return Ok(part) };
        let month_before = Period { to: eve, ..Period::month_of(eve) };
        Ok(if self.closed(period)?.is_some() {
            part
        } else if self.closed(month_before)?.is_some() {
            part.opened_with(self.part(month_before)?)
        } else if self.link_changes(period)?.is_empty() {
            part
        } else {
            part.opened_with(self.part(Period { from: eve, to: eve })?)
        })
    }

    fn part(&self, period: Period) -> Result<Statement, Problem> {
        let statement = if self.closed(period)?.is_some() {
            closing::statement(&self.node.view(), (self.member, period.from))?
        } else {
            let mut books = Books::open(self.node, self.member, period, None)?;
            books.closed_months = self.closed_months.iter().map(|(it, size)| (it.times(self.node), *size)).collect();
            late_sales::add_to(&mut books)?;
            books.medicines.retain(|product, _| self.shows(product));
            Statement::compute(&books)?
        };
        Ok(statement.regrouped(&self.links))
    }

    fn closed(&self, period: Period) -> Result<Option<ClosedMonth>, Problem> {
        Ok(closing::find(&self.node.view(), self.member, period)?.filter(|month| month.currency == self.currency))
    }

    fn link_changes(&self, period: Period) -> Result<Vec<Day>, Problem> {
        let times = past_links::changes(&self.node.view(), self.member, period.times(self.node))?;
        Ok(times.into_iter().map(|time| self.node.local_day(time)).collect())
    }

    fn shows(&self, product: &ProductCode) -> bool {
        self.only.as_ref().is_none_or(|only| only == self.links.main_code(product))
    }
}
