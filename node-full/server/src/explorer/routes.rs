//! Endpoints of the ledger explorer. Anyone may call them; a staff token adds the member's own details.

use crate::{
    access::RateLimitClass,
    explorer::handlers,
    http::{handler::on, route::Route},
};
use medproof_pharmacy::queries::explorer::types::{BlockPage, EventPage, InclusionProofs, LedgerBlock};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/ledger/blocks", |method| on(method, handlers::blocks))
        .summary("Lists blocks with their signers, newest first")
        .public(RateLimitClass::Query)
        .returns::<BlockPage>(),
    Route::get("/v1/ledger/blocks/{block}", |method| on(method, handlers::block))
        .summary("Returns a block by its height, its hash or the id of one of its events")
        .public(RateLimitClass::Query)
        .returns::<LedgerBlock>(),
    Route::get("/v1/ledger/events", |method| on(method, handlers::events))
        .summary("Lists events, newest first; staff also get the contents of their member's events")
        .public(RateLimitClass::Query)
        .returns::<EventPage>(),
    Route::get("/v1/ledger/inclusions", |method| on(method, handlers::inclusions))
        .summary("Proves that events are in the log")
        .public(RateLimitClass::Query)
        .returns::<InclusionProofs>(),
];
