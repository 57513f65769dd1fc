//! Plans a document's ledger events against the newest state before anything is sent.

use super::{
    action, commitment, corrupt_event,
    job::EventOutcome,
    permission,
    prepared::{PreparedEvent, in_time_order},
    registry::IndexedLedgerLookup,
    request::CaptureRequest,
    review::{Review, Trial},
    storage::CapturedEvent,
};
use medproof_basics::{
    caller::Caller,
    code::Code,
    error::{NodeError, Result},
    keyring,
    rows::RowStore,
};
use medproof_core::{hash::Digest, identity::PackId, log::LeafIndex};
use medproof_epcis::mapping::{self, ExpectedChange, LedgerEventKind, LedgerIntent, LedgerIntentData};
use medproof_ledger::{
    chain::{MAX_BLOCK_LEAVES, StoreViewAdapter, has_single_validator},
    draft::EventBundleBuilder,
    genesis_file::Role,
    index::LedgerIndex,
    node::Node,
    pool::EventBundle,
};
use medproof_pharmacy::domain::{
    restrictions::{blocking, quarantines},
    trade::service::returns,
};
use medproof_platform::submit::role;
use medproof_rules::body::{self, Act, DocumentStore, EventBody};
use medproof_store::StoreView;
use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};

/// The plan for one part of a document: the outcome that each event will have once the ledger accepts the bundle of
/// signed events.
#[derive(Debug, Default, Deserialize, Serialize)]
pub(super) struct CapturePlan {
    /// The events.
    pub(super) events: Vec<PlannedEvent>,
    /// The position in time order at which the next part of the document starts.
    pub(super) end: usize,
    /// If the whole document is rejected, the JSON pointer of the offending event and the error.
    #[serde(skip)]
    pub(super) refused: Option<(String, NodeError)>,
}

/// The planned outcome of one event.
#[derive(Debug, Default, Deserialize, Serialize)]
pub(super) struct PlannedEvent {
    /// The index among the prepared events.
    pub(super) place: usize,
    /// The ID under which the event is already stored, if any.
    pub(super) known_as: Option<String>,
    /// The key under which the event is already stored, if it is tried again.
    #[serde(default)]
    pub(super) retried_key: Option<[u8; 32]>,
    /// Whether the job reports the event as an error. A resumed job works this out again.
    #[serde(skip)]
    pub(super) has_failed: bool,
    /// The outcome so far.
    done: EventOutcome,
    /// The event kind of each ledger action, and its index in the bundle of signed events.
    #[serde(rename = "deeds")]
    actions: Vec<(u16, usize)>,
    /// The bundle index of the `DocumentStore` event that anchors this EPCIS event. Only set if the EPCIS event
    /// produced no ledger action of its own.
    carrier: Option<usize>,
}

/// The state used while building a plan.
struct CapturePlanner<'a> {
    node: &'a Node,

    view: &'a StoreView,
    draft: EventBundleBuilder<'a>,
    request: &'a CaptureRequest,
    caller: Caller,
    roles: Vec<Role>,
    plan: CapturePlan,
    /// The commitments of events that produced no ledger action, each with its event's index in the plan.
    unanchored: Vec<(Digest, usize)>,
    review: Review<'a>,
    /// Whether the block has any content yet.
    has_content: bool,
}

/// The reason why an event could not be planned.
enum PlanError {
    /// The node failed.
    Internal(NodeError),
    /// The rules or the permission table rejected the event.
    Refused(NodeError),
}

impl PlannedEvent {
    /// Returns the event's outcome, given the log indexes of the bundle's events.
    pub(super) fn into_outcome(self, receipts: &[LeafIndex]) -> EventOutcome {
        let mut done = self.done;
        let placed = |place: usize| receipts.get(place).map(|index| index.0);
        for (kind, place) in self.actions {
            placed(place).into_iter().for_each(|index| done.accept(kind, index));
        }
        if let Some(index) = self.carrier.and_then(placed) {
            done.anchored.get_or_insert(index);
        }
        done
    }
}

/// Plans as many events as fit into one block, in time order, skipping the first `from`.
pub(super) fn build(
    node: &Node,
    rows: &dyn RowStore,
    request: &CaptureRequest,
    prepared: &[PreparedEvent<'_>],
    from: usize,
) -> Result<(CapturePlan, EventBundle)> {
    let view = node.view();
    let state = StoreViewAdapter(&view);
    let member = request.member();
    let draft = EventBundleBuilder::new(node, &view, &state, member)?;
    let (caller, roles) = (request.caller(), node.roles(member)?);
    let plan = CapturePlan { end: from, ..CapturePlan::default() };
    let (start, unanchored, review) =
        (Instant::now(), Vec::new(), Review::new(node.db(), rows, member, node.clock().now()));
    let mut planner = CapturePlanner {
        node,
        view: &view,
        draft,
        request,
        caller,
        roles,
        plan,
        unanchored,
        review,
        has_content: false,
    };
    for (place, event) in in_time_order(prepared).into_iter().skip(from) {
        match event.find_stored(rows, member)? {
            Some((_, stored)) if !event.may_retry(&stored.done) => planner.add_stored(place, event, stored)?,
            _ if planner.has_content && (!planner.has_room(event) || planner.exceeds_work_limit(start)?) => {
                if !request.proceed {
                    planner.plan.refused = Some((String::new(), NodeError::new(Code::NodeCaptureBlock)));
                }
                break;
            }
            Some((key, stored)) => planner.retry(place, event, key, stored)?,
            None => planner.apply(event, event.commitment(), PlannedEvent { place, ..PlannedEvent::default() })?,
        }
        if planner.plan.refused.is_some() {
            break;
        }
        planner.plan.end += 1;
    }
    planner.anchor_remaining()?;
    planner.review.finish()?;
    Ok((planner.plan, planner.draft.into_bundle()))
}

impl CapturePlanner<'_> {
    /// Adds an event that is already stored and is not tried again.
    fn add_stored(&mut self, place: usize, event: &PreparedEvent<'_>, stored: CapturedEvent) -> Result {
        let mut planned =
            PlannedEvent { place, known_as: Some(stored.id), done: stored.done, ..PlannedEvent::default() };
        self.review(event, None, &mut planned)?;
        self.plan.events.push(planned);
        Ok(())
    }

    /// Plans an event that was stored without effect. Its actions carry the commitment of the stored copy.
    fn retry(&mut self, place: usize, event: &PreparedEvent<'_>, key: [u8; 32], stored: CapturedEvent) -> Result {
        let salt = keyring::from_hex::<32>(&stored.salt).ok_or_else(corrupt_event)?;
        let done = EventOutcome { kinds: stored.done.kinds, anchored: stored.done.anchored, ..EventOutcome::default() };
        let planned =
            PlannedEvent { place, known_as: Some(stored.id), retried_key: Some(key), done, ..PlannedEvent::default() };
        self.apply(event, commitment(&salt, &stored.bytes), planned)
    }

    /// Returns true if the event still fits into the block.
    fn has_room(&self, event: &PreparedEvent<'_>) -> bool {
        let len_bytes =
            2 * event.bytes.len() + ACTION_OVERHEAD_BYTES + (self.unanchored.len() + 1) * size_of::<Digest>();
        self.draft.has_room(MAX_ACTIONS, len_bytes)
    }

    /// Returns true if a larger block would take other validators too long to execute. Executing takes longer than
    /// planning, because it does the same work and also hashes the leaves.
    fn exceeds_work_limit(&self, start: Instant) -> Result<bool> {
        Ok((self.draft.touched() > MAX_BLOCK_LEAVES || start.elapsed() > MAX_PLAN_TIME)
            && !has_single_validator(self.view)?)
    }

    /// Signs the actions of one event and adds it to the plan, or rejects the document.
    fn apply(&mut self, event: &PreparedEvent<'_>, commitment: Digest, mut planned: PlannedEvent) -> Result {
        let refusal = match self.sign_actions(event, commitment, &mut planned) {
            Ok(()) => None,
            Err(PlanError::Internal(error)) => return Err(error),
            Err(PlanError::Refused(error)) => {
                planned.done.replace_reason(error.code().as_str());
                Some(error)
            }
        };
        self.review(event, refusal.as_ref(), &mut planned)?;
        // An event that is already stored cannot be rolled back, so it does not hold up the new ones.
        let rolls_back = planned.has_failed && !self.request.proceed && planned.known_as.is_none();
        if let Some(error) = refusal.filter(|_| rolls_back) {
            self.plan.refused = Some((event.pointer.to_owned(), error));
            return Ok(());
        }
        if planned.actions.is_empty() && planned.done.anchored.is_none() {
            self.unanchored.push((commitment, self.plan.events.len()));
        }
        self.has_content |= !planned.actions.is_empty() || !self.unanchored.is_empty();
        self.plan.events.push(planned);
        Ok(())
    }

    /// Decides whether the event has failed, assuming that the ledger accepts its actions.
    fn review(&mut self, event: &PreparedEvent<'_>, refusal: Option<&NodeError>, planned: &mut PlannedEvent) -> Result {
        let ledger =
            IndexedLedgerLookup { index: self.draft.index(), sender: self.request.member(), roles: &self.roles };
        let trial = Trial { event, refusal, is_resent: planned.known_as.is_some() };
        let mut outcome = planned.done.clone();
        outcome.kinds.extend(planned.actions.iter().map(|(kind, _)| (*kind, 0)));
        planned.has_failed = self.review.check(&trial, &mut outcome, &ledger)?;
        (planned.done.reason, planned.done.identifier) = (outcome.reason, outcome.identifier);
        Ok(())
    }

    /// Signs the event's actions that the ledger lacks, in order. If one is rejected, the earlier ones stay in the plan.
    fn sign_actions(
        &mut self,
        event: &PreparedEvent<'_>,
        commitment: Digest,
        planned: &mut PlannedEvent,
    ) -> std::result::Result<(), PlanError> {
        let mut key = planned.retried_key.unwrap_or(event.key);
        for candidate in event.keys() {
            let sent = self.sent_before(candidate, commitment).map_err(PlanError::Internal)?;
            if sent.kinds.len() > planned.done.kinds.len() {
                planned.done = EventOutcome { anchored: planned.done.anchored.or(sent.anchored), ..sent };
                key = *candidate;
            }
        }
        // A retried event may have registered some of its packs, or have quarantined those that it could not remove.
        let is_partial =
            planned.done.has_kind(LedgerEventKind::PackRegister) || event.expected == ExpectedChange::Removal;
        if planned.done.is_applied() && !(planned.retried_key.is_some() && is_partial) {
            return Ok(());
        }
        let registry =
            IndexedLedgerLookup { index: self.draft.index(), sender: self.request.member(), roles: &self.roles };
        let mapped = mapping::map(event.event, &registry).map_err(PlanError::Internal)?;
        if let Some(why) = &mapped.stored_only {
            planned.done.set_reason(why);
        }
        if event.expected == ExpectedChange::Removal
            || mapped.wishes.iter().any(|wish| wish.kind == LedgerEventKind::Quarantine)
        {
            // The packs may be in quarantine for a recall notice already. Lifting it must not release them now.
            quarantines::keep_items_in_quarantine(self.node, self.request.member(), event.items())
                .map_err(PlanError::Internal)?;
        }
        let mut intents = Vec::with_capacity(mapped.wishes.len());
        for intent in &mapped.wishes {
            intents.extend((!is_done(intent, &planned.done, &registry)?).then_some(intent));
        }
        for (number, intent) in (0..).skip(planned.done.kinds.len()).zip(intents) {
            let call = self.request_id(&key, number);
            planned.actions.push((intent.kind.number(), self.sign_action(commitment, intent, mapped.site, call)?));
        }
        Ok(())
    }

    /// Derives the request ID for one of an event's actions. `number` is the action's position in the event.
    fn request_id(&self, key: &[u8; 32], number: u16) -> Digest {
        body::idempotency(self.request.member(), key, &number.to_be_bytes())
    }

    /// Returns the actions that the ledger already has for the EPCIS event with this key. Another of the member's nodes
    /// may have sent them, or this node may have sent them before it lost its data. They are reused because converting
    /// the event again could give different actions, now that the state has changed.
    fn sent_before(&self, key: &[u8; 32], commitment: Digest) -> Result<EventOutcome> {
        let (index, mut done) = (LedgerIndex::new(self.view), EventOutcome::default());
        for number in 0.. {
            let Some(place) = index.find_by_request(self.request.member(), &self.request_id(key, number))? else {
                break;
            };
            let found = index.event(place)?.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", "events"))?;
            let body = EventBody::decode(found.head().kind, found.body());
            done.kinds.push((found.head().kind.0, place.0));
            // Another node may have computed the commitment with a different salt, and this node cannot build a proof
            // for such a commitment. Count the event as anchored only if the ledger has this node's own commitment.
            if body.is_ok_and(|body| body.documents.contains(&commitment)) {
                done.anchored.get_or_insert(place.0);
            }
        }
        Ok(done)
    }

    fn sign_action(
        &mut self,
        commitment: Digest,
        intent: &LedgerIntent,
        site: Option<u64>,
        call: Digest,
    ) -> std::result::Result<usize, PlanError> {
        permission::check(intent.kind, &self.caller, &self.roles).map_err(PlanError::Refused)?;
        let act = action::act(&self.draft.index(), intent, site)?;
        blocking::check_act(self.node, &self.draft.index(), self.request.member(), &act)?;
        returns::check_act(&self.draft.index(), self.request.member(), &act)?;
        let body = EventBody::new(call, act).with_documents(vec![commitment]);
        let capacity = body.act.items().map(|items| items.capacity);
        let role = role::default_role(self.node, &self.caller, body.kind(), capacity)?;
        Ok(self.draft.add(role, &body)?)
    }

    /// Signs one `DocumentStore` event with the commitments of all events that produced no ledger action.
    fn anchor_remaining(&mut self) -> Result {
        if self.unanchored.is_empty() || self.plan.refused.is_some() {
            return Ok(());
        }
        let mut documents: Vec<Digest> = self.unanchored.iter().map(|(commitment, _)| *commitment).collect();
        documents.sort_unstable();
        let body = EventBody::new(Digest::ZERO, Act::DocumentStore(DocumentStore { documents }));
        let role = role::default_role(self.node, &self.caller, body.kind(), None)?;
        let carrier = self.draft.add(role, &body)?;
        for (_, place) in &self.unanchored {
            if let Some(planned) = self.plan.events.get_mut(*place) {
                planned.carrier = Some(carrier);
            }
        }
        Ok(())
    }
}

/// Returns true if an earlier try, with the outcome `done`, has already carried out `intent`.
fn is_done(intent: &LedgerIntent, done: &EventOutcome, ledger: &IndexedLedgerLookup<'_>) -> Result<bool> {
    if !done.has_kind(intent.kind) {
        return Ok(false);
    }
    let LedgerIntentData::Register { product, serials, .. } = &intent.detail else {
        return Ok(intent.kind == LedgerEventKind::Reading);
    };
    for serial in serials {
        if ledger.index.canonical_pack(&PackId { product: product.clone(), serial: serial.clone() })?.is_none() {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Classifies an error. Errors from the rules, the EPCIS mapping and the permission table reject the event. All others,
/// such as read and signing errors, are internal.
impl From<NodeError> for PlanError {
    fn from(error: NodeError) -> Self {
        let is_about_event = matches!(
            error.code(),
            Code::Rule(_)
                | Code::Epcis(_)
                | Code::AccessStaffRole
                | Code::NodeItemTwice
                | Code::NodeNoticeRecalled
                | Code::NodeStockHeld
                | Code::NodeStockSimilarLot
                | Code::NodeStockSimilarMedicine
                | Code::NodeStockSuspect
        );
        if is_about_event { Self::Refused(error) } else { Self::Internal(error) }
    }
}

/// Estimated maximum number of ledger actions per EPCIS event: a lot release, pack registrations of up to 10,000 packs
/// each, and temperature readings.
const MAX_ACTIONS: usize = 16;

/// Time limit for planning a block on a chain with several validators.
const MAX_PLAN_TIME: Duration = Duration::from_secs(1);

/// Size of an action, excluding the items that the event lists.
const ACTION_OVERHEAD_BYTES: usize = 4_096;
