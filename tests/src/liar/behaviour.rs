//! The scripted behaviours of the lying node.

use std::time::Duration;

/// The way in which a node alters its responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeBehaviour {
    /// Responds correctly.
    Honest,
    /// Serves a state in which nothing was recalled or dispensed. That state does not match the signed header.
    /// Changes the dose in a leaflet.
    Tampered,
    /// Serves forged buckets like `Tampered`, and returns an error for requests about a single pack.
    ForgedThenError,
    /// Responds like `Tampered`, but with a success status other than 200.
    OtherStatus,
    /// Omits a required leaf from each proof, normally the lot's leaf or a contract's frozen flag. Claims that there is
    /// no leaflet.
    Incomplete,
    /// Shows the chain as it was a day ago.
    Old,
    /// Serves another chain.
    OtherChain,
    /// Serves a conflicting header at the newest height, signed by the same validators.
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
    /// Rejects every bucket request, so that the client has to reveal which pack it is checking.
    Nosy,
    /// Returns the same seller for every domain, and the proof for another key of a contract or for another product's
    /// leaflet.
    Impostor,
    /// Returns another seller's member information, with its domain replaced by the requested one, and another
    /// contract's value or product's leaflet under the requested key.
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

    /// Returns the behaviour's name. A request selects the behaviour by using this name as the first segment of its URL
    /// path.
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

    /// Splits a URL path into the behaviour that its first segment names and the rest of the path.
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
