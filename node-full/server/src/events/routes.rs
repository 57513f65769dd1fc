//! Endpoints for signed events, the event stream and the outbox.

use crate::{
    access::StaffRole::{Auditor, Machine, Nurse, Pharmacist, Qa},
    events::{handlers, handlers::outbox},
    http::{
        handler::on,
        response::EVENT,
        route::{MIB, Route},
    },
};
use medproof_pharmacy::workflows::packs::types::Outbox;
use medproof_platform::{permission::EVENT_READERS, submit::types::LedgerReceipt};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/events", |method| on(method, handlers::submit))
        .summary("Submits an event that the member has signed itself")
        .staff(&[Machine])
        .max_body(2 * MIB)
        .accepts(&[EVENT])
        .returns::<LedgerReceipt>(),
    Route::get("/v1/events/stream", |method| on(method, handlers::stream))
        .summary("Streams events as they are committed")
        .staff(EVENT_READERS)
        .produces(&["text/event-stream"]),
    Route::get("/v1/outbox", |method| on(method, outbox::list))
        .summary("Lists dispensings and quarantines that are waiting for the ledger")
        .staff(&[Nurse, Pharmacist, Qa, Auditor, Machine])
        .returns::<Outbox>(),
];
