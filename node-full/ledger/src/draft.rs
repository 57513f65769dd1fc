//! Sequences of events that build on each other and are signed before any of them is in a block.
//!
//! ```text
//! state on disk ─► executor ─► leaves as they will be ─┬─► the next event, signed ─► executor …
//!                              rows as they will be ───┘
//! ```
//!
//! A draft predicts what the rules will decide, assuming that no other event is committed first. The events are
//! executed again when the block is built.

use crate::{
    author::EventSigningParams,
    block::{MAX_BLOCK_EVENTS, MAX_PROPOSED_BYTES},
    chain::{StoreViewAdapter, chain_id, tip},
    contracts,
    genesis_file::Role,
    index::{IndexOverlay, LedgerIndex, project::IndexProjection},
    node::Node,
    pool::EventBundle,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_contracts::Budget;
use medproof_core::{event::Event, header::UnixMillis, identity::MemberId, leaf::Leaf, log::LeafIndex, state::Path};
use medproof_rules::{AppliedEvent, BlockExecutor, ExecutionError as Refused, Refusal, body::EventBody};
use medproof_store::StoreView;
use std::{cell::RefCell, mem};

/// A sequence of one member's signed events, executed on top of the committed state but not yet in a block.
pub struct EventBundleBuilder<'a> {
    node: &'a Node,
    view: &'a StoreView,
    member: MemberId,
    executor: RefCell<BlockExecutor<'a>>,
    rows: RefCell<DraftIndexRows<'a>>,
    events: Vec<Event>,
    len_bytes: usize,
}

/// The draft's index rows. They are computed lazily, because most documents never need them.
struct DraftIndexRows<'a> {
    projection: IndexProjection<'a>,
    next: LeafIndex,
    waiting: Vec<(Event, AppliedEvent)>,
}

impl<'a> EventBundleBuilder<'a> {
    /// Starts a draft on `view`, reading leaves through `state`.
    pub fn new(node: &'a Node, view: &'a StoreView, state: &'a StoreViewAdapter<'a>, member: MemberId) -> Result<Self> {
        let now = UnixMillis(node.clock().now().0.max(tip(view)?.time().0 + 1));
        let rows = DraftIndexRows {
            projection: IndexProjection::new(view),
            next: LeafIndex(view.log_size().0),
            waiting: Vec::new(),
        };
        Ok(Self {
            node,
            view,
            member,
            executor: RefCell::new(BlockExecutor::new(*chain_id(view), state, now).with_contracts(&Budget::Propose)),
            rows: RefCell::new(rows),
            events: Vec::new(),
            len_bytes: 0,
        })
    }

    /// Returns the index with the draft's events applied.
    pub fn index(&self) -> LedgerIndex<'_> {
        LedgerIndex::with_overlay(self.view, self)
    }

    /// Signs and appends an event, and returns its position. If the rules refuse it, the draft is unchanged.
    pub fn add(&mut self, role: Role, body: &EventBody) -> Result<usize> {
        let intent = EventSigningParams { member: self.member, role, kind: body.kind() };
        let mut bytes = body.to_bytes();
        contracts::attachment_for(self.index(), self.member, body)?.append_to(&mut bytes);
        let event = self.node.author().sign_next(intent, bytes, &|path| IndexOverlay::leaf(self, path))?;
        let applied = match self.executor.get_mut().apply(&event) {
            Ok(applied) => applied,
            Err(Refused::Refused(refusal)) => {
                let details = self.executor.get_mut().contract_refusal().cloned();
                return Err(contracts::refusal_error(self.index(), Refusal::new(refusal.rule), details.as_ref()));
            }
            Err(Refused::Read(cause)) => return Err(NodeError::new(Code::NodeStore).caused_by(cause)),
        };
        self.len_bytes += event.body().len() + ENVELOPE_BYTES;
        self.rows.get_mut().waiting.push((event.clone(), applied));
        self.events.push(event);
        Ok(self.events.len() - 1)
    }

    /// Returns true if `more_events` events with `more_bytes` of bodies still fit in the block.
    pub const fn has_room(&self, more_events: usize, more_bytes: usize) -> bool {
        let events = self.events.len() + more_events;
        events <= MAX_BLOCK_EVENTS && self.len_bytes + more_bytes + more_events * ENVELOPE_BYTES <= MAX_PROPOSED_BYTES
    }

    /// Returns the number of leaves that the events have read or written so far.
    pub fn touched(&self) -> usize {
        self.executor.borrow().touched()
    }

    /// Converts the draft to a bundle, whose events enter a block together.
    pub fn into_bundle(self) -> EventBundle {
        EventBundle::new(self.events)
    }
}

impl IndexOverlay for EventBundleBuilder<'_> {
    fn leaf(&self, path: &Path) -> Result<Option<Leaf>> {
        let mut executor = self.executor.borrow_mut();
        let leaf = executor.leaf(path).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?;
        Ok(leaf.cloned())
    }

    fn row(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.rows.borrow_mut().projection()?.get(table, key)
    }

    fn keys_under(&self, table: &'static str, prefix: &[u8]) -> Result<Vec<Vec<u8>>> {
        self.rows.borrow_mut().projection()?.keys_under(table, prefix)
    }
}

impl<'a> DraftIndexRows<'a> {
    /// Returns the projection, after adding the waiting events.
    fn projection(&mut self) -> Result<&IndexProjection<'a>> {
        for (event, applied) in mem::take(&mut self.waiting) {
            self.projection.add(self.next, &event, &applied)?;
            self.next = LeafIndex(self.next.0 + 1);
        }
        Ok(&self.projection)
    }
}

/// The space that an event takes in a block apart from its body: lengths, prelude, head and signature.
const ENVELOPE_BYTES: usize = 256;
