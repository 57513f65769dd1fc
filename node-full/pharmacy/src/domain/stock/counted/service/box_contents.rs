//! Moves the counted units of a box whose batch is corrected: those that came back in it, and those dispensed from it since.

use super::{
    batch::{Batch, signed},
    returned_boxes::{self, RELEASED},
    reversal, surplus_boxes,
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::links,
    pack_history::{HistoryReader, LOOSE_RETURNS},
    restrictions::{mixed::MixSource, notices},
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::keyring::to_hex;
use medproof_core::identity::{Lot, PackId};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

/// Moves them from the batch `wrong` to the one that the pack has on the ledger.
pub(crate) fn follow(node: &Node, journal: &mut JournalWriter<'_>, pack: &PackId, wrong: &Lot) -> Result<(), Problem> {
    let JournalWriter { tx, index, booking, .. } = *journal;
    let key = (booking.member, pack.clone());
    let returns = LOOSE_RETURNS.under(tx, pack).keys().map(|key| Ok(Some(to_hex(&key?.1.0))));
    let returns = returns.collect::<Result<Vec<_>, Problem>>()?;
    let dispensings = returned_boxes::dispensings(tx, &key)?;
    let released = RELEASED.get(tx, &key)?.map(|(.., units)| units);
    if returns.is_empty() && dispensings.is_empty() && released.is_none() {
        return Ok(());
    }
    let store = super::location::store(node);
    let right = &journal.batch_of_pack(pack, HistoryReader::new(&index).read(pack)?.full, store)?;
    let contents = journal.stock(right, store)?.contents;
    let reason = &format!("{} → {} · {}", wrong.as_str(), right.lot.as_str(), pack.serial.as_str());
    // Units that a later patient has returned are on hold or released a second time.
    let twice: u64 = dispensings.iter().map(|it| u64::from(it.returned) * it.factor(contents)).sum();
    let given: u64 = dispensings.iter().map(|it| u64::from(it.amount) * it.factor(contents)).sum();
    let by_code = Vec::from_iter(dispensings.iter().map(|it| Some(to_hex(&it.id))));
    let mut removals = Vec::new();
    let mut mixes = Vec::new();
    for product in links::products(&index, booking.member, &pack.product)? {
        for lot in notices::matching_lots(&index, &product, Some(wrong))?.iter().filter(|it| !it.is_same(&right.lot)) {
            let batch = Batch::find(&index, &product, lot)?;
            let is_its = |it: &JournalEntry| match it.kind {
                EntryKind::PatientReturn => returns.contains(&it.details.dispensing),
                kind => kind == EntryKind::Adjustment && it.details.serial.as_deref() == Some(pack.serial.as_str()),
            };
            let mut since = Vec::from_iter(journal.live_entries(&batch)?.into_iter().skip_while(|it| !is_its(it)));
            let Some(entry) = since.first().cloned() else { continue };
            // Released units can leave under the batch number alone, and are then known by nothing else.
            since.retain(|it| it.details.serial.is_none() && !by_code.contains(&it.details.dispensing));
            if released > Some(given) && since.iter().any(|it| it.units_at(contents.size()) < 0) {
                mixes.push((batch.clone(), since));
            }
            let site = surplus_boxes::site_of(tx, &key)?.unwrap_or(SiteId(entry.site));
            let mut parts = vec![(site, released.unwrap_or(0).saturating_sub(twice), None)];
            for site in batch.sites(tx, booking.member)? {
                let holds = journal.holds_at(&batch, site)?.into_iter();
                let its =
                    holds.filter(|(hold, _)| hold.returned_box.is_some() && hold.held_box().as_ref() == Some(pack));
                parts.extend(its.map(|(hold, units)| (site, units, Some(hold))));
            }
            for (site, units, hold) in parts.into_iter().filter(|part| part.1 > 0) {
                journal.repeat_part((right, site), &entry, signed(units), reason)?;
                hold.map(|hold| journal.move_hold([&batch, right], site, (hold, units))).transpose()?;
                removals.push((batch.clone(), site, entry.clone(), units));
            }
        }
    }
    for dispensing in dispensings {
        if !dispensing.entry_and_batch(node)?.1.lot.is_same(&right.lot) {
            reversal::rebook(node, journal, dispensing, right, pack.serial.as_str())?;
        }
    }
    for (batch, site, entry, units) in removals {
        let is_counted = journal.count_after(&batch, site, entry.number)?.is_some();
        let gone = if is_counted { 0 } else { units.saturating_sub(journal.stock(&batch, site)?.units) };
        journal.repeat_part((&batch, site), &entry, -signed(units - gone), reason)?;
        if gone > 0 {
            let excess = gone.min(journal.stock(right, site)?.units);
            journal.repeat_part((right, site), &entry, -signed(excess), reason)?;
            journal.request_recount(right, site)?;
        }
    }
    mixes.iter().try_for_each(|(batch, since)| journal.mix([batch, right], MixSource::Returned, since))?;
    Ok(returned_boxes::add(tx, &key, (&right.product, right.lot.clone()), 0)?)
}
