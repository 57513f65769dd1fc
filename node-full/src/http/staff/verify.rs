//! Verdicts for clients that cannot verify proofs themselves.

use crate::{
    api::{code::Code, packs::PackItem, problem::Problem},
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked, call},
    },
    service::verdicts::verdicts,
};
use axum::{body::Bytes, extract::State, response::Response};

/// Returns a verdict for each scan in the body. The `purpose` parameter defaults to `dispenser`.
pub(in crate::http) async fn verify(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<PackItem> = ask::json(&asked, &bytes)?;
    let scans: Vec<String> = items.into_iter().map(PackItem::into_code).collect();
    let work = tokio::task::spawn_blocking(move || {
        let purpose = asked.text("purpose").unwrap_or("dispenser");
        Ok(answer::json(&verdicts(&app, &call(&asked)?, &scans, purpose, app.gate.clock.now())?))
    });
    work.await.unwrap_or_else(|_| Err(Problem::new(Code::NodeBusy)))
}
