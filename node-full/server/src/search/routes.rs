//! The search endpoint.

use crate::{
    http::{
        handler::on,
        route::{KIB, Route},
    },
    search::handlers,
};
use medproof_pharmacy::queries::search::types::{SearchHits, SearchRequest};
use medproof_platform::permission::ALL_STAFF;

pub(crate) const ROUTES: &[Route] = &[Route::post("/v1/search", |method| on(method, handlers::search))
    .summary("Searches medicines, lots, packs, orders and members")
    .staff(ALL_STAFF)
    .read_only()
    .max_body(4 * KIB)
    .body::<SearchRequest>()
    .returns::<SearchHits>()];
