//! Runs the shell commands of `docs/en/operating/contracts.md` verbatim, on the test network that the page starts.

use crate::{
    manual::{commands, read},
    testnet::{NodeHandle, PROGRAM, wait_until},
};
use medproof_contracts::standard::STARTER;
use medproof_tests::report;
use std::{
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

const ENGLISH: &str = "docs/en/operating/contracts.md";
const CHINESE: &str = "docs/zh/operating/contracts.md";

/// The running `medproof testnet`. The end of its input stops it.
struct Network {
    process: Child,
    nodes: Vec<NodeHandle>,
}

impl Network {
    fn start(folder: &Path, line: &str) -> Self {
        let mut process = shell(folder, line).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        BufReader::new(process.stdout.as_mut().unwrap()).read_line(&mut String::new()).unwrap();
        let nodes = (1..=4).map(|number| NodeHandle::new(&folder.join("net"), number)).collect();
        let network = Self { process, nodes };
        wait_until("all nodes are well", || network.nodes.iter().all(|node| node.call("status").status.success()));
        network
    }

    /// Waits until every node has the newest block, which a person takes longer to type than the nodes to fetch.
    fn catch_up(&self) {
        let newest = self.nodes.iter().map(NodeHandle::height).max().unwrap();
        wait_until("all nodes have the newest block", || self.nodes.iter().all(|node| node.height() >= newest));
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        // Waiting closes the input first.
        let _ = self.process.wait();
    }
}

fn shell(folder: &Path, line: &str) -> Command {
    let path = format!("{}:{}", Path::new(PROGRAM).parent().unwrap().display(), std::env::var("PATH").unwrap());
    let mut bash = Command::new("bash");
    bash.args(["-c", line]).current_dir(folder).env("PATH", path).env("LANG", "C.UTF-8").env_remove("MEDPROOF_DATA");
    bash
}

/// Runs a command, and repeats it if it says to. Returns whether it succeeded, and what it printed.
fn run(folder: &Path, line: &str) -> (bool, String) {
    let mut result = (false, String::new());
    wait_until(line, || {
        let output = shell(folder, line).output().unwrap();
        result = (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap());
        !result.1.contains("The outcome is not known yet")
    });
    result
}

#[test]
fn the_manual_leads_from_a_new_contract_to_a_refused_delivery() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let (folder, page) = (tempfile::tempdir().unwrap(), read(ENGLISH));
    let (mut network, mut refused, mut printed) = (None::<Network>, Vec::new(), String::new());
    for ((number, line), count) in commands(&page).into_iter().zip(1..) {
        if line.starts_with("medproof testnet 4") {
            network = Some(Network::start(folder.path(), &line));
            continue;
        }
        network.iter().for_each(Network::catch_up);
        let (is_success, text) = run(folder.path(), &line);
        if !is_success {
            assert!(text.starts_with("Batch L1 of Amoxicillin 500 mg expires in "), "line {number}: {line}\n{text}");
            let example = page.split("```text\n").nth(1).unwrap().split("```").next().unwrap();
            // The number of days depends on whether midnight has passed.
            assert_eq!(text.replace("in 29 days", "in 30 days"), example);
            refused.push(count);
        }
        printed += &text;
    }
    assert_eq!(refused, [COMMANDS_TO_REFUSAL]);
    assert!(printed.contains("Reason given: Needed this week"), "{printed}");
    assert!(page.contains(&format!("{COMMANDS_TO_REFUSAL} commands")));
    report::ran("commands from a new contract to a refused delivery", COMMANDS_TO_REFUSAL);
}

#[test]
fn both_pages_have_the_shipped_starter_and_the_same_commands() {
    let pages = [ENGLISH, CHINESE].map(read);
    for (guide, reference) in pages.iter().zip(["docs/reference/contract-sdk.md", "docs/reference/contract-sdk.zh.md"])
    {
        let page = format!("{guide}{}", read(reference));
        let manifest = STARTER.manifest.replacen("starter", "min-expiry", 1);
        for (language, file) in [("rust", STARTER.code), ("toml", manifest.as_str()), ("toml", STARTER.tests)] {
            assert!(page.contains(&format!("```{language}\n{file}```")), "{file}");
        }
    }
    // Only comments and reasons are translated.
    let untranslated = |page: &String| -> Vec<String> {
        let start = |line: &str| line.split("  #").next().unwrap().split("-reason").next().unwrap().trim().to_owned();
        commands(page).iter().map(|(_, line)| start(line)).collect()
    };
    assert_eq!(untranslated(&pages[0]), untranslated(&pages[1]));
}

const COMMANDS_TO_REFUSAL: usize = 13;
