//! A block before it is decided: built from the pool, or executed from another validator's proposal.

use super::{contract_quota::ContractQuota, signing_set};
use crate::{
    block, contracts,
    index::LedgerIndex,
    pool::EventBundle,
    state::{StoreViewAdapter, chain_id, tip},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_contracts::{BlockRunner, Budget};
use medproof_core::{
    encoding::WireFormat,
    event::Event,
    hash::Digest,
    header::{Header, HeaderFields, Height, UnixMillis},
    leaf::{Leaf, LeafPathBuilder},
    state::Path,
};
use medproof_rules::{
    AppliedEvent, BlockExecutor, ExecutionError as Refused, Rule, StateChanges,
    body::{Act, EventBody},
};
use medproof_store::{LogTail, StagedChanges, Store, StoreView};
use std::time::{Duration, Instant};

/// An executed but undecided block, with everything needed to commit it.
#[derive(Debug)]
pub struct CandidateBlock {
    pub(crate) header: Header,
    pub(crate) body: Vec<u8>,
    pub(crate) events: Vec<Event>,
    pub(crate) applied: Vec<AppliedEvent>,
    pub(crate) staged: StagedChanges,
    /// Bundles that the rules refused when the block was built.
    pub(crate) refused: Vec<RefusedBundle>,
}

/// An event bundle that the rules refused: its identifier, the index of the refused event, and the reason.
pub(crate) type RefusedBundle = (Digest, usize, NodeError);

/// The result of executing events.
struct ExecutionResult {
    events: Vec<Event>,
    applied: Vec<AppliedEvent>,
    refused: Vec<RefusedBundle>,
    changes: StateChanges,
}

impl CandidateBlock {
    /// Builds the next block from the event bundles that the rules accept at `time`. The block includes only as many
    /// bundles as the other validators can execute before the consensus round times out.
    pub(crate) fn build(store: &Store, view: &StoreView, bundles: &[EventBundle], time: UnixMillis) -> Result<Self> {
        let executed = execute(view, bundles, time, &BlockBuildLimits::of(view)?)?;
        Self::seal(store, view, executed, time)
    }

    /// Dry-runs a bundle on `view` at `time` and returns any refusal. With several validators, a bundle that is too
    /// slow to execute is also refused.
    pub(crate) fn refused(view: &StoreView, bundle: &EventBundle, time: UnixMillis) -> Result<Vec<RefusedBundle>> {
        let limits = BlockBuildLimits::of(view)?;
        execute(view, std::slice::from_ref(bundle), time, &limits).map(|executed| executed.refused)
    }

    /// Executes another validator's block. Returns `None` if the result does not match its header.
    pub(crate) fn execute(
        store: &Store,
        view: &StoreView,
        header: &Header,
        body: &[u8],
        budget: Budget,
    ) -> Result<Option<Self>> {
        let Ok(events) = block::split(body) else { return Ok(None) };
        let limits = BlockBuildLimits { budget, ..BlockBuildLimits::NONE };
        let executed = execute(view, &[EventBundle::new(events)], header.time(), &limits)?;
        if !executed.refused.is_empty() {
            return Ok(None);
        }
        let candidate = Self::seal(store, view, executed, header.time())?;
        Ok((candidate.header == *header).then_some(candidate))
    }

    /// Checks whether a block is refused because it upgrades to a rules version that this binary does not accept. If
    /// so, returns that version. The rules check the validators' approval before the version, so a single node cannot
    /// fake an upgrade.
    pub(crate) fn approved_rules(view: &StoreView, header: &Header, body: &[u8]) -> Result<Option<u32>> {
        let bundle = EventBundle::new(block::split(body).unwrap_or_default());
        let refused =
            execute(view, std::slice::from_ref(&bundle), header.time(), &BlockBuildLimits::NONE)?.refused.pop();
        let refused = refused.filter(|(.., error)| error.code() == Code::Rule(Rule::GovernanceVersion));
        let event = refused.and_then(|(_, place, _)| bundle.events().get(place));
        Ok(match event.map(|event| EventBody::decode(event.head().kind, event.body())) {
            Some(Ok(EventBody { act: Act::RulesVersion(fields), .. })) => Some(fields.version),
            _ => None,
        })
    }

    fn seal(store: &Store, view: &StoreView, executed: ExecutionResult, time: UnixMillis) -> Result<Self> {
        let parent = tip(view)?;
        let staged = store.stage(view, &executed.changes.leaves)?;
        let log = appended(view, &executed.applied)?;
        let paths = LeafPathBuilder::new(parent.chain_id());
        let leaf = |path: Path| match executed.changes.leaves.get(&path) {
            Some(value) => Ok(value.clone()),
            None => view.leaf(&path).map_err(NodeError::from),
        };
        let fields = HeaderFields {
            chain_id: *parent.chain_id(),
            height: Height(parent.height().0 + 1),
            time,
            set_hash: *parent.next_set_hash(),
            next_set_hash: match decoded(leaf(paths.validators())?) {
                Some(Leaf::Validators(hash)) => hash,
                _ => return Err(NodeError::new(Code::NodeState).with("leaf", "validators")),
            },
            parent_hash: parent.hash(),
            log_size: log.size(),
            log_root: log.root(),
            state_root: staged.state_root(),
            rules_version: match decoded(leaf(paths.rules())?) {
                Some(Leaf::Rules(version)) => version,
                _ => return Err(NodeError::new(Code::NodeState).with("leaf", "rules")),
            },
        };
        Ok(Self {
            header: Header::from(&fields),
            body: block::join(&executed.events),
            events: executed.events,
            applied: executed.applied,
            staged,
            refused: executed.refused,
        })
    }
}

/// Limits on a block that this node builds.
struct BlockBuildLimits {
    /// The deadline for starting a bundle. It does not apply to the first bundle.
    start_deadline: Option<Instant>,
    /// The time by which a bundle must finish executing. A block with a slower bundle would always reach the other
    /// validators too late, and would hold up everything queued after it.
    finish_deadline: Option<Instant>,
    /// Maximum number of leaves read or written. Once it is exceeded, no more bundles are started. The first bundle is
    /// always started.
    leaves: usize,
    /// The fuel for contracts.
    budget: Budget,
}

impl BlockBuildLimits {
    /// No limits. Use this to execute other validators' blocks, because a block's validity must not depend on this
    /// node's speed.
    const NONE: Self = Self { start_deadline: None, finish_deadline: None, leaves: usize::MAX, budget: Budget::Replay };

    fn of(view: &StoreView) -> Result<Self> {
        let now = Instant::now();
        if has_single_validator(view)? {
            return Ok(Self { start_deadline: Some(now + SOLO_TIME_BUDGET), budget: Budget::Propose, ..Self::NONE });
        }
        Ok(Self {
            start_deadline: Some(now + TIME_BUDGET),
            finish_deadline: Some(now + MAX_BUNDLE_TIME),
            leaves: MAX_BLOCK_LEAVES,
            budget: Budget::Propose,
        })
    }

    /// Returns true if the block must not take any more bundles. `leaves` is the number of leaves read or written so
    /// far.
    fn are_reached(&self, leaves: usize) -> bool {
        leaves > self.leaves || has_passed(self.start_deadline)
    }
}

/// Returns true if there is only one validator, so that no other node waits for its blocks.
pub fn has_single_validator(view: &StoreView) -> Result<bool> {
    Ok(signing_set(view)?.validators().len() == 1)
}

fn has_passed(deadline: Option<Instant>) -> bool {
    deadline.is_some_and(|deadline| Instant::now() > deadline)
}

/// Executes bundles in order. A refused bundle changes nothing and does not affect the others.
fn execute(
    view: &StoreView,
    bundles: &[EventBundle],
    time: UnixMillis,
    limits: &BlockBuildLimits,
) -> Result<ExecutionResult> {
    let (state, runner, index) = (StoreViewAdapter(view), BlockRunner::new(limits.budget), LedgerIndex::new(view));
    let mut executor = BlockExecutor::new(*chain_id(view), &state, time).with_contracts(&runner);
    let mut quota = ContractQuota::of_fuel(index);
    let (mut events, mut applied, mut refused) = (Vec::new(), Vec::new(), Vec::new());
    for (number, bundle) in bundles.iter().enumerate() {
        if number > 0 && limits.are_reached(executor.touched()) {
            break;
        }
        if !quota.admits(bundle) {
            continue;
        }
        executor = executor.assuming_signer(bundle.assumed_signer());
        let fuel_before = runner.fuel_used();
        let outcome = executor.apply_all_while(bundle.events(), || !has_passed(limits.finish_deadline));
        quota.charge(bundle, runner.fuel_used() - fuel_before);
        match outcome {
            Ok(None) if number == 0 => refused.push((*bundle.name(), 0, NodeError::new(Code::NodeCaptureBlock))),
            // This bundle ran out of time. It stays in the pool and can be the first bundle of the next block.
            Ok(None) => break,
            Ok(Some(effects)) => {
                applied.extend(effects);
                events.extend_from_slice(bundle.events());
            }
            Err((place, Refused::Refused(refusal))) => {
                refused.push((
                    *bundle.name(),
                    place,
                    contracts::refusal_error(index, refusal, executor.contract_refusal()),
                ));
            }
            Err((_, Refused::Read(cause))) => return Err(cause.into()),
        }
    }
    Ok(ExecutionResult { events, applied, refused, changes: executor.finish() })
}

/// Returns the log with a block's entries appended.
fn appended(view: &StoreView, applied: &[AppliedEvent]) -> Result<LogTail> {
    let entries: Vec<Vec<u8>> = applied.iter().map(|applied| applied.entry.to_wire()).collect();
    Ok(view.log_tail()?.append(entries.iter().map(Vec::as_slice))?)
}

fn decoded(value: Option<Vec<u8>>) -> Option<Leaf> {
    Leaf::from_value(&value?).ok()
}

/// The execution time budget for a block with a single validator.
const SOLO_TIME_BUDGET: Duration = Duration::from_secs(2);

/// The execution time budget for a block when there are several validators. It is small because they wait only three
/// seconds to receive and execute a block, and hashing takes several times as long as applying the rules.
const TIME_BUDGET: Duration = Duration::from_millis(400);

/// Maximum execution time of a single bundle when there are several validators.
const MAX_BUNDLE_TIME: Duration = Duration::from_secs(2);

/// The per-block limit on leaves read or written, which applies when there are several validators. Hashing this many
/// leaves takes about a second.
pub const MAX_BLOCK_LEAVES: usize = 30_000;
