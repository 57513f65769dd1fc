//! First-run set-up: a one-time link with which a browser creates the first administrator.

use super::login::{logged_in, start_session};
use crate::{
    platform::{
        audit::service::AuditEntry,
        auth::types::{account::Session, setup::SetupRequest},
    },
    services::Services,
};
use medproof_basics::{error::Result, folder};
use std::fs;
use tokio::task::block_in_place;

/// Opens the set-up and returns its link, which is also saved in a file that only the node's user can read. `address`
/// is the node's URL. Returns `None` if the node has an account, or signs for no member.
pub fn open(services: &Services, address: &str) -> Result<Option<String>> {
    remove_link(services);
    let node = &services.node;
    if !node.author().members().contains(&node.config().member.id()) {
        return Ok(None);
    }
    let Some(code) = services.accounts.open_setup()? else { return Ok(None) };
    // Browsers do not send a URL's fragment, so the code stays out of proxies' logs.
    let link = format!("{address}/console/#/setup?code={code}");
    folder::write_private(&node.folder().setup_link(), format!("{link}\n").as_bytes())?;
    Ok(Some(link))
}

/// Removes the file with the link. Errors are ignored, because the code in a leftover file no longer works.
pub fn remove_link(services: &Services) {
    let _ = fs::remove_file(services.node.folder().setup_link());
}

/// Creates the first administrator and logs them in.
pub(crate) async fn complete(services: &Services, request: &SetupRequest) -> Result<Session> {
    let user = services.accounts.add_first(services.node.config().member.id(), request).await;
    let user = user.inspect_err(|error| services.audit.refused("", ACTION, error.code().as_str()))?;
    remove_link(services);
    let entry = AuditEntry { action: ACTION.into(), ..logged_in(services, &user.caller) };
    block_in_place(|| services.audit.record(entry, Vec::new()))?;
    start_session(services, &user)
}

/// The `action` value of set-up entries in the audit log.
const ACTION: &str = "POST /v1/setup";
