//! The search endpoint.

use crate::{
    http::{
        handler::on,
        route::{KIB, Route},
    },
    platform::permission::ALL_STAFF,
    queries::search::types::{SearchHits, SearchRequest},
    search::handlers,
};

pub(crate) const ROUTES: &[Route] = &[Route::post("/v1/search", |method| on(method, handlers::search))
    .summary("Searches medicines, lots, packs, orders and members")
    .staff(ALL_STAFF)
    .read_only()
    .max_body(4 * KIB)
    .body::<SearchRequest>()
    .returns::<SearchHits>()];
