//! Steps of trades: the ledger has the commitment to a document, and the node keeps the document.

use super::{call::Call, documents, services::Services};
use crate::{
    api::{code::Code, problem::Problem},
    ledger::pool::Receipt,
};
use medproof_rules::body::{Act, Body};
use serde_json::Value;

/// Keeps the document of a step and sends the step. A document whose step may still get to the ledger stays.
pub(crate) async fn take(services: &Services, call: &Call<'_>, act: Act, document: &Value) -> Result<Receipt, Problem> {
    let commitment = documents::keep(&*services.rows, document)?;
    let body = Body::new(call.id, act).with_documents(vec![commitment]);
    let sent = call.send(services, body, None).await;
    if sent.as_ref().is_err_and(|problem| never_gets_there(services, problem)) {
        documents::forget(&*services.rows, &commitment)?;
    }
    sent
}

/// Whether a step that was not taken can never be: where other validators have it, one of them may take what this node
/// refused, on a state of theirs that is newer.
fn never_gets_there(services: &Services, problem: &Problem) -> bool {
    match problem.known() {
        Some(Code::NodeStopped | Code::NodeQuorum | Code::NodeSlow) => false,
        Some(Code::Rule(_)) => services.node.is_alone(),
        _ => true,
    }
}
