//! Corrects the units in packs that were recorded under a wrong pack size. That needs rules version 5.

use crate::{
    domain::{
        medicines::service::own::{self, CONVERTED_SIZES},
        pack_history::{HistoryReader, LOOSE_RETURNS, is_in_units},
        stock::{
            counted::service::{batch::Batch, returned_boxes, writer::JournalWriter},
            inventory::service::book::{Location, StockBook},
            notes::MovementNote,
        },
    },
    workflows::dispensing::service::sync,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_platform::{
    api::{page::Page, problem::Problem},
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::{Act, Capacity, EventBody, PackSizeCorrection};
use std::{collections::BTreeMap, num::NonZeroU16};
use tokio::task::block_in_place;

/// The same change to several packs at one location.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SizeChange {
    location: Location,
    old_size: u16,
    size: NonZeroU16,
    before: NonZeroU16,
    after: u16,
}

/// The packs of each change.
pub(super) type SizeChanges = BTreeMap<SizeChange, Vec<PackId>>;

/// Returns the size with which a batch's packs were recorded, if the batch waits for a conversion.
pub(crate) fn wrong_size(
    book: &StockBook,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
) -> Result<Option<u16>, Problem> {
    let Some(newest) = book.newest_size(product, lot)? else { return Ok(None) };
    let Some(size) = right_size(&book.index(), member, (product, lot))?.map(NonZeroU16::get) else { return Ok(None) };
    let converted = CONVERTED_SIZES.get(book.rows(), &(member, product.clone(), lot.clone()))?;
    if newest == size && !book.is_resized(product, lot)? {
        return Ok(None);
    }
    let on_hand = changes(book, member, (product, lot))?.into_keys().next().map(|it| it.old_size);
    Ok(on_hand.or(Some(converted.unwrap_or(newest)).filter(|old| *old != size && *old > 1)))
}

/// Stores the size of a recorded batch. Packs that patients have brought back whole stay whole.
pub(super) fn note_size(journal: &JournalWriter<'_>, batch: &Batch, size: u16) -> Result<(), Problem> {
    let JournalWriter { tx, index, booking, .. } = *journal;
    if right_size(&index, booking.member, (&batch.product, &batch.lot))?.is_none() {
        return Ok(());
    }
    for (key, (units, request)) in LOOSE_RETURNS.all(tx).collect::<Result<Vec<_>, _>>()? {
        let (pack, id) = &key;
        if pack.product == batch.product && index.lot_of(pack)?.is_some_and(|it| it.lot == batch.lot) {
            let history = HistoryReader::new(&index).read(pack)?;
            if history.find(id).is_some_and(|it| it.head.member == booking.member && it.full == units && units > 1)
                && (size < units || !is_in_units(tx, booking.member, id)?)
            {
                LOOSE_RETURNS.insert(tx, &key, &(size, request))?;
            }
        }
    }
    Ok(CONVERTED_SIZES.insert(tx, &batch.key(booking.member), &size)?)
}

/// Returns the medicine's pack size, unless the batch is a manufacturer's.
fn right_size(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
) -> Result<Option<NonZeroU16>, Problem> {
    let is_recorded = own::batch_recorder(index, product, lot)?.is_some();
    Ok(own::contents(index, member, product)?.per_pack.filter(|size| is_recorded && size.get() > 1))
}

/// Lists a recorded batch's packs on hand whose size is not their medicine's.
pub(super) fn changes(
    book: &StockBook,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
) -> Result<SizeChanges, Problem> {
    let index = book.index();
    let mut changes = SizeChanges::new();
    let contents = own::contents(&index, member, product)?;
    let Some(size) = right_size(&index, member, (product, lot))? else { return Ok(changes) };
    let mut reader = HistoryReader::new(&index);
    for (location, pack) in book.packs_of(product, lot, Page::ALL)? {
        let history = reader.read(&pack)?;
        let (old_size, left) = (history.full, history.leaf.quantity_left);
        // A pack of one unit stands for a whole pack of any size.
        if old_size == size.get() || old_size == 1 {
            continue;
        }
        // A stocktake has already missed the units that never were in the pack.
        let given = returned_boxes::dispensed(book.rows(), &(member, pack.clone()), contents, None)?;
        let missed = book.unexplained_units(&pack, 0)?.counted.saturating_sub(given);
        let explained = old_size.saturating_sub(size.get()).min(u16::try_from(missed).unwrap_or(u16::MAX));
        let taken = old_size.saturating_sub(left).saturating_sub(explained);
        let after = size.get().saturating_sub(taken);
        if let Some(before) = NonZeroU16::new(left) {
            changes.entry(SizeChange { location, old_size, size, before, after }).or_default().push(pack);
        }
    }
    Ok(changes)
}

/// Sends the changes. Each states the units that it replaces, so none can take effect twice.
pub(super) async fn send(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    changes: SizeChanges,
    reason: &str,
) -> Result<(), Problem> {
    let node = submitter.node;
    let call = ensure_request_id(call)?;
    for (SizeChange { old_size, size, before, after, .. }, packs) in changes {
        for chunk in packs.chunks(CHUNK_LEN) {
            let named = Vec::from_iter(chunk.iter().cloned().map(ItemReference::Pack));
            let items = items::resolve(&LedgerIndex::new(&node.view()), Capacity::Holder, &named)?.items;
            let act = Act::PackSizeCorrect(PackSizeCorrection { size, before, after, items });
            let step = call.step(&EventBody::new(call.id, act.clone()).to_bytes());
            MovementNote::Document(vec![format!("×{old_size} → ×{size}"), reason.to_owned()])
                .save(node.db(), &step)
                .await?;
            let receipt = step.send(submitter, EventBody::new(step.id, act), Some(Capacity::Holder)).await?;
            block_in_place(|| sync::apply(node, records, &[receipt.index]))?;
        }
    }
    Ok(())
}

/// Maximum number of packs in one event.
const CHUNK_LEN: usize = 1_000;
