//! Tests how answers match an item against the restricted batches of its product.

use medproof_core::{
    answer::{Change, Tone},
    leaf::State,
};
use medproof_tests::{
    answers::{Device, batch_code, expect, pack_code, product_barcode},
    liar::NodeBehaviour,
    stock::LOT,
};

fn with_recorded_products() -> Device {
    let mut device = Device::default();
    [1, 2].into_iter().for_each(|n| device.world.record_product(n, State::Active));
    device
}

/// Restricts as many other batches as the product's leaf can list.
fn fill_list(device: &mut Device) {
    let numbers: Vec<_> = (100..140).map(|number| format!("X{number}")).collect();
    device.world.record_lots(2, &Vec::from_iter(numbers.iter().map(|number| (number.as_str(), State::Recalled))));
}

#[test]
fn every_measure_under_every_spelling_reaches_a_scanned_or_saved_item() {
    for scan in [pack_code(2, "GIVEN-OUT"), batch_code(2, LOT), format!("{}/21/ELSEWHERE", batch_code(2, LOT))] {
        for (number, tone) in
            [("lot-7a", Tone::Bad), ("LOT7A", Tone::Warn), ("L0T-07A", Tone::Warn), ("LOT-7A-2", Tone::Warn)]
        {
            for (state, change) in [(State::Recalled, Change::Recalled), (State::Locked, Change::Blocked)] {
                let context = format!("{scan} {number} {state:?}");
                let mut device = with_recorded_products();
                device.world.record_lots(2, &[("LOT-7B", state)]);
                let calm = device.check(&scan, None).tone;
                assert!(calm > Tone::CannotTell, "{context}");
                device.world.record_lots(2, &[(number, state)]);
                assert_eq!((device.recheck().tone, device.reports[0].change), (tone, Some(change)), "{context}");

                device.memory = None;
                assert_eq!(device.check_many(std::slice::from_ref(&scan), None).tone, tone, "{context}");
                device.memory = None;
                device.failing = Some("lots=");
                assert_eq!(device.check(&scan, None).tone, tone, "{context}");
                device.node = None;
                assert_eq!(device.recheck().tone, tone, "{context}");

                (device.node, device.failing) = (Some(NodeBehaviour::Honest), None);
                device.world.record_lots(2, &[(number, State::Active)]);
                assert_eq!(device.check(&scan, None).tone, calm, "{context}");
            }
        }
    }
}

#[test]
fn a_recall_outlasts_its_entry_in_the_products_list() {
    let mut device = with_recorded_products();
    device.world.record_lots(2, &[("lot-7a", State::Recalled)]);
    assert_eq!(device.check(&pack_code(2, "GIVEN-OUT"), None).tone, Tone::Bad);
    fill_list(&mut device);
    assert_eq!(device.check(&pack_code(2, "GIVEN-OUT"), None).tone, Tone::Bad);
}

#[test]
fn a_full_list_clears_nothing_unless_a_node_adds_the_rest() {
    let mut device = with_recorded_products();
    fill_list(&mut device);
    for scan in [pack_code(2, "GIVEN-OUT"), format!("{}/21/ELSEWHERE", batch_code(2, LOT))] {
        device.failing = None;
        assert!(device.check(&scan, None).tone > Tone::CannotTell);
        device.failing = Some("lots=");
        expect(&device.check(&scan, None), Tone::CannotTell, "The list of recalled batches could not be checked.");
    }
}

#[test]
fn a_manufacturers_similar_numbers_are_different_batches() {
    let mut device = Device::default();
    assert_eq!(device.check(&batch_code(1, "LOT-RECALLED"), None).tone, Tone::Bad);
    device.world.set_named_lot(1, "LOTRECALLED", State::Active);
    assert_eq!(device.check(&batch_code(1, "LOTRECALLED"), None).tone, Tone::Note);
    assert_eq!(device.recheck().tone, Tone::Note);
}

#[test]
fn an_old_proof_does_not_say_that_a_medicine_is_unregistered() {
    let mut device = Device::default();
    assert_eq!(device.check(&product_barcode(9), None).tone, Tone::Unknown);
    device.node = None;
    expect(&device.recheck(), Tone::CannotTell, "No recall was recorded here when last checked");

    let mut device = Device::default();
    device.world.now_ms += 30 * 86_400_000;
    let answer = device.check(&pack_code(9, "S1"), None);
    expect(&answer, Tone::CannotTell, "This answer is too old");
    assert!(answer.next.expect("a next step").text.contains("date and time"));
}

#[test]
fn without_a_list_the_end_of_a_report_is_no_lifting_for_a_saved_batch() {
    let mut device = Device::default();
    device.check(&batch_code(2, LOT), None);
    device.world.report_lot(2);
    assert_eq!((device.recheck().tone, device.reports[0].change), (Tone::Warn, Some(Change::Recalled)));
    device.world.set_lot(2, State::Active);
    for _ in 0..2 {
        expect(&device.recheck(), Tone::Warn, "A recall notice may still apply to this pack");
        assert_eq!(device.reports[0].change, None);
    }
    device.world.set_lot(2, State::Recalled);
    assert_eq!(device.recheck().tone, Tone::Bad);
    device.world.set_lot(2, State::Active);
    assert_eq!((device.recheck().tone, device.reports[0].change), (Tone::Note, Some(Change::Lifted)));
}

#[test]
fn a_complete_list_replaces_the_lookup_that_names_product_and_batch() {
    for scan in [pack_code(1, "GIVEN-OUT"), product_barcode(2)] {
        let mut device = with_recorded_products();
        device.world.record_lots(1, &[("X100", State::Recalled)]);
        let tone = device.check(&scan, None).tone;
        let names_lots = |device: &Device| device.sent.iter().any(|request| request.contains("lots="));
        assert!(tone == Tone::Note && names_lots(&device), "{scan}");
        device.world.chains.now.ledger.start_safety_list();
        device.world.wait(1);
        assert_eq!((device.recheck().tone, names_lots(&device)), (tone, false), "{scan}");
        device.world.wait(1);
        device.failing = Some("slices=");
        assert_eq!((device.recheck().tone, names_lots(&device)), (Tone::CannotTell, true), "{scan}");
    }
}
