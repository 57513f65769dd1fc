//! Builds the input of a node contract. It never contains patients' data.

use crate::domain::money::Money;
use crate::domain::{
    stock::inventory::service::{levels, levels::dispensable_packs, overview},
    trade::{
        service::orders::{
            invoices::Invoice,
            summary,
            summary::{LastPurchase, OrderSummary, SummaryQuery},
        },
        types::orders::{NewOrderLine, OrderLine, Supplier},
    },
};
use medproof_basics::keyring::to_hex;
use medproof_contracts::{
    Manifest,
    manifest::NodeData,
    sdk::{self, Snapshot, Stock, Value, abi::Input},
};
use medproof_core::identity::{Day, MemberId};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use std::collections::{BTreeMap, HashMap};

/// The member's data that one contract may see, without its proposals.
pub(super) struct MemberData {
    member: MemberId,
    pub(super) snapshot: Snapshot,
    /// The last purchases by product.
    pub(super) purchases: HashMap<String, Vec<LastPurchase>>,
}

impl MemberData {
    /// Reads the data that `manifest` asks for: as it is now, or as it was at the end of `past_day`.
    pub(super) fn read(
        node: &Node,
        member: MemberId,
        manifest: &Manifest,
        past_day: Option<Day>,
    ) -> Result<Self, Problem> {
        let day = past_day.unwrap_or_else(|| super::today(node));
        let purchases = summary::last_purchases(node, member, past_day)?;
        let mut data = Self { member, snapshot: Snapshot::default(), purchases };
        let (reads_stock, reads_orders) = (reads(manifest, NodeData::Stock), reads(manifest, NodeData::Orders));
        if !reads_stock && !reads_orders {
            return Ok(data);
        }
        // Read the orders before the stock. A delivery in between then counts twice, which orders nothing.
        let first_day = Day(day.0.saturating_sub(ORDER_DAYS));
        let query = SummaryQuery { member, first_day, last_day: past_day, has_sales: reads_orders };
        let orders = summary::list(node, query)?;
        if reads_stock {
            let packs = match past_day {
                Some(day) => levels::dispensable_packs_on(node, member, day)?,
                None => dispensable_packs(&overview::current_stock(node, member)?, day),
            };
            let levels = levels::list(node, member, day, &[])?;
            let levels = levels.into_iter().map(|level| (level.product, level.level)).collect();
            data.snapshot.stock = data.stock(packs, &levels, &orders);
        }
        if reads_orders {
            data.snapshot.orders = orders.into_iter().map(order).collect();
        }
        Ok(data)
    }

    /// Builds the input of a run. `proposed` has the packs that open proposals would order, by product.
    pub(super) fn input(&self, today: Day, parameters: Value, proposed: &HashMap<String, i64>) -> Input {
        let mut snapshot = self.snapshot.clone();
        for stock in &mut snapshot.stock {
            stock.on_order = stock.on_order.saturating_add(proposed.get(&stock.product).copied().unwrap_or(0));
        }
        Input { member: self.member.0, today: sdk::Day(today.0.into()), parameters, data: snapshot.into() }
    }

    fn stock(
        &self,
        mut packs: BTreeMap<String, u64>,
        levels: &HashMap<String, u64>,
        orders: &[OrderSummary],
    ) -> Vec<Stock> {
        let mut on_order = HashMap::<&str, u64>::new();
        // An overdue order may never arrive, and must not keep an empty shelf from being refilled.
        let expected = orders.iter().filter(|order| order.buyer == self.member && !order.is_overdue);
        for line in expected.flat_map(|order| &order.lines) {
            *on_order.entry(&line.product).or_default() += line.outstanding.unwrap_or(0);
        }
        for product in levels.keys() {
            packs.entry(product.clone()).or_default();
        }
        let stock = |(product, packs): (String, u64)| Stock {
            packs: signed(packs),
            reorder_level: levels.get(&product).copied().map(signed),
            on_order: on_order.get(product.as_str()).copied().map_or(0, signed),
            supplier: self.purchases.get(&product).and_then(|all| all.first()).map(|last| supplier(&last.supplier)),
            product,
        };
        packs.into_iter().map(stock).collect()
    }
}

/// Returns true if the contract sees this kind of data.
pub(super) fn reads(manifest: &Manifest, data: NodeData) -> bool {
    manifest.node.as_ref().is_some_and(|node| node.reads.contains(&data))
}

fn order(order: OrderSummary) -> sdk::Order {
    let line = |line: OrderLine| {
        let ordered = signed(line.ordered.filter(|ordered| *ordered > 0)?);
        let (received, price) = (signed(line.received), price(line.price.as_deref()));
        Some(sdk::OrderLine { product: line.product, ordered, received, price })
    };
    sdk::Order {
        id: order.id,
        number: order.number,
        buyer: order.buyer.0,
        supplier: supplier(&order.supplier),
        currency: order.currency,
        lines: order.lines.into_iter().filter_map(line).collect(),
        invoices: order.invoices.into_iter().map(invoice).collect(),
    }
}

fn invoice(invoice: Invoice) -> sdk::Invoice {
    let line = |line: NewOrderLine| sdk::Line {
        product: line.product,
        packs: line.quantity.get().into(),
        price: price(line.price.as_deref()),
    };
    sdk::Invoice {
        id: to_hex(&invoice.id.0),
        number: invoice.number,
        day: sdk::Day(invoice.day.0.into()),
        currency: invoice.currency,
        lines: invoice.lines.map(|lines| lines.into_iter().map(line).collect()),
    }
}

fn supplier(supplier: &Supplier) -> sdk::Supplier {
    sdk::Supplier { member: supplier.member, name: supplier.name.clone() }
}

fn price(text: Option<&str>) -> Option<i64> {
    Money::parse(text?)?.ten_thousandths()
}

fn signed(packs: u64) -> i64 {
    packs.try_into().unwrap_or(i64::MAX)
}

/// The age of the oldest order that a contract sees, or that counts as on order.
const ORDER_DAYS: u32 = 180;
