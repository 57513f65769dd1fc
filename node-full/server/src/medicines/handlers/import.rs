//! Previewing and importing a list of medicines, lots and packs.

use crate::{
    api::problem::Problem,
    http::{
        app_state::{AppState, SharedState},
        request::{self, RequestContext, parameter},
        response,
    },
    medicines::{
        service::import::{self, ImportChunk, ImportPlan},
        types::import::WithStock,
    },
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{DateOrder, ListReadOptions, ParsedList};
use serde_json::json;
use tokio::{sync::Mutex, task::block_in_place};

/// A lock that allows only one list to be parsed at a time. A small workbook can expand to hundreds of megabytes, which
/// the memory budget for request bodies does not cover.
static PARSE_LOCK: Mutex<()> = Mutex::const_new(());

/// Previews the import of the list in the body. If the query has `parts=true`, also returns the list split into request
/// bodies for [`register`].
pub(crate) async fn preview(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let _reading = PARSE_LOCK.lock().await;
    let plan = block_in_place(|| plan(&app, &context, &bytes))?;
    let limit = context.optional("most")?.unwrap_or(MAX_ROWS).min(MAX_ROWS);
    let mut answer = import::preview(&plan, context.language, limit);
    if context.text("parts") == Some("true") {
        answer.parts = Some(json!(import::parts(plan.list())));
    }
    Ok(response::json(&WithStock { list: answer, stock: plan.stock(limit), cases: plan.case_counts() }))
}

/// Imports the list in the body. If the query has `proceed=true`, skips the rows that cannot be registered.
pub(crate) async fn register(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let reading = PARSE_LOCK.lock().await;
    let plan = block_in_place(|| plan(&app, &context, &bytes))?;
    drop((bytes, reading));
    let proceed = context.text("proceed") == Some("true");
    let registered = import::apply(&app, &request::member_request(&context)?, &plan, proceed, context.language).await?;
    let status = if registered.list.failed.is_empty() { StatusCode::CREATED } else { StatusCode::MULTI_STATUS };
    Ok(response::with_status(status, &registered))
}

fn plan(app: &AppState, context: &RequestContext, bytes: &[u8]) -> Result<ImportPlan, Problem> {
    let list = parse_list(context, bytes)?;
    import::prepare(app, context.caller()?.member, list)
}

/// Parses the body as a list: either an uploaded file or a JSON part from a preview.
fn parse_list(context: &RequestContext, bytes: &[u8]) -> Result<ParsedList, Problem> {
    let list = if request::require_json(context).is_ok() {
        request::json::<ImportChunk>(context, bytes)?.into_list()
    } else {
        medproof_lists::read(bytes, &options(context)?)
    };
    list.map_err(|error| {
        let row = error.row();
        let problem = Problem::from(import::to_node_error(&error));
        row.into_iter().fold(problem, |problem, row| problem.extra("row", row))
    })
}

fn options(context: &RequestContext) -> Result<ListReadOptions, Problem> {
    let dates = context.text("dates").map(|name| DateOrder::from_name(name).ok_or_else(|| parameter("dates")));
    Ok(ListReadOptions {
        product: context.text("product").map(request::product).transpose()?,
        lot: context.text("lot").map(request::lot).transpose()?,
        expiry: context.text("expiry").map(request::day).transpose()?,
        dates: dates.transpose()?,
        sheet: context.text("sheet").map(str::to_owned),
    })
}

/// Maximum number of rows in a preview.
const MAX_ROWS: usize = 1_000;
