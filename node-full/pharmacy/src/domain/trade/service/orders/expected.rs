//! The purchases from which a member still expects goods.

use super::{
    Order, index::Orders, movement_reader::MovementReader, open, product_key, tally::Tally, unordered::has_order, view,
};
use crate::domain::trade::types::orders::{OrderLine, PurchaseOrder, Supplier};
use medproof_basics::search::spelling::spellings;
use medproof_core::{
    identity::{MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    history,
};
use medproof_rules::body::Act;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the numbers of the member's overdue purchases, oldest first. Must not be called inside a transaction.
pub fn overdue(node: &Node, member: MemberId) -> Result<Vec<String>, Problem> {
    let orders = &Orders::read(node)?;
    let late = open_purchases(node, orders, [member; 2], |order| Ok(order.due_day() < orders.today))?;
    Ok(late.into_iter().filter(|order| order.is_overdue).filter_map(|order| order.number).collect())
}

/// Returns the numbers of the member's open purchases that still expect one of `products`, oldest first. With
/// `supplier`, returns only the orders to a supplier of that name. Must not be called inside a transaction.
pub fn suggest(
    node: &Node,
    member: MemberId,
    supplier: Option<&str>,
    products: &[ProductCode],
) -> Result<Vec<String>, Problem> {
    let orders = &Orders::read(node)?;
    let supplier = supplier.filter(|name| !name.trim().is_empty());
    let is_supplier =
        |order: &Order| supplier.map_or(Ok(true), |name| has_name(&orders.index(), &order.supplier, name));
    expecting(node, orders, [member; 2], products, is_supplier)
}

/// Returns the numbers of the member's open orders that expect `items`, as far as those were last shipped without an
/// order. Must not be called inside a transaction.
pub(crate) fn suggest_for_shipped(
    node: &Node,
    member: MemberId,
    items: Vec<CanonicalItem>,
) -> Result<Vec<String>, Problem> {
    let orders = &Orders::read(node)?;
    if items.is_empty() || orders.newest(member, None).next().transpose()?.is_none() {
        return Ok(Vec::new());
    }
    let index = &orders.index();
    let mut reader = MovementReader::new(index);
    let mut shipped = BTreeMap::<_, Vec<_>>::new();
    for item in items {
        let last = history::last_journey(index, &item.path(&index.paths()), LeafIndex(u64::MAX))?;
        last.into_iter().for_each(|(at, _)| shipped.entry(at).or_default().push(item.clone()));
    }
    let mut found = Vec::new();
    for (at, items) in shipped {
        let shipment = reader.event(at)?;
        let Act::Ship(ship) = &shipment.body.act else { continue };
        if !has_order(orders, ship.trade)? {
            let products = BTreeSet::from_iter(history::packs_at(index, items, at)?.into_iter().map(|it| it.product));
            let parties = [member, ship.consignee];
            let is_seller = |order: &Order| Ok(order.head.seller == Some(shipment.member));
            found.extend(expecting(node, orders, parties, &Vec::from_iter(products), is_seller)?);
        }
    }
    Ok(found)
}

/// Like [`suggest`], for the purchases of `buyer` that `member` is a party to.
fn expecting(
    node: &Node,
    orders: &Orders,
    [member, buyer]: [MemberId; 2],
    products: &[ProductCode],
    is_supplier: impl Fn(&Order) -> Result<bool, Problem>,
) -> Result<Vec<String>, Problem> {
    let index = &orders.index();
    let keys = products.iter().map(|code| product_key(index, buyer, code)).collect::<Result<BTreeSet<_>, _>>()?;
    let is_candidate = |order: &Order| -> Result<bool, Problem> {
        let has_product = order.quantities(index)?.is_some_and(|ordered| ordered.keys().any(|key| keys.contains(key)));
        Ok(has_product && is_supplier(order)?)
    };
    let candidates = open_purchases(node, orders, [member, buyer], is_candidate)?;
    let texts: BTreeSet<String> = keys.iter().map(product_text).collect();
    let is_expected = |line: &OrderLine| line.outstanding > Some(0) && texts.contains(&line.product);
    let expecting = candidates.into_iter().filter(|order| order.lines.iter().any(is_expected));
    Ok(expecting.filter_map(|order| order.number).collect())
}

/// Describes the member's open orders from `buyer` that pass `selects`, oldest first. Only these have their goods counted.
fn open_purchases(
    node: &Node,
    orders: &Orders,
    [member, buyer]: [MemberId; 2],
    selects: impl Fn(&Order) -> Result<bool, Problem>,
) -> Result<Vec<PurchaseOrder>, Problem> {
    let (mut found, mut closed) = (Vec::new(), Vec::new());
    for head in open::newest(orders, member, None) {
        let head = head?;
        if head.buyer != buyer {
            continue;
        }
        let order = Order::load(orders, head)?;
        if order.lines().is_none() || !selects(&order)? {
            continue;
        }
        let tally = Tally::of(orders, &order)?;
        let described = view::describe_tally(orders, &order, &tally)?;
        if view::is_open(described.status) {
            found.push(described);
        } else {
            closed.extend(open::ClosedOrder::new(orders, order.head, &tally)?);
        }
    }
    open::close(node, orders, member, closed)?;
    found.reverse();
    Ok(found)
}

/// Returns true if the supplier has this name. A member has a Chinese and an English one.
pub(super) fn has_name(index: &LedgerIndex<'_>, supplier: &Supplier, name: &str) -> Result<bool, Problem> {
    let info = supplier.member.map(|member| index.member(MemberId(member))).transpose()?.flatten();
    let mut names = info.iter().flat_map(|info| [&info.name_zh, &info.name_en]).chain(&supplier.name);
    Ok(names.any(|own| is_same_name(own, name)))
}

/// Returns true if two names of a supplier have a spelling in common.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    !normalized(one).is_disjoint(&normalized(other))
}

/// Returns a name's spellings in lower case, without spaces and full-width forms.
fn normalized(name: &str) -> BTreeSet<String> {
    spellings(name).iter().map(|spelling| spelling.split_whitespace().collect()).collect()
}
