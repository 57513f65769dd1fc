//! `medproof goods-in show` and `correct`.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    stock_tables::Locations,
    stock_value::money,
    table::{local_time_ms, table},
};
use clap::{ArgGroup, Args};
use medproof_basics::{code::Code, error::NodeError};
use medproof_pharmacy::workflows::goods_in::types::{GoodsReceipt, GoodsReceiptPage, ReceiptLine};
use serde_json::json;

/// The right values of a receipt.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("values").args(["quantity", "loose_units", "price", "lot"]).multiple(true).requires("line")))]
pub(crate) struct ReceiptCorrectionArgs {
    /// The receipt's number.
    number: u64,
    /// The reason for the correction.
    #[arg(long)]
    reason: String,
    /// Reverse the whole receipt.
    #[arg(long, conflicts_with = "line")]
    reverse: bool,
    /// The right supplier.
    #[arg(long)]
    supplier: Option<String>,
    /// Take the receipt off its order, which then expects the goods again.
    #[arg(long)]
    without_order: bool,
    /// Put the receipt on the order that its goods were for.
    #[arg(long)]
    order: Option<String>,
    /// The line to correct, as `goods-in show` numbers it. Repeatable.
    #[arg(long, value_name = "NUMBER", requires = "values")]
    line: Vec<usize>,
    /// The right batch number.
    #[arg(long, group = "batch")]
    lot: Option<String>,
    /// The batch number of the packs that a smaller quantity takes off the line.
    #[arg(long, group = "batch", requires = "quantity", value_name = "LOT")]
    rest_lot: Option<String>,
    /// The expiry date of the right batch, if it differs, `YYYY-MM-DD`.
    #[arg(long, requires = "batch")]
    expiry: Option<String>,
    /// The right number of packs.
    #[arg(long)]
    quantity: Option<u32>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER")]
    loose_units: Option<u32>,
    /// The price of one pack, such as 12.50.
    #[arg(long)]
    price: Option<String>,
}

impl ReceiptCorrectionArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let lines = self.line.iter().map(|line| {
            json!({
                "line": line, "lot": self.lot, "rest_lot": self.rest_lot, "expiry": self.expiry,
                "quantity": self.quantity, "loose_units": self.loose_units, "price": self.price,
            })
        });
        let body = json!({
            "reason": self.reason, "reverse": self.reverse, "supplier": self.supplier,
            "without_order": self.without_order, "order": self.order, "lines": Vec::from_iter(lines),
        });
        describe(context, node, &typed(&node.post(&format!("/v1/goods-in/{}/correct", self.number), &[], &body)?)?)
    }
}

pub(super) fn show(context: &CommandContext, node: &NodeClient, number: u64) -> Result<CommandOutput> {
    let before = number.saturating_add(1).to_string();
    let page: GoodsReceiptPage = typed(&node.get("/v1/goods-in", &[("before", &before), ("most", "1")])?)?;
    let receipt = page.receipts.iter().find(|receipt| receipt.number == number);
    describe(context, node, receipt.ok_or_else(|| NodeError::new(Code::RequestNotFound))?)
}

fn describe(context: &CommandContext, node: &NodeClient, receipt: &GoodsReceipt) -> Result<CommandOutput> {
    let locations = Locations::read(context, node)?;
    let output = &context.output;
    let labels = DisplayNameResolver::new(context);
    let cells = |line: &ReceiptLine| {
        let quantity = line.quantity.as_ref().map(|quantity| quantity.text(output.language()).to_owned());
        [
            labels.product(&line.product),
            line.lot.clone(),
            quantity.unwrap_or_else(|| line.packs.to_string()),
            money(output, line.price.as_deref()),
        ]
    };
    let rows = (1_usize..).zip(&receipt.lines).map(|(number, line)| {
        let [medicine, lot, quantity, price] = cells(line);
        [
            number.to_string(),
            medicine,
            lot,
            locations.of(line.ward),
            quantity,
            price,
            money(output, line.amount.as_deref()),
        ]
    });
    let papers = [&receipt.supplier, &receipt.delivery_note, &receipt.order].into_iter().flatten().cloned();
    let mut lines = vec![Vec::from_iter([local_time_ms(receipt.time_ms)].into_iter().chain(papers)).join(" · ")];
    lines.extend(receipt.late.as_ref().map(medproof_pharmacy::domain::stock::late::LateEntry::remark));
    lines.extend(table(output, "columns.receipt-lines", rows));
    let changes = receipt.corrections.iter().flat_map(|it| {
        let lines = it.lines.iter().map(|pair| pair.each_ref().map(|line| cells(line).join(" · ")));
        let pairs = it
            .supplier
            .clone()
            .into_iter()
            .chain(
                it.order
                    .as_ref()
                    .or(it.new_order.as_ref())
                    .map(|_| [&it.order, &it.new_order].map(|order| order.clone().unwrap_or_else(|| "–".into()))),
            )
            .chain(lines);
        pairs.map(|[before, after]| [local_time_ms(it.time_ms), it.staff.clone(), it.reason.clone(), before, after])
    });
    if !receipt.corrections.is_empty() {
        lines.extend(table(output, "columns.receipt-corrections", changes));
    }
    Ok(CommandOutput::lines(lines, json!(receipt)))
}
