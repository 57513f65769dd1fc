//! Each party's statement of an order's goods that no event covers: counted stock, and packs recorded on arrival.
//!
//! A statement is the private document of a `delivery` step, and replaces that party's earlier ones. Its ID has a fixed
//! prefix, so the other node knows when it lacks the newest.

use super::{
    Order,
    index::{self, OrderHead, Orders},
    product_key,
    store::{self, Booking},
};
use crate::domain::trade::service::{self as trade, parties};
use medproof_basics::{
    caller::{Caller, StaffRole},
    db::{Readable, Scope, Table, Transaction},
    error::Result as NodeResult,
    keyring::{self, to_hex},
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::{documents, node::Node};
use medproof_platform::{
    api::{names, names::product_text, problem::Problem},
    history,
    job::Job,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{Act, EventBody, TradeId, TradeStep};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// One party's figures.
#[derive(Default, Deserialize, Serialize)]
pub(super) struct Statement {
    pub(super) batches: Vec<BatchFlow>,
    /// The buyer's receipts and returns.
    pub(super) bookings: Vec<Booking>,
    /// The ordered product for each other code that the party has linked to it.
    pub(super) codes: BTreeMap<String, String>,
    /// Whether a newer statement is on the ledger, but has not arrived or is unreadable.
    #[serde(skip)]
    pub(super) is_outdated: bool,
}

/// The counted packs of one batch that a party has sent to the other, and received from it.
#[derive(Deserialize, Serialize)]
pub(super) struct BatchFlow {
    pub(super) product: String,
    pub(super) lot: String,
    pub(super) sent: u32,
    pub(super) received: u32,
    /// The packs among a seller's received ones that had not reached the buyer, as far as the seller knew.
    #[serde(default)]
    pub(super) refused: u32,
    /// The returned base units beyond whole packs, and those of a full pack. They count as one of the returned packs.
    #[serde(default)]
    pub(super) opened: Option<(u32, u32)>,
}

impl BatchFlow {
    /// Returns the base units that the opened one of the returned packs lacks.
    pub(super) fn lacking_units(&self) -> i64 {
        self.opened.map_or(0, |(loose, size)| i64::from(size) - i64::from(loose))
    }
}

impl Statement {
    /// Returns the party's own figures if this node has them, and else the newest that it has sent.
    pub(super) fn of(orders: &Orders, rows: &impl Readable, order: &Order, party: MemberId) -> Result<Self, Problem> {
        let mut own = Self::default();
        for row in FLOWS.under(rows, &(order.head.id, party)) {
            let (key, (sent, received)) = row?;
            let opened = LOOSE_RETURNED.get(rows, &key)?;
            let refused = REFUSED.get(rows, &key)?.unwrap_or(0);
            let (.., product, lot) = key;
            let [sent, received] = [sent, received].map(|packs| u32::try_from(packs.max(0)).unwrap_or(u32::MAX));
            own.batches.push(BatchFlow {
                product: product_text(&product),
                lot: lot.as_str().into(),
                sent,
                received,
                refused,
                opened,
            });
        }
        if party == order.head.buyer {
            let booked = store::bookings(rows, order.head.id)?.into_iter().filter(|(_, it)| !it.is_reserved);
            own.bookings.extend(booked.map(|(_, it)| Booking { override_reason: None, ..it }));
        }
        if own.batches.is_empty() && own.bookings.is_empty() {
            return Self::received(orders, &order.head, party, u64::MAX);
        }
        let key = |code: &str| product_key(&orders.index(), party, &names::product(code)?);
        let lines = order.lines().unwrap_or_default().iter().map(|it| Ok((key(&it.product)?, &it.product)));
        let ordered = lines.collect::<Result<BTreeMap<_, _>, Problem>>()?;
        let named: BTreeSet<_> = order.lines().unwrap_or_default().iter().map(|it| &it.product).collect();
        for code in own.products().filter(|it| !named.contains(it)).cloned().collect::<BTreeSet<_>>() {
            own.codes.extend(ordered.get(&key(&code)?).map(|it| (code, (*it).clone())));
        }
        Ok(own)
    }

    /// Returns the code under which a product was ordered.
    pub(super) fn as_ordered(&self, code: &str) -> Result<ProductCode, Problem> {
        names::product(self.codes.get(code).map_or(code, String::as_str))
    }

    /// Returns the newest statement that a party has sent before the log index `end`.
    pub(super) fn received(orders: &Orders, head: &OrderHead, party: MemberId, end: u64) -> Result<Self, Problem> {
        let mut is_outdated = false;
        for row in index::LATER_STEPS.under(&orders.rows, &head.id).descending() {
            let ((_, position), (step, _)) = row?;
            let is_wanted = parties::is_statement(step) && position.0 < end;
            let event = is_wanted.then(|| history::event_at(&orders.index(), position)).transpose()?;
            let step = event.filter(|it| it.head().member == party).as_ref().and_then(parties::read);
            let Some(commitment) = step.and_then(|(_, documents)| documents.first().copied()) else { continue };
            let document = documents::read(&orders.rows, &commitment)?;
            match document.and_then(|it| serde_json::from_value(it).ok()).filter(Self::is_valid) {
                Some(found) => return Ok(Self { is_outdated, ..found }),
                None => is_outdated = true,
            }
        }
        Ok(Self { is_outdated, ..Self::default() })
    }

    fn products(&self) -> impl Iterator<Item = &String> {
        let booked = self.bookings.iter().flat_map(|it| &it.lines).map(|(product, _)| product);
        booked.chain(self.batches.iter().map(|it| &it.product))
    }

    fn is_valid(&self) -> bool {
        self.products().chain(self.codes.values()).all(|code| names::product(code).is_ok())
            && self.batches.iter().all(|it| names::lot(&it.lot).is_ok())
    }
}

/// The sale that a journal entry belongs to. The entry has it in place of an order's number.
#[derive(Clone, Copy)]
pub struct SaleReference {
    pub(crate) order: TradeId,
    /// Whether the entry takes goods back from the customer.
    pub is_return: bool,
}

impl SaleReference {
    /// Parses an entry's `order`. Returns `None` for a purchase.
    pub fn parse(text: &str) -> Option<Self> {
        let (kind, id) = text.split_once(':')?;
        Some(Self { order: trade::id(id)?, is_return: kind == "return" })
    }

    pub(crate) fn text(self) -> String {
        format!("{}:{}", if self.is_return { "return" } else { "sale" }, to_hex(&self.order.0))
    }
}

/// An order, one of its parties, and a batch.
type FlowKey = (TradeId, MemberId, ProductCode, Lot);

/// Adds `units` to a party's returns of a batch, and returns the change in the packs that hold them all.
fn add_returned(tx: &Transaction<'_>, key: &FlowKey, units: i64, size: i64) -> NodeResult<i64> {
    let before = LOOSE_RETURNED.get(tx, key)?.map_or(0, |(loose, _)| loose.into());
    let loose = (before + units).rem_euclid(size);
    LOOSE_RETURNED.set(tx, key, u32::try_from(loose).ok().filter(|it| *it > 0).zip(size.try_into().ok()).as_ref())?;
    Ok((before + units).div_euclid(size) + i64::from(loose > 0) - i64::from(before > 0))
}

/// Counts the journal entry `number`, which sends goods to the other party of `order` or receives them. It changes
/// the stock by `units`, of which a pack has `size`. An opened pack that goes back counts as a pack.
pub(crate) fn note_entry(
    tx: &Transaction<'_>,
    (member, product, lot): (MemberId, ProductCode, Lot),
    (order, number): (&str, u64),
    (units, size): (i64, i64),
    is_receipt: bool,
) -> NodeResult {
    let sale = SaleReference::parse(order);
    let head = match sale {
        Some(sale) => index::order_of(tx, sale.order)?.filter(|it| it.seller == Some(member)),
        None => index::named(tx, member, order)?.into_iter().find(|it| it.buyer == member && it.seller.is_some()),
    };
    let Some(head) = head else { return Ok(()) };
    let key = (member, product.clone(), lot.clone(), head.id);
    if sale.is_some() && !SALES.contains(tx, &key)? {
        SALES.insert(tx, &key, &number)?;
    }
    let key = (head.id, member, product, lot);
    let (sent, received) = FLOWS.get(tx, &key)?.unwrap_or_default();
    let flow = if is_receipt {
        (sent, received + units / size)
    } else if sale.is_some_and(|it| it.is_return) {
        (sent, received + add_returned(tx, &key, units, size)?)
    } else if sale.is_some() {
        (sent - units / size, received)
    } else {
        (sent + add_returned(tx, &key, -units, size)?, received)
    };
    FLOWS.insert(tx, &key, &flow)?;
    if REFUSED.get(tx, &key)?.is_some_and(|refused| i64::from(refused) > flow.1) {
        REFUSED.insert(tx, &key, &u32::try_from(flow.1).unwrap_or(0))?;
    }
    queue(tx, &head, member)
}

/// Notes that a party's figures have changed.
pub(super) fn queue(tx: &Transaction<'_>, head: &OrderHead, party: MemberId) -> NodeResult {
    if head.seller.is_none() {
        return Ok(());
    }
    let request = Digest(keyring::random()?);
    index::mark_open(tx, head, request)?;
    index::FLOW_CHANGES.insert(tx, &(head.id, Some(party)), &request)?;
    StatementDelivery::PENDING.insert(tx, &(party, head.id), &request)
}

/// The job that records a party's statement.
pub struct StatementDelivery<'a>(pub Submitter<'a>);

impl Job for StatementDelivery<'_> {
    type Key = (MemberId, TradeId);
    type Intent = Digest;
    type Output = ();

    const PENDING: Table<Self::Key, Digest> = Table::new("order-statement-due");

    fn scope((member, _): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, &(member, id): &Self::Key, request: &Digest) -> Result<Option<()>, Problem> {
        let caller = Caller { subject: String::new(), member, staff: vec![StaffRole::Machine], purpose: None };
        let call = MemberRequest { caller: &caller, role: None, id: *request };
        let body = block_in_place(|| event(self.0.node, (member, id), request))?;
        call.send(self.0, body, None).await.map(|_| Some(()))
    }
}

/// Builds the step for `request`. Its document is stored once, so that every attempt sends the same.
fn event(node: &Node, key @ (member, id): (MemberId, TradeId), request: &Digest) -> Result<EventBody, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::with_id(orders, id)?;
    let commitment = node.db().write(member, |tx| -> Result<_, Problem> {
        if let Some((_, commitment)) = NEWEST.get(tx, &key)?.filter(|(stored, _)| stored == request) {
            return Ok(commitment);
        }
        let commitment = documents::insert(tx, &json!(Statement::of(orders, tx, &order, member)?))?;
        NEWEST.insert(tx, &key, &(*request, commitment))?;
        Ok(commitment)
    })?;
    let counterparty = order.head.parties().find(|it| *it != member).unwrap_or(member);
    let step = TradeStep { trade: parties::statement_id(request), follows: Some(id), counterparty };
    Ok(EventBody::new(*request, Act::Delivery(step)).with_documents(vec![commitment]))
}

/// The request and the commitment of each party's newest statement.
const NEWEST: Table<(MemberId, TradeId), (Digest, Digest)> = Table::new("order-statement");
/// The packs that a party has sent and received.
pub(super) const FLOWS: Table<FlowKey, (i64, i64)> = Table::new("order-counted-flow");
/// The packs that a seller has taken back while they were in transit.
pub(super) const REFUSED: Table<FlowKey, u32> = Table::new("order-counted-refused");
/// The returned base units beyond whole packs, and those of a full pack.
pub(super) const LOOSE_RETURNED: Table<FlowKey, (u32, u32)> = Table::new("order-counted-opened");
/// The first journal entry of each sale of a batch.
pub(crate) const SALES: Table<(MemberId, ProductCode, Lot, TradeId), u64> = Table::new("order-counted-sale");
