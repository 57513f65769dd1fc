//! The stock card of a medicine. It works backwards from today's stock, so it reads only the requested movements.

use super::types::{CardEntry, StockCard};
use crate::domain::{
    medicines::{
        service::{corrections::canonical, links},
        types::quantity::PackContents,
    },
    stock::{
        counted::{
            service::{batch::signed, journal},
            types::{EntryKind, JournalEntry},
        },
        inventory::{
            service::book::{CardRow, Location, StockBook, StockKey},
            types::balance::StockFlows,
        },
        notes::{BATCH_CORRECTED, MovementNote},
    },
};
use medproof_basics::identifiers::product_text;
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, MemberId},
    log::LeafIndex,
};
use medproof_ledger::{
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    api::{page::Page, problem::Problem},
    countersigner, history,
    submit::actor::RequestActor,
};
use medproof_rules::body::Act;
use std::{cmp::Reverse, collections::BTreeMap};

/// Returns a page of the movements of a medicine, or of one of its batches, under all of its codes.
pub fn read(
    node: &Node,
    member: MemberId,
    (product, lot): (&str, Option<&Lot>),
    page: Page,
) -> Result<StockCard, Problem> {
    let book = StockBook::open(node, member)?;
    let is_listed = |other: &Lot| lot.is_none_or(|lot| lot.is_same(other));
    let (mut rows, mut balances, mut units) = (Vec::new(), BTreeMap::<_, i64>::new(), Vec::<PackContents>::new());
    for code in links::products(&book.index(), member, &canonical(&book.index(), product)?)? {
        for (key, _, on_hand) in book.amounts(Some(&code))?.into_iter().filter(|(key, ..)| is_listed(&key.lot)) {
            let contents = book.contents(&key)?;
            units.push(contents);
            *balances.entry(line(&key, contents)).or_default() += signed(on_hand);
        }
        let mut shown = 0;
        for row in book.card(&code).filter(|row| row.as_ref().map_or(true, |row| is_listed(&row.key.lot))) {
            let row = row?;
            let origin = origin(&book, member, &row)?;
            shown += usize::from(origin.is_some());
            units.push(book.contents(&row.key)?);
            rows.push((row, origin));
            if shown > page.end() {
                break;
            }
        }
    }
    rows.sort_by_key(|(row, _)| Reverse(row.time));
    let has_one_unit = units.iter().all(|contents| Some(contents.unit) == units.first().map(|first| first.unit));
    let mut total: i64 = balances.values().sum();
    let mut movements = Vec::new();
    for (row, origin) in rows {
        let contents = book.contents(&row.key)?;
        let flows = row.movements.units(&row.key, contents);
        let balance = balances.entry(line(&row.key, contents)).or_default();
        movements.extend(origin.map(|origin| (row, origin, flows, contents, *balance, total)));
        *balance -= flows.net();
        total -= flows.net();
    }
    let next = (movements.len() > page.end()).then_some(page.end());
    let mut entries = Vec::new();
    for (row, origin, flows, contents, balance, total) in page.of(movements) {
        entries.push(CardEntry {
            time_ms: row.time.0,
            kind: if origin.is_correction { "batch_corrected" } else { kind(flows) }.to_owned(),
            product: product_text(&row.key.product),
            lot: row.key.lot.as_str().to_owned(),
            ward: row.key.location.ward(),
            change: contents.quantity(flows.net()),
            line_balance: contents.quantity(balance),
            balance: has_one_unit.then(|| contents.quantity(total)),
            staff: origin.staff,
            countersigner: origin.countersigner,
            document: (!origin.papers.is_empty()).then(|| origin.papers.join(" · ")),
        });
    }
    Ok(StockCard { entries, next })
}

/// Identifies a batch at a location across the codes of its medicine. Stock in another pack size stays apart.
fn line(key: &StockKey, contents: PackContents) -> (String, Location, u64) {
    (LotKey::from(&key.lot).as_str().into(), key.location, contents.size())
}

/// The person and the papers behind a movement.
struct Origin {
    staff: Option<String>,
    countersigner: Option<String>,
    papers: Vec<String>,
    is_correction: bool,
}

/// Returns the origin of a row, or `None` if it only rebooks stock that stays where it is.
fn origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Option<Origin>, Problem> {
    if row.key.is_serialised {
        return event_origin(book, member, row);
    }
    let JournalEntry { kind, staff, countersigner, details, .. } = journal::entry(book.rows(), member, row.position)?;
    if kind == EntryKind::Receipt && details.serial.is_some() {
        let is_correction = details.reason.as_deref() == Some(BATCH_CORRECTED);
        return Ok(is_correction.then(|| Origin {
            staff: Some(staff),
            countersigner,
            papers: Vec::from_iter(details.serial),
            is_correction,
        }));
    }
    let papers = [details.supplier, details.delivery_note, details.reason, details.serial].into_iter().flatten();
    Ok(Some(Origin { staff: Some(staff), countersigner, papers: papers.collect(), is_correction: false }))
}

fn event_origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Option<Origin>, Problem> {
    let body = history::body_at(&book.index(), LeafIndex(row.position))?;
    let is_correction = matches!(body.act, Act::PackLotCorrect(_));
    if is_correction && row.movements.packs.net() == 0 {
        return Ok(None);
    }
    let papers = match MovementNote::find(book.rows(), member, &body.idempotency)? {
        Some(MovementNote::Identification) => return Ok(None),
        Some(MovementNote::Document(papers) | MovementNote::Receipt(papers, _)) => papers,
        None => match items::affected_by(&body.act).as_slice() {
            [CanonicalItem::Pack(pack)] => vec![pack.serial.as_str().to_owned()],
            _ => Vec::new(),
        },
    };
    let staff = RequestActor::find(book.rows(), member, &body.idempotency)?.map(|actor| actor.subject);
    let countersigner = countersigner::find(book.rows(), member, &body.idempotency)?;
    Ok(Some(Origin { staff, countersigner, papers, is_correction }))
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
