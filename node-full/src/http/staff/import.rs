//! Registering a list of medicines, lots and packs: a preview, then the act.

use super::{
    super::{
        answer,
        app_state::{AppState, Shared},
        ask::{self, Asked, parameter},
    },
    call,
};
use crate::{
    api::{
        list::{Fates, ListPreview, ListRegistered, ListRow, Registered},
        problem::Problem,
    },
    ledger::{clock::day_of, index::Index},
    service::import::{self, Part, Plan},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_lists::{Code as ListCode, DateOrder, List, Options, written_day};
use serde_json::{Value, json};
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
    let mut answer = view(&plan, &asked, most);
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
    let preview = view(&plan, &asked, 0);
    if plan.list().refused_rows > 0 && asked.text("proceed") != Some("true") {
        let problem = Problem::new(ListCode::Refused).with("count", plan.list().refused_rows);
        return Err(problem.extra("refused", preview.refused));
    }
    let import::Registered { counts: [products, lots, packs], height, refused } =
        import::register(&app, &call(&asked)?, &plan).await?;
    let refused: Vec<Value> =
        refused.into_iter().map(|(row, problem)| problem.extra("row", row).to_item(asked.language)).collect();
    let status = if refused.is_empty() { StatusCode::CREATED } else { StatusCode::MULTI_STATUS };
    let done = Registered { products, lots, packs };
    Ok(answer::with_status(status, &ListRegistered { preview, done, height: height.0, failed: refused }))
}

fn plan(app: &AppState, asked: &Asked, bytes: &[u8]) -> Result<Plan, Problem> {
    let list = list(asked, bytes)?;
    let (view, member) = (app.node.view(), asked.caller()?.member);
    let today = day_of(app.node.clock().now());
    Ok(Plan::of(&Index::new(&view), member, today, list)?)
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

fn view(plan: &Plan, asked: &Asked, most_rows: usize) -> ListPreview {
    let [products, lots, packs] = plan.counts();
    let [product_fates, lot_fates] = plan.fates();
    let rows = if most_rows == 0 { Vec::new() } else { rows(plan, most_rows) };
    let told = |faults: &[medproof_lists::Fault]| {
        faults.iter().map(|fault| import::view(fault, asked.language)).collect::<Vec<_>>()
    };
    ListPreview {
        products,
        lots,
        packs,
        fates: Fates { products: product_fates.to_vec(), lots: lot_fates.to_vec() },
        rows,
        refused_rows: plan.list().refused_rows,
        refused: told(&plan.list().faults),
        notes: told(&plan.list().notes),
        parts: None,
    }
}

fn rows(plan: &Plan, most: usize) -> Vec<ListRow> {
    let outcomes = plan.outcomes();
    let row = |outcome: &import::Outcome<'_>| {
        let info = plan.info(outcome.product);
        ListRow {
            row: outcome.row,
            fate: outcome.fate,
            product: ask::product_text(outcome.product),
            name_zh: info.map(|info| info.name_zh.clone()),
            name_en: info.map(|info| info.name_en.clone()),
            lot: outcome.lot.map(|lot| lot.lot.as_str().to_owned()),
            expiry: outcome.lot.and_then(|lot| lot.expiry).map(written_day),
            serial: outcome.serial.map(str::to_owned),
        }
    };
    outcomes.iter().take(most).map(row).collect()
}

/// The most rows of one preview.
const MOST_ROWS: usize = 1_000;
