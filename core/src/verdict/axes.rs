//! The separate aspects ("axes") that make up a verdict, such as trust, freshness and expiry.

use crate::{
    event::MemberRole,
    facts::ProofCoverageError,
    header::{Height, UnixMillis},
    identity::{Day, MemberId},
    leaf::{MemberState, State, StateCode},
    scan::ScanError,
    trust_error::TrustError,
};

/// The trust status of a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TrustStatus {
    /// A quorum signed the header, and all required leaves are proved against it.
    Quorum,
    /// Like `Quorum`, but this client is too old to understand one of the leaves or state codes.
    NeedsNewerClient,
    /// Verification failed with this error.
    Failed(TrustError),
    /// The scan identifies nothing that could be checked.
    NotChecked,
}

impl TrustStatus {
    /// Returns the stable name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Quorum => "quorum",
            Self::NeedsNewerClient => "needs-newer-client",
            Self::NotChecked => "not-checked",
            Self::Failed(error) => match error {
                TrustError::NeedsNewAnchor { .. } => "needs-new-anchor",
                TrustError::BeforeAnchor { .. } => "before-anchor",
                TrustError::NewerHeader | TrustError::Leaves(ProofCoverageError::Newer) => "needs-newer-client",
                TrustError::Decode(error) if error.is_newer() => "needs-newer-client",
                TrustError::Fork { .. } => "fork",
                _ => "invalid",
            },
        }
    }

    /// Returns the error, if verification failed.
    pub(crate) const fn error(self) -> Option<TrustError> {
        match self {
            Self::Failed(error) => Some(error),
            _ => None,
        }
    }
}

/// The age of a proof, in ms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Freshness {
    /// The proof was fetched from a node and is within the age limit.
    Fresh {
        /// The header's age. The current time is the device's clock or the newest trusted header's time, whichever is
        /// later.
        age_ms: u64,
    },
    /// The proof was stored earlier instead of fetched, and is within the age limit.
    Carried {
        /// The header's age, measured as for [`Self::Fresh`].
        age_ms: u64,
    },
    /// Too old, or older than a proof already seen for this pack.
    Stale {
        /// The header's age, measured as for [`Self::Fresh`].
        age_ms: u64,
    },
    /// The header's time is ahead of this device's clock by more than the tolerance.
    Future {
        /// Header time minus now.
        ahead_ms: u64,
    },
}

impl Freshness {
    /// Returns the stable name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Fresh { .. } => "fresh",
            Self::Carried { .. } => "carried",
            Self::Stale { .. } => "stale",
            Self::Future { .. } => "future",
        }
    }

    /// Returns the header's age, or how far ahead it is, in ms.
    pub(crate) const fn ms(self) -> u64 {
        match self {
            Self::Fresh { age_ms: ms }
            | Self::Carried { age_ms: ms }
            | Self::Stale { age_ms: ms }
            | Self::Future { ahead_ms: ms } => ms,
        }
    }

    /// Returns true if the proof is recent enough for an `ok` or `warn` verdict.
    pub const fn is_current(&self) -> bool {
        matches!(self, Self::Fresh { .. } | Self::Carried { .. })
    }
}

/// The kind of item a scan identifies: a pack, lot, product or logistic unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ItemLevel {
    /// One serialised pack.
    Pack,
    /// A lot, identified without a serial number.
    Lot,
    /// A product, identified without a lot or serial number.
    Product,
    /// A logistic unit (SSCC).
    Unit,
}

impl ItemLevel {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pack => "pack",
            Self::Lot => "lot",
            Self::Product => "product",
            Self::Unit => "unit",
        }
    }
}

/// The ledger status of the scanned identifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum IdentifierStatus {
    /// The identifier is registered.
    Registered(ItemLevel),
    /// The identifier is proved absent, although its product is registered.
    Absent(ItemLevel),
    /// The scanned product is proved not to be in this registry.
    UnknownProduct,
    /// The scan cannot be read.
    Unreadable(ScanError),
    /// The scan can be read in more than one way.
    Ambiguous,
    /// Nothing was proved.
    NotProved,
}

impl IdentifierStatus {
    /// Returns the stable name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Registered(_) => "registered",
            Self::Absent(_) => "absent",
            Self::UnknownProduct => "unknown-product",
            Self::Unreadable(_) => "unreadable",
            Self::Ambiguous => "ambiguous",
            Self::NotProved => "not-proved",
        }
    }

    /// Returns the level of a registered or absent identifier.
    pub(crate) const fn level(self) -> Option<ItemLevel> {
        match self {
            Self::Registered(level) | Self::Absent(level) => Some(level),
            _ => None,
        }
    }
}

/// The result of comparing a value on the pack with the ledger.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum MatchOutcome {
    /// The values are equal.
    Match,
    /// The values differ.
    Mismatch,
    /// The value is not in the scan, or the ledger has no value to compare it with.
    #[default]
    NotOnPack,
}

impl MatchOutcome {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Match => "match",
            Self::Mismatch => "mismatch",
            Self::NotOnPack => "not-on-pack",
        }
    }
}

/// The results of comparing the pack's lot and expiry with the ledger.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PrintedDataComparison {
    /// The lot number.
    pub lot: MatchOutcome,
    /// The expiry date.
    pub expiry: MatchOutcome,
}

/// The states of the pack, its enclosing units, its lot and its product, together with the most severe of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StatesByLevel {
    /// The pack's own state.
    pub pack: Option<StateCode>,
    /// The worst state among its enclosing units.
    pub unit: Option<StateCode>,
    /// The lot's state.
    pub lot: Option<StateCode>,
    /// The product's state.
    pub product: Option<StateCode>,
    /// The most severe of these states that this client recognises.
    pub effective: Option<State>,
}

/// The lot's expiry status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ExpiryStatus {
    /// The last day of use according to the ledger. The lot expires at the end of that day in UTC.
    pub day: Day,
    /// Whether that day has passed.
    pub is_expired: bool,
}

/// The status of a key at a point in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyState {
    /// In use.
    Valid,
    /// Revoked.
    Revoked,
    /// Compromised: someone other than its owner may have used it.
    Compromised,
}

impl KeyState {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Revoked => "revoked",
            Self::Compromised => "compromised",
        }
    }
}

/// The member that released the lot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct IssuerDetails {
    /// The member.
    pub member: MemberId,
    /// Its role at release.
    pub role: MemberRole,
    /// The status of the issuer's keys when the lot was released and the pack was registered.
    pub key_then: KeyState,
    /// The status of the key that signed the release, at the time of the proof's header.
    pub key_now: KeyState,
    /// The member's current status, or `None` if this client does not recognise its state code.
    pub member_now: Option<MemberState>,
}

/// Further details from a registered pack's leaf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PackDetails {
    /// The day the pack entered its current state.
    pub since: Day,
    /// The quantity left in the pack.
    pub quantity_left: u16,
    /// Number of events in the custody chain.
    pub events: u32,
}

/// The height and time of the block header that a result is based on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockHeightAndTime {
    /// Its height.
    pub height: Height,
    /// Its time.
    pub time: UnixMillis,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{encoding::DecodeError, facts::ProofCoverageError};

    #[test]
    fn failures_map_to_trust_names() {
        let height = Height(0);
        for (error, name) in [
            (TrustError::NeedsNewAnchor { until: UnixMillis(0) }, "needs-new-anchor"),
            (TrustError::BeforeAnchor { anchor: height, found: height }, "before-anchor"),
            (TrustError::NewerHeader, "needs-newer-client"),
            (TrustError::Decode(DecodeError::NewerVersion), "needs-newer-client"),
            (TrustError::Decode(DecodeError::NewerSuite), "needs-newer-client"),
            (TrustError::Decode(DecodeError::Truncated), "invalid"),
            (TrustError::Fork { height }, "fork"),
            (TrustError::OtherChain, "invalid"),
            (TrustError::Leaves(ProofCoverageError::Incomplete), "invalid"),
        ] {
            assert_eq!(TrustStatus::Failed(error).name(), name, "{error:?}");
        }
        assert_eq!(TrustStatus::Quorum.name(), "quorum");
        assert_eq!(TrustStatus::NeedsNewerClient.name(), "needs-newer-client");
        assert_eq!(TrustStatus::NotChecked.name(), "not-checked");
    }

    #[test]
    fn only_fresh_and_carried_are_current() {
        let all = [
            Freshness::Fresh { age_ms: 1 },
            Freshness::Carried { age_ms: 1 },
            Freshness::Stale { age_ms: 1 },
            Freshness::Future { ahead_ms: 1 },
        ];
        assert_eq!(all.map(|freshness| freshness.name()), ["fresh", "carried", "stale", "future"]);
        assert_eq!(all.map(|freshness| freshness.is_current()), [true, true, false, false]);
    }

    #[test]
    fn names_match_the_specification() {
        let levels = [ItemLevel::Pack, ItemLevel::Lot, ItemLevel::Product, ItemLevel::Unit];
        assert_eq!(levels.map(ItemLevel::name), ["pack", "lot", "product", "unit"]);
        let identifiers = [
            IdentifierStatus::Registered(ItemLevel::Pack),
            IdentifierStatus::Absent(ItemLevel::Pack),
            IdentifierStatus::UnknownProduct,
            IdentifierStatus::Unreadable(ScanError::Empty),
            IdentifierStatus::Ambiguous,
            IdentifierStatus::NotProved,
        ];
        let names = ["registered", "absent", "unknown-product", "unreadable", "ambiguous", "not-proved"];
        assert_eq!(identifiers.map(|identifier| identifier.name()), names);
        assert_eq!(
            [MatchOutcome::Match, MatchOutcome::Mismatch, MatchOutcome::NotOnPack].map(MatchOutcome::name),
            ["match", "mismatch", "not-on-pack"]
        );
        assert_eq!(MatchOutcome::default(), MatchOutcome::NotOnPack);
        let keys = [KeyState::Valid, KeyState::Revoked, KeyState::Compromised];
        assert_eq!(keys.map(KeyState::name), ["valid", "revoked", "compromised"]);
    }
}
