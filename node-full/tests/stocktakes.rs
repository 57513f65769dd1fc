//! Stocktakes: counting while work goes on, approval, and booking after an interruption.

use crate::{
    cli_fixture::CliFixture,
    stock_balance::{checked_rows, fields, get, post, scan, sscc, token},
    test_node::{GTIN, ME, TestNode},
};
use medproof_basics::rows::RowChange;
use medproof_core::identity::MemberId;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};

const FIRST: &str = "/v1/stocktakes/1";

/// Creates a node with packs S00000 and up, 100 bags of B1 in the store, and the ward ICU. Returns the ward's number.
async fn pharmacy(packs: usize) -> (TestNode, Value) {
    let node = TestNode::stocked(packs).await;
    post(&node, ME, "/v1/lots", json!({ "product": GTIN, "lot": "B1", "expiry": calendar::expiry_date() })).await;
    post(&node, ME, "/v1/stock/receive", json!({ "lines": bags(100) })).await;
    let ward = post(&node, ME, "/v1/wards", json!({ "name": "ICU" })).await["wards"][0]["site"].clone();
    (node, ward)
}

fn bags(quantity: u64) -> Value {
    json!([{ "product": GTIN, "lot": "B1", "quantity": quantity }])
}

async fn step(node: &TestNode, step: &str, body: Value) -> Value {
    post(node, ME, &format!("{FIRST}/{step}"), body).await
}

async fn refusal(node: &TestNode, path: &str, body: Value) -> String {
    node.call("POST", path, Some(&token(node, ME)), &body.to_string()).await.code()
}

#[tokio::test(flavor = "multi_thread")]
async fn differences_are_shown_and_booked() {
    let (node, ward) = pharmacy(9).await;
    let (issue, case) = (format!("/v1/packs/ward-issue?site={ward}"), format!("(00){}", sscc(1)));
    post(&node, ME, "/v1/units/pack", json!({ "sscc": sscc(1), "items": [scan(0), scan(1)] })).await;
    post(&node, ME, &issue, json!([case, scan(2)])).await;
    post(&node, ME, "/v1/packs/dispense", json!([scan(3)])).await;
    post(&node, ME, "/v1/packs/ship?consignee=1", json!([scan(4)])).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    let scans = json!([case, scan(2), scan(3), scan(4), scan(5), scan(5), format!("]d201{GTIN}21S00099"), "paper"]);
    let counted = step(&node, "count", json!({ "scans": scans })).await;
    assert_eq!(fields(&json!([counted]), &["packs_scanned", "repeated"]), json!([[7, 1]]));
    assert_eq!(fields(&counted["rejected"], &["item"]), json!([[7]]));
    assert_eq!(step(&node, "count", json!({ "scans": [scan(0), scan(6)] })).await["packs_scanned"], 8);
    let approve = format!("{FIRST}/approve");
    assert_eq!(refusal(&node, &approve, json!({ "reason": "Annual" })).await, "request.stocktake-uncounted");
    step(&node, "count", json!({ "batches": bags(90) })).await;
    step(&node, "count", json!({ "batches": bags(97) })).await;
    let stale = json!({ "reason": "Annual", "differences": 1 });
    assert_eq!(refusal(&node, &approve, stale).await, "request.stocktake-changed");

    let approved = step(&node, "approve", json!({ "reason": "Annual" })).await;
    assert_eq!(
        fields(&approved["differences"], &["kind", "serial", "booked", "found", "outcome"]),
        json!([
            ["quantity", null, 100, 97, "adjusted"],
            ["misplaced", "S00000", 0, 1, "moved"],
            ["misplaced", "S00001", 0, 1, "moved"],
            ["misplaced", "S00002", 0, 1, "moved"],
            ["not-received", "S00004", 0, 1, "follow-up"],
            ["already-out", "S00003", 0, 1, "follow-up"],
            ["unknown", "S00099", 0, 1, "follow-up"],
            ["missing", "S00007", 1, 0, "quarantined"],
            ["missing", "S00008", 1, 0, "quarantined"],
        ])
    );
    assert_eq!(fields(&json!([approved["approved"]]), &["by", "reason"]), json!([["tester", "Annual"]]));
    let events = node.node.view().log_size();
    assert_eq!(step(&node, "approve", json!({ "reason": "Annual" })).await, approved);
    assert_eq!(node.node.view().log_size(), events);
    assert_eq!(
        refusal(&node, &format!("{FIRST}/count"), json!({ "scans": [scan(7)] })).await,
        "request.stocktake-closed"
    );

    // One missing pack turns up at the next count, so only the other one is written off.
    post(&node, ME, "/v1/stocktakes", json!({ "location": "ICU" })).await;
    post(&node, ME, "/v1/stocktakes/2/count", json!({ "scans": [scan(7)] })).await;
    let held = get(&node, ME, "/v1/stock/quarantine").await["packs"].clone();
    assert_eq!(fields(&held, &["serial", "next"]), json!([["S00007", "release-found"], ["S00008", "search"]]));
    assert_eq!(fields(&held[1]["holds"], &["reason", "stocktake"]), json!([["missing", 1]]));
    let written_off = step(&node, "write-off", json!({ "reason": "Searched" })).await;
    let outcomes = [7, 8].map(|line| written_off["differences"][line]["outcome"].clone());
    assert_eq!(outcomes, ["superseded", "written-off"]);
    let rows = json!(checked_rows(&node, ME, "from=2000-01-01").await);
    assert_eq!(
        fields(&rows, &["lot", "ward", "written_off", "adjusted", "on_hand"]),
        json!([["B1", null, 0, -3, 97], ["L1", null, 1, 0, 6], ["L1", ward, 0, 0, 0]])
    );
    // The rules do not let a quarantined pack go to a ward, and the stocktake says so.
    let second = post(&node, ME, "/v1/stocktakes/2/approve", json!({ "reason": "Ward check" })).await;
    assert_eq!(
        (&second["refused"], &second["differences"][0]["problem"]["type"]),
        (&json!(1), &json!("rules.state.quarantined-pack"))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn stock_that_moves_during_the_count_is_no_difference() {
    let (node, ward) = pharmacy(6).await;
    let issue = format!("/v1/packs/ward-issue?site={ward}");
    post(&node, ME, &issue, json!([scan(4), scan(5)])).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    step(&node, "count", json!({ "scans": [scan(0), scan(1), scan(5)], "batches": bags(98) })).await;
    post(&node, ME, "/v1/packs/dispense", json!([scan(0), scan(2)])).await;
    post(&node, ME, &issue, json!([scan(1), scan(3)])).await;
    post(&node, ME, "/v1/packs/put-away", json!([scan(4), scan(5)])).await;
    post(&node, ME, "/v1/stock/move", json!({ "lines": bags(30), "to": "ICU" })).await;
    let approved = step(&node, "approve", json!({ "reason": "Monthly", "differences": 1 })).await;
    assert_eq!(fields(&approved["differences"], &["booked", "found"]), json!([[100, 98]]));
    assert_eq!(fields(&get(&node, ME, "/v1/stock/counted").await["balances"], &["quantity"]), json!([[68], [30]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_booking_is_finished_once() {
    let (mut node, _) = pharmacy(2).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    step(&node, "count", json!({ "scans": [scan(0)], "batches": bags(95) })).await;
    node.stop_consensus().await;
    let status = async |node: &TestNode| get(node, ME, FIRST).await["status"].clone();
    // Drop the request once its approval is stored. Without blocks it cannot finish.
    tokio::select! {
        _ = async { step(&node, "approve", json!({ "reason": "Annual" })).await } => {}
        () = async { while status(&node).await == "open" { tokio::task::yield_now().await } } => {}
    }
    assert_eq!(status(&node).await, "booking");
    let tables = ["stocktake", "stocktake-booking", "stocktake-line"];
    let saved = tables.map(|table| (table, node.app.rows.from(table, &[], usize::MAX).unwrap()));
    node.start_consensus().await;
    let mut events = None;
    for _ in 0..2 {
        node.app.resume_stocktakes().await.unwrap();
        let report = get(&node, ME, FIRST).await;
        assert_eq!(report["status"], "approved");
        assert_eq!(fields(&report["differences"], &["outcome"]), json!([["adjusted"], ["quarantined"]]));
        assert_eq!(fields(&get(&node, ME, "/v1/stock/counted").await["balances"], &["quantity"]), json!([[95]]));
        let size = node.node.view().log_size();
        assert_eq!(*events.get_or_insert(size), size);
        // Go back to the rows of a node that crashed after booking and before it stored any outcome.
        for (table, rows) in saved.clone() {
            let pending =
                |value: Vec<u8>| String::from_utf8(value).unwrap().replace("adjusted", "pending").into_bytes();
            let rows = rows.into_iter().map(|(key, value)| RowChange { table, key, value: Some(pending(value)) });
            node.app.rows.put(rows.collect()).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn mistakes_are_refused() {
    let (node, _) = pharmacy(1).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    let twice = json!([bags(1)[0], bags(2)[0]]);
    for (path, body, code) in [
        ("", json!({}), "request.stocktake-open"),
        ("", json!({ "location": "Nowhere" }), "request.parameter"),
        ("", json!({ "location": "77" }), "request.parameter"),
        ("/2/count", json!({ "scans": [scan(0)] }), "request.not-found"),
        ("/1/count", json!({ "batches": twice }), "request.parameter"),
        ("/1/count", json!({ "batches": [{ "product": GTIN, "lot": "L1", "quantity": 1 }] }), "request.parameter"),
        ("/1/count", json!({ "batches": [{ "product": GTIN, "lot": "X", "quantity": 1 }] }), "rules.lot.absent"),
        ("/1/approve", json!({ "reason": " " }), "request.parameter"),
        ("/1/write-off", json!({ "reason": "Lost" }), "request.stocktake-none-missing"),
    ] {
        assert_eq!(refusal(&node, &format!("/v1/stocktakes{path}"), body.clone()).await, code, "{path} {body}");
    }
    let nurse = node.token(&[StaffRole::Nurse, StaffRole::Machine], PurposeOfUse::Treat);
    let approval = node.call("POST", &format!("{FIRST}/approve"), Some(&nurse), r#"{"reason":"Done"}"#).await;
    assert_eq!(approval.code(), "access.staff-role");
    step(&node, "cancel", json!({ "reason": "Wrong day" })).await;
    assert_eq!(refusal(&node, &format!("{FIRST}/approve"), json!({ "reason": "x" })).await, "request.stocktake-closed");
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    let list = get(&node, ME, "/v1/stocktakes").await;
    assert_eq!(fields(&list["stocktakes"], &["number", "status"]), json!([[2, "open"], [1, "cancelled"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn members_of_one_node_have_their_own_stocktakes() {
    let node = TestNode::region(&RateLimits::default()).await;
    post(&node, MemberId(13), "/v1/stocktakes", json!({})).await;
    assert_eq!(get(&node, MemberId(14), "/v1/stocktakes").await["total"], 0);
    assert_eq!(node.call("GET", FIRST, Some(&token(&node, MemberId(14))), "").await.code(), "request.not-found");
    assert_eq!(post(&node, MemberId(14), "/v1/stocktakes", json!({})).await["number"], 1);
}

#[test]
fn commands_count_approve_and_report() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    let prints = |line: &str, expected: &str| {
        let output = cli.call(&line.replace('#', GTIN).split(' ').collect::<Vec<_>>());
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(output.status.success() && words.contains(expected), "{line}: {text}");
    };
    prints("stock receive --product # --lot L1 --quantity 10", "");
    prints("pack register --product # --lot L1 A B", "");
    prints("stocktake start", "Stocktake 1, Store: counting");
    prints("stocktake count 1 (01)#(21)A (01)#(21)A", "Packs scanned: 1.");
    prints("stocktake count 1 --product # --lot L1 --quantity 8", "Batches counted: 1.");
    prints("stocktake show 1 --language zh", "盘亏 阿莫西林");
    prints("stocktake approve 1 --reason Annual", "L1 B 1 0 Quarantined");
    prints("stock quarantine", "Missing at stocktake");
    prints("stocktake write-off 1 --reason Searched", "Written off");
    prints("stocktake list", "cli cli Annual");
    prints("stock balance --from 2000-01-01", "Total 0 12 0 0 0 1 0 -2 9");
}

#[tokio::test(flavor = "multi_thread")]
async fn lifting_a_notice_keeps_missing_and_damaged_packs_in_quarantine() {
    let node = TestNode::stocked(3).await;
    let notice = json!({ "product": GTIN, "lot": "L1", "severity": 2, "cause": 2, "issuer": "Example Pharma" });
    let notice = post(&node, ME, "/v1/recalls/notices", notice).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    step(&node, "count", json!({ "scans": [scan(0), scan(1)] })).await;
    step(&node, "approve", json!({ "reason": "Annual" })).await;
    assert_ne!(refusal(&node, "/v1/packs/quarantine", json!([scan(1)])).await, "");
    let lift = format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap());
    post(&node, ME, &lift, json!({ "reason": "Cleared" })).await;
    let held = get(&node, ME, "/v1/stock/quarantine").await["packs"].clone();
    assert_eq!(fields(&held, &["serial", "next"]), json!([["S00001", "decide"], ["S00002", "search"]]));
    let written_off = step(&node, "write-off", json!({ "reason": "Searched" })).await;
    assert_eq!(written_off["differences"][0]["outcome"], "written-off");
}
