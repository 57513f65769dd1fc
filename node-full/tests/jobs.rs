//! Durable jobs: a crash after any write leads to the same result, and concurrent receipts respect their order.

use crate::{
    goods_in::{AMOXICILLIN, SALINE, batch, pack},
    stock_balance::{fields, get, post, scan, token},
    test_node::{GTIN, ME, TestNode},
};
use futures_util::future::join_all;
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    clock::Clock,
    config::RateLimits,
};
use medproof_store::{StoreError, StoreView, WriteBarrier};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use tempfile::TempDir;

/// The file by which a node recognises that its folder is a copy, and then refuses to sign.
const FOLDER_MARKER: &str = "place";

/// Copies the data folder after each durable write. Each copy is what a crash at that point would leave.
struct CrashImages {
    folder: PathBuf,
    images: Mutex<Option<Vec<TempDir>>>,
}

impl WriteBarrier for CrashImages {
    fn check(&self) -> Result<(), StoreError> {
        drop(self.images.lock());
        Ok(())
    }

    fn wait(&self, _: &StoreView) -> Result<(), StoreError> {
        if let Some(images) = &mut *self.images.lock().unwrap() {
            let image = tempfile::tempdir().unwrap();
            copy_folder(&self.folder, &image.path().join("data"));
            images.push(image);
        }
        Ok(())
    }
}

/// Copies the folder as it was at one moment. Another thread may still be writing, and no crash leaves files of
/// different ages, so this reads until two passes agree.
pub(crate) fn copy_folder(from: &Path, to: &Path) {
    let mut entries = read_folder(from);
    loop {
        let again = read_folder(from);
        if again == entries {
            break;
        }
        entries = again;
    }
    for (path, permissions, contents) in entries {
        let target = to.join(path.strip_prefix(from).unwrap());
        contents.map_or_else(|| fs::create_dir(&target), |bytes| fs::write(&target, bytes)).unwrap();
        fs::set_permissions(target, permissions).unwrap();
    }
}

/// Reads a folder and everything in it, parents first. Folders have no contents.
fn read_folder(folder: &Path) -> Vec<(PathBuf, fs::Permissions, Option<Vec<u8>>)> {
    let mut entries = vec![(folder.to_owned(), fs::metadata(folder).unwrap().permissions(), None)];
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            entries.extend(read_folder(&path));
        } else if !path.ends_with(FOLDER_MARKER) {
            match fs::read(&path).and_then(|bytes| Ok((fs::metadata(&path)?.permissions(), bytes))) {
                Ok((permissions, bytes)) => entries.push((path, permissions, Some(bytes))),
                // A temporary file can disappear meanwhile.
                Err(error) => assert_eq!(error.kind(), std::io::ErrorKind::NotFound),
            }
        }
    }
    entries
}

/// Sends a request, and returns a copy of the data folder from each of its writes.
async fn crash_images(node: &TestNode, path: &str, body: Value) -> Vec<TempDir> {
    crash_images_of(node, post(node, ME, path, body)).await
}

/// Like [`crash_images`], for any request.
pub(crate) async fn crash_images_of(node: &TestNode, request: impl Future) -> Vec<TempDir> {
    let barrier =
        Arc::new(CrashImages { folder: node.node.folder().path().into(), images: Mutex::new(Some(Vec::new())) });
    node.node.ledger().store().set_barrier(barrier.clone());
    request.await;
    barrier.images.lock().unwrap().take().unwrap()
}

/// Sends a request, and restarts a copy of the node from each of its writes. Unless nothing was stored yet, each copy
/// must reach the request's result by itself. Returns that result.
async fn crash_after_each_write(
    node: &TestNode,
    path: &str,
    body: Value,
    state: impl AsyncFn(&TestNode) -> Value,
) -> Value {
    let before = state(node).await;
    let images = crash_images(node, path, body).await;
    let expected = state(node).await;
    let mut interrupted = 0;
    for (number, image) in images.into_iter().enumerate() {
        let mut copy = TestNode::opened(image, Clock::wall(), &unlimited());
        let found = state(&copy).await;
        if found == before && interrupted == 0 {
            continue;
        }
        interrupted += usize::from(found != expected);
        copy.start_consensus().await;
        let services = || Arc::clone(&copy.app.services);
        let tasks = [
            tokio::spawn(services().run_maintenance()),
            tokio::spawn(services().run_suspect_reports()),
            tokio::spawn(services().run_recall_notices()),
        ];
        for _ in 0..600 {
            if state(&copy).await == expected {
                break;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        tasks.iter().for_each(|task| task.abort());
        assert_eq!(state(&copy).await, expected, "after write {number}");
        copy.stop_consensus().await;
    }
    assert!(interrupted > 0, "no copy had work left");
    expected
}

pub(crate) fn unlimited() -> RateLimits {
    RateLimits { query: u32::MAX, change: u32::MAX, ..RateLimits::default() }
}

async fn stocked(packs: usize) -> TestNode {
    let node = TestNode::new(&unlimited()).await;
    node.stock(GTIN, packs).await;
    node
}

async fn stock(node: &TestNode) -> Value {
    fields(&get(node, ME, "/v1/stock").await["stock"], &["product", "lot", "standing", "packs", "quarantined"])
}

async fn order(node: &TestNode, lines: Value) {
    post(
        node,
        ME,
        "/v1/purchase-orders",
        json!({ "number": "PO-1", "supplier": { "name": "Example" }, "lines": lines }),
    )
    .await;
}

async fn received(node: &TestNode) -> Value {
    fields(&get(node, ME, "/v1/purchase-orders/PO-1").await["lines"], &["received"])
}

fn saline(lot: &str, quantity: u32) -> Value {
    json!({ "code": batch(SALINE, lot), "quantity": quantity, "medicine": { "name_en": "Saline" } })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_goods_receipt_completes_after_a_crash() {
    let node = stocked(1).await;
    order(&node, json!([{ "product": AMOXICILLIN, "quantity": 1 }, { "product": SALINE, "quantity": 60 }])).await;
    post(&node, ME, "/v1/packs/ship?consignee=1", json!([scan(0)])).await;
    let outside =
        json!({ "code": pack(AMOXICILLIN, "A", "A1"), "medicine": { "name_en": "Amoxicillin", "pack_size": "24" } });
    let delivery = json!({ "order": "PO-1", "override_reason": "Agreed", "lines": [{ "code": scan(0) }, outside, saline("B", 60)] });
    let state = async |node: &TestNode| {
        let receipts = fields(&get(node, ME, "/v1/goods-in").await["receipts"], &["number", "is_complete"]);
        let journal = fields(&get(node, ME, "/v1/stock/journal").await["entries"], &["kind", "change"]);
        json!({ "receipts": receipts, "journal": journal, "order": received(node).await, "stock": stock(node).await })
    };
    let result = crash_after_each_write(&node, "/v1/goods-in", delivery, state).await;
    assert_eq!((&result["receipts"], &result["journal"]), (&json!([[1, true]]), &json!([["receipt", 60]])));
    assert_eq!((&result["order"][0], &result["order"][1]), (&json!([1]), &json!([60])));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stocktake_is_booked_after_a_crash() {
    let node = stocked(3).await;
    post(&node, ME, "/v1/lots", json!({ "product": GTIN, "lot": "B1", "expiry": calendar::expiry_date() })).await;
    let bags = |quantity: u64| json!([{ "product": GTIN, "lot": "B1", "quantity": quantity }]);
    post(&node, ME, "/v1/stock/receive", json!({ "lines": bags(100) })).await;
    post(&node, ME, "/v1/wards", json!({ "name": "ICU" })).await;
    post(&node, ME, "/v1/packs/ward-issue?ward=ICU", json!([scan(0)])).await;
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    post(&node, ME, "/v1/stocktakes/1/count", json!({ "scans": [scan(0), scan(1)], "batches": bags(97) })).await;
    let state = async |node: &TestNode| {
        let stocktake = get(node, ME, "/v1/stocktakes/1").await;
        let outcomes = fields(&stocktake["differences"], &["outcome"]);
        let held = fields(&get(node, ME, "/v1/stock/quarantine").await["packs"], &["serial", "next"]);
        json!({ "status": stocktake["status"], "outcomes": outcomes, "held": held, "stock": stock(node).await })
    };
    let result = crash_after_each_write(&node, "/v1/stocktakes/1/approve", json!({ "reason": "Annual" }), state).await;
    assert_eq!(result["outcomes"], json!([["adjusted"], ["moved"], ["quarantined"]]));
    assert_eq!(result["held"], json!([["S00002", "search"]]));
}

/// Counts two boxes in each of the batches A and B, and returns the request that dispenses one of A by its trace code.
async fn counted_boxes(node: &TestNode) -> Value {
    let line = |lot| {
        let medicine = json!({ "name_en": "Examplol", "pack_size": "10 tablets" });
        json!({ "code": format!("3:{}", &TRACE_CODE[..7]), "quantity": 2, "lot": lot, "expiry": calendar::expiry_date(), "medicine": medicine })
    };
    post(node, ME, "/v1/goods-in", json!({ "lines": [line("A"), line("B")] })).await;
    let clerk = node.token_of(ME, &[StaffRole::Records], PurposeOfUse::Treat);
    let created = node
        .call("POST", "/fhir/Patient", Some(&clerk), r#"{"resourceType":"Patient","name":[{"text":"Example"}]}"#)
        .await;
    assert_eq!(created.status, 201, "{}", created.text());
    json!({ "patient": created.headers["location"].to_str().unwrap().split('/').nth(3), "code": TRACE_CODE, "lot": "A" })
}

const TRACE_CODE: &str = "81234560000000000017";

#[tokio::test(flavor = "multi_thread")]
async fn a_counted_box_gets_its_serial_after_a_crash() {
    let node = stocked(1).await;
    let request = counted_boxes(&node).await;
    // A crash can lose the dispensing, which nobody was told of. The box is then in stock under its serial.
    let state = async |node: &TestNode| {
        let balance = get(node, ME, "/v1/stock/balance?product=3:8123456").await;
        fields(&balance["rows"], &["lot", "serialised", "received"])
    };
    let result = crash_after_each_write(&node, "/v1/dispensings", request, state).await;
    assert_eq!(result, json!([["A", false, 1], ["A", true, 1], ["B", false, 2]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_dispensing_reaches_its_record_after_a_crash() {
    let node = stocked(1).await;
    let request = json!({ "patient": counted_boxes(&node).await["patient"], "product": "3:8123456", "lot": "A" });
    let given = post(&node, ME, "/v1/dispensings", request).await;
    let request = json!({ "dispensing": given["id"], "lot": "B", "reason": "Typo" });
    let state = async |node: &TestNode| stock_and_recorded_batch(node, &given).await;
    assert_eq!(crash_after_each_write(&node, "/v1/dispensings/correct", request, state).await, json!([[20, 10], "B"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_corrected_batch_of_a_receipt_reaches_a_scanned_box_after_a_crash() {
    let node = stocked(1).await;
    let given = post(&node, ME, "/v1/dispensings", counted_boxes(&node).await).await;
    let path = format!("/v1/goods-in/{}/correct", get(&node, ME, "/v1/goods-in").await["receipts"][0]["number"]);
    let request = json!({ "lines": [{ "line": 1, "lot": "B" }], "reason": "Typo" });
    let state = async |node: &TestNode| stock_and_recorded_batch(node, &given).await;
    assert_eq!(crash_after_each_write(&node, &path, request, state).await, json!([[30], "B"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_crash_leaves_a_receipt_correction_or_a_close_done_or_not_done() {
    let correction = json!({ "reason": "Typo", "lines": [{ "line": 1, "quantity": 7, "price": "3" }] });
    for (path, body) in
        [("/v1/goods-in/1/correct", correction), ("/v1/stock/value/close", json!({ "month": "2020-01" }))]
    {
        let node = stocked(1).await;
        counted_boxes(&node).await;
        let state = async |node: &TestNode| {
            let books = get(node, ME, "/v1/stock/value?from=2020-01-01").await;
            json!([
                books["rows"],
                get(node, ME, "/v1/goods-in").await,
                get(node, ME, "/v1/stock/value?to=2020-01-31").await
            ])
        };
        let before = state(&node).await;
        let mut states = vec![before.clone()];
        for image in crash_images(&node, path, body).await {
            states.push(state(&TestNode::opened(image, Clock::wall(), &unlimited())).await);
        }
        states.dedup();
        assert_eq!(states, [before, state(&node).await]);
    }
}

async fn stock_and_recorded_batch(node: &TestNode, given: &Value) -> Value {
    let record = get(node, ME, &format!("/fhir/MedicationDispense/{}", given["record"].as_str().unwrap())).await;
    let lines = get(node, ME, "/v1/stock/lines?product=3:8123456").await;
    let units: Vec<_> = lines["lines"].as_array().unwrap().iter().map(|line| &line["on_hand"]["value"]).collect();
    json!([units, record["contained"][0]["batch"]["lotNumber"]])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_batch_reaches_the_record_and_the_books_after_a_crash() {
    let node = stocked(1).await;
    let given = post(&node, ME, "/v1/dispensings", counted_boxes(&node).await).await;
    let state = async |node: &TestNode| stock_and_recorded_batch(node, &given).await;
    let request = json!({ "code": TRACE_CODE, "lot": "B" });
    assert_eq!(crash_after_each_write(&node, "/v1/packs/correct-batch", request, state).await, json!([[20, 10], "B"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_suspicion_is_reported_and_quarantined_after_a_crash() {
    let node = stocked(2).await;
    let alert = post(&node, ME, "/v1/alerts", json!({ "code": scan(0), "signs": ["seal-broken"] })).await;
    let path = format!("/v1/alerts/{}", alert["id"].as_str().unwrap());
    let state = async |node: &TestNode| {
        let steps = fields(&get(node, ME, &path).await["packs"], &["report", "quarantine"]);
        json!({ "steps": steps, "stock": stock(node).await })
    };
    let result = crash_after_each_write(&node, &path, json!({ "outcome": "confirmed" }), state).await;
    assert_eq!(result["steps"], json!([["recorded", "recorded"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lifted_notice_releases_its_packs_after_a_crash() {
    let node = stocked(2).await;
    let notice = json!({ "product": GTIN, "lot": "L1", "severity": 2, "cause": 2, "issuer": "Example Pharma" });
    let notice = post(&node, ME, "/v1/recalls/notices", notice).await;
    let state = async |node: &TestNode| {
        let is_lifted = get(node, ME, "/v1/recalls/notices").await["notices"][0]["lifted"].is_object();
        json!([is_lifted, get(node, ME, "/v1/stock/quarantine").await["total"]])
    };
    assert_eq!(state(&node).await, json!([false, 2]));
    let path = format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap());
    assert_eq!(crash_after_each_write(&node, &path, json!({ "reason": "Cleared" }), state).await, json!([true, 0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn sending_a_resumed_delivery_again_returns_its_receipt_once() {
    let mut node = stocked(1).await;
    order(&node, json!([{ "product": SALINE, "quantity": 10 }])).await;
    let delivery = json!({ "order": "PO-1", "lines": [saline("B", 10)] });
    let receipts = async |node: &TestNode| fields(&get(node, ME, "/v1/goods-in").await["receipts"], &["is_complete"]);
    node.stop_consensus().await;
    // Drop the request once its receipt is stored. Without blocks it cannot finish.
    tokio::select! {
        _ = async { node.call("POST", "/v1/goods-in", Some(&token(&node, ME)), &delivery.to_string()).await } => {}
        () = async { while receipts(&node).await == json!([]) { tokio::task::yield_now().await } } => {}
    }
    assert_eq!(received(&node).await, json!([[0]]), "reserved goods have not been received");
    let other = json!({ "order": "PO-1", "lines": [saline("C", 1)] }).to_string();
    let refused = node.call("POST", "/v1/goods-in", Some(&token(&node, ME)), &other).await;
    assert_eq!(refused.code(), "request.order.quantity");

    let node = node.restarted().await;
    node.app.services.resume_jobs().await;
    assert_eq!((receipts(&node).await, received(&node).await), (json!([[true]]), json!([[10]])));
    assert_eq!(post(&node, ME, "/v1/goods-in", delivery.clone()).await["number"], 1);
    let third = node.call("POST", "/v1/goods-in", Some(&token(&node, ME)), &delivery.to_string()).await;
    assert_eq!(third.code(), "request.order.quantity", "once its sender has seen the receipt, this is a new delivery");
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_receipts_on_all_routes_fill_an_order_once() {
    let node = Arc::new(stocked(1).await);
    post(&node, ME, "/v1/goods-in", json!({ "lines": [saline("B", 1)] })).await;
    order(&node, json!([{ "product": SALINE, "quantity": 3 }])).await;
    let send = |number: u32| {
        let note = format!("DN-{number}");
        let (path, line) = match number % 2 {
            0 => ("/v1/goods-in", saline(&format!("L{number}"), 1)),
            _ => ("/v1/stock/receive", json!({ "product": SALINE, "lot": "B", "quantity": 1 })),
        };
        let body = json!({ "order": "PO-1", "delivery_note": note, "lines": [line] }).to_string();
        let node = Arc::clone(&node);
        tokio::spawn(async move { node.call("POST", path, Some(&token(&node, ME)), &body).await.code() })
    };
    let mut codes: Vec<_> = join_all((0..12).map(send)).await.into_iter().map(Result::unwrap).collect();
    codes.sort();
    assert_eq!(codes, [vec![""; 3], vec!["request.order.quantity"; 9]].concat());
    assert_eq!(received(&node).await, json!([[3]]));
    assert_eq!(get(&node, ME, "/v1/stock/journal").await["entries"].as_array().unwrap().len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_pack_stays_blocked_after_a_crash_in_the_undo_of_its_late_entry() {
    let node = stocked(2).await;
    let happened = medproof_basics::clock::format_time(node.node.clock().now());
    post(&node, ME, "/v1/stocktakes", json!({})).await;
    post(&node, ME, "/v1/stocktakes/1/count", json!({ "scans": [scan(0)] })).await;
    post(&node, ME, "/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    let body = json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] }).to_string();
    let created = node.call("POST", "/fhir/Patient", Some(&token(&node, ME)), &body).await;
    let patient = created.headers["location"].to_str().unwrap().split('/').nth(3);
    let state = async |node: &TestNode| {
        let held = fields(&get(node, ME, "/v1/stock/quarantine").await["packs"], &["serial", "next"]);
        json!({ "held": held, "stock": stock(node).await })
    };
    let missing = state(&node).await;
    let late = format!("/v1/dispensings?late_reason=Outage&happened_at={happened}");
    let done = post(&node, ME, &late, json!({ "patient": patient, "code": scan(1) })).await;
    let undo = json!({ "dispensing": done["id"], "code": scan(1) });
    assert_eq!(crash_after_each_write(&node, "/v1/dispensings/undo", undo, state).await, missing);

    // The node must also block the pack until the job has run.
    let paper = json!({ "patient": patient, "code": scan(1) });
    for image in crash_images(&node, &late, paper).await {
        let mut copy = TestNode::opened(image, Clock::wall(), &unlimited());
        copy.start_consensus().await;
        let response =
            copy.call("POST", "/v1/packs/dispense", Some(&token(&copy, ME)), &json!([scan(1)]).to_string()).await;
        assert!(response.status.is_client_error(), "{}", response.text());
        copy.stop_consensus().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn overlapping_deliveries_from_an_outage_count_each_pack_once() {
    // The second receipt of a counted batch under one delivery note is refused after its packs have been recorded.
    for has_counted in [false, true] {
        let mut node = stocked(1).await;
        order(&node, json!([{ "product": AMOXICILLIN, "quantity": 9 }, { "product": SALINE, "quantity": 9 }])).await;
        let receipts =
            async |node: &TestNode| get(node, ME, "/v1/goods-in").await["receipts"].as_array().unwrap().clone();
        let delivery = |own: &str| {
            let medicine = json!({ "name_en": "Amoxicillin", "pack_size": "10 capsules" });
            let mut lines =
                Vec::from(["BOTH", own].map(|it| json!({ "code": pack(AMOXICILLIN, "A", it), "medicine": medicine })));
            lines.extend(has_counted.then(|| saline("B", 2)));
            json!({ "order": "PO-1", "delivery_note": "DN-1", "lines": lines })
        };
        node.stop_consensus().await;
        for (stored, own) in ["FIRST", "SECOND"].into_iter().enumerate() {
            tokio::select! {
                it = async { node.call("POST", "/v1/goods-in", Some(&token(&node, ME)), &delivery(own).to_string()).await } => panic!("{}", it.text()),
                () = async { while receipts(&node).await.len() == stored { tokio::task::yield_now().await } } => {}
            }
        }
        let node = node.restarted().await;
        node.app.services.resume_jobs().await;
        let all = receipts(&node).await;
        let lines = all.iter().flat_map(|it| it["lines"].as_array().unwrap()).filter(|it| it["action"] != "in-stock");
        let counted = 2 * u64::from(has_counted);
        assert_eq!(lines.map(|it| it["packs"].as_u64().unwrap()).sum::<u64>(), 3 + counted, "{all:?}");
        assert_eq!(received(&node).await, json!([[3], [counted]]));
        assert!(all.iter().all(|it| it["is_complete"] == true), "{all:?}");
        let partial = all.iter().filter(|it| it["warnings"].to_string().contains("partly-received"));
        assert_eq!(partial.count(), usize::from(has_counted));
    }
}
