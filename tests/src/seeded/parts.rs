//! Seeded message parts: identities, keys, hashes and proofs.

use super::{GenerateFromSeed, WireFormatCase};
use crate::{rng::Rng, stock};
use medproof_core::{
    certificate::{Certificate, SignerSet},
    custody::{CustodyChain, CustodyChainHead, CustodyStep},
    event::{EventHeader, EventKind, LogEntry, MemberRole},
    handover::ValidatorSetChange,
    hash::Digest,
    header::{Header, HeaderFields, Height, UnixMillis},
    identity::{Day, Lot, MemberId, PackId, ProductCode, ProductCodeScheme, Serial, Sscc},
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{LotRef, PackLocation, ParentUnitId, UnitLocation},
    leaflet::LeafletList,
    log::{LogHash, LogProof, TreeSize},
    proof::LookupKey,
    state::{BucketProof, InMemoryTree, NodeHash, Path, Prefix, StateProof},
    validators::{Validator, ValidatorSet},
};

/// The parts that make up messages and leaves.
pub const PARTS: [WireFormatCase; 26] = [
    WireFormatCase::part::<Digest>("digest"),
    WireFormatCase::part::<PublicKey>("public-key"),
    WireFormatCase::part::<Signature>("signature"),
    WireFormatCase::part::<ProductCode>("product-code"),
    WireFormatCase::part::<Serial>("serial"),
    WireFormatCase::part::<Lot>("lot-number"),
    WireFormatCase::part::<PackId>("pack-id"),
    WireFormatCase::part::<Sscc>("sscc"),
    WireFormatCase::part::<ParentUnitId>("parent"),
    WireFormatCase::part::<PackLocation>("place"),
    WireFormatCase::part::<UnitLocation>("unit-place"),
    WireFormatCase::part::<LotRef>("lot-reference"),
    WireFormatCase::part::<LookupKey>("key"),
    WireFormatCase::part::<Path>("path"),
    WireFormatCase::part::<Prefix>("prefix"),
    WireFormatCase::part::<LogHash>("log-hash"),
    WireFormatCase::part::<LogProof>("log-proof"),
    WireFormatCase::part::<StateProof>("state-proof"),
    WireFormatCase::part::<BucketProof>("bucket-proof"),
    WireFormatCase::part::<ValidatorSet>("validator-set"),
    WireFormatCase::part::<Certificate>("certificate"),
    WireFormatCase::part::<ValidatorSetChange>("hand-over"),
    WireFormatCase::part::<EventHeader>("event-head"),
    WireFormatCase::part::<LogEntry>("log-entry"),
    WireFormatCase::part::<CustodyChain>("custody-chain"),
    WireFormatCase::part::<LeafletList>("leaflet-list"),
];

const DIGITS: &str = "0123456789";
const UPPER: &str = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
pub(super) const CSET82: &str = "!\"%&'()*+,-./0123456789:;<=>?ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";

impl GenerateFromSeed for Digest {
    fn seeded(rng: &mut Rng) -> Self {
        Self(rng.bytes32())
    }
}

impl GenerateFromSeed for PublicKey {
    fn seeded(rng: &mut Rng) -> Self {
        Self(rng.bytes32())
    }
}

impl GenerateFromSeed for Signature {
    fn seeded(rng: &mut Rng) -> Self {
        Self([rng.bytes32(), rng.bytes32()].concat().try_into().expect("64 bytes"))
    }
}

impl GenerateFromSeed for ProductCode {
    fn seeded(rng: &mut Rng) -> Self {
        match rng.below(4) {
            0 => stock::product_code(rng.below(1_000_000) as u32),
            1 => {
                // Try each possible check digit. One PZN number in eleven has no valid check digit, and in that case a
                // new code is generated.
                let number = rng.below(10_000_000);
                let code = (0..10).map(|check| format!("{number:07}{check}"));
                let code = code.map(|code| Self::new(ProductCodeScheme::Pzn, &code)).find_map(Result::ok);
                code.unwrap_or_else(|| Self::seeded(rng))
            }
            2 => Self::new(ProductCodeScheme::China, &rng.text(UPPER, 7, 7)).expect("7 characters"),
            _ => {
                let code = format!("{}{}", rng.one_of(&["DE", "FR", "BR"]), rng.text(CSET82, 1, 20));
                Self::new(ProductCodeScheme::National, &code).expect("a country and a code")
            }
        }
    }
}

impl GenerateFromSeed for Serial {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(&rng.text(CSET82, 1, 20)).expect("of its set")
    }
}

impl GenerateFromSeed for Lot {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(&rng.text(CSET82, 1, 20)).expect("of its set")
    }
}

impl GenerateFromSeed for PackId {
    fn seeded(rng: &mut Rng) -> Self {
        Self { product: GenerateFromSeed::seeded(rng), serial: GenerateFromSeed::seeded(rng) }
    }
}

impl GenerateFromSeed for Sscc {
    fn seeded(rng: &mut Rng) -> Self {
        let digits = rng.text(DIGITS, 17, 17);
        let mut codes = (0..10).map(|check| Self::new(&format!("{digits}{check}")));
        codes.find_map(Result::ok).expect("one of ten check digits is right")
    }
}

impl GenerateFromSeed for ParentUnitId {
    fn seeded(rng: &mut Rng) -> Self {
        Self { sscc: GenerateFromSeed::seeded(rng), generation: rng.number() }
    }
}

impl GenerateFromSeed for PackLocation {
    fn seeded(rng: &mut Rng) -> Self {
        if rng.flag() {
            Self::Holder(GenerateFromSeed::seeded(rng))
        } else {
            Self::Inside(GenerateFromSeed::seeded(rng))
        }
    }
}

impl GenerateFromSeed for UnitLocation {
    fn seeded(rng: &mut Rng) -> Self {
        match rng.below(3) {
            0 => Self::Holder(GenerateFromSeed::seeded(rng)),
            1 => Self::Inside(GenerateFromSeed::seeded(rng)),
            _ => Self::Dissolved(GenerateFromSeed::seeded(rng)),
        }
    }
}

impl GenerateFromSeed for LotRef {
    fn seeded(rng: &mut Rng) -> Self {
        Self(rng.bytes(28).try_into().expect("28 bytes"))
    }
}

impl GenerateFromSeed for LookupKey {
    fn seeded(rng: &mut Rng) -> Self {
        match rng.below(6) {
            0 => Self::Product(GenerateFromSeed::seeded(rng)),
            1 => Self::Lot(GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng)),
            2 => Self::Pack(GenerateFromSeed::seeded(rng)),
            3 => Self::Unit(GenerateFromSeed::seeded(rng)),
            4 => Self::Record(rng.bytes32()),
            _ => Self::Member(MemberId(rng.number())),
        }
    }
}

impl GenerateFromSeed for Path {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(rng.bytes32())
    }
}

impl GenerateFromSeed for Prefix {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(&GenerateFromSeed::seeded(rng), rng.number())
    }
}

impl GenerateFromSeed for LogHash {
    fn seeded(rng: &mut Rng) -> Self {
        Self::from_bytes(rng.bytes32())
    }
}

impl GenerateFromSeed for LogProof {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(rng.list(0, 64, GenerateFromSeed::seeded)).expect("no more than 64")
    }
}

/// Builds a random tree and returns it with paths to query. Some of these paths are in the tree. The others are absent,
/// but lie close to an existing path.
fn tree(rng: &mut Rng) -> (InMemoryTree, Vec<Path>) {
    let mut tree = InMemoryTree::new();
    let leaves = rng.list(0, 40, |rng| (Path::seeded(rng), rng.one_of(&[1, 2, 30])));
    let mut queried = vec![Path::seeded(rng)];
    for (path, len_bytes) in leaves {
        tree.insert(path, rng.bytes(len_bytes)).expect("short values");
        if rng.flag() {
            queried.push(path);
        }
        if rng.below(4) == 0 {
            let mut near = *path.as_bytes();
            near[31] ^= 1;
            queried.push(Path::new(near));
        }
    }
    (tree, queried)
}

impl GenerateFromSeed for StateProof {
    fn seeded(rng: &mut Rng) -> Self {
        let (tree, queried) = tree(rng);
        tree.prove(&queried).expect("few paths")
    }
}

impl GenerateFromSeed for BucketProof {
    fn seeded(rng: &mut Rng) -> Self {
        let (tree, queried) = tree(rng);
        let bucket = Prefix::new(&queried[0], rng.below(5) as u8);
        tree.prove_bucket(&bucket, &queried[1..]).expect("few paths")
    }
}

impl GenerateFromSeed for ValidatorSet {
    fn seeded(rng: &mut Rng) -> Self {
        let mut validators =
            rng.list(1, 256, |rng| Validator { key: GenerateFromSeed::seeded(rng), power: rng.number::<u32>().max(1) });
        validators.sort_by_key(|validator| validator.key);
        Self::new(validators).expect("distinct keys, sorted")
    }
}

impl GenerateFromSeed for SignerSet {
    fn seeded(rng: &mut Rng) -> Self {
        let set_len = 1 + rng.sized(255) as u16;
        let indices: Vec<u16> = (0..set_len).filter(|_| rng.below(3) > 0).collect();
        let signatures: Vec<_> = indices.into_iter().map(|index| (index, GenerateFromSeed::seeded(rng))).collect();
        Self::new(set_len, &signatures).expect("ascending places")
    }
}

impl GenerateFromSeed for Certificate {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(Height(rng.number()), rng.number(), GenerateFromSeed::seeded(rng), GenerateFromSeed::seeded(rng))
    }
}

impl GenerateFromSeed for HeaderFields {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            chain_id: GenerateFromSeed::seeded(rng),
            height: Height(rng.number()),
            time: UnixMillis(rng.number()),
            set_hash: GenerateFromSeed::seeded(rng),
            next_set_hash: GenerateFromSeed::seeded(rng),
            parent_hash: GenerateFromSeed::seeded(rng),
            log_size: TreeSize(rng.number()),
            log_root: GenerateFromSeed::seeded(rng),
            state_root: NodeHash::from_bytes(rng.bytes32()),
            rules_version: rng.number(),
        }
    }
}

/// One in four generated headers has an unknown future version.
impl GenerateFromSeed for Header {
    fn seeded(rng: &mut Rng) -> Self {
        let mut bytes = HeaderFields::seeded(rng).to_bytes();
        if rng.below(4) == 0 {
            bytes[5] = 1 + rng.below(255) as u8;
            bytes.truncate(119);
            bytes.extend(rng.list(0, 905, |rng| rng.number::<u8>()));
        }
        Self::from_bytes(&bytes).expect("a header")
    }
}

impl GenerateFromSeed for ValidatorSetChange {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            header: GenerateFromSeed::seeded(rng),
            certificate: GenerateFromSeed::seeded(rng),
            new_set: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for EventHeader {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            chain_id: GenerateFromSeed::seeded(rng),
            member: MemberId(rng.number()),
            key_number: KeyNumber(rng.number()),
            lane: rng.number(),
            counter: 1 + rng.sized((1 << 48) - 2),
            time: UnixMillis(rng.number()),
            not_after: UnixMillis(rng.number()),
            salt: rng.bytes32(),
            kind: EventKind(rng.number()),
            day: Day(rng.number()),
            role: MemberRole(rng.number()),
            body_hash: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for LogEntry {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            kind: EventKind(rng.number()),
            day: Day(rng.number()),
            role: MemberRole(rng.number()),
            envelope: GenerateFromSeed::seeded(rng),
        }
    }
}

impl GenerateFromSeed for CustodyChain {
    fn seeded(rng: &mut Rng) -> Self {
        Self(rng.list(0, 20, |rng| {
            if rng.flag() {
                return CustodyStep::Own(GenerateFromSeed::seeded(rng));
            }
            let unit = CustodyChainHead { events: rng.number(), hash: GenerateFromSeed::seeded(rng) };
            CustodyStep::Unit(GenerateFromSeed::seeded(rng), unit, GenerateFromSeed::seeded(rng))
        }))
    }
}
