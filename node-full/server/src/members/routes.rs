//! Endpoints for members, their keys, validators and chain parameters.

use crate::{
    access::StaffRole::{Admin, Regulator},
    auth::handlers::me,
    http::{
        handler::on,
        query::describe,
        route::{MIB, Route},
    },
    members::{handlers, handlers::approval},
};
use medproof_pharmacy::domain::members::{
    service::approval::ApprovalRequest,
    types::{
        KeyUpdate, MemberList, MemberUpdate, NewMember,
        governance::{CurrentParameters, ParameterChangeRequest, ValidatorChangeRequest, ValidatorSetResponse},
    },
};
use medproof_platform::{permission::ALL_STAFF, submit::types::LedgerReceipt};
use schemars::JsonSchema;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/members", |method| on(method, me::members))
        .summary("Lists the members")
        .staff(ALL_STAFF)
        .extra_params(&[describe::<handlers::ApprovalParams>])
        .returns::<MemberList>(),
    Route::post("/v1/members", |method| on(method, handlers::admit))
        .summary("Admits a member")
        .staff(&[Admin, Regulator])
        .body::<NewMember>()
        .returns::<ChangeResponse>(),
    Route::post("/v1/members/{member}", |method| on(method, handlers::change))
        .summary("Changes a member's information, roles or status")
        .staff(&[Admin, Regulator])
        .body::<MemberUpdate>()
        .returns::<ChangeResponse>(),
    Route::post("/v1/members/{member}/keys", |method| on(method, handlers::keys))
        .summary("Registers, rotates or revokes a member's keys")
        .staff(&[Admin, Regulator])
        .body::<KeyUpdate>()
        .returns::<ChangeResponse>(),
    Route::get("/v1/validators", |method| on(method, approval::validators))
        .summary("Lists the validators that sign the next block")
        .staff(ALL_STAFF)
        .returns::<ValidatorSetResponse>(),
    Route::post("/v1/validators", |method| on(method, approval::change_validators))
        .summary("Creates an approval request to change the validators")
        .staff(&[Admin, Regulator])
        .body::<ValidatorChangeRequest>()
        .returns::<ApprovalRequest>(),
    Route::get("/v1/parameters", |method| on(method, approval::parameters))
        .summary("Returns the chain's parameters: heartbeat, undo period and trust period")
        .staff(ALL_STAFF)
        .returns::<CurrentParameters>(),
    Route::post("/v1/parameters", |method| on(method, approval::change_parameters))
        .summary("Creates an approval request to change the parameters or upgrade the rules")
        .staff(&[Admin, Regulator])
        .body::<ParameterChangeRequest>()
        .returns::<ApprovalRequest>(),
    Route::post("/v1/approvals", |method| on(method, approval::send))
        .summary("Submits a request that the validators have approved")
        .staff(&[Admin, Regulator])
        // The request may carry a contract's code.
        .max_body(MIB)
        .body::<ApprovalRequest>()
        .returns::<LedgerReceipt>(),
];

/// The response to a change that may need the validators' approval.
#[derive(JsonSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "only describes the two possible responses")]
#[schemars(rename = "Changed")]
enum ChangeResponse {
    /// The change was recorded.
    Recorded(LedgerReceipt),
    /// The request that the validators must sign.
    Request(ApprovalRequest),
}
