//! Deterministic simulation of validators. A seed decides which messages are lost, delayed or duplicated, and when
//! nodes crash.
//!
//! The engine's state machine, our application, signatures and the signing state are real. The engine's actors
//! (transport, timers, sync and write-ahead log) are simulated, and the chain is in memory. A double-signing validator
//! is modelled as *twins*: two nodes with the same key, placed on opposite sides of every network partition.
//!
//! To rerun a single seed, such as 17, set `MEDPROOF_SEEDS=17..18`.

mod replica;
mod world;

use std::ops::Range;
use world::Simulation;

fn seeds() -> Range<u64> {
    let Ok(text) = std::env::var("MEDPROOF_SEEDS") else { return 0..50 };
    let (from, to) = text.split_once("..").expect("MEDPROOF_SEEDS is FROM..TO");
    from.parse().unwrap()..to.parse().unwrap()
}

#[tokio::test]
async fn no_height_gets_two_certificates() {
    let mut sums = [("seeds", 0), ("blocks", 0), ("crashes", 0), ("messages lost", 0), ("double votes", 0)];
    for seed in seeds() {
        // Printed so that a panic in a replica can be traced to its seed.
        println!("seed {seed}");
        let world = Simulation::run(seed, 1).await;
        assert_eq!(world.forks(), 0, "seed {seed}");
        assert_eq!(world.double_votes(false), 0, "seed {seed}: an honest validator signed twice");
        assert!(world.has_recovered(), "seed {seed}: the chain stands still on a healthy network");
        let counts = [1, world.height() as usize, world.crashes, world.lost, world.double_votes(true)];
        sums.iter_mut().zip(counts).for_each(|((_, sum), count)| *sum += count);
    }
    for (subject, sum) in sums {
        println!("fault\tsimulation\t{subject}\t{sum}");
        assert!(sum > 0 || seeds().count() < 50, "no {subject}");
    }
}

#[tokio::test]
async fn simulation_is_deterministic() {
    let signed = async |seed| Simulation::run(seed, 1).await.votes;
    let first = signed(7).await;
    assert!(first == signed(7).await && first != signed(8).await);
}

/// Checks that the simulation can detect a fork. Half of the voting power is faulty here, which is more than the
/// protocol tolerates.
#[tokio::test]
async fn two_validators_that_sign_twice_split_the_chain() {
    for seed in 0..50 {
        if Simulation::run(seed, 2).await.forks() > 0 {
            return;
        }
    }
    panic!("no seed has a fork");
}
