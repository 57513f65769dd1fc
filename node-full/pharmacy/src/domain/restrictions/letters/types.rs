//! Recall letters and their lines.

use super::profile::MedicineProfile;
use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A recall letter to enter.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct NewRecallLetter {
    /// Its effect. Defaults to `notice` for a hospital or pharmacy, and to `recall` for others.
    pub kind: Option<LetterKind>,
    /// The company or authority that issued it, at most 200 characters. A notice needs it.
    pub issuer: String,
    /// Its own number, at most 200 characters.
    pub reference: Option<String>,
    /// Its date, `YYYY-MM-DD`. Defaults to today.
    pub date: Option<String>,
    /// The recall class: 1 is the most serious, 3 the least, 0 means unspecified.
    pub severity: u8,
    /// The cause, numbered as for a recall on the ledger; 0 means unspecified.
    pub cause: u8,
    /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients. Defaults to 3.
    pub depth: Option<u8>,
    /// At most 1,000 lines, with at most 10,000 batches, ranges and serials in all.
    pub lines: Vec<NewLetterLine>,
}

/// The effect of a letter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LetterKind {
    /// Block your own stock, and warn everybody else (hospital or pharmacy).
    #[default]
    Notice,
    /// Recall the batches for everybody (issuer or regulator).
    Recall,
    /// Withdraw the batches for everybody (issuer or regulator).
    Withdrawal,
}

/// One medicine in a letter, as the letter states it.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct NewLetterLine {
    /// The medicine's name, approval number, NDC or code.
    pub medicine: String,
    /// Its approval number, NDC or code, if `medicine` is its name.
    pub number: String,
    /// Its manufacturer.
    pub maker: String,
    /// The codes that the line is about. Without any, the node looks them up.
    pub products: Vec<String>,
    /// The codes that look like the medicine, and that the line is not about.
    pub excluded: Vec<String>,
    /// The way in which the line selects goods.
    pub scope: LineScope,
    /// The batches, prefixes, suffixes or serials, as printed.
    pub text: String,
    /// For `serials`: their batch, if the letter names it.
    pub lot: Option<String>,
    /// For `expiry`: the earliest recalled expiry date, `YYYY-MM-DD` or `YYYY-MM`.
    pub expiry_from: Option<String>,
    /// For `expiry`: the latest recalled expiry date, `YYYY-MM-DD` or `YYYY-MM`.
    pub expiry_until: Option<String>,
    /// For `made-so-far`: the medicine's full shelf life.
    pub shelf_life_months: Option<u8>,
    /// The answers to the preview's questions, by their text.
    pub answers: BTreeMap<String, TextReading>,
}

/// The way in which a line selects goods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LineScope {
    /// The batches and ranges in `text`.
    #[default]
    Batches,
    /// The batches that start with one of the parts of `text`.
    Prefix,
    /// The batches that end with one of the parts of `text`.
    Suffix,
    /// The batches within the expiry limits.
    Expiry,
    /// Everything that expires within the shelf life after the letter's date.
    MadeSoFar,
    /// All batches, including future ones.
    All,
    /// The packs whose serials or codes are in `text`.
    Serials,
}

/// The meaning of an unclear text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum TextReading {
    /// It is one batch number.
    One,
    /// It is a range, a pattern or a list.
    Several,
    /// It names no batch.
    Ignore,
}

/// A part of a line's text that a person must explain. `ignore` is always an answer.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct TextQuestion {
    /// The text.
    pub text: String,
    /// Whether `one` is an answer.
    pub may_be_one: bool,
    /// The meaning of the answer `several`. Empty if that is no answer.
    pub several: Vec<LineRule>,
    /// The answer in the request.
    pub answer: Option<TextReading>,
}

/// A recall letter. The node stores it in this form.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecallLetter {
    /// The ID that the node gave it. IDs sort by time.
    pub id: String,
    /// Its effect.
    pub kind: LetterKind,
    /// Whether a regulator's staff entered it.
    pub is_by_regulator: bool,
    /// Whether the node has made it from other members' orders in the safety list. It then changes and ends with those.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_received: bool,
    /// Its status.
    pub status: LetterStatus,
    /// The company or authority that issued it.
    pub issuer: String,
    /// Its own number.
    pub reference: Option<String>,
    /// Its date, `YYYY-MM-DD`, if it was stated.
    pub date: Option<String>,
    /// The recall class: 1 is the most serious, 3 the least, 0 means unspecified.
    pub severity: u8,
    /// The cause, numbered as for a recall on the ledger.
    pub cause: u8,
    /// The recall depth.
    pub depth: u8,
    /// The user who entered it.
    pub entered_by: String,
    /// The time at which it was entered, in Unix ms.
    pub time_ms: u64,
    /// Its lines.
    pub lines: Vec<LetterLine>,
    /// Its later changes, oldest first.
    pub changes: Vec<LetterChange>,
}

/// The status of a letter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LetterStatus {
    /// It is in force, and staff are working on it.
    #[default]
    Open,
    /// The work is finished. It stays in force.
    Closed,
    /// It no longer applies.
    Lifted,
}

/// One medicine in a letter, as the node has read it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterLine {
    /// The medicine as it was stated.
    pub medicine: String,
    /// The codes that the line is about. Their linked codes count too.
    pub products: Vec<String>,
    /// The codes that staff have ruled out.
    pub excluded: Vec<String>,
    /// The normalised names and numbers by which other codes may be this medicine.
    pub keys: Vec<String>,
    /// The text as printed.
    pub text: String,
    /// Whether the text came from a call that cannot ask, so that the rules are all of its possible meanings.
    pub is_unconfirmed: bool,
    /// The rules. Goods are covered if they meet any.
    pub rules: Vec<LineRule>,
    /// The details by which the node recognises the medicine under another name. Clients ignore them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<serde_json::Value>")]
    pub(crate) profile: Option<MedicineProfile>,
}

/// A rule of a line. Batch numbers are in GS1 form and upper case.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
#[non_exhaustive]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum LineRule {
    /// One batch.
    Batch { lot: String },
    /// The batches from `first` to `last`.
    Range { first: String, last: String },
    /// The batches that start with `text`.
    Prefix { text: String },
    /// The batches that end with `text`.
    Suffix { text: String },
    /// The batches that expire on these days or between them.
    Expiry { from: Option<String>, until: Option<String> },
    /// One pack, with its batch if that was stated.
    Serial { serial: String, lot: Option<String> },
    /// All batches.
    All,
}

/// A change to a letter.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterChange {
    /// Its kind.
    pub kind: LetterChangeKind,
    /// The reason, the new class, the product code or the number of added lines.
    pub detail: String,
    /// The user. Empty if the node made the change.
    pub by: String,
    /// Its time, in Unix ms.
    pub time_ms: u64,
}

/// The kind of a change to a letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LetterChangeKind {
    /// Lines were added.
    Extended,
    /// The class was raised.
    Raised,
    /// A product was confirmed as recalled.
    Included,
    /// A product was ruled out.
    Excluded,
    /// The letter was closed.
    Closed,
    /// The letter was lifted.
    Lifted,
    /// A record of an affected patient arrived after the letter was closed.
    Reopened,
}

/// Changes to a letter. Only `released` frees anything that it covers.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct LetterAmendment {
    /// Further lines.
    pub lines: Vec<NewLetterLine>,
    /// A more serious class.
    pub severity: Option<u8>,
    /// Possibly covered products that the letter is about.
    pub included: Vec<String>,
    /// Possibly covered products that it is not about.
    pub excluded: Vec<String>,
    /// Products that a notice covers by mistake. Only quality staff can release them.
    pub released: Vec<String>,
    /// The index of the line that these products are for. Defaults to each line that may mean the product.
    pub line: Option<usize>,
}
