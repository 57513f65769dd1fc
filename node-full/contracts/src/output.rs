//! The result of a run, built from the operations that the contract emits.

use crate::{EntryPoint, json};
use medproof_contract::{FromValue, Message, NewOrder, Value, abi::Operation};
use medproof_rules::contract::{ContractMessage, Notice, NoticeKind, Visibility};
use std::collections::BTreeMap;

/// The result of a run that did not fail. Nothing in it has taken effect yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunOutput {
    /// A ledger contract's refusal.
    pub refusal: Option<ContractMessage>,
    /// The notes and alerts, and a ledger contract's quarantines.
    pub notices: Vec<Notice>,
    /// A node contract's actions.
    pub actions: Vec<Action>,
    /// The values to store.
    pub writes: BTreeMap<(Visibility, String), Vec<u8>>,
    /// The answer to a query.
    pub answer: Value,
}

/// An event that a node contract wants its member to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// The contract's name for the action. The node acts only once on each key.
    pub key: String,
    /// The contract's reason.
    pub reason: ContractMessage,
    /// The action.
    pub kind: ActionKind,
}

/// The actions of node contracts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionKind {
    /// Places an order.
    Order(NewOrder),
    /// Calls the contract's ledger part with this argument.
    Call(Value),
    /// Quarantines the member's packs of one lot.
    Quarantine {
        /// The product's code.
        product: String,
        /// The lot number.
        lot: String,
    },
}

impl ActionKind {
    /// Returns the action's name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Order(_) => "order",
            Self::Call(_) => "call",
            Self::Quarantine { .. } => "quarantine",
        }
    }
}

impl RunOutput {
    /// Adds an operation. Fails if it is invalid, or not allowed in this entry point.
    pub(crate) fn add(&mut self, entry: EntryPoint, operation: Operation) -> Result<(), String> {
        use EntryPoint::{Event, Node, Query};
        let Operation { kind, message, key, data } = operation;
        if kind == "panic" {
            let line = message.values.first().map(|(_, line)| text(line)).unwrap_or_default();
            return Err(format!("it panicked at {key:.200}:{line:.10} {:.200}", message.key).trim_end().to_owned());
        }
        let message = convert(message)?;
        match (kind.as_str(), entry) {
            ("answer", Query) => self.answer = data,
            ("refuse", Event) => self.refusal = Some(message),
            ("note", Event | Node) => self.notices.push(Notice { kind: NoticeKind::Note, message }),
            ("alert", Event | Node) => self.notices.push(Notice { kind: NoticeKind::Alert, message }),
            ("alert-regulator", Event) => self.notices.push(Notice { kind: NoticeKind::RegulatorAlert, message }),
            ("quarantine", Event) => self.notices.push(Notice { kind: NoticeKind::Quarantine, message }),
            ("quarantine", Node) => {
                let (product, lot) = lot_of(&message).ok_or("a quarantine names no lot")?;
                let (key, product, lot) = (format!("{product}/{lot}"), product.to_owned(), lot.to_owned());
                self.add_action(key, message, ActionKind::Quarantine { product, lot })?;
            }
            ("order", Node) => {
                let order = NewOrder::from_value(data).ok_or("an order is malformed")?;
                self.add_action(key, message, ActionKind::Order(order))?;
            }
            ("call", Node) => self.add_action(key, message, ActionKind::Call(data))?,
            _ => return Err(format!("`{kind:.40}` is not available in `{}`", entry.name())),
        }
        Ok(())
    }

    fn add_action(&mut self, key: String, reason: ContractMessage, kind: ActionKind) -> Result<(), String> {
        if !(1..=MAX_TEXT_BYTES).contains(&key.len()) {
            return Err(format!("an action's key must have 1 to {MAX_TEXT_BYTES} bytes"));
        }
        self.actions.push(Action { key, reason, kind });
        Ok(())
    }
}

/// Returns the product and lot that a message is about.
pub(crate) fn lot_of(message: &ContractMessage) -> Option<(&str, &str)> {
    let value = |name| message.values.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str());
    value("product").zip(value("lot"))
}

fn convert(message: Message) -> Result<ContractMessage, String> {
    let values: Vec<_> = message.values.iter().map(|(name, value)| (name.clone(), text(value))).collect();
    let texts = values.iter().flat_map(|(name, value)| [name, value]).chain([&message.key]);
    if values.len() > MAX_VALUES || texts.into_iter().any(|text| text.len() > MAX_TEXT_BYTES) {
        return Err(format!("a message can have {MAX_VALUES} values of {MAX_TEXT_BYTES} bytes"));
    }
    Ok(ContractMessage { key: message.key, values })
}

fn text(value: &Value) -> String {
    if let Value::Text(text) = value { text.clone() } else { json::from_value(value).to_string() }
}

const MAX_VALUES: usize = 16;
const MAX_TEXT_BYTES: usize = 255;
