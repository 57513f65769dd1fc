//! `medproof goods-in`: receives deliveries and lists goods receipts.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    medicine_details::MedicineDetailArgs,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, Printer, Result, item_text, with_scans},
    receipt::{self, ReceiptCorrectionArgs},
    serials::{CodeInputArgs, prefix_ssccs, read_json},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{clock, code::Code, error::NodeError};
use medproof_core::header::UnixMillis;
use medproof_pharmacy::{
    domain::prices::types::DeliveryPrice,
    workflows::goods_in::types::{DeliveryLine, NewDelivery},
};
use medproof_server::goods_in::types::{DeliveryPreview, GoodsReceipt, GoodsReceiptPage, LinePreview, ReceiptAction};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    num::{NonZeroU16, NonZeroU32},
    path::PathBuf,
};

/// Receive deliveries, also from suppliers and manufacturers who are not members.
#[derive(Debug, Subcommand)]
pub(crate) enum GoodsInCommand {
    /// Receive packs, cases and stock without serials. If one line has a problem, nothing is received.
    Receive {
        #[command(flatten)]
        delivery: Box<DeliveryArgs>,
        #[command(flatten)]
        late: super::corrections::LateArgs,
    },
    /// Show what receiving would do, and which details are missing.
    Check(Box<DeliveryArgs>),
    /// Show a goods receipt with its lines and corrections.
    Show {
        /// The receipt's number.
        number: u64,
    },
    /// Reverse a goods receipt, or correct its quantities, batches, costs or supplier.
    Correct(ReceiptCorrectionArgs),
    /// List goods receipts, newest first.
    List {
        /// Only receipts with a lower number.
        #[arg(long, value_name = "NUMBER")]
        before: Option<u64>,
    },
}

/// A delivery's goods and papers.
#[derive(Debug, Args)]
pub(crate) struct DeliveryArgs {
    #[command(flatten)]
    scans: CodeInputArgs,
    /// A JSON file with a list of delivery lines, for a delivery of several new medicines.
    #[arg(long, value_name = "FILE")]
    lines: Option<PathBuf>,
    /// The supplier's name; it need not be a member.
    #[arg(long)]
    supplier: Option<String>,
    /// The number of the delivery note.
    #[arg(long, value_name = "NUMBER")]
    delivery_note: Option<String>,
    /// The number of the order to compare the goods with.
    #[arg(long, value_name = "NUMBER")]
    order: Option<String>,
    /// The cost of one pack: `PRICE`, or `CODE=PRICE` for each medicine. Defaults to the order's prices.
    #[arg(long)]
    price: Vec<String>,
    /// Accept goods that differ from the order, for this reason.
    #[arg(long = "override", value_name = "REASON", requires = "order")]
    override_reason: Option<String>,
    /// Accept a new batch whose number or expiry date looks mistyped, after checking the pack.
    #[arg(long)]
    confirmed: bool,
    /// The batch number, for codes that have none.
    #[arg(long)]
    lot: Option<String>,
    /// The expiry date, `YYYY-MM-DD`, for codes that have none.
    #[arg(long)]
    expiry: Option<String>,
    /// The number of packs, for a code without a serial.
    #[arg(long)]
    quantity: Option<NonZeroU32>,
    /// The tablets or other units in each outside pack; defaults to the pack size.
    #[arg(long, value_name = "NUMBER")]
    units_per_pack: Option<NonZeroU16>,
    /// The SSCC of the outside case that the packs arrived in.
    #[arg(long, value_name = "SSCC")]
    case: Option<String>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER")]
    loose_units: Option<NonZeroU32>,
    /// Count the packs by the scan of one of them, and ignore its serial.
    #[arg(long)]
    without_serials: bool,
    /// A ward's name or site number; without it, the store.
    #[arg(long, value_name = "WARD")]
    location: Option<String>,
    /// Link the code to this code of a medicine that you already have.
    #[arg(long, value_name = "CODE")]
    same_as: Option<String>,
    /// Confirm that the code is not the medicine that it looks like.
    #[arg(long, conflicts_with = "same_as")]
    other_medicine: bool,
    #[command(flatten)]
    medicine: MedicineDetailArgs,
}

impl GoodsInCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        match self {
            Self::Receive { delivery, late } => {
                receive(context, &node, &delivery.into_delivery(context, &node)?, &late.query())
            }
            Self::Check(args) => check(&context.output, &node, &args.into_delivery(context, &node)?),
            Self::Show { number } => receipt::show(context, &node, number),
            Self::Correct(args) => args.perform(context, &node),
            Self::List { before } => list(&context.output, &node, before),
        }
    }
}

impl DeliveryArgs {
    fn into_delivery(self, context: &CommandContext, node: &NodeClient) -> Result<NewDelivery> {
        let Self {
            supplier,
            delivery_note,
            order,
            override_reason,
            confirmed,
            lot,
            expiry,
            quantity,
            units_per_pack,
            case,
            ..
        } = self;
        let medicine = self.medicine.given();
        let is_described = medicine.is_some() || lot.is_some() || expiry.is_some() || units_per_pack.is_some();
        let template = DeliveryLine {
            lot,
            expiry,
            quantity,
            units_per_pack,
            case,
            medicine,
            loose_units: self.loose_units,
            without_serials: self.without_serials,
            same_as: self.same_as,
            is_other_medicine: self.other_medicine,
            ..DeliveryLine::default()
        };
        let codes = if self.lines.is_some() { self.scans.read()? } else { self.scans.required()? };
        let lines = prefix_ssccs(codes).into_iter().map(|code| DeliveryLine { code, ..template.clone() }).collect();
        let mut delivery = NewDelivery { lines, ..NewDelivery::default() };
        if is_described && delivery.lines.len() > 1 {
            require_one_medicine(node, &delivery)?;
        }
        if let Some(path) = &self.lines {
            delivery.lines.extend(read_json::<Vec<DeliveryLine>>(context, path)?);
        }
        Ok(NewDelivery {
            supplier,
            delivery_note,
            order,
            override_reason,
            confirmed,
            location: self.location,
            prices: self.price.iter().map(|text| delivery_price(text)).collect(),
            ..delivery
        })
    }
}

fn delivery_price(text: &str) -> DeliveryPrice {
    let (product, price) =
        text.rsplit_once('=').map_or((None, text), |(product, price)| (Some(product.to_owned()), price));
    DeliveryPrice { product, price: price.to_owned() }
}

/// Refuses to give one name or batch number to the packs of several medicines.
fn require_one_medicine(node: &NodeClient, delivery: &NewDelivery) -> Result<()> {
    let preview: DeliveryPreview = typed(&node.post("/v1/goods-in/preview", &[], delivery)?)?;
    let products: BTreeSet<_> = preview.lines.into_iter().filter_map(|line| line.product).collect();
    if products.len() > 1 { Err(CommandError::from(NodeError::new(Code::CliOneMedicine))) } else { Ok(()) }
}

fn receive(
    context: &CommandContext,
    node: &NodeClient,
    delivery: &NewDelivery,
    query: &[(&str, &str)],
) -> Result<CommandOutput> {
    let codes: Vec<String> = delivery.lines.iter().map(|line| line.code.clone()).collect();
    let view = with_scans(node.post("/v1/goods-in", query, delivery), &codes)?;
    let (receipt, output, labels) = (typed::<GoodsReceipt>(&view)?, &context.output, DisplayNameResolver::new(context));
    let rows = receipt.lines.into_iter().map(|line| {
        let units = line.units_per_pack.map(|units| units.to_string()).unwrap_or_default();
        [
            labels.product(&line.product),
            line.lot,
            line.quantity
                .map_or_else(|| line.packs.to_string(), |quantity| quantity.text(output.language()).to_owned()),
            units,
            action_text(output, line.action),
        ]
    });
    let done = output.phrase("done.goods-in", &[("number", &receipt.number)]);
    let total = receipt.total.zip(receipt.currency);
    let total = total.map(|(amount, currency)| {
        output.phrase("label.receipt-total", &[("amount", &amount), ("currency", &currency)])
    });
    Ok(CommandOutput::lines(
        [vec![done], table(output, "columns.goods-receipt", rows), Vec::from_iter(total)].concat(),
        view,
    ))
}

fn check(output: &Printer, node: &NodeClient, delivery: &NewDelivery) -> Result<CommandOutput> {
    let view = node.post("/v1/goods-in/preview", &[], delivery)?;
    let preview: DeliveryPreview = typed(&view)?;
    let row = |(line, given): (LinePreview, &DeliveryLine)| {
        let names = line.medicine.map(|info| [info.name_zh, info.name_en, info.strength].join(" ").trim().to_owned());
        let quarantine = line.quarantine.map(|reason| output.phrase("goods-in.quarantine", &[("reason", &reason)]));
        let action = line.action.map(|action| quarantine.unwrap_or_else(|| action_text(output, action)));
        let outcome = action.or(line.problem.as_ref().map(item_text));
        let units = line.units_per_pack.map(|units| units.to_string());
        [Some(given.code.replace('\u{1d}', " ")), names, line.lot, line.expiry, units, outcome]
            .map(Option::unwrap_or_default)
    };
    let mut lines = table(output, "columns.goods-check", preview.lines.into_iter().zip(&delivery.lines).map(row));
    lines.extend(preview.open_orders.iter().map(|number| output.phrase("goods-in.open-order", &[("number", number)])));
    Ok(CommandOutput { exit: u8::from(!preview.is_ready), ..CommandOutput::lines(lines, view) })
}

fn list(output: &Printer, node: &NodeClient, before: Option<u64>) -> Result<CommandOutput> {
    let before = before.map(|number| number.to_string());
    let view = node.get("/v1/goods-in", before.as_deref().map(|number| ("before", number)).as_slice())?;
    let row = |receipt: GoodsReceipt| {
        let new = receipt.lines.iter().filter(|line| line.action != ReceiptAction::InStock);
        let status = match receipt.is_complete {
            true if receipt.is_partial() => "goods-in.partly-received",
            true => "goods-in.complete",
            false => "goods-in.incomplete",
        };
        [
            receipt.number.to_string(),
            clock::format_day(clock::day_in(&jiff::tz::TimeZone::system(), UnixMillis(receipt.time_ms))),
            receipt.supplier.unwrap_or_default(),
            receipt.delivery_note.unwrap_or_default(),
            receipt.order.unwrap_or_default(),
            new.map(|line| line.packs).sum::<u64>().to_string(),
            output.phrase(status, &[]),
        ]
    };
    let rows = typed::<GoodsReceiptPage>(&view)?.receipts.into_iter().map(row);
    Ok(CommandOutput::lines(table(output, "columns.goods-receipts", rows), view))
}

fn action_text(output: &Printer, action: ReceiptAction) -> String {
    let name: Value = json!(action);
    output.phrase(&format!("goods-in.{}", name.as_str().unwrap_or_default()), &[])
}
