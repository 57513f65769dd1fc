//! Invoices. An invoice is a `sale` step by the seller that follows an order, and whose document has a `number`.

use super::{
    Order, OrderRole,
    document::{OrderDocument, total},
    find,
    index::{OrderHead, Orders},
    lock,
    movement::wrong_supplier,
    product_key_text, short_id, step_id, view,
};
use crate::domain::trade::{
    service::submit_step,
    types::orders::{NewInvoice, NewOrder, NewOrderLine, OrderInvoice, OrderInvoiceList, OrderLine},
};
use medproof_basics::{clock::format_day, code::Code, keyring::to_hex};
use medproof_core::identity::{Day, MemberId};
use medproof_ledger::{documents, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{Act, TradeId, TradeStep};
use serde_json::json;
use std::{collections::HashMap, num::NonZeroU32};
use tokio::task::block_in_place;

/// An invoice with the contents that this node has.
pub(crate) struct Invoice {
    pub(crate) id: TradeId,
    /// The number, or the start of the ID if this node cannot read it.
    pub(crate) number: String,
    pub(crate) day: Day,
    pub(crate) currency: Option<String>,
    /// The lines with canonical product codes: `None` without the document, and empty if they are unreadable.
    pub(crate) lines: Option<Vec<NewOrderLine>>,
}

/// Issues an invoice as the seller of the order with this number or ID.
pub async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    new: &NewInvoice,
) -> Result<OrderInvoice, Problem> {
    let (seller, id) = (call.caller.member, step_id(b"medproof invoice", call)?);
    let _guard = lock(submitter.node, seller).await?;
    let orders = &block_in_place(|| Orders::read(submitter.node))?;
    if orders.id_of(id)?.is_none() {
        let order = block_in_place(|| Order::load(orders, find(orders, seller, name, OrderRole::Seller)?))?;
        if order.head.seller != Some(seller) {
            return Err(wrong_supplier(order.label(), seller));
        }
        let document = block_in_place(|| document(orders, &order, new))?;
        let step = TradeStep { trade: id, follows: Some(order.head.id), counterparty: order.head.buyer };
        submit_step(submitter, call, Act::Sale(step), &json!(document)).await?;
    }
    let orders = &block_in_place(|| Orders::read(submitter.node))?;
    let invoices = block_in_place(|| of_order(orders, &Order::with_id(orders, id)?.head))?;
    invoices
        .into_iter()
        .find(|invoice| invoice.id == id)
        .and_then(describe)
        .ok_or_else(|| Problem::new(Code::NodeIndex))
}

/// Lists the invoices of the member's purchase or sale with this number or ID.
pub fn list(node: &Node, member: MemberId, name: &str) -> Result<OrderInvoiceList, Problem> {
    let orders = &Orders::read(node)?;
    let invoices = of_order(orders, &find(orders, member, name, OrderRole::Either)?)?;
    Ok(OrderInvoiceList { invoices: invoices.into_iter().filter_map(describe).collect() })
}

/// Reads an order's invoices, oldest first. A `sale` step whose document is missing may be one, so it is included.
pub(super) fn of_order(orders: &Orders, head: &OrderHead) -> Result<Vec<Invoice>, Problem> {
    let mut invoices = Vec::new();
    for sale in &head.sales {
        let stored = documents::read(&orders.rows, &sale.commitment)?;
        if stored.as_ref().is_some_and(|stored| stored.get("number").is_none()) {
            continue;
        }
        let (number, currency, mut lines) = match stored.as_ref().map(OrderDocument::read) {
            Some(OrderDocument { number, currency, lines, .. }) => (number, currency, Some(lines)),
            None => (None, None, None),
        };
        for line in lines.iter_mut().flatten() {
            line.product = product_key_text(&orders.index(), head.buyer, &line.product)?;
        }
        let number = number.unwrap_or_else(|| short_id(sale.id));
        invoices.push(Invoice { id: sale.id, number, day: sale.day, currency, lines });
    }
    Ok(invoices)
}

fn describe(invoice: Invoice) -> Option<OrderInvoice> {
    let Invoice { id, number, day, currency, lines } = invoice;
    let lines = lines?;
    let total = total(&lines, currency.as_deref()).map(|total| total.to_string());
    Some(OrderInvoice { id: to_hex(&id.0), number, day: format_day(day), currency, total, lines })
}

/// Validates a new invoice, and fills in what it leaves to the order.
fn document(orders: &Orders, order: &Order, new: &NewInvoice) -> Result<OrderDocument, Problem> {
    let (progress, earlier) = (view::describe(orders, order)?, of_order(orders, &order.head)?);
    if order.document.is_none() || earlier.iter().any(|invoice| invoice.lines.is_none()) {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.invoice-documents"));
    }
    // Packs that were shipped before a cancellation must still be paid for.
    if order.cancellation.is_some() && progress.lines.iter().all(|line| line.in_transit + line.received == 0) {
        return Err(order.problem(Code::RequestOrderCancelled));
    }
    let lines = new.lines.clone().unwrap_or_else(|| not_invoiced(&progress.lines, &earlier));
    if lines.is_empty() && new.lines.is_none() {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.invoice-nothing"));
    }
    let (number, currency) = (Some(new.number.clone()), progress.currency);
    let fields = NewOrder { number, supplier: order.supplier.clone(), currency, delivery_date: None, lines };
    let mut document = OrderDocument::new(&orders.index(), order.head.buyer, &fields)?;
    let number = new.number.trim().to_uppercase();
    if earlier.iter().any(|invoice| invoice.number.to_uppercase() == number) {
        return Err(invalid::value("number", new.number.trim(), "invalid.invoice-number"));
    }
    let prices: HashMap<_, _> = progress.lines.into_iter().map(|line| (line.product, line.price)).collect();
    for line in document.lines.iter_mut().filter(|line| line.price.is_none()) {
        let product = product_key_text(&orders.index(), order.head.buyer, &line.product)?;
        line.price = prices.get(&product).cloned().flatten();
    }
    Ok(document)
}

/// Lists the packs that were shipped, not returned, and not yet invoiced.
fn not_invoiced(lines: &[OrderLine], invoices: &[Invoice]) -> Vec<NewOrderLine> {
    let mut invoiced = HashMap::<&str, u64>::new();
    for line in invoices.iter().flat_map(|invoice| invoice.lines.iter().flatten()) {
        *invoiced.entry(&line.product).or_default() += u64::from(line.quantity.get());
    }
    let rest = |line: &OrderLine| {
        let packs =
            (line.in_transit + line.received).checked_sub(*invoiced.get(line.product.as_str()).unwrap_or(&0))?;
        let quantity = NonZeroU32::new(packs.try_into().ok()?)?;
        Some(NewOrderLine { product: line.product.clone(), name: line.name.clone(), quantity, price: None })
    };
    lines.iter().filter_map(rest).collect()
}
