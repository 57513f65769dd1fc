//! Resolves a dispensing or reversal on the stock card into its packs, and finds the dispensing that a reversal undoes.

use super::{books::Books, types::SaleKind};
use crate::domain::{
    pack_history::{DispensingEvent, HistoryReader},
    prices::Position,
    stock::counted::{
        service::{corrections::Correction, dispensing::Dispensing, journal},
        types::EntryKind,
    },
    stock::inventory::service::book::{CardRow, StockBook},
};
use medproof_basics::{error::Result, keyring::from_hex};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId},
    log::LeafIndex,
};
use medproof_platform::{
    history::{self, lot_at, packs_of},
    submit::actor::RequestActor,
};
use medproof_records::DispensingKey;
use medproof_rules::body::{Act, number};

/// The units that went to a patient from one pack or batch, or came back.
pub(crate) struct Handover {
    /// The dispensing's ID.
    pub(crate) id: Digest,
    pub(crate) kind: SaleKind,
    pub(crate) pack: Option<PackId>,
    pub(crate) lot: Lot,
    /// Negative for a reversal.
    pub(crate) units: i64,
    pub(crate) staff: Option<String>,
    /// The place of the dispensing, which decides the price.
    pub(crate) sold_at: Position,
    /// The key of the dispensing's link to its patient.
    pub(crate) link: DispensingKey,
}

/// Returns true if a row that dispensed `units` reverses or corrects an earlier one.
pub(super) fn refers_back(books: &Books, row: &CardRow, units: i64) -> Result<bool> {
    Ok(units <= 0
        || !row.key.is_serialised && Correction::of_entry(books.book.rows(), books.member, row.position)?.is_some())
}

/// Lists the handovers of a row that dispensed `units`, in the units that the ledger has.
pub(crate) fn of_row(book: &StockBook, member: MemberId, row: &CardRow, units: i64) -> Result<Vec<Handover>> {
    if row.key.is_serialised { of_event(book, member, row) } else { Ok(vec![of_entry(book, member, row, units)?]) }
}

fn of_entry(book: &StockBook, member: MemberId, row: &CardRow, units: i64) -> Result<Handover> {
    let (rows, index) = (book.rows(), book.index());
    let entry = journal::entry(rows, member, row.position)?;
    let id = entry.details.dispensing.as_deref().and_then(from_hex).map_or(Digest::ZERO, Digest);
    let kind = match entry.kind {
        EntryKind::Dispense => SaleKind::Dispensing,
        EntryKind::Undo => SaleKind::Undo,
        _ => SaleKind::Return,
    };
    let (mut pack, mut sold_at) = (None, Position::Journal(row.position));
    let counted = Dispensing::find(rows, member, &id)?;
    if let Some(dispensing) = &counted {
        sold_at = Position::Journal(dispensing.entry);
    } else if let Some(event) =
        index.find_by_request(member, &id)?.map_or_else(|| index.event_index(&id), |at| Ok(Some(at)))?
    {
        // Units from a pack with a serial come back as counted stock.
        let packs = packs_of(&history::act_at(&index, event)?);
        pack = if let [only] = &packs[..] { Some(only.clone()) } else { None };
        sold_at = Position::Log(event.0);
    }
    let path = pack
        .as_ref()
        .map_or_else(|| index.paths().lot(&row.key.product, &row.key.lot), |pack| index.paths().pack(pack));
    let corrected = counted.filter(|it| it.corrected_entry.is_some());
    let link = corrected.map_or_else(|| Ok(DispensingKey::new(member, &id, &path)), |it| it.link_key(&index))?;
    Ok(Handover { kind, pack, lot: row.key.lot.clone(), units, id, staff: Some(entry.staff), sold_at, link })
}

fn of_event(book: &StockBook, member: MemberId, row: &CardRow) -> Result<Vec<Handover>> {
    let index = book.index();
    let head = history::event_at(&index, LeafIndex(row.position))?.head().clone();
    let body = history::body_at(&index, LeafIndex(row.position))?;
    let request = if body.idempotency == Digest::ZERO { head.id() } else { body.idempotency };
    let actor = RequestActor::find(book.rows(), member, &request)?;
    let kind = match head.kind {
        number::DISPENSE | number::DISPENSE_PARTLY => SaleKind::Dispensing,
        _ if actor.as_ref().is_some_and(|actor| actor.is_return) => SaleKind::Return,
        _ => SaleKind::Undo,
    };
    let on_ledger = |dispensing: &DispensingEvent| i64::from(dispensing.amount) - i64::from(dispensing.correction);
    let units = |dispensing: &DispensingEvent| match &body.act {
        Act::DispenseReturn(fields) => {
            (fields.dispensing == dispensing.head.id()).then(|| -i64::from(fields.amount.get()))
        }
        Act::Undo(_) => (dispensing.returned_by == Some(request)).then(|| -on_ledger(dispensing)),
        _ => (dispensing.head == head).then(|| on_ledger(dispensing)),
    };
    let (mut reader, mut found) = (HistoryReader::new(&index), Vec::new());
    for pack in packs_of(&body.act).into_iter().filter(|pack| pack.product == row.key.product) {
        if lot_at(&index, &pack, row.position)?.is_some_and(|lot| lot != row.key.lot) {
            continue;
        }
        let history = reader.read(&pack)?;
        let Some((dispensing, units)) = history.dispensings.iter().find_map(|it| Some((it, units(it)?))) else {
            continue;
        };
        found.push(Handover {
            kind,
            id: dispensing.id,
            lot: book.pack(&pack)?.map_or_else(|| row.key.lot.clone(), |booked| booked.lot),
            units,
            staff: actor.as_ref().map(|actor| actor.subject.clone()),
            sold_at: Position::Log(index.event_index(&dispensing.head.id())?.map_or(row.position, |at| at.0)),
            link: DispensingKey::new(member, &dispensing.id, &index.paths().pack(&pack)),
            pack: Some(pack),
        });
    }
    Ok(found)
}
