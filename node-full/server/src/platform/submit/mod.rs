//! Signs and submits members' events, once for each request.

pub(crate) mod actor;
pub(crate) mod call;
pub mod in_flight;
pub(crate) mod network;
pub mod outbox;
pub mod role;
pub mod types;
pub(crate) mod unpacking;

use self::{in_flight::InFlightEvents, outbox::Outbox};
use medproof_ledger::node::Node;

/// A node together with the state that sending its members' events needs.
#[derive(Clone, Copy)]
pub(crate) struct Submitter<'a> {
    /// The node.
    pub(crate) node: &'a Node,
    /// The events that are not in a block yet.
    pub(crate) sent: &'a InFlightEvents,
    /// The events that wait for a quorum.
    pub(crate) outbox: &'a Outbox,
}
