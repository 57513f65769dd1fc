//! Prices, the month-end report, and the export and comparison of trace codes.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, batch_code, gtin, pack_code,
    prescriptions::{packs, request, with},
    region, tablets, trace_code, units,
};
use crate::stock_balance::fields;
use medproof_basics::rows::RowChange;
use medproof_tests::calendar;
use serde_json::{Value, json};

impl Staff<'_> {
    pub(super) async fn set(self, path: &str, body: Value) {
        let response = self.send(path, &body).await;
        assert_eq!(response.status, 204, "{}", response.text());
    }

    pub(super) async fn buy(self, product: &str, quantity: u32, price: &str) -> Value {
        let line = json!({ "code": batch_code(product, "A1"), "quantity": quantity, "medicine": tablets("Examplol") });
        self.post("/v1/goods-in", json!({ "lines": [line], "prices": [{ "price": price }] })).await
    }

    /// Checks that pages of one line and of seven have the lines of the export, which replays the whole period.
    pub(super) async fn check_sale_pages(self, period: &str) {
        let file =
            self.node.call("GET", &format!("/v1/sales/export?format=csv&{period}"), Some(&self.token()), "").await;
        let cells = |line: &str| {
            let cells = Vec::from_iter(line.split(','));
            let number = |cell: &str| json!(cell.parse::<f64>().ok());
            json!([cells[5].trim_matches(['=', '"', '\'']), number(cells[7]), number(cells[13]), number(cells[14])])
        };
        let expected: Vec<_> = file.text().lines().skip(1).map(cells).collect();
        for most in [1, 7] {
            let mut found = Vec::new();
            for offset in (0..=expected.len()).step_by(most) {
                let page = self.get(&format!("/v1/sales?{period}&offset={offset}&most={most}")).await;
                assert_eq!(page["total"], expected.len());
                found.extend(page["lines"].as_array().unwrap().iter().map(|line| {
                    let number = |name: &str| line[name].as_str().map(|text| text.parse::<f64>().unwrap());
                    json!([line["lot"], line["quantity"]["value"].as_f64(), number("amount"), number("cost")])
                }));
            }
            found.reverse();
            assert_eq!(found, expected, "pages of {most}");
        }
    }

    /// Returns the report's only row as `units amount` for each column.
    pub(super) async fn value(self) -> [String; 5] {
        self.check_sale_pages("from=2020-01-01").await;
        let report = self.get("/v1/stock/value?from=2020-01-01").await;
        assert_eq!(report["total"], 1, "{report}");
        ["purchases", "sales", "losses", "closing", "revenue"].map(|column| {
            let figure = &report["rows"][0]["figures"][column];
            format!("{} {}", figure["units"], figure["amount"].as_str().unwrap_or("missing"))
        })
    }

    pub(super) async fn receive_boxes(self, number: u32, name: &str, count: u32) -> Vec<String> {
        let codes: Vec<_> = (0..count).map(|serial| trace_code(number, serial).1).collect();
        let line =
            |code| json!({ "code": code, "lot": "A1", "expiry": calendar::expiry_date(), "medicine": tablets(name) });
        self.receive(codes.iter().map(line).collect()).await;
        codes
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_dispensing_keeps_its_price_and_cost() {
    let node = region().await;
    let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
    let patient = staff.patient().await;
    let receipt = staff.buy(&product, 3, "10").await;
    assert_eq!(fields(&receipt["lines"], &["price", "expiry"]), json!([["10.00", calendar::expiry_date()]]));
    assert_eq!(receipt["total"], "30.00");
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "12.35" })).await;
    let first = staff.post("/v1/dispensings", request(&patient, &product, packs(1))).await;
    staff.buy(&product, 1, "13.01").await;
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "20" })).await;
    staff.post("/v1/dispensings", request(&patient, &product, units(3))).await;
    let lines = json!([{ "product": product, "lot": "A1", "quantity": 1 }]);
    staff.post("/v1/stock/write-off", json!({ "lines": lines, "reason": "Wet" })).await;
    assert_eq!(staff.value().await, ["40 43.01", "13 13.30", "10 11.00", "17 18.71", "13 18.35"]);
    let sales = staff.get("/v1/sales?from=2020-01-01").await;
    assert_eq!(fields(&sales["lines"], &["amount", "is_split"]), json!([["6.00", true], ["12.35", false]]));
    // An undo takes back the dispensing's own price and cost.
    staff.post("/v1/dispensings/undo", json!({ "dispensing": first["id"] })).await;
    assert_eq!(staff.value().await, ["40 43.01", "3 3.30", "10 11.00", "27 29.71", "3 6.00"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_price_is_never_zero() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    staff.post("/v1/dispensings", request(&patient, &product, packs(1))).await;
    assert_eq!(staff.value().await, ["100 missing", "10 missing", "0 0.00", "90 missing", "10 missing"]);
    let sum = &staff.get("/v1/stock/value?from=2020-01-01").await["sum"]["closing"];
    assert_eq!(sum, &json!({ "amount": null, "known": "0.00", "missing": 1 }));
    for price in ["-1", "1.23456", "1e3", "", "12,5,0"] {
        assert_eq!(
            staff.refusal("/v1/stock/costs", json!({ "product": product, "price": price })).await,
            "request.parameter"
        );
    }
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "2.00" })).await;
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "3.00" })).await;
    assert_eq!(staff.value().await, ["100 20.00", "10 2.00", "0 0.00", "90 18.00", "10 missing"]);
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "1.00", "revalue": true })).await;
    assert_eq!(staff.value().await, ["100 20.00", "10 2.00", "0 0.00", "90 9.00", "10 missing"]);
    assert_eq!(
        staff.refusal("/v1/stock/costs", json!({ "product": product, "price": "5" })).await,
        "request.parameter"
    );
    // A cost that was entered earlier says nothing about a later delivery.
    staff.counted(1, tablets("Examplol")).await;
    assert_eq!(staff.value().await[0], "200 missing");
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "5" })).await;
    assert_eq!(staff.value().await[0], "200 70.00");
}

#[tokio::test(flavor = "multi_thread")]
async fn corrections_leave_no_false_amounts() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "860" })).await;
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "10" })).await;
    let mistake = staff.post("/v1/dispensings", request(&patient, &product, packs(2))).await;
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "8.60", "revalue": true })).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": mistake["id"] })).await;
    staff.post("/v1/dispensings", request(&patient, &product, packs(1))).await;
    assert_eq!(staff.value().await, ["100 8600.00", "10 8.60", "0 0.00", "90 77.40", "10 10.00"]);
    let mut details = staff.get(&format!("/v1/medicines/details?product={product}")).await["info"].clone();
    (details["product"], details["pack_size"]) = (json!(product), json!("30 tablets"));
    staff.post("/v1/medicines/change", details).await;
    assert_eq!(staff.value().await, ["300 8600.00", "30 8.60", "0 0.00", "270 77.40", "30 10.00"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_was_recorded_by_mistake_is_no_loss() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 2).await;
    staff.set("/v1/stock/costs", json!({ "product": trace_code(1, 0).0, "price": "35" })).await;
    staff.post("/v1/packs/take-back", json!([codes[0]])).await;
    assert_eq!(staff.value().await, ["10 35.00", "0 0.00", "0 0.00", "10 35.00", "0 0.00"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_uploaded_list_is_compared_with_the_dispensings() {
    let node = region().await;
    let (staff, other) = (Staff::of(&node, HOSPITAL), Staff::of(&node, OTHER_HOSPITAL));
    let (codes, patient) = (staff.receive_boxes(1, "=1+1", 6).await, staff.patient().await);
    let elsewhere = other.receive_boxes(2, "Otherol", 1).await.remove(0);
    other.post("/v1/packs/dispense", json!([elsewhere])).await;
    let mut done = Vec::new();
    for code in &codes[..5] {
        let one = with(json!({ "patient": patient, "code": code }), "reference", "@HIS-1");
        done.push(staff.post("/v1/dispensings", one).await);
    }
    staff.post("/v1/dispensings/return", json!({ "dispensing": done[3]["id"], "code": codes[3] })).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": done[4]["id"], "code": codes[4] })).await;

    let export = node.call("GET", "/v1/sales/export?format=csv", Some(&staff.token()), "").await.text();
    assert_eq!(export.lines().count(), 8, "{export}");
    assert!(export.contains("'=1+1") && export.contains("'@HIS-1") && export.contains("missing"), "{export}");
    assert!(!export.contains(&patient));

    let unknown = trace_code(1, 99).1;
    let listed = [&codes[0], &codes[2], &codes[2], &codes[3], &codes[5], &elsewhere, &unknown, "王芳"];
    let list = format!("姓名,药品追溯码,拆零标志\n{}", listed.map(|code| format!("王芳,{code},0\n")).concat());
    let compared = staff.send_bytes("/v1/sales/compare", "application/octet-stream", list.into_bytes()).await;
    let expected = json!([
        ["dispensed-elsewhere", elsewhere],
        ["doubled", codes[2]],
        ["in-stock", codes[5]],
        ["unknown", unknown],
        ["unreadable", null],
        ["missing", codes[1]],
        ["returned", codes[3]],
    ]);
    assert_eq!(fields(&compared.json()["findings"], &["kind", "code"]), expected);
    assert!(compared.json()["matched"] == 1 && !compared.text().contains("王芳"));
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_uploads_reversals_and_parts_mean_what_they_say() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 5).await;
    let patient = staff.patient().await;
    let give = async |code, count| {
        staff.post("/v1/dispensings", json!({ "patient": patient, "code": code, "quantity": units(count) })).await
    };
    let [again, failed, retried, part, returned] = &codes[..] else { panic!() };
    for (path, code) in [("/v1/dispensings/undo", again), ("/v1/dispensings/return", returned)] {
        staff.post(path, json!({ "dispensing": give(code, 10).await["id"], "code": code })).await;
    }
    for (code, count) in [(again, 10), (failed, 10), (retried, 10), (part, 2)] {
        give(code, count).await;
    }
    let compare = async |list: String| {
        staff.send_bytes("/v1/sales/compare", "application/octet-stream", list.into_bytes()).await.json()
    };
    let own = compare(node.call("GET", "/v1/sales/export?format=csv", Some(&staff.token()), "").await.text()).await;
    assert_eq!((&own["matched"], &own["counts"]), (&json!(5), &json!({})));
    let list = format!(
        "追溯码1,追溯码2,业务类型,拆零标志,上传结果\n{again},{returned},销售,0,成功\n{returned},,退药,0,成功\n\
         {failed},{retried},销售,0,失败\n{retried},{part},销售,0,成功\n8.00001E+19,,销售,0,成功\n"
    );
    let expected = json!([["unreadable", null], ["not-uploaded", failed], ["split-differs", part]]);
    assert_eq!(fields(&compare(list).await["findings"], &["kind", "code"]), expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_move_has_a_transfer_slip() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let ward = staff.post("/v1/wards", json!({ "name": "ICU" })).await["wards"][0]["site"].clone();
    let (product, codes) = (staff.counted(1, tablets("Examplol")).await, staff.receive_boxes(2, "Otherol", 2).await);
    staff
        .post("/v1/stock/move", json!({ "lines": [{ "product": product, "lot": "A1", "quantity": 3 }], "to": "ICU" }))
        .await;
    staff.post("/v1/packs/ward-issue?ward=ICU", json!(codes)).await;
    let transfers = staff.get("/v1/stock/transfers").await["transfers"].clone();
    let summary = |slip: &Value| json!([slip["to"], slip["lines"][0]["from"], slip["lines"][0]["quantity"]["value"]]);
    let mut found: Vec<_> = transfers.as_array().unwrap().iter().map(summary).collect();
    found.sort_by_key(Value::to_string);
    assert_eq!(found, [json!([ward, null, 20]), json!([ward, null, 30])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_and_files_have_every_line_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = Vec::from_iter((0..504).map(|it| pack_code(&gtin(1 + it % 2), "A1", &format!("S{it}"))));
    let line =
        |(at, code): (usize, &String)| json!({ "code": code, "medicine": tablets(["Examplol", "Otherine"][at % 2]) });
    staff.receive(codes.iter().enumerate().map(line).collect()).await;
    // One event has more lines than a part of a file.
    for event in [&codes[..1], &codes[1..502], &codes[502..503], &codes[503..]] {
        staff.post("/v1/packs/dispense", json!(event)).await;
    }
    staff.post("/v1/packs/undo", json!([codes[503]])).await;
    let all = staff.get("/v1/sales").await;
    assert_eq!((&all["total"], all["lines"].as_array().unwrap().len()), (&json!(505), 505));
    for (offset, most) in [(0, 1), (2, 3), (4, 2), (250, 10), (500, 10), (505, 1)] {
        let page = staff.get(&format!("/v1/sales?offset={offset}&most={most}")).await;
        let expected = Vec::from_iter(all["lines"].as_array().unwrap().iter().skip(offset).take(most));
        assert_eq!([&page["lines"], &page["total"]], [&json!(expected), &all["total"]], "{offset}");
    }
    for format in ["csv", "xlsx"] {
        let file = node.call("GET", &format!("/v1/sales/export?format={format}"), Some(&staff.token()), "").await;
        let compared =
            staff.send_bytes("/v1/sales/compare", "application/octet-stream", file.body.clone()).await.json();
        assert_eq!([&compared["listed"], &compared["findings"]], [&json!(505), &json!([])], "{format}");
        let text =
            staff.send_bytes("/v1/sales/compare?progress=true", "application/octet-stream", file.body).await.text();
        let mut lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert_eq!(lines.pop(), Some(compared));
        let percents = Vec::from_iter(lines.iter().map(|line| line["percent"].as_u64().unwrap()));
        assert!(percents.is_sorted() && percents[0] < 50 && percents.last() == Some(&100), "{percents:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_count_packs_at_several_locations_and_rows_of_an_earlier_release() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = [staff.receive_boxes(1, "Examplol", 6).await, staff.receive_boxes(2, "Otherol", 1).await].concat();
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    staff.post("/v1/packs/ward-issue?ward=ICU", json!([codes[0], codes[3]])).await;
    staff.post("/v1/packs/dispense", json!(codes[..3])).await;
    let portions = Vec::from_iter(codes[3..].iter().map(|code| json!({ "code": code, "amount": 2 })));
    staff.post("/v1/packs/dispense-partly", json!(portions)).await;
    staff.check_sale_pages("from=2020-01-01").await;
    let total = async |query: &str| staff.get(&format!("/v1/sales?from=2020-01-01{query}")).await["total"].clone();
    assert_eq!([total("").await, total(&format!("&product={}", trace_code(2, 0).0)).await], [7, 1]);

    // An earlier release adds rows to the cards, but leaves these tables as they are.
    let tables = ["book2-sale-cursor", "book2-sale-day", "book2-sale-product"];
    let rows = |table| node.app.rows.from(table, &[], usize::MAX).unwrap().into_iter().map(move |row| (table, row));
    let earlier =
        tables.into_iter().flat_map(rows).map(|(table, (key, value))| RowChange { table, key, value: Some(value) });
    let earlier = earlier.collect();
    staff.post("/v1/packs/undo", json!([codes[1]])).await;
    assert_eq!(total("").await, 8);
    node.app.rows.put(earlier).unwrap();
    staff.post("/v1/packs/undo", json!([codes[2]])).await;
    staff.get("/v1/stock/value").await;
    assert_eq!(total("").await, 9);
    staff.check_sale_pages("from=2020-01-01").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_price_is_corrected_until_its_month_is_closed() {
    let node = crate::test_node::TestNode::region(&crate::jobs::unlimited()).await;
    let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
    let (patient, price) = (staff.patient().await, |price| json!({ "product": product, "price": price }));
    staff.buy(&product, 3, "5").await;
    assert_eq!(staff.refusal("/v1/stock/prices/correct", price("8")).await, "request.parameter");
    for typed in ["7", "80"] {
        staff.set("/v1/stock/prices", price(typed)).await;
        staff.post("/v1/dispensings", request(&patient, &product, packs(1))).await;
    }
    staff.set("/v1/stock/prices/correct", price("8")).await;
    assert_eq!(staff.amounts().await, "0 15 10 0 5 15");
    staff.post("/v1/stock/value/close", super::months::end_month(&node).0).await;
    assert!(staff.send("/v1/stock/prices/correct", &price("9")).await.text().contains("closed month"));
}
