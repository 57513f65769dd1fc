//! Kills a node under load at random moments, then checks that acknowledged events are on the chain, the store is
//! intact, and the node never signed conflicting votes.
//!
//! The child process is this test binary. An environment variable makes it run a node and print each acknowledged
//! event. `MEDPROOF_NODE_KILLS` sets the number of kills (default 10).

#![allow(clippy::expect_used, clippy::panic, clippy::print_stdout, reason = "tests")]

use crate::rng::{SeededRng, env_or, report_count};
use medproof_basics::{
    clock::Clock,
    config::Config,
    folder::DataFolder,
    keyring::{from_hex, to_hex},
};
use medproof_consensus::SigningState;
use medproof_core::{
    certificate::VoteKind,
    hash::Digest,
    header::Height,
    identity::{Lot, MemberId, ProductCode, Serial},
    info::ProductInfo,
};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    node::{self, Node, store_key},
};
use medproof_rules::body::{Act, LotRelease, PackRegister, ProductRegister};
use medproof_store::{StoreView, fsck};
use medproof_tests::calendar;
use std::{
    collections::BTreeMap,
    io::{BufRead, BufReader, Write},
    num::NonZero,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Arc,
    time::Duration,
};

const CHILD: &str = "MEDPROOF_KILLED_CHILD";
const ME: MemberId = MemberId(1);

/// Maximum number of kills per chain. The test then starts a new chain, so that checking a whole chain stays fast.
const KILLS_PER_CHAIN: u64 = 20;

#[test]
fn what_was_acknowledged_survives_every_kill() {
    if let Ok(data) = std::env::var(CHILD) {
        run_child(Path::new(&data));
        return;
    }
    let (kills, mut rng) = (env_or("MEDPROOF_NODE_KILLS", 10), SeededRng::new("kills"));
    let mut stats = CrashTestTotals::default();
    let mut done = 0;
    while done < kills {
        let mut victim = NodeUnderTest::new();
        for _ in 0..KILLS_PER_CHAIN.min(kills - done) {
            victim.run_and_kill(&mut rng);
            victim.check(&mut stats);
            done += 1;
        }
        stats.acknowledged += victim.acknowledged.len();
    }
    assert!(stats.acknowledged as u64 > kills, "nothing was acknowledged between kills");
    report_count("kills", "kill -9 under load", done);
    report_count("kills", "events acknowledged, all found again", stats.acknowledged);
    report_count("kills", "votes compared with the block decided", stats.votes);
    report_count("kills", "kills between a vote and its block", stats.lone_votes);
    report_count("kills", "records checked by fsck, all whole", stats.records);
}

/// Totals over all runs.
#[derive(Default)]
struct CrashTestTotals {
    acknowledged: usize,
    votes: usize,
    lone_votes: usize,
    records: u64,
}

/// The position of a vote: height, round and kind.
type VotePosition = (u64, u32, u8);

/// The node that the test kills: its data directory, and the acknowledgements and votes seen so far.
struct NodeUnderTest {
    data: PathBuf,
    _temp_dir: tempfile::TempDir,
    acknowledged: Vec<Digest>,
    /// Every vote found in the signing state after a kill, keyed by its position.
    votes: BTreeMap<VotePosition, Digest>,
    /// Height of the last block that was compared with `votes`.
    compared: u64,
}

impl NodeUnderTest {
    fn new() -> Self {
        let location = tempfile::tempdir().expect("a folder");
        let data = location.path().join("data");
        node::init(&DataFolder::new(&data), "Hospital", jiff::Timestamp::now()).expect("made");
        let (acknowledged, votes) = (Vec::new(), BTreeMap::new());
        Self { data, _temp_dir: location, acknowledged, votes, compared: 0 }
    }

    /// Runs a node under load and kills it after a random delay. In three of four runs, the delay starts only after the
    /// first acknowledged event.
    fn run_and_kill(&mut self, rng: &mut SeededRng) {
        let test = std::env::current_exe().expect("this program");
        let mut child = Command::new(test)
            .args(["--exact", "killed::what_was_acknowledged_survives_every_kill", "--nocapture"])
            .env(CHILD, &self.data)
            .stdout(Stdio::piped())
            .stderr(Stdio::inherit())
            .spawn()
            .expect("started");
        let mut lines = BufReader::new(child.stdout.take().expect("piped")).lines();
        let mut first = None;
        if rng.below(4) > 0 {
            while first.is_none() {
                first = read(&lines.next().expect("the child runs").expect("text"));
            }
        }
        std::thread::sleep(Duration::from_micros(rng.below(300_000)));
        child.kill().expect("killed");
        child.wait().expect("ended");
        self.acknowledged.extend(first);
        self.acknowledged.extend(lines.map_while(Result::ok).filter_map(|line| read(&line)));
    }

    /// Checks that all hashes in the store are correct, no votes conflict, and every acknowledged event is on the
    /// chain.
    fn check(&mut self, stats: &mut CrashTestTotals) {
        let folder = DataFolder::new(&self.data);
        let report = fsck(&folder.store(), &store_key(&folder).expect("a key"), &mut |_| {}).expect("read");
        assert!(report.is_clean(), "{report:?}");
        stats.records += report.checked;
        let node = Node::open(folder, config(), Clock::wall()).expect("opened");
        let view = node.view();
        let tip = view.mark().expect("blocks").height.0;
        stats.lone_votes += usize::from(self.record_votes(&node) > tip);
        stats.votes += self.compare_blocks(&view);
        let index = LedgerIndex::new(&view);
        for id in &self.acknowledged {
            let location = index.event_index(id).expect("read").unwrap_or_else(|| panic!("{} is lost", to_hex(&id.0)));
            let event = index.event(location).expect("read").expect("an event");
            assert_eq!(event.head().id(), *id);
        }
    }

    /// Records the votes signed at the height where the node was killed, and returns that height.
    fn record_votes(&mut self, node: &Node) -> u64 {
        let [validator] = node.genesis().set.validators() else { panic!("one validator") };
        let path = node.folder().signing().join("signing.state");
        // There is no signing state if the kill came before the first vote.
        let Some(state) = SigningState::open(&path, &node.genesis().chain_id(), &validator.key).expect("read") else {
            return 0;
        };
        for vote in state.votes() {
            let step = (state.height().0, vote.round, vote.kind as u8);
            let known = *self.votes.entry(step).or_insert(vote.header_hash);
            assert_eq!(known, vote.header_hash, "two votes at {step:?}");
        }
        state.height().0
    }

    /// Compares each new block with the votes that were recorded for its height and round. Returns the number of votes
    /// compared.
    fn compare_blocks(&mut self, view: &StoreView) -> usize {
        let (tip, mut compared) = (view.mark().expect("blocks").height.0, 0);
        for height in self.compared + 1..=tip {
            let hash = view.header(Height(height)).expect("read").expect("a header").hash();
            let round = view.certificate(Height(height)).expect("read").expect("a certificate").round();
            let kinds = [VoteKind::Proposal, VoteKind::Prevote, VoteKind::Precommit];
            for kind in kinds {
                if let Some(voted) = self.votes.get(&(height, round, kind as u8)) {
                    assert_eq!(*voted, hash, "block {height} is not the one voted for");
                    compared += 1;
                }
            }
        }
        self.compared = tip;
        compared
    }
}

fn read(line: &str) -> Option<Digest> {
    line.strip_prefix("acknowledged ").and_then(from_hex).map(Digest)
}

fn config() -> Config {
    let mut config = Config::default();
    config.consensus.listen.set_port(0);
    config
}

/// Runs the child process: a validator, and eight clients that register packs as fast as the validator responds.
fn run_child(data: &Path) {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    runtime.block_on(async {
        let node = Arc::new(Node::open(DataFolder::new(data), config(), Clock::wall()).expect("opened"));
        let mut consensus = node.start().await.expect("started");
        let role = format!("{:?}", consensus.role());
        assert_eq!(role, "Validator", "a kill must not cost the vote");
        let lot = prepare(&node).await;
        for caller in 0..8 {
            tokio::spawn(register(Arc::clone(&node), lot.clone(), caller));
        }
        let ended = consensus.ended().await;
        panic!("consensus ended: {ended:?}");
    });
}

/// Registers the product and releases a new lot for this run.
async fn prepare(node: &Node) -> Lot {
    let info = ProductInfo {
        name_zh: String::new(),
        name_en: "Amoxicillin".into(),
        holder: String::new(),
        form: String::new(),
        strength: String::new(),
        pack_size: String::new(),
        approval_number: String::new(),
        atc: String::new(),
        limits: None,
    };
    let register = ProductRegister { product: product(), info, random_serials: false };
    // Ignore the result. Registration fails in every run after the first, because the product already exists.
    let _ = node.submit_act(ME, Role::Manufacturer, Act::ProductRegister(register)).await;
    let lot = Lot::new(&format!("L{}", node.clock().now().0)).expect("a lot");
    let expiry = calendar::expiry_day();
    let release = LotRelease { product: product(), lot: lot.clone(), expiry };
    node.submit_act(ME, Role::Manufacturer, Act::LotRelease(release)).await.expect("accepted");
    lot
}

async fn register(node: Arc<Node>, lot: Lot, caller: usize) {
    for number in 0..u32::MAX {
        let serials = (0..20)
            .map(|pack| Serial::new(&format!("{}-{caller}-{number}-{pack}", lot_suffix(&lot))).expect("a serial"));
        let packs = PackRegister {
            product: product(),
            lot: lot.clone(),
            quantity: NonZero::<u16>::MIN,
            serials: sorted(serials),
        };
        let receipt = node.submit_act(ME, Role::Manufacturer, Act::PackRegister(packs)).await.expect("accepted");
        let mut out = std::io::stdout().lock();
        writeln!(out, "acknowledged {}", to_hex(&receipt.id.0)).expect("heard");
        out.flush().expect("heard");
    }
}

/// Sorts serials into the ascending order that events require.
fn sorted(serials: impl Iterator<Item = Serial>) -> Vec<Serial> {
    let mut serials: Vec<Serial> = serials.collect();
    serials.sort_by(|a, b| (a.as_str().len(), a.as_str()).cmp(&(b.as_str().len(), b.as_str())));
    serials
}

/// Returns the last eight characters of the lot number, so that a serial built from it fits in 20 characters.
fn lot_suffix(lot: &Lot) -> &str {
    let text = lot.as_str();
    text.get(text.len().saturating_sub(8)..).unwrap_or(text)
}

fn product() -> ProductCode {
    ProductCode::from_gtin14("09504000059101").expect("a GTIN")
}
