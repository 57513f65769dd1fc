//! Tests that everyday mistakes are refused, or at least named.

use crate::{
    cli_fixture::{CliFixture, GTIN},
    goods_in::{AMOXICILLIN, SALINE, TRACE_CODE, batch, pack},
    supply_chain::{AUTHORITY, HOSPITAL, MAKER, OUTSIDE, SupplyChain, scans},
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{fs, path::Path};

const RECEIVE: &str = "goods-in receive --name-en Example --pack-size 24";

impl CliFixture {
    /// Returns everything that a command prints.
    fn screen(&self, line: &str) -> String {
        let output = self.call(&line.split(' ').collect::<Vec<_>>());
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    #[track_caller]
    fn assert_refused(&self, line: &str, expected: &str) {
        let problem = self.refusal_of(line).to_string();
        assert!(problem.contains(expected), "{line}: {problem}");
    }

    fn warnings_of(&self, line: &str) -> Value {
        self.run_line(line)["warnings"].clone()
    }

    fn new_patient(&self) -> String {
        self.run_line("patient add --family Example --given Pat")["id"].as_str().unwrap().to_owned()
    }
}

#[test]
fn a_batch_in_another_case_needs_confirmation_and_never_escapes_a_recall() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let [upper, lower, later] =
        [("X1", "A1"), ("x1", "A2"), ("x1", "A3")].map(|(lot, serial)| pack(AMOXICILLIN, lot, serial));
    cli.assert_refused(&format!("{RECEIVE} {upper} {lower}"), "only in case");
    cli.run_line(&format!("{RECEIVE} {upper}"));
    cli.assert_refused(&format!("{RECEIVE} {lower}"), "`x1` differs from `X1`");
    let typed = format!("{RECEIVE} --quantity 5 --lot x1 --expiry {} {AMOXICILLIN}", calendar::expiry_date());
    cli.assert_refused(&typed, "only in case");
    cli.run_line(&format!("{RECEIVE} --confirmed {lower}"));
    cli.run_line(&format!("recall add --product {AMOXICILLIN} --lot X1 --as regulator"));
    cli.assert_refused(&format!("{RECEIVE} --confirmed {later}"), "rules.state.recalled-lot");

    cli.add_medicine();
    let added = format!("lot add --product {GTIN} --lot l1 --expiry {}-05-31", calendar::expiry_year() + 50);
    assert_eq!(cli.warnings_of(&added), json!(["distant-expiry", "similar-lot"]));
    let distant = format!("{RECEIVE} {TRACE_CODE} --lot 1 --expiry {}-05-31", calendar::expiry_year() + 50);
    cli.assert_refused(&distant, "more than ten years");
    cli.run_line(&format!("{distant} --confirmed --other-medicine"));
}

#[test]
fn chinese_codes_name_their_product_and_an_unknown_batch_is_not_zero_patients() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.run_line(&format!("{RECEIVE} {TRACE_CODE} --lot 2501 --expiry {}", calendar::expiry_date()));
    cli.run_line(&format!("{RECEIVE} --other-medicine {}", pack(AMOXICILLIN, "A", "A1")));
    let patient = cli.new_patient();
    for code in [TRACE_CODE, &pack(AMOXICILLIN, "A", "A1")] {
        cli.run_line(&format!("patient dispense {patient} {code}"));
    }
    for target in [format!("{TRACE_CODE} 2501"), "8123456 2501".into(), format!("{} a", pack(AMOXICILLIN, "A", "A9"))] {
        let found = cli.run_line(&format!("patient with-lot {target}"));
        assert_eq!(
            (&found["patients"][0]["patient"]["id"], &found["warnings"]),
            (&json!(patient), &Value::Null),
            "{target}"
        );
    }
    assert_eq!(cli.warnings_of("patient with-lot 8123456 2510"), json!(["unknown-lot"]));
    assert_eq!(cli.warnings_of("patient with-lot 8123465 2501"), json!(["unknown-product"]));
    let screen = cli.screen("patient with-lot 8123456 2510");
    assert!(screen.contains("Cannot tell") && screen.contains("did not know this batch"), "{screen}");
    for code in ["8123456", TRACE_CODE] {
        assert_eq!(
            cli.run_line(&format!("order create --supplier Example --line {code}=2"))["lines"][0]["product"],
            "3:8123456"
        );
        assert_eq!(
            cli.run_line(&format!("recall notice add --product {code} --lot 2501 --issuer Maker"))["is_known"],
            true
        );
    }
}

#[test]
fn a_delivery_note_books_each_batch_once() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let bags = batch(SALINE, "B");
    for order in ["PO-1", "PO-2"] {
        cli.run_line(&format!("order create --number {order} --supplier Example --line {SALINE}=100"));
    }
    cli.run_line(&format!("{RECEIVE} --delivery-note DN-1 --order PO-1 --quantity 10 {bags}"));
    cli.run_line(&format!("stock receive --delivery-note DN-2 --quantity 10 {bags}"));
    for command in ["goods-in receive", "stock receive"] {
        for papers in ["DN-1 --order PO-2 --quantity 10", "dn-1 --supplier Other --quantity 11", "DN-2 --quantity 10"] {
            cli.assert_refused(&format!("{command} --delivery-note {papers} {bags}"), "request.received-before");
        }
    }
    assert_eq!(cli.run_line("stock list")["balances"][0]["quantity"], 20);
    assert_eq!(cli.run_line("goods-in list")["receipts"].as_array().unwrap().len(), 2);
    cli.run_line(&format!("goods-in receive --delivery-note DN-1 --quantity 10 {}", batch(SALINE, "C")));
}

#[test]
fn a_pack_size_is_required_compared_and_correctable() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let [first, second, third] = ["A1", "A2", "A3"].map(|serial| pack(AMOXICILLIN, "A", serial));
    cli.assert_refused(&format!("goods-in receive --name-en Example {first}"), "--pack-size");
    cli.run_line(&format!("order create --number PO-1 --supplier Example --line {AMOXICILLIN}=1"));
    let receive = format!("{RECEIVE} --strength 250mg --order PO-1 --delivery-note DN-1 {first}");
    assert_eq!(cli.run_line(&format!("{receive} --units-per-pack 1"))["lines"][0]["units_per_pack"], 1);
    cli.run_line(&format!("pack take-back {first}"));
    cli.run_line(&receive);
    assert_eq!(cli.verdict_of(&first, "dispenser")["axes"]["quantity_left"], 24);
    assert_eq!(cli.run_line("order show PO-1")["lines"][0]["received"], 1);

    cli.assert_refused(&format!("goods-in receive --strength 500mg {second}"), "`500mg` differs from `250mg`");
    cli.assert_refused(&format!("goods-in receive --pack-size 12 {second}"), "`12` differs from `24`");
    assert_eq!(cli.warnings_of(&format!("goods-in receive --strength 250MG --pack-size 2x12 {second}")), json!([]));
    assert_eq!(cli.warnings_of(&format!("goods-in receive --atc J01CA04 {third}")), json!(["details-not-saved"]));
    let screen = cli.screen(&format!("goods-in receive {0} {0}", pack(AMOXICILLIN, "A", "A4")));
    assert!(screen.matches("appears twice").count() == 1 && screen.contains("Nothing of this delivery"), "{screen}");
}

#[test]
fn an_outside_return_reaches_its_order_once() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let [first, second] = ["A1", "A2"].map(|serial| pack(AMOXICILLIN, "A", serial));
    let counts = |order: &str| {
        let line = cli.run_line(&format!("order show {order}"))["lines"][0].clone();
        [line["received"].clone(), line["returned"].clone()]
    };
    for order in ["PO-1", "PO-2"] {
        cli.run_line(&format!("order create --number {order} --supplier Example --line {AMOXICILLIN}=2"));
    }
    cli.run_line(&format!("{RECEIVE} --order PO-1 {first} {second}"));
    cli.run_line(&format!("pack return-outside {first}"));
    cli.assert_refused(&format!("pack return-outside {first}"), "request.returned-outside");
    assert_eq!(cli.run_line("alert list")["alerts"], json!([]));
    assert_eq!(counts("PO-1"), [1, 1]);
    cli.run_line(&format!("{RECEIVE} --order PO-2 {first}"));
    assert_eq!(counts("PO-2"), [1, 0]);
    cli.run_line(&format!("pack return-outside {first}"));
    assert_eq!([counts("PO-1"), counts("PO-2")], [[1, 1], [0, 1]]);
}

#[test]
fn wards_are_named_and_checked() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let (code, bags) = (pack(AMOXICILLIN, "A", "A1"), batch(SALINE, "B"));
    cli.run_line(&format!("{RECEIVE} {code}"));
    let site = cli.run_line("stock wards --add ICU")["wards"][0]["site"].clone();
    cli.assert_refused("stock wards --add icu", "`ICU` already exists");
    for ward in ["CCU", "77", "Store"] {
        cli.assert_refused(&format!("pack ward-issue --ward {ward} {code}"), "There is no ward");
    }
    for option in ["", "--site 77 "] {
        assert_eq!(cli.warnings_of(&format!("pack ward-issue {option}{code}")), json!(["unknown-ward"]));
    }
    for option in ["--ward icu".to_owned(), format!("--site {site}")] {
        assert_eq!(cli.warnings_of(&format!("pack ward-issue {option} {code}")), Value::Null);
    }
    cli.run_line(&format!("{RECEIVE} --quantity 5 {bags}"));
    cli.run_line(&format!("stock move --quantity 2 --from 库房 --to ICU {bags}"));
    cli.run_line(&format!("stock move --quantity 2 --from ICU --to Store {bags}"));
    assert_eq!(cli.run_line("stock list")["balances"][0]["quantity"], 5);
}

#[test]
fn doubtful_patients_and_repeated_dispensings_get_a_warning() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let add = "patient add --family Example --identifier A-7 --birth-date";
    assert_eq!(cli.warnings_of(&format!("{add} 1950-03-01")), Value::Null);
    let doubtful = format!("{add} {}", calendar::expiry_date());
    assert_eq!(cli.warnings_of(&doubtful), json!(["duplicate-identifier", "future-birth-date"]));

    let bags = batch(SALINE, "B");
    cli.run_line(&format!("goods-in receive --name-en Saline --quantity 5 {bags}"));
    cli.assert_refused(&format!("patient dispense A-7 {bags}"), "patient find --identifier");
    let [first, second] = [cli.new_patient(), cli.new_patient()].map(|id| format!("patient dispense {id} {bags}"));
    let screen = cli.screen(&first);
    assert!(screen.contains("Saline") && screen.contains("Pat Example") && !screen.contains("Warning"), "{screen}");
    assert_eq!(cli.warnings_of(&second), Value::Null);
    assert_eq!(cli.warnings_of(&first), json!(["repeated-dispensing"]));
}

#[test]
fn refused_serials_leave_no_file_and_a_typed_forgery_can_be_reported() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    let file = cli.file("serials.txt");
    let register = format!("pack register --product {GTIN} --count 3 --out {file} --lot");
    cli.assert_refused(&format!("{register} L9"), "rules.lot.absent");
    assert!(!Path::new(&file).exists());
    cli.run_line(&format!("{register} L1"));
    let serials = fs::read_to_string(&file).unwrap();

    let report = format!("alert report {}", pack(GTIN, "L1", "Forged01"));
    cli.assert_refused(&report, "--confirmed");
    assert_eq!(cli.run_line(&format!("{report} --confirmed"))["packs"][0]["serial"], "Forged01");

    let recall = format!("recall add --product {GTIN} --lot L1 --cause contaminated");
    cli.run_line(&recall);
    cli.assert_refused(&recall, "already in force");
    let screen = cli.screen(&format!("query (01){GTIN}(21){}", serials.lines().next().unwrap()));
    assert!(screen.contains("Cause of the recall: Contaminated"), "{screen}");
}

#[tokio::test(flavor = "multi_thread")]
async fn refusals_between_members_name_the_next_step() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    let refused = async |member, uri: &str, body: Value, expected: &str| {
        let response = chain.post(member, uri, &body).await;
        assert!(response.status.is_client_error() && response.text().contains(expected), "{uri}: {}", response.text());
    };
    let order = json!({ "supplier": { "member": AUTHORITY.0 }, "lines": [{ "product": GTIN, "quantity": 1 }] });
    refused(HOSPITAL, "/v1/purchase-orders", order, "is a regulator").await;
    let lot = json!({ "product": OUTSIDE, "lot": "B2", "expiry": calendar::expiry_date() });
    refused(MAKER, "/v1/lots", lot, "takes the product over first").await;
    let medicine = json!({
        "product": OUTSIDE, "name_zh": "", "name_en": "Outside", "holder": "Maker", "form": "", "strength": "",
        "pack_size": "1",
    });
    refused(MAKER, "/v1/medicines/take-over", medicine.clone(), "Ask the regulator").await;
    chain.ok(AUTHORITY, "/v1/medicines/consent", &json!({ "product": OUTSIDE, "member": MAKER.0 })).await;
    chain.ok(MAKER, "/v1/medicines/take-over", &medicine).await;
    refused(MAKER, "/v1/medicines/take-over", medicine, "already has a manufacturer").await;
    let older = json!({ "lines": [{ "code": pack(OUTSIDE, "B0", "OLD") }] });
    refused(HOSPITAL, "/v1/goods-in", older, "no longer record new batches").await;
    let ship = format!("/v1/packs/ship?consignee={}", HOSPITAL.0);
    chain.ok(MAKER, &ship, &scans(&["S6"])).await;
    refused(MAKER, &ship, scans(&["S6"]), "already been shipped").await;
    refused(HOSPITAL, "/v1/alerts/0123", json!({ "outcome": "technical" }), "its own alerts").await;
}
