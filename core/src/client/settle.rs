//! Verification of ambiguous scans.

use super::{Client, UnitScanCount, verify::unchecked_verdict};
use crate::{
    header::UnixMillis,
    scan::{Scan, ScanInterpretation},
    verdict::{Policy, ResolvedVerdict, settle},
};
use alloc::vec::Vec;

impl Client {
    /// Verifies every [plausible](Scan::plausible) interpretation of each scan against one proof.
    ///
    /// Returns one result per scan. For each scanned logistic unit, also returns how much of its contents was scanned.
    pub fn settle(
        &mut self,
        scans: &[Scan],
        proof: &[u8],
        now: UnixMillis,
        policy: &Policy,
    ) -> (Vec<ResolvedVerdict>, Vec<UnitScanCount>) {
        let readings: Vec<Vec<ScanInterpretation>> = scans.iter().map(Scan::plausible).collect();
        let single: Vec<Scan> = readings.iter().flatten().cloned().map(Scan::Read).collect();
        let many = self.verify_many(&single, proof, now, policy);
        let mut verdicts = many.verdicts.as_slice();
        let settled = scans.iter().zip(&readings).map(|(scan, readings)| {
            let (judged, rest) = verdicts.split_at_checked(readings.len()).unwrap_or_default();
            verdicts = rest;
            if readings.is_empty() {
                ResolvedVerdict { verdict: unchecked_verdict(scan), reading: None }
            } else {
                settle(readings, judged)
            }
        });
        (settled.collect(), many.contents)
    }
}
