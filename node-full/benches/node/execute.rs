//! Measures the rules, state tree and store, from signed events to committed blocks. The benchmark uses two threads,
//! because a node has two cores: one thread executes a block while the other writes the previous block.

use crate::{
    meter::Stopwatch,
    results::{BenchResults, PerformanceTarget},
    scale::WorkloadSize,
    world::{BenchData, SITE, SeededRng},
};
use medproof_basics::keyring;
use medproof_core::{
    certificate::{Certificate, SignerSet, precommit_message},
    encoding::{Message, WireFormat},
    event::{Event, EventHeader, MemberRole, body_hash},
    hash::{Digest, sha256},
    header::{Header, HeaderFields, Height, UnixMillis},
    identity::Day,
    keys::Signature,
    state::{NodeHash, Path},
};
use medproof_ledger::{genesis_file::Role, node::store_key};
use medproof_rules::{
    BlockExecutor, ReadError, StateReader,
    body::{Act, Capacity, EventBody, EventItems, EventSalt, ItemsAtSite, Receive, Ship},
};
use medproof_store::{LogTail, LoggedEvent, NewBlock, StagedChanges, Store, StoreOptions, StoreView};
use std::{
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};

/// A block that has been executed but not written.
struct ExecutedBlock {
    staged: StagedChanges,
    events: Vec<LoggedEvent>,
    time: UnixMillis,
}

/// The time spent in each phase.
#[derive(Default)]
struct PhaseTimes {
    rules: Duration,
    staging: Duration,
    committing: Duration,
}

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    // Use only two member organisations, so that each one's packs are spread over many products.
    let world = BenchData::new(scale, 2);
    let dir = tempfile::tempdir().unwrap();
    let folder = world.create_folder(&dir.path().join("data"));
    let options = StoreOptions { cache_bytes: 512 << 20, ..StoreOptions::default() };
    let store = Store::open(&folder.store(), &store_key(&folder).unwrap(), &options).unwrap();
    let secret = keyring::read_secret(&folder.keys().join("validator.key")).unwrap();
    let signer = ed25519_dalek::SigningKey::from_bytes(&secret);
    let mut traffic = EventGenerator::new(&world, &store.view());
    let chain = BenchChain { store, signer };

    let [products, lots] = world.catalogue();
    for acts in [products, lots] {
        let events = acts.into_iter().map(|(sender, act)| traffic.sign(sender, act)).collect();
        chain.run(vec![events]);
    }
    let registrations = world.registrations().map(|(sender, act)| vec![traffic.sign(sender, act)]).collect();
    let meter = Stopwatch::for_this_process();
    let times = chain.run(registrations);
    let timing = meter.elapsed();
    println!("registering {} packs: {}", world.packs, times.summary());
    let rate = world.packs as f64 / timing.wall_s;
    results.add("packs registered: rules, state root, store", (rate, "packs/s"), PerformanceTarget::None, Some(timing));

    for (number, (events, blocks)) in scale.blocks.iter().enumerate() {
        let blocks: Vec<Vec<Event>> = (0..*blocks).map(|_| traffic.block(*events, scale.packs_per_event)).collect();
        let updates = blocks.len() as u64 * events * scale.packs_per_event;
        let meter = Stopwatch::for_this_process();
        let times = chain.run(blocks);
        let timing = meter.elapsed();
        let packs = events * scale.packs_per_event;
        println!("{updates} updates, {packs} a block: {}", times.summary());
        // Only the largest block size, which comes last, has a performance target, because a node under load fills its
        // blocks.
        let target = if number + 1 == scale.blocks.len() {
            PerformanceTarget::AtLeast(50_000.0)
        } else {
            PerformanceTarget::None
        };
        let name = format!("pack updates: rules, state root, store; {packs} a block");
        results.add(&name, (updates as f64 / timing.wall_s, "packs/s"), target, Some(timing));
        let name = format!("the same, CPU a pack; {packs} a block");
        results.add(&name, (timing.cpu_s * 1e6 / updates as f64, "µs"), PerformanceTarget::None, None);
    }
}

impl PhaseTimes {
    fn summary(&self) -> String {
        let seconds = |time: Duration| format!("{:.2} s", time.as_secs_f64());
        format!("rules {}, tree {}, commit {}", seconds(self.rules), seconds(self.staging), seconds(self.committing))
    }
}

struct BenchChain {
    store: Store,
    signer: ed25519_dalek::SigningKey,
}

impl BenchChain {
    /// Executes and writes blocks. The writing thread runs one block behind.
    fn run(&self, blocks: Vec<Vec<Event>>) -> PhaseTimes {
        let (send, receive) = mpsc::sync_channel::<ExecutedBlock>(0);
        let (send_view, views) = mpsc::channel::<StoreView>();
        let mut times = PhaseTimes::default();
        let first = self.store.view();
        let mut tail = first.log_tail().unwrap();
        thread::scope(|scope| {
            let executing = scope.spawn(move || {
                let (mut view, mut below, mut times) = (first, None::<StagedChanges>, PhaseTimes::default());
                for (number, events) in blocks.into_iter().enumerate() {
                    // Wait until the store view includes block `number - 2`. Block `number - 1` might not be written
                    // yet, so its changes are passed separately in `below`.
                    if number >= 2 {
                        view = views.recv().unwrap();
                    }
                    let done = self.execute(&view, below.as_ref(), &events, &mut times);
                    below = Some(done.staged.clone());
                    send.send(done).unwrap();
                }
                times
            });
            for executed in receive {
                let start = Instant::now();
                let view = self.commit(executed, &mut tail);
                times.committing += start.elapsed();
                let _ = send_view.send(view);
            }
            let executing = executing.join().unwrap();
            (times.rules, times.staging) = (executing.rules, executing.staging);
        });
        times
    }

    fn execute(
        &self,
        view: &StoreView,
        below: Option<&StagedChanges>,
        events: &[Event],
        times: &mut PhaseTimes,
    ) -> ExecutedBlock {
        let start = Instant::now();
        let time = now();
        let below: Vec<&StagedChanges> = below.into_iter().collect();
        let state = PendingState { view, below: &below };
        let mut executor = BlockExecutor::new(*view.tip().unwrap().chain_id(), &state, time);
        let apply = |event: &Event| {
            let applied = executor.apply(event).expect("the event is accepted");
            LoggedEvent { event: event.to_bytes(), entry: applied.entry.to_wire() }
        };
        let events = events.iter().map(apply).collect();
        let changes = executor.finish();
        times.rules += start.elapsed();
        let start = Instant::now();
        let staged = self.store.stage_on(view, &below, &changes.leaves).unwrap();
        times.staging += start.elapsed();
        ExecutedBlock { staged, events, time }
    }

    fn commit(&self, executed: ExecutedBlock, tail: &mut LogTail) -> StoreView {
        let ExecutedBlock { staged, events, time } = executed;
        *tail = tail.append(events.iter().map(|event| &event.entry[..])).unwrap();
        let view = self.store.view();
        let header = next_header(view.tip().unwrap(), tail, staged.state_root(), time);
        let certificate = certified(&header, &self.signer);
        let block =
            NewBlock { header, certificate: Some(certificate), next_set: None, events, staged, rows: Vec::new() };
        self.store.commit(&block).unwrap()
    }
}

/// Builds a certificate signed by a single validator.
pub(crate) fn certified(header: &Header, signer: &ed25519_dalek::SigningKey) -> Certificate {
    let message = precommit_message(header.chain_id(), header.height(), 0, &header.hash());
    let signature = Signature(ed25519_dalek::Signer::sign(signer, &message).to_bytes());
    let signers = SignerSet::new(1, &[(0, signature)]).unwrap();
    Certificate::new(header.height(), 0, header.hash(), signers)
}

fn next_header(parent: &Header, tail: &LogTail, state_root: NodeHash, time: UnixMillis) -> Header {
    Header::from(&HeaderFields {
        chain_id: *parent.chain_id(),
        height: Height(parent.height().0 + 1),
        time: UnixMillis(time.0.max(parent.time().0 + 1)),
        set_hash: *parent.next_set_hash(),
        next_set_hash: *parent.next_set_hash(),
        parent_hash: parent.hash(),
        log_size: tail.size(),
        log_root: tail.root(),
        state_root,
        rules_version: parent.fields().unwrap().rules_version,
    })
}

fn now() -> UnixMillis {
    medproof_basics::clock::Clock::wall().now()
}

/// The state including blocks that have not been written yet.
struct PendingState<'a> {
    view: &'a StoreView,
    below: &'a [&'a StagedChanges],
}

impl StateReader for PendingState<'_> {
    fn value(&self, path: &Path) -> Result<Option<Vec<u8>>, ReadError> {
        let changed = self.below.iter().rev().find_map(|staged| staged.change(path));
        match changed {
            Some(value) => Ok(value.map(<[u8]>::to_vec)),
            None => self.view.leaf(path).map_err(|cause| ReadError::Store(Box::new(cause))),
        }
    }
}

/// A generator of signed events that tracks who holds each pack.
struct EventGenerator<'w> {
    world: &'w BenchData,
    chain_id: Digest,
    counters: Vec<u64>,
    signed: u64,
    rng: SeededRng,
    /// For each pack: the index of its current holder, and the salt of the event that gave the holder custody.
    custody: Vec<(u16, EventSalt)>,
    /// The packs that each member holds.
    packs_by_member: Vec<Vec<u32>>,
    /// The consignee and packs of the shipment in transit.
    in_transit: Option<(usize, Vec<u32>)>,
}

impl<'w> EventGenerator<'w> {
    fn new(world: &'w BenchData, view: &StoreView) -> Self {
        let members = world.keys.len();
        let chain_id = *view.tip().unwrap().chain_id();
        let (counters, holds) = (vec![0; members], vec![Vec::new(); members]);
        let (held, rng) = (Vec::with_capacity(world.packs as usize), SeededRng(1));
        Self { world, chain_id, counters, signed: 0, rng, custody: held, packs_by_member: holds, in_transit: None }
    }

    /// Signs an action for the member at index `sender`.
    fn sign(&mut self, sender: usize, act: Act) -> Event {
        self.signed += 1;
        self.counters[sender] += 1;
        let salt = sha256(&self.signed.to_be_bytes()).0;
        let role = if matches!(act, Act::PutAway(_) | Act::Receive(_)) { Role::Hospital } else { Role::Manufacturer };
        if let Act::PackRegister(register) = &act {
            let first = self.custody.len() as u32;
            let packs = first..first + register.serials.len() as u32;
            self.custody.extend(packs.clone().map(|_| (sender as u16, EventSalt(salt))));
            self.packs_by_member[sender].extend(packs);
        }
        let (key, now) = (&self.world.keys[sender], now());
        let body = EventBody::new(Digest::ZERO, act);
        let (kind, body) = (body.kind(), body.to_bytes());
        let head = EventHeader {
            chain_id: self.chain_id,
            member: key.member,
            key_number: key.number,
            lane: 0,
            counter: self.counters[sender],
            time: now,
            not_after: UnixMillis(now.0 + 86_400_000),
            salt,
            kind,
            day: Day((now.0 / 86_400_000) as u32),
            role: MemberRole(role as u8),
            body_hash: body_hash(&body),
        };
        let signature = key.sign(&head.signed_message());
        Event::new(head, body, signature).unwrap()
    }

    /// Builds a block of `events` events with `packs` packs each, cycling through put-away, ship and receive.
    fn block(&mut self, events: u64, packs: u64) -> Vec<Event> {
        (0..events).map(|_| self.next(packs as usize)).collect()
    }

    fn next(&mut self, packs: usize) -> Event {
        if let Some((to, packs)) = self.in_transit.take() {
            let receive = Act::Receive(Receive { site: SITE, trade: None, items: self.items(&packs) });
            let event = self.sign(to, receive);
            return self.record_receipt(to, packs, event);
        }
        let sender =
            (0..self.packs_by_member.len()).max_by_key(|member| self.packs_by_member[*member].len()).unwrap_or(0);
        let chosen = self.choose(sender, packs);
        if self.signed.is_multiple_of(2) {
            let put_away = Act::PutAway(ItemsAtSite { site: SITE, items: self.items(&chosen) });
            self.packs_by_member[sender].extend(chosen);
            return self.sign(sender, put_away);
        }
        let to = (sender + 1) % self.packs_by_member.len();
        let consignee = self.world.keys[to].member;
        let ship = Act::Ship(Ship { consignee, site: SITE, trade: None, items: self.items(&chosen) });
        let event = self.sign(sender, ship);
        chosen.iter().for_each(|pack| self.custody[*pack as usize] = (to as u16, EventSalt(event.head().salt)));
        self.in_transit = Some((to, chosen));
        event
    }

    fn record_receipt(&mut self, holder: usize, packs: Vec<u32>, event: Event) -> Event {
        packs.iter().for_each(|pack| self.custody[*pack as usize] = (holder as u16, EventSalt(event.head().salt)));
        self.packs_by_member[holder].extend(packs);
        event
    }

    /// Removes random packs from a member's holdings and returns them.
    fn choose(&mut self, sender: usize, packs: usize) -> Vec<u32> {
        let mut chosen = Vec::with_capacity(packs);
        while chosen.len() < packs {
            let index = self.rng.below(self.packs_by_member[sender].len() as u64) as usize;
            chosen.push(self.packs_by_member[sender].swap_remove(index));
        }
        chosen
    }

    fn items(&self, packs: &[u32]) -> EventItems {
        let add = |items: EventItems, pack: &u32| {
            items.pack(self.world.pack(u64::from(*pack)), self.custody[*pack as usize].1)
        };
        packs.iter().fold(EventItems::new(Capacity::Holder), add)
    }
}
