//! The demo hospital's patients and the packs dispensed to them during the year. One of the lots has since been
//! recalled.

use crate::{
    HOSPITAL,
    outcomes::scan,
    year::{CASES_PER_CUSTOMER, DemoLot, DemoYearGenerator, PACKS_PER_CASE},
};
use medproof_basics::{
    caller::{Caller, PurposeOfUse, StaffRole},
    error::Result,
    rows::RowStore,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::PackId, leaf::Leaf};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{AccessContext, DispensedPack, FhirResource, FhirResourceType, PatientRecordStore};
use serde_json::json;
use std::sync::Arc;

/// Creates the patients on `node`, with a record for each pack dispensed to them.
pub fn enter(node: &Node, year: &DemoYearGenerator) -> Result {
    let rows: Arc<dyn RowStore> = Arc::<medproof_ledger::chain::Ledger>::clone(node.ledger());
    let records = PatientRecordStore::open(node.folder(), rows, node.config().records.clone());
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let caller = Caller {
        subject: "demo-pharmacist".into(),
        member: HOSPITAL,
        staff: vec![StaffRole::Pharmacist],
        purpose: Some(PurposeOfUse::Treat),
    };
    let enter = |now, kind, document: serde_json::Value| {
        records.create(
            AccessContext { caller: &caller, now },
            &Digest::ZERO,
            FhirResource::read(kind, &document.to_string())?,
        )
    };
    let first = node.genesis().time;
    for (number, (family, given, gender, born)) in PATIENTS.into_iter().enumerate() {
        let patient = json!({
            "resourceType": "Patient", "gender": gender, "birthDate": born,
            "identifier": [{ "system": PATIENT_NUMBER_SYSTEM, "value": format!("{}", 10_001 + number) }],
            "name": [{ "family": family, "given": [given] }],
        });
        let patient = enter(first, FhirResourceType::Patient, patient)?.id.to_string();
        for batch in year.batches().iter().take(MAX_RECORDS) {
            let Some(pack) = dispensed_pack(batch, number) else { continue };
            let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? else { continue };
            let time = UnixMillis(u64::from(leaf.since.0) * 86_400_000 + MORNING_MS + number as u64 * 600_000);
            let info = &batch.medicine.info;
            let name = format!("{} {} {}", info.name_zh, info.name_en, info.strength);
            let (lot, expiry) = (Some(batch.lot.as_str()), Some(batch.expiry));
            let given = DispensedPack { patient: &patient, pack, name: &name, lot, expiry, time };
            enter(time, FhirResourceType::MedicationDispense, given.to_fhir())?;
        }
    }
    Ok(())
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
fn hospital_packs(batch: &DemoLot) -> Option<&[PackId]> {
    let position = batch.customers.iter().position(|party| party.member == HOSPITAL)?;
    batch.packs.chunks(CASES_PER_CUSTOMER * PACKS_PER_CASE).nth(position)
}

/// Returns the pack of this lot dispensed to `patient`, if any. Each patient gets a different pack.
fn dispensed_pack(batch: &DemoLot, patient: usize) -> Option<&PackId> {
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

/// The FHIR identifier system for the hospital's patient numbers. The web console uses the same one.
const PATIENT_NUMBER_SYSTEM: &str = "urn:medproof:patient-number";

/// The time of day at which dispensing starts: 09:00 UTC.
const MORNING_MS: u64 = 9 * 3_600_000;

/// Maximum number of lots for which records are created.
const MAX_RECORDS: usize = 30;
const MAX_LOOSE: usize = 20;
