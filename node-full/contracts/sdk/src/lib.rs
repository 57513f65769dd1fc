//! The SDK for MedProof contracts.
//!
//! A contract has up to three entry points, which [`contract!`] exports:
//!
//! | entry point | runs | signature |
//! |---|---|---|
//! | `on_event` | on every validator, as part of an event | `fn(&mut Context, &Event) -> Outcome` |
//! | `on_node` | on one member's node, after an event or on a timer | `fn(&mut Context, &Snapshot)` |
//! | `on_query` | on one node, on request | `fn(&Context, &str, Value) -> Value` |
//!
//! The SDK has no dependencies and uses no floating-point numbers, which the host refuses. The host uses the same
//! types, so both sides share one encoding. Any change to this crate changes the bytes of the standard contracts.

#![no_std]

extern crate alloc;

pub mod abi;
mod context;
mod day;
mod event;
mod message;
#[cfg(target_arch = "wasm32")]
mod runtime;
mod snapshot;
mod value;

pub use alloc::{format, string::String, vec, vec::Vec};
pub use context::Context;
pub use day::Day;
pub use event::{Event, Lot};
pub use message::{Message, Outcome};
pub use snapshot::{Invoice, Line, NewOrder, Order, OrderLine, Snapshot, Stock, Supplier};
pub use value::{FromValue, Value};

/// Exports a contract's entry points, for example `contract!(on_event: check, on_query: answer)`.
#[macro_export]
macro_rules! contract {
    ($($entry:ident: $handler:path),+ $(,)?) => {$(
        #[cfg(target_arch = "wasm32")]
        const _: () = {
            #[unsafe(export_name = stringify!($entry))]
            extern "C" fn entry_point() {
                $crate::Context::$entry($handler);
            }
        };

        // Other targets only check the handler's type.
        #[cfg(not(target_arch = "wasm32"))]
        const _: fn() = || $crate::Context::$entry($handler);
    )+};
}

/// Defines a struct that converts to and from a [`Value::Map`]. A missing field gets its default.
#[macro_export]
macro_rules! record {
    ($(#[$meta:meta])* $visibility:vis struct $name:ident { $($(#[$about:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        $visibility struct $name { $($(#[$about])* $visibility $field: $type,)* }

        impl From<$name> for $crate::Value {
            fn from(record: $name) -> Self {
                Self::Map($crate::vec![$((stringify!($field).into(), record.$field.into()),)*])
            }
        }

        impl $crate::FromValue for $name {
            fn from_value(mut value: $crate::Value) -> Option<Self> {
                let $crate::Value::Map(_) = value else { return None };
                Some(Self { $($field: value.take_or_default(stringify!($field))?,)* })
            }
        }
    };
}
