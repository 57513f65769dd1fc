//! The simulated clock, randomness and network, and a record of every signed vote.

use super::replica::{Message, Replica};
use crate::{
    engine::context::{ValidatorAddress, Vote},
    memory::{key, set},
};
use medproof_core::{
    certificate::VoteKind,
    hash::{Digest, sha256},
};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Simulation {
    seed: u64,
    draws: u64,
    now_ms: u64,
    /// Validators 1 to 4, followed by the twins. A twin is a second replica with the same key. The first `twins`
    /// validators each have one.
    replicas: Vec<Replica>,
    twins: usize,
    /// Which side of the network partition each replica is on. Messages are delivered only within a side.
    sides: Vec<bool>,
    loss_percent: u64,
    /// Sender, receiver and message, ordered by arrival time and then by send order.
    in_flight: BTreeMap<(u64, u64), (usize, usize, Message)>,
    /// The highest block height at the moment when fault injection ended.
    healed_at: Option<u64>,
    pub(super) votes: Vec<Vote>,
    pub(super) crashes: usize,
    pub(super) lost: usize,
}

impl Simulation {
    /// Runs the simulation with injected faults, and then without faults until every honest validator has two more
    /// blocks.
    pub(super) async fn run(seed: u64, twins: usize) -> Self {
        let keys = (1..=4).chain((1..=4).take(twins));
        let replicas: Vec<_> =
            keys.zip(0..).map(|(key, index)| Replica::new(index, key, usize::from(key) <= twins)).collect();
        let mut world = Self {
            seed,
            draws: 0,
            now_ms: 0,
            sides: vec![false; replicas.len()],
            replicas,
            twins,
            loss_percent: 0,
            in_flight: BTreeMap::new(),
            healed_at: None,
            votes: Vec::new(),
            crashes: 0,
            lost: 0,
        };
        while !world.has_recovered() && world.now_ms < END_MS && world.forks() == 0 {
            world.run_one_second().await;
        }
        world
    }

    pub(super) fn height(&self) -> u64 {
        self.replicas.iter().map(Replica::height).max().unwrap()
    }

    pub(super) fn has_recovered(&self) -> bool {
        self.healed_at.is_some_and(|height| self.replicas[self.twins..4].iter().all(|one| one.height() >= height + 2))
    }

    /// Counts forks: conflicting blocks that have enough votes for a certificate, whether or not any node collected
    /// those votes.
    pub(super) fn forks(&self) -> usize {
        let mut signers: BTreeMap<_, BTreeSet<ValidatorAddress>> = BTreeMap::new();
        for vote in self
            .votes
            .iter()
            .filter(|vote| vote.vote_kind() == VoteKind::Precommit && vote.header_hash() != Digest::ZERO)
        {
            signers.entry((vote.height, vote.header_hash(), vote.round)).or_default().insert(vote.address);
        }
        let set = set(1..=4);
        let certified = signers.iter().filter(|(_, signers)| set.is_quorum(signers.len() as u64));
        let blocks: BTreeSet<_> = certified.map(|((height, hash, _), _)| (height, hash)).collect();
        blocks.len() - blocks.iter().map(|(height, _)| height).collect::<BTreeSet<_>>().len()
    }

    /// Counts the voting steps in which a validator signed conflicting votes. If `of_first` is true, checks only
    /// validator 1. Otherwise checks only the other validators.
    pub(super) fn double_votes(&self, of_first: bool) -> usize {
        let (first, mut steps) = (key(1).verifying_key().to_bytes(), BTreeMap::<_, BTreeSet<Digest>>::new());
        for vote in self.votes.iter().filter(|vote| (vote.address.0.0 == first) == of_first) {
            steps
                .entry((vote.address, vote.height, vote.round, vote.vote_kind() as u8))
                .or_default()
                .insert(vote.header_hash());
        }
        steps.values().filter(|hashes| hashes.len() > 1).count()
    }

    async fn run_one_second(&mut self) {
        if self.now_ms < FAULTS_MS {
            self.inject_faults();
        } else if self.healed_at.is_none() {
            (self.healed_at, self.loss_percent) = (Some(self.height()), 0);
            self.sides.fill(false);
        }
        for index in 0..self.replicas.len() {
            self.wake(index).await;
        }
        for _ in 0..1_000 / STEP_MS {
            self.now_ms += STEP_MS;
            while let Some(due) = self.in_flight.first_entry().filter(|first| first.key().0 <= self.now_ms) {
                let (from, to, message) = due.remove();
                self.replicas[to].receive(from, message, self.now_ms).await;
            }
            for index in 0..self.replicas.len() {
                self.replicas[index].pass_time(self.now_ms).await;
                self.collect(index);
            }
        }
    }

    fn inject_faults(&mut self) {
        if self.random_below(4) == 0 {
            let is_split = self.random_below(3) > 0;
            self.sides = (0..4).map(|_| self.random_below(2) == 0 && is_split).collect();
            (0..self.twins).for_each(|twin| self.sides.push(self.sides[twin] != is_split));
            self.loss_percent = self.random_below(25);
        }
        if self.random_below(3) == 0 {
            let (index, effects) = (self.random_below(self.replicas.len() as u64) as usize, self.random_below(40));
            self.replicas[index].crash_after(effects);
        }
    }

    /// Restarts a replica if it is down, and sends it the next blocks from another replica.
    async fn wake(&mut self, index: usize) {
        if self.replicas[index].is_down() {
            self.crashes += usize::from(self.now_ms > 0);
            self.replicas[index].start(self.now_ms).await;
        }
        let (from, height) = (self.random_below(self.replicas.len() as u64) as usize, self.replicas[index].height());
        for message in self.replicas[from].blocks_after(height).await {
            self.send(from, index, &message);
        }
    }

    fn collect(&mut self, from: usize) {
        let (votes, messages) = self.replicas[from].take_output();
        self.votes.extend(votes);
        for message in messages {
            (0..self.replicas.len()).filter(|to| *to != from).for_each(|to| self.send(from, to, &message));
        }
    }

    fn send(&mut self, from: usize, to: usize, message: &Message) {
        if self.sides[from] != self.sides[to] || self.random_below(100) < self.loss_percent {
            self.lost += 1;
            return;
        }
        for _ in 0..=u8::from(self.random_below(20) == 0) {
            let max_delay_ms = if self.healed_at.is_none() && self.random_below(10) == 0 { 4_000 } else { 300 };
            let arrival = self.now_ms + self.random_below(max_delay_ms);
            self.in_flight.insert((arrival, self.draws), (from, to, message.clone()));
        }
    }

    fn random_below(&mut self, below: u64) -> u64 {
        self.draws += 1;
        let hash = sha256(&[self.seed.to_be_bytes(), self.draws.to_be_bytes()].concat());
        u64::from_be_bytes(*hash.0.first_chunk().unwrap()) % below
    }
}

const STEP_MS: u64 = 20;
const FAULTS_MS: u64 = 20_000;
const END_MS: u64 = 600_000;
