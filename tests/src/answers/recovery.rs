//! The answer vectors for a recovered chain, honest or not.

use super::{
    Device, World, batch_code, expect, pack_code,
    texts::{NO_RECALL, RECALLED},
};
use crate::{
    ledger::TestValidators,
    liar::{LyingNodeChains, RecallOrder},
    stock::{self, LOT, product_code},
    succession::{PAPER, THIEF},
};
use medproof_core::{
    answer::Tone::{self, Bad, CannotTell, Note, Ok, Warn},
    leaf::State,
    succession::SuccessionStep,
    verdict::Purpose::Buyer,
};

const NEEDS_UPDATE: &str = "Could not be checked: this app or page needs an update";

impl World {
    /// Hands the chain over to one validator with a recovery key, and returns a backup.
    pub(super) fn run_alone(&mut self) -> LyingNodeChains {
        let ledger = &mut self.chains.now.ledger;
        self.chains.recovery.hand_overs = vec![ledger.hand_over(1, TestValidators::new("alone", &[1]))];
        self.chains.recovery.commitment = Some(ledger.commitment(PAPER));
        self.wait(1);
        self.chains.clone()
    }

    /// Goes back to `backup`, and starts a successor chain that `recovery_key` signs.
    pub(super) fn recover(&mut self, backup: &LyingNodeChains, validator: &str, recovery_key: &str) {
        self.chains = backup.clone();
        let LyingNodeChains { now, recovery, .. } = &mut self.chains;
        let succession = now.ledger.succeed(recovery.steps.len() as u32 + 1, validator, recovery_key);
        recovery.steps.push(SuccessionStep { hand_overs: recovery.hand_overs.split_off(0), succession });
        recovery.commitment = Some(now.ledger.commitment(recovery_key));
        self.wait(1);
    }

    /// Lifts the recall of the default lot of product 2 by an event.
    fn lift(&mut self) {
        let lifting = RecallOrder::append_lifting(&mut self.chains.now.ledger, (product_code(2), stock::lot().lot));
        self.chains.recovery.lifting = Some(lifting);
        self.set_lot(2, State::Active);
    }
}

#[track_caller]
fn buy(device: &mut Device, tone: Tone, headline: &str) {
    expect(&device.check(&pack_code(2, "1001"), Some(Buyer)), tone, headline);
}

pub(super) fn followed(device: &mut Device) {
    let backup = device.world.run_alone();
    (0..5).for_each(|_| device.world.wait(1));
    buy(device, Ok, NO_RECALL);
    device.world.recover(&backup, "second", PAPER);
    buy(device, Ok, NO_RECALL);
    device.world.set_lot(2, State::Recalled);
    expect(&device.recheck(), Bad, RECALLED);
    device.world.set_lot(2, State::Active);
    buy(device, Ok, NO_RECALL);
}

pub(super) fn lost_recall(device: &mut Device) {
    // The node keeps offering this lifting of an earlier recall.
    device.world.lift();
    let backup = device.world.run_alone();
    device.world.set_lot(2, State::Recalled);
    expect(&device.check(&batch_code(2, LOT), None), Bad, RECALLED);
    device.world.recover(&backup, "second", PAPER);
    expect(&device.recheck(), Bad, RECALLED);
    buy(device, Bad, "Recalled. Do not buy this pack.");
    device.world.lift();
    expect(&device.check(&batch_code(2, LOT), None), Note, "No recall for this batch.");
}

pub(super) fn lost_recall_of_reported_lot(device: &mut Device) {
    device.world.report_lot(2);
    let backup = device.world.run_alone();
    device.world.set_lot(2, State::Recalled);
    expect(&device.check(&batch_code(2, LOT), None), Bad, RECALLED);
    device.world.recover(&backup, "second", PAPER);
    expect(&device.recheck(), Bad, RECALLED);
    device.world.set_lot(2, State::Active);
    expect(&device.recheck(), Bad, RECALLED);
    device.world.lift();
    // Without a safety list, the report may have been dismissed.
    expect(&device.recheck(), Warn, "A recall notice may still apply to this pack");
    expect(&device.check(&batch_code(2, LOT), None), Note, "No recall for this batch.");
}

pub(super) fn lost_lock(device: &mut Device) {
    const LOCKED: &str = "On hold. Do not take this pack.";
    let backup = device.world.run_alone();
    device.world.set_lot(2, State::Locked);
    expect(&device.check(&batch_code(2, LOT), None), Bad, LOCKED);
    device.world.recover(&backup, "second", PAPER);
    expect(&device.recheck(), Bad, LOCKED);
    // The lifting of a recall ends no lock.
    device.world.lift();
    expect(&device.recheck(), Bad, LOCKED);
    let release = RecallOrder::append_release(&mut device.world.chains.now.ledger, (product_code(2), stock::lot().lot));
    device.world.chains.recovery.lifting = Some(release);
    device.world.wait(1);
    expect(&device.recheck(), Note, "No recall for this batch.");
}

pub(super) fn forged(device: &mut Device) {
    let backup = device.world.run_alone();
    buy(device, Ok, NO_RECALL);
    device.world.recover(&backup, "thief", THIEF);
    expect(&device.recheck(), CannotTell, NEEDS_UPDATE);
    device.world.chains.recovery.steps.clear();
    expect(&device.recheck(), CannotTell, NEEDS_UPDATE);
    buy(device, CannotTell, NEEDS_UPDATE);
    device.world.recover(&backup, "second", PAPER);
    buy(device, Ok, NO_RECALL);
}

pub(super) fn replayed_and_rival(device: &mut Device) {
    let backup = device.world.run_alone();
    device.world.recover(&backup, "second", PAPER);
    let second = device.world.chains.clone();
    device.world.recover(&second, "third", PAPER);
    buy(device, Ok, NO_RECALL);
    device.world.chains = second;
    (0..5).for_each(|_| device.world.wait(1));
    buy(device, CannotTell, NEEDS_UPDATE);
    device.world.recover(&backup, "rival", PAPER);
    buy(device, CannotTell, "Could not be checked: the register gave two different versions");
}

pub(super) fn four_validators(device: &mut Device) {
    device.world.recover(&device.world.chains.clone(), "one of four", PAPER);
    buy(device, CannotTell, NEEDS_UPDATE);
    assert_eq!(device.reports[0].attempts[0].outcome, "trust.succession.quorum");
}
