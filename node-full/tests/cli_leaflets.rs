//! The leaflet commands change nothing unconfirmed, and never show a text without its batch's restrictions.

use crate::{
    cli_fixture::{CliFixture, GTIN},
    cli_messages::{prints, run_on_terminal},
};
use serde_json::json;
use std::fs;

#[test]
fn leaflets_need_confirmation_and_recalls_come_first() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    let file = cli.folder.path().join("a.txt");
    fs::write(&file, "Amoxicillin\n【Dose】One a day").unwrap();
    let (publish, show) =
        (format!("leaflet publish {GTIN} {} --in en", file.display()), format!("leaflet show {GTIN}"));
    prints(&cli, &publish, 1, "repeat the command with `--yes`");
    prints(&cli, &format!("{publish} --lot L1，l2 --yes"), 1, "not registered: l2");
    let (exit, screen) = run_on_terminal(&cli, &publish, "n");
    assert!(exit == Some(1) && screen.contains("One a day"), "{screen}");
    prints(&cli, &show, 5, "No leaflet is published");
    assert_eq!(run_on_terminal(&cli, &publish, "y").0, Some(0));
    prints(&cli, &format!("{publish} --lot L1,l2 --safety-change --yes --accept-warnings"), 0, "Published version 2");

    prints(&cli, &format!("pack register --product {GTIN} --lot L1 A1"), 0, "L1");
    prints(&cli, &format!("leaflet show (01){GTIN}(21)A1"), 0, "last changed in version 2");
    prints(&cli, &format!("{show} --lot l1 --json"), 1, "rules.lot.absent");
    prints(&cli, &format!("recall add --product {GTIN} --lot L1"), 0, "Recalled");
    prints(&cli, &format!("{show} --lot L1"), 4, "DO NOT USE lot L1");
    prints(&cli, &show, 0, "DO NOT USE lot L1");
    assert_eq!(cli.json(&["leaflet", "show", GTIN])["restrictions"], json!([{ "lot": "L1", "state": "recalled" }]));

    prints(&cli, &format!("leaflet withdraw {GTIN} 2"), 1, "get the one for all batches");
    prints(&cli, &format!("leaflet withdraw {GTIN} 2 --yes"), 0, "Withdrew version 2");
    prints(&cli, &format!("{show} --lot L1"), 4, "Version 1 (en)");
}
