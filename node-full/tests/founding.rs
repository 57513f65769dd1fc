//! Tests founding a chain from empty folders with `medproof join`, and the errors for common mistakes.

use crate::{
    cli_fixture::RunningNode,
    servers::free_address,
    testnet::{NodeHandle, wait_until},
};
use serde_json::{Value, json};
use std::{
    fs,
    net::TcpListener,
    process::{Command, Stdio},
};

/// The future members of a new chain. Each has an empty data folder, and a port that stays reserved until its node
/// starts.
pub(crate) struct FoundingFixture {
    pub(crate) members: Vec<NodeHandle>,
    ports: Vec<Option<TcpListener>>,
    dir: tempfile::TempDir,
}

impl FoundingFixture {
    pub(crate) fn new(count: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let members = (1..=count).map(|number| NodeHandle::new(dir.path(), number)).collect();
        Self { members, ports: (0..count).map(|_| TcpListener::bind(free_address()).ok()).collect(), dir }
    }

    pub(crate) fn address(&self, index: usize) -> String {
        self.ports[index].as_ref().unwrap().local_addr().unwrap().to_string()
    }

    pub(crate) fn join(&self, index: usize, more: &str) -> String {
        format!("join network.toml --api 127.0.0.1:0 --address {}{more}", self.address(index))
    }

    /// Runs `join` for the first `count` founders.
    pub(crate) fn join_founders(&self, count: usize) {
        for (index, names) in FOUNDERS.iter().enumerate().take(count) {
            let first = if index == 0 { format!(" --chain Region --founders {count}") } else { String::new() };
            assert_eq!(self.members[index].json(&self.join(index, &(first + names)))["missing"], count - index - 1);
        }
    }

    pub(crate) fn run(&mut self, index: usize, line: &str) -> RunningNode {
        self.spawn(index, self.members[index].command(line))
    }

    pub(crate) fn spawn(&mut self, index: usize, mut command: Command) -> RunningNode {
        self.ports[index] = None;
        let member = &self.members[index];
        fs::create_dir_all(&member.data).unwrap();
        let log = fs::File::create(member.data.join("log.txt")).unwrap();
        let node = RunningNode(command.stdout(Stdio::null()).stderr(log).spawn().unwrap());
        wait_until("the node runs", || member.running().is_some_and(|run| run["pid"] == node.0.id()));
        node
    }

    pub(crate) fn edit(&self, file: &str, change: impl FnOnce(String) -> String) {
        let path = self.dir.path().join(file);
        fs::write(&path, change(fs::read_to_string(&path).unwrap())).unwrap();
    }
}

const FOUNDERS: [&str; 4] = [
    " --role regulator --name-zh 药监局 --name-en Regulator",
    " --role manufacturer --role hospital --name-zh 东湖医院 --name-en East\"Lake",
    " --role wholesaler --name-zh 批发商 --name-en Wholesaler",
    " --role pharmacy --name-zh 药房 --name-en Pharmacy",
];
pub(crate) const RUN: &str = "run --network network.toml";

pub(crate) fn refusal(member: &NodeHandle, line: &str) -> Value {
    serde_json::from_slice::<Value>(&member.call(&format!("{line} --json")).stderr).expect(line)["type"].take()
}

#[test]
fn four_founders_need_two_commands_each_and_a_follower_one() {
    let mut region = FoundingFixture::new(5);
    let members = region.members.clone();
    region.join_founders(4);
    let mut nodes: Vec<_> = (0..4).map(|index| region.run(index, RUN)).collect();
    wait_until("the first block", || members[..4].iter().all(|member| member.height() > 0));
    medproof_tests::report::ran("founders with two commands each and no edit", nodes.len());
    let [regulator, hospital, .., follower] = &members[..] else { panic!() };
    regulator.wait_for_output("status --language zh", "所有节点运行正常");
    assert_eq!(regulator.json("doctor")["well"], true);
    let metrics = String::from_utf8(regulator.get("/metrics").unwrap().1).unwrap();
    assert!(
        metrics
            .lines()
            .any(|line| line.starts_with("medproof_peer_votes") && line.ends_with(r#"member="East\"Lake"} 1"#)),
        "{metrics}"
    );

    hospital.stock();
    hospital.record("/v1/packs/register", "A1", &hospital.packs(&["A1".into()]));
    let query = format!("query {} --json", hospital.scan("A1"));
    regulator.wait_for_output(&query, r#""overall":"ok""#);
    let recalled =
        regulator.json(&format!("recall add --product {} --lot L1 --cause contaminated", hospital.product()));
    assert_eq!(recalled["impact"]["stock"][0]["packs"], 1, "the regulator sees other members' packs");

    nodes.push(region.run(4, &region.join(4, " --run")));
    follower.wait_for_output("doctor", "It does not list this node");
    drop(nodes.remove(0));
    follower.wait_for_output("doctor", "Nothing answers at");
    nodes.push(region.run(0, RUN));
    follower.wait_for_output(&query, "recalled");
}

#[test]
fn without_a_quorum_nothing_is_offered_twice_and_a_repeated_command_counts_once() {
    let mut region = FoundingFixture::new(2);
    region.join_founders(2);
    let (regulator, _node, hospital) = (region.run(0, RUN), region.run(1, RUN), region.members[1].clone());
    hospital.stock();
    hospital.record("/v1/packs/register", "A", &hospital.packs(&["A1", "A2", "A3"].map(String::from)));
    drop(regulator);
    let [dispensed, quarantined, _] = ["A1", "A2", "A3"].map(|serial| hospital.scan(serial));
    hospital.json(&format!("pack dispense {dispensed}"));
    hospital.json(&format!("pack quarantine {quarantined} --reason 1"));
    let verdict =
        |scan: &str, purpose: &str| hospital.call(&format!("query {scan} --purpose {purpose}")).status.code().unwrap();
    assert_eq!(
        [verdict(&dispensed, "dispenser"), verdict(&quarantined, "holder"), verdict(&hospital.scan("A3"), "dispenser")],
        [4, 4, 0]
    );
    hospital.wait_for_output("status", "Quorum lost. These validators are missing: Regulator.");

    fs::write(region.dir.path().join("order.json"), r#"{"packs":7}"#).unwrap();
    let register = format!("pack register --product {} --lot L1 --count 3 --out serials.txt", hospital.product());
    let lines = ["order add order --with 1 --document order.json", &register];
    std::thread::scope(|scope| {
        for line in lines {
            scope.spawn(|| assert_eq!(refusal(&hospital, line), "node.quorum"));
        }
    });
    let _regulator = region.run(0, "run");
    hospital.wait_for_output("order list --json", "counterparty");
    for line in lines {
        let output = hospital.output(line);
        assert!(output.contains("Both count as one"), "{output}");
    }
    let steps = hospital.json("order list")["steps"].take();
    assert_eq!((steps.as_array().unwrap().len(), &steps[0]["documents"][0]["document"]), (1, &json!({ "packs": 7 })));
    let stock = hospital.json(&format!("recall impact --product {}", hospital.product()))["stock"].take();
    assert_eq!(stock.as_array().unwrap().iter().map(|row| row["packs"].as_u64().unwrap()).sum::<u64>(), 6);
}

#[test]
fn each_founding_mistake_has_its_own_error() {
    let mut region = FoundingFixture::new(3);
    let [first, second, third] = &region.members.clone()[..] else { panic!() };
    assert_eq!(refusal(first, &region.join(0, FOUNDERS[0])), "cli.join.no-file");
    assert_eq!(refusal(first, &region.join(0, &FOUNDERS[0].replace("药", &"药".repeat(65)))), "cli.join.name");
    first.json(&region.join(0, " --chain Region --founders 2 --role regulator --name-zh 错 --name-en Typo"));
    assert_eq!(refusal(first, RUN), "cli.join.incomplete");
    assert_eq!(refusal(second, &region.join(1, "")), "cli.join.founder");
    assert_eq!(refusal(second, &region.join(0, FOUNDERS[1])), "cli.join.address-taken");
    // Simulate saving the file with a Windows editor.
    region.edit("network.toml", |text| format!("\u{feff}{}", text.replace('\n', "\r\n")));
    region.join_founders(2);
    assert_eq!(second.json(&region.join(1, FOUNDERS[1]))["member"], 2, "typed twice");
    assert_eq!(refusal(third, &region.join(2, FOUNDERS[2])), "cli.join.founded");
    assert_eq!(refusal(third, RUN), "cli.join.absent");

    let key = second.json("validator own")["key"].take();
    let other = third.json("entry 3 --role pharmacy --name-zh 药 --name-en P")["validator"][0]["key"].take();
    region.edit("network.toml", |text| {
        text.replace(&key.to_string(), &other.to_string()).replace("time = \"2", "time = \"3")
    });
    assert_eq!(refusal(second, RUN), "cli.join.absent", "somebody took its vote");
    let node = region.run(0, RUN);
    first.wait_for_output("status", "Regulator *");
    first.wait_for_output("status", "There is no connection to East\"Lake.");
    drop(node);
    assert_eq!(refusal(first, "run --clock-shift 60"), "cli.clock-shift");
    first.wait_for_output("doctor", "The chain begins in the future");
    region.edit("network.toml", |text| text.replace("Region", "Another"));
    assert_eq!(refusal(first, RUN), "cli.join.other-chain");
    fs::remove_file(first.data.join("network.toml")).unwrap();
    first.wait_for_output("doctor", "This node knows no other node");
}
