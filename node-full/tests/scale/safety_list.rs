//! Four validators activate the safety list on an older chain, and new nodes get the same state from an archive.

use crate::testnet::{NodeHandle, PROGRAM, Testnet, wait_until};
use medproof_basics::config::{ObjectStoreConfig, ServerRole};
use medproof_core::{
    anchor::Anchor, client::Client, coverage::ItemLabel, encoding::Message, header::Height, identity::ProductCode,
};
use std::{fs, path::Path};

#[test]
fn validators_a_replay_and_a_snapshot_agree_on_the_swept_list() {
    // With an explicit program, the chain starts with the first rules version.
    let mut net = Testnet::start(0, Some(Path::new(PROGRAM)));
    let nodes = net.nodes.clone();
    let recall = |node: &NodeHandle| node.json(&format!("recall add --product {} --lot L1 --yes", node.product()));
    recall(&nodes[0]);
    nodes[0].json("parameters change --rules-version 5 --for-approval rules.json");
    for node in &nodes[..3] {
        node.json("approval sign rules.json --yes");
    }
    nodes[0].json("approval send rules.json --yes");
    recall(&nodes[1]);
    for node in &nodes {
        wait_until("the list is complete, and has both recalls", || {
            count_entries(node, &nodes) == [Some(1), Some(1), Some(0), Some(0)]
        });
    }
    // Released verifiers read only the lot's own proof.
    for node in &nodes[..2] {
        let verdict = node.output(&format!("query (01){}(10)L1 --json", node.product()));
        assert!(verdict.contains("state.recalled-lot"), "{verdict}");
    }
    let height = Height(nodes.iter().map(NodeHandle::height).min().unwrap());
    net.stop();

    let new = join_from_archive(&nodes[0]);
    let header = |node: &NodeHandle| node.open().view().header(height).unwrap().unwrap().hash();
    assert_eq!(Vec::from_iter(nodes[1..].iter().map(header)), [header(&nodes[0]); 3]);
    let root = |node: &NodeHandle| node.open().view().state_root();
    assert_eq!(new.each_ref().map(root), [root(&nodes[0]); 2]);
}

/// Counts the entries that cover each maker's lot. `None` means that the node's list has a gap.
fn count_entries(node: &NodeHandle, makers: &[NodeHandle]) -> Vec<Option<usize>> {
    let Some((200, proof)) = node.get("/v1/safety?slices=all") else { return Vec::new() };
    let mut client = Client::new(Anchor::from_bytes(&fs::read(node.data.join("anchor.mpanchor")).unwrap()).unwrap());
    let list = client.verify_safety_list(&proof, client.newest().time()).unwrap();
    let count = |maker: &NodeHandle| {
        let product = ProductCode::from_gtin14(maker.product()).unwrap();
        let check = list.check(&product, &ItemLabel::of_lot("L1"), list.as_of().time);
        check.gap.is_none().then_some(check.matches.len())
    };
    makers.iter().map(count).collect()
}

/// Archives a stopped node's ledger. Returns a node that has replayed it, and one that has started from its snapshot.
fn join_from_archive(writer: &NodeHandle) -> [NodeHandle; 2] {
    let dir = writer.data.parent().unwrap();
    let archive = dir.join("archive");
    fs::create_dir(&archive).unwrap();
    let connect = |node: &NodeHandle, role: ServerRole| {
        let objects = ObjectStoreConfig { url: archive.display().to_string(), role, ..ObjectStoreConfig::default() };
        node.configure(|config| config.objects = Some(objects));
    };
    connect(writer, ServerRole::Write);
    writer.json("objects snapshot");
    [(5, "objects fetch --replay", false), (6, "objects fetch", true)].map(|(number, line, uses_snapshot)| {
        let node = NodeHandle::new(dir, number);
        node.json("init --genesis genesis.toml");
        connect(&node, ServerRole::Read);
        node.copy_key(writer, "objects.key");
        assert_eq!(node.json(line)["snapshot"].is_u64(), uses_snapshot);
        node.json("fsck");
        node
    })
}
