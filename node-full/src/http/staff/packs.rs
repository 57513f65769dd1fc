//! Actions on packs and units. Each takes an array of scans and returns one result per scan.

use crate::{
    api::{
        packs::{ItemDone, PackItem, PacksDone},
        problem::Problem,
        recorded::Recorded,
    },
    http::{
        action_params::Query,
        answer,
        app_state::Shared,
        ask::{self, Asked, call},
        replay::Passing,
    },
    ledger::{keyring::to_hex, node::Acted},
    service::{
        call::recorded,
        dispensing,
        packs::{self, Asks, Done},
    },
};
use axum::{
    body::Bytes,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_core::event::EventKind;
use medproof_rules::{Rule, body::number};
use serde_json::{Map, Value, json};
use tokio::task::block_in_place;

/// Applies the action `kind` to every item in the body, skipping those that are refused.
pub(in crate::http) async fn act(
    kind: EventKind,
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<PackItem> = ask::json(&asked, &bytes)?;
    let said = Query::new(&app, &asked);
    let asks = Asks { kind, call: call(&asked)?, capacity: asked.text("capacity"), said };
    let items: Vec<_> = items.into_iter().map(packs::Item::from).collect();
    if kind != number::UNDO {
        return Ok(answer(&asked, kind, packs::act(&app, asks, items).await?));
    }
    let default_undone = block_in_place(|| dispensing::default_kind(&app, asks.call.caller, &items));
    let asks = Asks { said: said.with_default_undone(default_undone), ..asks };
    let (kind, done) = dispensing::undo_items(&app, asks, items).await?;
    Ok(answer(&asked, kind, done))
}

fn answer(asked: &Asked, kind: EventKind, Done { acted, left_out }: Done) -> Response {
    let (mut refused, mut first) = (0_usize, None);
    let well = if matches!(acted, Some(Acted::Waiting(_))) { StatusCode::ACCEPTED } else { StatusCode::OK };
    let items = left_out.into_iter().map(|problem| match problem {
        None => ItemDone { status: well.as_u16(), problem: Map::new() },
        Some(problem) => {
            refused += 1;
            let told = members(problem.to_item(asked.language));
            let item = ItemDone { status: problem.status().as_u16(), problem: told };
            first.get_or_insert(problem);
            item
        }
    });
    let items: Vec<ItemDone> = items.collect();
    let Some(acted) = acted else {
        let problem = first.unwrap_or_else(|| Problem::new(Rule::EventBody));
        return problem.extra("items", json!(items)).into_response();
    };
    let done = done(&acted, kind, items);
    let mut response = answer::with_status(if refused == 0 { well } else { StatusCode::MULTI_STATUS }, &done);
    if matches!(acted, Acted::Waiting(_)) {
        response.extensions_mut().insert(Passing);
    }
    response
}

/// Builds the result with the event's position on the ledger, or marks it as pending.
fn done(acted: &Acted, kind: EventKind, items: Vec<ItemDone>) -> PacksDone {
    let done = |event| PacksDone { event, height: None, index: None, time_ms: None, ledger: None, kind: kind.0, items };
    match acted {
        Acted::Accepted(receipt) => {
            let Recorded { event, height, index, time_ms } = recorded(receipt);
            PacksDone { height: Some(height), index: Some(index), time_ms: Some(time_ms), ..done(event) }
        }
        Acted::Waiting(event) => PacksDone { ledger: Some("pending".into()), ..done(to_hex(&event.head().id().0)) },
    }
}

fn members(value: Value) -> Map<String, Value> {
    if let Value::Object(members) = value { members } else { Map::new() }
}

impl From<PackItem> for packs::Item {
    fn from(item: PackItem) -> Self {
        match item {
            PackItem::Code(code) => Self { code, amount: None },
            PackItem::Portion { code, amount } => Self { code, amount },
        }
    }
}
