//! Endpoints that register, verify and move packs and units.

use crate::{
    access::StaffRole::{GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
    http::{
        handler::on,
        query::describe,
        route::{MIB, Route},
    },
    packs::{
        handlers,
        handlers::{
            action_params::{
                ExportParams, NoParams, OutsideReturnParams, OutsideShipmentParams, PackParams, PartParams,
                ReceiveParams, ReleaseParams, ReturnParams, ShipParams, UndoParams, UnlockParams, WardParams,
            },
            goods, verify,
        },
    },
};
use medproof_pharmacy::workflows::packs::types::{
    MovementResult, PackActionResult, ScannedItemInput, VerdictList,
    goods::{NewLot, NewPackAliases, PackRegistration, UnitContents},
};
use medproof_platform::{permission::ISSUERS, submit::types::LedgerReceipt};
use medproof_rules::body::number;

/// Declares the endpoint that records one kind of event for a list of packs or units. `$own` has the query parameters
/// that only this action takes.
macro_rules! action {
    ($path:literal, $kind:expr) => {
        action!($path, $kind, NoParams)
    };
    ($path:literal, $kind:expr, $own:ty) => {
        Route::post($path, |method| {
            on(method, |app, context, common, own, body| handlers::act::<$own>($kind, app, context, common, own, body))
        })
        .allow_event($kind)
        .body::<Vec<ScannedItemInput>>()
        .returns::<PackActionResult>()
    };
}

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/lots", |method| on(method, goods::release))
        .summary("Releases a lot")
        .allow_event(number::LOT_RELEASE)
        .body::<NewLot>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/packs/register", |method| on(method, goods::register))
        .summary("Registers the serial numbers of a lot")
        .allow_event(number::PACK_REGISTER)
        .max_body(4 * MIB)
        .extra_params(&[describe::<PackParams>])
        .body::<PackRegistration>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/packs/alias", |method| on(method, goods::alias))
        .summary("Adds other codes to newly registered packs")
        .staff(&[Qa, GoodsIn, Machine])
        .members(ISSUERS)
        .extra_params(&[describe::<PackParams>])
        .body::<NewPackAliases>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/units/pack", |method| on(method, goods::pack))
        .summary("Packs items into a case or onto a pallet")
        .allow_event(number::AGGREGATE)
        .body::<UnitContents>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/units/unpack", |method| on(method, goods::unpack))
        .summary("Removes some or all items from a case or pallet")
        .allow_event(number::DISAGGREGATE)
        .body::<UnitContents>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/packs/verify", |method| on(method, verify::verify))
        .summary("Returns a verdict for each scan")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Regulator, Machine])
        .read_only()
        .extra_params(&[describe::<PackParams>])
        .body::<Vec<ScannedItemInput>>()
        .returns::<VerdictList>(),
    action!("/v1/packs/receive", number::RECEIVE, ReceiveParams).summary("Receives packs").returns::<MovementResult>(),
    action!("/v1/packs/ship", number::SHIP, ShipParams)
        .summary("Ships packs to another member")
        .returns::<MovementResult>(),
    action!("/v1/packs/ship-outside", number::SHIP_OUTSIDE, OutsideShipmentParams)
        .summary("Ships packs and cases to a company that is not a member; any member can then receive the packs"),
    action!("/v1/packs/ship-cancel", number::SHIP_CANCEL).summary("Cancels a shipment"),
    action!("/v1/packs/return", number::RETURN, ReturnParams).summary("Returns packs to a supplier"),
    action!("/v1/packs/return-outside", number::RETURN_OUTSIDE, OutsideReturnParams)
        .summary("Returns packs to a supplier that is not a member"),
    action!("/v1/packs/put-away", number::PUT_AWAY).summary("Puts packs into storage"),
    action!("/v1/packs/ward-issue", number::WARD_ISSUE, WardParams).summary("Issues packs to a ward"),
    action!("/v1/packs/dispense", number::DISPENSE).summary("Dispenses whole packs"),
    action!("/v1/packs/dispense-partly", number::DISPENSE_PARTLY).summary("Dispenses part of a pack"),
    action!("/v1/packs/undo", number::UNDO, UndoParams)
        .summary("Undoes the last change; among several dispensings, the caller's newest"),
    action!("/v1/packs/take-back", number::TAKE_BACK)
        .summary("Removes packs that were registered by mistake and frees their serial numbers"),
    action!("/v1/packs/sample", number::SAMPLE).summary("Marks packs as taken for samples"),
    action!("/v1/packs/export", number::EXPORT, ExportParams).summary("Marks packs as exported from the market"),
    action!("/v1/packs/destroy", number::DESTROY).summary("Marks packs as destroyed; this cannot be undone"),
    action!("/v1/packs/write-off-partly", number::WRITE_OFF_PARTLY, PartParams)
        .summary("Writes off some units of a pack; this cannot be undone"),
    action!("/v1/packs/stolen", number::STOLEN).summary("Marks packs as stolen; this cannot be undone"),
    action!("/v1/packs/lock", number::LOCK).summary("Locks packs, as their holder, their issuer or the regulator"),
    action!("/v1/packs/unlock", number::UNLOCK, UnlockParams).summary("Unlocks packs"),
    action!("/v1/packs/quarantine", number::QUARANTINE).summary("Quarantines packs"),
    action!("/v1/packs/release", number::RELEASE, ReleaseParams).summary("Releases packs from quarantine"),
];
