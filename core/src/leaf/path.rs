//! Derivation of leaf paths in the state tree.
//!
//! ```text
//! path  = family 4 bits ‖ owner 24 bits ‖ kind 4 bits ‖ first 28 bytes of
//!         tagged("medproof path", chain id ‖ family u8 ‖ kind u8 ‖ identity)
//! owner = first 24 bits of tagged("medproof owner", chain id ‖ family u8 ‖ owner identity)
//! ```
//!
//! With this layout, a pack's leaf is close to the leaves of its lot and product. One Merkle proof with about forty
//! sibling hashes therefore covers all three.
//!
//! | family | kind | owner identity | identity |
//! |---|---|---|---|
//! | 0 trade items | 0 product or its alias | product code | product code |
//! | | 1 lot | product code | product code ‖ lot |
//! | | 2 pack or its alias | product code | product code ‖ serial |
//! | | 3 exposure of a pack | product code | product code ‖ serial |
//! | | 4 moved flag, 5 recall reports, 6 shared flag of a lot | | the lot's path with this kind |
//! | | 7 consent for a product | | the product's path with this kind |
//! | 1 units | 0 head | SSCC u64 | SSCC u64 |
//! | | 1 generation | SSCC | SSCC ‖ generation u32 |
//! | | 2 exposure | SSCC | SSCC ‖ generation u32 |
//! | 2 members | 0 member | member u32 | member u32 |
//! | | 1 key | member | member u32 ‖ key number u16 |
//! | 3 records | 0 record | record id 32 | record id 32 |
//! | 4 chain | 0 validators, 1 parameters, 2 rules | empty | empty |
//! | | 3 counter | member u32 | member u32 ‖ key number u16 ‖ lane u16 |
//! | | 4 directory of the safety list | empty | empty |
//! | | 5 supporters of an entry | product code | key |
//! | | 6 quota of reports | member u32 | member u32 |
//! | 5 contracts | 0 frozen flag of code | code hash 32 | code hash 32 |
//! | | 1 contract | contract u32 | contract u32 |
//! | | 2 public value | contract u32 | contract u32 ‖ key |
//! | | 3 data | set by the rules | set by the rules |
//! | 6 leaflets | 0 list | product code | product code |
//! | | 1 file | file hash 32 | file hash 32 |
//! | 7 safety list | 0 entry | product code | key |
//! | | 1 alias | product code | product code |
//!
//! A product or pack code has only one path. It therefore cannot be both a canonical code and an alias.

use super::{ContractId, ParentUnitId, SafetyKey, SafetySlice};
#[doc(hidden)]
pub use crate::compat::in_leaf_path::*;
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_number},
    hash::{Digest, DomainTag, tagged},
    identity::{Lot, MemberId, PackId, ProductCode, Sscc},
    keys::KeyNumber,
    state::Path,
};
use alloc::vec::Vec;

/// The category of a leaf, stored in the first 4 bits of its path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
#[non_exhaustive]
pub enum LeafFamily {
    /// Products, lots and packs.
    TradeItems = 0,
    /// Logistic units.
    Units = 1,
    /// Members and keys.
    Members = 2,
    /// Patients' records.
    Records = 3,
    /// The chain's own state.
    Chain = 4,
    /// Ledger contracts.
    Contracts = 5,
    /// Leaflets.
    Leaflets = 6,
    /// The safety list, all of which is public.
    Safety = 7,
}

/// The value of a path's `kind` field for a product or product alias.
pub const KIND_PRODUCT: u8 = 0;
/// The value of a path's `kind` field for a lot.
pub const KIND_LOT: u8 = 1;
/// The value of a path's `kind` field for a pack or pack alias.
pub const KIND_PACK: u8 = 2;

/// A pack's reference to its lot: the last 28 bytes of the lot's path. The first four are derived from the pack's path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "28 bytes and nothing else")]
pub struct LotRef(pub [u8; 28]);

impl LotRef {
    /// Returns the lot's full path, given the path of a pack in it.
    pub fn path(&self, pack: &Path) -> Path {
        let mut path = [0; 32];
        let (prefix, rest) = path.split_at_mut(4);
        for (to, from) in prefix.iter_mut().zip(pack.as_bytes()) {
            *to = *from;
        }
        if let Some(last) = prefix.last_mut() {
            *last = *last & 0xf0 | KIND_LOT;
        }
        rest.copy_from_slice(&self.0);
        Path::new(path)
    }
}

impl WireFormat for LotRef {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for LotRef {
    fn read(reader: &mut Reader<'_>) -> Self {
        let mut lot = Self([0; 28]);
        reader.fill(&mut lot.0);
        lot
    }
}

/// A builder for the leaf paths of one chain.
#[derive(Clone, Copy, Debug)]
pub struct LeafPathBuilder<'a> {
    chain_id: &'a Digest,
}

impl<'a> LeafPathBuilder<'a> {
    /// Creates a path builder for `chain_id`.
    pub const fn new(chain_id: &'a Digest) -> Self {
        Self { chain_id }
    }

    /// Returns the path of a product or product alias.
    pub fn product(&self, product: &ProductCode) -> Path {
        let identity = product.to_wire();
        self.path(LeafFamily::TradeItems, KIND_PRODUCT, &identity, &identity)
    }

    /// Returns the path of a lot.
    pub fn lot(&self, product: &ProductCode, lot: &Lot) -> Path {
        let owner = product.to_wire();
        let mut identity = owner.clone();
        lot.put(&mut identity);
        self.path(LeafFamily::TradeItems, KIND_LOT, &owner, &identity)
    }

    /// Returns the lot reference stored in a pack's leaf.
    pub fn lot_ref(&self, product: &ProductCode, lot: &Lot) -> LotRef {
        LotRef(*self.lot(product, lot).as_bytes().last_chunk().unwrap_or(&[0; 28]))
    }

    /// Returns the path of the flag that says whether a pack of the lot at `lot` has moved.
    pub const fn lot_moved(lot: &Path) -> Path {
        with_kind(lot, 4)
    }

    /// Returns the path of the list of members that have reported a recall of the lot at `lot`.
    pub const fn lot_reports(lot: &Path) -> Path {
        with_kind(lot, 5)
    }

    /// Returns the path of the flag that says whether several hospitals have recorded packs of the lot at `lot`.
    pub const fn lot_shared(lot: &Path) -> Path {
        with_kind(lot, 6)
    }

    /// Returns the path of a regulator's consent to a change of the owner of the product at `product`.
    pub const fn product_consent(product: &Path) -> Path {
        with_kind(product, 7)
    }

    /// Returns the path of a pack or pack alias.
    pub fn pack(&self, pack: &PackId) -> Path {
        self.path(LeafFamily::TradeItems, KIND_PACK, &pack.product.to_wire(), &pack.to_wire())
    }

    /// Returns the path of a pack's temperature exposure leaf. That leaf holds the exposure inherited from units that
    /// contained the pack.
    pub fn pack_exposure(&self, pack: &PackId) -> Path {
        self.path(LeafFamily::TradeItems, 3, &pack.product.to_wire(), &pack.to_wire())
    }

    /// Returns the path of an SSCC's current generation number.
    pub fn unit_head(&self, sscc: Sscc) -> Path {
        let identity = sscc.to_wire();
        self.path(LeafFamily::Units, 0, &identity, &identity)
    }

    /// Returns the path of one generation of a unit.
    pub fn unit(&self, unit: ParentUnitId) -> Path {
        self.path(LeafFamily::Units, 1, &unit.sscc.to_wire(), &unit.to_wire())
    }

    /// Returns the path of a logistic unit's temperature exposure leaf. Each generation of an SSCC has its own leaf.
    pub fn exposure(&self, unit: ParentUnitId) -> Path {
        self.path(LeafFamily::Units, 2, &unit.sscc.to_wire(), &unit.to_wire())
    }

    /// Returns the path of a member.
    pub fn member(&self, member: MemberId) -> Path {
        let identity = member.0.to_be_bytes();
        self.path(LeafFamily::Members, 0, &identity, &identity)
    }

    /// Returns the path of a member's key.
    pub fn key(&self, member: MemberId, number: KeyNumber) -> Path {
        let owner = member.0.to_be_bytes();
        let mut identity = owner.to_vec();
        put_number(&mut identity, u64::from(number.0), 2);
        self.path(LeafFamily::Members, 1, &owner, &identity)
    }

    /// Returns the path of a record commitment.
    pub fn record(&self, record_id: &[u8; 32]) -> Path {
        self.path(LeafFamily::Records, 0, record_id, record_id)
    }

    /// Returns the path of the next block's validator set hash.
    pub fn validators(&self) -> Path {
        self.path(LeafFamily::Chain, 0, &[], &[])
    }

    /// Returns the path of the chain's parameters.
    pub fn parameters(&self) -> Path {
        self.path(LeafFamily::Chain, 1, &[], &[])
    }

    /// Returns the path of the next block's rules version.
    pub fn rules(&self) -> Path {
        self.path(LeafFamily::Chain, 2, &[], &[])
    }

    /// Returns the path of the event counter for one lane of a member's key.
    pub fn counter(&self, member: MemberId, key: KeyNumber, lane: u16) -> Path {
        let owner = member.0.to_be_bytes();
        let mut identity = owner.to_vec();
        identity.extend_from_slice(&key.0.to_be_bytes());
        identity.extend_from_slice(&lane.to_be_bytes());
        self.path(LeafFamily::Chain, 3, &owner, &identity)
    }

    /// Returns the path of the flag that says whether the code with this hash is frozen.
    pub fn contract_code(&self, code: &Digest) -> Path {
        self.path(LeafFamily::Contracts, 0, &code.0, &code.0)
    }

    /// Returns the path of a ledger contract.
    pub fn contract(&self, contract: ContractId) -> Path {
        let identity = contract.0.to_be_bytes();
        self.path(LeafFamily::Contracts, 1, &identity, &identity)
    }

    /// Returns the path of a contract's public value.
    pub fn contract_value(&self, contract: ContractId, key: &str) -> Path {
        let owner = contract.0.to_be_bytes();
        let mut identity = owner.to_vec();
        identity.extend_from_slice(key.as_bytes());
        self.path(LeafFamily::Contracts, 2, &owner, &identity)
    }

    /// Returns the path of contract data that only members read.
    pub fn contract_data(&self, owner: &[u8], identity: &[u8]) -> Path {
        self.path(LeafFamily::Contracts, 3, owner, identity)
    }

    /// Returns the path of the list of a product's leaflets, by its canonical code.
    pub fn leaflets(&self, product: &ProductCode) -> Path {
        let identity = product.to_wire();
        self.path(LeafFamily::Leaflets, 0, &identity, &identity)
    }

    /// Returns the path of the marker for a leaflet's file with this hash.
    pub fn leaflet_file(&self, file: &Digest) -> Path {
        self.path(LeafFamily::Leaflets, 1, &file.0, &file.0)
    }

    /// Returns the path of an entry of the safety list.
    pub fn safety_entry(&self, key: &SafetyKey) -> Path {
        self.path(LeafFamily::Safety, 0, &key.product.to_wire(), &key.to_wire())
    }

    /// Returns the path of an alias in the safety list.
    pub fn safety_alias(&self, alias: &ProductCode) -> Path {
        let identity = alias.to_wire();
        self.path(LeafFamily::Safety, 1, &identity, &identity)
    }

    /// Returns the path of a product's names in the safety list.
    pub fn safety_name(&self, product: &ProductCode) -> Path {
        let identity = product.to_wire();
        self.path(LeafFamily::Safety, 2, &identity, &identity)
    }

    /// Returns the slice of the safety list that has everything about a product code.
    pub fn safety_slice(&self, product: &ProductCode) -> SafetySlice {
        SafetySlice::of(&self.safety_alias(product))
    }

    /// Returns the path of the safety list's directory.
    pub fn safety_directory(&self) -> Path {
        self.path(LeafFamily::Chain, 4, &[], &[])
    }

    /// Returns the path of the members that support an entry of the safety list.
    pub fn safety_supporters(&self, key: &SafetyKey) -> Path {
        self.path(LeafFamily::Chain, 5, &key.product.to_wire(), &key.to_wire())
    }

    /// Returns the path of the number of reports that a member has recently added to the safety list.
    pub fn safety_quota(&self, member: MemberId) -> Path {
        let identity = member.0.to_be_bytes();
        self.path(LeafFamily::Chain, 6, &identity, &identity)
    }

    fn path(&self, family: LeafFamily, kind: u8, owner: &[u8], identity: &[u8]) -> Path {
        let family = family as u8;
        let Digest(owner) = tagged(DomainTag::Owner, &[&self.chain_id.0, &[family], owner]);
        let Digest(rest) = tagged(DomainTag::Path, &[&self.chain_id.0, &[family, kind], identity]);
        let [a, b, c, ..] = owner;
        let prefix = [family << 4 | a >> 4, a << 4 | b >> 4, b << 4 | c >> 4, c << 4 | kind];
        let mut path = [0; 32];
        path[..4].copy_from_slice(&prefix);
        path[4..].copy_from_slice(&rest[..28]);
        Path::new(path)
    }
}

const fn with_kind(path: &Path, kind: u8) -> Path {
    let mut path = *path.as_bytes();
    path[3] = path[3] & 0xf0 | kind;
    Path::new(path)
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::{hash::sha256, identity::Serial};
    use std::vec;

    const CHAIN: Digest = Digest([3; 32]);

    fn product(gtin: &str) -> ProductCode {
        ProductCode::from_gtin14(gtin).expect("a GTIN")
    }

    fn pack(serial: &str) -> PackId {
        PackId { product: product("09504000059101"), serial: Serial::new(serial).expect("a serial") }
    }

    fn all(paths: &LeafPathBuilder<'_>) -> Vec<Path> {
        let product = product("09504000059101");
        let lot = Lot::new("L1").expect("a lot");
        let unit = ParentUnitId { sscc: Sscc::new("000000000000000017").expect("an SSCC"), generation: 1 };
        let (member, key) = (MemberId(1), KeyNumber(1));
        vec![
            paths.product(&product),
            paths.lot(&product, &lot),
            paths.pack(&pack("S1")),
            paths.pack_exposure(&pack("S1")),
            paths.unit_head(unit.sscc),
            paths.unit(unit),
            paths.exposure(unit),
            paths.member(member),
            paths.key(member, key),
            paths.record(&[9; 32]),
            paths.validators(),
            paths.parameters(),
            paths.rules(),
            paths.counter(member, key, 0),
        ]
    }

    #[test]
    fn paths_are_distinct() {
        let other = Digest([4; 32]);
        let mut found = all(&LeafPathBuilder::new(&CHAIN));
        found.extend(all(&LeafPathBuilder::new(&other)));
        let count = found.len();
        found.sort_unstable();
        found.dedup();
        assert_eq!(found.len(), count);
    }

    #[test]
    fn path_encodes_family_and_kind() {
        let found: Vec<(u8, u8)> = all(&LeafPathBuilder::new(&CHAIN))
            .iter()
            .map(|path| (path.as_bytes()[0] >> 4, path.as_bytes()[3] & 15))
            .collect();
        let trade = [(0, 0), (0, 1), (0, 2), (0, 3)];
        let units = [(1, 0), (1, 1), (1, 2)];
        let rest = [(2, 0), (2, 1), (3, 0), (4, 0), (4, 1), (4, 2), (4, 3)];
        assert_eq!(found, [&trade[..], &units, &rest].concat());
    }

    #[test]
    fn formula_matches_the_specification() {
        let identity = pack("S1").to_wire();
        let owner = tagged(DomainTag::Owner, &[&CHAIN.0, &[0], &product("09504000059101").to_wire()]);
        let rest = tagged(DomainTag::Path, &[&CHAIN.0, &[0, 2], &identity]);
        let path = LeafPathBuilder::new(&CHAIN).pack(&pack("S1"));
        let bits = path.as_bytes();
        let owner_bits = [bits[0] << 4 | bits[1] >> 4, bits[1] << 4 | bits[2] >> 4, bits[2] << 4 | bits[3] >> 4];
        assert_eq!(owner_bits, owner.0[..3]);
        assert_eq!(bits[4..], rest.0[..28]);
    }

    #[test]
    fn packs_share_their_products_prefix() {
        let paths = LeafPathBuilder::new(&CHAIN);
        let packs = (0..50).map(|n| paths.pack(&pack(&std::format!("S{n}"))));
        let product_path = paths.product(&product("09504000059101"));
        assert!(packs.clone().all(|pack| pack.shares_prefix(&product_path, 28)));
        assert!(!paths.product(&product("09504000059118")).shares_prefix(&product_path, 28));
    }

    #[test]
    fn lot_reference_resolves_to_lot_path() {
        let paths = LeafPathBuilder::new(&CHAIN);
        let (product, lot) = (product("09504000059101"), Lot::new("L1").expect("a lot"));
        let reference = paths.lot_ref(&product, &lot);
        assert_eq!(reference.path(&paths.pack(&pack("S1"))), paths.lot(&product, &lot));
        assert_eq!(reference.path(&paths.pack(&pack("S2"))), paths.lot(&product, &lot));
        assert_eq!(LotRef::from_wire(&reference.to_wire()), Ok(reference));
    }

    #[test]
    fn keys_and_lanes_have_counters_of_their_own() {
        let paths = LeafPathBuilder::new(&CHAIN);
        let mut counters: Vec<Path> = Vec::new();
        for (member, key, lane) in [(1, 1, 0), (1, 1, 1), (1, 2, 0), (2, 1, 0), (1, 256, 0), (1, 1, 256)] {
            counters.push(paths.counter(MemberId(member), KeyNumber(key), lane));
        }
        counters.sort_unstable();
        counters.dedup();
        assert_eq!(counters.len(), 6);
        assert_ne!(paths.record(&sha256(b"a").0), paths.record(&sha256(b"b").0));
    }
}
