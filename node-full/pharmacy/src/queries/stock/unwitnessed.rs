//! Raises an alert for each movement of a controlled medicine that lacks its second person. It reads the stock card, so
//! it covers every route that cannot ask: imports, EPCIS documents, signed events and reports of theft.

use super::card;
use crate::domain::{
    controlled,
    medicines::service::{corrections::canonical, links},
    settings,
    stock::{
        counted::service::journal::Head,
        inventory::service::book::{CardRow, StockBook},
    },
};
use medproof_basics::{alert::Alert, code::Code, db::Table};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use serde_json::json;
use std::collections::BTreeSet;

/// Checks the new movements of the members that ask for a second person.
pub fn check_all(node: &Node) -> Result<(), Problem> {
    for member in node.author().members() {
        if settings::get(node, member)?.requires_countersigner {
            check(node, member)?;
        }
    }
    Ok(())
}

/// Checks the movements since the last call. Call this before the setting or the list changes, so that each movement
/// is judged by the rule of its time.
pub fn check(node: &Node, member: MemberId) -> Result<(), Problem> {
    let view = node.view();
    let now = node.clock().now();
    let end = (view.log_size().0, Head::read(&view, member)?.count + 1, now);
    let start = CURSORS.get(&view, &member)?;
    let alerts = match start {
        Some(start) if (start.0, start.1) == (end.0, end.1) => return Ok(()),
        Some(start) if settings::read(&view, member)?.requires_countersigner => find(node, member, start, end)?,
        _ => Vec::new(),
    };
    Ok(node.db().write(member, |tx| {
        if CURSORS.get(tx, &member)? != start {
            return Ok(());
        }
        alerts.iter().try_for_each(|alert| alert.save(tx))?;
        CURSORS.insert(tx, &member, &end)
    })?)
}

fn find(node: &Node, member: MemberId, start: Cursor, end: Cursor) -> Result<Vec<Alert>, Problem> {
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let main_code = |text: &String| Ok(links::main_code(&index, member, &canonical(&index, text)?)?);
    let products =
        controlled::list(node, member)?.products.iter().map(main_code).collect::<Result<BTreeSet<_>, Problem>>()?;
    let positions = |row: &CardRow| if row.key.is_serialised { start.0..end.0 } else { start.1..end.1 };
    let is_old =
        |_, row: &CardRow| row.position < positions(row).start && row.time.0.saturating_add(MAX_LAG_MS) < start.2.0;
    let mut alerts = Vec::new();
    for product in products {
        for (row, entry) in card::movements(&book, member, (&product, None), is_old)? {
            let is_internal = matches!(entry.kind.as_str(), "moved_in" | "moved_out" | "batch_corrected");
            if positions(&row).contains(&row.position) && !is_internal && entry.countersigner.is_none() {
                let item = json!({ "product": entry.product, "lot": entry.lot });
                let details = json!({ "item": item, "quantity": entry.change, "subject": entry.staff });
                alerts
                    .push(Alert::new("stock", Code::NodeStockUnwitnessed.as_str(), end.2, details)?.for_member(member));
            }
        }
    }
    Ok(alerts)
}

/// The next position in the log and in the journal, and the time of the check.
type Cursor = (u64, u64, UnixMillis);

const CURSORS: Table<MemberId, Cursor> = Table::new("controlled-cursor");
/// The time by which a block may be older than the check that missed it.
const MAX_LAG_MS: u64 = 3_600_000;
