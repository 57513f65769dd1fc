//! Tests with a single validator, the default configuration.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::memory::{MemoryChain, Node, set};
use medproof_consensus::{Role, start};
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

const TIMEOUT: Duration = Duration::from_secs(120);

fn alone() -> Node {
    Node::new(1, MemoryChain::new(vec![(1, set([1]))]))
}

#[tokio::test(flavor = "multi_thread")]
async fn one_validator_makes_certified_blocks_and_goes_on_after_a_restart() {
    let node = alone();
    let handle = node.start().await;
    assert_eq!(handle.role(), Role::Validator);
    node.chain.reach(5, TIMEOUT).await;
    handle.stop().await.expect("stops");
    let (before, hashes) = (node.chain.height(), node.chain.hashes());
    // The first attempt must succeed, because stopping closed all files.
    let handle = start(node.config.clone(), Arc::clone(&node.chain)).await.expect("starts again");
    assert_eq!(handle.role(), Role::Validator);
    node.chain.reach(before + 5, TIMEOUT).await;
    handle.stop().await.expect("stops");
    node.chain.verify();
    assert_eq!(node.chain.hashes()[..hashes.len()], hashes);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_blocks_without_work() {
    let node = alone();
    node.chain.eager_to.store(0, Ordering::SeqCst);
    let handle = node.start().await;
    // The first height after a start does not wait.
    node.chain.reach(1, TIMEOUT).await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(node.chain.height(), 1);
    for height in 2..5 {
        node.chain.work.notify_one();
        node.chain.reach(height, TIMEOUT).await;
    }
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(node.chain.height(), 4);
    handle.stop().await.expect("stops");
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_its_listen_address() {
    let node = alone();
    let handle = node.start().await;
    let address = handle.listen();
    node.chain.reach(1, TIMEOUT).await;
    assert!(tokio::net::TcpStream::connect(address).await.is_ok());
    assert!(address.ip().is_loopback() && address.port() != 0, "{address}");
    handle.stop().await.expect("stops");
}
