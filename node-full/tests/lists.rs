//! Spreadsheet import and export: preview, import, repeated import and round trip.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_core::{hash::Digest, identity::PackId, leaf::LeafPathBuilder};
use medproof_lists::{CellValue as Cell, ListFileFormat, ListReadOptions, product_text, read, write, written_day};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
    medicines::service::import::parts_in_tree_order,
};
use medproof_tests::calendar;
use serde_json::{Value, json};

const OTHER: &str = "09504000059125";

async fn post_list(server: &TestNode, path: &str, body: &[u8]) -> TestResponse {
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let headers = [("authorization", token.as_str()), ("content-type", "text/csv")];
    server.call_bytes("POST", path, &headers, body.to_vec()).await
}

fn counts(response: &Value) -> [[u64; 3]; 3] {
    let of = |subject: &str| {
        ["new", "known", "refused"].map(|outcome| response[subject][outcome].as_u64().expect("a count"))
    };
    ["products", "lots", "packs"].map(of)
}

#[tokio::test(flavor = "multi_thread")]
async fn list_is_previewed_then_imported_idempotently() {
    let server = TestNode::new(&RateLimits::default()).await;
    let year = calendar::expiry_year();
    let text = format!(
        "Packs of May\r\nGTIN;Name;Strength;Lot;Expiry;Serial\r\n{};Amoxicillin;500 mg;L1;31.05.{year};A1\r\n\
         {};Metformin;850 mg;M1;31.12.{year};B1\r\n{};Metformin;850 mg;M1;31.12.{year};B2\r\n",
        GTIN.trim_start_matches('0'),
        OTHER.trim_start_matches('0'),
        OTHER.trim_start_matches('0'),
    );
    let preview = post_list(&server, "/v1/import/preview", text.as_bytes()).await.json();
    assert_eq!(counts(&preview), [[1, 1, 0], [2, 0, 0], [3, 0, 0]], "{preview}");
    assert_eq!(
        preview["rows"][1],
        json!({
            "row": 4, "fate": "new", "product": format!("1:{OTHER}"), "name_zh": "Metformin", "name_en": "Metformin", "lot": "M1",
            "expiry": format!("{year}-12-31"), "serial": "B1",
        })
    );
    let none =
        server.call("GET", "/v1/stock", Some(&server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat)), "").await.json();
    assert_eq!(none["stock"], json!([]), "a preview registers nothing");
    let done = post_list(&server, "/v1/import", text.as_bytes()).await;
    assert_eq!(
        (done.status, &done.json()["done"]),
        (StatusCode::CREATED, &json!({ "products": 1, "lots": 2, "packs": 3 }))
    );
    let height = done.json()["height"].as_u64();
    let again = post_list(&server, "/v1/import", text.as_bytes()).await.json();
    assert_eq!(counts(&again), [[0, 2, 0], [0, 2, 0], [0, 3, 0]]);
    assert_eq!((&again["done"]["packs"], again["height"].as_u64()), (&json!(0), Some(0)));
    assert!(height > Some(0));
    let proof = server.call("GET", &format!("/v1/timeline?code=]d201{OTHER}21B2"), None, "").await.json();
    assert_eq!(proof["steps"][0]["name"], "pack-register");
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_rows_are_reported_and_block_import_by_default() {
    let server = TestNode::stocked(2).await;
    let expiry = calendar::expiry_date();
    let text = format!(
        "GTIN,Lot,Expiry,Serial\n{GTIN},L1,{expiry},S00001\n{GTIN},L1,{expiry},N1\n{GTIN},L2,{expiry},S00000\n\
         {GTIN},L3,2020-05-31,N2\n{GTIN},L4,,N3\n{OTHER},L1,{expiry},N4\n{GTIN},,,N5\n9.5E+12,L1,{expiry},N6\n"
    );
    let preview = post_list(&server, "/v1/import/preview", text.as_bytes()).await.json();
    let refused: Vec<String> = preview["refused"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|error| format!("{} {}", error["row"], error["type"].as_str().expect("a code")))
        .collect();
    let expected = [
        "9 list.rounded",
        "7 list.product-absent",
        "5 list.expired",
        "6 list.no-expiry",
        "4 list.lot-registered",
        "8 list.no-lot",
    ];
    assert_eq!(refused, expected);
    assert!(
        preview["refused"]
            .as_array()
            .expect("a list")
            .iter()
            .all(|error| error["detail"].as_str().is_some_and(|detail| detail.starts_with("Row ")))
    );
    let stopped = post_list(&server, "/v1/import", text.as_bytes()).await;
    assert_eq!((stopped.status, stopped.code().as_str()), (StatusCode::CONFLICT, "list.refused"));
    let done = post_list(&server, "/v1/import?proceed=true", text.as_bytes()).await.json();
    assert_eq!(done["done"], json!({ "products": 0, "lots": 1, "packs": 1 }));
    let wrong = post_list(&server, "/v1/import/preview", b"GTIN;Lot;EXP\n09504000059101;L9;05/06/2030\n").await;
    assert_eq!((wrong.status, &wrong.json()["row"]), (StatusCode::BAD_REQUEST, &json!(2)));
    assert!(wrong.json()["detail"].as_str().is_some_and(|detail| detail.contains("2030-05-06 or 2030-06-05")));
}

#[tokio::test(flavor = "multi_thread")]
async fn export_round_trips_imported_list() {
    let server = TestNode::new(&RateLimits::default()).await;
    let text = |text: &str| Cell::Text(text.into());
    let expiry = calendar::expiry_date();
    let row = vec![text(OTHER), text("=1+1"), text("@Maker"), text("L1"), text(&expiry), text("007")];
    let list = write(ListFileFormat::Xlsx, &["GTIN", "Name", "Holder", "Lot", "EXP", "SN"], &[row]).expect("written");
    assert_eq!(post_list(&server, "/v1/import", &list).await.status, StatusCode::CREATED);
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    for format in ["csv", "xlsx"] {
        let out = async |name: &str| {
            let response = server.call("GET", &format!("/v1/export/{name}?format={format}"), Some(&token), "").await;
            assert_eq!(response.status, StatusCode::OK, "{name}");
            read(&response.body, &ListReadOptions::default()).expect("a list")
        };
        let medicines = out("medicines").await;
        let product = medicines.products.iter().find(|product| product_text(&product.code) == OTHER).expect("there");
        let info = product.info.as_ref().expect("names");
        assert_eq!((info.name_en.as_str(), info.holder.as_str()), ("=1+1", "@Maker"));
        let lots = out("lots").await;
        assert_eq!(lots.lots[0].expiry.map(written_day), Some(expiry.clone()));
        assert_eq!(out("stock").await.lots[0].lot.as_str(), "L1");
    }
    let csv = server.call("GET", "/v1/export/medicines?format=csv", Some(&token), "").await.text();
    assert!(csv.contains(",'=1+1,") && csv.contains(",'@Maker,"), "{csv}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_question_shows_the_columns_and_its_answer_is_saved_for_the_supplier() {
    let server = TestNode::new(&RateLimits::default()).await;
    let expiry = calendar::expiry_date();
    let text = format!("S/N,Name,GTIN,Ref,Expiry\n1,Metformin,{OTHER},M1,{expiry}\n2,Metformin,{OTHER},M2,{expiry}\n");
    let post = async |path: &str| post_list(&server, path, text.as_bytes()).await;
    let refused = post("/v1/import?proceed=true").await;
    assert_eq!((refused.status, refused.code().as_str()), (StatusCode::BAD_REQUEST, "list.column-values"));
    let asked = post("/v1/import/preview?ask=true").await.json();
    assert_eq!(
        (&asked["question"]["type"], &asked["layout"]),
        (&json!("list.column-values"), &refused.json()["layout"])
    );
    let column = &asked["layout"]["columns"][0];
    assert_eq!((&column["field"], &column["examples"]), (&Value::Null, &json!(["1", "2"])));

    let preview = post("/v1/import/preview?columns=ignore%3D1%0Alot%3DD").await.json();
    assert_eq!(counts(&preview), [[1, 0, 0], [2, 0, 0], [0, 0, 0]]);
    let mapping = &preview["layout"]["mapping"];
    assert_eq!(mapping["columns"], json!(["ignore=S/N", "lot=Ref"]));
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let change = async |path: &str, body: Value| server.call("POST", path, Some(&token), &body.to_string()).await;
    let wrong = change("/v1/import/mappings", json!({ "supplier": "North", "mapping": { "columns": ["x=1"] } })).await;
    assert_eq!(wrong.code(), "list.choice");
    assert!(
        change("/v1/import/mappings", json!({ "supplier": "North", "mapping": mapping })).await.status.is_success()
    );
    assert_eq!(post("/v1/import?supplier=north").await.json()["done"], json!({ "products": 1, "lots": 2, "packs": 0 }));
    assert!(change("/v1/import/mappings/remove", json!({ "supplier": "North" })).await.status.is_success());
    assert_eq!(post("/v1/import?supplier=North").await.code(), "list.mapping-absent");
}

#[test]
fn the_parts_of_a_long_list_do_not_overlap_in_the_state_tree() {
    let rows: String = (0..12_000).map(|number| format!("{GTIN},L{},S{number}\n", number / 4_000)).collect();
    let list = read(format!("GTIN,Lot,Serial\n{rows}").as_bytes(), &ListReadOptions::default()).expect("a list");
    let (chain_id, mut paths) = (Digest([7; 32]), Vec::new());
    let parts = parts_in_tree_order(&list, &chain_id);
    assert_eq!(parts.len(), 2);
    for part in parts.into_iter().map(|part| part.into_list().expect("a list")) {
        for pack in &part.packs {
            assert_eq!(part.lots[pack.lot.expect("a lot")].lot.as_str(), format!("L{}", (pack.row - 2) / 4_000));
            let id = PackId { product: part.products[0].code.clone(), serial: pack.serial.clone() };
            paths.push(LeafPathBuilder::new(&chain_id).pack(&id));
        }
    }
    assert!(paths.len() == 12_000 && paths.is_sorted_by(|one, other| one < other));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_row_that_disagrees_with_the_ledger_says_so() {
    let server = TestNode::new(&RateLimits::default()).await;
    let list = |cells: &str| format!("GTIN,Name,Strength\n{OTHER},{cells}\n").into_bytes();
    assert_eq!(post_list(&server, "/v1/import", &list("Metformin,500 mg")).await.status, StatusCode::CREATED);
    for (cells, difference) in [
        ("METFORMIN,500mg", None),
        ("Metformin,", None),
        ("Warfarin,500 mg", Some("The list says: Warfarin. The ledger says: Metformin.")),
        ("Metformin,5.00 mg", Some("The list says: 5.00 mg. The ledger says: 500 mg.")),
    ] {
        let preview = post_list(&server, "/v1/import/preview", &list(cells)).await.json();
        let detail = preview["notes"][0]["detail"].as_str();
        assert_eq!(detail.is_some(), difference.is_some(), "{preview}");
        assert!(detail.zip(difference).is_none_or(|(detail, text)| detail.contains(text)), "{preview}");
        assert!(difference.is_none() || preview["rows"][0]["name_en"] == "Metformin", "{preview}");
    }
}
