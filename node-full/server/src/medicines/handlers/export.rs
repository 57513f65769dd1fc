//! Export of lists as spreadsheets.

use crate::http::{
    app_state::SharedState,
    query::Query,
    request::{RequestContext, parameter},
    response,
};
use axum::{
    extract::{Path, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_lists::ListFileFormat;
use medproof_pharmacy::workflows::lists::export::ExportKind;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The format of an export.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ExportParams {
    /// `csv` or `xlsx`.
    format: Option<String>,
}

/// Returns the list named in the path as a file.
pub(crate) async fn export(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
    query: Query<ExportParams>,
) -> Result<Response, Problem> {
    let export = ExportKind::ALL.into_iter().find(|export| export.name() == name).ok_or_else(|| parameter("list"))?;
    let extension = query.format.as_deref().unwrap_or("xlsx");
    let format = ListFileFormat::of_name(extension).ok_or_else(|| parameter("format"))?;
    let member = context.caller()?.member;
    let bytes = block_in_place(|| export.file(&app.node, member, context.language, format))?;
    let media_type = if format == ListFileFormat::Csv { CSV } else { XLSX };
    let mut response = response::bytes(bytes, media_type);
    if let Ok(name) = HeaderValue::from_str(&format!("attachment; filename=\"{name}.{}\"", extension.to_lowercase())) {
        response.headers_mut().insert(header::CONTENT_DISPOSITION, name);
    }
    Ok(response)
}

const CSV: &str = "text/csv; charset=utf-8";
const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
