//! The scripted behaviours of the lying node.

use std::time::Duration;

/// The way in which a node alters its responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeBehaviour {
    /// Responds correctly.
    Honest,
    /// Claims that nothing was recalled or dispensed, under a header that contradicts this.
    Tampered,
    /// Serves buckets like `Tampered`, and fails requests for a single pack.
    ForgedThenError,
    /// Responds like `Tampered`, but with a success status other than 200.
    OtherStatus,
    /// Omits the lot's leaf.
    Incomplete,
    /// Shows the chain as it was a day ago.
    Old,
    /// Serves another chain.
    OtherChain,
    /// Shows another header of the newest height, signed by the same quorum.
    Fork,
    /// Rejects every request with the fork error code, without evidence of a fork.
    FalseAlarm,
    /// Shows a certificate with one signature too few.
    WeakQuorum,
    /// Omits consistency proofs.
    NoHistory,
    /// Responds only after the client has timed out.
    Slow,
    /// Closes the connection in the middle of the response.
    CutOff,
    /// Returns HTTP 500.
    Error,
    /// Returns an HTML page, like a captive portal.
    Garbage,
    /// Returns an oversized body.
    TooLarge,
    /// Redirects the client to another host.
    Redirect,
    /// Rejects every bucket request, to learn which pack the client is checking.
    Nosy,
    /// Returns the same seller for every domain.
    Impostor,
    /// Inserts the requested domain into another seller's information.
    Renamed,
}

impl NodeBehaviour {
    /// All behaviours.
    pub const ALL: [Self; 20] = [
        Self::Honest,
        Self::Tampered,
        Self::ForgedThenError,
        Self::OtherStatus,
        Self::Incomplete,
        Self::Old,
        Self::OtherChain,
        Self::Fork,
        Self::FalseAlarm,
        Self::WeakQuorum,
        Self::NoHistory,
        Self::Slow,
        Self::CutOff,
        Self::Error,
        Self::Garbage,
        Self::TooLarge,
        Self::Redirect,
        Self::Nosy,
        Self::Impostor,
        Self::Renamed,
    ];

    /// Returns the first path segment, which selects this behaviour.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Honest => "honest",
            Self::Tampered => "tampered",
            Self::ForgedThenError => "forged-then-error",
            Self::OtherStatus => "other-status",
            Self::Incomplete => "incomplete",
            Self::Old => "old",
            Self::OtherChain => "other-chain",
            Self::Fork => "fork",
            Self::FalseAlarm => "false-alarm",
            Self::WeakQuorum => "weak-quorum",
            Self::NoHistory => "no-history",
            Self::Slow => "slow",
            Self::CutOff => "cut-off",
            Self::Error => "error",
            Self::Garbage => "garbage",
            Self::TooLarge => "too-large",
            Self::Redirect => "redirect",
            Self::Nosy => "nosy",
            Self::Impostor => "impostor",
            Self::Renamed => "renamed",
        }
    }

    /// Splits a path into its behaviour and the remainder.
    pub fn split_path(path: &str) -> Option<(Self, &str)> {
        let (name, rest) = path.strip_prefix('/')?.split_once('/')?;
        Some((Self::ALL.into_iter().find(|behaviour| behaviour.name() == name)?, rest))
    }

    /// Returns the delay before the node responds.
    pub const fn delay(self) -> Duration {
        match self {
            Self::Slow => Duration::from_secs(30),
            _ => Duration::ZERO,
        }
    }
}
