//! Compares shipments, receipts and scanned deliveries with their orders.

use super::{
    Order, OrderRole,
    compare::{Allowance, Direction},
    document::checked_text,
    find,
    index::{OrderHead, Orders},
    lock,
    movement_reader::MovementReader,
    product_key,
    receipts::MAX_SEARCHED_ORDERS,
    store,
    tally::{OVERRIDE_FIELD, Tally},
};
use crate::domain::{
    action::ActionParams,
    trade::{
        service::delivery::item_holder,
        types::orders::{OrderComparison, OrderMatch},
    },
};
use medproof_basics::code::Code;
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::{MemberId, PackId, ProductCode},
};
use medproof_ledger::{documents, items::CanonicalItem, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::{Act, EventBody, TradeId, number};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use tokio::sync::OwnedMutexGuard;

/// Items that do not fit their order, each with its position in the request.
pub(crate) type Differences = Vec<(usize, Problem)>;

/// A shipment or receipt that is being compared with orders.
pub(crate) struct OrderCheck<'a> {
    node: &'a Node,
    member: MemberId,
    direction: Direction,
    /// The order that the request names. Without one, each received item is compared with the order of its shipment.
    named: Option<TradeId>,
    /// The trade ID that the request gives.
    trade: Option<TradeId>,
    override_reason: Option<String>,
    /// The commitment to the override's reason, once the override is used.
    commitment: Option<Digest>,
    guard: Option<OwnedMutexGuard<()>>,
}

/// An item of a request, with the member that shipped it.
struct OrderItem {
    position: usize,
    packs: Vec<PackId>,
    sender: Option<MemberId>,
}

impl<'a> OrderCheck<'a> {
    /// Starts the comparison. Returns `None` if the action cannot concern an order.
    pub(crate) fn new(
        node: &'a Node,
        member: MemberId,
        kind: EventKind,
        params: &impl ActionParams<Error = Problem>,
    ) -> Result<Option<Self>, Problem> {
        let Some(direction) = direction_of(kind) else { return Ok(None) };
        let override_reason = params.override_reason().map(|reason| checked_text("override", reason)).transpose()?;
        let orders = &Orders::read(node)?;
        let named = named_order(orders, member, direction, params)?.map(|head| head.id);
        if named.is_none()
            && (direction == Direction::Shipping || orders.newest(member, None).next().transpose()?.is_none())
        {
            return Ok(None);
        }
        let trade = params.trade()?;
        Ok(Some(Self { node, member, direction, named, trade, override_reason, commitment: None, guard: None }))
    }

    /// Locks the member's orders until `self` is dropped, so that concurrent requests cannot both use up a quantity.
    pub(crate) async fn lock(&mut self) -> Result<(), Problem> {
        self.guard = Some(lock(self.node, self.member).await?);
        Ok(())
    }

    /// Returns the items that were not shipped on the named order: its supplier still holds them, or named another one.
    pub(crate) fn unshipped(&self, items: &[(usize, CanonicalItem)]) -> Result<Differences, Problem> {
        let Some(id) = self.named.filter(|_| self.direction == Direction::Receiving) else { return Ok(Vec::new()) };
        let orders = Orders::read(self.node)?;
        let order = Order::with_id(&orders, id)?;
        let index = &orders.index();
        let (mut reader, mut found) = (MovementReader::new(index), Vec::new());
        for (position, item) in items {
            let holder = item_holder(index, item)?;
            if holder.is_some() && holder == order.head.seller {
                found.push((*position, Problem::new(Code::RequestOrderStep).because("missing-step.ship")));
            } else if let Some(last) = reader.last_movement(item)?
                && let Act::Ship(ship) = &last.body.act
                && let Some(other) = purchase_of(&orders, self.member, ship.trade)?.filter(|other| other.id != id)
            {
                let problem = invalid::parameter("order").because("invalid.other-order");
                found.push((*position, problem.with("number", Order::load(&orders, other)?.label())));
            }
        }
        Ok(found)
    }

    /// Returns the items that do not fit their order. If there are too many, the later ones do not fit.
    pub(crate) fn differences(&self, items: &[(usize, CanonicalItem)]) -> Result<Differences, Problem> {
        let orders = &Orders::read(self.node)?;
        let mut found = Vec::new();
        for (id, items) in self.by_order(orders, items)? {
            let order = Order::with_id(orders, id)?;
            found.extend(compare(orders, &order, self.direction, &items)?);
        }
        Ok(found)
    }

    /// Stores the reason for accepting the differences. Returns false if the caller gave none.
    pub(crate) fn use_override(&mut self) -> Result<bool, Problem> {
        let Some(reason) = &self.override_reason else { return Ok(false) };
        self.commitment = Some(documents::store(&**self.node.ledger(), &json!({ OVERRIDE_FIELD: reason }))?);
        Ok(true)
    }

    /// Makes the event refer to the named order, and attaches the override.
    pub(crate) fn complete(&self, body: &mut EventBody) -> Result<(), Problem> {
        body.documents.extend(self.commitment);
        let Some(order) = self.named else { return Ok(()) };
        let node = self.node;
        match (&mut body.act, self.trade) {
            (_, Some(trade)) if Orders::read(node)?.id_of(trade)?.is_some() => {}
            // The despatch advice with this ID comes later. Until then only this node can count the shipment.
            (Act::Ship(_), Some(trade)) => {
                node.db().write(self.member, |tx| store::SHIPMENTS.insert(tx, &(order, trade), &()))?
            }
            (Act::Ship(fields), None) => fields.trade = Some(order),
            (Act::Receive(fields), _) => fields.trade = Some(order),
            _ => {}
        }
        Ok(())
    }

    fn by_order(
        &self,
        orders: &Orders,
        items: &[(usize, CanonicalItem)],
    ) -> Result<BTreeMap<TradeId, Vec<OrderItem>>, Problem> {
        let index = &orders.index();
        let (mut reader, mut groups) = (MovementReader::new(index), BTreeMap::<_, Vec<_>>::new());
        for (position, item) in items {
            let (mut order, mut sender) = (self.named, None);
            if self.direction == Direction::Receiving {
                let Some(last) = reader.last_movement(item)? else { continue };
                // The company that has passed such goods on is no member.
                sender = (!matches!(last.body.act, Act::ShipOutside(_))).then_some(last.member);
                if let (None, Act::Ship(ship)) = (order, &last.body.act) {
                    order = purchase_of(orders, self.member, ship.trade)?.map(|head| head.id);
                }
            }
            let Some(order) = order else { continue };
            let packs = match item {
                CanonicalItem::Pack(pack) => vec![pack.clone()],
                CanonicalItem::Unit(unit) => index.packs_in(*unit)?,
            };
            groups.entry(order).or_default().push(OrderItem { position: *position, packs, sender });
        }
        Ok(groups)
    }
}

/// Returns true if events of this kind are compared with orders.
pub const fn is_compared(kind: EventKind) -> bool {
    direction_of(kind).is_some()
}

const fn direction_of(kind: EventKind) -> Option<Direction> {
    match kind {
        number::SHIP => Some(Direction::Shipping),
        number::RECEIVE => Some(Direction::Receiving),
        _ => None,
    }
}

/// Returns the current comparison of the order that a shipment or receipt names, if any. `refused` has the
/// reasons why items of the request were skipped.
pub fn comparison(
    node: &Node,
    member: MemberId,
    kind: EventKind,
    params: &impl ActionParams<Error = Problem>,
    refused: &[Option<Problem>],
) -> Result<Option<OrderComparison>, Problem> {
    let Some(id) = OrderCheck::new(node, member, kind, params)?.and_then(|check| check.named) else {
        return Ok(None);
    };
    let order = super::describe_now(node, id)?;
    let has_difference = refused.iter().flatten().filter_map(Problem::known).any(|code| DIFFERENCES.contains(&code));
    let comparison = if has_difference { OrderMatch::Differs } else { order.comparison };
    Ok(Some(OrderComparison { id: order.id, number: order.number, comparison }))
}

/// Compares the scans of a delivery with the order that `advice` follows, if `member` placed one. Each scan comes with
/// its position and its packs. `senders` are the members that shipped under the advice.
pub(crate) fn compare_delivery(
    node: &Node,
    (member, advice): (MemberId, TradeId),
    senders: &[MemberId],
    scans: Vec<(usize, Vec<PackId>)>,
) -> Result<Option<(OrderComparison, Differences)>, Problem> {
    let orders = &Orders::read(node)?;
    let Some(head) = purchase_of(orders, member, Some(advice))? else { return Ok(None) };
    if senders.is_empty() && head.id == advice {
        return Err(Problem::new(Code::RequestOrderStep).because("missing-step.ship"));
    }
    let sender = senders.iter().copied().find(|sender| Some(*sender) != head.seller);
    let order = Order::load(orders, head)?;
    let items: Vec<_> = scans.into_iter().map(|(position, packs)| OrderItem { position, packs, sender }).collect();
    let differences = compare(orders, &order, Direction::Receiving, &items)?;
    let comparison = match (differences.is_empty(), order.lines()) {
        (false, _) => OrderMatch::Differs,
        (true, Some(_)) if !items.is_empty() => OrderMatch::Matches,
        (true, _) => OrderMatch::NotCompared,
    };
    Ok(Some((OrderComparison { id: order.id_text(), number: order.number(), comparison }, differences)))
}

/// Returns the items of a return that were not delivered under the purchase that `trade` belongs to. Each item comes
/// with its position and its packs.
pub(crate) fn undelivered(
    node: &Node,
    member: MemberId,
    trade: TradeId,
    items: &[(usize, Vec<PackId>)],
) -> Result<Differences, Problem> {
    let orders = &Orders::read(node)?;
    let Some(head) = purchase_of(orders, member, Some(trade))? else { return Ok(Vec::new()) };
    let order = Order::load(orders, head)?;
    let delivered: HashSet<PackId> = Tally::of(orders, &order)?.counted_packs().into_iter().collect();
    let problem = invalid::parameter("trade").because("invalid.order-return-pack").with("number", order.label());
    let others = items.iter().filter(|(_, packs)| packs.iter().any(|pack| !delivered.contains(pack)));
    Ok(others.map(|(position, _)| (*position, problem.clone())).collect())
}

/// Lists the packs on the member's recent orders to other members that have one of `products`.
pub(crate) fn bought_from_members<'a>(
    node: &Node,
    member: MemberId,
    products: impl Iterator<Item = &'a ProductCode>,
) -> Result<HashSet<PackId>, Problem> {
    let mut packs = HashSet::new();
    let products = BTreeSet::from_iter(products);
    if products.is_empty() {
        return Ok(packs);
    }
    let orders = &Orders::read(node)?;
    let index = &orders.index();
    let keys = products.into_iter().map(|it| product_key(index, member, it)).collect::<Result<Vec<_>, _>>()?;
    for head in orders.newest(member, None).take(MAX_SEARCHED_ORDERS) {
        let Some(head) = Some(head?).filter(|it| it.buyer == member && it.seller.is_some()) else { continue };
        let order = Order::load(orders, head)?;
        if order.quantities(index)?.is_some_and(|ordered| keys.iter().any(|key| ordered.contains_key(key))) {
            packs.extend(Tally::of(orders, &order)?.counted_packs());
        }
    }
    Ok(packs)
}

fn compare(orders: &Orders, order: &Order, direction: Direction, items: &[OrderItem]) -> Result<Differences, Problem> {
    let compared: HashSet<&PackId> = items.iter().flat_map(|item| &item.packs).collect();
    let tally = Tally::with_reserved(orders, &orders.rows, order)?;
    let index = &orders.index();
    let mut allowance = Allowance::new(index, order, &tally, direction, &|pack| compared.contains(pack))?;
    let mut found = Vec::new();
    for item in items {
        let problem = match item.sender.filter(|sender| Some(*sender) != order.head.seller) {
            Some(sender) => Some(wrong_supplier(order.label(), sender)),
            None => allowance.take_packs(&item.packs)?,
        };
        found.extend(problem.map(|problem| (item.position, problem)));
    }
    Ok(found)
}

/// Returns the order that a request names by `order`, or through the trade step in `trade`.
fn named_order(
    orders: &Orders,
    member: MemberId,
    direction: Direction,
    params: &impl ActionParams<Error = Problem>,
) -> Result<Option<OrderHead>, Problem> {
    let by_step = params.trade()?.map(|trade| orders.of_step(trade)).transpose()?.flatten();
    let consignee = (direction == Direction::Shipping).then(|| params.consignee()).transpose()?;
    let role = consignee.map_or(OrderRole::Buyer, OrderRole::SellerTo);
    let by_name = params.order().map(|name| find(orders, member, name, role)).transpose()?;
    if by_name.as_ref().zip(by_step.as_ref()).is_some_and(|(named, other)| named.id != other.id) {
        return Err(invalid::parameter("trade").because("invalid.order-trade"));
    }
    let Some(head) = by_name.or(by_step) else { return Ok(None) };
    match consignee {
        // The seller may receive a return under the same trade.
        None => Ok(Some(head).filter(|head| head.buyer == member)),
        Some(_) if head.seller != Some(member) => Err(wrong_supplier(super::short_id(head.id), member)),
        Some(consignee) if consignee != head.buyer => {
            let problem = Order::load(orders, head.clone())?.problem(Code::RequestOrderBuyer);
            Err(problem.with("buyer", head.buyer.0).with("member", consignee.0))
        }
        Some(_) => Ok(Some(head)),
    }
}

/// Returns the order of a trade step, if `member` placed it.
fn purchase_of(orders: &Orders, member: MemberId, step: Option<TradeId>) -> Result<Option<OrderHead>, Problem> {
    let Some(step) = step else { return Ok(None) };
    Ok(orders.of_step(step)?.filter(|head| head.buyer == member))
}

pub(super) fn wrong_supplier(order: String, sender: MemberId) -> Problem {
    Problem::new(Code::RequestOrderSupplier).with("number", order).with("member", sender.0)
}

/// The codes for an item that does not fit its order.
const DIFFERENCES: [Code; 4] =
    [Code::RequestOrderProduct, Code::RequestOrderQuantity, Code::RequestOrderCancelled, Code::RequestOrderSupplier];
