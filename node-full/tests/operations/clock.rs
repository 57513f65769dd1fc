//! Wrong clocks and honest downtime. libfaketime shifts the wall clock of the node's process, and not its uptime.

use super::{Hospital, start};
use crate::{
    cli_fixture::RunningNode,
    servers::free_address,
    testnet::{NodeHandle, wait_until},
};
use medproof_basics::folder;
use medproof_tests::report;
use std::{fs, net::TcpListener, os::unix::fs::PermissionsExt, path::PathBuf, process::Command};

#[test]
fn a_start_with_a_fast_clock_waits_and_leaves_no_trace() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    machine.set_synchronised(true);
    for shift in ["+8h", "+2d", "+10y"] {
        machine.set_clock(shift);
        machine.assert_waits(&hospital);
    }
    let _node = hospital.run();
    hospital.stock();
    hospital.dispense("A1");
}

#[test]
fn after_a_weekend_only_an_administrator_confirms_the_time_that_the_page_showed() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    let node = hospital.run();
    let [admin, nurse] = ["admin", "nurse"].map(|role| {
        hospital.json(&format!("account add {role} --staff {role}"))["password"].as_str().unwrap().to_owned()
    });
    hospital.json("backup setup backup --kit safe/kit --synchronous");
    node.stop();
    let signed = || fs::read(hospital.data.join("newest.header")).unwrap();
    let before = signed();
    reboot(&hospital);
    machine.set_clock("+9d");
    let _node = machine.run(&hospital);

    let url = format!("{}/console/", hospital.running().unwrap()["api"].as_str().unwrap());
    let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().into();
    let open = |language| {
        let request = agent.get(&url).header("accept", "text/html").header("accept-language", language);
        request.call().unwrap().body_mut().read_to_string().unwrap()
    };
    let submit = |page: &str, name: &str, password: &str| {
        let shown = page.split(r#"name="shown" value=""#).nth(1).unwrap().split('"').next().unwrap();
        let request = agent.post(format!("{url}?confirm-clock")).header("accept", "text/html");
        request.send_form([("name", name), ("password", password), ("shown", shown)]).unwrap().status().as_u16()
    };
    let outdated = open("zh-CN");
    machine.set_clock("+3d");
    let page = open("en");
    assert!(
        outdated.contains("请确认日期和时间") && page.contains("Confirm the date") && !page.contains("clock-page.")
    );
    let refused = [submit(&page, "admin", &nurse), submit(&page, "nurse", &nurse), submit(&outdated, "admin", &admin)];
    assert_eq!(refused, [403; 3]);
    assert!(hospital.output("status").contains("medproof clock confirm"));
    hospital.json("backup once");
    assert!(is_waiting(&hospital) && signed() == before);

    assert_eq!(submit(&page, "admin", &admin), 200);
    wait_until_ready(&hospital);
    machine.output(&hospital, "audit export --out audit");
    assert!(fs::read_to_string(hospital.file("audit")).unwrap().contains(r#""admin@1","action":"clock confirm""#));
}

#[test]
fn a_waiting_node_starts_once_the_clock_is_corrected_or_the_command_confirms_it() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    let remedies: [&dyn Fn(); 2] = [&|| machine.set_clock("+0"), &|| drop(machine.output(&hospital, "clock confirm"))];
    for remedy in remedies {
        machine.set_clock("+3d");
        let node = machine.run(&hospital);
        assert!(is_waiting(&hospital));
        remedy();
        wait_until_ready(&hospital);
        node.stop();
    }
}

#[test]
fn only_implausible_downtime_needs_an_operator() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    let is_accepted = |shift: &str, is_synchronised| {
        machine.set_clock(shift);
        machine.set_synchronised(is_synchronised);
        let checked = machine.output(&hospital, "doctor --json");
        assert!(checked.contains("\"warnings\":["), "{checked}");
        !checked.contains(UNCONFIRMED)
    };
    assert!(is_accepted("+40", false) && !is_accepted("+10m", false) && is_accepted("+10m", true));
    reboot(&hospital);
    assert!(is_accepted("+3h", false) && !is_accepted("+8h", false));
    assert!(is_accepted("+30d", true) && !is_accepted("+10y", true));
    fs::write(hospital.data.join("clock.json"), "damaged").unwrap();
    assert!(is_accepted("+3h", false) && !is_accepted("+15h", false));
    let mut overnight = machine.command(&hospital, "run");
    overnight.env("MEDPROOF_MAX_DOWNTIME_HOURS", "16");
    let _node = start(&hospital, overnight);
    assert!(!is_waiting(&hospital));
}

#[test]
fn a_folder_of_an_earlier_release_starts_and_is_guarded_from_then_on() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    fs::remove_file(hospital.data.join("clock.json")).unwrap();
    machine.set_clock("+200d");
    let node = machine.run(&hospital);
    assert!(!is_waiting(&hospital));
    node.stop();
    machine.set_clock("+202d");
    machine.assert_waits(&hospital);
}

#[test]
fn a_running_node_ignores_a_jump_until_it_is_corrected_or_confirmed() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    let _node = machine.run(&hospital);
    hospital.stock();
    machine.set_clock("+10y");
    let register = |serial| format!("pack register --product {} --lot L1 {serial}", hospital.product());
    // By the machine's clock the lot has expired.
    for change in [register("A1"), format!("pack dispense {}", hospital.scan("A1"))] {
        assert!(machine.command(&hospital, &change).output().unwrap().status.success(), "{change}");
    }
    assert!(hospital.fetch("/metrics").contains(JUMPED) && machine.output(&hospital, "doctor").contains("- clock:"));
    assert!(machine.output(&hospital, "status").contains("medproof clock confirm"));
    wait_until("the log has the warning", || hospital.log().contains(JUMPED));

    machine.set_clock("-2d");
    hospital.wait_for_output("status --json", AHEAD);
    machine.set_clock("+0");
    hospital.wait_until_clear(JUMPED);
    hospital.dispense("A2");

    machine.set_clock("+2d");
    hospital.wait_for_output("status --json", JUMPED);
    machine.output(&hospital, "clock confirm");
    hospital.wait_until_clear(JUMPED);
    assert!(machine.command(&hospital, &register("A3")).output().unwrap().status.success());
}

#[test]
fn a_certified_future_time_is_reported_and_ends_by_waiting() {
    let (hospital, Some(machine)) = (Hospital::new(), Machine::new()) else { return };
    machine.set_clock("+2d");
    machine.output(&hospital, "clock confirm");
    machine.set_clock("+3d");
    machine.assert_waits(&hospital);
    machine.set_clock("+2d");
    let node = machine.run(&hospital);
    wait_until("a block has the future time", || hospital.height() > 0);
    node.stop();

    assert!(hospital.output("doctor").contains("medproof successor"));
    let node = hospital.run();
    hospital.assert_warns(AHEAD, 1);
    assert_eq!(hospital.get("/health/ready").unwrap().0, 503);
    let names = "--name-zh 药 --name-en Example --holder Maker --form capsule --strength 1mg --pack-size 1";
    let change = format!("medicine add --product {} {names}", hospital.product());
    let refusal = hospital.output(&change);
    assert!(refusal.contains("medproof successor"), "{refusal}");
    node.stop();

    let _node = machine.run(&hospital);
    assert!(machine.command(&hospital, &change).output().unwrap().status.success());
}

#[test]
fn other_validators_confirm_a_corrected_clock_but_not_a_wrong_one() {
    let (dir, Some(machine)) = (tempfile::tempdir().unwrap(), Machine::new()) else { return };
    let [first, second] = [1, 2].map(|number| NodeHandle::new(dir.path(), number));
    let ports = [(&first, " --chain Region --founders 2"), (&second, "")].map(|(node, founding)| {
        let port = TcpListener::bind(free_address()).unwrap();
        let member = format!("--role regulator --name-zh 成员{0} --name-en Member{0}{founding}", node.number);
        node.json(&format!("join network.toml --api 127.0.0.1:0 --address {} {member}", port.local_addr().unwrap()));
        port
    });
    let ([first_port, second_port], run) = (ports, "run --network network.toml");
    // The first machine's clock is an hour slow, so the two agree on no block.
    let other_machine = Machine::new().unwrap();
    other_machine.set_clock("+1h");
    drop(first_port);
    let _first = start(&first, machine.command(&first, run));
    drop(second_port);
    let _second = start(&second, other_machine.command(&second, run));
    first.wait_for_output("doctor", "- network: The clock of Member2");
    let metrics = String::from_utf8(first.get("/metrics").unwrap().1).unwrap();
    assert!(metrics.contains(r#"check="network",code="node.peer.clock-fast",severity="warning",member="Member2"} 1"#));

    machine.set_clock("+2d");
    wait_until("the jump has lasted", || first.log().contains(JUMPED));
    assert!(first.output("status --json").contains(JUMPED));
    machine.set_clock("+1h");
    wait_until("the node follows", || first.log().contains("follows a step") && first.height() > 0);
}

/// A machine with an adjustable clock. Its `timedatectl` is a script, because a test must not change the kernel's state.
pub(super) struct Machine {
    library: PathBuf,
    dir: tempfile::TempDir,
}

impl Machine {
    /// Returns `None`, and reports the test as skipped, if libfaketime is missing.
    pub(super) fn new() -> Option<Self> {
        let folders = fs::read_dir("/usr/lib").unwrap().flatten();
        let mut libraries = folders.map(|entry| entry.path().join("faketime/libfaketimeMT.so.1"));
        let Some(library) = libraries.find(|path| path.exists()) else {
            report::absent("libfaketime");
            return None;
        };
        let machine = Self { library, dir: tempfile::tempdir().unwrap() };
        let script = machine.dir.path().join("timedatectl");
        fs::write(&script, "#!/bin/sh\nread state < \"$0.state\"; echo $state\n").unwrap();
        fs::set_permissions(script, fs::Permissions::from_mode(0o755)).unwrap();
        machine.set_synchronised(false);
        machine.set_clock("+0");
        Some(machine)
    }

    pub(super) fn set_clock(&self, shift: &str) {
        folder::write_public(&self.dir.path().join("shift"), shift.as_bytes()).unwrap();
    }

    pub(super) fn output(&self, node: &NodeHandle, line: &str) -> String {
        String::from_utf8(self.command(node, line).output().unwrap().stdout).unwrap()
    }

    pub(super) fn run(&self, node: &NodeHandle) -> RunningNode {
        start(node, self.command(node, "run"))
    }

    fn set_synchronised(&self, is_synchronised: bool) {
        fs::write(self.dir.path().join("timedatectl.state"), if is_synchronised { "yes\n" } else { "no\n" }).unwrap();
    }

    fn command(&self, node: &NodeHandle, line: &str) -> Command {
        let mut command = node.command(line);
        command.env("LD_PRELOAD", &self.library).env("FAKETIME_TIMESTAMP_FILE", self.dir.path().join("shift"));
        command.env("FAKETIME_NO_CACHE", "1").env("DONT_FAKE_MONOTONIC", "1").env("PATH", self.dir.path());
        command
    }

    fn assert_waits(&self, node: &NodeHandle) {
        let process = self.run(node);
        assert!(is_waiting(node));
        process.stop();
    }
}

fn is_waiting(node: &NodeHandle) -> bool {
    let (status, body) = node.get("/health/ready").unwrap();
    status == 503 && String::from_utf8_lossy(&body).contains(UNCONFIRMED)
}

fn wait_until_ready(node: &NodeHandle) {
    wait_until("the node is ready", || node.get("/health/ready").is_some_and(|(status, _)| status == 200));
}

/// Replaces the node's record with that of an earlier boot.
fn reboot(node: &NodeHandle) {
    fs::write(node.data.join("clock.json"), r#"{"boot_id":"earlier","boot_time_ms":0}"#).unwrap();
}

const UNCONFIRMED: &str = "node.clock.unconfirmed";
const JUMPED: &str = "node.clock.jumped";
const AHEAD: &str = "node.chain-ahead";
