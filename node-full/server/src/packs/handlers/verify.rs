//! Verdicts for clients that cannot verify proofs themselves.

use crate::http::{
    app_state::SharedState,
    query::Query,
    request,
    request::{MemberContext, member_request},
    response,
};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_basics::code::Code;
use medproof_pharmacy::workflows::packs::{service::verdicts::verdicts, types::ScannedItemInput};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// The purpose of a verification.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct VerifyParams {
    /// `holder`, `buyer`, `dispenser` (the default) or `receiver`.
    purpose: Option<String>,
    /// `true` raises no alert for a suspect pack.
    #[serde(default)]
    lookup: bool,
}

/// Returns a verdict for each scan in the body.
pub(crate) async fn verify(
    State(app): State<SharedState>,
    query: Query<VerifyParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<ScannedItemInput> = request::json(&context, &bytes)?;
    let scans: Vec<String> = items.into_iter().map(ScannedItemInput::into_code).collect();
    let work = tokio::task::spawn_blocking(move || {
        let purpose = (query.purpose.as_deref().unwrap_or("dispenser"), query.lookup);
        Ok(response::json(&verdicts(
            app.submitter(),
            &member_request(&context)?,
            &scans,
            purpose,
            app.auth().clock.now(),
        )?))
    });
    work.await.unwrap_or_else(|_| Err(Problem::new(Code::NodeBusy)))
}
