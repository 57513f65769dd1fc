//! Erased patients stay erased in the kit, the backup and the standby.

use super::{standby::start_standby, *};

fn erase_a_patient(node: &NodeHandle) {
    node.json(&format!("patient erase {} --yes", text(&node.json("patient add --family Wang")["id"])));
}

#[test]
fn an_erasure_replaces_the_kit_the_backups_and_the_standbys_key() {
    let mut hospital = Hospital::backed_up(SYNCHRONOUS);
    let (standby, _process) = start_standby(&hospital, "standby", "");
    copy(&hospital.path("safe/kit"), &hospital.path("old-kit"));
    let old = ["backup/index", "backup/changes"].map(|folder| files(&hospital.path(folder))).concat();
    erase_a_patient(&hospital.node);
    let warns =
        || String::from_utf8_lossy(&hospital.node.call("status --json").stdout).contains("node.erasure-running");
    wait_until("the warning ends", || !warns());
    assert!(old.iter().all(|file| !file.exists()));
    wait_until("the standby destroys its key", || !standby.data.join("replica/keys/records-1.key").exists());

    let rehearsal = hospital.node.call("backup verify --kit old-kit --code-file code");
    assert!(!rehearsal.status.success() && String::from_utf8_lossy(&rehearsal.stdout).contains("keys/records-2.key"));
    assert!(!String::from_utf8_lossy(&rehearsal.stdout).contains("Lost records: none"));
    assert_eq!(refusal(&hospital.machine("late"), "standby setup --kit old-kit --code-file code"), "node.standby.key");
    let forced = "recover --kit old-kit --code-file code --force";
    assert_eq!(refusal(&hospital.machine("new"), forced), "node.kit.outdated");
    hospital.dispense(&hospital.node, 0);

    hospital.stop();
    fs::remove_file(hospital.path("safe/kit")).unwrap();
    assert_eq!(standby.json("standby promote")["patients"], 1);
    assert_eq!([&standby.json("patient find li")["total"], &standby.json("patient find wang")["total"]], [1, 0]);
}

#[test]
fn a_confirmed_erasure_survives_the_loss_of_the_server() {
    let mut hospital = Hospital::backed_up(SETUP);
    erase_a_patient(&hospital.node);
    hospital.process = None;
    let new = hospital.machine("new");
    assert_eq!(new.json(&format!("{RECOVER} --force"))["patients"], 1);
    assert!(!new.data.join("keys/records-1.key").exists());
}

#[test]
fn an_unmounted_kit_is_reported_and_prevents_erasures() {
    let hospital = Hospital::backed_up(SETUP);
    fs::rename(hospital.path("safe"), hospital.path("unmounted")).unwrap();
    fs::create_dir(hospital.path("safe")).unwrap();
    let erase = format!("patient erase {} --yes", hospital.patient);
    assert!(hospital.node.output(&erase).contains("Nothing was erased"));
    for line in ["status", "doctor", "backup status"] {
        hospital.node.wait_for_output(line, "cannot update");
        assert!(!hospital.node.call(line).status.success());
    }
    fs::rename(hospital.path("unmounted"), hospital.path("safe")).expect("no kit was written below the share");
    hospital.node.wait_for_output(&erase, "Erased the patient");
}

#[test]
fn keys_that_vanish_from_the_node_stay_in_the_kit() {
    let hospital = Hospital::backed_up(SETUP);
    let kit = fs::read(hospital.path("safe/kit")).unwrap();
    for key in ["records-1.key", "validator.key"] {
        fs::remove_file(hospital.node.data.join("keys").join(key)).unwrap();
    }
    fs::write(hospital.node.data.join("keys/note"), "makes the node write the kit").unwrap();
    wait_until("the kit is replaced", || fs::read(hospital.path("safe/kit")).unwrap() != kit);
    assert_eq!(hospital.node.json("backup verify")["patients"], 1);
}

#[test]
fn records_are_not_given_up_while_the_kit_has_their_key() {
    let mut hospital = Hospital::backed_up(SETUP);
    hospital.stop();
    fs::remove_file(hospital.node.data.join("keys/records-1.key")).unwrap();
    hospital.process = Some(run(&hospital.node));
    assert_eq!(refusal(&hospital.node, "patient find li"), "record.sealed");
    fs::rename(hospital.path("safe"), hospital.path("unmounted")).unwrap();
    assert!(!hospital.node.call("patient give-up-lost --yes").status.success());
    fs::rename(hospital.path("unmounted"), hospital.path("safe")).unwrap();
    assert_eq!(hospital.node.json("patient give-up-lost --yes")["count"], 0);
    assert_eq!(hospital.node.json("patient find li")["total"], 1);
}
