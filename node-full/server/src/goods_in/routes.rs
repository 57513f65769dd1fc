//! Endpoints for goods-in.

use crate::{
    access::StaffRole::{GoodsIn, Machine, Pharmacist, Qa},
    goods_in::handlers,
    http::{
        handler::on,
        route::{MIB, Route},
    },
};
use medproof_pharmacy::{
    domain::medicines::types::quantity::PackContents,
    workflows::{
        corrections::pack_size::PackSizeConversion,
        goods_in::types::{DeliveryPreview, GoodsReceipt, GoodsReceiptPage, NewDelivery, NewReceiptCorrection},
    },
};
use medproof_platform::permission::{STOCK_READERS, SUPPLY_CHAIN};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/goods-in/preview", |method| on(method, handlers::preview))
        .summary("Shows what receiving a delivery would do, and which details are missing")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .read_only()
        .max_body(4 * MIB)
        .body::<NewDelivery>()
        .returns::<DeliveryPreview>(),
    Route::post("/v1/goods-in", |method| on(method, handlers::receive))
        .summary("Receives a delivery of members' packs, outside packs and stock without serials")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .max_body(4 * MIB)
        .body::<NewDelivery>()
        .returns::<GoodsReceipt>(),
    Route::post("/v1/goods-in/{number}/correct", |method| on(method, handlers::correct))
        .summary("Reverses a goods receipt, or corrects its quantities, batches, costs or supplier")
        .staff(&[Pharmacist, Qa])
        .members(SUPPLY_CHAIN)
        .body::<NewReceiptCorrection>()
        .returns::<GoodsReceipt>(),
    Route::post("/v1/stock/convert", |method| on(method, handlers::convert))
        .summary("Books a batch again under the corrected pack size of its medicine")
        .staff(&[Pharmacist, Qa])
        .members(SUPPLY_CHAIN)
        .body::<PackSizeConversion>()
        .returns::<PackContents>(),
    Route::get("/v1/goods-in", |method| on(method, handlers::list))
        .summary("Lists goods receipts, newest first")
        .staff(STOCK_READERS)
        .returns::<GoodsReceiptPage>(),
];
