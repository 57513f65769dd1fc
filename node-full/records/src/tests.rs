//! Tests in-memory records against an attacker who has the rows but not all of the keys.

#![expect(clippy::expect_used, reason = "tests")]

use super::*;
use medproof_basics::{
    caller::PurposeOfUse,
    db::Codec,
    folder::{self, DataFolder},
    rows::{InMemoryRowStore, KeyValuePair, RowChange, RowStore},
};
use medproof_core::{hash::Digest, identity::MemberId};
use std::{
    fs,
    os::unix::fs::PermissionsExt,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

const NOW: UnixMillis = UnixMillis(1_800_000_000_000);
const CONFIG: config::RecordsConfig = config::RecordsConfig { window_minutes: 15, keep_days: 0 };
const TABLES: [&str; 6] = ["backfilled", "record-index", "record-key", "record", "record-access", "record-due"];

pub(crate) struct Fixture {
    pub(crate) dir: tempfile::TempDir,
    pub(crate) rows: Arc<dyn RowStore>,
    pub(crate) records: Arc<PatientRecordStore>,
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        DataFolder::new(dir.path()).create().expect("made");
        Self::on(dir, Arc::new(InMemoryRowStore::default()))
    }

    pub(crate) fn on(dir: tempfile::TempDir, rows: Arc<dyn RowStore>) -> Self {
        let records = PatientRecordStore::open(&DataFolder::new(dir.path()), Arc::clone(&rows), CONFIG);
        Self { dir, rows, records }
    }

    /// Waits for an interrupted erasure to finish.
    fn settled(self) -> Self {
        let until = Instant::now() + Duration::from_secs(60);
        while self.keys().len() > 1 {
            assert!(Instant::now() < until, "{:?}", self.keys());
            thread::sleep(Duration::from_millis(5));
        }
        self
    }

    fn keys(&self) -> Vec<String> {
        let entries = fs::read_dir(DataFolder::new(self.dir.path()).keys()).expect("read");
        let mut names: Vec<String> =
            entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    pub(crate) fn enter(&self, kind: FhirResourceType, text: &str) -> ResourceId {
        let resource = FhirResource::read(kind, text).expect("a resource");
        self.records.create(context(&nurse()), &Digest::ZERO, resource).expect("entered").id
    }

    pub(crate) fn patient(&self, name: &str) -> ResourceId {
        self.enter(FhirResourceType::Patient, &format!(r#"{{"resourceType":"Patient","name":[{{"text":"{name}"}}]}}"#))
    }

    fn vaccine(&self, patient: ResourceId) -> ResourceId {
        let text = format!(
            r#"{{"resourceType":"Immunization","status":"completed","vaccineCode":{{"text":"MMR"}},
            "occurrenceDateTime":"2026-12-18","patient":{{"reference":"Patient/{patient}"}}}}"#
        );
        self.enter(FhirResourceType::Immunization, &text)
    }

    pub(crate) fn read(&self, kind: FhirResourceType, id: ResourceId) -> std::result::Result<String, &'static str> {
        let stored = self.records.read(context(&nurse()), kind, id, None);
        stored.map(|stored| stored.resource.text().to_owned()).map_err(|error| error.code().as_str())
    }

    fn create_error(&self) -> &'static str {
        let text = r#"{"resourceType":"Patient","name":[{"text":"New"}]}"#;
        let resource = FhirResource::read(FhirResourceType::Patient, text).expect("a resource");
        self.records
            .create(context(&nurse()), &Digest::ZERO, resource)
            .map_or_else(|error| error.code().as_str(), |_| "")
    }

    fn copy_of_rows(&self) -> Arc<dyn RowStore> {
        let copy = InMemoryRowStore::default();
        copy.put(self.all_rows()).expect("written");
        Arc::new(copy)
    }

    fn all_rows(&self) -> Vec<RowChange> {
        let rows =
            |table| self.rows.from(table, &[], usize::MAX).expect("read").into_iter().map(move |row| (table, row));
        let rows = TABLES.into_iter().flat_map(rows);
        rows.map(|(table, (key, value))| RowChange { table, key, value: Some(value) }).collect()
    }
}

pub(crate) fn context(caller: &Caller) -> AccessContext<'_> {
    AccessContext { caller, now: NOW }
}

pub(crate) fn nurse() -> Caller {
    Caller { subject: "nurse".into(), member: MemberId(1), staff: Vec::new(), purpose: Some(PurposeOfUse::Treat) }
}

#[test]
fn rows_contain_no_plaintext() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    fixture.vaccine(ada);
    for RowChange { table, value, .. } in fixture.all_rows() {
        let value = value.unwrap_or_default();
        for word in [&b"Lovelace"[..], b"MMR", b"nurse", b"Immunization"] {
            assert!(!value.windows(word.len()).any(|window| window == word), "{table}");
        }
    }
}

#[test]
fn old_backup_cannot_restore_an_erased_patient() {
    let fixture = Fixture::new();
    let (ada, eve) = (fixture.patient("Lovelace"), fixture.patient("Moneypenny"));
    let vaccine = fixture.vaccine(ada);
    let backup = fixture.copy_of_rows();
    fixture.records.erase(context(&nurse()), ada).expect("erased");
    assert_eq!(fixture.records.erase(context(&nurse()), ada), Ok(()), "the same call again");
    for (kind, id) in [(FhirResourceType::Patient, ada), (FhirResourceType::Immunization, vaccine)] {
        assert_eq!(fixture.read(kind, id), Err("request.not-found"));
    }
    assert!(fixture.read(FhirResourceType::Patient, eve).is_ok());
    let left: Vec<_> = fixture.all_rows().into_iter().filter(|row| row.key.starts_with(&ada.to_bytes())).collect();
    assert!(left.is_empty() && fixture.records.due(UnixMillis(u64::MAX), None).expect("read").is_empty());
    assert_eq!(fixture.keys(), ["records-2.key"]);

    // The backup is unreadable even with all remaining keys.
    let fixture = Fixture::on(fixture.dir, backup);
    assert_eq!(fixture.read(FhirResourceType::Patient, ada), Err("record.sealed"));
    let (nurse, paging) = (nurse(), PagingOptions { from: 0, most: 9, order: Vec::new() });
    let criteria = SearchValue::read(SearchParameter::Name, None, "money").expect("a name");
    let found = fixture.records.find(context(&nurse), FhirResourceType::Patient, &criteria, &paging);
    assert_eq!(found.map(drop).map_err(|error| error.code().as_str()), Err("record.sealed"));
    assert_eq!(fixture.create_error(), "record.sealed");

    // A key file with unsafe permissions is reported instead of being treated as lost, so no readable data is deleted.
    let keys = DataFolder::new(fixture.dir.path()).keys();
    let put_back = keys.join("records-1.key");
    folder::write_public(&put_back, b"").expect("written");
    assert_eq!(fixture.records.remove_unreadable().map_err(|error| error.code().as_str()), Err("node.key.mode"));
    fs::remove_file(&put_back).expect("removed");

    // Without a copy of the key file, the unreadable records must be deleted and entered again.
    assert_eq!(fixture.records.remove_unreadable(), Ok(3));
    assert_eq!(fixture.keys(), ["records-2.key", "records-3.key"], "a lost number is not used again");
    let again = fixture.patient("Lovelace");
    assert!(fixture.read(FhirResourceType::Patient, again).is_ok());
    assert_eq!(fixture.read(FhirResourceType::Patient, eve), Err("request.not-found"));
}

#[test]
fn interrupted_erasure_finishes_at_the_next_start() {
    let fixture = Fixture::new();
    let (ada, eve) = (fixture.patient("Lovelace"), fixture.patient("Moneypenny"));
    fixture.records.keys.begin_epoch(0).expect("begun");
    assert_eq!(fixture.keys(), ["records-1.key", "records-2.key"]);
    let fixture = Fixture::on(fixture.dir, fixture.rows).settled();
    assert_eq!(fixture.keys(), ["records-2.key"]);
    assert!(
        fixture.read(FhirResourceType::Patient, ada).is_ok() && fixture.read(FhirResourceType::Patient, eve).is_ok()
    );

    // Simulate a crash while the old key file was being overwritten. The zeroed file must not block startup or access.
    let zeros = DataFolder::new(fixture.dir.path()).keys().join("records-1.key");
    folder::write_private(&zeros, format!("{}\n", "0".repeat(64)).as_bytes()).expect("written");
    fs::set_permissions(&zeros, fs::Permissions::from_mode(0o400)).expect("changed");
    let fixture = Fixture::on(fixture.dir, fixture.rows).settled();
    assert_eq!(fixture.keys(), ["records-2.key"]);
    assert!(fixture.read(FhirResourceType::Patient, ada).is_ok());
}

#[test]
fn restoring_a_key_file_restores_access() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    let file = DataFolder::new(fixture.dir.path()).keys().join("records-1.key");
    let away = fixture.dir.path().join("away");
    fs::rename(&file, &away).expect("moved");
    let fixture = Fixture::on(fixture.dir, fixture.rows);
    assert_eq!(fixture.read(FhirResourceType::Patient, ada), Err("record.sealed"));
    fs::rename(&away, &file).expect("moved");
    assert_eq!(fixture.records.remove_unreadable(), Ok(0));
    assert!(fixture.read(FhirResourceType::Patient, ada).is_ok());

    // If the file is deleted while the node runs, the node rewrites it from memory.
    fs::remove_file(&file).expect("removed");
    assert_eq!(fixture.records.remove_unreadable(), Ok(0));
    assert!(file.exists() && fixture.read(FhirResourceType::Patient, ada).is_ok());
}

#[test]
fn swapped_rows_fail_to_decrypt() {
    let fixture = Fixture::new();
    let (ada, eve) = (fixture.patient("Lovelace"), fixture.patient("Moneypenny"));
    for table in ["record-key", "record"] {
        let row = |id: ResourceId| if table == "record" { (id, 1_u32).encoded() } else { id.to_bytes() };
        let mine = fixture.rows.get(table, &row(ada)).expect("read");
        let others = fixture.rows.get(table, &row(eve)).expect("read");
        fixture.rows.put(vec![RowChange { table, key: row(ada), value: others }]).expect("written");
        assert_eq!(fixture.read(FhirResourceType::Patient, ada), Err("record.damaged"), "{table}");
        // The damaged patient must still be reported as an error after a restart, and after an attempt to remove
        // unreadable records.
        let folder = DataFolder::new(fixture.dir.path());
        let started = PatientRecordStore::open(&folder, Arc::clone(&fixture.rows), CONFIG);
        for _ in 0..2 {
            assert_eq!(
                started
                    .read(context(&nurse()), FhirResourceType::Patient, ada, None)
                    .map(drop)
                    .map_err(|error| error.code().as_str()),
                Err("record.damaged")
            );
            assert_eq!(started.remove_unreadable().map_err(|error| error.code().as_str()), Err("record.damaged"));
        }
        fixture.rows.put(vec![RowChange { table, key: row(ada), value: mine }]).expect("written");
        assert!(fixture.read(FhirResourceType::Patient, ada).is_ok());
    }
}

#[test]
fn commitments_are_spread_over_the_window() {
    let fixture = Fixture::new();
    let ada = fixture.patient("Lovelace");
    for _ in 0..40 {
        fixture.vaccine(ada);
    }
    let due = |minutes: u64| fixture.records.due(UnixMillis(NOW.0 + minutes * 60_000), None).expect("read").len();
    assert_eq!(due(15), 40);
    // The chance that all 40 commitments fall in the same half of the window is 1 in 2^39.
    assert!((1..40).contains(&due(7)) || (1..40).contains(&due(8)));
}

#[test]
fn patients_whose_stored_identifiers_differ_only_in_padding_can_be_merged() {
    let (fixture, nurse) = (Fixture::new(), nurse());
    let text = |number: &str| {
        format!(r#"{{"resourceType":"Patient","identifier":[{{"system":"urn:a","value":"{number}"}}]}}"#)
    };
    let kept = fixture.enter(FhirResourceType::Patient, &text("7"));
    // Hide the first patient from the check for unique identifiers, which earlier releases made without trimming.
    let first = FhirResource::read(FhirResourceType::Patient, &text("7")).expect("a patient");
    fixture.records.transaction(|storage| storage.reindex((nurse.member, kept), Some(&first), None)).expect("hidden");
    let duplicate = fixture.enter(FhirResourceType::Patient, &text(" 7"));
    fixture.records.db.repeat_backfills().expect("written");
    let fixture = Fixture::on(fixture.dir, fixture.rows);
    let third = FhirResource::read(FhirResourceType::Patient, &text("7 ")).expect("a patient");
    let refused = fixture.records.create(context(&nurse), &Digest::ZERO, third).expect_err("taken");
    assert_eq!(refused.code(), Code::RecordIdentifier);
    fixture.records.merge(context(&nurse), duplicate, kept).expect("merged");
}

#[test]
fn the_index_of_records_covers_every_page_and_forgets_erased_patients() {
    let (fixture, nurse) = (Fixture::new(), nurse());
    let patients = [fixture.patient("Ada"), fixture.patient("Eve")];
    for patient in patients.iter().cycle().take(PAGE + 2) {
        let text = format!(
            r#"{{"resourceType":"Communication","status":"completed","identifier":[{{"value":"C"}}],
            "subject":{{"reference":"Patient/{patient}"}}}}"#
        );
        fixture.enter(FhirResourceType::Communication, &text);
    }
    let fixture = Fixture::on(fixture.dir, fixture.rows);
    let pairs = [("identifier".to_owned(), "C".to_owned())];
    let search = FhirSearch::read(Some(FhirResourceType::Communication), &pairs, true).expect("a search");
    let total = || search.perform(&fixture.records, context(&nurse), &[]).expect("found").total;
    assert_eq!(total(), Some(PAGE + 2));
    fixture.records.erase(context(&nurse), patients[0]).expect("erased");
    assert_eq!(total(), Some(PAGE / 2 + 1));
}

#[test]
fn a_failed_write_leaves_nothing_in_the_search_index() {
    let disk = Arc::new(FailingRows::default());
    let fixture = Fixture::on(Fixture::new().dir, disk.clone());
    let text = r#"{"resourceType":"Patient","identifier":[{"system":"urn:a","value":"7"}]}"#;
    let patient = FhirResource::read(FhirResourceType::Patient, text).expect("a patient");
    disk.is_full.store(true, Ordering::Relaxed);
    let refused = fixture.records.create(context(&nurse()), &Digest::ZERO, patient).expect_err("not written");
    assert_eq!(refused.code(), Code::NodeStore);
    disk.is_full.store(false, Ordering::Relaxed);
    fixture.enter(FhirResourceType::Patient, text);
}

#[test]
fn a_start_and_the_first_searches_read_few_rows() {
    let disk = Arc::new(FailingRows::default());
    let fixture = Fixture::on(Fixture::new().dir, disk.clone());
    for number in 0..200 {
        fixture.vaccine_of_lot(fixture.patient(&format!("Name{number:03}")), &format!("L{number}"));
    }
    disk.rows_read.store(0, Ordering::Relaxed);
    let fixture = Fixture::on(fixture.dir, fixture.rows);
    assert_eq!(fixture.count(FhirResourceType::Patient, "name", "name007"), 1);
    assert_eq!(fixture.count(FhirResourceType::Immunization, "identifier", "dose-L7"), 1);
    let contacts = fixture.records.count_contacts(&[MemberId(1)].into(), &[], &["l7"]).expect("counted");
    assert_eq!(contacts.values().map(|counts| counts.affected).sum::<u64>(), 1);
    let rows_read = disk.rows_read.load(Ordering::Relaxed);
    assert!(rows_read < 100, "{rows_read}");
}

#[derive(Default)]
struct FailingRows {
    rows: InMemoryRowStore,
    is_full: AtomicBool,
    rows_read: AtomicUsize,
}

impl RowStore for FailingRows {
    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.rows_read.fetch_add(1, Ordering::Relaxed);
        self.rows.get(table, key)
    }

    fn from(&self, table: &'static str, key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        self.rows.from(table, key, limit).inspect(|rows| _ = self.rows_read.fetch_add(rows.len(), Ordering::Relaxed))
    }

    fn last(&self, table: &'static str, end: Option<&[u8]>, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.rows.last(table, end, limit)
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        if self.is_full.load(Ordering::Relaxed) { Err(NodeError::new(Code::NodeStore)) } else { self.rows.put(changes) }
    }
}

#[test]
fn a_prescription_of_the_first_row_format_keeps_its_stop_and_counts_only_handovers() {
    use crate::tables::PRESCRIPTIONS;
    use FhirResourceType::{MedicationDispense, MedicationRequest};
    use serde_json::json;
    let fixture = Fixture::new();
    let patient = fixture.patient("Lin");
    let enter = |kind: FhirResourceType, rest: &str| {
        let about =
            format!(r#""subject":{{"reference":"Patient/{patient}"}},"medicationCodeableConcept":{{"text":"A"}}"#);
        fixture.enter(kind, &format!(r#"{{"resourceType":"{}",{about},{rest}}}"#, kind.name()))
    };
    let id = enter(MedicationRequest, r#""status":"active","intent":"order","reportedBoolean":true"#);
    let filled = format!(r#""authorizingPrescription":[{{"reference":"MedicationRequest/{id}"}}]"#);
    for status in ["completed", "preparation"] {
        enter(MedicationDispense, &format!(r#""status":"{status}","quantity":{{"value":3,"unit":"TAB"}},{filled}"#));
    }
    fixture.records.stop_prescription(context(&nurse()), id, "Allergy").expect("stopped");
    let old = json!({ "order": { "status": "stopped", "identity": "RX1" }, "fills": [{ "value": 6, "unit": "TAB" }] });
    let lines = fixture.records.transaction(|storage| {
        storage.metadata(patient)?.expect("the patient").save_row(storage.tx, PRESCRIPTIONS, id, &old)?;
        storage.prescriptions(context(&nurse()), patient, &|_| Ok(true))
    });
    let line = lines.expect("upgraded").pop().expect("a line");
    let fills: Vec<_> = line.fills.iter().map(|fill| fill.value).collect();
    let found = json!([line.stop.map(|stop| stop.reason), line.order.status, line.order.is_reported, fills]);
    assert_eq!(found, json!(["Allergy", "active", true, [3.0]]));
}
