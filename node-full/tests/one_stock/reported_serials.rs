//! A reported serial warns each member that meets it later.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, PHARMACY, REGULATOR, Staff,
    counts::on_hand_and_usable,
    gtin,
    outside::{CASE, make},
    pack_code, region, tablets, warnings,
};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

impl Staff<'_> {
    /// Waits for an alert about another member's report.
    pub(super) async fn suspicion(self) -> Value {
        let alerted = async {
            loop {
                if let Some(alert) = self.alerts("node.suspect.pack").await.pop() {
                    return alert;
                }
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(120), alerted).await.unwrap()
    }

    async fn decide(self, alert: &Value, outcome: &str) {
        self.post(&format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": outcome })).await;
    }

    /// Reports a pack on the ledger, and waits until this node has read the report.
    async fn report_serial(self, code: &str) {
        self.decide(&self.post("/v1/alerts", json!({ "code": code, "confirmed": true })).await, "confirmed").await;
        Staff::of(self.node, REGULATOR).suspicion().await;
    }

    async fn ship(self, consignee: Self, item: &str) -> String {
        let response = self.send(&format!("/v1/packs/ship?consignee={}", consignee.member), &json!([item])).await;
        assert!(response.status.is_success(), "{}", response.text());
        warnings(&response).to_owned()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_later_receiver_is_warned_until_it_has_decided() {
    for is_in_case in [false, true] {
        let node = region().await;
        let reports = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
        let [maker, finder, first, second] =
            [MANUFACTURER, OTHER_HOSPITAL, HOSPITAL, PHARMACY].map(|it| Staff::of(&node, it));
        let codes = make(maker).await;
        let (code, item) = if is_in_case { (&codes[2], CASE) } else { (&codes[0], codes[0].as_str()) };
        finder.report_serial(code).await;
        assert_eq!([maker.ship(first, item).await, maker.ship(first, &codes[1]).await], ["suspect-pack", ""]);
        assert_eq!(first.receive(json!([{ "code": codes[1] }])).await["warnings"], json!([]));
        assert_eq!(first.receive(json!([{ "code": item }])).await["warnings"], json!(["suspect-pack"]));
        first.decide(&first.suspicion().await, "procedural").await;
        assert_eq!(first.ship(second, item).await, "");
        second.post("/v1/packs/receive", json!([item])).await;
        assert_eq!(warnings(&second.send("/v1/packs/dispense", &json!([code])).await), "suspect-pack");
        assert_eq!(second.suspicion().await["details"]["reporter"], OTHER_HOSPITAL);
        assert_eq!(first.alerts("node.suspect.pack").await.len(), 1);
        reports.abort();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_suspect_that_comes_back_goes_into_quarantine() {
    for (route, is_in_case) in [("/v1/goods-in", false), ("/v1/goods-in", true), ("/v1/packs/receive", false)] {
        let node = region().await;
        let reports = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
        let [maker, hospital] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = make(maker).await;
        let items = if is_in_case { vec![CASE] } else { vec![codes[0].as_str(), &codes[1]] };
        maker.post(&format!("/v1/packs/ship?consignee={HOSPITAL}"), json!(items)).await;
        hospital.post("/v1/packs/receive", json!(items)).await;
        maker.report_serial(&codes[if is_in_case { 2 } else { 0 }]).await;
        hospital.post(&format!("/v1/packs/return?consignee={MANUFACTURER}"), json!(items)).await;
        if route == "/v1/goods-in" {
            let receipt = maker.receive(items.iter().map(|code| json!({ "code": code })).collect()).await;
            assert_eq!(receipt["is_complete"], true);
        } else {
            maker.post(route, json!(items)).await;
        }
        node.app.services.resume_jobs().await;
        assert_eq!(on_hand_and_usable(maker).await, [40, 30], "{route} {is_in_case}");
        reports.abort();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_its_reporter_has_released_travels_without_a_warning() {
    let node = region().await;
    let reports = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
    let [maker, hospital] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let code = &make(maker).await[0];
    maker.report_serial(code).await;
    maker.post("/v1/packs/release", json!([code])).await;
    maker.ship(hospital, code).await;
    assert_eq!(hospital.receive(json!([{ "code": code }])).await["warnings"], json!([]));
    reports.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outside_serial_warns_its_next_recorder_and_a_new_manufacturer() {
    let node = region().await;
    let reports = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
    let [maker, finder, other] = [MANUFACTURER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let [genuine, copy] = ["S1", "S2"].map(|it| pack_code(&gtin(1), "A1", it));
    finder.receive(json!([{ "code": genuine, "medicine": tablets("Examplol") }])).await;
    finder.report_serial(&copy).await;
    assert_eq!(other.receive(json!([{ "code": copy }])).await["warnings"], json!(["suspect-pack"]));
    assert_eq!(other.suspicion().await["details"]["items"][0]["serial"], "S2");

    assert!(maker.alerts("node.suspect.pack").await.is_empty());
    let consent = json!({ "product": gtin(1), "member": MANUFACTURER });
    Staff::of(&node, REGULATOR).post("/v1/medicines/consent", consent).await;
    let details = json!({ "product": gtin(1), "name_zh": "示例片", "name_en": "Examplol", "holder": "Maker", "form": "tablet", "strength": "5 mg", "pack_size": "10" });
    maker.post("/v1/medicines/take-over", details).await;
    assert_eq!(maker.suspicion().await["details"]["reporter"], HOSPITAL);
    reports.abort();
}
