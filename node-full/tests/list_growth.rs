//! The console's lists read what they show, however much closed history the node has.

use crate::{
    goods_in::{AMOXICILLIN, SALINE, batch, pack},
    jobs::unlimited,
    stock_balance::{fields, get, post, scan, token},
    supply_chain::{HOSPITAL, MAKER, SupplyChain},
    test_node::{GTIN, ME, TestNode},
};
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    rows::RowChange,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{lot_packs::LotPacks, projection::catch_up};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeMap, ops::Range};

/// The first page of each list. A list with a fixed page size is asked for five rows, so that both histories fill it.
const LISTS: [&str; 19] = [
    "/v1/alerts?open=true",
    "/v1/alerts?most=5",
    "/v1/audit/entries?most=5",
    "/v1/goods-in?most=5",
    "/v1/ledger/blocks?most=5",
    "/v1/packs/opened",
    "/v1/purchase-orders?most=5",
    "/v1/purchase-orders?status=open,partly-delivered&most=200",
    "/v1/recalls",
    "/v1/recalls/reports",
    "/v1/sales?from=2020-01-01&most=5",
    "/v1/stock?current=true&wards=true",
    "/v1/stock/counted",
    "/v1/stock/journal?most=5",
    "/v1/stock/levels",
    "/v1/stock/lines",
    "/v1/stock/quarantine",
    "/v1/stock/tasks",
    "/v1/stocktakes?most=5",
];

/// Orders and receives an outside pack and ten bags. Returns the pack's code.
async fn receive(node: &TestNode, name: &str) -> String {
    let lines = json!([{ "product": AMOXICILLIN, "quantity": 1 }, { "product": SALINE, "quantity": 10 }]);
    post(node, ME, "/v1/purchase-orders", json!({ "number": name, "supplier": { "name": "Example" }, "lines": lines }))
        .await;
    let code = pack(AMOXICILLIN, name, name);
    let boxed = json!({ "code": code, "medicine": { "name_en": "Amoxicillin", "pack_size": "24" } });
    let bags = json!({ "code": batch(SALINE, name), "quantity": 10, "medicine": { "name_en": "Saline" } });
    post(node, ME, "/v1/goods-in", json!({ "order": name, "lines": [boxed, bags] })).await;
    code
}

async fn receive_packs(node: &TestNode, lot: &str, serials: Range<u32>) {
    let medicine = json!({ "name_en": "Amoxicillin", "pack_size": "24" });
    let line = |serial| json!({ "code": pack(AMOXICILLIN, lot, &format!("{lot}{serial}")), "medicine": medicine });
    post(node, ME, "/v1/goods-in", json!({ "lines": Vec::from_iter(serials.map(line)), "confirmed": true })).await;
}

/// Adds work that leaves nothing open: each order is delivered, each pack used up, and each hold and alert ended.
async fn add_closed_history(node: &TestNode, rounds: Range<u32>) {
    for round in rounds {
        let name = format!("R{round:03}");
        let code = receive(node, &name).await;
        let alert = post(node, ME, "/v1/alerts", json!({ "code": code, "signs": ["seal-broken"] })).await;
        post(node, ME, &format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": "technical" }))
            .await;
        post(node, ME, "/v1/packs/quarantine", json!([code])).await;
        get(node, ME, "/v1/stock/quarantine").await;
        post(node, ME, "/v1/packs/release", json!([code])).await;
        post(node, ME, "/v1/packs/dispense-partly", json!([{ "code": code, "amount": 4 }])).await;
        get(node, ME, "/v1/packs/opened").await;
        post(node, ME, "/v1/packs/dispense", json!([code])).await;
        let bags = json!([{ "product": SALINE, "lot": name, "quantity": 10 }]);
        post(node, ME, "/v1/stock/write-off", json!({ "reason": "Leaking", "lines": bags })).await;
        let stocktake = post(node, ME, "/v1/stocktakes", json!({})).await;
        post(node, ME, &format!("/v1/stocktakes/{}/cancel", stocktake["number"]), json!({ "reason": "Postponed" }))
            .await;
    }
}

/// Counts the rows that each list reads, once the projections have caught up.
async fn rows_read(node: &mut TestNode, member: MemberId, lists: &[&'static str]) -> BTreeMap<&'static str, u64> {
    node.stop_consensus().await;
    catch_up(&node.node, &LotPacks).unwrap();
    let mut counts = BTreeMap::new();
    for &list in lists {
        let token =
            node.token_of(member, &[StaffRole::Pharmacist, StaffRole::Qa, StaffRole::Auditor], PurposeOfUse::Hoperat);
        for _ in 0..2 {
            let before = node.node.ledger().store().rows_read();
            let response = node.call("GET", list, Some(&token), "").await;
            assert!(response.status.is_success(), "{list}: {}", response.text());
            counts.insert(list, node.node.ledger().store().rows_read() - before);
        }
    }
    node.start_consensus().await;
    counts
}

fn assert_no_growth(short: &BTreeMap<&str, u64>, long: &BTreeMap<&str, u64>) {
    let grown: Vec<_> = short.iter().zip(long.values()).filter(|((_, short), long)| long > short).collect();
    assert!(grown.is_empty(), "{grown:?}");
    assert!(long.values().all(|rows| *rows > 0), "the counter must see the reads: {long:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_times_the_finished_trades_read_no_more_rows() {
    let mut chain = SupplyChain::new().await;
    let lists = ["/v1/orders?most=5", "/v1/orders?awaited=true", "/v1/orders?unsent=true"];
    let mut counts = Vec::new();
    for trades in [3, 27] {
        for _ in 0..trades {
            let mut follows = Value::Null;
            for (step, from, to) in
                [("order", HOSPITAL, MAKER), ("despatch-advice", MAKER, HOSPITAL), ("delivery", HOSPITAL, MAKER)]
            {
                let step = json!({ "step": step, "counterparty": to.0, "follows": follows, "document": {} });
                follows = chain.ok(from, "/v1/orders", &step).await["trade"].clone();
            }
        }
        counts.push([rows_read(&mut chain.0, HOSPITAL, &lists).await, rows_read(&mut chain.0, MAKER, &lists).await]);
    }
    counts[0].iter().zip(&counts[1]).for_each(|(short, long)| assert_no_growth(short, long));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_batch_is_read_without_the_other_packs_of_its_medicine() {
    let mut node = TestNode::new(&unlimited()).await;
    let receive = async |lot, serials| receive_packs(&node, lot, serials).await;
    for (lot, serials) in [("A", 0..3), ("B", 3..300), ("C", 300..302)] {
        receive(lot, serials).await;
    }
    let correction = json!({ "code": format!("(01){AMOXICILLIN}(21)A0"), "lot": "C" });
    post(&node, ME, "/v1/packs/correct-batch", correction).await;
    catch_up(&node.node, &LotPacks).unwrap();
    receive("A", 302..303).await;
    node.stop_consensus().await;
    let read = |lots: &[&str]| {
        let (view, before) = (node.node.view(), node.node.ledger().store().rows_read());
        let product = ProductCode::from_gtin14(AMOXICILLIN).unwrap();
        let lots = Vec::from_iter(lots.iter().map(|it| Lot::new(it).unwrap()));
        let mut count = 0;
        LedgerIndex::new(&view)
            .each_pack(&product, &lots, |_, _| {
                count += 1;
                Ok(())
            })
            .unwrap();
        (count, node.node.ledger().store().rows_read() - before < 30)
    };
    // The projection does not know the newest pack of A yet.
    assert_eq!([read(&["A"]), read(&["C"])], [(3, false), (3, true)]);
    catch_up(&node.node, &LotPacks).unwrap();
    assert_eq!([read(&["A"]), read(&["C", "A", "C", "D"]), read(&["B"])], [(3, true), (6, true), (297, false)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_times_the_closed_history_reads_no_more_rows() {
    let mut node = TestNode::new(&unlimited()).await;
    let code = receive(&node, "KEPT").await;
    post(&node, ME, "/v1/packs/dispense-partly", json!([{ "code": code, "amount": 1 }])).await;
    post(&node, ME, "/v1/stock/levels", json!({ "product": SALINE, "level": 20 })).await;
    add_closed_history(&node, 0..8).await;
    let short = rows_read(&mut node, ME, &LISTS).await;
    add_closed_history(&node, 8..80).await;
    let long = rows_read(&mut node, ME, &LISTS).await;
    assert_no_growth(&short, &long);

    assert_eq!(fields(&get(&node, ME, "/v1/packs/opened").await["opened"], &["serial", "left"]), json!([["KEPT", 23]]));
    let rows = async |path| get(&node, ME, path).await["stock"].as_array().unwrap().len();
    assert_eq!((rows("/v1/stock?current=true").await, rows("/v1/stock").await), (2, 82));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_progress_of_a_small_recall_reads_no_packs_of_other_batches() {
    let mut node = TestNode::new(&unlimited()).await;
    let progress: &str = format!("/v1/recalls/progress?product={AMOXICILLIN}&lot=SMALL").leak();
    receive_packs(&node, "SMALL", 0..2).await;
    receive_packs(&node, "LARGE", 0..20).await;
    let short = rows_read(&mut node, ME, &[progress]).await;
    receive_packs(&node, "LARGE", 20..200).await;
    assert_no_growth(&short, &rows_read(&mut node, ME, &[progress]).await);

    receive_packs(&node, "SMALL", 2..3).await;
    assert_eq!(get(&node, ME, progress).await["holders"][0]["packs"]["on_hand"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_puts_a_delivered_order_back_on_the_list_of_open_ones() {
    let node = TestNode::new(&unlimited()).await;
    let open = async || -> Value {
        fields(&get(&node, ME, "/v1/purchase-orders?status=open,partly-delivered").await["orders"], &["number"])
    };
    let code = receive(&node, "PACK").await;
    receive(&node, "BAGS").await;
    assert_eq!(open().await, json!([]));
    post(&node, ME, "/v1/packs/return-outside", json!([code])).await;
    assert_eq!(open().await, json!([["PACK"]]));
    let bag = json!([{ "product": SALINE, "lot": "BAGS", "quantity": 1 }]);
    post(&node, ME, "/v1/stock/return", json!({ "order": "BAGS", "lines": bag })).await;
    assert_eq!(open().await, json!([["BAGS"], ["PACK"]]));
    let too_many = json!({ "order": "BAGS", "lines": [{ "product": SALINE, "lot": "PACK", "quantity": 10 }] });
    let refused = node.call("POST", "/v1/stock/return", Some(&token(&node, ME)), &too_many.to_string()).await.json();
    assert!(refused["detail"].as_str().unwrap().starts_with("Order BAGS has only 9 received packs"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn current_stock_has_packs_in_transit_until_they_are_used_up() {
    let node = TestNode::stocked(1).await;
    let current = async || fields(&get(&node, ME, "/v1/stock?current=true").await["stock"], &["standing", "packs"]);
    let items = json!([format!("(01){GTIN}(17){}(10)L1(21)S00000", calendar::expiry_yymmdd())]);
    for (action, expected) in
        [("ship?consignee=1", json!([["in-transit", 1]])), ("receive", json!([["held", 1]])), ("dispense", json!([]))]
    {
        post(&node, ME, &format!("/v1/packs/{action}"), items.clone()).await;
        assert_eq!(current().await, expected, "{action}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_an_earlier_release_placed_meanwhile_is_listed() {
    let node = TestNode::new(&unlimited()).await;
    let numbers = async |node: &TestNode| fields(&get(node, ME, "/v1/purchase-orders").await["orders"], &["number"]);
    receive(&node, "FIRST").await;
    receive(&node, "SECOND").await;
    // An earlier release stores an order and its audit entry, but none of the indexes.
    for table in ["order-by-member", "audit-time"] {
        let (key, _) = node.app.rows.last(table, None, 1).unwrap().remove(0);
        node.app.rows.put(vec![RowChange { table, key, value: None }]).unwrap();
    }
    assert_eq!(numbers(&node).await, json!([["FIRST"]]));
    assert_eq!(numbers(&node.restarted().await).await, json!([["SECOND"], ["FIRST"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alert_that_does_not_decode_is_an_error_and_not_left_out() {
    let node = TestNode::stocked(1).await;
    let alert = post(&node, ME, "/v1/alerts", json!({ "code": scan(0), "signs": ["seal-broken"] })).await;
    let key = alert["id"].as_str().unwrap().into();
    node.app.rows.put(vec![RowChange { table: "alert", key, value: Some(b"{".into()) }]).unwrap();
    for list in ["/v1/alerts", "/v1/alerts?open=true"] {
        assert_eq!(node.call("GET", list, Some(&token(&node, ME)), "").await.code(), "node.store", "{list}");
    }
}
