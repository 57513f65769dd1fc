//! Endpoints for serials, SSCCs and labels.

use crate::{
    access::StaffRole::{GoodsIn, Machine, Qa},
    http::{
        handler::on,
        route::{MIB, Route},
    },
    labels::handlers,
};
use medproof_pharmacy::workflows::labels::types::{
    GenerateSerials, GenerateSsccs, GeneratedSerials, GeneratedSsccs, LabelRequest,
};
use medproof_platform::permission::SUPPLY_CHAIN;
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/serials", |method| on(method, handlers::serials))
        .summary("Generates random serials and registers them as packs of a lot")
        .allow_event(number::PACK_REGISTER)
        .body::<GenerateSerials>()
        .returns::<GeneratedSerials>(),
    Route::post("/v1/ssccs", |method| on(method, handlers::ssccs))
        .summary("Generates unused SSCCs for cases and pallets")
        .allow_event(number::AGGREGATE)
        .body::<GenerateSsccs>()
        .returns::<GeneratedSsccs>(),
    Route::post("/v1/labels", |method| on(method, handlers::labels))
        .summary("Creates GS1 DataMatrix labels for the member's own packs, cases and pallets")
        .staff(&[GoodsIn, Qa, Machine])
        .members(SUPPLY_CHAIN)
        .read_only()
        .max_body(2 * MIB)
        .body::<LabelRequest>()
        .produces(&[handlers::PDF, handlers::ZPL]),
];
