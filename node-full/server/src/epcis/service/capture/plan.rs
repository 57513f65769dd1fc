//! Plans a document's ledger events against the newest state before anything is sent.

use super::{
    action, commitment,
    job::EventOutcome,
    permission,
    registry::IndexedLedgerLookup,
    request::CaptureRequest,
    storage::{self, CapturedEvent},
    suspect,
};
use crate::{
    access::Caller,
    events::service::role,
    recalls::service::blocking,
    suspects::service::{self as suspects, Incident, Inspector},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
    rows::RowStore,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId, log::LeafIndex};
use medproof_epcis::{
    document::Document,
    event::Event,
    mapping::{self, LedgerIntent},
};
use medproof_ledger::{
    chain::{MAX_BLOCK_LEAVES, StoreViewAdapter, has_single_validator},
    draft::EventBundleBuilder,
    genesis_file::Role,
    index::LedgerIndex,
    node::Node,
    pool::EventBundle,
};
use medproof_rules::body::{self, Act, DocumentStore, EventBody};
use medproof_store::StoreView;
use serde::{Deserialize, Serialize};
use std::{
    collections::HashSet,
    time::{Duration, Instant},
};

/// A valid, deduplicated event of a document.
pub(super) struct PreparedEvent<'d> {
    pub(super) pointer: &'d str,
    pub(super) event: &'d Event<'d>,
    pub(super) key: [u8; 32],
    pub(super) id: String,
    bytes: &'d str,
    salt: [u8; 32],
}

/// The plan for one part of a document: the outcome that each event will have once the ledger accepts the bundle of
/// signed events.
#[derive(Debug, Default, Deserialize, Serialize)]
pub(super) struct CapturePlan {
    /// The events.
    pub(super) events: Vec<PlannedEvent>,
    /// The index at which the next part of the document starts.
    pub(super) end: usize,
    /// If the whole document is rejected, the JSON pointer of the offending event and the error.
    #[serde(skip)]
    pub(super) refused: Option<(String, NodeError)>,
}

/// The planned outcome of one event.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct PlannedEvent {
    /// The index among the prepared events.
    pub(super) place: usize,
    /// The ID under which the event is already stored, if any.
    pub(super) known_as: Option<String>,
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
    rows: &'a dyn RowStore,
    view: &'a StoreView,
    draft: EventBundleBuilder<'a>,
    request: &'a CaptureRequest,
    caller: Caller,
    roles: Vec<Role>,
    plan: CapturePlan,
    /// The commitments of events that produced no ledger action, each with its event's index in the plan.
    unanchored: Vec<(Digest, usize)>,
    /// The suspect packs in events that the ledger does not take.
    incidents: Vec<Incident>,
}

/// The reason why an event could not be planned.
enum PlanError {
    /// The node failed.
    Internal(NodeError),
    /// The rules or the permission table rejected the event.
    Refused(NodeError),
}

impl<'d> PreparedEvent<'d> {
    /// Returns the valid events of a document, keeping the first of any duplicates.
    pub(super) fn all(document: &'d Document<'d>, request: &CaptureRequest) -> Vec<Self> {
        let mut seen = HashSet::with_capacity(document.events.len());
        let mut prepared = Vec::with_capacity(document.events.len());
        for received in &document.events {
            let Ok(event) = &received.event else { continue };
            let (key, id) = storage::key_and_id(event);
            if seen.insert(key) {
                let (pointer, bytes) = (received.pointer.as_str(), received.bytes);
                prepared.push(Self { pointer, event, key, id, bytes, salt: request.salt(&key) });
            }
        }
        prepared
    }

    /// Converts the event to its stored form.
    pub(super) fn to_stored(&self, now: UnixMillis, done: EventOutcome, arrival: u64) -> CapturedEvent {
        CapturedEvent {
            id: self.id.clone(),
            record_ms: now.0,
            event_ms: self.event.event_time.unix_millis(),
            context: self.event.context.to_json().to_string(),
            bytes: self.bytes.to_owned(),
            salt: keyring::to_hex(&self.salt),
            done,
            arrival: Some(arrival),
        }
    }

    fn commitment(&self) -> Digest {
        commitment(&self.salt, self.bytes)
    }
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

/// Plans as many events as fit into one block, starting at `from`.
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
    let (start, unanchored, incidents) = (Instant::now(), Vec::new(), Vec::new());
    let mut planner =
        CapturePlanner { node, rows, view: &view, draft, request, caller, roles, plan, unanchored, incidents };
    for (place, event) in prepared.iter().enumerate().skip(from) {
        if let Some(stored) = find_stored(rows, member, event)? {
            planner.add_stored(place, stored);
        } else if !planner.has_room(event) || (!planner.plan.is_all_known() && planner.exceeds_work_limit(start)?) {
            if !request.proceed {
                planner.plan.refused = Some((String::new(), NodeError::new(Code::NodeCaptureBlock)));
            }
            break;
        } else {
            planner.add_event(place, event)?;
        }
        if planner.plan.refused.is_some() {
            break;
        }
        planner.plan.end = place + 1;
    }
    planner.anchor_remaining()?;
    suspects::raise(rows, member, node.clock().now(), planner.incidents)?;
    Ok((planner.plan, planner.draft.into_bundle()))
}

/// Looks up the event in the store.
fn find_stored(rows: &dyn RowStore, member: MemberId, event: &PreparedEvent<'_>) -> Result<Option<CapturedEvent>> {
    match (storage::load_event(rows, member, &event.key)?, storage::legacy_key(event.event)) {
        (None, Some(earlier)) => storage::load_event(rows, member, &earlier),
        (stored, _) => Ok(stored),
    }
}

impl CapturePlanner<'_> {
    /// Adds an event that is already stored.
    fn add_stored(&mut self, place: usize, stored: CapturedEvent) {
        let known_as = Some(stored.id);
        self.plan.events.push(PlannedEvent { place, known_as, done: stored.done, actions: Vec::new(), carrier: None });
    }

    /// Returns true if the event still fits into the block. The first new event always fits.
    fn has_room(&self, event: &PreparedEvent<'_>) -> bool {
        let len_bytes =
            2 * event.bytes.len() + ACTION_OVERHEAD_BYTES + (self.unanchored.len() + 1) * size_of::<Digest>();
        self.plan.is_all_known() || self.draft.has_room(MAX_ACTIONS, len_bytes)
    }

    /// Returns true if a larger block would take other validators too long to execute. Executing takes longer than
    /// planning, because it does the same work and also hashes the leaves.
    fn exceeds_work_limit(&self, start: Instant) -> Result<bool> {
        Ok((self.draft.touched() > MAX_BLOCK_LEAVES || start.elapsed() > MAX_PLAN_TIME)
            && !has_single_validator(self.view)?)
    }

    /// Plans one event.
    fn add_event(&mut self, place: usize, event: &PreparedEvent<'_>) -> Result {
        let mut planned =
            PlannedEvent { place, known_as: None, done: EventOutcome::default(), actions: Vec::new(), carrier: None };
        let signed = self.sign_actions(event, &mut planned);
        if signed.is_err() || planned.done.reason.is_some() {
            self.inspect(event)?;
        }
        match signed {
            Ok(()) => {}
            Err(PlanError::Internal(error)) => return Err(error),
            Err(PlanError::Refused(error)) if self.request.proceed => {
                planned.done.reason = Some(error.code().as_str().into())
            }
            Err(PlanError::Refused(error)) => {
                self.plan.refused = Some((event.pointer.to_owned(), error));
                return Ok(());
            }
        }
        if planned.actions.is_empty() && planned.done.anchored.is_none() {
            self.unanchored.push((event.commitment(), self.plan.events.len()));
        }
        self.plan.events.push(planned);
        Ok(())
    }

    /// Notes the suspect packs of an event that was refused or only stored.
    fn inspect(&mut self, event: &PreparedEvent<'_>) -> Result {
        let (member, now) = (self.request.member(), self.node.clock().now());
        let inspector = Inspector { index: self.draft.index(), rows: self.rows, member, subject: None, now };
        let incidents = suspect::incidents(&inspector, event.event)?;
        self.incidents.extend(incidents);
        Ok(())
    }

    /// Signs the event's actions in order. If one is rejected, the earlier ones stay in the plan.
    fn sign_actions(
        &mut self,
        event: &PreparedEvent<'_>,
        planned: &mut PlannedEvent,
    ) -> std::result::Result<(), PlanError> {
        let sent = self.sent_before(event).map_err(PlanError::Internal)?;
        if !sent.kinds.is_empty() {
            planned.done = sent;
            return Ok(());
        }
        let registry =
            IndexedLedgerLookup { index: self.draft.index(), sender: self.request.member(), roles: &self.roles };
        let mapped = mapping::map(event.event, &registry).map_err(PlanError::Internal)?;
        if let Some(why) = &mapped.stored_only {
            planned.done.set_reason(why);
        }
        for (number, intent) in (0..).zip(&mapped.wishes) {
            let call = self.request_id(event, number);
            planned.actions.push((intent.kind.number(), self.sign_action(event, intent, mapped.site, call)?));
        }
        Ok(())
    }

    /// Derives the request ID for one of the event's actions. `number` is the action's position in the event.
    fn request_id(&self, event: &PreparedEvent<'_>, number: u16) -> Digest {
        body::idempotency(self.request.member(), &event.key, &number.to_be_bytes())
    }

    /// Returns the actions that the ledger already has for this EPCIS event. Another of the member's nodes may have
    /// sent them, or this node may have sent them before it lost its data. They are reused because converting the event
    /// again could give different actions, now that the state has changed.
    fn sent_before(&self, event: &PreparedEvent<'_>) -> Result<EventOutcome> {
        let (index, mut done) = (LedgerIndex::new(self.view), EventOutcome::default());
        for number in 0.. {
            let Some(place) = index.find_by_request(self.request.member(), &self.request_id(event, number))? else {
                break;
            };
            let found = index.event(place)?.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", "events"))?;
            let body = EventBody::decode(found.head().kind, found.body());
            done.kinds.push((found.head().kind.0, place.0));
            // Another node may have computed the commitment with a different salt, and this node cannot build a proof
            // for such a commitment. Count the event as anchored only if the ledger has this node's own commitment.
            if body.is_ok_and(|body| body.documents.contains(&event.commitment())) {
                done.anchored.get_or_insert(place.0);
            }
        }
        Ok(done)
    }

    fn sign_action(
        &mut self,
        event: &PreparedEvent<'_>,
        intent: &LedgerIntent,
        site: Option<u64>,
        call: Digest,
    ) -> std::result::Result<usize, PlanError> {
        permission::check(intent.kind, &self.caller, &self.roles).map_err(PlanError::Refused)?;
        let act = action::act(&self.draft.index(), intent, site)?;
        blocking::check_act(&self.draft.index(), self.rows, self.request.member(), &act)?;
        let body = EventBody::new(call, act).with_documents(vec![event.commitment()]);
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

impl CapturePlan {
    /// Returns true if the plan has no new events yet.
    fn is_all_known(&self) -> bool {
        self.events.iter().all(|planned| planned.known_as.is_some())
    }
}

/// Classifies an error. Errors from the rules, the EPCIS mapping and the permission table reject the event. All others,
/// such as read and signing errors, are internal.
impl From<NodeError> for PlanError {
    fn from(error: NodeError) -> Self {
        let is_about_event = matches!(
            error.code(),
            Code::Rule(_) | Code::Epcis(_) | Code::AccessStaffRole | Code::NodeItemTwice | Code::NodeNoticeRecalled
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
