//! Tests of a member organisation's inventory: expiry dates, opened boxes, and actions that can be undone.

use crate::test_node::{GTIN, TestNode};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};

const BOXES: &str = "09504000059118";

/// A node stocked with single packs and boxes of 24, plus a staff token.
struct InventoryFixture {
    server: TestNode,
    token: String,
}

impl InventoryFixture {
    async fn new() -> Self {
        let server = TestNode::stocked(4).await;
        let token = server.token(&[StaffRole::Pharmacist, StaffRole::Qa, StaffRole::GoodsIn], PurposeOfUse::Treat);
        let inventory = Self { server, token };
        inventory.server.product(BOXES, false).await;
        inventory
            .post(
                "/v1/lots",
                json!({ "product": BOXES, "lot": "B2", "expiry": format!("{}-01-31", calendar::expiry_year() + 1) }),
            )
            .await;
        let packs = json!({ "product": BOXES, "lot": "B2", "quantity": 24, "serials": ["X1", "X2"] });
        inventory.post("/v1/packs/register", packs).await;
        inventory
    }

    async fn post(&self, path: &str, body: Value) -> Value {
        let response = self.server.call("POST", path, Some(&self.token), &body.to_string()).await;
        assert!(response.status.is_success(), "{path} {}", response.text());
        response.json()
    }

    async fn get(&self, path: &str) -> Value {
        self.server.call("GET", path, Some(&self.token), "").await.json()
    }

    async fn undoable(&self, scan: &str) -> Value {
        self.post("/v1/packs/verify", json!([scan])).await["verdicts"][0]["undoable"].clone()
    }
}

fn box_scan(serial: &str) -> String {
    format!("]d201{BOXES}21{serial}")
}

#[tokio::test(flavor = "multi_thread")]
async fn stock_shows_expiry_and_lot_state() {
    let inventory = InventoryFixture::new().await;
    inventory.post("/v1/recalls", json!({ "measure": "recall", "product": BOXES, "lot": "B2", "severity": 1 })).await;
    let stock = inventory.get("/v1/stock").await["stock"].clone();
    let seen: Vec<[&Value; 4]> = stock
        .as_array()
        .expect("rows")
        .iter()
        .map(|row| [&row["lot"], &row["expiry"], &row["state"], &row["packs"]])
        .collect();
    let expected = [
        [json!("L1"), json!(calendar::expiry_date()), json!("active"), json!(4)],
        [json!("B2"), json!(format!("{}-01-31", calendar::expiry_year() + 1)), json!("recalled"), json!(2)],
    ];
    assert_eq!(seen.len(), expected.len());
    for row in &expected {
        assert!(seen.contains(&row.each_ref()), "{row:?} {stock}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_are_counted_in_the_ward_to_which_they_were_issued() {
    let inventory = InventoryFixture::new().await;
    let scan = |serial: u32| format!("]d201{GTIN}21S{serial:05}");
    let named = inventory.post("/v1/wards", json!({ "name": " Ward 3 " })).await;
    let site = named["wards"][0]["site"].clone();
    assert_eq!(named["wards"], json!([{ "site": site, "name": "Ward 3" }]));
    assert_eq!(inventory.post("/v1/wards", json!({ "name": "Ward 3" })).await, named, "no ward has two rows");
    let counts = async || {
        let rows = inventory.get("/v1/stock?wards=true").await["stock"].as_array().cloned().unwrap_or_default();
        let own = rows.iter().filter(|row| row["lot"] == "L1" && row["standing"] == "held");
        own.map(|row| (row["ward"].clone(), row["packs"].clone())).collect::<Vec<_>>()
    };
    assert_eq!(counts().await, [(Value::Null, json!(4))]);
    inventory.post(&format!("/v1/packs/ward-issue?site={site}"), json!([scan(0), scan(1), scan(2)])).await;
    assert_eq!(counts().await, [(site.clone(), json!(3)), (Value::Null, json!(1))]);
    // Dispense a pack on the ward, undo the dispensing, then return the packs from the ward to storage.
    inventory.post("/v1/packs/dispense", json!([scan(0)])).await;
    assert_eq!(counts().await, [(site.clone(), json!(2)), (Value::Null, json!(1))]);
    inventory.post("/v1/packs/undo", json!([scan(0)])).await;
    assert_eq!(counts().await, [(site.clone(), json!(3)), (Value::Null, json!(1))]);
    inventory.post("/v1/packs/put-away", json!([scan(0), scan(1), scan(2)])).await;
    assert_eq!(counts().await, [(Value::Null, json!(4))]);
    // The monthly totals exclude a dispensing that was undone, and count six registered and two received packs.
    inventory.post("/v1/packs/ship?consignee=1", json!([scan(1), scan(2)])).await;
    inventory.post("/v1/packs/receive", json!([scan(1), scan(2)])).await;
    inventory.post("/v1/packs/dispense", json!([scan(3)])).await;
    let months = inventory.get("/v1/stock/given").await["months"].clone();
    let month = &months[0];
    assert_eq!((months.as_array().map(Vec::len), &month["packs"], &month["received"]), (Some(1), &json!(1), &json!(8)));
    assert_eq!(inventory.post("/v1/wards", json!({ "site": site })).await, json!({ "wards": [] }));
    let next = inventory.post("/v1/wards", json!({ "name": "Ward 4" })).await;
    assert_ne!(next["wards"][0]["site"], site, "a new ward does not inherit a removed ward's packs");
}

#[tokio::test(flavor = "multi_thread")]
async fn reorder_level_is_listed_with_dispensable_packs() {
    let inventory = InventoryFixture::new().await;
    let level = |product: &str, level: Value| json!({ "product": product, "level": level });
    inventory.post("/v1/stock/levels", level(GTIN, json!(5))).await;
    inventory.post("/v1/stock/levels", level(BOXES, json!(1))).await;
    inventory.post("/v1/recalls", json!({ "measure": "recall", "product": BOXES, "lot": "B2", "severity": 1 })).await;
    let seen = inventory.get("/v1/stock/levels").await["levels"].clone();
    let row =
        |product: &str, level, packs| json!({ "product": format!("1:{product}"), "level": level, "packs": packs });
    assert_eq!(seen, json!([row(GTIN, 5, 4), row(BOXES, 1, 0)]));
    let left = inventory.post("/v1/stock/levels", level(GTIN, Value::Null)).await["levels"].clone();
    assert_eq!(left, json!([row(BOXES, 1, 0)]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_is_open_from_its_first_portion_to_its_last() {
    let inventory = InventoryFixture::new().await;
    let part = |serial: &str, amount: u16| json!([{ "code": box_scan(serial), "amount": amount }]);
    for (serial, amount) in [("X1", 8), ("X2", 1), ("X1", 8)] {
        inventory.post("/v1/packs/dispense-partly", part(serial, amount)).await;
    }
    let opened = inventory.get("/v1/packs/opened").await["opened"].clone();
    let left: Vec<(&Value, &Value)> =
        opened.as_array().expect("rows").iter().map(|row| (&row["serial"], &row["left"])).collect();
    assert_eq!(left, [(&json!("X1"), &json!(8)), (&json!("X2"), &json!(23))]);
    inventory.post("/v1/packs/dispense", json!([box_scan("X1")])).await;
    assert_eq!(inventory.get("/v1/packs/opened").await["opened"].as_array().map(Vec::len), Some(1));
    // Undoing the dispensing reopens the box.
    inventory.post("/v1/packs/undo?kind=1000", json!([box_scan("X1")])).await;
    assert_eq!(inventory.get("/v1/packs/opened").await["opened"].as_array().map(Vec::len), Some(2));
}

#[tokio::test(flavor = "multi_thread")]
async fn verdict_shows_the_undoable_action() {
    let inventory = InventoryFixture::new().await;
    let pack = format!("]d201{GTIN}21S00000");
    assert_eq!(inventory.undoable(&pack).await, Value::Null);
    inventory.post("/v1/packs/dispense", json!([pack])).await;
    assert_eq!(inventory.undoable(&pack).await, 1000);
    inventory.post("/v1/packs/undo", json!([pack])).await;
    assert_eq!(inventory.undoable(&pack).await, Value::Null);
    inventory.post("/v1/packs/dispense-partly", json!([{ "code": box_scan("X1"), "amount": 3 }])).await;
    assert_eq!(inventory.undoable(&box_scan("X1")).await, 1001);
    inventory.post("/v1/packs/destroy", json!([pack])).await;
    assert_eq!(inventory.undoable(&pack).await, Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn medicine_search_tolerates_spelling_variants() {
    let server = TestNode::new(&RateLimits::default()).await;
    let token = server.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
    for (words, is_similar) in [
        ("Amoxicillin 500", false),
        ("阿莫西林", false),
        ("amoxilin", false),
        ("amxl", false),
        ("AMOXICILLIN 500mg", false),
        (GTIN, false),
        ("amoxycillin", true),
    ] {
        let query = words.bytes().map(|byte| format!("%{byte:02X}")).collect::<String>();
        let found = server.call("GET", &format!("/v1/medicines?q={query}"), Some(&token), "").await.json();
        assert_eq!((&found["total"], &found["similar"]), (&json!(1), &json!(is_similar)), "{words}");
    }
    let none = server.call("GET", "/v1/medicines?q=ibuprofen", Some(&token), "").await.json();
    assert_eq!((&none["total"], &none["similar"]), (&json!(0), &json!(false)));

    // A search by product codes skips unknown and invalid codes, and returns the medicines without their lots.
    let by_codes =
        async |codes: &str| server.call("GET", &format!("/v1/medicines?codes={codes}"), Some(&token), "").await;
    let found = by_codes(&format!("1:{GTIN},1:09504000059118,paper")).await.json();
    assert_eq!((&found["total"], &found["medicines"][0]["lots"]), (&json!(1), &json!([])));
    assert_eq!(found["medicines"][0]["product"], json!(format!("1:{GTIN}")));
    assert_eq!(by_codes(&vec!["1"; 201].join(",")).await.status, 400);
}
