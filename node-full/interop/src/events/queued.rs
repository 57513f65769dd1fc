//! Converts queued outbox events for the API, and raises alerts for queued events that the ledger rules reject.

use medproof_basics::{
    alert::storage::Alert,
    db::Transaction,
    error::{NodeError, Result},
    keyring::to_hex,
};
use medproof_core::{event::Event, header::UnixMillis};
use medproof_pharmacy::{
    domain::{restrictions::handed_over, scanned::item_name, suspects::service as suspects},
    workflows::packs::types::WaitingEvent,
};
use medproof_platform::submit::{Submitter, outbox::items};
use serde_json::json;

/// Retries the queued events and raises an alert for each one that the rules reject.
pub async fn retry_outbox(submitter: Submitter<'_>) -> Result {
    let alert = |tx: &Transaction<'_>, event: &Event, error: &NodeError| {
        let mut alert =
            Alert::new("outbox", error.code().as_str(), submitter.node.clock().now(), json!(view(event, None)))?;
        suspects::refused_in_outbox(submitter.node, tx, event, &mut alert)?;
        handed_over::queue_event(tx, event)?;
        alert.for_member(event.head().member).save(tx)
    };
    submitter.outbox.retry(alert).await.map(|_| ())
}

/// Returns the API view of a queued event, with the time it was queued if known.
pub fn view(event: &Event, since: Option<UnixMillis>) -> WaitingEvent {
    let head = event.head();
    WaitingEvent {
        event: to_hex(&head.id().0),
        kind: head.kind.0,
        member: head.member.0,
        items: items(event).into_iter().map(|item| item_name(&item.into())).collect(),
        since_ms: since.map(|since| since.0),
    }
}
