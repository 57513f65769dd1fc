//! Tests the import of a Chinese packing line's file, and scans of its cases.

use crate::{cli_fixture::CliFixture, test_node::TestNode};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::fs;

const PACKS: [&str; 3] = ["89990010000000011234", "89990010000000021234", "89990010000000031234"];
const BUNDLE: &str = "89990020000000011234";
const CASE: &str = "89990030000000011234";

/// Builds a file from codes, each with its level and parent.
fn relations(lot: &str, codes: &[(&str, u8, &str)]) -> String {
    let code = |(code, level, parent): &(&str, u8, &str)| {
        format!("<Code curCode='{code}' packLayer='{level}' parentCode='{parent}'/>\n")
    };
    format!(
        "<Document><Events version='3.0'><Event name='RelationCreate'><Relation>\
         <Batch batchNo='{lot}' validateDate='{}'>\n{}</Batch></Relation></Event></Events></Document>",
        calendar::expiry_date(),
        codes.iter().map(code).collect::<String>()
    )
}

fn nested() -> String {
    relations("L1", &[(CASE, 3, ""), (BUNDLE, 2, CASE), (PACKS[0], 1, BUNDLE), (PACKS[1], 1, BUNDLE)])
}

fn import(cli: &CliFixture, text: &str) -> Value {
    fs::write(cli.file("line.xml"), text).unwrap();
    serde_json::from_slice(&cli.call(&["import", &cli.file("line.xml"), "--yes", "--proceed", "--json"]).stdout)
        .unwrap()
}

fn refusals(result: &Value) -> Vec<&str> {
    result["refused"].as_array().unwrap().iter().map(|error| error["type"].as_str().unwrap()).collect()
}

#[test]
fn a_relation_file_registers_packs_in_their_cases_once() {
    let cli = CliFixture::new();
    let node = cli.run();
    assert_eq!(
        refusals(&import(&cli, &nested())),
        ["list.product-absent", "list.case-incomplete", "list.case-incomplete"]
    );
    cli.run_line("medicine add --product 3:8999001 --name-zh 示例胶囊 --name-en Example --holder Example --form capsule --strength 5mg --pack-size 24");
    let done = import(&cli, &nested());
    assert_eq!((&done["packs"]["new"], &done["cases"]["new"], refusals(&done)), (&json!(2), &json!(2), vec![]));
    let pack = cli.verdict_of(PACKS[0], "dispenser");
    assert_eq!((&pack["overall"], &pack["axes"]["states"]["unit"]), (&json!("ok"), &json!(1)));
    for code in [BUNDLE, CASE, "追溯码：89990 03000 00000 11234"] {
        let case = cli.verdict_of(code, "receiver");
        assert_eq!((&case["overall"], &case["axes"]["level"]), (&json!("ok"), &json!("unit")), "{code}");
    }
    assert_eq!(cli.verdict_of("89990030000000021234", "receiver")["overall"], "unknown");
    assert_eq!(import(&cli, &nested())["cases"], json!({ "new": 0, "known": 2, "refused": 0 }));

    let elsewhere = [("89990020000000021234", 2, ""), (PACKS[0], 1, "89990020000000021234")];
    assert_eq!(refusals(&import(&cli, &relations("L1", &elsewhere))), ["list.case-differs"]);
    let same_prefix = [(PACKS[2], 2, ""), (PACKS[0], 1, PACKS[2])];
    assert_eq!(refusals(&import(&cli, &relations("L1", &same_prefix))), ["list.case-medicine"]);

    cli.run_line(&format!("pack dispense {}", PACKS[0]));
    let again = import(&cli, &nested());
    assert_eq!((refusals(&again), &again["cases"]["new"]), (vec!["list.case-differs"; 2], &json!(0)));
    let second_lot = import(&cli, &relations("L2", &[(BUNDLE, 2, ""), (PACKS[2], 1, BUNDLE)]));
    assert_eq!((&second_lot["cases"]["new"], refusals(&second_lot)), (&json!(1), vec![]));
    node.stop();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_with_cases_is_imported_in_one_request() {
    let server = TestNode::new(&RateLimits::default()).await;
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let headers = [("authorization", token.as_str()), ("content-type", "application/octet-stream")];
    let post = async |path: &str, text: &str| server.call_bytes("POST", path, &headers, text.into()).await.json();
    post("/v1/import", "GTIN,Name\n3:8999001,示例胶囊\n").await;
    assert_eq!(post("/v1/import/preview", &nested()).await["cases"]["new"], 2);
    let done = post("/v1/import", &nested()).await;
    assert_eq!((&done["done"]["packs"], &done["cases"]["new"], &done["failed"]), (&json!(2), &json!(2), &json!([])));
    assert_eq!(post("/v1/import/preview", &nested()).await["cases"]["known"], 2);
}

#[test]
fn a_case_label_is_not_received_as_one_pack() {
    let cli = CliFixture::new();
    let node = cli.run();
    let label = format!("(02)09504000001551(17){}(37)12(10)B", calendar::expiry_yymmdd());
    let receive = |quantity: u32| format!("goods-in receive --name-en Saline {label} --quantity {quantity}");
    assert_eq!(cli.refusal_of(&receive(1))["type"], "request.parameter");
    assert_eq!(cli.run_line(&receive(24))["lines"][0]["packs"], 24);
    node.stop();
}
