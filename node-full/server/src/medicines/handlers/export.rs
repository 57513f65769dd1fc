//! Export of lists as spreadsheets.

use crate::http::{
    app_state::SharedState,
    params::FormatParams,
    query::Query,
    request::{RequestContext, parameter},
    response,
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_pharmacy::workflows::lists::export::ExportKind;
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

/// Returns the list named in the path as a file.
pub(crate) async fn export(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
    query: Query<FormatParams>,
) -> Result<Response, Problem> {
    let export = ExportKind::ALL.into_iter().find(|export| export.name() == name).ok_or_else(|| parameter("list"))?;
    let (member, format) = (context.caller()?.member, query.checked()?);
    let bytes = block_in_place(|| export.file(&app.node, member, context.language, format))?;
    Ok(response::spreadsheet(bytes, &name, format))
}
