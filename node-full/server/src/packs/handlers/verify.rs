//! Verdicts for clients that cannot verify proofs themselves.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext, member_request},
        response,
    },
    packs::{service::verdicts::verdicts, types::ScannedItemInput},
};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_basics::code::Code;

/// Returns a verdict for each scan in the body. The `purpose` parameter defaults to `dispenser`.
pub(crate) async fn verify(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<ScannedItemInput> = request::json(&context, &bytes)?;
    let scans: Vec<String> = items.into_iter().map(ScannedItemInput::into_code).collect();
    let work = tokio::task::spawn_blocking(move || {
        let purpose = (context.text("purpose").unwrap_or("dispenser"), context.optional("lookup")?.unwrap_or(false));
        Ok(response::json(&verdicts(&app, &member_request(&context)?, &scans, purpose, app.auth().clock.now())?))
    });
    work.await.unwrap_or_else(|_| Err(Problem::new(Code::NodeBusy)))
}
