//! Runs the manual's shell commands verbatim, in both languages, except those that need root or the network.

use crate::servers::free_port;
use medproof_lists::{CellValue, ListFileFormat, write};
use medproof_tests::{calendar, report};
use std::{fs, path::Path, process::Command};

/// The pages in reading order. `*` is a placeholder for the language's folder.
const PAGES: [&str; 12] = [
    "docs/*/operating/README.md",
    "docs/*/pharmacy/lists.md",
    "docs/*/pharmacy/leaflets.md",
    "docs/*/pharmacy/patients.md",
    "docs/*/operating/fhir.md",
    "docs/*/operating/configuration.md",
    "docs/*/operating/members.md",
    "docs/*/operating/accounts.md",
    "docs/*/operating/api.md",
    "docs/*/pharmacy/scenario.md",
    "docs/*/operating/network.md",
    "docs/*/pharmacy/supply-chain.md",
];

/// Prefixes of the commands to skip, because other checks cover them or because they would modify the machine.
const SKIPPED_PREFIXES: [&str; 3] = ["cargo ", "sudo ", "curl -s https://NODE"];

/// Setup steps that the manual describes only in prose, as (command prefix, shell code). The shell code runs before the
/// first command that starts with the prefix.
const SETUP_STEPS: [(&str, &str); 18] = [
    ("medproof --data D order create", "catch_up D B"),
    (
        "medproof --data C pack ship",
        "for _ in {1..300}; do medproof --data C order show PO-1 &> said && break; sleep 0.2; done",
    ),
    ("medproof --data C pack receive", "catch_up C B"),
    ("medproof --data D pack receive", "catch_up D C"),
    (
        "medproof --data D query",
        // A busy node answers a dispensing while it is still in the outbox.
        "for _ in {1..300}; do
    medproof --data D query '(01)09504000059101(21)A1' --purpose holder &> said && break; sleep 0.2
done",
    ),
    ("medproof --data A join", r#"read a b c d e <<< "$FREE_PORTS""#),
    ("medproof --data A status", "for _ in {1..300}; do medproof --data A status > said && break; sleep 0.2; done"),
    (
        "medproof run",
        // Use free ports, and send record commitments without delay.
        r"cat > medproof-data/config.toml <<< $'[member]\nsite = 9504000059002\n[api]\nlisten = \'127.0.0.1:0\'
[consensus]\nlisten = \'127.0.0.1:0\'\n[records]\nwindow_minutes = 0\nkeep_days = 0'",
    ),
    ("medproof patient dispense", "PATIENT=$(grep -oE '[0-9a-f-]{36}|[0-9a-f]{32}' added | head -1)"),
    ("medproof patient record", r#"sed -i "s/PATIENT/$PATIENT/" vaccination.json"#),
    (
        "medproof patient disclose",
        "cp medproof-data/anchor.mpanchor .
PATIENT=$(medproof patient add --family Han --given Mei | grep -oE '[0-9a-f-]{36}|[0-9a-f]{32}' | head -1)
RECORD=$(medproof patient dispense $PATIENT '(01)09504000059101(21)A3' | head -1)",
    ),
    (
        "medproof verify --record",
        // The node sends the commitment asynchronously, so poll for it.
        r#"until medproof verify --record a.mpdisc --proof a.mproof --anchor anchor.mpanchor &> said; do
    sleep 0.5
    medproof patient disclose $RECORD status whenHandedOver "contained[0].code" --out a.mpdisc --proof a.mproof > said
done"#,
    ),
    ("medproof --data THEIRS init", "cp medproof-data/genesis.toml ."),
    ("medproof keys register", "medproof member resume 31"),
    (
        "medproof validator change",
        "KEY=$(medproof --data THEIRS validator own | grep -oE '[0-9a-f]{64}' | head -1)
OLD=$(medproof --data medproof-data validator own | grep -oE '[0-9a-f]{64}' | head -1)",
    ),
    ("medproof approval send", "cp undo.json copy.json"),
    ("medproof --data DIR account", "mv DIR REGION && ln -s medproof-data DIR"),
    (
        "curl -H \"Authorization: Bearer $TOKEN\" -H",
        r#"echo '{"resourceType":"Patient","name":[{"family":"李","given":["雷"]}],"birthDate":"1950-03-01"}' > patient.json"#,
    ),
];

/// Replacements for the manual's placeholders.
const SUBSTITUTIONS: [(&str, &str); 9] = [
    ("--address ", "--api 127.0.0.1:0 --address 127.0.0.1:$"),
    (".example:7411", ""),
    (" PATIENT", " $PATIENT"),
    (" RECORD ", " $RECORD "),
    ("--key … --signature …", "$(grep -ohE -- '--(key|signature) [0-9a-f]+' keys | tail -2)"),
    ("KEY=1", "$KEY=1"),
    ("--remove OLD", "--remove $OLD"),
    ("VALIDATOR", "medproof-data"),
    ("http://127.0.0.1:7410", "$NODE"),
];

/// The commands that are expected to exit with a non-zero code, as (part of the command, exit code). The first two need
/// interactive confirmation. The third gives a "do not use" verdict, as the manual says.
const EXIT_CODES: [(&str, u8); 3] =
    [("leaflet.txt --lot", 1), ("medproof import stock.xlsx  ", 1), ("--purpose receiver", 4)];

/// Shell functions that run each step and fail the test on an unexpected exit code.
const PRELUDE: &str = r#"
# Each node in a group of its own, which ends with the script.
set -m
end() { kill -- "-$1"; while kill -0 -- "-$1" 2> /dev/null; do sleep 0.1; done; }
trap 'for node in $(jobs -p); do end $node; done' EXIT
curl() { command curl --silent --show-error --fail-with-body "$@"; }
typed() {
    eval "$3" > said 2>&1 < /dev/null
    local code=$?
    case "$3" in *"stock lines"* | *with-lot*) cat said >> transcript ;; *) touch transcript ;; esac
    case "$3" in
        *"patient add"*) cp said added ;;
        *"keys new"*) cp said keys ;;
    esac
    if [ $code != "$2" ]; then echo "$1: $3"; echo "ended with $code instead of $2:"; cat said; exit 1; fi
}
height() {
    medproof --data "$1" --json status |
        python3 -c 'import json, sys; print(*(node["height"] for node in json.load(sys.stdin)["nodes"] if node["own"]))'
}
# Waits until the first node has the second node's newest block.
catch_up() {
    local target=$(height "$2")
    for _ in {1..300}; do [ "$(height "$1")" -ge "$target" ] && return; sleep 0.2; done
}
serves() {
    eval "$2" > log 2>&1 < /dev/null &
    for _ in {1..300}; do
        if [ -e "$3/run.json" ]; then NODE=$(grep -oE 'http://[0-9.:]+' "$3/run.json" | head -1); return; fi
        sleep 0.1
    done
    echo "$1: $2"; cat log; exit 1
}
"#;

/// Returns the shell commands of a page with their line numbers.
pub(crate) fn commands(text: &str) -> Vec<(usize, String)> {
    let (mut found, mut is_shell, mut is_open): (Vec<(usize, String)>, _, _) = (Vec::new(), false, false);
    for (line, number) in text.lines().zip(1..) {
        if line.starts_with("```") {
            is_shell = line == "```sh";
        } else if is_shell && !line.starts_with('#') && !line.trim().is_empty() {
            match found.last_mut() {
                Some((_, command)) if is_open => *command += &format!("\n{line}"),
                _ => found.push((number, line.to_owned())),
            }
            is_open = line.ends_with('\\');
        }
    }
    found.retain(|(_, command)| !SKIPPED_PREFIXES.iter().any(|start| command.starts_with(start)));
    found
}

/// Builds one shell script from the commands of `pages` and their setup steps. Returns the script and the count of
/// commands in it.
fn script(language: &str, pages: &[&str], mut before: Vec<(&str, &str)>) -> (String, usize) {
    let (mut script, mut count) = (PRELUDE.to_owned(), 0);
    for page in pages {
        let name = page.replace('*', language);
        for (line, command) in commands(&read(&name)) {
            if let Some(at) = before.iter().position(|(start, _)| command.starts_with(start)) {
                script += &format!("{}\n", before.remove(at).1);
            }
            let plain = SUBSTITUTIONS.iter().fold(command.clone(), |command, (word, own)| command.replace(word, own));
            let plain = plain.split("  #").next().unwrap_or_default().trim_end().replace('\'', "'\\''");
            if plain.split(' ').any(|word| word == "run" || word == "--run") {
                let data = plain.split(' ').skip_while(|word| *word != "--data").nth(1).unwrap_or("medproof-data");
                script += &format!("serves {name}:{line} '{plain}' {data}\n");
            } else {
                let code = EXIT_CODES.iter().find(|(part, _)| command.contains(part)).map_or(0, |(_, code)| *code);
                script += &format!("typed {name}:{line} {code} '{plain}'\n");
            }
            count += 1;
        }
    }
    assert!(before.is_empty(), "no command begins so any more: {before:?}");
    (script, count)
}

pub(crate) fn read(page: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(page)).expect("a page")
}

/// Creates the input files that the pages mention.
fn create_input_files(folder: &Path, language: &str) {
    let text = |text: &str| CellValue::Text(text.to_owned());
    let row = ["09504000059118", "布洛芬", "B7", &calendar::expiry_date(), "S1"].map(text).to_vec();
    let list = write(ListFileFormat::Xlsx, &["GTIN", "名称", "批号", "有效期", "序列号"], &[row]).expect("a list");
    let patients = read(&format!("docs/{language}/pharmacy/patients.md"));
    let vaccination = patients.split("```json\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let leaflets = read(&format!("docs/{language}/pharmacy/leaflets.md"));
    let leaflet = leaflets.split("```text\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let files = [
        ("stock.xlsx", &*list),
        ("vaccination.json", vaccination.as_bytes()),
        ("leaflet.txt", leaflet.as_bytes()),
        ("approved.pdf", b"%PDF-1.7"),
    ];
    files.iter().for_each(|(name, bytes)| fs::write(folder.join(name), bytes).expect("written"));
}

fn run_manual(language: &str) {
    let (script, count) = script(language, &PAGES, SETUP_STEPS.to_vec());
    run(&script, language);
    assert!(count > 55, "{count}");
    report::ran(&format!("commands of the manual ({language})"), count);
}

/// Runs a script in a new folder, and returns what its reports of stock and patients printed.
fn run(script: &str, language: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    create_input_files(folder.path(), language);
    let programs = Path::new(env!("CARGO_BIN_EXE_medproof")).parent().expect("a folder").display().to_string();
    let path = format!("{programs}:{}", std::env::var("PATH").expect("a path"));
    let mut bash = Command::new("bash");
    bash.args(["-c", script]).current_dir(folder.path()).env("PATH", path).env("LANG", "C.UTF-8");
    bash.env("FREE_PORTS", [(); 5].map(|()| free_port().to_string()).join(" "));
    let output = bash.env_remove("MEDPROOF_DATA").output().expect("bash runs");
    assert!(
        output.status.success(),
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    fs::read_to_string(folder.path().join("transcript")).expect("a transcript")
}

#[test]
fn the_pharmacy_tutorial_ends_in_the_results_that_it_names() {
    for language in ["en", "zh"] {
        let start = Vec::from_iter(SETUP_STEPS.into_iter().filter(|(command, _)| *command == "medproof run"));
        let (script, _) = script(language, &["docs/*/operating/README.md", "docs/*/pharmacy/README.md"], start);
        let transcript = run(&script, language);
        let page = read(&format!("docs/{language}/pharmacy/README.md"));
        let results = Vec::from_iter(page.split("```").step_by(2).flat_map(|text| text.split('`').skip(1).step_by(2)));
        assert!(results.len() == 2 && results.iter().all(|it| transcript.contains(it)), "{results:?} {transcript}");
    }
}

#[test]
fn every_command_of_the_english_manual_works() {
    run_manual("en");
}

#[test]
fn every_command_of_the_chinese_manual_works() {
    run_manual("zh");
}
