//! The nodes of a chain as one of them sees them, and what is wrong with them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// This node and the others. Heights, clocks and versions are what each node reports; nothing proves them.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
pub struct NetworkHealth {
    /// Whether validators with more than two thirds of the voting power vote.
    pub quorum: bool,
    /// This node, its peers, and validators whose node it does not know.
    pub nodes: Vec<PeerHealth>,
    /// What is wrong, the worst first.
    pub findings: Vec<Finding>,
}

/// One node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PeerHealth {
    /// The start of its name among peers, or of its validator key.
    pub id: String,
    /// Its member's name in the caller's language; without a member, the `id`.
    pub name: String,
    /// Its member's number.
    pub member: Option<u32>,
    /// Whether it is the node that answers.
    pub own: bool,
    /// Its voting power; 0 for a follower.
    pub power: u32,
    /// Whether it counts towards the quorum now.
    pub votes: bool,
    /// How it is.
    pub condition: Condition,
    /// The same in the caller's language.
    pub condition_text: String,
    /// Its newest block.
    pub height: Option<u64>,
    /// How many blocks it lacks.
    pub lag: Option<u64>,
    /// How far its clock is ahead of the validators' median, in ms; negative if it is behind.
    pub clock_ms: Option<i64>,
    /// Its program's version.
    pub version: Option<String>,
    /// The newest version of the rules that its program knows.
    pub rules_version: Option<u32>,
}

/// How a node is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Condition {
    /// A validator that is well.
    Votes,
    /// A follower that is well.
    Follows,
    /// It lacks blocks that others have had for some seconds.
    Behind,
    /// Its clock is ahead.
    ClockFast,
    /// Its clock is behind.
    ClockSlow,
    /// A restored validator that is not yet past its old votes.
    Restored,
    /// A validator whose key may not sign.
    NotSigning,
    /// It is connected, and has stopped reporting.
    Silent,
    /// There is no connection.
    Unreachable,
    /// It is connected, and has never reported: older programs do not.
    Unreported,
}

/// Something that is wrong, in the caller's language.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Finding {
    /// The stable code.
    pub code: String,
    /// Whom it concerns.
    pub name: String,
    /// What is wrong.
    pub detail: String,
    /// What to do.
    pub next: String,
}

impl NetworkHealth {
    /// Whether the clock of the node that answers is off.
    pub fn is_own_clock_off(&self) -> bool {
        self.nodes.iter().any(|node| node.own && matches!(node.condition, Condition::ClockFast | Condition::ClockSlow))
    }
}

impl Condition {
    /// Its key in the message catalogue.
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

    /// Whether nobody has to do anything.
    pub const fn is_well(self) -> bool {
        matches!(self, Self::Votes | Self::Follows)
    }
}
