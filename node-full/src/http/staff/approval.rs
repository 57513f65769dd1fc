//! What the validators approve: the set in force, requests for their approval, and handing in what they approved.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::{approving, call::recorded, governance},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// The validators that sign the next block.
pub(in crate::http) async fn validators(State(app): State<Shared>) -> Result<Response, Problem> {
    Ok(answer::json(&governance::validators(&app.node)?))
}

/// A request to approve that other validators sign from the block after on.
pub(in crate::http) async fn change_validators(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::json(&governance::propose_validators(&app, &ask::call(&asked)?, request)?))
}

/// The parameters in force, and the version of the rules.
pub(in crate::http) async fn parameters(State(app): State<Shared>) -> Result<Response, Problem> {
    Ok(answer::json(&governance::parameters(&app.node)?))
}

/// A request to approve other parameters; those that are not named stay.
pub(in crate::http) async fn change_parameters(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::json(&governance::propose_parameters(&app, &ask::call(&asked)?, request)?))
}

/// Signs and sends what the validators approved. Sent again it answers as the first time.
pub(in crate::http) async fn send(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let receipt = approving::send(&app, asked.caller()?, &ask::json(&asked, &bytes)?).await?;
    Ok(answer::with_status(StatusCode::CREATED, &recorded(&receipt)))
}
