//! Gives the records of whole packs their real number of units after a pack size has been corrected.

use crate::domain::{
    medicines::service::own,
    pack_history::HistoryReader,
    stock::counted::{
        service::{dispensing::Dispensing, totals},
        types::EntryKind,
    },
};
use medproof_basics::{caller::Caller, error::Result, messages::Language};
use medproof_core::identity::{Lot, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore};
use medproof_rules::ItemId;

/// Updates the records of a batch's dispensings from counted stock. Repeating it changes nothing.
pub(crate) fn update_counted(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (product, lot): (&ProductCode, &Lot),
) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let context = AccessContext { caller, now: node.clock().now() };
    let batch = (caller.member, product.clone(), lot.clone());
    let contents = own::batch_contents(&view, &index, &batch)?;
    for entry in totals::of_batch(&view, batch) {
        let entry = entry?;
        let found = Dispensing::of_entry(&view, caller.member, &entry)?.filter(|_| entry.kind == EntryKind::Dispense);
        let Some(mut it) = found.filter(|it| it.is_whole && it.newest_entry() == entry.number) else { continue };
        let returned = it.returned;
        it.follow_pack_size(&view, contents)?;
        let units = u64::from(it.amount - it.returned) * it.factor(contents);
        let quantity = (units, contents.unit.name(1, Language::English));
        let is_current =
            || Ok(Dispensing::of_entry(&node.view(), caller.member, &entry)?.is_some_and(|it| it.returned == returned));
        records.correct_quantity(context, &it.link_key(&index)?, quantity, is_current)?;
    }
    Ok(())
}

/// Like [`update_counted`], for the batch's packs with serials.
pub(crate) fn update_packs(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (product, lot): (&ProductCode, &Lot),
) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let context = AccessContext { caller, now: node.clock().now() };
    let mut reader = HistoryReader::new(&index);
    index.each_pack(product, std::slice::from_ref(lot), |path, _| {
        let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name) else { return Ok(()) };
        for it in reader.read(&pack)?.dispensings.iter().filter(|it| it.head.member == caller.member && it.full > 1) {
            let unit = own::pack_contents_of(&index, caller.member, product, it.full)?.unit;
            let is_current = || {
                let history = HistoryReader::new(&LedgerIndex::new(&node.view())).read(&pack)?;
                Ok(history.find(&it.id).is_some_and(|newest| newest.returned == it.returned))
            };
            let quantity = (it.outstanding().into(), unit.name(1, Language::English));
            records.correct_quantity(
                context,
                &DispensingKey::new(caller.member, &it.id, path),
                quantity,
                is_current,
            )?;
        }
        Ok(())
    })
}
