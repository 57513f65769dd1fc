//! Stock without serials over HTTP: bookings, dispensing, the journal's integrity and the import of quantities.

use crate::test_node::{GTIN, ME, TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_basics::db::decompress;
use medproof_basics::rows::RowChange;
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_rules::{RULES_VERSION, body::SiteId};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    bulk::service::{self as bulk, Booking, Delivery, StockLine},
    dispensing::service::counted,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::sync::Arc;

/// A node with the ward ICU, the batch B1 without serials, and the batch L1 with two serials.
struct Pharmacy(TestNode);

fn scan(lot: &str) -> String {
    format!("(01){GTIN}(10){lot}")
}

fn lines(lot: &str, quantity: u64) -> Value {
    json!([{ "product": GTIN, "lot": lot, "quantity": quantity }])
}

impl Pharmacy {
    async fn new() -> Self {
        let this = Self(TestNode::with_rules_version(RULES_VERSION).await);
        this.0.stock(GTIN, 2).await;
        this.add_lot("B1").await;
        this.ok("/v1/wards", json!({ "name": "ICU" })).await;
        this
    }

    /// Like `new`, with 100 packs of B1 in the store.
    async fn stocked() -> Self {
        let this = Self::new().await;
        this.ok("/v1/stock/receive", json!({ "lines": lines("B1", 100), "supplier": "Example Infusions" })).await;
        this
    }

    fn token(&self) -> String {
        self.0.token(&[StaffRole::Pharmacist, StaffRole::Qa, StaffRole::Machine], PurposeOfUse::Treat)
    }

    async fn post(&self, path: &str, body: Value) -> TestResponse {
        self.0.call("POST", path, Some(&self.token()), &body.to_string()).await
    }

    async fn ok(&self, path: &str, body: Value) -> Value {
        let response = self.post(path, body).await;
        assert!(response.status.is_success(), "{path}: {}", response.text());
        response.json()
    }

    async fn get(&self, path: &str) -> Value {
        let response = self.0.call("GET", path, Some(&self.token()), "").await;
        assert_eq!(response.status, StatusCode::OK, "{path}: {}", response.text());
        response.json()
    }

    async fn add_lot(&self, lot: &str) {
        self.ok("/v1/lots", json!({ "product": GTIN, "lot": lot, "expiry": calendar::expiry_date() })).await;
    }

    async fn patient(&self) -> String {
        let added =
            self.post("/fhir/Patient", json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] })).await;
        added.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()
    }

    /// Returns the packs of B1 in the store and in the ward.
    async fn on_hand(&self) -> [u64; 2] {
        let found = self.get(&format!("/v1/stock/counted?product={GTIN}&lot=B1")).await;
        [true, false].map(|is_store| {
            let rows = found["balances"].as_array().unwrap().iter();
            rows.filter(|row| (row["site"] == found["store"]) == is_store)
                .map(|row| row["quantity"].as_u64().unwrap())
                .sum()
        })
    }

    /// Returns the quantity in each record that a recall of B1 finds.
    async fn recalled(&self) -> Vec<u64> {
        let found =
            self.get(&format!("/fhir/MedicationDispense?medication.code={GTIN}&medication.lot-number=B1")).await;
        let records = found["entry"].as_array().into_iter().flatten();
        records.map(|entry| entry["resource"]["quantity"]["value"].as_u64().unwrap()).collect()
    }

    async fn import(&self, path: &str, rows: &str) -> TestResponse {
        let list = format!("GTIN,Lot,Expiry,Serial,Quantity\n{}", rows.replace("EXP", &calendar::expiry_date()));
        let token = self.token();
        let headers = [("authorization", token.as_str()), ("content-type", "application/octet-stream")];
        self.0.call_bytes("POST", path, &headers, list.replace('#', GTIN).into_bytes()).await
    }

    fn rows(&self, table: &'static str) -> Vec<(Vec<u8>, Vec<u8>)> {
        self.0.app.rows.from(table, &[], usize::MAX).unwrap()
    }

    /// Replaces all rows of a table.
    fn set_rows(&self, table: &'static str, rows: Vec<(Vec<u8>, Vec<u8>)>) {
        let removed = self.rows(table).into_iter().map(|(key, _)| RowChange { table, key, value: None });
        self.0.app.rows.put(removed.collect()).unwrap();
        self.0
            .app
            .rows
            .put(rows.into_iter().map(|(key, value)| RowChange { table, key, value: Some(value) }).collect())
            .unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bookings_change_balances_stock_levels_and_the_export() {
    let pharmacy = Pharmacy::stocked().await;
    pharmacy.ok("/v1/stock/move", json!({ "lines": [{ "code": scan("B1"), "quantity": 30 }], "to": "icu" })).await;
    pharmacy
        .ok("/v1/stock/write-off", json!({ "lines": lines("B1", 2), "location": "ICU", "reason": "Leaking" }))
        .await;
    pharmacy.ok("/v1/stock/return", json!({ "lines": lines("B1", 10), "supplier": "Example Infusions" })).await;
    assert_eq!(pharmacy.on_hand().await, [60, 28]);

    let packs = |stock: Value| -> Vec<u64> {
        stock["stock"].as_array().unwrap().iter().map(|row| row["packs"].as_u64().unwrap()).collect()
    };
    assert_eq!(packs(pharmacy.get("/v1/stock").await), [2, 88]);
    assert_eq!(packs(pharmacy.get("/v1/stock?wards=true").await), [2, 60, 28]);
    let levels = pharmacy.ok("/v1/stock/levels", json!({ "product": GTIN, "level": 50 })).await;
    assert_eq!(levels["levels"][0]["packs"], 90);
    let export = pharmacy.0.call("GET", "/v1/export/stock?format=csv", Some(&pharmacy.token()), "").await.text();
    assert!(export.lines().any(|line| line.contains("B1") && line.ends_with("88")), "{export}");

    for filter in [String::new(), format!("&product={GTIN}&lot=B1")] {
        let first = pharmacy.get(&format!("/v1/stock/journal?most=3{filter}")).await;
        let rest = pharmacy.get(&format!("/v1/stock/journal?before={}{filter}", first["next"])).await;
        let changes = [&first, &rest].into_iter().flat_map(|page| page["entries"].as_array().unwrap());
        assert_eq!(changes.map(|entry| entry["change"].as_i64().unwrap()).collect::<Vec<_>>(), [-10, -2, 30, -30, 100]);
        assert_eq!((&rest["next"], &rest["entries"][1]["supplier"]), (&Value::Null, &json!("Example Infusions")));
    }
    assert_eq!(bulk::entries(&pharmacy.0.app, MemberId(2), 0).count(), 0);
    assert_eq!(bulk::balances(&pharmacy.0.app, MemberId(0), None, None).unwrap(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_line_books_nothing_and_names_its_cause() {
    let pharmacy = Pharmacy::stocked().await;
    let line = |code: String, quantity: u64| json!({ "code": code, "quantity": quantity });
    for (action, second, code) in [
        ("receive", line(scan("B9"), 1), "rules.lot.absent"),
        ("receive", line(format!("(01){GTIN}(17)690101(10)B1"), 1), "agreement.expiry-mismatch"),
        ("receive", line(format!("(01){GTIN}(21)S00000"), 1), "request.parameter"),
        ("receive", line(format!("(01){GTIN}"), 1), "request.parameter"),
        ("receive", line(scan("B1"), 0), "request.parameter"),
        ("return", line(scan("B1"), 41), "request.stock-short"),
    ] {
        let refused =
            pharmacy.post(&format!("/v1/stock/{action}"), json!({ "lines": [line(scan("B1"), 60), second] })).await;
        assert_eq!((refused.code().as_str(), &refused.json()["item"]), (code, &json!(1)), "{second}");
    }
    for (action, body) in [
        ("move", json!({ "lines": lines("B1", 1), "to": "Nowhere" })),
        ("move", json!({ "lines": lines("B1", 1), "to": "7" })),
        ("move", json!({ "lines": lines("B1", 1) })),
        ("write-off", json!({ "lines": lines("B1", 1), "reason": " " })),
    ] {
        assert_eq!(pharmacy.post(&format!("/v1/stock/{action}"), body).await.code(), "request.parameter");
    }
    assert_eq!(pharmacy.on_hand().await, [100, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recalled_batch_can_only_go_back() {
    let pharmacy = Pharmacy::stocked().await;
    let patient = pharmacy.patient().await;
    pharmacy.ok("/v1/stock/move", json!({ "lines": lines("B1", 30), "to": "ICU" })).await;
    let request = json!({ "code": scan("B1"), "patient": patient, "location": "ICU" });
    let dispensing = pharmacy.ok("/v1/dispensings", request.clone()).await;
    pharmacy.ok("/v1/recalls", json!({ "measure": "recall", "product": GTIN, "lot": "B1" })).await;
    for (path, body) in [
        ("/v1/stock/receive", json!({ "lines": lines("B1", 1) })),
        ("/v1/stock/move", json!({ "lines": lines("B1", 1), "to": "ICU" })),
        ("/v1/dispensings", request),
    ] {
        assert_eq!(pharmacy.post(path, body).await.code(), "rules.state.recalled-lot", "{path}");
    }
    assert_eq!(pharmacy.get("/v1/stock/counted").await["balances"][0]["is_usable"], false);
    pharmacy.ok("/v1/dispensings/undo", json!({ "dispensing": dispensing["id"], "amount": 1 })).await;
    pharmacy.ok("/v1/stock/move", json!({ "lines": lines("B1", 30), "from": "ICU" })).await;
    pharmacy.ok("/v1/stock/write-off", json!({ "lines": lines("B1", 1), "reason": "Recalled" })).await;
    pharmacy.ok("/v1/stock/return", json!({ "lines": lines("B1", 99) })).await;
    assert_eq!((pharmacy.on_hand().await, pharmacy.recalled().await), ([0, 0], vec![0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_batch_is_refused() {
    let pharmacy = Pharmacy(TestNode::created_hours_ago(72).await);
    let today = medproof_basics::clock::format_day(medproof_basics::clock::day_of(pharmacy.0.node.clock().now()));
    pharmacy.ok("/v1/lots", json!({ "product": GTIN, "lot": "B1", "expiry": today })).await;
    pharmacy.ok("/v1/stock/receive", json!({ "lines": lines("B1", 5) })).await;
    pharmacy.0.node.clock().follow_wall();
    let request = json!({ "code": scan("B1"), "patient": pharmacy.patient().await });
    assert_eq!(pharmacy.post("/v1/dispensings", request).await.code(), "rules.expired");
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_and_repeated_bookings_count_once_each() {
    let pharmacy = Pharmacy::new().await;
    let (product, lot) = (ProductCode::from_gtin14(GTIN).unwrap(), Lot::new("B1").unwrap());
    let line =
        StockLine { product, lot, site: SiteId(pharmacy.0.node.config().member.site), quantity: 5, expiry: None };
    let services = Arc::clone(&pharmacy.0.app.services);
    std::thread::scope(|scope| {
        for number in 0..16_u8 {
            let (services, lines) = (&services, [line.clone()]);
            let booking = Booking { member: ME, staff: "tester", request: Digest([1 + number / 2; 32]) };
            scope.spawn(move || bulk::receive(services, booking, &Delivery::default(), &lines).unwrap());
        }
    });
    assert_eq!(pharmacy.on_hand().await, [40, 0]);
    assert!(bulk::verify(&services, ME).unwrap().is_intact);
}

#[tokio::test(flavor = "multi_thread")]
async fn dispensing_needs_no_quorum_counts_once_and_can_be_reversed() {
    let mut pharmacy = Pharmacy::stocked().await;
    let patient = pharmacy.patient().await;
    pharmacy.0.stop_consensus().await;
    let request = json!({ "product": GTIN, "lot": "B1", "patient": patient, "amount": 5 }).to_string();
    let token = pharmacy.token();
    let headers = [("authorization", token.as_str()), ("idempotency-key", "one")];
    let first = pharmacy.0.call_with("POST", "/v1/dispensings", &headers, &request).await;
    let again = pharmacy.0.call_with("POST", "/v1/dispensings", &headers, &request).await;
    assert_eq!((first.status, first.json()), (StatusCode::CREATED, again.json()));
    assert_eq!((pharmacy.on_hand().await, pharmacy.recalled().await), ([95, 0], vec![5]));

    let undo = |amount: Option<u16>| json!({ "code": scan("B1"), "dispensing": first.json()["id"], "amount": amount });
    assert_eq!(pharmacy.post("/v1/dispensings/undo", undo(Some(6))).await.status, StatusCode::CONFLICT);
    pharmacy.ok("/v1/dispensings/undo", undo(Some(2))).await;
    assert_eq!((pharmacy.on_hand().await, pharmacy.recalled().await), ([97, 0], vec![3]));
    let listed = pharmacy.get(&format!("/v1/dispensings?code={}", scan("B1"))).await;
    let found = &listed["dispensings"][0];
    assert_eq!(
        (&listed["left"], &found["returned"], &found["record"]),
        (&json!(97), &json!(2), &first.json()["record"])
    );
    pharmacy.ok("/v1/dispensings/undo", undo(None)).await;
    assert_eq!((pharmacy.on_hand().await, pharmacy.recalled().await), ([100, 0], vec![]));
    assert_eq!(pharmacy.post("/v1/dispensings/undo", undo(None)).await.code(), "rules.undo.nothing");
    assert!(!pharmacy.get("/v1/stock/journal").await.to_string().contains(&patient));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_a_crash_left_behind_is_updated() {
    let pharmacy = Pharmacy::stocked().await;
    let request = json!({ "code": scan("B1"), "patient": pharmacy.patient().await, "amount": 5 });
    pharmacy.ok("/v1/dispensings", request).await;
    assert_eq!(pharmacy.rows("stock-record-due"), []);
    // Store what a return of two packs commits before it writes the record.
    let (key, value) = pharmacy.rows("stock-dispensing").remove(0);
    let mut state: Value = serde_json::from_slice(&decompress(&value).unwrap()).unwrap();
    (state["returned"], state["returned_by"]) = (json!(2), json!(vec![7; 32]));
    pharmacy.set_rows("stock-record-due", vec![([&key[..], &[0, 2]].concat(), Vec::new())]);
    pharmacy.set_rows("stock-dispensing", vec![(key, state.to_string().into_bytes())]);
    let pharmacy = Pharmacy(pharmacy.0.restarted().await);
    assert_eq!(pharmacy.recalled().await, [5]);
    counted::catch_up(&pharmacy.0.app).unwrap();
    assert_eq!((pharmacy.recalled().await, pharmacy.rows("stock-record-due")), (vec![3], vec![]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shortfall_is_booked_and_raises_an_alert() {
    let pharmacy = Pharmacy::stocked().await;
    let patient = pharmacy.patient().await;
    let done = pharmacy.ok("/v1/dispensings", json!({ "code": scan("B1"), "patient": patient, "amount": 103 })).await;
    assert_eq!((&done["counted"]["shortfall"], pharmacy.on_hand().await), (&json!(3), [0, 0]));
    let adjustment = &pharmacy.get("/v1/stock/journal").await["entries"][1];
    assert_eq!((&adjustment["kind"], &adjustment["change"]), (&json!("adjustment"), &json!(3)));
    let alerts = pharmacy.get("/v1/alerts?cause=stock").await;
    assert_eq!(alerts["alerts"][0]["details"]["shortfall"], 3);
    assert!(!alerts.to_string().contains(&patient));
    pharmacy.ok("/v1/dispensings/undo", json!({ "dispensing": done["id"] })).await;
    assert_eq!(pharmacy.on_hand().await, [100, 0], "a typing mistake creates no stock");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_batch_number_does_not_bypass_the_serial_check() {
    let pharmacy = Pharmacy::new().await;
    let patient = pharmacy.patient().await;
    let request = json!({ "code": scan("L1"), "patient": patient });
    assert_eq!(pharmacy.post("/v1/dispensings", request.clone()).await.code(), "request.serial-needed");
    assert_eq!(
        pharmacy.post("/v1/stock/receive", json!({ "lines": lines("L1", 1) })).await.code(),
        "request.parameter"
    );
    assert_eq!(pharmacy.post("/v1/dispensings", request).await.code(), "request.serial-needed");

    // A batch number that contains "21" is not split into a batch and a serial.
    pharmacy.add_lot("202103").await;
    let done = pharmacy.ok("/v1/dispensings", json!({ "code": format!("01{GTIN}10202103"), "patient": patient })).await;
    assert!(done["counted"].is_object());
    let with_serial = json!({ "code": format!("(01){GTIN}(10)B1(21)UNKNOWN"), "patient": patient });
    assert_eq!(pharmacy.post("/v1/dispensings", with_serial).await.status, StatusCode::NOT_FOUND);
}

#[tokio::test(flavor = "multi_thread")]
async fn verification_finds_changed_and_dropped_entries() {
    const TABLES: [&str; 4] = ["stock-entry", "stock-head", "stock-balance", "stock-anchor"];
    let pharmacy = Pharmacy::stocked().await;
    let early = TABLES.map(|table| pharmacy.rows(table));
    pharmacy.ok("/v1/stock/move", json!({ "lines": lines("B1", 30), "to": "ICU" })).await;
    for _ in 0..2 {
        assert_eq!(pharmacy.ok("/v1/stock/anchor", json!({})).await["anchored_entries"], 3);
    }
    let intact = json!({ "is_intact": true, "entries": 3, "anchored_entries": 3, "anchors": 1, "faults": [] });
    assert_eq!(pharmacy.get("/v1/stock/verify").await, intact);

    let (entries, mut balances) = (pharmacy.rows("stock-entry"), pharmacy.rows("stock-balance"));
    let mut changed = entries.clone();
    let text = String::from_utf8(decompress(&changed[1].1.split_off(32)).unwrap().into()).unwrap();
    changed[1].1.extend(text.replace("tester", "nobody").bytes());
    for (rows, number) in [(changed, 2), (vec![entries[0].clone(), entries[2].clone()], 2), (entries[..2].to_vec(), 3)]
    {
        pharmacy.set_rows("stock-entry", rows);
        assert_eq!(pharmacy.get("/v1/stock/verify").await["faults"], json!([{ "fault": "entry", "number": number }]));
    }
    pharmacy.set_rows("stock-entry", entries);
    balances.pop();
    pharmacy.set_rows("stock-balance", balances);
    let fault = &pharmacy.get("/v1/stock/verify").await["faults"][0];
    assert_eq!((&fault["fault"], &fault["expected"], &fault["found"]), (&json!("balance"), &json!(30), &json!(0)));

    // An earlier state is consistent in itself, so only the ledger shows the loss. New entries do not hide it.
    TABLES.into_iter().zip(early).for_each(|(table, rows)| pharmacy.set_rows(table, rows));
    pharmacy.ok("/v1/stock/move", json!({ "lines": lines("B1", 20), "to": "ICU" })).await;
    pharmacy.ok("/v1/stock/anchor", json!({})).await;
    let check = pharmacy.get("/v1/stock/verify").await;
    assert_eq!(
        (&check["is_intact"], &check["faults"][0]["fault"], &check["anchors"]),
        (&json!(false), &json!("anchor"), &json!(2))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_receives_each_quantity_once() {
    let pharmacy = Pharmacy::new().await;
    let list = "#,B1,EXP,,400\n#,B1,EXP,,200.00\n#,B2,EXP,,7\n#,S1,EXP,A1,24\n#,S1,EXP,,3\n";
    let preview = pharmacy.import("/v1/import/preview", list).await.json();
    assert_eq!((&preview["stock"]["packs"], &preview["stock"]["rows"][0]["quantity"]), (&json!(607), &json!(600)));
    assert_eq!((&preview["notes"][0]["type"], pharmacy.on_hand().await), (&json!("list.note.quantity-unused"), [0, 0]));
    assert_eq!(pharmacy.import("/v1/import", list).await.json()["stock"]["packs"], 607);
    let again = pharmacy.import("/v1/import", list).await.json();
    assert_eq!((&again["stock"]["packs"], &again["stock"]["batches"]["known"]), (&json!(0), &json!(2)));
    for (row, code) in [
        ("#,B1,EXP,,500", "list.quantity-received"),
        ("#,L1,EXP,,2", "list.quantity-serials"),
        ("#,B3,EXP,,1.000", "list.quantity"),
        ("#,B3,EXP,,10 boxes", "list.quantity"),
        ("#,B3,EXP,,-5", "list.quantity"),
    ] {
        let refused = pharmacy.import("/v1/import", row).await;
        assert_eq!(
            (refused.status, &refused.json()["refused"][0]["type"]),
            (StatusCode::CONFLICT, &json!(code)),
            "{row}"
        );
    }
    assert_eq!(pharmacy.on_hand().await, [600, 0]);
}

#[test]
fn an_unclear_quantity_column_is_reported_and_not_used() {
    for (headings, cells, is_used) in [
        ("数量（袋）", "6", true),
        ("入库数量 Qty", "6", true),
        ("数量（箱）", "6", false),
        ("Packs", "6", false),
        ("Quantity,Stock", "6,9", false),
    ] {
        let text = format!("GTIN,Lot,{headings}\n{GTIN},B1,{cells}\n");
        let list = medproof_lists::read(text.as_bytes(), &Default::default()).unwrap();
        assert_eq!((list.quantities.get(&0), list.notes.is_empty()), (is_used.then_some(&6), is_used), "{headings}");
    }
}
