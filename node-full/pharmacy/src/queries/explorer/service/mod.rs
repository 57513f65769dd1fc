//! Reads blocks and events for the explorer.
//!
//! Anyone gets what headers, certificates and tiles already publish. Staff also get the validators' names and the
//! contents of their own member's events.

mod blocks;
pub mod events;
pub mod hashes;

use medproof_basics::caller::Caller;
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::permission::EVENT_READERS;
use medproof_store::StoreView;

/// One caller's view of the ledger at one height. Its methods block on the store.
pub struct Reader<'a> {
    node: &'a Node,
    view: StoreView,
    /// The member whose events the caller may read.
    member: Option<MemberId>,
}

impl<'a> Reader<'a> {
    /// Opens the newest state for `caller`, or for the public.
    pub fn new(node: &'a Node, caller: Option<&Caller>) -> Self {
        let staff = caller.filter(|caller| caller.staff.iter().any(|role| EVENT_READERS.contains(role)));
        Self { node, view: node.view(), member: staff.map(|caller| caller.member) }
    }
}
