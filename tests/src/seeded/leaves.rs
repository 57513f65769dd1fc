//! Generates seeded random state tree leaves of every type.

use super::{GenerateFromSeed, WireFormatCase};
use crate::rng::Rng;
use medproof_core::{
    event::MemberRole,
    header::UnixMillis,
    identity::{Day, MemberId},
    keys::KeyNumber,
    leaf::{
        ChainParameters, ContractLeaf, ExcursionInterval, HoldFlags, Leaf, LogisticUnitLeaf, Lot, Member,
        MemberKeyLeaf, Pack, PatientRecordLeaf, PriorState, Product, RecordedProduct, ReplayWindow, RetiredPack,
        StateCode, StorageLimits, TemperatureExposure,
    },
};

/// The leaf types of the state tree, ordered by type number starting at 1.
pub const LEAVES: [WireFormatCase; 29] = [
    leaf::<1>("leaf-product"),
    leaf::<2>("leaf-product-alias"),
    leaf::<3>("leaf-lot"),
    leaf::<4>("leaf-pack"),
    leaf::<5>("leaf-pack-alias"),
    leaf::<6>("leaf-retired-pack"),
    leaf::<7>("leaf-unit-head"),
    leaf::<8>("leaf-unit"),
    leaf::<9>("leaf-exposure"),
    leaf::<10>("leaf-member"),
    leaf::<11>("leaf-key"),
    leaf::<12>("leaf-record"),
    leaf::<13>("leaf-validators"),
    leaf::<14>("leaf-parameters"),
    leaf::<15>("leaf-rules"),
    leaf::<16>("leaf-counter"),
    leaf::<17>("leaf-recorded-product"),
    leaf::<18>("leaf-recorded-lot"),
    leaf::<19>("leaf-lot-moved"),
    leaf::<20>("leaf-contract-frozen"),
    leaf::<21>("leaf-contract"),
    leaf::<22>("leaf-contract-value"),
    leaf::<23>("leaf-contract-data"),
    leaf::<24>("leaf-leaflets"),
    leaf::<25>("leaf-leaflet-file"),
    leaf::<28>("leaf-safety-entry"),
    leaf::<29>("leaf-safety-alias"),
    leaf::<30>("leaf-safety-directory"),
    leaf::<31>("leaf-safety-name"),
];

const fn leaf<const TYPE: u8>(name: &'static str) -> WireFormatCase {
    WireFormatCase {
        name,
        seeded: |rng| of_type(TYPE, rng).to_value(),
        decode: |bytes| Leaf::from_value(bytes).is_ok(),
        reencode: |bytes| Some(Leaf::from_value(bytes).ok()?.to_value()),
    }
}

fn of_type(number: u8, rng: &mut Rng) -> Leaf {
    match number {
        1 => Leaf::Product(GenerateFromSeed::seeded(rng)),
        2 => Leaf::ProductAlias(GenerateFromSeed::seeded(rng)),
        3 => Leaf::Lot(GenerateFromSeed::seeded(rng)),
        4 => Leaf::Pack(GenerateFromSeed::seeded(rng)),
        5 => Leaf::PackAlias(GenerateFromSeed::seeded(rng)),
        6 => Leaf::RetiredPack(GenerateFromSeed::seeded(rng)),
        7 => Leaf::UnitHead(rng.number()),
        8 => Leaf::Unit(GenerateFromSeed::seeded(rng)),
        9 => Leaf::Exposure(GenerateFromSeed::seeded(rng)),
        10 => Leaf::Member(GenerateFromSeed::seeded(rng)),
        11 => Leaf::Key(GenerateFromSeed::seeded(rng)),
        12 => Leaf::Record(GenerateFromSeed::seeded(rng)),
        13 => Leaf::Validators(GenerateFromSeed::seeded(rng)),
        14 => Leaf::Parameters(GenerateFromSeed::seeded(rng)),
        15 => Leaf::Rules(rng.number()),
        16 => Leaf::Counter(GenerateFromSeed::seeded(rng)),
        17 => Leaf::RecordedProduct(GenerateFromSeed::seeded(rng)),
        18 => Leaf::RecordedLot(GenerateFromSeed::seeded(rng)),
        19 => Leaf::LotMoved(rng.flag()),
        20 => Leaf::ContractFrozen(rng.flag()),
        21 => Leaf::Contract(ContractLeaf { code: GenerateFromSeed::seeded(rng), owner: MemberId(rng.number()) }),
        22 => Leaf::ContractValue(rng.text("abc 012\né已确认", 1, 300)),
        23 => Leaf::ContractData(rng.list(32, 1_020, |rng| rng.number())),
        24 => Leaf::Leaflets(GenerateFromSeed::seeded(rng)),
        25 => Leaf::LeafletFile(rng.flag()),
        28 => Leaf::SafetyEntry(GenerateFromSeed::seeded(rng)),
        29 => Leaf::SafetyAlias(GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng)),
        30 => Leaf::SafetyDirectory(GenerateFromSeed::seeded(rng)),
        31 => Leaf::SafetyName(GenerateFromSeed::seeded(rng), Box::new(GenerateFromSeed::seeded(rng))),
        _ => unreachable!("23 types"),
    }
}

/// Generates mostly known states, and occasionally an unknown one.
impl GenerateFromSeed for StateCode {
    fn seeded(rng: &mut Rng) -> Self {
        if rng.below(8) == 0 { Self(rng.number::<u8>().max(1)) } else { Self(1 + rng.below(12) as u8) }
    }
}

impl GenerateFromSeed for StorageLimits {
    fn seeded(rng: &mut Rng) -> Self {
        let [one, other] = [rng.next_u64() as i16, rng.next_u64() as i16];
        let (min_decicelsius, max_decicelsius) = (one.min(other), one.max(other));
        Self { min_decicelsius, max_decicelsius, cumulative_minutes: rng.number() }
    }
}

impl GenerateFromSeed for Product {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: GenerateFromSeed::seeded(rng),
            issuer: MemberId(rng.number()),
            info_hash: GenerateFromSeed::seeded(rng),
            random_serials: rng.flag(),
            limits: rng.maybe(GenerateFromSeed::seeded),
        }
    }
}

impl GenerateFromSeed for RecordedProduct {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            product: GenerateFromSeed::seeded(rng),
            is_taken_over: rng.flag(),
            last_expiry: Day(rng.number()),
            restricted: rng.list(0, 40, |rng| (GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng))),
        }
    }
}

impl GenerateFromSeed for Lot {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: GenerateFromSeed::seeded(rng),
            expiry: Day(rng.number()),
            issuer: MemberId(rng.number()),
            issuer_role: MemberRole(rng.number()),
            key_number: KeyNumber(rng.number()),
            released: Day(rng.number()),
            lot: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for Pack {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: GenerateFromSeed::seeded(rng),
            lot: GenerateFromSeed::seeded(rng),
            prior: rng.maybe(GenerateFromSeed::seeded),
            quantity_left: rng.number(),
            since: Day(rng.number()),
            place: GenerateFromSeed::seeded(rng),
            registering_key: KeyNumber(rng.number()),
            registered: Day(rng.number()),
            events: rng.number(),
            custody: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for PriorState {
    fn seeded(rng: &mut Rng) -> Self {
        let state = GenerateFromSeed::seeded(rng);
        if rng.flag() {
            return Self::Undo { state, quantity: rng.number(), place: GenerateFromSeed::seeded(rng) };
        }
        let holds = HoldFlags::new(1 + rng.below(15) as u8).expect("at least one bit");
        Self::Held { state, holds }
    }
}

impl GenerateFromSeed for PatientRecordLeaf {
    fn seeded(rng: &mut Rng) -> Self {
        Self { commitment: GenerateFromSeed::seeded(rng), issuer: GenerateFromSeed::seeded(rng) }
    }
}

impl GenerateFromSeed for RetiredPack {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: GenerateFromSeed::seeded(rng),
            lot: GenerateFromSeed::seeded(rng),
            holder: GenerateFromSeed::seeded(rng),
            events: rng.number(),
            custody: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for LogisticUnitLeaf {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: GenerateFromSeed::seeded(rng),
            prior: rng.maybe(GenerateFromSeed::seeded),
            since: Day(rng.number()),
            place: GenerateFromSeed::seeded(rng),
            children: rng.number(),
            levels: rng.number(),
            limits: rng.maybe(GenerateFromSeed::seeded),
            events: rng.number(),
            custody: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for TemperatureExposure {
    fn seeded(rng: &mut Rng) -> Self {
        let mut at = rng.number::<u32>().into();
        let mut later = |rng: &mut Rng| {
            at += 1 + u64::from(rng.number::<u32>());
            UnixMillis(at)
        };
        let intervals = rng.list(0, 60, |rng| ExcursionInterval { start: later(rng), end: later(rng) });
        Self::new(rng.number(), intervals).expect("each after the one before")
    }
}

impl GenerateFromSeed for Member {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            state: rng.number(),
            roles: rng.number(),
            newest_key: KeyNumber(rng.number()),
            info_hash: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for MemberKeyLeaf {
    fn seeded(rng: &mut Rng) -> Self {
        let time = |rng: &mut Rng| UnixMillis(rng.number::<u64>().max(1));
        Self {
            key: GenerateFromSeed::seeded(rng),
            valid_from: UnixMillis(rng.number()),
            revoked_at: rng.maybe(time),
            compromised_since: rng.maybe(time),
        }
    }
}

impl GenerateFromSeed for ChainParameters {
    fn seeded(rng: &mut Rng) -> Self {
        Self { heartbeat_ms: rng.number(), undo_days: rng.number(), trusting_period_ms: rng.number() }
    }
}

impl GenerateFromSeed for ReplayWindow {
    fn seeded(rng: &mut Rng) -> Self {
        Self { highest: rng.sized((1 << 48) - 1), used: rng.bytes32() }
    }
}
