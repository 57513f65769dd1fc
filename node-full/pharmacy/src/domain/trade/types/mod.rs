//! Trades: orders, confirmations, sales, despatch advices, deliveries, discrepancies.

pub mod orders;

use clap::ValueEnum;
use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// A trade step taken by the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewStep")]
pub struct NewTradeStep {
    /// The kind of step.
    pub step: TradeStepKind,
    /// The other party's member ID.
    pub counterparty: u32,
    /// The id of the step that this one follows.
    pub follows: Option<String>,
    /// The ID to give this step (64 random hexadecimal digits). Set it if goods were already shipped under that ID;
    /// otherwise the node generates one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trade: Option<String>,
    /// The document: lines, volumes, whatever the two parties agreed on.
    pub document: Value,
}

/// The kinds of trade step, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Step")]
pub enum TradeStepKind {
    /// The buyer orders.
    Order,
    /// The seller confirms.
    Confirmation,
    /// The seller sells.
    Sale,
    /// The seller announces a shipment.
    DespatchAdvice,
    /// The buyer reports what arrived.
    Delivery,
    /// The buyer reports a discrepancy.
    Discrepancy,
}

/// A recorded trade step.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "TakenStep")]
pub struct RecordedTradeStep {
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: LedgerReceipt,
    /// Its id, which the next step refers to.
    pub trade: String,
    /// The commitment to its document.
    pub document: Option<String>,
}

/// A page of trade steps, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Trades")]
pub struct TradeStepPage {
    /// The steps on this page.
    pub steps: Vec<TradeStep>,
    /// The `before` value for the next page; null on the last page.
    pub next: Option<u64>,
}

/// A step of a trade.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct TradeStep {
    /// Its index in the log.
    pub index: u64,
    /// The kind of step.
    pub step: Option<String>,
    /// Its day, `YYYY-MM-DD`.
    pub day: String,
    /// The acting member.
    pub member: u32,
    /// The other party.
    pub counterparty: u32,
    /// Its id.
    pub trade: String,
    /// The id of the step that it follows.
    pub follows: Option<String>,
    /// Its documents.
    pub documents: Vec<TradeDocument>,
}

/// A document of a trade.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "KeptDocument")]
pub struct TradeDocument {
    /// The commitment stored on the ledger.
    pub commitment: String,
    /// The document, if this node has it.
    pub document: Option<Value>,
}

/// A comparison of a delivery with its despatch advice.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Delivery")]
pub struct DeliveryReport {
    /// The id of the despatch advice.
    pub advice: Option<String>,
    /// The sending members.
    pub from: Vec<u32>,
    /// The number of packs sent.
    pub advised: usize,
    /// The number of sent packs that were scanned.
    pub arrived: usize,
    /// The number of scanned packs that match the ledger.
    pub agreed: usize,
    /// Packs that were sent but not scanned.
    pub missing: Vec<Map<String, Value>>,
    /// Scanned items that were not sent, each with the reason.
    pub over: Vec<Value>,
    /// Packs whose printed data differs from the ledger, each with the reason.
    pub misaligned: Vec<Value>,
}
