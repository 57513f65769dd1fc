//! A fixture that runs the real binary on a temporary data directory, for CLI tests.

use medproof_tests::calendar;
use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Child, Command, Output, Stdio},
    time::{Duration, Instant},
};

pub(crate) const GTIN: &str = "09504000059101";

/// A temporary data directory, with helpers that run `medproof` commands on it.
pub(crate) struct CliFixture {
    pub(crate) folder: tempfile::TempDir,
}

/// A running node process. It is killed on drop.
pub(crate) struct RunningNode(pub(crate) Child);

impl CliFixture {
    pub(crate) fn new() -> Self {
        let fixture = Self { folder: tempfile::tempdir().expect("a folder") };
        fixture.json(&["init", "--name", "Hospital"]);
        let config = "[api]\nlisten = \"127.0.0.1:0\"\n[consensus]\nlisten = \"127.0.0.1:0\"\n";
        fs::write(fixture.data().join("config.toml"), config).expect("written");
        fixture
    }

    pub(crate) fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    pub(crate) fn file(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    pub(crate) fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_medproof"));
        command.args(arguments).env("MEDPROOF_DATA", self.data()).env("LANG", "C.UTF-8").stdin(Stdio::null());
        command
    }

    pub(crate) fn call(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("the program runs")
    }

    /// Runs a command that must succeed and returns its JSON output.
    pub(crate) fn json(&self, arguments: &[&str]) -> Value {
        let output = self.command(arguments).arg("--json").output().expect("the program runs");
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "{arguments:?}: {text}{}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_str(&text).unwrap_or_else(|cause| panic!("{arguments:?}: {cause}: {text}"))
    }

    pub(crate) fn run(&self) -> RunningNode {
        self.run_with(|command| command.stderr(Stdio::null()))
    }

    /// Starts the node after `prepare` has adjusted the command.
    pub(crate) fn run_with(&self, prepare: impl FnOnce(&mut Command) -> &mut Command) -> RunningNode {
        let mut child = prepare(&mut self.command(&["run"])).stdout(Stdio::piped()).spawn().expect("started");
        let mut line = String::new();
        BufReader::new(child.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("a line");
        assert_eq!(line.trim(), "The node is running");
        RunningNode(child)
    }

    pub(crate) fn add_medicine(&self) {
        let mut arguments = vec!["medicine", "add", "--product", GTIN, "--name-zh", "阿莫西林"];
        arguments.extend(["--name-en", "Amoxicillin", "--holder", "Maker", "--form", "capsule"]);
        arguments.extend(["--strength", "500 mg", "--pack-size", "24", "--min-celsius", "-5", "--max-celsius", "25"]);
        self.json(&arguments);
        self.json(&["lot", "add", "--product", GTIN, "--lot", "L1", "--expiry", &calendar::expiry_date()]);
    }
}

impl RunningNode {
    pub(crate) fn stop(mut self) {
        let pid = self.0.id().to_string();
        let kill_status = Command::new("kill").args(["-TERM", &pid]).status().expect("kill runs");
        assert!(kill_status.success());
        let deadline = Instant::now() + Duration::from_secs(120);
        loop {
            if let Some(status) = self.0.try_wait().expect("waited") {
                assert!(status.success(), "{status}");
                return;
            }
            assert!(Instant::now() < deadline, "the node does not stop");
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        // The process has already exited if the test stopped it.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
