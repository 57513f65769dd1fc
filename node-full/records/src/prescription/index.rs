//! Keeps one small row for each prescription, with its terms and the sum of the records that fill it. The row changes
//! in the same transaction as those records, so a check reads no FHIR documents.

use super::{MedicineCoding, identity};
use crate::{
    AccessAction, AccessContext, DispensingNotes, FhirResource, FhirResourceType, Fill, MedicationOrder,
    PatientRecordStore, ResourceId, damaged,
    lot::time_of,
    storage::ResourceMeta,
    tables::{PRESCRIPTIONS, RecordTransaction},
};
use jiff::Timestamp;
use medproof_basics::error::Result;
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// One `MedicationRequest`, with what has been dispensed under it. Several may be copies of one order.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Prescription {
    /// The ID of its `MedicationRequest`.
    pub id: ResourceId,
    /// The time at which this node got it.
    pub received: UnixMillis,
    /// The terms.
    pub order: MedicationOrder,
    /// The dispensed quantities, including dispensings in progress.
    pub fills: Vec<Fill>,
    /// The same with their times.
    pub dated_fills: Vec<DatedFill>,
    /// The patient's dispensings of any medicine without a valid order, from three days before its arrival.
    pub unordered_fills: Vec<UnorderedFill>,
    /// The time at which its sender last wrote it.
    pub changed: UnixMillis,
    /// The hashes of the terms of its earlier versions. Empty if its sender has never updated it.
    pub earlier_terms: Vec<String>,
    /// The stop by staff, which `order` does not show.
    pub stop: Option<StaffStop>,
}

/// A dispensed quantity with its time.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct DatedFill {
    /// The time to a quarter of an hour, or 0 if it is long ago.
    pub time: UnixMillis,
    /// The quantity.
    pub fill: Fill,
    /// The record, if it names its prescription by number. It is then listed under each copy.
    pub record: Option<ResourceId>,
}

/// A quantity that staff dispensed with a reason, while no line allowed it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct UnorderedFill {
    /// The time at which its record was written.
    pub time: UnixMillis,
    /// The quantity.
    pub fill: Fill,
    /// The closed or used-up line that it counts against.
    pub counted: Option<ResourceId>,
}

/// A stop by the pharmacy's staff.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct StaffStop {
    /// The reason.
    pub reason: String,
}

/// A prescription, or a record that may arrive before its prescription.
#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
pub(super) struct Row {
    pub(super) format: u8,
    pub(super) received_ms: u64,
    /// The time of the sender's last write.
    pub(super) changed_ms: u64,
    pub(super) order: MedicationOrder,
    pub(super) earlier_terms: Vec<String>,
    pub(super) stop: Option<StaffStop>,
    /// The records' quantities, summed by time, product and unit.
    pub(super) sums: Vec<(u64, Fill)>,
    pub(super) reservations: Vec<Reservation>,
    /// The keys by which a record names its prescription.
    pub(super) names: BTreeSet<String>,
    /// Whether it is the record of an [`UnorderedFill`].
    pub(super) is_unordered: bool,
    /// The ID of the line that such a record counts against.
    pub(super) counted: Option<String>,
}

/// A dispensing that passed the check, and has no record yet.
#[derive(Deserialize, Serialize)]
pub(super) struct Reservation {
    record: String,
    request: [u8; 32],
    fill: Fill,
}

impl PatientRecordStore {
    /// Returns what `select` makes of a patient's prescriptions, and logs the access to those whose IDs it returns.
    /// See [`DispensingLink::prescriptions`](crate::DispensingLink::prescriptions) for `may_dispense`.
    pub fn prescriptions<T>(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        may_dispense: &dyn Fn(&Digest) -> Result<bool>,
        select: impl FnOnce(Vec<Prescription>) -> Result<Vec<(ResourceId, T)>>,
    ) -> Result<Vec<T>> {
        self.transaction(|storage| {
            storage.require_patient(context, patient)?;
            let selected = select(storage.prescriptions(context, patient, may_dispense)?)?;
            let log = |(id, item)| {
                let meta = storage.visible_metadata(context, FhirResourceType::MedicationRequest, id)?;
                storage.log_access(context, &[(id, &meta)], AccessAction::Read).map(|()| item)
            };
            selected.into_iter().map(log).collect()
        })
    }
}

impl RecordTransaction<'_> {
    /// Returns the prescriptions of a patient and of those merged with them, in the order of their last change.
    pub(crate) fn prescriptions(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        may_dispense: &dyn Fn(&Digest) -> Result<bool>,
    ) -> Result<Vec<Prescription>> {
        let mut found = Vec::new();
        let mut records = Vec::new();
        for visible in context.visible(self, self.merged_group(context.caller.member, patient)?)? {
            let owner = self.metadata(visible)?.ok_or_else(damaged)?;
            for stored in PRESCRIPTIONS.under(self.tx, &visible) {
                let (id, sealed) = stored?;
                let mut row: Row = owner.open_row(PRESCRIPTIONS, id, &sealed)?;
                if row.format < FORMAT {
                    self.upgrade(&owner, visible)?;
                    return self.prescriptions(context, patient, may_dispense);
                }
                if row.drop_abandoned(may_dispense)? {
                    owner.save_row(self.tx, PRESCRIPTIONS, id, &row)?;
                }
                if row.names.is_empty() && !row.is_unordered {
                    found.push(self.prescription(context, id, row)?);
                } else {
                    records.push((id, row));
                }
            }
        }
        for (id, row) in &records {
            if row.is_unordered {
                attach_unordered(&mut found, row);
            } else {
                attach(&mut found, *id, row);
            }
        }
        found.sort_by_key(|line| (line.changed, line.id));
        Ok(found)
    }

    /// Returns the row of a prescription that the caller may see.
    pub(super) fn visible_row(&self, context: AccessContext<'_>, id: ResourceId) -> Result<Row> {
        self.visible_metadata(context, FhirResourceType::MedicationRequest, id)?;
        let owner = self.metadata(id.patient())?.ok_or_else(damaged)?;
        if self.row(&owner, id)?.is_some_and(|row| row.format < FORMAT) {
            self.upgrade(&owner, id.patient())?;
        }
        self.row(&owner, id)?.ok_or_else(damaged)
    }

    /// Replaces or removes the reservation for the dispensing whose record will be `record`.
    pub(crate) fn reserve(
        &self,
        member: MemberId,
        prescription: ResourceId,
        record: ResourceId,
        reservation: Option<(Digest, Fill)>,
    ) -> Result {
        let record = record.to_string();
        self.change_row(member, prescription, |row| {
            row.reservations.retain(|other| other.record != record);
            row.reservations.extend(reservation.map(|(request, fill)| Reservation {
                record,
                request: request.0,
                fill,
            }));
        })
    }

    /// Updates the rows after a resource has changed from `old` to `new`.
    pub(crate) fn index_prescriptions(
        &self,
        (id, meta): (ResourceId, &ResourceMeta),
        old: Option<&FhirResource>,
        new: &FhirResource,
        now: UnixMillis,
    ) -> Result {
        if meta.kind == FhirResourceType::MedicationRequest {
            let owner = self.metadata(id.patient())?.ok_or_else(damaged)?;
            let first = || Row { format: FORMAT, received_ms: now.0, ..Row::default() };
            let mut row = self.row(&owner, id)?.unwrap_or_else(first);
            row.revise(new, now);
            return owner.save_row(self.tx, PRESCRIPTIONS, id, &row);
        }
        if !FILLING.contains(&meta.kind) {
            return Ok(());
        }
        if let Some(old) = old {
            self.count_record((id, meta), old, &old.prescription_ids(), -1.0)?;
            PRESCRIPTIONS.remove(self.tx, &id)?;
        }
        self.count_record((id, meta), new, &new.prescription_ids(), 1.0)?;
        self.index_record((id, meta), new)
    }

    pub(super) fn count_record(
        &self,
        (id, meta): (ResourceId, &ResourceMeta),
        record: &FhirResource,
        prescriptions: &BTreeSet<ResourceId>,
        sign: f64,
    ) -> Result {
        for prescription in prescriptions {
            let fill = record.fill(self.dispensing_notes(id)?.and_then(|notes| notes.pack_size));
            self.change_row(meta.member, *prescription, |row| {
                row.reservations.retain(|reservation| reservation.record.parse().ok() != Some(id));
                if let Some(fill) = fill {
                    row.add(time_of(record, meta), Fill { value: sign * fill.value, ..fill });
                }
            })?;
        }
        Ok(())
    }

    /// Stores the row of a record that had no valid order, or that does not name its prescription by this node's ID.
    pub(super) fn index_record(&self, (id, meta): (ResourceId, &ResourceMeta), record: &FhirResource) -> Result {
        let save = |row| self.metadata(id.patient())?.ok_or_else(damaged)?.save_row(self.tx, PRESCRIPTIONS, id, &row);
        if record.elements().any(|it| it.path.starts_with("note"))
            && let Some(notes) = self.dispensing_notes(id)?.filter(DispensingNotes::is_unordered)
            && let Some(fill) = record.fill(notes.pack_size)
        {
            let sums = vec![(meta.since.0, fill)];
            return save(Row {
                format: FORMAT,
                sums,
                counted: notes.prescription,
                is_unordered: true,
                ..Row::default()
            });
        }
        if !record.elements().any(|it| it.path.starts_with(AUTHORIZING)) || !record.prescription_ids().is_empty() {
            return Ok(());
        }
        let names = identity::referenced(&serde_json::from_str(record.text()).unwrap_or_default(), AUTHORIZING);
        let Some(fill) = record.fill(None).filter(|_| !names.is_empty()) else { return Ok(()) };
        let coding = |(system, code): (&str, &str)| MedicineCoding { system: system.into(), code: code.into() };
        let order = MedicationOrder { codings: record.medicine_codings().map(coding).collect(), ..Default::default() };
        save(Row { format: FORMAT, order, sums: vec![(time_of(record, meta), fill)], names, ..Row::default() })
    }

    /// Changes the row of one of the member's prescriptions. Does nothing for any other ID.
    pub(super) fn change_row(&self, member: MemberId, id: ResourceId, change: impl FnOnce(&mut Row)) -> Result {
        let Some(owner) = self.metadata(id.patient())?.filter(|owner| owner.member == member) else { return Ok(()) };
        let Some(mut row) = self.row(&owner, id)? else { return Ok(()) };
        change(&mut row);
        owner.save_row(self.tx, PRESCRIPTIONS, id, &row)
    }

    fn row(&self, owner: &ResourceMeta, id: ResourceId) -> Result<Option<Row>> {
        PRESCRIPTIONS.get(self.tx, &id)?.map(|sealed| owner.open_row(PRESCRIPTIONS, id, &sealed)).transpose()
    }

    fn prescription(&self, context: AccessContext<'_>, id: ResourceId, row: Row) -> Result<Prescription> {
        let Row { received_ms, changed_ms, mut order, earlier_terms, stop, sums, reservations, .. } = row;
        order.identity.keys.insert(identity::id_key(&id.to_string()));
        // A standalone medication can be corrected later, so its codes are not in the row.
        if let Some(medication) = order.medication.as_deref().map(str::parse).transpose()?
            && let Some(meta) = self.metadata(medication)?.filter(|meta| meta.member == context.caller.member)
        {
            order.read_medicine(&self.version(medication, &meta, meta.version)?.0.resource, "code");
        }
        let [received, changed] = [received_ms, changed_ms].map(UnixMillis);
        let mut line = Prescription {
            id,
            received,
            order,
            fills: Vec::new(),
            dated_fills: Vec::new(),
            unordered_fills: Vec::new(),
            changed,
            earlier_terms,
            stop,
        };
        sums.into_iter().for_each(|(time, fill)| line.push(UnixMillis(time), fill, None));
        reservations.into_iter().for_each(|reservation| line.push(context.now, reservation.fill, None));
        Ok(line)
    }
}

impl Row {
    /// Takes the terms of a new version.
    pub(super) fn revise(&mut self, request: &FhirResource, time: UnixMillis) {
        let MedicationOrder { identity: earlier, codings, status, .. } =
            std::mem::replace(&mut self.order, MedicationOrder::new(request));
        let stated =
            self.order.identity.updated.as_ref().and_then(|text| text.parse().ok()).map(Timestamp::as_millisecond);
        // An update may carry this node's own `meta`.
        let stated_ms = stated.filter(|ms| ms.abs_diff(self.changed_ms.cast_signed()) >= 1000);
        self.order.identity.updates = identity::OrderUpdates {
            was_inactive: earlier.updates.was_inactive || (!earlier.terms.is_empty() && status != "active"),
            stated_ms,
            newest_ms: stated.max(earlier.updates.newest_ms),
        };
        self.changed_ms = time.0;
        if !earlier.terms.is_empty() {
            self.earlier_terms.truncate(MAX_EARLIER_TERMS);
            self.earlier_terms.push(earlier.terms);
            self.order.identity.keys.extend(earlier.keys);
            let codes = earlier.earlier_codes.into_iter().chain(codings.into_iter().map(|it| it.code));
            self.order.identity.earlier_codes =
                codes.filter(|code| self.order.codings.iter().all(|it| it.code != *code)).collect();
            // The time of an update can raise a doubt, but must never make a stop count as old.
            self.order.identity.updated = None;
        }
    }

    /// Adds a quantity to the sum of its time, or takes a negative one away.
    fn add(&mut self, time_ms: u64, fill: Fill) {
        let time_ms = time_ms - time_ms % TIME_STEP_MS;
        let is_same =
            |sum: &Fill| (&sum.product, &sum.unit, sum.pack_size) == (&fill.product, &fill.unit, fill.pack_size);
        match self.sums.iter_mut().find(|(time, sum)| *time == time_ms && is_same(sum)) {
            Some((_, sum)) => sum.value += fill.value,
            None if fill.value < 0.0 && time_ms > 0 => self.add(0, fill),
            None => self.sums.push((time_ms, fill)),
        }
        self.sums.retain(|(_, sum)| sum.value > MIN_FILL);
        self.sums.sort_by_key(|(time, _)| *time);
        let oldest = self.sums.partition_point(|(time, _)| *time == 0);
        if self.order.fill_limits.is_none() && self.sums.len() - oldest > MAX_DATED_SUMS {
            let (_, sum) = self.sums.remove(oldest);
            self.add(0, sum);
        }
    }

    /// Removes the reservations of requests that ended without dispensing. Returns true if there were any.
    fn drop_abandoned(&mut self, may_dispense: &dyn Fn(&Digest) -> Result<bool>) -> Result<bool> {
        let before = self.reservations.len();
        for reservation in std::mem::take(&mut self.reservations) {
            if may_dispense(&Digest(reservation.request))? {
                self.reservations.push(reservation);
            }
        }
        Ok(self.reservations.len() < before)
    }
}

/// Counts a record against the lines whose number it names. Among several medicines, it prefers its own.
fn attach(lines: &mut [Prescription], record: ResourceId, row: &Row) {
    let mut named: Vec<_> = lines.iter_mut().filter(|it| !it.order.identity.keys.is_disjoint(&row.names)).collect();
    if named.iter().any(|it| it.order.has_code_of(&row.order)) {
        named.retain(|it| it.order.has_code_of(&row.order));
    }
    for line in named {
        row.sums.iter().for_each(|(time, fill)| line.push(UnixMillis(*time), fill.clone(), Some(record)));
    }
}

fn attach_unordered(lines: &mut [Prescription], row: &Row) {
    let counted = row.counted.as_ref().and_then(|id| id.parse().ok());
    for (time, fill) in &row.sums {
        for line in lines.iter_mut().filter(|it| it.received.0.saturating_sub(*time) <= MAX_ADVANCE_MS) {
            line.unordered_fills.push(UnorderedFill { time: UnixMillis(*time), fill: fill.clone(), counted });
        }
    }
}

impl Prescription {
    fn push(&mut self, time: UnixMillis, fill: Fill, record: Option<ResourceId>) {
        self.fills.push(fill.clone());
        self.dated_fills.push(DatedFill { time, fill, record });
    }
}

pub(super) const FILLING: [FhirResourceType; 2] =
    [FhirResourceType::MedicationDispense, FhirResourceType::Immunization];
const AUTHORIZING: &str = "authorizingPrescription";
/// The format of a row. Rows of format 0 are read again from the patient's resources when they are first used.
pub(super) const FORMAT: u8 = 1;
/// The precision of a fill's time. Every time zone's day starts at such a step.
const TIME_STEP_MS: u64 = 15 * 60_000;
/// The number of sums that keep their time, for a line without repeats.
const MAX_DATED_SUMS: usize = 8;
const MAX_EARLIER_TERMS: usize = 16;
/// The time within which a prescription follows an emergency supply.
const MAX_ADVANCE_MS: u64 = 72 * 3_600_000;
/// The sum below which only a rounding error is left.
const MIN_FILL: f64 = 1e-6;
