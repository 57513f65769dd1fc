//! Verdicts: the light client's assessment of a scan, as one overall result and a separate result for each aspect.
//!
//! Three outcomes are always kept apart: *bad* (`do-not-use`), *not in this registry* (`unknown`) and *could not check*
//! (`cannot-tell`). The overall result comes from one table ([`table`]) and a fixed list of overrides (`judge`). A
//! verdict never says "authentic", because it covers an identifier and not the physical box.

mod axes;
pub mod codes;
mod judge;
mod policy;
mod recorded;
mod settle;
pub mod table;

#[doc(hidden)]
pub use crate::compat::in_verdict::*;
pub use axes::{
    BlockHeightAndTime, ExpiryStatus, Freshness, IdentifierStatus, IssuerDetails, ItemLevel, KeyState, MatchOutcome,
    PackDetails, PrintedDataComparison, StatesByLevel, TrustStatus,
};
pub(crate) use judge::{VerifiedLedgerData, freshness, judge, judge_unchecked};
pub use policy::{Policy, ProofOrigin, Purpose};
pub(crate) use recorded::ListedLots;
pub(crate) use settle::flag_possible_typo;
pub use settle::{ResolvedVerdict, fits, settle};

use alloc::vec::Vec;

/// The overall result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_enums, reason = "a new overall answer is a new format version")]
pub enum Overall {
    /// No known problem for this purpose.
    Ok,
    /// There is something to clarify first.
    Warn,
    /// Must not be used for the purpose.
    DoNotUse,
    /// The product is not in this registry.
    Unknown,
    /// The check could not be made or says nothing about the pack.
    CannotTell,
}

impl Overall {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warn => "warn",
            Self::DoNotUse => "do-not-use",
            Self::Unknown => "unknown",
            Self::CannotTell => "cannot-tell",
        }
    }
}

/// The result of verifying one scan.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// The overall result.
    pub overall: Overall,
    /// The stable reason codes, such as `expiry.expired`, in the same order as the fields below.
    pub reasons: Vec<&'static str>,
    /// The trust status of the proof.
    pub trust: TrustStatus,
    /// The age of the proof, or `None` if nothing was proved.
    pub freshness: Option<Freshness>,
    /// The ledger status of the scanned identifier.
    pub identifier: IdentifierStatus,
    /// Whether pack and ledger agree on lot and expiry.
    pub agreement: PrintedDataComparison,
    /// The lot on the ledger, for display next to the one on the pack.
    pub ledger_lot: Option<crate::identity::Lot>,
    /// States of pack, unit, lot and product.
    pub states: StatesByLevel,
    /// The lot's expiry status.
    pub expiry: Option<ExpiryStatus>,
    /// The member that released the lot.
    pub issuer: Option<IssuerDetails>,
    /// Further details from the pack's leaf.
    pub pack: Option<PackDetails>,
    /// The header that the verdict refers to.
    pub as_of: Option<BlockHeightAndTime>,
    /// The restricted lots that the leaf of a recorded product lists.
    pub(crate) listed: ListedLots,
    /// The verdicts in the order of [`Purpose::ALL`], if the policy asked for them. The purpose only matters for
    /// something that is registered, so anything else has none.
    pub(crate) by_purpose: Vec<Self>,
}

impl Verdict {
    /// Returns the verdict for another purpose. The policy must have asked for all purposes.
    pub(crate) fn for_purpose(&self, purpose: Purpose) -> &Self {
        self.by_purpose.get(purpose as usize).unwrap_or(self)
    }
}

#[cfg(test)]
mod tests {
    use super::Overall::{CannotTell, DoNotUse, Ok, Unknown, Warn};

    #[test]
    fn answers_have_names() {
        let names = [Ok, Warn, DoNotUse, Unknown, CannotTell].map(super::Overall::name);
        assert_eq!(names, ["ok", "warn", "do-not-use", "unknown", "cannot-tell"]);
    }
}
