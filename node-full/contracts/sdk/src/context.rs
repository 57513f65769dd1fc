//! A contract's access to its parameters, its state and the host.

use crate::{
    Day, Event, FromValue, Message, NewOrder, Outcome, Snapshot, Value,
    abi::{self, Input, Operation},
};
use alloc::string::String;
use core::mem::ManuallyDrop;

/// The environment of one run.
#[derive(Debug)]
pub struct Context {
    member: u32,
    today: Day,
    parameters: Value,
}

impl Context {
    /// Returns the member for which the contract runs.
    pub const fn member(&self) -> u32 {
        self.member
    }

    /// Returns the current day. On the ledger, this is the day of the block.
    pub const fn today(&self) -> Day {
        self.today
    }

    /// Returns a parameter. Fails the run if it has another type; read an optional one as an `Option`.
    #[track_caller]
    pub fn parameter<T: FromValue>(&self, name: &str) -> T {
        convert(self.parameters.get(name).cloned().unwrap_or_default())
    }

    /// Returns a private value. A contract that replaces another one inherits its values.
    #[track_caller]
    pub fn get<T: FromValue>(&self, key: &str) -> Option<T> {
        convert(stored(abi::PRIVATE, key))
    }

    /// Stores a private value of at most 900 bytes. On the ledger, every member can read it, but the public cannot.
    pub fn set(&mut self, key: &str, value: impl Into<Value>) {
        host::set(abi::PRIVATE, key, &value.into().to_bytes());
    }

    /// Stores a public text of 1 to 900 bytes. Anybody who knows the key can get it with a proof. Ledger only.
    pub fn publish(&mut self, key: &str, text: &str) {
        host::set(abi::PUBLIC, key, text.as_bytes());
    }

    /// Returns a private value of this contract's ledger part. Node only.
    #[track_caller]
    pub fn ledger_get<T: FromValue>(&self, key: &str) -> Option<T> {
        convert(stored(abi::LEDGER, key))
    }

    /// Adds a line to the contract's activity.
    pub fn note(&mut self, message: Message) {
        emit("note", message, "", Value::Null);
    }

    /// Raises an alert for the member's staff.
    pub fn alert(&mut self, message: Message) {
        emit("alert", message, "", Value::Null);
    }

    /// Raises an alert for the regulators, if the event is recorded. Ledger only.
    pub fn alert_regulator(&mut self, message: Message) {
        emit("alert-regulator", message, "", Value::Null);
    }

    /// Quarantines the packs of the lot that the message is [about](Message::about). A ledger contract can do so for
    /// the items that its event receives or registers, and a node contract for the member's stock.
    pub fn quarantine(&mut self, message: Message) {
        emit("quarantine", message, "", Value::Null);
    }

    /// Places or proposes an order. The node acts only once on each `key`. Node only.
    pub fn order(&mut self, key: &str, order: NewOrder, reason: Message) {
        emit("order", reason, key, order.into());
    }

    /// Sends or proposes a call to this contract's ledger part. The node acts only once on each `key`. Node only.
    pub fn call(&mut self, key: &str, argument: impl Into<Value>, reason: Message) {
        emit("call", reason, key, argument.into());
    }

    #[doc(hidden)]
    pub fn on_event(handler: fn(&mut Self, &Event) -> Outcome) {
        let (context, event) = &mut *Self::load();
        if let Err(message) = handler(context, event) {
            emit("refuse", message, "", Value::Null);
        }
    }

    #[doc(hidden)]
    pub fn on_node(handler: fn(&mut Self, &Snapshot)) {
        let (context, snapshot) = &mut *Self::load();
        handler(context, snapshot);
    }

    #[doc(hidden)]
    pub fn on_query(handler: fn(&Self, &str, Value) -> Value) {
        let (context, (name, argument)) = &*Self::load::<(String, Value)>();
        emit("answer", Message::default(), "", handler(context, name, argument.clone()));
    }

    /// Reads the input. It is never dropped, because the memory is discarded after the run.
    fn load<T: FromValue>() -> ManuallyDrop<(Self, T)> {
        let Input { member, today, parameters, data } = convert(Value::from_bytes(&host::input()).unwrap_or_default());
        ManuallyDrop::new((Self { member, today, parameters }, convert(data)))
    }
}

#[track_caller]
#[expect(clippy::panic, reason = "a panic ends the run, and the host reports the caller's line")]
fn convert<T: FromValue>(value: Value) -> T {
    let Some(converted) = T::from_value(value) else { panic!("the value is missing or has another type") };
    converted
}

fn stored(scope: u32, key: &str) -> Value {
    Value::from_bytes(&host::get(scope, key)).unwrap_or_default()
}

pub(crate) fn emit(kind: &str, message: Message, key: &str, data: Value) {
    host::emit(&Value::from(Operation { kind: kind.into(), message, key: key.into(), data }).to_bytes());
}

#[cfg(target_arch = "wasm32")]
use crate::runtime as host;

/// Placeholders that let editors and linters check a contract on other targets. Only WebAssembly can run one.
#[cfg(not(target_arch = "wasm32"))]
mod host {
    use alloc::vec::Vec;

    pub(super) fn input() -> Vec<u8> {
        no_host()
    }

    pub(super) fn get(_scope: u32, _key: &str) -> Vec<u8> {
        no_host()
    }

    pub(super) fn set(_scope: u32, _key: &str, _value: &[u8]) {
        no_host()
    }

    pub(super) fn emit(_operation: &[u8]) {
        no_host()
    }

    fn no_host() -> ! {
        unreachable!("contracts run only as WebAssembly; use `medproof contract test`")
    }
}
