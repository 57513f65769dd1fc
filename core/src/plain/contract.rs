//! Flat records for the public values of contracts.

use super::{Client, Policy, Problem, hex};
use crate::{client::ContractVerdict, header::UnixMillis, leaf::ContractId};
use alloc::string::String;

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The result of checking a ledger contract's public value.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct ContractValue {
    /// `present`, `absent` and `no-contract` are proved and current. `not-proved` says nothing about the value.
    #[cfg_attr(feature = "typescript", tsify(type = r#""present" | "absent" | "no-contract" | "not-proved""#))]
    pub status: &'static str,
    /// The value, if the status is `present`.
    pub value: Option<String>,
    /// The SHA-256 hash of the contract's code in hex, if the status is `present` or `absent`.
    pub code_hash: Option<String>,
    /// The member that created the contract, if the status is `present` or `absent`.
    pub owner: Option<u32>,
    /// Whether the contract's code is frozen, if the status is `present` or `absent`.
    pub frozen: Option<bool>,
    /// The stable reason code, if the status is `not-proved`.
    pub reason: Option<&'static str>,
    /// The trust status of the proof.
    #[cfg_attr(feature = "typescript", tsify(type = r#"Axes["trust"]"#))]
    pub trust: &'static str,
    /// The check that failed, if the proof is invalid or could not be verified.
    pub problem: Option<Problem>,
    /// The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
    #[cfg_attr(feature = "typescript", tsify(type = r#"Axes["freshness"]"#))]
    pub freshness: Option<&'static str>,
    /// Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
    pub age_ms: Option<u64>,
    /// Height of the proof's header.
    pub height: Option<u64>,
    /// Time of the proof's header, in Unix ms.
    pub time_ms: Option<u64>,
}

impl Client {
    /// Verifies the public value that a ledger contract has under `key`, or its absence.
    pub fn verify_contract_value(
        &mut self,
        contract: u32,
        key: &str,
        proof: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<ContractValue, Problem> {
        let policy = policy.validate()?;
        Ok(self.0.verify_contract_value(ContractId(contract), key, proof, UnixMillis(now_ms), &policy).into())
    }
}

impl From<ContractVerdict> for ContractValue {
    fn from(verdict: ContractVerdict) -> Self {
        let trust = verdict.trust();
        let (status, reason, proved) = match verdict.state {
            Ok(Some(proved)) => (if proved.value.is_some() { "present" } else { "absent" }, None, Some(proved)),
            Ok(None) => ("no-contract", None, None),
            Err(reason) => ("not-proved", Some(reason.code()), None),
        };
        let contract = proved.as_ref().map(|proved| proved.contract);
        Self {
            status,
            code_hash: contract.map(|contract| hex(&contract.code.0)),
            owner: contract.map(|contract| contract.owner.0),
            frozen: proved.as_ref().map(|proved| proved.is_frozen),
            value: proved.and_then(|proved| proved.value),
            reason,
            trust: trust.name(),
            problem: trust.error().map(Problem::from),
            freshness: verdict.freshness.map(|freshness| freshness.name()),
            age_ms: verdict.freshness.map(|freshness| freshness.ms()),
            height: verdict.as_of.map(|as_of| as_of.height.0),
            time_ms: verdict.as_of.map(|as_of| as_of.time.0),
        }
    }
}
