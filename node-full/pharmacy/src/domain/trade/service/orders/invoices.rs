//! Invoices. An invoice is a `sale` step by the seller that follows an order, and whose document has a `number`.

use super::{
    Order, OrderRole,
    credited_returns::{self, PacksByProduct},
    deduction::{self, Deduction},
    disputes,
    document::{self, OrderDocument, total},
    find,
    flows::sum_flows,
    index::{OrderHead, Orders},
    lock,
    movement::wrong_supplier,
    product_key_text, short_id, step_id,
    tally::Tally,
    view,
};
use crate::domain::{
    money::Money,
    trade::{
        service::{pending, submit_step},
        types::orders::{NewInvoice, NewOrder, NewOrderLine, OrderInvoice, OrderInvoiceList, OrderLine},
    },
};
use medproof_basics::{
    clock::format_day,
    code::Code,
    keyring::{from_hex, to_hex},
};
use medproof_core::identity::{Day, MemberId};
use medproof_ledger::{documents, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{Act, TradeId, TradeStep, number};
use serde_json::{Value, json};
use std::{collections::HashMap, num::NonZeroU32};
use tokio::task::block_in_place;

/// An invoice or a credit note, with the contents that this node has.
pub(crate) struct Invoice {
    pub(crate) id: TradeId,
    /// The number, or the start of the ID if this node cannot read it.
    pub(crate) number: String,
    pub(crate) day: Day,
    pub(crate) currency: Option<String>,
    /// The lines with canonical product codes: `None` without the document, and empty if they are unreadable.
    pub(crate) lines: Option<Vec<NewOrderLine>>,
    /// A credit note's deductions; `None` if they are unreadable.
    pub(crate) deductions: Option<Vec<Deduction>>,
    /// The invoice that a credit note cancels.
    cancels: Option<TradeId>,
}

/// Issues an invoice as the seller of the order with this number or ID.
pub async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    new: &NewInvoice,
) -> Result<OrderInvoice, Problem> {
    let invoice = issue(submitter, call, (name, INVOICE), |orders, order| document(orders, order, new));
    describe(invoice.await?).ok_or_else(|| Problem::new(Code::NodeIndex))
}

/// Sends an invoice or a credit note, unless an earlier attempt has. `field` says which.
pub(super) async fn issue(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    (name, field): (&str, &str),
    document: impl FnOnce(&Orders, &Order) -> Result<Value, Problem>,
) -> Result<Invoice, Problem> {
    let (seller, id) = (call.caller.member, step_id(b"medproof invoice", call)?);
    let _guard = lock(submitter.node, seller).await?;
    let head = block_in_place(|| find(&Orders::read(submitter.node)?, seller, name, OrderRole::Seller))?;
    pending::wait_for_others(submitter.node, call, number::SALE, Some(head.id)).await?;
    let orders = &block_in_place(|| Orders::read(submitter.node))?;
    if orders.id_of(id)?.is_none() {
        let order = block_in_place(|| Order::with_id(orders, head.id))?;
        if order.head.seller != Some(seller) {
            return Err(wrong_supplier(order.label(), seller));
        }
        let document = block_in_place(|| document(orders, &order))?;
        let step = TradeStep { trade: id, follows: Some(order.head.id), counterparty: order.head.buyer };
        submit_step(submitter, call, Act::Sale(step), &document).await?;
    }
    let orders = &block_in_place(|| Orders::read(submitter.node))?;
    let invoices = block_in_place(|| read(orders, &Order::with_id(orders, id)?.head, field))?;
    invoices.into_iter().find(|invoice| invoice.id == id).ok_or_else(|| Problem::new(Code::NodeIndex))
}

/// Lists the invoices of the member's purchase or sale with this number or ID.
pub fn list(node: &Node, member: MemberId, name: &str) -> Result<OrderInvoiceList, Problem> {
    let orders = &Orders::read(node)?;
    let invoices = read(orders, &find(orders, member, name, OrderRole::Either)?, INVOICE)?;
    Ok(OrderInvoiceList { invoices: invoices.into_iter().filter_map(describe).collect() })
}

/// Reads an order's invoices less its credit notes. An invoice that is credited in full is left out.
pub(super) fn net(orders: &Orders, head: &OrderHead) -> Result<Vec<Invoice>, Problem> {
    let mut invoices = read(orders, head, INVOICE)?;
    let position = |id| head.sales.iter().position(|sale| sale.id == id);
    for note in read(orders, head, CREDIT_NOTE)? {
        let lines = note.lines.unwrap_or_default();
        if let Some(at) = invoices.iter().position(|it| Some(it.id) == note.cancels && it.has_only(&lines)) {
            invoices.remove(at);
            continue;
        }
        for line in &lines {
            let earlier = invoices.iter().take_while(|it| position(it.id) < position(note.id)).count();
            take(&mut invoices, earlier, line);
        }
    }
    Ok(invoices)
}

impl Invoice {
    /// Returns true if [`take`] would take exactly these lines off it, and leave nothing.
    pub(super) fn has_only(&self, lines: &[NewOrderLine]) -> bool {
        let mut rest =
            vec![Self { number: String::new(), currency: None, lines: self.lines.clone(), deductions: None, ..*self }];
        let is_taken = |line: &NewOrderLine| {
            take(&mut rest, 1, line).iter().map(|it| it.quantity.get()).sum::<u32>() == line.quantity.get()
        };
        lines.iter().all(is_taken) && rest.is_empty()
    }
}

/// Takes the packs of `line` off the newest of the first `count` invoices, and returns them with their prices. A line with a
/// price takes only packs of that price.
pub(super) fn take(invoices: &mut Vec<Invoice>, count: usize, line: &NewOrderLine) -> Vec<NewOrderLine> {
    let mut wanted = line.quantity.get();
    let mut taken = Vec::new();
    for at in (0..count).rev() {
        let Some(lines) = invoices.get_mut(at).and_then(|it| it.lines.as_mut()).filter(|it| !it.is_empty()) else {
            continue;
        };
        lines.retain_mut(|billed| {
            let is_same =
                billed.product == line.product && (line.price.is_none() || price_of(billed) == price_of(line));
            let Some(quantity) = NonZeroU32::new(wanted.min(billed.quantity.get())).filter(|_| is_same) else {
                return true;
            };
            wanted -= quantity.get();
            taken.push(NewOrderLine { quantity, ..billed.clone() });
            NonZeroU32::new(billed.quantity.get() - quantity.get()).map(|rest| billed.quantity = rest).is_some()
        });
        if lines.is_empty() {
            invoices.remove(at);
        }
    }
    taken
}

/// Returns a line's price in ten-thousandths.
pub(super) fn price_of(line: &NewOrderLine) -> Option<i64> {
    Money::parse(line.price.as_deref()?)?.ten_thousandths()
}

/// Reads an order's invoices or credit notes, oldest first. A `sale` step whose document is missing may be one, so it is
/// included.
pub(super) fn read(orders: &Orders, head: &OrderHead, field: &str) -> Result<Vec<Invoice>, Problem> {
    let mut invoices = Vec::new();
    for sale in &head.sales {
        let mut stored = documents::read(&orders.rows, &sale.commitment)?;
        if let Some(stored) = &mut stored {
            let Some((number, fields)) = stored.get(field).cloned().zip(stored.as_object_mut()) else { continue };
            fields.insert(INVOICE.into(), number);
        }
        let (number, currency, mut lines) = match stored.as_ref().map(OrderDocument::read) {
            Some(OrderDocument { number, currency, lines, .. }) => (number, currency, Some(lines)),
            None => (None, None, None),
        };
        for line in lines.iter_mut().flatten() {
            line.product = product_key_text(&orders.index(), head.buyer, &line.product)?;
        }
        let number = number.unwrap_or_else(|| short_id(sale.id));
        let deductions = stored.as_ref().and_then(|it| it.get(deduction::FIELD));
        let deductions = deductions.map_or(Some(Vec::new()), |it| serde_json::from_value(it.clone()).ok());
        let cancels = stored.as_ref().and_then(|it| from_hex(it.get(CANCELS)?.as_str()?)).map(TradeId);
        invoices.push(Invoice { id: sale.id, number, day: sale.day, currency, lines, deductions, cancels });
    }
    Ok(invoices)
}

pub(super) fn describe(invoice: Invoice) -> Option<OrderInvoice> {
    let Invoice { id, number, day, currency, lines, .. } = invoice;
    let lines = lines?;
    let total = total(&lines, currency.as_deref()).map(|total| total.to_string());
    Some(OrderInvoice { id: to_hex(&id.0), number, day: format_day(day), currency, total, lines })
}

/// Validates a new invoice, and fills in what it leaves to the order.
fn document(orders: &Orders, order: &Order, new: &NewInvoice) -> Result<Value, Problem> {
    let tally = Tally::of(orders, order)?;
    let progress = view::describe_tally(orders, order, &tally)?;
    let earlier = net(orders, &order.head)?;
    require_documents(order, &earlier)?;
    let number = Some(checked_number(orders, order, &new.number)?);
    // Packs that were shipped before a cancellation must still be paid for.
    if order.cancellation.is_some() && progress.lines.iter().all(|line| line.in_transit + line.received == 0) {
        return Err(order.problem(Code::RequestOrderCancelled));
    }
    // Either party may have mistyped, so neither figure is a safe default.
    let unshipped: u64 = disputes::unshipped(orders, &order.head, &sum_flows(orders, &tally)?)?.values().sum();
    if unshipped > 0 && new.lines.is_none() {
        return Err(order
            .problem(Code::RequestOrderStep)
            .because("invalid.invoice-unshipped")
            .with("count", unshipped));
    }
    let lines = new.lines.clone().unwrap_or_else(|| differences(&progress.lines, &earlier, 1));
    if lines.is_empty() && new.lines.is_none() {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.invoice-nothing"));
    }
    let mut lines = checked_lines(orders, order, lines)?;
    let prices: HashMap<_, _> = progress.lines.iter().map(|line| (&line.product, line.price.clone())).collect();
    let mut billed = billed_packs(&earlier);
    for line in &mut lines {
        let product = product_key_text(&orders.index(), order.head.buyer, &line.product)?;
        line.price = line.price.take().or_else(|| prices.get(&product).cloned().flatten());
        *billed.entry(product).or_default() += u64::from(line.quantity.get());
    }
    let totals = credited_returns::restated(orders, order, &progress.lines, [billed_packs(&earlier), billed])?;
    let mut document = json!(OrderDocument { number, currency: progress.currency, delivery_date: None, lines });
    if let Some(fields) = document.as_object_mut() {
        fields.extend(totals.into_iter().map(|(field, packs)| (field.into(), json!(packs))));
    }
    Ok(document)
}

/// Fails unless this node can read the order and all its invoices.
pub(super) fn require_documents(order: &Order, invoices: &[Invoice]) -> Result<(), Problem> {
    if order.document.is_none() || invoices.iter().any(|invoice| invoice.lines.is_none()) {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.invoice-documents"));
    }
    Ok(())
}

/// Validates the lines of an invoice or a credit note.
pub(super) fn checked_lines(
    orders: &Orders,
    order: &Order,
    lines: Vec<NewOrderLine>,
) -> Result<Vec<NewOrderLine>, Problem> {
    let currency = order.currency().map(str::to_owned);
    let fields = NewOrder { number: None, supplier: order.supplier.clone(), currency, delivery_date: None, lines };
    Ok(OrderDocument::new(&orders.index(), order.head.buyer, &fields)?.lines)
}

/// Validates the number of a new invoice or credit note.
pub(super) fn checked_number(orders: &Orders, order: &Order, number: &str) -> Result<String, Problem> {
    let number = document::number(number)?;
    for field in [INVOICE, CREDIT_NOTE] {
        if read(orders, &order.head, field)?.iter().any(|it| it.number.to_uppercase() == number.to_uppercase()) {
            return Err(invalid::value("number", &number, "invalid.invoice-number"));
        }
    }
    Ok(number)
}

/// Lists the packs that were shipped, not returned, and not yet invoiced. With the sign -1, lists those invoiced beyond that.
pub(super) fn differences(lines: &[OrderLine], invoices: &[Invoice], sign: i128) -> Vec<NewOrderLine> {
    let invoiced = billed_packs(invoices);
    let rest = |line: &OrderLine| {
        let packs =
            i128::from(line.in_transit + line.received) - invoiced.get(&line.product).map_or(0, |it| i128::from(*it));
        let quantity = NonZeroU32::new((sign * packs).try_into().ok()?)?;
        Some(NewOrderLine { product: line.product.clone(), name: line.name.clone(), quantity, price: None })
    };
    lines.iter().filter_map(rest).collect()
}

pub(super) fn billed_packs(invoices: &[Invoice]) -> PacksByProduct {
    let mut packs = PacksByProduct::new();
    for line in invoices.iter().flat_map(|invoice| invoice.lines.iter().flatten()) {
        *packs.entry(line.product.clone()).or_default() += u64::from(line.quantity.get());
    }
    packs
}

/// The field that has the number in an invoice's document.
const INVOICE: &str = "number";
/// The same in a credit note's document.
pub(super) const CREDIT_NOTE: &str = "credit_note";
/// The field of a credit note that has the ID of the invoice that it cancels.
pub(super) const CANCELS: &str = "cancels";
