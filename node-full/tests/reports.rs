//! Tests the private parts of public reports: limits, metadata removal, permissions, encryption and erasure.

use crate::{
    cli_fixture::CliFixture,
    test_node::{GTIN, TestNode, TestResponse},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_demo::{AUTHORITY, HOSPITAL};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

const NOTE: &str = "The tablets crumble.\n请回电 13800000000";
const PLACE: &str = "Riverside Pharmacy";
const PIXELS: &[u8] = b"compressed \xff\x00 pixels \xff\xd0 of the pack";
const DAY_MS: u64 = 86_400_000;

fn segment(marker: u8, contents: &[u8]) -> Vec<u8> {
    let len = u16::try_from(contents.len() + 2).unwrap();
    [&[0xff, marker], &len.to_be_bytes()[..], contents].concat()
}

/// Builds a JPEG container with two scans, and puts `metadata` before, between and after them.
fn jpeg(width: u16, metadata: &[u8]) -> Vec<u8> {
    let frame = segment(0xc2, &[&[8, 0, 8], &width.to_be_bytes()[..], &[1, 1, 0x11, 0]].concat());
    let scan = [&segment(0xc4, &[0; 17])[..], &segment(0xda, &[1, 1, 0, 0, 0, 0]), PIXELS].concat();
    let tables = segment(0xdb, &[1; 65]);
    [&[0xff, 0xd8], metadata, &tables, &frame, &scan, metadata, &scan, &[0xff, 0xd9], metadata].concat()
}

fn metadata() -> Vec<u8> {
    [segment(0xe1, b"Exif\0\0GPS 31.23N"), segment(0xed, b"Li Lei"), segment(0xfe, b"<script>")].concat()
}

async fn node() -> TestNode {
    TestNode::new(&RateLimits { report: 100_000, ..RateLimits::default() }).await
}

async fn submit(server: &TestNode, mut fields: Value) -> TestResponse {
    fields["code"] = format!("]d201{GTIN}21X").into();
    server.call("POST", "/v1/reports", None, &fields.to_string()).await
}

async fn upload(server: &TestNode, receipt: &Value, photo: Vec<u8>) -> TestResponse {
    let uri = format!("{}/photo?ticket={}", path(receipt), receipt["photo_ticket"].as_str().unwrap());
    server.call_bytes("PUT", &uri, &[("content-type", "image/jpeg")], photo).await
}

/// Files a report with all three parts, and returns its receipt.
async fn full_report(server: &TestNode) -> Value {
    let receipt = submit(server, json!({ "note": NOTE, "place": PLACE, "with_photo": true })).await.json();
    assert_eq!((&receipt["kept"], &receipt["keep_days"]), (&json!(["note", "place"]), &json!(180)));
    assert_eq!(upload(server, &receipt, jpeg(8, &metadata())).await.json()["kept"], json!(["photo"]));
    receipt
}

fn path(receipt: &Value) -> String {
    format!("/v1/reports/{}", receipt["id"].as_str().unwrap())
}

async fn as_qa(server: &TestNode, method: &str, uri: &str) -> TestResponse {
    server.call(method, uri, Some(&server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat)), "").await
}

/// Reads every file below `folder`.
fn files(folder: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let read = |path: PathBuf| if path.is_dir() { files(&path) } else { vec![(path.clone(), fs::read(path).unwrap())] };
    fs::read_dir(folder).unwrap().flat_map(|entry| read(entry.unwrap().path())).collect()
}

fn files_of(data: &Path, receipt: &Value) -> Vec<(PathBuf, Vec<u8>)> {
    let mut found = [files(&data.join("reports")), files(&data.join("keys"))].concat();
    found.retain(|(path, _)| path.to_string_lossy().contains(receipt["id"].as_str().unwrap()));
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn staff_read_the_text_and_a_photo_without_metadata() {
    let server = node().await;
    let report = path(&full_report(&server).await);
    let details = as_qa(&server, "GET", &report).await.json();
    assert_eq!(
        [&details["note"], &details["place"], &details["has_photo"]],
        [&json!(NOTE), &json!(PLACE), &json!(true)]
    );
    let photo = as_qa(&server, "GET", &format!("{report}/photo")).await;
    assert_eq!(photo.body, jpeg(8, &[]));
    for (name, value) in [
        ("content-type", "image/jpeg"),
        ("x-content-type-options", "nosniff"),
        ("cache-control", "no-store"),
        ("content-disposition", "attachment"),
        ("content-security-policy", "sandbox"),
    ] {
        assert!(photo.headers[name].to_str().unwrap().contains(value), "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_plain_reports_are_merged() {
    let server = node().await;
    let plain = submit(&server, json!({})).await.json();
    assert_eq!(plain, json!({ "id": plain["id"] }));
    assert_eq!(submit(&server, json!({ "note": " ", "place": null })).await.json(), plain);
    assert_eq!(as_qa(&server, "GET", &path(&plain)).await.status, 404);
    for note in ["first", "second"] {
        let receipt = submit(&server, json!({ "note": note })).await.json();
        assert!(receipt.get("photo_ticket").is_none());
        assert_eq!(as_qa(&server, "GET", &path(&receipt)).await.json()["note"], note);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_text_is_refused_and_files_no_alert() {
    let server = node().await;
    for (fields, code, detail) in [
        (json!({ "note": "药".repeat(1_001) }), "report.too-long", "note may have at most 1000"),
        (json!({ "place": "x".repeat(201) }), "report.too-long", "place may have at most 200"),
        (json!({ "note": "a\u{1b}[2Jb" }), "request.character", "U+001B"),
        (json!({ "note": "a\u{202e}b" }), "request.character", "U+202E"),
        (json!({ "place": "a\nb" }), "request.character", "U+000A"),
    ] {
        let refused = submit(&server, fields).await;
        assert!(refused.code() == code && refused.text().contains(detail), "{}", refused.text());
    }
    assert_eq!(as_qa(&server, "GET", "/v1/alerts").await.json()["alerts"], json!([]));
    assert_eq!(submit(&server, json!({ "note": "药".repeat(1_000), "place": "💊".repeat(200) })).await.status, 202);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_complete_jpegs_within_the_limits_are_stored() {
    let server = node().await;
    let receipt = submit(&server, json!({ "with_photo": true })).await.json();
    let valid = jpeg(2_048, &[]);
    let mut invalid: Vec<_> = (0..valid.len()).map(|len| valid[..len].to_vec()).collect();
    invalid.extend([b"<svg onload=alert(1)/>".to_vec(), vec![0xff, 0xd8, 0xff, 0xd9], jpeg(2_049, &[]), jpeg(0, &[])]);
    // A second frame could have any size.
    invalid.push(jpeg(8, &segment(0xc0, &[8, 0, 8, 0, 8, 1, 1, 0x11, 0])));
    for photo in invalid {
        assert_eq!(upload(&server, &receipt, photo.clone()).await.code(), "report.photo", "{photo:?}");
    }
    assert_eq!(upload(&server, &receipt, vec![0; (1 << 20) + 1]).await.code(), "request.too-large");
    assert_eq!(as_qa(&server, "GET", &path(&receipt)).await.json()["has_photo"], false);
    assert_eq!(upload(&server, &receipt, valid).await.status, 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_allows_one_photo_for_an_hour() {
    let server = TestNode::created_hours_ago(3).await;
    let (used, late) = (full_report(&server).await, submit(&server, json!({ "with_photo": true })).await.json());
    assert_eq!(upload(&server, &used, jpeg(8, &metadata())).await.status, 200);
    assert_eq!(upload(&server, &used, jpeg(16, &[])).await.code(), "report.ticket");
    let mixed = json!({ "id": late["id"], "photo_ticket": used["photo_ticket"] });
    assert_eq!(upload(&server, &mixed, jpeg(8, &[])).await.code(), "report.ticket");
    server.node.clock().set(UnixMillis(server.now_ms() + 3_600_001));
    assert_eq!(upload(&server, &late, jpeg(8, &[])).await.code(), "report.ticket");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_own_staff_and_regulators_have_access_and_it_is_audited() {
    use StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Patient, Pharmacist, Qa, Records, Regulator};
    let server = TestNode::region(&RateLimits { report: 100_000, ..RateLimits::default() }).await;
    let receipt = full_report(&server).await;
    let (report, other) = (path(&receipt), MemberId(14));
    let photo = format!("{report}/photo");
    let call = async |member, staff: &[StaffRole], method: &str, uri: &str| {
        server.call(method, uri, Some(&server.token_of(member, staff, PurposeOfUse::Hoperat)), "").await
    };
    for (method, uri) in [("GET", &report), ("GET", &photo), ("DELETE", &report)] {
        assert_eq!(server.call(method, uri, None, "").await.code(), "access.token");
        let wrong_roles = [Nurse, GoodsIn, Records, Auditor, Admin, Machine, Patient, Regulator];
        assert_eq!(call(HOSPITAL, &wrong_roles, method, uri).await.code(), "access.staff-role");
        assert_eq!(call(other, &StaffRole::ALL, method, uri).await.code(), "access.member-other");
        assert_eq!(call(AUTHORITY, &[Qa], method, uri).await.code(), "access.member-other");
    }
    for (member, staff) in [(HOSPITAL, Pharmacist), (HOSPITAL, Qa), (AUTHORITY, Regulator)] {
        assert_eq!(call(member, &[staff], "GET", &report).await.json()["note"], NOTE);
        assert_eq!(call(member, &[staff], "GET", &photo).await.status, 200);
    }
    let inbox = call(other, &[Qa], "GET", "/v1/alerts").await.text();
    assert!(inbox.contains("has_private_parts") && !inbox.contains("crumble") && !inbox.contains(PLACE), "{inbox}");
    assert_eq!(call(AUTHORITY, &[Regulator], "DELETE", &report).await.status, 204);
    server.app.audit.flush(UnixMillis(server.now_ms())).unwrap();
    let (log, id) = (server.app.audit.export(0).unwrap(), receipt["id"].as_str().unwrap());
    for entry in [
        format!(r#""tester@13","action":"read report {id}","decision":"done""#),
        format!(r#""tester@1","action":"read report photo {id}","decision":"done""#),
        format!(r#""tester@1","action":"erase report {id}","decision":"done""#),
        r#""tester@14","action":"read report","decision":"refused""#.to_owned(),
    ] {
        assert!(log.contains(&entry), "{entry}\n{log}");
    }
    assert!(!log.contains("crumble") && !log.contains(PLACE));
}

#[tokio::test(flavor = "multi_thread")]
async fn files_are_encrypted_and_copies_are_unreadable_after_erasure() {
    let server = node().await;
    let log_size = server.node.view().log_size();
    let (erased, other) = (full_report(&server).await, full_report(&server).await);
    let data = server.node.folder().path();
    assert_eq!(server.node.view().log_size(), log_size);
    let copies = files_of(data, &erased);
    assert_eq!(copies.len(), 3);
    for (file, bytes) in [files(&data.join("reports")), files(&data.join("keys"))].concat() {
        for clear in [b"crumble", PLACE.as_bytes(), PIXELS, b"GPS 31"] {
            assert!(!bytes.windows(clear.len()).any(|window| window == clear), "{}", file.display());
        }
    }
    // A second name for the key's file shows that its contents are overwritten, not merely unlinked.
    let (key_file, key) = copies.iter().find(|(file, _)| file.starts_with(data.join("keys"))).unwrap();
    fs::hard_link(key_file, data.join("link")).unwrap();
    for _ in 0..2 {
        assert_eq!(as_qa(&server, "DELETE", &path(&erased)).await.status, 204);
    }
    assert!(files_of(data, &erased).is_empty());
    assert_ne!(&fs::read(data.join("link")).unwrap(), key);
    assert_eq!(upload(&server, &erased, jpeg(8, &[])).await.code(), "report.ticket");
    for (file, bytes) in copies.iter().filter(|(file, _)| file != key_file) {
        fs::write(file, bytes).unwrap();
    }
    let server = server.restarted().await;
    for part in ["", "/photo"] {
        assert_eq!(as_qa(&server, "GET", &(path(&erased) + part)).await.status, 404);
        assert_eq!(as_qa(&server, "GET", &(path(&other) + part)).await.status, 200);
    }
    assert_eq!(as_qa(&server, "GET", "/v1/alerts").await.json()["alerts"].as_array().unwrap().len(), 2);
    for unknown in ["0000000000000001-0000000000000001", "..%2Fstore"] {
        assert_eq!(as_qa(&server, "DELETE", &format!("/v1/reports/{unknown}")).await.status, 404);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn private_parts_are_erased_after_180_days() {
    let server = TestNode::created_hours_ago(181 * 24).await;
    let old = full_report(&server).await;
    server.node.clock().set(UnixMillis(server.now_ms() + 2 * DAY_MS));
    let recent = full_report(&server).await;
    let server = server.restarted().await;
    assert_eq!(as_qa(&server, "GET", &path(&old)).await.status, 404);
    let task = tokio::spawn(Arc::clone(&server.app.services).run_maintenance());
    let data = server.node.folder().path();
    let last_file = data.join("reports/photos").join(old["id"].as_str().unwrap());
    for _ in 0..1_200 {
        if !last_file.exists() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    task.abort();
    assert_eq!((files_of(data, &old).len(), files_of(data, &recent).len()), (0, 3));
}

#[tokio::test(flavor = "multi_thread")]
async fn full_storage_never_blocks_a_report() {
    let server = node().await;
    let pending = submit(&server, json!({ "with_photo": true })).await.json();
    let data = server.node.folder().path();
    let everything = json!({ "note": NOTE, "with_photo": true });
    for (age_days, mib, has_room) in [(0, 64, false), (2, 64, true), (2, 512, false)] {
        let filler = data.join(format!("reports/photos/{:016x}-{:016x}", server.now_ms() - age_days * DAY_MS, 0));
        fs::File::create(&filler).unwrap().set_len(mib << 20).unwrap();
        let receipt = submit(&server, everything.clone()).await.json();
        assert_eq!((&receipt["kept"], receipt.get("photo_ticket").is_some()), (&json!(["note"]), has_room));
        if !has_room {
            assert_eq!(upload(&server, &pending, jpeg(8, &[])).await.code(), "report.photos-full");
        }
        fs::remove_file(filler).unwrap();
    }
    for number in 0..10_000 {
        fs::File::create(data.join(format!("keys/reports/{number}"))).unwrap();
    }
    let receipt = submit(&server, everything).await.json();
    assert_eq!(receipt, json!({ "id": receipt["id"] }));
    assert!(as_qa(&server, "GET", "/v1/alerts").await.text().contains(receipt["id"].as_str().unwrap()));
}

#[tokio::test(flavor = "multi_thread")]
async fn photos_have_their_own_quota() {
    let server = TestNode::new(&RateLimits { report: 4, ..RateLimits::default() }).await;
    let receipt = full_report(&server).await;
    let mut codes = Vec::new();
    for _ in 0..10 {
        codes.push(upload(&server, &receipt, Vec::new()).await.code());
    }
    assert!(codes.iter().any(|code| code == "access.limit"), "{codes:?}");
    assert_eq!(submit(&server, json!({})).await.status, 202);
}

#[test]
fn the_command_erases_and_neither_log_nor_backup_has_the_files() {
    let cli = CliFixture::new();
    let log = fs::File::create(cli.file("log")).unwrap();
    let node = cli.run_with(|command| command.stderr(log));
    let run: Value = serde_json::from_slice(&fs::read(cli.data().join("run.json")).unwrap()).unwrap();
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let request = agent.post(format!("{}/v1/reports", run["api"].as_str().unwrap())).content_type("application/json");
    let mut response = request.send(json!({ "code": "", "note": NOTE }).to_string()).unwrap();
    let receipt: Value = serde_json::from_str(&response.body_mut().read_to_string().unwrap()).unwrap();
    let id = receipt["id"].as_str().unwrap();
    assert_eq!(files_of(&cli.data(), &receipt).len(), 2);
    cli.json(&["backup", &cli.file("backup")]);
    assert!(files(Path::new(&cli.file("backup"))).iter().all(|(file, _)| !file.to_string_lossy().contains(id)));
    cli.json(&["report", "erase", id]);
    assert!(files_of(&cli.data(), &receipt).is_empty());
    assert!(!cli.call(&["report", "erase", "mistyped"]).status.success());
    node.stop();
    let log = fs::read_to_string(cli.file("log")).unwrap();
    assert!(!log.is_empty() && !log.contains("crumble"), "{log}");
}
