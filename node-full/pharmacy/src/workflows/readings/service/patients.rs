//! Lists the patients who got stock after it may have been spoiled.
//!
//! A dose of an affected batch is left out only with evidence: it was given earlier, or the books show that it came from
//! other stock. So the list includes doses that another system reported without naming the pack.

use super::{
    incident::{EXPOSED, ExposedBatch},
    retrace,
};
use crate::{
    domain::{
        medicines::service::links,
        restrictions::{letters::medicines::MedicineFinder, notices, types::BatchReference},
        stock::{
            counted::{
                service::{
                    corrections::Correction,
                    journal::{self, BATCH_ENTRIES},
                    scanned_boxes::BOX_ENTRIES,
                },
                types::EntryKind,
            },
            inventory::service::book::StockBook,
        },
    },
    workflows::{
        readings::types::{ExposedDose, ExposedDoses},
        recalls::{
            service::{
                recipients::{RecipientPage, RecipientSearch},
                selection::Selection,
            },
            types::recipients::{Recipient, RecipientDose, RecipientList},
        },
    },
};
use jiff::{Timestamp, civil::Date};
use medproof_basics::{alert::Alert, caller::Caller, clock::format_day, code::Code};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, Serial},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{names, problem::Problem};
use medproof_records::PatientRecordStore;
use std::collections::BTreeSet;

/// A search for the doses of one alert.
struct DoseSearch<'a> {
    node: &'a Node,
    member: MemberId,
    book: StockBook,
    /// The time by which the stock was on hold.
    held_ms: u64,
}

/// Lists the doses that a temperature alert is about. Each read is in the patient's access log.
pub fn patients(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    alert: &str,
) -> Result<ExposedDoses, Problem> {
    let mut doses = Vec::new();
    for Recipient { patient, doses: own, .. } in
        recipients(node, records, caller, alert, (None, usize::MAX))?.recipients
    {
        doses.extend(own.into_iter().map(|dose| (patient.clone(), dose)));
    }
    doses.sort_by(|(_, one), (_, other)| one.time.cmp(&other.time));
    let exposed = |(patient, RecipientDose { record, product, lot, .. })| ExposedDose {
        patient,
        record,
        batch: BatchReference { product: product.unwrap_or_default(), lot },
    };
    Ok(ExposedDoses { doses: doses.into_iter().map(exposed).collect() })
}

/// Like [`patients`], by patient and with the calls to them.
pub fn recipients(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    alert: &str,
    page: RecipientPage,
) -> Result<RecipientList, Problem> {
    retrace(node)?;
    let book = StockBook::open(node, caller.member)?;
    let found = EXPOSED.get(book.rows(), &(caller.member, alert.to_owned()))?.zip(Alert::load(book.rows(), alert)?);
    let (batches, alert) = found.ok_or_else(|| Problem::new(Code::RequestNotFound).advise("advice.own-alerts"))?;
    let search = &DoseSearch { node, member: caller.member, book, held_ms: alert.time_ms };
    let finder = &MedicineFinder::new(search.book.index(), caller.member);
    let mut selections = Vec::new();
    for batch in &batches {
        let own = names::lot(&batch.lot)?;
        let select = |lot: &Lot| {
            let mut selection = Selection::of_batch(node, finder, &[names::product(&batch.product)?], Some(lot))?;
            selection.topic = Some(format!("excursion {}", alert.id));
            Ok::<_, Problem>(selection)
        };
        for lot in search.corrected_lots(batch, &own)?.iter().chain([&own]) {
            let is_own = *lot == own;
            let unaffected = search.unaffected_dispensings(batch)?;
            let mut selection = select(lot)?;
            selection.filter = Some(Box::new(move |pack, time| {
                let is_meant = is_own || pack.is_some_and(|pack| batch.packs.contains_key(pack.serial.as_str()));
                Ok(is_meant && search.is_affected(batch, pack, time, &unaffected)?)
            }));
            selections.push(selection);
        }
        for (lot, doses) in &batch.retraced {
            let mut selection = select(&names::lot(lot)?)?;
            selection.filter = Some(Box::new(move |pack, time| Ok(doses.contains(pack, parse_time(time)))));
            selections.push(selection);
        }
    }
    RecipientSearch { node, records, finder, selections: &selections }.list(caller, page)
}

impl DoseSearch<'_> {
    /// Lists the batches other than `own` that the exposed packs have been moved to since.
    fn corrected_lots(&self, batch: &ExposedBatch, own: &Lot) -> Result<BTreeSet<Lot>, Problem> {
        let index = self.book.index();
        let mut lots = BTreeSet::new();
        for product in links::products(&index, self.member, &names::product(&batch.product)?)? {
            for serial in batch.packs.keys().filter_map(|serial| Serial::new(serial).ok()) {
                let leaf = index.lot_of(&PackId { product: product.clone(), serial })?;
                lots.extend(leaf.map(|leaf| leaf.lot).filter(|lot| !lot.is_same(own)));
            }
        }
        Ok(lots)
    }

    fn is_affected(
        &self,
        batch: &ExposedBatch,
        pack: Option<&PackId>,
        time: &str,
        unaffected: &BTreeSet<u64>,
    ) -> Result<bool, Problem> {
        let time_ms = parse_time(time);
        let is_booked = pack.map(|pack| self.book.pack(pack)).transpose()?.flatten().is_some();
        let is_corrected = pack.map_or(Ok(false), |pack| self.is_corrected_box(batch, pack))?;
        let period =
            match pack.filter(|_| is_booked && !batch.is_whole).map(|pack| batch.packs.get(pack.serial.as_str())) {
                Some(Some(since_ms)) => Some((*since_ms, None)),
                Some(None) if is_corrected => Some((batch.since_ms, (!batch.is_still_usable).then_some(self.held_ms))),
                // A counted box may have got its serial after the log was assessed.
                Some(None) if !batch.is_still_usable => None,
                Some(None) => Some((self.held_ms, None)),
                None if time_ms.is_some_and(|time_ms| unaffected.contains(&time_ms)) => None,
                None => Some((batch.since_ms, (!batch.is_still_usable).then_some(self.held_ms))),
            };
        let Some((since_ms, until_ms)) = period else { return Ok(false) };
        let day = |time_ms| format_day(self.node.local_day(UnixMillis(time_ms)));
        Ok(match time_ms {
            Some(time_ms) => (since_ms..=until_ms.unwrap_or(u64::MAX)).contains(&time_ms),
            None => {
                time.parse::<Date>().is_err()
                    || (*day(since_ms) <= *time && until_ms.is_none_or(|until_ms| *time <= *day(until_ms)))
            }
        })
    }

    /// Returns true for a counted box whose batch was corrected after the log was assessed. It may be from any location.
    fn is_corrected_box(&self, batch: &ExposedBatch, pack: &PackId) -> Result<bool, Problem> {
        let number = BOX_ENTRIES.get(self.book.rows(), &(self.member, pack.clone()))?;
        let Some(number) = number.filter(|number| *number > batch.traced_until) else { return Ok(false) };
        Ok(Correction::of_entry(self.book.rows(), self.member, number)?.is_some())
    }

    /// Returns the times of the dispensings from the batch's other counted stock. Their records have the same times.
    fn unaffected_dispensings(&self, batch: &ExposedBatch) -> Result<BTreeSet<u64>, Problem> {
        let member = self.member;
        let index = self.book.index();
        let mut times = BTreeSet::new();
        for product in
            links::products(&index, member, &names::product(&batch.product)?)?.into_iter().filter(|_| !batch.is_whole)
        {
            for lot in notices::matching_lots(&index, &product, Some(&names::lot(&batch.lot)?))? {
                for key in BATCH_ENTRIES.under(self.book.rows(), &(member, product.clone(), lot)).descending().keys() {
                    let entry = journal::entry(self.book.rows(), member, key?.3)?;
                    if entry.time_ms < batch.since_ms {
                        break;
                    }
                    times.extend(
                        (entry.kind == EntryKind::Dispense && entry.number <= batch.traced_until)
                            .then_some(entry.time_ms),
                    );
                }
            }
        }
        Ok(&times - &batch.dispensings)
    }
}

/// Converts a record's time to Unix ms. Returns `None` if it has no time of day.
fn parse_time(time: &str) -> Option<u64> {
    time.parse::<Timestamp>().ok().map(|time| u64::try_from(time.as_millisecond()).unwrap_or(0))
}
