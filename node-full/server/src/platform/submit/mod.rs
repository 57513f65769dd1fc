//! Signs and submits members' events, once for each request.

pub(crate) mod actor;
pub(crate) mod call;
pub mod in_flight;
pub(crate) mod network;
pub mod outbox;
pub mod role;
pub mod types;
pub(crate) mod unpacking;
