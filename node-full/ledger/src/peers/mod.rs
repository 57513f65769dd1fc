//! Tracks the status reports of other nodes. The reports show which validators are voting, whose clock is wrong, and
//! whether there is a quorum.

mod topology;

use crate::{
    health::NodeCondition,
    report::{NodeOwner, SigningStatus, StatusReport, short_name},
};
use medproof_basics::keyring::to_hex;
use medproof_consensus::{NodeName, PeerAddress};
use medproof_core::{header::UnixMillis, validators::ValidatorSet};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::{Duration, Instant},
};

/// The known peer nodes and their latest status reports.
#[derive(Debug, Default)]
pub struct PeerTracker {
    known: BTreeMap<NodeName, PeerState>,
    /// The chain's height, sampled once a second over the last few seconds, oldest first.
    heights: VecDeque<u64>,
    /// For each validator that depends on one member: that member's node, and for how many ticks this has lasted.
    relays: BTreeMap<NodeName, (NodeName, u32)>,
}

#[derive(Debug, Default)]
struct PeerState {
    owner: NodeOwner,
    /// Whether this node's configuration lists the peer. Unlisted peers are known only through gossip.
    is_listed: bool,
    is_connected: bool,
    newest: Option<(Instant, StatusReport)>,
    /// The peer's clock minus ours, as measured from its last report.
    sample_ms: Option<i64>,
    /// The peer's clock offset. It is updated only when two consecutive samples are close, which filters out reports
    /// that were delayed in transit or by a pause.
    clock_ms: i64,
}

/// A snapshot of all nodes' status.
#[derive(Debug)]
pub struct NetworkStatus {
    /// All nodes, starting with this one.
    pub nodes: Vec<NodeStatus>,
    /// True if enough validators are voting to decide a block.
    pub has_quorum: bool,
    /// True if this node has no connection and the others could form a quorum without it, so that it cannot tell
    /// whether the chain continues.
    pub is_isolated: bool,
    /// Each validator that is reachable only through one member, with that member's node.
    pub sole_relays: BTreeMap<NodeName, NodeName>,
    /// The chain's height.
    pub height: u64,
    set: ValidatorSet,
}

/// The prospect that a restored validator votes again. It first needs the block on which it last voted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestoreOutlook {
    /// Another node has that block, or the others can decide it.
    Resumes,
    /// It depends on nodes that are missing now.
    Waiting,
    /// No node has that block, and the other validators are too few to decide it.
    Stuck,
}

/// The status of one node, or of a validator whose node is unknown.
#[derive(Debug)]
pub struct NodeStatus {
    /// The node's name, if it is known.
    pub name: Option<NodeName>,
    /// The member that runs the node.
    pub owner: NodeOwner,
    /// The node's voting power.
    pub power: u32,
    /// The node's health.
    pub condition: NodeCondition,
    /// The node's latest report, unless it is older than the report timeout.
    pub report: Option<StatusReport>,
    /// The node's clock minus the median of the validators' clocks. Only meaningful if `report` is set.
    pub clock_ms: i64,
}

impl PeerTracker {
    /// Replaces the nodes from the configuration.
    pub(crate) fn set_listed(&mut self, peers: &[PeerAddress]) {
        self.known.values_mut().for_each(|peer| peer.is_listed = false);
        peers.iter().filter_map(PeerAddress::name).for_each(|name| self.add_listed(name));
    }

    fn add_listed(&mut self, name: NodeName) {
        self.known.entry(name).or_default().is_listed = true;
    }

    /// Returns the short names of the connected peers.
    pub fn connections(&self) -> BTreeSet<u32> {
        self.known.iter().filter(|(_, peer)| peer.is_connected).map(|(name, _)| short_name(*name)).collect()
    }

    /// Records the owner of node `name`, unless a report from that node has already been received.
    pub fn set_initial_owner(&mut self, name: NodeName, owner: NodeOwner) {
        if let Some(peer) = self.entry(name).filter(|peer| peer.newest.is_none()) {
            peer.owner = owner;
        }
    }

    /// Returns the nodes' owners, keyed by hexadecimal node name.
    pub fn owners(&self) -> BTreeMap<String, NodeOwner> {
        self.known
            .iter()
            .filter(|(_, peer)| peer.owner != NodeOwner::default())
            .map(|(name, peer)| (name.to_string(), peer.owner.clone()))
            .collect()
    }

    /// Records a report that arrived at the instant `at`, when this node's clock read `time`.
    pub(crate) fn record_report(
        &mut self,
        name: NodeName,
        owner: NodeOwner,
        report: StatusReport,
        (at, time): (Instant, UnixMillis),
    ) {
        let Some(peer) = self.entry(name) else { return };
        let sample_ms = report.time_ms.wrapping_sub(time.0).cast_signed();
        if peer.sample_ms.replace(sample_ms).is_none_or(|before| before.abs_diff(sample_ms) <= JITTER_MS) {
            peer.clock_ms = sample_ms;
        }
        (peer.owner, peer.newest) = (owner, Some((at, report)));
    }

    /// Records the connected peers and the chain's height. Called once a second.
    pub fn tick(&mut self, connected: &[NodeName], height: u64) {
        for name in connected {
            self.known.entry(*name).or_default();
        }
        self.known.iter_mut().for_each(|(name, peer)| peer.is_connected = connected.contains(name));
        self.heights.push_back(height);
        if self.heights.len() > BEHIND_TICKS {
            self.heights.pop_front();
        }
    }

    /// Records the result of [`NetworkStatus::find_sole_relays`]. Called once a second.
    pub fn record_relays(&mut self, relays: BTreeMap<NodeName, NodeName>) {
        let ticks = |name| self.relays.get(&name).map_or(1, |(_, ticks)| ticks.saturating_add(1));
        self.relays = relays.into_iter().map(|(name, relay)| (name, (relay, ticks(name)))).collect();
    }

    /// Computes the status of all nodes. `set` is the validator set that signs the next block.
    pub fn survey(
        &self,
        (name, owner, report): (NodeName, NodeOwner, StatusReport),
        set: &ValidatorSet,
        now: Instant,
    ) -> NetworkStatus {
        let powers: BTreeMap<String, u32> =
            set.validators().iter().map(|one| (to_hex(&one.key.0), one.power)).collect();
        let own_height = report.height;
        let own = PeerState { owner, newest: Some((now, report)), ..PeerState::default() };
        let shown =
            self.known.iter().filter(|(_, peer)| peer.is_listed || peer.is_connected || peer.fresh(now).is_some());
        let mut nodes: Vec<NodeStatus> =
            [(&name, &own)].into_iter().chain(shown).map(|(name, peer)| peer.status(*name, &powers, now)).collect();
        let reporting = || {
            nodes
                .iter()
                .filter(|node| node.power > 0)
                .filter_map(|node| Some((node.clock_ms, node.report.as_ref()?.height)))
        };
        // If there are two medians, use the one closer to this node's clock.
        let clock_ms =
            medians(reporting().map(|(clock_ms, _)| clock_ms)).min_by_key(|ms| ms.unsigned_abs()).unwrap_or(0);
        let height = medians(reporting().map(|(_, height)| height)).fold(own_height, u64::max);
        let due = self.heights.front().copied().filter(|_| self.heights.len() == BEHIND_TICKS).unwrap_or(0);
        nodes.iter_mut().for_each(|node| node.classify(clock_ms, due));
        nodes.extend(self.unclaimed_validators(&powers, &nodes));
        let voting = powers
            .iter()
            .filter(|(key, _)| nodes.iter().any(|node| node.owner.validator.as_ref() == Some(key) && node.votes()));
        let has_quorum = set.is_quorum(voting.map(|(_, power)| u64::from(*power)).sum());
        let others = powers.iter().filter(|(key, _)| own.owner.validator.as_ref() != Some(key));
        let is_isolated =
            self.connections().is_empty() && set.is_quorum(others.map(|(_, power)| u64::from(*power)).sum());
        let lasting = self.relays.iter().filter(|(_, (_, ticks))| *ticks >= RELAY_TICKS);
        let sole_relays = lasting.map(|(name, (relay, _))| (*name, *relay)).collect();
        NetworkStatus { nodes, has_quorum, is_isolated, sole_relays, height, set: set.clone() }
    }

    /// Returns a status for each validator key that none of `nodes` claims. Such a key may belong to a node that has
    /// never sent a report.
    fn unclaimed_validators(&self, powers: &BTreeMap<String, u32>, nodes: &[NodeStatus]) -> Vec<NodeStatus> {
        let may_be_there =
            nodes.iter().any(|node| node.condition == NodeCondition::Unreported && node.owner.validator.is_none());
        let condition = if may_be_there { NodeCondition::Unreported } else { NodeCondition::Unreachable };
        let unclaimed =
            powers.iter().filter(|(key, _)| nodes.iter().all(|node| node.owner.validator.as_ref() != Some(key)));
        let surveyed = |(key, power): (&String, &u32)| {
            let known = self.known.values().find(|peer| peer.owner.validator.as_ref() == Some(key));
            let owner = NodeOwner { member: known.and_then(|peer| peer.owner.member), validator: Some(key.clone()) };
            NodeStatus { name: None, owner, power: *power, condition, report: None, clock_ms: 0 }
        };
        unclaimed.map(surveyed).collect()
    }

    fn entry(&mut self, name: NodeName) -> Option<&mut PeerState> {
        (self.known.len() < MAX_NODES || self.known.contains_key(&name)).then(|| self.known.entry(name).or_default())
    }
}

impl PeerState {
    fn fresh(&self, now: Instant) -> Option<&StatusReport> {
        self.newest.as_ref().filter(|(at, _)| now.duration_since(*at) < REPORT_TIMEOUT).map(|(_, report)| report)
    }

    /// Builds the node's status. The `condition` field initially assumes that the node has sent no recent report. If
    /// there is a recent report, `classify` overwrites the field.
    fn status(&self, name: NodeName, powers: &BTreeMap<String, u32>, now: Instant) -> NodeStatus {
        NodeStatus {
            name: Some(name),
            owner: self.owner.clone(),
            power: self.owner.validator.as_ref().and_then(|key| powers.get(key)).copied().unwrap_or(0),
            condition: match (self.is_connected, &self.newest) {
                (false, _) => NodeCondition::Unreachable,
                (true, None) => NodeCondition::Unreported,
                (true, Some(_)) => NodeCondition::Silent,
            },
            report: self.fresh(now).cloned(),
            clock_ms: self.clock_ms,
        }
    }
}

impl NetworkStatus {
    /// Returns the connected peers that have stopped sending reports.
    pub fn silent_peers(&self) -> Vec<NodeName> {
        self.nodes.iter().filter(|node| node.condition == NodeCondition::Silent).filter_map(|node| node.name).collect()
    }

    /// Finds the validators that are reachable only through one member at this moment.
    pub fn find_sole_relays(&self) -> BTreeMap<NodeName, NodeName> {
        topology::sole_relays(&self.nodes)
    }

    /// Determines whether the restored validator `node` will vote again.
    pub fn outlook(&self, node: &NodeStatus) -> RestoreOutlook {
        let newest = self.nodes.iter().filter_map(|node| Some(node.report.as_ref()?.height)).max().unwrap_or(0);
        let lacks_block = |node: &NodeStatus| {
            node.report.as_ref().is_some_and(|report| {
                report.signing == SigningStatus::Later && report.voted_height.is_none_or(|voted| voted > newest)
            })
        };
        if self.has_quorum || !lacks_block(node) {
            return RestoreOutlook::Resumes;
        }
        let able = self.nodes.iter().filter(|node| !lacks_block(node) && node.condition != NodeCondition::NotSigning);
        // An absent node may have the block, and a node that catches up may find that it can vote.
        let is_settled =
            self.nodes.iter().all(|node| node.report.as_ref().is_some_and(|report| report.height == newest));
        if is_settled && !self.set.is_quorum(able.map(|node| u64::from(node.power)).sum()) {
            RestoreOutlook::Stuck
        } else {
            RestoreOutlook::Waiting
        }
    }
}

impl NodeStatus {
    /// Returns true if the node counts towards the quorum. A lagging node still counts, because it can catch up while
    /// the chain waits for its vote.
    pub fn votes(&self) -> bool {
        let signs = |report: &StatusReport| {
            report.signing == SigningStatus::Yes && self.clock_ms.unsigned_abs() <= CLOCK_BOUND_MS
        };
        self.power > 0 && self.report.as_ref().map_or(self.condition == NodeCondition::Unreported, signs)
    }

    fn classify(&mut self, median_ms: i64, due_height: u64) {
        let Some(report) = &self.report else { return };
        self.clock_ms = self.clock_ms.saturating_sub(median_ms);
        self.condition = match report.signing {
            _ if self.clock_ms > CLOCK_WARNING_MS => NodeCondition::ClockFast,
            _ if self.clock_ms < -CLOCK_WARNING_MS => NodeCondition::ClockSlow,
            SigningStatus::Later if self.power > 0 => NodeCondition::Restored,
            SigningStatus::No if self.power > 0 => NodeCondition::NotSigning,
            _ if report.height < due_height => NodeCondition::Behind,
            _ if self.power > 0 => NodeCondition::Votes,
            _ => NodeCondition::Follows,
        };
    }
}

/// Returns the middle value, or both middle values for an even count.
fn medians<T: Ord>(values: impl Iterator<Item = T>) -> impl Iterator<Item = T> {
    let mut values: Vec<T> = values.collect();
    values.sort();
    let count = values.len();
    values.into_iter().skip(count.saturating_sub(1) / 2).take(2 - count % 2)
}

/// Maximum difference between the time of a newly proposed block and a validator's clock.
pub(crate) const CLOCK_BOUND_MS: u64 = 10_000;

/// The clock offset above which a node is flagged. Two clocks that are this far off in opposite directions differ by
/// `CLOCK_BOUND_MS`.
const CLOCK_WARNING_MS: i64 = CLOCK_BOUND_MS.cast_signed() / 2;
const JITTER_MS: u64 = 250;

/// Maximum age of a fresh report.
pub(crate) const REPORT_TIMEOUT: Duration = Duration::from_secs(5);

/// The number of seconds for which a node may lack a block before it counts as behind. This must exceed
/// [`REPORT_TIMEOUT`], or a node that has stopped would briefly be shown as behind.
const BEHIND_TICKS: usize = 8;

/// The number of seconds for which a validator must depend on one member before it is flagged. A starting node opens its
/// connections one by one.
const RELAY_TICKS: u32 = 4;

/// Maximum number of tracked nodes. The limit is needed because a malicious peer can make up node names. Configured
/// nodes are always tracked.
const MAX_NODES: usize = 512;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use NodeCondition::*;
    use medproof_core::{keys::PublicKey, validators::Validator};

    const NOW_MS: u64 = 1_800_000_000_000;

    fn node(number: u8, ahead_s: i64) -> (NodeName, NodeOwner, StatusReport) {
        let time_ms = NOW_MS.saturating_add_signed(ahead_s * 1_000);
        let report = StatusReport {
            height: 9,
            time_ms,
            signing: SigningStatus::Yes,
            version: String::new(),
            rules_version: 1,
            connections: None,
            voted_height: None,
        };
        (NodeName([number; 32]), NodeOwner { member: None, validator: Some(to_hex(&[number; 32])) }, report)
    }

    /// Simulates node 0 in a network of four validators. The node receives `reports`, and then the duration `later`
    /// passes. Returns each node's condition as node 0 sees it, and whether there is a quorum.
    fn observed_status(
        reports: &[(NodeName, NodeOwner, StatusReport)],
        connected: &[u8],
        later: Duration,
    ) -> (Vec<NodeCondition>, bool) {
        let survey = survey(reports, connected, later);
        (survey.nodes.iter().map(|node| node.condition).collect(), survey.has_quorum)
    }

    fn survey(reports: &[(NodeName, NodeOwner, StatusReport)], connected: &[u8], later: Duration) -> NetworkStatus {
        let (mut peers, start) = (PeerTracker::default(), Instant::now());
        for (name, owner, report) in reports.iter().cloned() {
            peers.add_listed(name);
            peers.record_report(name, owner, report, (start, UnixMillis(NOW_MS)));
        }
        let connected: Vec<_> = connected.iter().map(|number| NodeName([*number; 32])).collect();
        (0..BEHIND_TICKS).for_each(|_| peers.tick(&connected, 9));
        let set = ValidatorSet::new((0..4).map(|key| Validator { key: PublicKey([key; 32]), power: 1 }).collect());
        peers.survey(node(0, 0), &set.expect("a set"), start + later)
    }

    #[test]
    fn a_restored_validator_is_promised_its_vote_only_if_it_can_get_its_block() {
        let restored = |number, voted| {
            let (name, owner, report) = node(number, 0);
            (name, owner, StatusReport { signing: SigningStatus::Later, voted_height: Some(voted), ..report })
        };
        let outlook = |reports: &[_]| {
            let survey = survey(reports, &[1], Duration::ZERO);
            survey.outlook(survey.nodes.get(1).expect("node 1"))
        };
        assert_eq!(outlook(&[restored(1, 10), node(2, 0), node(3, 0)]), RestoreOutlook::Resumes);
        assert_eq!(outlook(&[restored(1, 9)]), RestoreOutlook::Resumes);
        assert_eq!(outlook(&[restored(1, 10), node(2, 0)]), RestoreOutlook::Waiting);
        assert_eq!(outlook(&[restored(1, 10), restored(2, 9), node(3, 0)]), RestoreOutlook::Waiting);
        assert_eq!(outlook(&[restored(1, 10), restored(2, 10), node(3, 0)]), RestoreOutlook::Stuck);
    }

    #[test]
    fn validators_behind_one_member_are_found() {
        // Node 0 reports no connections, like an older program. Node 4 is a follower of the member that runs node 1.
        let cut_off = |links: [&[u8]; 4]| {
            let linked = |(number, peers): (u8, &[u8])| {
                let (name, mut owner, mut report) = node(number, 0);
                owner.member = Some(u32::from(number % 3));
                report.connections = Some(peers.iter().map(|peer| short_name(NodeName([*peer; 32]))).collect());
                (name, owner, report)
            };
            let found =
                survey(&(1..).zip(links).map(linked).collect::<Vec<_>>(), &[], Duration::ZERO).find_sole_relays();
            found.into_keys().map(|NodeName([number, ..])| number).collect::<Vec<_>>()
        };
        assert!(cut_off([&[0, 2], &[1, 3, 4], &[2, 0], &[2]]).is_empty(), "a ring, and a follower with one link");
        assert_eq!(cut_off([&[0, 2, 3], &[0, 1], &[1], &[0]]), [3]);
        assert_eq!(cut_off([&[0, 2, 3], &[0, 1], &[1, 2], &[0]]), [3], "only one end claims the second link");
        assert_eq!(cut_off([&[0, 2, 3], &[0, 1], &[1, 4], &[0, 3]]), [3], "two nodes of one member");
    }

    #[test]
    fn clock_that_differs_from_the_majority_is_flagged() {
        let clocks = |[a, b, c]: [i64; 3]| observed_status(&[node(1, a), node(2, b), node(3, c)], &[], Duration::ZERO);
        assert_eq!(clocks([0, 600, 1]), (vec![Votes, Votes, ClockFast, Votes], true));
        assert_eq!(clocks([600, 601, 600]), (vec![ClockSlow, Votes, Votes, Votes], true));
        assert_eq!(clocks([0, -600, -600]), (vec![Votes, Votes, ClockSlow, ClockSlow], false));
        assert_eq!(clocks([0, 7, 7]), (vec![Votes, Votes, ClockFast, ClockFast], true), "a warning before votes fail");
        let delayed = [node(1, 0), node(1, -20), node(1, -19), node(1, -18), node(2, 0), node(3, 0)];
        assert_eq!(observed_status(&delayed, &[], Duration::ZERO), (vec![Votes; 4], true));
    }

    #[test]
    fn each_reason_for_a_missing_vote_has_its_own_condition() {
        let mut all = [1, 2, 3, 4].map(|number| node(number, 0));
        assert_eq!(
            observed_status(&all, &[1], REPORT_TIMEOUT),
            (vec![Votes, Silent, Unreachable, Unreachable, Unreachable], false)
        );
        (all[0].2.signing, all[1].2.signing, all[2].2.height) = (SigningStatus::Later, SigningStatus::No, 8);
        assert_eq!(
            observed_status(&all, &[], Duration::ZERO),
            (vec![Votes, Restored, NotSigning, Behind, Follows], false)
        );
        assert_eq!(
            observed_status(&[], &[], REPORT_TIMEOUT),
            (vec![Votes, Unreachable, Unreachable, Unreachable], false)
        );
        assert!(observed_status(&[], &[1, 2, 3], REPORT_TIMEOUT).1, "older programs vote without reporting");
    }

    #[test]
    fn a_key_counts_once_however_many_nodes_claim_it() {
        let (_, owner, report) = node(1, 0);
        assert!(!observed_status(&[node(1, 0), (NodeName([9; 32]), owner, report)], &[], Duration::ZERO).1);
    }
}
