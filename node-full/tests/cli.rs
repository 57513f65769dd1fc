//! End-to-end tests of the command line: creating a data folder, running a node, following a medicine from manufacturer
//! to ward, and verifying proofs offline.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::{
    cli_fixture::{CliFixture, GTIN},
    servers::free_address,
};
use medproof_tests::suites;
use serde_json::Value;
use std::{
    fs,
    net::SocketAddr,
    path::Path,
    process::{Output, Stdio},
    time::{Duration, Instant},
};

fn scan(serial: &str) -> String {
    format!("(01){GTIN}(21){serial}")
}

fn code(output: &Output) -> Option<i32> {
    output.status.code()
}

/// Follows a patient's record from dispensing to the offline verification of selected fields.
#[test]
fn dispensed_record_is_disclosed_and_verified_offline() {
    let cli = CliFixture::new();
    let config = fs::read_to_string(cli.data().join("config.toml")).expect("read");
    let records = "[records]\nwindow_minutes = 0\nkeep_days = 0\n";
    fs::write(cli.data().join("config.toml"), config + records).expect("written");
    let node = cli.run();
    cli.add_medicine();
    cli.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "A1"]);
    let added = cli.json(&["patient", "add", "--family", "张", "--given", "伟", "--identifier", "urn:ward|7"]);
    let patient = added["id"].as_str().expect("a name");
    assert_eq!(cli.json(&["patient", "find", "zw"])["total"], 1);
    assert_eq!(cli.json(&["patient", "find", "--identifier", "7"])["entry"][0]["resource"]["id"], patient);
    cli.json(&["patient", "dispense", patient, &scan("A1")]);
    for nowhere in ["A1", "4711"] {
        assert_eq!(code(&cli.call(&["query", &scan(nowhere), "--purpose", "buyer"])), Some(4));
    }
    // A dispensed pack cannot be dispensed again.
    assert_eq!(code(&cli.call(&["patient", "dispense", patient, &scan("A1")])), Some(1));
    let shown = cli.json(&["patient", "show", patient]);
    let records = shown["records"].as_array().expect("a list");
    assert_eq!((records.len(), &records[0]["contained"][0]["batch"]["lotNumber"]), (1, &"L1".into()));

    let record = format!("MedicationDispense/{}", records[0]["id"].as_str().expect("a name"));
    let files = ["part.mpdisc", "part.mproof", "data/anchor.mpanchor"].map(|name| cli.file(name));
    let [part, proof, anchor] = &files;
    let verify = ["verify", "--record", part, "--proof", proof, "--anchor", anchor];
    let until = Instant::now() + Duration::from_secs(60);
    loop {
        cli.json(&["patient", "disclose", &record, "status", "contained[0].batch", "--out", part, "--proof", proof]);
        if code(&cli.call(&verify)) == Some(0) {
            break;
        }
        assert!(Instant::now() < until, "the commitment does not reach the ledger");
        std::thread::sleep(Duration::from_millis(500));
    }
    let fields = cli.json(&verify)["fields"].clone();
    assert_eq!(
        (&fields["contained[0].batch.lotNumber"], fields.as_object().map(|all| all.len())),
        (&"L1".into(), Some(3))
    );
    let about_another = ["verify", "--record", part, "--proof", &cli.file("pack.mproof"), "--anchor", anchor];
    cli.json(&["prove", &scan("A1"), "--out", &cli.file("pack.mproof")]);
    assert_eq!(code(&cli.call(&about_another)), Some(1));

    let reached = cli.json(&["patient", "with-lot", GTIN, "L1"]);
    assert_eq!((&reached["patients"][0]["patient"]["id"], reached["patients"][1].is_null()), (&patient.into(), true));
    let invited = cli.json(&["patient", "invite", patient]);
    assert!(invited["link"].as_str().is_some_and(|link| link.contains("/my/#code=")));

    let accesses = cli.json(&["patient", "accesses", patient]);
    assert!(accesses["accesses"].as_array().is_some_and(|entries| entries.len() > 5));
    cli.json(&["patient", "erase", patient]);
    assert_eq!(code(&cli.call(&["patient", "show", patient])), Some(1));
    assert_eq!(code(&cli.call(&verify)), Some(0), "what was handed out stays true");
    node.stop();
}

/// Follows a medicine from an empty data folder to a proof that is verified offline (node acceptance test 1).
#[test]
fn a_medicine_goes_from_the_maker_to_the_ward_and_is_proved_offline() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    let serials = cli.file("serials");
    let created =
        cli.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "--count", "10000", "--out", &serials]);
    assert_eq!(created["count"], 10_000);
    let serials: Vec<String> = fs::read_to_string(&serials).expect("serials").lines().map(scan).collect();
    assert_eq!(serials.len(), 10_000);
    let (first, shipped) = (serials[0].as_str(), cli.file("shipped"));
    fs::write(&shipped, serials[..200].join("\n")).expect("written");

    assert_eq!(cli.json(&["pack", "ship", "--to", "1", "--file", &shipped])["done"], 200);
    assert_eq!(code(&cli.call(&["query", first, "--purpose", "dispenser"])), Some(3));
    assert_eq!(cli.json(&["pack", "receive", "--file", &shipped])["done"], 200);
    let before = cli.file("before.mproof");
    // A bare file name is relative to the working directory.
    let mut prove = cli.command(&["prove", first, "--out", "before.mproof"]);
    assert!(prove.current_dir(cli.folder.path()).status().expect("ran").success());
    assert_eq!(cli.json(&["pack", "dispense", first])["done"], 1);
    let twice = cli.call(&["pack", "dispense", first]);
    assert_eq!(code(&twice), Some(1));
    assert!(String::from_utf8_lossy(&twice.stderr).contains("given out"), "{twice:?}");
    let after = cli.file("after.mproof");
    cli.json(&["prove", first, "--out", &after]);
    let steps = cli.json(&["query", first, "--purpose", "holder"])["timeline"]["steps"].clone();
    let names: Vec<_> = steps.as_array().expect("steps").iter().map(|step| step["name"].clone()).collect();
    assert_eq!(names, ["pack-register", "ship", "receive", "dispense"]);
    assert!(cli.data().join("run.json").exists() && cli.data().join("newest.header").exists());
    node.stop();
    assert!(!cli.data().join("run.json").exists());

    let anchor = cli.data().join("anchor.mpanchor").display().to_string();
    let verify = |proof: &str, scan: &str, purpose: &str| {
        code(&cli.call(&["verify", "--anchor", &anchor, "--scan", scan, "--proof", proof, "--purpose", purpose]))
    };
    assert_eq!(verify(&before, first, "dispenser"), Some(0));
    assert_eq!(verify(&after, first, "dispenser"), Some(4));
    assert_eq!(verify(&after, first, "holder"), Some(0));
    // Verifying the proof against a different pack's code gives the verdict "cannot tell" (exit code 6).
    assert_eq!(verify(&after, &serials[1], "holder"), Some(6));
    let bytes = fs::read(&after).expect("a proof");
    for offset in [bytes.len() / 3, bytes.len() / 2, bytes.len() - 1] {
        let mut changed = bytes.clone();
        changed[offset] ^= 1;
        let changed_file = cli.file("changed.mproof");
        fs::write(&changed_file, changed).expect("written");
        assert_eq!(verify(&changed_file, first, "holder"), Some(6), "byte {offset}");
    }
}

#[test]
fn rejected_items_are_listed_and_the_rest_are_recorded() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    let mut register = cli.command(&["pack", "register", "--product", GTIN, "--lot", "L1", "--file", "-"]);
    let mut child = register.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().expect("started");
    std::io::Write::write_all(child.stdin.as_mut().expect("a pipe"), b"A1\nA2\n").expect("written");
    drop(child.stdin.take());
    assert!(child.wait().expect("ended").success());
    let sent = cli.call(&["pack", "ward-issue", &scan("A1"), &scan("nobody"), &scan("A2")]);
    let text = String::from_utf8_lossy(&sent.stdout).into_owned();
    assert_eq!(code(&sent), Some(1), "{text}");
    assert!(text.contains("Issued 2 of 3 items to a ward") && text.contains("\n2: "), "{text}");
    let listed = cli.json(&["medicine", "list", "amxl"]);
    assert_eq!(listed["total"], 1);
    assert_eq!(cli.json(&["medicine", "show", GTIN])["lots"][0]["lot"], "L1");
    assert_eq!(cli.json(&["member", "list"])["members"][0]["member"], 1);
    let log = cli.file("audit.log");
    cli.json(&["audit", "export", "--out", &log]);
    assert_eq!(cli.json(&["audit", "verify", &log])["entries"], 4);
    let changed = fs::read_to_string(&log).expect("a log").replacen("cli@1", "you@1", 1);
    fs::write(&log, changed).expect("written");
    assert_eq!(code(&cli.call(&["audit", "verify", &log])), Some(1));
    // Commands that need the ledger's file fail, and report that a running node has it open.
    for arguments in [&["fsck"][..], &["restore", &cli.file("b")], &["run"]] {
        let refused = cli.call(arguments);
        assert_eq!(code(&refused), Some(1));
        assert!(String::from_utf8_lossy(&refused.stderr).contains("A node is running on this folder"), "{refused:?}");
    }
    assert_eq!(cli.json(&["doctor"])["running"], true);
    node.stop();
}

/// Checks that our own and third-party EPCIS documents are stored, anchored in the ledger and provable, and that an
/// invalid document stores nothing.
#[test]
fn capture_reports_the_outcome_of_each_event() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    let event = |serial: &str, step: &str, disposition: &str, action: &str| {
        serde_json::json!({
            "type": "ObjectEvent", "eventTime": "2026-01-05T10:00:00.000Z", "eventTimeZoneOffset": "+00:00",
            "action": action, "bizStep": step, "disposition": disposition,
            "epcList": [format!("https://id.gs1.org/01/{GTIN}/21/{serial}")],
        })
    };
    let write = |name: &str, events: &[Value]| {
        let document = serde_json::json!({
            "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"], "type": "EPCISDocument",
            "schemaVersion": "2.0", "creationDate": "2026-01-05T10:00:00.000Z", "epcisBody": { "eventList": events },
        });
        fs::write(cli.file(name), document.to_string()).expect("written");
        cli.file(name)
    };
    let mut created = event("A1", "commissioning", "active", "ADD");
    created["ilmd"] = serde_json::json!({ "cbvmda:lotNumber": "L1" });
    let good = write("good.json", &[created, event("nobody", "storing", "in_progress", "OBSERVE")]);
    let output = cli.call(&["capture", &good]);
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(code(&output), Some(0), "{text}{}", String::from_utf8_lossy(&output.stderr));
    assert!(text.contains("2 of 2 events of 1 documents are stored."), "{text}");
    assert!(text.contains("/eventList/0: 600 pack-register"), "{text}");
    assert!(text.contains("/eventList/1: Stored only: "), "{text}");
    assert_eq!(code(&cli.call(&["query", &scan("A1"), "--purpose", "dispenser"])), Some(0));
    let chinese = cli.command(&["capture", &good]).env("LANG", "zh_CN.UTF-8").output().expect("ran");
    assert!(String::from_utf8_lossy(&chinese.stdout).contains("仅存储"), "{chinese:?}");

    let unknown = write("unknown.json", &[event("nobody", "destroying", "destroyed", "DELETE")]);
    let output = cli.call(&["capture", &unknown]);
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(code(&output) == Some(1) && text.contains("/eventList/0: The event was not applied: "), "{output:?}");

    let packing = serde_json::json!({
        "type": "AggregationEvent", "eventTime": "2026-01-05T11:00:00Z", "eventTimeZoneOffset": "+00:00",
        "action": "ADD", "parentID": "urn:epc:id:sgtin:9504000.500151.C1",
        "childEPCs": [format!("https://id.gs1.org/01/{GTIN}/21/A1")],
    });
    cli.json(&["capture", &write("packing.json", &[packing])]);
    for (serial, expected) in [("C1", "registered"), ("C2", "unknown-product")] {
        let output = cli.call(&["query", "--json", &format!("(01)59504000001518(21){serial}")]);
        assert_eq!(serde_json::from_slice::<Value>(&output.stdout).expect("JSON")["axes"]["identifier"], expected);
    }

    let bad = write("bad.json", &[event("A1", "dispensing", "dispensed", "NOTHING")]);
    let refused = cli.command(&["capture", &good, &bad, "--json"]).output().expect("ran");
    assert_eq!(code(&refused), Some(1));
    let view: Value = serde_json::from_slice(&refused.stdout).expect("JSON");
    assert_eq!((&view["stored"], &view["documents"][0]["job"]["success"]), (&2.into(), &true.into()), "{view}");
    let pointer = &view["documents"][1]["problem"]["errors"][0]["pointer"];
    assert_eq!(pointer, "/epcisBody/eventList/0/action", "{view}");
    let people = cli.call(&["capture", &bad]);
    assert!(String::from_utf8_lossy(&people.stdout).contains("/eventList/0/action: "), "{people:?}");
    assert_eq!(code(&cli.call(&["capture", &cli.file("nothing.json")])), Some(1));
    capture_suite(&cli);
    let proofs = [0, 1].map(|event| {
        let id = view["documents"][0]["job"]["events"][event]["eventID"].as_str().expect("an identifier");
        let file = cli.file(&format!("event-{event}"));
        cli.json(&["prove", id, "--event", "--out", &file]);
        file
    });
    node.stop();
    let anchor = cli.data().join("anchor.mpanchor").display().to_string();
    let verify = |proof: &str| cli.call(&["verify", "--anchor", &anchor, "--event", "--proof", proof]);
    for proof in &proofs {
        let output = verify(proof);
        assert!(
            code(&output) == Some(0) && String::from_utf8_lossy(&output.stdout).contains("is anchored"),
            "{output:?}"
        );
    }
    let text = fs::read_to_string(&proofs[1]).expect("a proof");
    fs::write(&proofs[1], text.replace("nobody", "n0body")).expect("written");
    let output = verify(&proofs[1]);
    let text = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(code(&output) == Some(1) && text.starts_with("The ledger does not have this event"), "{output:?}");
}

/// Captures each of the EPCIS standard's example files, if they are present.
fn capture_suite(cli: &CliFixture) {
    for folder in ["json-documents", "json-events"] {
        let Some(folder) = suites::find(&format!("epcis/capture/{folder}")) else { continue };
        let entries = fs::read_dir(folder).expect("a folder");
        let mut files: Vec<String> =
            entries.map(|entry| entry.expect("an entry").path().display().to_string()).collect();
        files.retain(|file| file.ends_with(".json") || file.ends_with(".jsonld"));
        let mut arguments = vec!["capture"];
        arguments.extend(files.iter().map(String::as_str));
        let view = cli.json(&arguments);
        assert_eq!((&view["stored"], view["documents"].as_array().map(Vec::len)), (&view["count"], Some(files.len())));
    }
}

#[test]
fn a_backup_is_restored_and_damage_is_found() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    let hot = cli.file("hot");
    let height = cli.json(&["backup", &hot])["height"].clone();
    assert!(height.as_u64() >= Some(2));
    let again = cli.call(&["backup", &hot]);
    assert_eq!(code(&again), Some(1));
    assert!(String::from_utf8_lossy(&again.stderr).starts_with("The ledger was not copied\n"), "{again:?}");
    node.stop();
    let backup = cli.file("backup");
    assert!(cli.json(&["backup", &backup])["height"].as_u64() >= height.as_u64());
    assert!(cli.json(&["fsck"])["checked"].as_u64().is_some_and(|checked| checked > 10));
    let ledger = cli.data().join("ledger.redb");
    fs::remove_file(&ledger).expect("removed");
    assert_eq!(cli.json(&["restore", &hot])["height"], height);
    fs::remove_file(&ledger).expect("removed");
    cli.json(&["restore", &backup]);
    assert_eq!(cli.json(&["doctor"])["well"], true);
    let (mark, hidden) = (cli.data().join("signing/signing.state"), cli.file("signing.state"));
    fs::rename(&mark, &hidden).expect("moved");
    let found = cli.call(&["doctor"]);
    assert_eq!(code(&found), Some(1));
    assert!(String::from_utf8_lossy(&found.stdout).contains("- signing: This validator does not sign"), "{found:?}");
    fs::rename(&hidden, &mark).expect("moved back");
    let node = cli.run();
    assert_eq!(cli.json(&["medicine", "list"])["total"], 1);
    node.stop();
    damage(&ledger);
    let found = cli.call(&["fsck"]);
    assert_eq!(code(&found), Some(1), "{found:?}");
    let text = String::from_utf8_lossy(&found.stdout).into_owned();
    assert!(text.contains("has changed since it was written (`page-"), "{text}");
    let refused = cli.command(&["run"]).env("LANG", "zh_CN.UTF-8").output().expect("ran");
    let text = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(text.starts_with("账本已损坏") && text.contains("恢复备份"), "{text}");
}

#[test]
fn older_ledger_is_migrated_and_newer_ledger_is_rejected() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    node.stop();
    let ledger = cli.data().join("ledger.redb");
    let folder = medproof_basics::folder::DataFolder::new(cli.data());
    let key = medproof_ledger::node::store_key(&folder).expect("a key");
    medproof_store::downgrade_store(&ledger, &key).expect("an older ledger");
    let (mut refused, mut text) = (cli.call(&["run"]), String::new());
    for _ in 0..1_200 {
        text = String::from_utf8_lossy(&refused.stderr).into_owned();
        // Retry while the ledger is reported as locked. A child process forked by another test inherits this test's
        // open files, and keeps them locked until it calls `exec`.
        if !text.starts_with("Another process has the ledger open") {
            break;
        }
        std::thread::sleep(Duration::from_millis(50));
        refused = cli.call(&["run"]);
    }
    assert!(code(&refused) == Some(1) && text.contains("An older program wrote this ledger"), "{text}");
    assert!(text.contains("medproof migrate"), "{text}");
    let done = cli.json(&["migrate"]);
    assert_eq!((&done["from"], &done["version"]), (&1.into(), &medproof_store::STORE_VERSION.0.into()));
    assert!(done["backup"].as_str().is_some_and(|backup| Path::new(backup).exists()));
    assert_eq!(cli.json(&["migrate"])["from"], Value::Null, "nothing is left to do");
    assert_eq!(cli.json(&["fsck"])["damage"], serde_json::json!([]));
    let node = cli.run();
    assert_eq!(cli.json(&["medicine", "list"])["total"], 1);
    node.stop();
    set_version(&ledger, 9);
    for command in ["run", "migrate", "fsck", "doctor"] {
        let refused = cli.call(&[command]);
        let text = [refused.stdout.as_slice(), &refused.stderr].concat();
        let text = String::from_utf8_lossy(&text).into_owned();
        assert!(code(&refused) == Some(1) && text.contains("Install the newer `medproof`"), "{command}: {text}");
    }
    let chinese = cli.command(&["run"]).env("LANG", "zh_CN.UTF-8").output().expect("ran");
    assert!(String::from_utf8_lossy(&chinese.stderr).starts_with("此账本由更新的程序写入"));
}

/// Overwrites the format version in both copies of the ledger's file header, and updates their checksums.
fn set_version(path: &Path, version: u16) {
    let mut bytes = fs::read(path).expect("a file");
    for copy in bytes[..8_192].as_chunks_mut::<4_096>().0 {
        copy[8..10].copy_from_slice(&version.to_be_bytes());
        let sum = medproof_core::hash::sha256(&copy[..98]);
        copy[98..130].copy_from_slice(&sum.0);
    }
    fs::write(path, bytes).expect("written");
}

#[test]
fn members_keys_trades_and_recalls_are_managed_on_the_command_line() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    cli.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "A1", "A2", "A3"]);
    let created = cli.json(&["keys", "new", "--member", "2"]);
    let (key, signature) =
        (created["public"].as_str().expect("a key"), created["signature"].as_str().expect("a signature"));
    let names = ["--name-zh", "批发", "--name-en", "Wholesale"];
    let add = ["member", "add", "2", "--role", "wholesaler", "--key", key, "--signature", signature];
    cli.json(&[&add[..], &names].concat());
    cli.json(&["member", "roles", "2", "--role", "wholesaler", "--role", "pharmacy"]);
    cli.json(&["member", "suspend", "2", "--reason", "2"]);
    assert_eq!(cli.json(&["member", "list"])["members"][1]["state"], "suspended");
    cli.json(&["member", "resume", "2"]);
    cli.json(&[&["member", "rename", "2", "--domain", "shop.example"][..], &names].concat());
    let second = cli.json(&["member", "list"])["members"][1].clone();
    assert_eq!((&second["roles"][1], &second["domains"][0]), (&"pharmacy".into(), &"shop.example".into()));

    let document = cli.file("document.json");
    fs::write(&document, r#"{"packs":3}"#).expect("written");
    let step = |step: &str, more: &[&str]| {
        let taken = cli.json(&[&["order", "add", step, "--with", "2", "--document", &document], more].concat());
        taken["trade"].as_str().expect("an id").to_owned()
    };
    let order = step("order", &[]);
    let advice = step("despatch-advice", &["--follows", &order]);
    assert_eq!(cli.json(&["order", "list"])["steps"][0]["follows"], order.as_str());
    cli.json(&["pack", "ship", "--to", "1", "--trade", &advice, &scan("A1"), &scan("A2")]);
    let count = ["--advice", &advice, &scan("A1"), &scan("A3")];
    let found = cli.call(&[&["delivery", "check"], &count[..]].concat());
    let text = String::from_utf8_lossy(&found.stdout).into_owned();
    assert_eq!(code(&found), Some(1), "{found:?}");
    assert!(text.contains("1 of 2 packs agree") && text.contains("\n-  ") && text.contains("\n+  "), "{text}");
    // A member cannot report a discrepancy in goods that it sent to itself.
    let report = cli.call(&[&["delivery", "report", "--follows", &order], &count[..]].concat());
    assert_eq!(code(&report), Some(1));
    cli.json(&["pack", "receive", "--trade", &advice, &scan("A1"), &scan("A2")]);

    cli.json(&["keys", "rotate"]);
    let keys = cli.json(&["member", "list"])["members"][0]["keys"].clone();
    assert!(keys[0]["revoked_at_ms"].is_u64() && keys[1]["revoked_at_ms"].is_null(), "{keys}");
    let marked = ["keys", "compromised", "1", "--since"];
    let an_hour_ago = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(1)).to_string();
    cli.json(&[&marked[..], &[&an_hour_ago]].concat());
    // A compromise time more than a week in the past needs the validators' approval. The date used here is earlier than
    // everything that the key has signed.
    let (long_ago, request_file) = ([&marked[..], &["2026-01-31T12:00:00Z"]].concat(), cli.file("marked.json"));
    let refused = cli.call(&long_ago);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("--for-approval"), "{refused:?}");
    cli.json(&[&long_ago[..], &["--for-approval", &request_file]].concat());
    assert_eq!(cli.json(&["approval", "sign", &request_file])["complete"], true);
    cli.json(&["approval", "send", &request_file]);
    let key = cli.json(&["member", "list"])["members"][0]["keys"][0].clone();
    assert_eq!(key["compromised_since_ms"], 1_769_860_800_000_u64);
    assert_eq!(code(&cli.call(&["keys", "revoke", "1"])), Some(1));
    let last = cli.call(&["keys", "revoke", "2"]);
    assert!(code(&last) == Some(1) && String::from_utf8_lossy(&last.stderr).contains("keys rotate"), "{last:?}");
    let recalled = cli.json(&["recall", "add", "--product", GTIN, "--lot", "L1", "--severity", "1"]);
    assert_eq!(recalled["impact"]["stock"][0]["packs"], 3);
    assert_eq!(cli.json(&["recall", "list"])["lots"][0]["state"], "recalled");
    let impact = cli.call(&["recall", "impact", "--product", GTIN]);
    assert!(String::from_utf8_lossy(&impact.stdout).contains("with the member  3"), "{impact:?}");
    cli.json(&["recall", "add", "--measure", "lift", "--product", GTIN, "--lot", "L1"]);
    node.stop();
}

/// Runs two validator nodes, where the first has enough voting power for a quorum by itself. Checks that irreversible
/// changes need the validators' manual approval.
#[test]
fn validators_are_added_and_approve_irreversible_changes() {
    let (first, second) = (CliFixture::new(), CliFixture { folder: tempfile::tempdir().expect("a folder") });
    let genesis = first.data().join("genesis.toml").display().to_string();
    second.json(&["init", "--genesis", &genesis]);
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let places = [free_address(), free_address()];
    let configure = |cli: &CliFixture, listen: SocketAddr, peers: &str| {
        let config =
            format!("[api]\nlisten = \"127.0.0.1:0\"\n[consensus]\nlisten = \"{listen}\"\npeers = [{peers}]\n");
        fs::write(cli.data().join("config.toml"), config).expect("written");
        cli.json(&["validator", "own"])
    };
    let own = [configure(&first, places[0], ""), configure(&second, places[1], "")];
    configure(&first, places[0], &own[1]["peer"].to_string());
    configure(&second, places[1], &own[0]["peer"].to_string());
    let (mine, theirs) = (text(&own[0]["key"]), text(&own[1]["key"]));
    let (node, other) = (first.run(), second.run());

    let (request_file, copy) = (first.file("set.json"), first.file("copy.json"));
    let (mine_with, theirs_with) = (format!("{mine}=3"), format!("{theirs}=1"));
    let change = ["validator", "change", "--add", &mine_with, "--add", &theirs_with, "--for-approval", &request_file];
    first.json(&change);
    assert_eq!(code(&first.call(&change)), Some(1), "what others may have signed is not written over");
    fs::copy(&request_file, &copy).expect("copied");
    let shown = first.json(&["approval", "show", &request_file]);
    assert_eq!(
        (&shown["says"]["validators"][0]["power"], &shown["complete"]),
        (&if mine < theirs { 3 } else { 1 }.into(), &false.into())
    );
    let signed = first.json(&["approval", "sign", &request_file]);
    assert_eq!(
        (&signed["signed_power"], &signed["new_missing"], &signed["complete"]),
        (&1.into(), &1.into(), &false.into())
    );
    assert_eq!(code(&first.call(&["approval", "send", &request_file])), Some(1), "the new validator has not signed");
    assert_eq!(second.json(&["approval", "sign", &copy])["signed_power"], 0);
    let sent = first.json(&["approval", "send", &request_file, &copy]);
    assert_eq!(first.json(&["approval", "send", &request_file, &copy]), sent, "sent again it is there already");
    let powers = |place: &CliFixture| {
        let found = place.json(&["validator", "list"]);
        let validators = found["validators"].as_array().expect("validators").clone();
        validators.iter().map(|validator| (text(&validator["key"]), validator["power"].as_u64())).collect::<Vec<_>>()
    };
    let mut expected = vec![(mine.clone(), Some(3)), (theirs.clone(), Some(1))];
    expected.sort();
    assert_eq!(powers(&first), expected);

    // Add another member. The regulator makes reversible changes alone, but needs approval for irreversible ones.
    let created = first.json(&["keys", "new", "--member", "2"]);
    let (key, signature) = (text(&created["public"]), text(&created["signature"]));
    let add = ["member", "add", "2", "--role", "wholesaler", "--key", &key, "--signature", &signature];
    first.json(&[&add[..], &["--name-zh", "批发", "--name-en", "Wholesale"]].concat());
    for (number, change) in
        [["keys", "revoke", "1", "--member"], ["member", "exclude", "--reason", "3"]].into_iter().enumerate()
    {
        let change = [&change[..], &["2"]].concat();
        let refused = first.call(&change);
        assert_eq!(code(&refused), Some(1));
        assert!(String::from_utf8_lossy(&refused.stderr).contains("--for-approval"), "{refused:?}");
        let request_file = first.file(&format!("final-{number}.json"));
        first.json(&[&change[..], &["--for-approval", &request_file]].concat());
        assert_eq!(first.json(&["approval", "sign", &request_file])["complete"], true);
        first.json(&["approval", "send", &request_file]);
    }
    // The first regulator admits and then suspends a second one.
    let created = first.json(&["keys", "new", "--member", "3"]);
    let (key, signature) = (text(&created["public"]), text(&created["signature"]));
    let add = ["member", "add", "3", "--role", "regulator", "--key", &key, "--signature", &signature];
    let add = [&add[..], &["--name-zh", "监管", "--name-en", "Regulator"]].concat();
    for (change, state) in [(&add[..], "admitted"), (&["member", "suspend", "3"], "suspended")] {
        let request_file = first.file(&format!("{state}.json"));
        first.json(&[change, &["--for-approval", &request_file]].concat());
        first.json(&["approval", "sign", &request_file]);
        first.json(&["approval", "send", &request_file]);
        assert_eq!(first.json(&["member", "list"])["members"][2]["state"], state);
    }
    let (request_file, change) = (first.file("parameters.json"), ["parameters", "change", "--undo-days"]);
    assert_eq!(code(&first.call(&[&change[..], &["31", "--for-approval", &request_file]].concat())), Some(1));
    first.json(&[&change[..], &["9", "--for-approval", &request_file]].concat());
    assert_eq!(first.json(&["approval", "sign", &request_file])["says"]["undo_days"], 9);
    first.json(&["approval", "send", &request_file]);
    assert_eq!(first.json(&["parameters", "show"])["undo_days"], 9);
    let member = first.json(&["member", "list"])["members"][1].clone();
    assert!(member["state"] == "excluded" && member["keys"][0]["revoked_at_ms"].is_u64(), "{member}");

    // The second node loses its signing state, so it can no longer sign with its key. Replace the key.
    let new_key = |place: &CliFixture| {
        let refused = place.call(&["validator", "new"]);
        assert_eq!(code(&refused), Some(1));
        String::from_utf8_lossy(&refused.stderr).lines().next().unwrap_or_default().to_owned()
    };
    assert!(new_key(&second).contains("running"), "{}", new_key(&second));
    let until = Instant::now() + Duration::from_secs(60);
    while powers(&second).len() < 2 {
        assert!(Instant::now() < until, "the second node does not follow");
        std::thread::sleep(Duration::from_millis(200));
    }
    other.stop();
    assert_eq!(new_key(&second), "This node's key signs blocks");
    let lose = || fs::remove_dir_all(second.data().join("signing")).expect("removed");
    lose();
    // The replacement key also loses its signing state before it joins the validator set. Adding it would create a
    // validator that never votes.
    let lost = format!("{}=1", text(&second.json(&["validator", "new"])["key"]));
    lose();
    let request_file = first.file("lost.json");
    first.json(&["validator", "change", "--add", &lost, "--remove", &theirs, "--for-approval", &request_file]);
    let refused_for = || {
        let refused = second.call(&["approval", "sign", &request_file, "--json"]);
        let output: Value = serde_json::from_slice(&refused.stderr).expect("JSON");
        assert!(code(&refused) == Some(1) && text(&output["next"]).contains("validator new"), "{output}");
        text(&output["type"])
    };
    assert_eq!(refused_for(), "node.signing.lost");
    let other = second.run();
    assert_eq!(refused_for(), "approval.silent");
    other.stop();
    let new = text(&second.json(&["validator", "new"])["key"]);
    let other = second.run();
    let (request_file, new_with) = (first.file("replaced.json"), format!("{new}=1"));
    first.json(&["validator", "change", "--add", &new_with, "--remove", &theirs, "--for-approval", &request_file]);
    first.json(&["approval", "sign", &request_file]);
    assert_eq!(second.json(&["approval", "sign", &request_file])["complete"], true);
    first.json(&["approval", "send", &request_file]);
    first.add_medicine();
    first.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "A1"]);
    assert!(powers(&first).contains(&(new, Some(1))));
    // Verify from the anchor, across every validator set change.
    assert_eq!(code(&first.call(&["query", &scan("A1"), "--purpose", "dispenser"])), Some(0));
    other.stop();
    node.stop();
    assert_eq!(new_key(&first), "This node's key signs blocks");
}

/// Flips a bit in every thousandth byte of a file, after its header.
fn damage(path: &Path) {
    let mut bytes = fs::read(path).expect("a file");
    bytes.iter_mut().skip(8_192).step_by(1_000).for_each(|byte| *byte ^= 1);
    fs::write(path, bytes).expect("written");
}

#[test]
fn errors_are_reported_in_both_languages() {
    let cli = CliFixture::new();
    let stopped = cli.call(&["medicine", "list"]);
    assert_eq!(code(&stopped), Some(1));
    assert!(String::from_utf8_lossy(&stopped.stderr).starts_with("No node is running on this folder\n"));
    let chinese = cli.command(&["medicine", "list"]).env("LANG", "zh_CN.UTF-8").output().expect("ran");
    assert!(String::from_utf8_lossy(&chinese.stderr).starts_with("此目录上没有正在运行的节点"));
    let json = cli.call(&["medicine", "list", "--json"]);
    let output: Value = serde_json::from_slice(&json.stderr).expect("JSON");
    assert_eq!(output["type"], "cli.not-running");
    assert_eq!(code(&cli.call(&["init"])), Some(1));
    assert_eq!(code(&cli.call(&["nonsense"])), Some(2));
    let token = cli.json(&["token", "--subject", "li", "--staff", "pharmacist", "--purpose", "TREAT"]);
    assert_eq!(token["token"].as_str().map(|token| token.split('.').count()), Some(3));
    assert_eq!(code(&cli.call(&["token", "--subject", "li", "--staff", "nurse", "--hours", "13"])), Some(1));
    assert_eq!(cli.json(&["keys", "list"])["keys"][0]["member"], 1);
    let taken: SocketAddr = ([127, 0, 0, 1], 0).into();
    let listener = std::net::TcpListener::bind(taken).expect("a port");
    let taken = listener.local_addr().expect("an address");
    let config = format!("[api]\nlisten = \"{taken}\"\n[consensus]\nlisten = \"127.0.0.1:0\"\n");
    fs::write(cli.data().join("config.toml"), config).expect("written");
    let found = cli.command(&["doctor", "--json"]).output().expect("ran");
    assert_eq!(code(&found), Some(1));
    let view: Value = serde_json::from_slice(&found.stdout).expect("JSON");
    let faulty: Vec<_> =
        view["checks"].as_array().expect("checks").iter().filter(|check| !check["fault"].is_null()).collect();
    assert_eq!(faulty.len(), 1, "{view}");
    assert_eq!(faulty[0]["check"], "api");
    assert!(view["checks"].as_array().expect("checks").iter().any(|check| check["check"] == "disk"), "{view}");
    fs::write(cli.data().join("config.toml"), "[member]\nlane = 32768\n").expect("written");
    let refused = cli.call(&["run"]);
    let text = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(code(&refused) == Some(1) && text.starts_with("This lane is reserved for the node"), "{text}");
}

#[test]
fn commands_work_when_the_api_uses_tls() {
    let cli = CliFixture::new();
    let created = rcgen::generate_simple_self_signed(vec!["hospital.example".into()]).expect("made");
    let (certificate, key) = (cli.file("certificate.pem"), cli.file("key.pem"));
    fs::write(&certificate, created.cert.pem()).expect("written");
    medproof_basics::folder::write_private(Path::new(&key), created.signing_key.serialize_pem().as_bytes())
        .expect("written");
    let tls = format!("tls_certificate = \"{certificate}\"\ntls_key = \"{key}\"\n");
    let config = format!("[api]\nlisten = \"0.0.0.0:0\"\n{tls}[consensus]\nlisten = \"127.0.0.1:0\"\n");
    fs::write(cli.data().join("config.toml"), config).expect("written");
    let node = cli.run();
    cli.add_medicine();
    assert_eq!(cli.json(&["medicine", "list"])["total"], 1);
    let run: Value = serde_json::from_slice(&fs::read(cli.data().join("run.json")).expect("a file")).expect("JSON");
    assert!(run["api"].as_str().is_some_and(|api| api.starts_with("https://0.0.0.0:")), "{run}");
    assert!(run["local"].as_str().is_some_and(|local| local.starts_with("http://127.0.0.1:")), "{run}");
    node.stop();
}
