//! Submits the events of an import plan.

use super::{plan::ImportPlan, step::ImportStep};
use futures_util::{StreamExt, stream};
use medproof_basics::code::Code;
use medproof_core::{hash::Digest, header::Height};
use medproof_platform::{
    api::problem::Problem,
    submit::{
        Submitter,
        call::{MemberRequest, RETRY_S, commit_timeout},
    },
};
use medproof_rules::body::{EventBody, idempotency};
use sha2::{Digest as _, Sha256};

/// The result of an import.
pub(crate) struct ImportResult {
    /// Number of products, lots and packs that the ledger accepted.
    pub(crate) counts: [usize; 3],
    /// The height of the newest block that contains one of the accepted events.
    pub(crate) height: Height,
    /// The row number and error of each rejected event.
    pub(crate) refused: Vec<(u32, Problem)>,
}

/// Submits a plan's events: products first, then lots, then packs.
pub(super) async fn register(
    submitter: Submitter<'_>,
    request: &MemberRequest<'_>,
    plan: &ImportPlan,
) -> Result<ImportResult, Problem> {
    let mut registered = ImportResult { counts: [0; 3], height: Height(0), refused: Vec::new() };
    let mut counts = [0; 3];
    for (wave, done) in plan.steps().into_iter().zip(&mut counts) {
        *done = send_all(submitter, request, wave, &mut registered).await?;
    }
    Ok(ImportResult { counts, ..registered })
}

/// Submits events that do not depend on each other, and returns the number of entries that the ledger accepted.
pub(super) async fn send_all(
    submitter: Submitter<'_>,
    request: &MemberRequest<'_>,
    steps: Vec<ImportStep>,
    registered: &mut ImportResult,
) -> Result<usize, Problem> {
    let mut done = 0;
    let mut sent = stream::iter(steps).map(|step| send(submitter, request, step)).buffer_unordered(MAX_IN_FLIGHT);
    while let Some((row, sent)) = sent.next().await {
        match sent {
            Ok((count, at)) => {
                done += count;
                registered.height = registered.height.max(at);
            }
            // Stop on a server error. The user can import the same list again to submit the remaining events.
            Err(problem) if problem.is_server_error() => return Err(problem),
            Err(problem) => registered.refused.push((row, problem)),
        }
    }
    Ok(done)
}

/// Signs and sends one event. If the import is retried while the event is pending, the same event is reused.
async fn send(
    submitter: Submitter<'_>,
    request: &MemberRequest<'_>,
    step: ImportStep,
) -> (u32, Result<(usize, Height), Problem>) {
    let ImportStep { row, count, act } = step;
    let sent = async {
        let member = request.caller.member;
        let mut body = EventBody::new(Digest::ZERO, act);
        body.idempotency = idempotency(member, &Sha256::digest(body.to_bytes()).into(), b"import");
        let kind = body.kind();
        let role = request.role(submitter.node, kind, None)?;
        let sent = submitter.sent.send(submitter.node, (member, role), &body, commit_timeout(submitter.node)).await;
        let receipt = sent.map_err(|error| match error.code() {
            Code::NodeQuorum | Code::NodeSlow | Code::NodeBusy => Problem::from(error).retry_after_s(RETRY_S),
            _ => Problem::from(error).of_kind(kind),
        })?;
        Ok((count, receipt.height))
    };
    (row, sent.await)
}

/// Maximum number of events in flight.
const MAX_IN_FLIGHT: usize = 32;
