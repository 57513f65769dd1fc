//! Previewing and importing a list of medicines, lots and packs.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::{AppState, Shared},
        ask::{self, Asked, parameter},
    },
    service::import::{self, Part, Plan},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{DateOrder, List, Options};
use serde_json::json;
use tokio::{sync::Mutex, task::block_in_place};

/// Held while a list is parsed. A small workbook can expand to hundreds of megabytes, which the body memory budget does
/// not cover.
static READING: Mutex<()> = Mutex::const_new(());

/// Previews importing the list in the body. With `parts`, also returns the list split into bodies for [`register`].
pub(in crate::http) async fn preview(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let _reading = READING.lock().await;
    let plan = block_in_place(|| plan(&app, &asked, &bytes))?;
    let most = asked.optional("most")?.unwrap_or(MOST_ROWS).min(MOST_ROWS);
    let mut answer = import::preview(&plan, asked.language, most);
    if asked.text("parts") == Some("true") {
        answer.parts = Some(json!(import::parts(plan.list())));
    }
    Ok(answer::json(&answer))
}

/// Imports the list in the body. With `proceed`, skips the rows that cannot be registered.
pub(in crate::http) async fn register(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let reading = READING.lock().await;
    let plan = block_in_place(|| plan(&app, &asked, &bytes))?;
    drop((bytes, reading));
    let proceed = asked.text("proceed") == Some("true");
    let registered = import::apply(&app, &ask::call(&asked)?, &plan, proceed, asked.language).await?;
    let status = if registered.failed.is_empty() { StatusCode::CREATED } else { StatusCode::MULTI_STATUS };
    Ok(answer::with_status(status, &registered))
}

fn plan(app: &AppState, asked: &Asked, bytes: &[u8]) -> Result<Plan, Problem> {
    let list = list(asked, bytes)?;
    import::prepare(&app.node, asked.caller()?.member, list)
}

/// Parses the body as a list: either an uploaded file or a JSON part from a preview.
fn list(asked: &Asked, bytes: &[u8]) -> Result<List, Problem> {
    let list = if ask::require_json(asked).is_ok() {
        ask::json::<Part>(asked, bytes)?.into_list()
    } else {
        medproof_lists::read(bytes, &options(asked)?)
    };
    list.map_err(|fault| {
        let row = fault.row();
        let problem = Problem::from(import::fault(&fault));
        row.into_iter().fold(problem, |problem, row| problem.extra("row", row))
    })
}

fn options(asked: &Asked) -> Result<Options, Problem> {
    let dates = asked.text("dates").map(|name| DateOrder::from_name(name).ok_or_else(|| parameter("dates")));
    Ok(Options {
        product: asked.text("product").map(ask::product).transpose()?,
        lot: asked.text("lot").map(ask::lot).transpose()?,
        expiry: asked.text("expiry").map(ask::day).transpose()?,
        dates: dates.transpose()?,
        sheet: asked.text("sheet").map(str::to_owned),
    })
}

/// Maximum number of rows in a preview.
const MOST_ROWS: usize = 1_000;
