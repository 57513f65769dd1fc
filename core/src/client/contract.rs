//! Verification of a ledger contract's public value, or of its absence.

use super::{Client, TrustError};
use crate::{
    facts::{ProofCoverageError, ProvedContract},
    header::UnixMillis,
    leaf::ContractId,
    proof::{ContractValueKey, LookupKey},
    trust_error::BoxedTrustError,
    verdict::{BlockHeightAndTime, Freshness, Policy, TrustStatus, VerifiedLedgerData, freshness},
};

/// The result of checking a contract's public value.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ContractVerdict {
    /// The current state, or the reason why it is not proved. `Ok(None)` proves that there is no such contract.
    pub state: Result<Option<ProvedContract>, ContractFailureReason>,
    /// The age of the proof, or `None` if it failed verification.
    pub freshness: Option<Freshness>,
    /// The proof's header, or `None` if it failed verification.
    pub as_of: Option<BlockHeightAndTime>,
}

/// The reason why neither a contract's value nor its absence is proved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ContractFailureReason {
    /// The key is empty or too long.
    MalformedKey,
    /// No node sent a proof.
    NoAnswer,
    /// The proof failed verification, or needs a newer client.
    Trust(TrustError),
    /// The header is too old, or this client already trusts a newer one.
    Stale,
    /// The header's time is ahead of the device's clock.
    Future,
}

impl ContractFailureReason {
    /// Returns the stable reason code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::MalformedKey => "contract.malformed-key",
            Self::NoAnswer => "contract.no-answer",
            Self::Trust(error) => error.code(),
            Self::Stale => "contract.stale",
            Self::Future => "contract.future",
        }
    }
}

impl core::fmt::Display for ContractFailureReason {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for ContractFailureReason {}

impl ContractVerdict {
    /// Returns the trust status of the proof.
    pub const fn trust(&self) -> TrustStatus {
        match self.state {
            Ok(_) | Err(ContractFailureReason::Stale | ContractFailureReason::Future) => TrustStatus::Quorum,
            Err(ContractFailureReason::Trust(error)) => TrustStatus::Failed(error),
            Err(ContractFailureReason::MalformedKey | ContractFailureReason::NoAnswer) => TrustStatus::NotChecked,
        }
    }

    pub(crate) const fn rejected(reason: ContractFailureReason) -> Self {
        Self { state: Err(reason), freshness: None, as_of: None }
    }
}

impl Client {
    /// Verifies the public value that `contract` has under `key`, or its absence, against a proof in full or QR form.
    ///
    /// Any block can change a value, so a proof is stale as soon as this client trusts a newer header.
    pub fn verify_contract_value(
        &mut self,
        contract: ContractId,
        key: &str,
        proof: &[u8],
        now: UnixMillis,
        policy: &Policy,
    ) -> ContractVerdict {
        let Some(key) = ContractValueKey::new(contract, key) else {
            return ContractVerdict::rejected(ContractFailureReason::MalformedKey);
        };
        let (mut checked, state) = match self.check_contract(key, proof, now) {
            Ok(found) => found,
            Err(error) => return ContractVerdict::rejected(ContractFailureReason::Trust(*error)),
        };
        checked.is_superseded = checked.is_older;
        let freshness = freshness(&checked, now, policy);
        let state = match freshness {
            Freshness::Fresh { .. } | Freshness::Carried { .. } => Ok(state),
            Freshness::Stale { .. } => Err(ContractFailureReason::Stale),
            Freshness::Future { .. } => Err(ContractFailureReason::Future),
        };
        ContractVerdict { state, freshness: Some(freshness), as_of: Some(checked.as_of) }
    }

    fn check_contract(
        &mut self,
        key: ContractValueKey,
        proof: &[u8],
        now: UnixMillis,
    ) -> Result<(VerifiedLedgerData, Option<ProvedContract>), BoxedTrustError> {
        let mut checked = self.check(&[alloc::vec![LookupKey::ContractValue(key)]], proof, now)?;
        let mut checked = checked.pop().ok_or(TrustError::OtherScan)?;
        if checked.facts.newer {
            return Err(ProofCoverageError::Newer.into());
        }
        let state = checked.facts.contract.take();
        Ok((checked, state))
    }
}
