//! A delivery of boxes with Chinese trace codes, from a manufacturer that is not a member.

use super::{Pharmacy, formulary::OUTSIDE_MANUFACTURER, plan::end_of_month};
use crate::region::demo_error;
use medproof_basics::{caller::StaffRole::GoodsIn, clock::format_day, error::Result};
use medproof_core::identity::{Day, ProductCode, ProductCodeScheme};
use medproof_ledger::{index::LedgerIndex, node::Node};
use serde_json::{Value, json};

/// Returns the trace code for the start page. A small demo has none, nor does a folder of an earlier release.
pub fn sample_trace_code(node: &Node) -> Result<Option<String>> {
    let product = ProductCode::new(ProductCodeScheme::China, PRODUCT).map_err(|_| demo_error())?;
    Ok(LedgerIndex::new(&node.view()).product(&product)?.map(|_| trace_code(1)))
}

impl Pharmacy<'_> {
    /// Receives the boxes, each under its own code.
    pub(crate) async fn receive_trace_codes(&self) -> Result {
        let medicine = json!({
            "name_zh": "板蓝根颗粒", "name_en": "Banlangen granules", "strength": "10 g",
            "holder": OUTSIDE_MANUFACTURER, "form": "granules", "pack_size": "20",
        });
        let expiry = format_day(end_of_month(Day(self.plan.today.0 + 600)));
        let line =
            |number| json!({ "code": trace_code(number), "lot": "B0417", "expiry": expiry, "medicine": medicine });
        let lines: Value = (1..=BOXES).map(line).collect();
        let delivery = json!({ "supplier": OUTSIDE_MANUFACTURER, "delivery_note": "DN-60417", "lines": lines });
        self.client.post(GoodsIn, "/v1/goods-in", &delivery).await.map(drop)
    }
}

fn trace_code(number: u32) -> String {
    format!("{PRODUCT}{number:013}")
}

/// A made-up product code.
const PRODUCT: &str = "8999001";
const BOXES: u32 = 12;
