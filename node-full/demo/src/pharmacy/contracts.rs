//! The four standard contracts at the end of the year, each with something to show.
//!
//! They use medicines and batches of their own, and leave the hospital's stock as it is.

use super::{Pharmacy, plan::end_of_month, staff_client::unexpected};
use crate::{
    HOSPITAL,
    outcomes::label,
    region::{self, DemoMedicine, SeededRng, demo_error},
    roles::WHOLESALER,
    year::{event, maker},
};
use medproof_basics::{
    caller::StaffRole::{Admin, GoodsIn, Pharmacist},
    error::Result,
};
use medproof_core::identity::{Day, Lot, MemberId, PackId};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, LotRelease, PackRegister, ProductRegister};
use serde_json::{Value, json};
use std::num::NonZero;

impl Pharmacy<'_> {
    /// Switches the contracts on, and lets them work.
    pub(super) async fn use_contracts(&self) -> Result {
        self.refuse_short_shelf_life().await?;
        self.override_controlled_limit().await?;
        self.issue_invoice().await?;
        self.set_infusion_level().await?;
        let three_way_match = json!({ "code": "three-way-match", "is_automatic": true });
        self.client.post(Admin, "/v1/contracts", &three_way_match).await?;
        self.client.post_as((WHOLESALER, Admin), "/v1/contracts", &three_way_match, None).await?;
        // The buyer signs in the first run. In the second, the seller signs and then the buyer sees it.
        self.client.run_node_contracts().await?;
        self.year.wait_minutes(1);
        self.client.post(Admin, "/v1/contracts", &json!({ "code": "reorder" })).await?;
        self.client.run_node_contracts().await
    }

    /// The hospital refuses a batch that expires within two months, and the manufacturer takes it back.
    async fn refuse_short_shelf_life(&self) -> Result {
        let contract = json!({ "code": "shelf-life", "parameters": { "min_days": 90 } });
        self.client.post(Admin, "/v1/contracts", &contract).await?;
        let (manufacturer, scans) = self.make_batch(&named("Midazolam")?, 20, 6).await?;
        let (sender, scans) = ((manufacturer, GoodsIn), json!(scans));
        self.client.post_as(sender, &ship_to(HOSPITAL), &scans, None).await?;
        self.year.wait_minutes(20);
        self.client.post_refused(GoodsIn, "/v1/packs/receive", &scans).await?;
        self.client.post_as(sender, "/v1/packs/ship-cancel", &scans, None).await.map(drop)
    }

    /// The wholesaler sends another hospital 16 packs of morphine, and then 8 more despite the limit of 20.
    async fn override_controlled_limit(&self) -> Result {
        let (morphine, sender) = (named("Morphine")?, (WHOLESALER, GoodsIn));
        let (manufacturer, scans) = self.make_batch(&morphine, 600, 24).await?;
        self.client.post_as((manufacturer, GoodsIn), &ship_to(WHOLESALER), &json!(scans), None).await?;
        self.client.post_as(sender, "/v1/packs/receive", &json!(scans), None).await?;
        let parameters = json!({ "products": [morphine.1.gtin], "max_packs": 20 });
        let contract = json!({ "code": "controlled-limit", "parameters": parameters });
        let contract = self.client.post_as((WHOLESALER, Admin), "/v1/contracts", &contract, None).await?;
        let (first, second) = scans.split_at_checked(16).ok_or_else(demo_error)?;
        self.client.post_as(sender, &ship_to(OTHER_HOSPITAL), &json!(first), None).await?;
        self.year.wait_minutes(20);
        let overrides = format!("contract={}&reason={OVERRIDE_REASON}", text(&contract, "id")?);
        self.client.post_as(sender, &ship_to(OTHER_HOSPITAL), &json!(second), Some(&overrides)).await.map(drop)
    }

    /// The wholesaler bills its newest order that the hospital has received in full.
    async fn issue_invoice(&self) -> Result {
        let path = format!("/v1/purchase-orders?status=delivered&supplier={}&most=5", WHOLESALER.0);
        let page = self.client.get(Pharmacist, &path).await?;
        let mut orders = page.get("orders").and_then(Value::as_array).into_iter().flatten();
        let order = orders.find(|order| text(order, "total").is_ok()).ok_or_else(|| unexpected(&path, &page))?;
        let path = format!("/v1/orders/{}/invoices", text(order, "id")?);
        self.client.post_as((WHOLESALER, GoodsIn), &path, &json!({ "number": "INV-20417" }), None).await.map(drop)
    }

    /// Registers a batch that expires at the end of the month in `days` days. Returns its manufacturer and its scans.
    async fn make_batch(
        &self,
        (number, medicine): &(usize, DemoMedicine),
        days: u32,
        packs: usize,
    ) -> Result<(MemberId, Vec<String>)> {
        let (product, expiry) = (medicine.code.clone(), end_of_month(Day(self.plan.today.0 + days)));
        let lot = Lot::new(&format!("C{number:04}")).map_err(|_| demo_error())?;
        let mut rng = SeededRng::new(lot.as_str());
        let serials = (0..packs).map(|_| rng.serial()).collect::<Result<Vec<_>>>()?;
        let scan = |serial| label(&PackId { product: product.clone(), serial }, lot.as_str(), expiry);
        let (scans, mut acts) = (serials.iter().cloned().map(scan).collect(), Vec::new());
        if LedgerIndex::new(&self.year.node.view()).product(&product)?.is_none() {
            let (product, info) = (product.clone(), medicine.info.clone());
            acts.push(Act::ProductRegister(ProductRegister { product, info, random_serials: true }));
        }
        let quantity = medicine.info.pack_size.parse().unwrap_or(NonZero::<u16>::MIN);
        acts.push(Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry }));
        acts.push(Act::PackRegister(PackRegister { product, lot, quantity, serials }));
        for act in acts {
            self.year.submit_events(vec![event(maker(*number), Role::Manufacturer, act)]).await?;
        }
        Ok((maker(*number), scans))
    }
}

pub(super) fn named(name: &str) -> Result<(usize, DemoMedicine)> {
    region::medicine_named(name).ok_or_else(demo_error)
}

fn ship_to(consignee: MemberId) -> String {
    format!("/v1/packs/ship?consignee={}", consignee.0)
}

fn text<'a>(object: &'a Value, field: &str) -> Result<&'a str> {
    object.get(field).and_then(Value::as_str).ok_or_else(|| unexpected(field, object))
}

const OTHER_HOSPITAL: MemberId = MemberId(14);

/// "新开安宁病房 New hospice ward", form-encoded.
const OVERRIDE_REASON: &str = "%E6%96%B0%E5%BC%80%E5%AE%89%E5%AE%81%E7%97%85%E6%88%BF+New+hospice+ward";
