//! One spreadsheet starts a pharmacy.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, gtin,
    months::end_month,
    prescriptions::{DISPENSE, packs, request},
    trace_code,
};
use crate::{jobs::unlimited, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn a_list_brings_codes_prices_limits_and_blocked_stock_as_opening_stock() {
    let node = TestNode::region(&unlimited()).await;
    let (product, expiry) = (gtin(1), calendar::expiry_date());
    let list = format!(
        "院内编码,条码,药品名称,包装规格,批号,有效期至,数量,单位,进价,零售价,储存条件
X1,{product},Examplol,10片/盒,A1,{expiry},4,盒,￥10.00,30,2～8℃
X1,{product},Examplol,10片/盒,A1,{expiry},10,片,1.5,3,2～8℃
X1,{product},Examplol,10片/盒,OLD,2020-01-31,2,盒,7,30,2～8℃
X2,无,示例注射液,20袋/箱,C3,{expiry},1,箱,40,,
"
    );
    for (member, query, amounts) in
        [(HOSPITAL, "", "109 0 11 0 98 30"), (OTHER_HOSPITAL, "&opening=false&proceed=true", "0 95 11 0 84 30")]
    {
        let staff = Staff::of(&node, member);
        staff.post("/v1/stock/value/close", end_month(&node).0).await;
        for _ in 0..2 {
            let preview = format!("/v1/import/preview?goods=outside&parts=true{}", query.replace("&proceed=true", ""));
            let part = staff.send_bytes(&preview, "text/csv", list.clone().into()).await.json()["parts"][0].clone();
            staff.post(&format!("/v1/import?goods=outside{query}"), part).await;
        }
        assert_eq!(
            [staff.units(&product, "usable").await, staff.units(&format!("4:XX{member}-X2"), "usable").await],
            [50, 20]
        );
        assert_eq!(
            staff.get(&format!("/v1/medicines/details?product={product}")).await["info"]["limits"]["max_decicelsius"],
            80
        );
        staff.check_prescriptions().await;
        let patient = staff.patient().await;
        staff.order(&patient, json!({})).await;
        assert_eq!(
            staff.post(DISPENSE, request(&patient, &product, packs(1))).await["prescription_check"]["result"],
            "matches"
        );
        assert_eq!(staff.amounts().await, amounts);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_with_trace_codes_keep_their_unit_and_are_opening_stock() {
    let node = TestNode::region(&unlimited()).await;
    let (staff, expiry) = (Staff::of(&node, HOSPITAL), calendar::expiry_date());
    let row = |(serial, quantity)| format!("{},Examplol,10片/盒,A1,{expiry},{quantity}\n", trace_code(1, serial).1);
    let rows: String = (0..).zip(["1,盒,10,20", "10,片,1,2", "6,片,1,2", "11,片,1,2"]).map(row).collect();
    let list = format!("药品追溯码,药品名称,包装规格,批号,有效期至,数量,单位,进价,零售价\n{rows}");
    for _ in 0..2 {
        let path = "/v1/import/preview?goods=outside&parts=true";
        let preview = staff.send_bytes(path, "text/csv", list.clone().into()).await.json();
        assert!(preview.to_string().contains("has 11 units") && preview["stock"]["is_opening"] == true, "{preview}");
        staff.post("/v1/import?goods=outside&opening=true&proceed=true", preview["parts"][0].clone()).await;
        assert_eq!(staff.amounts().await, "26 0 0 0 26 0");
    }
    staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": trace_code(1, 1).1 })).await;
    assert_eq!(staff.amounts().await, "26 0 10 0 16 20");
}
