//! Endpoints for importing and searching catalogues.

use crate::{
    access::{
        StaffRole::{self, Admin, Machine, Pharmacist, Qa},
        permission::ALL_STAFF,
    },
    catalogue::{
        handlers,
        types::{CatalogueEntries, CatalogueImport, CatalogueList, CatalogueSummary, RemoveCatalogue},
    },
    http::{
        params::{LIMIT, optional, required},
        route::Route,
    },
};
use axum::routing::on;
use medproof_lists::MAX_CATALOGUE_BYTES;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/catalogues", |method| on(method, handlers::list))
        .summary("Lists the member's catalogues")
        .staff(ALL_STAFF)
        .returns::<CatalogueList>(),
    Route::post("/v1/catalogues", |method| on(method, handlers::import))
        .summary("Imports a catalogue from a spreadsheet, replacing the one of the same name")
        .staff(EDITORS)
        .max_body(MAX_CATALOGUE_BYTES)
        .query(&[
            required("name", "the catalogue's name"),
            optional("sheet", "the sheet of a workbook"),
            optional("columns", "lines of FIELD=COLUMN, where COLUMN is a heading, number or letter"),
            optional("dry-run", "`true` only shows how the file is read"),
        ])
        .accepts(&["application/octet-stream"])
        .returns::<CatalogueImport>(),
    Route::get("/v1/catalogues/entries", |method| on(method, handlers::search))
        .summary("Searches the member's catalogues")
        .staff(ALL_STAFF)
        .query(&[
            optional("q", "a scan, a product code, or words: names, initials, holder or approval number"),
            optional("catalogue", "only this catalogue"),
            optional("from", "the number of results to skip"),
            LIMIT,
        ])
        .returns::<CatalogueEntries>(),
    Route::post("/v1/catalogues/remove", |method| on(method, handlers::remove))
        .summary("Removes a catalogue")
        .staff(EDITORS)
        .body::<RemoveCatalogue>()
        .returns::<CatalogueSummary>(),
];

const EDITORS: &[StaffRole] = &[Pharmacist, Qa, Admin, Machine];
