//! The records of an answer. Dates are ISO 8601 text, such as `2028-06-15`.

use crate::{
    Purpose,
    record::{IntoFfi, record, same},
};
use medproof_core::answer::{
    self, Change, CheckMode, ChoiceKind, HospitalRecord, ItemKind, Medicine, NextStep, ProofSource, QuestionKind,
    Recall, RecallKind, ScannedItem, Tone,
};
use std::time::{Duration, SystemTime};

record! {
    in answer:
    /// The answer about one scan, in the reader's language. Show `headline`, `lines`, and then `question` or `next`.
    Assessment {
        /// The colour of the answer.
        tone: Tone,
        /// The message code behind the headline, such as `answer.no-recall` or `state.recalled-lot`.
        code: String,
        /// The answer in one line.
        headline: String,
        /// The cause, and every warning that must be shown with the headline.
        lines: Vec<String>,
        /// The step that the person should take.
        next: Option<NextStep>,
        /// The question on which the answer still depends. The tone is never `ok` while there is one.
        question: Option<OpenQuestion>,
        /// The replies that the person can still change: other purposes that matter, and the dispensing day.
        alternatives: Vec<Choice>,
        /// The proved names of the medicine.
        medicine: Option<Medicine>,
        /// The scanned item, unless the scan is unreadable or ambiguous.
        item: Option<ScannedItem>,
        /// The recall that covers this item. `lines` already describes it.
        recall: Option<Recall>,
        /// The product's recalled batches, if the item's own batch is unknown. `lines` already names them.
        recalled_batches: Vec<Recall>,
        /// The purpose that the answer is for.
        purpose: Purpose,
        /// The stable reason codes behind the answer.
        reasons: Vec<String>,
        /// The origin of the newest proof behind the answer.
        source: ProofSource,
        /// The time at which a node last proved the answer.
        checked_at: Option<SystemTime>,
        /// The time at which an `ok` or `note` answer must be checked again. Warnings do not expire.
        expires_at: Option<SystemTime>,
        /// Whether the check is too old to act on a reply, or failed. Always false for a `bad` answer.
        needs_recheck: bool,
        /// The code with which to check the item again.
        scan: String,
        /// The replies that the answer is based on.
        replies: Replies,
        /// The verified facts, encoded. They are trusted when read back, so store them only on this device.
        facts: String,
    }
}

record! {
    in answer:
    /// The answer about several scans.
    Overview {
        /// The most urgent tone of the answers.
        tone: Tone,
        /// The result in one line.
        headline: String,
        /// Further advice.
        lines: Vec<String>,
        /// One answer per scan, in input order.
        answers: Vec<Assessment>,
        /// The indices of `answers`, the most urgent first.
        order: Vec<u32>,
    }
}

/// The step that a person should take.
#[uniffi::remote(Record)]
pub struct NextStep {
    /// The heading.
    pub title: String,
    /// The instruction.
    pub text: String,
}

record! {
    in answer:
    /// A question to the person.
    OpenQuestion {
        /// The subject of the question.
        kind: QuestionKind,
        /// The question.
        text: String,
        /// Explanations to show below it.
        hints: Vec<String>,
        /// The possible replies.
        choices: Vec<Choice>,
    }
}

record! {
    in answer:
    /// A possible reply.
    Choice {
        /// The stable name of the reply.
        kind: ChoiceKind,
        /// The button's text.
        label: String,
        /// A second line for the button.
        hint: Option<String>,
        /// The replies with which to assess the facts again.
        replies: Replies,
        /// For a `reading`: the code to check instead of the original scan.
        scan: Option<String>,
    }
}

record! {
    in answer:
    /// The person's statements about an item, and what the application knows of it. None of this is proved.
    Replies {
        /// The reason for the check. Without it, the answer asks if that matters.
        #[uniffi(default = None)]
        purpose: Option<Purpose>,
        /// The dispensing date that the holder confirmed.
        #[uniffi(default = None)]
        confirmed_date: Option<String>,
        /// Whether the holder said that they did not get the pack on its dispensing date.
        #[uniffi(default = false)]
        denied: bool,
        /// Whether the code was typed into a form.
        #[uniffi(default = false)]
        typed: bool,
        /// Whether the person has compared the code with the print on the pack.
        #[uniffi(default = false)]
        compared: bool,
        /// Whether the item is one of the person's saved medicines. A buyer has the pack by then.
        #[uniffi(default = false)]
        saved: bool,
        /// The barcode of the product that a shop offers. A code of another product is never green.
        #[uniffi(default = None)]
        expected_product: Option<String>,
        /// The hospital's record of giving the item to this person.
        #[uniffi(default = None)]
        hospital: Option<HospitalRecord>,
    }
}

/// A hospital's record of a dispensing. It answers the question about the date, and can add warnings.
#[uniffi::remote(Record)]
pub struct HospitalRecord {
    /// The dispensing date.
    #[uniffi(default = None)]
    pub dispensed_date: Option<String>,
    /// Whether the pack was dispensed in parts. Each later part moves the register's date.
    #[uniffi(default = false)]
    pub split: bool,
    /// The cause of the hospital's own recall notice for the batch: 1 to 8, or 0 if it states none.
    /// 255 means that the hospital cannot tell whether a recall covers the item.
    #[uniffi(default = None)]
    pub recall_reason: Option<u8>,
    /// The expiry date, if the hospital shortened it.
    #[uniffi(default = None)]
    pub expiry_date: Option<String>,
    /// Whether the hospital was asked for its notices and did not answer.
    #[uniffi(default = false)]
    pub unreachable: bool,
}

/// The proved details of a medicine. Control characters are replaced. A detail that is not recorded is empty.
#[uniffi::remote(Record)]
pub struct Medicine {
    /// The generic name.
    pub name: String,
    /// The strength, with its unit.
    pub strength: String,
    /// The dosage form.
    pub form: String,
    /// The contents of a pack.
    pub pack_size: String,
    /// The marketing authorisation holder.
    pub manufacturer: String,
    /// Name, strength and pack size in one line.
    pub label: String,
}

/// The identifiers and dates of a scanned item.
#[uniffi::remote(Record)]
pub struct ScannedItem {
    /// A key that is the same for every scan of the item: product or SSCC, serial, and the batch if there is no serial.
    pub id: String,
    /// The kind of item that the code names.
    pub kind: ItemKind,
    /// The product, as `<scheme number>:<code>`.
    pub product: Option<String>,
    /// The serial number of a pack.
    pub serial: Option<String>,
    /// The SSCC of a case or pallet.
    pub sscc: Option<String>,
    /// The batch number in the code, or else in the register.
    pub batch: Option<String>,
    /// The earliest known expiry date.
    pub expiry_date: Option<String>,
    /// Whether the expiry date has passed or is within 30 days.
    pub expires_soon: bool,
    /// The date on which the pack was dispensed.
    pub dispensed_date: Option<String>,
}

/// A recall or withdrawal.
#[uniffi::remote(Record)]
pub struct Recall {
    /// The kind of measure.
    pub kind: RecallKind,
    /// The batch, or nothing if the whole product is affected.
    pub batch: Option<String>,
    /// The cause, in words.
    pub cause: Option<String>,
    /// The possible harm, in words.
    pub risk: Option<String>,
    /// The organisation that ordered it.
    pub ordered_by: Option<String>,
    /// The date of the order.
    pub date: Option<String>,
}

/// The colour of an answer. The variants are ordered by urgency.
#[uniffi::remote(Enum)]
pub enum Tone {
    /// Red: do not use.
    Bad,
    /// Amber: ask a pharmacist first.
    Warn,
    /// Grey: the check came to no result, or the result has expired.
    CannotTell,
    /// Neutral: the item is not in this register. Offer the official lookup, if one is configured.
    Unknown,
    /// Calm: nothing speaks against the item, but a question is open or no single pack was checked.
    Note,
    /// Green.
    Ok,
}

/// The subject of a question.
#[uniffi::remote(Enum)]
pub enum QuestionKind {
    /// Whether the person has the medicine or is about to buy it.
    Purpose,
    /// Whether the person got the pack on its dispensing date. Only this reveals a copied code.
    Date,
    /// Whether a typed code matches the pack.
    Typing,
    /// Which reading of an ambiguous scan is printed on the pack.
    Reading,
}

/// The stable name of a reply.
#[uniffi::remote(Enum)]
pub enum ChoiceKind {
    /// The date or the typed code is right.
    Yes,
    /// The date is wrong, or none of the readings is on the pack.
    No,
    /// The person has the medicine.
    Holder,
    /// The person is about to buy it.
    Buyer,
    /// The person is about to dispense it.
    Dispenser,
    /// The person is taking delivery of it.
    Receiver,
    /// One reading of an ambiguous scan.
    Reading,
}

/// The kind of item that a code names.
#[uniffi::remote(Enum)]
pub enum ItemKind {
    /// One pack.
    Pack,
    /// All packs of a batch.
    Batch,
    /// All packs of a product.
    Product,
    /// A case or pallet.
    Unit,
}

/// The kind of a recall.
#[uniffi::remote(Enum)]
pub enum RecallKind {
    /// Recalled.
    Recalled,
    /// Withdrawn from the market.
    Withdrawn,
    /// Reported by a hospital, and not yet confirmed by a regulator.
    Reported,
}

/// The origin of the newest proof behind an answer.
#[uniffi::remote(Enum)]
pub enum ProofSource {
    /// A node proved the item in the latest check.
    Node,
    /// A node proved the item's batch in the latest check. The pack itself was not named.
    Batch,
    /// An earlier check or a saved proof.
    Saved,
    /// Nothing was proved about the item.
    Unproved,
}

/// A change since the previous check, about which a person should be notified.
#[uniffi::remote(Enum)]
pub enum Change {
    /// The item or one of its product's batches has been recalled, or a hospital has reported a recall.
    Recalled,
    /// The item must no longer be used, for another reason.
    Blocked,
    /// The item is no longer recalled or blocked.
    Lifted,
}

/// The requests that a check may send.
#[uniffi::remote(Enum)]
pub enum CheckMode {
    /// Hide the pack in a bucket if its product allows that. Otherwise name it.
    Standard,
    /// Never name a pack. Without a bucket, check its batch. This is the mode for saved medicines.
    Anonymous,
    /// Name each pack.
    Exact,
    /// Name all packs in one request, which also counts the contents of cases.
    Together,
    /// Send nothing. Use saved proofs, earlier facts and remembered recalls.
    Offline,
}

same!(Change ChoiceKind HospitalRecord Medicine NextStep ProofSource QuestionKind Recall ScannedItem Tone);

impl IntoFfi<SystemTime> for answer::Timestamp {
    fn into_ffi(self) -> SystemTime {
        SystemTime::UNIX_EPOCH + Duration::from_millis(self.0)
    }
}

impl From<Replies> for answer::Replies {
    fn from(replies: Replies) -> Self {
        let Replies { purpose, confirmed_date, denied, typed, compared, saved, expected_product, hospital } = replies;
        Self {
            purpose: purpose.map(Into::into),
            confirmed_date,
            denied,
            typed,
            compared,
            saved,
            expected_product,
            hospital,
        }
    }
}
