//! Tests goods-in, corrections and takeovers on the command line, from an empty node and on four nodes.

use crate::{
    cli_fixture::{CliFixture, GTIN},
    testnet::{Testnet, wait_until},
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::fs;

pub(crate) const AMOXICILLIN: &str = "09504000001537";
pub(crate) const SALINE: &str = "09504000001551";
const CEFTRIAXONE: &str = "09504000001582";
const CASE: &str = "952012345678912345";
pub(crate) const TRACE_CODE: &str = "81234560000000000017";

pub(crate) fn batch(product: &str, lot: &str) -> String {
    format!("(01){product}(17){}(10){lot}", calendar::expiry_yymmdd())
}

pub(crate) fn pack(product: &str, lot: &str, serial: &str) -> String {
    format!("{}(21){serial}", batch(product, lot))
}

impl CliFixture {
    pub(crate) fn run_line(&self, line: &str) -> Value {
        self.json(&line.split(' ').collect::<Vec<_>>())
    }

    /// Runs a command that must fail, and returns its problem document.
    pub(crate) fn refusal_of(&self, line: &str) -> Value {
        let output = self.call(&format!("{line} --json").split(' ').collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(1), "{line}: {}", String::from_utf8_lossy(&output.stdout));
        serde_json::from_slice(&output.stderr).unwrap()
    }

    pub(crate) fn verdict_of(&self, code: &str, purpose: &str) -> Value {
        serde_json::from_slice(&self.call(&["query", code, "--purpose", purpose, "--json"]).stdout).unwrap()
    }

    fn receipts(&self) -> Vec<Value> {
        self.run_line("goods-in list")["receipts"].as_array().unwrap().clone()
    }
}

#[test]
fn a_mixed_delivery_is_received_dispensed_recalled_and_traced() {
    let cli = CliFixture::new();
    let node = cli.run();
    let ceftriaxone = json!({ "name_en": "Ceftriaxone", "pack_size": "1" });
    let lines = json!([
        { "code": pack(AMOXICILLIN, "A", "A1"), "medicine": { "name_en": "Amoxicillin", "pack_size": "24" } },
        { "code": pack(AMOXICILLIN, "A", "A2") },
        { "code": batch(SALINE, "B"), "quantity": 600, "medicine": { "name_zh": "氯化钠注射液" } },
        { "code": format!("(00){CASE}") },
        { "code": pack(CEFTRIAXONE, "C", "C1"), "case": CASE, "medicine": ceftriaxone },
        { "code": pack(CEFTRIAXONE, "C", "C2"), "case": CASE },
    ]);
    fs::write(cli.file("lines.json"), lines.to_string()).unwrap();
    let receive =
        format!("goods-in receive --supplier Example --delivery-note DN-1 --lines {}", cli.file("lines.json"));
    let receipt = cli.run_line(&receive);
    let packs: Vec<_> =
        receipt["lines"].as_array().unwrap().iter().map(|line| (&line["action"], &line["packs"])).collect();
    assert_eq!(json!(packs), json!([["record", 2], ["count", 600], ["record", 2]]));
    assert_eq!(cli.refusal_of(&receive)["type"], "request.received-before");
    assert_eq!((cli.receipts().len(), &cli.receipts()[0]["supplier"]), (1, &json!("Example")));
    let in_case = cli.verdict_of(&pack(CEFTRIAXONE, "C", "C1"), "dispenser");
    assert_eq!((&in_case["overall"], &in_case["axes"]["states"]["unit"]), (&json!("ok"), &json!(1)));
    assert_eq!(cli.verdict_of(&pack(AMOXICILLIN, "A", "A1"), "buyer")["axes"]["quantity_left"], 24);

    let dispensed = [
        (AMOXICILLIN, "A", pack(AMOXICILLIN, "A", "A1"), pack(AMOXICILLIN, "A", "A2")),
        (SALINE, "B", batch(SALINE, "B"), batch(SALINE, "B")),
        (CEFTRIAXONE, "C", pack(CEFTRIAXONE, "C", "C1"), pack(CEFTRIAXONE, "C", "C2")),
    ];
    for (product, lot, first, second) in dispensed {
        let patient = cli.run_line(&format!("patient add --family Example{lot}"))["id"].as_str().unwrap().to_owned();
        cli.run_line(&format!("patient dispense {patient} {first}"));
        cli.run_line(&format!("recall add --product {product} --lot {lot} --as regulator --yes"));
        let found = cli.run_line(&format!("patient with-lot {product} {lot}"));
        assert_eq!(found["patients"].as_array().map(Vec::len), Some(1), "{product}");
        assert_eq!(found["patients"][0]["patient"]["id"], patient);
        assert_eq!(cli.refusal_of(&format!("patient dispense {patient} {second}"))["type"], "rules.state.recalled-lot");
        assert_eq!(cli.verdict_of(&pack(product, lot, "NEVER"), "holder")["overall"], "do-not-use");
    }
    node.stop();
}

#[test]
fn one_wrong_line_stops_the_delivery_and_names_its_cause() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    let (good, named) = (pack(AMOXICILLIN, "A", "A1"), "goods-in receive --name-en Example --pack-size 1");
    let cases = [
        (format!("goods-in receive {good}"), "request.goods-details"),
        (format!("{named} {TRACE_CODE}"), "request.goods-details"),
        (format!("{named} {}", batch(SALINE, "B")), "request.goods-details"),
        (format!("{named} {good} {good}"), "node.item.twice"),
        (format!("{named} {good} --lot B"), "request.parameter"),
        (format!("{named} {good} --quantity 5"), "request.parameter"),
        (format!("{named} {good} {}", pack(SALINE, "B", "B1")), "cli.one-medicine"),
        (format!("{named} {good} (01){AMOXICILLIN}(17)450101(10)A(21)A2"), "agreement.expiry-mismatch"),
        (format!("{named} (01){AMOXICILLIN}(17)200101(10)A(21)A2"), "rules.expired"),
        (format!("{named} {good} {CASE}"), "request.outside-case"),
        (format!("goods-in receive {}", pack(GTIN, "L1", "FORGED")), "rules.pack.absent"),
        (format!("goods-in receive --quantity 5 {}", batch(GTIN, "L9")), "rules.lot.absent"),
    ];
    for (line, code) in cases {
        assert_eq!(cli.refusal_of(&line)["type"], code, "{line}");
    }
    assert_eq!(cli.receipts(), Vec::<Value>::new());
    assert_eq!(cli.verdict_of(&good, "dispenser")["reasons"], json!(["identifier.unknown-product"]));

    let checked = cli.call(&["goods-in", "check", TRACE_CODE, "--json"]);
    let checked: Value = serde_json::from_slice(&checked.stdout).unwrap();
    assert_eq!(checked["lines"][0]["missing"], json!(["medicine", "lot", "expiry"]));
    cli.run_line(&format!("{named} {TRACE_CODE} --lot 2501 --expiry {}", calendar::expiry_date()));
    assert_eq!(cli.verdict_of(TRACE_CODE, "dispenser")["overall"], "ok");
    assert_eq!(cli.refusal_of(&format!("goods-in receive {TRACE_CODE}"))["type"], "request.received-before");
    node.stop();
}

#[test]
fn the_catalogue_and_the_order_complete_a_delivery() {
    let cli = CliFixture::new();
    let node = cli.run();
    fs::write(cli.file("list.csv"), format!("GTIN,Name,Pack size\n{AMOXICILLIN},Amoxicillin,2 x 10\n")).unwrap();
    cli.run_line(&format!("catalogue import {}", cli.file("list.csv")));
    cli.run_line(&format!("order create --number PO-1 --supplier Example --line {AMOXICILLIN}=2"));
    let [first, second, third] = ["A1", "A2", "A3"].map(|serial| pack(AMOXICILLIN, "A", serial));
    assert_eq!(cli.run_line(&format!("goods-in receive --order PO-1 {first}"))["supplier"], "Example");
    assert_eq!(cli.verdict_of(&first, "dispenser")["axes"]["quantity_left"], 20);
    assert_eq!(cli.run_line("order show PO-1")["status"], "partly-delivered");

    let surplus = cli.refusal_of(&format!("goods-in receive --order PO-1 {second} {third}"));
    assert_eq!((&surplus["items"][0]["status"], &surplus["items"][1]["type"]), (&json!(200), &surplus["type"]));
    assert_eq!(cli.verdict_of(&second, "dispenser")["overall"], "unknown");
    cli.run_line(&format!("goods-in receive --order PO-1 --override Agreed {second} {third}"));
    assert_eq!(cli.run_line("order show PO-1")["status"], "delivered");

    cli.run_line(&format!("pack return-outside --reason surplus {third}"));
    assert_eq!(cli.verdict_of(&third, "holder")["reasons"], json!(["identifier.not-recorded"]));
    cli.run_line(&format!("goods-in receive {third}"));
    assert_eq!(cli.verdict_of(&third, "dispenser")["overall"], "ok");
    node.stop();
}

#[test]
fn corrections_keep_their_history() {
    let cli = CliFixture::new();
    let node = cli.run();
    let (year, list) = (calendar::expiry_year(), cli.file("list.csv"));
    let import = |year| {
        fs::write(&list, format!("GTIN,Name,Lot,Expiry,Serial\n{AMOXICILLIN},Example,A,{year}-05-31,A1\n")).unwrap();
        format!("import {list} --yes")
    };
    cli.run_line(&import(year));
    assert!(!cli.call(&import(year + 1).split(' ').collect::<Vec<_>>()).status.success(), "the pack is still there");
    cli.run_line(&format!("pack take-back (01){AMOXICILLIN}(21)A1"));
    cli.run_line(&import(year + 1));
    let printed = format!("(01){AMOXICILLIN}(17){:02}0531(10)A(21)A1", (year + 1) % 100);
    assert_eq!(cli.verdict_of(&printed, "dispenser")["overall"], "ok");

    cli.run_line(&format!("pack dispense {printed}"));
    let extend = format!("lot correct --product {AMOXICILLIN} --lot A --expiry {}-05-31", year + 2);
    assert_eq!(cli.refusal_of(&extend)["type"], "rules.lot.moved");
    cli.run_line(&format!("{extend} --as regulator"));
    cli.run_line(&format!("medicine correct {AMOXICILLIN} --strength 5mg"));
    let history = cli.run_line(&format!("medicine history {AMOXICILLIN}"));
    let changes = history["changes"].as_array().unwrap();
    let kinds: Vec<_> = changes.iter().map(|change| change["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["product-register", "lot-correct", "lot-correct", "product-change"]);
    assert_eq!(changes[1]["previous_expiry"], format!("{year}-05-31"));
    assert_eq!((&changes[3]["info"]["name_en"], &changes[3]["info"]["strength"]), (&json!("Example"), &json!("5mg")));
    node.stop();
}

#[test]
fn a_serial_at_two_hospitals_reaches_the_regulator_and_the_manufacturer_takes_over() {
    let mut net = Testnet::start(0, None);
    let [first, second, regulator, joiner] = [0, 1, 2, 3].map(|place| net.nodes[place].clone());
    let [own, other, unrecorded] = ["A1", "A2", "A9"].map(|serial| pack(AMOXICILLIN, "A", serial));
    std::thread::scope(|scope| {
        for (hospital, code) in [(&first, &own), (&second, &other)] {
            scope
                .spawn(move || hospital.json(&format!("goods-in receive --name-en Amoxicillin --pack-size 24 {code}")));
        }
    });
    first.json(&format!("pack dispense {own}"));
    second.wait_for_output(&format!("query {own} --json"), "state.dispensed-pack");
    assert!(second.output(&format!("pack dispense {own} --json")).contains("rules.state.dispensed-pack"));
    regulator.wait_for_output("alert list --open --json", "dispensed-twice");

    let key = joiner.json("keys new --member 31");
    let [key, signature] = ["public", "signature"].map(|name| key[name].as_str().unwrap().to_owned());
    regulator.json(&format!(
        "member add 31 --role manufacturer --name-zh 示例制药 --name-en Maker --key {key} --signature {signature}"
    ));
    regulator.json(&format!("medicine consent --product {AMOXICILLIN} --member 31"));
    net.send_command("stop 4");
    let config = joiner.data.join("config.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap().replace("number = 4", "number = 31")).unwrap();
    net.send_command("start 4");
    joiner.wait_for_output(&format!("medicine take-over {AMOXICILLIN} --holder Maker --json"), "\"height\"");
    assert_eq!(joiner.json(&format!("medicine show {AMOXICILLIN}"))["issuer"], 31);

    let verdict =
        |code: &str| -> Value { serde_json::from_slice(&joiner.call(&format!("query {code} --json")).stdout).unwrap() };
    assert!(verdict(&other)["reasons"].as_array().unwrap().contains(&json!("issuer.recorded-by-hospital")));
    assert_eq!(
        (&verdict(&other)["axes"]["issuer"], &verdict(&unrecorded)["overall"]),
        (&Value::Null, &json!("unknown"))
    );
    joiner.json(&format!("recall add --product {AMOXICILLIN} --lot A --yes"));
    wait_until("the recall reaches the hospital", || {
        second.output(&format!("query {other} --json")).contains("state.recalled-lot")
    });
    net.stop();
}
