//! Handlers that import, list, search and remove catalogues.

use crate::{
    api::{invalid, problem::Problem},
    catalogue::{
        service::{self, CatalogueQuery},
        types::RemoveCatalogue,
    },
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{CatalogueField, CatalogueOptions};
use tokio::task::block_in_place;

/// Lists the caller's catalogues.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::list(&app, context.caller()?.member)?))
}

/// Imports the file in the body, or only previews it.
pub(crate) async fn import(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let name: String = context.required("name")?;
    let mut options = CatalogueOptions::default();
    options.sheet = context.text("sheet").map(str::to_owned);
    options.columns = context.text("columns").unwrap_or_default().lines().map(column).collect::<Result<_, _>>()?;
    let (member, is_dry_run) = (context.caller()?.member, context.optional("dry-run")? == Some(true));
    let imported = service::import(&app, member, &name, &bytes, &options, is_dry_run, context.language).await?;
    Ok(response::with_status(if is_dry_run { StatusCode::OK } else { StatusCode::CREATED }, &imported))
}

/// Searches the caller's catalogues.
pub(crate) async fn search(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let query = CatalogueQuery {
        text: context.text("q").unwrap_or_default(),
        catalogue: context.text("catalogue"),
        offset: context.optional("from")?.unwrap_or(0),
        limit: context.optional("most")?,
    };
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::search(&app, member, &query))?))
}

/// Removes a catalogue.
pub(crate) async fn remove(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let RemoveCatalogue { name } = request::json(&context, &bytes)?;
    Ok(response::json(&service::remove(&app, context.caller()?.member, &name).await?))
}

/// Parses `FIELD=HEADING`.
fn column(line: &str) -> Result<(CatalogueField, String), Problem> {
    let parsed = line
        .split_once('=')
        .and_then(|(field, heading)| CatalogueField::from_name(field.trim()).map(|field| (field, heading.to_owned())));
    parsed.ok_or_else(|| {
        let fields = CatalogueField::ALL.map(CatalogueField::name).join(", ");
        invalid::value("columns", line, "invalid.catalogue-column").with("expected", fields)
    })
}
