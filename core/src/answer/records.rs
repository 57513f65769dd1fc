//! The records that every client renders. Dates are ISO 8601 text, such as `2028-06-15`.

use super::Timestamp;
use crate::verdict::Purpose;
use alloc::{string::String, vec::Vec};

records! {
    /// The answer about one scan, in the reader's language. Show `headline`, `lines`, and then `question` or `next`.
    pub struct Assessment {
        /// The colour of the answer.
        pub tone: Tone,
        /// The message code behind the headline, such as `answer.no-recall` or `state.recalled-lot`.
        pub code: String,
        /// The answer in one line.
        pub headline: String,
        /// The cause, and every warning that must be shown with the headline.
        pub lines: Vec<String>,
        /// The step that the person should take.
        pub next: Option<NextStep>,
        /// The question on which the answer still depends. The tone is never `ok` while there is one.
        pub question: Option<OpenQuestion>,
        /// The replies that the person can still change: other purposes that matter, and the dispensing day.
        pub alternatives: Vec<Choice>,
        /// The proved names of the medicine.
        pub medicine: Option<Medicine>,
        /// The scanned item, unless the scan is unreadable or ambiguous.
        pub item: Option<ScannedItem>,
        /// The recall that covers this item. `lines` already describes it.
        pub recall: Option<Recall>,
        /// The product's recalled batches, if the item's own batch is unknown. `lines` already names them.
        pub recalled_batches: Vec<Recall>,
        /// The purpose that the answer is for.
        pub purpose: Purpose,
        /// The stable reason codes behind the answer.
        pub reasons: Vec<String>,
        /// The origin of the newest proof behind the answer.
        pub source: ProofSource,
        /// The time at which a node last proved the answer.
        pub checked_at: Option<Timestamp>,
        /// The time at which an `ok` or `note` answer must be checked again. Warnings do not expire.
        pub expires_at: Option<Timestamp>,
        /// Whether the check is too old to act on a reply, or failed. Always false for a `bad` answer.
        pub needs_recheck: bool,
        /// The code with which to check the item again.
        pub scan: String,
        /// The replies that the answer is based on.
        pub replies: Replies,
        /// The verified facts, encoded. They are trusted when read back, so store them only on this device.
        pub facts: String,
    }

    /// The answer about several scans.
    pub struct Overview {
        /// The most urgent tone of the answers.
        pub tone: Tone,
        /// The result in one line.
        pub headline: String,
        /// Further advice.
        pub lines: Vec<String>,
        /// One answer per scan, in input order.
        pub answers: Vec<Assessment>,
        /// The indices of `answers`, the most urgent first.
        pub order: Vec<u32>,
    }

    /// The step that a person should take.
    pub struct NextStep {
        /// The heading.
        pub title: String,
        /// The instruction.
        pub text: String,
    }

    /// A question to the person.
    pub struct OpenQuestion {
        /// The subject of the question.
        pub kind: QuestionKind,
        /// The question.
        pub text: String,
        /// Explanations to show below it.
        pub hints: Vec<String>,
        /// The possible replies.
        pub choices: Vec<Choice>,
    }

    /// A possible reply.
    pub struct Choice {
        /// The stable name of the reply.
        pub kind: ChoiceKind,
        /// The button's text.
        pub label: String,
        /// A second line for the button.
        pub hint: Option<String>,
        /// The replies with which to assess the facts again.
        pub replies: Replies,
        /// For a `reading`: the code to check instead of the original scan.
        pub scan: Option<String>,
    }

    /// The person's statements about an item, and what the application knows of it. None of this is proved.
    #[derive(Default)]
    pub struct Replies {
        /// The reason for the check. Without it, the answer asks if that matters.
        pub purpose: Option<Purpose>,
        /// The dispensing date that the holder confirmed, or `1970-01-01` if they do not remember it.
        pub confirmed_date: Option<String>,
        /// Whether the holder said that they did not get the pack on its dispensing date.
        pub denied: bool,
        /// Whether the code was typed into a form.
        pub typed: bool,
        /// Whether the person has compared the code with the print on the pack.
        pub compared: bool,
        /// Whether the item is one of the person's saved medicines. A buyer has the pack by then.
        pub saved: bool,
        /// The barcode of the product that a shop offers. A code of another product is never green.
        pub expected_product: Option<String>,
        /// The hospital's record of giving the item to this person.
        pub hospital: Option<HospitalRecord>,
    }

    /// A hospital's record of a dispensing. It answers the question about the date, and can add warnings.
    #[derive(Default)]
    pub struct HospitalRecord {
        /// The dispensing date.
        pub dispensed_date: Option<String>,
        /// Whether the pack was dispensed in parts. Each later part moves the register's date.
        pub split: bool,
        /// The cause of the hospital's own recall notice for the batch: 1 to 8, or 0 if it states none.
        /// 255 means that the hospital cannot tell whether a recall covers the item.
        pub recall_reason: Option<u8>,
        /// The expiry date, if the hospital shortened it.
        pub expiry_date: Option<String>,
        /// Whether the hospital was asked for its notices and did not answer.
        pub unreachable: bool,
    }

    /// The proved details of a medicine. Control characters are replaced. A detail that is not recorded is empty.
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

    /// The cause and the risk of a recall, as values for programs. [`Recall`] has them in words.
    pub struct RecallGrounds {
        /// The cause, if one is stated.
        pub cause: Option<RecallCause>,
        /// The most serious class that is stated.
        pub risk: Option<RecallRisk>,
    }

    /// A recall or withdrawal.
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
}

enums! {
    /// The colour of an answer. The variants are ordered by urgency.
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
    pub enum ChoiceKind {
        /// The date or the typed code is right.
        Yes,
        /// The date is wrong, or none of the readings is on the pack.
        No,
        /// The person has the medicine. As a reply about the date: they do not remember when they got it.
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
    pub enum RecallKind {
        /// Recalled.
        Recalled,
        /// Withdrawn from the market.
        Withdrawn,
        /// Reported by a hospital, and not yet confirmed by a regulator.
        Reported,
    }

    /// The cause of a recall.
    pub enum RecallCause {
        /// A quality defect.
        Quality,
        /// Contaminated, or not sterile.
        Contaminated,
        /// Too much, too little, or a different medicine.
        Contents,
        /// A wrong label or leaflet.
        Label,
        /// Damaged packs.
        Damaged,
        /// Wrong storage or transport.
        Storage,
        /// Falsified packs.
        Falsified,
        /// Side effects.
        SideEffects,
    }

    /// The possible harm from recalled medicine.
    pub enum RecallRisk {
        /// Class 1: death or lasting harm.
        Serious,
        /// Class 2: temporary harm.
        Temporary,
        /// Class 3: harm is not likely.
        Unlikely,
    }

    /// The origin of the newest proof behind an answer.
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
    pub enum Change {
        /// The item or one of its product's batches has been recalled, or a hospital has reported a recall.
        Recalled,
        /// The item, or a batch that may be its own, must no longer be used for another reason.
        Blocked,
        /// The item is no longer recalled or blocked.
        Lifted,
    }

    /// The requests that a check may send.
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
}

impl HospitalRecord {
    /// The `recall_reason` of an item that is only possibly recalled. Earlier releases take it for a certain recall.
    pub const POSSIBLE_RECALL: u8 = u8::MAX;
}
