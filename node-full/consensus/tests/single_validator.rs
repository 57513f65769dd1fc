//! Tests with a single validator, the default configuration.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::memory::{InMemoryChain, TestNode, set};
use medproof_consensus::{VotingRole, start};
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

const TIMEOUT: Duration = Duration::from_secs(120);

fn single_validator() -> TestNode {
    TestNode::new(1, InMemoryChain::new(vec![(1, set([1]))]))
}

#[tokio::test(flavor = "multi_thread")]
async fn one_validator_makes_certified_blocks_and_goes_on_after_a_restart() {
    let node = single_validator();
    let handle = node.start().await;
    assert_eq!(handle.role(), VotingRole::Validator);
    node.chain.wait_for_height(5, TIMEOUT).await;
    handle.stop().await.expect("stops");
    let (before, hashes) = (node.chain.height(), node.chain.hashes());
    // Start without retrying: stopping must already have closed all files.
    let handle = start(node.config.clone(), Arc::clone(&node.chain)).await.expect("starts again");
    assert_eq!(handle.role(), VotingRole::Validator);
    node.chain.wait_for_height(before + 5, TIMEOUT).await;
    handle.stop().await.expect("stops");
    node.chain.verify();
    assert_eq!(node.chain.hashes()[..hashes.len()], hashes);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_blocks_without_work() {
    let node = single_validator();
    node.chain.eager_to.store(0, Ordering::SeqCst);
    let handle = node.start().await;
    // The first height after startup does not wait for work.
    node.chain.wait_for_height(1, TIMEOUT).await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(node.chain.height(), 1);
    for height in 2..5 {
        node.chain.work.notify_one();
        node.chain.wait_for_height(height, TIMEOUT).await;
    }
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(node.chain.height(), 4);
    handle.stop().await.expect("stops");
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_its_listen_address() {
    let node = single_validator();
    let handle = node.start().await;
    let address = handle.listen();
    node.chain.wait_for_height(1, TIMEOUT).await;
    assert!(tokio::net::TcpStream::connect(address).await.is_ok());
    assert!(address.ip().is_loopback() && address.port() != 0, "{address}");
    handle.stop().await.expect("stops");
}
