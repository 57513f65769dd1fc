//! `medproof stock balance`, `quarantine` and `levels`.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    list_args::{PageArgs, PeriodArgs},
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    stock_tables::Locations,
    stock_views,
    table::{local_time_ms, table},
};
use clap::Subcommand;
use medproof_pharmacy::domain::{medicines::types::BilingualNames, stock::inventory::types::quarantine::StockHold};
use medproof_server::inventory::types::{
    NewReorderLevel, ReorderLevel, ReorderLevels,
    balance::{BalanceFigures, BalanceRow, StockBalance},
    quarantine::{HeldPack, Hold, QuarantineList},
};
use std::collections::BTreeMap;

/// Reports on the member's stock.
#[derive(Debug, Subcommand)]
pub(crate) enum StockReportCommand {
    /// Show opening stock, movements and stock on hand for each batch and location.
    Balance {
        #[command(flatten)]
        period: PeriodArgs,
        /// Show only this medicine, given by its code.
        #[arg(long)]
        product: Option<String>,
        /// Count tablets and other base units instead of packs.
        #[arg(long)]
        units: bool,
        #[command(flatten)]
        page: PageArgs,
    },
    /// List the stock on hold, with the reason and the next step.
    Quarantine(PageArgs),
    /// List the reorder levels, or set one.
    Levels {
        /// The medicine's code.
        #[arg(long, requires = "level")]
        product: Option<String>,
        /// The number of packs below which to reorder; 0 removes the level.
        #[arg(long, value_name = "PACKS", requires = "product")]
        level: Option<u64>,
    },
}

impl StockReportCommand {
    pub(crate) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        match self {
            Self::Balance { period, product, units, page } => {
                let mut query = period.query();
                query.extend(product.as_deref().map(|product| ("product", product)));
                balance(context, node, &query, &page, units)
            }
            Self::Quarantine(page) => quarantine(context, node, &page),
            Self::Levels { product, level } => {
                let level = level.filter(|level| *level > 0);
                levels(context, node, product.map(|product| NewReorderLevel { product, level }))
            }
        }
    }
}

fn balance(
    context: &CommandContext,
    node: &NodeClient,
    query: &[(&str, &str)],
    page: &PageArgs,
    is_in_units: bool,
) -> Result<CommandOutput> {
    let output = &context.output;
    let (view, locations) = (page.get(node, "/v1/stock/balance", query)?, Locations::read(context, node)?);
    let report: StockBalance = typed(&view)?;
    let row = |row: &BalanceRow| {
        let kind = output.phrase(if row.serialised { "word.yes" } else { "word.no" }, &[]);
        let name = if is_in_units {
            format!("{} ({})", row.name, row.contents.unit.name(2, output.language()))
        } else {
            row.name.clone()
        };
        balance_cells(
            [name, row.product.clone(), row.lot.clone(), locations.of(row.ward), kind],
            if is_in_units { row.units } else { row.figures },
        )
    };
    let label = [output.phrase("stock-report.sum", &[]), String::new(), String::new(), String::new(), String::new()];
    let sum = (report.total > 0 && !is_in_units).then(|| balance_cells(label, report.sum));
    let mut lines = vec![output.phrase("stock-report.period", &[("from", &report.from), ("to", &report.to)])];
    lines.extend(table(output, "stock-report.balance", report.rows.iter().map(row).chain(sum)));
    lines.extend(page.rest(output, report.total));
    Ok(CommandOutput::lines(lines, view))
}

fn balance_cells(labels: [String; 5], figures: BalanceFigures) -> [String; 14] {
    let BalanceFigures { opening, flows, on_hand, .. } = figures;
    let incoming = [opening, flows.received, flows.moved_in];
    let rest = [flows.moved_out, flows.dispensed, flows.written_off, flows.returned, flows.adjusted, on_hand];
    let mut cells = labels.into_iter().chain(incoming.into_iter().chain(rest).map(|number| number.to_string()));
    std::array::from_fn(|_| cells.next().unwrap_or_default())
}

fn levels(context: &CommandContext, node: &NodeClient, new: Option<NewReorderLevel>) -> Result<CommandOutput> {
    let (path, labels) = ("/v1/stock/levels", DisplayNameResolver::new(context));
    let view = new.map_or_else(|| node.get(path, &[]), |new| node.post(path, &[], &new))?;
    let row = |row: ReorderLevel| [labels.product(&row.product), row.level.to_string(), row.packs.to_string()];
    let rows = typed::<ReorderLevels>(&view)?.levels.into_iter().map(row);
    Ok(CommandOutput::lines(table(&context.output, "stock-report.levels", rows), view))
}

fn quarantine(context: &CommandContext, node: &NodeClient, page: &PageArgs) -> Result<CommandOutput> {
    let output = &context.output;
    let (view, locations) = (page.get(node, "/v1/stock/quarantine", &[])?, Locations::read(context, node)?);
    let (list, mut products) = (typed::<QuarantineList>(&view)?, BTreeMap::new());
    let row = |pack: &HeldPack| {
        let each = |cell: &dyn Fn(&Hold) -> String| {
            pack.holds.iter().map(cell).collect::<Vec<_>>().join(&output.phrase("word.comma", &[]))
        };
        let product = products.entry(pack.product.clone());
        [
            product.or_insert_with(|| DisplayNameResolver::new(context).product(&pack.product)).clone(),
            pack.lot.clone(),
            pack.serial.clone(),
            pack.sscc.clone().unwrap_or_default(),
            if pack.standing == "held" { locations.of(pack.ward) } else { output.phrase("stock-report.transit", &[]) },
            each(&|hold| output.word("hold-reason", hold.reason)),
            each(&|hold| hold.since.clone()),
            each(&|hold| output.word("hold-release", hold.released_by)),
            output.word("hold-next", pack.next),
        ]
    };
    let mut lines = table(output, "stock-report.quarantine", list.packs.iter().map(row));
    lines.extend(page.rest(output, list.total));
    let hold_row = |hold: &StockHold| {
        let names = BilingualNames { name_zh: hold.name_zh.clone(), name_en: hold.name_en.clone() };
        let all = || output.phrase("stock-report.all", &[]);
        [
            hold.id.clone(),
            stock_views::name(output, Some(names)),
            hold.lot.clone().unwrap_or_else(all),
            hold.site.map_or_else(all, |site| locations.name(site)),
            hold.quantity.as_ref().map_or_else(all, |quantity| quantity.text(output.language()).to_owned()),
            output.word("hold-reason", hold.reason),
            local_time_ms(hold.time_ms),
            Vec::from_iter([&hold.serial, &hold.note].into_iter().flatten().map(String::as_str)).join(" · "),
        ]
    };
    if !list.holds.is_empty() {
        lines.retain(|_| list.total > 0);
        lines.extend(table(output, "stock-report.holds", list.holds.iter().map(hold_row)));
    }
    Ok(CommandOutput::lines(lines, view))
}
