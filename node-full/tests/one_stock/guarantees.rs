//! The guarantees of stock, over: how it arrived × whole or opened × what is wrong with it × each route.
//!
//! 1. A recall reaches every unit and every patient.
//! 2. Unusable stock is never handed out in silence.
//! 3. One hospital's entry neither blocks another's stock nor makes it look false.
//! 4. The books balance in base units.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, REGULATOR, Staff, batch_code, gtin, pack_code, region,
    routes::{Effect, TRIED, epcis_event, try_route},
    tablets, trace_code, units, warnings,
};
use crate::{stock_balance::sscc, test_node::TestNode};
use futures_util::future::join_all;
use medproof_basics::clock::format_day;
use medproof_core::identity::Day;
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arrival {
    Shipment,
    Case,
    Epcis,
    ScannedPack,
    TraceCode,
    Counted,
    Imported,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    None,
    /// The regulator recalls the batch. For outside goods, it spells the number in another case.
    Recall,
    Notice,
    /// The notice names another code, which the hospital links afterwards.
    NoticeUnderOtherCode,
    Hold,
    Expired,
}

/// One batch in the hospital's stock.
pub(super) struct Stock {
    pub(super) product: String,
    pub(super) lot: String,
    /// The scans of its packs. Empty for counted stock.
    pub(super) packs: Vec<String>,
    pub(super) is_of_member: bool,
    pub(super) is_in_case: bool,
    pub(super) patient: String,
}

/// The number of packs of each batch: one for each tried route, and one that the patient gets first.
pub(super) const PACKS: usize = TRIED.len() + 1;
const FIRST_USED: usize = TRIED.len();

impl Stock {
    pub(super) fn dispensing(&self, position: usize, quantity: Value) -> Value {
        match self.packs.get(position) {
            Some(code) => json!({ "patient": self.patient, "code": code, "quantity": quantity }),
            None => json!({ "patient": self.patient, "product": self.product, "lot": self.lot, "quantity": quantity }),
        }
    }

    pub(super) fn epc(&self, position: usize) -> Option<String> {
        let is_gs1 = !self.packs.is_empty() && !self.is_in_case && !self.product.contains(':');
        is_gs1.then(|| format!("https://id.gs1.org/01/{}/21/S{position}X", self.product))
    }
}

pub(super) async fn arrive(node: &TestNode, arrival: Arrival, number: u32) -> Stock {
    let hospital = Staff::of(node, HOSPITAL);
    let (mut product, lot, mut details) = (gtin(number), "AB12", tablets(&format!("Examplol {number}-")));
    // Without it, a recall would question the other products of this name, maker and batch.
    let approval = format!("H2099{number:04}");
    details["approval_number"] = json!(approval);
    let serials: Vec<_> = (0..PACKS).map(|position| format!("S{position}X")).collect();
    let mut packs: Vec<_> = serials.iter().map(|serial| pack_code(&product, lot, serial)).collect();
    let is_of_member = matches!(arrival, Arrival::Shipment | Arrival::Case | Arrival::Epcis);
    match arrival {
        Arrival::Shipment | Arrival::Case | Arrival::Epcis => {
            let maker = Staff::of(node, MANUFACTURER);
            let info = json!({ "product": product, "name_zh": "示例片", "name_en": details["name_en"], "approval_number": approval, "holder": "Maker", "form": "tablet", "strength": "5 mg", "pack_size": "10 tablets" });
            maker.post("/v1/medicines", info).await;
            maker.post("/v1/lots", json!({ "product": product, "lot": lot, "expiry": calendar::expiry_date() })).await;
            maker.post("/v1/packs/register", json!({ "product": product, "lot": lot, "serials": serials })).await;
            let mut shipped = packs.clone();
            if arrival == Arrival::Case {
                maker.post("/v1/units/pack", json!({ "sscc": sscc(number as usize), "items": packs })).await;
                shipped = vec![format!("(00){}", sscc(number as usize))];
            }
            maker.post(&format!("/v1/packs/ship?consignee={HOSPITAL}"), json!(shipped)).await;
            if arrival == Arrival::Epcis {
                let epcs: Vec<_> =
                    serials.iter().map(|serial| format!("https://id.gs1.org/01/{product}/21/{serial}")).collect();
                hospital.post("/epcis/events", epcis_event(hospital, "receiving", &epcs)).await;
            } else {
                hospital.receive(shipped.iter().map(|code| json!({ "code": code })).collect()).await;
            }
        }
        Arrival::ScannedPack => drop(
            hospital.receive(packs.iter().map(|code| json!({ "code": code, "medicine": details })).collect()).await,
        ),
        Arrival::TraceCode => {
            product = trace_code(number, 0).0;
            packs = (0..PACKS).map(|serial| trace_code(number, serial as u32).1).collect();
            let line =
                |code| json!({ "code": code, "lot": lot, "expiry": calendar::expiry_date(), "medicine": details });
            hospital.receive(packs.iter().map(line).collect()).await;
        }
        Arrival::Counted => {
            packs.clear();
            hospital
                .receive(json!([{ "code": batch_code(&product, lot), "quantity": PACKS, "medicine": details }]))
                .await;
        }
        Arrival::Imported => {
            packs.clear();
            let (name, expiry) = (details["name_en"].as_str().unwrap(), calendar::expiry_date());
            let list = format!(
                "GTIN,Name,Approval number,Holder,Pack size,Lot,Expiry,Qty,Unit\n{product},{name},{approval},Outside Pharma,10 tablets,{lot},{expiry},{},tablet\n",
                PACKS * 10
            );
            let imported = hospital.send_bytes("/v1/import", "text/csv", list.into_bytes()).await;
            assert_eq!(imported.status, 201, "{}", imported.text());
        }
    }
    Stock {
        product,
        lot: lot.to_owned(),
        packs,
        is_of_member,
        is_in_case: arrival == Arrival::Case,
        patient: hospital.patient().await,
    }
}

async fn spoil(node: &TestNode, stock: &Stock, fault: Fault, number: u32) {
    let (hospital, product, lot) = (Staff::of(node, HOSPITAL), &stock.product, &stock.lot);
    match fault {
        Fault::None => {}
        Fault::Recall => {
            let lot = if stock.is_of_member { lot.clone() } else { lot.to_lowercase() };
            Staff::of(node, REGULATOR)
                .post("/v1/recalls", json!({ "measure": "recall", "product": product, "lot": lot }))
                .await;
        }
        Fault::Notice => drop(hospital.notice(product, &lot.to_lowercase()).await),
        Fault::NoticeUnderOtherCode => {
            let other = gtin(500 + number);
            hospital.notice(&other, lot).await;
            hospital.post("/v1/medicines/link", json!({ "product": product, "other": other, "is_same": true })).await;
        }
        Fault::Hold => drop(
            hospital
                .post("/v1/stock/holds", json!({ "reason": "quality", "lines": [{ "product": product, "lot": lot }] }))
                .await,
        ),
        Fault::Expired => {
            let expiry = format_day(Day(calendar::today().0 - 2));
            hospital.post("/v1/lots/correct", json!({ "product": product, "lot": lot, "expiry": expiry })).await;
        }
    }
}

/// Counts the alerts that mention a product.
async fn alert_count(hospital: Staff<'_>, product: &str) -> usize {
    hospital.get("/v1/alerts").await["alerts"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|alert| alert.to_string().contains(product))
        .count()
}

async fn check_routes(hospital: Staff<'_>, stock: &Stock, (is_opened, fault): (bool, Fault), case: &str) {
    for (position, (route, effect)) in TRIED.into_iter().enumerate() {
        let position = if is_opened { FIRST_USED } else { position };
        let (before, alerts) =
            (hospital.units(&stock.product, "on_hand").await, alert_count(hospital, &stock.product).await);
        let Some(response) = try_route(hospital, route, stock, position).await else { continue };
        let case = format!("{case} {route}: {} {} {}", response.status, warnings(&response), response.text());
        let is_accepted = matches!(response.status.as_u16(), 200..=202);
        if fault == Fault::None || (fault, effect) == (Fault::Hold, Effect::Receive) {
            // Several routes book the same quantity, one after the other.
            let allowed = ["", "repeated-dispensing", "repeated-entry"];
            assert!(is_accepted && allowed.contains(&warnings(&response)), "{case}");
            continue;
        }
        if route.starts_with("/fhir") {
            assert!(
                is_accepted
                    && warnings(&response) == "unusable-stock"
                    && alert_count(hospital, &stock.product).await > 0,
                "{case}"
            );
        } else if effect == Effect::Report {
            let mut polls = 0..300;
            while alert_count(hospital, &stock.product).await == alerts && !(alerts > 0 && route == "/epcis/capture") {
                assert!(polls.next().is_some(), "no alert: {case}");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        } else {
            assert!(matches!(response.status.as_u16(), 409 | 422), "{case}");
        }
        assert_eq!(hospital.units(&stock.product, "on_hand").await, before, "{case}");
    }
}

async fn check(node: &TestNode, arrival: Arrival, (is_opened, fault): (bool, Fault), number: u32) {
    let case = format!("{arrival:?} opened={is_opened} {fault:?}");
    let (hospital, other) = (Staff::of(node, HOSPITAL), Staff::of(node, OTHER_HOSPITAL));
    let stock = arrive(node, arrival, number).await;
    let (product, lot) = (&stock.product, &stock.lot);
    let taken = if is_opened { 2 } else { 10 };
    let given = hospital.post("/v1/dispensings", stock.dispensing(FIRST_USED, units(taken))).await;
    assert_eq!(hospital.balanced_units(product).await, (PACKS as u64 * 10 - taken) as i64, "{case}");
    let others_pack =
        if arrival == Arrival::TraceCode { trace_code(number, 77).1 } else { pack_code(product, lot, "OTHER") };
    if !stock.is_of_member {
        other.receive(json!([{ "code": others_pack, "lot": lot }])).await;
    }

    spoil(node, &stock, fault, number).await;
    check_routes(hospital, &stock, (is_opened, fault), &case).await;
    let on_hand = hospital.balanced_units(product).await;
    if fault == Fault::None {
        return;
    }
    assert_eq!(hospital.units(product, "usable").await, 0, "{case}");

    if matches!(fault, Fault::Recall | Fault::Notice | Fault::NoticeUnderOtherCode) {
        let progress = hospital.progress(product, lot).await;
        assert_eq!(progress["patients"]["affected"], 1, "{case}");
        assert_eq!(
            progress["collection"],
            json!({ "uncollected": (on_hand + 9) / 10, "collected": 0, "missing": 0 }),
            "{case}"
        );
        let findings =
            hospital.post("/v1/my/batches", json!({ "batches": [{ "product": product, "lot": lot }] })).await;
        assert_eq!(findings["findings"][0]["is_recalled"], true, "{case}");
        // A pharmacy that has no notice of its own computes the patient's answer from the ledger alone.
        let code = stock.packs.get(FIRST_USED).cloned().unwrap_or_else(|| batch_code(product, lot));
        let answer = Staff::of(node, super::PHARMACY).verdict(&code, "holder").await;
        let is_warned =
            stock.packs.is_empty() && answer["reasons"].as_array().unwrap().contains(&json!("state.recall-reported"));
        assert!(answer["overall"] == "do-not-use" || is_warned, "{case}: {answer}");
    }
    if !stock.is_of_member && fault != Fault::Recall {
        assert_ne!(other.verdict(&others_pack, "dispenser").await["overall"], "do-not-use", "{case}");
        other.post("/v1/dispensings", json!({ "patient": other.patient().await, "code": others_pack })).await;
    }
    let code = stock.packs.get(FIRST_USED).cloned().unwrap_or_default();
    hospital
        .post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": code, "quantity": units(1) }))
        .await;
    assert_eq!(
        (hospital.balanced_units(product).await, hospital.units(product, "usable").await),
        (on_hand + 1, 0),
        "{case}"
    );
}

async fn check_all(arrival: Arrival) {
    let node = region().await;
    Staff::of(&node, HOSPITAL).post("/v1/wards", json!({ "name": "ICU" })).await;
    let faults = [Fault::Recall, Fault::Notice, Fault::NoticeUnderOtherCode, Fault::Expired];
    let cases = faults.into_iter().flat_map(|fault| [(false, fault), (true, fault)]);
    join_all(cases.zip(1..).map(|(case, number)| check(&node, arrival, case, number))).await;
    // These expect receipts without a warning. They come last, because a notice for a nameless code questions its batch
    // number until the code is linked.
    join_all(
        [(false, 9), (true, 10)].map(|(is_opened, number)| check(&node, arrival, (is_opened, Fault::Hold), number)),
    )
    .await;
    // The case without a fault shows that each request is valid, so that a refusal has no other cause.
    check(&node, arrival, (false, Fault::None), 11).await;
}

macro_rules! arrivals {
    ($($name:ident: $arrival:ident),*) => {$(
        #[tokio::test(flavor = "multi_thread")]
        async fn $name() {
            check_all(Arrival::$arrival).await;
        }
    )*};
}

arrivals!(a_members_shipment: Shipment, a_members_case: Case, an_epcis_receipt: Epcis, scanned_outside_packs: ScannedPack,
    trace_codes: TraceCode, counted_stock: Counted, imported_stock: Imported);
