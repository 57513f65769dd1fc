//! Tests the tree against a `BTreeSet`, and the index against erasure, upgrades and lost keys.

#![expect(clippy::expect_used, reason = "tests")]

use super::{
    sealed_set::{MAX_KEY_BYTES, PAGES},
    *,
};
use crate::{
    FhirSearch, LotQuery, PAGE,
    tables::SCOPE,
    tests::{Fixture, context, nurse},
};
use medproof_basics::db::Database;
use std::{fs, sync::Arc};

impl Fixture {
    /// Returns the plaintext of all pages.
    fn pages(&self) -> Vec<u8> {
        let read = |storage: &RecordTransaction<'_>| {
            let open = |(number, sealed): (u64, _)| storage.unseal(PAGES.name(), &number.to_be_bytes(), &sealed);
            PAGES.all(storage.tx).map(|row| Ok(open(row?)?.to_vec())).collect::<Result<Vec<_>>>()
        };
        self.records.snapshot(read).expect("read").concat()
    }

    pub(crate) fn count(&self, kind: FhirResourceType, name: &str, value: &str) -> usize {
        let search = FhirSearch::read(Some(kind), &[(name.into(), value.into())], true).expect("a search");
        search.perform(&self.records, context(&nurse()), &[]).expect("found").total.expect("a total")
    }

    pub(crate) fn vaccine_of_lot(&self, patient: ResourceId, lot: &str) -> ResourceId {
        let text = format!(
            r#"{{"resourceType":"Immunization","status":"completed","vaccineCode":{{"text":"MMR"}},"lotNumber":"{lot}",
            "identifier":[{{"value":"dose-{lot}"}}],"occurrenceDateTime":"2026-12-18",
            "patient":{{"reference":"Patient/{patient}"}}}}"#
        );
        self.enter(FhirResourceType::Immunization, &text)
    }

    fn records_of_lot(&self, lot: &str) -> BTreeSet<ResourceId> {
        let mut ids = BTreeSet::new();
        let mut from = None;
        loop {
            let lot = LotQuery { codes: &[], lot };
            let page = self.records.with_lot(context(&nurse()), FhirResourceType::Immunization, lot, from, 50);
            let page = page.expect("found");
            assert!(page.kept.iter().all(|record| ids.insert(record.id)));
            from = page.behind;
            if from.is_none() {
                return ids;
            }
        }
    }
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

#[test]
fn the_tree_behaves_like_an_ordered_set() {
    let fixture = Fixture::new();
    let mut model = BTreeSet::<Vec<u8>>::new();
    let key = |number: u32| -> Vec<u8> {
        let hash = sha256(&(number % 900).to_be_bytes()).0;
        let len = if hash[0] < 60 { MAX_KEY_BYTES } else { usize::from(hash[1] % 60) + 1 };
        hash.iter().map(|byte| byte % 4 * 85).cycle().take(len).collect()
    };
    let apply = |changes| fixture.records.transaction(|storage| SealedSet(storage).apply(changes)).expect("applied");
    for round in 0..120_u32 {
        // The set grows in the first half, and shrinks in the second.
        let change = |at: u32| (key(round * 131 + at * 7), at.is_multiple_of(5) != (round < 60));
        let changes: Changes = (1..=if round % 20 == 0 { 300 } else { round % 20 }).map(change).collect();
        model.retain(|key| !changes.contains_key(key));
        model.extend(changes.iter().filter(|(_, is_present)| **is_present).map(|(key, _)| key.clone()));
        apply(changes);
        let start = key(round);
        for (prefix, from) in [(&[][..], &[][..]), (&start, &[]), start.split_at(1), start.split_at(start.len().min(3))]
        {
            let mut found = Vec::new();
            let mut visit = |key: &[u8]| {
                found.push(key.to_vec());
                Ok(true)
            };
            fixture.records.transaction(|storage| SealedSet(storage).scan(prefix, from, &mut visit)).expect("read");
            assert!(model.range([prefix, from].concat()..).filter(|key| key.starts_with(prefix)).eq(&found), "{round}");
        }
    }
    apply(model.into_iter().map(|key| (key, false)).collect());
    assert!(fixture.pages().is_empty());
}

#[test]
fn an_erased_patient_is_in_no_page_and_old_pages_stay_sealed() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    let eve = fixture.patient("Moneypenny");
    // Alternate the two, so that keys of both get into branches.
    for number in 0..80 {
        fixture.vaccine_of_lot(ada, &format!("{number}SECRET"));
        fixture.vaccine_of_lot(eve, &format!("{number}PUBLIC"));
    }
    let renamed =
        FhirResource::read(FhirResourceType::Patient, r#"{"resourceType":"Patient","name":[{"text":"Byron"}]}"#);
    fixture.records.update(context(&nurse()), ada, 1, renamed.expect("a patient")).expect("updated");
    let traces = [b"yron".to_vec(), b"SECRET".to_vec(), ada.to_bytes(), ada.to_string().into()];
    assert!(traces.iter().all(|trace| contains(&fixture.pages(), trace)));
    let backup = PAGES.all(&*fixture.rows).collect::<Result<Vec<_>>>().expect("read");

    fixture.records.erase(context(&nurse()), ada).expect("erased");
    let pages = fixture.pages();
    assert!(!traces.iter().any(|trace| contains(&pages, trace)) && !contains(&pages, b"ovelace"));
    assert_eq!(["7SECRET", "7PUBLIC"].map(|lot| fixture.records_of_lot(lot).len()), [0, 1]);
    assert_eq!(["byron", "money"].map(|name| fixture.count(FhirResourceType::Patient, "name", name)), [0, 1]);
    assert_eq!(backup.iter().map(|(_, (_, sealed))| sealed.len()).collect::<BTreeSet<_>>().len(), 1);
    for (number, (epoch, sealed)) in backup {
        assert!(!traces.iter().any(|trace| contains(&sealed, trace)));
        for epoch in [epoch, epoch + 1] {
            assert!(
                fixture.records.keys.unseal(PAGES.name(), &number.to_be_bytes(), &(epoch, sealed.clone())).is_err()
            );
        }
    }
}

#[test]
fn the_index_is_rebuilt_after_an_earlier_release_and_resumes_after_a_restart() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    let records: BTreeSet<_> = (0..PAGE + 2).map(|_| fixture.vaccine_of_lot(ada, "ab 1")).collect();
    // An earlier release removes a patient without touching the index.
    let eve = fixture.patient("Moneypenny");
    let db = Database::new(Arc::clone(&fixture.rows));
    db.write(SCOPE, |tx| crate::tables::remove_resource(tx, eve)).expect("removed");
    db.repeat_backfills().expect("written");
    assert_eq!(db.write(SCOPE, |tx| fixture.records.unchecked(tx).build_index()), Ok(false));

    let fixture = Fixture::on(fixture.dir, fixture.rows);
    assert_eq!(fixture.records_of_lot("AB1"), records);
    assert_eq!(fixture.count(FhirResourceType::Immunization, "identifier", "dose-ab 1"), records.len());
    assert!(!contains(&fixture.pages(), b"oneypenny"));
}

#[test]
fn a_lot_in_full_width_characters_is_found() {
    let fixture = Fixture::new();
    let (patient, typed) = (fixture.patient("Lovelace"), "Ｌ\u{3000}１－ａ");
    let record = fixture.vaccine_of_lot(patient, typed);
    assert_eq!(fixture.records_of_lot("L1-A"), [record].into());

    let medication =
        format!(r#"{{"resourceType":"Medication","code":{{"text":"MMR"}},"batch":{{"lotNumber":"{typed}"}}}}"#);
    let medication = fixture.enter(FhirResourceType::Medication, &medication);
    let dispensing = format!(
        r#"{{"resourceType":"MedicationDispense","status":"completed","subject":{{"reference":"Patient/{patient}"}},
        "medicationReference":{{"reference":"Medication/{medication}"}}}}"#
    );
    let dispensing = fixture.enter(FhirResourceType::MedicationDispense, &dispensing);
    let lot = LotQuery { codes: &[], lot: "L1-A" };
    let found = fixture.records.with_lot(context(&nurse()), FhirResourceType::MedicationDispense, lot, None, 50);
    assert_eq!(Vec::from_iter(found.expect("found").kept.iter().map(|record| record.id)), [dispensing]);
}

#[test]
fn long_terms_are_told_apart() {
    let fixture = Fixture::new();
    let long = |end: &str| format!("x{}{end}", "ä".repeat(120));
    fixture.patient(&long("a"));
    fixture.patient(&long("b"));
    let count = |name, value: &str| fixture.count(FhirResourceType::Patient, name, value);
    assert_eq!([count("name:exact", &long("a")), count("name:exact", &long("c"))], [1, 0]);
    assert_eq!([count("name", "xä"), count("name:contains", "1")], [2, 0]);
}

#[test]
fn a_key_file_that_is_lost_during_an_erasure_hides_nobody() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    fixture
        .records
        .transaction(|storage| storage.begin_epoch(0).and_then(|()| storage.renew_index(None)))
        .expect("begun");
    fs::remove_file(fixture.dir.path().join("keys/records-2.key")).expect("removed");
    let fixture = Fixture::on(fixture.dir, fixture.rows);
    assert_eq!(fixture.read(FhirResourceType::Patient, ada), Err("record.sealed"));
    assert_eq!(fixture.records.remove_unreadable(), Ok(0));
    assert_eq!(fixture.count(FhirResourceType::Patient, "name", "love"), 1);
    assert!(fixture.dir.path().join("keys/records-3.key").exists(), "a lost number is not used again");
}
