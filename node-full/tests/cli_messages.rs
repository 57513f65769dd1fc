//! Tests that command-line output says what happened and names the argument, field or file at fault, in English and
//! Chinese.

use crate::cli_fixture::{CliFixture, GTIN};
use medproof_basics::{json, messages::Language};
use medproof_server::{auth::types::account::LoginCredentials, packs::types::ScannedItemInput};
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
    process::Command,
};

/// Runs the command `line`, split into arguments at spaces. Checks its exit code, and returns standard output followed
/// by standard error.
pub(crate) fn run(cli: &CliFixture, line: &str, exit: i32) -> String {
    let output = cli.command(&line.split(' ').collect::<Vec<_>>()).current_dir(cli.folder.path()).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(exit), "{line}: {text}");
    text
}

#[track_caller]
pub(crate) fn prints(cli: &CliFixture, line: &str, exit: i32, expected: &str) {
    let text = run(cli, line, exit);
    assert!(text.contains(expected), "{line}: expected `{expected}` in:\n{text}");
}

/// Runs a command on a pseudo-terminal, types `reply`, and returns the exit code and the screen.
pub(crate) fn run_on_terminal(cli: &CliFixture, line: &str, reply: &str) -> (Option<i32>, String) {
    const SCRIPT: &str = "import os, pty, subprocess, sys
user, terminal = pty.openpty()
os.write(user, sys.argv[1].encode() + b'\\n')
code = subprocess.call(sys.argv[2:], stdin=terminal, stderr=terminal)
os.write(terminal, b'<end>')
screen = b''
while not screen.endswith(b'<end>'):
    screen += os.read(user, 4096)
sys.stdout.buffer.write(screen)
sys.exit(code)";
    let mut python = Command::new("python3");
    python.args(["-c", SCRIPT, reply, env!("CARGO_BIN_EXE_medproof")]).args(line.split(' '));
    let output = python.env("MEDPROOF_DATA", cli.data()).env("LANG", "C.UTF-8").output().unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

pub(crate) fn add_wholesaler(cli: &CliFixture) {
    let key = cli.json(&["keys", "new", "--member", "3"]);
    let [key, signature] = ["public", "signature"].map(|name| key[name].as_str().unwrap().to_owned());
    let line = format!(
        "member add 3 --role wholesaler --name-zh 示例医药 --name-en Wholesale --key {key} --signature {signature}"
    );
    prints(cli, &line, 0, "Admitted Wholesale (member 3). Roles: Wholesaler");
}

#[test]
fn changes_say_what_was_done_and_to_what() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    let (lot, pack) = (format!("lot L1 of Amoxicillin ({GTIN})"), format!("(01){GTIN}(21)A"));
    prints(&cli, &format!("pack register --product {GTIN} --lot L1 A1 A2 A3 A4"), 0, &format!("{lot}: 4"));
    prints(&cli, &format!("pack dispense {pack}1"), 0, &format!("Dispensed {pack}1"));
    prints(&cli, &format!("pack ship --to 3 {pack}2 {pack}3"), 0, "Shipped 2 items to Wholesale (member 3)");
    prints(&cli, &format!("pack lock {pack}4 {pack}9"), 1, "Locked 1 of 2 items");
    prints(&cli, &format!("recall add --product {GTIN} --lot L1"), 0, &format!("Recalled {lot}\nRecorded in block"));
    prints(&cli, "member suspend 3", 0, "Suspended Wholesale (member 3)");
    prints(&cli, "member resume 3 --language zh", 0, "已恢复示例医药（成员 3）的成员资格");
    prints(&cli, "keys rotate", 0, "Created a new key for Hospital (member 1)");
    prints(&cli, "account add lei --staff nurse", 0, "Created the account lei (nurse)");
    // Scripts capture the new key or ID, so standard output contains only that value.
    for line in [&["api-key", "add", "his"][..], &["patient", "add", "--family", "Li"]] {
        let output = cli.call(line);
        assert_eq!(String::from_utf8_lossy(&output.stdout).split_whitespace().count(), 1, "{output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(line.last().unwrap()), "{output:?}");
    }
}

#[test]
fn refusals_name_the_scan_or_the_slip() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    let (pack, sscc) = (format!("(01){GTIN}(21)A"), "095040000000000011");
    let register = format!("pack register --product {GTIN} --lot L1");
    prints(&cli, &format!("{register} A1 A2 A2"), 1, "`A2` is given twice");
    prints(&cli, &format!("{register} A1 A2 A2"), 1, "Error code: rules.event.body");
    run(&cli, &format!("{register} A1 A2 A3"), 0);
    run(&cli, &format!("pack dispense {pack}1"), 0);
    let again = run(&cli, &format!("pack dispense {pack}1"), 1);
    assert!(again.contains(&format!("Code: {pack}1")) && again.matches("Nothing was recorded").count() == 1, "{again}");
    prints(&cli, &format!("pack lock {pack}3 {pack}9"), 1, &format!("2: {pack}9: "));
    prints(&cli, &format!("unit pack --sscc {sscc} {pack}2 {pack}9"), 1, &format!("Code: {pack}9"));
    run(&cli, &format!("unit pack --sscc {sscc} {pack}2"), 0);
    run(&cli, "member suspend 3", 0);
    prints(&cli, &format!("pack ship --to 3 {sscc}"), 1, "suspended");
    run(&cli, "member resume 3", 0);
    prints(&cli, &format!("pack ship --to 3 {sscc}"), 0, &format!("Shipped (00){sscc}"));
    prints(&cli, &format!("query {pack}1 --purpose holder"), 0, "Day         Event");
    prints(&cli, "member rename 3 --name-zh 示例 --name-en Example --gln 1234567890123", 1, "expected 8");
    let medicine = "--name-zh 药 --name-en Medicine --holder Maker --form tablet --strength 1mg --pack-size 1";
    let line = format!("medicine add --product 09504000059118 {medicine} --min-celsius 8 --max-celsius 2");
    prints(&cli, &line, 1, "minimum storage temperature is above the maximum");
    let validator = cli.json(&["validator", "own"])["key"].as_str().unwrap().to_owned();
    prints(&cli, &format!("validator change --remove {validator} --for-approval v.json"), 1, "must remain");
    prints(&cli, "lot add --product 1 --language zh", 2, "缺少必填参数 --lot");
    prints(&cli, &format!("recall add --product {GTIN} --lot L1 --reason quality"), 0, "Use `--cause`");
}

#[test]
fn drastic_changes_ask_first_on_a_terminal() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    let patient = cli.json(&["patient", "add", "--family", "Li", "--given", "Lei"])["id"].as_str().unwrap().to_owned();
    let state = || cli.json(&["member", "list"])["members"][1]["state"].clone();
    let questions = [
        ("member suspend 3".to_owned(), "Suspend Wholesale (member 3)?"),
        ("member suspend 3 --language zh".to_owned(), "确定暂停示例医药（成员 3）吗？"),
        ("keys revoke 1".to_owned(), "Revoke key 1 of Hospital (member 1)?"),
        (format!("patient erase {patient}"), "Erase the patient Lei Li and all"),
        (format!("recall add --product {GTIN}"), "Recall Amoxicillin"),
        (format!("pack destroy (01){GTIN}(21)A1"), "A1 as destroyed?"),
    ];
    for (line, question) in questions {
        let (exit, screen) = run_on_terminal(&cli, &line, "");
        assert!(exit == Some(1) && screen.contains(question) && screen.contains("`--yes`"), "{line}: {screen}");
    }
    assert_eq!(state(), "admitted");
    cli.json(&["patient", "show", &patient]);
    assert_eq!((run_on_terminal(&cli, "member suspend 3", "y").0, state()), (Some(0), "suspended".into()));
    cli.json(&["member", "resume", "3"]);
    let (exit, screen) = run_on_terminal(&cli, "member suspend 3 --yes", "n");
    assert!(exit == Some(0) && !screen.contains("[y/N]") && state() == "suspended", "{screen}");
}

#[test]
fn an_invalid_parameter_says_why() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let lot =
        |product: &str, lot: &str, expiry: &str| format!("lot add --product {product} --lot {lot} --expiry {expiry}");
    let cases = [
        ("unit unpack --sscc 095040000000000010".to_owned(), "The SSCC's check digit is wrong: expected 1"),
        ("unit unpack --sscc 095040000000000010 --language zh".to_owned(), "SSCC 校验位有误"),
        ("unit unpack --sscc 123".to_owned(), "The SSCC must have 18 digits, but `123` has 3"),
        (lot("09504000059102", "L1", "2040-01-01"), "The GTIN's check digit is wrong: expected 1"),
        (lot("2:12345670", "L1", "2040-01-01"), "The PZN's check digit is wrong: expected 8"),
        (lot("0950400005910x", "L1", "2040-01-01"), "may contain only digits"),
        (lot(GTIN, "L#1", "2040-01-01"), "contains `#`"),
        (lot(GTIN, &"L".repeat(21), "2040-01-01"), "must have 1 to 20 characters"),
        (lot(GTIN, "L1", "31.12.2040"), "must be written as YYYY-MM-DD"),
        (lot(GTIN, "L1", "2040-02-30"), "`2040-02-30` is not a calendar date"),
        (format!("pack register --product {GTIN} --lot L1 A1 A#2"), "must have 1 to 20 letters, digits"),
        ("keys register --key 12 --signature 34".to_owned(), "hexadecimal digits"),
    ];
    prints(&cli, "import list.csv --product 09504000059102", 1, "--product: The GTIN's check digit is wrong");
    for (line, expected) in cases {
        prints(&cli, &line, 1, expected);
        let problem: Value = serde_json::from_str(&run(&cli, &format!("{line} --json"), 1)).unwrap();
        assert_eq!((&problem["type"], &problem["status"]), (&"request.parameter".into(), &400.into()), "{line}");
        assert!(problem["detail"].as_str().unwrap().contains(expected), "{problem}");
    }
}

#[test]
fn invalid_json_names_the_item_and_the_field() {
    let items =
        |text: &str, language| json::parse::<Vec<ScannedItemInput>>(text.as_bytes()).unwrap_err().describe(language);
    assert_eq!(items(r#"[{"scan":"A"}]"#, Language::Chinese), "第 1 项：不支持字段 `scan`，应为 `code` 或 `amount`");
    for (text, expected) in [
        (r#"[{"scan":"A"}]"#, "Item 1: unknown field `scan`; expected `code` or `amount`"),
        (r#"["A",{"code":"B","amount":0}]"#, "Item 2, field `amount`: expected a whole number from 1 to 65535"),
        ("[7]", "Item 1: expected a scanned code, or an object with `code` and `amount`"),
        ("{}", "Expected a list"),
        ("[] x", "Invalid JSON at line 1, column 4"),
    ] {
        assert_eq!(items(text, Language::English), expected);
    }
    let login = |text: &str| {
        json::parse::<LoginCredentials>(text.as_bytes()).err().map(|error| error.describe(Language::English))
    };
    assert_eq!(login(r#"{"name":"a"}"#).unwrap(), "Missing field `password`");
    assert_eq!(login(r#"{"badge":"a","pin":"1"}"#).unwrap(), "Unknown field `pin`; expected `badge`");
    assert_eq!(login(r#"{"name":"a","password":1234}"#).unwrap(), "Field `password`: expected a string");
    assert_eq!(login(r#"{"code":"a","state":"b"}"#), None);
}

#[test]
fn reasons_have_names_and_numbers() {
    let cli = CliFixture::new();
    let _node = cli.run();
    add_wholesaler(&cli);
    for reason in ["key-incident", "3"] {
        run(&cli, &format!("member exclude 3 --reason {reason} --for-approval {reason}.json"), 0);
        prints(
            &cli,
            &format!("approval show {reason}.json"),
            0,
            "Excludes Wholesale (member 3) permanently. Reason: key incident",
        );
    }
    prints(&cli, "member suspend 3 --reason fraud", 2, "own-wish, licence-ended, key-incident, authority-order");
    prints(&cli, "member suspend 3 --reason fraud --language zh", 2, "可选值：own-wish");
    prints(&cli, "member suspend 3 --reason 9", 1, "own-wish (1), licence-ended (2)");
    prints(&cli, "pack destroy --reason fraud A", 2, "patient-return");
    prints(&cli, "pack undo --kind fraud A", 2, "partial-dispensing");
}

#[test]
fn file_errors_name_the_path() {
    let cli = CliFixture::new();
    run(&cli, "backup copy", 0);
    prints(&cli, "backup copy", 1, "/copy already exists");
    prints(&cli, "backup copy --language zh", 1, "/copy 已存在");
    prints(&cli, "restore copy", 1, &cli.file("data"));
    fs::write(cli.file("empty.csv"), "").unwrap();
    prints(&cli, "import empty.csv", 1, "File: empty.csv");
    prints(&cli, "verify --anchor empty.csv --proof data/genesis.toml --scan A", 1, "File: empty.csv");
    fs::write(cli.file("request.json"), "7").unwrap();
    prints(
        &cli,
        "verify --anchor data/anchor.mpanchor --proof request.json --event",
        1,
        "request.json: Expected an object",
    );
    prints(&cli, "approval show request.json", 1, "request.json: Expected an object");
}

#[test]
fn tables_have_headings() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    for (line, english, chinese) in [
        ("member list", "Member", "编号"),
        ("medicine list", "Product", "药品编码"),
        ("keys list", "Member", "成员"),
        ("validator list", "Key", "密钥"),
        ("parameters show", "Parameter", "参数"),
        ("account list", "Name", "账号"),
        ("api-key list", "Name", "名称"),
        ("order list", "Date", "日期"),
        ("recall list", "Product", "药品编码"),
    ] {
        for (language, heading) in [("en", english), ("zh", chinese)] {
            let text = run(&cli, &format!("{line} --language {language}"), 0);
            assert!(text.starts_with(&format!("{heading}  ")), "{line}: {text}");
        }
    }
}

#[test]
fn an_approval_request_is_described_in_words() {
    let cli = CliFixture::new();
    let node = cli.run();
    let [own, other] =
        [&cli, &CliFixture::new()].map(|place| place.json(&["validator", "own"])["key"].as_str().unwrap().to_owned());
    run(&cli, &format!("validator change --add {other}=2 --remove {own} --for-approval change.json"), 0);
    let removal = format!("Removes the validator of Hospital (member 1), key {own}");
    prints(&cli, "approval show change.json", 0, &removal);
    prints(&cli, "approval show change.json", 0, &format!("an unidentified member with voting power 2, key {other}"));
    prints(&cli, "approval show change.json --language zh", 0, "移除Hospital（成员 1）的验证节点");
    node.stop();
    prints(&cli, "approval show change.json", 0, &removal);
}

#[test]
fn every_phrase_in_use_exists_in_both_languages() {
    let sources = Path::new(env!("CARGO_MANIFEST_DIR"));
    let text = include_str!("../basics/src/phrases.json");
    let phrases: BTreeMap<String, [String; 2]> = serde_json::from_str(text).unwrap();
    assert_eq!(text.lines().filter(|line| line.starts_with("  \"")).count(), phrases.len(), "a key is there twice");
    let placeholders = |text: &str| -> BTreeSet<String> {
        text.split('{').skip(1).map(|rest| rest.split_once('}').unwrap().0.to_owned()).collect()
    };
    for (key, [english, chinese]) in &phrases {
        assert_eq!(placeholders(english), placeholders(chinese), "{key}");
        assert_eq!(english.matches('|').count(), chinese.matches('|').count(), "{key}");
        assert!(!chinese.is_ascii(), "{key}");
    }
    let families: BTreeSet<&str> = phrases.keys().filter_map(|key| Some(key.split_once('.')?.0)).collect();
    let files = [
        "basics/src",
        "platform/src/api",
        "src/cli",
        "src/cli/contract",
        "src/cli/leaflet",
        "pharmacy/src/domain/leaflets/service",
    ]
    .into_iter()
    .flat_map(|folder| fs::read_dir(sources.join(folder)).unwrap());
    for path in files.map(|entry| entry.unwrap().path()).filter(|path| path.extension().is_some_and(|end| end == "rs"))
    {
        for literal in fs::read_to_string(&path).unwrap().split('"') {
            let is_key = literal.split_once('.').is_some_and(|(family, _)| families.contains(family))
                && literal.chars().all(|c| c.is_ascii_lowercase() || matches!(c, '.' | '-'));
            assert!(!is_key || phrases.contains_key(literal), "{}: {literal}", path.display());
        }
    }
}
