//! Requests and responses for reports with a note, a place or a photo.

use crate::{
    domain::suspects::types::WarningSign,
    workflows::reports::submission_types::{SubmissionReceipt, SuspiciousPackReport},
};
use medproof_records::{ReportStore, ReportText};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A report of a suspicious pack. The note and the place are stored encrypted and apart from the alert.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Report")]
pub struct NewReport {
    /// The scanned code. An unparsable scan is replaced by a marker and its SHA-256.
    code: String,
    /// The warning signs observed.
    #[serde(default)]
    signs: Vec<WarningSign>,
    /// The verdict that was shown.
    #[serde(default)]
    overall: Option<String>,
    /// Its reasons.
    #[serde(default)]
    reasons: Vec<String>,
    /// The proof behind the verdict, as `mp1=` text.
    #[serde(default)]
    proof: Option<String>,
    /// The reporter's description, at most 1,000 characters.
    #[serde(default)]
    note: Option<String>,
    /// The place where the reporter got the pack: one line of at most 200 characters.
    #[serde(default)]
    place: Option<String>,
    /// Whether to issue a ticket for `PUT /v1/reports/{id}/photo`.
    #[serde(default)]
    pub(crate) with_photo: bool,
}

impl NewReport {
    /// Separates the part for the alert inbox from the private text. Blank text counts as absent.
    pub fn split(self) -> (SuspiciousPackReport, ReportText) {
        let Self { code, signs, overall, reasons, proof, note, place, .. } = self;
        let trim = |text: Option<String>| text.map(|text| text.trim().to_owned()).filter(|text| !text.is_empty());
        (
            SuspiciousPackReport { code, signs, overall, reasons, proof },
            ReportText { note: trim(note), place: trim(place) },
        )
    }
}

/// The receipt for a report or its photo.
#[derive(Serialize, JsonSchema)]
pub struct ReportReceipt {
    #[serde(flatten)]
    submission: SubmissionReceipt,
    /// The private parts that this request stored. A node whose storage is full files the report without them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    kept: Vec<ReportPart>,
    /// The number of days after which the private parts are erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    keep_days: Option<u32>,
    /// The ticket for one photo, valid for an hour. Absent if none was requested or the node has no room.
    #[serde(skip_serializing_if = "Option::is_none")]
    photo_ticket: Option<String>,
}

impl ReportReceipt {
    /// Creates a receipt that names no private parts.
    pub(crate) fn plain(id: &str) -> Self {
        let submission = SubmissionReceipt { id: id.into(), height: None };
        Self { submission, kept: Vec::new(), keep_days: None, photo_ticket: None }
    }

    /// Creates a receipt for stored parts.
    pub fn stored(id: &str, kept: Vec<ReportPart>, photo_ticket: Option<String>) -> Self {
        Self { kept, keep_days: Some(ReportStore::KEEP_DAYS), photo_ticket, ..Self::plain(id) }
    }
}

/// A private part of a report.
#[derive(Clone, Copy, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "descriptions would turn the released schema's enum into alternatives")]
pub enum ReportPart {
    Note,
    Place,
    Photo,
}

/// The private parts of a report, as staff read them.
#[derive(Serialize, JsonSchema)]
pub struct ReportDetails {
    /// The reporter's description.
    pub(crate) note: Option<String>,
    /// The place where the reporter got the pack.
    pub(crate) place: Option<String>,
    /// Whether `GET /v1/reports/{id}/photo` has a photo.
    pub(crate) has_photo: bool,
    /// The time at which the node erases all three, in Unix ms.
    pub(crate) erase_at_ms: u64,
}
