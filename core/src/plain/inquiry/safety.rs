//! The lookup of slices of the safety list.

use super::{
    Inquiry,
    judge::{Findings, Rank, ResponseEvaluation, ResponseQuality},
};
use crate::{
    facts::ProofCoverageError,
    header::{Height, UnixMillis},
    identity::{Day, ProductCode},
    leaf::{LeafPathBuilder, SafetyDirectory, SafetySlice},
    plain::{Client, Reading, parse_product_and_lot},
    safety::{NoticeMemory, SafetyGap, SafetyList},
    verdict::codes,
};

impl Inquiry {
    /// Returns the best list, and whether it is current and has at least the first slice.
    pub(crate) fn proved_list(&self) -> Option<(&SafetyList, bool)> {
        self.best.as_ref().and_then(|(rank, best)| Some((best.safety.as_ref()?, rank.is_final())))
    }
}

impl Client {
    /// Returns true if the newest trusted header says that the chain keeps a safety list.
    pub(crate) fn expects_safety_list(&self) -> bool {
        self.0.newest().fields().is_some_and(|header| header.rules_version >= SafetyDirectory::RULES_VERSION)
    }

    pub(crate) fn paths(&self) -> LeafPathBuilder<'_> {
        LeafPathBuilder::new(self.0.anchor().chain_id())
    }

    /// Returns the day of the newest trusted header, which no wrong clock affects.
    pub(crate) fn certified_day(&self) -> Day {
        Day((self.certified_ms() / Day(0).end_ms()) as u32)
    }

    pub(crate) fn certified_ms(&self) -> u64 {
        self.0.newest().time().0
    }

    pub(crate) const fn notices(&self) -> &NoticeMemory {
        &self.2
    }

    /// Returns the revision of the device's copy of each slice.
    pub(crate) fn slice_revisions(&self) -> impl Iterator<Item = (SafetySlice, Option<u32>)> {
        let history = self.0.start().0.hash();
        SafetySlice::all().map(move |slice| (slice, self.2.revision(&history, slice)))
    }

    pub(crate) const fn note_whole_list(&mut self, time: UnixMillis) {
        self.2.whole_ms = Some(time.0);
    }

    pub(crate) fn learn_list(&mut self, list: &SafetyList, is_current: bool) {
        let today = self.certified_day();
        self.2.learn(list, is_current, &self.0.start().0.hash(), today);
    }
}

impl Reading {
    pub(crate) fn product_codes(&self) -> impl Iterator<Item = ProductCode> {
        self.products.iter().filter_map(|product| Some(parse_product_and_lot(product, None).ok()?.0))
    }
}

pub(super) fn judge_list(
    client: &mut Client,
    (slices, min_height): (&[u8], Height),
    proof: &[u8],
    now_ms: u64,
) -> ResponseEvaluation {
    let list = match client.0.check_safety_list(proof, UnixMillis(now_ms), min_height) {
        Ok(list) => list,
        Err(error) => return ResponseEvaluation::all_or_nothing(Err(error.code())),
    };
    let is_complete =
        list.directory().is_some() && slices.first().is_none_or(|slice| list.has_slice(SafetySlice(*slice)));
    let problem = match list.gap_at(UnixMillis(now_ms)) {
        Some(SafetyGap::Stale) => Some(codes::STALE),
        Some(SafetyGap::Future) => Some(codes::FUTURE),
        _ => (!is_complete).then(|| ProofCoverageError::Incomplete.code()),
    };
    let quality = if problem.is_none() { ResponseQuality::Newest } else { ResponseQuality::Old };
    let findings = Some(Findings { safety: Some(list), ..Findings::default() });
    ResponseEvaluation { rank: Rank { is_complete, ..Rank::of(quality) }, findings, problem, retry_reason: problem }
}
