//! Prices, the month-end report, and the list, export and comparison of dispensings.

use crate::{
    http::{
        app_state::SharedState,
        params::{FormatParams, PageParams, PeriodParams},
        query::Query,
        request::{self, RequestContext},
        response,
    },
    inventory::handlers::stats::BalanceParams,
};
use axum::{
    body::{Body, Bytes},
    extract::State,
    http::{StatusCode, Version, header},
    response::{IntoResponse, Response},
};
use futures_util::{StreamExt, stream};
use medproof_basics::code::Code;
use medproof_lists::ListReadOptions;
use medproof_pharmacy::{
    domain::prices::{costs, selling},
    queries::sales::{
        comparison::{self, Comparison},
        dispensings,
        export::SalesExport,
        value,
    },
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use std::{io, iter};
use tokio::{
    sync::{Semaphore, SemaphorePermit},
    task::{block_in_place, yield_now},
};

type HandlerResult = Result<Response, Problem>;

/// Lists the selling prices.
pub(crate) async fn prices(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| selling::list(&app.node, member))?))
}

/// Sets a selling price.
pub(crate) async fn set_price(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let (new, caller) = (request::json(&context, &bytes)?, context.caller()?);
    block_in_place(|| selling::set(&app.node, caller, &new))?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Corrects a selling price.
pub(crate) async fn correct_price(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (new, caller) = (request::json(&context, &bytes)?, context.caller()?);
    block_in_place(|| value::correct_price(&app.node, caller, &new))?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Enters a cost.
pub(crate) async fn enter_cost(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let (new, member) = (request::json(&context, &bytes)?, context.caller()?.member);
    block_in_place(|| {
        costs::enter(&app.node, member, &new, |product, lot| value::lacks_cost(&app.node, member, product, lot))
    })?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Returns the month-end report.
pub(crate) async fn value(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<BalanceParams>,
    page: Query<PageParams>,
) -> HandlerResult {
    let (member, query) = (context.caller()?.member, query.checked(&page, context.language)?);
    Ok(response::json(&block_in_place(|| value::report(&app.node, member, &query))?))
}

/// Closes a month.
pub(crate) async fn close(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let new = request::json(&context, &bytes)?;
    let caller = context.caller()?;
    Ok(response::json(&block_in_place(|| value::close(&app.node, caller, &new))?))
}

/// Lists a period's dispensings.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<BalanceParams>,
    page: Query<PageParams>,
) -> HandlerResult {
    let (member, query) = (context.caller()?.member, query.checked(&page, context.language)?);
    Ok(response::json(&block_in_place(|| dispensings::list(&app.node, &app.records, member, &query))?))
}

/// Sends a period's dispensings as a file, while it is written. A later error breaks the connection off.
pub(crate) async fn export(
    State(app): State<SharedState>,
    context: RequestContext,
    version: Version,
    period: Query<PeriodParams>,
    format: Query<FormatParams>,
) -> HandlerResult {
    let (caller, period, format) = (context.caller()?, period.checked(&app.node)?, format.checked()?);
    let permit = long_request_permit()?;
    let stores = (&*app.node, &*app.records);
    let mut export = block_in_place(|| SalesExport::start(stores, caller, period, (context.language, format)))?;
    // HTTP/1.0 has no chunks, so a proxy that uses it would take a part of the file for all of it.
    if version < Version::HTTP_11 {
        return Ok(response::spreadsheet(block_in_place(|| export.into_bytes(stores))?, "dispensings", format));
    }
    let parts = streamed(permit, move || export.next_part((&app.node, &app.records)));
    Ok(response::spreadsheet(parts, "dispensings", format))
}

/// The part of a workbook to read.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SheetParams {
    /// The name of the sheet.
    sheet: Option<String>,
    /// Lines of FIELD=COLUMN. Fields: code, split, kind, reversal, quantity, result, uploaded, error-code and ignore.
    #[serde(default)]
    columns: String,
}

/// The choice of a response with progress.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ProgressParams {
    /// Whether to send lines of JSON while the work runs: each `{"percent":N}`, and last the result.
    #[serde(default)]
    progress: bool,
}

/// Compares a period's dispensings with the list in the body. With progress, a later error breaks the connection off.
pub(crate) async fn compare(
    State(app): State<SharedState>,
    context: RequestContext,
    period: Query<PeriodParams>,
    sheet: Query<SheetParams>,
    form: Query<ProgressParams>,
    bytes: Bytes,
) -> HandlerResult {
    let (member, period) = (context.caller()?.member, period.checked(&app.node)?);
    let permit = long_request_permit()?;
    let mut options = ListReadOptions::default();
    options.sheet.clone_from(&sheet.sheet);
    let list = (&bytes[..], &options, &Vec::from_iter(sheet.columns.lines())[..]);
    if !form.progress {
        let stores = (&*app.node, &*app.records);
        return Ok(response::json(&block_in_place(|| comparison::compare_mapped(stores, member, period, list))?));
    }
    let mut running = Some(block_in_place(|| Comparison::start(&app.node, member, period, list))?);
    let lines = streamed(permit, move || {
        let Some(comparison) = &mut running else { return Ok(None) };
        let line = match comparison.step(&app.records)? {
            Some(progress) => json!(progress),
            None => json!(running.take().map(Comparison::finish)),
        };
        Ok(Some(format!("{line}\n").into_bytes()))
    });
    Ok(([(header::CONTENT_TYPE, "application/x-ndjson")], lines).into_response())
}

/// Builds a body from the parts that `next` computes. An error breaks the connection off.
fn streamed(
    permit: SemaphorePermit<'static>,
    mut next: impl FnMut() -> Result<Option<Vec<u8>>, Problem> + Send + 'static,
) -> Body {
    let parts = iter::from_fn(move || {
        let _permit = &permit;
        let part = block_in_place(&mut next).map_err(|problem| {
            tracing::error!(code = problem.code(), "an export or a comparison was broken off");
            io::Error::other(problem.code().to_owned())
        });
        part.transpose()
    });
    // The server sends what it has only when the body makes it wait.
    Body::from_stream(stream::iter(parts).then(|part| async { (part, yield_now().await).0 }))
}

/// Admits an export or a comparison. Each holds its period's rows and a view of the store until the client has the result.
fn long_request_permit() -> Result<SemaphorePermit<'static>, Problem> {
    static PERMITS: Semaphore = Semaphore::const_new(8);
    PERMITS.try_acquire().map_err(|_| Problem::new(Code::NodeBusy).retry_after_s(10))
}
