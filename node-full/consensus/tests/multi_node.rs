//! Multi-node tests over loopback: agreement, catching up, followers and validator set changes.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::memory::{InMemoryChain, TestNode, network, set};
use medproof_consensus::{BlockOrigin, ConsensusHandle, VotingRole};
use std::{sync::atomic::Ordering, time::Duration};

const TIMEOUT: Duration = Duration::from_secs(180);

async fn start_all(nodes: &[TestNode]) -> Vec<ConsensusHandle> {
    let mut handles = Vec::new();
    for node in nodes {
        handles.push(node.start().await);
    }
    handles
}

async fn stop_all(handles: Vec<ConsensusHandle>) {
    for handle in handles {
        handle.stop().await.expect("stops");
    }
}

fn assert_agreement(nodes: &[TestNode], heights: usize) {
    for node in nodes {
        node.chain.verify();
        assert_eq!(node.chain.hashes()[..heights], nodes[0].chain.hashes()[..heights]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn four_validators_agree_one_is_away_and_catches_up_and_a_follower_follows() {
    let nodes = network(4, 1, &vec![(1, set([1, 2, 3, 4]))]);
    let mut handles = start_all(&nodes).await;
    assert_eq!(
        handles.iter().map(|handle| handle.role()).collect::<Vec<_>>()[3..],
        [VotingRole::Validator, VotingRole::Follower]
    );
    for node in &nodes {
        node.chain.wait_for_height(3, TIMEOUT).await;
    }
    handles.remove(3).stop().await.expect("stops");
    let away_at = nodes[3].chain.height();
    nodes[0].chain.wait_for_height(away_at + 5, TIMEOUT).await;
    assert!(nodes[3].chain.height() <= away_at + 1);
    handles.push(nodes[3].start().await);
    let target = nodes[0].chain.height() + 3;
    for node in &nodes {
        node.chain.wait_for_height(target, TIMEOUT).await;
    }
    stop_all(handles).await;
    assert_agreement(&nodes, target as usize);
    assert!(nodes[3].chain.checks.lock().unwrap().iter().any(|(_, origin)| *origin == BlockOrigin::Synced));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_set_changes_at_a_height_and_the_new_one_signs() {
    let schedule = vec![(1, set([1, 2, 3, 4])), (4, set([2, 3, 4])), (8, set([1, 2, 3, 4]))];
    let nodes = network(4, 0, &schedule);
    let handles = start_all(&nodes).await;
    for node in &nodes {
        node.chain.wait_for_height(12, TIMEOUT).await;
    }
    stop_all(handles).await;
    assert_agreement(&nodes, 12);
    let signed = |height: usize| nodes[0].chain.blocks.lock().unwrap()[height - 1].set.validators().len();
    assert_eq!([3, 4, 7, 8].map(signed), [4, 3, 3, 4]);
}

#[tokio::test(flavor = "multi_thread")]
async fn delivers_large_blocks_and_gossip() {
    let mut nodes = network(2, 0, &vec![(1, set([1, 2]))]);
    for node in &mut nodes {
        node.chain = InMemoryChain::with_bodies(vec![(1, set([1, 2]))], 700_000);
    }
    let handles = start_all(&nodes).await;
    for node in &nodes {
        node.chain.wait_for_height(4, TIMEOUT).await;
    }
    assert!(handles[0].link().broadcast("an event".into()).await);
    for _ in 0..2_400 {
        if nodes[1].chain.gossip.lock().unwrap().first().is_some_and(|message| &message[..] == b"an event") {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(nodes[1].chain.gossip.lock().unwrap().len(), 1);
    assert!(!handles[0].link().broadcast(vec![0; medproof_consensus::MAX_MESSAGE_BYTES + 1].into()).await);
    stop_all(handles).await;
    assert_agreement(&nodes, 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn work_on_one_node_wakes_idle_validators() {
    let nodes = network(4, 1, &vec![(1, set([1, 2, 3, 4]))]);
    // The nodes produce blocks up to height `idle` and then wait for work. Set this limit before starting them, so that
    // none goes past it, however slow the machine is.
    let idle = 3;
    nodes.iter().for_each(|node| node.chain.eager_to.store(idle, Ordering::SeqCst));
    let handles = start_all(&nodes).await;
    for node in &nodes {
        node.chain.wait_for_height(idle, TIMEOUT).await;
    }
    tokio::time::sleep(Duration::from_secs(3)).await;
    let heights: Vec<u64> = nodes.iter().map(|node| node.chain.height()).collect();
    assert_eq!(heights, [idle; 5], "no block without work");
    for step in 1..=4 {
        nodes[step as usize - 1].chain.work.notify_one();
        for node in &nodes {
            node.chain.wait_for_height(idle + step, TIMEOUT).await;
        }
    }
    stop_all(handles).await;
    assert_agreement(&nodes, idle as usize + 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn late_follower_syncs_from_an_open_validator() {
    let schedule = vec![(1, set([1]))];
    let mut nodes = network(1, 1, &schedule);
    nodes[0].config.peers.clear();
    nodes[0].config.open = true;
    let validator = nodes[0].start().await;
    nodes[0].chain.wait_for_height(200, TIMEOUT).await;
    nodes[0].chain.eager_to.store(0, Ordering::SeqCst);
    let follower = nodes[1].start().await;
    let height = nodes[0].chain.height();
    nodes[1].chain.wait_for_height(height, TIMEOUT).await;
    assert_eq!((validator.peers().await, follower.peers().await), (1, 1));
    nodes[0].chain.work.notify_one();
    nodes[1].chain.wait_for_height(nodes[0].chain.height(), TIMEOUT).await;
    stop_all(vec![validator, follower]).await;
    assert_agreement(&nodes, height as usize);
    assert!(medproof_consensus::metrics().contains("node_safety_failure"));
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_unknown_peers() {
    let nodes = network(1, 1, &vec![(1, set([1]))]);
    let mut closed = nodes.into_iter();
    let (mut one, two) = (closed.next().unwrap(), closed.next().unwrap());
    one.config.peers.clear();
    let (first, second) = (one.start().await, two.start().await);
    one.chain.wait_for_height(20, TIMEOUT).await;
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert_eq!((two.chain.height(), first.peers().await), (0, 0));
    stop_all(vec![first, second]).await;
}

/// Two nodes share one key, so that key votes for two blocks at once. The key has less than a third of the voting
/// power, so it cannot cause a fork. Either the other validators report the key, or one of the two nodes disables it.
#[tokio::test(flavor = "multi_thread")]
async fn duplicate_key_causes_no_fork_and_is_detected() {
    let schedule = vec![(1, set([1, 2, 3, 4]))];
    let mut nodes = network(4, 1, &schedule);
    let twin = TestNode::new(4, nodes[4].chain.clone()).config.validator;
    nodes[4].config.validator = twin;
    nodes[4].config.validator.as_mut().unwrap().used_marker = nodes[4].folder.path().join("used");
    let mut handles = start_all(&nodes).await;
    let noticed = async {
        loop {
            let seen = |node: &TestNode| !node.chain.equivocations.lock().unwrap().is_empty();
            if nodes[..3].iter().any(seen) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    let (first, second) = handles.split_at_mut(4);
    tokio::time::timeout(TIMEOUT, async {
        tokio::select! {
            () = noticed => {}
            ended = first[3].ended() => assert_eq!(ended.unwrap_err().code(), "consensus.signing.spent"),
            ended = second[0].ended() => assert_eq!(ended.unwrap_err().code(), "consensus.signing.spent"),
        }
    })
    .await
    .expect("noticed in time");
    let target = nodes[0].chain.height() + 3;
    for node in &nodes[..3] {
        node.chain.wait_for_height(target, TIMEOUT).await;
    }
    drop(handles);
    assert_agreement(&nodes[..3], target as usize);
    let twin = *nodes[3].config.validator.as_ref().unwrap().key.verifying_key().as_bytes();
    for node in &nodes[..3] {
        assert!(node.chain.equivocations.lock().unwrap().iter().all(|key| key.0 == twin));
    }
}
