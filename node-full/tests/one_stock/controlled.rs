//! The second person for controlled medicines.

use super::{
    HOSPITAL, Staff,
    guarantees::{Arrival, arrive},
    prescriptions::packs,
    region,
};
use crate::stock_balance::fields;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn every_way_out_of_stock_for_a_controlled_medicine_needs_a_second_person() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let account = async |name: &str, role: &str| {
        let first = staff.post("/v1/accounts", json!({ "name": name, "staff": [role] })).await["password"].clone();
        if name != "Di" {
            let change = json!({ "name": name, "password": first, "new": "three quiet words" }).to_string();
            assert_eq!(node.call("POST", "/v1/login/password", None, &change).await.status, 204);
        }
        let password = if name == "Di" { first.as_str().unwrap() } else { "three quiet words" };
        format!("name={name}&password={}", medproof_server::http::path_segment(password))
    };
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
