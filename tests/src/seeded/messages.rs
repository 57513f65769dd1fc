//! Generates seeded random messages of every type. Fields that the decoder validates get valid values, and all other
//! fields are arbitrary.

use super::{GenerateFromSeed, WireFormatCase, parts::CSET82};
use crate::{
    ledger::{Ledger, TestValidators},
    rng::Rng,
    stock::{pack_scan, unit_scan},
};
use medproof_core::{
    anchor::{Anchor, MAX_TRUSTING_PERIOD_MS},
    bucket::{Bucket, MAX_BITS, MIN_BITS},
    bundle::Bundle,
    certificate::Certificate,
    client::{Client, ConsistencyProof, RecoveryUpdate, Update},
    disclosure::{DisclosedRecordField, Disclosure},
    encoding::Message,
    event::{Event, EventHeader, body_hash},
    fork::ForkEvidence,
    genesis::Genesis,
    handover::ValidatorSetChange,
    header::{Header, HeaderFields, UnixMillis},
    info::{MemberInfo, ProductInfo},
    leaflet::{Document, LeafletProof},
    log::{LeafIndex, TreeSize},
    notice::RecallNotice,
    proof::{LookupKey, Proof, QrProof},
    safety::SafetyProof,
    scan::{ParseMode as Reading, parse},
    state::{Prefix, StateProof},
    succession::{RecoveryCommitment, RivalSuccessions, Succession, SuccessionStep},
    validators::ValidatorSet,
    verdict::{Policy, ProofOrigin, Purpose},
};

/// The top-level message types. Each starts with the magic bytes, the message type, the format version and the
/// cryptographic suite.
pub const MESSAGES: [WireFormatCase; 20] = [
    WireFormatCase::message::<Genesis>("genesis"),
    HEADER,
    WireFormatCase::message::<Anchor>("anchor"),
    WireFormatCase::message::<Update>("update"),
    WireFormatCase::message::<Proof>("proof"),
    WireFormatCase::message::<QrProof>("qr-proof"),
    WireFormatCase::message::<ForkEvidence>("fork"),
    WireFormatCase::message::<Disclosure>("disclosure"),
    WireFormatCase::message::<Event>("event"),
    WireFormatCase::message::<ProductInfo>("product-info"),
    WireFormatCase::message::<Client>("memory"),
    WireFormatCase::message::<Bucket>("bucket"),
    WireFormatCase::message::<Bundle>("bundle"),
    WireFormatCase::message::<RecallNotice>("notice"),
    WireFormatCase::message::<MemberInfo>("member-info"),
    WireFormatCase::message::<Document>("leaflet-document"),
    WireFormatCase::message::<LeafletProof>("leaflet-proof"),
    WireFormatCase::message::<RecoveryUpdate>("recovery-update"),
    WireFormatCase::message::<RivalSuccessions>("rivals"),
    WireFormatCase::message::<SafetyProof>("safety-proof"),
];

const HEADER: WireFormatCase = WireFormatCase {
    name: "header",
    seeded: |rng| Header::seeded(rng).raw().to_vec(),
    decode: |bytes| Header::from_bytes(bytes).is_ok(),
    reencode: |bytes| {
        let header = Header::from_bytes(bytes).ok()?;
        Some(header.fields().map_or_else(|| header.raw().to_vec(), |fields| fields.to_bytes()))
    },
};

const NAMES: &str = "abcdefghij ABCDEF-0123456789.éß药品登记演示";

impl GenerateFromSeed for Genesis {
    fn seeded(rng: &mut Rng) -> Self {
        ledger(rng).genesis
    }
}

impl GenerateFromSeed for Anchor {
    fn seeded(rng: &mut Rng) -> Self {
        let set = ValidatorSet::seeded(rng);
        let header = Header::from(&HeaderFields { next_set_hash: *set.hash(), ..GenerateFromSeed::seeded(rng) });
        let period = 1 + rng.sized(MAX_TRUSTING_PERIOD_MS - 1);
        Self::new(&rng.text(NAMES, 1, 20), rng.flag(), header, set, period).expect("the parts belong together")
    }
}

impl GenerateFromSeed for Update {
    fn seeded(rng: &mut Rng) -> Self {
        let consistency = |rng: &mut Rng| ConsistencyProof {
            first_size: TreeSize(rng.number()),
            proof: GenerateFromSeed::seeded(rng),
        };
        Self {
            hand_overs: rng.list(0, 2, ValidatorSetChange::seeded),
            header: GenerateFromSeed::seeded(rng),
            certificate: GenerateFromSeed::seeded(rng),
            consistency: rng.maybe(consistency),
        }
    }
}

impl GenerateFromSeed for RecoveryCommitment {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            validator: GenerateFromSeed::seeded(rng),
            recovery_key: GenerateFromSeed::seeded(rng),
            signature: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for Succession {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            generation: rng.number(),
            commitment: GenerateFromSeed::seeded(rng),
            header: Header::from(&HeaderFields::seeded(rng)),
            set: GenerateFromSeed::seeded(rng),
            signature: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for RecoveryUpdate {
    fn seeded(rng: &mut Rng) -> Self {
        let step = |rng: &mut Rng| SuccessionStep {
            hand_overs: rng.list(0, 1, ValidatorSetChange::seeded),
            succession: Succession::seeded(rng),
        };
        let mut steps = rng.list(0, 2, step);
        steps.sort_by_key(|step| step.succession.generation);
        steps.dedup_by_key(|step| step.succession.generation);
        Self {
            steps,
            successor_height: Header::seeded(rng).height(),
            commitment: rng.maybe(RecoveryCommitment::seeded),
            update: Update::seeded(rng),
        }
    }
}

impl GenerateFromSeed for RivalSuccessions {
    fn seeded(rng: &mut Rng) -> Self {
        let first = Succession::seeded(rng);
        let header =
            Header::from(&HeaderFields { chain_id: *first.header.chain_id(), ..GenerateFromSeed::seeded(rng) });
        Self::new(first.clone(), Succession { header, ..first }).expect("two headers of one chain")
    }
}

impl GenerateFromSeed for Proof {
    fn seeded(rng: &mut Rng) -> Self {
        let mut keys = rng.list(1, 20, LookupKey::seeded);
        keys.sort();
        keys.dedup();
        let hand_overs = rng.list(0, 2, ValidatorSetChange::seeded);
        let (header, certificate) = (GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng));
        // A valid proof has at most 16 terminal nodes per key, so pick a state proof within that limit.
        let mut states = std::iter::repeat_with(|| StateProof::seeded(rng));
        let state = states.find(|state| state.end_count() <= 16 * keys.len()).expect("a short one");
        Self::new(keys, hand_overs, header, certificate, state).expect("ascending keys")
    }
}

impl GenerateFromSeed for QrProof {
    fn seeded(rng: &mut Rng) -> Self {
        let mut ledger = ledger(rng);
        ledger.add_product(1);
        for number in 0..rng.below(20) {
            ledger.add_pack(1, &format!("OTHER-{number}"));
        }
        let depth = rng.below(4);
        match depth {
            0 => ledger.add_pack(1, "S1"),
            depth => ledger.add_nested(1, "S1", 1, depth),
        }
        let block = ledger.seal(1 + rng.below(1_000_000));
        let scan = match rng.below(4) {
            0 => pack_scan(1, "ABSENT"),
            1 if depth > 0 => unit_scan(1),
            _ => pack_scan(1, "S1"),
        };
        Self::from_proof(&ledger.prove(&block, &[&scan])).expect("one scan without hand-overs")
    }
}

impl GenerateFromSeed for ForkEvidence {
    fn seeded(rng: &mut Rng) -> Self {
        let set = ValidatorSet::seeded(rng);
        let fields = HeaderFields { set_hash: *set.hash(), ..GenerateFromSeed::seeded(rng) };
        let other = HeaderFields {
            chain_id: fields.chain_id,
            height: fields.height,
            set_hash: fields.set_hash,
            ..GenerateFromSeed::seeded(rng)
        };
        let sides = [fields, other].map(|fields| (Header::from(&fields), Certificate::seeded(rng)));
        Self::new(set, sides).expect("two headers of one height")
    }
}

impl GenerateFromSeed for Disclosure {
    fn seeded(rng: &mut Rng) -> Self {
        let field_count = 1 + rng.sized(999) as u16;
        let mut indices = rng.list(1, 4, |rng| rng.below(field_count.into()) as u16);
        indices.sort_unstable();
        indices.dedup();
        let field = |index| DisclosedRecordField {
            index,
            name: rng.text(CSET82, 1, 60),
            value: rng.list(0, 200, |rng| rng.number::<u8>()),
            salt: rng.bytes32(),
            proof: GenerateFromSeed::seeded(rng),
        };
        let fields = indices.into_iter().map(field).collect();
        Self::new(rng.bytes32(), field_count, fields).expect("ascending fields within their bounds")
    }
}

impl GenerateFromSeed for Event {
    fn seeded(rng: &mut Rng) -> Self {
        let body = rng.list(0, 400, |rng| rng.number::<u8>());
        let head = EventHeader { body_hash: body_hash(&body), ..GenerateFromSeed::seeded(rng) };
        Self::new(head, body, GenerateFromSeed::seeded(rng)).expect("the body belongs to the head")
    }
}

impl GenerateFromSeed for ProductInfo {
    fn seeded(rng: &mut Rng) -> Self {
        let mut text = |letters| rng.text(letters, 0, 60);
        Self {
            name_zh: text("药品登记演示阿司匹林"),
            name_en: text(NAMES),
            holder: text(NAMES),
            form: text(NAMES),
            strength: text(NAMES),
            pack_size: text(NAMES),
            approval_number: text(CSET82),
            atc: text(CSET82),
            limits: rng.maybe(GenerateFromSeed::seeded),
        }
    }
}

impl GenerateFromSeed for MemberInfo {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            name_zh: rng.text(NAMES, 0, 60),
            name_en: rng.text(NAMES, 0, 60),
            gln: rng.text("0123456789", 13, 13),
            domains: rng.list(0, 8, |rng| rng.text("abcdefghij.-", 1, 30)),
        }
    }
}

impl GenerateFromSeed for Bucket {
    fn seeded(rng: &mut Rng) -> Self {
        let bits = MIN_BITS + rng.sized(u64::from(MAX_BITS - MIN_BITS)) as u8;
        Self {
            product: GenerateFromSeed::seeded(rng),
            prefix: Prefix::new(&GenerateFromSeed::seeded(rng), bits),
            hand_overs: rng.list(0, 2, ValidatorSetChange::seeded),
            header: GenerateFromSeed::seeded(rng),
            certificate: GenerateFromSeed::seeded(rng),
            state: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for Bundle {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            proof: rng.list(0, 300, Rng::number),
            product: rng.maybe(GenerateFromSeed::seeded),
            issuer: rng.maybe(GenerateFromSeed::seeded),
            chains: rng.list(0, 3, |rng| (GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng))),
        }
    }
}

impl GenerateFromSeed for RecallNotice {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            proof: rng.list(0, 300, Rng::number),
            sender: rng.maybe(GenerateFromSeed::seeded),
            index: LeafIndex(rng.number()),
            inclusion: GenerateFromSeed::seeded(rng),
            event: GenerateFromSeed::seeded(rng),
        }
    }
}

/// Generates a client that has verified packs and validator set changes, and has occasionally detected a fork.
impl GenerateFromSeed for Client {
    fn seeded(rng: &mut Rng) -> Self {
        let mut ledger = ledger(rng);
        let mut client = Self::new(ledger.anchor());
        ledger.add_product(1);
        ledger.add_pack(1, "S1");
        for step in 0..rng.below(4) {
            let hand_overs = match rng.below(3) {
                0 => vec![ledger.hand_over(1_000, quorum(rng, &format!("next {step}")))],
                _ => Vec::new(),
            };
            let before = ledger.clone();
            let block = ledger.seal(1_000);
            let scan = pack_scan(1, if rng.flag() { "S1" } else { "ABSENT" });
            let proof = ledger.prove_after(hand_overs, &block, &[&scan]);
            verify_with(&mut client, &scan, &proof);
            if rng.below(4) == 0 {
                let mut twin = before;
                twin.add_pack(1, "TWIN");
                let block = twin.seal(1_000);
                verify_with(&mut client, &scan, &twin.prove(&block, &[&scan]));
                break;
            }
        }
        client
    }
}

fn verify_with(client: &mut Client, scan: &str, proof: &Proof) {
    let now = UnixMillis(proof.header().time().0 + 1);
    let policy = Policy::new(Purpose::Dispenser, ProofOrigin::Online);
    client.verify(&parse(scan, Reading::Tolerant), &proof.to_bytes(), now, &policy);
}

fn ledger(rng: &mut Rng) -> Ledger {
    let name = rng.text(NAMES, 1, 20);
    let label = format!("validator {}", rng.next_u64());
    Ledger::new(&name, quorum(rng, &label))
}

fn quorum(rng: &mut Rng, label: &str) -> TestValidators {
    let powers = rng.list(1, 7, |rng| 1 + rng.below(5) as u32);
    TestValidators::new(label, &powers)
}
