//! Setting the backup up, changing it, and common mistakes.

use super::*;

#[test]
fn mistakes_are_named_and_leave_the_backup_working() {
    let hospital = Hospital::backed_up(SETUP);
    let (node, new, other) = (&hospital.node, hospital.machine("new"), hospital.machine("other"));
    other.json("init --name Other");
    fs::write(hospital.path("wrong-code"), "A".repeat(32)).unwrap();
    for (node, line, code) in [
        (node, "backup setup backup --kit backup/kit", "node.backup.together"),
        (node, "backup setup node-1/backup --kit safe/kit", "node.backup.together"),
        (node, "backup setup backup --kit code", "node.kit.taken"),
        (node, "backup setup unmounted/backup --kit safe/kit", "node.file"),
        (node, RECOVER, "node.recovery.occupied"),
        (&other, SETUP, "node.kit.taken"),
        (&other, "backup setup backup --kit safe/other", "node.backup.foreign"),
        (&other, "backup verify", "node.backup.off"),
        (&other, "successor", "node.successor.needless"),
        (&new, "recover --kit safe/kit", "node.kit.code"),
        (&new, "recover --kit safe/kit --code-file wrong-code", "node.kit.sealed"),
        (&new, "recover --kit code --code-file code", "node.kit.format"),
        (&new, "recover --kit safe/kit --code-file code --from safe", "node.backup.absent"),
        (&new, "standby setup --kit safe/kit --code-file code", "node.standby.asynchronous"),
    ] {
        assert_eq!(refusal(node, line), code, "{line}");
    }
    assert_eq!(node.json("backup verify")["patients"], 1);
}

#[test]
fn a_backup_stops_claiming_completeness_before_the_node_stops_waiting_for_it() {
    let mut hospital = Hospital::backed_up(SYNCHRONOUS);
    let node = hospital.node.clone();
    copy(&hospital.path("safe/kit"), &hospital.path("first-kit"));
    let completeness = || {
        let report = node.call("backup verify --kit first-kit --code-file code --json").stdout;
        text(&serde_json::from_slice::<Value>(&report).unwrap()["completeness"])
    };
    for (line, expected) in [
        (SETUP, "complete"),
        ("backup setup backup --kit safe/kit --asynchronous", "asynchronous"),
        (SYNCHRONOUS, "complete"),
        ("backup off", "ended"),
        (SYNCHRONOUS, "complete"),
        ("backup setup elsewhere --kit safe/kit", "ended"),
    ] {
        node.json(line);
        assert_eq!(completeness(), expected, "{line}");
    }
    assert_eq!(node.json("backup verify")["completeness"], "complete");
    hospital.stop();
    fs::remove_file(node.data.join("backup.toml")).unwrap();
    assert_ends(&node, spawn(&node, "run"), "not linked to its continuous backup");
    node.json("backup off --force");
    let _process = run(&node);
    hospital.dispense(&node, 0);
}

#[test]
fn a_node_that_has_left_its_backup_behind_says_so() {
    const VERIFY: &str = "backup verify --kit safe/kit --code-file code";
    for (setup, way_out) in [(SETUP, "backup off"), (SYNCHRONOUS, "backup setup again --kit safe/new")] {
        let mut hospital = Hospital::backed_up(setup);
        hospital.node.json("backup once");
        hospital.stop();
        let restored = hospital.machine("restored");
        copy_files(&hospital.node, &restored, &["keys", "genesis.bin", "config.toml"]);
        assert!(restored.output("restore once").contains("not linked to its continuous backup"));
        let process = run(&restored);
        for line in ["doctor", VERIFY] {
            let output = restored.call(line);
            let text = String::from_utf8_lossy(&output.stdout);
            assert!(!output.status.success() && text.contains("delete the old backup"), "{line}: {text}");
        }
        restored.json(way_out);
        assert!(restored.call("doctor").status.success());
        drop(process);

        copy(&hospital.path("backup"), &hospital.path("off-site"));
        copy(&hospital.path("safe/kit"), &hospital.path("off-site-kit"));
        let new = hospital.machine("new");
        let report = new.output("recover --kit off-site-kit --code-file code --from off-site --force");
        // An asynchronous original never claims to be complete.
        assert_eq!(report.contains("Delete the original backup"), setup == SYNCHRONOUS, "{report}");
        let output = new.call(VERIFY);
        assert!(!output.status.success() && String::from_utf8_lossy(&output.stdout).contains("lacks its newer work"));
    }
}

#[test]
fn setup_on_a_replaced_disk_starts_a_new_backup() {
    let mut hospital = Hospital::backed_up(SETUP);
    let node = hospital.node.clone();
    std::os::unix::fs::symlink("backup", hospital.path("link")).unwrap();
    let cases = [(SETUP, true), (SETUP, false), ("backup setup link --kit safe/kit", true), (SYNCHRONOUS, true)];
    for (pack, (line, is_running)) in cases.into_iter().enumerate() {
        replace_disk(&hospital, &format!("dead-disk-{pack}"));
        hospital.dispense(&node, pack);
        if !is_running {
            hospital.stop();
        }
        hospital.set_up(line);
        hospital.process = None;
        hospital.process = Some(run(&node));
        assert_eq!(node.json("backup verify")["patients"], 1, "{line}");
    }
    hospital.stop();
    let new = hospital.machine("new");
    new.json(RECOVER);
    let _process = run(&new);
    assert_eq!(hospital.records(&new), cases.len());
}

#[test]
fn a_share_that_returns_after_setup_does_not_stop_the_node() {
    let mut hospital = Hospital::backed_up(SETUP);
    let node = hospital.node.clone();
    replace_disk(&hospital, "share");
    hospital.set_up(SETUP);
    hospital.stop();
    fs::remove_dir_all(hospital.path("backup")).unwrap();
    fs::rename(hospital.path("share"), hospital.path("backup")).unwrap();
    let _process = run(&node);
    hospital.dispense(&node, 0);
}

#[test]
fn a_running_node_notices_that_the_share_has_returned_after_setup() {
    let mut hospital = Hospital::backed_up(SETUP);
    let node = hospital.node.clone();
    replace_disk(&hospital, "share");
    hospital.set_up(SETUP);
    hospital.dispense(&node, 0);
    fs::rename(hospital.path("backup"), hospital.path("hidden")).unwrap();
    fs::rename(hospital.path("share"), hospital.path("backup")).unwrap();
    hospital.dispense(&node, 1);
    wait_until("the node notices", || log(&node).contains("the backup has lost changes"));
    // A notice waits until a recovery would keep it.
    let target = format!("--product {} --lot L1", node.product());
    assert!(!node.json(&format!("recall notice add {target} --issuer Maker")).to_string().contains("not-backed-up"));
    hospital.process = None;
    let new = hospital.machine("new");
    new.json(RECOVER);
    let _process = run(&new);
    assert_eq!(hospital.records(&new), 2);
}

#[test]
fn a_lost_synchronous_backup_must_be_given_up_before_setup() {
    let mut hospital = Hospital::backed_up(SYNCHRONOUS);
    let node = hospital.node.clone();
    hospital.stop();
    replace_disk(&hospital, "dead-disk");
    assert_eq!(refusal(&node, SETUP), "node.backup.unreachable");
    node.json("backup off --force");
    hospital.set_up(SYNCHRONOUS);
    let _process = run(&node);
    hospital.dispense(&node, 0);
    assert_eq!(node.json("backup verify")["completeness"], "complete");
}

pub(super) fn replace_disk(hospital: &Hospital, old_name: &str) {
    fs::rename(hospital.path("backup"), hospital.path(old_name)).unwrap();
    fs::create_dir_all(hospital.path("backup")).unwrap();
}

#[test]
fn full_backups_follow_the_schedule_and_old_ones_are_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let node = NodeHandle::new(dir.path(), 1);
    // Only a demonstration chain can shift its clock.
    node.json("init --name Hospital");
    let genesis = fs::read_to_string(node.data.join("genesis.toml")).unwrap().replace("demo = false", "demo = true");
    fs::write(dir.path().join("genesis.toml"), genesis).unwrap();
    fs::remove_file(node.data.join("genesis.bin")).unwrap();
    node.json("init --genesis genesis.toml");
    fs::write(node.data.join("config.toml"), "api.listen = '127.0.0.1:0'\nconsensus.listen = '127.0.0.1:0'").unwrap();
    node.json(&format!("{SETUP} --full-every 1 --keep 2"));
    let times = || node.json("backup status")["full_ms"].take();
    for hours in [1, 2] {
        let (newest, process) = (times()[0].take(), run_with(&node, &format!("run --clock-shift {}", hours * 3_600)));
        wait_until("the next full backup", || times()[1] == newest && times()[2].is_null());
        process.stop();
    }
    node.json("backup verify");
}
