//! G7: earlier months stay as they were, and corrected mistakes leave the same totals as clean work.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    patient_returns::take_back,
    prescriptions::{DISPENSE, packs, request, with},
    removals::removal,
    tablets, trace_code,
    wholesale::stock_up,
};
use crate::{
    jobs::unlimited,
    rng::{SeededRng, env_or},
    test_node::TestNode,
};
use medproof_core::header::UnixMillis;
use serde_json::{Value, json};

/// Moves the node's clock, which starts a year ago.
pub(super) fn wait(node: &TestNode, hours: u64) {
    node.node.clock().set(UnixMillis(node.now_ms() + hours * 3_600_000));
}

/// Moves to the next month. Returns the one that has ended, and the path of its report.
pub(super) fn end_month(node: &TestNode) -> (Value, String) {
    let today = || medproof_basics::clock::format_day(node.node.today());
    loop {
        let last = today();
        wait(node, 24);
        if today().ends_with("-01") {
            return (json!({ "month": last[..7], "confirmed": true }), format!("/v1/stock/value?to={last}"));
        }
    }
}

/// Returns a report's sums in fen, after checking that they add up.
fn sums(report: &Value) -> [i64; 8] {
    let columns = ["opening", "purchases", "returns", "sales", "losses", "corrections", "closing", "revenue"];
    let sums = columns.map(|it| report["sum"][it]["known"].as_str().unwrap().replace('.', "").parse().unwrap());
    let [opening, purchases, returns, sales, losses, corrections, closing, _] = sums;
    assert_eq!(opening + purchases - returns - sales - losses + corrections, closing, "{report}");
    sums
}

#[tokio::test(flavor = "multi_thread")]
async fn links_and_corrections_appear_in_the_open_month() {
    for is_closed in [false, true] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let (product, other) = (gtin(1), trace_code(1, 0).0);
        let patient = staff.patient().await;
        let receipt = staff.buy(&product, 10, "10").await;
        let codes = staff.receive_boxes(1, "Otherol", 3).await;
        staff.set("/v1/stock/costs", json!({ "product": other, "price": "20" })).await;
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "25" })).await;
        wait(&node, 1);
        staff.post("/v1/dispensings", request(&patient, &product, packs(1))).await;
        staff.post("/v1/dispensings", json!({ "patient": patient, "code": codes[0] })).await;
        let mut reports = Vec::<(String, Value)>::new();
        for (is_same, price) in [(true, "12"), (false, "11"), (true, "15")] {
            let (month, path) = end_month(&node);
            if is_closed {
                staff.post("/v1/stock/value/close", month).await;
            }
            let ended = staff.get(&path).await;
            staff.post("/v1/medicines/link", json!({ "product": product, "other": other, "is_same": is_same })).await;
            staff.amend(&receipt, json!({ "price": price })).await;
            staff.set("/v1/stock/prices", json!({ "product": other, "price": price })).await;
            assert_eq!(sums(&staff.get("/v1/stock/value").await)[0], sums(&ended)[6]);
            reports.push((path, ended));
            for (path, report) in &reports {
                assert_eq!(&staff.get(path).await, report);
                assert_eq!(report["closed"].is_object(), is_closed);
            }
        }
        assert_eq!(sums(&staff.get("/v1/stock/value?from=2020-01-01").await)[..4], [0, 21_000, 0, 3_000]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_month_survives_late_costs_new_details_and_a_restart() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = staff.counted(1, tablets("Examplol")).await;
    let (month, path) = end_month(&node);
    for wrong in [&medproof_basics::clock::format_day(node.node.today())[..7], "2020-13", ""] {
        assert_eq!(staff.refusal("/v1/stock/value/close", json!({ "month": wrong })).await, "request.parameter");
    }
    let unconfirmed = staff.send("/v1/stock/value/close", &with(month.clone(), "confirmed", false)).await;
    assert!(unconfirmed.text().contains("would stay missing"));
    staff.post("/v1/stock/value/close", month.clone()).await;
    let closed = staff.get(&path).await;
    staff.set("/v1/stock/costs", json!({ "product": product, "price": "2" })).await;
    assert_eq!(sums(&staff.get("/v1/stock/value").await)[0], 2_000);
    let mut details = staff.get(&format!("/v1/medicines/details?product={product}")).await["info"].clone();
    (details["product"], details["pack_size"]) = (json!(product), json!("30 tablets"));
    staff.post("/v1/medicines/change", details).await;
    staff.post("/v1/settings", json!({ "currency": "JPY" })).await;
    staff.post("/v1/stock/value/close", month).await;
    let node = node.restarted().await;
    assert_eq!(Staff::of(&node, HOSPITAL).get(&path).await, closed);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_after_the_close_makes_a_sale_in_its_own_month() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    let lines = json!([{ "product": gtin(1), "quantity": 2, "price": "8" }]);
    let order = json!({ "number": "PO-1", "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!(codes[..2])).await;
    let (month, path) = end_month(&node);
    buyer.post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": codes[0] }] })).await;
    seller.post("/v1/stock/value/close", with(month, "confirmed", false)).await;
    buyer.post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": codes[1] }] })).await;
    assert_eq!(sums(&seller.get(&path).await), [0, 3_000, 500, 500, 0, 0, 2_000, 800]);
    assert_eq!(sums(&seller.get("/v1/stock/value").await), [2_000, 0, -500, 500, 0, 0, 2_000, 800]);
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!(codes[..2])).await;
    seller.post("/v1/packs/receive", json!(codes[..2])).await;
    assert_eq!(sums(&seller.get("/v1/stock/value").await), [2_000, 0, -500, -500, 0, 0, 3_000, -800]);
}

/// A mistake that waits for its correction.
enum Mistake {
    Receipt(Value, Value),
    DoubleReceipt(Value),
    Dispensing(Value),
    /// An entry's number, and the right quantity.
    Removal(Value, u32),
    /// A request that was only noted on paper.
    Paper(String, Value),
    /// The right selling price.
    Price(Value),
}

impl Mistake {
    async fn correct(self, staff: Staff<'_>) {
        match self {
            Self::Receipt(receipt, right) => _ = staff.amend(&receipt, right).await,
            Self::Paper(path, body) => _ = staff.post(&path, body).await,
            Self::Removal(entry, quantity) => {
                staff
                    .post("/v1/stock/reverse", json!({ "entry": entry, "quantity": quantity, "reason": "Typo" }))
                    .await;
            }
            Self::Price(right) => staff.set("/v1/stock/prices/correct", right).await,
            Self::DoubleReceipt(receipt) => staff.reverse(&receipt).await,
            Self::Dispensing(done) => _ = staff.post("/v1/dispensings/undo", json!({ "dispensing": done["id"] })).await,
        }
    }
}

fn delivery(product: &str, lot: &str, quantity: u32) -> Value {
    json!({ "lines": [{ "code": batch_code(product, lot), "quantity": quantity }], "prices": [{ "price": "12" }] })
}

/// Returns the purchases, revenue, quantities, remainders and certain patients of a medicine.
async fn totals(staff: Staff<'_>, product: &str, orders: &[Value]) -> Vec<Value> {
    let report = staff.get(&format!("/v1/stock/value?from=2020-01-01&product={product}")).await;
    let [_, purchases, .., revenue] = sums(&report);
    let mut totals = vec![json!([purchases, revenue])];
    for row in report["rows"].as_array().unwrap() {
        totals.extend(row["figures"].as_object().unwrap().values().map(|figure| figure["units"].clone()));
        totals.push(json!(staff.affected(product, row["lot"].as_str().unwrap()).await[0]));
    }
    for order in orders.iter().filter(|it| it["product"] == product) {
        totals.push(staff.lines(order["patient"].as_str().unwrap()).await[0].get("remaining").unwrap().clone());
    }
    totals
}

#[tokio::test(flavor = "multi_thread")]
async fn corrected_mistakes_leave_the_totals_of_clean_work() {
    for seed in 0..env_or("MEDPROOF_MONTH_SEEDS", 12) {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let mut rng = SeededRng(seed);
        let mut below = |limit: u32| rng.below(limit.into()) as u32;
        let both @ [clean, faulty] = &[gtin(1), gtin(2)];
        let mut on_shelf = 200;
        for product in both {
            staff.buy(product, on_shelf, "10").await;
            staff.set("/v1/stock/prices", json!({ "product": product, "price": "30" })).await;
        }
        let mut orders = Vec::new();
        for product in [clean, faulty].repeat(4) {
            let patient = staff.patient().await;
            let line = staff.prescribe(&patient, product, packs(500)).await;
            orders.push(with(request(&patient, product, packs(1)), "prescription", line));
        }
        let mut mistakes = Vec::new();
        let mut period = String::new();
        for step in 1..=45 {
            wait(&node, 1);
            // After the last close.
            if step as u64 == 41 + seed % 4 {
                let price = |product, price| json!({ "product": product, "price": price });
                staff.set("/v1/stock/prices", price(clean, "28")).await;
                staff.set("/v1/stock/prices", price(faulty, "280")).await;
                mistakes.push(Mistake::Price(price(faulty, "28")));
            }
            let count = 1 + below(5);
            let pair = 2 * below(4) as usize;
            let fill =
                |product| with(orders[pair + usize::from(product == faulty)].clone(), "quantity", packs(count.into()));
            let give = async |product| staff.post(DISPENSE, fill(product)).await;
            match below(14) {
                11 => {
                    for (product, typed) in [(clean, count - 1), (faulty, count)] {
                        let body = json!({ "dispensing": give(product).await["id"], "quantity": packs(typed.into()) });
                        if typed > 0 {
                            let entry = take_back(staff, product, body).await;
                            mistakes.extend((product == faulty).then_some(Mistake::Removal(entry, count - 1)));
                        }
                    }
                    on_shelf -= 1;
                }
                kind @ (9 | 10) => {
                    let path = ["/v1/stock/write-off", "/v1/stock/return"][step % 2];
                    staff.post(path, removal(clean, count)).await;
                    mistakes.push(if kind == 9 {
                        Mistake::Paper(as_of_now(&node, path), removal(faulty, count))
                    } else {
                        let done = staff.post(path, removal(faulty, 1 + (count + below(4)) % 5)).await;
                        Mistake::Removal(done["entries"][0]["number"].clone(), count)
                    });
                    on_shelf -= count;
                }
                6 => {
                    give(clean).await;
                    mistakes.push(Mistake::Paper(as_of_now(&node, DISPENSE), fill(faulty)));
                    on_shelf -= count;
                }
                7 => {
                    staff.buy(clean, count, "12").await;
                    mistakes.push(Mistake::Paper(as_of_now(&node, "/v1/goods-in"), delivery(faulty, "A1", count)));
                    on_shelf += count;
                }
                8 => {
                    for (product, lot) in [(clean, "B2".into()), (faulty, format!("X{step}"))] {
                        let receipt = staff.post("/v1/goods-in", delivery(product, &lot, count)).await;
                        staff.post(DISPENSE, with(fill(product), "lot", lot)).await;
                        mistakes.extend((product == faulty).then(|| Mistake::Receipt(receipt, json!({ "lot": "B2" }))));
                    }
                }
                0 | 1 => {
                    let price = (5 + below(20)).to_string();
                    staff.buy(clean, count, &price).await;
                    let wrong = staff.buy(faulty, 1 + below(9), &(30 + below(90)).to_string()).await;
                    mistakes.push(Mistake::Receipt(wrong, json!({ "quantity": count, "price": price })));
                    on_shelf += count;
                }
                2 => mistakes.push(Mistake::DoubleReceipt(staff.buy(faulty, count, "77").await)),
                3 => mistakes.push(Mistake::Dispensing(give(faulty).await)),
                4 => {
                    let approval = staff.count_packs(faulty, on_shelf).await;
                    if let Some(mistake) = mistakes.pop() {
                        mistake.correct(staff).await;
                    }
                    staff.post(&approval, json!({ "reason": "Monthly" })).await;
                }
                5 if !mistakes.is_empty() => {
                    mistakes.remove(below(mistakes.len() as u32) as usize).correct(staff).await
                }
                _ => {
                    give(clean).await;
                    give(faulty).await;
                    on_shelf -= count;
                }
            }
            if step % 20 == 0 {
                let (month, path) = end_month(&node);
                staff.post("/v1/stock/value/close", month).await;
                period = path.rsplit('?').next().unwrap().into();
            }
        }
        for mistake in mistakes {
            mistake.correct(staff).await;
        }
        staff.check_sale_pages(if seed % 2 == 0 { &period } else { "from=2020-01-01" }).await;
        assert_eq!(totals(staff, faulty, &orders).await, totals(staff, clean, &orders).await, "seed {seed}");
    }
}
