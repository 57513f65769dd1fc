//! Counts the selected dispensings that have no patient: none was named, or the patient has been erased.

use super::selection::Selection;
use crate::domain::{
    pack_history::HistoryReader,
    restrictions::{letters::medicines::MedicineFinder, matching::Matcher, mixed},
    stock::{
        counted::{
            service::{dispensing::Dispensing, journal, totals},
            types::{EntryKind, JournalEntry},
        },
        late,
    },
};
use medproof_basics::{clock::format_time, keyring::from_hex};
use medproof_core::{
    coverage::RecallScope,
    hash::Digest,
    header::UnixMillis,
    identity::{Lot, PackId, ProductCode},
};
use medproof_platform::api::problem::Problem;
use medproof_records::{DispensingKey, PatientRecordStore};
use medproof_rules::ItemId;
use std::collections::{BTreeSet, HashMap, HashSet};

/// Counts them for every kind of stock. `recorded` has the number of listed doses from each pack, because another
/// system's record may name the patient of a pack that was dispensed without one.
pub(super) fn count(
    records: &PatientRecordStore,
    finder: &MedicineFinder<'_>,
    selections: &[Selection<'_>],
    recorded: &HashMap<PackId, u64>,
) -> Result<u64, Problem> {
    let mut on_ledger = HashMap::new();
    let mut in_journal = HashSet::new();
    for selection in selections {
        let search = Search { records, finder, selection };
        on_ledger.extend(search.on_ledger(recorded)?);
        in_journal.extend(search.in_journal()?);
    }
    Ok(on_ledger.values().sum::<u64>() + in_journal.len() as u64)
}

/// A search of the books for one selection.
struct Search<'a> {
    records: &'a PatientRecordStore,
    finder: &'a MedicineFinder<'a>,
    selection: &'a Selection<'a>,
}

impl Search<'_> {
    /// Lists the packs that have such dispensings, each with their number.
    fn on_ledger(&self, recorded: &HashMap<PackId, u64>) -> Result<Vec<(PackId, u64)>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let mut reader = HistoryReader::new(index);
        let mut counts = Vec::new();
        for pack in self.held_packs()? {
            let (mut all, mut linked) = (0_u64, 0);
            let dispensings = reader.read(&pack)?.dispensings;
            for event in dispensings.iter().filter(|it| it.head.member == *member && it.outstanding() > 0) {
                if self.selection.passes(Some(&pack), &format_time(event.head.time))? {
                    let key = DispensingKey::new(*member, &event.id, &index.paths().pack(&pack));
                    all += 1;
                    linked += u64::from(self.records.is_linked(&key)?);
                }
            }
            let missing = all.saturating_sub(recorded.get(&pack).copied().unwrap_or(0).max(linked));
            counts.extend((missing > 0).then_some((pack, missing)));
        }
        Ok(counts)
    }

    /// Lists the selected packs that the member holds or has dispensed, and the boxes that may be among them.
    fn held_packs(&self) -> Result<Vec<PackId>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let mut packs = Vec::new();
        for product in self.selection.products() {
            let own = index.stock(Some(product), None)?.into_iter().filter(|row| row.member == *member);
            let own: BTreeSet<_> = own.map(|row| row.lot).collect();
            let mut lots = self.selected_lots(product)?;
            for lot in &lots {
                packs.extend(mixed::boxes(index.view(), &(*member, product.clone(), lot.clone()))?);
            }
            lots.retain(|lot| own.contains(lot));
            index.each_pack(product, &lots, |path, leaf| {
                if index.pack_whereabouts(path, leaf)?.member == *member
                    && let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name)
                {
                    packs.push(pack);
                }
                Ok(())
            })?;
            for scope in &self.selection.scopes {
                let RecallScope::Serial(serial, _) = scope else { continue };
                packs.extend(index.canonical_pack(&PackId { product: product.clone(), serial: serial.clone() })?);
            }
        }
        Ok(packs)
    }

    /// Lists the IDs of such dispensings from counted stock, also from stock that a selected batch was mixed into.
    fn in_journal(&self) -> Result<Vec<Digest>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let mut ids = Vec::new();
        for product in self.selection.products() {
            let selected = self.selected_lots(product)?;
            let mixes = mixed::of_product(index.view(), *member, product)?.into_iter();
            let mixed = mixes.filter_map(|((.., wrong, (right, _)), _)| selected.contains(&right).then_some(wrong));
            for lot in mixed.chain(selected.iter().cloned()).collect::<BTreeSet<_>>() {
                for entry in totals::of_batch(index.view(), (*member, product.clone(), lot)) {
                    ids.extend(self.unlinked_id(&entry?, &selected)?);
                }
            }
        }
        Ok(ids)
    }

    /// Returns the ID of the entry's dispensing if it has no patient, is still out, and may be of a `selected` batch.
    fn unlinked_id(&self, entry: &JournalEntry, selected: &[Lot]) -> Result<Option<Digest>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let id = entry.details.dispensing.as_deref().filter(|_| entry.kind == EntryKind::Dispense);
        let Some(id) = id.and_then(from_hex).map(Digest) else { return Ok(None) };
        if self.records.is_request_linked(*member, &id)? {
            return Ok(None);
        }
        let is_selected = |lot: &String| selected.iter().any(|it| it.as_str() == lot);
        let (is_meant, first) = match Dispensing::find(index.view(), *member, &id)? {
            Some(it) => {
                let mut lots = it.possible_lots.iter().chain((it.newest_entry() == entry.number).then_some(&entry.lot));
                (it.returned < it.amount && lots.any(is_selected), it.entry)
            }
            // A box that the ledger refused after it was handed over.
            None => (is_selected(&entry.lot), entry.number),
        };
        let booked = UnixMillis(journal::entry(index.view(), *member, first)?.time_ms);
        let time = late::real_time(index.view(), (*member, id), booked)?;
        Ok((is_meant && self.selection.passes(None, &format_time(time))?).then_some(id))
    }

    fn selected_lots(&self, product: &ProductCode) -> Result<Vec<Lot>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let matcher = Matcher::new(*index, *member);
        let mut selected = Vec::new();
        for lot in index.lot_numbers_of(product)?.into_iter().filter(|lot| self.selection.may_cover(lot.as_str())) {
            selected.extend(self.selection.include(matcher, &matcher.goods(product, Some(&lot))?)?.map(|_| lot));
        }
        Ok(selected)
    }
}
