//! Sends every mutating request three times with one idempotency key, and expects one effect, the same response and no
//! alert.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

mod counter;
mod governance;
mod partner;

use crate::{
    patient_merge::merge_parameters,
    test_node::{GTIN, ME, TestNode, TestResponse},
};
use axum::http::StatusCode;
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    keyring::{MemberKey, public_key, to_hex},
    rows::RowChange,
};
use medproof_core::{encoding::Message, hash::Digest, header::UnixMillis, identity::MemberId, keys::KeyNumber};
use medproof_demo::region::gtin;
use medproof_ledger::{genesis_file::Role, node::validator_key};
use medproof_rules::body::{Act, AuditLogCommitment, EventBody};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::ENDPOINTS,
    members::service::approval::ApprovalRequest,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeSet, time::Duration};

/// A request with the path pattern of its route.
struct TestRequest {
    route: &'static str,
    uri: String,
    body: Vec<u8>,
    media_type: &'static str,
}

fn json_request(row: &'static str, query: &str, body: Value) -> TestRequest {
    TestRequest {
        route: row,
        uri: format!("{row}{query}"),
        body: body.to_string().into_bytes(),
        media_type: "application/json",
    }
}

fn scan(serial: &str) -> String {
    format!("]d201{GTIN}21{serial}")
}

/// Builds the requests that act on packs. Each request either uses fresh packs or continues with the packs of the
/// previous request.
fn pack_requests() -> Vec<TestRequest> {
    let to_me = format!("?consignee={}", ME.0);
    let one = |row, query: &str, number: u32| json_request(row, query, json!([scan(&format!("S{number:05}"))]));
    vec![
        one("/v1/packs/ship", &to_me, 0),
        one("/v1/packs/ship-cancel", "", 0),
        one("/v1/packs/ship-outside", "", 0),
        one("/v1/packs/ship", &to_me, 1),
        one("/v1/packs/receive", "", 1),
        one("/v1/packs/return", &to_me, 2),
        one("/v1/packs/put-away", "", 3),
        one("/v1/packs/ward-issue", "", 3),
        one("/v1/packs/dispense", "", 4),
        one("/v1/packs/undo", "", 4),
        one("/v1/packs/sample", "", 5),
        one("/v1/packs/export", "?country=DE", 6),
        one("/v1/packs/destroy", "", 7),
        one("/v1/packs/stolen", "", 8),
        one("/v1/packs/lock", "?capacity=holder", 9),
        one("/v1/packs/unlock", "?capacity=holder", 9),
        one("/v1/packs/quarantine", "", 10),
        one("/v1/packs/release", "?capacity=holder", 10),
        json_request("/v1/units/pack", "", json!({ "sscc": SSCC, "items": [scan("S00011"), scan("S00012")] })),
        json_request("/v1/units/unpack", "", json!({ "sscc": SSCC })),
    ]
}

/// Builds the requests that take a new product from registration to recall.
fn product_requests() -> Vec<TestRequest> {
    let (product, alias) = (gtin(700), gtin(701));
    let entry = json!({
        "product": product, "name_zh": "胰岛素", "name_en": "Insulin", "holder": "Maker", "form": "injection",
        "strength": "100 IU/ml", "pack_size": "10 ml",
        "limits": { "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 0 },
    });
    let log = STANDARD.encode("Time,°C\n2025-03-14T08:00Z,5");
    let packs = json!({ "product": product, "lot": "L2", "quantity": 10, "serials": ["Q1", "Q2", "Q3"] });
    let codes = json!({ "alias": format!("]d201{alias}21Q1"), "pack": format!("]d201{product}21Q1") });
    vec![
        json_request("/v1/medicines", "", entry.clone()),
        json_request("/v1/medicines/change", "", entry),
        json_request("/v1/medicines/alias", "", json!({ "product": product, "alias": alias })),
        json_request("/v1/lots", "", json!({ "product": product, "lot": "L2", "expiry": calendar::expiry_date() })),
        json_request("/v1/packs/register", "", packs),
        json_request("/v1/packs/take-back", "", json!([format!("]d201{product}21Q3")])),
        json_request("/v1/packs/alias", "", json!({ "aliases": [codes] })),
        json_request("/v1/readings/import", "", json!({ "items": [format!("]d201{product}21Q2")], "file": log })),
        json_request("/v1/packs/dispense-partly", "", json!([{ "code": format!("]d201{product}21Q2"), "amount": 3 }])),
        json_request("/v1/recalls", "", json!({ "measure": "recall", "product": product, "lot": "L2", "severity": 1 })),
        json_request("/v1/packs/destroy", "", json!([format!("]d201{product}21Q1"), format!("]d201{product}21Q2")])),
        json_request("/v1/recalls/complete", "", json!({ "product": product, "lot": "L2", "confirmed": true })),
        json_request("/v1/recalls/close", "", json!({ "product": product, "lot": "L2", "confirmed": true })),
    ]
}

/// Builds the requests that publish and withdraw a leaflet. Its source file is on the ledger already, so each makes one
/// event.
async fn leaflet_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let confirmed = async |market: &str| {
        let source = json!({ "name": "a.txt", "content": STANDARD.encode("【Dose】One a day") });
        let mut body = json!({ "product": GTIN, "language": "en", "market": market, "source": source });
        let preview = server.call("POST", "/v1/leaflets/preview", Some(token), &body.to_string()).await;
        body["confirmation"] = preview.json()["confirmation"].take();
        body
    };
    server.call("POST", "/v1/leaflets", Some(token), &confirmed("US").await.to_string()).await;
    vec![
        json_request("/v1/leaflets", "", confirmed("GB").await),
        json_request("/v1/leaflets/withdraw", "", json!({ "product": GTIN, "version": 1 })),
    ]
}

/// Builds the requests that admit a member, change roles and keys, and place an order.
fn member_requests(chain_id: &Digest) -> Vec<TestRequest> {
    let key = |member, number| MemberKey::new(member, KeyNumber(number), &[number as u8; 32]);
    let signed = |key: &MemberKey| (to_hex(&key.public().0), to_hex(&key.register(chain_id).0));
    let ((first, first_signature), (next, next_signature)) = (signed(&key(MemberId(2), 1)), signed(&key(ME, 2)));
    let at = |row, uri: &str, body: Value| TestRequest { uri: uri.into(), ..json_request(row, "", body) };
    vec![
        json_request(
            "/v1/members",
            "",
            json!({
                "member": 2, "roles": ["wholesaler"], "name_zh": "批发", "name_en": "Wholesale", "key": first,
                "signature": first_signature,
            }),
        ),
        at("/v1/members/{member}", "/v1/members/2", json!({ "change": "roles", "roles": ["wholesaler", "pharmacy"] })),
        at(
            "/v1/members/{member}/keys",
            "/v1/members/1/keys",
            json!({ "change": "register", "key": next, "signature": next_signature }),
        ),
        at("/v1/members/{member}/keys", "/v1/members/1/keys", json!({ "change": "rotate" })),
        json_request("/v1/orders", "", json!({ "step": "order", "counterparty": 2, "document": { "packs": 500 } })),
        json_request(
            "/v1/purchase-orders",
            "",
            json!({ "number": "N1", "supplier": { "member": 2 }, "lines": [{ "product": GTIN, "quantity": 5 }] }),
        ),
        at("/v1/purchase-orders/{order}/cancel", "/v1/purchase-orders/N1/cancel", json!({})),
    ]
}

/// Builds the requests that propose validator and parameter changes and submit an approval.
async fn validator_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let validator = validator_key(server.node.folder()).expect("a key").key;
    let set = |power: u32| json!({ "validators": [{ "key": to_hex(&public_key(&validator).0), "power": power }] });
    let proposal = server.call("POST", "/v1/validators", Some(token), &set(2).to_string()).await;
    let mut request: ApprovalRequest = serde_json::from_slice(&proposal.body).expect("a request");
    let read = request.read(&server.node.genesis().chain_id()).expect("for this chain");
    request.sign(&read, &validator, UnixMillis(server.now_ms())).expect("in force");
    vec![
        json_request("/v1/validators", "", set(3)),
        json_request("/v1/parameters", "", json!({ "undo_days": 9 })),
        json_request("/v1/approvals", "", json!(request)),
    ]
}

/// Builds the EPCIS requests: captures, a named query and subscriptions. The subscription to delete is created first,
/// because the node assigns its ID.
async fn epcis_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let event = |serial: &str| {
        json!({
            "type": "ObjectEvent", "eventTime": "2026-01-05T10:00:00.000Z", "eventTimeZoneOffset": "+00:00",
            "action": "OBSERVE", "bizStep": "storing", "epcList": [format!("https://id.gs1.org/01/{GTIN}/21/{serial}")],
        })
    };
    let context = "https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld";
    let document = json!({
        "@context": [context], "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": "2026-01-05T10:00:00Z",
        "epcisBody": { "eventList": [event("S00013")] },
    });
    let mut single = event("S00014");
    single["@context"] = json!([context]);
    let query = |name: &str| json!({ "name": name, "query": { "EQ_bizStep": ["storing", "shipping"] } });
    server.call("POST", "/epcis/queries", Some(token), &query("followed").to_string()).await;
    let location = "/epcis/queries/followed/subscriptions";
    let subscription_body = json!({ "dest": "http://127.0.0.1:9/events", "schedule": { "month": "1" } });
    let created = server.call("POST", location, Some(token), &subscription_body.to_string()).await;
    let ended = created.headers["location"].to_str().expect("a place").to_owned();
    let (subscriptions, subscription) =
        ("/epcis/queries/{name}/subscriptions", "/epcis/queries/{name}/subscriptions/{id}");
    vec![
        json_request("/epcis/capture", "", document),
        json_request("/epcis/events", "", single),
        json_request("/epcis/queries", "", query("moves")),
        TestRequest { uri: location.into(), ..json_request(subscriptions, "", subscription_body) },
        TestRequest { uri: ended, body: Vec::new(), ..json_request(subscription, "", Value::Null) },
        TestRequest {
            uri: "/epcis/queries/moves".into(),
            body: Vec::new(),
            ..json_request("/epcis/queries/{name}", "", Value::Null)
        },
    ]
}

/// Builds the requests for the member's wards, reorder levels and stock without serials.
fn inventory_requests() -> Vec<TestRequest> {
    let lines = |quantity: u64| json!([{ "product": GTIN, "lot": "L7", "quantity": quantity }]);
    vec![
        json_request("/v1/wards", "", json!({ "name": "Ward 3" })),
        json_request("/v1/stock/levels", "", json!({ "product": GTIN, "level": 20 })),
        json_request("/v1/stock/receive", "", json!({ "lines": lines(6) })),
        json_request("/v1/stock/move", "", json!({ "lines": lines(3), "to": "Ward 3" })),
        json_request("/v1/stock/write-off", "", json!({ "lines": lines(2), "reason": "Broken" })),
        json_request("/v1/stock/receive", "", json!({ "lines": lines(2) })),
        json_request("/v1/stock/ship", "", json!({ "order": "P1", "lines": lines(2) })),
        json_request("/v1/stock/customer-return", "", json!({ "order": "P1", "lines": lines(1) })),
        json_request("/v1/stock/return", "", json!({ "lines": lines(1) })),
        json_request("/v1/stock/anchor", "", json!({})),
    ]
}

/// Builds the requests that take an outside product from goods-in, through a stocktake, to its takeover.
async fn outside_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let product = gtin(710);
    let code = |serial: &str| format!("]d201{product}17{}10O1\u{1d}21{serial}", calendar::expiry_yymmdd());
    let line = |serial| json!({ "code": code(serial), "medicine": { "name_en": "Outside", "pack_size": "1" } });
    let prepare = async |uri: &str, body: Value| {
        let response = server.call("POST", uri, Some(token), &body.to_string()).await;
        assert!(response.status.is_success(), "{uri} {}", response.text());
        response.json()
    };
    prepare("/v1/goods-in", json!({ "lines": [line("O1"), line("O2"), line("O3")] })).await;
    let wards = prepare("/v1/wards", json!({ "name": "Counted" })).await;
    prepare(&format!("/v1/packs/ward-issue?site={}", wards["wards"][0]["site"]), json!([code("O1"), code("O2")])).await;
    prepare("/v1/stocktakes", json!({})).await;
    let stocktake = |route: &'static str, number: &str, body| TestRequest {
        uri: route.replace("{number}", number),
        ..json_request(route, "", body)
    };
    let details = json!({
        "product": product, "name_zh": "", "name_en": "Outside", "holder": "Maker", "form": "", "strength": "", "pack_size": "",
    });
    let earlier = format!("{}-01-31", calendar::expiry_year() - 1);
    vec![
        json_request("/v1/goods-in", "", json!({ "lines": [line("O4")] })),
        TestRequest {
            uri: "/v1/goods-in/1/correct".into(),
            ..json_request("/v1/goods-in/{number}/correct", "", json!({ "supplier": "South", "reason": "Typo" }))
        },
        json_request("/v1/packs/return-outside", "", json!([code("O3")])),
        stocktake("/v1/stocktakes/{number}/cancel", "1", json!({ "reason": "Wrong day" })),
        json_request("/v1/stocktakes", "", json!({ "location": "Counted" })),
        stocktake("/v1/stocktakes/{number}/count", "2", json!({ "scans": [code("O1")] })),
        stocktake("/v1/stocktakes/{number}/approve", "2", json!({ "reason": "Yearly count" })),
        stocktake("/v1/stocktakes/{number}/write-off", "2", json!({ "reason": "Not found" })),
        json_request("/v1/medicines/take-over", "", details),
        json_request("/v1/lots/correct", "", json!({ "product": product, "lot": "O1", "expiry": earlier })),
    ]
}

/// Builds the requests about holds, links, a patient's return, a reported recall and a change of owner.
async fn stock_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let prepare = async |uri: &str, body: Value| {
        let response = server.call("POST", uri, Some(token), &body.to_string()).await;
        assert!(response.status.is_success(), "{uri} {}", response.text());
        response
    };
    let (product, own) = (gtin(760), gtin(761));
    let batch = json!({ "product": product, "lot": "H1" });
    let line = json!({ "code": product, "lot": "H1", "expiry": calendar::expiry_date(), "quantity": 9, "medicine": { "name_en": "Held", "pack_size": "10" } });
    prepare("/v1/wards", json!({ "name": "Holds" })).await;
    prepare("/v1/goods-in", json!({ "lines": [line], "location": "Holds" })).await;
    let patient = prepare("/fhir/Patient", json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] })).await;
    let patient = patient.headers["location"].to_str().expect("a place").split('/').nth(3).expect("an id");
    let given =
        prepare("/v1/dispensings", json!({ "patient": patient, "product": product, "lot": "H1", "location": "Holds" }))
            .await;
    let second = json!({ "code": product, "lot": "J2", "expiry": calendar::expiry_date(), "quantity": 1 });
    prepare("/v1/goods-in", json!({ "lines": [second], "location": "Holds" })).await;
    let wrong =
        prepare("/v1/dispensings", json!({ "patient": patient, "product": product, "lot": "J2", "location": "Holds" }))
            .await;
    let lines = json!([{ "product": product, "lot": "H1", "quantity": 1 }]);
    let broken =
        prepare("/v1/stock/write-off", json!({ "lines": lines, "location": "Holds", "reason": "Broken" })).await;
    let hold = json!({ "reason": "quality", "lines": [batch] });
    prepare("/v1/stock/holds", hold.clone()).await;
    let held = server.call("GET", "/v1/stock/quarantine", Some(token), "").await.json();
    prepare("/v1/recalls/notices", json!({ "product": product, "lot": "H1", "issuer": "Example Pharma" })).await;
    prepare("/v1/recalls/notices", json!({ "product": product, "lot": "UNSEEN", "issuer": "Example Pharma" })).await;
    let listed = server.call("GET", "/v1/recalls/listed", Some(token), "").await.json();
    server.product(&own, false).await;
    let traced = "87654320000000000017";
    let line = json!({ "code": traced, "lot": "T1", "expiry": calendar::expiry_date(), "medicine": { "name_en": "Traced", "pack_size": "10" } });
    let other = json!({ "code": "87654320000000000025", "lot": "T2", "expiry": calendar::expiry_date() });
    prepare("/v1/goods-in", json!({ "lines": [line, other], "location": "Holds" })).await;
    let release = "/v1/stock/holds/{id}/release";
    vec![
        json_request("/v1/stock/holds", "", hold),
        TestRequest {
            uri: release.replace("{id}", held["holds"][0]["id"].as_str().expect("an ID")),
            ..json_request(release, "", json!({ "reason": "Checked" }))
        },
        json_request("/v1/dispensings/discard", "", json!({ "dispensing": given.json()["id"], "amount": "0 mL" })),
        json_request(
            "/v1/dispensings/correct",
            "",
            json!({ "dispensing": wrong.json()["id"], "lot": "H1", "reason": "Typo" }),
        ),
        json_request(
            "/v1/stock/reverse",
            "",
            json!({ "entry": broken.json()["entries"][0]["number"], "reason": "Typo" }),
        ),
        json_request("/v1/stock/convert", "", json!({ "product": product, "lot": "H1", "reason": "Typo" })),
        json_request("/v1/dispensings/return", "", json!({ "dispensing": given.json()["id"] })),
        json_request("/v1/medicines/link", "", json!({ "product": product, "other": "3:8123456", "is_same": true })),
        json_request(
            "/v1/packs/correct-batch",
            "",
            json!({ "code": traced, "lot": "T2", "expiry": calendar::expiry_date() }),
        ),
        json_request("/v1/packs/write-off-partly", "?units=1", json!([traced])),
        json_request("/v1/recalls/synonyms", "", json!({ "name": "NS", "generic_name": "Saline", "confirmed": true })),
        json_request("/v1/lots/distinct", "", batch.clone()),
        json_request("/v1/recalls/reports/dismiss", "", batch),
        json_request("/v1/recalls/listed/end", "", json!({ "id": listed["notices"][0]["id"] })),
        json_request("/v1/medicines/consent", "", json!({ "product": own, "member": ME.0 })),
        json_request("/v1/medicines/give-up", "", json!({ "product": own })),
    ]
}

/// Builds the requests that generate codes, and that add and remove a catalogue and a column mapping.
fn code_requests() -> Vec<TestRequest> {
    let list = format!("GTIN,Name\n{GTIN},Amoxicillin\n").into_bytes();
    let import = json_request("/v1/catalogues", "?name=list", Value::Null);
    vec![
        json_request("/v1/serials", "", json!({ "product": GTIN, "lot": "L1", "count": 2 })),
        json_request("/v1/ssccs", "", json!({ "company_prefix": "9504000", "count": 2 })),
        TestRequest { body: list, media_type: "application/octet-stream", ..import },
        json_request("/v1/catalogues/remove", "", json!({ "name": "list" })),
        json_request("/v1/import/mappings", "", json!({ "supplier": "A", "mapping": { "columns": ["lot=Ref"] } })),
        json_request("/v1/import/mappings/remove", "", json!({ "supplier": "A" })),
    ]
}

/// Switches the shelf-life contract on, and builds the requests that create and use a second one.
async fn contract_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let new = |min_days: u32| json!({ "code": "shelf-life", "parameters": { "min_days": min_days } });
    assert_eq!(server.call("POST", "/v1/contracts", Some(token), &new(1).to_string()).await.status, 200);
    let at = |row: &'static str, body| TestRequest {
        uri: row.replace("{contract}", "2").replace("{code}", "shelf-life"),
        ..json_request(row, "", body)
    };
    let wasm = STANDARD.encode(medproof_contracts::standard::ALL[0].wasm);
    vec![
        at("/v1/contract-code", json!({ "wasm": wasm })),
        at("/v1/contracts", new(2)),
        at("/v1/contracts/{contract}/call", json!({ "argument": 1 })),
        TestRequest { body: Vec::new(), ..at("/v1/contracts/{contract}/leave", Value::Null) },
        TestRequest { body: Vec::new(), ..at("/v1/contracts/{contract}/follow", Value::Null) },
        at("/v1/contract-code/{code}/freeze", json!({ "is_frozen": true })),
    ]
}

/// Builds the account and API key requests. The node never caches responses that contain secrets.
fn account_requests() -> Vec<TestRequest> {
    let change = json_request("/v1/accounts/{name}", "", json!({ "new_badge": true }));
    vec![
        json_request("/v1/accounts", "", json!({ "name": "Ada", "staff": ["nurse"] })),
        TestRequest { uri: "/v1/accounts/ada".into(), ..change },
        TestRequest {
            uri: "/v1/accounts/ada/unlink".into(),
            ..json_request("/v1/accounts/{name}/unlink", "", json!({}))
        },
        json_request("/v1/api-keys", "", json!({ "name": "his", "staff": ["machine"] })),
        TestRequest {
            uri: "/v1/api-keys/his/revoke".into(),
            ..json_request("/v1/api-keys/{name}/revoke", "", json!({}))
        },
    ]
}

/// Builds the requests that create one patient, and update and erase another. The node assigns the IDs.
async fn patient_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let patient = |name: &str| json!({ "resourceType": "Patient", "name": [{ "text": name }] });
    let entered = server.call("POST", "/fhir/Patient", Some(token), &patient("Ada").to_string()).await;
    let location = entered.headers["location"].to_str().expect("a place").to_owned();
    let id = location.split('/').nth(3).expect("a name");
    let twice = server.call("POST", "/fhir/Patient", Some(token), &patient("Ada").to_string()).await;
    let duplicate = twice.headers["location"].to_str().expect("a place").split('/').nth(3).expect("an id");
    let mut changed = patient("Ada King");
    changed["id"] = id.into();
    let at = |row, uri: String, body: Value| TestRequest { uri, ..json_request(row, "", body) };
    vec![
        at("/fhir/{kind}", "/fhir/Patient".into(), patient("Eve")),
        json_request("/fhir", "", transaction_bundle(&patient("Joan"))),
        at("/fhir/{kind}/{id}", format!("/fhir/Patient/{id}"), changed),
        json_request("/fhir/Patient/$merge", "", merge_parameters(duplicate, id)),
        at("/fhir/Patient/{id}/$unmerge", format!("/fhir/Patient/{duplicate}/$unmerge"), json!({})),
        at("/fhir/Patient/{id}/$erase", format!("/fhir/Patient/{id}/$erase"), json!({})),
        json_request("/fhir/$give-up-lost", "", json!({})),
    ]
}

/// Builds two requests: one dispenses a pack to a patient, and the other undoes an earlier dispense action.
async fn dispensing_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let patient = json!({ "resourceType": "Patient", "name": [{ "text": "Mei" }] });
    let entered = server.call("POST", "/fhir/Patient", Some(token), &patient.to_string()).await;
    let patient = entered.headers["location"].to_str().expect("a place").split('/').nth(3).expect("an id");
    let to_patient = |serial| json!({ "code": scan(serial), "patient": patient });
    let earlier = server.call("POST", "/v1/dispensings", Some(token), &to_patient("S00015").to_string()).await.json();
    vec![
        json_request("/v1/dispensings", "", to_patient("S00016")),
        json_request("/v1/dispensings/undo", "", json!({ "code": scan("S00015"), "dispensing": earlier["id"] })),
    ]
}

/// Builds the requests that enter and lift recall notices, and one that repeats an open report of a suspect pack.
async fn suspect_requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let notice = |lot| json!({ "product": GTIN, "lot": lot, "issuer": "Example Pharma" });
    let entered = server.call("POST", "/v1/recalls/notices", Some(token), &notice("N1").to_string()).await.json();
    let uri = format!("/v1/recalls/notices/{}/lift", entered["id"].as_str().expect("an id"));
    let report = json!({ "code": scan("S00000") });
    server.call("POST", "/v1/alerts", Some(token), &report.to_string()).await;
    let lines = |lots| json!([{ "medicine": GTIN, "text": lots }]);
    let letter = json!({ "issuer": "Example Pharma", "lines": lines("N3, N4") });
    let open = server.call("POST", "/v1/recalls/letters", Some(token), &letter.to_string()).await.json();
    let change = |route: &'static str, body| TestRequest {
        uri: route.replace("{id}", open["id"].as_str().expect("an id")),
        ..json_request(route, "", body)
    };
    vec![
        json_request("/v1/recalls/letters", "", letter),
        change("/v1/recalls/letters/{id}/amend", json!({ "lines": lines("N5"), "severity": 1 })),
        change("/v1/recalls/letters/{id}/close", json!({ "reason": "Collected" })),
        change("/v1/recalls/letters/{id}/lift", json!({ "reason": "Wrong lot" })),
        json_request("/v1/alerts", "", report),
        json_request("/v1/recalls/notices", "", notice("N2")),
        TestRequest { uri, ..json_request("/v1/recalls/notices/{id}/lift", "", json!({ "reason": "Wrong lot" })) },
    ]
}

/// Files a report with a note, and builds the request that erases the note.
async fn report_erasure(server: &TestNode) -> TestRequest {
    let report = json!({ "code": scan("S00000"), "note": "The print is blurred" });
    let receipt = server.call("POST", "/v1/reports", None, &report.to_string()).await.json();
    let uri = format!("/v1/reports/{}", receipt["id"].as_str().expect("an id"));
    TestRequest { route: "/v1/reports/{id}", uri, body: Vec::new(), media_type: "application/json" }
}

/// Builds a transaction bundle that creates one resource.
fn transaction_bundle(resource: &Value) -> Value {
    let request = json!({ "method": "POST", "url": resource["resourceType"] });
    json!({ "resourceType": "Bundle", "type": "transaction", "entry": [{ "resource": resource, "request": request }] })
}

/// Returns the state that a request may change: the log size and the number of alerts.
async fn state(server: &TestNode) -> (u64, usize) {
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let alerts = server.call("GET", "/v1/alerts", Some(&token), "").await.json();
    (server.node.view().log_size().0, alerts["alerts"].as_array().expect("a list").len())
}

/// Waits for the capture job that a response points to, if any.
async fn wait_for_capture(server: &TestNode, response: &TestResponse) {
    let Some(location) = response.headers.get("location") else { return };
    let (location, token) =
        (location.to_str().expect("text"), server.token(&[StaffRole::Machine], PurposeOfUse::Hoperat));
    if !location.starts_with("/epcis/capture/") {
        return;
    }
    for _ in 0..1_200 {
        if server.call("GET", location, Some(&token), "").await.json()["running"] == false {
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("the job does not end");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_change_that_is_sent_three_times_counts_once() {
    let server = TestNode::stocked(18).await;
    // Omit the patient role, which would restrict the token to the patient's own records.
    let roles: Vec<StaffRole> = StaffRole::ALL.into_iter().filter(|staff| *staff != StaffRole::Patient).collect();
    let token = server.token(&roles, PurposeOfUse::Treat);
    // Scan an unregistered pack to raise an alert, which is resolved below.
    server.call("POST", "/v1/packs/dispense", Some(&token), &json!([scan("nobody")]).to_string()).await;
    let alerts = server.call("GET", "/v1/alerts", Some(&token), "").await.json();
    let alert = alerts["alerts"][0]["id"].as_str().expect("an alert").to_owned();
    let settle = TestRequest {
        uri: format!("/v1/alerts/{alert}"),
        ..json_request("/v1/alerts/{id}", "", json!({ "outcome": "technical" }))
    };
    let anchor = Act::AuditAnchor(AuditLogCommitment { first: 0, last: 1, head: Digest([7; 32]) });
    let event = server.node.sign(ME, Role::Hospital, &EventBody::new(Digest::ZERO, anchor)).expect("signed");
    let signed = TestRequest {
        route: "/v1/events",
        uri: "/v1/events".into(),
        body: event.to_bytes(),
        media_type: "application/vnd.medproof.event",
    };
    let list = TestRequest {
        route: "/v1/import",
        uri: "/v1/import".into(),
        body: format!("GTIN;Lot;EXP\n{GTIN};L7;{}\n", calendar::expiry_date()).into_bytes(),
        media_type: "text/csv",
    };
    let mut calls = pack_requests();
    calls.push(list);
    calls.extend(dispensing_requests(&server, &token).await);
    calls.extend(counter::requests(&server, &token).await);
    calls.extend(product_requests());
    calls.extend(leaflet_requests(&server, &token).await);
    calls.push(settle);
    calls.extend(suspect_requests(&server, &token).await);
    calls.push(report_erasure(&server).await);
    calls.push(signed);
    calls.extend(account_requests());
    calls.extend(partner::requests(&server, &token).await);
    calls.extend(contract_requests(&server, &token).await);
    calls.extend(inventory_requests());
    calls.extend(outside_requests(&server, &token).await);
    calls.extend(stock_requests(&server, &token).await);
    calls.extend(code_requests());
    calls.extend(epcis_requests(&server, &token).await);
    calls.extend(validator_requests(&server, &token).await);
    calls.extend(member_requests(&server.node.genesis().chain_id()));
    calls.extend(patient_requests(&server, &token).await);
    let covered: BTreeSet<&str> = calls.iter().map(|call| call.route).collect();
    let rows: BTreeSet<&str> = ENDPOINTS.iter().filter(|row| row.is_change()).map(|row| row.path).collect();
    assert_eq!(covered, rows, "every row that changes something is called");

    let (_, alerts) = state(&server).await;
    for (number, call) in calls.iter().enumerate() {
        let key = format!("call {number}");
        let headers = [
            ("authorization", token.as_str()),
            ("idempotency-key", &key),
            ("content-type", call.media_type),
            ("if-match", "W/\"1\""),
        ];
        let verb = ENDPOINTS.iter().find(|row| row.path == call.route && row.is_change()).expect("a row").verb.name();
        let before = state(&server).await;
        let first = server.call_bytes(verb, &call.uri, &headers, call.body.clone()).await;
        assert!(first.status.is_success() && first.status != StatusCode::MULTI_STATUS, "{} {}", call.uri, first.text());
        wait_for_capture(&server, &first).await;
        let after = state(&server).await;
        let is_local = matches!(call.route, "/v1/alerts/{id}" | "/v1/validators" | "/v1/parameters")
            || matches!(call.route, "/v1/wards" | "/v1/stock/levels" | "/v1/reports/{id}")
            || matches!(
                call.route,
                "/v1/stock/receive" | "/v1/stock/move" | "/v1/stock/write-off" | "/v1/stock/return"
            )
            || matches!(call.route, "/v1/contract-proposals/{number}/decline" | "/v1/contract-code")
            || call.route == "/v1/purchase-orders/{order}/assign"
            || matches!(call.route, "/v1/accounts/{name}/unlink" | "/v1/api-keys/{name}/revoke")
            || matches!(call.route, "/v1/alerts" | "/v1/recalls/letters" | "/v1/recalls/letters/{id}/close")
            || matches!(
                call.route,
                "/v1/stocktakes" | "/v1/stocktakes/{number}/count" | "/v1/stocktakes/{number}/cancel"
            )
            || matches!(call.route, "/v1/stock/ship" | "/v1/stock/customer-return")
            || matches!(call.route, "/v1/ssccs" | "/v1/catalogues" | "/v1/catalogues/remove")
            || matches!(call.route, "/v1/medicines/link" | "/v1/lots/distinct" | "/v1/dispensings/return")
            || matches!(call.route, "/v1/settings" | "/v1/stock/prices" | "/v1/stock/costs" | "/v1/stock/controlled")
            || matches!(
                call.route,
                "/v1/goods-in/{number}/correct"
                    | "/v1/stock/prices/correct"
                    | "/v1/dispensings/correct"
                    | "/v1/stock/value/close"
                    | "/v1/stock/convert"
                    | "/v1/stock/reverse"
            )
            || ["/v1/prescription", "/v1/dispensings/discard", "/v1/recalls/synonyms", "/v1/recalls/complete"]
                .iter()
                .any(|start| call.route.starts_with(start))
            || call.route.starts_with("/v1/stock/holds")
            || call.route.starts_with("/v1/import/mappings")
            || call.route.starts_with("/epcis/queries");
        let is_secret = matches!(call.route, "/v1/accounts" | "/v1/accounts/{name}" | "/v1/api-keys");
        let events = u64::from(!is_local && !is_secret && !call.route.starts_with("/fhir"));
        assert_eq!(after.0 - before.0, events, "{}: events", call.uri);
        for _ in 0..2 {
            let again = server.call_bytes(verb, &call.uri, &headers, call.body.clone()).await;
            assert_eq!((again.status, again.text()), (first.status, first.text()), "{}", call.uri);
            let is_cached =
                !is_secret && call.route != "/v1/dispensings" && !call.route.starts_with("/v1/prescriptions");
            assert_eq!(again.headers.contains_key("idempotency-replayed"), is_cached, "{}", call.uri);
        }
        wait_for_capture(&server, &first).await;
        assert_eq!(state(&server).await, after, "{}", call.uri);
        assert_eq!(after.1, alerts, "{}: no alert", call.uri);
        // Skip the lost-response check for alerts, imports, counts and EPCIS, where the response can differ. For example, a
        // repeated import reports its rows as already known. SSCCs, catalogues, mappings and holds are not on the ledger.
        if ["/v1/alerts/{id}", "/v1/import", "/v1/readings/import", "/v1/stocktakes/{number}/count"]
            .contains(&call.route)
            || ["/epcis", "/v1/ssccs", "/v1/catalogues", "/v1/import/", "/v1/stock/holds/"]
                .iter()
                .any(|start| call.route.starts_with(start))
        {
            continue;
        }
        // Simulate a lost response, or a retry at another node of the same member. The node must find the earlier
        // result on the ledger.
        clear_cached_responses(&server);
        let again = server.call_bytes(verb, &call.uri, &headers, call.body.clone()).await;
        assert_eq!((again.status, again.text()), (first.status, first.text()), "{}: found", call.uri);
        assert_eq!(state(&server).await, after, "{}: found", call.uri);
    }
}

fn clear_cached_responses(server: &TestNode) {
    let rows = server.app.rows.from("answer", &[], usize::MAX).expect("read").into_iter();
    let gone = rows.map(|(key, _)| RowChange { table: "answer", key, value: None }).collect();
    server.app.rows.put(gone).expect("removed");
}

/// Sends different requests with the same idempotency key. If the node has no cached response for the key, it must
/// execute each request instead of returning the earlier result. This can happen because the nodes of a member
/// organisation do not share their caches.
#[tokio::test(flavor = "multi_thread")]
async fn different_request_with_the_same_key_is_executed() {
    let server = TestNode::stocked(2).await;
    // Omit the patient role, which would restrict the token to the patient's own records.
    let roles: Vec<StaffRole> = StaffRole::ALL.into_iter().filter(|staff| *staff != StaffRole::Patient).collect();
    let token = server.token(&roles, PurposeOfUse::Treat);
    let headers = [("authorization", token.as_str()), ("idempotency-key", "one")];
    let lot = |lot: &str| json!({ "product": GTIN, "lot": lot, "expiry": calendar::expiry_date() }).to_string();
    let mut events = BTreeSet::new();
    for (path, body) in [
        ("/v1/lots", lot("L8")),
        ("/v1/lots", lot("L9")),
        ("/v1/packs/put-away", json!([scan("S00000")]).to_string()),
        ("/v1/packs/put-away", json!([scan("S00001")]).to_string()),
        ("/v1/packs/dispense", json!([scan("S00000")]).to_string()),
        ("/v1/packs/dispense", json!([scan("S00001")]).to_string()),
    ] {
        clear_cached_responses(&server);
        let response = server.call_with("POST", path, &headers, &body).await;
        assert!(
            response.status.is_success() && response.status != StatusCode::MULTI_STATUS,
            "{path} {}",
            response.text()
        );
        events.insert(response.json()["event"].to_string());
    }
    assert_eq!(events.len(), 6);
}

const SSCC: &str = "095040000000000011";
