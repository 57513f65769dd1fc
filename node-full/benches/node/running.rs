//! Runs the `medproof` binary as a child process, on a data folder that the benchmark has filled.

use crate::{
    client::HttpClient,
    meter::{self, Stopwatch},
    results::{BenchResults, PerformanceTarget},
    world::BenchData,
};
use medproof_basics::{
    clock::Clock,
    folder::{self, DataFolder},
};
use medproof_core::{
    encoding::Message,
    genesis::Genesis,
    identity::MemberId,
    plain::{Client, Policy, Verdict},
};
use medproof_server::{
    access::{Caller as Person, PurposeOfUse, StaffRole},
    auth::service::token::issuer_in,
};
use std::{
    env,
    ffi::OsString,
    fs,
    net::SocketAddr,
    path::Path,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

/// A running node process.
pub(crate) struct NodeProcess {
    child: Child,
    pub(crate) address: SocketAddr,
    anchor: Vec<u8>,
    /// A token for each member, by index.
    tokens: Vec<String>,
    folder: DataFolder,
}

impl NodeProcess {
    /// Starts the node and measures its idle memory.
    pub(crate) fn start(folder: &Path, world: &BenchData, results: &mut BenchResults) -> Self {
        let meter = Instant::now();
        let running = Self::spawn(folder, world);
        results.add("start, until it listens", (meter.elapsed().as_secs_f64(), "s"), PerformanceTarget::None, None);
        running.client().get("/health/live", "").expect(200);
        std::thread::sleep(Duration::from_secs(1));
        let (now, _) = meter::memory_mib(running.child.id());
        results.add("memory, idle", (now, "MiB"), PerformanceTarget::AtMost(100.0), None);
        running
    }

    /// Starts the node and waits until it listens.
    pub(crate) fn spawn(folder: &Path, world: &BenchData) -> Self {
        let folder = DataFolder::new(folder);
        let _ = fs::remove_file(folder.run_file());
        let meter = Instant::now();
        let child = Command::new(program())
            .arg("--data")
            .arg(folder.path())
            .arg("run")
            .stdout(Stdio::null())
            .stderr(fs::File::create(folder.path().join("log")).unwrap())
            .spawn()
            .unwrap();
        while !folder.run_file().exists() {
            assert!(meter.elapsed() < Duration::from_secs(60), "the node does not start");
            std::thread::sleep(Duration::from_millis(5));
        }
        let address = address(&folder);
        let anchor = folder::read(&folder.anchor()).unwrap();
        Self { child, address, anchor, tokens: tokens(&folder, world), folder }
    }

    pub(crate) fn peak_mib(&self) -> f64 {
        meter::memory_mib(self.child.id()).1
    }

    /// Records the peak memory so far.
    pub(crate) fn memory(&self, results: &mut BenchResults) {
        let peak = self.peak_mib();
        results.add("memory, the most under these loads", (peak, "MiB"), PerformanceTarget::AtMost(256.0), None);
    }

    pub(crate) fn client(&self) -> HttpClient {
        HttpClient::new(self.address)
    }

    pub(crate) fn meter(&self) -> Stopwatch {
        Stopwatch::for_process(self.child.id())
    }

    /// Returns the authorization header for the member at index `index`.
    pub(crate) fn token(&self, index: usize) -> &str {
        &self.tokens[index]
    }

    /// Returns an authorization header with which the first member may dispense.
    pub(crate) fn dispensing_token(&self, world: &BenchData) -> String {
        tokens_for(&self.folder, world, PurposeOfUse::Treat).remove(0)
    }

    /// Asserts that a new light client, which trusts only the anchor, gives the pack the verdict `ok`.
    pub(crate) fn check(&self, scan: &str, proof: &[u8]) {
        let verdict = self.verdict(scan, proof);
        assert_eq!(verdict.overall, "ok", "{scan}: {:?}", verdict.reasons);
    }

    /// Returns a new light client's verdict for a dispenser.
    pub(crate) fn verdict(&self, scan: &str, proof: &[u8]) -> Verdict {
        let policy = Policy {
            purpose: "dispenser".into(),
            mode: "online".into(),
            max_age_online_ms: None,
            max_age_carried_ms: None,
            clock_tolerance_ms: None,
        };
        let mut client = Client::new(&self.anchor).unwrap();
        client.verify(scan, proof, Clock::wall().now().0, &policy).unwrap()
    }

    pub(crate) fn written_bytes(&self) -> u64 {
        meter::written_bytes(self.child.id())
    }

    /// Ends the process without letting it shut down.
    pub(crate) fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    pub(crate) fn stop(mut self) {
        let stopped = Command::new("kill").arg(self.child.id().to_string()).status().unwrap();
        assert!(stopped.success() && self.child.wait().unwrap().success(), "the node does not stop");
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        // Kill the process in case the benchmark panicked. After a normal stop it has already exited, so ignore the
        // error.
        let _ = self.child.kill();
    }
}

/// Returns the program to measure: the one in `MEDPROOF_BENCH_PROGRAM`, or else this build's.
fn program() -> OsString {
    env::var_os("MEDPROOF_BENCH_PROGRAM").unwrap_or_else(|| env!("CARGO_BIN_EXE_medproof").into())
}

pub(crate) fn address(folder: &DataFolder) -> SocketAddr {
    let run: serde_json::Value = serde_json::from_slice(&fs::read(folder.run_file()).unwrap()).unwrap();
    run["api"].as_str().unwrap().trim_start_matches("http://").parse().unwrap()
}

pub(crate) fn tokens(folder: &DataFolder, world: &BenchData) -> Vec<String> {
    tokens_for(folder, world, PurposeOfUse::Hoperat)
}

fn tokens_for(folder: &DataFolder, world: &BenchData, purpose: PurposeOfUse) -> Vec<String> {
    let staff = [StaffRole::Machine, StaffRole::Regulator];
    world.keys.iter().map(|key| token(folder, key.member, &staff, purpose)).collect()
}

/// Returns an authorization header for all the work of a hospital's pharmacy.
pub(crate) fn staff_token(folder: &DataFolder, member: u32) -> String {
    token(
        folder,
        MemberId(member),
        &[StaffRole::Machine, StaffRole::Records, StaffRole::Qa, StaffRole::Pharmacist],
        PurposeOfUse::Treat,
    )
}

fn token(folder: &DataFolder, member: MemberId, staff: &[StaffRole], purpose: PurposeOfUse) -> String {
    let genesis = Genesis::from_bytes(&fs::read(folder.genesis()).unwrap()).unwrap();
    let person = Person { subject: "bench".into(), member, staff: staff.to_vec(), purpose: Some(purpose) };
    let token = issuer_in(folder, &genesis).unwrap().issue(&person, Clock::wall().now(), 12).unwrap();
    format!("authorization: Bearer {token}\r\n")
}
