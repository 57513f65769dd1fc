//! Requests and responses about contracts.

use crate::domain::trade::types::orders::{OrderLine, Supplier};
pub use medproof_contracts::{Manifest, manifest::BilingualText};
pub use medproof_platform::contract_log::types::{ActivityEntry, ActivityKind};
use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The contracts that concern the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractList {
    /// The contracts that the member has switched on.
    pub contracts: Vec<Contract>,
    /// The ledger contracts that only other members follow. Those that are shared can be followed.
    pub others: Vec<Contract>,
    /// The code that can be switched on: standard, published, or stored on this node.
    pub available: Vec<ContractCode>,
}

/// A contract: code with parameters and state.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Contract {
    /// Its ID: a number such as `3` on the ledger, or `n3` for a node contract.
    pub id: String,
    /// Its code.
    pub code: ContractCode,
    /// Its status for the caller's member.
    pub status: ContractStatus,
    /// Its parameters, by name.
    pub parameters: Value,
    /// The member that created it.
    pub owner: u32,
    /// Whether other members may follow it.
    pub is_shared: bool,
    /// The members that follow it.
    pub followers: Vec<u32>,
    /// The contract that it replaced.
    pub predecessor: Option<String>,
    /// The number of its runs. On the ledger, only accepted events count.
    pub runs: u64,
    /// The settings of a node contract; null for a ledger contract.
    pub node: Option<NodeContractSettings>,
}

/// The status of a contract for one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ContractStatus {
    /// It runs for the member.
    InForce,
    /// The member has not switched it on, or has switched it off.
    Off,
    /// The member has switched it on, but its code is frozen.
    Frozen,
}

/// The settings of a node contract.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct NodeContractSettings {
    /// Whether it acts without asking a person first.
    pub is_automatic: bool,
    /// Maximum number of actions that it sends by itself in one day. Further ones become proposals.
    pub daily_limit: u32,
    /// The number of actions that it has sent by itself today.
    pub sent_today: u32,
    /// The ID of its part on the ledger, if it has one.
    pub ledger_part: Option<String>,
}

/// A contract's WebAssembly module.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractCode {
    /// Its SHA-256 hash.
    pub hash: String,
    /// Its description; null if the module has no valid one.
    pub manifest: Option<Manifest>,
    /// Whether it ships with the node and needs no approval.
    pub is_standard: bool,
    /// Whether it is on the ledger.
    pub is_published: bool,
    /// Whether a regulator or the validators have frozen it.
    pub is_frozen: bool,
}

/// A module to publish.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewContractCode {
    /// The module, in base64.
    pub wasm: String,
}

/// The result of publishing, freezing or unfreezing code.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractCodeChange {
    /// The code as it is now.
    pub code: ContractCode,
    /// The approval request, if the validators must sign the change. Once they have, send it to `/v1/approvals`.
    pub approval: Option<Value>,
}

/// A request to freeze or unfreeze code.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FreezeRequest {
    /// Whether every contract with the code is skipped.
    pub is_frozen: bool,
}

/// A contract to switch on.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewContract {
    /// The code's name, or at least the first eight digits of its hash.
    pub code: String,
    /// The parameters, by name. Omitted ones get their defaults.
    #[serde(default)]
    pub parameters: Map<String, Value>,
    /// The ID of a contract in force that this one replaces, and whose state it inherits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<String>,
    /// Whether a node contract acts without asking a person first. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_automatic: Option<bool>,
    /// Maximum number of actions that a node contract sends by itself in one day, up to 10,000. The default is 20.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daily_limit: Option<u32>,
}

/// A call to a ledger contract.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewContractCall {
    /// The argument: any JSON without fractions.
    #[serde(default)]
    pub argument: Value,
}

/// The result of a call.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractCallResult {
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: LedgerReceipt,
}

/// A question to a contract.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContractQueryRequest {
    /// The name of one of the contract's queries.
    pub name: String,
    /// The query's parameters, by name.
    #[serde(default)]
    pub parameters: Map<String, Value>,
}

/// A contract's answer. This node computed it, and it has no proof.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractAnswer {
    /// The answer.
    pub answer: Value,
}

/// A page of a contract's stored values.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractState {
    /// The values, including the private ones that the contract inherits.
    pub values: Vec<ContractValue>,
    /// Whether more values follow.
    pub has_more: bool,
}

/// A stored value.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractValue {
    /// Its key.
    pub key: String,
    /// The value. A public one is a text.
    pub value: Value,
    /// Whether anybody who knows the key can get it with a proof.
    pub is_public: bool,
}

/// A page of what a contract did, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractActivity {
    /// The entries.
    pub entries: Vec<ActivityEntry>,
    /// Whether older entries follow.
    pub has_more: bool,
}

/// The open proposals of the member's node contracts.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractProposalList {
    /// The proposals, oldest first.
    pub proposals: Vec<ContractProposal>,
}

/// An action of a node contract that waits for a person to accept or decline it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ContractProposal {
    /// Its number, unique for the member.
    pub number: u64,
    /// The contract's ID.
    pub contract: String,
    /// The contract's title.
    pub title: BilingualText,
    /// The time at which it was made, in Unix ms.
    pub time_ms: u64,
    /// The kind of action.
    pub action: ProposedAction,
    /// The contract's reason.
    pub text: BilingualText,
    /// The order that would be placed; null for other actions.
    pub order: Option<ProposedOrder>,
}

/// The kinds of action that a node contract can propose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ProposedAction {
    /// Place an order.
    Order,
    /// Call the contract's part on the ledger.
    Call,
    /// Quarantine packs.
    Quarantine,
}

/// An order that a node contract proposes.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ProposedOrder {
    /// The supplier.
    pub supplier: Supplier,
    /// The lines, with the prices of the last order to this supplier. Staff who may not read orders get no prices.
    pub lines: Vec<OrderLine>,
    /// The currency of the prices.
    pub currency: Option<String>,
}

/// A request to decline a proposal.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeclineRequest {
    /// The reason.
    pub reason: Option<String>,
}

/// A contract to try on the member's last 30 days. Exactly one of `code` and `wasm` is set.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewContractTrial {
    /// The name or hash of available code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// A module, in base64.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wasm: Option<String>,
    /// The parameters, by name.
    #[serde(default)]
    pub parameters: Map<String, Value>,
}

/// The result of a trial, which changes nothing.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
pub struct ContractTrial {
    /// The number of runs.
    pub runs: u64,
    /// What the contract would have done, oldest first.
    pub entries: Vec<ActivityEntry>,
    /// Whether the trial stopped early, after 1,000 entries or 20 seconds.
    pub is_truncated: bool,
}
