//! Tests that a healthy single node logs nothing.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

mod memory;

use memory::{InMemoryChain, TestNode, set};
use std::{
    io::{self, Write},
    sync::{Arc, Mutex},
    time::Duration,
};
use tracing_subscriber::EnvFilter;

/// A writer that captures log output.
#[derive(Clone, Default)]
struct CapturedLog(Arc<Mutex<Vec<u8>>>);

impl Write for CapturedLog {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn healthy_single_node_logs_nothing() {
    let log = CapturedLog::default();
    let (filter, writer) = (EnvFilter::new(format!("info,{}", medproof_consensus::QUIET_ALONE)), log.clone());
    let subscriber = tracing_subscriber::fmt().with_env_filter(filter).with_writer(move || writer.clone()).finish();
    tracing::subscriber::set_global_default(subscriber).unwrap();
    let node = TestNode::new(1, InMemoryChain::new(vec![(1, set([1]))]));
    let handle = node.start().await;
    node.chain.wait_for_height(20, Duration::from_secs(120)).await;
    // Read the log before stopping, because the engine's actors may log messages during shutdown.
    let text = String::from_utf8(log.0.lock().unwrap().clone()).unwrap();
    handle.stop().await.expect("stops");
    assert_eq!(text, "");
}
