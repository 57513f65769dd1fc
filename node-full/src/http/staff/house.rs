//! What a member keeps of its own house: wards, reorder levels, what it gave out.

use super::super::{
    answer,
    app_state::{AppState, Shared},
    ask::{self, Asked, parameter},
};
use crate::{
    api::{
        house::{Given, NewReorderLevel, NewWard, ReorderLevels, Wards},
        problem::Problem,
    },
    ledger::{clock::day_of, index::Index},
    service::{access::Caller, stock},
};
use axum::{body::Bytes, extract::State, response::Response};

type Answer = Result<Response, Problem>;

/// The wards.
pub(in crate::http) async fn wards(State(app): State<Shared>, asked: Asked) -> Answer {
    Ok(answer::json(&Wards { wards: app.house.wards(asked.caller()?.member)? }))
}

/// Names a ward, or takes it off the list; the wards that there are then.
pub(in crate::http) async fn name_ward(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let new: NewWard = ask::json_with_names(&asked, &bytes)?;
    app.house.name_ward(asked.caller()?.member, &new)?;
    wards(State(app), asked).await
}

/// The reorder levels.
pub(in crate::http) async fn levels(State(app): State<Shared>, asked: Asked) -> Answer {
    told(&app, asked.caller()?)
}

/// Sets a reorder level; the levels that there are then.
pub(in crate::http) async fn set_level(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let new: NewReorderLevel = ask::json(&asked, &bytes)?;
    let (view, caller) = (app.node.view(), asked.caller()?);
    let found = Index::new(&view).product(&ask::product(&new.product)?)?;
    let (product, _) = found.ok_or_else(|| parameter("product"))?;
    app.house.set_level(caller.member, &product, new.level)?;
    told(&app, caller)
}

/// What was received and given out, month by month.
pub(in crate::http) async fn given(State(app): State<Shared>, asked: Asked) -> Answer {
    let view = app.node.view();
    Ok(answer::json(&Given { months: app.house.months(&Index::new(&view), asked.caller()?.member)? }))
}

fn told(app: &AppState, caller: &Caller) -> Answer {
    let view = app.node.view();
    let stock = stock::own(&Index::new(&view), caller.member, None)?;
    let levels = app.house.levels(caller.member, day_of(app.node.clock().now()), &stock)?;
    Ok(answer::json(&ReorderLevels { levels }))
}
