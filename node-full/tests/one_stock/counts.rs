//! Goods that a stocktake finds elsewhere than the books say.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    pack_code,
    prescriptions::{DISPENSE, packs, request, with},
    region, units,
};
use medproof_basics::db::{Table, Transaction};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_rules::body::{SiteId, number};
use serde_json::{Value, json};

const STORE: Option<&str> = Some("Store");
const WARD: Option<&str> = Some("ICU");
const MOVE: &str = "/v1/stock/move";

fn line(lot: &str, quantity: u32) -> Value {
    json!({ "product": gtin(1), "lot": lot, "quantity": quantity })
}

fn to_ward(quantity: u32) -> Value {
    json!({ "to": WARD, "lines": [line("A1", quantity)] })
}

/// Adds the ward, and receives packs at a cost of 10.
async fn stock_up(staff: Staff<'_>, quantity: u32) -> Value {
    staff.post("/v1/wards", json!({ "name": WARD })).await;
    staff.buy(&gtin(1), quantity, "10").await
}

async fn count(staff: Staff<'_>, location: Option<&str>, found: &[(&str, u32)]) {
    let number = &staff.post("/v1/stocktakes", json!({ "location": location })).await["number"];
    let batches = Vec::from_iter(found.iter().map(|(lot, quantity)| line(lot, *quantity)));
    staff.post(&format!("/v1/stocktakes/{number}/count"), json!({ "batches": batches })).await;
    staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
}

pub(super) async fn on_hand_and_usable(staff: Staff<'_>) -> [i64; 2] {
    [staff.balanced_units(&gtin(1)).await, staff.units(&gtin(1), "usable").await]
}

#[tokio::test(flavor = "multi_thread")]
async fn held_units_that_a_count_misses_stay_held_wherever_they_turn_up() {
    for counts in [
        [(WARD, 0, 0), (WARD, 5, 0)],
        [(WARD, 2, 0), (WARD, 5, 0)],
        [(WARD, 0, 0), (STORE, 20, 1)],
        [(STORE, 20, 1), (WARD, 0, 0)],
        [(WARD, 0, 5), (STORE, 15, 1)],
    ] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 20).await;
        staff.receive(json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 1 }])).await;
        staff.post(MOVE, to_ward(5)).await;
        let held = with(line("A1", 5), "location", WARD);
        staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [held] })).await;
        for (location, a1, b2) in counts {
            count(staff, location, &[("A1", a1), ("B2", b2)]).await;
        }
        assert_eq!(on_hand_and_usable(staff).await, [210, 160], "{counts:?}");
        count(staff, STORE, &[("A1", 30), ("B2", 1)]).await;
        let [on_hand, usable] = on_hand_and_usable(staff).await;
        // A surplus in another line may have had another cause.
        assert_eq!(on_hand - usable, if counts[1] == (WARD, 5, 0) { 50 } else { 100 }, "{counts:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ward_may_have_counted_the_mistake_in_a_receipt() {
    for (typed, found, amounts) in
        [(20, 12, "0 120 0 0 120 0"), (8, 12, "0 120 0 0 120 0"), (20, 11, "0 120 0 10 110 0")]
    {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = stock_up(staff, typed).await;
        staff.post(MOVE, to_ward(typed)).await;
        count(staff, WARD, &[("A1", found)]).await;
        staff.amend(&receipt, json!({ "quantity": 12 })).await;
        assert_eq!(staff.amounts().await, amounts);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_was_scanned_by_mistake_and_then_counted_is_there_once() {
    for is_approved_first in [true, false] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 20).await;
        let code = pack_code(&gtin(1), "A1", "S1");
        let id = &staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await["id"];
        let mut steps = [
            (format!("{DISPENSE}/undo"), json!({ "dispensing": id, "code": code })),
            (staff.count_packs(&gtin(1), 20).await, json!({ "reason": "Monthly" })),
        ];
        steps.rotate_left(is_approved_first.into());
        for (path, body) in steps {
            staff.post(&path, body).await;
        }
        assert_eq!((on_hand_and_usable(staff).await, staff.amounts().await.as_str()), ([200; 2], "0 200 0 0 200 0"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_move_and_a_late_return_explain_a_count() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 20).await;
    let id = &staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(5))).await["id"];
    let [moved, returned] = [MOVE, "/v1/dispensings/return"].map(|path| as_of_now(&node, path));
    count(staff, STORE, &[("A1", 13)]).await;
    staff.post(&returned, json!({ "dispensing": id, "quantity": packs(2) })).await;
    staff.post(&moved, to_ward(4)).await;
    assert_eq!((on_hand_and_usable(staff).await, staff.amounts().await.as_str()), ([170, 150], "0 200 30 0 170 ?"));
    staff
        .post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [with(line("A1", 4), "location", WARD)] }))
        .await;
    assert_eq!(staff.refusal(&moved, json!({ "from": WARD, "lines": [line("A1", 1)] })).await, "node.stock.held");
    staff.notice(&gtin(1), "A1").await;
    staff.refusal(MOVE, to_ward(1)).await;
    staff.post(&moved, to_ward(1)).await;
    assert_eq!((staff.units(&gtin(1), "usable").await, staff.alerts("node.stock.late-entry").await.len()), (0, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shortfall_may_be_the_late_receipt_of_another_batch() {
    for (given, possible) in [(10, 0), (14, 1)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 10).await;
        let path = as_of_now(&node, "/v1/goods-in");
        let done = staff
            .post(DISPENSE, with(request(&staff.patient().await, &gtin(1), packs(given)), "allow_shortfall", true))
            .await;
        staff.post(&path, json!({ "lines": [{ "code": batch_code(&gtin(1), "B2"), "quantity": 10 }] })).await;
        assert_eq!(staff.affected(&gtin(1), "B2").await, [0, possible]);
        assert_eq!(staff.tasks().await.len() as u64, possible);
        assert_eq!(staff.balanced_units(&gtin(1)).await, 200 - 10 * given as i64);
        staff.post(&format!("{DISPENSE}/undo"), json!({ "dispensing": done["id"] })).await;
        let lines = staff.get("/v1/stock/lines").await;
        assert_eq!([0, 1].map(|at| &lines["lines"][at]["on_hand"]["value"]), [100, 100]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_from_before_a_count_gives_its_contents_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 20).await;
    let path = as_of_now(&node, DISPENSE);
    count(staff, STORE, &[("A1", 19)]).await;
    let scan = json!({ "patient": staff.patient().await, "code": pack_code(&gtin(1), "A1", "S1") });
    let part = |count| with(scan.clone(), "quantity", units(count));
    staff.post(&path, part(4)).await;
    assert_eq!(staff.refusal(&path, part(4)).await, "request.parameter");
    staff.refusal(DISPENSE, part(7)).await;
    for _ in 0..2 {
        let rest = staff.post(DISPENSE, scan.clone()).await;
        assert_eq!(rest["quantity"]["value"], 6);
        staff.refusal(DISPENSE, scan.clone()).await;
        staff.post(&format!("{DISPENSE}/undo"), json!({ "dispensing": rest["id"] })).await;
    }
    assert_eq!(staff.balanced_units(&gtin(1)).await, 190);
    let rest = staff.post(DISPENSE, scan.clone()).await;
    staff.post(&format!("{DISPENSE}/return"), json!({ "dispensing": rest["id"], "quantity": units(2) })).await;
    staff.refusal(DISPENSE, scan.clone()).await;
    let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
    staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
    assert_eq!(staff.post(DISPENSE, scan).await["quantity"]["value"], 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paper_with_a_corrected_number_is_sent_to_the_right_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = stock_up(staff, 5).await;
    let path = as_of_now(&node, DISPENSE);
    let paper = with(request(&staff.patient().await, &gtin(1), packs(2)), "allow_shortfall", true);
    staff.amend(&receipt, json!({ "lot": "B2" })).await;
    assert!(staff.send(&path, &paper).await.text().contains("corrected to B2"));
    staff.buy(&gtin(1), 1, "10").await;
    staff.post(&path, paper).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_does_not_explain_the_loss_of_a_ward_by_coincidence() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = stock_up(staff, 20).await;
    staff.post(MOVE, to_ward(5)).await;
    count(staff, WARD, &[("A1", 4)]).await;
    staff.amend(&receipt, json!({ "quantity": 19 })).await;
    assert_eq!(staff.amounts().await, "0 190 0 10 180 0");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_outlasts_late_papers_in_the_wrong_order_or_quantity() {
    for (held, is_undone, expected) in [(2, false, [50, 30]), (2, true, [30, 10]), (3, true, [30, 0])] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 3).await;
        let [received, given] = ["/v1/goods-in", DISPENSE].map(|path| as_of_now(&node, path));
        staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [line("A1", held)] })).await;
        let done = staff.post(&given, request(&staff.patient().await, &gtin(1), packs(3))).await;
        if is_undone {
            staff.post(&format!("{DISPENSE}/undo"), json!({ "dispensing": done["id"] })).await;
        } else {
            staff.post(&received, json!({ "lines": [{ "code": batch_code(&gtin(1), "A1"), "quantity": 5 }] })).await;
        }
        assert_eq!(on_hand_and_usable(staff).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_paper_explains_a_missing_pack() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 2).await;
    let path = as_of_now(&node, DISPENSE);
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post("/v1/stocktakes/1/count", json!({ "scans": [codes[0]] })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    let paper = json!({ "patient": staff.patient().await, "code": codes[1] });
    let stock = async |field| staff.units(&super::trace_code(1, 0).0, field).await;
    for _ in 0..2 {
        let done = staff.post(&path, paper.clone()).await;
        assert_eq!(stock("on_hand").await, 10);
        staff.post(&format!("{DISPENSE}/undo"), json!({ "dispensing": done["id"], "code": codes[1] })).await;
        assert_eq!([stock("on_hand").await, stock("usable").await], [20, 10]);
    }
    staff.post(&path, with(paper, "quantity", units(4))).await;
    assert_eq!([stock("on_hand").await, stock("usable").await], [16, 10]);
    let hold = json!({ "reason": "damaged", "lines": [{ "code": codes[1] }] });
    staff.post("/v1/stock/holds", hold).await;
    let holds = &staff.get("/v1/stock/quarantine").await["packs"][0]["holds"];
    assert_eq!(crate::stock_balance::fields(holds, &["reason"]), json!([["missing"], ["damaged"]]));
    staff.post("/v1/stocktakes/1/write-off", json!({ "reason": "Lost" })).await;
    assert_eq!(stock("on_hand").await, 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_is_not_released_before_its_late_paper_is_written_off() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 1).await;
    let path = as_of_now(&node, DISPENSE);
    staff.post("/v1/packs/quarantine", json!(codes)).await;
    staff.post(&path, json!({ "patient": staff.patient().await, "code": codes[0] })).await;
    assert!(staff.send("/v1/packs/release", &json!(codes)).await.text().contains("Write those units off"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_that_is_reversed_and_entered_again_keeps_its_holds() {
    for (held, lot, note, usable) in [
        (Some(3), "A1", "D1", 70),
        (Some(3), "A1", "D2", 70),
        (Some(3), "Z9", "D1", 70),
        (None, "Z9", "D1", 0),
        (None, "Z9", "D2", 100),
    ] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receive = async |lot: &str, note: &str| {
            let line = json!({ "code": super::batch_code(&gtin(1), lot), "quantity": 10, "medicine": super::tablets("Examplol") });
            staff.post("/v1/goods-in", json!({ "delivery_note": note, "lines": [line] })).await;
        };
        receive("A1", "D1").await;
        let lines = json!([{ "product": gtin(1), "lot": "A1", "quantity": held }]);
        staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": lines })).await;
        staff.post("/v1/goods-in/1/correct", json!({ "reverse": true, "reason": "Wrong entry" })).await;
        receive(lot, note).await;
        assert_eq!(on_hand_and_usable(staff).await, [100, usable], "{held:?} {lot} {note}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_typo_in_the_opening_stock_does_not_mix_it_with_a_delivery() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let list = format!(
        "GTIN,Name,Manufacturer,Pack size,Lot,Expiry,Quantity\n{},Examplol,Outside Pharma,10 tablets,A1,{},50\n",
        gtin(1),
        medproof_tests::calendar::expiry_date()
    );
    assert!(staff.send_bytes("/v1/import", "text/csv", list.into_bytes()).await.status.is_success());
    staff
        .post(
            DISPENSE,
            json!({ "patient": staff.patient().await, "code": super::batch_code(&gtin(1), "A1"), "amount": 1 }),
        )
        .await;
    staff.post("/v1/goods-in/1/correct", json!({ "lines": [{ "line": 1, "quantity": 40 }], "reason": "Typo" })).await;
    let line = json!({ "code": super::batch_code(&gtin(1), "Z9"), "quantity": 10 });
    staff.post("/v1/goods-in", json!({ "delivery_note": "D1", "lines": [line] })).await;
    staff.notice(&gtin(1), "Z9").await;
    assert_eq!((on_hand_and_usable(staff).await, staff.affected(&gtin(1), "Z9").await), ([490, 390], [0, 0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_paper_explains_a_count_although_its_box_was_scanned_since() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 10).await;
    let path = as_of_now(&node, DISPENSE);
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post("/v1/stocktakes/1/count", json!({ "batches": [with(line("A1", 9), "loose_units", 6)] })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    for (path, count) in [(DISPENSE, 6), (&path, 4)] {
        let code = pack_code(&gtin(1), "A1", "S1");
        staff.post(path, json!({ "patient": staff.patient().await, "code": code, "quantity": units(count) })).await;
    }
    assert_eq!(staff.amounts().await, "0 100 10 0 90 ?");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_count_that_an_earlier_release_approved_is_not_repeated_by_a_correction() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 50).await;
    let lost = staff.post("/v1/stock/write-off", json!({ "lines": [line("A1", 5)], "reason": "Wet" })).await;
    count(staff, None, &[("A1", 50)]).await;
    // Earlier releases have neither table.
    let counts = Table::<((MemberId, ProductCode, Lot), SiteId, u64), ()>::new("stock-count");
    let noted = Table::<(MemberId, u64), ()>::new("stocktake-noted");
    let remove = |tx: &Transaction<'_>| {
        counts.remove(tx, &counts.all(tx).keys().next().unwrap()?)?;
        noted.remove(tx, &noted.all(tx).keys().next().unwrap()?)
    };
    node.node.db().write(MemberId(HOSPITAL), remove).unwrap();
    let node = node.restarted().await.restarted().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.post("/v1/stock/reverse", json!({ "entry": lost["entries"][0]["number"], "reason": "Typo" })).await;
    assert_eq!(staff.amounts().await, "0 500 0 0 500 0");
}

pub(super) const COUNT: &str = "/v1/stocktakes/1/count";

pub(super) async fn approve(staff: Staff<'_>) {
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
}

fn add(quantity: u32) -> Value {
    json!({ "batches": [with(line("A1", quantity), "add", true)] })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_movement_between_two_parts_of_a_count_is_deducted_once() {
    // The two packs leave the first shelf or the second. In the last case, another one is missing.
    for (second, is_accepted) in [(8, true), (6, true), (5, false)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 20).await;
        staff.post("/v1/stocktakes", json!({})).await;
        staff.post(COUNT, add(12)).await;
        staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(2))).await;
        assert_eq!(staff.send(COUNT, &add(second)).await.status.is_success(), is_accepted);
        if !is_accepted {
            staff.post(COUNT, json!({ "batches": [line("A1", 17)] })).await;
        }
        approve(staff).await;
        assert_eq!(staff.balanced_units(&gtin(1)).await, if is_accepted { 180 } else { 170 }, "{second}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_count_that_is_asked_for_again_does_not_add_to_the_void_one() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 20).await;
    let late = as_of_now(&node, "/v1/goods-in");
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post(COUNT, add(23)).await;
    staff.post(&late, json!({ "lines": [{ "code": batch_code(&gtin(1), "B2"), "quantity": 3 }] })).await;
    assert_eq!(staff.get("/v1/stocktakes/1").await["differences"][0]["kind"], "not-counted");
    staff.post(COUNT, add(20)).await;
    approve(staff).await;
    assert_eq!(staff.balanced_units(&gtin(1)).await, 230);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_scan_of_a_returned_box_asks_for_its_quantity() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 2).await;
    let code = pack_code(&gtin(1), "A1", "S1");
    staff.receive(json!([{ "code": code }])).await;
    let given = staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
    staff.post(&format!("{DISPENSE}/return"), json!({ "dispensing": given["id"], "code": code })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    for is_released in [false, true] {
        if is_released {
            let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
            let release = format!("/v1/stock/holds/{}/release", hold.as_str().unwrap());
            staff.post(&release, json!({ "reason": "Sealed" })).await;
        }
        let result = staff.send(COUNT, &json!({ "scans": [code] })).await.json();
        assert_eq!(result["packs_scanned"], 0);
        assert!(result["rejected"][0].to_string().contains("booked by quantity"), "{result}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn held_units_stay_held_if_they_turn_up_in_a_scanned_box() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 1).await;
    let code = pack_code(&gtin(1), "A1", "S1");
    staff.receive(json!([{ "code": code }])).await;
    staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code, "amount": 6 })).await;
    staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [line("A1", 1)] })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    let batch = with(line("A1", 0), "loose_units", 7);
    staff.post(COUNT, json!({ "batches": [batch], "opened": [{ "code": code, "left": 7 }] })).await;
    approve(staff).await;
    assert_eq!(on_hand_and_usable(staff).await, [14, 4]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_code_of_a_returned_box_takes_its_own_units() {
    for (is_recorded, path) in [(true, "write-off"), (true, "return"), (false, "write-off")] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        stock_up(staff, 3).await;
        let (code, path) = (pack_code(&gtin(1), "A1", "S1"), format!("/v1/stock/{path}"));
        // A box from before a count is not put on the ledger.
        let dispense = if is_recorded { DISPENSE.into() } else { as_of_now(&node, DISPENSE) };
        if !is_recorded {
            count(staff, STORE, &[("A1", 2)]).await;
        }
        let given = staff.post(&dispense, json!({ "patient": staff.patient().await, "code": code })).await;
        let returned = json!({ "dispensing": given["id"], "code": code, "quantity": units(4) });
        staff.post(&format!("{DISPENSE}/return"), returned).await;
        let by_batch = staff.send(&path, &json!({ "reason": "Wet", "lines": [line("A1", 1)] })).await;
        assert_eq!((super::warnings(&by_batch), on_hand_and_usable(staff).await), ("part-on-hold", [14, 10]));
        let by_box =
            staff.send(&path, &json!({ "reason": "Opened", "lines": [{ "code": code, "quantity": 1 }] })).await;
        assert_eq!((super::warnings(&by_box), on_hand_and_usable(staff).await), ("", [10, 10]), "{}", by_box.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_with_a_surplus_is_one_box_in_a_recall_and_goes_back_with_it() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    stock_up(staff, 1).await;
    let code = pack_code(&gtin(1), "A1", "S1");
    staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code, "amount": 5 })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post(COUNT, json!({ "opened": [{ "code": code, "left": 7 }] })).await;
    approve(staff).await;
    let too_many = json!({ "patient": staff.patient().await, "code": code, "amount": 7 });
    let refusal = staff.send(DISPENSE, &too_many).await.text();
    assert!(refusal.contains("further units in this box: 2"), "{refusal}");
    let amounts = staff.amounts().await;
    staff.post("/v1/packs/sample", json!([code])).await;
    assert_eq!(on_hand_and_usable(staff).await, [0, 0]);
    staff.post(&format!("/v1/packs/undo?kind={}", number::SAMPLE.0), json!([code])).await;
    assert_eq!((on_hand_and_usable(staff).await, staff.amounts().await), ([7, 7], amounts));
    staff.notice(&gtin(1), "A1").await;
    for expected in [[1, 0], [0, 1]] {
        let collection = staff.progress(&gtin(1), "A1").await["collection"].take();
        assert_eq!([&collection["uncollected"], &collection["collected"]], expected);
        staff.send("/v1/stock/holds", &json!({ "reason": "recall", "lines": [{ "code": code }] })).await;
    }
    staff.post("/v1/packs/return-outside?supplier=Example", json!([code])).await;
    assert_eq!(staff.get("/v1/stock/value?from=2020-01-01").await["sum"]["returns"]["amount"], "7.00");
    assert_eq!(staff.progress(&gtin(1), "A1").await["collection"]["collected"], 1);
}
