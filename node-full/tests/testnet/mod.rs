//! A driver for `medproof testnet` in tests and benchmarks, with CLI and HTTP access to its nodes.
#![allow(dead_code, reason = "tests and the benchmark each use a part of it")]

pub(crate) mod load;

use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    fs,
    io::{BufRead, BufReader, PipeReader, Write},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_medproof");

/// A running test network. Dropping it stops all nodes.
pub(crate) struct Testnet {
    process: Child,
    replies: BufReader<PipeReader>,
    pub(crate) nodes: Vec<NodeHandle>,
    dir: tempfile::TempDir,
}

/// A handle to one node of a test network. It runs commands on the node's data directory and sends HTTP requests to the
/// node.
#[derive(Clone)]
pub(crate) struct NodeHandle {
    pub(crate) number: usize,
    pub(crate) data: PathBuf,
    agent: ureq::Agent,
    token: Arc<OnceLock<String>>,
}

impl Testnet {
    /// Starts four validators and `followers` followers. Each node belongs to its own member organisation, which
    /// registers a product with the lot L1.
    pub(crate) fn start(followers: usize, program: Option<&Path>) -> Self {
        let program = program.map(|program| format!("--program={}", program.display()));
        Self::start_with(4, followers, program.as_slice())
    }

    /// Like [`Self::start`], but with any number of validators and further `options` of the command.
    pub(crate) fn start_with(validators: usize, followers: usize, options: &[String]) -> Self {
        Self::start_configured(validators, followers, options, "")
    }

    /// Like [`Self::start_with`], and appends `settings` to each node's file, which ends in `[api.limits]`.
    pub(crate) fn start_configured(validators: usize, followers: usize, options: &[String], settings: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let nodes: Vec<_> = (1..=validators + followers).map(|number| NodeHandle::new(dir.path(), number)).collect();
        for node in &nodes {
            fs::create_dir(&node.data).unwrap();
            // Raise the quotas, because one client simulates a whole region.
            fs::write(
                node.data.join("config.toml"),
                format!(
                    "[member]\nnumber = {}\n[api.limits]\nquery = 6000000\nchange = 6000000\n{settings}",
                    node.number
                ),
            )
            .unwrap();
        }
        let ((replies, output), mut command) = (std::io::pipe().unwrap(), Command::new(PROGRAM));
        command.args(["testnet", &validators.to_string(), "--json", "--followers", &followers.to_string()]);
        command.args(options).arg("--dir").arg(dir.path());
        let process = command.stdin(Stdio::piped()).stdout(output.try_clone().unwrap()).stderr(output).spawn().unwrap();
        drop(command);
        let mut net = Self { process, replies: BufReader::new(replies), nodes, dir };
        net.expect("nodes");
        net.nodes.iter().for_each(NodeHandle::stock);
        net
    }

    /// Sends a command to the testnet and waits until it is done.
    pub(crate) fn send_command(&mut self, line: &str) {
        writeln!(self.process.stdin.as_mut().unwrap(), "{line}").unwrap();
        self.expect("done");
    }

    /// Waits until `status` succeeds on every node.
    pub(crate) fn wait_until_healthy(&self) -> Duration {
        wait_until("all nodes are well", || self.nodes.iter().all(|node| node.call("status").status.success()))
    }

    /// Stops all nodes and keeps their directories.
    pub(crate) fn stop(&mut self) {
        drop(self.process.stdin.take());
        self.process.wait().unwrap();
    }

    fn expect(&mut self, field: &str) {
        let mut line = String::new();
        self.replies.read_line(&mut line).unwrap();
        assert!(serde_json::from_str::<Value>(&line).is_ok_and(|response| response.get(field).is_some()), "{line}");
    }
}

impl Drop for Testnet {
    fn drop(&mut self) {
        for node in self.nodes.iter().filter(|_| std::thread::panicking()) {
            let log = node.log();
            let last: Vec<&str> = log.lines().skip(log.lines().count().saturating_sub(12)).collect();
            println!("-- node {}\n{}\n{}", node.number, last.join("\n"), node.output("status"));
        }
        self.stop();
    }
}

impl NodeHandle {
    pub(crate) fn new(dir: &Path, number: usize) -> Self {
        let agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).timeout_global(Some(TIMEOUT));
        let agent = agent.max_idle_connections(512).max_idle_connections_per_host(512).build().into();
        Self { number, data: dir.join(format!("node-{number}")), agent, token: Arc::default() }
    }

    /// Returns a handle whose requests have another staff role than `machine`.
    pub(crate) fn as_staff(&self, role: &str) -> Self {
        self.with_token(&format!("--subject {role} --staff {role}"))
    }

    /// Returns a handle whose requests use a token with these options.
    pub(crate) fn with_token(&self, options: &str) -> Self {
        let token = format!("Bearer {}", self.output(&format!("token {options}")).trim());
        Self { number: self.number, data: self.data.clone(), agent: self.agent.clone(), token: Arc::new(token.into()) }
    }

    /// Builds a command from the words of `line`, to run in the parent of the data directory.
    pub(crate) fn command(&self, line: &str) -> Command {
        let mut command = Command::new(PROGRAM);
        command.args(line.split(' ')).env("MEDPROOF_DATA", &self.data).env("LANG", "C.UTF-8");
        command.current_dir(self.data.parent().unwrap()).stdin(Stdio::null());
        command
    }

    pub(crate) fn call(&self, line: &str) -> Output {
        self.command(line).output().unwrap()
    }

    /// Runs a command and returns its standard output and standard error.
    pub(crate) fn output(&self, line: &str) -> String {
        let Output { stdout, stderr, .. } = self.call(line);
        String::from_utf8([stdout, stderr].concat()).unwrap()
    }

    /// Repeats a command until it prints `text`.
    pub(crate) fn wait_for_output(&self, line: &str, text: &str) -> Duration {
        wait_until(&format!("`{line}` at node {} says `{text}`", self.number), || self.output(line).contains(text))
    }

    /// Runs a command that must succeed and returns its JSON output.
    pub(crate) fn json(&self, line: &str) -> Value {
        let Output { status, stdout, stderr } = self.call(&format!("{line} --json"));
        assert!(status.success(), "{line}: {}", String::from_utf8_lossy(&[stdout, stderr].concat()));
        serde_json::from_slice(&stdout).unwrap()
    }

    pub(crate) fn log(&self) -> String {
        fs::read_to_string(self.data.join("log.txt")).unwrap_or_default()
    }

    /// Returns the node's `run.json` if the node is running.
    pub(crate) fn running(&self) -> Option<Value> {
        serde_json::from_slice(&fs::read(self.data.join("run.json")).ok()?).ok()
    }

    /// Returns the status and body, or `None` if the node is unreachable.
    pub(crate) fn get(&self, path: &str) -> Option<(u16, Vec<u8>)> {
        let request = self.agent.get(self.url(path)?).header("authorization", self.token());
        let accept = if path.starts_with("/v1/proofs") { "application/vnd.medproof.proof" } else { "application/json" };
        read(request.header("accept", accept).call().ok()?)
    }

    pub(crate) fn post(&self, path: &str, key: &str, body: &Value) -> Option<(u16, Vec<u8>)> {
        let request =
            self.agent.post(self.url(path)?).header("authorization", self.token()).header("idempotency-key", key);
        read(request.content_type("application/json").send(body.to_string()).ok()?)
    }

    /// Retries a request with the same idempotency key until the ledger records it, as a hospital system would.
    pub(crate) fn record(&self, path: &str, key: &str, body: &Value) {
        wait_until(&format!("node {} records {key}", self.number), || match self.post(path, key, body) {
            Some((200 | 201, _)) => true,
            // Retry on status 401 too. If the node has just stopped, another process may have taken its port and
            // rejected the token.
            None | Some((202 | 401 | 429 | 503, _)) => false,
            Some((status, body)) => panic!("node {}, {key}: {status} {}", self.number, String::from_utf8_lossy(&body)),
        });
    }

    pub(crate) fn height(&self) -> u64 {
        let metrics = String::from_utf8(self.get("/metrics").expect("a running node").1).unwrap();
        metrics.lines().find_map(|line| line.strip_prefix("medproof_height ")).unwrap().parse().unwrap()
    }

    /// Returns the values of a metric, in the order of their labels.
    pub(crate) fn metric(&self, name: &str) -> Vec<u64> {
        let metrics = String::from_utf8(self.get("/metrics").expect("a running node").1).unwrap();
        let mut lines: Vec<_> = metrics.lines().filter(|line| line.split([' ', '{']).next() == Some(name)).collect();
        lines.sort_unstable();
        lines.iter().map(|line| line.rsplit(' ').next().unwrap().parse().unwrap()).collect()
    }

    pub(crate) fn product(&self) -> &'static str {
        ["09504000059101", "09504000059118", "09504000059125", "09504000059132", "09504000059149"][self.number - 1]
    }

    pub(crate) fn scan(&self, serial: &str) -> String {
        format!("(01){}(21){serial}", self.product())
    }

    /// Builds the request body that registers packs of the member's lot.
    pub(crate) fn packs(&self, serials: &[String]) -> Value {
        json!({ "product": self.product(), "lot": "L1", "serials": serials })
    }

    /// Registers the member's product and lot.
    pub(crate) fn stock(&self) {
        let names =
            "--name-zh 阿莫西林 --name-en Amoxicillin --holder Maker --form capsule --strength 500mg --pack-size 24";
        self.wait_for_output(&format!("medicine add --json --product {} {names}", self.product()), "\"height\"");
        let lot = format!("lot add --json --product {} --lot L1 --expiry {}", self.product(), calendar::expiry_date());
        self.wait_for_output(&lot, "\"height\"");
    }

    fn url(&self, path: &str) -> Option<String> {
        Some(format!("{}{path}", self.running()?["api"].as_str()?))
    }

    fn token(&self) -> &str {
        self.token.get_or_init(|| {
            format!("Bearer {}", self.output("token --subject his --staff machine --purpose TREAT").trim())
        })
    }
}

/// Polls until the condition holds and returns how long that took.
pub(crate) fn wait_until(description: &str, mut condition: impl FnMut() -> bool) -> Duration {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < TIMEOUT, "waited in vain until {description}");
        std::thread::sleep(Duration::from_millis(200));
    }
    start.elapsed()
}

fn read(mut response: ureq::http::Response<ureq::Body>) -> Option<(u16, Vec<u8>)> {
    Some((response.status().as_u16(), response.body_mut().read_to_vec().ok()?))
}

/// A generous timeout that stops a hanging test. It is not a performance requirement.
const TIMEOUT: Duration = Duration::from_secs(120);
