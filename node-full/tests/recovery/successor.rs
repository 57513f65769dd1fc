//! Successor chains after `medproof restore`, and keys that must not sign a second history.

use super::*;
use medproof_basics::folder::DataFolder;
use medproof_ledger::node::peer_name;

#[test]
fn a_restored_single_validator_records_again_and_a_new_node_can_follow_it() {
    let mut hospital = Hospital::new();
    let (restored, follower) = (hospital.machine("restored"), hospital.machine("follower"));
    assert!(hospital.node.output("backup once").contains("records-1.key"));
    hospital.node.json("account close nurse");
    hospital.stop();
    copy_files(&hospital.node, &restored, &["config.toml", "genesis.bin", "keys"]);
    let output = restored.output("restore once");
    assert!(output.contains("Open accounts: nurse") && output.contains("Clients need a new anchor"), "{output}");
    assert_eq!(refusal(&restored, "successor"), "node.successor.needless");

    follower.json("init --genesis node-1/genesis.toml");
    let first_block =
        files(&restored.data).into_iter().find(|file| file.extension().is_some_and(|end| end == "mpblock"));
    copy(&first_block.unwrap(), &follower.data);
    let ports = [crate::servers::free_port(), crate::servers::free_port()];
    for (node, peer, [own, other]) in [(&restored, &follower, ports), (&follower, &restored, [ports[1], ports[0]])] {
        let peer = format!("{}@127.0.0.1:{other}", peer_name(&DataFolder::new(&peer.data)).unwrap());
        let config = format!("api.listen = '127.0.0.1:0'\n[consensus]\nlisten = '127.0.0.1:{own}'\npeers = ['{peer}']");
        fs::write(node.data.join("config.toml"), config).unwrap();
    }
    let _validator = run(&restored);
    hospital.dispense(&restored, 0);
    let (height, _follower) = (restored.height(), run(&follower));
    let anchor = |node: &NodeHandle| fs::read(node.data.join("anchor.mpanchor")).unwrap();
    wait_until("the follower catches up", || follower.height() >= height && anchor(&follower) == anchor(&restored));
    assert!(is_dispensed(&follower, 0));
}

#[test]
fn restore_names_a_missing_key_and_refuses_another_chain() {
    let hospital = Hospital::new();
    hospital.node.json("backup once");
    let new = hospital.machine("new");
    new.json("init --name Other");
    fs::remove_file(new.data.join("ledger.redb")).unwrap();
    copy(&hospital.node.data.join("keys/store.key"), &new.data.join("keys"));
    assert_eq!(refusal(&new, "restore once"), "node.backup.chain");
    copy_files(&hospital.node, &new, &["genesis.bin"]);
    let problems = new.json("restore once")["problems"].to_string();
    assert!(problems.contains("records-1.key") && problems.contains("node.member.no-key"), "{problems}");
}

#[test]
fn keys_copied_before_the_first_signature_do_not_start_the_chain_again() {
    let dir = tempfile::tempdir().unwrap();
    let [first, second] = [1, 2].map(|number| NodeHandle::new(dir.path(), number));
    first.json("init --name Hospital");
    copy_files(&first, &second, &["keys"]);
    second.json("init --genesis node-1/genesis.toml");
    fs::write(second.data.join("config.toml"), "api.listen = '127.0.0.1:0'\nconsensus.listen = '127.0.0.1:0'").unwrap();
    assert_ends(&second, spawn(&second, "run"), "This validator does not sign");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_successor_leaves_a_certified_future_time_behind() {
    use medproof_basics::{clock::Clock, config::Config};
    let mut hospital = Hospital::new();
    hospital.stop();
    let (data, ten_years) = (DataFolder::new(&hospital.node.data), Clock::shifted(3_650 * 86_400_000));
    let node = medproof_ledger::node::Node::open(data.clone(), Config::load(&data).unwrap(), ten_years).unwrap();
    let (mut tip, consensus) = (node.ledger().tip(), node.start().await.unwrap());
    tip.wait_for(|header| header.time().0 > Clock::wall().now().0 + 86_400_000).await.unwrap();
    node.anchors().renew(&node.view()).unwrap();
    consensus.stop().await.unwrap();
    drop(node);
    hospital.node.wait_for_output("successor", "Clients need a new anchor");
    hospital.node.json("fsck");
    let _process = run(&hospital.node);
    hospital.dispense(&hospital.node, 0);
    assert_eq!([0, 1].map(|pack| is_dispensed(&hospital.node, pack)), [true, false]);
}
