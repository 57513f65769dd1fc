//! `medproof order create`, `show`, `search`, `cancel`, `invoice` and `invoices`: purchase orders.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    serials::prefix_ssccs,
    table::table,
};
use clap::{ArgGroup, Args};
use medproof_basics::text::printable_name;
use medproof_pharmacy::domain::trade::types::orders::{
    CreditNote, LooseCredit, NewOrder, PurchaseOrder, ShippedBatches,
};
use medproof_server::trade::types::orders::{
    CancelOrderRequest, CreditNoteList, NewInvoice, NewOrderLine, OrderComparison, OrderInvoice, OrderInvoiceList,
    OrderLine, OrderMatch, OrderNote, OrderStatus, PurchaseOrderPage, Supplier,
};
use serde::Serialize;
use serde_json::{Value, json};

/// A new order.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("seller").required(true).args(["with", "supplier"])))]
pub(crate) struct NewOrderArgs {
    /// The supplier's member number.
    #[arg(long, value_name = "MEMBER")]
    with: Option<u32>,
    /// The name of a supplier who is not a member.
    #[arg(long, value_name = "NAME")]
    supplier: Option<String>,
    /// The order number; generated if omitted.
    #[arg(long)]
    number: Option<String>,
    /// The currency of the prices, such as CNY.
    #[arg(long)]
    currency: Option<String>,
    /// The last day on which the goods should arrive, as YYYY-MM-DD; defaults to 14 days from today.
    #[arg(long, value_name = "DATE")]
    delivery_date: Option<String>,
    /// A line, as CODE=QUANTITY or CODE=QUANTITY@PRICE; add =NAME for a product that is not on the ledger. Repeatable.
    #[arg(long = "line", value_name = "LINE", required = true)]
    lines: Vec<String>,
}

/// An invoice for an order.
#[derive(Debug, Args)]
pub(crate) struct InvoiceArgs {
    /// The order's number or ID.
    order: String,
    /// The invoice number.
    #[arg(long)]
    number: String,
    /// A line, as CODE=QUANTITY@PRICE; defaults to the packs shipped and not yet invoiced. Repeatable.
    #[arg(long = "line", value_name = "LINE")]
    lines: Vec<String>,
}

/// The options of a credit note.
#[derive(Debug, Args)]
pub(crate) struct CreditNoteArgs {
    /// The order's number or ID.
    order: String,
    /// The credit note's number.
    #[arg(long)]
    number: String,
    /// A line, as CODE=QUANTITY; defaults to the invoiced packs that were returned. Repeatable.
    #[arg(long = "line", value_name = "LINE")]
    lines: Vec<String>,
}

/// Packs that have missed their order.
#[derive(Debug, Args)]
pub(crate) struct AssignArgs {
    /// The order's number or ID.
    order: String,
    /// The code of a pack or case. The node also counts the supplier's other packs that were received with it.
    #[arg(required = true, value_name = "CODE")]
    codes: Vec<String>,
    /// Count only these packs and cases.
    #[arg(long)]
    only: bool,
    /// Accept items that do not fit the order, and record this reason.
    #[arg(long = "override", value_name = "REASON")]
    override_reason: Option<String>,
    /// Take the delivery off the order again.
    #[arg(long)]
    undo: bool,
}

/// The filters of a list of orders.
#[derive(Debug, Args)]
pub(crate) struct SearchOrdersArgs {
    /// Only orders with this status; separate several with commas.
    #[arg(long, value_enum, value_delimiter = ',')]
    status: Vec<OrderStatus>,
    /// Only orders placed by this member.
    #[arg(long, value_name = "MEMBER")]
    buyer: Option<u32>,
    /// Only orders to this supplier: a member number, or a part of an outside supplier's name.
    #[arg(long)]
    supplier: Option<String>,
    /// Only orders for this product.
    #[arg(long)]
    product: Option<String>,
    /// Continue after this order ID, as printed at the end of the previous page.
    #[arg(long, value_name = "ID")]
    before: Option<String>,
}

/// The order that a shipment or receipt fills.
#[derive(Debug, Args)]
pub(crate) struct OrderArgs {
    /// Compare the items with this order, given by its number or ID.
    #[arg(long)]
    order: Option<String>,
    /// Accept items that do not fit the order, and record this reason.
    #[arg(long = "override", value_name = "REASON")]
    override_reason: Option<String>,
}

impl NewOrderArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let new = NewOrder {
            lines: parse_lines(&context.output, &self.lines)?,
            number: self.number,
            supplier: Supplier { member: self.with, name: self.supplier },
            currency: self.currency,
            delivery_date: self.delivery_date,
        };
        order_output(context, node.post(ORDERS_PATH, &[], &new)?)
    }
}

impl InvoiceArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let view = self.issue(context, node, INVOICES)?;
        Ok(CommandOutput::lines(invoice_lines(context, &typed(&view)?), view))
    }

    fn issue(self, context: &CommandContext, node: &NodeClient, list: &str) -> Result<Value> {
        let lines = Some(parse_lines(&context.output, &self.lines)?).filter(|lines| !lines.is_empty());
        node.post(&billing_path(&self.order, list), &[], &NewInvoice { number: self.number, lines })
    }
}

impl CreditNoteArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let Self { order, number, lines } = self;
        let view = InvoiceArgs { order, number, lines }.issue(context, node, CREDIT_NOTES)?;
        Ok(CommandOutput::lines(credit_note_lines(context, &typed(&view)?), view))
    }
}

impl AssignArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let Self { order, codes, only, override_reason, undo } = self;
        let request =
            json!({ "codes": prefix_ssccs(codes), "only": only, "override_reason": override_reason, "undo": undo });
        order_output(context, node.post(&format!("{}/assign", order_path(&order)), &[], &request)?)
    }
}

impl SearchOrdersArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let statuses = self.status.iter().map(wire_name).collect::<Vec<_>>().join(",");
        let filters = [
            ("status", Some(statuses).filter(|statuses| !statuses.is_empty())),
            ("buyer", self.buyer.map(|buyer| buyer.to_string())),
            ("supplier", self.supplier),
            ("product", self.product),
        ];
        let mut page = PurchaseOrderPage { orders: Vec::new(), next: self.before };
        // The node examines a limited number of orders for each request, so a filtered page can be short.
        loop {
            let given = filters.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
            let query: Vec<_> = given.chain(page.next.as_deref().map(|next| ("before", next))).collect();
            let found: PurchaseOrderPage = typed(&node.get(ORDERS_PATH, &query)?)?;
            page.orders.extend(found.orders);
            page.next = found.next;
            if page.next.is_none() || page.orders.len() >= PAGE_ORDERS {
                break;
            }
        }
        let (output, labels) = (&context.output, DisplayNameResolver::new(context));
        let cells = |order: &PurchaseOrder| {
            [
                order.day.clone(),
                order.number.as_ref().unwrap_or(&order.id).clone(),
                labels.member(order.buyer),
                supplier_label(&labels, &order.supplier),
                status_label(output, order),
                match_label(output, order.comparison),
            ]
        };
        let mut lines = table(output, "columns.purchase-orders", page.orders.iter().map(cells));
        lines.extend(page.next.iter().map(|next| output.phrase("order.more", &[("next", next)])));
        Ok(CommandOutput::lines(lines, json!(page)))
    }
}

impl OrderArgs {
    /// Appends the given options to a request's query.
    pub(super) fn added_to(self, mut query: Vec<(&'static str, String)>) -> Vec<(&'static str, String)> {
        query.extend(self.order.map(|order| ("order", order)));
        query.extend(self.override_reason.map(|reason| ("override", reason)));
        query
    }
}

pub(super) fn show(context: &CommandContext, node: &NodeClient, order: &str) -> Result<CommandOutput> {
    let mut shown = order_output(context, node.get(&order_path(order), &[])?)?;
    // A node of an earlier release lacks this route.
    let shipped =
        node.get(SHIPMENTS_PATH, &[("order", order)]).ok().map(|it| typed::<ShippedBatches>(&it)).transpose()?;
    let shipped = shipped.filter(|it| it.is_outdated || it.is_unsent || !it.batches.is_empty());
    shown.lines.extend(shipped.iter().flat_map(|it| batch_lines(context, it)));
    Ok(shown)
}

pub(super) fn incoming(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let view = node.get(SHIPMENTS_PATH, &[])?;
    Ok(CommandOutput::lines(batch_lines(context, &typed(&view)?), view))
}

fn batch_lines(context: &CommandContext, shipped: &ShippedBatches) -> Vec<String> {
    let labels = DisplayNameResolver::new(context);
    let rows = shipped.batches.iter().map(|it| {
        let [sent, in_transit, returning, back] =
            [it.shipped, it.in_transit, it.returning, it.taken_back].map(|packs| packs.to_string());
        let opened =
            |units: u64| context.output.phrase("order.opened-return", &[("count", &it.returning), ("units", &units)]);
        [
            it.number.clone(),
            labels.product(it.product.trim_start_matches("1:")),
            it.lot.clone(),
            sent,
            in_transit,
            it.returning_units.map(opened).unwrap_or(returning),
            back,
        ]
    });
    let mut lines = table(&context.output, "columns.order-batches", rows);
    lines.extend(shipped.unshipped.iter().map(|it| {
        let name = labels.product(it.product.trim_start_matches("1:"));
        context.output.phrase("order.unshipped", &[("name", &name), ("number", &it.number), ("count", &it.packs)])
    }));
    lines.extend(shipped.is_unsent.then(|| context.output.phrase("order.unsent", &[])));
    lines.extend(shipped.is_outdated.then(|| context.output.phrase("order.outdated", &[])));
    lines
}

pub(super) fn cancel(
    context: &CommandContext,
    node: &NodeClient,
    order: &str,
    reason: Option<String>,
) -> Result<CommandOutput> {
    order_output(context, node.post(&format!("{}/cancel", order_path(order)), &[], &CancelOrderRequest { reason })?)
}

pub(super) fn invoices(context: &CommandContext, node: &NodeClient, order: &str) -> Result<CommandOutput> {
    let mut view = node.get(&billing_path(order, INVOICES), &[])?;
    let OrderInvoiceList { invoices } = typed(&view)?;
    let CreditNoteList { credit_notes, missing, unbilled, .. } =
        typed(&node.get(&billing_path(order, CREDIT_NOTES), &[])?)?;
    let billed = invoices.iter().map(|it| invoice_lines(context, it));
    let credited = credit_notes.iter().map(|it| credit_note_lines(context, it));
    let mut lines = billed.chain(credited).collect::<Vec<_>>().join(&String::new());
    for it in &unbilled {
        let name = DisplayNameResolver::new(context).product(it.product.trim_start_matches("1:"));
        lines.push(context.output.phrase("order.unbilled", &[("name", &name), ("units", &it.units)]));
    }
    lines.extend((missing > 0).then(|| context.output.phrase("order.missing-documents", &[("count", &missing)])));
    lines.extend(lines.is_empty().then(|| context.output.phrase("word.no-rows", &[])));
    if let Some(fields) = view.as_object_mut() {
        fields.insert("credit_notes".into(), serde_json::json!(credit_notes));
        fields.insert("missing".into(), missing.into());
        fields.insert("unbilled".into(), json!(unbilled));
    }
    Ok(CommandOutput::lines(lines, view))
}

/// Describes how a shipment, receipt or delivery check compares with its order.
pub(super) fn comparison_line(output: &Printer, order: OrderComparison) -> String {
    comparison_text(output, &order.number.unwrap_or(order.id), order.comparison)
}

fn comparison_text(output: &Printer, number: &str, comparison: OrderMatch) -> String {
    let key = if comparison == OrderMatch::NotCompared { "order.no-lines" } else { "order.comparison" };
    output.phrase(key, &[("number", &number), ("result", &match_label(output, comparison))])
}

fn order_output(context: &CommandContext, response: Value) -> Result<CommandOutput> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let order: PurchaseOrder = typed(&response)?;
    let (number, status) = (order.number.as_ref().unwrap_or(&order.id), status_label(output, &order));
    let (buyer, supplier) = (labels.member(order.buyer), supplier_label(&labels, &order.supplier));
    let mut lines = vec![
        output.phrase("order.heading", &[("number", number), ("day", &order.day), ("status", &status)]),
        output.phrase("order.parties", &[("buyer", &buyer), ("supplier", &supplier)]),
    ];
    lines.extend(order.delivery_date.iter().map(|day| output.phrase("order.delivery-date", &[("day", day)])));
    if order.supplier.member.is_none() && order.status == OrderStatus::Open {
        lines.push(output.phrase("order.not-sent", &[]));
    }
    lines.extend(table(output, "columns.order-lines", order.lines.iter().map(|line| line_cells(&labels, line))));
    lines.extend(total_line(output, order.total.as_deref(), order.currency.as_deref()));
    if order.comparison != OrderMatch::Matches {
        lines.push(comparison_text(output, number, order.comparison));
    }
    let note = |key: &str, note: &OrderNote| {
        let (member, reason) = (labels.member(note.member), note.reason.as_deref().unwrap_or("-"));
        output.phrase(key, &[("day", &note.day), ("member", &member), ("reason", &reason)])
    };
    lines.extend(order.overrides.iter().map(|entry| note("order.override", entry)));
    lines.extend(order.cancellation.iter().map(|entry| note("order.cancellation", entry)));
    lines.push(output.phrase("order.id", &[("id", &order.id)]));
    Ok(CommandOutput::lines(lines, response))
}

fn invoice_lines(context: &CommandContext, invoice: &OrderInvoice) -> Vec<String> {
    billing_lines(context, "order.invoice", invoice, &[])
}

fn credit_note_lines(context: &CommandContext, note: &CreditNote) -> Vec<String> {
    billing_lines(context, "order.credit-note", &note.document, &note.loose_units)
}

fn billing_lines(context: &CommandContext, title: &str, invoice: &OrderInvoice, loose: &[LooseCredit]) -> Vec<String> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let name = |code: &str| labels.product(code.strip_prefix("1:").unwrap_or(code));
    let row = |it: &NewOrderLine| [name(&it.product), it.quantity.to_string(), it.price.clone().unwrap_or_default()];
    let mut lines = vec![output.phrase(title, &[("number", &invoice.number), ("day", &invoice.day)])];
    if loose.is_empty() || !invoice.lines.is_empty() {
        lines.extend(table(output, "columns.invoice-lines", invoice.lines.iter().map(row)));
    }
    for it in loose {
        let key = if it.units < 0 { "order.units-kept" } else { "order.units-credited" };
        let amount = it.amount.as_deref().unwrap_or("-");
        lines.push(output.phrase(
            key,
            &[("name", &name(&it.product)), ("units", &it.units.abs()), ("size", &it.pack_size), ("amount", &amount)],
        ));
    }
    lines.extend(total_line(output, invoice.total.as_deref(), invoice.currency.as_deref()));
    lines.push(output.phrase("order.id", &[("id", &invoice.id)]));
    lines
}

fn total_line(output: &Printer, total: Option<&str>, currency: Option<&str>) -> Option<String> {
    Some(output.phrase("order.total", &[("total", &total?), ("currency", &currency.unwrap_or_default())]))
}

fn line_cells(labels: &DisplayNameResolver<'_>, line: &OrderLine) -> [String; 8] {
    let count = |count: Option<u64>| count.map_or_else(|| "?".to_owned(), |count| count.to_string());
    let code = line.product.strip_prefix("1:").unwrap_or(&line.product);
    [
        line.name.as_ref().map_or_else(|| labels.product(code), |name| format!("{name} ({code})")),
        count(line.ordered),
        line.in_transit.to_string(),
        line.received.to_string(),
        line.returned.to_string(),
        count(line.outstanding),
        line.price.clone().unwrap_or_default(),
        line.amount.clone().unwrap_or_default(),
    ]
}

pub(super) fn supplier_label(labels: &DisplayNameResolver<'_>, supplier: &Supplier) -> String {
    supplier.member.map(|member| labels.member(member)).or_else(|| supplier.name.clone()).unwrap_or_default()
}

fn status_label(output: &Printer, order: &PurchaseOrder) -> String {
    let status = output.phrase(&format!("order-status.{}", wire_name(&order.status)), &[]);
    if order.is_overdue { output.phrase("order.overdue", &[("status", &status)]) } else { status }
}

fn match_label(output: &Printer, comparison: OrderMatch) -> String {
    output.phrase(&format!("order-match.{}", wire_name(&comparison)), &[])
}

/// Returns an enum value's name in the API.
fn wire_name(value: &impl Serialize) -> String {
    json!(value).as_str().unwrap_or_default().to_owned()
}

fn parse_lines(output: &Printer, lines: &[String]) -> Result<Vec<NewOrderLine>> {
    let invalid = |text| output.invalid_argument("invalid.order-line", &[("value", &printable_name(text))]);
    lines.iter().map(|text| parse_line(text).ok_or_else(|| invalid(text))).collect()
}

/// Parses `CODE=QUANTITY[@PRICE][=NAME]`. Commas do not separate fields, because people type them inside numbers.
fn parse_line(text: &str) -> Option<NewOrderLine> {
    let mut fields = text.splitn(3, ['=', '＝']);
    let (product, amounts) = (fields.next()?, fields.next()?);
    let (quantity, price) = amounts.split_once('@').map_or((amounts, None), |(left, right)| (left, Some(right)));
    Some(NewOrderLine {
        product: product.to_owned(),
        name: fields.next().map(str::to_owned),
        quantity: quantity.trim().parse().ok()?,
        price: price.map(str::to_owned),
    })
}

pub(super) fn order_path(order: &str) -> String {
    format!("{ORDERS_PATH}/{}", encoded(order))
}

fn billing_path(order: &str, list: &str) -> String {
    format!("/v1/orders/{}/{list}", encoded(order))
}

/// Percent-encodes an order's number, because it can contain slashes, dots or Chinese characters.
fn encoded(order: &str) -> String {
    let encode =
        |byte: u8| if byte.is_ascii_alphanumeric() { char::from(byte).to_string() } else { format!("%{byte:02X}") };
    order.bytes().map(encode).collect()
}

const INVOICES: &str = "invoices";
const CREDIT_NOTES: &str = "credit-notes";
const SHIPMENTS_PATH: &str = "/v1/stock/shipments";
const ORDERS_PATH: &str = "/v1/purchase-orders";

/// The number of orders after which a list stops.
const PAGE_ORDERS: usize = 50;
