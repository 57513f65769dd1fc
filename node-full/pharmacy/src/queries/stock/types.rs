//! Stock lines, stock cards and tasks.

use crate::{
    domain::{
        controlled::DiscardedRest,
        medicines::types::{BilingualNames, quantity::Quantity},
        restrictions::types::UnusableReason,
    },
    queries::sales::types::SaleKind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The member's stock on hand.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockLines {
    /// The number of lines on all pages.
    pub total: usize,
    /// One page of lines, sorted by medicine, batch and location.
    pub lines: Vec<StockLineView>,
}

/// The stock of one batch at one location, however it arrived.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
#[schemars(rename = "StockLine")]
pub struct StockLineView {
    /// The code under which the batch is booked.
    pub product: String,
    /// The code that stands for the medicine. Lines under linked codes share it.
    pub medicine: String,
    /// The medicine's names.
    pub names: Option<BilingualNames>,
    /// The strength.
    pub strength: String,
    /// The batch number.
    pub lot: String,
    /// The batch number as printed, if it has characters that `lot` cannot have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub printed_lot: Option<String>,
    /// The expiry date that applies to the member, `YYYY-MM-DD`.
    pub expiry: String,
    /// The ward's site number, or null for the store.
    pub ward: Option<u64>,
    /// The quantity on hand.
    pub on_hand: Quantity,
    /// The part of it that may be handed out.
    pub usable: Quantity,
    /// The part of it that is counted. The rest is in packs with serials, which are handled by their scans.
    pub counted: Quantity,
    /// The reasons why the rest may not.
    pub unusable: Vec<UnusableReason>,
}

/// The movements of one medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockCard {
    /// One page of movements, newest first.
    pub entries: Vec<CardEntry>,
    /// The `offset` of the next page, if there is one.
    pub next: Option<usize>,
}

/// One movement of one batch at one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
#[schemars(rename = "StockCardEntry")]
pub struct CardEntry {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The kind of movement, named like a column of the stock balance, such as `received` or `written_off`, or
    /// `batch_corrected`.
    pub kind: String,
    /// For `dispensed` stock that came back: `undo` or `return`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reversal: Option<SaleKind>,
    /// The code under which the batch is booked.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The ward's site number, or null for the store.
    pub ward: Option<u64>,
    /// The change of the stock. Negative if stock left.
    pub change: Quantity,
    /// The stock of this batch at this location afterwards.
    pub line_balance: Quantity,
    /// The stock of everything on the card afterwards. Null if its batches have different units.
    pub balance: Option<Quantity>,
    /// The person or client application, if this node knows it.
    pub staff: Option<String>,
    /// The second person who confirmed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub countersigner: Option<String>,
    /// The number of its journal entry, for a write-off or a return. `POST /v1/stock/reverse` takes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub removal: Option<u64>,
    /// The supplier and the delivery note, or the reason.
    pub document: Option<String>,
}

/// A period of a controlled medicine's register.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ControlledRegister")]
#[non_exhaustive]
pub struct Register {
    /// The stock at the start. Null if its batches have different units.
    pub opening: Option<Quantity>,
    /// The movements, oldest first.
    pub entries: Vec<RegisterEntry>,
}

/// One line of a register.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RegisterEntry {
    /// The movement.
    pub movement: CardEntry,
    /// Its time in the node's time zone, `YYYY-MM-DD HH:MM`.
    pub local_time: String,
    /// The batch's expiry date.
    pub expiry: Option<String>,
    /// The marketing authorisation holder.
    pub manufacturer: String,
    /// The rests of this dispensing that were destroyed.
    pub discarded: Vec<DiscardedRest>,
    /// The patients, if they were requested and have not been erased.
    pub recipients: Vec<RegisterRecipient>,
}

/// The patient of a dispensing, an undo or a return.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RegisterRecipient {
    /// The `name` and `identifier` of the FHIR `Patient`.
    pub patient: serde_json::Value,
    /// The prescription's number.
    pub prescription: Option<String>,
    /// The prescriber's name.
    pub prescriber: Option<String>,
}

/// The questions that wait for a pharmacist.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockTasks {
    /// The tasks. Each ends when its cause is gone.
    pub tasks: Vec<StockTask>,
}

/// One question for a pharmacist.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockTask {
    /// The question.
    pub kind: TaskKind,
    /// The product's code.
    pub product: Option<String>,
    /// The product's names.
    pub names: Option<BilingualNames>,
    /// The batch number.
    pub lot: Option<String>,
    /// The other code, the similar batch number, the manufacturer's name, the order's number or the letter's ID.
    pub other: Option<String>,
    /// The name, of the product or in the letter, whose generic name settles the task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unidentified_name: Option<String>,
}

/// The kind of a task, with the call that settles it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "StockTaskKind")]
#[non_exhaustive]
pub enum TaskKind {
    /// A batch's number is similar to a restricted one: enter a recall notice, or call `POST /v1/lots/distinct`.
    SimilarLot,
    /// Two codes look like one medicine: `POST /v1/medicines/link`.
    Duplicate,
    /// The hospital is registered as the manufacturer of another company's medicine: `POST /v1/medicines/give-up`.
    OwnedByMistake,
    /// An order is past its due date: ask the supplier, or cancel it.
    OverdueOrder,
    /// Packs cannot be split, because their size is unknown: `POST /v1/medicines/change`.
    UnknownPackSize,
    /// A recall letter may be about this product too: `POST /v1/recalls/letters/{id}/amend`.
    PossibleRecall,
    /// A product cannot be told from a letter's medicine. Give the generic name of `unidentified_name` with
    /// `POST /v1/recalls/synonyms`, or amend the letter.
    UnidentifiedMedicine,
    /// Two linked codes differ in name, strength or form: `POST /v1/medicines/link?confirm=true`, or separate them.
    UnconfirmedLink,
    /// The medicines of the mapped code `other` differ: `POST /v1/prescription-codes?confirm=true`.
    UnconfirmedMapping,
    /// Prescriptions are checked, and nobody has chosen `prescription_days`: `POST /v1/settings`.
    PrescriptionValidity,
    /// A correction has left a batch's stock uncertain. Count it at the ward that `other` names, or else in the store.
    Recount,
    /// A batch has the pack size `other`, which is not its medicine's: `POST /v1/stock/convert`.
    PackSizeDiffers,
    /// The box `other` left another medicine's counted stock. Link its code again, then `POST /v1/packs/correct-batch`.
    WrongLink,
    /// A batch is on its way under the order `other`, and a receipt has it without an order: `POST /v1/goods-in/{number}/correct`.
    ReceiptWithoutOrder,
    /// The other party of the order `other` has this batch under another number. One of them must correct its entry.
    BatchDisputed,
    /// The seller of the order `other` has taken back packs that are still on the buyer's books.
    CountedTwice,
    /// The buyer of the order `other` has received more packs than the seller has shipped by count.
    UnshippedReceipt,
}

/// The moves between a member's locations in a period.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Transfers {
    /// The number of transfers on all pages.
    pub total: usize,
    /// One page of transfers, newest first.
    pub transfers: Vec<Transfer>,
}

/// The goods that one request moved to one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
#[schemars(rename = "StockTransfer")]
pub struct Transfer {
    /// The number for its slip: `L` and the event's log index, or `J` and the number of its first journal entry.
    pub number: String,
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The person or client application, if this node knows it.
    pub staff: Option<String>,
    /// The site number of the ward that got the goods, or null for the store.
    pub to: Option<u64>,
    /// The goods.
    pub lines: Vec<TransferLine>,
}

/// The quantity of one batch that left one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
#[schemars(rename = "StockTransferLine")]
pub struct TransferLine {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The batch's expiry date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The site number of the ward that it left, or null for the store.
    pub from: Option<u64>,
    /// The quantity.
    pub quantity: Quantity,
}
