//! The benchmark's member organisations, products and packs, each identified by an index.

use crate::scale::WorkloadSize;
use medproof_basics::{
    folder::DataFolder,
    keyring::{self, MemberKey},
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    info::ProductInfo,
    keys::KeyNumber,
};
use medproof_demo::region;
use medproof_ledger::{
    genesis_file::{GenesisFile, MemberEntry, Role},
    node,
};
use medproof_rules::body::{Act, LotRelease, PackRegister, ProductRegister, SiteId};
use medproof_tests::calendar;
use std::{num::NonZero, path::Path};

/// The generated members, products and packs that the benchmark uses.
pub(crate) struct BenchData {
    pub(crate) keys: Vec<MemberKey>,
    pub(crate) products: Vec<ProductCode>,
    pub(crate) packs: u64,
    packs_per_product: u64,
    packs_per_lot: u64,
    rules_version: Option<u32>,
}

impl BenchData {
    pub(crate) fn new(scale: &WorkloadSize, members: u64) -> Self {
        let key = |number: u64| {
            let secret = sha256(format!("bench member {number}").as_bytes()).0;
            MemberKey::new(MemberId(number as u32), KeyNumber(1), &secret)
        };
        let product = |number: u64| ProductCode::from_gtin14(&region::gtin(number as u32 + 1)).unwrap();
        let packs_per_product = scale.packs / scale.products;
        Self {
            keys: (1..=members).map(key).collect(),
            products: (0..scale.products).map(product).collect(),
            packs: packs_per_product * scale.products,
            packs_per_product,
            packs_per_lot: packs_per_product.min(scale.packs_per_event),
            rules_version: scale.rules_version,
        }
    }

    /// Creates a data folder whose genesis contains the members.
    pub(crate) fn create_folder(&self, folder: &Path) -> DataFolder {
        let folder = DataFolder::new(folder);
        folder.create().unwrap();
        let mut file = GenesisFile::new("bench", jiff::Timestamp::now());
        file.rules_version = self.rules_version.unwrap_or(file.rules_version);
        for key in &self.keys {
            file.members.push(MemberEntry::new(key, &Role::ALL, &format!("Member {}", key.member.0)));
            let path = keyring::member_file(&folder.keys(), key.member, key.number);
            keyring::write_secret(&path, &key.secret()).unwrap();
        }
        node::init_with(&folder, file).unwrap();
        folder
    }

    /// Returns the index of the member that makes a product and first holds its packs.
    pub(crate) fn maker(&self, product: u64) -> usize {
        product as usize % self.keys.len()
    }

    pub(crate) fn product_of(&self, pack: u64) -> u64 {
        pack / self.packs_per_product
    }

    /// Returns the indexes of a product's packs.
    pub(crate) fn packs_of(&self, product: u64) -> std::ops::Range<u64> {
        product * self.packs_per_product..(product + 1) * self.packs_per_product
    }

    pub(crate) fn pack(&self, number: u64) -> PackId {
        PackId { product: self.products[self.product_of(number) as usize].clone(), serial: serial(number) }
    }

    /// Returns the text that a scanner reads from a pack.
    pub(crate) fn scan(&self, number: u64) -> String {
        format!("]d201{}21{}", self.gtin(self.product_of(number)), serial(number).as_str())
    }

    pub(crate) fn gtin(&self, product: u64) -> String {
        region::gtin(product as u32 + 1)
    }

    /// Returns the actions that register the products and their lots, each with its sender's index.
    pub(crate) fn catalogue(&self) -> [Vec<(usize, Act)>; 2] {
        let (mut products, mut lots) = (Vec::new(), Vec::new());
        for (number, product) in (0..).zip(&self.products) {
            let register = ProductRegister { product: product.clone(), info: info(number), random_serials: true };
            products.push((self.maker(number), Act::ProductRegister(register)));
            for lot in 0..self.lots_per_product() {
                let (product, expiry) = (product.clone(), calendar::expiry_day());
                let release = LotRelease { product, lot: lot_name(lot), expiry };
                lots.push((self.maker(number), Act::LotRelease(release)));
            }
        }
        [products, lots]
    }

    /// Returns one pack registration action per lot, each with its sender's index.
    pub(crate) fn registrations(&self) -> impl Iterator<Item = (usize, Act)> {
        let lots = (0..self.products.len() as u64)
            .flat_map(|number| (0..self.lots_per_product()).map(move |lot| (number, lot)));
        lots.map(|(number, lot)| {
            let packs = self.packs_of(number);
            let first = packs.start + lot * self.packs_per_lot;
            let serials = (first..(first + self.packs_per_lot).min(packs.end)).map(serial).collect();
            let product = self.products[number as usize].clone();
            let register = PackRegister { product, lot: lot_name(lot), quantity: NonZero::<u16>::MIN, serials };
            (self.maker(number), Act::PackRegister(register))
        })
    }

    fn lots_per_product(&self) -> u64 {
        self.packs_per_product.div_ceil(self.packs_per_lot)
    }
}

/// Returns a pseudo-random 16-character serial.
fn serial(number: u64) -> Serial {
    let Digest(hash) = sha256(&number.to_be_bytes());
    Serial::new(&keyring::to_hex(&hash[..8]).to_uppercase()).unwrap()
}

fn lot_name(lot: u64) -> Lot {
    Lot::new(&format!("L{lot:03}")).unwrap()
}

fn info(number: u64) -> ProductInfo {
    ProductInfo {
        name_zh: format!("药品{number}"),
        name_en: format!("Medicine {number}"),
        holder: "Maker".into(),
        form: "capsule".into(),
        strength: "500 mg".into(),
        pack_size: "24".into(),
        approval_number: String::new(),
        atc: "J01CA04".into(),
        limits: None,
    }
}

/// A site without a GLN.
pub(crate) const SITE: SiteId = SiteId(10_000_000_000_000);

/// A deterministic random number generator (SplitMix64).
pub(crate) struct SeededRng(pub(crate) u64);

impl SeededRng {
    pub(crate) fn below(&mut self, end: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % end
    }
}
