//! Endpoints for the product catalogue, and for importing and exporting lists.

use crate::{
    access::StaffRole::{Admin, Machine, Pharmacist, Qa},
    http::{
        handler::on,
        query::describe,
        response::{CSV, JSON, XLSX},
        route::{KIB, MIB, Route},
    },
    medicines::{
        handlers,
        handlers::{corrections, export, import},
    },
};
use medproof_pharmacy::{
    domain::medicines::types::{
        MedicineSearchResults, NewMedicine, NewProductAlias, RegisteredMedicine,
        corrections::{ExpiryCorrection, MedicineHistory},
        links::{ChangeResult, CodeLink, GiveUpRequest, LinkedCodes, NewConsent},
    },
    workflows::lists::{
        import::ImportChunk,
        types::{
            columns::{ListPreviewWithColumns, RemoveMapping, SupplierMapping, SupplierMappings},
            import::{ListImportResult, WithStock},
        },
    },
};
use medproof_platform::{
    permission::{
        ALL_STAFF, CHANGE_PRODUCT, CORRECT_LOT, GIVE_UP_PRODUCT, ISSUERS, LINK_CODES, REGULATE, STOCK_READERS,
        TAKE_OVER_PRODUCT,
    },
    submit::types::LedgerReceipt,
};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/medicines", |method| on(method, handlers::find))
        .summary("Searches for products")
        .staff(ALL_STAFF)
        .returns::<MedicineSearchResults>(),
    Route::post("/v1/medicines", |method| on(method, handlers::register))
        .summary("Registers a product")
        .staff(&[Qa, Admin, Machine])
        .members(ISSUERS)
        .extra_params(&[describe::<handlers::SearchParams>])
        .body::<NewMedicine>()
        .returns::<RegisteredMedicine>(),
    Route::post("/v1/medicines/alias", |method| on(method, handlers::alias))
        .summary("Adds another code to a product")
        .staff(&[Qa, Admin, Machine])
        .members(ISSUERS)
        .body::<NewProductAlias>()
        .returns::<ChangeResult>(),
    Route::post("/v1/medicines/change", |method| on(method, handlers::change))
        .summary("Changes a product's information, as its issuer or the regulator")
        .allow(CHANGE_PRODUCT)
        .body::<NewMedicine>()
        .returns::<ChangeResult>(),
    Route::post("/v1/medicines/take-over", |method| on(method, corrections::take_over))
        .summary("Takes over a product that a hospital recorded, as its manufacturer")
        .allow(TAKE_OVER_PRODUCT)
        .body::<NewMedicine>()
        .returns::<LedgerReceipt>(),
    Route::get("/v1/medicines/history", |method| on(method, corrections::history))
        .summary("Lists the changes to a product and to its lots' expiry dates")
        .staff(ALL_STAFF)
        .returns::<MedicineHistory>(),
    Route::post("/v1/lots/correct", |method| on(method, corrections::correct_expiry))
        .summary("Corrects a lot's expiry date")
        .allow(CORRECT_LOT)
        .body::<ExpiryCorrection>()
        .returns::<ChangeResult>(),
    Route::post("/v1/import/preview", |method| on(method, import::preview))
        .summary("Previews the import of a list of medicines, lots and packs")
        .staff(&[Pharmacist, Qa, Machine])
        .read_only()
        .max_body(16 * MIB)
        .accepts(&[JSON, "application/octet-stream"])
        .body::<ImportChunk>()
        .returns::<ListPreviewWithColumns>(),
    Route::post("/v1/import", |method| on(method, import::register))
        .summary("Registers the medicines, lots and packs in a list")
        .staff(&[Pharmacist, Qa, Machine])
        .max_body(16 * MIB)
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
        .produces(&[CSV, XLSX]),
    Route::post("/v1/medicines/link", |method| on(method, handlers::link))
        .summary("Links two codes of one medicine for the member's own stock, or separates them")
        .allow(LINK_CODES)
        .body::<CodeLink>()
        .returns::<LinkedCodes>(),
    Route::post("/v1/medicines/consent", |method| on(method, corrections::consent))
        .summary("Allows a member to take a product over, or to give it up")
        .allow(REGULATE)
        .body::<NewConsent>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/medicines/give-up", |method| on(method, corrections::give_up))
        .summary("Turns a product that a hospital registered by mistake into a recorded one")
        .allow(GIVE_UP_PRODUCT)
        .body::<GiveUpRequest>()
        .returns::<LedgerReceipt>(),
];
