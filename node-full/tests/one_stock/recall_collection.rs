//! A recall's progress while stock leaves and doses are corrected.

use super::{
    HOSPITAL, Staff, batch_code,
    counts::{COUNT, approve},
    gtin,
    late::as_of_now,
    pack_code,
    prescriptions::{DISPENSE, packs, request, with},
    region,
    removals::removal,
    units, warnings,
};
use crate::test_node::TestNode;
use serde_json::{Value, json};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn removing_collected_stock_leaves_the_rest_uncollected() {
    let boxes = ["S1", "S2", "S3", "S4"].map(|serial| json!({ "code": pack_code(&gtin(1), "A1", serial) }));
    for route in ["/v1/stock/return", "/v1/stock/write-off"] {
        for lines in [json!([part(4)]), json!([part(1), part(3)]), json!(boxes)] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            staff.buy(&gtin(1), 10, "10").await;
            staff.notice(&gtin(1), "A1").await;
            staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": lines })).await;
            for (packs, uncollected) in [(3, 6), (2, 5)] {
                let removed = staff.send(route, &removal(&gtin(1), packs)).await;
                assert_eq!((removed.status.as_u16(), warnings(&removed)), (201, ""));
                let collection = staff.progress(&gtin(1), "A1").await["collection"].take();
                assert_eq!(
                    [&collection["uncollected"], &collection["collected"]],
                    [uncollected, 10 - uncollected],
                    "{lines}"
                );
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_is_corrected_into_a_recalled_batch_needs_a_new_call_and_shows_the_recall() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 5, "10").await;
    staff.receive(json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 5 }])).await;
    let held = json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 1 }]);
    staff.post("/v1/stock/holds", json!({ "reason": "documents", "lines": held })).await;
    let patient = staff.patient().await;
    let first = json!({ "patient": patient, "code": batch_code(&gtin(1), "A1"), "quantity": units(3) });
    let first = staff.post(DISPENSE, first).await;
    let code = format!("]d201{}21S1", gtin(1));
    let second = json!({ "patient": patient, "code": code, "lot": "B2", "quantity": units(4) });
    let second = staff.post(&as_of_now(&node, DISPENSE), second).await;
    staff.notice(&gtin(1), "A1").await;
    let list = async || staff.get(&format!("/v1/recalls/recipients?product={}&lot=A1", gtin(1))).await;
    staff.reach(&patient, &json!(format!("recall 1:{} A1", gtin(1)))).await;
    staff.post("/v1/dispensings/return", json!({ "dispensing": first["id"], "quantity": units(1) })).await;
    assert_eq!(list().await["totals"]["reached"], 1, "{}", list().await);
    assert_ne!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use");

    staff
        .post("/v1/dispensings/correct", json!({ "dispensing": second["id"], "lot": "A1", "reason": "Misread" }))
        .await;
    assert_eq!(list().await["totals"]["reached"], 0);
    assert_eq!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_whose_goods_may_have_left_blocks_but_does_not_count_as_collected() {
    let boxes = |serials: &[&str]| serials.iter().map(|it| scanned(it)).collect::<Value>();
    for (route, warning) in [("/v1/stock/return", "part-on-hold"), ("/v1/stock/write-off", "part-on-hold"), (MOVE, "")]
    {
        // The damaged packs, the packs that are collected, those that leave, and what is then set aside on the ward.
        for (damaged, collected, leaving, set_aside) in [
            (json!([part(5)]), 0, json!([part(5)]), 0),
            (json!([part(5)]), 0, json!([part(2)]), 3),
            (json!([part(5)]), 2, json!([part(3)]), 4),
            (json!([part(2), part(3)]), 0, json!([part(4)]), 1),
            (json!([part(5)]), 0, boxes(&["S1", "S2"]), 3),
            (boxes(&["S1", "S2", "S3", "S4", "S5"]), 0, json!([part(2)]), 3),
            (boxes(&["S1", "S2", "S3", "S4", "S5"]), 0, boxes(&["S6"]), 5),
        ] {
            let node = region().await;
            let staff = ward_with_ten_packs(&node).await;
            hold_on_ward(staff, "damaged", &damaged).await;
            staff.notice(&gtin(1), "A1").await;
            if collected > 0 {
                hold_on_ward(staff, "recall", &json!([part(collected)])).await;
            }
            let left = staff.send(route, &from_ward(route, &leaving)).await;
            let case = format!("{route} {damaged} {leaving}");
            assert_eq!(left.status, 201, "{case}");
            assert!(leaving[0]["lot"].is_string() || warnings(&left) == warning, "{case}");
            let [on_hand, held, aside] = packs_on_ward(staff).await;
            assert_eq!([held, aside], [5, set_aside], "{case}");

            let before = uncollected(staff).await;
            hold_on_ward(staff, "recall", &json!([part(on_hand - aside)])).await;
            let in_store = if route == MOVE { 10 - on_hand - collected } else { 0 };
            assert_eq!([before, uncollected(staff).await], [on_hand - aside + in_store, in_store], "{case}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_whose_goods_may_have_left_before_the_recall_does_not_count_as_collected() {
    for reason in ["damaged", "recall"] {
        for route in ["/v1/stock/return", "/v1/stock/write-off", MOVE] {
            for leaving in [json!([part(2)]), json!([scanned("S1"), scanned("S2")])] {
                let node = region().await;
                let staff = ward_with_ten_packs(&node).await;
                hold_on_ward(staff, reason, &json!([part(5)])).await;
                staff.post(route, from_ward(route, &leaving)).await;
                staff.notice(&gtin(1), "A1").await;
                let expected = ([8, 5, 3], if route == MOVE { 7 } else { 5 });
                let found = (packs_on_ward(staff).await, uncollected(staff).await);
                assert_eq!(found, expected, "{reason} {route} {leaving}");
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn held_packs_that_a_correction_may_have_taken_do_not_count_as_collected() {
    for is_recalled in [false, true] {
        for route in [None, Some("/v1/stock/write-off"), Some("/v1/stock/return")] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            let receipt = staff.buy(&gtin(1), 11, "10").await;
            let removed = staff.post(route.unwrap_or("/v1/stock/write-off"), removal(&gtin(1), 1)).await;
            staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [part(5)] })).await;
            if is_recalled {
                staff.notice(&gtin(1), "A1").await;
            }
            if route.is_some() {
                let entry = &removed["entries"][0]["number"];
                staff.post("/v1/stock/reverse", json!({ "entry": entry, "quantity": 4, "reason": "Typo" })).await;
            } else {
                staff.amend(&receipt, json!({ "quantity": 8 })).await;
            }
            if !is_recalled {
                staff.notice(&gtin(1), "A1").await;
            }
            assert_eq!(uncollected(staff).await, 5, "{route:?} {is_recalled}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_on_a_receipt_that_is_entered_again_or_split_does_not_count_as_collected() {
    for is_split in [false, true] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), 20, "10").await;
        staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [part(4)] })).await;
        if is_split {
            staff.amend(&receipt, json!({ "quantity": 16, "rest_lot": "B2" })).await;
        } else {
            staff.reverse(&receipt).await;
            staff.buy(&gtin(1), 16, "10").await;
        }
        staff.notice(&gtin(1), "A1").await;
        assert_eq!(uncollected(staff).await, 16, "{is_split}");
        staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": [part(16)] })).await;
        assert_eq!(uncollected(staff).await, 0, "{is_split}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_join_a_hold_on_everything_do_not_count_as_collected() {
    for holds in [&[("damaged", 4)][..], &[("damaged", 1), ("quality", 4)]] {
        for way in ["receipt", "late receipt", "write-off", "dose", "count"] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            let late = as_of_now(&node, "/v1/goods-in");
            let receipt = staff.buy(&gtin(1), if matches!(way, "write-off" | "dose") { 10 } else { 4 }, "10").await;
            let mistake = match way {
                "write-off" => staff.post("/v1/stock/write-off", removal(&gtin(1), 6)).await,
                "dose" => staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(6))).await,
                _ => Value::Null,
            };
            for (reason, packs) in holds {
                staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": [part(*packs)] })).await;
            }
            match way {
                "receipt" => staff.amend(&receipt, json!({ "quantity": 10 })).await,
                "late receipt" => staff.post(&late, json!({ "lines": [part(6)] })).await,
                "write-off" => {
                    let entry = &mistake["entries"][0]["number"];
                    staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await
                }
                "dose" => staff.post("/v1/dispensings/undo", json!({ "dispensing": mistake["id"] })).await,
                _ => staff.post(&staff.count_packs(&gtin(1), 10).await, json!({ "reason": "Monthly" })).await,
            };
            staff.notice(&gtin(1), "A1").await;
            assert_eq!(uncollected(staff).await, 6, "{way} {holds:?}");
            staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": [part(6)] })).await;
            assert_eq!(uncollected(staff).await, 0, "{way} {holds:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_reason_may_be_about_the_same_packs() {
    for (first, reason, second, set_aside) in [
        (part(5), "quality", part(5), 5),
        (part(2), "quality", part(5), 5),
        (part(5), "quality", scanned("S1"), 5),
        (scanned("S1"), "quality", part(3), 3),
        (scanned("S1"), "quality", scanned("S2"), 2),
        (part(5), "quality", part(10), 10),
        (part(5), "damaged", part(2), 7),
        (part(5), "recall", part(2), 7),
    ] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        hold_on_ward(staff, "damaged", &json!([first])).await;
        hold_on_ward(staff, reason, &json!([second])).await;
        staff.notice(&gtin(1), "A1").await;
        assert_eq!(uncollected(staff).await, 10 - set_aside, "{first} {reason} {second}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_on_a_location_without_a_quantity_collects_only_for_a_recall() {
    for (reason, expected) in [("quality", 10), ("recall", 0)] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        hold_on_ward(staff, reason, &json!([{ "code": batch_code(&gtin(1), "A1") }])).await;
        staff.notice(&gtin(1), "A1").await;
        assert_eq!(uncollected(staff).await, expected, "{reason}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_on_everything_does_not_collect_packs_in_place_of_those_that_had_left() {
    for route in [DISPENSE, MOVE] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let late = as_of_now(&node, route);
        tokio::time::sleep(Duration::from_millis(5)).await;
        hold_on_ward(staff, "quality", &json!([part(10)])).await;
        if route == MOVE {
            staff.post(&late, from_ward(MOVE, &under_hold(staff, "quality", 3).await)).await;
        } else {
            staff.receive(json!([with(part(3), "location", "ICU")])).await;
            let dose = request(&staff.patient().await, &gtin(1), packs(3));
            staff.post(&late, with(with(dose, "lot", "A1"), "location", "ICU")).await;
        }
        staff.notice(&gtin(1), "A1").await;
        assert_eq!(uncollected(staff).await, 3, "{route}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lowered_receipt_leaves_nothing_to_collect_if_everything_was_set_aside() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = staff.buy(&gtin(1), 10, "10").await;
    staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [part(10)] })).await;
    staff.amend(&receipt, json!({ "quantity": 7 })).await;
    staff.notice(&gtin(1), "A1").await;
    assert_eq!(uncollected(staff).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_move_may_have_taken_the_packs_that_were_on_hold_by_then() {
    for is_held_first in [false, true] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let earlier = as_of_now(&node, MOVE);
        tokio::time::sleep(Duration::from_millis(5)).await;
        hold_on_ward(staff, "damaged", &json!([part(5)])).await;
        let late = if is_held_first { as_of_now(&node, MOVE) } else { earlier };
        staff.post(&late, from_ward(MOVE, &json!([part(2)]))).await;
        assert_eq!(packs_on_ward(staff).await, [8, 5, if is_held_first { 3 } else { 5 }]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn held_packs_may_be_missing_in_a_count_but_are_never_issued() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [part(5)] })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post(COUNT, json!({ "batches": [{ "product": gtin(1), "lot": "A1", "quantity": 8 }] })).await;
    approve(staff).await;
    staff.post(MOVE, json!({ "to": "ICU", "lines": [part(2)] })).await;
    staff.notice(&gtin(1), "A1").await;
    assert_eq!(uncollected(staff).await, 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_are_collected_before_any_recall_stay_blocked_when_others_leave() {
    let node = region().await;
    let staff = ward_with_ten_packs(&node).await;
    hold_on_ward(staff, "recall", &json!([part(5)])).await;
    hold_on_ward(staff, "temperature", &json!([part(2)])).await;
    let route = "/v1/stock/write-off";
    staff.post(route, from_ward(route, &under_hold(staff, "temperature", 2).await)).await;
    assert_eq!(packs_on_ward(staff).await, [8, 5, 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn collected_stock_leaves_first_by_scan_and_by_move() {
    for route in ["/v1/stock/return", MOVE] {
        for leaving in [json!([part(2)]), json!([scanned("S1"), scanned("S2")])] {
            let node = region().await;
            let staff = ward_with_ten_packs(&node).await;
            staff.notice(&gtin(1), "A1").await;
            hold_on_ward(staff, "recall", &json!([part(4)])).await;
            staff.post(route, from_ward(route, &leaving)).await;
            assert_eq!((packs_on_ward(staff).await, uncollected(staff).await), ([8, 2, 2], 6), "{route} {leaving}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_move_to_the_store_says_how_to_name_the_hold() {
    let node = region().await;
    let staff = ward_with_ten_packs(&node).await;
    hold_on_ward(staff, "damaged", &json!([part(5)])).await;
    let refused = staff.send(MOVE, &from_ward(MOVE, &json!([part(6)]))).await;
    assert!(refused.text().contains("--hold"), "{}", refused.text());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_is_repeated_without_its_hold_warns_and_its_reversal_is_not_collected() {
    for route in ["/v1/stock/return", "/v1/stock/write-off"] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        staff.notice(&gtin(1), "A1").await;
        hold_on_ward(staff, "recall", &json!([part(5)])).await;
        staff.post(route, from_ward(route, &under_hold(staff, "recall", 5).await)).await;
        let repeat = staff.send(route, &from_ward(route, &json!([part(5)]))).await;
        assert_eq!(warnings(&repeat), "repeated-entry");
        let entry = &repeat.json()["entries"][0]["number"];
        staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Entered twice" })).await;
        assert_eq!((packs_on_ward(staff).await, uncollected(staff).await), ([5, 5, 0], 5));
        for (lines, rest) in [(part(2), 3), (scanned("S1"), 2), (part(2), 0)] {
            hold_on_ward(staff, "recall", &json!([lines])).await;
            assert_eq!(uncollected(staff).await, rest);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn removing_from_a_hold_on_everything_leaves_the_shelf_uncollected() {
    let node = region().await;
    let staff = ward_with_ten_packs(&node).await;
    hold_on_ward(staff, "temperature", &json!([part(10)])).await;
    staff.notice(&gtin(1), "A1").await;
    hold_on_ward(staff, "recall", &json!([part(5)])).await;
    let route = "/v1/stock/return";
    staff.post(route, from_ward(route, &under_hold(staff, "temperature", 5).await)).await;
    assert_eq!((packs_on_ward(staff).await, uncollected(staff).await), ([5, 5, 0], 5));
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_that_exceed_the_stock_move_to_the_store_and_still_cover_it() {
    for (order, to_collect) in [
        ([("damaged", 2), ("recall", 7)], [0, 0]),
        ([("recall", 7), ("damaged", 2)], [0, 0]),
        ([("damaged", 2), ("quality", 7)], [1, 1]),
        // The eight packs may include the damaged two, so only six count as collected.
        ([("quality", 8), ("damaged", 1)], [3, 3]),
    ] {
        let (other, _) = order.into_iter().find(|(reason, _)| *reason != "damaged").unwrap();
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let late = as_of_now(&node, DISPENSE);
        hold_on_ward(staff, "damaged", &json!([part(2)])).await;
        staff.notice(&gtin(1), "A1").await;
        hold_on_ward(staff, other, &json!([part(8)])).await;
        let (patient, code) = (staff.patient().await, batch_code(&gtin(1), "A1"));
        staff.post(&late, json!({ "patient": patient, "code": code, "quantity": units(10), "location": "ICU" })).await;
        let mut found = Vec::new();
        for (reason, packs) in order {
            staff.post(MOVE, from_ward(MOVE, &under_hold(staff, reason, packs).await)).await;
            found.push(uncollected(staff).await);
        }
        assert_eq!(found, to_collect, "{order:?}");
        let balances = staff.get("/v1/stock/counted").await["balances"].take();
        assert_eq!((balances.as_array().unwrap().len(), &balances[0]["held"]["value"]), (1, &json!(90)));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn moving_holds_that_exceed_the_stock_lists_no_pack_twice() {
    for reason in ["recall", "damaged"] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let late = as_of_now(&node, DISPENSE);
        staff.notice(&gtin(1), "A1").await;
        hold_on_ward(staff, reason, &json!([part(6), part(4)])).await;
        let (patient, code) = (staff.patient().await, batch_code(&gtin(1), "A1"));
        staff.post(&late, json!({ "patient": patient, "code": code, "quantity": units(10), "location": "ICU" })).await;
        while let Some(hold) = ward_hold(staff, reason).await {
            let line = with(part(hold["quantity"]["value"].as_u64().unwrap() / 10), "hold", hold["id"].clone());
            staff.post(MOVE, from_ward(MOVE, &json!([line]))).await;
        }
        let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
        let held = holds.as_array().unwrap().iter().filter_map(|it| it["quantity"]["value"].as_u64());
        assert_eq!((held.sum::<u64>(), uncollected(staff).await), (90, 0), "{reason}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_that_may_have_moved_along_sets_aside_only_the_packs_that_cannot_have_stayed() {
    for (holds, moved, in_store) in [
        (&[("damaged", 3)][..], 7, 0),
        (&[("damaged", 3)], 9, 2),
        (&[("damaged", 3)], 10, 3),
        (&[("recall", 3), ("damaged", 7)], 1, 0),
        (&[("recall", 10)], 4, 4),
    ] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        for (reason, packs) in holds.iter().chain(&[("temperature", 10)]) {
            hold_on_ward(staff, reason, &json!([part(*packs)])).await;
        }
        staff.post(MOVE, from_ward(MOVE, &under_hold(staff, "temperature", moved).await)).await;
        let store = staff.get("/v1/stock/counted?location=Store").await["balances"][0].take();
        assert_eq!(store["set_aside"]["value"], in_store * 10, "{holds:?} {moved}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_release_leaves_no_hold_collected_whose_packs_may_have_left() {
    let route = "/v1/stock/write-off";
    // The packs under the hold that is released, those written off, and whether they name it.
    for (held, removed, is_named) in [(5, 0, false), (10, 0, false), (5, 3, false), (10, 3, false), (10, 3, true)] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let mut holds = [("quality", held), ("recall", 3)];
        holds.rotate_left(usize::from(held == 10));
        for (reason, packs) in holds {
            hold_on_ward(staff, reason, &json!([part(packs)])).await;
        }
        if removed > 0 {
            let lines = if is_named { under_hold(staff, "quality", removed).await } else { json!([part(removed)]) };
            staff.post(route, from_ward(route, &lines)).await;
        }
        release(staff, "quality").await;
        staff.notice(&gtin(1), "A1").await;
        // The three collected packs are still there, or they are the ones that were written off.
        assert_eq!(uncollected(staff).await, 7, "{held} {removed} {is_named}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_that_outgrows_the_one_around_it_blocks_all_of_its_packs() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = staff.buy(&gtin(1), 15, "10").await;
    let everything = [json!({ "code": batch_code(&gtin(1), "A1"), "location": "Store" })];
    staff.post("/v1/stock/holds", json!({ "reason": "temperature", "lines": everything })).await;
    staff.amend(&receipt, json!({ "quantity": 12 })).await;
    staff.post("/v1/stock/holds", json!({ "reason": "quality", "lines": everything })).await;
    let entry = staff.post("/v1/stock/write-off", removal(&gtin(1), 2)).await["entries"][0]["number"].take();
    staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
    assert_eq!(staff.get("/v1/stock/counted").await["balances"][0]["held"]["value"], 120);
    staff.notice(&gtin(1), "A1").await;
    staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": [part(5), part(7)] })).await;
    assert_eq!(uncollected(staff).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reversed_removal_brings_back_every_reason_for_a_hold() {
    for route in ["/v1/stock/write-off", "/v1/stock/return"] {
        for named in [None, Some("damaged"), Some("temperature")] {
            let node = region().await;
            let staff = ward_with_ten_packs(&node).await;
            hold_on_ward(staff, "temperature", &json!([part(10)])).await;
            hold_on_ward(staff, "damaged", &json!([part(3)])).await;
            let lines = match named {
                Some(reason) => under_hold(staff, reason, 3).await,
                None => json!([part(3)]),
            };
            let entry = staff.post(route, from_ward(route, &lines)).await["entries"][0]["number"].take();
            staff.post("/v1/stock/reverse", json!({ "entry": entry, "quantity": 1, "reason": "Typo" })).await;
            release(staff, "inspection").await;
            release(staff, "damaged").await;
            assert_eq!(packs_on_ward(staff).await, [9, 9, 0], "{route} {named:?}");
            release(staff, "temperature").await;
            assert_eq!(packs_on_ward(staff).await, [9, 0, 0], "{route} {named:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_were_off_the_books_join_a_temperature_hold_whose_other_packs_have_left() {
    let write_off = "/v1/stock/write-off";
    for mistake in [write_off, DISPENSE] {
        for (route, held) in [(Some(MOVE), 4), (Some(write_off), 4), (None, 0)] {
            let node = region().await;
            let staff = ward_with_ten_packs(&node).await;
            let dose = with(request(&staff.patient().await, &gtin(1), packs(4)), "location", "ICU");
            let body = if mistake == DISPENSE { dose } else { from_ward(mistake, &json!([part(4)])) };
            let booked = staff.post(mistake, body).await;
            hold_on_ward(staff, "temperature", &json!([{ "code": batch_code(&gtin(1), "A1") }])).await;
            match route {
                Some(route) => {
                    drop(staff.post(route, from_ward(route, &under_hold(staff, "temperature", 6).await)).await)
                }
                None => release(staff, "temperature").await,
            }
            if mistake == DISPENSE {
                staff.post("/v1/dispensings/undo", json!({ "dispensing": booked["id"] })).await;
            } else {
                let entry = &booked["entries"][0]["number"];
                staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
                release(staff, "inspection").await;
            }
            assert_eq!(packs_on_ward(staff).await[1..], [held, 0], "{mistake} {route:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dose_that_is_undone_into_the_store_gets_the_holds_on_everything_of_its_ward() {
    for (reason, is_moved) in [("quality", false), ("temperature", false), ("temperature", true)] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        let dose = with(request(&staff.patient().await, &gtin(1), packs(4)), "location", "ICU");
        let id = staff.post(DISPENSE, dose).await["id"].take();
        hold_on_ward(staff, reason, &json!([{ "code": batch_code(&gtin(1), "A1") }])).await;
        if is_moved {
            staff.post(MOVE, from_ward(MOVE, &under_hold(staff, reason, 6).await)).await;
        }
        staff.receive(json!([part(5)])).await;
        staff.post("/v1/dispensings/undo", json!({ "dispensing": id, "location": "Store" })).await;
        assert_eq!(staff.units(&gtin(1), "usable").await, 50, "{reason} {is_moved}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_on_different_packs_come_back_on_different_packs() {
    let node = region().await;
    let staff = ward_with_ten_packs(&node).await;
    hold_on_ward(staff, "damaged", &json!([scanned("S1"), part(2)])).await;
    hold_on_ward(staff, "documents", &json!([part(4)])).await;
    let route = "/v1/stock/write-off";
    let entry = staff.post(route, from_ward(route, &json!([part(10)]))).await["entries"][0]["number"].take();
    staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
    release(staff, "inspection").await;
    assert_eq!(packs_on_ward(staff).await, [10, 7, 0]);
    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
    assert!(holds.as_array().unwrap().iter().any(|it| it["serial"] == "S1"), "{holds}");
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_may_come_from_a_blocked_shelf_take_its_hold_to_the_store() {
    for reason in ["temperature", "quality"] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        hold_on_ward(staff, reason, &json!([{ "code": batch_code(&gtin(1), "A1") }])).await;
        staff.receive(json!([part(5), with(part(5), "location", "ICU")])).await;
        hold_on_ward(staff, "damaged", &json!([part(3)])).await;
        staff.post(MOVE, from_ward(MOVE, &under_hold(staff, "damaged", 3).await)).await;
        let held = async || staff.get("/v1/stock/counted?location=Store").await["balances"][0]["held"]["value"].take();
        assert_eq!(held().await, 30, "{reason}");
        release(staff, "damaged").await;
        assert_eq!(held().await, 30, "{reason}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_names_a_mixed_batch_while_that_has_stock() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 6, "10").await;
    let receipt = staff.buy(&gtin(1), 5, "10").await;
    staff.amend(&receipt, json!({ "lot": "B2" })).await;
    staff.notice(&gtin(1), "B2").await;
    assert_eq!(staff.progress(&gtin(1), "B2").await["disputed_lots"], json!(["A1"]));
    staff.post("/v1/stock/return", removal(&gtin(1), 6)).await;
    assert!(staff.progress(&gtin(1), "B2").await["disputed_lots"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_are_collected_again_may_leave_under_either_hold() {
    let route = "/v1/stock/return";
    for reason in ["inspection", "recall"] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        staff.notice(&gtin(1), "A1").await;
        hold_on_ward(staff, "recall", &json!([part(5)])).await;
        let entry = staff.post(route, from_ward(route, &json!([part(2)]))).await["entries"][0]["number"].take();
        staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Not sent" })).await;
        hold_on_ward(staff, "recall", &json!([part(2)])).await;
        staff.post(route, from_ward(route, &under_hold(staff, reason, 2).await)).await;
        assert_eq!((packs_on_ward(staff).await[2], uncollected(staff).await), (3, 5), "{reason}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_is_repeated_from_a_like_hold_warns() {
    let route = "/v1/stock/return";
    for reason in ["damaged", "recall"] {
        let node = region().await;
        let staff = ward_with_ten_packs(&node).await;
        hold_on_ward(staff, reason, &json!([part(3), part(3)])).await;
        for warning in ["", "repeated-entry"] {
            let returned = staff.send(route, &from_ward(route, &under_hold(staff, reason, 3).await)).await;
            assert_eq!((returned.status.as_u16(), warnings(&returned)), (201, warning), "{reason}");
        }
    }
}

/// Ends every hold for `reason`.
async fn release(staff: Staff<'_>, reason: &str) {
    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
    for hold in holds.as_array().unwrap().iter().filter(|it| it["reason"] == reason) {
        let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
        staff.post(&path, json!({ "reason": "Fit" })).await;
    }
}

/// Returns a line of packs under the ward's oldest hold for `reason`.
async fn under_hold(staff: Staff<'_>, reason: &str, packs: u64) -> Value {
    json!([with(part(packs), "hold", ward_hold(staff, reason).await.unwrap()["id"].clone())])
}

async fn ward_hold(staff: Staff<'_>, reason: &str) -> Option<Value> {
    let ward = staff.get("/v1/stock/counted?location=ICU").await["balances"].get(0)?["site"].clone();
    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
    holds.as_array().unwrap().iter().find(|it| it["reason"] == reason && it["site"] == ward).cloned()
}

pub(super) fn part(packs: u64) -> Value {
    json!({ "code": batch_code(&gtin(1), "A1"), "quantity": packs })
}

fn scanned(serial: &str) -> Value {
    json!({ "code": pack_code(&gtin(1), "A1", serial), "lot": "A1", "quantity": 1 })
}

async fn ward_with_ten_packs(node: &TestNode) -> Staff<'_> {
    let staff = Staff::of(node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    staff.post(MOVE, json!({ "to": "ICU", "lines": [part(10)] })).await;
    staff
}

async fn hold_on_ward(staff: Staff<'_>, reason: &str, lines: &Value) {
    let mut lines = lines.as_array().unwrap().clone();
    lines.iter_mut().for_each(|line| line["location"] = "ICU".into());
    staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": lines })).await;
}

fn from_ward(route: &str, lines: &Value) -> Value {
    if route == MOVE {
        return json!({ "from": "ICU", "lines": lines });
    }
    json!({ "location": "ICU", "reason": "Recall", "lines": lines })
}

/// Returns the packs on hand, on hold and set aside.
async fn packs_on_ward(staff: Staff<'_>) -> [u64; 3] {
    let balance = staff.get("/v1/stock/counted?location=ICU").await["balances"][0].take();
    ["on_hand", "held", "set_aside"].map(|name| balance[name]["value"].as_u64().unwrap() / 10)
}

pub(super) async fn uncollected(staff: Staff<'_>) -> u64 {
    staff.progress(&gtin(1), "A1").await["collection"]["uncollected"].as_u64().unwrap()
}

pub(super) const MOVE: &str = "/v1/stock/move";
