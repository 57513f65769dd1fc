//! Endpoints that register, verify and move packs and units.

use crate::{
    access::{
        StaffRole::{GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
        permission::ISSUERS,
    },
    events::types::LedgerReceipt,
    http::{
        params::{CAPACITY, PACK_PARAMS, QueryParam, REASON, ROLE, SITE, optional, required},
        route::{MIB, Route},
    },
    packs::{
        handlers::{self, goods, verify},
        types::{
            PackActionResult, ScannedItemInput, VerdictList,
            goods::{NewLot, NewPackAliases, PackRegistration, UnitContents},
        },
    },
    trade::types::orders::MovementResult,
};
use axum::routing::on;
use medproof_rules::body::number;

/// Declares the endpoint that records one kind of event for a list of packs or units.
macro_rules! action {
    ($path:literal, $kind:expr) => {
        Route::post($path, |method| on(method, |state, request, body| handlers::act($kind, state, request, body)))
            .allow_event($kind)
            .query(PACK_PARAMS)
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
        .query(PACK_PARAMS)
        .body::<PackRegistration>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/packs/alias", |method| on(method, goods::alias))
        .summary("Adds other codes to newly registered packs")
        .staff(&[Qa, GoodsIn, Machine])
        .members(ISSUERS)
        .query(PACK_PARAMS)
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
        .query(&[
            optional("purpose", "holder, buyer, dispenser, receiver"),
            optional("lookup", "`true` raises no alert for a suspect pack"),
            ROLE,
            CAPACITY,
            SITE,
            REASON,
        ])
        .body::<Vec<ScannedItemInput>>()
        .returns::<VerdictList>(),
    action!("/v1/packs/receive", number::RECEIVE)
        .summary("Receives packs")
        .query(&[ROLE, CAPACITY, SITE, REASON, TRADE, ORDER, OVERRIDE])
        .returns::<MovementResult>(),
    action!("/v1/packs/ship", number::SHIP)
        .summary("Ships packs to another member")
        .query(&[ROLE, CAPACITY, SITE, REASON, CONSIGNEE, TRADE, ORDER, OVERRIDE])
        .returns::<MovementResult>(),
    action!("/v1/packs/ship-cancel", number::SHIP_CANCEL).summary("Cancels a shipment"),
    action!("/v1/packs/return", number::RETURN)
        .summary("Returns packs to a supplier")
        .query(&[ROLE, CAPACITY, SITE, REASON, CONSIGNEE, TRADE]),
    action!("/v1/packs/return-outside", number::RETURN_OUTSIDE)
        .summary("Returns recorded packs to a supplier that is not a member"),
    action!("/v1/packs/put-away", number::PUT_AWAY).summary("Puts packs into storage"),
    action!("/v1/packs/ward-issue", number::WARD_ISSUE).summary("Issues packs to a ward").query(&[
        ROLE,
        CAPACITY,
        SITE,
        REASON,
        optional("ward", "the name or site number of a known ward, instead of `site`"),
    ]),
    action!("/v1/packs/dispense", number::DISPENSE).summary("Dispenses whole packs"),
    action!("/v1/packs/dispense-partly", number::DISPENSE_PARTLY).summary("Dispenses part of a pack"),
    action!("/v1/packs/undo", number::UNDO)
        .summary("Undoes the last change; among several dispensings, the caller's newest")
        .query(&[
            ROLE,
            CAPACITY,
            SITE,
            REASON,
            optional("kind", "the event kind to undo; defaults to 1000, or 1001 for one partly dispensed pack"),
        ]),
    action!("/v1/packs/take-back", number::TAKE_BACK)
        .summary("Removes packs that were registered by mistake and frees their serial numbers"),
    action!("/v1/packs/sample", number::SAMPLE).summary("Marks packs as taken for samples"),
    action!("/v1/packs/export", number::EXPORT).summary("Marks packs as exported from the market").query(&[
        ROLE,
        CAPACITY,
        SITE,
        REASON,
        required("country", "ISO 3166-1, two letters"),
    ]),
    action!("/v1/packs/destroy", number::DESTROY).summary("Marks packs as destroyed; this cannot be undone"),
    action!("/v1/packs/stolen", number::STOLEN).summary("Marks packs as stolen; this cannot be undone"),
    action!("/v1/packs/lock", number::LOCK).summary("Locks packs, as their holder, their issuer or the regulator"),
    action!("/v1/packs/unlock", number::UNLOCK).summary("Unlocks packs").query(&[ROLE, CAPACITY, SITE, REASON, NOTE]),
    action!("/v1/packs/quarantine", number::QUARANTINE).summary("Quarantines packs"),
    action!("/v1/packs/release", number::RELEASE).summary("Releases packs from quarantine").query(&[
        ROLE,
        CAPACITY,
        SITE,
        REASON,
        NOTE,
        optional("allowance_minutes", "the accepted number of minutes out of temperature range"),
    ]),
];

const CONSIGNEE: QueryParam = required("consignee", "the receiving member");
const NOTE: QueryParam = optional("note", "the reason in words, up to 200 characters; it stays on this node");
const TRADE: QueryParam = optional("trade", "the related trade step");
const ORDER: QueryParam = optional("order", "the number or ID of the order to compare the items with");
const OVERRIDE: QueryParam = optional("override", "the reason for accepting items that do not fit the order");
