//! Tests adding, removing and moving nodes while the others keep running.

use crate::{
    cli_fixture::RunningNode,
    founding::{FoundingFixture, RUN, refusal},
    testnet::{NodeHandle, PROGRAM, wait_until},
};
use rustix::process::{Pid, Signal, kill_process};
use std::{fs, process::Command};

const ISOLATED: &str = "no connection to any other node";

fn signal(node: &RunningNode, signal: Signal) {
    kill_process(Pid::from_child(&node.0), signal).unwrap();
}

fn own(member: &NodeHandle, field: &str) -> String {
    member.json("validator own")[field].as_str().unwrap().to_owned()
}

fn wait_for_links(member: &NodeHandle, count: u64) {
    let links = || member.metric("medproof_peer_link_up").iter().sum::<u64>();
    wait_until(&format!("node {} has {count} links", member.number), || links() == count);
}

fn change_validators(members: &[NodeHandle], change: &str, file: &str) {
    members[0].json(&format!("validator change {change} --for-approval {file}"));
    for member in members {
        member.json(&format!("approval sign {file}"));
    }
    members[0].json(&format!("approval send {file}"));
}

#[test]
fn a_node_joins_votes_and_leaves_while_the_others_run() {
    let mut region = FoundingFixture::new(4);
    let members = region.members.clone();
    let [first, second, third, new] = &members[..] else { panic!() };
    region.join_founders(3);
    let mut nodes: Vec<_> = (0..3).map(|index| region.run(index, RUN)).collect();
    nodes.push(region.run(3, &region.join(3, " --run")));
    let (peer, key) = (own(new, "peer"), own(new, "key"));
    wait_until("the refused node logs why", || new.log().contains(ISOLATED));
    assert!(!new.output("status").contains("Quorum lost"));

    first.json(&format!("peer add {peer}"));
    new.wait_for_output("status", "All nodes work");
    change_validators(&members, &format!("--add {key}=1"), "add.json");
    for member in &members {
        member.wait_for_output("status", "is reachable only through Regulator");
    }
    second.wait_for_output("doctor", "is reachable only through Regulator");
    assert_eq!(second.metric("medproof_validators_behind_one_member"), [1]);
    // Two members have turned the new node away every second so far.
    for log in members.iter().map(NodeHandle::log) {
        assert!(!log.contains("malachitebft_network") && !log.contains("malachitebft_discovery"), "{log}");
    }

    second.json(&format!("peer add {peer}"));
    region.edit("node-3/network.toml", |_| "broken".into());
    signal(&nodes[2], Signal::HUP);
    wait_until("it refuses the broken file", || third.log().contains("cannot reload the peers"));
    wait_for_links(third, 2);
    fs::copy(new.data.join("network.toml"), third.data.join("network.toml")).unwrap();
    signal(&nodes[2], Signal::HUP);
    wait_for_links(new, 3);
    second.wait_for_output("status", "All nodes work");

    let remove = format!("peer remove {}", &peer[..12]);
    assert_eq!(refusal(first, &remove), "cli.peer.validator");
    change_validators(&members, &format!("--remove {key}"), "remove.json");
    for member in &members[..3] {
        member.wait_for_output(&remove, "off the list");
    }
    new.wait_for_output("status", ISOLATED);
    wait_until("the node is forgotten", || first.metric("medproof_peer_link_up") == [1, 1]);
    drop(nodes.remove(0));
    let _first = region.run(0, RUN);
    assert!(!first.output("peer list").contains(&peer), "the shared file, which still lists it, brought it back");
}

/// The frozen primary leaves its connection open, so the other node sends its replacement no subscriptions.
#[test]
fn a_node_comes_back_from_another_address_while_its_old_connection_is_open() {
    let mut region = FoundingFixture::new(3);
    let [single, primary, standby] = &region.members.clone()[..] else { panic!() };
    single.json("init --name Hospital");
    region.edit("node-1/config.toml", |text| text.replace(":7410", ":0").replace(":7411", ":0"));
    let _single = region.run(0, "run");
    single.json(&format!("peer export network.toml --address {}", &own(single, "peer")[65..]));
    let frozen = region.run(1, &region.join(1, " --run"));
    single.json(&format!("peer add {}", own(primary, "peer")));
    wait_until("both report", || single.metric("medproof_peer_up") == [1, 1]);

    standby.json("init --genesis node-1/genesis.toml");
    fs::copy(primary.data.join("keys/node.key"), standby.data.join("keys/node.key")).unwrap();
    signal(&frozen, Signal::STOP);
    let _standby = region.run(2, &region.join(2, " --run"));
    single.stock();
    wait_for_links(standby, 1);
    wait_until("it has the blocks", || standby.height() >= single.height());
    let key = own(standby, "key");
    single.wait_for_output("peer list --json", &key);
}

#[test]
fn status_does_not_promise_a_vote_that_needs_itself() {
    let mut region = FoundingFixture::new(2);
    let [restored, other] = &region.members.clone()[..] else { panic!() };
    region.join_founders(2);
    // Without the other validator, this one votes on a block that stays undecided.
    let mut command = restored.command(RUN);
    command.env("MEDPROOF_LOG", "arc_malachitebft=info");
    let node = region.spawn(0, command);
    wait_until("it has voted", || restored.log().contains("Rebroadcasting"));
    node.stop();
    let signing = medproof_basics::folder::DataFolder::new(&restored.data).signing();
    fs::remove_file(signing.join("consensus.wal")).unwrap();
    let _restored = region.run(0, RUN);
    restored.wait_for_output("status", "Bring back the missing nodes");
    let _other = region.run(1, RUN);
    for member in [restored, other] {
        member.wait_for_output("status", "the others have no quorum without it");
        assert!(!member.output("status").contains("by itself"));
    }
}

#[test]
fn peer_commands_refuse_mistakes() {
    let mut region = FoundingFixture::new(2);
    let [first, second] = &region.members.clone()[..] else { panic!() };
    assert_eq!(refusal(first, "peer list"), "cli.no-node");
    region.join_founders(2);
    region.run(0, RUN).stop();
    let peer = own(second, "peer");
    for (line, code) in [
        ("add 127.0.0.1:1".to_owned(), "cli.peer.invalid"),
        (format!("add {}", own(first, "peer")), "cli.peer.invalid"),
        (format!("add {}@0.0.0.0:1", &peer[..64]), "cli.join.address"),
        (format!("remove {}", &peer[..4]), "cli.peer.unknown"),
        (format!("remove {peer}"), "cli.peer.validator"),
        ("export network.toml --address 127.0.0.1:1".to_owned(), "cli.exists"),
    ] {
        assert_eq!(refusal(first, &format!("peer {line}")), code, "{line}");
    }
    first.json(&format!("peer remove {} --force", &peer[65..]));
    assert_eq!(first.json("peer list")["peers"], serde_json::json!([]));
    let moved = peer.replace("127.0.0.1", "localhost");
    first.json(&format!("peer add {moved}"));
    let listed = first.json("peer list")["peers"].take();
    assert_eq!((listed[0]["peer"].as_str(), listed.get(1)), (Some(&*moved), None));
}

#[test]
fn nodes_start_and_resolve_local_names_without_a_nameserver() {
    // The empty file is visible only in the child's own mount namespace.
    let without_nameserver = |program: &str| {
        let mut command = Command::new("unshare");
        command.args(["-rm", "sh", "-c", r#"mount --bind /dev/null /etc/resolv.conf && exec "$0" "$@""#, program]);
        command
    };
    if !without_nameserver("true").output().is_ok_and(|output| output.status.success()) {
        return medproof_tests::report::skipped("this machine allows no mount namespace");
    }
    let mut region = FoundingFixture::new(2);
    region.join_founders(2);
    region.edit("network.toml", |text| text.replace("127.0.0.1", "localhost"));
    let _nodes = [0, 1].map(|index| {
        let (mut command, data) = (without_nameserver(PROGRAM), &region.members[index].data);
        command.args(RUN.split(' ')).env("MEDPROOF_DATA", data).current_dir(data.parent().unwrap());
        region.spawn(index, command)
    });
    wait_until("the first block", || region.members.iter().all(|member| member.height() > 0));
}
