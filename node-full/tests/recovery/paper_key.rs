//! Clients follow a recovery that the paper key has signed.

use super::*;
use medproof_basics::{clock::Clock, folder::DataFolder};
use medproof_core::{
    answer::{CheckItem, CheckMode, CheckRun, Facts, Replies, Timestamp, assess_many},
    client::Update,
    encoding::Message,
    plain::{Client, Question, Reply},
    verdict::Purpose,
};
use medproof_ledger::node::store_key;
use medproof_store::{Store, StoreOptions};
use medproof_tests::answers::ENGLISH;

const SIGNING: &str = "--paper-key-file paper --recalls-confirmed";
const SEALED: &[&str] = &["config.toml", "genesis.bin", "keys"];
const GOOD: &str = "answer.no-recall";
const RECALLED: &str = "state.recalled-lot";
const NEEDS_UPDATE: &str = "answer.failed.needs-update";

/// An installed app.
#[derive(Clone)]
struct App {
    anchor: Vec<u8>,
    memory: Vec<u8>,
    facts: Option<String>,
}

impl App {
    fn install(node: &NodeHandle) -> Self {
        let anchor = fs::read(node.data.join("anchor.mpanchor")).unwrap();
        Self { memory: Client::new(&anchor).unwrap().memory(), anchor, facts: None }
    }

    /// Checks the first pack for a buyer, and returns the answer's code.
    fn check(&mut self, node: &NodeHandle) -> String {
        let now = || Clock::wall().now().0;
        let nodes = vec![text(&node.running().unwrap()["api"])];
        let mut client = Client::resume(&self.anchor, &self.memory).unwrap();
        let item = CheckItem { scan: node.scan(&serial(0)), facts: self.facts.take(), ..CheckItem::default() };
        let mut check = CheckRun::new(vec![item], CheckMode::Standard).unwrap();
        let mut questions = check.begin(&mut client, &nodes, nodes.clone(), now());
        while !questions.is_empty() {
            let replies = questions.iter().map(send).collect();
            questions = check.next(&mut client, replies, now());
        }
        self.memory = client.memory();
        let facts = Facts::decode(self.facts.insert(check.reports(&client, now()).remove(0).facts)).unwrap();
        let replies = Replies { purpose: Some(Purpose::Buyer), ..Replies::default() };
        assess_many(&[(facts, replies)], Timestamp(now()), &*ENGLISH).unwrap().answers.remove(0).code
    }
}

fn send(question: &Question) -> Reply {
    let response = match &question.body {
        Some(body) => ureq::post(&question.url).content_type("application/json").send(body),
        None => ureq::get(&question.url).call(),
    };
    match response {
        Err(ureq::Error::StatusCode(status)) => Reply::Refused { status, code: None, bits: None },
        response => Reply::Answered { body: response.unwrap().body_mut().read_to_vec().unwrap() },
    }
}

fn with_paper_key() -> Hospital {
    let hospital = Hospital::backed_up(SETUP);
    write_paper(&hospital, "paper-key new");
    hospital
}

fn write_paper(hospital: &Hospital, command: &str) {
    fs::write(hospital.path("paper"), text(&hospital.node.json(command)["paper_key"])).unwrap();
}

/// Restores a backup of `from` with the sealed keys, and signs. Returns the node and the output of the signing.
fn restore_sealed(hospital: &Hospital, from: &NodeHandle, name: &str) -> (NodeHandle, String) {
    let node = hospital.machine(name);
    from.json(&format!("backup for-{name}"));
    copy_files(&hospital.machine("sealed"), &node, SEALED);
    if node.json(&format!("restore for-{name}"))["chain"].is_null() {
        node.json("successor --yes");
    }
    let output = node.output(&format!("paper-key sign {SIGNING}"));
    (node, output)
}

/// Restores twice with the same keys, then recalls. Returns the output of the second signing, and the answers of three
/// apps: an unused one, one that followed the first restore, and one that was installed after it.
fn restore_twice(before_second: impl FnOnce(&DataFolder)) -> (String, [String; 3]) {
    let mut hospital = Hospital::new();
    write_paper(&hospital, "paper-key new");
    let unused = App::install(&hospital.node);
    let mut app = unused.clone();
    hospital.stop();
    copy_files(&hospital.node, &hospital.machine("sealed"), SEALED);

    let (second, _) = restore_sealed(&hospital, &hospital.node, "second");
    let process = resume(&hospital, &second, 1);
    assert_eq!(app.check(&second), GOOD);
    process.stop();
    before_second(&DataFolder::new(&second.data));

    let (third, output) = restore_sealed(&hospital, &second, "third");
    let _process = resume(&hospital, &third, 2);
    order(&third, "recall");
    (output, [unused, app, App::install(&second)].map(|mut app| app.check(&third)))
}

fn order(node: &NodeHandle, measure: &str) {
    node.json(&format!("recall add --measure {measure} --product {} --lot L1", node.product()));
}

/// Starts a recovered node, and waits for a block of its own.
fn resume(hospital: &Hospital, node: &NodeHandle, pack: usize) -> RunningNode {
    let process = run(node);
    hospital.dispense(node, pack);
    process
}

#[test]
fn clients_follow_two_recoveries_even_if_the_second_goes_back_behind_the_first() {
    let mut hospital = with_paper_key();
    let mut unused = App::install(&hospital.node);
    let mut app = unused.clone();
    assert_eq!(app.check(&hospital.node), GOOD);
    let released_request = format!("{}/v1/updates?from=0", text(&hospital.node.running().unwrap()["api"]));
    Update::from_bytes(&ureq::get(released_request).call().unwrap().body_mut().read_to_vec().unwrap()).unwrap();
    hospital.stop();
    copy(&hospital.path("backup"), &hospital.path("older"));

    let second = hospital.machine("second");
    assert_eq!(second.json(&format!("{RECOVER} {SIGNING}"))["chain"]["signed"], true);
    let process = resume(&hospital, &second, 1);
    assert_eq!(app.check(&second), GOOD);
    process.stop();

    let third = hospital.machine("third");
    assert_eq!(third.json(&format!("{RECOVER} {SIGNING} --from older"))["chain"]["signed"], true);
    let _process = resume(&hospital, &third, 2);
    order(&third, "recall");
    assert_eq!([app.check(&third), unused.check(&third), App::install(&third).check(&third)], [RECALLED; 3]);
}

#[test]
fn clients_follow_a_second_restore_with_the_same_sealed_keys() {
    let (output, answers) = restore_twice(|_| ());
    assert!(output.contains("Apps and shops follow it"), "{output}");
    assert_eq!(answers, [RECALLED; 3]);
}

#[test]
fn signing_says_that_some_clients_cannot_follow_if_the_backup_lacks_the_commitment() {
    let (output, answers) = restore_twice(|data| {
        let store = Store::open(&data.store(), &store_key(data).unwrap(), &StoreOptions::default()).unwrap();
        store.replace_rows(&["recovery-commitment", "recovery-step"], &[]).unwrap();
    });
    assert!(output.contains("cannot follow it") && !output.contains("Apps and shops follow it"), "{output}");
    assert_eq!(answers, [RECALLED, RECALLED, NEEDS_UPDATE]);
}

#[test]
fn the_newest_paper_key_signs_although_the_keys_or_the_kit_are_older() {
    let mut hospital = Hospital::backed_up(SETUP);
    copy(&hospital.path("safe/kit"), &hospital.path("safe/old-kit"));
    write_paper(&hospital, "paper-key new");
    copy_files(&hospital.node, &hospital.machine("sealed"), SEALED);
    write_paper(&hospital, "paper-key new --replace");
    let mut app = App::install(&hospital.node);
    assert_eq!(app.check(&hospital.node), GOOD);
    hospital.node.json("backup once");
    hospital.stop();

    let sealed = hospital.machine("sealed");
    sealed.json("restore once");
    assert_eq!(sealed.json("paper-key check --paper-key-file paper")["correct"], true);

    let new = hospital.machine("new");
    let report = new.json(&format!("recover --kit safe/old-kit --code-file code {SIGNING}"));
    assert_eq!(report["chain"]["signed"], true);
    assert_eq!(report["chain"]["partial"], false);
    let _process = resume(&hospital, &new, 1);
    assert_eq!(app.check(&new), GOOD);
}

#[test]
fn a_lost_recall_stays_on_devices_and_the_operator_must_confirm_the_list() {
    let mut hospital = with_paper_key();
    let mut shop = App::install(&hospital.node);
    let mut app = shop.clone();
    hospital.stop();
    copy(&hospital.path("backup"), &hospital.path("older"));
    let process = run(&hospital.node);
    order(&hospital.node, "recall");
    assert_eq!(app.check(&hospital.node), RECALLED);
    process.stop();

    let new = hospital.machine("new");
    assert_eq!(new.json(&format!("{RECOVER} --paper-key-file paper --from older"))["chain"]["signed"], false);
    let _process = resume(&hospital, &new, 1);
    assert_eq!(shop.check(&new), NEEDS_UPDATE);
    assert!(new.output("status").contains("medproof paper-key sign"));
    assert_eq!(refusal(&new, "paper-key sign --paper-key-file paper"), "node.paper-key.recalls");

    // The operator overlooks the recall. The node's own page has the new anchor, and keeps only the saved medicine.
    assert_eq!(new.json(&format!("paper-key sign {SIGNING}"))["signed"], true);
    let mut page = App { facts: app.facts.clone(), ..App::install(&new) };
    assert_eq!([shop.check(&new), app.check(&new), page.check(&new)], [GOOD, RECALLED, RECALLED]);
    assert_eq!(new.json(&format!("paper-key sign {SIGNING}"))["signed"], false);
    for measure in ["recall", "lift", "release-quarantine"] {
        order(&new, measure);
    }
    assert_eq!([app.check(&new), page.check(&new)], [GOOD; 2]);
}

#[test]
fn a_replaced_node_that_starts_without_its_backup_lifts_no_recall() {
    let mut hospital = with_paper_key();
    hospital.stop();
    let new = hospital.machine("new");
    new.json(&format!("{RECOVER} {SIGNING}"));
    let process = run(&new);
    order(&new, "recall");
    let mut page = App::install(&new);
    assert_eq!(page.check(&new), RECALLED);
    process.stop();

    fs::rename(hospital.path("backup"), hospital.path("unmounted")).unwrap();
    let _process = resume(&hospital, &hospital.node, 1);
    let mut page = App { facts: page.facts, ..App::install(&hospital.node) };
    assert_eq!([page.check(&hospital.node), page.check(&hospital.node)], [RECALLED; 2]);
}

#[test]
fn a_wrong_key_changes_nothing_and_the_right_one_is_stored_nowhere() {
    let mut hospital = with_paper_key();
    assert_eq!(refusal(&hospital.node, "paper-key new"), "node.paper-key.exists");
    assert_eq!(refusal(&hospital.node, "paper-key check --paper-key-file code"), "node.paper-key.length");
    order(&hospital.node, "recall");
    hospital.stop();
    let key = text(&hospital.node.json("paper-key new --replace")["paper_key"]);
    let new = hospital.machine("new");
    assert_eq!(refusal(&new, &format!("{RECOVER} {SIGNING}")), "node.paper-key.wrong");
    run(&hospital.node).stop();

    fs::write(hospital.path("paper"), &key).unwrap();
    let output = new.output(&format!("{RECOVER} --paper-key-file paper"));
    assert!(output.contains("L1  阿莫西林 Amoxicillin") && output.contains("medproof paper-key sign"), "{output}");
    assert_eq!(new.json(&format!("paper-key sign {SIGNING}"))["signed"], true);
    let search =
        Command::new("grep").args(["-rli", "-e", &key, "-e", &key.replace('-', "")]).arg(hospital.dir.path()).output();
    assert_eq!(String::from_utf8(search.unwrap().stdout).unwrap().trim(), hospital.path("paper").to_str().unwrap());
}
