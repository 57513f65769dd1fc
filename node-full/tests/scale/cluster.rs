//! A cluster of one validator and its followers, each in its own process.

use crate::{
    capture::object,
    servers::{ServerProcess, free_port},
    testnet::{NodeHandle, wait_until},
};
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_ledger::node::Node;
use serde_json::json;
use std::path::Path;

/// Creates the data directories of a validator and its followers by running `medproof join`.
pub(super) fn create_cluster<const N: usize>(dir: &Path) -> [NodeHandle; N] {
    std::array::from_fn(|at| {
        let node = NodeHandle::new(dir, at + 1);
        let more = if at == 0 {
            " --chain Region --founders 1 --role regulator --role manufacturer --role hospital --name-zh 医院 --name-en Hospital"
        } else {
            ""
        };
        node.json(&format!("join network.toml --api 127.0.0.1:0 --address 127.0.0.1:{}{more}", free_port()));
        node
    })
}

impl NodeHandle {
    pub(super) fn configure(&self, change: impl FnOnce(&mut Config)) {
        let folder = DataFolder::new(&self.data);
        let mut config = Config::load(&folder).unwrap();
        change(&mut config);
        config.save(&folder).unwrap();
    }

    pub(super) fn serve(&self) -> ServerProcess {
        let mut server = ServerProcess::spawn(self.command("run --network ../network.toml"), &self.data);
        server.run_until(|| self.running().is_some());
        server
    }

    /// Opens the stopped node in this process.
    pub(super) fn open(&self) -> Node {
        let folder = DataFolder::new(&self.data);
        Node::open(folder.clone(), Config::load(&folder).unwrap(), Clock::wall()).unwrap()
    }

    pub(super) fn copy_key(&self, from: &Self, name: &str) {
        wait_until("the key is made", || {
            std::fs::copy(from.data.join("keys").join(name), self.data.join("keys").join(name)).is_ok()
        });
    }

    /// Waits until the metric `medproof_<gauge>` is at least `height`.
    pub(super) fn wait_for_gauge(&self, gauge: &str, height: u64) {
        wait_until(&format!("{gauge} of node {} is {height}", self.number), || {
            let metrics = String::from_utf8(self.get("/metrics").unwrap().1).unwrap();
            metrics.lines().find_map(|line| line.strip_prefix(&format!("medproof_{gauge} "))?.parse().ok())
                >= Some(height)
        });
    }

    /// Registers 20 packs, captures an EPCIS event, and dispenses 3 of the packs.
    pub(super) fn run_workload(&self, round: usize) {
        let serials: Vec<String> = (0..20).map(|pack| format!("S{round}X{pack}")).collect();
        self.record("/v1/packs/register", &format!("r{round}"), &self.packs(&serials));
        let mut event = object("OBSERVE", "inspecting", "in_progress", &[format!("urn:example:secret{round}")]);
        event["@context"] = json!("https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld");
        self.record("/epcis/events", &format!("e{round}"), &event);
        let scans: Vec<String> = serials[..3].iter().map(|serial| self.scan(serial)).collect();
        self.record("/v1/packs/dispense", &format!("d{round}"), &json!(scans));
    }

    /// Creates a single node that listens on free ports.
    pub(super) fn with_own_chain(dir: &Path) -> Self {
        let node = Self::new(dir, 1);
        node.json("init");
        node.configure(|config| {
            config.api.listen.set_port(0);
            config.consensus.listen.set_port(0);
        });
        node
    }

    /// Returns the fault that one check of `doctor` finds, or `passed`.
    pub(super) fn doctor(&self, name: &str) -> String {
        let report: serde_json::Value = serde_json::from_slice(&self.call("doctor --json").stdout).unwrap();
        let check = report["checks"].as_array().unwrap().iter().find(|check| check["check"] == name).unwrap();
        check["fault"].as_str().unwrap_or("passed").into()
    }

    /// Runs a command that must fail and returns its error code.
    pub(super) fn error_code(&self, line: &str) -> String {
        let output = self.output(&format!("{line} --json"));
        serde_json::from_str::<serde_json::Value>(&output).expect(&output)["type"].as_str().expect(&output).to_owned()
    }
}
