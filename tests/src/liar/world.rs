//! The chains that the lying node serves.

use super::{RecallOrder, RecoveryOffer, contracts, leaflets};
use crate::{
    ledger::{CertifiedHeader, Ledger, TestValidators},
    rng::Rng,
    stock::{self, MANUFACTURER, pack, pack_id, product_code},
};
use medproof_core::{
    anchor::Anchor,
    header::Header,
    identity::{Day, Lot, MemberId},
    info::{MemberInfo, ProductInfo},
    keys::KeyNumber,
    leaf::{self, Leaf, Member, Pack, Product, State},
    safety::SafetyProof,
    state::Path,
};

/// A snapshot of a chain at one block.
#[derive(Clone, Debug)]
pub struct ChainSnapshot {
    pub ledger: Ledger,
    pub block: CertifiedHeader,
}

/// All chains that the lying node serves: the honest chain, and the outdated, foreign, forked and tampered ones.
#[derive(Clone, Debug)]
pub struct LyingNodeChains {
    /// The client's trust anchor, three days old.
    pub anchor: Anchor,
    pub now: ChainSnapshot,
    /// The chain a day ago, when nothing was recalled or dispensed.
    pub old: ChainSnapshot,
    pub other: ChainSnapshot,
    /// A conflicting block at the newest height.
    pub forked: ChainSnapshot,
    /// The current state without any recall or dispensing. It does not match the header of `now`.
    pub tampered: Ledger,
    /// The order that recalled the lot.
    pub recall: RecallOrder,
    pub recovery: RecoveryOffer,
    /// A proof that replaces every response about the safety list.
    pub forged_list: Option<SafetyProof>,
}

/// The number of products. Product 1 has more packs than fit in one bucket. Product 2 is the only one whose serials are
/// not random.
pub const PRODUCTS: u32 = 3;

/// A member with a web shop.
#[derive(Clone, Copy, Debug)]
pub struct WebShopMember {
    pub domains: &'static [&'static str],
    pub member: MemberId,
    name_zh: &'static str,
    name_en: &'static str,
}

/// The sellers: a pharmacy, which also has a `.localhost` domain for browser tests, and a hospital that is now
/// suspended.
pub const SELLERS: [WebShopMember; 2] = [
    WebShopMember {
        domains: &["shop.example", "shop.localhost"],
        member: MemberId(5),
        name_zh: "示例药房",
        name_en: "Example Pharmacy",
    },
    WebShopMember {
        domains: &["closed.example"],
        member: MemberId(4),
        name_zh: "停业医院",
        name_en: "Closed Hospital",
    },
];

impl WebShopMember {
    /// Returns the seller's member information.
    pub fn info(&self) -> MemberInfo {
        let (name_zh, name_en) = (self.name_zh.into(), self.name_en.into());
        let domains = self.domains.iter().map(|&domain| domain.into()).collect();
        MemberInfo { name_zh, name_en, gln: String::new(), domains }
    }

    fn put(&self, ledger: &mut Ledger, state: u8) {
        let leaf =
            Member { state, roles: 1 << (self.member.0 - 1), newest_key: KeyNumber(1), info_hash: self.info().hash() };
        let path = ledger.paths().member(self.member);
        ledger.put(path, &Leaf::Member(leaf));
    }
}

/// The number of filler packs, chosen so that a bucket of all packs is too large.
const FILLER_PACKS: usize = 2_000;

/// The interval between blocks, in ms.
const HEARTBEAT_MS: u64 = 20_000;

const DAY_MS: u64 = 86_400_000;

impl LyingNodeChains {
    /// Creates the chains. The newest block of the honest chain is a few seconds older than `now_ms`.
    pub fn new(now_ms: u64) -> Self {
        let mut ledger = Ledger::new("MedProof lying node", TestValidators::new("liar", &[1; 4]));
        seal_at(&mut ledger, now_ms - 3 * DAY_MS);
        let anchor = ledger.anchor();
        register(&mut ledger, now_ms);
        let block = seal_at(&mut ledger, now_ms - DAY_MS);
        let old = ChainSnapshot { ledger: ledger.clone(), block };
        let mut tampered = ledger.clone();
        let recall = apply_recent_events(&mut ledger, now_ms);
        let block = seal_at(&mut ledger, now_ms - 5_000);
        tampered.newest = ledger.newest.clone();
        let forked = fork_of(&old.ledger, now_ms - 5_000);
        let mut other = Ledger::new("Another chain", TestValidators::new("another", &[1; 4]));
        register(&mut other, now_ms);
        let block_of_other = seal_at(&mut other, now_ms - 5_000);
        let other = ChainSnapshot { ledger: other, block: block_of_other };
        Self {
            anchor,
            now: ChainSnapshot { ledger, block },
            old,
            other,
            forked,
            tampered,
            recall,
            recovery: RecoveryOffer::default(),
            forged_list: None,
        }
    }

    /// Returns the age of the newest block, in ms.
    pub fn age_ms(&self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(self.now.block.header.time().0)
    }

    /// Adds a block to the honest, forked and foreign chains if the newest block is at least `HEARTBEAT_MS` old.
    pub fn advance(&mut self, now_ms: u64) {
        if self.age_ms(now_ms) < HEARTBEAT_MS {
            return;
        }
        // The fork keeps hiding the recall, so that its answers do not depend on when a test asks.
        let mut without_recall = self.now.ledger.clone();
        set_recalled_lot(&mut without_recall, State::Active);
        self.forked = fork_of(&without_recall, now_ms);
        for moment in [&mut self.now, &mut self.other] {
            moment.block = seal_at(&mut moment.ledger, now_ms);
        }
    }
}

/// Builds a conflicting next block on top of `ledger`.
fn fork_of(ledger: &Ledger, time_ms: u64) -> ChainSnapshot {
    let mut ledger = ledger.clone();
    ledger.put_lot(1, leaf::Lot { lot: Lot::new("LOT-FORKED").expect("a lot"), ..stock::lot() });
    let block = seal_at(&mut ledger, time_ms);
    ChainSnapshot { ledger, block }
}

/// Sets the state of the lot that the honest chain recalls.
fn set_recalled_lot(ledger: &mut Ledger, state: State) -> Lot {
    let lot = Lot::new("LOT-RECALLED").expect("a lot");
    let path = ledger.paths().lot(&product_code(1), &lot);
    let Ok(Leaf::Lot(known)) = Leaf::from_value(&ledger.values[&path]) else { panic!("the lot was written") };
    ledger.put_lot(1, leaf::Lot { state: state.into(), ..known });
    lot
}

fn seal_at(ledger: &mut Ledger, time_ms: u64) -> CertifiedHeader {
    let after_ms = time_ms.saturating_sub(ledger.newest.time().0).max(1);
    ledger.seal(after_ms)
}

/// Registers the sellers, products, lots and packs that every chain starts with.
fn register(ledger: &mut Ledger, now_ms: u64) {
    SELLERS.iter().for_each(|seller| seller.put(ledger, 1));
    contracts::register(ledger);
    leaflets::register(ledger, false);
    for n in 1..=PRODUCTS {
        let product = Product { info_hash: info(n).hash(), random_serials: n != 2, ..stock::product() };
        ledger.put_product(n, product);
        for (name, expiry) in [(stock::LOT, 900_i64), ("LOT-RECALLED", 900), ("LOT-EXPIRED", -40)] {
            let expiry = Day(u32::try_from((now_ms / DAY_MS) as i64 + expiry).expect("after 1970"));
            ledger.put_lot(n, leaf::Lot { lot: Lot::new(name).expect("a lot"), expiry, ..stock::lot() });
        }
    }
    // The last two serials turn into each other on a keyboard that swaps Y and Z.
    for serial in ["GIVEN-OUT", "ON-THE-SHELF", "LOCKED-AWAY", "ON-ITS-WAY", "KZ47UM", "KY90TH", "KZ90TH"] {
        ledger.add_pack(1, serial);
    }
    for (serial, lot) in [("CALLED-BACK", "LOT-RECALLED"), ("TOO-LATE", "LOT-EXPIRED")] {
        let reference = ledger.paths().lot_ref(&product_code(1), &Lot::new(lot).expect("a lot"));
        let leaf = Pack { lot: reference, ..pack(ledger, 1, MemberId(4)) };
        ledger.put_pack(1, serial, leaf);
    }
    ledger.add_pack(2, "1001");
    let pallet: Vec<String> = pallet_serials().collect();
    ledger.add_pallet(3, 1, &pallet);
    let mut rng = Rng(20_260_101);
    let crowd: Vec<_> = (0..FILLER_PACKS).map(|_| ledger.paths().pack(&pack_id(1, &rng.serial()))).collect();
    let leaf = Leaf::Pack(pack(ledger, 1, MemberId(4)));
    crowd.into_iter().for_each(|path: Path| ledger.put(path, &leaf));
}

/// Applies the changes since yesterday and returns the recall order.
fn apply_recent_events(ledger: &mut Ledger, now_ms: u64) -> RecallOrder {
    let today = Day(u32::try_from(now_ms / DAY_MS).expect("a day"));
    for (serial, state, left) in [
        ("GIVEN-OUT", State::Dispensed, 0),
        ("LOCKED-AWAY", State::Quarantined, 30),
        ("ON-ITS-WAY", State::InTransit, 30),
    ] {
        let leaf = Pack { state: state.into(), quantity_left: left, since: today, ..pack(ledger, 1, MemberId(4)) };
        ledger.put_pack(1, serial, leaf);
    }
    SELLERS[1].put(ledger, 2);
    contracts::apply_recent_events(ledger);
    leaflets::register(ledger, true);
    let lot = set_recalled_lot(ledger, State::Recalled);
    let mut rng = Rng(now_ms);
    (0..8).for_each(|_| ledger.append(&crate::seeded::GenerateFromSeed::seeded(&mut rng)));
    RecallOrder::append(ledger, SELLERS[0].member, (product_code(1), lot), today)
}

/// Returns the serials of product 3, whose packs are all on one pallet.
pub fn pallet_serials() -> impl Iterator<Item = String> {
    (0..1_000).map(|number| format!("PALLET-{number:04}"))
}

/// Returns the product information of product `n`.
pub fn info(n: u32) -> ProductInfo {
    let (name_zh, name_en, form) = match n {
        1 => ("阿莫西林", "Amoxicillin", "capsule"),
        2 => ("布洛芬", "Ibuprofen", "tablet"),
        _ => ("生理盐水", "Sodium chloride solution", "infusion"),
    };
    ProductInfo {
        name_zh: name_zh.into(),
        name_en: name_en.into(),
        holder: format!("Member {}", MANUFACTURER.0),
        form: form.into(),
        strength: "500 mg".into(),
        pack_size: "30".into(),
        approval_number: format!("DEMO-{n}"),
        atc: String::new(),
        limits: None,
    }
}

/// Returns the bytes of `header` with one bit of the state root flipped, so that its signatures no longer match.
pub fn flipped(header: &Header) -> Vec<u8> {
    let mut raw = header.raw().to_vec();
    let at = raw.len() - 20;
    raw[at] ^= 1;
    raw
}
