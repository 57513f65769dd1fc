//! A member's own inventory data: wards, reorder levels and dispensing totals.

use crate::{
    api::{
        house::{NewWard, Wards},
        problem::Problem,
    },
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::inventory,
};
use axum::{body::Bytes, extract::State, response::Response};

type Answer = Result<Response, Problem>;

/// Lists the wards.
pub(in crate::http) async fn wards(State(app): State<Shared>, asked: Asked) -> Answer {
    Ok(answer::json(&Wards { wards: app.house.wards(asked.caller()?.member)? }))
}

/// Names or removes a ward, and returns the updated list.
pub(in crate::http) async fn name_ward(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let new: NewWard = ask::json_with_names(&asked, &bytes)?;
    app.house.name_ward(asked.caller()?.member, &new)?;
    wards(State(app), asked).await
}

/// Lists the reorder levels.
pub(in crate::http) async fn levels(State(app): State<Shared>, asked: Asked) -> Answer {
    Ok(answer::json(&inventory::reorder_levels(&app, asked.caller()?.member)?))
}

/// Sets a reorder level, and returns the updated list.
pub(in crate::http) async fn set_level(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::json(&inventory::set_reorder_level(&app, asked.caller()?.member, &request)?))
}

/// Returns the monthly totals of packs received and dispensed.
pub(in crate::http) async fn given(State(app): State<Shared>, asked: Asked) -> Answer {
    Ok(answer::json(&inventory::monthly_totals(&app, asked.caller()?.member)?))
}
