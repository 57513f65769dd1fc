//! Keeps a trade step from overtaking an earlier one that still waits for a block.
//!
//! A step is checked against the ledger, which lacks the waiting one. Staff who correct a request that got no answer
//! would otherwise record both versions.

use super::parties;
use futures_util::future::join_all;
use medproof_basics::code::Code;
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
};
use medproof_ledger::node::Node;
use medproof_platform::{
    api::problem::Problem,
    submit::call::{MemberRequest, commit_timeout},
};
use medproof_rules::body::{EventBody, TradeId, number};
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// Broadcasts the waiting steps again for a few seconds. Their requests have ended, and the validators may never have got them.
pub async fn resend(node: &Node) {
    let served = node.author().members();
    let is_waiting = |event: &Event| KINDS.contains(&event.head().kind) && served.contains(&event.head().member);
    let events = node.ledger().pool().single_events(is_waiting);
    // The outcome shows on the order.
    let _ = timeout(RESEND_TIMEOUT, join_all(events.into_iter().map(|event| node.submit(event)))).await;
}

/// Waits for the member's other steps of this kind that follow the same step. Fails if they are not recorded in time.
pub(super) async fn wait_for_others(
    node: &Node,
    call: &MemberRequest<'_>,
    kind: EventKind,
    follows: Option<TradeId>,
) -> Result<(), Problem> {
    let is_own = |event: &Event| {
        call.id != Digest::ZERO && EventBody::decode(kind, event.body()).is_ok_and(|body| body.idempotency == call.id)
    };
    let is_other = |event: &Event| {
        (event.head().member, event.head().kind) == (call.caller.member, kind)
            && parties::read(event).is_some_and(|(step, _)| step.follows == follows)
            && !is_own(event)
    };
    let start = Instant::now();
    while !node.ledger().pool().single_events(is_other).is_empty() {
        if start.elapsed() > MAX_WAIT.min(commit_timeout(node) / 2) {
            return Err(Problem::new(Code::RequestOrderStep)
                .because("invalid.step-pending")
                .advise("advice.step-pending"));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

const KINDS: [EventKind; 3] = [number::ORDER, number::CONFIRMATION, number::SALE];
const RESEND_TIMEOUT: Duration = Duration::from_secs(3);
const MAX_WAIT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
