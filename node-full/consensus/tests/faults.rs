//! Failure tests: lost files, keys used twice, full disks and killed processes.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::memory::{InMemoryChain, TestNode, network, set};
use medproof_consensus::{
    Chain, ConsensusHandle, Error, SignedVote, SigningError, SigningRequest, SigningState, VotingRole, enrol, start,
};
use medproof_core::{certificate::VoteKind, hash::Digest, header::Height, keys::PublicKey};
use std::{
    fs,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

const TIMEOUT: Duration = Duration::from_secs(120);

fn single_validator() -> TestNode {
    TestNode::new(1, InMemoryChain::new(vec![(1, set([1]))]))
}

async fn run_to(node: &TestNode, height: u64) {
    let handle = node.start().await;
    assert_eq!(handle.role(), VotingRole::Validator);
    node.chain.wait_for_height(height, TIMEOUT).await;
    handle.stop().await.expect("stops");
}

/// Starts the node, asserts that it produces no block, and returns its role.
async fn assert_no_new_blocks(node: &TestNode) -> VotingRole {
    let before = node.chain.height();
    let handle = node.start().await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    let role = handle.role();
    handle.stop().await.expect("stops");
    assert_eq!(node.chain.height(), before);
    role
}

#[tokio::test(flavor = "multi_thread")]
async fn node_restored_without_signing_state_only_follows() {
    let node = single_validator();
    run_to(&node, 3).await;
    fs::remove_dir_all(&node.config.folder).unwrap();
    assert_eq!(assert_no_new_blocks(&node).await, VotingRole::LostSigningState);
    assert!(!node.config.folder.join("signing.state").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_used_key_on_an_empty_disk_follows() {
    let mut node = single_validator();
    run_to(&node, 2).await;
    fs::remove_dir_all(&node.config.folder).unwrap();
    // Simulate restoring the key and its marker from a backup, but not the chain.
    node.chain = InMemoryChain::new(vec![(1, set([1]))]);
    assert_eq!(assert_no_new_blocks(&node).await, VotingRole::LostSigningState);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_key_is_enrolled_on_a_node_that_has_a_chain() {
    let node = single_validator();
    run_to(&node, 2).await;
    let validator = node.config.validator.clone().unwrap();
    let chain_id = Chain::chain_id(&*node.chain);
    let refused = enrol(&node.config.folder, &validator, &chain_id);
    assert!(matches!(refused, Err(Error::Signing(SigningError::Past))), "it is used");

    let mut other = TestNode::new(2, Arc::clone(&node.chain));
    other.config.validator = None;
    assert_eq!(assert_no_new_blocks(&other).await, VotingRole::Follower);
    other.config.validator = TestNode::new(2, Arc::clone(&node.chain)).config.validator;
    other.config.validator.as_mut().unwrap().used_marker = other.folder.path().join("used");
    assert_eq!(assert_no_new_blocks(&other).await, VotingRole::LostSigningState, "not told from one put back");
    let validator = other.config.validator.clone().unwrap();
    enrol(&other.config.folder, &validator, &chain_id).expect("enrols");
    assert_eq!(assert_no_new_blocks(&other).await, VotingRole::Validator, "though without a place in the set");
}

#[tokio::test(flavor = "multi_thread")]
async fn validator_without_its_log_does_not_vote_at_that_height() {
    // Only one of the four validators runs, so it votes nil and no block is decided.
    let node = TestNode::new(1, InMemoryChain::new(vec![(1, set([1, 2, 3, 4]))]));
    let handle = node.start().await;
    assert_eq!(handle.role(), VotingRole::Validator);
    let state = node.config.folder.join("signing.state");
    let empty = fs::metadata(&state).unwrap().len();
    for _ in 0..2_400 {
        if fs::metadata(&state).unwrap().len() > empty {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    handle.stop().await.expect("stops");
    fs::remove_file(node.config.folder.join("consensus.wal")).unwrap();
    assert_eq!(assert_no_new_blocks(&node).await, VotingRole::LostLog(Height(1)));
    assert_eq!(
        assert_no_new_blocks(&node).await,
        VotingRole::LostLog(Height(1)),
        "a log of following is none of the votes"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_validator_with_an_older_chain_follows_past_its_votes() {
    for lost in [1, 4] {
        let (mut nodes, first) = run_two_and_stop_second().await;
        let newest = nodes[1].chain.height();
        nodes[1].chain = nodes[1].chain.without_last_blocks(lost);
        let second = nodes[1].start().await;
        assert_eq!(second.role(), VotingRole::LostLog(Height(newest)), "older by {lost}, and the log was kept");
        nodes[1].chain.wait_for_height(newest, TIMEOUT).await;
        assert_votes_again(&nodes, first, second).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn discards_a_log_that_refers_to_a_lost_block() {
    let (mut nodes, first) = run_two_and_stop_second().await;
    let newest = nodes[1].chain.height();
    // Rewrite the signing state as if this node had voted nil at the newest height. Only the write-ahead log then
    // refers to the block that the other validator decided.
    let state = nodes[1].config.folder.join("signing.state");
    fs::remove_file(&state).unwrap();
    let key = PublicKey(nodes[1].key.verifying_key().to_bytes());
    let mut state = SigningState::create(&state, &Chain::chain_id(&*nodes[1].chain), &key).unwrap();
    let vote = SignedVote { round: 0, kind: VoteKind::Prevote, lock_round: -1, header_hash: Digest::ZERO };
    state.record(&SigningRequest { height: Height(newest), vote }).unwrap();
    drop(state);
    nodes[1].chain = nodes[1].chain.without_last_blocks(1);
    let mut second = nodes[1].start().await;
    assert_eq!(second.role(), VotingRole::Validator);
    tokio::select! {
        ended = second.ended() => panic!("it has to go on by itself: {ended:?}"),
        () = nodes[1].chain.wait_for_height(newest, TIMEOUT) => {}
    }
    assert_votes_again(&nodes, first, second).await;
}

/// Runs two validators up to height 4 and stops the second one before either votes at height 5.
async fn run_two_and_stop_second() -> (Vec<TestNode>, ConsensusHandle) {
    let nodes = network(2, 0, &vec![(1, set([1, 2]))]);
    nodes.iter().for_each(|node| node.chain.eager_to.store(4, Ordering::SeqCst));
    let (first, second) = (nodes[0].start().await, nodes[1].start().await);
    for node in &nodes {
        node.chain.wait_for_height(4, TIMEOUT).await;
    }
    second.stop().await.expect("stops");
    (nodes, first)
}

/// Asserts that the second validator votes again after catching up. No new block can be decided without its vote.
async fn assert_votes_again(nodes: &[TestNode], first: ConsensusHandle, second: ConsensusHandle) {
    let newest = nodes[0].chain.height();
    for node in nodes {
        node.chain.eager_to.store(u64::MAX, Ordering::SeqCst);
        node.chain.work.notify_waiters();
    }
    nodes[0].chain.wait_for_height(newest + 3, TIMEOUT).await;
    assert_eq!(second.role(), VotingRole::Validator, "without a restart");
    second.stop().await.expect("stops");
    first.stop().await.expect("stops");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_seen_to_sign_elsewhere_is_spent() {
    let schedule = vec![(1, set([1, 2]))];
    let mut nodes = network(2, 0, &schedule);
    let (first, second) = (nodes[0].start().await, nodes[1].start().await);
    nodes[1].chain.wait_for_height(4, TIMEOUT).await;
    second.stop().await.expect("stops");
    // The second node loses everything except its key. Even the marker that says the key was used is lost.
    fs::remove_dir_all(&nodes[1].config.folder).unwrap();
    fs::remove_file(&nodes[1].config.validator.as_ref().unwrap().used_marker).unwrap();
    nodes[1].chain = InMemoryChain::new(schedule);
    let mut second = nodes[1].start().await;
    let ended = tokio::time::timeout(TIMEOUT, second.ended()).await.expect("ends");
    assert!(matches!(ended, Err(Error::Signing(SigningError::Spent))), "{ended:?}");
    assert_eq!(nodes[1].start().await.role(), VotingRole::SpentKey);
    first.stop().await.expect("stops");
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_validator_never_double_signs() {
    let nodes = network(4, 0, &vec![(1, set([1, 2, 3, 4]))]);
    let mut handles = Vec::new();
    for node in &nodes {
        handles.push(Some(node.start().await));
    }
    nodes[0].chain.wait_for_height(2, TIMEOUT).await;
    for kill in 0..8_u64 {
        let victim = (kill % 2) as usize + 2;
        // Drop the handle instead of stopping it, to abort whatever the node was doing.
        handles[victim] = None;
        tokio::time::sleep(Duration::from_millis(37 * kill)).await;
        handles[victim] = Some(nodes[victim].start().await);
        tokio::time::sleep(Duration::from_millis(211 * (kill % 3))).await;
    }
    let target = nodes[0].chain.height() + 3;
    for node in &nodes {
        node.chain.wait_for_height(target, TIMEOUT).await;
    }
    for handle in handles.into_iter().flatten() {
        handle.stop().await.expect("stops");
    }
    for node in &nodes {
        node.chain.verify();
        assert_eq!(node.chain.hashes()[..target as usize], nodes[0].chain.hashes()[..target as usize]);
        assert_eq!(*node.chain.equivocations.lock().unwrap(), []);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn repeatedly_killed_sole_validator_reproposes_the_same_block() {
    let node = single_validator();
    for kill in 0..20_u64 {
        let handle = node.start().await;
        tokio::time::sleep(Duration::from_millis(7 * kill)).await;
        drop(handle);
    }
    let height = node.chain.height();
    run_to(&node, height + 3).await;
    node.chain.verify();
    // A stored block is reused after a restart, so at most one block is built for each height.
    let (proposed, decided) = (node.chain.proposed.load(Ordering::SeqCst) as u64, node.chain.height());
    assert!(proposed <= decided + 1, "{proposed} proposed, {decided} decided");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chain_that_fails_ends_consensus() {
    let node = single_validator();
    let mut handle = node.start().await;
    node.chain.wait_for_height(2, TIMEOUT).await;
    node.chain.broken.store(true, Ordering::SeqCst);
    let ended = tokio::time::timeout(TIMEOUT, handle.ended()).await.expect("ends");
    assert!(matches!(ended, Err(Error::Chain(_))), "{ended:?}");
    assert!(handle.ended().await.is_ok(), "it is told once");
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_under_the_write_ahead_log_ends_consensus() {
    let node = single_validator();
    run_to(&node, 2).await;
    let log = node.config.folder.join("consensus.wal");
    fs::remove_file(&log).unwrap();
    std::os::unix::fs::symlink("/dev/full", &log).unwrap();
    let ended = match start(node.config.clone(), Arc::clone(&node.chain)).await {
        Ok(mut handle) => tokio::time::timeout(TIMEOUT, handle.ended()).await.expect("ends"),
        Err(error) => Err(error),
    };
    assert_eq!(ended.expect_err("no log, no votes").code(), "consensus.engine");
}

/// Reruns this test in a child process with a file size limit of 512 bytes. Under that limit, the node can start but
/// cannot complete a height.
#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_write_ahead_log_that_cannot_grow_ends_consensus() {
    if std::env::var_os("SMALL_FILES").is_none() {
        let name = "faults::a_write_ahead_log_that_cannot_grow_ends_consensus";
        let script = format!("trap '' XFSZ; ulimit -f 1; exec \"$0\" --exact {name} --nocapture");
        let mut child = std::process::Command::new("dash");
        let child = child.args(["-c", &script]).arg(std::env::current_exe().unwrap()).env("SMALL_FILES", "1");
        let output = child.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
        assert!(String::from_utf8_lossy(&output.stdout).contains("it ended"));
        return;
    }
    let node = single_validator();
    let mut handle = node.start().await;
    let ended = tokio::time::timeout(TIMEOUT, handle.ended()).await.expect("ends");
    assert!(matches!(ended, Err(Error::WriteAheadLog)), "{ended:?}");
    println!("it ended");
}

#[tokio::test(flavor = "multi_thread")]
async fn stopped_node_releases_its_log_and_port() {
    let (validator, mut follower) = (single_validator(), single_validator());
    follower.config.validator = None;
    for (node, log) in [(validator, "consensus.wal"), (follower, "follower.wal")] {
        for round in 0..20 {
            let handle = node.start().await;
            let listen = handle.listen();
            handle.stop().await.expect("stops");
            std::net::TcpListener::bind(listen).unwrap_or_else(|error| panic!("{listen} in round {round}: {error}"));
            let log = fs::File::open(node.config.folder.join(log)).expect("a log");
            log.try_lock().unwrap_or_else(|error| panic!("{log:?} in round {round}: {error}"));
            log.unlock().expect("unlocked");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn engine_restarts_without_peer_activity() {
    let node = single_validator();
    let handle = node.start().await;
    for _ in 0..3 {
        node.chain.wait_for_height(node.chain.height() + 2, TIMEOUT).await;
        handle.link().restart();
        // The old engine might still finish a block, so wait for many more to be sure that the new one is running.
        node.chain.wait_for_height(node.chain.height() + 20, TIMEOUT).await;
    }
    handle.stop().await.expect("stops");
    node.chain.verify();
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_listen_address_in_use() {
    let mut node = single_validator();
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    node.config.listen = taken.local_addr().unwrap();
    let error = start(node.config.clone(), Arc::clone(&node.chain)).await.expect_err("taken");
    assert_eq!(error.code(), "consensus.listen");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_signing_state_that_cannot_be_written_ends_consensus() {
    let node = single_validator();
    let mut handle = node.start().await;
    node.chain.wait_for_height(2, TIMEOUT).await;
    // The signing state is saved through the temporary file `signing.next`. Create a folder at that path, so that
    // saving fails even for root. The folder cannot be created while the node is writing that file, so retry.
    while fs::create_dir(node.config.folder.join("signing.next")).is_err() {}
    let ended = tokio::time::timeout(TIMEOUT, handle.ended()).await.expect("ends");
    assert!(matches!(ended, Err(Error::Signing(SigningError::Disk(_)))), "{ended:?}");
}
