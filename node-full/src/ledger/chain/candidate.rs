//! A block before it is decided: built from the pool, or executed from another validator's proposal.

use super::signing_set;
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        block,
        pool::Bundle,
        state::{ViewState, chain_id, tip},
    },
};
use medproof_core::{
    encoding::Wire,
    event::Event,
    hash::Digest,
    header::{Header, HeaderFields, Height, UnixMillis},
    leaf::{Leaf, Paths},
    state::Path,
};
use medproof_rules::{
    Applied, Changes, Executor, Fault as Refused, ReadError, Rule,
    body::{Act, Body},
};
use medproof_store::{LogTail, Staged, Store, StoreError, View};
use std::time::{Duration, Instant};

/// A block with everything that committing it needs.
#[derive(Debug)]
pub(crate) struct Candidate {
    pub(crate) header: Header,
    pub(crate) body: Vec<u8>,
    pub(crate) events: Vec<Event>,
    pub(crate) applied: Vec<Applied>,
    pub(crate) staged: Staged,
    /// Bundles that the rules refused when the block was built.
    pub(crate) refused: Vec<RefusedBundle>,
}

/// A bundle's name, the place of the event that the rules refused, and why.
pub(crate) type RefusedBundle = (Digest, usize, Fault);

/// What executing events gave.
struct Executed {
    events: Vec<Event>,
    applied: Vec<Applied>,
    refused: Vec<RefusedBundle>,
    changes: Changes,
}

impl Candidate {
    /// A block on top of `view`'s newest, of the bundles that the rules accept at `time`: as many as others have the time
    /// to execute as well before they give the round up.
    pub(crate) fn build(store: &Store, view: &View, bundles: &[Bundle], time: UnixMillis) -> Result<Self> {
        let executed = execute(view, bundles, time, &Limits::of(view)?)?;
        Self::seal(store, view, executed, time)
    }

    /// Whether the rules refuse a bundle on top of `view` at `time`, and what; or whether this node, of several, does not get it
    /// into a block in time.
    pub(crate) fn refused(view: &View, bundle: &Bundle, time: UnixMillis) -> Result<Vec<RefusedBundle>> {
        execute(view, std::slice::from_ref(bundle), time, &Limits::of(view)?).map(|executed| executed.refused)
    }

    /// The block of another validator, executed; `None` if it is not what its header says.
    pub(crate) fn execute(store: &Store, view: &View, header: &Header, body: &[u8]) -> Result<Option<Self>> {
        let Ok(events) = block::split(body) else { return Ok(None) };
        let executed = execute(view, &[Bundle::new(events)], header.time(), &Limits::NONE)?;
        if !executed.refused.is_empty() {
            return Ok(None);
        }
        let candidate = Self::seal(store, view, executed, header.time())?;
        Ok((candidate.header == *header).then_some(candidate))
    }

    /// The version of the rules that a block sets, if that version alone is why the rules refuse it. They check the
    /// validators' approval first, so no single node can make this up.
    pub(crate) fn approved_rules(view: &View, header: &Header, body: &[u8]) -> Result<Option<u32>> {
        let bundle = Bundle::new(block::split(body).unwrap_or_default());
        let refused = execute(view, std::slice::from_ref(&bundle), header.time(), &Limits::NONE)?.refused.pop();
        let refused = refused.filter(|(.., fault)| fault.code() == Code::Rule(Rule::GovernanceVersion));
        let event = refused.and_then(|(_, place, _)| bundle.events().get(place));
        Ok(match event.map(|event| Body::decode(event.head().kind, event.body())) {
            Some(Ok(Body { act: Act::RulesVersion(fields), .. })) => Some(fields.version),
            _ => None,
        })
    }

    fn seal(store: &Store, view: &View, executed: Executed, time: UnixMillis) -> Result<Self> {
        let parent = tip(view)?;
        let staged = store.stage(view, &executed.changes.leaves)?;
        let log = appended(view, &executed.applied)?;
        let paths = Paths::new(parent.chain_id());
        let leaf = |path: Path| match executed.changes.leaves.get(&path) {
            Some(value) => Ok(value.clone()),
            None => view.leaf(&path).map_err(Fault::from),
        };
        let fields = HeaderFields {
            chain_id: *parent.chain_id(),
            height: Height(parent.height().0 + 1),
            time,
            set_hash: *parent.next_set_hash(),
            next_set_hash: match decoded(leaf(paths.validators())?) {
                Some(Leaf::Validators(hash)) => hash,
                _ => return Err(Fault::new(Code::NodeState).with("leaf", "validators")),
            },
            parent_hash: parent.hash(),
            log_size: log.size(),
            log_root: log.root(),
            state_root: staged.state_root(),
            rules_version: match decoded(leaf(paths.rules())?) {
                Some(Leaf::Rules(version)) => version,
                _ => return Err(Fault::new(Code::NodeState).with("leaf", "rules")),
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

/// How much a block of this node's may hold.
struct Limits {
    /// No bundle but the first is begun after that.
    begin: Option<Instant>,
    /// None is gone on with after that. What takes longer by itself would be too old for the other validators each time,
    /// and nothing behind it would get its turn.
    end: Option<Instant>,
    /// No bundle but the first is begun after so many leaves.
    leaves: usize,
}

impl Limits {
    /// Those of a block that others made: how fast this node is decides nothing.
    const NONE: Self = Self { begin: None, end: None, leaves: usize::MAX };

    fn of(view: &View) -> Result<Self> {
        let now = Instant::now();
        if is_alone(view)? {
            return Ok(Self { begin: Some(now + TIME_ALONE), ..Self::NONE });
        }
        Ok(Self { begin: Some(now + TIME), end: Some(now + MOST_TIME), leaves: LEAVES })
    }

    /// Whether nothing more is begun, where `leaves` were read or written.
    fn are_reached(&self, leaves: usize) -> bool {
        leaves > self.leaves || is_over(self.begin)
    }
}

/// Whether one validator decides by itself: then nobody waits for its blocks.
pub(crate) fn is_alone(view: &View) -> Result<bool> {
    Ok(signing_set(view)?.validators().len() == 1)
}

fn is_over(deadline: Option<Instant>) -> bool {
    deadline.is_some_and(|deadline| Instant::now() > deadline)
}

/// Executes bundles one after another; a refused one changes nothing and stops nobody.
fn execute(view: &View, bundles: &[Bundle], time: UnixMillis, limits: &Limits) -> Result<Executed> {
    let state = ViewState(view);
    let mut executor = Executor::new(*chain_id(view), &state, time);
    let (mut events, mut applied, mut refused) = (Vec::new(), Vec::new(), Vec::new());
    for (number, bundle) in bundles.iter().enumerate() {
        if number > 0 && limits.are_reached(executor.touched()) {
            break;
        }
        match executor.apply_all_while(bundle.events(), || !is_over(limits.end)) {
            Ok(None) if number == 0 => refused.push((*bundle.name(), 0, Fault::new(Code::NodeCaptureBlock))),
            // It may be the first of the next block.
            Ok(None) => break,
            Ok(Some(effects)) => {
                applied.extend(effects);
                events.extend_from_slice(bundle.events());
            }
            Err((place, Refused::Refused(refusal))) => refused.push((*bundle.name(), place, refusal.into())),
            Err((_, Refused::Read(cause))) => return Err(unread(&cause)),
        }
    }
    Ok(Executed { events, applied, refused, changes: executor.finish() })
}

/// Why the state could not be read: the store's own words, where it was the store.
fn unread(cause: &ReadError) -> Fault {
    let store = match cause {
        ReadError::Store(cause) => cause.downcast_ref::<StoreError>(),
        _ => None,
    };
    store.map_or_else(|| Fault::new(Code::NodeStore).with("cause", cause), |cause| cause.clone().into())
}

/// The log with the entries of a block.
fn appended(view: &View, applied: &[Applied]) -> Result<LogTail> {
    let entries: Vec<Vec<u8>> = applied.iter().map(|applied| applied.entry.to_wire()).collect();
    Ok(view.log_tail()?.append(entries.iter().map(Vec::as_slice))?)
}

fn decoded(value: Option<Vec<u8>>) -> Option<Leaf> {
    Leaf::from_value(&value?).ok()
}

/// How long events are executed for a block where there is one validator.
const TIME_ALONE: Duration = Duration::from_secs(2);

/// How long where there are several. They wait three seconds for a block, its way and its execution included, and hashing
/// takes several times as long as the rules.
const TIME: Duration = Duration::from_millis(400);

/// How long a single bundle may take there.
const MOST_TIME: Duration = Duration::from_secs(2);

/// After so many leaves a block for several validators is full: about a second of hashing.
pub(crate) const LEAVES: usize = 30_000;
