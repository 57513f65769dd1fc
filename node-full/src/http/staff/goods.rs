//! Creating lots, packs and units.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::goods,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// Releases a lot.
pub(in crate::http) async fn release(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &goods::release_lot(&app, &ask::call(&asked)?, request).await?))
}

/// Registers serials of a lot.
pub(in crate::http) async fn register(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &goods::register_packs(&app, &ask::call(&asked)?, request).await?))
}

/// Registers alternative codes for packs. The codes must belong to an alias of the product.
pub(in crate::http) async fn alias(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &goods::add_aliases(&app, &ask::call(&asked)?, request).await?))
}

/// Puts packs and units into a unit, creating it if needed.
pub(in crate::http) async fn pack(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &goods::pack(&app, &ask::call(&asked)?, request).await?))
}

/// Takes the given packs and units out of a unit, or all of them.
pub(in crate::http) async fn unpack(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &goods::unpack(&app, &ask::call(&asked)?, request).await?))
}
