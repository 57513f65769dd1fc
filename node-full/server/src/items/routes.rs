//! Endpoints for the details of packs, cases, batches and medicines.

use crate::{
    http::{handler::on, route::Route},
    items::handlers,
};
use medproof_pharmacy::queries::items::types::{BatchDetails, BatchPackPage, BatchPage, ItemDetails, MedicineOverview};
use medproof_platform::permission::{ALL_STAFF, STOCK_READERS};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/items", |method| on(method, handlers::item))
        .summary("Returns a pack or case with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .returns::<ItemDetails>(),
    Route::get("/v1/medicines/details", |method| on(method, handlers::medicine))
        .summary("Returns a product with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .returns::<MedicineOverview>(),
    Route::get("/v1/lots", |method| on(method, handlers::batches))
        .summary("Lists a product's lots, latest expiry date first")
        .staff(ALL_STAFF)
        .returns::<BatchPage>(),
    Route::get("/v1/lots/details", |method| on(method, handlers::batch))
        .summary("Returns a lot with its history and the actions that the caller may take")
        .staff(ALL_STAFF)
        .returns::<BatchDetails>(),
    Route::get("/v1/lots/packs", |method| on(method, handlers::packs))
        .summary("Lists the member's packs of a lot that are on hand")
        .staff(STOCK_READERS)
        .returns::<BatchPackPage>(),
];
