//! The health of a chain's nodes, as seen from one of them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The health of this node and its peers. Heights, clocks and versions are self-reported and not proved.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
pub struct NetworkHealth {
    /// Whether validators with more than two thirds of the voting power are voting.
    pub quorum: bool,
    /// This node, its peers, and any validators whose node is unknown.
    pub nodes: Vec<PeerHealth>,
    /// Detected problems, most severe first.
    pub findings: Vec<HealthProblem>,
}

/// The health of one node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PeerHealth {
    /// A prefix of its peer id or validator key.
    pub id: String,
    /// The name of the member that runs the node, in the caller's language. Equals `id` if the node has no member.
    pub name: String,
    /// The id of the member that runs the node.
    pub member: Option<u32>,
    /// Whether this is the responding node.
    pub own: bool,
    /// Its voting power; 0 for a follower.
    pub power: u32,
    /// Whether it counts towards the quorum now.
    pub votes: bool,
    /// Whether it is healthy and, if not, why.
    pub condition: NodeCondition,
    /// The condition in the caller's language.
    pub condition_text: String,
    /// The height of its latest block.
    pub height: Option<u64>,
    /// The number of blocks it is behind.
    pub lag: Option<u64>,
    /// The node's clock offset from the median of the validators' clocks, in ms. Negative if its clock is behind.
    pub clock_ms: Option<i64>,
    /// Its software version.
    pub version: Option<String>,
    /// The newest rules version that its software supports.
    pub rules_version: Option<u32>,
}

/// A node's condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Condition")]
pub enum NodeCondition {
    /// A healthy validator.
    Votes,
    /// A healthy follower.
    Follows,
    /// It lacks blocks that others have had for some seconds.
    Behind,
    /// Its clock is ahead.
    ClockFast,
    /// Its clock is behind.
    ClockSlow,
    /// A validator restored from a backup, whose chain has not yet passed the height at which it last voted.
    Restored,
    /// A validator that is not allowed to sign with its key.
    NotSigning,
    /// It is connected but has stopped sending status reports.
    Silent,
    /// There is no connection.
    Unreachable,
    /// The node is connected but has never sent a status report. Older software versions do not send reports.
    Unreported,
}

/// A detected problem, in the caller's language.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Finding")]
pub struct HealthProblem {
    /// The stable code.
    pub code: String,
    /// The name of the affected node.
    pub name: String,
    /// A description of the problem.
    pub detail: String,
    /// The suggested next step.
    pub next: String,
}

impl NetworkHealth {
    /// Returns true if the responding node's clock is fast or slow.
    pub fn is_own_clock_off(&self) -> bool {
        self.nodes
            .iter()
            .any(|node| node.own && matches!(node.condition, NodeCondition::ClockFast | NodeCondition::ClockSlow))
    }
}

impl NodeCondition {
    /// Returns its key in the message catalogue.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Votes => "node.peer.votes",
            Self::Follows => "node.peer.follows",
            Self::Behind => "node.peer.behind",
            Self::ClockFast => "node.peer.clock-fast",
            Self::ClockSlow => "node.peer.clock-slow",
            Self::Restored => "node.peer.restored",
            Self::NotSigning => "node.peer.not-signing",
            Self::Silent => "node.peer.silent",
            Self::Unreachable => "node.peer.unreachable",
            Self::Unreported => "node.peer.unreported",
        }
    }

    /// Returns true if no action is needed.
    pub const fn is_healthy(self) -> bool {
        matches!(self, Self::Votes | Self::Follows)
    }
}
