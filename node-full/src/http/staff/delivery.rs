//! Compares a delivery with the shipment recorded on the ledger.

use crate::{
    api::{packs::PackItem, problem::Problem},
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::delivery,
};
use axum::{body::Bytes, extract::State, response::Response};

/// Compares the scans in the body with the shipment under the despatch advice given in the query.
pub(in crate::http) async fn check(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let items: Vec<PackItem> = ask::json(&asked, &bytes)?;
    let scans: Vec<String> = items.into_iter().map(PackItem::into_code).collect();
    let (member, advice) = (asked.caller()?.member, asked.text("advice"));
    Ok(answer::json(&delivery::report(&app.node, member, advice, &scans, asked.language)?))
}
