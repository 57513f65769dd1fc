//! Endpoints of the EPCIS 2.0 REST binding.

use crate::{
    access::StaffRole::{Auditor, Machine, Qa},
    epcis::handlers::{capture, events, queries, subscriptions},
    http::{
        handler::{BoundHandler, on},
        response::JSON,
        route::{KIB, MIB, Route, XML},
    },
};
use axum::{http::StatusCode, routing::MethodFilter};
use medproof_platform::permission::Permission;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/epcis/capture", |method| on(method, capture::capture))
        .summary("Captures an EPCIS document")
        .allow(WRITE_EVENTS)
        .max_body(16 * MIB)
        .accepts(&[JSON, XML])
        .returns_empty(StatusCode::ACCEPTED),
    Route::get("/epcis/capture/{id}", |method| on(method, capture::job))
        .summary("Returns the status of a capture job")
        .allow(WRITE_EVENTS)
        .produces(&[JSON]),
    Route::post("/epcis/events", |method| on(method, capture::event))
        .summary("Captures one EPCIS event")
        .allow(WRITE_EVENTS)
        .accepts(&[JSON, XML])
        .produces(&[JSON]),
    Route::get("/epcis/events", |method| on(method, events::find))
        .summary("Searches the member's EPCIS events")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/events/{id}", |method| on(method, events::one))
        .summary("Returns one of the member's EPCIS events")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/events/{id}/proof", |method| on(method, events::proof))
        .summary("Returns a proof, which anyone can verify, that an event is anchored")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/epcs/{epc}/events", |method| events_by(method, "MATCH_anyEPC"))
        .summary("Lists the member's events for an object")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/eventTypes/{type}/events", |method| events_by(method, "eventType"))
        .summary("Lists the member's events of a type")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/bizSteps/{step}/events", |method| events_by(method, "EQ_bizStep"))
        .summary("Lists the member's events with a business step")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/dispositions/{disposition}/events", |method| events_by(method, "EQ_disposition"))
        .summary("Lists the member's events with a disposition")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/readPoints/{place}/events", |method| events_by(method, "EQ_readPoint"))
        .summary("Lists the member's events at a read point")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/bizLocations/{place}/events", |method| events_by(method, "EQ_bizLocation"))
        .summary("Lists the member's events at a business location")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/queries", |method| on(method, queries::list))
        .summary("Lists the member's named queries")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::post("/epcis/queries", |method| on(method, queries::create))
        .summary("Creates a named query")
        .allow(WRITE_EVENTS)
        .max_body(64 * KIB)
        .produces(&[JSON]),
    Route::get("/epcis/queries/{name}", |method| on(method, queries::one))
        .summary("Returns a named query")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::delete("/epcis/queries/{name}", |method| on(method, queries::delete))
        .summary("Deletes a named query")
        .allow(WRITE_EVENTS)
        .returns_empty(StatusCode::NO_CONTENT),
    Route::get("/epcis/queries/{name}/events", |method| on(method, queries::results))
        .summary("Runs a named query; over WebSocket, also streams new events")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::get("/epcis/queries/{name}/subscriptions", |method| on(method, subscriptions::list))
        .summary("Lists a query's subscriptions")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::post("/epcis/queries/{name}/subscriptions", |method| on(method, subscriptions::create))
        .summary("Subscribes another system to a query's new events")
        .allow(WRITE_EVENTS)
        .max_body(64 * KIB)
        .produces(&[JSON]),
    Route::get("/epcis/queries/{name}/subscriptions/{id}", |method| on(method, subscriptions::one))
        .summary("Returns a subscription")
        .allow(READ_EVENTS)
        .produces(&[JSON]),
    Route::delete("/epcis/queries/{name}/subscriptions/{id}", |method| on(method, subscriptions::delete))
        .summary("Deletes a subscription")
        .allow(WRITE_EVENTS)
        .returns_empty(StatusCode::NO_CONTENT),
];

const READ_EVENTS: Permission = Permission::staff(&[Qa, Auditor, Machine]);
const WRITE_EVENTS: Permission = Permission::staff(&[Qa, Machine]);

/// Builds a handler that uses the path's variable as the value of the EPCIS query parameter `name`.
fn events_by(method: MethodFilter, name: &'static str) -> BoundHandler {
    on(method, move |state, request, value, pairs| events::find_by(name, state, request, value, pairs))
}
