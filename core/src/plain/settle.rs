//! Verification of scans that have several possible interpretations, with results as flat records.

use super::{Client, Contents, Policy, Problem, Reading, Verdict, read_scan};
use crate::{client, header::UnixMillis, scan, verdict};
use alloc::{string::String, vec::Vec};

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The verdict for a possibly ambiguous scan, and the interpretation that it is based on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Settled {
    /// The verdict for the chosen interpretation.
    pub verdict: Verdict,
    /// The chosen interpretation of the scan, if any.
    pub reading: Option<Reading>,
    /// An unambiguous code whose only interpretation is `reading`. If the scan was typed by hand, look up this code
    /// once the user has confirmed it.
    pub code: Option<String>,
}

/// The result of [`Client::settle_many`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct ManySettled {
    /// One result per scan, in input order.
    pub settled: Vec<Settled>,
    /// For each scanned SSCC, how much of its contents the scans cover.
    pub contents: Vec<Contents>,
}

/// Returns the codes to request from a node, one per possible interpretation of `scan`.
///
/// A scan that has only one interpretation and was not typed by hand is returned unchanged. An unreadable scan yields
/// no codes.
pub fn scan_codes(scan: &str) -> Vec<String> {
    match read_scan(scan, false).plausible().as_slice() {
        [only] => {
            let confirmed = Some(only).filter(|only| only.is_typed()).and_then(scan::ScanInterpretation::code);
            Vec::from([confirmed.unwrap_or_else(|| String::from(scan))])
        }
        readings => readings.iter().filter_map(scan::ScanInterpretation::code).collect(),
    }
}

impl Client {
    /// Verifies a scan against one proof for all its [codes](scan_codes).
    pub fn settle(&mut self, scan: &str, proof: &[u8], now_ms: u64, policy: &Policy) -> Result<Settled, Problem> {
        let mut many = self.settle_many(&[String::from(scan)], proof, now_ms, policy)?;
        many.settled.pop().ok_or_else(|| Problem::new("request.malformed"))
    }

    /// Verifies several scans against one proof for all their codes.
    pub fn settle_many(
        &mut self,
        scans: &[String],
        proof: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<ManySettled, Problem> {
        let (settled, contents) = self.judge_all(scans, proof, now_ms, &policy.validate()?);
        let contents = contents.iter().map(Contents::from).collect();
        Ok(ManySettled { settled: settled.iter().map(Settled::from).collect(), contents })
    }

    pub(super) fn judge_all(
        &mut self,
        scans: &[String],
        proof: &[u8],
        now_ms: u64,
        policy: &verdict::Policy,
    ) -> (Vec<verdict::ResolvedVerdict>, Vec<client::UnitScanCount>) {
        let scans: Vec<_> = scans.iter().map(|scan| read_scan(scan, false)).collect();
        self.0.settle(&scans, proof, UnixMillis(now_ms), policy)
    }
}

impl From<&verdict::ResolvedVerdict> for Settled {
    fn from(settled: &verdict::ResolvedVerdict) -> Self {
        let reading = settled.reading.as_ref();
        Self {
            verdict: Verdict::from(&settled.verdict),
            reading: reading.map(Reading::from),
            code: reading.and_then(scan::ScanInterpretation::code),
        }
    }
}
