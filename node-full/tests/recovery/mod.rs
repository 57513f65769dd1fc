//! Tests of the continuous backup, recovery and the standby, with the real program.

mod damage;
mod erasure;
mod lost_node;
mod lost_patients;
mod manual;
mod missing_steps;
mod model;
mod outage;
mod paper_key;
mod setup;
mod standby;
mod storage;
mod successor;

use crate::{
    cli_fixture::RunningNode,
    testnet::{NodeHandle, wait_until},
};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Mutex,
    thread,
};

const SETUP: &str = "backup setup backup --kit safe/kit";
const SYNCHRONOUS: &str = "backup setup backup --kit safe/kit --synchronous";
const RECOVER: &str = "recover --kit safe/kit --code-file code";
const PACKS: usize = 400;

/// A hospital with one node, packs, a patient and a nurse. Commands run in `dir`.
struct Hospital {
    process: Option<RunningNode>,
    node: NodeHandle,
    patient: String,
    login: Value,
    dir: tempfile::TempDir,
}

impl Hospital {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let node = NodeHandle::new(dir.path(), 1);
        node.json("init --name Hospital");
        let config =
            "[api]\nlisten = \"127.0.0.1:0\"\n[consensus]\nlisten = \"127.0.0.1:0\"\n[records]\nkeep_days = 0\n";
        fs::write(node.data.join("config.toml"), config).unwrap();
        Self::with_stock(run(&node), node, dir)
    }

    fn with_stock(process: RunningNode, node: NodeHandle, dir: tempfile::TempDir) -> Self {
        node.stock();
        node.record("/v1/packs/register", "stock", &node.packs(&Vec::from_iter((0..PACKS).map(serial))));
        let patient = text(&node.json("patient add --family Li")["id"]);
        let login =
            json!({ "name": "nurse", "password": node.json("account add nurse --staff pharmacist")["password"] });
        Self { process: Some(process), node, patient, login, dir }
    }

    fn backed_up(command: &str) -> Self {
        let hospital = Self::new();
        hospital.set_up(command);
        hospital
    }

    fn set_up(&self, command: &str) {
        fs::write(self.path("code"), text(&self.node.json(command)["recovery_code"])).unwrap();
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Returns the data folder of another machine.
    fn machine(&self, name: &str) -> NodeHandle {
        let mut node = NodeHandle::new(self.dir.path(), 1);
        node.data = self.path(name);
        node
    }

    fn stop(&mut self) {
        self.process.take().unwrap().stop();
    }

    fn request(&self, pack: usize) -> Value {
        json!({ "code": self.node.scan(&serial(pack)), "patient": self.patient })
    }

    fn dispense(&self, node: &NodeHandle, pack: usize) {
        node.record("/v1/dispensings", &serial(pack), &self.request(pack));
    }

    /// Dispenses from four threads until the node fails, and calls `disaster` meanwhile. Returns the confirmed packs with
    /// their times, and the packs whose requests were not confirmed.
    fn dispense_during(&self, disaster: impl FnOnce()) -> (Vec<(usize, i64)>, Vec<usize>) {
        let (confirmed, unconfirmed) = (Mutex::new(Vec::new()), Mutex::new(Vec::new()));
        let nurse = |first: usize| {
            for pack in (first..PACKS - 1).step_by(4) {
                match self.node.post("/v1/dispensings", &serial(pack), &self.request(pack)) {
                    Some((200 | 201, _)) => {
                        confirmed.lock().unwrap().push((pack, jiff::Timestamp::now().as_millisecond()))
                    }
                    Some((202, _)) => unconfirmed.lock().unwrap().push(pack),
                    _ => return unconfirmed.lock().unwrap().push(pack),
                }
            }
        };
        thread::scope(|scope| {
            for first in 0..4 {
                scope.spawn(move || nurse(first));
            }
            wait_until("staff are dispensing", || confirmed.lock().unwrap().len() >= 24);
            disaster();
        });
        (confirmed.into_inner().unwrap(), unconfirmed.into_inner().unwrap())
    }

    /// Returns the number of the patient's dispensing records on `node`.
    fn records(&self, node: &NodeHandle) -> usize {
        let (status, body) = node.get(&format!("/fhir/MedicationDispense?patient={}&_count=1", self.patient)).unwrap();
        assert_eq!(status, 200, "{}", String::from_utf8_lossy(&body));
        serde_json::from_slice::<Value>(&body).unwrap()["total"].as_u64().unwrap() as usize
    }

    fn can_log_in(&self, node: &NodeHandle) -> bool {
        node.post("/v1/login", "login", &self.login).unwrap().0 == 200
    }
}

fn spawn(node: &NodeHandle, line: &str) -> RunningNode {
    let log = fs::File::create(node.data.with_extension("log")).unwrap();
    RunningNode(node.command(line).stdout(Stdio::null()).stderr(log).spawn().unwrap())
}

fn log(node: &NodeHandle) -> String {
    fs::read_to_string(node.data.with_extension("log")).unwrap()
}

fn run(node: &NodeHandle) -> RunningNode {
    run_with(node, "run")
}

fn run_with(node: &NodeHandle, line: &str) -> RunningNode {
    let mut process = spawn(node, line);
    wait_until("the node runs", || {
        assert!(process.0.try_wait().unwrap().is_none(), "{}", log(node));
        node.running().is_some_and(|run| run["pid"] == process.0.id())
    });
    process
}

/// Waits until the node's process fails with `reason`.
fn assert_ends(node: &NodeHandle, mut process: RunningNode, reason: &str) {
    wait_until("the node ends", || process.0.try_wait().unwrap().is_some());
    assert!(!process.0.wait().unwrap().success() && log(node).contains(reason), "{}", log(node));
}

fn refusal(node: &NodeHandle, line: &str) -> String {
    let output = node.call(&format!("{line} --json"));
    let stderr = String::from_utf8_lossy(&output.stderr);
    let problem = serde_json::from_str::<Value>(stderr.lines().last().unwrap_or_default());
    let problem = problem.unwrap_or_else(|_| panic!("{line}: {output:?}"));
    // Commands about patients print FHIR's `OperationOutcome`.
    text(problem.pointer("/issue/0/details/coding/0/code").unwrap_or(&problem["type"]))
}

/// Returns true if the node proves, to a client with its current anchor, that the pack is dispensed.
fn is_dispensed(node: &NodeHandle, pack: usize) -> bool {
    let output = node.call(&format!("query {}", node.scan(&serial(pack))));
    assert!(matches!(output.status.code(), Some(0 | 4)), "{output:?}");
    !output.status.success()
}

fn copy(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

fn copy_files(from: &NodeHandle, to: &NodeHandle, names: &[&str]) {
    fs::create_dir_all(&to.data).unwrap();
    names.iter().for_each(|name| copy(&from.data.join(name), &to.data));
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    paths.sort();
    paths
}

fn serial(pack: usize) -> String {
    format!("S{pack:04}")
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is no text")).to_owned()
}
