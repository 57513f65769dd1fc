//! Recall letters with the stock and the patients that they match.

use super::recipients::{Doubt, RecipientTotals};
use crate::domain::{
    medicines::types::{BilingualNames, MedicineInfo, quantity::Quantity},
    restrictions::letters::types::{LetterKind, LetterLine, LetterStatus, NewLetterLine, RecallLetter, TextQuestion},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The effect that a letter would have.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterPreview {
    /// True if every line has a rule and no question is open.
    pub is_ready: bool,
    /// One entry for each line.
    pub lines: Vec<LetterLinePreview>,
    /// The member's patients. Null for a member that has none.
    pub patients: Option<RecipientTotals>,
}

/// The reading of one line.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterLinePreview {
    /// The line as it would be stored, without the open questions.
    pub line: LetterLine,
    /// The unclear parts of its text, including those that are answered.
    pub questions: Vec<TextQuestion>,
    /// The parts of its text that were left out, such as expiry dates.
    pub remarks: Vec<String>,
    /// The number of batches that the text itself states.
    pub stated_count: Option<usize>,
    /// The goods that it matches.
    pub matches: LineMatches,
}

/// A letter with its current effect.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterDetails {
    /// The letter.
    pub letter: RecallLetter,
    /// The part of it that the ledger shows.
    pub publication: LetterPublication,
    /// One entry for each line.
    pub matches: Vec<LineMatches>,
    /// The member's patients. Null for a member that has none.
    pub patients: Option<RecipientTotals>,
}

/// The part of a letter that other nodes and patients' devices can see. All of it applies on its own node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LetterPublication {
    /// Nothing.
    Unpublished,
    /// Some batches. The ledger cannot store a range or a serial, or a hospital's report of an unknown batch.
    PartlyPublished,
    /// Everything.
    Published,
    /// A regulator has dismissed the public warning.
    Dismissed,
}

/// The goods that one line matches.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LineMatches {
    /// The products that it is about, may be about, or resembles.
    pub medicines: Vec<MatchedMedicine>,
    /// The known batches that it covers or possibly covers.
    pub batches: Vec<MatchedBatch>,
    /// The named batches, and serials as `SN:…`, that nobody has received or released. They may be mistyped.
    pub unknown_batches: Vec<String>,
    /// The member's packs that it recalls by their serials, and that are still on a shelf.
    pub uncollected_serials: u64,
    /// Whether its codes have no name, so that it can miss stock under another code.
    pub is_nameless: bool,
}

/// A product beside a line.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MatchedMedicine {
    /// Its code.
    pub product: String,
    /// Its details, if it is on the ledger.
    pub info: Option<MedicineInfo>,
    /// Its relation to the line.
    pub relation: MedicineRelation,
    /// Whether it is an offered product of yours that may be the medicine for all that the node knows. Staff must check it.
    pub is_unidentified: bool,
}

/// The relation of a product to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum MedicineRelation {
    /// The line is about it.
    Named,
    /// It has the line's name or approval number, or may be its brand. Its matching batches are blocked until somebody decides.
    Possible,
    /// It has a similar name, as another pack size does, or a name that may be a brand, or one of the line's batches.
    /// It is not blocked.
    Offered,
    /// Staff have ruled it out.
    Excluded,
}

/// A batch that a line covers or possibly covers.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MatchedBatch {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The batch number as printed, if that differs.
    pub printed_lot: Option<String>,
    /// The expiry date, `YYYY-MM-DD`, if anybody has stated one.
    pub expiry: Option<String>,
    /// The reason why it is only possibly covered.
    pub doubt: Option<Doubt>,
    /// The recalled serials that are known to be of this batch, if the line recalls only serials.
    pub serials: Vec<String>,
    /// The member's own stock of the batch, or of `serials` if nothing else may be affected.
    pub on_hand: Quantity,
    /// The packs with serials that other members hold. Only for the issuer and a regulator.
    pub packs_elsewhere: Option<u64>,
    /// Whether the ledger shows a recall of it, or the member's report.
    pub is_published: bool,
}

/// Recall letters, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterList {
    /// At most 100 letters.
    pub letters: Vec<LetterSummary>,
    /// The `before` value for the next page; null if there is none.
    pub next: Option<String>,
}

/// A letter in a list.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterSummary {
    /// Its ID.
    pub id: String,
    /// Its effect.
    pub kind: LetterKind,
    /// Its status.
    pub status: LetterStatus,
    /// The company or authority that issued it.
    pub issuer: String,
    /// Its own number.
    pub reference: Option<String>,
    /// The recall class.
    pub severity: u8,
    /// The time at which it was entered, in Unix ms.
    pub time_ms: u64,
    /// The medicines of its first three lines.
    pub medicines: Vec<BilingualNames>,
    /// The number of its lines.
    pub lines: usize,
}

/// The lines in a table.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LetterTable {
    /// One line for each medicine.
    pub lines: Vec<TableLine>,
}

/// One medicine in a table. It can be sent as a line of a new letter.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "LetterTableLine")]
#[non_exhaustive]
pub struct TableLine {
    /// Its name and strength.
    pub medicine: String,
    /// Its code, NDC or approval number.
    pub number: String,
    /// Its manufacturer.
    pub maker: String,
    /// Its batches as printed.
    pub text: String,
}

impl From<TableLine> for NewLetterLine {
    fn from(TableLine { medicine, number, maker, text }: TableLine) -> Self {
        Self { medicine, number, maker, text, ..Self::default() }
    }
}
