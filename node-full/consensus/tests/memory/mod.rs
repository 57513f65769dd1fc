//! An in-memory chain with real headers, small bodies and scheduled validator sets.
#![allow(dead_code, reason = "each test file uses a part of it")]

use async_trait::async_trait;
use bytes::Bytes;
use ed25519_dalek::SigningKey;
use medproof_consensus::{
    Block, BlockOrigin, BlockValidity, Chain, ChainError, Config, ConsensusHandle, DecidedBlock, NextHeightInfo,
    PeerAddress, Round, StoredProposal, TimeoutConfig, ValidatorKey, start,
};
use medproof_core::{
    certificate::Certificate,
    hash::{Digest, sha256},
    header::{Header, HeaderFields, Height, UnixMillis},
    keys::PublicKey,
    log::{LogHash, TreeSize},
    state::NodeHash,
    validators::{Validator, ValidatorSet},
};
use std::{
    net::{SocketAddr, TcpListener},
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use tempfile::TempDir;
use tokio::sync::Notify;

/// Validator sets with the heights at which they take effect, in ascending order starting at 1.
pub(crate) type ValidatorSchedule = Vec<(u64, ValidatorSet)>;

pub(crate) struct InMemoryChain {
    schedule: ValidatorSchedule,
    pub(crate) blocks: Mutex<Vec<DecidedBlock>>,
    pub(crate) stored: Mutex<Vec<(Height, StoredProposal)>>,
    pub(crate) proposed: AtomicUsize,
    pub(crate) checks: Mutex<Vec<(Height, BlockOrigin)>>,
    pub(crate) gossip: Mutex<Vec<Bytes>>,
    pub(crate) equivocations: Mutex<Vec<PublicKey>>,
    /// The last height that starts immediately. Later heights wait until `work` is notified.
    pub(crate) eager_to: AtomicU64,
    pub(crate) work: Notify,
    /// Whether the disk has failed.
    pub(crate) broken: AtomicBool,
    pub(crate) body_len: usize,
    /// A fixed time that overrides the system clock.
    pub(crate) time: OnceLock<UnixMillis>,
}

impl InMemoryChain {
    pub(crate) fn new(schedule: ValidatorSchedule) -> Arc<Self> {
        Self::with_bodies(schedule, 16)
    }

    pub(crate) fn with_bodies(schedule: ValidatorSchedule, body_len: usize) -> Arc<Self> {
        Arc::new(Self {
            schedule,
            blocks: Mutex::default(),
            stored: Mutex::default(),
            proposed: AtomicUsize::new(0),
            checks: Mutex::default(),
            gossip: Mutex::default(),
            equivocations: Mutex::default(),
            eager_to: AtomicU64::new(u64::MAX),
            work: Notify::new(),
            broken: AtomicBool::new(false),
            body_len,
            time: OnceLock::new(),
        })
    }

    /// Returns a copy of this chain without its last `lost` blocks, as if restored from a backup.
    pub(crate) fn without_last_blocks(&self, lost: usize) -> Arc<Self> {
        let older = Self::new(self.schedule.clone());
        let mut blocks = self.blocks.lock().unwrap().clone();
        blocks.truncate(blocks.len() - lost);
        *older.blocks.lock().unwrap() = blocks;
        older
    }

    pub(crate) fn height(&self) -> u64 {
        self.blocks.lock().unwrap().len() as u64
    }

    pub(crate) fn hashes(&self) -> Vec<Digest> {
        self.blocks.lock().unwrap().iter().map(|decided| decided.block.header.hash()).collect()
    }

    pub(crate) fn set_at(&self, height: u64) -> ValidatorSet {
        self.schedule.iter().rev().find(|(from, _)| *from <= height).expect("one from 1").1.clone()
    }

    /// Waits until the chain has `height` blocks.
    pub(crate) async fn wait_for_height(&self, height: u64, limit: Duration) {
        let start = Instant::now();
        while self.height() < height {
            assert!(start.elapsed() < limit, "{} of {height} blocks after {limit:?}", self.height());
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    /// Verifies every block's certificate against the validator set for its height.
    pub(crate) fn verify(&self) {
        let blocks = self.blocks.lock().unwrap();
        let mut parent = Digest::ZERO;
        for (height, decided) in (1..).zip(&*blocks) {
            let header = &decided.block.header;
            assert_eq!(header.height(), Height(height));
            assert_eq!(header.fields().expect("of this version").parent_hash, parent);
            assert_eq!(decided.certificate.verify(header, &self.set_at(height)), Ok(()));
            parent = header.hash();
        }
    }

    fn now(&self) -> UnixMillis {
        self.time.get().copied().unwrap_or_else(now)
    }

    fn parent(&self) -> (Digest, UnixMillis) {
        let blocks = self.blocks.lock().unwrap();
        blocks.last().map_or((Digest::ZERO, UnixMillis(0)), |last| (last.block.header.hash(), last.block.header.time()))
    }

    pub(crate) fn block(&self, height: Height, body: Bytes, time: UnixMillis) -> Block {
        let (parent_hash, parent_time) = self.parent();
        let fields = HeaderFields {
            chain_id: self.chain_id(),
            height,
            time: UnixMillis(time.0.max(parent_time.0 + 1)),
            set_hash: *self.set_at(height.0).hash(),
            next_set_hash: *self.set_at(height.0 + 1).hash(),
            parent_hash,
            log_size: TreeSize(height.0),
            log_root: LogHash::leaf(&body),
            state_root: NodeHash::from_bytes(sha256(&body).0),
            rules_version: 0,
        };
        Block { header: Header::from_bytes(&fields.to_bytes()).unwrap(), body }
    }
}

pub(crate) fn now() -> UnixMillis {
    UnixMillis(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64)
}

#[async_trait]
impl Chain for InMemoryChain {
    fn chain_id(&self) -> Digest {
        sha256(b"a chain in memory")
    }

    async fn next(&self) -> Result<NextHeightInfo, ChainError> {
        let height = self.height() + 1;
        Ok(NextHeightInfo { height: Height(height), set: self.set_at(height) })
    }

    async fn first_height(&self) -> Result<Height, ChainError> {
        Ok(Height(1))
    }

    async fn ready(&self, height: Height) {
        let work = self.work.notified();
        if height.0 > self.eager_to.load(Ordering::SeqCst) {
            work.await;
        }
    }

    async fn propose(&self, height: Height, round: Round) -> Result<Block, ChainError> {
        // Count only proposals in round 0. On a busy machine a round can time out, and the extra proposals in later
        // rounds would make the count unpredictable.
        let number = self.proposed.fetch_add(usize::from(round == Round(0)), Ordering::SeqCst);
        let mut body = format!("{height:?} {round:?} {number}").into_bytes();
        body.resize(self.body_len.max(body.len()), 7);
        Ok(self.block(height, body.into(), self.now()))
    }

    async fn check(&self, block: &Block, origin: BlockOrigin) -> Result<BlockValidity, ChainError> {
        self.checks.lock().unwrap().push((block.header.height(), origin));
        let (parent, time) = self.parent();
        let fields = block.header.fields().expect("of this version");
        if origin == BlockOrigin::First && fields.time.0.abs_diff(self.now().0) > 10_000 {
            return Ok(BlockValidity::Invalid);
        }
        let follows = fields.parent_hash == parent && fields.time > time;
        let executed = fields.state_root == NodeHash::from_bytes(sha256(&block.body).0);
        Ok(if follows && executed { BlockValidity::Valid } else { BlockValidity::Invalid })
    }

    async fn keep(&self, height: Height, round: Round, block: &Block) -> Result<(), ChainError> {
        if self.broken.load(Ordering::SeqCst) {
            return Err("the disk has failed".into());
        }
        self.stored.lock().unwrap().push((height, StoredProposal { round, block: block.clone() }));
        Ok(())
    }

    async fn kept(&self, height: Height) -> Result<Vec<StoredProposal>, ChainError> {
        let stored = self.stored.lock().unwrap();
        Ok(stored.iter().filter(|(at, _)| *at == height).map(|(_, stored)| stored.clone()).collect())
    }

    async fn decided(&self, block: Block, certificate: Certificate) -> Result<NextHeightInfo, ChainError> {
        let height = block.header.height();
        let set = self.set_at(height.0);
        assert_eq!(certificate.verify(&block.header, &set), Ok(()), "verified before it is handed over");
        assert_eq!(height.0, self.height() + 1, "one block after another");
        self.blocks.lock().unwrap().push(DecidedBlock { block, certificate, set });
        self.stored.lock().unwrap().retain(|(at, _)| *at > height);
        self.next().await
    }

    async fn decided_range(&self, from: Height, to: Height) -> Result<Vec<DecidedBlock>, ChainError> {
        let blocks = self.blocks.lock().unwrap();
        let range = blocks.iter().skip((from.0 - 1) as usize).take((to.0 + 1 - from.0) as usize);
        Ok(range.cloned().collect())
    }

    async fn equivocated(&self, validator: PublicKey) {
        self.equivocations.lock().unwrap().push(validator);
    }

    async fn gossiped(&self, _: medproof_consensus::NodeName, message: Bytes) {
        self.gossip.lock().unwrap().push(message);
    }
}

/// A test node's files, keys and chain. The chain survives restarts of consensus.
pub(crate) struct TestNode {
    pub(crate) key: SigningKey,
    pub(crate) config: Config,
    pub(crate) chain: Arc<InMemoryChain>,
    pub(crate) folder: TempDir,
}

pub(crate) fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

pub(crate) fn set(keys: impl IntoIterator<Item = u8>) -> ValidatorSet {
    let public = |number| PublicKey(key(number).verifying_key().to_bytes());
    let mut validators: Vec<_> = keys.into_iter().map(|number| Validator { key: public(number), power: 1 }).collect();
    validators.sort_by_key(|validator| validator.key);
    ValidatorSet::new(validators).unwrap()
}

impl TestNode {
    pub(crate) fn new(number: u8, chain: Arc<InMemoryChain>) -> Self {
        Self::in_folder(number, chain, tempfile::tempdir().unwrap())
    }

    pub(crate) fn in_folder(number: u8, chain: Arc<InMemoryChain>, folder: TempDir) -> Self {
        let key = key(number);
        let validator = ValidatorKey { key: key.clone(), used_marker: folder.path().join("used") };
        let mut config = Config::alone(validator, [number + 100; 32], folder.path().join("consensus"));
        let ms = Duration::from_millis;
        config.patience = TimeoutConfig { propose: ms(1_500), vote: ms(500), step: ms(250), status: ms(500) };
        Self { key, config, chain, folder }
    }

    /// Starts the node, retrying while the system releases the port and files of a previous run.
    pub(crate) async fn start(&self) -> ConsensusHandle {
        let mut error = None;
        for _ in 0..600 {
            match start(self.config.clone(), Arc::clone(&self.chain)).await {
                Ok(handle) => return handle,
                Err(found) => error = Some(found),
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        panic!("{error:?}")
    }
}

/// Builds nodes that are all peers of each other. The first `validators` of them have validator keys.
pub(crate) fn network(validators: u8, followers: u8, schedule: &ValidatorSchedule) -> Vec<TestNode> {
    let total = validators + followers;
    let mut nodes: Vec<_> =
        (1..=total).map(|number| TestNode::new(number, InMemoryChain::new(schedule.clone()))).collect();
    // Hold all listeners open at once so that the ports are distinct.
    let listeners: Vec<_> = nodes.iter().map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let addresses: Vec<SocketAddr> = listeners.iter().map(|listener| listener.local_addr().unwrap()).collect();
    let names: Vec<_> = nodes.iter().map(|node| node.config.node_name()).collect();
    for (at, node) in nodes.iter_mut().enumerate() {
        node.config.listen = addresses[at];
        let others = (0..names.len()).filter(|other| *other != at);
        node.config.peers = others.map(|other| peer(&names[other].to_string(), addresses[other])).collect();
        if at >= usize::from(validators) {
            node.config.validator = None;
        }
    }
    nodes
}

pub(crate) fn peer(name: &str, address: SocketAddr) -> PeerAddress {
    format!("{name}@{address}").parse().unwrap()
}
