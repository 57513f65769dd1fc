//! The stock card of a medicine. It works backwards from today's stock, so it reads only the requested movements.

use super::types::{CardEntry, StockCard};
use crate::{
    domain::{
        controlled,
        medicines::{
            service::{corrections::canonical, links, own},
            types::quantity::PackContents,
        },
        stock::{
            counted::{
                service::{
                    batch::signed,
                    corrections::{COUNT_EXPLAINED, Correction},
                    dispensing::SHORTFALL_REASON,
                    journal,
                    restatement::RESTATEMENTS,
                    scanned_boxes::{self, BOX_ENTRIES},
                },
                types::{EntryKind, JournalEntry},
            },
            inventory::{
                service::book::{CardRow, Location, StockBook, StockKey},
                types::balance::StockFlows,
            },
            late::{LATE_MOVEMENTS, LATE_REQUESTS},
            notes::{BATCH_CORRECTED, CORRECTED_SUPPLIERS, MovementNote, RECEIPT_OF_ENTRY},
        },
    },
    queries::sales::{
        handovers::{self, Handover},
        types::SaleKind,
    },
};
use medproof_basics::identifiers::product_text;
use medproof_core::{
    coverage::LotKey,
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    log::LeafIndex,
};
use medproof_ledger::{
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    api::{names, page::Page, problem::Problem},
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
    let movements =
        movements(&book, member, (&canonical(&book.index(), product)?, lot), |shown, _| shown > page.end())?;
    let next = (movements.len() > page.end()).then_some(page.end());
    Ok(StockCard { entries: page.of(movements).map(|(_, entry)| entry).collect(), next })
}

/// Lists the newest movements. Under each code, it stops after the event for which `is_last` is true, given their number.
pub(super) fn movements(
    book: &StockBook,
    member: MemberId,
    (product, lot): (&ProductCode, Option<&Lot>),
    is_last: impl Fn(usize, &CardRow) -> bool,
) -> Result<Vec<(CardRow, CardEntry)>, Problem> {
    let is_listed = |other: &Lot| lot.is_none_or(|lot| lot.is_same(other));
    let (mut rows, mut balances, mut units) = (Vec::new(), BTreeMap::<_, i64>::new(), Vec::<PackContents>::new());
    for code in links::products(&book.index(), member, product)? {
        for (key, _, on_hand) in book.amounts(Some(&code))?.into_iter().filter(|(key, ..)| is_listed(&key.lot)) {
            let contents = book.contents(&key)?;
            units.push(contents);
            *balances.entry(line(&key, contents)).or_default() += signed(on_hand);
        }
        let (mut shown, mut last) = (0, None);
        for row in book.card(&code).filter(|row| row.as_ref().map_or(true, |row| is_listed(&row.key.lot))) {
            let row = row?;
            if last.is_some_and(|last| last != event(&row)) {
                break;
            }
            let origin = origin(book, member, &row)?;
            shown += usize::from(origin.is_some());
            units.push(book.contents(&row.key)?);
            if origin.is_some() && is_last(shown, &row) {
                last = Some(event(&row));
            }
            rows.push((row, origin));
        }
    }
    rows.sort_by_key(|(row, _)| Reverse(row.time));
    // Goods leave before they arrive, so that a move never raises the running total.
    for rows in rows.chunk_by_mut(|(one, _), (other, _)| event(one) == event(other)) {
        rows.sort_by_key(|(row, _)| row.movements.packs.net() < 0);
    }
    let has_one_unit = units.iter().all(|contents| Some(contents.unit) == units.first().map(|first| first.unit));
    let has_one_size = units.iter().all(|contents| Some(contents) == units.first());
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
    let mut entries = Vec::new();
    for (row, origin, flows, contents, balance, total) in movements {
        let mut entry = CardEntry {
            reversal: None,
            removal: is_reversible(book, member, &row, flows)?.then_some(row.position),
            time_ms: row.time.0,
            kind: kind(flows, &origin).to_owned(),
            product: product_text(&row.key.product),
            lot: row.key.lot.as_str().to_owned(),
            ward: row.key.location.ward(),
            change: contents.quantity(flows.net() - origin.rebooked),
            line_balance: contents.quantity(balance),
            balance: has_one_unit
                .then(|| contents.quantity(total))
                .map(|it| if has_one_size { it } else { it.in_units() }),
            staff: origin.staff,
            countersigner: origin.countersigner,
            document: (!origin.papers.is_empty()).then(|| origin.papers.join(" · ")),
        };
        describe_reversal(book, member, &row, &mut entry)?;
        entries.push((row, entry));
    }
    Ok(entries)
}

/// Identifies the event or journal entry of a row.
const fn event(row: &CardRow) -> (bool, u64) {
    (row.key.is_serialised, row.position)
}

/// Returns true for counted goods that are written off, sent away or taken back from a customer.
fn is_reversible(book: &StockBook, member: MemberId, row: &CardRow, flows: StockFlows) -> Result<bool, Problem> {
    let removed = flows.written_off + flows.returned;
    if row.key.is_serialised || removed == 0 {
        return Ok(false);
    }
    Ok(journal::entry(book.rows(), member, row.position)?.sale().is_some_and(|it| it.is_return) == (removed < 0))
}

/// Lists the dispensings that a movement makes or reverses.
pub(super) fn handovers(
    book: &StockBook,
    member: MemberId,
    row: &CardRow,
    entry: &CardEntry,
) -> Result<Vec<Handover>, Problem> {
    Ok(if entry.kind == "dispensed" { handovers::of_row(book, member, row, -entry.change.value)? } else { Vec::new() })
}

/// Tells a patient's return from an undo, and adds the undo's reason.
fn describe_reversal(book: &StockBook, member: MemberId, row: &CardRow, entry: &mut CardEntry) -> Result<(), Problem> {
    // A correction that reduces a return has a reason.
    if entry.kind != "dispensed" || (entry.change.value <= 0 && entry.document.is_none()) {
        return Ok(());
    }
    let found = handovers(book, member, row, entry)?.pop();
    let kind = found.as_ref().map_or(SaleKind::Undo, |it| it.kind);
    entry.reversal = (entry.change.value > 0 || kind == SaleKind::Return).then_some(kind);
    entry.removal =
        (kind == SaleKind::Return && !row.key.is_serialised && entry.change.value > 0).then_some(row.position);
    if let Some(undone) = found.filter(|it| it.kind == SaleKind::Undo)
        && let Some(reason) = controlled::UNDO_REASONS.get(book.rows(), &(member, undone.id))?
    {
        entry.document = Some(entry.document.take().into_iter().chain([reason]).collect::<Vec<_>>().join(" · "));
    }
    Ok(())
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
    /// The base units that the counted stock has lost with it, in an entry that the card leaves out.
    rebooked: i64,
}

/// Returns the origin of a row, or `None` if it only rebooks stock that stays where it is.
fn origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Option<Origin>, Problem> {
    let mut origin =
        if row.key.is_serialised { event_origin(book, member, row) } else { entry_origin(book, member, row) }?;
    // Clients put these two reasons into words.
    if let Some(origin) = origin.as_mut().filter(|it| it.papers != [COUNT_EXPLAINED] && it.papers != [SHORTFALL_REASON])
    {
        let late = LATE_MOVEMENTS.get(book.rows(), &(member, row.key.is_serialised, row.position))?;
        origin.papers.extend(late.map(|it| it.remark()));
    }
    Ok(origin)
}

fn entry_origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Option<Origin>, Problem> {
    let JournalEntry { kind, staff, countersigner, details, .. } = journal::entry(book.rows(), member, row.position)?;
    if let Some((_, reason)) = RESTATEMENTS.get(book.rows(), &(member, row.position))? {
        return Ok(Some(Origin {
            staff: Some(staff),
            countersigner,
            papers: vec![reason],
            is_correction: true,
            rebooked: 0,
        }));
    }
    let is_correction = kind == EntryKind::Undo && details.reason.is_some();
    if kind == EntryKind::Receipt && details.serial.is_some() {
        let mut is_correction = details.reason.as_deref() == Some(BATCH_CORRECTED);
        for (_, product) in links::separated(&book.index(), member)?.into_iter().filter(|it| it.0 == row.key.product) {
            let Some(Ok(serial)) = details.serial.as_deref().map(Serial::new) else { break };
            is_correction |= unlinked_entry(book, member, PackId { product, serial })? == Some(row.position);
        }
        return Ok(is_correction.then(|| Origin {
            staff: Some(staff),
            countersigner,
            papers: Vec::from_iter(details.serial),
            is_correction,
            rebooked: 0,
        }));
    }
    let papers = [details.supplier, details.delivery_note, details.reason, details.serial].into_iter().flatten();
    let receipt =
        if kind == EntryKind::Receipt { RECEIPT_OF_ENTRY.get(book.rows(), &(member, row.position))? } else { None };
    let papers = with_supplier(book, member, receipt, papers.collect())?;
    Ok(Some(Origin { staff: Some(staff), countersigner, papers, is_correction, rebooked: 0 }))
}

/// Returns the entry that took a box from counted stock that is now another medicine's. Otherwise that step changes
/// nothing on the card, and is left out.
fn unlinked_entry(book: &StockBook, member: MemberId, pack: PackId) -> Result<Option<u64>, Problem> {
    let key = (member, pack);
    let Some(number) = BOX_ENTRIES.get(book.rows(), &key)? else { return Ok(None) };
    let first = Correction::root(book.rows(), member, number)?;
    Ok(scanned_boxes::if_unlinked(&book.index(), &key, first)?.map(|entry| entry.number))
}

/// Returns the pack size of the counted batch that a box has left.
fn counted_size(book: &StockBook, member: MemberId, pack: PackId) -> Result<Option<u64>, Problem> {
    let Some(number) = BOX_ENTRIES.get(book.rows(), &(member, pack))? else { return Ok(None) };
    let entry = journal::entry(book.rows(), member, number)?;
    let batch = (member, names::product(&entry.product)?, names::lot(&entry.lot)?);
    Ok(Some(own::batch_contents(book.rows(), &book.index(), &batch)?.size()))
}

/// Adds the corrected supplier to the papers of a receipt.
fn with_supplier(
    book: &StockBook,
    member: MemberId,
    receipt: Option<Digest>,
    mut papers: Vec<String>,
) -> Result<Vec<String>, Problem> {
    let supplier = receipt.map_or(Ok(None), |id| CORRECTED_SUPPLIERS.get(book.rows(), &(member, id)))?;
    papers.extend(supplier.map(|name| format!("→ {name}")));
    Ok(papers)
}

fn event_origin(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Option<Origin>, Problem> {
    let body = history::body_at(&book.index(), LeafIndex(row.position))?;
    let is_correction = matches!(body.act, Act::PackLotCorrect(_));
    if is_correction && row.movements.packs.net() == 0 {
        return Ok(None);
    }
    let mut rebooked = 0;
    let papers = match MovementNote::find(book.rows(), member, &body.idempotency)? {
        Some(MovementNote::Identification) => {
            let Act::PackRecord(record) = &body.act else { return Ok(None) };
            let [serial] = record.serials.as_slice() else { return Ok(None) };
            let pack = PackId { product: record.product.clone(), serial: serial.clone() };
            let mut papers = vec![serial.as_str().to_owned()];
            if unlinked_entry(book, member, pack.clone())?.is_none() {
                // The counted stock has another pack size by now, so the two sides no longer cancel out.
                let size = u64::from(record.quantity.get());
                let counted = counted_size(book, member, pack)?.filter(|it| *it != size && size.min(*it) > 1);
                let Some(counted) = counted else { return Ok(None) };
                papers.push(format!("×{counted} → ×{size}"));
                rebooked = signed(counted);
            }
            papers
        }
        Some(MovementNote::Document(papers)) => papers,
        Some(MovementNote::Receipt(mut papers, id)) => {
            papers.extend(LATE_REQUESTS.get(book.rows(), &(member, Digest(id)))?.map(|late| late.remark()));
            with_supplier(book, member, Some(Digest(id)), papers)?
        }
        None => match items::affected_by(&body.act).as_slice() {
            [CanonicalItem::Pack(pack)] => vec![pack.serial.as_str().to_owned()],
            _ => Vec::new(),
        },
    };
    let staff = RequestActor::find(book.rows(), member, &body.idempotency)?.map(|actor| actor.subject);
    let countersigner = countersigner::find(book.rows(), member, &body.idempotency)?;
    Ok(Some(Origin { staff, countersigner, papers, is_correction, rebooked }))
}

fn kind(flows: StockFlows, origin: &Origin) -> &'static str {
    let columns = [
        ("batch_corrected", origin.is_correction.into()),
        ("adjusted", origin.rebooked),
        ("received", flows.received),
        ("moved_in", flows.moved_in),
        ("moved_out", flows.moved_out),
        ("dispensed", flows.dispensed),
        ("written_off", flows.written_off),
        ("returned", flows.returned),
    ];
    columns.into_iter().find(|(_, units)| *units != 0).map_or("adjusted", |(name, _)| name)
}
