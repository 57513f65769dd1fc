//! Measures two things: blocks per second, using the real signing state and in-memory chains; and the time that an idle
//! chain takes to decide a block after new work arrives.
//!
//! Run with `cargo bench -p medproof-consensus`. `BLOCKS_SECONDS` sets the duration of each measurement (default: 5).
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "a benchmark")]

#[path = "../tests/memory/mod.rs"]
mod memory;

use memory::{InMemoryChain, network, set};
use std::{
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

#[tokio::main]
async fn main() {
    let seconds = std::env::var("BLOCKS_SECONDS").ok().and_then(|text| text.parse().ok()).unwrap_or(5);
    println!("{} cores; load {}", std::thread::available_parallelism().map_or(0, usize::from), load());
    for (validators, body_bytes) in [(1, 1_000), (4, 1_000), (4, 100_000)] {
        measure(validators, body_bytes, Duration::from_secs(seconds)).await;
    }
    latency(4, 50).await;
}

/// Notifies all idle validators of new work at once, as gossip would, and measures the time until all of them have the
/// block.
async fn latency(validators: u8, samples: usize) {
    let nodes = network(validators, 0, &vec![(1, set(1..=validators))]);
    let mut handles = Vec::new();
    for node in &nodes {
        node.chain.eager_to.store(0, Ordering::SeqCst);
        handles.push(node.start().await);
    }
    let mut latencies = Vec::new();
    for height in 1..=samples as u64 + 5 {
        let start = Instant::now();
        while nodes.iter().any(|node| node.chain.height() < height) {
            nodes.iter().for_each(|node| node.chain.work.notify_waiters());
            tokio::time::sleep(Duration::from_micros(200)).await;
        }
        latencies.push(start.elapsed());
        // Give slower validators time to become idle again.
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    latencies.drain(..5);
    latencies.sort();
    let (median, p95) = (latencies[latencies.len() / 2], latencies[latencies.len() * 95 / 100]);
    println!(
        "{validators} validators, from work to the last decision: median {median:?}, p95 {p95:?}; load {}",
        load()
    );
    for handle in handles {
        handle.stop().await.unwrap();
    }
}

async fn measure(validators: u8, body_bytes: usize, span: Duration) {
    let schedule = vec![(1, set(1..=validators))];
    let mut nodes = network(validators, 0, &schedule);
    for node in &mut nodes {
        node.chain = InMemoryChain::with_bodies(schedule.clone(), body_bytes);
    }
    let start = Instant::now();
    let mut handles = Vec::new();
    for node in &nodes {
        handles.push(node.start().await);
    }
    let chain = nodes[0].chain.clone();
    chain.wait_for_height(1, Duration::from_secs(60)).await;
    let first = start.elapsed();
    chain.wait_for_height(5, Duration::from_secs(60)).await;
    let (from, since) = (chain.height(), Instant::now());
    tokio::time::sleep(span).await;
    let rate = (chain.height() - from) as f64 / since.elapsed().as_secs_f64();
    println!(
        "{validators} validators, {body_bytes} B: {rate:.1} blocks/s, first block after {first:?}; load {}",
        load()
    );
    for handle in handles {
        handle.stop().await.unwrap();
    }
    chain.verify();
}

fn load() -> String {
    let text = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().unwrap_or_default().to_owned()
}
