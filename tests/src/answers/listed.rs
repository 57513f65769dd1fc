//! The answer vectors for a chain with a safety list. They use product 2, which has no buckets.

use super::{
    Device, World, batch_code, expect, pack_code,
    texts::{BATCH_ONLY, NO_RECALL, RECALLED},
};
use crate::{
    liar::{ChainSnapshot, NodeBehaviour},
    safety::recall,
    stock::{LOT, product_code},
    succession::PAPER,
};
use medproof_core::{
    answer::{
        Assessment, Change, ChoiceKind,
        Tone::{Bad, CannotTell, Note, Ok, Warn},
    },
    header::UnixMillis,
    identity::Lot,
    leaf::{SafetyEntry, SafetyScope, SafetySource, SafetyStatus, State},
    safety::SafetyProof,
    verdict::Purpose::{Buyer, Holder},
};

pub(super) fn range_and_lifting(device: &mut Device) {
    const CLEAR: &str = "No recall for this batch.";
    activate(&mut device.world);
    device.world.set_named_lot(2, "K15", State::Active);
    device.world.set_named_lot(2, "K21", State::Active);
    publish(&mut device.world, range_order(2), SafetyStatus::Active);
    expect(&device.check(&batch_code(2, "K21"), None), Note, CLEAR);
    expect(&device.check(&batch_code(2, "K15"), None), Bad, RECALLED);
    publish(&mut device.world, range_order(2), SafetyStatus::Lifted);
    expect(&device.recheck(), Note, CLEAR);
    assert_eq!(device.reports[0].change, Some(Change::Lifted));
}

pub(super) fn lies(device: &mut Device) {
    const UNCHECKED: &str = "The list of recalled batches could not be checked.";
    let buy = |device: &mut Device| device.check(&pack_code(2, "1001"), Some(Buyer));
    let before_activation = prove_slice(&device.world.chains.now);
    activate(&mut device.world);
    publish(&mut device.world, recall(2, "B1"), SafetyStatus::Active);
    expect(&buy(device), Ok, NO_RECALL);
    let old = prove_slice(&device.world.chains.now);

    // Only the list has this order, so the pack's own proof stays good.
    let order = recall(2, LOT);
    publish(&mut device.world, order.clone(), SafetyStatus::Active);
    let honest = prove_slice(&device.world.chains.now);
    let mut forged = device.world.chains.now.clone();
    let path = forged.ledger.paths().safety_entry(&order.key);
    forged.ledger.remove(&path);
    let without_entry = SafetyProof { parts: prove_slice(&forged).parts, ..honest.clone() };
    let without_slice = SafetyProof { parts: Vec::new(), ..honest };
    for lie in [without_entry, without_slice, old, before_activation] {
        device.world.chains.forged_list = Some(lie);
        expect(&buy(device), CannotTell, UNCHECKED);
    }
    device.world.chains.forged_list = None;
    // A node of an older release does not know the route.
    device.world.chains.now.ledger.rules_version = 4;
    expect(&buy(device), CannotTell, UNCHECKED);
    device.world.chains.now.ledger.rules_version = 5;
    expect(&buy(device), Bad, "Recalled. Do not buy this pack.");
}

pub(super) fn offline(device: &mut Device) {
    let unseen = |lot: &str| format!("{}/21/UNSEEN", batch_code(9, lot));
    activate(&mut device.world);
    publish(&mut device.world, range_order(9), SafetyStatus::Active);
    save_own_pack(device);
    device.node = None;
    expect(&device.check(&unseen("K15"), None), CannotTell, "No server answered");
    device.node = Some(NodeBehaviour::Honest);
    save_own_pack(device);
    expect(&device.recheck(), Note, BATCH_ONLY);
    device.node = None;
    expect(&device.check(&unseen("K15"), None), Bad, RECALLED);
    let answer = device.check(&unseen("K21"), None);
    expect(&answer, CannotTell, "No server answered");
    assert!(answer.lines.concat().contains("had nothing for this code"), "{:?}", answer.lines);
}

/// The device sees the notice after the last retained block, and looks again only after its withdrawal.
pub(super) fn withdrawn_after_recovery(device: &mut Device) {
    activate(&mut device.world);
    report(&mut device.world, State::Recalled);
    let backup = device.world.run_alone();
    device.world.wait(1);
    expect(&check_own_pack(device), Bad, RECALLED);
    device.world.recover(&backup, "second", PAPER);
    device.world.set_pack(2, "GIVEN-OUT", State::Dispensed);
    end_report(&mut device.world, SafetyStatus::Lifted);
    expect(&check_own_pack(device), Note, NO_RECALL);
}

pub(super) fn lost_report(device: &mut Device) {
    activate(&mut device.world);
    let backup = device.world.run_alone();
    report(&mut device.world, State::Recalled);
    expect(&check_own_pack(device), Bad, RECALLED);
    device.world.recover(&backup, "second", PAPER);
    expect(&check_own_pack(device), Bad, RECALLED);
    end_report(&mut device.world, SafetyStatus::Lifted);
    expect(&check_own_pack(device), Note, NO_RECALL);
}

pub(super) fn missed_dismissal(device: &mut Device) {
    activate(&mut device.world);
    // The first report is another hospital's. The second marks this pack.
    for pack_state in [State::Dispensed, State::Recalled] {
        save_own_pack(device);
        expect(&device.recheck(), Note, BATCH_ONLY);
        report(&mut device.world, pack_state);
        end_report(&mut device.world, SafetyStatus::Dismissed);
        for change in [Some(Change::Recalled), None] {
            expect(&device.recheck(), Warn, "A hospital's warning may still apply");
            assert_eq!(device.reports[0].change, change);
        }
    }
    expect(&check_own_pack(device), Bad, RECALLED);
}

fn check_own_pack(device: &mut Device) -> Assessment {
    device.check(&pack_code(2, "GIVEN-OUT"), Some(Holder))
}

fn save_own_pack(device: &mut Device) {
    expect(&check_own_pack(device), Note, NO_RECALL);
    expect(&device.reply(ChoiceKind::Yes), Ok, NO_RECALL);
}

fn activate(world: &mut World) {
    world.chains.now.ledger.start_safety_list();
    world.wait(1);
}

pub(super) fn publish(world: &mut World, entry: SafetyEntry, status: SafetyStatus) {
    let changed = UnixMillis(world.now_ms + 60_000);
    world.chains.now.ledger.put_safety_entry(SafetyEntry { status, changed, ..entry });
    world.wait(1);
}

fn report(world: &mut World, pack_state: State) {
    world.set_pack(2, "GIVEN-OUT", pack_state);
    world.report_lot(2);
    publish(world, lot_report(), SafetyStatus::Active);
}

fn end_report(world: &mut World, status: SafetyStatus) {
    world.set_lot(2, State::Active);
    publish(world, lot_report(), status);
}

fn prove_slice(ChainSnapshot { ledger, block }: &ChainSnapshot) -> SafetyProof {
    ledger.prove_safety_list(block, &[ledger.paths().safety_slice(&product_code(2))], usize::MAX)
}

fn range_order(n: u32) -> SafetyEntry {
    let [first, last] = ["K10", "K20"].map(|lot| Lot::new(lot).expect("a lot"));
    let mut entry = recall(n, LOT);
    entry.key.scope = SafetyScope::Range(first, last);
    entry
}

fn lot_report() -> SafetyEntry {
    let mut entry = SafetyEntry { causes: 1 << 2, ..recall(2, LOT) };
    entry.key.source = SafetySource::Report;
    entry
}
