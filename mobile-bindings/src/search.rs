//! Checks by a typed name or batch. They send no request.

use crate::{
    Assessment, Client, ClientError, StoredAnswer,
    catalogue::{LocalTexts, Texts},
};
use medproof_core::answer::{self, Facts, ListedMedicine, NextStep, RecallSearch, Timestamp, Tone};

/// The result of a search for recalls. Show `headline`, `lines`, `medicines` and `next`.
#[uniffi::remote(Record)]
pub struct RecallSearch {
    /// `Warn` if something matches, and otherwise `CannotTell`.
    pub tone: Tone,
    /// The message code behind the headline.
    pub code: String,
    /// The result in one line.
    pub headline: String,
    /// Its limits, and the date of the list.
    pub lines: Vec<String>,
    /// The step that the person should take.
    pub next: NextStep,
    /// The best matches first, among those orders before reports, and then the newest.
    pub medicines: Vec<ListedMedicine>,
    /// The number of matches, also beyond the limit.
    pub total: u32,
}

/// A medicine with current notices.
#[uniffi::remote(Record)]
pub struct ListedMedicine {
    /// `Warn`, or `CannotTell` if its notices name only other batches than the typed one.
    pub tone: Tone,
    /// Its name and strength, or else its code.
    pub label: String,
    /// The marketing authorisation holder, or nothing.
    pub manufacturer: String,
    /// The comparison with the typed batch, the affected goods, and the cause.
    pub lines: Vec<String>,
}

/// Searches the client's copy of the safety list, which an anonymous `CheckRun` updates. Empty texts list all recalls.
#[uniffi::export]
pub fn search_recalls(
    client: &Client,
    name: String,
    batch: String,
    limit: u32,
    language: String,
    now_ms: u64,
    utc_offset_seconds: i32,
) -> Result<RecallSearch, ClientError> {
    let texts = LocalTexts(Texts::of(&language), utc_offset_seconds);
    Ok(client.with(|client| answer::search_recalls(client, (&name, &batch), limit, Timestamp(now_ms), &texts))?)
}

/// Decides an answer whose code names no batch for the printed one.
#[uniffi::export]
pub fn assess_batch(
    stored: StoredAnswer,
    batch: String,
    language: String,
    now_ms: u64,
    utc_offset_seconds: i32,
) -> Result<Assessment, ClientError> {
    let texts = LocalTexts(Texts::of(&language), utc_offset_seconds);
    let facts = Facts::decode(&stored.facts)?;
    Ok(answer::assess_batch(&facts, &stored.replies.into(), &batch, Timestamp(now_ms), &texts)?.into())
}
