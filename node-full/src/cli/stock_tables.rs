//! Text output of `medproof stock`.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    table::{local_time_ms, table},
};
use medproof_basics::{config::Config, messages::Language};
use medproof_server::{
    bulk::types::{CountedBalance, CountedBalances, EntryKind, JournalCheck, JournalEntry, JournalFault, JournalPage},
    inventory::types::WardList,
};
use serde_json::Value;
use std::collections::BTreeMap;

/// The names of the store and the wards, by site number.
pub(super) struct Locations {
    names: BTreeMap<u64, String>,
    store: u64,
}

impl Locations {
    pub(super) fn read(context: &CommandContext, node: &NodeClient) -> Result<Self> {
        let WardList { wards } = typed(&node.get("/v1/wards", &[])?)?;
        let store = Config::load(&context.folder)?.member.site;
        let wards = wards.into_iter().map(|ward| (ward.site, ward.name));
        Ok(Self {
            names: [(store, context.output.phrase("word.store", &[]))].into_iter().chain(wards).collect(),
            store,
        })
    }

    /// Returns the name of a ward, or of the store for `None`.
    pub(super) fn of(&self, ward: Option<u64>) -> String {
        match ward {
            // Packs that were issued without naming a ward have the store's number, but are not in the store.
            Some(site) if site == self.store => site.to_string(),
            _ => self.name(ward.unwrap_or(self.store)),
        }
    }

    pub(super) fn name(&self, site: u64) -> String {
        self.names.get(&site).cloned().unwrap_or_else(|| site.to_string())
    }
}

/// Formats balances as a table.
pub(super) fn balances(output: &Printer, locations: &Locations, found: &CountedBalances) -> Vec<String> {
    let cells = |balance: &CountedBalance| {
        let name = if output.language() == Language::Chinese { &balance.name_zh } else { &balance.name_en };
        [
            balance.product.trim_start_matches("1:").to_owned(),
            name.clone(),
            balance.lot.clone(),
            balance.expiry.clone(),
            locations.name(balance.site),
            balance.on_hand.text(output.language()).to_owned(),
            output.title(&OutputMessage::new(format!("state-name.{}", balance.state))),
            output.phrase(if balance.is_usable { "word.yes" } else { "word.no" }, &[]),
        ]
    };
    table(output, "columns.stock-counted", found.balances.iter().map(cells))
}

/// Formats journal entries as a table.
pub(super) fn journal(output: &Printer, locations: &Locations, page: &JournalPage) -> Vec<String> {
    let cells = |entry: &JournalEntry| {
        [
            entry.number.to_string(),
            local_time_ms(entry.time_ms),
            output.phrase(&format!("entry.{}", entry.kind_name()), &[]),
            entry.product.trim_start_matches("1:").to_owned(),
            entry.lot.clone(),
            locations.name(entry.site),
            entry.units.map_or_else(
                || format!("{:+}", entry.change),
                |units| {
                    format!(
                        "{}{}",
                        if units.change > 0 { "+" } else { "" },
                        units.contents.quantity(units.change).text(output.language())
                    )
                },
            ),
            entry.units.map_or_else(
                || entry.balance.to_string(),
                |units| units.contents.quantity(units.balance).text(output.language()).to_owned(),
            ),
            entry.staff.clone(),
            remarks(output, entry),
        ]
    };
    let mut lines = table(output, "columns.stock-journal", page.entries.iter().map(cells));
    lines.extend(page.next.map(|number| output.phrase("label.older", &[("number", &number)])));
    lines
}

/// Describes the result of checking the journal. The exit code is 1 if it found a fault.
pub(super) fn check(output: &Printer, check: &JournalCheck, response: Value) -> CommandOutput {
    let describe = |fault: &JournalFault| match fault {
        JournalFault::Entry { number } => output.phrase("fault.stock-entry", &[("number", number)]),
        JournalFault::Anchor { event } => output.phrase("fault.stock-anchor", &[("number", event)]),
        JournalFault::Balance { product, lot, site, expected, found } => output.phrase(
            "fault.stock-balance",
            &[("product", product), ("lot", lot), ("site", site), ("expected", expected), ("found", found)],
        ),
    };
    let message = OutputMessage::new(if check.is_intact { "cli.stock.intact" } else { "cli.stock.damaged" });
    CommandOutput {
        lines: check.faults.iter().map(describe).collect(),
        exit: u8::from(!check.is_intact),
        ..CommandOutput::message(message.with("count", check.entries).with("done", check.anchored_entries), response)
    }
}

fn remarks(output: &Printer, entry: &JournalEntry) -> String {
    let details = &entry.details;
    if entry.kind == EntryKind::Adjustment && details.dispensing.is_some() {
        return output.phrase("entry.shortfall", &[]);
    }
    if details.reason.as_deref() == Some("count-explained") {
        return output.phrase("entry.count-explained", &[]);
    }
    if let Some(serial) = details.serial.as_ref().filter(|_| entry.kind == EntryKind::Receipt) {
        return output.phrase("entry.identified", &[("serial", serial)]);
    }
    let order = details.order.clone().filter(|_| entry.sale().is_none());
    let texts = [&details.reason, &details.supplier, &details.delivery_note, &order];
    texts.into_iter().flatten().map(String::as_str).collect::<Vec<_>>().join(&output.phrase("word.comma", &[]))
}
