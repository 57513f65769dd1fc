//! The second person for controlled medicines.

use super::{
    HOSPITAL, Staff, batch_code,
    guarantees::{Arrival, arrive},
    pack_code,
    prescriptions::{packs, with},
    region, units,
};
use crate::{jobs::unlimited, stock_balance::fields, test_node::TestNode};
use medproof_pharmacy::queries::stock::unwitnessed;
use serde_json::{Value, json};

/// Creates an account, and returns its credentials. Di keeps the first password.
async fn account(staff: Staff<'_>, name: &str, role: &str) -> String {
    let first = staff.post("/v1/accounts", json!({ "name": name, "staff": [role] })).await["password"].clone();
    if name != "Di" {
        let change = json!({ "name": name, "password": first, "new": "three quiet words" }).to_string();
        assert_eq!(staff.node.call("POST", "/v1/login/password", None, &change).await.status, 204);
    }
    let password = if name == "Di" { first.as_str().unwrap() } else { "three quiet words" };
    format!("name={name}&password={}", medproof_server::http::path_segment(password))
}

#[tokio::test(flavor = "multi_thread")]
async fn every_way_out_of_stock_for_a_controlled_medicine_needs_a_second_person() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let account = async |name, role| account(staff, name, role).await;
    let (nurse, auditor) = (account("Bo", "nurse").await, account("Cy", "auditor").await);
    let with_first_password = account("Di", "nurse").await;
    let (boxes, bags) = (arrive(&node, Arrival::ScannedPack, 1).await, arrive(&node, Arrival::Counted, 2).await);
    for stock in [&boxes, &bags] {
        staff.post("/v1/stock/controlled", json!({ "product": stock.product, "is_controlled": true })).await;
        staff.post("/v1/dispensings", stock.dispensing(9, packs(1))).await;
    }
    staff.post("/v1/settings", json!({ "requires_countersigner": true })).await;
    let lines = json!([{ "product": bags.product, "lot": bags.lot, "quantity": 1 }]);
    let requests = [
        ("/v1/dispensings", boxes.dispensing(0, packs(1))),
        ("/v1/dispensings", bags.dispensing(0, packs(1))),
        ("/v1/packs/dispense", json!([boxes.packs[1]])),
        ("/v1/packs/dispense-partly", json!([{ "code": boxes.packs[2], "amount": 1 }])),
        ("/v1/packs/write-off-partly?units=1", json!([boxes.packs[3]])),
        ("/v1/packs/destroy", json!([boxes.packs[4]])),
        ("/v1/packs/sample", json!([boxes.packs[5]])),
        ("/v1/packs/return-outside", json!([boxes.packs[6]])),
        ("/v1/packs/take-back", json!([boxes.packs[7]])),
        ("/v1/stock/return", json!({ "lines": lines })),
        ("/v1/stock/write-off", json!({ "lines": lines, "reason": "Broken" })),
    ];
    let token = staff.token();
    for (number, (path, body)) in requests.iter().enumerate() {
        let (key, body) = (number.to_string(), body.to_string());
        let send = async |second: Option<&str>| {
            let mut headers = vec![("authorization", token.as_str()), ("idempotency-key", key.as_str())];
            headers.extend(second.map(|value| ("medproof-countersigner", value)));
            node.call_with("POST", path, &headers, &body).await
        };
        assert_eq!(send(None).await.code(), "request.countersigner-needed", "{path}");
        if number == 0 {
            for wrong in ["name=Bo&password=guess", "badge=guess", &auditor, &with_first_password] {
                assert_eq!(send(Some(wrong)).await.code(), "access.countersigner");
            }
        }
        let done = send(Some(&nurse)).await;
        assert!(matches!(done.status.as_u16(), 200 | 201), "{path}: {}", done.text());
    }
    for (stock, confirmed) in [(&boxes, 8), (&bags, 3)] {
        let card = staff.get(&format!("/v1/stock/card?product={}", stock.product)).await;
        let names = fields(&card["entries"], &["countersigner"]);
        assert_eq!(names.as_array().unwrap().iter().filter(|name| name[0] == "Bo").count(), confirmed, "{card}");
    }
}

/// Checks that a request is refused without the second person, and sends it with them.
async fn witnessed(staff: Staff<'_>, second: &str, path: &str, body: Value) -> Value {
    assert_eq!(staff.refusal(path, body.clone()).await, "request.countersigner-needed", "{path}");
    let headers = [("authorization", &*staff.token()), ("medproof-countersigner", second)];
    let done = staff.node.call_with("POST", path, &headers, &body.to_string()).await;
    assert!(done.status.is_success(), "{path}: {}", done.text());
    done.json()
}

/// Checks the undo that names only a pack. Counted stock has none.
async fn refuses_undo_by_code(staff: Staff<'_>, second: &str, packs: &[String], cause: &str) {
    if let Some(pack) = packs.first() {
        let headers = [("authorization", &*staff.token()), ("medproof-countersigner", second)];
        let refused = staff.node.call_with("POST", "/v1/packs/undo", &headers, &json!([pack]).to_string()).await;
        assert!(refused.text().contains(cause), "{}", refused.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_register_has_every_step_with_its_second_person_and_forgets_an_erased_patient() {
    let node = TestNode::region_with(&unlimited(), |config| config.records.keep_days = 0).await;
    node.node.clock().follow_wall();
    let staff = Staff::of(&node, HOSPITAL);
    let nurse = account(staff, "Bo", "nurse").await;
    let send = async |path: &str, body| witnessed(staff, &nurse, path, body).await;
    staff.post("/v1/settings", json!({ "requires_countersigner": true, "checks_prescriptions": true })).await;
    for (number, arrival) in [(1, Arrival::ScannedPack), (2, Arrival::Counted)] {
        let stock = arrive(&node, arrival, number).await;
        let (product, patient) = (&stock.product, &stock.patient);
        staff.post("/v1/stock/controlled", json!({ "product": product, "is_controlled": true })).await;
        let lines = [
            json!({ "code": pack_code(&super::gtin(1), &stock.lot, "NEW") }),
            json!({ "code": batch_code(&super::gtin(2), &stock.lot), "quantity": 1 }),
        ];
        send("/v1/goods-in", json!({ "lines": [lines[number as usize - 1]] })).await;
        let paper =
            json!({ "patient": patient, "number": "N-1", "lines": [{ "product": product, "quantity": packs(1) }] });
        staff.post("/v1/prescriptions", paper).await;
        let dispense = async || {
            let done = send("/v1/dispensings", stock.dispensing(0, units(3))).await;
            json!({ "dispensing": done["id"], "code": stock.packs.first().map_or("", String::as_str) })
        };
        let mistake = dispense().await;
        assert_eq!(staff.refusal("/v1/dispensings/undo", mistake.clone()).await, "request.parameter");
        refuses_undo_by_code(staff, &nurse, &stock.packs, "--reason").await;
        send("/v1/dispensings/undo?reason=Misread", mistake).await;
        let given = dispense().await;
        for amount in ["25 mg", "２５mg", "4片", "5", "5mgg", "1O mg", "两片", "-1 mg"] {
            assert_eq!(
                staff.refusal("/v1/dispensings/discard", with(given.clone(), "amount", amount)).await,
                "request.parameter"
            );
        }
        for (amount, too_many) in [("1.5 mL", 1), ("7 mg", 2), ("2.5 mg", 3)] {
            send("/v1/dispensings/discard", with(given.clone(), "amount", amount)).await;
            let returned = with(given.clone(), "quantity", units(too_many));
            assert_eq!(staff.refusal("/v1/dispensings/return", returned).await, "request.parameter");
        }
        assert!(staff.send("/v1/dispensings/undo?reason=Any", &given).await.text().contains("2.5 mg"));
        refuses_undo_by_code(staff, &nurse, &stock.packs, "2.5 mg").await;
        send("/v1/dispensings/return", with(given, "quantity", units(1))).await;

        let path = format!("/v1/stock/register/patients?from=2020-01-01&product={product}");
        let register = staff.get(&path).await.to_string();
        for (text, count) in [
            (r#""Bo""#, 8),
            (r#""is_replaced":true"#, 2),
            (r#""undo""#, 1),
            (r#""return""#, 1),
            ("Misread", 1),
            ("2.5 mg", 1),
            ("N-1", 4),
        ] {
            assert_eq!(register.matches(text).count(), count, "{text}: {register}");
        }
        assert!(!staff.get(&path.replace("/patients", "")).await.to_string().contains("N-1"));
        let erased = staff.send(&format!("/fhir/Patient/{patient}/$erase"), &json!({})).await;
        assert!(erased.status.is_success(), "{}", erased.text());
        assert!(!staff.get(&path).await.to_string().contains(r#""patient""#));
    }
    unwitnessed::check_all(&node.node).unwrap();
    assert_eq!(staff.alerts("node.stock.unwitnessed").await, [] as [Value; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_gets_around_the_second_person_unnoticed() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (boxes, bags) = (arrive(&node, Arrival::ScannedPack, 1).await, arrive(&node, Arrival::Counted, 2).await);
    let alerts = async || staff.alerts("node.stock.unwitnessed").await.len();
    for is_on in [true, false, true] {
        staff.post("/v1/settings", json!({ "requires_countersigner": is_on })).await;
    }
    assert_eq!(alerts().await, 1);
    let nurse = account(staff, "Bo", "nurse").await;
    for stock in [&boxes, &bags] {
        staff.post("/v1/stock/controlled", json!({ "product": stock.product, "is_controlled": true })).await;
    }
    staff.post("/v1/stocktakes", json!({ "products": [bags.product] })).await;
    staff
        .post(
            "/v1/stocktakes/1/count",
            json!({ "batches": [{ "product": bags.product, "lot": bags.lot, "quantity": 5 }] }),
        )
        .await;
    witnessed(staff, &nurse, "/v1/stocktakes/1/approve", json!({ "reason": "Count" })).await;
    let details = staff.get(&format!("/v1/medicines/details?product={}", bags.product)).await["info"].clone();
    witnessed(
        staff,
        &nurse,
        "/v1/medicines/change",
        with(with(details, "pack_size", "5 tablets"), "product", &*bags.product),
    )
    .await;
    staff.post("/v1/packs/stolen", json!([boxes.packs[0]])).await;
    let link = json!({ "product": bags.product, "other": super::gtin(9), "is_same": true });
    staff.post("/v1/medicines/link", link.clone()).await;
    witnessed(staff, &nurse, "/v1/medicines/link", with(link, "is_same", false)).await;
    witnessed(staff, &nurse, "/v1/stock/controlled", json!({ "product": boxes.product, "is_controlled": false })).await;
    witnessed(staff, &nurse, "/v1/settings", json!({ "requires_countersigner": false })).await;
    assert_eq!(alerts().await, 2);
}
