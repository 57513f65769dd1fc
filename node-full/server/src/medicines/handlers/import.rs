//! Previewing and importing a list of medicines, lots and packs.

use crate::http::{
    app_state::{AppState, SharedState},
    query::Query,
    request,
    request::{MemberContext, RequestContext, parameter},
    response,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{DateOrder, ListError, ListReadOptions, ParsedList};
use medproof_pharmacy::workflows::lists::{
    import,
    import::{ImportChunk, ImportPlan, suppliers},
    types::{
        columns::{ListLayout, ListPreviewWithColumns, RemoveMapping, SupplierMappings},
        import::{GoodsOrigin, WithStock},
    },
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use tokio::{sync::Mutex, task::block_in_place};

/// A lock that allows only one list to be parsed at a time. A small workbook can expand to hundreds of megabytes, which
/// the memory budget for request bodies does not cover.
static PARSE_LOCK: Mutex<()> = Mutex::const_new(());

/// The options for reading a list.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ListParams {
    /// The default product for rows without one: GTIN-14, or scheme:code.
    product: Option<String>,
    /// The default lot for rows without one.
    lot: Option<String>,
    /// The default expiry for lots without one, YYYY-MM-DD.
    expiry: Option<String>,
    /// How to read ambiguous dates: dmy, mdy or ymd.
    dates: Option<String>,
    /// The sheet of a workbook.
    sheet: Option<String>,
    /// Lines of FIELD=COLUMN, where COLUMN is a heading, number or letter.
    #[serde(default)]
    columns: String,
    /// The number of the heading row; 0 for a list without headings.
    #[serde(rename = "heading-row")]
    heading_row: Option<u32>,
    /// The supplier whose saved mapping to use.
    supplier: Option<String>,
    /// `outside` receives new medicines as other companies' goods; `own` registers them as the member's.
    goods: Option<GoodsOrigin>,
    /// `true` books opening stock, and `false` purchases. By default, a list with quantities is opening stock.
    opening: Option<bool>,
}

/// The contents of a preview.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PreviewParams {
    /// `true` returns a question about the columns or dates in the preview, not as an error.
    #[serde(default)]
    ask: bool,
    /// The maximum number of rows.
    most: Option<usize>,
    /// `true` also returns the list, split into request bodies for /v1/import.
    parts: Option<String>,
}

/// Previews the import of the list in the body.
pub(crate) async fn preview(
    State(app): State<SharedState>,
    context: RequestContext,
    list_params: Query<ListParams>,
    query: Query<PreviewParams>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let _reading = PARSE_LOCK.lock().await;
    let (layout, list) = block_in_place(|| parse_list(&app, &context, &list_params, &bytes))?;
    let (list, question) = match list {
        Err(question) if layout.is_some() && query.ask => {
            (ParsedList::default(), Some(import::view(&question, context.language)))
        }
        list => (list.map_err(|error| problem(&error, layout.as_ref()))?, None),
    };
    let plan = block_in_place(|| {
        import::prepare_stock(&app.node, context.caller()?.member, list, (list_params.goods, list_params.opening))
    })?;
    let limit = query.most.unwrap_or(MAX_ROWS).min(MAX_ROWS);
    let mut answer = import::preview(&plan, context.language, limit);
    if query.parts.as_deref() == Some("true") {
        answer.parts = Some(json!(import::parts_in_tree_order(plan.list(), app.node.ledger().chain_id())));
    }
    let preview = WithStock { list: answer, stock: plan.stock(limit), cases: plan.case_counts() };
    Ok(response::json(&ListPreviewWithColumns { preview, layout, question }))
}

/// The options for an import.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct RegisterParams {
    /// `true` skips rows that cannot be registered.
    proceed: Option<String>,
}

/// Imports the list in the body.
pub(crate) async fn register(
    State(app): State<SharedState>,
    list_params: Query<ListParams>,
    query: Query<RegisterParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let reading = PARSE_LOCK.lock().await;
    let plan = block_in_place(|| plan(&app, &context, &list_params, &bytes))?;
    drop((bytes, reading));
    let proceed = query.proceed.as_deref() == Some("true");
    let registered =
        import::apply(app.submitter(), &request::member_request(&context)?, &plan, proceed, context.language).await?;
    let status = if registered.list.failed.is_empty() { StatusCode::CREATED } else { StatusCode::MULTI_STATUS };
    Ok(response::with_status(status, &registered))
}

/// Lists the mappings that the caller's member has saved.
pub(crate) async fn mappings(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&SupplierMappings { mappings: suppliers::list(&app.node, context.caller()?.member)? }))
}

/// Saves the mapping for a supplier.
pub(crate) async fn save_mapping(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, mapping) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| suppliers::save(&app.node, member, mapping))?))
}

/// Removes the mapping for a supplier.
pub(crate) async fn remove_mapping(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, RemoveMapping { supplier }) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| suppliers::remove(&app.node, member, &supplier))?))
}

fn plan(app: &AppState, context: &RequestContext, query: &ListParams, bytes: &[u8]) -> Result<ImportPlan, Problem> {
    let (layout, list) = parse_list(app, context, query, bytes)?;
    import::prepare_stock(
        &app.node,
        context.caller()?.member,
        list.map_err(|error| problem(&error, layout.as_ref()))?,
        (query.goods, query.opening),
    )
}

/// Parses the body as a list: either an uploaded file, which has a layout, or a JSON part from a preview.
fn parse_list(
    app: &AppState,
    context: &RequestContext,
    query: &ListParams,
    bytes: &[u8],
) -> Result<(Option<ListLayout>, Result<ParsedList, ListError>), Problem> {
    if request::require_json(context).is_ok() {
        return Ok((None, request::json::<ImportChunk>(context, bytes)?.into_list()));
    }
    let member = context.caller()?.member;
    let saved = query.supplier.as_deref().map(|supplier| suppliers::find(&app.node, member, supplier)).transpose()?;
    let columns: Vec<String> = query.columns.lines().map(String::from).collect();
    let chosen = (&*columns, query.heading_row);
    let file = import::read_list(bytes, options(query)?, chosen, &saved.unwrap_or_default(), context.language);
    file.map(|file| (Some(file.layout), file.list)).map_err(|error| problem(&error, None))
}

/// Builds the response to a list that cannot be read. It has the columns, so that the caller can choose their fields.
fn problem(error: &ListError, layout: Option<&ListLayout>) -> Problem {
    let extras = [error.row().map(|row| ("row", json!(row))), layout.map(|layout| ("layout", json!(layout)))];
    let problem = Problem::from(import::to_node_error(error));
    extras.into_iter().flatten().fold(problem, |problem, (name, value)| problem.extra(name, value))
}

fn options(query: &ListParams) -> Result<ListReadOptions, Problem> {
    let dates = query.dates.as_deref().map(|name| DateOrder::from_name(name).ok_or_else(|| parameter("dates")));
    Ok(ListReadOptions {
        product: query.product.as_deref().map(request::product).transpose()?,
        lot: query.lot.as_deref().map(request::lot).transpose()?,
        expiry: query.expiry.as_deref().map(request::day).transpose()?,
        dates: dates.transpose()?,
        sheet: query.sheet.clone(),
    })
}

/// Maximum number of rows in a preview.
const MAX_ROWS: usize = 1_000;
