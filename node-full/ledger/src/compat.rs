//! Deprecated names from earlier releases. New code must not use them.

use crate::{
    author::EventSigner,
    genesis_file::Role,
    health::NodeCondition,
    index::LedgerIndex,
    network_file::NetworkConfigFile,
    node::Node,
    pool::{BundleOutcome, EventBundle, EventPool, EventReceipt},
};
use medproof_basics::{error::Result, folder::DataFolder};
use medproof_core::{event::EventHeader, hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_rules::body::Act;

#[doc(hidden)]
impl NodeCondition {
    #[deprecated(note = "renamed to `is_healthy`")]
    pub const fn is_well(self) -> bool {
        self.is_healthy()
    }
}

#[doc(hidden)]
impl EventSigner {
    #[deprecated(note = "renamed to `release_counter`")]
    pub fn give_back(&self, head: &EventHeader) {
        self.release_counter(head)
    }
}

#[doc(hidden)]
impl<'a> LedgerIndex<'a> {
    #[deprecated(note = "renamed to `find_by_request`")]
    pub fn of_call(&self, member: MemberId, call: &Digest) -> Result<Option<LeafIndex>> {
        self.find_by_request(member, call)
    }
}

#[doc(hidden)]
impl NetworkConfigFile {
    #[deprecated(note = "renamed to `load_from_folder`")]
    pub fn kept(folder: &DataFolder) -> Result<Option<Self>> {
        Self::load_from_folder(folder)
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated(note = "renamed to `submit_bundle`")]
    pub async fn hand_in(&self, bundle: EventBundle) -> Result<BundleOutcome> {
        self.submit_bundle(bundle).await
    }

    #[deprecated(note = "renamed to `submit_act`")]
    pub async fn deed(&self, member: MemberId, role: Role, act: Act) -> Result<EventReceipt> {
        self.submit_act(member, role, act).await
    }
}

#[doc(hidden)]
impl EventPool {
    #[deprecated(note = "renamed to `wait_for_events`")]
    pub async fn some(&self) {
        self.wait_for_events().await
    }
}
