//! `medproof stock prices`, `cost`, `value` and `controlled`.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    list_args::{PageArgs, PeriodArgs},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    table::{local_time_ms, table},
};
use clap::{ArgGroup, Subcommand};
use medproof_pharmacy::{
    domain::{
        controlled::{ControlledChange, ControlledMedicines},
        prices::types::{NewCost, NewPrice, PriceList, SellingPrice},
    },
    queries::sales::types::{MonthClose, NewMonthClose, StockValue, ValueColumns, ValueRow},
};
use serde_json::json;

/// Prices, the value of stock, and controlled medicines.
#[derive(Debug, Subcommand)]
pub(crate) enum StockValueCommand {
    /// List the selling prices, or set one.
    #[command(group(ArgGroup::new("change").args(["price", "remove"]).requires("product")))]
    Prices {
        /// The medicine's code.
        #[arg(long, requires = "change")]
        product: Option<String>,
        /// The price of one pack, such as 12.50.
        #[arg(long)]
        price: Option<String>,
        /// Remove the price.
        #[arg(long)]
        remove: bool,
        /// The last price was mistyped: change it for the dispensings since it was set too.
        #[arg(long, requires = "price")]
        correct: bool,
    },
    /// Enter the cost of stock that was received without one.
    Cost {
        /// The medicine's code.
        #[arg(long)]
        product: String,
        /// Only the batch with this number.
        #[arg(long)]
        lot: Option<String>,
        /// The price of one pack, such as 12.50.
        #[arg(long)]
        price: String,
        /// Give the stock on hand this cost instead; earlier dispensings keep theirs.
        #[arg(long)]
        revalue: bool,
    },
    /// Show opening stock, purchases, sales, losses and closing stock in units and money.
    Value {
        #[command(flatten)]
        period: PeriodArgs,
        #[command(flatten)]
        page: PageArgs,
    },
    /// Close a month for good. Later corrections appear in the open month.
    Close {
        /// The month, `YYYY-MM`.
        month: String,
        /// Close the month although some costs or prices are missing.
        #[arg(long)]
        confirmed: bool,
    },
    /// List the controlled medicines, or change the list. `stock register` shows the register of one.
    Controlled {
        /// The code of a medicine to mark as controlled.
        #[arg(long, value_name = "CODE")]
        add: Option<String>,
        /// The code of a medicine that is no longer controlled.
        #[arg(long, value_name = "CODE", conflicts_with = "add")]
        remove: Option<String>,
    },
}

impl StockValueCommand {
    pub(crate) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        match self {
            Self::Prices { product, price, remove: _, correct } => {
                prices(context, node, product.map(|product| NewPrice { product, price }), correct)
            }
            Self::Cost { product, lot, price, revalue } => {
                let cost = NewCost { product, lot, price, revalue };
                node.post_without_response("/v1/stock/costs", &cost)?;
                Ok(CommandOutput::lines(vec![context.output.phrase("done.stock-cost", &[])], json!(cost)))
            }
            Self::Value { period, page } => value(&context.output, node, &period, &page),
            Self::Close { month, confirmed } => {
                let view = node.post("/v1/stock/value/close", &[], &NewMonthClose { month, confirmed })?;
                Ok(CommandOutput::lines(vec![closed_line(&context.output, &typed(&view)?)], view))
            }
            Self::Controlled { add, remove } => {
                let (path, is_controlled) = ("/v1/stock/controlled", add.is_some());
                let change = add.or(remove).map(|product| ControlledChange { product, is_controlled });
                let view = change.map_or_else(|| node.get(path, &[]), |change| node.post(path, &[], &change))?;
                let labels = DisplayNameResolver::new(context);
                let rows =
                    typed::<ControlledMedicines>(&view)?.products.into_iter().map(|code| [labels.product(&code)]);
                Ok(CommandOutput::lines(table(&context.output, "columns.controlled", rows), view))
            }
        }
    }
}

/// Returns an amount, or the word for a missing one.
pub(super) fn money(output: &Printer, amount: Option<&str>) -> String {
    amount.map_or_else(|| output.phrase("word.missing", &[]), str::to_owned)
}

fn prices(context: &CommandContext, node: &NodeClient, new: Option<NewPrice>, correct: bool) -> Result<CommandOutput> {
    let (path, labels) = ("/v1/stock/prices", DisplayNameResolver::new(context));
    if let Some(new) = new {
        node.post_without_response(if correct { "/v1/stock/prices/correct" } else { path }, &new)?;
    }
    let view = node.get(path, &[])?;
    let PriceList { currency, prices, .. } = typed(&view)?;
    let row = |SellingPrice { product, price, since_ms, staff, .. }| {
        [labels.product(&product), format!("{price} {currency}"), local_time_ms(since_ms), staff]
    };
    Ok(CommandOutput::lines(table(&context.output, "columns.prices", prices.into_iter().map(row)), view))
}

fn value(output: &Printer, node: &NodeClient, period: &PeriodArgs, page: &PageArgs) -> Result<CommandOutput> {
    let view = page.get(node, "/v1/stock/value", &period.query())?;
    let report: StockValue = typed(&view)?;
    let row = |row: &ValueRow| {
        let labels = [format!("{} ({})", row.name, row.contents.unit.name(2, output.language())), row.lot.clone()];
        cells(labels, &row.figures, |figure| format!("{} / {}", figure.units, money(output, figure.amount.as_deref())))
    };
    let sum = cells([output.phrase("stock-report.sum", &[]), String::new()], &report.sum, |sum| {
        let incomplete = || output.phrase("label.incomplete-sum", &[("amount", &sum.known), ("count", &sum.missing)]);
        sum.amount.clone().unwrap_or_else(incomplete)
    });
    let mut lines = vec![output.phrase(
        "stock-report.value-period",
        &[("from", &report.from), ("to", &report.to), ("currency", &report.currency)],
    )];
    lines.extend(report.closed.as_ref().map(|close| closed_line(output, close)));
    lines.extend(table(
        output,
        "columns.stock-value",
        report.rows.iter().map(row).chain((report.total > 0).then_some(sum)),
    ));
    lines.extend(page.rest(output, report.total));
    Ok(CommandOutput::lines(lines, view))
}

fn closed_line(output: &Printer, close: &MonthClose) -> String {
    output.phrase("stock-report.closed", &[("name", &close.staff), ("time", &local_time_ms(close.time_ms))])
}

fn cells<T>(labels: [String; 2], columns: &ValueColumns<T>, text: impl Fn(&T) -> String) -> [String; 10] {
    let ValueColumns { opening, purchases, returns, sales, losses, corrections, closing, revenue, .. } = columns;
    let mut cells =
        labels.into_iter().chain([opening, purchases, returns, sales, losses, corrections, closing, revenue].map(text));
    std::array::from_fn(|_| cells.next().unwrap_or_default())
}
