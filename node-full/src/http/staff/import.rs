//! Registering a list of medicines, lots and packs: a preview, then the act.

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

/// Held while a list is read. A small workbook can take hundreds of megabytes, which the gate does not count.
static READING: Mutex<()> = Mutex::const_new(());

/// What registering the list of the body would do; with `parts` also the list as it goes to [`register`] part by part.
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

/// Registers the list of the body; with `proceed`, without the rows that cannot be.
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

/// The list of the body: a file as people save it, or a part of one that was read before.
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

/// The most rows of one preview.
const MOST_ROWS: usize = 1_000;
