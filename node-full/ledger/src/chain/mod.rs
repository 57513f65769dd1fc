//! This node's chain: its store, its pool of pending events and its interface to consensus.
//!
//! ```text
//! author ─► pool ─► ready ─► propose ─► consensus ─► decided ─► store, in one transaction ─► tip
//! ```

mod application;
mod candidate;
mod contract_quota;
mod deduplication;
mod own_rows;
mod signing_backup;
mod succession;

pub use crate::state::{StoreViewAdapter, chain_id, tip};
pub(crate) use application::{decided, first_local_height};
pub use candidate::{CandidateBlock, MAX_BLOCK_LEAVES, has_single_validator};
pub use signing_backup::{is_backup_synchronous, saved_signing_copy};
pub use succession::SUCCESSOR_EXTENSION;

use crate::{
    block::{MAX_BLOCK_EVENTS, MAX_PROPOSED_BYTES},
    index::{LedgerIndex, project::IndexProjection},
    peers::PeerTracker,
    pool::{EventBundle, EventPool, EventReceipt},
    postgres::feed,
};
use contract_quota::ContractQuota;
use medproof_basics::{
    clock::Clock,
    code::Code,
    config::ServerRole,
    db::CommitQueue,
    error::{NodeError, Result},
    group_commit::GroupCommit,
    rows::RowChange,
};
use medproof_consensus::{Block, ChainStatus, NextHeightInfo, Round};
use medproof_contracts::Budget;
use medproof_core::{
    certificate::Certificate,
    encoding::{Message, WireFormat},
    genesis::Genesis,
    handover::ValidatorSetChange,
    hash::Digest,
    header::{Header, Height, UnixMillis},
    leaf::{ChainParameters, Leaf, LeafPathBuilder},
    log::LeafIndex,
    validators::ValidatorSet,
};
use medproof_rules::{LeafEffect, RULES_VERSION};
use medproof_store::{LoggedEvent, NewBlock, RowWrite, Store, StoreView};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use tokio::sync::{broadcast, watch};

/// Maximum number of unread document messages. Older ones are dropped, and their senders ask again.
const MAX_QUEUED_DOCUMENT_MESSAGES: usize = 64;

/// This node's copy of the chain, with its store and its pool of pending events.
pub struct Ledger {
    store: Store,
    chain_id: Digest,
    clock: Clock,
    postgres: Option<ServerRole>,
    pool: EventPool,
    peers: Mutex<PeerTracker>,
    /// Other nodes' requests for trade documents, and their replies.
    document_messages: broadcast::Sender<bytes::Bytes>,
    /// The executed blocks for the next height, by header hash.
    candidates: Mutex<HashMap<Digest, CandidateBlock>>,
    /// Held from writing a block until the callers that wait for its events have their receipts.
    committing: Mutex<()>,
    /// Held while the copy of the signing state is read or written.
    signing_backup: Mutex<()>,
    /// The first blocks of the successor chains that the operator trusts.
    successors: Vec<ValidatorSetChange>,
    /// Groups the writes of the node's private rows by async callers.
    row_writes: GroupCommit<Vec<RowChange>>,
    /// Orders the transactions on those rows.
    commit_queue: Arc<CommitQueue>,
    /// The newest header.
    tip: watch::Sender<Header>,
}

impl Ledger {
    /// Opens the chain in `store`. The PostgreSQL role determines which rows are stored with each block.
    pub fn new(store: Store, clock: Clock, postgres: Option<ServerRole>) -> Result<Self> {
        let header = tip(&store.view())?.clone();
        let (chain_id, tip) = (*header.chain_id(), watch::Sender::new(header));
        Ok(Self {
            store,
            chain_id,
            clock,
            postgres,
            pool: EventPool::default(),
            peers: Mutex::default(),
            document_messages: broadcast::Sender::new(MAX_QUEUED_DOCUMENT_MESSAGES),
            candidates: Mutex::default(),
            committing: Mutex::default(),
            signing_backup: Mutex::default(),
            successors: Vec::new(),
            row_writes: GroupCommit::default(),
            commit_queue: Arc::default(),
            tip,
        })
    }

    /// Returns a view of the committed state.
    pub fn view(&self) -> StoreView {
        self.store.view()
    }

    /// Returns the store.
    pub const fn store(&self) -> &Store {
        &self.store
    }

    /// Returns the pool of pending events.
    pub const fn pool(&self) -> &EventPool {
        &self.pool
    }

    /// Returns the latest status reports received from other nodes.
    pub fn peers(&self) -> MutexGuard<'_, PeerTracker> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Subscribes to other nodes' messages about trade documents. They are not authenticated yet.
    pub fn document_messages(&self) -> broadcast::Receiver<bytes::Bytes> {
        self.document_messages.subscribe()
    }

    /// Returns the chain id.
    pub const fn chain_id(&self) -> &Digest {
        &self.chain_id
    }

    /// Subscribes to the newest header.
    pub fn tip(&self) -> watch::Receiver<Header> {
        self.tip.subscribe()
    }

    /// Returns the chain's parameters.
    pub fn parameters(&self, view: &StoreView) -> Result<ChainParameters> {
        let value = view.leaf(&LeafPathBuilder::new(&self.chain_id).parameters())?;
        match value.map(|value| Leaf::from_value(&value)) {
            Some(Ok(Leaf::Parameters(parameters))) => Ok(parameters),
            _ => Err(NodeError::new(Code::NodeState).with("leaf", "parameters")),
        }
    }

    /// Returns the rules version for the next block.
    pub fn rules_version(&self, view: &StoreView) -> Result<u32> {
        let value = view.leaf(&LeafPathBuilder::new(&self.chain_id).rules())?;
        match value.map(|value| Leaf::from_value(&value)) {
            Some(Ok(Leaf::Rules(version))) => Ok(version),
            _ => Err(NodeError::new(Code::NodeState).with("leaf", "rules")),
        }
    }

    /// Builds a block from the pool. If the block has no events, the senders of refused events are notified at once.
    ///
    /// With several validators, the size limit halves in each further `round`. Bundles over the limit are skipped and
    /// the block eventually becomes empty, so the chain advances even if the validators are too slow for a full block.
    fn build(&self, round: Round) -> Result<CandidateBlock> {
        let view = self.view();
        let halves = if has_single_validator(&view)? { 0 } else { round.0.min(usize::BITS - 1) };
        let mut quota = ContractQuota::of_bundles(LedgerIndex::new(&view));
        let bundles = self.pool.first_where(MAX_PROPOSED_BYTES >> halves, MAX_BLOCK_EVENTS >> halves, |bundle| {
            let is_admitted = quota.admits(bundle);
            quota.charge(bundle, is_admitted.into());
            is_admitted
        });
        let bundles = deduplication::deduplicate(&view, &self.pool, bundles)?;
        let parent = tip(&view)?.time();
        let time = UnixMillis(self.clock.now().0.max(parent.0 + 1));
        let mut candidate = CandidateBlock::build(&self.store, &view, &bundles, time)?;
        if halves > 0 {
            // The reduced size limit may have left some bundles out, and other bundles may have been refused only
            // because they depend on those. So do not report any refusals in this round.
            candidate.refused.clear();
        }
        if candidate.events.is_empty() {
            for (name, position, refusal) in std::mem::take(&mut candidate.refused) {
                self.pool.refuse(&name, position, refusal);
            }
        }
        Ok(candidate)
    }

    /// Returns true if there are several validators and the rules accept the oldest pending bundle. This check is
    /// enough to start consensus on the next height, so only the proposer has to build a full block.
    fn should_start_consensus(&self) -> Result<bool> {
        let Some(oldest) = self.pool.first(MAX_PROPOSED_BYTES, 1).pop() else { return Ok(false) };
        Ok(!has_single_validator(&self.view())? && self.refusal(&oldest)?.is_none())
    }

    /// Checks a bundle against the newest state, and returns the index of the refused event and the reason. A later
    /// block may change the result.
    pub fn refusal(&self, bundle: &EventBundle) -> Result<Option<(usize, NodeError)>> {
        let view = self.view();
        if let Some(error) = deduplication::refusal(&view, bundle)? {
            return Ok(Some((0, error)));
        }
        let time = UnixMillis(self.clock.now().0.max(tip(&view)?.time().0 + 1));
        let refused = CandidateBlock::refused(&view, bundle, time)?.pop();
        Ok(refused.map(|(_, position, refusal)| (position, refusal)))
    }

    /// Rechecks a bundle against the newest state. If it is now refused, notifies the callers that are waiting for it.
    pub fn reconsider(&self, bundle: &EventBundle) -> Result {
        if let Some((position, refusal)) = self.refusal(bundle)? {
            // A bundle that was just committed is refused too, because its counter is used. Let its receipts go first.
            let _committing = self.committing.lock().unwrap_or_else(PoisonError::into_inner);
            self.pool.refuse(bundle.name(), position, refusal);
        }
        Ok(())
    }

    /// Caches an executed block until its height is decided. If the cache is full, evicts the oldest block. If
    /// consensus later chooses an evicted block, that block is executed again.
    fn cache_candidate(&self, candidate: CandidateBlock) {
        let mut known = self.lock();
        let oldest = known.iter().min_by_key(|(_, known)| known.header.time()).map(|(hash, _)| *hash);
        if let Some(oldest) = oldest.filter(|_| known.len() >= MAX_CANDIDATES) {
            known.remove(&oldest);
        }
        known.insert(candidate.header.hash(), candidate);
    }

    /// Writes a decided block and its index rows, and notifies the callers that are waiting for its events.
    fn commit(&self, candidate: CandidateBlock, certificate: Certificate) -> Result<ValidatorSet> {
        let view = self.view();
        let first = view.log_size().0;
        let is_reader = self.postgres == Some(ServerRole::Read);
        let mut projection =
            if is_reader { IndexProjection::without_items(&view) } else { IndexProjection::new(&view) };
        let mut next_set = None;
        for ((position, event), applied) in (first..).zip(&candidate.events).zip(&candidate.applied) {
            projection.add(LeafIndex(position), event, applied)?;
            for effect in &applied.effects {
                if let LeafEffect::Validators(set) = effect {
                    next_set = Some(set.clone());
                }
            }
        }
        let mut rows = projection.into_rows();
        if self.postgres == Some(ServerRole::Write) && !rows.is_empty() {
            rows.push(feed::row(&view, candidate.header.height(), &candidate.staged, &rows)?);
        }
        let logged = candidate.events.iter().zip(&candidate.applied);
        let _committing = self.committing.lock().unwrap_or_else(PoisonError::into_inner);
        self.store.commit(&NewBlock {
            header: candidate.header.clone(),
            certificate: Some(certificate),
            next_set,
            events: logged
                .map(|(event, applied)| LoggedEvent { event: event.to_bytes(), entry: applied.entry.to_wire() })
                .collect(),
            staged: candidate.staged,
            rows,
        })?;
        self.lock().clear();
        let (height, time) = (candidate.header.height(), candidate.header.time());
        self.tip.send_replace(candidate.header);
        for (position, event) in (first..).zip(&candidate.events) {
            let id = event.head().id();
            self.pool.accept(EventReceipt { id, height, time, index: LeafIndex(position) });
        }
        for (name, position, refusal) in candidate.refused {
            self.pool.refuse(&name, position, refusal);
        }
        self.commit_due_successors()?;
        signing_set(&self.view())
    }

    /// Executes and writes the next block, if its header and certificate are valid.
    pub fn apply(&self, block: &Block, certificate: Certificate) -> Result<ValidatorSet> {
        if self.successors.iter().any(|first| first.header == block.header) {
            // It was committed together with its parent.
            return signing_set(&self.view());
        }
        let Some(candidate) = self.executed(&block.header, &block.body)? else {
            CandidateBlock::approved_rules(&self.view(), &block.header, &block.body)?
                .map_or(Ok(()), require_known_rules)?;
            return Err(NodeError::new(Code::NodeBlock).with("height", block.header.height().0));
        };
        self.commit(candidate, certificate)
    }

    /// Returns the executed block, from the cache if possible. Returns `None` if the result does not match its header.
    fn executed(&self, header: &Header, body: &[u8]) -> Result<Option<CandidateBlock>> {
        if let Some(known) = self.lock().remove(&header.hash()) {
            return Ok(Some(known));
        }
        CandidateBlock::execute(&self.store, &self.view(), header, body, Budget::Replay)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Digest, CandidateBlock>> {
        self.candidates.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Commits the genesis block with its initial leaves and `rows`.
pub fn begin(store: &Store, genesis: &Genesis, rows: Vec<RowWrite>) -> Result<StoreView> {
    let leaves = genesis.leaves().into_iter().map(|(path, leaf)| (path, Some(leaf.to_value()))).collect();
    let staged = store.stage(&store.view(), &leaves)?;
    let header = Header::from(&genesis.header(staged.state_root()));
    let next_set = Some(genesis.set.clone());
    let block = NewBlock { header, certificate: None, next_set, events: Vec::new(), staged, rows };
    Ok(store.commit(&block)?)
}

/// Fails if `version` is newer than the rules that this binary implements, because the old rules would reject valid
/// blocks.
pub(crate) fn require_known_rules(version: u32) -> Result {
    if version > RULES_VERSION {
        return Err(NodeError::new(Code::NodeRulesNewer).with("found", version).with("known", RULES_VERSION));
    }
    Ok(())
}

/// Returns the validator set that signs the next block.
pub fn signing_set(view: &StoreView) -> Result<ValidatorSet> {
    let set = view.set(tip(view)?.next_set_hash())?;
    set.ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "validators"))
}

/// Returns the chain id, the next height and the undecided blocks at that height. The caller uses them to check whether
/// a stopped validator is still able to sign.
pub fn chain_status(view: &StoreView) -> Result<ChainStatus> {
    let tip = tip(view)?;
    let next = NextHeightInfo { height: Height(tip.height().0 + 1), set: signing_set(view)? };
    let undecided = view.undecided(next.height)?.iter().map(|undecided| undecided.header_hash).collect();
    Ok(ChainStatus { chain_id: *tip.chain_id(), next, kept: undecided })
}

/// Maximum number of cached blocks per height. Each may hold hundreds of thousands of leaves.
const MAX_CANDIDATES: usize = 8;
