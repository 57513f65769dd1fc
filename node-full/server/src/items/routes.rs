//! Endpoints for the details of packs, cases, batches and medicines.

use crate::{
    access::permission::{ALL_STAFF, STOCK_READERS},
    http::{
        params::{LIMIT, OFFSET, QueryParam, required},
        route::Route,
    },
    items::{
        handlers,
        types::{BatchDetails, BatchPackPage, BatchPage, ItemDetails, MedicineOverview},
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/items", |method| on(method, handlers::item))
        .summary("Returns a pack or case with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .query(&[required("code", "the scan of the pack, case or pallet")])
        .returns::<ItemDetails>(),
    Route::get("/v1/medicines/details", |method| on(method, handlers::medicine))
        .summary("Returns a product with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .query(&[PRODUCT])
        .returns::<MedicineOverview>(),
    Route::get("/v1/lots", |method| on(method, handlers::batches))
        .summary("Lists a product's lots, latest expiry date first")
        .staff(ALL_STAFF)
        .query(&[PRODUCT, OFFSET, LIMIT])
        .returns::<BatchPage>(),
    Route::get("/v1/lots/details", |method| on(method, handlers::batch))
        .summary("Returns a lot with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .query(&[PRODUCT, LOT])
        .returns::<BatchDetails>(),
    Route::get("/v1/lots/packs", |method| on(method, handlers::packs))
        .summary("Lists the member's packs of a lot that are on hand")
        .staff(STOCK_READERS)
        .query(&[PRODUCT, LOT, OFFSET, LIMIT])
        .returns::<BatchPackPage>(),
];

const PRODUCT: QueryParam = required("product", "GTIN-14, or scheme:code");
const LOT: QueryParam = required("lot", "the lot");
