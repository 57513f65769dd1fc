//! Checks what the full demo promises about the hospital's pharmacy.

#![allow(clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::test_node::TestNode;
use medproof_core::identity::Day;
use medproof_demo::{
    HOSPITAL,
    outcomes::{outcomes, verdict},
    patients,
    pharmacy::{PharmacyPlan, Scenario},
    recallable,
    region::gtin,
    year::{DemoSize, DemoYearGenerator},
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::Arc};

/// The year begins on the same day of the previous year, so the seasons and the order days fall differently each day.
#[test]
fn the_plan_ends_as_promised_on_every_calendar_day() {
    let start = Day::from_date(2027, 2, 1).expect("a day").0;
    // A step of five days reaches every day of the month, and the leap day of 2028 is in most of these years.
    for first_day in (start..start + 400).step_by(5) {
        let (plan, today) = (PharmacyPlan::new(Day(first_day)).expect("a plan"), first_day + 365);
        for (entry, stock) in plan.formulary.iter().zip(&plan.closing_stock) {
            let context = format!("{} from day {first_day}: {stock:?}", entry.medicine.info.name_en);
            let usable = stock.expiries.iter().filter(|expiry| expiry.0 >= today).count();
            let is_short = matches!(entry.scenario, Scenario::Ordered | Scenario::OnItsWay);
            assert_eq!(entry.reorder_level().is_some_and(|level| usable < level), is_short, "{context}");
            assert!(usable > 0 || entry.reorder_level().is_none(), "{context}");
            let first_expiry = stock.expiries.iter().map(|expiry| i64::from(expiry.0) - i64::from(today)).min();
            let expected = match entry.scenario {
                Scenario::Expiring(0..) => 0..=90,
                Scenario::Expiring(-60..0) => -60..=-1,
                _ if entry.reorder_level().is_none() => continue,
                _ => 91..=1_200,
            };
            assert!(first_expiry.is_some_and(|days| expected.contains(&days)), "{context}");
        }
        assert!(plan.closing_stock.iter().filter(|stock| stock.in_ward > 0).count() >= 15, "day {first_day}");
    }
}

#[test]
fn the_same_day_gives_the_same_plan() {
    let plan = || format!("{:?}", PharmacyPlan::new(Day(20_000)).expect("a plan"));
    assert!(plan() == plan());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_full_demo_has_a_working_pharmacy() {
    let node = TestNode::region(&RateLimits::default()).await;
    let year = DemoYearGenerator::begin(Arc::clone(&node.node), DemoSize::FULL).await.expect("begun");
    year.pass(&|_, _| {}).await.expect("a year");
    patients::enter(&node.node, &year).expect("entered");
    assert_eq!(outcomes(&node.node, &year).expect("the expected verdicts").len(), 10);
    let to_recall = recallable::find(&node.node).expect("read").expect("a pack").scan;
    for scan in patients::loose(&year).iter().chain([&to_recall]) {
        assert_eq!(verdict(&node.node, scan, "dispenser").expect("a verdict").0, "ok");
    }
    drop(year);
    let hospital = Hospital(node.restarted().await);
    hospital.check_stock().await;
    hospital.check_months().await;
    hospital.check_recall().await;
    hospital.check_excursion().await;
    hospital.check_orders_and_alerts().await;
    hospital.check_patients().await;
    hospital.check_contracts().await;
    hospital.check_counter().await;
}

struct Hospital(TestNode);

impl Hospital {
    async fn get(&self, path: &str) -> Value {
        let token = self.0.token_of(HOSPITAL, &[StaffRole::Pharmacist], PurposeOfUse::Treat);
        let response = self.0.call("GET", path, Some(&token), "").await;
        assert_eq!(response.status, 200, "{path}: {}", response.text());
        response.json()
    }

    async fn list(&self, path: &str, field: &str) -> Vec<Value> {
        self.get(path).await[field].as_array().unwrap_or_else(|| panic!("{path} has no {field}")).clone()
    }

    async fn check_stock(&self) {
        let stock = self.list("/v1/stock?wards=true", "stock").await;
        let held: Vec<&Value> = stock.iter().filter(|row| row["standing"] == "held").collect();
        let distinct = |field: &str| held.iter().map(|row| row[field].to_string()).collect::<BTreeSet<_>>();
        assert!(distinct("product").len() >= 45);
        assert!(distinct("packs").len() >= 25);
        assert!(distinct("expiry").len() >= 15);
        let wards = self.list("/v1/wards", "wards").await;
        assert_eq!(wards.len(), 6);
        assert!(wards.iter().all(|ward| distinct("ward").contains(&ward["site"].to_string())), "{wards:?}");
        let levels = self.list("/v1/stock/levels", "levels").await;
        assert_eq!(levels.iter().filter(|level| number(&level["packs"]) < number(&level["level"])).count(), 5);
    }

    async fn check_recall(&self) {
        let progress = self.list(&format!("/v1/recalls/progress?product={}&lot=D0000", gtin(1)), "holders").await;
        let packs = ["on_hand", "quarantined", "returned", "destroyed", "dispensed"];
        assert_eq!(packs.map(|field| number(&progress[0]["packs"][field])), [26, 81, 50, 12, 81], "{progress:?}");
        assert_eq!(progress[0]["patients"], json!({ "affected": 8, "reached": 5, "without_patient": 73 }));
    }

    async fn check_excursion(&self) {
        let held = self.list("/v1/stock/quarantine?most=200", "packs").await;
        let warm = held.iter().find(|pack| pack["lot"] != "D0000").expect("a quarantined vaccine");
        let (product, serial) = (warm["product"].as_str().expect("text"), warm["serial"].as_str().expect("text"));
        let series = self.get(&format!("/v1/readings?code=(01){}(21){serial}", &product[2..])).await;
        assert_eq!((number(&series["total"]), &series["is_quarantined"]), (48, &json!(true)), "{series}");
        assert!((601..16 * 60).contains(&number(&series["excursion_minutes"])), "{series}");
    }

    async fn check_months(&self) {
        let (months, stock) = (self.list("/v1/stock/given", "months").await, self.list("/v1/stock", "stock").await);
        let packs = |standing: &str| sum(stock.iter().filter(|row| row["standing"] == standing), "packs");
        // Besides the packs with serials, 14 infusion bags were dispensed and 2 written off. A case of 50 was returned.
        let (dispensed, gone) = (packs("dispensed") + 14, packs("out") + 2 + 50);
        assert_eq!(sum(months.iter(), "packs"), dispensed);
        assert_eq!(sum(months.iter(), "received"), packs("held") + dispensed + gone);
        let balance = self.get("/v1/stock/balance?from=2000-01-01").await;
        assert_eq!(["opening", "on_hand"].map(|field| number(&balance["sum"][field])), [0, packs("held")]);
        // The first and the last month are incomplete, so compare the busiest month of each season.
        let busiest = |season: [&str; 3]| {
            let is_in_season =
                |row: &&Value| season.iter().any(|end| row["month"].as_str().expect("text").ends_with(end));
            months.iter().filter(is_in_season).map(|row| number(&row["packs"])).max().expect("a month")
        };
        assert!(busiest(["-11", "-12", "-01"]) > busiest(["-06", "-07", "-08"]), "{months:?}");
    }

    async fn check_orders_and_alerts(&self) {
        assert!(self.list("/v1/orders?awaited=true", "steps").await.len() >= 2);
        assert!(self.list("/v1/purchase-orders?status=open", "orders").await.len() >= 4);
        // Ceftriaxone, the infusions, and the replacement for the recalled packs that were returned.
        assert_eq!(self.list("/v1/purchase-orders?status=partly-delivered", "orders").await.len(), 3);
        let alerts = self.list("/v1/alerts", "alerts").await;
        let outcomes: Vec<&str> =
            alerts.iter().map(|alert| alert["outcome"]["what"].as_str().unwrap_or("new")).collect();
        assert_eq!(outcomes, ["new", "new", "under-investigation", "technical", "procedural"], "{alerts:?}");
    }

    async fn check_contracts(&self) {
        let (mut activity, contracts) = (Vec::new(), self.get("/v1/contracts").await);
        for contract in ["contracts", "others"].iter().flat_map(|list| contracts[list].as_array().expect("a list")) {
            let path = format!("/v1/contracts/{}/activity", contract["id"].as_str().expect("an ID"));
            let kinds: BTreeSet<_> =
                self.list(&path, "entries").await.iter().map(|it| it["kind"].to_string()).collect();
            activity.push(format!("{} {}", contract["code"]["manifest"]["name"], Vec::from_iter(kinds).join(" ")));
        }
        let expected = [
            "shelf-life refused",
            "three-way-match note sent",
            "reorder proposed",
            "controlled-limit alert overridden",
        ];
        assert_eq!(activity.join(", ").replace('"', ""), expected.join(", "));
        assert!(self.get("/v1/contracts/n1/activity").await.to_string().contains("matched, due on"));
        let proposals = self.list("/v1/contract-proposals", "proposals").await;
        assert_eq!((proposals.len(), &proposals[0]["order"]["lines"][0]["amount"]), (1, &json!("1044.00")));
    }

    async fn check_counter(&self) {
        let found = self.list("/fhir/Patient?identifier=10003", "entry").await;
        let path = format!("/v1/prescriptions?patient={}", found[0]["resource"]["id"].as_str().expect("an ID"));
        let lines = self.list(&path, "lines").await;
        assert_eq!((lines.len(), lines.iter().filter(|line| line["products"] == json!([])).count()), (3, 1));
        assert_eq!(self.list("/v1/stock/controlled", "products").await.len(), 1);
        let sum = &self.get("/v1/stock/value?from=2000-01-01").await["sum"];
        let known = |column: &str| sum[column]["known"].as_str().expect("text").parse::<f64>().expect("an amount");
        assert!(known("revenue") > known("sales") && known("sales") > 100_000.0, "{sum}");
        assert!(sum["closing"]["amount"].is_null(), "some prices are missing: {sum}");
    }

    async fn check_patients(&self) {
        let mut totals = [0; 3];
        for patient_number in 10_001..=10_012 {
            let found = self.list(&format!("/fhir/Patient?identifier={patient_number}"), "entry").await;
            let id = found[0]["resource"]["id"].as_str().expect("an ID");
            for (total, kind) in totals.iter_mut().zip(["MedicationDispense", "Immunization", "Communication"]) {
                *total += number(&self.get(&format!("/fhir/{kind}?patient={id}")).await["total"]);
            }
        }
        assert!(totals[0] >= 50 && totals[1] >= 5 && totals[2] == 6, "{totals:?}");
    }
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not a number"))
}

fn sum<'a>(rows: impl Iterator<Item = &'a Value>, field: &str) -> u64 {
    rows.map(|row| number(&row[field])).sum()
}
