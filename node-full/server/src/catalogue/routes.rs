//! Endpoints for importing and searching catalogues.

use crate::{
    access::StaffRole::{Admin, Machine, Pharmacist, Qa},
    catalogue::handlers,
    http::{handler::on, route::Route},
};
use medproof_basics::caller::StaffRole;
use medproof_lists::MAX_CATALOGUE_BYTES;
use medproof_pharmacy::domain::catalogue::types::{
    CatalogueEntries, CatalogueImport, CatalogueList, CatalogueSummary, RemoveCatalogue,
};
use medproof_platform::permission::ALL_STAFF;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/catalogues", |method| on(method, handlers::list))
        .summary("Lists the member's catalogues")
        .staff(ALL_STAFF)
        .returns::<CatalogueList>(),
    Route::post("/v1/catalogues", |method| on(method, handlers::import))
        .summary("Imports a catalogue from a spreadsheet, replacing the one of the same name")
        .staff(EDITORS)
        .max_body(MAX_CATALOGUE_BYTES)
        .accepts(&["application/octet-stream"])
        .returns::<CatalogueImport>(),
    Route::get("/v1/catalogues/entries", |method| on(method, handlers::search))
        .summary("Searches the member's catalogues")
        .staff(ALL_STAFF)
        .returns::<CatalogueEntries>(),
    Route::post("/v1/catalogues/remove", |method| on(method, handlers::remove))
        .summary("Removes a catalogue")
        .staff(EDITORS)
        .body::<RemoveCatalogue>()
        .returns::<CatalogueSummary>(),
];

const EDITORS: &[StaffRole] = &[Pharmacist, Qa, Admin, Machine];
