//! The stock balance and the list of packs on hold, and checks that other tests share.

use crate::test_node::{GTIN, ME, TestNode};
use medproof_basics::{clock::format_day, identifiers::product_text, rows::RowChange};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, MemberId, Sscc},
};
use medproof_demo::year::{DemoSize, DemoYearGenerator};
use medproof_ledger::{
    genesis_file::Role,
    index::{LedgerIndex, StockStatus},
    items::{self, ItemReference},
};
use medproof_rules::body::{Act, Capacity, Reading, TemperatureRangeOverTime};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    bulk,
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

/// The columns of a row, each with its sign in the stock identity.
pub(crate) const COLUMNS: [(&str, i64); 8] = [
    ("opening", 1),
    ("received", 1),
    ("moved_in", 1),
    ("moved_out", -1),
    ("dispensed", -1),
    ("written_off", -1),
    ("returned", -1),
    ("adjusted", 1),
];

pub(crate) fn token(node: &TestNode, member: MemberId) -> String {
    node.token_of(member, &[StaffRole::Pharmacist, StaffRole::Qa, StaffRole::Machine], PurposeOfUse::Treat)
}

pub(crate) async fn get(node: &TestNode, member: MemberId, path: &str) -> Value {
    let response = node.call("GET", path, Some(&token(node, member)), "").await;
    assert!(response.status.is_success(), "{path}: {}", response.text());
    response.json()
}

pub(crate) async fn post(node: &TestNode, member: MemberId, path: &str, body: Value) -> Value {
    let response = node.call("POST", path, Some(&token(node, member)), &body.to_string()).await;
    assert!(response.status.is_success(), "{path}: {}", response.text());
    response.json()
}

pub(crate) fn scan(number: u32) -> String {
    format!("(01){GTIN}(21)S{number:05}")
}

pub(crate) fn sscc(number: usize) -> String {
    (0..10).map(|check| format!("09504000777{number:06}{check}")).find(|digits| Sscc::new(digits).is_ok()).unwrap()
}

/// Returns the given fields of each object in `list`.
pub(crate) fn fields(list: &Value, names: &[&str]) -> Value {
    list.as_array().unwrap().iter().map(|row| names.iter().map(|name| row[*name].clone()).collect::<Value>()).collect()
}

/// Adds up the stock on hand by product and lot.
pub(crate) fn on_hand(rows: &[Value], is_serialised: bool) -> BTreeMap<(String, String), u64> {
    let mut sums = BTreeMap::new();
    for row in rows.iter().filter(|row| row["serialised"] == is_serialised && row["on_hand"] != 0) {
        let key = (row["product"].as_str().unwrap().to_owned(), row["lot"].as_str().unwrap().to_owned());
        *sums.entry(key).or_default() += row["on_hand"].as_u64().unwrap();
    }
    sums
}

/// Returns the rows of a balance up to today. Asserts that each adds up, and that the stock on hand is the same as in
/// the ledger's index and in the journal's balances.
pub(crate) async fn checked_rows(node: &TestNode, member: MemberId, period: &str) -> Vec<Value> {
    let report = get(node, member, &format!("/v1/stock/balance?most=10000&{period}")).await;
    let rows = report["rows"].as_array().unwrap().clone();
    for row in rows.iter().chain([&report["sum"]]) {
        let sum: i64 = COLUMNS.iter().map(|(name, sign)| row[*name].as_i64().unwrap() * sign).sum();
        assert_eq!(row["on_hand"], sum, "{row}");
    }
    let stock = LedgerIndex::new(&node.node.view()).stock(None, None).unwrap().into_iter();
    let held = stock.filter(|row| row.member == member && row.standing == StockStatus::Held);
    let held = held.map(|row| ((product_text(&row.product), row.lot.as_str().to_owned()), row.packs));
    assert_eq!(on_hand(&rows, true), held.collect::<BTreeMap<_, _>>(), "member {}", member.0);
    let mut all = get(node, member, "/v1/stock").await["stock"].as_array().unwrap().clone();
    all.retain(|row| row["standing"] == "held" || row["standing"] == "in-transit");
    let mut current = get(node, member, "/v1/stock?current=true").await["stock"].as_array().unwrap().clone();
    for rows in [&mut all, &mut current] {
        rows.sort_by_key(Value::to_string);
    }
    assert_eq!(current, all, "member {}", member.0);
    let mut counted = BTreeMap::new();
    for balance in bulk::service::balances(&node.app, member, None, None).unwrap() {
        *counted.entry((product_text(&balance.product), balance.lot.as_str().to_owned())).or_default() +=
            balance.quantity;
    }
    assert_eq!(on_hand(&rows, false), counted, "member {}", member.0);
    rows
}

/// Deletes everything that the node derived from the log, as on a node that has just been upgraded.
pub(crate) fn forget_derived_rows(node: &TestNode) {
    let tables = "book2-batch book2-card book2-cursor book2-day book2-full-pack book2-journal book2-location book2-month \
        book2-pack book2-total book2-zone hold-cursor hold-note";
    for table in tables.split_whitespace() {
        let rows = node.app.rows.from(table, &[], usize::MAX).unwrap().into_iter();
        node.app.rows.put(rows.map(|(key, _)| RowChange { table, key, value: None }).collect()).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_demonstration_adds_up() {
    let node = TestNode::region(&RateLimits::default()).await;
    let year = DemoYearGenerator::begin(Arc::clone(&node.node), DemoSize::SMALL).await.unwrap();
    year.pass(&|_, _| {}).await.unwrap();
    let members = LedgerIndex::new(&node.node.view()).members().unwrap();
    let mut dispensed = 0;
    for (member, _) in members {
        let rows = checked_rows(&node, member, "from=2000-01-01").await;
        assert!(rows.iter().all(|row| row["opening"] == 0), "{rows:?}");
        let months = get(&node, member, "/v1/stock/given").await["months"].as_array().unwrap().clone();
        let sum = |rows: &[Value], name: &str| rows.iter().map(|row| row[name].as_i64().unwrap()).sum::<i64>();
        assert_eq!(sum(&months, "received"), sum(&rows, "received"));
        assert_eq!(sum(&months, "packs"), sum(&rows, "dispensed"));
        dispensed += sum(&rows, "dispensed");
    }
    assert!(dispensed > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_case_counts_with_what_it_held_at_the_time() {
    let node = TestNode::stocked(6).await;
    let (case, pallet) = (format!("(00){}", sscc(1)), format!("(00){}", sscc(2)));
    let ward = post(&node, ME, "/v1/wards", json!({ "name": "ICU" })).await["wards"][0]["site"].clone();
    for (path, body) in [
        ("units/pack", json!({ "sscc": sscc(1), "items": [scan(0), scan(1), scan(2), scan(3)] })),
        ("units/pack", json!({ "sscc": sscc(2), "items": [case, scan(4)] })),
        ("packs/ship?consignee=1", json!([pallet])),
        ("packs/stolen", json!([scan(3)])),
        ("packs/receive", json!([pallet])),
        ("units/unpack", json!({ "sscc": sscc(2) })),
        ("units/unpack", json!({ "sscc": sscc(1), "items": [scan(2)] })),
        (format!("packs/ward-issue?site={ward}").as_str(), json!([case])),
        ("units/unpack", json!({ "sscc": sscc(1) })),
        ("packs/dispense", json!([scan(0)])),
        ("packs/destroy?reason=2", json!([scan(1)])),
        ("packs/return?consignee=1&reason=5", json!([scan(2)])),
        ("packs/take-back", json!([scan(5)])),
    ] {
        post(&node, ME, &format!("/v1/{path}"), body).await;
    }
    let rows = json!(checked_rows(&node, ME, "from=2000-01-01").await);
    let names: Vec<&str> = ["ward"].into_iter().chain(COLUMNS.map(|(name, _)| name)).chain(["on_hand"]).collect();
    assert_eq!(fields(&rows, &names), json!([[null, 0, 10, 0, 2, 0, 0, 6, -1, 1], [ward, 0, 0, 2, 0, 1, 1, 0, 0, 0]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_period_opens_with_what_the_one_before_closed_with() {
    let node = TestNode::created_hours_ago(72).await;
    node.stock(GTIN, 5).await;
    let day = |node: &TestNode| format_day(Day((node.now_ms() / 86_400_000) as u32));
    let first = day(&node);
    post(&node, ME, "/v1/packs/dispense", json!([scan(0), scan(1)])).await;
    node.node.clock().set(UnixMillis(node.now_ms() + 86_400_000));
    let second = day(&node);
    post(&node, ME, "/v1/packs/undo", json!([scan(0)])).await;
    for (day, expected) in [(&first, json!([[0, 5, 2, 3]])), (&second, json!([[3, 0, -1, 4]]))] {
        let report = get(&node, ME, &format!("/v1/stock/balance?from={day}&to={day}")).await;
        assert_eq!(fields(&report["rows"], &["opening", "received", "dispensed", "on_hand"]), expected);
    }
    for query in [format!("from={second}&to={first}"), "from=May".into(), "most=10001".into()] {
        let refused = node.call("GET", &format!("/v1/stock/balance?{query}"), Some(&token(&node, ME)), "").await;
        assert_eq!(refused.code(), "request.parameter", "{query}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_on_hold_have_their_own_figure_and_a_next_step() {
    let node = TestNode::stocked(6).await;
    let regulator = node.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    post(&node, ME, "/v1/units/pack", json!({ "sscc": sscc(1), "items": [scan(0), scan(1)] })).await;
    post(&node, ME, "/v1/packs/quarantine?reason=3", json!([format!("(00){}", sscc(1))])).await;
    post(&node, ME, "/v1/packs/lock?reason=4", json!([scan(2)])).await;
    let locked = node.call("POST", "/v1/packs/lock?reason=2", Some(&regulator), &json!([scan(3)]).to_string()).await;
    assert!(locked.status.is_success(), "{}", locked.text());
    let list = async || get(&node, ME, "/v1/stock/quarantine").await["packs"].clone();
    let packs = list().await;
    assert_eq!(
        fields(&packs, &["serial", "sscc", "next"]),
        json!([
            ["S00000", sscc(1), "decide"],
            ["S00001", sscc(1), "decide"],
            ["S00002", null, "unlock"],
            ["S00003", null, "await-regulator"]
        ])
    );
    let hold = |pack: usize| fields(&packs[pack]["holds"], &["kind", "reason", "released_by"]);
    assert_eq!(hold(0), json!([["quarantine", "damaged", "qa"]]));
    assert_eq!(hold(3), json!([["lock", "suspected-falsification", "regulator"]]));
    assert_eq!(fields(&get(&node, ME, "/v1/stock").await["stock"], &["packs", "quarantined"]), json!([[6, 4]]));
    let levels = post(&node, ME, "/v1/stock/levels", json!({ "product": GTIN, "level": 5 })).await;
    assert_eq!(levels["levels"][0]["packs"], 2);
    let export = node.call("GET", "/v1/export/stock?format=csv", Some(&token(&node, ME)), "").await.text();
    assert!(export.lines().any(|line| line.to_lowercase().contains("quarantine") && line.ends_with('4')), "{export}");

    // The packs keep the case's quarantine when it is unpacked.
    post(&node, ME, "/v1/units/unpack", json!({ "sscc": sscc(1) })).await;
    post(&node, ME, "/v1/packs/release", json!([scan(0)])).await;
    post(&node, ME, "/v1/packs/destroy", json!([scan(2)])).await;
    for _ in 0..2 {
        assert_eq!(fields(&list().await, &["serial", "sscc"]), json!([["S00001", null], ["S00003", null]]));
        forget_derived_rows(&node);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_excursion_puts_a_case_on_the_list() {
    let node = TestNode::new(&RateLimits::default()).await;
    let product = medproof_demo::region::gtin(800);
    let medicine = json!({
        "product": product, "name_zh": "流感疫苗", "name_en": "Influenza vaccine", "holder": "Maker", "form": "injection",
        "strength": "0.5 ml", "pack_size": "1",
        "limits": { "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 10 },
    });
    post(&node, ME, "/v1/medicines", medicine).await;
    post(&node, ME, "/v1/lots", json!({ "product": product, "lot": "V1", "expiry": calendar::expiry_date() })).await;
    post(&node, ME, "/v1/packs/register", json!({ "product": product, "lot": "V1", "serials": ["A", "B"] })).await;
    post(&node, ME, "/v1/units/pack", json!({ "sscc": sscc(1), "items": [format!("(01){product}(21)A")] })).await;
    for (highest_decicelsius, expected) in [(70, json!([])), (300, json!([["A", sscc(1), "assess-excursion"]]))] {
        let case = [ItemReference::Unit(Sscc::new(&sscc(1)).unwrap())];
        let items = items::resolve(&LedgerIndex::new(&node.node.view()), Capacity::Holder, &case).unwrap().items;
        let (start, end) = (UnixMillis(node.now_ms() - 7_200_000), UnixMillis(node.now_ms() - 3_600_000));
        let temperatures = vec![TemperatureRangeOverTime { start, end, lowest_decicelsius: 50, highest_decicelsius }];
        node.node.submit_act(ME, Role::Hospital, Act::Reading(Reading { items, temperatures })).await.unwrap();
        let list = get(&node, ME, "/v1/stock/quarantine").await;
        assert_eq!(fields(&list["packs"], &["serial", "sscc", "next"]), expected);
    }
}
