//! Contracts of the caller's member.

use crate::http::{
    app_state::SharedState,
    params::PageParams,
    query::Query,
    request,
    request::{MemberContext, RequestContext, member_request},
    response,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    response::Response,
};
use medproof_pharmacy::automation::contracts::{
    service,
    service::{ContractKey, activity, code, ledger, node::proposals, trial},
    types::{FreezeRequest, NewContractCall, NewContractCode},
};
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

pub(crate) const WASM: &str = "application/wasm";

/// Lists the contracts and the available code.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::list(&app.node, member))?))
}

/// Switches a contract on.
pub(crate) async fn enable(State(app): State<SharedState>, context: MemberContext, bytes: Bytes) -> HandlerResult {
    let new = request::json(&context, &bytes)?;
    Ok(response::json(&service::enable(app.submitter(), &member_request(&context)?, &new).await?))
}

/// Returns a contract.
pub(crate) async fn show(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    let (member, key) = (context.caller()?.member, ContractKey::parse(&id)?);
    Ok(response::json(&block_in_place(|| service::show(&app.node, member, key))?))
}

/// Switches an existing contract on.
pub(crate) async fn follow(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: MemberContext,
) -> HandlerResult {
    Ok(response::json(&service::follow(app.submitter(), &member_request(&context)?, ContractKey::parse(&id)?).await?))
}

/// Switches a contract off.
pub(crate) async fn leave(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: MemberContext,
) -> HandlerResult {
    Ok(response::json(&service::leave(app.submitter(), &member_request(&context)?, ContractKey::parse(&id)?).await?))
}

/// Calls a ledger contract.
pub(crate) async fn call(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: MemberContext,
    bytes: Bytes,
) -> HandlerResult {
    let (new, contract) = (request::json::<NewContractCall>(&context, &bytes)?, ContractKey::parse(&id)?.on_ledger()?);
    Ok(response::json(
        &ledger::call_with_json(app.submitter(), &member_request(&context)?, contract, &new.argument).await?,
    ))
}

/// Answers a query.
pub(crate) async fn query(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (member, key, query) = (context.caller()?.member, ContractKey::parse(&id)?, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| service::query(&app.node, member, key, &query))?))
}

/// Lists a contract's values.
pub(crate) async fn state(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    page: Query<PageParams>,
) -> HandlerResult {
    let (member, key, page) = (context.caller()?.member, ContractKey::parse(&id)?, page.checked()?);
    Ok(response::json(&block_in_place(|| service::state(&app.node, member, key, page))?))
}

/// Lists a contract's activity.
pub(crate) async fn activity(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    page: Query<PageParams>,
) -> HandlerResult {
    let (member, key, page) = (context.caller()?.member, ContractKey::parse(&id)?, page.checked()?);
    Ok(response::json(&block_in_place(|| activity::list(&app.node, member, key, page))?))
}

/// Lists the open proposals.
pub(crate) async fn proposals(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let caller = context.caller()?;
    Ok(response::json(&block_in_place(|| proposals::list(&app.node, caller))?))
}

/// Accepts a proposal.
pub(crate) async fn accept(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: MemberContext,
) -> HandlerResult {
    Ok(response::json(&proposals::accept(app.submitter(), &member_request(&context)?, &number).await?))
}

/// Declines a proposal.
pub(crate) async fn decline(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: MemberContext,
    bytes: Bytes,
) -> HandlerResult {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&proposals::decline(&app.node, &member_request(&context)?, &number, &request).await?))
}

/// Publishes code.
pub(crate) async fn publish(State(app): State<SharedState>, context: MemberContext, bytes: Bytes) -> HandlerResult {
    let (new, call) = (request::json::<NewContractCode>(&context, &bytes)?, member_request(&context)?);
    Ok(response::json(&block_in_place(|| code::publish(&app.node, &call, code::decode(&new.wasm)?))?))
}

/// Returns a module.
pub(crate) async fn download(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::bytes(block_in_place(|| code::wasm(&app.node, member, &code::find(&app.node, member, &name)?))?, WASM))
}

/// Freezes or unfreezes code.
pub(crate) async fn freeze(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: MemberContext,
    bytes: Bytes,
) -> HandlerResult {
    let FreezeRequest { is_frozen } = request::json(&context, &bytes)?;
    Ok(response::json(&code::freeze(app.submitter(), &member_request(&context)?, &name, is_frozen).await?))
}

/// Tries a contract on the member's history.
pub(crate) async fn trial(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let (member, new) = (context.caller()?.member, request::json(&context, &bytes)?);
    Ok(response::json(&block_in_place(|| trial::run(&app.node, member, &new))?))
}
