//! The demo hospital's patients and the packs dispensed to them during the year. One of the lots has since been
//! recalled.

use crate::{
    HOSPITAL,
    outcomes::scan,
    roles::staff,
    year::{DemoLot, DemoYearGenerator, PACKS_PER_CASE, event},
};
use medproof_basics::{caller::StaffRole, error::Result, rows::RowStore};
use medproof_core::{hash::Digest, header::UnixMillis, identity::PackId, leaf::Leaf};
use medproof_ledger::{chain::Ledger, genesis_file::Role, index::LedgerIndex, node::Node};
use medproof_records::{
    AccessContext, BED_EXTENSION, DispensedPack, FhirResource, FhirResourceType, PatientRecordStore, WARD_EXTENSION,
};
use medproof_rules::body::{Act, RecordCommit};
use serde_json::{Value, json};
use std::sync::Arc;

/// Creates the patients on `node` unless the year has done so, and a record for each pack of a regional lot that was
/// dispensed to them.
pub fn enter(node: &Node, year: &DemoYearGenerator) -> Result {
    let patients = year.patients.get().cloned().map_or_else(|| admit(node), Ok)?;
    let (records, view) = (open_records(node), node.view());
    let index = LedgerIndex::new(&view);
    for (number, patient) in patients.iter().enumerate() {
        for batch in year.batches().iter().take(MAX_RECORDS) {
            let Some(pack) = dispensed_pack(batch, number) else { continue };
            let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? else { continue };
            let time = UnixMillis(u64::from(leaf.since.0) * 86_400_000 + MORNING_MS + number as u64 * 600_000);
            let info = &batch.medicine.info;
            let name = format!("{} {} {}", info.name_zh, info.name_en, info.strength);
            let (lot, expiry) = (Some(batch.lot.as_str()), Some(batch.expiry));
            let given = DispensedPack { patient, pack, name: &name, lot, expiry, time };
            create(&records, time, FhirResourceType::MedicationDispense, &given.to_fhir())?;
        }
    }
    Ok(())
}

/// Puts the records' commitments on the ledger in a few blocks. A running node would make a block for each, and push
/// everything else off the explorer's first pages.
pub async fn commit_records(year: &DemoYearGenerator) -> Result {
    let records = open_records(&year.node);
    loop {
        let due = records.due(UnixMillis(u64::MAX), None)?;
        if due.is_empty() {
            return Ok(());
        }
        let acts =
            due.iter().map(|due| Act::RecordCommit(RecordCommit { record: due.record, commitment: due.commitment }));
        year.submit_events(acts.map(|act| event(HOSPITAL, Role::Hospital, act)).collect()).await?;
        due.into_iter().try_for_each(|due| records.committed(due))?;
    }
}

/// Creates the patients, and returns their IDs.
pub(crate) fn admit(node: &Node) -> Result<Vec<String>> {
    let records = open_records(node);
    let patients = PATIENTS.into_iter().enumerate().map(|(number, (family, given, gender, born))| {
        let mut patient = json!({
            "resourceType": "Patient", "gender": gender, "birthDate": born,
            "identifier": [{ "system": PATIENT_NUMBER_SYSTEM, "value": format!("{}", 10_001 + number) }],
            "name": [{ "family": family, "given": [given] }],
        });
        if let Some(members) = patient.as_object_mut().filter(|_| number == INPATIENT) {
            let place = [(WARD_EXTENSION, "呼吸内科 Respiratory"), (BED_EXTENSION, "12")];
            members.insert(
                "extension".into(),
                place.iter().map(|(url, text)| json!({ "url": url, "valueString": text })).collect(),
            );
        }
        create(&records, node.genesis().time, FhirResourceType::Patient, &patient)
    });
    patients.collect()
}

fn open_records(node: &Node) -> Arc<PatientRecordStore> {
    let rows: Arc<dyn RowStore> = Arc::<Ledger>::clone(node.ledger());
    PatientRecordStore::open(node.folder(), rows, node.config().records.clone())
}

/// Creates a resource as the pharmacist, and returns its ID.
fn create(records: &PatientRecordStore, now: UnixMillis, kind: FhirResourceType, document: &Value) -> Result<String> {
    let context = AccessContext { caller: &staff(StaffRole::Pharmacist), now };
    Ok(records.create(context, &Digest::ZERO, FhirResource::read(kind, &document.to_string())?)?.id.to_string())
}

/// Returns scans of the hospital's loose packs. These packs have been taken out of their cases, so staff can dispense
/// them.
pub fn loose(year: &DemoYearGenerator) -> Vec<String> {
    let own = year.batches().iter().skip(1).filter_map(|batch| Some((batch, hospital_packs(batch)?)));
    let loose = own.flat_map(|(batch, packs)| {
        packs
            .iter()
            .skip(PACKS_PER_CASE + PACKS_PER_CASE / 2)
            .take(PACKS_PER_CASE / 2)
            .map(move |pack| scan(batch, pack, batch.lot.as_str()))
    });
    loose.take(MAX_LOOSE).collect()
}

/// Returns the packs of a lot that the hospital bought.
pub(crate) fn hospital_packs(batch: &DemoLot) -> Option<&[PackId]> {
    batch.shares().find(|(customer, ..)| customer.member == HOSPITAL).map(|(_, packs, _)| packs)
}

/// Returns the pack of this lot dispensed to `patient`, if any. Each patient gets a different pack.
pub(crate) fn dispensed_pack(batch: &DemoLot, patient: usize) -> Option<&PackId> {
    // Skip some combinations of patient and lot, so that patients' records differ.
    let last = batch.lot.as_str().bytes().last().map_or(0, usize::from);
    let is_given = !(patient + last).is_multiple_of(3);
    hospital_packs(batch)?.get(patient).filter(|_| is_given)
}

/// The demo patients, each with family name, given name, gender and date of birth.
const PATIENTS: [(&str, &str, &str, &str); 12] = [
    ("张", "伟", "male", "1950-03-01"),
    ("王", "芳", "female", "1962-11-17"),
    ("李", "娜", "female", "1988-07-30"),
    ("刘", "洋", "male", "1979-01-09"),
    ("陈", "静", "female", "1945-05-23"),
    ("杨", "敏", "female", "1971-09-12"),
    ("赵", "磊", "male", "1993-02-28"),
    ("Smith", "Alice", "female", "1957-04-06"),
    ("Jones", "Thomas", "male", "1949-12-19"),
    ("Brown", "Grace", "female", "1984-08-02"),
    ("Taylor", "Henry", "male", "1966-06-25"),
    ("Evans", "Ruth", "female", "1938-10-14"),
];

/// The index of the patient who has a ward and a bed.
const INPATIENT: usize = 3;

/// The FHIR identifier system for the hospital's patient numbers. The web console uses the same one.
const PATIENT_NUMBER_SYSTEM: &str = "urn:medproof:patient-number";

/// The time of day at which dispensing starts: 09:00 UTC.
const MORNING_MS: u64 = 9 * 3_600_000;

/// Maximum number of lots for which records are created.
const MAX_RECORDS: usize = 30;
const MAX_LOOSE: usize = 20;
