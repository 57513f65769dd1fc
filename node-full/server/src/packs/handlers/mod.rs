//! Actions on packs and units. Each takes an array of scans and returns one result per scan.

pub(crate) mod action_params;
pub(crate) mod goods;
pub(crate) mod verify;

use crate::{
    http::{
        app_state::SharedState,
        idempotency::DoNotCache,
        query::Query,
        request,
        request::{MemberContext, RequestContext, member_request},
        response, warnings,
    },
    packs::handlers::action_params::{ActionQueryParams, OwnParams, PackParams},
};
use axum::{
    body::Bytes,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_basics::keyring::to_hex;
use medproof_core::event::EventKind;
use medproof_ledger::node::{Node, SubmitStatus};
use medproof_pharmacy::{
    domain::{
        action::ActionParams,
        stock::{counted::service as bulk, handover},
        trade::{service::orders::movement, types::orders::OrderComparison},
    },
    workflows::{
        dispensing::service as dispensing,
        packs::{
            service,
            service::{ActionRequest, ActionResult},
            types::{ItemResult, MovementResult, PackActionResult, ScannedItemInput},
        },
    },
};
use medproof_platform::{
    api::{problem::Problem, warning::Warning},
    submit::{call::recorded, types::LedgerReceipt},
};
use medproof_rules::{Rule, body::number};
use serde_json::{Map, Value, json};
use tokio::task::block_in_place;

/// Applies the action `kind` to every item in the body, skipping those that are refused.
pub(crate) async fn act<P: OwnParams>(
    kind: EventKind,
    State(app): State<SharedState>,
    context: MemberContext,
    common: Query<PackParams>,
    own: Query<P>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<ScannedItemInput> = request::json(&context, &bytes)?;
    let params = ActionQueryParams::new(&app, context.caller()?.member).with_query(&common, &*own);
    let request = ActionRequest { kind, call: member_request(&context)?, capacity: common.capacity.as_deref(), params };
    let items: Vec<_> = items.into_iter().map(service::RequestItem::from).collect();
    if kind != number::UNDO {
        let member = request.call.caller.member;
        let warning =
            if kind == number::WARD_ISSUE { bulk::ward_warning(&app.node, member, params.site()?)? } else { None };
        let note = bulk::checked_text("note", params.note)?;
        let is_handover = matches!(
            kind,
            number::WARD_ISSUE | number::DISPENSE | number::DISPENSE_PARTLY | number::SHIP | number::SHIP_OUTSIDE
        );
        let scans: Vec<_> = items.iter().filter(|_| is_handover).map(|item| item.code().to_owned()).collect();
        let done = service::act(app.submitter(), request, items).await?;
        let gap = block_in_place(|| service::custody_warning(&app.node, kind, &done));
        if let (Some(note), Some(SubmitStatus::Accepted(receipt))) = (note, &done.acted) {
            // If this fails, a retry with the same idempotency key finds the event and stores the note.
            block_in_place(|| service::notes::save(app.node.db(), member, recorded(receipt).index, note))?;
        }
        // The event is already recorded, so a failure to describe its order must not fail the request.
        let compare = || movement::comparison(&app.node, member, kind, &params, &done.left_out).ok().flatten();
        let order = if movement::is_compared(kind) { block_in_place(compare) } else { None };
        let moved =
            scans.iter().zip(&done.left_out).filter(|(_, refusal)| refusal.is_none()).map(|(scan, _)| scan.as_str());
        let outage = if is_handover { handover::outage_warning(&app.node) } else { None };
        let unnamed = if order.is_none() {
            block_in_place(|| service::order_warning(&app.node, member, kind, &done))
        } else {
            None
        };
        let mut found = Vec::from_iter(
            [warning, gap, outage, unnamed, repeat_warning(&app.node, kind, &done)].into_iter().flatten(),
        );
        found.extend(block_in_place(|| handover::scan_warnings(&app.node, member, moved)));
        return Ok(warnings::attach(build_response(&context, kind, done, order), found));
    }
    let default_undone = block_in_place(|| dispensing::default_kind(&app.node, request.call.caller, &items));
    let request = ActionRequest { params: params.with_default_undone(default_undone), ..request };
    let (kind, done) = dispensing::undo_items(app.submitter(), &app.records, request, items).await?;
    let warning = repeat_warning(&app.node, kind, &done);
    Ok(warnings::attach(build_response(&context, kind, done, None), warning))
}

fn repeat_warning(node: &Node, kind: EventKind, done: &ActionResult) -> Option<Warning> {
    let (number::WRITE_OFF_PARTLY | number::DISPENSE_RETURN, Some(SubmitStatus::Accepted(receipt))) =
        (kind, &done.acted)
    else {
        return None;
    };
    block_in_place(|| service::repeat_warning(node, receipt))
}

fn build_response(
    context: &RequestContext,
    kind: EventKind,
    ActionResult { acted, left_out }: ActionResult,
    order: Option<OrderComparison>,
) -> Response {
    let (mut refused, mut first) = (0_usize, None);
    let success_status =
        if matches!(acted, Some(SubmitStatus::Waiting(_))) { StatusCode::ACCEPTED } else { StatusCode::OK };
    let items = left_out.into_iter().map(|problem| match problem {
        None => ItemResult { status: success_status.as_u16(), problem: Map::new() },
        Some(problem) => {
            refused += 1;
            let fields = object_fields(problem.to_item(context.language));
            let item = ItemResult { status: problem.status().as_u16(), problem: fields };
            first.get_or_insert(problem);
            item
        }
    });
    let items: Vec<ItemResult> = items.collect();
    let Some(acted) = acted else {
        let problem = first.unwrap_or_else(|| Problem::new(Rule::EventBody));
        return problem.extra("items", json!(items)).into_response();
    };
    let done = MovementResult { result: packs_result(&acted, kind, items), order };
    let mut response =
        response::with_status(if refused == 0 { success_status } else { StatusCode::MULTI_STATUS }, &done);
    if matches!(acted, SubmitStatus::Waiting(_)) {
        response.extensions_mut().insert(DoNotCache);
    }
    response
}

/// Builds the response body. It has the event's position on the ledger, or is marked as pending if the event is still
/// queued.
fn packs_result(acted: &SubmitStatus, kind: EventKind, items: Vec<ItemResult>) -> PackActionResult {
    let done =
        |event| PackActionResult { event, height: None, index: None, time_ms: None, ledger: None, kind: kind.0, items };
    match acted {
        SubmitStatus::Accepted(receipt) => {
            let LedgerReceipt { event, height, index, time_ms } = recorded(receipt);
            PackActionResult { height: Some(height), index: Some(index), time_ms: Some(time_ms), ..done(event) }
        }
        SubmitStatus::Waiting(event) => {
            PackActionResult { ledger: Some("pending".into()), ..done(to_hex(&event.head().id().0)) }
        }
    }
}

fn object_fields(value: Value) -> Map<String, Value> {
    if let Value::Object(members) = value { members } else { Map::new() }
}
