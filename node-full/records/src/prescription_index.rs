//! Keeps one small row for each prescription, with its terms and the sum of the records that fill it. The row changes
//! in the same transaction as those records, so a check reads no FHIR documents.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, Fill, MedicationOrder, PatientRecordStore, ResourceId,
    damaged,
    storage::ResourceMeta,
    tables::{PRESCRIPTIONS, RecordTransaction},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

/// One line of a prescription, with what has been dispensed under it.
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
}

#[derive(Default, Deserialize, Serialize)]
struct Row {
    received_ms: u64,
    order: MedicationOrder,
    /// The records' quantities, summed by product and unit.
    fills: Vec<Fill>,
    reservations: Vec<Reservation>,
}

/// A dispensing that passed the check, and has no record yet.
#[derive(Deserialize, Serialize)]
struct Reservation {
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

    /// Creates the lines of a prescription from paper, all or none. Refuses a line that an active one repeats in its
    /// number and medicine, because that would double the quantity.
    pub fn enter_prescription(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        lines: Vec<FhirResource>,
    ) -> Result<Vec<ResourceId>> {
        self.transaction(|storage| {
            let mut ids = Vec::new();
            for (position, line) in lines.into_iter().enumerate() {
                let id = Sha256::new().chain_update(request_id.0).chain_update(position.to_be_bytes()).finalize();
                let patient = line.subject().ok_or_else(damaged)?;
                storage.require_patient(context, patient)?;
                let new = storage.new_id(context, &Digest(id.into()), (line.kind(), Some(patient)))?;
                let order = MedicationOrder::new(&line);
                let is_same = |other: &Prescription| other.id != new.id && other.order.is_repeated_by(&order);
                if !new.is_retry && storage.prescriptions(context, patient, &|_| Ok(true))?.iter().any(is_same) {
                    return Err(NodeError::new(Code::PrescriptionEnteredBefore));
                }
                ids.push(self.create_in(storage, context, new, line)?.id);
            }
            Ok(ids)
        })
    }

    /// Stops a prescription, unless it has ended. No stock moves.
    pub fn stop_prescription(&self, context: AccessContext<'_>, id: ResourceId, reason: &str) -> Result {
        self.transaction(|storage| {
            let meta = storage.visible_metadata(context, FhirResourceType::MedicationRequest, id)?;
            let newest = storage.version(id, &meta, meta.version)?.0.resource;
            if matches!(newest.value("status"), Some("stopped" | "cancelled" | "completed" | "entered-in-error")) {
                return Ok(());
            }
            let Ok(Value::Object(mut members)) = serde_json::from_str(newest.text()) else { return Err(damaged()) };
            members.insert("status".into(), "stopped".into());
            members.insert("statusReason".into(), json!({ "text": reason }));
            let stopped = FhirResource::stored(newest.kind(), &Value::Object(members).to_string())?;
            self.update_in(storage, context, (id, meta.version), stopped).map(drop)
        })
    }
}

impl RecordTransaction<'_> {
    /// Returns the prescriptions of a patient and of those merged with them.
    pub(crate) fn prescriptions(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        may_dispense: &dyn Fn(&Digest) -> Result<bool>,
    ) -> Result<Vec<Prescription>> {
        let mut found = Vec::new();
        for patient in context.visible(self, self.merged_group(context.caller.member, patient)?)? {
            let owner = self.metadata(patient)?.ok_or_else(damaged)?;
            for stored in PRESCRIPTIONS.under(self.tx, &patient) {
                let (id, sealed) = stored?;
                let mut row: Row = owner.open_row(PRESCRIPTIONS, id, &sealed)?;
                if row.drop_abandoned(may_dispense)? {
                    owner.save_row(self.tx, PRESCRIPTIONS, id, &row)?;
                }
                found.push(self.prescription(owner.member, id, row)?);
            }
        }
        Ok(without_copies(found))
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
    ) -> Result {
        match meta.kind {
            FhirResourceType::MedicationRequest => {
                let owner = self.metadata(id.patient())?.ok_or_else(damaged)?;
                let row = self.row(&owner, id)?.unwrap_or_default();
                let row = Row { received_ms: meta.since.0, order: MedicationOrder::new(new), ..row };
                owner.save_row(self.tx, PRESCRIPTIONS, id, &row)
            }
            FhirResourceType::MedicationDispense | FhirResourceType::Immunization => {
                old.map_or(Ok(()), |old| self.count_record(meta.member, (id, old), -1.0))?;
                self.count_record(meta.member, (id, new), 1.0)
            }
            _ => Ok(()),
        }
    }

    fn count_record(&self, member: MemberId, (id, record): (ResourceId, &FhirResource), sign: f64) -> Result {
        for prescription in record.prescription_ids() {
            let fill = record.fill(self.dispensing_notes(id)?.and_then(|notes| notes.pack_size));
            self.change_row(member, prescription, |row| {
                row.reservations.retain(|reservation| reservation.record.parse().ok() != Some(id));
                fill.into_iter().for_each(|fill| row.add(Fill { value: sign * fill.value, ..fill }));
            })?;
        }
        Ok(())
    }

    /// Changes the row of one of the member's prescriptions. Does nothing for any other ID.
    fn change_row(&self, member: MemberId, id: ResourceId, change: impl FnOnce(&mut Row)) -> Result {
        let Some(owner) = self.metadata(id.patient())?.filter(|owner| owner.member == member) else { return Ok(()) };
        let Some(mut row) = self.row(&owner, id)? else { return Ok(()) };
        change(&mut row);
        owner.save_row(self.tx, PRESCRIPTIONS, id, &row)
    }

    fn row(&self, owner: &ResourceMeta, id: ResourceId) -> Result<Option<Row>> {
        PRESCRIPTIONS.get(self.tx, &id)?.map(|sealed| owner.open_row(PRESCRIPTIONS, id, &sealed)).transpose()
    }

    fn prescription(&self, member: MemberId, id: ResourceId, row: Row) -> Result<Prescription> {
        let Row { received_ms, mut order, mut fills, reservations } = row;
        // A standalone medication can be corrected later, so its codes are not in the row.
        if let Some(medication) = order.medication.as_deref().map(str::parse).transpose()?
            && let Some(meta) = self.metadata(medication)?.filter(|meta| meta.member == member)
        {
            order.read_medicine(&self.version(medication, &meta, meta.version)?.0.resource, "code");
        }
        fills.extend(reservations.into_iter().map(|reservation| reservation.fill));
        Ok(Prescription { id, received: UnixMillis(received_ms), order, fills })
    }
}

/// Makes one line of each set of copies, so that they allow the quantity once. The newest stands, and
/// gets the fills of all. The others count as stopped.
fn without_copies(mut lines: Vec<Prescription>) -> Vec<Prescription> {
    lines.sort_by_key(|line| (line.received, line.id));
    let mut copies = BTreeMap::<_, Vec<_>>::new();
    for line in &mut lines {
        let codes: Vec<_> =
            line.order.codings.iter().map(|coding| (coding.system.clone(), coding.code.clone())).collect();
        if let Some(identity) = line.order.identity.clone().filter(|_| !codes.is_empty()) {
            copies.entry((identity, codes)).or_default().push(line);
        }
    }
    for (last, others) in copies.values_mut().filter_map(|lines| lines.split_last_mut()) {
        for other in others {
            last.fills.extend_from_slice(&other.fills);
            other.order.status = "stopped".into();
        }
    }
    lines
}

impl Row {
    fn add(&mut self, fill: Fill) {
        let is_same =
            |sum: &&mut Fill| (&sum.product, &sum.unit, sum.pack_size) == (&fill.product, &fill.unit, fill.pack_size);
        match self.fills.iter_mut().find(is_same) {
            Some(sum) => sum.value += fill.value,
            None => self.fills.push(fill),
        }
        self.fills.retain(|sum| sum.value > MIN_FILL);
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

impl MedicationOrder {
    fn is_repeated_by(&self, new: &Self) -> bool {
        let has_number = self.number.as_ref().zip(new.number.as_ref()).is_some_and(|(a, b)| a.eq_ignore_ascii_case(b));
        let has_medicine = self.codings.iter().any(|own| new.codings.iter().any(|other| other.code == own.code));
        self.status == "active" && has_number && has_medicine
    }
}

/// The sum below which only a rounding error is left.
const MIN_FILL: f64 = 1e-6;
