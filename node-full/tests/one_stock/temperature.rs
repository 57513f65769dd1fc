//! Tests that a refrigerator's log reaches the stock that was in it, of every kind, and the patients who got some.

use super::{Staff, batch_code, gtin, late::as_of_now, pack_code, prescriptions::with, tablets, trace_code, units};
use crate::{test_node::TestNode, ward::CASE};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    clock::format_time,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A pharmacy whose clock the test moves, in hours since its start.
pub(super) struct Pharmacy {
    pub(super) node: TestNode,
    start_ms: u64,
}

impl Pharmacy {
    pub(super) async fn new() -> Self {
        let node = TestNode::created_hours_ago(20).await;
        let pharmacy = Self { start_ms: node.node.clock().now().0.next_multiple_of(1_000), node };
        for name in ["Fridge", "ICU"] {
            pharmacy.staff().post("/v1/wards", json!({ "name": name })).await;
        }
        pharmacy
    }

    const fn staff(&self) -> Staff<'_> {
        Staff::of(&self.node, 1)
    }

    const fn time(&self, hour: u64) -> UnixMillis {
        UnixMillis(self.start_ms + hour * 3_600_000)
    }

    pub(super) fn at(&self, hour: u64) -> Staff<'_> {
        self.node.node.clock().set(self.time(hour));
        self.staff()
    }

    /// Builds a request for the refrigerator, with a row for each hour from 1.
    pub(super) fn log(&self, values: &str) -> Value {
        let rows: Vec<_> = values
            .split(' ')
            .zip(1..)
            .map(|(value, hour)| format!("{};{value}", format_time(self.time(hour))))
            .collect();
        json!({ "location": "Fridge", "file": STANDARD.encode(format!("Time;Temp °C;Alarm\n{}", rows.join("\n"))) })
    }

    async fn dispense(&self, hour: u64, code: &str, location: &str) -> String {
        let patient = self.at(hour).patient().await;
        self.staff()
            .post(
                "/v1/dispensings",
                json!({ "patient": patient, "code": code, "location": location, "quantity": units(10) }),
            )
            .await;
        patient
    }

    pub(super) async fn patients(&self, result: &Value) -> BTreeSet<String> {
        let found =
            self.staff().get(&format!("/v1/readings/patients?alert={}", result["alert"].as_str().unwrap())).await;
        found["doses"]
            .as_array()
            .unwrap()
            .iter()
            .map(|dose| dose["patient"]["id"].as_str().unwrap().to_owned())
            .collect()
    }
}

/// Builds a delivery line of a medicine that may be outside 2 °C to `max` °C for `minutes`.
pub(super) fn line(code: &str, location: &str, max: i16, minutes: u16) -> Value {
    let mut medicine = tablets(&format!("Examplol {max} {minutes}"));
    medicine["limits"] = json!({ "min_decicelsius": 20, "max_decicelsius": max * 10, "cumulative_minutes": minutes });
    json!({ "code": code, "location": location, "medicine": medicine })
}

pub(super) fn counted(mut line: Value, quantity: u64) -> Value {
    line["quantity"] = quantity.into();
    line
}

fn findings(result: &Value) -> Vec<String> {
    let text = |line: &Value| {
        format!("{} {} {} {}", line["number"], line["fate"], line["quantity"]["value"], line["finding"])
            .replace('"', "")
    };
    result["stock"].as_array().unwrap().iter().map(text).collect()
}

/// Too warm from hour 3 to hour 6.
pub(super) const WARM: &str = "5 5 5 14 14 5 5 5";

#[tokio::test(flavor = "multi_thread")]
async fn packs_are_held_if_they_were_in_the_refrigerator_at_the_time() {
    let pharmacy = Pharmacy::new().await;
    let staff = pharmacy.staff();
    let code = |serial| pack_code(&gtin(1), "L1", serial);
    let mut lines =
        ["STAYS", "LEFT", "MOVED", "BEFORE", "AFTER"].map(|serial| line(&code(serial), "Fridge", 8, 60)).to_vec();
    lines.extend(["LATE", "NEVER"].map(|serial| line(&code(serial), "ICU", 8, 60)));
    lines.extend([
        line(&pack_code(&gtin(2), "ROOM", "A"), "Fridge", 25, 0),
        line(&pack_code(&gtin(3), "TOUGH", "A"), "Fridge", 8, 600),
    ]);
    staff.receive(json!(lines)).await;
    pharmacy.dispense(2, &code("BEFORE"), "Fridge").await;
    staff.post("/v1/packs/put-away", json!([code("LEFT")])).await;
    pharmacy.at(7).post("/v1/packs/put-away", json!([code("MOVED"), code("LATE")])).await;
    staff.post("/v1/packs/ward-issue?ward=Fridge", json!([code("LATE")])).await;
    let exposed = pharmacy.dispense(8, &code("AFTER"), "Fridge").await;
    pharmacy.dispense(9, &code("NEVER"), "ICU").await;

    let preview = staff.post("/v1/readings/preview", pharmacy.log(WARM)).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 40);
    assert_eq!(staff.get("/v1/readings?location=Fridge").await["total"], 0);
    let done = staff.post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!(done["stock"], preview["result"]["stock"]);
    assert_eq!(
        findings(&done)[..4],
        ["L1 on-hand 10 exceeded", "L1 on-hand 10 exceeded", "L1 dispensed 10 exceeded", "TOUGH on-hand 10 tolerated"]
    );
    let held = staff.get("/v1/stock/quarantine").await;
    assert_eq!(
        held["packs"].as_array().unwrap().iter().map(|pack| pack["serial"].as_str().unwrap()).collect::<BTreeSet<_>>(),
        ["MOVED", "STAYS"].into()
    );
    assert_eq!(pharmacy.patients(&done).await, [exposed].into());
    assert_eq!(staff.get("/v1/readings?location=Fridge").await["total"], 7);

    staff.post("/v1/packs/release", json!([code("STAYS")])).await;
    let again = staff.post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!([&again["recorded"], &again["alert"]], [&json!(0), &done["alert"]]);
    assert_eq!(staff.units(&gtin(1), "usable").await, 30);
    let qa = pharmacy.node.token_of(MemberId(1), &[StaffRole::Qa], PurposeOfUse::Treat);
    let path = format!("/v1/readings/patients?alert={}", done["alert"].as_str().unwrap());
    assert_eq!(pharmacy.node.call("GET", &path, Some(&qa), "").await.status, 403);
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_packs_that_a_mistake_kept_off_the_books_are_held_whenever_it_is_corrected() {
    let code = batch_code(&gtin(1), "L1");
    let packs = |quantity: u64| json!([{ "code": code, "quantity": quantity }]);
    for mistake in
        ["dose", "dose, undone elsewhere", "receipt", "late receipt", "/v1/stock/write-off", "/v1/stock/return"]
    {
        for (log, is_imported_first) in [(WARM, true), (WARM, false), ("5 5 5 5 5 5 5 5", true)] {
            let pharmacy = Pharmacy::new().await;
            let staff = pharmacy.staff();
            let is_dose = mistake.starts_with("dose");
            let lines =
                json!([counted(line(&code, "Fridge", 8, 60), if mistake.ends_with("receipt") { 8 } else { 10 })]);
            let mut wrong = if mistake == "late receipt" {
                let path = as_of_now(&pharmacy.node, "/v1/goods-in");
                pharmacy.at(7).post(&path, json!({ "lines": lines })).await
            } else {
                staff.receive(lines).await
            };
            if is_dose {
                let dose = json!({ "patient": staff.patient().await, "code": code, "location": "Fridge" });
                wrong = pharmacy.at(2).post("/v1/dispensings", with(dose, "quantity", units(20))).await;
            }
            let moved = if mistake.starts_with('/') { 10 } else { 8 };
            pharmacy
                .at(7)
                .post("/v1/stock/move", json!({ "from": "Fridge", "to": "ICU", "lines": packs(moved) }))
                .await;
            if mistake.starts_with('/') {
                let removal = json!({ "location": "ICU", "reason": "Warm", "lines": packs(10) });
                wrong = pharmacy.at(8).post(mistake, removal).await;
            }
            let import = async |hour| pharmacy.at(hour).post("/v1/readings/import", pharmacy.log(log)).await;
            if is_imported_first {
                import(9).await;
            }
            match mistake {
                "dose" => staff.post("/v1/dispensings/undo", json!({ "dispensing": wrong["id"] })).await,
                "receipt" | "late receipt" => staff.amend(&wrong, json!({ "quantity": 10 })).await,
                _ if is_dose => {
                    staff.post("/v1/dispensings/undo", json!({ "dispensing": wrong["id"], "location": "store" })).await
                }
                _ => {
                    let entry = &wrong["entries"][0]["number"];
                    staff.post("/v1/stock/reverse", json!({ "entry": entry, "quantity": 8, "reason": "Typo" })).await;
                    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
                    let hold = holds.as_array().unwrap().iter().find(|it| it["reason"] == "inspection").unwrap();
                    let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
                    staff.post(&path, json!({ "reason": "Intact" })).await
                }
            };
            if !is_imported_first {
                import(10).await;
            }
            let usable = if log == WARM { 0 } else { staff.balanced_units(&gtin(1)).await };
            assert_eq!(staff.units(&gtin(1), "usable").await, usable, "{mistake} {log} {is_imported_first}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn warm_packs_that_were_booked_under_another_batch_are_held_and_their_patients_listed() {
    let [wrong, right] = ["L1", "L2"].map(|lot| batch_code(&gtin(1), lot));
    let move_all = |from, to| json!({ "from": from, "to": to, "lines": [{ "code": wrong, "quantity": 10 }] });
    for steps in ["correct dose import", "correct count dose import", "import correct", "import correct count"] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.staff();
        // Ten packs of the first batch stay cold, so that the correction mixes the two.
        staff.receive(json!([counted(line(&wrong, "ICU", 8, 60), 10)])).await;
        let receipt = staff.receive(json!([counted(line(&wrong, "store", 8, 60), 10)])).await;
        pharmacy.at(1).post("/v1/stock/move", move_all("store", "Fridge")).await;
        pharmacy.at(7).post("/v1/stock/move", move_all("Fridge", "store")).await;
        let (mut exposed, mut result) = (BTreeSet::new(), Value::Null);
        for (step, hour) in steps.split(' ').zip(9..) {
            let staff = pharmacy.at(hour);
            match step {
                "correct" => _ = staff.amend(&receipt, json!({ "lot": "L2" })).await,
                "dose" => _ = exposed.insert(pharmacy.dispense(hour, &right, "store").await),
                "import" => result = staff.post("/v1/readings/import", pharmacy.log(WARM)).await,
                _ => _ = count_store(staff, [0, 10]).await,
            }
        }
        assert_eq!(staff.units(&gtin(1), "usable").await, 100, "{steps}");
        assert_eq!(pharmacy.patients(&result).await, exposed, "{steps}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn warm_packs_that_are_held_under_a_wrong_batch_are_refused_under_the_right_one() {
    for (correction, booked) in
        [(json!({ "lot": "L2" }), 0), (json!({ "lot": "L2" }), 1), (json!({ "quantity": 6, "rest_lot": "L2" }), 1)]
    {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.staff();
        let [wrong, right] = ["L1", "L2"].map(|lot| batch_code(&gtin(1), lot));
        staff.receive(json!([counted(line(&wrong, "store", 8, 60), 10)])).await;
        let receipt = staff.receive(json!([counted(line(&wrong, "Fridge", 8, 60), 10)])).await;
        if booked > 0 {
            staff.receive(json!([counted(line(&right, "ICU", 8, 60), booked)])).await;
        }
        let lines = [json!({ "code": wrong, "quantity": 10 })];
        pharmacy.at(7).post("/v1/stock/move", json!({ "from": "Fridge", "to": "ICU", "lines": lines })).await;
        pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
        staff.amend(&receipt, correction.clone()).await;
        let dose =
            json!({ "patient": staff.patient().await, "code": right, "location": "ICU", "allow_shortfall": true });
        let refused = staff.refusal("/v1/dispensings", with(dose, "quantity", units(10))).await;
        assert_eq!(refused, "node.stock.held", "{correction} {booked}");
        assert_eq!(staff.units(&gtin(1), "usable").await, 100, "{correction} {booked}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_temperature_hold_by_hand_reaches_the_right_batch_in_any_order() {
    let wrong = batch_code(&gtin(1), "L1");
    for received_at in ["store", "Fridge"] {
        for steps in ["hold move correct", "hold correct move", "correct hold move"] {
            let pharmacy = Pharmacy::new().await;
            let staff = pharmacy.staff();
            staff.receive(json!([counted(line(&wrong, "store", 8, 60), 10)])).await;
            let receipt = staff.receive(json!([counted(line(&wrong, received_at, 8, 60), 6)])).await;
            if received_at == "store" {
                staff
                    .post("/v1/stock/move", json!({ "to": "Fridge", "lines": [{ "code": wrong, "quantity": 6 }] }))
                    .await;
            }
            for (step, hour) in steps.split(' ').zip(1..) {
                let staff = pharmacy.at(hour);
                let row = staff.get("/v1/stock/counted?location=Fridge").await["balances"][0].clone();
                let mut goods = json!({ "product": gtin(1), "lot": row["lot"] });
                if step == "correct" {
                    staff.amend(&receipt, json!({ "lot": "L2" })).await;
                } else if step == "hold" {
                    let lines = [with(goods, "location", "Fridge")];
                    staff.post("/v1/stock/holds", json!({ "reason": "temperature", "lines": lines })).await;
                } else {
                    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
                    goods["hold"] =
                        holds.as_array().unwrap().iter().find(|it| it["site"] == row["site"]).unwrap()["id"].clone();
                    staff
                        .post("/v1/stock/move", json!({ "from": "Fridge", "lines": [with(goods, "quantity", 6)] }))
                        .await;
                }
            }
            assert_eq!(count_store(pharmacy.at(9), [10, 6]).await, 60, "{received_at}: {steps}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_count_that_finds_held_packs_under_another_batch_holds_them_there() {
    for reason in ["temperature", "quality"] {
        for (is_corrected, sound) in [(false, 10), (true, 10), (true, 4)] {
            let pharmacy = Pharmacy::new().await;
            let staff = pharmacy.staff();
            let [wrong, right] = ["L1", "L2"].map(|lot| batch_code(&gtin(1), lot));
            let lines = [counted(line(&wrong, "store", 8, 60), sound), counted(line(&right, "ICU", 8, 60), 1)];
            staff.receive(json!(lines)).await;
            let receipt = staff.receive(json!([counted(line(&wrong, "Fridge", 8, 60), 6)])).await;
            let goods = json!({ "code": wrong, "quantity": 6 });
            let lines = [with(goods.clone(), "location", "Fridge")];
            pharmacy.at(1).post("/v1/stock/holds", json!({ "reason": reason, "lines": lines })).await;
            let hold = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].take();
            staff.post("/v1/stock/move", json!({ "from": "Fridge", "lines": [with(goods, "hold", hold)] })).await;
            if is_corrected {
                staff.amend(&receipt, json!({ "lot": "L2" })).await;
            }
            let held = count_store(pharmacy.at(2), [sound, 6]).await;
            assert_eq!(held, 60, "{reason} {is_corrected} {sound}");
        }
    }
}

/// Counts the packs of L1 and L2 in the store, and returns the tablets of L2 that are then on hold there.
async fn count_store(staff: Staff<'_>, [first, second]: [u64; 2]) -> Value {
    let number = staff.post("/v1/stocktakes", json!({ "location": "store" })).await["number"].take();
    let found = [("L1", first), ("L2", second)]
        .map(|(lot, packs)| json!({ "product": gtin(1), "lot": lot, "quantity": packs }));
    staff.post(&format!("/v1/stocktakes/{number}/count"), json!({ "batches": found })).await;
    staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Sorted" })).await;
    let rows = staff.get("/v1/stock/counted?location=store").await["balances"].take();
    rows.as_array().unwrap().iter().find(|it| it["lot"] == "L2").unwrap()["held"]["value"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_stock_is_followed_through_moves_and_scans_at_the_counter() {
    let pharmacy = Pharmacy::new().await;
    let staff = pharmacy.staff();
    let code = batch_code(&gtin(1), "L1");
    let move_to = |to| json!({ "from": "Fridge", "to": to, "lines": [{ "code": code, "quantity": 2 }] });
    staff.receive(json!([counted(line(&code, "Fridge", 8, 60), 10)])).await;
    pharmacy.dispense(2, &code, "Fridge").await;
    staff.post("/v1/stock/move", move_to("store")).await;
    pharmacy.at(7).post("/v1/stock/move", move_to("ICU")).await;
    staff.receive(json!([counted(line(&batch_code(&gtin(1), "NEW"), "Fridge", 8, 60), 1)])).await;
    let mut exposed = BTreeSet::from([
        pharmacy.dispense(8, &code, "ICU").await,
        pharmacy.dispense(9, &pack_code(&gtin(1), "L1", "BOX"), "Fridge").await,
    ]);
    pharmacy.dispense(10, &code, "store").await;
    for hour in [1, 11] {
        let patient = staff.patient().await;
        let stored = staff.send("/fhir/Immunization", &json!({
            "resourceType": "Immunization", "status": "completed", "patient": { "reference": format!("Patient/{patient}") },
            "vaccineCode": { "text": "Example" }, "lotNumber": "l1", "occurrenceDateTime": format_time(pharmacy.time(hour)),
        })).await;
        assert_eq!(stored.status, 201);
        exposed.extend((hour > 3).then_some(patient));
    }

    let done = pharmacy.at(12).post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!(findings(&done)[..3], ["L1 on-hand 40 exceeded", "L1 on-hand 10 exceeded", "L1 dispensed 20 exceeded"]);
    assert_eq!([staff.units(&gtin(1), "usable").await, staff.balanced_units(&gtin(1)).await], [20, 70]);
    pharmacy.dispense(13, &code, "store").await;
    assert_eq!(pharmacy.patients(&done).await, exposed);

    for hold in staff.get("/v1/stock/quarantine").await["holds"].as_array().unwrap() {
        staff
            .post(&format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap()), json!({ "reason": "Stable" }))
            .await;
    }
    staff.post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!((staff.units(&gtin(1), "usable").await, staff.alerts("node.stock.temperature").await.len()), (60, 1));
    staff.post("/v1/readings/import", pharmacy.log(&format!("{WARM} 5 -2 5"))).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_temperatures_are_never_within_limits() {
    for (values, question, is_held) in
        [("5 5 Err Err 5", None, false), ("5 5;x 5", Some("list.logger-alarm"), false), ("5 HI 5", None, true)]
    {
        let pharmacy = Pharmacy::new().await;
        let lines = [
            line(&pack_code(&gtin(1), "L1", "A"), "Fridge", 8, 600),
            counted(line(&batch_code(&gtin(1), "L2"), "Fridge", 8, 600), 1),
        ];
        pharmacy.staff().receive(json!(lines)).await;
        let staff = pharmacy.at(9);
        let mut request = pharmacy.log(values);
        assert_eq!(staff.send("/v1/readings/import", &request).await.json()["type"].as_str(), question);
        assert_eq!(staff.alerts("node.stock.temperature").await.len(), usize::from(question.is_none()));
        assert_eq!(staff.units(&gtin(1), "usable").await, if is_held { 0 } else { 20 }, "{values}");
        request["hold_unknown"] = true.into();
        staff.post("/v1/readings/import", request).await;
        assert_eq!(
            (staff.units(&gtin(1), "usable").await, staff.alerts("node.stock.temperature").await.len()),
            (0, 1),
            "{values}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn excursions_add_up_across_logs_and_cases_stay_sealed() {
    let pharmacy = Pharmacy::new().await;
    let packs = ["A", "B"].map(|serial| pack_code(&gtin(1), "L1", serial));
    let lines = [
        line(&packs[0], "store", 8, 150),
        line(&packs[1], "store", 8, 150),
        counted(line(&batch_code(&gtin(1), "L2"), "Fridge", 8, 150), 1),
    ];
    pharmacy.staff().receive(json!(lines)).await;
    pharmacy.staff().post("/v1/units/pack", json!({ "sscc": CASE, "items": packs })).await;
    pharmacy.staff().post("/v1/packs/ward-issue?ward=Fridge", json!([format!("(00){CASE}")])).await;
    let staff = pharmacy.at(9);
    let first = staff.post("/v1/readings/import", pharmacy.log("5 9 5")).await;
    assert_eq!(findings(&first), ["L1 on-hand 20 tolerated", "L2 on-hand 10 tolerated"]);
    let second = staff.post("/v1/readings/import", pharmacy.log("5 5 5 5 9 5")).await;
    assert_eq!(findings(&second), ["L1 on-hand 20 exceeded", "L2 on-hand 10 exceeded"]);
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
    assert_eq!(staff.get("/v1/stock/quarantine").await["packs"][0]["sscc"], CASE);
}

#[tokio::test(flavor = "multi_thread")]
async fn spoiled_stock_comes_back_on_hold_after_an_undo() {
    let pharmacy = Pharmacy::new().await;
    let codes = [pack_code(&gtin(1), "L1", "A"), pack_code(&gtin(1), "L1", "B"), batch_code(&gtin(1), "L2")];
    let [one, other, batch] = codes.each_ref().map(|code| line(code, "Fridge", 8, 0));
    pharmacy.staff().receive(json!([one, other, counted(batch, 1)])).await;
    let staff = pharmacy.at(9);
    let patient = staff.patient().await;
    let dispense = async |code| {
        staff
            .post(
                "/v1/dispensings",
                json!({ "patient": patient, "code": code, "location": "Fridge", "quantity": units(10) }),
            )
            .await["id"]
            .clone()
    };
    let ids = [dispense(&codes[0]).await, dispense(&codes[1]).await, dispense(&codes[2]).await];
    staff.post("/v1/readings/import", pharmacy.log(WARM)).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": ids[0], "code": codes[0] })).await;
    staff.post("/v1/packs/undo", json!([codes[1]])).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": ids[2], "location": "ICU" })).await;
    assert_eq!([staff.units(&gtin(1), "usable").await, staff.balanced_units(&gtin(1)).await], [0, 30]);
    staff.post("/v1/packs/release", json!([codes[0]])).await;
    dispense(&codes[0]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_the_books_lack_may_have_come_from_the_refrigerator() {
    let pharmacy = Pharmacy::new().await;
    let code = batch_code(&gtin(1), "L1");
    pharmacy.staff().receive(json!([counted(line(&code, "Fridge", 8, 0), 5)])).await;
    let staff = pharmacy.at(9);
    let patient = staff.patient().await;
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": code, "location": "ICU" })).await;
    let done = pharmacy.at(10).post("/v1/readings/import", pharmacy.log("5 5 14")).await;
    assert_eq!(done["ends_outside"], true);
    assert_eq!(pharmacy.patients(&done).await, [patient].into());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_sees_late_and_renumbered_stock_at_its_real_time() {
    for steps in ["correct import", "import correct", "import"] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        let code = batch_code(&gtin(1), "L1");
        let delivery = json!({ "lines": [counted(line(&code, "Fridge", 8, 60), 9)] });
        let mut exposed = BTreeSet::new();
        if steps == "import" {
            let path = super::late::as_of_now(&pharmacy.node, "/v1/goods-in");
            pharmacy.at(9).post(&path, delivery).await;
        } else {
            staff.post("/v1/goods-in", delivery).await;
            pharmacy.dispense(2, &code, "Fridge").await;
        }
        exposed.insert(pharmacy.dispense(10, &code, "Fridge").await);
        let (traced, code) = super::trace_code(1, 1);
        staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": traced, "is_same": true })).await;
        let patient = staff.patient().await;
        staff
            .post("/v1/dispensings", json!({ "patient": patient, "code": code, "lot": "L1", "location": "Fridge" }))
            .await;
        exposed.insert(patient);
        let mut result = Value::Null;
        for (step, hour) in steps.split(' ').zip(11..) {
            match step {
                "correct" => _ = pharmacy.at(hour).amend(&json!({ "number": 1 }), json!({ "lot": "L2" })).await,
                _ => result = pharmacy.at(hour).post("/v1/readings/import", pharmacy.log(WARM)).await,
            }
        }
        assert_eq!(staff.units(&gtin(1), "usable").await, 0, "{steps}");
        assert_eq!(pharmacy.patients(&result).await, exposed, "{steps}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_receipt_is_held_for_an_excursion_whichever_is_entered_first() {
    for is_log_first in [true, false] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        staff.receive(json!([counted(line(&batch_code(&gtin(1), "L1"), "Fridge", 8, 60), 1)])).await;
        let path = super::late::as_of_now(&pharmacy.node, "/v1/goods-in");
        let lines = [batch_code(&gtin(1), "L2"), pack_code(&gtin(1), "L3", "S1")]
            .map(|it| counted(line(&it, "Fridge", 8, 60), 1));
        let mut steps = [(path.as_str(), json!({ "lines": lines })), ("/v1/readings/import", pharmacy.log(WARM))];
        steps.rotate_left(is_log_first.into());
        for ((path, body), hour) in steps.into_iter().zip(9..) {
            pharmacy.at(hour).post(path, body).await;
        }
        assert_eq!([staff.units(&gtin(1), "on_hand").await, staff.units(&gtin(1), "usable").await], [30, 0]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_move_is_held_for_an_excursion_whichever_is_entered_first() {
    for is_log_first in [true, false] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        for (lot, location) in [("L1", "Fridge"), ("L2", "ICU")] {
            staff.receive(json!([counted(line(&batch_code(&gtin(1), lot), location, 8, 60), 3)])).await;
        }
        let path = super::late::as_of_now(&pharmacy.node, "/v1/stock/move");
        let paper =
            json!({ "from": "ICU", "to": "Fridge", "lines": [{ "product": gtin(1), "lot": "L2", "quantity": 2 }] });
        let mut steps = [(path.as_str(), paper), ("/v1/readings/import", pharmacy.log(WARM))];
        steps.rotate_left(is_log_first.into());
        for ((path, body), hour) in steps.into_iter().zip(9..) {
            pharmacy.at(hour).post(path, body).await;
        }
        assert_eq!([staff.units(&gtin(1), "on_hand").await, staff.units(&gtin(1), "usable").await], [60, 10]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_move_out_of_the_refrigerator_reaches_the_stock_and_the_patients_after_it() {
    let code = batch_code(&gtin(1), "L1");
    let moved = |from, to, packs| json!({ "from": from, "to": to, "lines": [{ "code": code, "quantity": packs }] });
    // The paper is for the ward itself, or for the store before that supplied the ward.
    for (to, usable) in [("ICU", 40), ("store", 0)] {
        for is_log_first in [true, false] {
            let pharmacy = Pharmacy::new().await;
            let staff = pharmacy.at(0);
            staff.receive(json!(["Fridge", "store"].map(|at| counted(line(&code, at, 8, 60), 6)))).await;
            pharmacy.at(7);
            let path = as_of_now(&pharmacy.node, "/v1/stock/move");
            pharmacy.at(8).post("/v1/stock/move", moved("store", "ICU", 2)).await;
            let patient = pharmacy.dispense(9, &code, "ICU").await;
            let (mut paper, mut result) = (moved("Fridge", to, 3), Value::Null);
            if is_log_first {
                result = pharmacy.at(10).post("/v1/readings/import", pharmacy.log(WARM)).await;
                paper["lines"][0]["hold"] = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].take();
            }
            pharmacy.at(11).post(&path, paper).await;
            if !is_log_first {
                result = pharmacy.at(12).post("/v1/readings/import", pharmacy.log(WARM)).await;
            }
            assert_eq!(staff.units(&gtin(1), "usable").await, usable, "{to} {is_log_first}");
            assert_eq!(pharmacy.patients(&result).await, [patient].into(), "{to} {is_log_first}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn late_moves_through_the_refrigerator_raise_an_alert_for_a_batch_that_the_log_did_not_see() {
    for is_counted in [false, true] {
        let pharmacy = Pharmacy::new().await;
        let (staff, code) = (pharmacy.at(0), batch_code(&gtin(1), "L2"));
        staff.receive(json!([counted(line(&batch_code(&gtin(1), "L1"), "ICU", 8, 60), 1)])).await;
        staff.receive(json!([counted(line(&code, "ICU", 8, 60), 6), counted(line(&code, "store", 8, 60), 2)])).await;
        let papers = [(1, "ICU", "Fridge"), (7, "Fridge", "store")].map(|(hour, from, to)| {
            pharmacy.at(hour);
            (as_of_now(&pharmacy.node, "/v1/stock/move"), from, to)
        });
        let patient = pharmacy.dispense(8, &code, "store").await;
        assert_eq!(pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await["alert"], Value::Null);
        if is_counted {
            count_store(pharmacy.at(10), [0, 5]).await;
        }
        for (path, from, to) in papers {
            let hold = pharmacy.at(11).get("/v1/stock/quarantine").await["holds"][0]["id"].clone();
            let lines = [json!({ "code": code, "quantity": 4, "hold": hold })];
            staff.post(&path, json!({ "from": from, "to": to, "lines": lines })).await;
        }
        assert_eq!(staff.units(&gtin(1), "usable").await, 30, "{is_counted}");
        assert_eq!(pharmacy.patients(&open_alert(staff).await).await, [patient].into(), "{is_counted}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_dose_of_a_corrected_batch_joins_the_alert_and_reopens_it() {
    let pharmacy = Pharmacy::new().await;
    let (staff, wrong) = (pharmacy.at(0), batch_code(&gtin(1), "L1"));
    staff.receive(json!([counted(line(&wrong, "Fridge", 8, 60), 3)])).await;
    let receipt = staff.receive(json!([counted(line(&wrong, "Fridge", 8, 60), 4)])).await;
    let patient = pharmacy.at(5).patient().await;
    let path = as_of_now(&pharmacy.node, "/v1/dispensings");
    let result = pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    let outcome = format!("/v1/alerts/{}", result["alert"].as_str().unwrap());
    staff.post(&outcome, json!({ "outcome": "technical" })).await;
    let (later_patient, later_path) = (pharmacy.at(10).patient().await, as_of_now(&pharmacy.node, "/v1/dispensings"));
    pharmacy.at(11).amend(&receipt, json!({ "lot": "L2" })).await;
    assert_eq!(open_alert(staff).await["alert"], Value::Null);
    for (path, patient) in [(&path, &patient), (&later_path, &later_patient)] {
        let dose = json!({ "patient": patient, "code": batch_code(&gtin(1), "L2"), "location": "Fridge" });
        staff.post(path, with(dose, "quantity", units(10))).await;
    }
    assert_eq!(pharmacy.patients(&result).await, [patient, later_patient].into());
    assert_eq!(open_alert(staff).await["alert"], result["alert"]);
}

/// Finds the newest temperature alert without an outcome, and names it as an import does.
async fn open_alert(staff: Staff<'_>) -> Value {
    let alerts = staff.get("/v1/alerts").await["alerts"].take();
    let is_open = |it: &&Value| it["code"] == "node.stock.temperature" && it["outcome"].is_null();
    json!({ "alert": alerts.as_array().unwrap().iter().find(is_open).map(|it| &it["id"]) })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_surplus_holds_its_whole_location_if_warm_packs_of_its_batch_are_missing() {
    let pharmacy = Pharmacy::new().await;
    let (staff, code) = (pharmacy.at(0), batch_code(&gtin(1), "L2"));
    staff.receive(json!([counted(line(&batch_code(&gtin(1), "L1"), "ICU", 8, 60), 1)])).await;
    staff.receive(json!(["Fridge", "store"].map(|at| counted(line(&code, at, 8, 60), 4)))).await;
    pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    let number = staff.post("/v1/stocktakes", json!({ "location": "Fridge" })).await["number"].take();
    let found = [json!({ "product": gtin(1), "lot": "L2", "quantity": 2 })];
    staff.post(&format!("/v1/stocktakes/{number}/count"), json!({ "batches": found })).await;
    staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Counted" })).await;
    assert_eq!(count_store(pharmacy.at(10), [0, 6]).await, 60);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_move_of_sound_stock_leaves_a_release_alone() {
    let pharmacy = Pharmacy::new().await;
    let (staff, code) = (pharmacy.at(0), batch_code(&gtin(1), "L1"));
    staff.receive(json!(["Fridge", "store"].map(|at| counted(line(&code, at, 8, 60), 6)))).await;
    let path = as_of_now(&pharmacy.node, "/v1/stock/move");
    let result = pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    let hold = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].take();
    staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Stable" })).await;
    pharmacy.dispense(10, &code, "Fridge").await;
    staff.post(&path, json!({ "to": "ICU", "lines": [{ "code": code, "quantity": 2 }] })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 110);
    assert_eq!(pharmacy.patients(&result).await, BTreeSet::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_receipt_in_the_refrigerator_reaches_the_stock_that_has_left_it_since() {
    let pharmacy = Pharmacy::new().await;
    let (staff, code) = (pharmacy.at(0), batch_code(&gtin(1), "L1"));
    let packs = |count| json!([counted(line(&code, "Fridge", 8, 60), count)]);
    staff.receive(packs(1)).await;
    let path = as_of_now(&pharmacy.node, "/v1/goods-in");
    let first = pharmacy.dispense(7, &code, "Fridge").await;
    pharmacy.at(8).receive(packs(3)).await;
    let lines = [json!({ "code": code, "quantity": 3 })];
    pharmacy.at(9).post("/v1/stock/move", json!({ "from": "Fridge", "to": "ICU", "lines": lines })).await;
    let second = pharmacy.dispense(10, &code, "ICU").await;
    let result = pharmacy.at(11).post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 20);
    pharmacy.at(12).post(&path, json!({ "lines": packs(4) })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
    assert_eq!(pharmacy.patients(&result).await, [first, second].into());
}

#[tokio::test(flavor = "multi_thread")]
async fn warm_packs_that_a_count_finds_under_another_batch_are_traced_whichever_is_entered_first() {
    let [wrong, right] = ["L1", "L2"].map(|lot| batch_code(&gtin(1), lot));
    for steps in [["count", "import"], ["import", "count"]] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        let lines = [(&wrong, "Fridge", 3), (&right, "store", 2), (&right, "ICU", 5)];
        staff.receive(json!(lines.map(|(code, at, packs)| counted(line(code, at, 8, 60), packs)))).await;
        pharmacy
            .at(7)
            .post("/v1/stock/move", json!({ "from": "Fridge", "lines": [{ "code": wrong, "quantity": 3 }] }))
            .await;
        let patient = pharmacy.dispense(8, &right, "store").await;
        pharmacy.dispense(9, &right, "ICU").await;
        let mut result = Value::Null;
        for (step, hour) in steps.into_iter().zip(10..) {
            match step {
                "import" => result = pharmacy.at(hour).post("/v1/readings/import", pharmacy.log(WARM)).await,
                _ => _ = count_store(pharmacy.at(hour), [0, 4]).await,
            }
        }
        assert_eq!(pharmacy.patients(&result).await, [patient].into(), "{steps:?}");
        assert_eq!(staff.units(&gtin(1), "usable").await, 40, "{steps:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_report_has_the_units_that_patients_got_from_an_opened_pack() {
    let pharmacy = Pharmacy::new().await;
    let code = pack_code(&gtin(1), "L1", "S1");
    pharmacy.staff().receive(json!([line(&code, "Fridge", 8, 60)])).await;
    for (hour, count) in [(2, 1), (7, 2), (7, 3)] {
        let patient = pharmacy.at(hour).patient().await;
        pharmacy
            .staff()
            .post("/v1/dispensings", json!({ "patient": patient, "code": code, "quantity": units(count) }))
            .await;
    }
    let result = pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    assert_eq!(findings(&result), ["L1 on-hand 4 exceeded", "L1 dispensed 5 exceeded", "L1 dispensed 1 within"]);
    assert_eq!(pharmacy.patients(&result).await.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_came_back_from_a_spoiled_pack_before_the_import_are_held() {
    for (hour, count, is_released, usable) in [(2, 10, true, 10), (7, 10, true, 0), (7, 3, true, 0), (7, 10, false, 0)]
    {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.staff();
        let code = pack_code(&gtin(1), "L1", "S1");
        staff.receive(json!([line(&code, "Fridge", 8, 60)])).await;
        let request = json!({ "patient": pharmacy.at(hour).patient().await, "code": code, "quantity": units(count) });
        let id = staff.post("/v1/dispensings", request).await["id"].take();
        pharmacy
            .at(8)
            .post("/v1/dispensings/return", json!({ "dispensing": id, "code": code, "location": "ICU" }))
            .await;
        let hold = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].take();
        let path = format!("/v1/stock/holds/{}/release", hold.as_str().unwrap());
        let release = || staff.post(&path, json!({ "reason": "Sealed" }));
        if is_released {
            release().await;
        }
        pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
        if !is_released {
            release().await;
        }
        assert_eq!(staff.units(&gtin(1), "usable").await, usable, "{hour} {count} {is_released}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn spoiled_stock_that_patients_bring_back_is_held_for_its_temperature() {
    let pharmacy = Pharmacy::new().await;
    let staff = pharmacy.staff();
    let codes = [pack_code(&gtin(1), "L1", "WHOLE"), pack_code(&gtin(1), "L1", "PART"), batch_code(&gtin(2), "L2")];
    staff
        .receive(json!([
            line(&codes[0], "Fridge", 8, 60),
            line(&codes[1], "Fridge", 8, 60),
            counted(line(&codes[2], "Fridge", 8, 30), 2)
        ]))
        .await;
    let mut returns = Vec::new();
    for (hour, code, count) in [(2, &codes[2], 1), (7, &codes[0], 10), (7, &codes[1], 3), (8, &codes[2], 2)] {
        let patient = pharmacy.at(hour).patient().await;
        let request = json!({ "patient": patient, "code": code, "location": "Fridge", "quantity": units(count) });
        let id = staff.post("/v1/dispensings", request).await["id"].take();
        returns.push(json!({ "dispensing": id, "code": if *code == codes[2] { "" } else { code }, "location": "ICU" }));
    }
    pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    let mut reasons = Vec::new();
    for (hour, request) in (10..).zip(returns) {
        pharmacy.at(hour).post("/v1/dispensings/return", request).await;
        let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
        reasons.push(holds.as_array().unwrap().iter().max_by_key(|it| it["id"].as_str()).unwrap()["reason"].clone());
    }
    assert_eq!(reasons, ["patient-return", "temperature", "temperature", "temperature"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_is_corrected_into_a_spoiled_batch_is_held_and_its_patient_listed() {
    for (is_log_first, moved) in [(true, 0), (false, 0), (true, 2), (false, 2)] {
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        let product = trace_code(1, 0).0;
        let boxes = [(1, "COLD", "Fridge"), (2, "OTHER", "ICU")].map(|(serial, lot, location)| {
            let line = with(counted(line(&trace_code(1, serial).1, location, 8, 60), 5), "without_serials", true);
            with(with(line, "lot", lot), "expiry", calendar::expiry_date())
        });
        staff.receive(json!(boxes)).await;
        if moved > 0 {
            let lines = [json!({ "product": product, "lot": "COLD", "quantity": moved })];
            pharmacy.at(7).post("/v1/stock/move", json!({ "from": "Fridge", "to": "ICU", "lines": lines })).await;
        }
        let (patient, code) = (pharmacy.at(8).patient().await, trace_code(1, 3).1);
        let request = json!({ "patient": patient, "code": code, "lot": "OTHER", "location": "ICU", "amount": 4 });
        staff.post("/v1/dispensings", request).await;
        let correct = async || staff.post("/v1/packs/correct-batch", json!({ "code": code, "lot": "COLD" })).await;
        if !is_log_first {
            correct().await;
        }
        let result = pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
        if is_log_first {
            correct().await;
        }
        let case = format!("{is_log_first} {moved}");
        assert_eq!(pharmacy.patients(&result).await, BTreeSet::from([patient]), "{case}");
        assert_eq!(staff.balanced_units(&product).await, 96, "{case}");
        assert_eq!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use", "{case}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_entry_can_empty_a_pack_that_a_log_has_put_on_hold() {
    let pharmacy = Pharmacy::new().await;
    let staff = pharmacy.at(0);
    let codes = ["WHOLE", "PART"].map(|serial| pack_code(&gtin(1), "L1", serial));
    staff.receive(json!(codes.each_ref().map(|code| line(code, "Fridge", 8, 60)))).await;
    pharmacy.at(7);
    let path = super::late::as_of_now(&pharmacy.node, "/v1/dispensings");
    let result = pharmacy.at(9).post("/v1/readings/import", pharmacy.log(WARM)).await;
    let mut patients = BTreeSet::new();
    for (code, count) in [(&codes[0], 10), (&codes[1], 4), (&codes[1], 6)] {
        let patient = staff.patient().await;
        let done = staff.send(&path, &json!({ "patient": patient, "code": code, "quantity": units(count) })).await;
        assert!(done.status.is_success(), "{}", done.text());
        assert!(done.headers["medproof-warning"].to_str().unwrap().contains("unusable-stock"));
        patients.insert(patient);
    }
    assert_eq!(pharmacy.patients(&result).await, patients);
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
}
