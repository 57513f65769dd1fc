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
    plain::{Client, Policy},
};
use medproof_server::{
    access::{Caller as Person, PurposeOfUse, StaffRole},
    auth::service::token::issuer_in,
};
use std::{
    fs,
    net::SocketAddr,
    path::Path,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

/// A running node process.
pub(crate) struct NodeProcess {
    child: Child,
    address: SocketAddr,
    anchor: Vec<u8>,
    /// A token for each member, by index.
    tokens: Vec<String>,
}

impl NodeProcess {
    /// Starts the node and measures its idle memory.
    pub(crate) fn start(folder: &Path, world: &BenchData, results: &mut BenchResults) -> Self {
        let folder = DataFolder::new(folder);
        let _ = fs::remove_file(folder.run_file());
        let meter = Instant::now();
        let child = Command::new(env!("CARGO_BIN_EXE_medproof"))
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
        results.add("start, until it listens", (meter.elapsed().as_secs_f64(), "s"), PerformanceTarget::None, None);
        let address = address(&folder);
        let running =
            Self { child, address, anchor: folder::read(&folder.anchor()).unwrap(), tokens: tokens(&folder, world) };
        running.client().get("/health/live", "").expect(200);
        std::thread::sleep(Duration::from_secs(1));
        let (now, _) = meter::memory_mib(running.child.id());
        results.add("memory, idle", (now, "MiB"), PerformanceTarget::AtMost(100.0), None);
        running
    }

    /// Records the peak memory so far.
    pub(crate) fn memory(&self, results: &mut BenchResults) {
        let (_, peak) = meter::memory_mib(self.child.id());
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

    /// Asserts that a new light client, which trusts only the anchor, gives the pack the verdict `ok`.
    pub(crate) fn check(&self, scan: &str, proof: &[u8]) {
        let policy = Policy {
            purpose: "dispenser".into(),
            mode: "online".into(),
            max_age_online_ms: None,
            max_age_carried_ms: None,
            clock_tolerance_ms: None,
        };
        let mut client = Client::new(&self.anchor).unwrap();
        let verdict = client.verify(scan, proof, Clock::wall().now().0, &policy).unwrap();
        assert_eq!(verdict.overall, "ok", "{scan}: {:?}", verdict.reasons);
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

fn address(folder: &DataFolder) -> SocketAddr {
    let run: serde_json::Value = serde_json::from_slice(&fs::read(folder.run_file()).unwrap()).unwrap();
    run["api"].as_str().unwrap().trim_start_matches("http://").parse().unwrap()
}

pub(crate) fn tokens(folder: &DataFolder, world: &BenchData) -> Vec<String> {
    let genesis = Genesis::from_bytes(&fs::read(folder.genesis()).unwrap()).unwrap();
    let issuer = issuer_in(folder, &genesis).unwrap();
    let token = |member| {
        let staff = vec![StaffRole::Machine, StaffRole::Regulator];
        let person = Person { subject: "bench".into(), member, staff, purpose: Some(PurposeOfUse::Hoperat) };
        let token = issuer.issue(&person, Clock::wall().now(), 12).unwrap();
        format!("authorization: Bearer {token}\r\n")
    };
    world.keys.iter().map(|key| token(key.member)).collect()
}
