//! Generates seeded random leaves and proofs of the safety list.

use super::GenerateFromSeed;
use crate::rng::Rng;
use medproof_core::{
    header::UnixMillis,
    identity::{Day, Lot},
    leaf::{
        SafetyDirectory, SafetyEntry, SafetyKey, SafetyMeasure::*, SafetyScope, SafetySlice, SafetySource,
        SafetyStatus::*,
    },
    safety::SafetyProof,
};

impl GenerateFromSeed for SafetyEntry {
    fn seeded(rng: &mut Rng) -> Self {
        let scope = match rng.below(7) {
            0 => SafetyScope::All,
            1 => SafetyScope::Lot(Lot::seeded(rng)),
            2 => SafetyScope::Range(Lot::seeded(rng), Lot::seeded(rng)),
            3 => SafetyScope::Prefix(Lot::seeded(rng)),
            4 => SafetyScope::Suffix(Lot::seeded(rng)),
            5 => SafetyScope::Expiry(Day(rng.number::<u16>().into()), Day(rng.number::<u32>() | 1 << 16)),
            _ => SafetyScope::Serial(GenerateFromSeed::seeded(rng), rng.maybe(Lot::seeded)),
        };
        let measure = rng.one_of(&[Recall, Withdrawal, Lock, Quarantine]);
        let (source, order_changed) = match rng.below(3) {
            0 => (SafetySource::Order, 0),
            1 => (SafetySource::Report, 0),
            _ => (SafetySource::Link(GenerateFromSeed::seeded(rng)), rng.number()),
        };
        Self {
            key: SafetyKey { product: GenerateFromSeed::seeded(rng), scope, measure, source },
            status: rng.one_of(&[Active, Lifted, Dismissed, Exempt]),
            severity: rng.number(),
            causes: rng.number(),
            changed: UnixMillis(rng.number()),
            keep_until: Day(rng.number()),
            released_expiry: rng.maybe(|rng| Day(rng.number())),
            order_changed: UnixMillis(order_changed),
        }
    }
}

impl GenerateFromSeed for SafetyDirectory {
    fn seeded(rng: &mut Rng) -> Self {
        let mut directory = Self::new(rng.maybe(GenerateFromSeed::seeded));
        rng.list(0, 50, Rng::number).into_iter().for_each(|slice| directory.note_change(SafetySlice(slice)));
        directory.leaves = rng.number();
        directory
    }
}

impl GenerateFromSeed for SafetyProof {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            hand_overs: rng.list(0, 2, GenerateFromSeed::seeded),
            header: GenerateFromSeed::seeded(rng),
            certificate: GenerateFromSeed::seeded(rng),
            directory: GenerateFromSeed::seeded(rng),
            parts: rng.list(0, 60, Rng::number),
        }
    }
}
