//! Medicines: finding them by name, initials, code, holder or lot, and registering them.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::medicines::{self, MedicineQuery},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// Finds products whose names, initials, codes, holder or ATC code contain the words of `q`. Returns all products
/// without `q`.
pub(in crate::http) async fn find(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    if let Some(codes) = asked.text("codes") {
        return Ok(answer::json(&medicines::by_codes(&app.node, codes)?));
    }
    let query = MedicineQuery {
        text: asked.text("q").unwrap_or_default(),
        offset: asked.optional("from")?.unwrap_or(0),
        limit: asked.optional("most")?,
        lot: asked.text("lot").map(ask::lot).transpose()?,
    };
    Ok(answer::json(&medicines::search(&app.node, &query)?))
}

/// Registers a product.
pub(in crate::http) async fn register(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &medicines::register(&app, &ask::call(&asked)?, request).await?))
}

/// Changes a product, and its issuer if one is named.
pub(in crate::http) async fn change(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &medicines::change(&app, &ask::call(&asked)?, request).await?))
}

/// Registers another code of a product.
pub(in crate::http) async fn alias(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &medicines::add_alias(&app, &ask::call(&asked)?, request).await?))
}
