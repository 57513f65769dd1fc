//! Tests in-memory records against an attacker who has the rows but not all of the keys.

#![expect(clippy::expect_used, reason = "tests")]

use super::*;
use crate::{
    api::caller::Purpose,
    ledger::{
        folder::{self, Folder},
        rows::MemoryRows,
    },
};
use medproof_core::{hash::Digest, identity::MemberId};
use std::{
    fs,
    os::unix::fs::PermissionsExt,
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

const NOW: UnixMillis = UnixMillis(1_800_000_000_000);
const CONFIG: config::Records = config::Records { window_minutes: 15, keep_days: 0 };
const TABLES: [&str; 4] = [storage::TABLE, RECORD, ACCESS, due::TABLE];

struct Desk {
    place: tempfile::TempDir,
    rows: Arc<dyn Rows>,
    records: Arc<Records>,
}

impl Desk {
    fn new() -> Self {
        let place = tempfile::tempdir().expect("a folder");
        Folder::new(place.path()).create().expect("made");
        Self::on(place, Arc::new(MemoryRows::default()))
    }

    fn on(place: tempfile::TempDir, rows: Arc<dyn Rows>) -> Self {
        let records = Records::open(&Folder::new(place.path()), Arc::clone(&rows), CONFIG);
        Self { place, rows, records }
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
        let entries = fs::read_dir(Folder::new(self.place.path()).keys()).expect("read");
        let mut names: Vec<String> =
            entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    fn enter(&self, kind: Kind, text: &str) -> Id {
        let resource = Resource::read(kind, text).expect("a resource");
        self.records.create(by(&nurse()), &Digest::ZERO, resource).expect("entered").id
    }

    fn patient(&self, name: &str) -> Id {
        self.enter(Kind::Patient, &format!(r#"{{"resourceType":"Patient","name":[{{"text":"{name}"}}]}}"#))
    }

    fn vaccine(&self, patient: Id) -> Id {
        let text = format!(
            r#"{{"resourceType":"Immunization","status":"completed","vaccineCode":{{"text":"MMR"}},
            "occurrenceDateTime":"2026-12-18","patient":{{"reference":"Patient/{patient}"}}}}"#
        );
        self.enter(Kind::Immunization, &text)
    }

    fn read(&self, kind: Kind, id: Id) -> std::result::Result<String, &'static str> {
        let kept = self.records.read(by(&nurse()), kind, id, None);
        kept.map(|kept| kept.resource.text().to_owned()).map_err(|fault| fault.code().as_str())
    }

    fn enter_fault(&self) -> &'static str {
        let text = r#"{"resourceType":"Patient","name":[{"text":"New"}]}"#;
        let resource = Resource::read(Kind::Patient, text).expect("a resource");
        self.records.create(by(&nurse()), &Digest::ZERO, resource).map_or_else(|fault| fault.code().as_str(), |_| "")
    }

    fn copy_of_rows(&self) -> Arc<dyn Rows> {
        let copy = MemoryRows::default();
        copy.put(self.all_rows()).expect("written");
        Arc::new(copy)
    }

    fn all_rows(&self) -> Vec<Change> {
        let rows =
            |table| self.rows.from(table, &[], usize::MAX).expect("read").into_iter().map(move |row| (table, row));
        let rows = TABLES.into_iter().flat_map(rows);
        rows.map(|(table, (key, value))| Change { table, key, value: Some(value) }).collect()
    }
}

fn by(caller: &Caller) -> By<'_> {
    By { caller, now: NOW }
}

fn nurse() -> Caller {
    Caller { subject: "nurse".into(), member: MemberId(1), staff: Vec::new(), purpose: Some(Purpose::Treat) }
}

#[test]
fn rows_say_nothing_without_the_key() {
    let desk = Desk::new();
    let ada = desk.patient("Lovelace");
    desk.vaccine(ada);
    for Change { table, value, .. } in desk.all_rows() {
        let value = value.unwrap_or_default();
        for word in [&b"Lovelace"[..], b"MMR", b"nurse", b"Immunization"] {
            assert!(!value.windows(word.len()).any(|window| window == word), "{table}");
        }
    }
}

#[test]
fn an_old_backup_does_not_bring_the_erased_back() {
    let desk = Desk::new();
    let (ada, eve) = (desk.patient("Lovelace"), desk.patient("Moneypenny"));
    let vaccine = desk.vaccine(ada);
    let backup = desk.copy_of_rows();
    desk.records.erase(by(&nurse()), ada).expect("erased");
    assert_eq!(desk.records.erase(by(&nurse()), ada), Ok(()), "the same call again");
    for (kind, id) in [(Kind::Patient, ada), (Kind::Immunization, vaccine)] {
        assert_eq!(desk.read(kind, id), Err("request.not-found"));
    }
    assert!(desk.read(Kind::Patient, eve).is_ok());
    let left: Vec<_> = desk.all_rows().into_iter().filter(|row| row.key.starts_with(&ada.to_bytes())).collect();
    assert!(left.is_empty() && desk.records.due(UnixMillis(u64::MAX), None).expect("read").is_empty());
    assert_eq!(desk.keys(), ["records-2.key"]);

    // The backup is unreadable even with all remaining keys.
    let desk = Desk::on(desk.place, backup);
    assert_eq!(desk.read(Kind::Patient, ada), Err("record.sealed"));
    let (nurse, part) = (nurse(), Part { from: 0, most: 9, order: Vec::new() });
    let sought = Sought::read(Parameter::Name, None, "money").expect("a name");
    let found = desk.records.find(by(&nurse), Kind::Patient, &sought, &part);
    assert_eq!(found.map(drop).map_err(|fault| fault.code().as_str()), Err("record.sealed"));
    assert_eq!(desk.enter_fault(), "record.sealed");

    // A key file with unsafe permissions is reported instead of being treated as lost, so no readable data is deleted.
    let keys = Folder::new(desk.place.path()).keys();
    let put_back = keys.join("records-1.key");
    folder::write_public(&put_back, b"").expect("written");
    assert_eq!(desk.records.give_up_lost().map_err(|fault| fault.code().as_str()), Err("node.key.mode"));
    fs::remove_file(&put_back).expect("removed");

    // Without a copy of the file, the hospital must start over.
    assert_eq!(desk.records.give_up_lost(), Ok(3));
    assert_eq!(desk.keys(), ["records-2.key", "records-3.key"], "a lost number is not used again");
    let again = desk.patient("Lovelace");
    assert!(desk.read(Kind::Patient, again).is_ok());
    assert_eq!(desk.read(Kind::Patient, eve), Err("request.not-found"));
}

#[test]
fn an_erasure_that_was_cut_off_is_ended_at_the_next_start() {
    let desk = Desk::new();
    let (ada, eve) = (desk.patient("Lovelace"), desk.patient("Moneypenny"));
    desk.records.guard().begin_epoch(0).expect("begun");
    assert_eq!(desk.keys(), ["records-1.key", "records-2.key"]);
    let desk = Desk::on(desk.place, desk.rows).settled();
    assert_eq!(desk.keys(), ["records-2.key"]);
    assert!(desk.read(Kind::Patient, ada).is_ok() && desk.read(Kind::Patient, eve).is_ok());

    // Simulate a crash while the old file was being overwritten. The remains decrypt nothing and block nothing.
    let zeros = Folder::new(desk.place.path()).keys().join("records-1.key");
    folder::write_private(&zeros, format!("{}\n", "0".repeat(64)).as_bytes()).expect("written");
    fs::set_permissions(&zeros, fs::Permissions::from_mode(0o400)).expect("changed");
    let desk = Desk::on(desk.place, desk.rows).settled();
    assert_eq!(desk.keys(), ["records-2.key"]);
    assert!(desk.read(Kind::Patient, ada).is_ok());
}

#[test]
fn a_key_file_that_was_put_back_brings_everybody_back() {
    let desk = Desk::new();
    let ada = desk.patient("Lovelace");
    let file = Folder::new(desk.place.path()).keys().join("records-1.key");
    let away = desk.place.path().join("away");
    fs::rename(&file, &away).expect("moved");
    let desk = Desk::on(desk.place, desk.rows);
    assert_eq!(desk.read(Kind::Patient, ada), Err("record.sealed"));
    fs::rename(&away, &file).expect("moved");
    assert_eq!(desk.records.give_up_lost(), Ok(0));
    assert!(desk.read(Kind::Patient, ada).is_ok());

    // If the file is deleted while the node runs, the node rewrites it from memory.
    fs::remove_file(&file).expect("removed");
    assert_eq!(desk.records.give_up_lost(), Ok(0));
    assert!(file.exists() && desk.read(Kind::Patient, ada).is_ok());
}

#[test]
fn a_row_in_the_place_of_another_does_not_open() {
    let desk = Desk::new();
    let (ada, eve) = (desk.patient("Lovelace"), desk.patient("Moneypenny"));
    for table in [storage::TABLE, RECORD] {
        let row = |id: Id| if table == RECORD { version_key(id, 1) } else { id.to_bytes() };
        let mine = desk.rows.get(table, &row(ada)).expect("read");
        let others = desk.rows.get(table, &row(eve)).expect("read");
        desk.rows.put(vec![Change { table, key: row(ada), value: others }]).expect("written");
        assert_eq!(desk.read(Kind::Patient, ada), Err("record.damaged"), "{table}");
        // Neither a restart nor removing unreadable records may hide the missing patient.
        let folder = Folder::new(desk.place.path());
        let started = Records::open(&folder, Arc::clone(&desk.rows), CONFIG);
        for _ in 0..2 {
            assert_eq!(started.lock().map(drop).map_err(|fault| fault.code().as_str()), Err("record.damaged"));
            assert_eq!(started.give_up_lost().map_err(|fault| fault.code().as_str()), Err("record.damaged"));
        }
        desk.rows.put(vec![Change { table, key: row(ada), value: mine }]).expect("written");
        assert!(desk.read(Kind::Patient, ada).is_ok());
    }
}

#[test]
fn commitments_leave_within_the_window_and_not_all_at_once() {
    let desk = Desk::new();
    let ada = desk.patient("Lovelace");
    for _ in 0..40 {
        desk.vaccine(ada);
    }
    let due = |minutes: u64| desk.records.due(UnixMillis(NOW.0 + minutes * 60_000), None).expect("read").len();
    assert_eq!(due(15), 40);
    // The chance that all 40 fall in the same half is 1 in 2^39.
    assert!((1..40).contains(&due(7)) || (1..40).contains(&due(8)));
}
