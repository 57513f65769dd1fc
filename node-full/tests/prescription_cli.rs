//! The commands for prescriptions, prices and trace codes.

use crate::cli_fixture::{CliFixture, GTIN};
use medproof_tests::calendar;
use std::fs;

#[test]
fn a_pharmacist_works_from_the_prescription_to_the_month_end() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let expect = |command: &str, exit: i32, texts: &[&str]| {
        let output = cli.call(&command.split(' ').collect::<Vec<_>>());
        let screen = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(
            output.status.code() == Some(exit) && texts.iter().all(|text| screen.contains(text)),
            "{command}\n{screen}"
        );
    };
    let [first, second] =
        ["S1", "S2"].map(|serial| format!("(01){GTIN}(17){}(10)L1(21){serial}", calendar::expiry_yymmdd()));
    expect(
        &format!("goods-in receive {first} {second} --name-en Examplol --pack-size 10 --price 4.5"),
        0,
        &["Total: 9.00 CNY"],
    );
    expect(&format!("stock prices --product {GTIN} --price 6"), 0, &["6.00 CNY"]);
    expect("settings --check-prescriptions true", 0, &["yes"]);
    let added = cli.json(&[
        "patient",
        "add",
        "--family",
        "Wu",
        "--identifier",
        "A1",
        "--identifier",
        "urn:card|B2",
        "--ward",
        "ICU",
    ]);
    let patient = added["id"].as_str().unwrap();
    expect(&format!("patient edit {patient} --bed 7"), 0, &[]);
    expect(&format!("patient show {patient}"), 0, &["Identifier: urn:card|B2", "Ward: ICU", "Bed: 7"]);
    expect(&format!("patient dispense {patient} {first}"), 1, &["Not prescribed", "--override"]);
    expect(&format!("prescription add {patient} {GTIN} --packs 1"), 0, &[]);
    expect(&format!("patient dispense {patient} {first}"), 0, &["It matches the prescription."]);
    expect(&format!("patient dispense {patient} {second} --language zh"), 1, &["超出处方数量"]);
    expect(&format!("patient dispense {patient} {second} --override Dropped"), 0, &["Your reason is in"]);
    expect(&format!("prescription list {patient} --all"), 0, &["Examplol", "filled"]);
    expect(&format!("prescription map urn:his|X1 {GTIN}=50 --unit mg"), 0, &["urn:his|X1", "50 mg"]);
    expect("stock value", 0, &["20 / 9.00", "20 / 12.00"]);
    expect(&format!("stock controlled --add {GTIN}"), 0, &["Examplol"]);
    let list = cli.file("uploaded.csv");
    fs::write(&list, format!("追溯码\n{first}\n")).unwrap();
    expect(&format!("sales compare {list}"), 0, &["Missing from the list", "inpatient", "Packs that agree: 1."]);
    let export = cli.file("sales.xlsx");
    expect(&format!("sales export --out {export}"), 0, &[]);
    expect(&format!("sales compare {export}"), 0, &["Packs that agree: 2. Findings: 0.", "not quantities"]);
}

#[test]
fn a_prescription_is_erased_with_its_patient() {
    let cli = CliFixture::new();
    let config = cli.data().join("config.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap() + "[records]\nkeep_days = 0\n").unwrap();
    let _node = cli.run();
    cli.add_medicine();
    let patient = cli.json(&["patient", "add", "--family", "Wu"])["id"].as_str().unwrap().to_owned();
    cli.json(&["prescription", "add", &patient, GTIN, "--packs", "1", "--dosage", "Zebra-dose", "--number", "Zebra-7"]);
    let line = cli.json(&["prescription", "list", &patient])["lines"][0].clone();
    assert_eq!(line["dosage"], "Zebra-dose");
    cli.json(&["patient", "erase", &patient, "--yes"]);
    assert!(!cli.call(&["prescription", "list", &patient]).status.success());
    assert!(!cli.call(&["prescription", "stop", line["id"].as_str().unwrap(), "--reason", "Gone"]).status.success());
}
