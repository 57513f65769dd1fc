//! First-run set-up: a one-time link with which a browser creates the first administrator.

use super::{
    accounts::AccountStore,
    login::{logged_in, start_session},
};
use crate::{
    audit::service::{AuditEntry, AuditLog},
    auth::types::{account::Session, setup::SetupRequest},
};
use medproof_basics::{error::Result, folder};
use medproof_ledger::node::Node;
use std::fs;
use tokio::task::block_in_place;

/// Opens the set-up and returns its link, which is also saved in a file that only the node's user can read. `address`
/// is the node's URL. Returns `None` if the node has an account, or signs for no member.
pub fn open(node: &Node, accounts: &AccountStore, address: &str) -> Result<Option<String>> {
    remove_link(node);
    if !node.author().members().contains(&node.config().member.id()) {
        return Ok(None);
    }
    let Some(code) = accounts.open_setup()? else { return Ok(None) };
    // Browsers do not send a URL's fragment, so the code stays out of proxies' logs.
    let link = format!("{address}/console/#/setup?code={code}");
    folder::write_private(&node.folder().setup_link(), format!("{link}\n").as_bytes())?;
    Ok(Some(link))
}

/// Removes the file with the link. Errors are ignored, because the code in a leftover file no longer works.
pub fn remove_link(node: &Node) {
    let _ = fs::remove_file(node.folder().setup_link());
}

/// Creates the first administrator and logs them in.
pub async fn complete(
    node: &Node,
    audit: &AuditLog,
    accounts: &AccountStore,
    request: &SetupRequest,
) -> Result<Session> {
    let user = accounts.add_first(node.config().member.id(), request).await;
    let user = user.inspect_err(|error| audit.refused("", ACTION, error.code().as_str()))?;
    remove_link(node);
    let entry = AuditEntry { action: ACTION.into(), ..logged_in(node, &user.caller) };
    block_in_place(|| audit.record(entry, Vec::new()))?;
    start_session(node, audit, accounts, &user)
}

/// The `action` value of set-up entries in the audit log.
const ACTION: &str = "POST /v1/setup";
