//! Previewing and importing a list of medicines, lots and packs.

use crate::{
    api::problem::Problem,
    http::{
        app_state::{AppState, SharedState},
        request::{self, RequestContext, parameter},
        response,
    },
    medicines::{
        service::import::{self, ImportChunk, ImportPlan, suppliers},
        types::{
            columns::{ListLayout, ListPreviewWithColumns, RemoveMapping, SupplierMappings},
            import::WithStock,
        },
    },
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{DateOrder, ListError, ListReadOptions, ParsedList};
use serde_json::json;
use tokio::{sync::Mutex, task::block_in_place};

/// A lock that allows only one list to be parsed at a time. A small workbook can expand to hundreds of megabytes, which
/// the memory budget for request bodies does not cover.
static PARSE_LOCK: Mutex<()> = Mutex::const_new(());

/// Previews the import of the list in the body. If the query has `parts=true`, also returns the list split into request
/// bodies for [`register`]. With `ask=true`, a question about the columns is part of the preview instead of an error.
pub(crate) async fn preview(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let _reading = PARSE_LOCK.lock().await;
    let (layout, list) = block_in_place(|| parse_list(&app, &context, &bytes))?;
    let (list, question) = match list {
        Err(question) if layout.is_some() && context.optional("ask")? == Some(true) => {
            (ParsedList::default(), Some(import::view(&question, context.language)))
        }
        list => (list.map_err(|error| problem(&error, layout.as_ref()))?, None),
    };
    let plan = block_in_place(|| import::prepare(&app, context.caller()?.member, list))?;
    let limit = context.optional("most")?.unwrap_or(MAX_ROWS).min(MAX_ROWS);
    let mut answer = import::preview(&plan, context.language, limit);
    if context.text("parts") == Some("true") {
        answer.parts = Some(json!(import::parts_in_tree_order(plan.list(), app.node.ledger().chain_id())));
    }
    let preview = WithStock { list: answer, stock: plan.stock(limit), cases: plan.case_counts() };
    Ok(response::json(&ListPreviewWithColumns { preview, layout, question }))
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

/// Lists the mappings that the caller's member has saved.
pub(crate) async fn mappings(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&SupplierMappings { mappings: suppliers::list(&app, context.caller()?.member)? }))
}

/// Saves the mapping for a supplier.
pub(crate) async fn save_mapping(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, mapping) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| suppliers::save(&app, member, mapping))?))
}

/// Removes the mapping for a supplier.
pub(crate) async fn remove_mapping(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, RemoveMapping { supplier }) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| suppliers::remove(&app, member, &supplier))?))
}

fn plan(app: &AppState, context: &RequestContext, bytes: &[u8]) -> Result<ImportPlan, Problem> {
    let (layout, list) = parse_list(app, context, bytes)?;
    import::prepare(app, context.caller()?.member, list.map_err(|error| problem(&error, layout.as_ref()))?)
}

/// Parses the body as a list: either an uploaded file, which has a layout, or a JSON part from a preview.
fn parse_list(
    app: &AppState,
    context: &RequestContext,
    bytes: &[u8],
) -> Result<(Option<ListLayout>, Result<ParsedList, ListError>), Problem> {
    if request::require_json(context).is_ok() {
        return Ok((None, request::json::<ImportChunk>(context, bytes)?.into_list()));
    }
    let member = context.caller()?.member;
    let saved = context.text("supplier").map(|supplier| suppliers::find(app, member, supplier)).transpose()?;
    let columns: Vec<String> = context.text("columns").unwrap_or_default().lines().map(String::from).collect();
    let chosen = (&*columns, context.optional("heading-row")?);
    let file = import::read_list(bytes, options(context)?, chosen, &saved.unwrap_or_default(), context.language);
    file.map(|file| (Some(file.layout), file.list)).map_err(|error| problem(&error, None))
}

/// Builds the response to a list that cannot be read. It has the columns, so that the caller can choose their fields.
fn problem(error: &ListError, layout: Option<&ListLayout>) -> Problem {
    let extras = [error.row().map(|row| ("row", json!(row))), layout.map(|layout| ("layout", json!(layout)))];
    let problem = Problem::from(import::to_node_error(error));
    extras.into_iter().flatten().fold(problem, |problem, (name, value)| problem.extra(name, value))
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
