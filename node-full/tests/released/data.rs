//! Runs the current binary on the data directory, backup, proofs and audit log of each release.

use super::{
    ageing,
    answers::{differences, without, without_newer_alerts, without_volatile_fields},
    api::ApiClient,
    external_releases, read, releases,
};
use medproof_core::{
    encoding::Message,
    plain::{Client, Policy, parse_scan},
    proof::Proof,
    verdict::codes::{EXPIRED, EXPIRED_ON_PACK},
};
use medproof_ledger::genesis_file::GenesisFile;
use medproof_tests::calendar;
use serde_json::{Value, json};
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

/// A release's data, unpacked into a temporary directory.
pub(super) struct ReleaseFixture {
    release: PathBuf,
    temp_dir: tempfile::TempDir,
}

/// A running node process. It is killed on drop.
pub(super) struct RunningNode(Child);

#[test]
fn released_data_directory_opens_and_accepts_new_events() {
    for release in releases() {
        ReleaseFixture::unpack(release).assert_usable();
    }
}

#[test]
fn released_genesis_file_describes_the_same_chain() {
    releases().into_iter().for_each(|release| ReleaseFixture::unpack(release).assert_genesis());
}

#[test]
fn restored_backup_gives_the_same_responses() {
    releases().into_iter().for_each(|release| ReleaseFixture::unpack(release).assert_restored());
}

#[test]
fn recovered_continuous_backup_gives_the_same_responses() {
    let recovered: Vec<_> = releases().into_iter().filter_map(ReleaseFixture::recover).collect();
    assert!(!recovered.is_empty());
    recovered.iter().for_each(ReleaseFixture::assert_usable);
}

#[test]
fn saved_proofs_verify_at_their_time() {
    releases().into_iter().for_each(|release| ReleaseFixture::unpack(release).assert_proofs());
}

#[test]
fn an_exported_audit_log_is_accepted() {
    releases().into_iter().for_each(|release| ReleaseFixture::unpack(release).assert_audit_log());
}

#[test]
fn external_release_data_passes_the_same_checks() {
    for release in external_releases() {
        let fixture = ReleaseFixture::unpack(release.clone());
        fixture.assert_genesis();
        fixture.assert_proofs();
        fixture.assert_audit_log();
        fixture.assert_usable();
        ReleaseFixture::unpack(release).assert_restored();
    }
}

impl ReleaseFixture {
    pub(super) fn unpack(release: PathBuf) -> Self {
        let fixture = Self::extract(release, "node").expect("an archive");
        fixture.adjust_config();
        fixture
    }

    /// Recovers a node from the release's continuous backup, if it has one.
    pub(super) fn recover(release: PathBuf) -> Option<Self> {
        let fixture = Self::extract(release, "backup")?;
        let [kit, code, backup] = ["kit/hospital.mpkit", "recovery-code.txt", "backup"].map(|name| fixture.file(name));
        fixture.json(&["recover", "--kit", &kit, "--code-file", &code, "--from", &backup, "--force"]);
        fixture.adjust_config();
        Some(fixture)
    }

    fn extract(release: PathBuf, name: &str) -> Option<Self> {
        let archives = ["gz", "xz"].map(|ending| release.join(format!("{name}.tar.{ending}")));
        let archive = archives.iter().find(|path| path.exists())?;
        let temp_dir = tempfile::tempdir().expect("a folder");
        // As root, tar would restore the recording user, whose keys the node refuses.
        let status =
            Command::new("tar").args(["--no-same-owner", "-xf"]).arg(archive).arg("-C").arg(temp_dir.path()).status();
        assert!(status.expect("tar runs").success());
        Some(Self { release, temp_dir })
    }

    /// Creates a new data directory for recording a release.
    pub(super) fn begin(release: PathBuf) -> Self {
        let fixture = Self { release, temp_dir: tempfile::tempdir().expect("a folder") };
        fixture.json(&["init", "--name", "Released"]);
        fixture.adjust_config();
        fixture
    }

    /// Configures the node to use free ports and to commit records to the ledger immediately. Other settings stay as
    /// the release wrote them.
    fn adjust_config(&self) {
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
        self.temp_dir.path().join("node")
    }

    pub(super) fn file(&self, name: &str) -> String {
        self.temp_dir.path().join(name).display().to_string()
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_medproof"));
        command.args(arguments).arg("--json").env("MEDPROOF_DATA", self.data()).env("LANG", "C.UTF-8");
        // The recorded days are days in UTC.
        command.env("TZ", "UTC").stdin(Stdio::null());
        command
    }

    fn call(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("the program runs")
    }

    /// Runs a command that must succeed and returns its JSON output.
    pub(super) fn json(&self, arguments: &[&str]) -> Value {
        let output = self.call(arguments);
        assert!(output.status.success(), "{}: {arguments:?}: {output:?}", self.release.display());
        serde_json::from_slice(&output.stdout).expect("JSON")
    }

    /// Checks that `genesis.toml` still produces the released `genesis.bin`. Nodes that join the chain later start from
    /// `genesis.toml`.
    pub(super) fn assert_genesis(&self) {
        let file = GenesisFile::load(&self.data().join("genesis.toml")).expect("read");
        assert_eq!(
            file.genesis().expect("a genesis").to_bytes(),
            fs::read(self.data().join("genesis.bin")).expect("read")
        );
    }

    fn assert_restored(&self) {
        fs::remove_file(self.data().join("ledger.redb")).expect("removed");
        self.json(&["restore", &self.file("backup")]);
        self.assert_usable();
    }

    fn assert_proofs(&self) {
        let anchor = fs::read(self.data().join("anchor.mpanchor")).expect("an anchor");
        for (scan, purpose, expected) in expected_verdicts(&self.release) {
            let serial = scan.rsplit(')').next().expect("a serial");
            let bytes = fs::read(self.release.join("proofs").join(format!("{serial}.mproof"))).expect("a proof");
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

    fn assert_audit_log(&self) {
        let log = self.release.join("audit.log").display().to_string();
        let entries = read(&self.release, "audit.log").lines().count() - 1;
        assert_eq!(self.json(&["audit", "verify", &log])["entries"], entries);
    }

    /// Checks that the ledger opens (after a migration, if required), responds as before and accepts new events.
    fn assert_usable(&self) {
        let node = self.upgrade_and_run();
        self.assert_same_responses();
        self.assert_accepts_new_events();
        self.assert_moves_to_newest_rules();
        node.stop();
        self.assert_fsck_clean();
    }

    /// Takes an operator's steps after an upgrade, and starts the node.
    pub(super) fn upgrade_and_run(&self) -> RunningNode {
        let checked = self.call(&["fsck"]);
        if String::from_utf8_lossy(&checked.stderr).contains("store.older-version") {
            self.json(&["migrate"]);
        }
        self.assert_fsck_clean();
        // A release with the clock guard asks for this after months of downtime. Earlier ones must start without it.
        if self.data().join("clock.json").exists() {
            self.json(&["clock", "confirm"]);
        }
        self.run()
    }

    pub(super) fn assert_same_responses(&self) {
        self.assert_verdicts();
        self.assert_commands();
        self.assert_routes();
        self.assert_login();
    }

    pub(super) fn assert_fsck_clean(&self) {
        let checked = self.json(&["fsck"]);
        assert_eq!(checked["damage"], Value::Array(Vec::new()), "{checked}");
        assert!(checked["checked"].as_u64() > Some(0), "{checked}");
    }

    pub(super) fn run(&self) -> RunningNode {
        let mut child = self.command(&["run"]).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("started");
        let mut line = String::new();
        BufReader::new(child.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("a line");
        let node = RunningNode(child);
        assert!(!line.is_empty(), "{}: the node does not start", self.release.display());
        node
    }

    pub(super) fn assert_verdicts(&self) {
        let expected = expected_verdicts(&self.release);
        let (scan, purpose, _) = expected.first().expect("a question");
        // Wait for a new block. Until the node produces one, its newest block and its trust anchor are as old as the
        // release.
        let deadline = Instant::now() + Duration::from_secs(120);
        let is_old = |verdict: &str| verdict.contains("freshness.stale") || verdict.contains("trust.needs-new-anchor");
        while is_old(&query(self, scan, purpose)) {
            assert!(Instant::now() < deadline, "no new block comes");
            thread::sleep(Duration::from_millis(50));
        }
        for (scan, purpose, expected) in expected {
            let view = verdict(self, &scan, &purpose);
            if let Some(expired) = expiry_reason(&scan, &view).filter(|reason| !expected.contains(reason)) {
                // The lot has expired since the release, so expect the recorded reasons plus the expiry reason.
                let mut reasons = reasons(&view);
                let position = reasons.iter().position(|reason| reason == expired).expect("the expiry is a reason");
                reasons.remove(position);
                assert_eq!(view["overall"], "do-not-use", "{scan} {purpose}");
                assert_eq!(expected.split(' ').nth(1), Some(reasons.join(",").as_str()), "{scan} {purpose}");
            } else {
                assert_eq!(summary(&view), expected, "{scan} {purpose}");
            }
        }
    }

    /// Runs the commands recorded in `answers.json` and compares their output. Does nothing if the release has no such
    /// file.
    fn assert_commands(&self) {
        let Ok(answers) = fs::read(self.release.join("answers.json")) else { return };
        let answers: Vec<Value> = serde_json::from_slice(&answers).expect("answers");
        assert!(!answers.is_empty());
        for recorded in answers {
            let question: Vec<String> = recorded["question"].as_array().expect("words").iter().map(text).collect();
            let output = self.call(&question.iter().map(String::as_str).collect::<Vec<_>>());
            let now: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
            let outdated: &[&str] = if has_expired(&now) { &["expired", "overall", "reasons"] } else { &[] };
            assert!(output.status.success() || has_expired(&now), "{question:?}: {output:?}");
            assert_eq!(differences(&without(recorded["answer"].clone(), outdated), &now), [""; 0], "{question:?}");
        }
    }

    /// Sends the requests recorded in `answers/calls.tsv` and compares the responses. Does nothing if the release has
    /// no such file.
    fn assert_routes(&self) {
        let Ok(calls) = fs::read_to_string(self.release.join("answers/calls.tsv")) else { return };
        let api = ApiClient::new(self);
        for (file, path) in calls.lines().map(|line| line.split_once('\t').expect("two cells")) {
            let mut before = without_volatile_fields(
                serde_json::from_str(&read(&self.release, &format!("answers/{file}"))).expect("JSON"),
            );
            // This release counted its one quarantined pack as available, which was wrong.
            if path == "/v1/stock/levels" && self.release.ends_with("22be789") {
                before["levels"][0]["packs"] = json!(before["levels"][0]["packs"].as_u64().expect("a count") - 1);
            }
            // This release missed a recall under the medicine's other code. The node applies it soon after it starts.
            if path == "/v1/stock/counted" && self.release.ends_with("released-pharmacy/6fa3dd4") {
                before["balances"][0]["is_usable"] = json!(false);
                let deadline = Instant::now() + Duration::from_secs(60);
                while api.get(path)["balances"][0]["is_usable"] == true && Instant::now() < deadline {
                    thread::sleep(Duration::from_millis(100));
                }
            }
            // This release called its notice for a whole product published, although an unknown batch did not show it.
            if path == "/v1/recalls/notices" && self.release.ends_with("released-pharmacy/ebfe16b") {
                before["notices"][1]["publication"] = json!("unpublished");
            }
            // Stock levels count only unexpired packs, so ignore the pack count once the lot has expired.
            let is_outdated = path == "/v1/stock/levels" && has_expired(&verdict(self, &scan("A1"), "holder"));
            let before = without(before, if is_outdated { &["packs"] } else { &[] });
            let now = without_newer_alerts(api.get(&ageing::request(&self.release, path, &before)), &before);
            let before = ageing::expected_today(&self.release, path, before);
            assert_eq!(differences(&before, &now), [""; 0], "{}: {path}", self.release.display());
        }
    }

    /// Logs in with the credentials in `account.json`. Does nothing if the release has no such file.
    fn assert_login(&self) {
        let Ok(account) = fs::read(self.release.join("account.json")) else { return };
        let account: Value = serde_json::from_slice(&account).expect("JSON");
        let session = ApiClient::new(self).login(&json!({ "name": account["name"], "password": account["password"] }));
        assert!(session["token"].is_string(), "{session}");
    }

    /// Registers a new pack and dispenses it to a patient from the released data.
    fn assert_accepts_new_events(&self) {
        let scan = scan("NEW1");
        self.json(&["lot", "add", "--product", GTIN, "--lot", "NEW", "--expiry", &calendar::expiry_date()]);
        self.json(&["pack", "register", "--product", GTIN, "--lot", "NEW", "NEW1"]);
        let found = self.json(&["patient", "find", "李"]);
        let patient = text(&found["entry"][0]["resource"]["id"]);
        let records = |shown: &Value| shown["records"].as_array().map(Vec::len);
        let before = records(&self.json(&["patient", "show", &patient]));
        self.json(&["patient", "dispense", &patient, &scan]);
        assert_eq!(records(&self.json(&["patient", "show", &patient])), before.map(|count| count + 1));
        assert_eq!(self.json(&["query", &scan, "--purpose", "holder"])["overall"], "ok");
    }

    /// Checks that the chain records an outside pack. An older chain first needs its validators to approve rules
    /// version 3.
    fn assert_moves_to_newest_rules(&self) {
        let outside = format!("(01)09504000001537(17){}(10)A(21)A1", calendar::expiry_yymmdd());
        let (receive, request) =
            (["goods-in", "receive", "--name-en", "Example", "--pack-size", "1", &outside], self.file("rules.json"));
        let receipts = ApiClient::new(self).get("/v1/goods-in")["receipts"].as_array().expect("receipts").len();
        if ["1e0e874", "22be789"].iter().any(|commit| self.release.ends_with(commit)) {
            assert!(String::from_utf8_lossy(&self.call(&receive).stderr).contains("rules.event.kind"));
            self.json(&["parameters", "change", "--rules-version", "3", "--for-approval", &request]);
            self.json(&["approval", "sign", &request, "--yes"]);
            self.json(&["approval", "send", &request, "--yes"]);
        }
        assert_eq!(self.json(&receive)["number"], receipts + 1);
        self.json(&["pack", "dispense", &outside]);
        assert_eq!(self.json(&["query", &scan("NEW1"), "--purpose", "holder"])["overall"], "ok");
    }
}

impl RunningNode {
    pub(super) fn stop(mut self) {
        let kill_status = Command::new("kill").args(["-TERM", &self.0.id().to_string()]).status().expect("kill runs");
        assert!(kill_status.success());
        let status = self.0.wait().expect("ended");
        assert!(status.success(), "{status}");
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        // Ignore errors, because the test may have stopped the process already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Returns the rows of `expected.tsv`: scan, purpose, and the verdict with its reasons.
pub(super) fn expected_verdicts(release: &Path) -> Vec<(String, String, String)> {
    let table = read(release, "expected.tsv");
    let rows = table.lines().map(|line| {
        let cells: Vec<&str> = line.split('\t').collect();
        let [scan, purpose, verdict] = cells[..] else { panic!("{line}") };
        (scan.to_owned(), purpose.to_owned(), verdict.to_owned())
    });
    rows.collect()
}

/// Runs `query` against the running node and returns the verdict with its reasons.
pub(super) fn query(fixture: &ReleaseFixture, scan: &str, purpose: &str) -> String {
    summary(&verdict(fixture, scan, purpose))
}

fn verdict(fixture: &ReleaseFixture, scan: &str, purpose: &str) -> Value {
    let output = fixture.call(&["query", scan, "--purpose", purpose]);
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

fn summary(verdict: &Value) -> String {
    format!("{} {}", text(&verdict["overall"]), reasons(verdict).join(","))
}

fn reasons(verdict: &Value) -> Vec<String> {
    verdict["reasons"].as_array().expect("reasons").iter().map(text).collect()
}

/// Returns the reason that a verdict must have once its lot has expired, or the date on a pack that is not registered.
fn expiry_reason(scan: &str, verdict: &Value) -> Option<&'static str> {
    if reasons(verdict).iter().any(|reason| reason == "identifier.absent-pack") && !has_expired(verdict) {
        let printed = parse_scan(scan, false).readings.first()?.expiry_day?;
        return (printed < calendar::today().0).then_some(EXPIRED_ON_PACK);
    }
    has_expired(verdict).then_some(EXPIRED)
}

/// Returns true if the expiry date in the verdict is before today.
fn has_expired(verdict: &Value) -> bool {
    verdict["axes"]["expiry_day"].as_u64().is_some_and(|day| day < u64::from(calendar::today().0))
}

pub(super) fn scan(serial: &str) -> String {
    format!("(01){GTIN}(21){serial}")
}

pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}
