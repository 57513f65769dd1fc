//! End-to-end tests of `medproof import` and `medproof export`.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use medproof_tests::{calendar, suites};
use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Output, Stdio},
};

const GTIN: &str = "09504000059101";

/// A node process with its own temporary directory. It is killed on drop.
struct RunningNode {
    folder: tempfile::TempDir,
    node: Option<Child>,
}

impl RunningNode {
    fn new() -> Self {
        let mut running = Self { folder: tempfile::tempdir().expect("a folder"), node: None };
        assert!(running.call(&["init", "--name", "Hospital"]).status.success());
        let config = "[api]\nlisten = \"127.0.0.1:0\"\n[consensus]\nlisten = \"127.0.0.1:0\"\n";
        fs::write(running.folder.path().join("data/config.toml"), config).expect("written");
        let mut command = running.command(&["run"]);
        let mut node = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("started");
        let mut line = String::new();
        BufReader::new(node.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("a line");
        assert_eq!(line.trim(), "The node is running");
        running.node = Some(node);
        running
    }

    fn file(&self, name: &str, contents: &[u8]) -> String {
        let path = self.folder.path().join(name);
        fs::write(&path, contents).expect("written");
        path.display().to_string()
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_medproof"));
        let data = self.folder.path().join("data");
        command.args(arguments).env("MEDPROOF_DATA", data).env("LANG", "C.UTF-8").stdin(Stdio::null());
        command
    }

    fn call(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("the program runs")
    }

    fn text(&self, arguments: &[&str], exit: i32) -> String {
        let output = self.call(arguments);
        let text = [output.stdout.as_slice(), &output.stderr].concat();
        let text = String::from_utf8_lossy(&text).into_owned();
        assert_eq!(output.status.code(), Some(exit), "{arguments:?}: {text}");
        text
    }

    fn packs(&self) -> u64 {
        let output = self.call(&["import", &self.file("known.csv", KNOWN.as_bytes()), "--dry-run", "--json"]);
        let view: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        view["packs"]["known"].as_u64().expect("a number")
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        // Ignore errors, because the node process may have exited already.
        let _ = self.node.as_mut().map(|node| (node.kill(), node.wait()));
    }
}

const KNOWN: &str = "GTIN;Lot;Serial\n09504000059101;L1;A1\n09504000059101;L1;A2\n09504000059101;L1;A3\n";

#[test]
fn import_previews_requires_confirmation_and_is_idempotent() {
    let fixture = RunningNode::new();
    let year = calendar::expiry_year();
    let list = &format!(
        "商品条码,药品名称,批号,有效期至,序列号\n9504000059101,阿莫西林,L1,{year}年5月31日,A1\n9504000059101,阿莫西林,L1,{year}/5/31,A2\n"
    );
    let (list, wrong) = (fixture.file("list.csv", list.as_bytes()), list.replace(",A2", ",Ä2"));
    let preview = fixture.text(&["import", &list, "--dry-run"], 0);
    assert!(preview.contains("New medicines: 1. New lots: 1. New packs: 2."), "{preview}");
    let row = format!("\n2    {GTIN}  阿莫西林  L1   {year}-05-31  A1      to be registered");
    assert!(preview.contains("\nRow  Product  ") && preview.contains(&row), "{preview}");
    // The import needs confirmation, and the test has no terminal on which to give it, so nothing is registered.
    assert!(fixture.text(&["import", &list], 1).starts_with("Nothing was registered"));
    assert_eq!(fixture.packs(), 0);
    assert!(
        fixture
            .text(&["import", &fixture.file("wrong.csv", wrong.as_bytes()), "--yes"], 1)
            .contains("Row 3, 序列号: Ä2")
    );
    assert_eq!(fixture.packs(), 0);
    assert!(fixture.text(&["import", &list, "--yes"], 0).starts_with("The import has finished"));
    assert_eq!(fixture.packs(), 2);
    let again = fixture.text(&["import", &list, "--yes"], 0);
    assert!(again.contains("New packs: 0. Registered already: 4"), "{again}");
    let out = fixture.folder.path().join("stock.xlsx").display().to_string();
    fixture.text(&["export", "stock", "--out", &out], 0);
    assert!(fixture.text(&["import", &out, "--dry-run"], 0).contains("Registered already: 2"));
    // Undo a mistaken import with the same list, then import the corrected data.
    assert!(fixture.text(&["pack", "take-back", "--file", &list], 0).contains("Cancelled the registration of 2 items"));
    let right =
        fixture.file("right.csv", format!("GTIN;Lot;EXP;SN\n{GTIN};L2;{};A1\n", calendar::expiry_date()).as_bytes());
    assert!(fixture.text(&["import", &right, "--yes"], 0).contains("New packs: 1."));
    assert!(fixture.text(&["pack", "put-away", "--file", &right], 0).contains(" into stock"));
    assert!(fixture.text(&["pack", "take-back", "--file", &right], 1).contains("Something has happened to the pack"));
}

#[test]
fn other_commands_read_the_same_files() {
    let fixture = RunningNode::new();
    let medicine = format!("GTIN;Name;Lot;EXP\n{GTIN};Amoxicillin;L1;{}\n", calendar::expiry_date());
    fixture.text(&["import", &fixture.file("medicine.csv", medicine.as_bytes()), "--yes"], 0);
    let register = |file: &str, exit| {
        let output = fixture.text(&["pack", "register", "--product", GTIN, "--lot", "L1", "--file", file], exit);
        output.lines().nth(1).unwrap_or_default().to_owned()
    };
    assert_eq!(register(&fixture.file("a.txt", b"\xef\xbb\xbfSerial\r\nA1\r\nA2\r\n"), 0), added(2));
    assert_eq!(
        register(&fixture.file("b.csv", format!("A3;L1;31.05.{}\r\n", calendar::expiry_year()).as_bytes()), 0),
        added(1)
    );
    assert!(register(&fixture.file("c.csv", b"A4;L2\r\n"), 1).starts_with("From row 1 on"));
    assert_eq!(fixture.packs(), 3);
    register_sample_lists(&register);
}

#[test]
fn columns_are_shown_chosen_and_saved() {
    let fixture = RunningNode::new();
    let list = |name: &str| format!("{GTIN};{name};L1;{}\n", calendar::expiry_date());
    let file = fixture.file("bare.csv", list("Amoxicillin").as_bytes());
    let asked = fixture.text(&["import", &file, "--yes"], 1);
    assert!(asked.contains("? (choose)  Amoxicillin") && asked.contains("The columns have no headings"), "{asked}");
    let choices = ["--column", "name=2", "--column", "lot=C", "--column", "expiry=4", "--save-mapping", "North"];
    let preview = fixture.text(&[&["import", &file, "--dry-run"], &choices[..]].concat(), 0);
    assert!(preview.contains("lot      L1") && preview.contains("Saved the column choices for North"), "{preview}");
    assert!(fixture.text(&["import", &file, "--yes", "--supplier", "North"], 0).contains("New lots: 1."));
    assert!(fixture.text(&["import", &file, "--supplier", "South"], 1).contains("saved columns: North"));
    let other = fixture.file("other.csv", list("Warfarin").as_bytes());
    assert!(fixture.text(&["import", &other, "--supplier", "North"], 0).contains("The ledger says: Amoxicillin"));

    let year = calendar::expiry_year();
    let dated =
        |heading: &str| fixture.file("dated.csv", format!("GTIN,Lot,{heading}\n{GTIN},L2,03/04/{year}").as_bytes());
    fixture.text(&["import", &dated("Exp"), "--dry-run", "--dates", "dmy", "--save-mapping", "East"], 0);
    for (heading, expiry) in [("Exp", "04-03"), ("Exp (MM/DD/YYYY)", "03-04")] {
        let preview = fixture.text(&["import", &dated(heading), "--dry-run", "--supplier", "East"], 0);
        assert!(preview.contains(&format!("{year}-{expiry}")), "{preview}");
    }
}

fn added(count: usize) -> String {
    format!("Packs added to lot L1 of Amoxicillin ({GTIN}): {count}.")
}

/// Tries to register each sample list from `cases/documents` (file names that start with `h`) as the serials of one
/// lot.
fn register_sample_lists(register: &dyn Fn(&str, i32) -> String) {
    let Some(folder) = suites::find("../cases/documents") else { return };
    let files = fs::read_dir(folder).expect("a folder");
    let is_list = |path: &Path| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('h'));
    let mut count = 0;
    for path in files.map(|file| file.expect("a file").path()).filter(|path| is_list(path)) {
        // One sample lists medicines instead of serials, so it must be rejected.
        let is_serials = path.to_string_lossy().contains("serials");
        let output = register(&path.display().to_string(), i32::from(!is_serials));
        assert!(!is_serials || output == added(2), "{}: {output}", path.display());
        count += 1;
    }
    assert!(count > 0);
}

#[test]
fn a_recalled_batch_is_refused_with_its_row() {
    let node = RunningNode::new();
    node.text(&["recall", "notice", "add", "--product", GTIN, "--lot", "A2", "--issuer", "Example Pharma"], 0);
    let row = |lot| format!("{GTIN},Examplol,Outside Pharma,10 tablets,{lot},{},5\n", calendar::expiry_date());
    let list = format!("GTIN,Name,Holder,Pack size,Lot,Expiry,Qty\n{}{}", row("A1"), row("A2"));
    let output = node.call(&["import", &node.file("stock.csv", list.as_bytes()), "--yes", "--goods", "outside"]);
    assert!(String::from_utf8_lossy(&output.stdout).contains("Row 3: Recalled by a notice"), "{output:?}");
}
