//! Endpoints for contracts.

use crate::{
    access::StaffRole::{Admin, GoodsIn, Machine, Pharmacist, Qa, Regulator},
    contracts::handlers,
    http::{
        handler::on,
        route::{MIB, Route},
    },
};
use medproof_basics::caller::StaffRole;
use medproof_pharmacy::automation::contracts::types::{
    ActivityEntry, Contract, ContractActivity, ContractAnswer, ContractCallResult, ContractCodeChange, ContractList,
    ContractProposalList, ContractQueryRequest, ContractState, ContractTrial, DeclineRequest, FreezeRequest,
    NewContract, NewContractCall, NewContractCode, NewContractTrial,
};
use medproof_platform::permission::{CALL_CONTRACT, EVENT_READERS};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/contracts", |method| on(method, handlers::list))
        .summary("Lists the contracts in force, and the code that can be switched on")
        .staff(EVENT_READERS)
        .returns::<ContractList>(),
    Route::post("/v1/contracts", |method| on(method, handlers::enable))
        .summary("Switches a contract on, or replaces one")
        .staff(&[Admin])
        .body::<NewContract>()
        .returns::<Contract>(),
    Route::get("/v1/contracts/{contract}", |method| on(method, handlers::show))
        .summary("Returns a contract")
        .staff(EVENT_READERS)
        .returns::<Contract>(),
    Route::post("/v1/contracts/{contract}/follow", |method| on(method, handlers::follow))
        .summary("Switches an existing contract on for the member")
        .staff(&[Admin])
        .returns::<Contract>(),
    Route::post("/v1/contracts/{contract}/leave", |method| on(method, handlers::leave))
        .summary("Switches a contract off for the member")
        .staff(&[Admin])
        .returns::<Contract>(),
    Route::post("/v1/contracts/{contract}/call", |method| on(method, handlers::call))
        .summary("Calls a ledger contract")
        .allow(CALL_CONTRACT)
        .body::<NewContractCall>()
        .returns::<ContractCallResult>(),
    Route::post("/v1/contracts/{contract}/query", |method| on(method, handlers::query))
        .summary("Asks a contract a question; the answer has no proof")
        .staff(EVENT_READERS)
        .body::<ContractQueryRequest>()
        .read_only()
        .returns::<ContractAnswer>(),
    Route::get("/v1/contracts/{contract}/state", |method| on(method, handlers::state))
        .summary("Lists a contract's stored values")
        .staff(EVENT_READERS)
        .returns::<ContractState>(),
    Route::get("/v1/contracts/{contract}/activity", |method| on(method, handlers::activity))
        .summary("Lists what a contract did, and why")
        .staff(EVENT_READERS)
        .returns::<ContractActivity>(),
    Route::get("/v1/contract-proposals", |method| on(method, handlers::proposals))
        .summary("Lists the actions that node contracts propose")
        .staff(EVENT_READERS)
        .returns::<ContractProposalList>(),
    Route::post("/v1/contract-proposals/{number}/accept", |method| on(method, handlers::accept))
        .summary("Carries out a proposal; the caller needs the permission for its action")
        .staff(DECIDERS)
        .returns::<ActivityEntry>(),
    Route::post("/v1/contract-proposals/{number}/decline", |method| on(method, handlers::decline))
        .summary("Declines a proposal; the caller needs the permission for its action")
        .staff(DECIDERS)
        .body::<DeclineRequest>()
        .returns::<ActivityEntry>(),
    Route::post("/v1/contract-code", |method| on(method, handlers::publish))
        .summary("Stores a node contract's code, or returns the approval request for a ledger contract's")
        .staff(&[Admin])
        .max_body(MIB)
        .body::<NewContractCode>()
        .returns::<ContractCodeChange>(),
    Route::get("/v1/contract-code/{code}", |method| on(method, handlers::download))
        .summary("Returns a contract's WebAssembly module")
        .staff(EVENT_READERS)
        .returns_binary(handlers::WASM),
    Route::post("/v1/contract-code/{code}/freeze", |method| on(method, handlers::freeze))
        .summary("Freezes or unfreezes code; only a regulator's freeze needs no approval")
        .staff(&[Admin, Regulator])
        .body::<FreezeRequest>()
        .returns::<ContractCodeChange>(),
    Route::post("/v1/contract-trials", |method| on(method, handlers::trial))
        .summary("Replays the member's last 30 days, and lists what a contract would have done")
        .staff(TESTERS)
        .max_body(MIB)
        .body::<NewContractTrial>()
        .read_only()
        .returns::<ContractTrial>(),
];

const DECIDERS: &[StaffRole] = &[Pharmacist, GoodsIn, Qa, Admin, Machine];
const TESTERS: &[StaffRole] = &[Pharmacist, Qa, Admin];
