//! Warnings about the disk, the backup and the anchors; the metrics, and the rules and dashboard that use them.

use super::{Hospital, certificates, clock::Machine};
use medproof_basics::{clock::Clock, folder::DataFolder};
use medproof_core::header::UnixMillis;
use medproof_ledger::{backup, node::store_key};
use medproof_store::{Store, StoreOptions};
use medproof_tests::report;
use serde_json::{Value, json};
use std::{
    fs::{self, File},
    process::Command,
};

#[test]
fn a_disk_without_room_for_a_copy_of_the_ledger_is_a_failure() {
    let hospital = Hospital::new();
    let _node = hospital.run();
    assert!(hospital.output("status").contains("All nodes work"));
    // A sparse tail makes the ledger larger than the free space, without filling the disk.
    let disk = rustix::fs::statvfs(&hospital.data).unwrap();
    let ledger = File::options().write(true).open(hospital.data.join("ledger.redb")).unwrap();
    if let Err(cause) = ledger.set_len(disk.f_blocks * disk.f_frsize) {
        return report::skipped(&format!("no sparse file of the disk's size: {cause}"));
    }
    hospital.assert_warns("cli.disk", 1);
}

#[test]
fn an_old_backup_is_a_warning_until_the_next_one() {
    let hospital = Hospital::new();
    let folder = DataFolder::new(&hospital.data);
    let store = Store::open(&folder.store(), &store_key(&folder).unwrap(), &StoreOptions::default()).unwrap();
    backup::record_time(&store, UnixMillis(Clock::wall().now().0 - 8 * 86_400_000)).unwrap();
    drop(store);
    assert!(hospital.output("doctor --language zh").contains("已有 8 天未备份"));
    let _node = hospital.run();
    hospital.assert_warns("node.backup-old", 0);
    hospital.json("backup copy");
    hospital.wait_until_clear("node.backup-old");
}

#[test]
fn anchors_are_reported_unless_the_node_renews_them_in_time() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    let pages = hospital.file("pages");
    fs::create_dir(&pages).unwrap();
    fs::copy(hospital.data.join("anchor.mpanchor"), pages.join("anchor.mpanchor")).unwrap();
    hospital.configure(&format!("web_dir = '{}'", pages.display()));
    for (shift, expected) in [("+300d", [false, false]), ("+340d", [true, false]), ("+363d", [true, true])] {
        machine.set_clock(shift);
        let checked = machine.output(&hospital, "doctor --json");
        assert_eq!(["node.anchor.of-pages", "node.anchor.expiry"].map(|code| checked.contains(code)), expected);
    }
    machine.output(&hospital, "clock confirm");
    let _node = machine.run(&hospital);
    hospital.wait_until_clear("node.anchor.expiry");
    assert!(hospital.fetch("/metrics").contains("node.anchor.of-pages"));
}

#[test]
fn rules_dashboard_and_manual_name_only_metrics_that_exist() {
    let [all, current] = scrape(&Hospital::new());
    let has = |metrics: &str, name: &str| metrics.lines().any(|line| line.split([' ', '{']).next() == Some(name));
    let manual = include_str!("../../../docs/en/operating/monitoring.md");
    for (text, metrics) in [(RULES, &current), (DASHBOARD, &current), (manual, &all)] {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let names: Vec<&str> = words.filter(|word| word.starts_with("medproof_")).collect();
        assert!(names.len() > 4);
        names.into_iter().for_each(|name| assert!(has(metrics, name), "{name}"));
    }
    for name in ["header_age", "clock", "wall_clock"] {
        assert!(has(&all, &format!("medproof_{name}_ms")) && has(&all, &format!("medproof_{name}_seconds")));
    }
}

#[test]
fn promtool_accepts_the_metrics_the_rules_and_the_dashboards_queries() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return report::absent("promtool");
    }
    let hospital = Hospital::new();
    let check = |kind: &str, text: &str| {
        let path = hospital.file("input");
        fs::write(&path, text).unwrap();
        let mut promtool = Command::new("promtool");
        promtool.args(["check", kind]).args((kind == "rules").then_some(&path)).stdin(File::open(&path).unwrap());
        let output = promtool.output().unwrap();
        if output.status.success() { Ok(()) } else { Err(String::from_utf8(output.stderr).unwrap()) }
    };
    let [all, current] = scrape(&hospital);
    assert_eq!(check("metrics", &current), Ok(()));
    let remarks = check("metrics", &all).unwrap_err();
    assert!(remarks.lines().all(|line| line.ends_with("_ms metric names should not contain abbreviated units")));
    assert_eq!(check("rules", RULES), Ok(()));

    let dashboard: Value = serde_json::from_str(&DASHBOARD.replace("$__rate_interval", "5m")).unwrap();
    let targets = dashboard["panels"].as_array().unwrap().iter().flat_map(|panel| panel["targets"].as_array().unwrap());
    let rule =
        |(number, target): (usize, &Value)| json!({ "record": format!("query{number}"), "expr": target["expr"] });
    let rules: Vec<Value> = targets.enumerate().map(rule).collect();
    assert_eq!(check("rules", &json!({ "groups": [{ "name": "dashboard", "rules": rules }] }).to_string()), Ok(()));
}

/// Returns the metrics of a node with TLS and a warning: with the deprecated ones, and without.
fn scrape(hospital: &Hospital) -> [String; 2] {
    certificates::install(hospital, 5);
    let _node = hospital.run();
    hospital.fetch("/health/live");
    ["/metrics", "/metrics?deprecated=false"].map(|path| hospital.fetch(path))
}

const RULES: &str = include_str!("../../packaging/prometheus-alerts.yml");
const DASHBOARD: &str = include_str!("../../packaging/grafana-dashboard.json");
