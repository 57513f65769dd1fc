//! Endpoints for the product catalogue, and for importing and exporting lists.

use crate::{
    access::{
        StaffRole::{Admin, Machine, Pharmacist, Qa},
        permission::{ALL_STAFF, CHANGE_PRODUCT, CORRECT_LOT, ISSUERS, STOCK_READERS, TAKE_OVER_PRODUCT},
    },
    events::types::LedgerReceipt,
    http::{
        params::{LIMIT, QueryParam, ROLE, optional, required},
        response::JSON,
        route::{KIB, MIB, Route},
    },
    medicines::{
        handlers::{self, corrections, export, import},
        service::import::ImportChunk,
        types::{
            MedicineSearchResults, NewMedicine, NewProductAlias, RegisteredMedicine,
            columns::{ListPreviewWithColumns, RemoveMapping, SupplierMapping, SupplierMappings},
            corrections::{ExpiryCorrection, MedicineHistory},
            import::{ListImportResult, WithStock},
        },
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/medicines", |method| on(method, handlers::find))
        .summary("Searches for products")
        .staff(ALL_STAFF)
        .query(SEARCH_PARAMS)
        .returns::<MedicineSearchResults>(),
    Route::post("/v1/medicines", |method| on(method, handlers::register))
        .summary("Registers a product")
        .staff(&[Qa, Admin, Machine])
        .members(ISSUERS)
        .query(SEARCH_PARAMS)
        .body::<NewMedicine>()
        .returns::<RegisteredMedicine>(),
    Route::post("/v1/medicines/alias", |method| on(method, handlers::alias))
        .summary("Adds another code to a product")
        .staff(&[Qa, Admin, Machine])
        .members(ISSUERS)
        .body::<NewProductAlias>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/medicines/change", |method| on(method, handlers::change))
        .summary("Changes a product's information, as its issuer or the regulator")
        .allow(CHANGE_PRODUCT)
        .body::<NewMedicine>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/medicines/take-over", |method| on(method, corrections::take_over))
        .summary("Takes over a product that a hospital recorded, as its manufacturer")
        .allow(TAKE_OVER_PRODUCT)
        .body::<NewMedicine>()
        .returns::<LedgerReceipt>(),
    Route::get("/v1/medicines/history", |method| on(method, corrections::history))
        .summary("Lists the changes to a product and to its lots' expiry dates")
        .staff(ALL_STAFF)
        .query(&[required("product", "GTIN-14, or scheme:code")])
        .returns::<MedicineHistory>(),
    Route::post("/v1/lots/correct", |method| on(method, corrections::correct_expiry))
        .summary("Corrects a lot's expiry date")
        .allow(CORRECT_LOT)
        .query(&[ROLE])
        .body::<ExpiryCorrection>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/import/preview", |method| on(method, import::preview))
        .summary("Previews the import of a list of medicines, lots and packs")
        .staff(&[Pharmacist, Qa, Machine])
        .read_only()
        .max_body(16 * MIB)
        .query(&[
            PRODUCT,
            LOT,
            EXPIRY,
            DATES,
            SHEET,
            COLUMNS,
            HEADING_ROW,
            SUPPLIER,
            optional("ask", "`true` returns a question about the columns or dates in the preview, not as an error"),
            optional("most", "the maximum number of rows"),
            optional("parts", "`true` also returns the list, split into request bodies for /v1/import"),
        ])
        .accepts(&[JSON, "application/octet-stream"])
        .body::<ImportChunk>()
        .returns::<ListPreviewWithColumns>(),
    Route::post("/v1/import", |method| on(method, import::register))
        .summary("Registers the medicines, lots and packs in a list")
        .staff(&[Pharmacist, Qa, Machine])
        .members(ISSUERS)
        .max_body(16 * MIB)
        .query(&[
            PRODUCT,
            LOT,
            EXPIRY,
            DATES,
            SHEET,
            COLUMNS,
            HEADING_ROW,
            SUPPLIER,
            optional("proceed", "`true` skips rows that cannot be registered"),
        ])
        .accepts(&[JSON, "application/octet-stream"])
        .body::<ImportChunk>()
        .returns::<WithStock<ListImportResult>>(),
    Route::get("/v1/import/mappings", |method| on(method, import::mappings))
        .summary("Lists the column mappings that are saved for suppliers")
        .staff(&[Pharmacist, Qa, Machine])
        .returns::<SupplierMappings>(),
    Route::post("/v1/import/mappings", |method| on(method, import::save_mapping))
        .summary("Saves the column mapping for a supplier's lists, replacing an earlier one")
        .staff(&[Pharmacist, Qa, Machine])
        .max_body(32 * KIB)
        .body::<SupplierMapping>()
        .returns::<SupplierMapping>(),
    Route::post("/v1/import/mappings/remove", |method| on(method, import::remove_mapping))
        .summary("Removes the column mapping for a supplier")
        .staff(&[Pharmacist, Qa, Machine])
        .body::<RemoveMapping>()
        .returns::<SupplierMapping>(),
    Route::get("/v1/export/{list}", |method| on(method, export::export))
        .summary("Exports medicines, lots or stock as a spreadsheet")
        .staff(STOCK_READERS)
        .query(&[optional("format", "csv, or xlsx")])
        .produces(&["text/csv", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"]),
];

/// The query parameters for searching medicines. `POST /v1/medicines` also declares them, to stay compatible with
/// OpenAPI documents that have already been published.
const SEARCH_PARAMS: &[QueryParam] = &[
    optional("q", "search words: names, initials, codes or holder"),
    optional("codes", "up to 200 comma-separated product codes; returns only these, without lots"),
    optional("lot", "only products with this lot"),
    optional("from", "the number of results to skip"),
    LIMIT,
];

const PRODUCT: QueryParam = optional("product", "the default product for rows without one: GTIN-14, or scheme:code");
const LOT: QueryParam = optional("lot", "the default lot for rows without one");
const EXPIRY: QueryParam = optional("expiry", "the default expiry for lots without one, YYYY-MM-DD");
const DATES: QueryParam = optional("dates", "how to read ambiguous dates: dmy, mdy or ymd");
const SHEET: QueryParam = optional("sheet", "the sheet of a workbook");
const COLUMNS: QueryParam = optional("columns", "lines of FIELD=COLUMN, where COLUMN is a heading, number or letter");
const HEADING_ROW: QueryParam = optional("heading-row", "the number of the heading row; 0 for a list without headings");
const SUPPLIER: QueryParam = optional("supplier", "the supplier whose saved mapping to use");
