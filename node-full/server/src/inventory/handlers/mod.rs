//! A member's own inventory data: wards, reorder levels, controlled medicines, settings and dispensing totals.

pub(crate) mod stats;
pub(crate) mod stock;

use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_pharmacy::domain::stock::inventory::{
    service,
    service::{balance, overview},
    types::{NewWard, WardList},
};
use medproof_pharmacy::domain::{controlled, settings};
use medproof_pharmacy::queries::stock::unwitnessed;
use medproof_platform::{api::problem::Problem, countersigner};
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Lists the wards.
pub(crate) async fn wards(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&WardList { wards: service::wards::list(&app.node.db().read(), context.caller()?.member)? }))
}

/// Adds, renames or removes a ward, and returns the updated list.
pub(crate) async fn name_ward(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let new: NewWard = request::json_with_names(&context, &bytes)?;
    service::wards::name_ward(&app.node, context.caller()?.member, &new)?;
    wards(State(app), context).await
}

/// Lists the reorder levels.
pub(crate) async fn levels(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| overview::reorder_levels(&app.node, member))?))
}

/// Sets a reorder level, and returns the updated list.
pub(crate) async fn set_level(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let (request, member) = (request::json(&context, &bytes)?, context.caller()?.member);
    Ok(response::json(&block_in_place(|| overview::set_reorder_level(&app.node, member, &request))?))
}

/// Returns the monthly totals of packs received and dispensed.
pub(crate) async fn monthly_totals(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| balance::monthly_totals(&app.node, member))?))
}

/// Lists the controlled medicines.
pub(crate) async fn controlled(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&controlled::list(&app.node, context.caller()?.member)?))
}

/// Marks a medicine as controlled or removes the mark, and returns the updated list.
pub(crate) async fn set_controlled(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (change, member) = (request::json(&context, &bytes)?, context.caller()?.member);
    block_in_place(|| {
        unwitnessed::check(&app.node, member).and_then(|()| controlled::set(&app.node, member, &change))
    })?;
    controlled(State(app), context).await
}

/// Returns the settings.
pub(crate) async fn settings(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&settings::get(&app.node, context.caller()?.member)?))
}

/// Changes the settings.
pub(crate) async fn change_settings(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let change: settings::SettingsChange = request::json(&context, &bytes)?;
    let caller = context.caller()?;
    block_in_place(|| {
        unwitnessed::check(&app.node, caller.member)?;
        if change.requires_countersigner == Some(false) {
            let has_colleague = countersigner::has_colleague(&app.accounts.list(caller.member)?, caller);
            controlled::admit_switch_off(&app.node, caller, has_colleague)?;
        }
        Ok(response::json(&settings::change(&app.node, caller.member, &change)?))
    })
}
