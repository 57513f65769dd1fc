//! Describes and lists orders with their progress.

use super::{
    Order,
    document::{amount, total},
    index::Orders,
    open, product_key,
    tally::{Progress, Tally},
};
use crate::domain::REPEAT_WINDOW_MS;
use crate::domain::trade::{
    service as trade,
    types::orders::{OrderLine, OrderMatch, OrderStatus, PurchaseOrder, PurchaseOrderPage},
};
use medproof_basics::clock;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem, warning::Warning};

/// The filters and the page of a list of orders.
pub struct OrderQuery<'a> {
    /// The wanted statuses; empty for all.
    pub statuses: Vec<OrderStatus>,
    /// Selects the orders of one buyer.
    pub buyer: Option<MemberId>,
    /// A member ID, or a part of an outside supplier's name.
    pub supplier: Option<&'a str>,
    /// Selects the orders that have this product.
    pub product: Option<ProductCode>,
    /// The ID of the last order that the previous page examined.
    pub before: Option<&'a str>,
    /// Maximum number of orders.
    pub limit: Option<usize>,
}

/// Returns one page of the member's purchases and sales, newest first.
pub fn list(node: &Node, member: MemberId, query: &OrderQuery<'_>) -> Result<PurchaseOrderPage, Problem> {
    let limit = query.limit.unwrap_or(DEFAULT_PAGE_ORDERS).clamp(1, MAX_EXAMINED_ORDERS);
    let orders = &Orders::read(node)?;
    let before = query.before.map(|text| {
        let head = trade::id(text).map(|step| orders.of_step(step)).transpose()?.flatten();
        head.filter(|head| head.has_party(member)).ok_or_else(|| invalid::parameter("before"))
    });
    let before = before.transpose()?;
    let is_only_open = !query.statuses.is_empty() && query.statuses.iter().all(|status| is_open(*status));
    let mut heads: Box<dyn Iterator<Item = _>> = if is_only_open {
        Box::new(open::newest(orders, member, before.as_ref()))
    } else {
        Box::new(orders.newest(member, before.as_ref()))
    };
    let mut page = PurchaseOrderPage { orders: Vec::new(), next: None };
    let mut closed = Vec::new();
    for head in heads.by_ref().take(MAX_EXAMINED_ORDERS) {
        let order = Order::load(orders, head?)?;
        page.next = Some(order.id_text());
        if !query.selects(&orders.index(), &order)? {
            continue;
        }
        let tally = Tally::of(orders, &order)?;
        let described = describe_tally(orders, &order, &tally)?;
        if query.statuses.is_empty() || query.statuses.contains(&described.status) {
            page.orders.push(described);
        } else if is_only_open && !is_open(described.status) {
            closed.extend(open::ClosedOrder::new(orders, order.head, &tally)?);
        }
        if page.orders.len() == limit {
            break;
        }
    }
    page.next = heads.next().and(page.next);
    open::close(node, orders, member, closed)?;
    Ok(page)
}

/// Returns the member's newest `limit` orders whose number contains `part`.
pub fn search(node: &Node, member: MemberId, part: &str, limit: usize) -> Result<Vec<PurchaseOrder>, Problem> {
    let orders = &Orders::read(node)?;
    let mut heads = orders.with_number_part(member, part)?;
    heads.sort_by_key(|head| (head.time_ms, head.id));
    heads.into_iter().rev().take(limit).map(|head| describe(orders, &Order::load(orders, head)?)).collect()
}

/// Warns if the buyer ordered the same goods from the same supplier a few minutes before. A failed read is no error.
pub fn repeat_warning(node: &Node, placed: &PurchaseOrder) -> Option<Warning> {
    let orders = &Orders::read(node).ok()?;
    let order = Order::with_id(orders, trade::id(&placed.id)?).ok()?;
    let (head, quantities) = (&order.head, order.quantities(&orders.index()).ok()??);
    let recent = orders.newest(head.buyer, None).take(MAX_EXAMINED_ORDERS).map_while(Result::ok);
    recent
        .take_while(|it| it.time_ms + REPEAT_WINDOW_MS >= head.time_ms)
        .filter(|it| it.id != head.id && it.buyer == head.buyer)
        .filter_map(|it| Order::load(orders, it).ok())
        .filter(|it| it.supplier == order.supplier)
        .filter(|it| it.quantities(&orders.index()).ok().flatten().as_ref() == Some(&quantities))
        .any(|it| describe(orders, &it).is_ok_and(|it| it.status != OrderStatus::Cancelled))
        .then_some(Warning::RepeatedOrder)
}

/// Derives an order's progress and status.
pub(super) fn describe(orders: &Orders, order: &Order) -> Result<PurchaseOrder, Problem> {
    describe_tally(orders, order, &Tally::of(orders, order)?)
}

/// Returns true if a seller that ships by count and its buyer both have the same packs on their books.
fn is_counted_twice(orders: &Orders, order: &Order, tally: &Tally) -> Result<bool, Problem> {
    if tally.seller.batches.is_empty() || tally.seller.is_outdated || tally.buyer.is_outdated {
        return Ok(false);
    }
    Ok(tally.counted_twice(&orders.index(), order.head.buyer)? > 0)
}

pub(super) fn describe_tally(orders: &Orders, order: &Order, tally: &Tally) -> Result<PurchaseOrder, Problem> {
    let lines = lines(&orders.index(), order, tally)?;
    let is_exceeded = |line: &OrderLine| line.ordered.is_some_and(|ordered| line.received + line.in_transit > ordered);
    let comparison = match order.lines() {
        None => OrderMatch::NotCompared,
        Some(_) if lines.iter().any(is_exceeded) || is_counted_twice(orders, order, tally)? => OrderMatch::Differs,
        Some(_) => OrderMatch::Matches,
    };
    let total = order.lines().and_then(|lines| total(lines, order.currency()));
    Ok(PurchaseOrder {
        id: order.id_text(),
        number: order.number(),
        day: clock::format_day(order.head.day),
        buyer: order.head.buyer.0,
        supplier: order.supplier.clone(),
        status: status(order, &lines),
        is_sent: order.head.seller.is_some(),
        delivery_date: order.document.as_ref().and_then(|document| document.delivery_date.clone()),
        is_overdue: order.is_overdue(&lines, orders.today),
        comparison,
        currency: order.currency().map(str::to_owned),
        total: total.map(|total| total.to_string()),
        lines,
        cancellation: order.cancellation.clone(),
        overrides: tally.overrides(order.head.buyer),
    })
}

impl OrderQuery<'_> {
    /// Applies the filters that do not need the order's progress.
    fn selects(&self, index: &LedgerIndex<'_>, order: &Order) -> Result<bool, Problem> {
        let is_supplier = |wanted: &str| match &order.supplier.name {
            Some(name) => wanted.parse::<u32>().is_err() && name.to_lowercase().contains(&wanted.to_lowercase()),
            None => wanted.parse::<u32>().ok() == order.supplier.member,
        };
        if self.buyer.is_some_and(|buyer| buyer != order.head.buyer) || !self.supplier.is_none_or(is_supplier) {
            return Ok(false);
        }
        let Some(product) = &self.product else { return Ok(true) };
        let product = product_key(index, order.head.buyer, product)?;
        Ok(order.quantities(index)?.is_some_and(|quantities| quantities.contains_key(&product)))
    }
}

pub(super) fn lines(index: &LedgerIndex<'_>, order: &Order, tally: &Tally) -> Result<Vec<OrderLine>, Problem> {
    let mut progress = tally.progress(index, order.head.buyer, &|_| false)?;
    let mut quantities = order.quantities(index)?.unwrap_or_default();
    let line =
        |product: &ProductCode, ordered: Option<u64>, Progress { in_transit, received, returned, .. }: Progress| {
            let outstanding =
                |ordered: u64| if order.cancellation.is_some() { 0 } else { ordered.saturating_sub(received) };
            let (product, outstanding) = (product_text(product), ordered.map(outstanding));
            OrderLine { product, ordered, in_transit, received, returned, outstanding, ..OrderLine::default() }
        };
    let mut lines = Vec::new();
    for given in order.lines().unwrap_or_default() {
        let product = product_key(index, order.head.buyer, &names::product(&given.product)?)?;
        // A free-form document can repeat a product. Its first line then shows the sum, without a price.
        let Some(ordered) = quantities.remove(&product) else { continue };
        let priced = Some(given).filter(|given| u64::from(given.quantity.get()) == ordered);
        lines.push(OrderLine {
            name: given.name.clone(),
            price: priced.and_then(|given| given.price.clone()),
            amount: priced.and_then(|given| amount(given, order.currency())).map(|amount| amount.to_string()),
            ..line(&product, Some(ordered), progress.remove(&product).unwrap_or_default())
        });
    }
    lines.extend(progress.iter().map(|(product, progress)| line(product, order.lines().map(|_| 0), *progress)));
    Ok(lines)
}

fn status(order: &Order, lines: &[OrderLine]) -> OrderStatus {
    if order.cancellation.is_some() {
        OrderStatus::Cancelled
    } else if order.lines().is_some() && lines.iter().all(|line| line.outstanding == Some(0)) {
        OrderStatus::Delivered
    } else if lines.iter().any(|line| line.received > 0 && line.ordered != Some(0)) {
        OrderStatus::PartlyDelivered
    } else {
        OrderStatus::Open
    }
}

pub(super) const fn is_open(status: OrderStatus) -> bool {
    matches!(status, OrderStatus::Open | OrderStatus::PartlyDelivered)
}

const DEFAULT_PAGE_ORDERS: usize = 50;

/// Maximum number of orders that one request examines, which bounds the work of a filtered list.
const MAX_EXAMINED_ORDERS: usize = 200;
