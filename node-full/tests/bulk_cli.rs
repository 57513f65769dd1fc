//! Stock without serials on the command line.

use crate::cli_fixture::{CliFixture, GTIN};
use medproof_tests::calendar;
use serde_json::Value;
use std::fs;

fn json(cli: &CliFixture, line: &str) -> Value {
    cli.json(&line.split(' ').collect::<Vec<_>>())
}

fn text(cli: &CliFixture, line: &str) -> String {
    let output = cli.call(&line.split(' ').collect::<Vec<_>>());
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn an_own_preparation_reaches_its_patient_and_survives_a_restore() {
    let cli = CliFixture::new();
    let node = cli.run();
    let batch = "--product 4:CN-H001-0007 --lot 260301";
    let details =
        "--name-zh 炉甘石洗剂 --name-en Calamine --holder Hospital --form lotion --strength 15% --pack-size 1";
    json(&cli, &format!("medicine add --product 4:CN-H001-0007 {details}"));
    json(&cli, &format!("lot add {batch} --expiry {}", calendar::expiry_date()));
    json(&cli, "stock wards --add Dermatology");
    json(&cli, &format!("stock receive {batch} --quantity 40 --supplier Compounding"));
    json(&cli, &format!("stock move {batch} --quantity 10 --to Dermatology"));
    json(&cli, &format!("stock write-off {batch} --quantity 1 --reason Broken"));
    json(&cli, &format!("stock return {batch} --quantity 2"));
    let patient = json(&cli, "patient add --family Example")["id"].as_str().unwrap().to_owned();
    let warned = text(&cli, &format!("patient dispense {patient} {batch} --amount 11 --location Dermatology"));
    assert!(warned.contains("packs affected: 1."), "{warned}");
    let listed = json(&cli, &format!("stock dispensings {batch}"));
    json(&cli, &format!("stock undo {} --amount 3", listed["dispensings"][0]["id"].as_str().unwrap()));
    json(&cli, "stock anchor");

    let (balances, journal) = (text(&cli, "stock list"), text(&cli, "stock journal"));
    let has = |place: &str, packs: &str| balances.lines().any(|line| line.contains(place) && line.contains(packs));
    // One of the three packs that came back was never on the books.
    assert!(has("Store", " 27 ") && has("Dermatology", " 2 "), "{balances}");
    assert!(journal.contains("Patient return") && !journal.contains("entry."), "{journal}");
    json(&cli, &format!("backup {}", cli.file("copy")));
    node.stop();
    fs::remove_file(medproof_basics::folder::DataFolder::new(cli.data()).store()).unwrap();
    json(&cli, &format!("restore {}", cli.file("copy")));
    let _node = cli.run();
    assert_eq!((text(&cli, "stock list"), text(&cli, "stock journal")), (balances, journal));
    assert!(text(&cli, "stock verify").contains("Entries: 9. Of these, anchored on the ledger: 9."));
    assert!(text(&cli, "patient with-lot 4:CN-H001-0007 260301").contains(&patient));
}

#[test]
fn importing_bags_shows_them_and_receives_them_once() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    fs::write(cli.file("bags.csv"), format!("GTIN,Lot,Quantity\n{GTIN},L1,600\n")).unwrap();
    let import = |option: &str| text(&cli, &format!("import {} {option}", cli.file("bags.csv")));
    for (option, packs) in [("--dry-run", 600), ("--yes", 600), ("--yes", 0)] {
        let output = import(option);
        assert!(output.contains(&format!("Packs without serials to receive: {packs}.")), "{output}");
    }
    assert_eq!(json(&cli, "stock list")["balances"][0]["quantity"], 600);
}
