//! Logins without a password, for the start page of `medproof demo`.

use super::{login::logged_in, token::issuer};
use crate::{
    api::{names::parameter, problem::Problem},
    audit::service::AuditLog,
};
use medproof_basics::{caller::Caller, clock::Clock};
use medproof_ledger::node::Node;
use std::{collections::BTreeMap, sync::Arc};
use tokio::task::block_in_place;

/// The identities that a demonstration's visitor can take, by name. No value exists for a production chain.
#[derive(Clone, Debug)]
pub struct DemoLogins(Arc<BTreeMap<String, Caller>>);

impl DemoLogins {
    /// Offers `callers` on `node`. Returns `None` unless the node's chain is a demonstration chain.
    pub fn new(node: &Node, callers: BTreeMap<String, Caller>) -> Option<Self> {
        node.genesis().demo.then(|| Self(Arc::new(callers)))
    }

    /// Issues a token for the identity `role`, and records the login in the audit log.
    pub fn log_in(&self, node: &Node, audit: &AuditLog, role: &str) -> Result<String, Problem> {
        let caller = self.0.get(role).ok_or_else(|| parameter("role"))?;
        block_in_place(|| {
            audit.record(logged_in(node, caller), Vec::new())?;
            Ok(issuer(node)?.issue(caller, Clock::wall().now(), TOKEN_LIFETIME_HOURS)?)
        })
    }
}

/// Lifetime of a token. It is short, because a token outlives the demonstration that issued it.
const TOKEN_LIFETIME_HOURS: u8 = 1;
