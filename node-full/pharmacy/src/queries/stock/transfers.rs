//! The moves between locations, as transfer slips show them.

use super::types::{Transfer, TransferLine, Transfers};
use crate::domain::{
    medicines::service::own,
    stock::{
        counted::service::journal,
        inventory::service::{
            balance::{self, Period},
            book::{CardRow, Location, StockBook},
        },
        notes::MovementNote,
    },
};
use medproof_basics::{error::Result, identifiers::product_text};
use medproof_core::{identity::MemberId, log::LeafIndex};
use medproof_ledger::node::Node;
use medproof_platform::{api::page::Page, history, submit::actor::RequestActor};
use medproof_rules::body::{Act, SiteId};
use std::collections::{BTreeMap, BTreeSet};

/// Returns a page of a period's transfers.
pub fn list(node: &Node, member: MemberId, period: Period, page: Page) -> Result<Transfers> {
    let (book, times) = (StockBook::open(node, member)?, period.times(node));
    let figures = balance::figures(&book, period.from, period.to)?;
    let moved = figures.into_iter().filter(|(_, [_, units])| units.flows.moved_out != 0);
    let mut slips = BTreeMap::<_, Vec<CardRow>>::new();
    for product in moved.map(|(key, _)| key.product).collect::<BTreeSet<_>>() {
        for row in book
            .card_before(&product, times.end)
            .take_while(|row| row.as_ref().map_or(true, |row| row.time >= times.start))
        {
            let row = row?;
            if row.movements.units(&row.key, book.contents(&row.key)?).moved_out > 0
                && let Some((staff, to)) = origin(node, &book, member, &row)?
            {
                // The entries of one booking share their time.
                slips
                    .entry((row.time, row.key.is_serialised.then_some(row.position), staff, to))
                    .or_default()
                    .push(row);
            }
        }
    }
    let (total, mut transfers) = (slips.len(), Vec::new());
    for ((time, event, staff, to), rows) in page.of(slips.into_iter().rev()) {
        let first = rows.iter().map(|row| row.position).min().unwrap_or(0);
        transfers.push(Transfer {
            number: format!("{}{first}", if event.is_some() { "L" } else { "J" }),
            time_ms: time.0,
            staff,
            to: to.ward(),
            lines: rows.iter().rev().map(|row| line(&book, member, row)).collect::<Result<_>>()?,
        });
    }
    Ok(Transfers { total, transfers })
}

/// Returns the person and the destination of a move, or `None` if a counted box only got its serial.
fn origin(
    node: &Node,
    book: &StockBook,
    member: MemberId,
    row: &CardRow,
) -> Result<Option<(Option<String>, Location)>> {
    if !row.key.is_serialised {
        let entry = journal::entry(book.rows(), member, row.position)?;
        return Ok(entry.details.other_site.map(|site| (Some(entry.staff), Location::of_site(node, SiteId(site)))));
    }
    let body = history::body_at(&book.index(), LeafIndex(row.position))?;
    if matches!(MovementNote::find(book.rows(), member, &body.idempotency)?, Some(MovementNote::Identification)) {
        return Ok(None);
    }
    let to = Location::of(if let Act::WardIssue(issue) = &body.act { Some(issue.site.0) } else { None });
    Ok(Some((RequestActor::find(book.rows(), member, &body.idempotency)?.map(|actor| actor.subject), to)))
}

fn line(book: &StockBook, member: MemberId, row: &CardRow) -> Result<TransferLine> {
    let contents = book.contents(&row.key)?;
    Ok(TransferLine {
        product: product_text(&row.key.product),
        lot: row.key.lot.as_str().to_owned(),
        expiry: own::expiry_text(&book.index(), member, &row.key.product, &row.key.lot)?,
        from: row.key.location.ward(),
        quantity: contents.quantity(row.movements.units(&row.key, contents).moved_out),
    })
}
