//! Reads many orders at once, as they are now or as they were at the end of an earlier day.

use super::{Order, index::Orders, invoices, invoices::Invoice, product_key_text, tally, tally::Tally, view};
use crate::domain::trade::types::orders::{OrderLine, Supplier};
use medproof_basics::{
    clock::format_day,
    db::{Json, Table},
};
use medproof_core::identity::{Day, MemberId};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::TradeId;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// An order with its progress and invoices.
pub struct OrderSummary {
    pub(crate) id: String,
    pub(crate) number: String,
    pub(crate) buyer: MemberId,
    pub(crate) supplier: Supplier,
    pub(crate) currency: Option<String>,
    pub(crate) is_overdue: bool,
    pub(crate) lines: Vec<OrderLine>,
    pub(crate) invoices: Vec<Invoice>,
}

/// The orders to read.
#[derive(Clone, Copy)]
pub struct SummaryQuery {
    pub(crate) member: MemberId,
    /// The day of the oldest order.
    pub(crate) first_day: Day,
    /// The last day whose events count; `None` for all.
    pub(crate) last_day: Option<Day>,
    pub(crate) has_sales: bool,
}

/// The terms on which a member last ordered a product from one supplier.
pub(crate) struct LastPurchase {
    pub(crate) supplier: Supplier,
    pub(crate) name: Option<String>,
    pub(crate) price: Option<String>,
    pub(crate) currency: Option<String>,
}

/// The lines of an order that expects nothing more. They are cached, because counting them reads every pack's history.
#[derive(Clone, Debug, Deserialize, Serialize)]
struct CachedLines {
    /// The result of [`tally::revision`] before counting.
    revision: u64,
    lines: Vec<OrderLine>,
    /// A day, `YYYY-MM-DD`, after which the lines did not change.
    last_change: String,
}

/// Lists the orders whose documents this node has, oldest first.
pub fn list(node: &Node, query: SummaryQuery) -> Result<Vec<OrderSummary>, Problem> {
    let SummaryQuery { member, first_day, last_day, has_sales } = query;
    let is_known = |day: Day| last_day.is_none_or(|last| day <= last);
    let orders = &Orders::read(node)?;
    let recent =
        orders.newest(member, None).take_while(|head| head.as_ref().map_or(true, |head| head.day >= first_day));
    let mut heads = recent.collect::<Result<Vec<_>, _>>()?;
    heads.retain(|head| is_known(head.day) && (has_sales || head.buyer == member));
    let mut to_cache = Vec::new();
    let mut summaries = Vec::new();
    for head in heads.into_iter().rev() {
        let mut order = Order::load(orders, head)?;
        let Some(number) = order.number() else { continue };
        let mut invoices = invoices::net(orders, &order.head)?;
        invoices.retain(|invoice| is_known(invoice.day));
        let lines = lines(orders, &mut order, last_day, &mut to_cache)?;
        summaries.push(OrderSummary {
            is_overdue: order.is_overdue(&lines, last_day.unwrap_or(orders.today)),
            lines,
            id: order.id_text(),
            number,
            buyer: order.head.buyer,
            supplier: order.supplier,
            currency: order.document.and_then(|document| document.currency),
            invoices,
        });
    }
    node.db().write(CACHE.name(), |tx| to_cache.iter().try_for_each(|(id, lines)| CACHE.insert(tx, id, lines)))?;
    Ok(summaries)
}

/// Returns each product's last purchase from each supplier, the newest first. Cancelled orders come last.
pub(crate) fn last_purchases(
    node: &Node,
    member: MemberId,
    last_day: Option<Day>,
) -> Result<HashMap<String, Vec<LastPurchase>>, Problem> {
    let orders = &Orders::read(node)?;
    let mut heads = orders.newest(member, None).collect::<Result<Vec<_>, _>>()?;
    heads.retain(|head| head.buyer == member && last_day.is_none_or(|last| head.day <= last));
    let mut placed = heads.into_iter().map(|head| Order::load(orders, head)).collect::<Result<Vec<_>, _>>()?;
    placed.sort_by_key(|order| order.cancellation.is_some());
    let mut purchases = HashMap::<String, Vec<LastPurchase>>::new();
    for Order { supplier, document, .. } in placed {
        let Some(document) = document else { continue };
        for line in document.lines {
            let known = purchases.entry(product_key_text(&orders.index(), member, &line.product)?).or_default();
            if known.iter().all(|purchase| purchase.supplier != supplier) {
                let (supplier, currency) = (supplier.clone(), document.currency.clone());
                known.push(LastPurchase { supplier, name: line.name, price: line.price, currency });
            }
        }
    }
    Ok(purchases)
}

fn lines(
    orders: &Orders,
    order: &mut Order,
    last_day: Option<Day>,
    to_cache: &mut Vec<(TradeId, CachedLines)>,
) -> Result<Vec<OrderLine>, Problem> {
    let index = orders.index();
    let revision = tally::revision(orders, order)?;
    let current = match CACHE.get(&orders.rows, &order.head.id)?.filter(|closed| closed.revision == revision) {
        Some(closed) => closed,
        None => {
            let tally = Tally::of(orders, order)?;
            let cancelled = order.cancellation.as_ref().map(|note| note.day.clone());
            let last_change = cancelled.unwrap_or_default().max(tally.last_change.clone());
            let current = CachedLines { revision, lines: view::lines(&index, order, &tally)?, last_change };
            // A shipment or a return can still be cancelled by an event that does not name the order.
            if current.lines.iter().all(|line| line.outstanding == Some(0) && line.in_transit + line.returned == 0) {
                to_cache.push((order.head.id, current.clone()));
            }
            current
        }
    };
    let Some(day) = last_day.filter(|day| format_day(*day) < current.last_change) else { return Ok(current.lines) };
    order.cancellation.take_if(|note| note.day > format_day(day));
    view::lines(&index, order, &Tally::until(orders, order, Some(day))?)
}

const CACHE: Table<TradeId, Json<CachedLines>> = Table::new("order-line-cache");
