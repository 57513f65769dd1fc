//! Tests that control and bidirectional characters are refused in new names, and are replaced in output if an old
//! ledger already contains them.

use crate::{
    capture::{document, object},
    cli_fixture::CliFixture,
    goods::amoxicillin,
    test_node::{GTIN, ME, TestNode},
};
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_core::{encoding::Message, hash::Digest, identity::ProductCode, info::ProductInfo};
use medproof_ledger::{genesis_file::Role, node::Node};
use medproof_rules::body::{Act, EventBody, ProductRegister};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};
use std::sync::Arc;

const OTHER_GTIN: &str = "09504000059118";
const SPOOFED: &str = "Zq\u{202e}gm 005";

fn registration(name: &str) -> Act {
    let (product, info) = (ProductCode::from_gtin14(OTHER_GTIN).expect("a GTIN"), amoxicillin());
    let info = ProductInfo { name_en: name.into(), ..info };
    Act::ProductRegister(ProductRegister { product, info, random_serials: false })
}

/// Returns requests that contain `name`, each with the field that holds it.
fn requests(name: &str) -> Vec<(&'static str, Value, &'static str)> {
    let medicine = |product| json!({ "product": product, "name_zh": "药", "name_en": "A", "holder": "H", "form": "tablet", "strength": name, "pack_size": "1" });
    let patient = json!({ "resourceType": "Patient", "name": [{ "family": "Li", "given": [name] }] });
    let entry = json!({ "resource": patient, "request": { "method": "POST", "url": "Patient" } });
    let member = json!({ "member": 9, "roles": ["pharmacy"], "name_zh": name, "name_en": "A", "key": "00".repeat(32), "signature": "00".repeat(64) });
    let mut event = object("OBSERVE", "storing", "in_progress", &[]);
    event["urn:example:note"] = name.into();
    let part =
        json!({ "products": [{ "row": 2, "product": OTHER_GTIN, "info": { "name_zh": "药", "name_en": name } }] });
    vec![
        ("/v1/medicines", medicine(OTHER_GTIN), "strength"),
        ("/v1/medicines/change", medicine(GTIN), "strength"),
        ("/v1/members", member, "name_zh"),
        ("/v1/wards", json!({ "name": name }), "field name"),
        ("/v1/accounts", json!({ "name": name, "staff": ["nurse"] }), "field name"),
        (
            "/v1/orders",
            json!({ "step": "order", "counterparty": 2, "document": { "lines": [name] } }),
            "document.lines[0]",
        ),
        ("/v1/import", part, "name_en"),
        ("/epcis/queries", json!({ "name": name, "query": {} }), "field name"),
        ("/epcis/capture", serde_json::from_str(&document(&[event])).expect("JSON"), "urn:example:note"),
        ("/fhir/Patient", patient, "name[0].given[0]"),
        (
            "/fhir",
            json!({ "resourceType": "Bundle", "type": "transaction", "entry": [entry] }),
            "entry[0].resource.name",
        ),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn every_endpoint_rejects_hidden_characters_and_names_the_field() {
    let test_node = TestNode::new(&RateLimits { change: 100_000, ..RateLimits::default() }).await;
    let token = test_node.token(&[StaffRole::Machine, StaffRole::Admin], PurposeOfUse::Treat);
    for c in ['\u{202e}', '\u{2067}', '\u{200f}', '\u{61c}', '\u{2028}', '\u{1b}', '\u{9b}', '\u{8}'] {
        for (path, body, field) in requests(&format!("1{c}mg")) {
            let response = test_node.call("POST", path, Some(&token), &body.to_string()).await;
            let (text, point) = (response.text(), format!("U+{:04X}", u32::from(c)));
            assert!(
                response.status.is_client_error() && text.contains(field) && text.contains(&point),
                "{path}: {text}"
            );
        }
    }
    let list = format!("GTIN,Name\n{OTHER_GTIN},{SPOOFED}\n");
    let preview =
        test_node.call_bytes("POST", "/v1/import/preview", &[("authorization", &token)], list.into_bytes()).await;
    assert_eq!(preview.json()["refused"][0]["type"], "list.character", "{}", preview.text());
    let event = test_node
        .node
        .sign(ME, Role::Manufacturer, &EventBody::new(Digest::ZERO, registration(SPOOFED)))
        .expect("signed");
    let headers = [("authorization", token.as_str()), ("content-type", "application/vnd.medproof.event")];
    assert_eq!(
        test_node.call_bytes("POST", "/v1/events", &headers, event.to_bytes()).await.code(),
        "request.character"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn right_to_left_names_and_notes_of_several_lines_are_accepted() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let patient = json!({ "resourceType": "Patient", "name": [{ "text": "علی\u{200c}رضا" }], "address": [{ "text": "a\r\n\tb" }] });
    let response = test_node
        .call(
            "POST",
            "/fhir/Patient",
            Some(&test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat)),
            &patient.to_string(),
        )
        .await;
    assert_eq!(response.status, 201, "{}", response.text());
}

#[test]
fn commands_escape_hidden_characters_from_an_old_ledger() {
    let cli = CliFixture::new();
    tokio::runtime::Runtime::new().expect("a runtime").block_on(async {
        let folder = DataFolder::new(cli.data());
        let config = Config::load(&folder).expect("a configuration");
        let node = Arc::new(Node::open(folder, config, Clock::wall()).expect("opened"));
        let consensus = node.start().await.expect("started");
        node.submit_act(ME, Role::Manufacturer, registration(SPOOFED)).await.expect("the rules accept it");
        consensus.stop().await.expect("stopped");
    });
    let _running = cli.run();
    let printed = |arguments: &[&str]| String::from_utf8(cli.call(arguments).stdout).expect("UTF-8");
    let (text, json) =
        (printed(&["medicine", "show", OTHER_GTIN]), printed(&["medicine", "show", OTHER_GTIN, "--json"]));
    assert!(text.contains("Zq\u{fffd}gm 005") && !text.contains('\u{202e}'), "{text}");
    assert!(json.contains("Zq\\u202egm 005") && !json.contains('\u{202e}'), "{json}");
    let refused = cli.call(&["token", "--subject", SPOOFED, "--staff", "nurse"]);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("--subject contains U+202E"));
}
