//! `medproof stock`: books counted stock, and reports on all stock.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    corrections::LateArgs,
    dispensing,
    list_args::present,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    stock_holds::HoldCommand,
    stock_reports::StockReportCommand,
    stock_tables::{self, Locations},
    stock_value::StockValueCommand,
    stock_views::StockViewCommand,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_pharmacy::domain::{
    medicines::types::quantity::{BaseUnit, RequestedQuantity},
    stock::counted::types::RequestLine,
};
use medproof_server::{
    bulk::types::{JournalAnchored, JournalPage, StockDeliveryRequest, StockMoveRequest, StockWriteOffRequest},
    dispensing::types::UndoDispensingRequest,
    inventory::types::{NewWard, WardList},
};
use serde::Serialize;
use serde_json::json;
use std::num::{NonZeroU16, NonZeroU32};

/// Report on stock, put it on hold, and book counted stock.

#[derive(Debug, Subcommand)]
pub(crate) enum StockCommand {
    /// Receive packs without serials.
    Receive(DeliveryArgs),
    /// Move packs without serials between the store and wards.
    Move {
        #[command(flatten)]
        line: LineArgs,
        /// The ward that the packs leave; without it, the store.
        #[arg(long, value_name = "WARD", required_unless_present = "to")]
        from: Option<String>,
        /// The ward that gets the packs; without it, the store.
        #[arg(long, value_name = "WARD")]
        to: Option<String>,
        #[command(flatten)]
        late: LateArgs,
    },
    /// Write off packs without serials.
    WriteOff {
        #[command(flatten)]
        line: LineArgs,
        /// A ward's name or site number; without it, the store.
        #[arg(long, value_name = "WARD")]
        location: Option<String>,
        /// The reason, in words. Do not name a patient.
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
        #[command(flatten)]
        late: LateArgs,
    },
    /// Return packs without serials to the supplier.
    Return {
        #[command(flatten)]
        delivery: DeliveryArgs,
        /// The reason, in words. Do not name a patient.
        #[arg(long)]
        reason: Option<String>,
        #[command(flatten)]
        late: LateArgs,
    },
    /// Ship packs without serials under a member's order.
    Ship(SaleArgs),
    /// Take back packs without serials from a customer, and put them on hold.
    CustomerReturn {
        #[command(flatten)]
        sale: SaleArgs,
        /// The tablets or other units of opened packs, in addition to the quantity.
        #[arg(long, value_name = "NUMBER")]
        loose_units: Option<u32>,
        /// Take back more than the customer has booked as returned.
        #[arg(long)]
        confirmed: bool,
    },
    /// List the stock without serials by batch and location.
    List {
        #[command(flatten)]
        filter: FilterArgs,
        /// Only this ward, by name or site number.
        #[arg(long, value_name = "WARD")]
        location: Option<String>,
    },
    /// Show the stock journal, newest first.
    Journal {
        #[command(flatten)]
        filter: FilterArgs,
        /// Only entries before the one with this number.
        #[arg(long, value_name = "NUMBER")]
        before: Option<u64>,
    },
    /// List the dispensings from a batch without serials.
    Dispensings {
        #[command(flatten)]
        batch: BatchArgs,
        /// Only entries before the one with this number.
        #[arg(long, value_name = "NUMBER")]
        before: Option<u64>,
    },
    /// Reverse a dispensing without serials, and update the patient's record.
    Undo {
        /// The dispensing's ID, as listed by `stock dispensings`.
        dispensing: String,
        /// The reason for undoing a mistake, for the stock card.
        #[arg(long, conflicts_with = "amount")]
        reason: Option<String>,
        /// Number of units that the patient returns; if omitted, the whole dispensing is undone as a mistake.
        #[arg(long)]
        amount: Option<NonZeroU16>,
        /// The ward that gets the packs; without it, the location that dispensed them.
        #[arg(long, value_name = "WARD")]
        location: Option<String>,
    },
    /// List the wards, or add one.
    Wards {
        /// The name of a ward to add.
        #[arg(long, value_name = "NAME")]
        add: Option<String>,
    },
    /// Anchor the stock journal on the ledger now; the node does so once a day.
    Anchor,
    /// Check that no entry of the stock journal was changed or removed.
    Verify,
    #[command(flatten)]
    Report(StockReportCommand),
    #[command(flatten)]
    View(StockViewCommand),
    #[command(flatten)]
    Hold(HoldCommand),
    #[command(flatten)]
    Value(StockValueCommand),
}

/// A batch, scanned or typed.
#[derive(Debug, Args)]
pub(crate) struct BatchArgs {
    /// The code, as a scanner reads it or as printed on the pack.
    #[arg(required_unless_present = "product")]
    pub(super) scan: Option<String>,
    /// The medicine's code, instead of a scan without a serial.
    #[arg(long, conflicts_with = "scan", requires = "lot")]
    pub(super) product: Option<String>,
    /// The batch number, if no scan gives it.
    #[arg(long)]
    pub(super) lot: Option<String>,
}

/// A number of packs of one batch.
#[derive(Debug, Args)]
pub(crate) struct LineArgs {
    #[command(flatten)]
    batch: BatchArgs,
    /// The number of packs, such as bags or bottles.
    #[arg(long, required_unless_present = "loose_units")]
    quantity: Option<u64>,
    /// The tablets or other units of opened packs, in addition to the quantity.
    #[arg(long, value_name = "NUMBER")]
    loose_units: Option<u32>,
    /// The ID of the hold that these units are under.
    #[arg(long, value_name = "ID")]
    hold: Option<String>,
}

/// A quantity with its unit.
#[derive(Debug, Args)]
pub(crate) struct QuantityArgs {
    /// The number of whole packs.
    #[arg(long, value_name = "NUMBER", conflicts_with = "units")]
    packs: Option<NonZeroU32>,
    /// The number of tablets, ampoules or other base units.
    #[arg(long, value_name = "NUMBER")]
    units: Option<NonZeroU32>,
}

impl QuantityArgs {
    pub(super) fn given(&self) -> Option<RequestedQuantity> {
        let packs = self.packs.map(|value| RequestedQuantity { value, unit: BaseUnit::Pack });
        packs.or_else(|| self.units.map(|value| RequestedQuantity { value, unit: BaseUnit::Unit }))
    }
}

/// A receipt or a return.
#[derive(Debug, Args)]
pub(crate) struct DeliveryArgs {
    #[command(flatten)]
    line: LineArgs,
    /// A ward's name or site number; without it, the store.
    #[arg(long, value_name = "WARD")]
    location: Option<String>,
    /// The supplier's name, for the stock journal.
    #[arg(long)]
    supplier: Option<String>,
    /// The delivery note's number, for the stock journal.
    #[arg(long, value_name = "NUMBER")]
    delivery_note: Option<String>,
    /// The order's number, for the stock journal.
    #[arg(long, value_name = "NUMBER")]
    order: Option<String>,
}

/// A shipment to a customer, or its return.
#[derive(Debug, Args)]
pub(crate) struct SaleArgs {
    #[command(flatten)]
    batch: BatchArgs,
    /// The number of packs, such as bags or bottles.
    #[arg(long)]
    quantity: u64,
    /// The order's number or ID.
    #[arg(long)]
    order: String,
    /// A ward's name or site number; without it, the store.
    #[arg(long, value_name = "WARD")]
    location: Option<String>,
    /// The reason for a return, or for shipping goods that do not fit the order.
    #[arg(long, visible_alias = "override")]
    reason: Option<String>,
    #[command(flatten)]
    late: LateArgs,
}

impl SaleArgs {
    fn post(
        self,
        context: &CommandContext,
        node: &NodeClient,
        path: &str,
        (loose_units, confirmed): (Option<u32>, bool),
    ) -> Result<CommandOutput> {
        let Self { batch, quantity, order, location, reason, late } = self;
        let lines = LineArgs { batch, quantity: Some(quantity), loose_units, hold: None }.lines();
        book(
            context,
            node,
            path,
            &late.query(),
            &json!({ "order": order, "lines": lines, "location": location, "reason": reason, "confirmed": confirmed }),
        )
    }
}

/// The medicine and the batch to list.
#[derive(Debug, Args)]
pub(crate) struct FilterArgs {
    /// Only the medicine with this code.
    #[arg(long)]
    product: Option<String>,
    /// Only the batch with this number.
    #[arg(long)]
    lot: Option<String>,
}

impl StockCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (node, output) = (&NodeClient::new(context)?, &context.output);
        match self {
            Self::Receive(delivery) => book(context, node, "/v1/stock/receive", &[], &delivery.request(None)),
            Self::Move { line, from, to, late } => book(
                context,
                node,
                "/v1/stock/move",
                &late.query(),
                &StockMoveRequest { lines: line.lines(), from, to },
            ),
            Self::WriteOff { line, location, reason, confirmation, late } => {
                confirmation.require_for(output, "ask.stock-write-off", || {
                    let loose = line.loose_units.map(|units| format!(" + {units}")).unwrap_or_default();
                    format!("{}{loose} × {}", line.quantity.unwrap_or(0), line.batch.label())
                })?;
                book(
                    context,
                    node,
                    "/v1/stock/write-off",
                    &late.query(),
                    &StockWriteOffRequest { lines: line.lines(), location, reason },
                )
            }
            Self::Return { delivery, reason, late } => {
                book(context, node, "/v1/stock/return", &late.query(), &delivery.request(reason))
            }
            Self::Ship(sale) => sale.post(context, node, "/v1/stock/ship", (None, false)),
            Self::CustomerReturn { sale, loose_units, confirmed } => {
                sale.post(context, node, "/v1/stock/customer-return", (loose_units, confirmed))
            }
            Self::List { filter, location } => {
                let response = node.get("/v1/stock/counted", &filter.query(("location", &location)))?;
                let lines = stock_tables::balances(output, &Locations::read(context, node)?, &typed(&response)?);
                Ok(CommandOutput::lines(lines, response))
            }
            Self::Journal { filter, before } => {
                let before = before.map(|number| number.to_string());
                let response = node.get("/v1/stock/journal", &filter.query(("before", &before)))?;
                let lines = stock_tables::journal(output, &Locations::read(context, node)?, &typed(&response)?);
                Ok(CommandOutput::lines(lines, response))
            }
            Self::Dispensings { batch: BatchArgs { scan, product, lot }, before } => {
                let before = before.map(|number| number.to_string());
                let query = present([("code", &scan), ("product", &product), ("lot", &lot), ("before", &before)]);
                dispensing::list_counted(output, node, &query)
            }
            Self::Undo { dispensing, amount, location, reason } => dispensing::undo(
                node,
                &present([("reason", &reason)]),
                &UndoDispensingRequest { code: String::new(), dispensing, amount, location },
            ),
            Self::Wards { add } => wards(output, node, add),
            Self::Anchor => {
                let response = node.post("/v1/stock/anchor", &[], &json!({}))?;
                let JournalAnchored { anchored_entries, .. } = typed(&response)?;
                Ok(CommandOutput::lines(
                    vec![output.phrase("done.stock-anchor", &[("count", &anchored_entries)])],
                    response,
                ))
            }
            Self::Report(report) => report.perform(context, node),
            Self::View(view) => view.perform(context, node),
            Self::Value(value) => value.perform(context, node),
            Self::Hold(hold) => hold.perform(context, node),
            Self::Verify => {
                let response = node.get("/v1/stock/verify", &[])?;
                Ok(stock_tables::check(output, &typed(&response)?, response))
            }
        }
    }
}

impl BatchArgs {
    /// Returns the scan or the typed codes, for a message.
    fn label(&self) -> String {
        [&self.scan, &self.product, &self.lot].into_iter().flatten().map(String::as_str).collect::<Vec<_>>().join(" ")
    }
}

impl LineArgs {
    fn lines(self) -> Vec<RequestLine> {
        let BatchArgs { scan, product, lot } = self.batch;
        vec![RequestLine {
            code: scan,
            product,
            lot,
            quantity: self.quantity.unwrap_or(0),
            loose_units: self.loose_units,
            hold: self.hold,
        }]
    }
}

impl DeliveryArgs {
    fn request(self, reason: Option<String>) -> StockDeliveryRequest<RequestLine> {
        let Self { line, location, supplier, delivery_note, order } = self;
        StockDeliveryRequest { lines: line.lines(), location, supplier, delivery_note, order, reason }
    }
}

impl FilterArgs {
    fn query<'a>(&'a self, other: (&'a str, &'a Option<String>)) -> Vec<(&'a str, &'a str)> {
        present([("product", &self.product), ("lot", &self.lot), other])
    }
}

/// Posts a booking and prints its entries.
pub(super) fn book(
    context: &CommandContext,
    node: &NodeClient,
    path: &str,
    query: &[(&str, &str)],
    request: &impl Serialize,
) -> Result<CommandOutput> {
    // Read the wards first, so that no error can follow a booking that was made.
    let locations = Locations::read(context, node)?;
    let response = node.post(path, query, request)?;
    let page: JournalPage = typed(&response)?;
    Ok(CommandOutput::lines(stock_tables::journal(&context.output, &locations, &page), response))
}

fn wards(output: &Printer, node: &NodeClient, add: Option<String>) -> Result<CommandOutput> {
    let response = match add {
        Some(name) => node.post("/v1/wards", &[], &NewWard { site: None, name: Some(name) })?,
        None => node.get("/v1/wards", &[])?,
    };
    let WardList { wards } = typed(&response)?;
    let rows = wards.into_iter().map(|ward| [ward.name, ward.site.to_string()]);
    Ok(CommandOutput::lines(table(output, "columns.wards", rows), response))
}
