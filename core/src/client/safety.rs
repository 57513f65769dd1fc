//! Verification of the safety list.

use super::{Client, TrustError};
use crate::{
    encoding::Message,
    header::{Height, UnixMillis},
    safety::{SafetyList, SafetyProof},
    trust_error::BoxedTrustError,
};

impl Client {
    /// Verifies slices of the safety list. A proof that is old or has other slices is no error, because its entries still
    /// warn; [`SafetyList::check`] reports what it lacks.
    pub fn verify_safety_list(&mut self, proof: &[u8], now: UnixMillis) -> Result<SafetyList, TrustError> {
        self.check_safety_list(proof, now, self.newest.height()).map_err(|error| *error)
    }

    /// Verifies a list, which is stale below `min_height`.
    pub(crate) fn check_safety_list(
        &mut self,
        proof: &[u8],
        now: UnixMillis,
        min_height: Height,
    ) -> Result<SafetyList, BoxedTrustError> {
        self.check_period(now)?;
        let proof = SafetyProof::from_bytes(proof)?;
        let ranges = self.verify_state(&proof.hand_overs, &proof.header, &proof.certificate, &proof.directory)?;
        let list = SafetyList::verify(&proof, proof.header.height() < min_height)?;
        self.move_forward(ranges, &proof.header);
        Ok(list)
    }
}
