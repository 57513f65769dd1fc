//! Deprecated names from earlier releases. New code must not use them.

use crate::{
    author::Author,
    genesis_file::Role,
    health::Condition,
    index::Index,
    network_file::NetworkFile,
    node::Node,
    pool::{Bundle, Outcome, Pool, Receipt},
};
use medproof_basics::{error::Result, folder::Folder};
use medproof_core::{event::EventHead, hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_rules::body::Act;

#[doc(hidden)]
impl Condition {
    #[deprecated(note = "renamed to `is_healthy`")]
    pub const fn is_well(self) -> bool {
        self.is_healthy()
    }
}

#[doc(hidden)]
impl Author {
    #[deprecated(note = "renamed to `release_counter`")]
    pub fn give_back(&self, head: &EventHead) {
        self.release_counter(head)
    }
}

#[doc(hidden)]
impl<'a> Index<'a> {
    #[deprecated(note = "renamed to `find_by_request`")]
    pub fn of_call(&self, member: MemberId, call: &Digest) -> Result<Option<LeafIndex>> {
        self.find_by_request(member, call)
    }
}

#[doc(hidden)]
impl NetworkFile {
    #[deprecated(note = "renamed to `load_from_folder`")]
    pub fn kept(folder: &Folder) -> Result<Option<Self>> {
        Self::load_from_folder(folder)
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated(note = "renamed to `submit_bundle`")]
    pub async fn hand_in(&self, bundle: Bundle) -> Result<Outcome> {
        self.submit_bundle(bundle).await
    }

    #[deprecated(note = "renamed to `submit_act`")]
    pub async fn deed(&self, member: MemberId, role: Role, act: Act) -> Result<Receipt> {
        self.submit_act(member, role, act).await
    }
}

#[doc(hidden)]
impl Pool {
    #[deprecated(note = "renamed to `wait_for_events`")]
    pub async fn some(&self) {
        self.wait_for_events().await
    }
}
