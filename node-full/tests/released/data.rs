//! The data folder, backup, proofs and audit log of a release, in the hands of today's program.

use super::{answers::differences, read, releases};
use medproof_core::{
    encoding::Message,
    plain::{Client, Policy},
    proof::Proof,
};
use medproof_node::ledger::genesis_file::GenesisFile;
use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    thread,
    time::{Duration, Instant},
};

pub(super) const GTIN: &str = "09504000059101";

pub(super) const PURPOSES: [&str; 3] = ["holder", "buyer", "dispenser"];

/// What a release stored, in a folder of its own.
pub(super) struct Stored {
    release: PathBuf,
    place: tempfile::TempDir,
}

/// A node that runs, and is killed if the test ends early.
pub(super) struct Running(Child);

#[test]
fn a_data_folder_opens_answers_and_goes_on() {
    for release in releases() {
        Stored::unpack(release).assert_in_use();
    }
}

/// A node that joins later begins from this file.
#[test]
fn its_genesis_file_describes_the_same_chain() {
    for release in releases() {
        let stored = Stored::unpack(release);
        let file = GenesisFile::load(&stored.data().join("genesis.toml")).expect("read");
        assert_eq!(
            file.genesis().expect("a genesis").to_bytes(),
            fs::read(stored.data().join("genesis.bin")).expect("read")
        );
    }
}

#[test]
fn a_backup_comes_up_with_the_same_answers() {
    for release in releases() {
        let stored = Stored::unpack(release);
        let ledger = stored.data().join("ledger.redb");
        fs::remove_file(ledger).expect("removed");
        stored.json(&["restore", &stored.file("backup")]);
        stored.assert_in_use();
    }
}

#[test]
fn saved_proofs_verify_at_their_time() {
    for release in releases() {
        let stored = Stored::unpack(release);
        let anchor = fs::read(stored.data().join("anchor.mpanchor")).expect("an anchor");
        for (scan, purpose, expected) in expected(&stored.release) {
            let serial = scan.rsplit(')').next().expect("a serial");
            let bytes = fs::read(stored.release.join("proofs").join(format!("{serial}.mproof"))).expect("a proof");
            let proof = Proof::from_bytes(&bytes).expect("a proof");
            let policy = Policy {
                purpose: purpose.clone(),
                mode: "online".into(),
                max_age_online_ms: None,
                max_age_carried_ms: None,
                clock_tolerance_ms: None,
            };
            let mut client = Client::new(&anchor).expect("an anchor");
            let scanned = format!("]d2{}", scan.replace(['(', ')'], ""));
            let verdict = client.verify(&scanned, &bytes, proof.header().time().0, &policy).expect("a policy");
            assert_eq!(format!("{} {}", verdict.overall, verdict.reasons.join(",")), expected, "{scan} {purpose}");
        }
    }
}

#[test]
fn an_exported_audit_log_is_accepted() {
    for release in releases() {
        let stored = Stored::unpack(release);
        let log = stored.release.join("audit.log").display().to_string();
        let entries = read(&stored.release, "audit.log").lines().count() - 1;
        assert_eq!(stored.json(&["audit", "verify", &log])["entries"], entries);
    }
}

impl Stored {
    fn unpack(release: PathBuf) -> Self {
        let place = tempfile::tempdir().expect("a folder");
        let mut tar = Command::new("tar");
        tar.arg("-xzf").arg(release.join("node.tar.gz")).arg("-C").arg(place.path());
        assert!(tar.status().expect("tar runs").success());
        let stored = Self { release, place };
        stored.settle();
        stored
    }

    /// A new data folder, of which a release is to be made.
    pub(super) fn begin(release: PathBuf) -> Self {
        let stored = Self { release, place: tempfile::tempdir().expect("a folder") };
        stored.json(&["init", "--name", "Released"]);
        stored.settle();
        stored
    }

    /// Listens on free ports, and commits records at once. Other settings stay as the release wrote them.
    fn settle(&self) {
        let config = self.data().join("config.toml");
        let text = fs::read_to_string(&config).expect("read");
        let lines = text.lines().map(|line| match line.split(' ').next() {
            Some("listen") => "listen = \"127.0.0.1:0\"",
            Some("window_minutes") => "window_minutes = 0",
            _ => line,
        });
        fs::write(config, lines.collect::<Vec<_>>().join("\n")).expect("written");
    }

    pub(super) fn data(&self) -> PathBuf {
        self.place.path().join("node")
    }

    pub(super) fn file(&self, name: &str) -> String {
        self.place.path().join(name).display().to_string()
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_medproof"));
        command.args(arguments).arg("--json").env("MEDPROOF_DATA", self.data()).env("LANG", "C.UTF-8");
        command.stdin(Stdio::null());
        command
    }

    fn call(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("the program runs")
    }

    /// The JSON of a command that succeeds.
    pub(super) fn json(&self, arguments: &[&str]) -> Value {
        let output = self.call(arguments);
        assert!(output.status.success(), "{}: {arguments:?}: {output:?}", self.release.display());
        serde_json::from_slice(&output.stdout).expect("JSON")
    }

    /// The ledger opens, after a migration where the program asks for one; it answers as before, and goes on.
    fn assert_in_use(&self) {
        let checked = self.call(&["fsck"]);
        if String::from_utf8_lossy(&checked.stderr).contains("store.older-version") {
            self.json(&["migrate"]);
        }
        self.assert_sound();
        let node = self.run();
        self.assert_answers();
        self.go_on();
        node.stop();
        self.assert_sound();
    }

    pub(super) fn assert_sound(&self) {
        let checked = self.json(&["fsck"]);
        assert_eq!(checked["damage"], Value::Array(Vec::new()), "{checked}");
        assert!(checked["checked"].as_u64() > Some(0), "{checked}");
    }

    pub(super) fn run(&self) -> Running {
        let mut child = self.command(&["run"]).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("started");
        let mut line = String::new();
        BufReader::new(child.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("a line");
        let node = Running(child);
        assert!(!line.is_empty(), "{}: the node does not start", self.release.display());
        node
    }

    fn assert_answers(&self) {
        let expected = expected(&self.release);
        let (scan, purpose, _) = expected.first().expect("a question");
        // The newest block and the anchor are as old as the release until the node has made its next block.
        let until = Instant::now() + Duration::from_secs(60);
        let is_old = |verdict: &str| verdict.contains("freshness.stale") || verdict.contains("trust.needs-new-anchor");
        while is_old(&query(self, scan, purpose)) {
            assert!(Instant::now() < until, "no new block comes");
            thread::sleep(Duration::from_millis(50));
        }
        for (scan, purpose, expected) in expected {
            assert_eq!(query(self, &scan, &purpose), expected, "{scan} {purpose}");
        }
        let answers: Vec<Value> = serde_json::from_str(&read(&self.release, "answers.json")).expect("answers");
        assert!(!answers.is_empty());
        for before in answers {
            let question: Vec<String> = before["question"].as_array().expect("words").iter().map(text).collect();
            let now = self.json(&question.iter().map(String::as_str).collect::<Vec<_>>());
            assert_eq!(differences(&before["answer"], &now), [""; 0], "{question:?}");
        }
    }

    /// A pack from its maker to a patient whom the old folder knows.
    fn go_on(&self) {
        let scan = format!("(01){GTIN}(21)NEW1");
        self.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "NEW1"]);
        let found = self.json(&["patient", "find", "李"]);
        let patient = text(&found["entry"][0]["resource"]["id"]);
        let records = |shown: &Value| shown["records"].as_array().map(Vec::len);
        let before = records(&self.json(&["patient", "show", &patient]));
        self.json(&["patient", "dispense", &patient, &scan]);
        assert_eq!(records(&self.json(&["patient", "show", &patient])), before.map(|count| count + 1));
        assert_eq!(self.json(&["query", &scan, "--purpose", "holder"])["overall"], "ok");
    }
}

impl Running {
    pub(super) fn stop(mut self) {
        let told = Command::new("kill").args(["-TERM", &self.0.id().to_string()]).status().expect("kill runs");
        assert!(told.success());
        let status = self.0.wait().expect("ended");
        assert!(status.success(), "{status}");
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It has ended already where the test went well.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Scan, purpose, and the verdict with its reasons.
fn expected(release: &Path) -> Vec<(String, String, String)> {
    let table = read(release, "expected.tsv");
    let rows = table.lines().map(|line| {
        let cells: Vec<&str> = line.split('\t').collect();
        let [scan, purpose, verdict] = cells[..] else { panic!("{line}") };
        (scan.to_owned(), purpose.to_owned(), verdict.to_owned())
    });
    rows.collect()
}

/// The verdict of a running node's `query`, with its reasons.
pub(super) fn query(stored: &Stored, scan: &str, purpose: &str) -> String {
    let output = stored.call(&["query", scan, "--purpose", purpose]);
    let view: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    let reasons: Vec<_> = view["reasons"].as_array().expect("reasons").iter().map(text).collect();
    format!("{} {}", text(&view["overall"]), reasons.join(","))
}

pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}
