//! The stock card of a medicine. It works backwards from today's stock, so it reads only the requested movements.

use super::types::{CardEntry, StockCard};
use crate::domain::{
    medicines::{
        service::{corrections::canonical, links},
        types::quantity::PackContents,
    },
    stock::{
        counted::service::{batch::signed, journal},
        inventory::{
            service::book::{CardRow, StockBook},
            types::balance::StockFlows,
        },
    },
};
use medproof_basics::identifiers::product_text;
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId},
    log::LeafIndex,
};
use medproof_ledger::node::Node;
use medproof_platform::{
    api::{page::Page, problem::Problem},
    history,
    submit::actor::RequestActor,
};
use medproof_rules::body::EventBody;
use std::{cmp::Reverse, collections::BTreeMap};

/// Returns a page of the movements of a medicine, or of one of its batches, under all of its codes.
pub fn read(
    node: &Node,
    member: MemberId,
    (product, lot): (&str, Option<&Lot>),
    page: Page,
) -> Result<StockCard, Problem> {
    let book = StockBook::open(node, member)?;
    let is_listed = |other: &Lot| lot.is_none_or(|lot| lot.as_str().eq_ignore_ascii_case(other.as_str()));
    let (mut rows, mut balances, mut units) = (Vec::new(), BTreeMap::<_, i64>::new(), Vec::<PackContents>::new());
    for code in links::products(&book.index(), member, &canonical(&book.index(), product)?)? {
        for (key, _, on_hand) in book.amounts(Some(&code))?.into_iter().filter(|(key, ..)| is_listed(&key.lot)) {
            units.push(book.contents(&key)?);
            *balances.entry((key.product, key.lot, key.location)).or_default() += signed(on_hand);
        }
        let card = book.card(&code).filter(|row| row.as_ref().map_or(true, |row| is_listed(&row.key.lot)));
        rows.extend(card.take(page.end().saturating_add(1)).collect::<Result<Vec<_>, _>>()?);
    }
    rows.sort_by_key(|row| Reverse(row.time));
    let next = (rows.len() > page.end()).then_some(page.end());
    rows.iter().try_for_each(|row| book.contents(&row.key).map(|contents| units.push(contents)))?;
    let has_one_unit = units.iter().all(|contents| Some(contents.unit) == units.first().map(|first| first.unit));
    let mut total: i64 = balances.values().sum();
    let mut movements = Vec::new();
    for row in rows {
        let contents = book.contents(&row.key)?;
        let flows = row.movements.units(&row.key, contents);
        let balance = balances.entry((row.key.product.clone(), row.key.lot.clone(), row.key.location)).or_default();
        movements.push((row, flows, contents, *balance, total));
        *balance -= flows.net();
        total -= flows.net();
    }
    let mut entries = Vec::new();
    for (row, flows, contents, balance, total) in page.of(movements) {
        let (staff, document) = origin(&book, member, &row)?;
        entries.push(CardEntry {
            time_ms: row.time.0,
            kind: kind(flows).to_owned(),
            product: product_text(&row.key.product),
            lot: row.key.lot.as_str().to_owned(),
            ward: row.key.location.ward(),
            change: contents.quantity(flows.net()),
            line_balance: contents.quantity(balance),
            balance: has_one_unit.then(|| contents.quantity(total)),
            staff,
            document,
        });
    }
    Ok(StockCard { entries, next })
}

/// Returns the person and the document of a movement.
fn origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<(Option<String>, Option<String>), Problem> {
    if row.key.is_serialised {
        let event = history::event_at(&book.index(), LeafIndex(row.position))?;
        let request = EventBody::decode(event.head().kind, event.body()).map_or(Digest::ZERO, |body| body.idempotency);
        return Ok((RequestActor::find(book.rows(), member, &request)?.map(|actor| actor.subject), None));
    }
    let entry = journal::entry(book.rows(), member, row.position)?;
    let details = entry.details;
    let texts: Vec<_> =
        [details.supplier, details.delivery_note, details.reason, details.serial].into_iter().flatten().collect();
    Ok((Some(entry.staff), (!texts.is_empty()).then(|| texts.join(" · "))))
}

fn kind(flows: StockFlows) -> &'static str {
    let columns = [
        ("received", flows.received),
        ("moved_in", flows.moved_in),
        ("moved_out", flows.moved_out),
        ("dispensed", flows.dispensed),
        ("written_off", flows.written_off),
        ("returned", flows.returned),
    ];
    columns.into_iter().find(|(_, units)| *units != 0).map_or("adjusted", |(name, _)| name)
}
