//! Endpoints for recalls and withdrawals.

use crate::{
    access::{
        StaffRole::{Auditor, GoodsIn, Machine, Pharmacist, Qa, Regulator},
        permission::ALL_STAFF,
    },
    http::{
        params::{optional, required},
        route::Route,
    },
    recalls::{
        handlers,
        types::{NewRestriction, RecallImpact, RecordedRestriction, RestrictionList},
    },
};
use axum::routing::on;
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/recalls", |method| on(method, handlers::list))
        .summary("Lists the recalls and withdrawals in force")
        .staff(ALL_STAFF)
        .returns::<RestrictionList>(),
    Route::post("/v1/recalls", |method| on(method, handlers::restrict))
        .summary("Recalls, withdraws or holds a lot or product, or lifts such a measure")
        .allow_event(number::LOT_RECALL)
        .body::<NewRestriction>()
        .returns::<RecordedRestriction>(),
    Route::get("/v1/recalls/impact", |method| on(method, handlers::impact))
        .summary("Returns how many packs of a lot each member holds")
        .staff(&[Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine])
        .query(&[required("product", "GTIN-14, or scheme:code"), optional("lot", "the lot")])
        .returns::<RecallImpact>(),
];
