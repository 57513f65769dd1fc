//! Seeded bookings and reversals of both parties of an order, in any sequence.

use super::{
    gtin, region,
    wholesale::{SHIP, TAKE_BACK, goods, order_counted},
};
use crate::rng::{SeededRng, env_or};
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn both_parties_never_count_the_same_packs_in_silence() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut reversed = 0;
    for _ in 0..6 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let total = async || seller.balanced_units(&gtin(1)).await + buyer.balanced_units(&gtin(1)).await;
        let differs = async || seller.get("/v1/purchase-orders").await["orders"][0]["comparison"] == "differs";
        let mut entries = vec![(seller, seller.post(SHIP, goods("A1", 3)).await["entries"][0]["number"].take())];
        buyer.post("/v1/goods-in", goods("A1", 1)).await;
        for step in 0..25 {
            let did_differ = differs().await;
            let routes = [(seller, SHIP), (buyer, "/v1/goods-in"), (buyer, "/v1/stock/return"), (seller, TAKE_BACK)];
            if let Some(&(staff, path)) = routes.get(rng.below(6) as usize) {
                let mut request = goods("A1", 1 + rng.below(3) as u32);
                if path == "/v1/goods-in" {
                    request["delivery_note"] = json!(format!("N{step}"));
                }
                let number = staff.send(path, &request).await.json()["entries"][0]["number"].clone();
                entries.extend(number.is_u64().then_some((staff, number)));
            } else {
                let (staff, entry) = &entries[rng.below(entries.len() as u64) as usize];
                let response = staff.send("/v1/stock/reverse", &json!({ "entry": entry, "reason": "Typo" })).await;
                reversed += u32::from(response.status.is_success());
                assert!(total().await <= 200 || did_differ, "step {step}: {}", response.text());
            }
            assert!(total().await <= 200 || differs().await, "step {step}");
        }
    }
    assert!(reversed > 0);
}
