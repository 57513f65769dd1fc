//! Pauses one of four validators at a time for 20 seconds, under load, and checks all twelve links afterwards.
//!
//! The default run pauses once and has no time limit. `cargo xtask faults pauses` pauses thirty times and has one.

use crate::testnet::{Testnet, load::LoadGenerator, wait_until};
use std::{
    thread,
    time::{Duration, Instant},
};

#[test]
fn every_link_carries_votes_again_after_a_pause() {
    let long_run = std::env::var("MEDPROOF_PAUSES").ok().map(|count| count.parse::<usize>().unwrap());
    let mut net = Testnet::start(0, None);
    let load = LoadGenerator::start(&net);
    wait_for_votes_on_every_link(&net);
    let mut times = Vec::new();
    for number in (1..=4).cycle().take(long_run.unwrap_or(1)) {
        net.send_command(&format!("pause {number}"));
        thread::sleep(PAUSE);
        net.send_command(&format!("resume {number}"));
        let took = wait_for_votes_on_every_link(&net);
        println!("node {number}: {took:.1?}");
        times.push(took);
        net.wait_until_healthy();
    }
    let (_, calls) = load.stop_and_verify(&mut net);
    times.sort();
    let (median, worst) = (times[times.len() / 2], times[times.len() - 1]);
    println!("fault\tpauses\tpauses of 20 s\t{}", times.len());
    for (name, took) in [("median", median), ("worst", worst)] {
        println!("fault\tpauses\tseconds until every link carries votes, {name}\t{:.1}", took.as_secs_f64());
    }
    for cause in ["Stale", "Unsubscribed", "Relayed", "Silent", "does not close"] {
        let repairs: usize = net.nodes.iter().map(|node| node.log().matches(cause).count()).sum();
        println!("fault\tpauses\trepairs: {cause}\t{repairs}");
    }
    println!("fault\tpauses\tcalls, each recorded once\t{calls}");
    assert!(long_run.is_none() || worst < MAX_RECOVERY, "{times:?}");
}

/// Waits until each node has received a vote from each peer. Counting starts once all links are up, so that votes left
/// in the buffer of a closed connection do not count.
fn wait_for_votes_on_every_link(net: &Testnet) -> Duration {
    let all = |name| net.nodes.iter().flat_map(|node| node.metric(name)).collect::<Vec<_>>();
    let (start, mut baseline) = (Instant::now(), None);
    wait_until("every link carries votes", || {
        if all("medproof_peer_link_up") != [1; 12] {
            baseline = None;
            return false;
        }
        let votes = all("medproof_peer_link_votes");
        let before = baseline.get_or_insert_with(|| {
            println!("all links are up after {:.1?}", start.elapsed());
            votes.clone()
        });
        votes.len() == 12 && votes.iter().zip(before.iter()).all(|(now, before)| now > before)
    })
}

const PAUSE: Duration = Duration::from_secs(20);
const MAX_RECOVERY: Duration = Duration::from_secs(10);
