//! Purchase orders.
//!
//! An order between members is an `order` step on the ledger with a private document. An order to an outside supplier
//! exists only in this node's rows. No status is stored: it is derived from shipments, receipts and returns.

mod assignment;
mod batch_costs;
mod compare;
pub mod credit_notes;
mod credited_returns;
mod deduction;
pub(crate) mod disputes;
mod document;
pub mod exchange;
mod expected;
mod flows;
pub mod index;
pub mod invoices;
pub mod movement;
mod movement_reader;
mod open;
mod opened_returns;
mod product;
pub mod receipts;
pub(crate) mod sale;
pub(crate) mod sequence;
pub mod shipments;
pub mod statement;
mod store;
pub mod summary;
mod tally;
pub(crate) mod transit;
pub(crate) mod unordered;
mod unreturned;
pub mod view;

use self::store::OUTSIDE_ORDERS;
use super::{parties, pending, submit_step};
use crate::domain::money::Money;
use crate::domain::trade::{
    service::orders::index::Orders,
    types::orders::{
        CancelOrderRequest, NewOrder, NewOrderLine, OrderLine, OrderNote, OrderStatus, PurchaseOrder, Supplier,
    },
};
pub(crate) use document::amount;
pub use document::checked_text;
use document::{OrderDocument, text_field};
pub(crate) use expected::{is_same_name, suggest_for_shipped};
pub use expected::{overdue, suggest};
use index::{OrderHead, cancellation_id};
use medproof_basics::{
    clock,
    code::Code,
    keyring::{self, to_hex},
    text::printable_name,
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{Day, MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{documents, genesis_file::Role, index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    history,
    submit::{
        Submitter,
        call::{MemberRequest, RETRY_S, commit_timeout},
    },
};
use medproof_rules::{
    Rule,
    body::{Act, TradeId, TradeStep, number},
};
pub(crate) use product::{product_key, product_key_text};
use serde_json::json;
use std::collections::BTreeMap;
use store::OutsideOrder;
pub(crate) use store::ReceivedPacks;
use tokio::{sync::OwnedMutexGuard, task::block_in_place, time::timeout};

/// An order with the contents that this node has.
struct Order {
    head: OrderHead,
    supplier: Supplier,
    document: Option<OrderDocument>,
    cancellation: Option<OrderNote>,
}

/// The part that the caller plays in the order that it names. Numbers are unique only for one buyer, so the role
/// selects among orders with the same number.
#[derive(Clone, Copy)]
enum OrderRole {
    Buyer,
    Seller,
    SellerTo(MemberId),
    Either,
}

/// Places an order.
pub async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: &NewOrder,
) -> Result<PurchaseOrder, Problem> {
    let order = submit(submitter, call, (new, true)).await?;
    submitter.node.local_changes().note(call.caller.member, LocalChange::Orders);
    Ok(order)
}

/// Validates an order without placing it.
pub fn check(node: &Node, buyer: MemberId, new: &NewOrder) -> Result<(), Problem> {
    if let Some(seller) = checked_supplier(node, buyer, &new.supplier)?.member {
        node.roles(MemberId(seller))?;
    }
    OrderDocument::new(&LedgerIndex::new(&node.view()), buyer, new).map(drop)
}

/// Like [`create`], but does not trigger node contracts.
pub(crate) async fn place(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: &NewOrder,
) -> Result<PurchaseOrder, Problem> {
    submit(submitter, call, (new, false)).await
}

async fn submit(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    (new, is_typed): (&NewOrder, bool),
) -> Result<PurchaseOrder, Problem> {
    let buyer = call.caller.member;
    let supplier = checked_supplier(submitter.node, buyer, &new.supplier)?;
    let _guard = lock(submitter.node, buyer).await?;
    let id = step_id(b"medproof order", call)?;
    // A contract cannot mistype its order, and would give up after a refusal.
    if is_typed && (supplier.member.is_some() || new.number.is_some()) {
        pending::wait_for_others(submitter.node, call, number::ORDER, None).await?;
    }
    let orders = block_in_place(|| Orders::read(submitter.node))?;
    if orders.id_of(id)?.is_none() {
        let document = OrderDocument::new(&orders.index(), buyer, new)?;
        if let Some(number) = &document.number
            && index::named(&orders.rows, buyer, number)?.iter().any(|head| head.buyer == buyer)
        {
            return Err(Problem::new(Code::RequestOrderNumber).with("number", number));
        }
        if let Some(seller) = supplier.member {
            let step = TradeStep { trade: id, follows: None, counterparty: MemberId(seller) };
            submit_step(submitter, call, Act::Order(step), &json!(document)).await?;
        } else {
            // Lists are sorted by time, so an order placed in the same millisecond gets a later time.
            let next_ms = orders.newest(buyer, None).next().transpose()?.map(|newest| newest.time_ms + 1);
            let time_ms = submitter.node.clock().now().0.max(next_ms.unwrap_or(0));
            let supplier = supplier.name.unwrap_or_default();
            let order = OutsideOrder { buyer: buyer.0, supplier, time_ms, document, cancellation: None };
            submitter.node.db().write(index::SCOPE, |tx| {
                OUTSIDE_ORDERS.insert(tx, &id, &order)?;
                index::add_outside(tx, id, &order)
            })?;
        }
    }
    block_in_place(|| describe_now(submitter.node, id))
}

/// Returns the member's purchase or sale with this number or ID.
pub fn show(node: &Node, member: MemberId, name: &str) -> Result<PurchaseOrder, Problem> {
    let orders = &Orders::read(node)?;
    view::describe(orders, &Order::load(orders, find(orders, member, name, OrderRole::Either)?)?)
}

/// Returns the order's price of a pack that its seller knows as `product`.
pub(crate) fn selling_price(
    orders: &Orders,
    id: TradeId,
    product: &ProductCode,
    currency: &str,
) -> Result<Option<Money>, Problem> {
    let order = Order::with_id(orders, id)?;
    order.price(&orders.index(), &order.as_ordered(&orders.index(), product)?, currency)
}

/// Returns the price that `buyer` pays for a pack under the order that a trade step belongs to.
pub(crate) fn agreed_price(
    orders: &Orders,
    (buyer, step): (MemberId, TradeId),
    product: &ProductCode,
    currency: &str,
) -> Result<Option<Money>, Problem> {
    let Some(head) = orders.of_step(step)?.filter(|head| head.buyer == buyer) else { return Ok(None) };
    Order::load(orders, head)?.price(&orders.index(), product, currency)
}

/// Cancels the outstanding part of an order, as its buyer or its seller. Cancelling again changes nothing.
pub async fn cancel(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    request: &CancelOrderRequest,
) -> Result<PurchaseOrder, Problem> {
    let member = call.caller.member;
    let reason = request.reason.as_deref().map(|reason| checked_text("reason", reason)).transpose()?;
    let _guard = lock(submitter.node, member).await?;
    let orders = &block_in_place(|| Orders::read(submitter.node))?;
    let order = block_in_place(|| Order::load(orders, find(orders, member, name, OrderRole::Either)?))?;
    let (described, head) = (block_in_place(|| view::describe(orders, &order))?, &order.head);
    match (described.status, head.seller) {
        (OrderStatus::Cancelled, _) => return Ok(described),
        (OrderStatus::Delivered, _) => return Err(order.problem(Code::RequestOrderDelivered)),
        (_, Some(seller)) => {
            let counterparty = if member == seller { head.buyer } else { seller };
            let step = TradeStep { trade: cancellation_id(head.id), follows: Some(head.id), counterparty };
            submit_step(submitter, call, Act::Discrepancy(step), &json!({ "cancelled": true, "reason": reason }))
                .await?;
        }
        (_, None) => {
            let day = clock::format_day(submitter.node.today());
            let cancellation = Some(OrderNote { day, member: member.0, reason });
            submitter.node.db().write(index::SCOPE, |tx| {
                OUTSIDE_ORDERS.insert(
                    tx,
                    &head.id,
                    &OutsideOrder { cancellation, ..OUTSIDE_ORDERS.require(tx, &head.id)? },
                )
            })?;
            submitter.node.local_changes().note(member, LocalChange::Orders);
        }
    }
    block_in_place(|| describe_now(submitter.node, head.id))
}

fn describe_now(node: &Node, id: TradeId) -> Result<PurchaseOrder, Problem> {
    let orders = &Orders::read(node)?;
    view::describe(orders, &Order::with_id(orders, id)?)
}

impl Order {
    fn with_id(orders: &Orders, id: TradeId) -> Result<Self, Problem> {
        Self::load(orders, orders.of_step(id)?.ok_or_else(|| Problem::new(Code::NodeIndex))?)
    }

    fn load(orders: &Orders, head: OrderHead) -> Result<Self, Problem> {
        let Some(seller) = head.seller else {
            let OutsideOrder { supplier, document, cancellation, .. } =
                OUTSIDE_ORDERS.require(&orders.rows, &head.id)?;
            let supplier = Supplier { member: None, name: Some(supplier) };
            return Ok(Self { head, supplier, document: Some(document), cancellation });
        };
        Ok(Self {
            supplier: Supplier { member: Some(seller.0), name: None },
            document: head.document(&orders.rows)?,
            cancellation: head.cancelled_at.map(|position| cancellation(orders, position)).transpose()?,
            head,
        })
    }

    /// Returns the lines, if this node has them and can read them.
    fn lines(&self) -> Option<&[NewOrderLine]> {
        self.document.as_ref().map(|document| document.lines.as_slice()).filter(|lines| !lines.is_empty())
    }

    /// Returns the ordered quantities by [`product_key`], if this node has the lines.
    fn quantities(&self, index: &LedgerIndex<'_>) -> Result<Option<BTreeMap<ProductCode, u64>>, Problem> {
        let Some(lines) = self.lines() else { return Ok(None) };
        let mut quantities: BTreeMap<ProductCode, u64> = BTreeMap::new();
        for line in lines {
            let product = product_key(index, self.head.buyer, &names::product(&line.product)?)?;
            *quantities.entry(product).or_default() += u64::from(line.quantity.get());
        }
        Ok(Some(quantities))
    }

    /// Returns the code under which the buyer has ordered a product of the seller, who may have linked the two.
    fn as_ordered(&self, index: &LedgerIndex<'_>, product: &ProductCode) -> Result<ProductCode, Problem> {
        let key = |code: &ProductCode| product_key(index, self.head.seller.unwrap_or(self.head.buyer), code);
        let wanted = key(product)?;
        let mut found = product.clone();
        for line in self.lines().unwrap_or_default() {
            let code = names::product(&line.product)?;
            if code == *product {
                return Ok(code);
            } else if key(&code)? == wanted {
                found = code;
            }
        }
        Ok(found)
    }

    /// Returns the price of one pack, if the order has exactly one for the product and it is in `currency`.
    fn price(&self, index: &LedgerIndex<'_>, product: &ProductCode, currency: &str) -> Result<Option<Money>, Problem> {
        let (key, mut prices) = (product_key(index, self.head.buyer, product)?, Vec::new());
        for line in self.lines().filter(|_| self.currency() == Some(currency)).unwrap_or_default() {
            if product_key(index, self.head.buyer, &names::product(&line.product)?)? == key {
                prices.push(line.price.as_deref());
            }
        }
        prices.dedup();
        Ok(if let [Some(price)] = prices[..] { Money::parse(price) } else { None })
    }

    /// Returns the last day on which the goods arrive in time.
    fn due_day(&self) -> Day {
        let agreed = self.document.as_ref().and_then(|document| names::day(document.delivery_date.as_deref()?).ok());
        agreed.unwrap_or(Day(self.head.day.0.saturating_add(DEFAULT_DELIVERY_DAYS)))
    }

    /// Returns true if `lines` still expect goods on `day`, although they were due before.
    fn is_overdue(&self, lines: &[OrderLine], day: Day) -> bool {
        self.due_day() < day && lines.iter().any(|line| line.outstanding > Some(0))
    }

    fn id_text(&self) -> String {
        to_hex(&self.head.id.0)
    }

    fn currency(&self) -> Option<&str> {
        self.document.as_ref()?.currency.as_deref()
    }

    fn number(&self) -> Option<String> {
        self.document.as_ref().map(|document| self.head.number(document))
    }

    /// Returns the name of the order for messages.
    fn label(&self) -> String {
        self.number().unwrap_or_else(|| short_id(self.head.id))
    }

    fn problem(&self, code: Code) -> Problem {
        Problem::new(code).with("number", self.label())
    }
}

/// Finds an order by its number, its ID, or the ID of one of its steps.
fn find(orders: &Orders, member: MemberId, name: &str, role: OrderRole) -> Result<OrderHead, Problem> {
    let mut found = index::named(&orders.rows, member, name)?;
    // A shipment by a third member fails later, with a message that names the cause.
    found.retain(|head: &OrderHead| match role {
        OrderRole::Buyer => head.buyer == member,
        OrderRole::SellerTo(_) => head.seller.is_some() || head.buyer == member,
        OrderRole::Seller | OrderRole::Either => head.has_party(member),
    });
    if matches!(role, OrderRole::Seller) && found.iter().any(|head| head.seller == Some(member)) {
        found.retain(|head| head.seller == Some(member));
    }
    let buyer = if let OrderRole::SellerTo(buyer) = role { buyer } else { member };
    if found.iter().any(|head| head.buyer == buyer) {
        found.retain(|head| head.buyer == buyer);
    }
    // A buyer that has used a number twice cancels one of the orders.
    let is_one_buyer = found.windows(2).all(|pair| matches!(pair, [one, other] if one.buyer == other.buyer));
    if is_one_buyer && found.iter().any(|head| head.cancelled_at.is_none()) {
        found.retain(|head| head.cancelled_at.is_none());
    }
    let problem = |code: Code| {
        Problem::new(code).with("number", printable_name(&name.chars().take(MAX_QUOTED_CHARS).collect::<String>()))
    };
    match (found.pop(), found.is_empty()) {
        (Some(head), true) => Ok(head),
        (Some(_), false) => Err(problem(Code::RequestOrderAmbiguous)),
        (None, _) => Err(problem(Code::RequestOrderUnknown)),
    }
}

/// Returns the buyer and the seller of the order that a trade step belongs to.
pub(crate) fn parties_of(node: &Node, step: TradeId) -> Result<Vec<MemberId>, Problem> {
    Ok(Orders::read(node)?.of_step(step)?.iter().flat_map(OrderHead::parties).collect())
}

/// Derives the ID of a new order or invoice from the request, so that a retry after a crash finds it.
fn step_id(domain: &[u8], call: &MemberRequest<'_>) -> Result<TradeId, Problem> {
    let seed = if call.id == Digest::ZERO { keyring::random()? } else { call.id.0 };
    Ok(TradeId(sha256(&[domain, &seed].concat()).0))
}

/// Waits for the member's other changes to its orders. A request holds this lock from comparing goods with an order
/// until they count for it, which may need a block.
pub(crate) async fn lock(node: &Node, member: MemberId) -> Result<OwnedMutexGuard<()>, Problem> {
    let locked = timeout(commit_timeout(node), node.db().mutex(index::SCOPE, &member).lock_owned()).await;
    locked.map_err(|_| Problem::new(Code::NodeBusy).retry_after_s(RETRY_S))
}

fn checked_supplier(node: &Node, buyer: MemberId, supplier: &Supplier) -> Result<Supplier, Problem> {
    match (supplier.member, &supplier.name) {
        (Some(member), None) if member == buyer.0 => Err(Problem::new(Rule::TradeSelf)),
        (Some(member), None) if node.roles(MemberId(member)).is_ok_and(|roles| roles == [Role::Regulator]) => {
            Err(invalid::value("supplier", &member.to_string(), "invalid.regulator-supplier"))
        }
        (Some(_), None) => Ok(supplier.clone()),
        (None, Some(name)) => Ok(Supplier { member: None, name: Some(checked_text("supplier", name)?) }),
        _ => Err(invalid::parameter("supplier").because("invalid.supplier")),
    }
}

/// Reads the cancellation step at a log index.
fn cancellation(orders: &Orders, position: LeafIndex) -> Result<OrderNote, Problem> {
    let event = history::event_at(&orders.index(), position)?;
    let commitment = parties::read(&event).and_then(|(_, commitments)| commitments.first().copied());
    let document = commitment.map(|commitment| documents::read(&orders.rows, &commitment)).transpose()?.flatten();
    let reason = document.as_ref().and_then(|document| checked_text("reason", text_field(document, "reason")?).ok());
    Ok(OrderNote { day: clock::format_day(event.head().day), member: event.head().member.0, reason })
}

/// Abbreviates an ID for a message to somebody who may not know the order's number.
fn short_id(id: TradeId) -> String {
    let [a, b, c, d, ..] = id.0;
    format!("{}…", to_hex(&[a, b, c, d]))
}

const MAX_QUOTED_CHARS: usize = 64;

/// The days that a supplier has to deliver an order without a delivery date.
const DEFAULT_DELIVERY_DAYS: u32 = 14;
