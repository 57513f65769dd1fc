//! Signs and submits members' events, once for each request.

pub mod actor;
pub mod call;
pub mod in_flight;
pub mod network;
pub mod outbox;
pub mod role;
pub mod types;
pub mod unpacking;

use self::{in_flight::InFlightEvents, outbox::Outbox};
use medproof_ledger::node::Node;

/// A node together with the state that sending its members' events needs.
#[derive(Clone, Copy)]
pub struct Submitter<'a> {
    /// The node.
    pub node: &'a Node,
    /// The events that are not in a block yet.
    pub sent: &'a InFlightEvents,
    /// The events that wait for a quorum.
    pub outbox: &'a Outbox,
}
