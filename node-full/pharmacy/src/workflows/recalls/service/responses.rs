//! Holders' responses to a recall: their totals, which only the issuer and the regulators can fetch.
//!
//! A response names no patient. The longer its figures have stood still, the less often it is fetched.

use super::{
    ordered::OrderedRecall,
    scope::{self, Scope},
};
use crate::{
    domain::{
        exchange::{self, Access, DocumentKind},
        restrictions::letters::orders::Target,
    },
    workflows::recalls::types::progress::{HolderProgress, RecallCounts},
};
use medproof_basics::{
    code::Code,
    db::{Json, Readable, Table, Transaction},
    error::{NodeError, Result},
    struct_codec,
};
use medproof_core::{
    hash::Digest,
    identity::MemberId,
    leaf::{Leaf, MemberState},
};
use medproof_ledger::{
    genesis_file::Role, index::LedgerIndex, local_changes::LocalChange, node::Node, notices::RECALL_KINDS,
};
use medproof_platform::{
    api::problem::Problem,
    permission::SUPPLY_CHAIN,
    projection::{self, Cursor, Projection, events_of},
};
use medproof_records::PatientRecordStore;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::time::{Duration, Instant};

/// Fetches and sends responses, until the node stops.
pub async fn run(node: &Node, records: &PatientRecordStore) {
    exchange::run(node, &Responses { node, records }).await;
}

impl OrderedRecall {
    /// Builds the response of a member of this node. `known` saves counting its packs, unless it has other links.
    pub(super) fn response(
        &self,
        (node, records): (&Node, &PatientRecordStore),
        member: MemberId,
        known: Option<(&Scope, RecallCounts)>,
    ) -> std::result::Result<HolderProgress, Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let scope = Scope::find(&index, member, (&self.target.0, self.target.1.as_ref()))?;
        let packs = match known.filter(|(other, _)| other.batches == scope.batches) {
            Some((_, packs)) => packs,
            None => scope.packs(&index)?.remove(&member).unwrap_or_default(),
        };
        let holder = scope.holder((node, records), (member, packs), true)?;
        let is_collected = holder.collection.is_some_and(|it| it.uncollected == 0);
        let completion = COMPLETIONS.get(&view, &(member, self.position))?;
        let completed_ms = completion.filter(|it| is_collected && it.covers(&holder)).map(|it| it.time_ms);
        Ok(HolderProgress { completed_ms, ..holder })
    }

    /// Has the responses fetched again, also if the recall is closed or the reader is new. Waits briefly for those that
    /// would otherwise be shown with old figures. Returns the time before which a response is outdated.
    pub(super) async fn refresh(&self, node: &Node) -> Result<u64> {
        let since_ms = node.clock().now().0.saturating_sub(MAX_AGE_MS);
        if FOLLOWED.get(&node.view(), &self.position)?.is_none_or(|asked_ms| asked_ms < since_ms) {
            self.ask(node)?;
        }
        self.wait(node, REFRESH_TIMEOUT, |last| last.is_some_and(|it| it.time_ms < since_ms)).await?;
        Ok(since_ms)
    }

    /// Has every other node's response fetched now. Returns the time of asking, and the number of members that have not
    /// answered in time.
    pub(super) async fn fetch_all(&self, node: &Node) -> Result<(u64, usize)> {
        let asked_ms = self.ask(node)?;
        Ok((asked_ms, self.wait(node, FETCH_TIMEOUT, |last| last.is_none_or(|it| it.time_ms < asked_ms)).await?))
    }

    fn ask(&self, node: &Node) -> Result<u64> {
        let now_ms = node.clock().now().0;
        if !remote_holders(node)?.is_empty() {
            node.db().write(FOLLOWED.name(), |tx| FOLLOWED.insert(tx, &self.position, &now_ms))?;
        }
        Ok(now_ms)
    }

    /// Waits until no holder's last response `is_awaited`. Returns the number of those that still are.
    async fn wait(
        &self,
        node: &Node,
        timeout: Duration,
        is_awaited: impl Fn(Option<Received>) -> bool,
    ) -> Result<usize> {
        let holders = remote_holders(node)?;
        let start = Instant::now();
        loop {
            let mut silent = 0;
            for holder in &holders {
                silent += usize::from(is_awaited(RECEIVED.get(&node.view(), &(self.position, *holder))?));
            }
            if silent == 0 || start.elapsed() > timeout {
                return Ok(silent);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Returns the response from a member's own node. It is outdated if it came before `since_ms`, or if the ledger shows
    /// more packs on the member's shelves. Those are added.
    pub(super) fn received(
        &self,
        rows: &impl Readable,
        member: MemberId,
        on_ledger: RecallCounts,
        since_ms: u64,
    ) -> Result<Option<HolderProgress>> {
        let Some(Received { mut holder, time_ms, .. }) = RECEIVED.get(rows, &(self.position, member))? else {
            return Ok(None);
        };
        let more = on_ledger.uncollected().saturating_sub(holder.packs.uncollected());
        if more > 0 {
            let released = holder.packs.quarantined.saturating_sub(on_ledger.quarantined);
            let RecallCounts { on_hand, in_transit, quarantined, .. } = on_ledger;
            holder.packs = RecallCounts { on_hand, in_transit, quarantined, ..holder.packs };
            holder.completed_ms = None;
            if let Some(collection) = &mut holder.collection {
                collection.uncollected = collection.uncollected.saturating_add(more);
                collection.collected = collection.collected.saturating_sub(released);
            }
        }
        Ok(Some(HolderProgress { reported_ms: Some(time_ms), is_outdated: more > 0 || time_ms < since_ms, ..holder }))
    }
}

/// Selects the regulators and the issuers of the goods.
fn readers(
    index: &LedgerIndex<'_>,
    members: &[(MemberId, Vec<Role>)],
    (product, lot): &Target,
) -> Result<Vec<MemberId>> {
    let issuers = scope::issuers(index, product, lot.as_ref())?;
    let found = members.iter().filter(|(member, roles)| roles.contains(&Role::Regulator) || issuers.contains(member));
    Ok(found.map(|(member, _)| *member).collect())
}

/// Lists the members that can have stock.
pub(super) fn possible_holders(node: &Node) -> Result<Vec<MemberId>> {
    let holders = members(node)?.into_iter().filter(|(_, roles)| roles.iter().any(|role| SUPPLY_CHAIN.contains(role)));
    Ok(holders.map(|(member, _)| member).collect())
}

fn remote_holders(node: &Node) -> Result<Vec<MemberId>> {
    let served = node.author().members();
    Ok(possible_holders(node)?.into_iter().filter(|it| !served.contains(it)).collect())
}

/// A member's declaration that its work on a recall is complete, with the work that was still open then.
pub(super) struct Completion {
    time_ms: u64,
    open_calls: u64,
    awaited_orders: u64,
}

struct_codec!(Completion { time_ms, open_calls, awaited_orders });

impl Completion {
    pub(super) fn new(time_ms: u64, holder: &HolderProgress) -> Self {
        Self { time_ms, open_calls: open_calls(holder), awaited_orders: holder.awaited_orders.unwrap_or(0) }
    }

    /// Returns true unless more work is open now than at the declaration.
    fn covers(&self, holder: &HolderProgress) -> bool {
        open_calls(holder) <= self.open_calls && holder.awaited_orders.unwrap_or(0) <= self.awaited_orders
    }
}

/// Counts the patients whom a holder has not reached, the doses whose patient it does not know, and its disputed batches.
fn open_calls(holder: &HolderProgress) -> u64 {
    holder.patients.map_or(0, |it| {
        it.affected.saturating_sub(it.reached)
            + [it.unknown, it.without_patient, it.unidentified].into_iter().flatten().sum::<u64>()
    }) + holder.disputed_lots.len() as u64
}

/// Lists the members that are not excluded, with their roles.
fn members(node: &Node) -> Result<Vec<(MemberId, Vec<Role>)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut found = Vec::new();
    for (member, _) in index.members()? {
        if let Some(Leaf::Member(leaf)) = index.leaf(&index.paths().member(member))?
            && matches!(leaf.known_state(), Some(MemberState::Admitted | MemberState::Suspended))
        {
            found.push((member, Role::of_bits(leaf.roles)));
        }
    }
    Ok(found)
}

/// The projection that follows each new recall.
struct NewRecalls;

impl Projection for NewRecalls {
    fn cursor(&self) -> Cursor {
        Cursor::new("recall-followed-cursor", FOLLOWED.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, RECALL_KINDS, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, _: &LedgerIndex<'_>, position: u64) -> Result {
        FOLLOWED.insert(tx, &position, &0)
    }
}

fn unfollow(node: &Node, recalls: &[u64]) -> Result {
    if recalls.is_empty() {
        return Ok(());
    }
    node.db().write(FOLLOWED.name(), |tx| recalls.iter().try_for_each(|position| FOLLOWED.remove(tx, position)))
}

/// The responses, as a kind of private document.
pub struct Responses<'a> {
    /// The node.
    pub node: &'a Node,
    /// The records from which it counts patients.
    pub records: &'a PatientRecordStore,
}

/// The name of one holder's response to one recall.
#[derive(Clone, PartialEq, Eq, Hash, Deserialize, Serialize)]
pub struct ResponseName {
    /// The log index of the recall.
    recall: u64,
    holder: u32,
}

#[derive(Deserialize, Serialize)]
struct Received {
    holder: HolderProgress,
    time_ms: u64,
    /// The time at which these figures first came.
    since_ms: u64,
}

impl Received {
    fn due_ms(&self) -> u64 {
        self.time_ms + (self.time_ms.saturating_sub(self.since_ms) / 10).clamp(MIN_INTERVAL_MS, MAX_INTERVAL_MS)
    }
}

impl DocumentKind for Responses<'_> {
    type Name = ResponseName;

    const INTERVAL: Duration = Duration::from_secs(1);

    fn wanted(&self) -> Result<Vec<(MemberId, ResponseName)>> {
        let Self { node, .. } = self;
        projection::catch_up(node, &NewRecalls)?;
        let view = node.view();
        if FOLLOWED.all(&view).first()?.is_none() {
            return Ok(Vec::new());
        }
        let now_ms = node.clock().now().0;
        let served = node.author().members();
        let own = Vec::from_iter(members(node)?.into_iter().filter(|(member, _)| served.contains(member)));
        let holders = remote_holders(node)?;
        let mut wanted = Vec::new();
        let mut ended = Vec::new();
        for row in FOLLOWED.all(&view) {
            let (position, asked_ms) = row?;
            let Some(recall) = OrderedRecall::at(node, position)? else {
                ended.push(position);
                continue;
            };
            let reader = readers(&LedgerIndex::new(&view), &own, &recall.target)?.first().copied();
            // A closed recall needs only the figures with which it ended, or those that somebody has asked for since.
            let end_ms = recall.closed_ms.map(|closed_ms| closed_ms.max(asked_ms));
            let count = wanted.len();
            for holder in &holders {
                let last = RECEIVED.get(&view, &(position, *holder))?;
                let is_due = end_ms.is_none_or(|end_ms| {
                    now_ms < end_ms + MAX_WAIT_MS && last.as_ref().is_none_or(|last| last.time_ms < end_ms)
                });
                let due_ms = last.filter(|it| end_ms.is_none() && it.time_ms >= asked_ms).map_or(0, |it| it.due_ms());
                let name = ResponseName { recall: position, holder: holder.0 };
                wanted.extend(reader.filter(|_| is_due).map(|reader| (due_ms, reader, name)));
            }
            ended.extend((reader.is_none() || (end_ms.is_some() && wanted.len() == count)).then_some(position));
        }
        unfollow(node, &ended)?;
        wanted.retain(|(due_ms, ..)| *due_ms <= now_ms);
        wanted.sort_by_key(|(due_ms, ..)| *due_ms);
        Ok(wanted.into_iter().map(|(_, reader, name)| (reader, name)).collect())
    }

    fn access(&self, name: &ResponseName) -> Result<Option<Access>> {
        let Some(recall) = OrderedRecall::at(self.node, name.recall)? else { return Ok(None) };
        let readers = readers(&LedgerIndex::new(&self.node.view()), &members(self.node)?, &recall.target)?;
        Ok(Some(Access { readers, senders: vec![MemberId(name.holder)], commitment: Digest::ZERO }))
    }

    fn export(&self, name: &ResponseName, _: &Access) -> Result<Option<Vec<u8>>> {
        let Some(recall) = OrderedRecall::at(self.node, name.recall)? else { return Ok(None) };
        let response = recall.response((self.node, self.records), MemberId(name.holder), None);
        let response = response.map_err(|problem| NodeError::new(problem.known().unwrap_or(Code::NodeStore)))?;
        Ok(Some(json!(response).to_string().into_bytes()))
    }

    fn import(&self, name: &ResponseName, access: &Access, document: &[u8]) -> Result<bool> {
        let Ok(holder) = serde_json::from_slice(document) else { return Ok(false) };
        let holder = HolderProgress { member: name.holder, lost_dispensings: Vec::new(), ..holder };
        let key = (name.recall, MemberId(name.holder));
        let time_ms = self.node.clock().now().0;
        let same = RECEIVED.get(&self.node.view(), &key)?.filter(|last| json!(last.holder) == json!(holder));
        let received = Received { holder, time_ms, since_ms: same.as_ref().map_or(time_ms, |it| it.since_ms) };
        self.node.db().write(RECEIVED.name(), |tx| RECEIVED.insert(tx, &key, &received))?;
        for reader in access.readers.iter().filter(|_| same.is_none()) {
            self.node.local_changes().note(*reader, LocalChange::Stock);
        }
        Ok(true)
    }
}

/// The declaration of each member for each recall.
pub(super) const COMPLETIONS: Table<(MemberId, u64), Completion> = Table::new("recall-declaration");
/// The newest response of each holder to each recall.
const RECEIVED: Table<(u64, MemberId), Json<Received>> = Table::new("recall-response");
const MIN_INTERVAL_MS: u64 = 5_000;
const MAX_INTERVAL_MS: u64 = 600_000;
/// The age from which a response is fetched again before it is shown.
const MAX_AGE_MS: u64 = 1_000;
/// Maximum wait before old figures are shown with their time.
const REFRESH_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum wait for new responses before a recall is closed: three rounds of requests, and their replies.
const FETCH_TIMEOUT: Duration = Duration::from_secs(12);
/// The recalls whose responses this node fetches, each with the time at which somebody asked for them again.
const FOLLOWED: Table<u64, u64> = Table::new("recall-followed");
/// Maximum time for which a closed recall waits for a holder's last response: 30 days.
const MAX_WAIT_MS: u64 = 30 * 86_400_000;
