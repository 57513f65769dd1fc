//! A validator key is never reused from a backup that is damaged or copied.

use super::*;

fn rehearse(node: &NodeHandle, options: &str) -> (bool, String) {
    let output = node.call(&format!("backup verify --json{options}"));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    (output.status.success(), format!("{} {}", text(&report["completeness"]), text(&report["chain"]["outcome"])))
}

/// Calls `check` while `file` is changed, cut short and missing.
fn with_damage(file: &Path, check: impl Fn()) {
    let good = fs::read(file).unwrap();
    let mut flipped = good.clone();
    flipped[good.len() / 2] ^= 1;
    for bytes in [&flipped, &good[..good.len() / 2]] {
        fs::write(file, bytes).unwrap();
        check();
    }
    fs::remove_file(file).unwrap();
    check();
    fs::write(file, good).unwrap();
}

#[test]
fn damage_is_reported_and_needs_the_operators_consent() {
    let mut hospital = Hospital::backed_up(SYNCHRONOUS);
    hospital.dispense(&hospital.node, 0);
    hospital.set_up(SYNCHRONOUS);
    hospital.dispense(&hospital.node, 1);
    hospital.stop();
    let (node, segments) = (&hospital.node, files(&hospital.path("backup/changes")));
    let [.., middle, _, last] = &segments[..] else { panic!("{segments:?}") };
    for file in [middle, last, &hospital.path("backup/head")] {
        with_damage(file, || assert_eq!(rehearse(node, ""), (false, "damaged successor".into()), "{file:?}"));
    }
    let newest = files(&hospital.path("backup/full")).pop().unwrap();
    with_damage(&files(&files(&newest)[0])[0], || assert_eq!(rehearse(node, ""), (false, "complete continues".into())));
    copy(&hospital.path("backup"), &hospital.path("tape"));
    assert_eq!(rehearse(node, " --from tape"), (true, "copy successor".into()));
    assert_eq!(rehearse(node, ""), (true, "complete continues".into()));
    assert_eq!(files(&hospital.path("backup/changes")), segments);

    fs::remove_file(middle).unwrap();
    let new = hospital.machine("new");
    assert_eq!(refusal(&new, RECOVER), "node.backup.incomplete");
    assert_eq!(new.json(&format!("{RECOVER} --accept-loss"))["chain"]["outcome"], "successor");
    let _process = run(&new);
    assert!(is_dispensed(&new, 0));
    wait_until("a new full backup repairs it", || new.call("backup verify").status.success());
    assert_ends(node, spawn(node, "run"), "Another node has taken");
}

#[test]
fn a_node_from_a_disk_snapshot_does_not_start() {
    let mut hospital = Hospital::backed_up(SYNCHRONOUS);
    hospital.stop();
    let snapshot = hospital.machine("snapshot");
    copy(&hospital.node.data, &snapshot.data);
    fs::remove_file(snapshot.data.join("signing/place")).unwrap();
    let _process = run(&hospital.node);
    hospital.dispense(&hospital.node, 0);
    assert_ends(&snapshot, spawn(&snapshot, "run"), "Another node has taken");
    hospital.dispense(&hospital.node, 1);
}

#[test]
fn recovering_from_a_copy_notices_the_running_node_and_is_noticed_by_it() {
    let hospital = Hospital::backed_up(SETUP);
    let (new, line) = (hospital.machine("new"), format!("{RECOVER} --from tape --full-backup 1 --accept-loss"));
    hospital.dispense(&hospital.node, 0);
    fs::create_dir(hospital.path("tape")).unwrap();
    for name in ["medproof-backup-1", "full", "index"] {
        copy(&hospital.path("backup").join(name), &hospital.path("tape"));
    }
    assert_eq!(refusal(&new, &line), "node.recovery.running");
    new.json(&format!("{line} --force"));
    let _process = run(&new);
    assert!(!is_dispensed(&new, 0));
    hospital.node.wait_for_output("status", "now leads to another backup");
}
