//! Proofs from a simulated ledger of 2^33 packs, which is too large to build. See `medproof_core::state::simulate`.
//!
//! Assumptions: each product's packs are grouped into lots of 10,000, cases of 50 and pallets of 40 cases. Each
//! logistic unit has two leaves, a head leaf and a unit leaf. There are 256 members with two keys each, 2^30 patient
//! records, and only a few other leaves. The simulation ignores that the 24-bit hash prefixes of two products can
//! collide (one in 2,000 with 8,192 products).

use crate::{
    ledger::{GENESIS_MS, TestValidators, public_key, signing_key},
    rng::Rng,
    stock::{MANUFACTURER, commitment, day, gtin, lot, pack_id, parent, product, product_code},
};
use medproof_core::{
    anchor::Anchor,
    hash::{Digest, sha256},
    header::{Header, HeaderFields, Height, UnixMillis},
    identity::{Lot, MemberId, PackId},
    keys::KeyNumber,
    leaf::{self, Leaf, LeafFamily, LeafPathBuilder, LotRef, PackLocation, State, UnitLocation},
    log::{LogHash, TreeSize},
    proof::{LookupKey, Proof},
    scan::{ParseMode, Scan, parse},
    state::{NodeHash, Path, StateProof, simulate},
};

/// The size parameters of the simulated ledger.
#[derive(Clone, Copy, Debug)]
pub struct SimulatedLedgerSize {
    /// The number of products that have packs.
    pub products: f64,
    /// The number of packs of the queried product.
    pub packs: f64,
    /// The number of packs of all products.
    pub all_packs: f64,
    /// The length of serials and lot numbers, in characters.
    pub text_len: usize,
}

/// The ledger size at which a proof must still fit in one QR code.
pub const LARGE: SimulatedLedgerSize = SimulatedLedgerSize {
    products: 8_192.0,
    packs: (1_u64 << 20) as f64,
    all_packs: (1_u64 << 33) as f64,
    text_len: 13,
};

const LOT_PACKS: f64 = 10_000.0;
const CASE_PACKS: f64 = 50.0;
const PALLET_CASES: f64 = 40.0;
const MEMBERS: f64 = 256.0;
const KEYS_PER_MEMBER: f64 = 2.0;
const RECORDS: f64 = (1_u64 << 30) as f64;

/// A simulated chain with a single provable block.
pub struct SimulatedChain {
    chain_id: Digest,
    quorum: TestValidators,
}

impl SimulatedChain {
    /// Creates a chain with the given number of validators, all of equal power.
    pub fn new(validators: usize) -> Self {
        Self { chain_id: sha256(b"a large world"), quorum: TestValidators::new("world", &vec![1; validators]) }
    }

    /// Builds the proof for `count` packs of one product, nested `depth` units deep.
    ///
    /// With `depth` 1 and `count` above 1, all packs are in one unit.
    pub fn prove(&self, world: &SimulatedLedgerSize, count: usize, depth: u64, rng: &mut Rng) -> (Proof, Vec<Scan>) {
        let paths = LeafPathBuilder::new(&self.chain_id);
        let n = rng.below(1_000_000) as u32;
        let code = product_code(n);
        let name = Lot::new(&text(rng, world.text_len)).expect("a lot");
        let mut leaves = vec![
            (paths.product(&code), Leaf::Product(product())),
            (paths.lot(&code, &name), Leaf::Lot(leaf::Lot { lot: name.clone(), ..lot() })),
            (paths.member(MANUFACTURER), Leaf::Member(member())),
            (paths.key(MANUFACTURER, KeyNumber(1)), Leaf::Key(key())),
        ];
        let first_unit = rng.below(1_000_000_000);
        for level in 0..depth {
            let place = if level + 1 == depth {
                UnitLocation::Holder(commitment(MemberId(3)))
            } else {
                UnitLocation::Inside(parent(first_unit + level + 1, 1))
            };
            let unit = crate::stock::unit(CASE_PACKS as u32, place);
            leaves.push((paths.unit(parent(first_unit + level, 1)), Leaf::Unit(unit)));
        }
        let place = if depth == 0 {
            PackLocation::Holder(commitment(MemberId(4)))
        } else {
            PackLocation::Inside(parent(first_unit, 1))
        };
        let packs: Vec<PackId> = (0..count).map(|_| pack_id(n, &text(rng, world.text_len))).collect();
        let leaf = Leaf::Pack(pack_leaf(paths.lot_ref(&code, &name), place));
        leaves.extend(packs.iter().map(|pack| (paths.pack(pack), leaf.clone())));
        let values: Vec<_> = leaves.iter().map(|(path, leaf)| (*path, Some(leaf.to_value()))).collect();
        let state = world.simulate(&values, rng);
        let scan = |pack: &PackId| parse(&format!("]d201{}21{}", gtin(n), pack.serial.as_str()), ParseMode::Tolerant);
        let scans = packs.iter().map(scan).collect();
        let mut keys: Vec<LookupKey> = packs.into_iter().map(LookupKey::Pack).collect();
        keys.sort();
        (self.seal(keys, state, rng), scans)
    }

    /// Returns the anchor with which a client accepts these proofs.
    pub fn anchor(&self) -> Anchor {
        let header = self.header(Height(0), NodeHash::EMPTY, &mut Rng(0));
        Anchor::new("world", true, header, self.quorum.set.clone(), 1 << 30).expect("the anchor's parts fit")
    }

    fn seal(&self, keys: Vec<LookupKey>, state: StateProof, rng: &mut Rng) -> Proof {
        let root = state.root().expect("a simulated proof folds");
        let header = self.header(Height(123_456_789), root, rng);
        let certificate = self.quorum.certify(&header, &self.quorum.minimal_signers());
        Proof::new(keys, Vec::new(), header, certificate, state).expect("the proof's parts fit")
    }

    fn header(&self, height: Height, state_root: NodeHash, rng: &mut Rng) -> Header {
        Header::from(&HeaderFields {
            chain_id: self.chain_id,
            height,
            time: UnixMillis(GENESIS_MS + height.0.min(1_000)),
            set_hash: *self.quorum.set.hash(),
            next_set_hash: *self.quorum.set.hash(),
            parent_hash: Digest(rng.bytes32()),
            log_size: TreeSize(1 << 35),
            log_root: LogHash::from_bytes(rng.bytes32()),
            state_root,
            rules_version: 1,
        })
    }
}

impl SimulatedLedgerSize {
    fn simulate(&self, values: &[(Path, Option<Vec<u8>>)], rng: &mut Rng) -> StateProof {
        simulate(values, |path, depth_bits| self.population(path, depth_bits), || rng.next_u64())
            .expect("few and short leaves")
    }

    /// Returns the expected number of unqueried leaves that share the first `depth_bits` bits of `path`.
    ///
    /// The first 28 bits of a path identify the owner of a leaf, such as a product or a member. Up to that depth, each
    /// owner counts as one leaf, because its leaves are grouped together. At greater depths, only the leaves of the
    /// queried owner count.
    fn population(&self, path: &Path, depth_bits: usize) -> f64 {
        let halved = |leaves: f64, from: usize| leaves * 0.5_f64.powi(depth_bits.saturating_sub(from) as i32);
        let family = path.as_bytes()[0] >> 4;
        let kind = path.as_bytes()[3] & 15;
        let units = self.all_packs / CASE_PACKS * (1.0 + 1.0 / PALLET_CASES);
        if depth_bits < 4 {
            // The first 4 bits of a path select the leaf family. A family that is in use has so many leaves that the
            // exact count does not matter here.
            return if family < 5 { 1e9 } else { 0.0 };
        }
        let is_below_owner = depth_bits > 28;
        match family {
            f if f == LeafFamily::TradeItems as u8 && is_below_owner => match kind {
                1 => halved(self.packs / LOT_PACKS, 32),
                2 => halved(self.packs, 32),
                _ => 0.0,
            },
            f if f == LeafFamily::TradeItems as u8 => halved(self.products, 4),
            // There are more SSCCs than 28-bit path prefixes, so several SSCCs share each prefix.
            f if f == LeafFamily::Units as u8 && depth_bits >= 32 => match kind {
                0 => halved(units / (1 << 24) as f64 + 1.0, 32),
                1 => halved(units / (1 << 24) as f64, 32),
                _ => 0.0,
            },
            f if f == LeafFamily::Units as u8 => halved(2.0 * units, 4),
            f if f == LeafFamily::Members as u8 && is_below_owner => match kind {
                1 => halved(KEYS_PER_MEMBER - 1.0, 32),
                _ => 0.0,
            },
            f if f == LeafFamily::Members as u8 => halved(MEMBERS, 4),
            f if f == LeafFamily::Records as u8 => halved(RECORDS, 4),
            f if f == LeafFamily::Chain as u8 => halved(MEMBERS * KEYS_PER_MEMBER, 4),
            _ => 0.0,
        }
    }
}

fn text(rng: &mut Rng, len: usize) -> String {
    let mut text = rng.serial() + &rng.serial();
    text.truncate(len);
    text
}

fn pack_leaf(lot: LotRef, place: PackLocation) -> leaf::Pack {
    leaf::Pack {
        state: State::Active.into(),
        lot,
        prior: None,
        quantity_left: 30,
        since: day((2026, 1, 3)),
        place,
        registering_key: KeyNumber(1),
        registered: day((2026, 1, 3)),
        events: 3,
        custody: sha256(b"custody"),
    }
}

fn member() -> leaf::Member {
    leaf::Member { state: 1, roles: 2, newest_key: KeyNumber(1), info_hash: sha256(b"member info") }
}

fn key() -> leaf::MemberKeyLeaf {
    let key = public_key(&signing_key("member/2"));
    leaf::MemberKeyLeaf { key, valid_from: UnixMillis(GENESIS_MS), revoked_at: None, compromised_since: None }
}
