//! The values stored in the state tree and their paths.
//!
//! ```text
//! value = leaf version u8 (0) ‖ leaf type u8 ‖ fields          at most 1,024 bytes
//! ```
//!
//! A leaf of an unknown version or type is not invalid; it just needs a newer client. State codes are decoded as plain
//! numbers for the same reason.

mod chain;
mod contract;
mod item;
mod member;
pub mod path;
mod record;
mod recorded;
mod reported;
mod safety;
mod safety_key;
mod state_code;
mod unit;

#[doc(hidden)]
pub use crate::compat::in_leaf::*;
pub use crate::storage_limits::StorageLimits;
pub use chain::{ChainParameters, ReplayWindow};
pub use contract::{ContractId, ContractLeaf, MAX_CONTRACT_KEY_BYTES, MAX_CONTRACT_VALUE_BYTES};
pub use item::{HoldFlags, Lot, Pack, PriorState, Product, RetiredPack};
pub use member::{Member, MemberKeyLeaf, MemberState};
pub use path::{LeafFamily, LeafPathBuilder, LotRef};
pub use record::PatientRecordLeaf;
pub use recorded::RecordedProduct;
pub use reported::ReportedLot;
pub use safety::{SafetyDirectory, SafetyEntry, SafetySlice, SafetyStatus};
pub use safety_key::{SafetyKey, SafetyMeasure, SafetyScope, SafetySource};
pub use state_code::{State, StateCode};
pub use unit::{
    ExcursionInterval, LogisticUnitLeaf, MAX_INTERVALS, MAX_UNIT_DEPTH, PackLocation, ParentUnitId,
    TemperatureExposure, UnitLocation,
};

use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_bytes16},
    hash::Digest,
    identity::{PackId, ProductCode},
    info::ProductInfo,
};
use alloc::{boxed::Box, string::String, vec::Vec};

/// The leaf version that this crate reads and writes.
pub const LEAF_VERSION: u8 = 0;

const PRODUCT: u8 = 1;
const LOT: u8 = 3;
pub(crate) const UNIT_HEAD: u8 = 7;
pub(crate) const UNIT: u8 = 8;
pub(crate) const MEMBER: u8 = 10;
pub(crate) const KEY: u8 = 11;
pub(crate) const RECORD: u8 = 12;
pub(crate) const CONTRACT_FROZEN: u8 = 20;
pub(crate) const CONTRACT: u8 = 21;
pub(crate) const CONTRACT_VALUE: u8 = 22;
pub(crate) const LEAFLETS: u8 = 24;

/// A decoded value of the state tree.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Leaf {
    /// A product under its canonical code.
    Product(Product),
    /// An alternative product code, pointing to the canonical one.
    ProductAlias(ProductCode),
    /// A lot.
    Lot(Lot),
    /// A pack under its canonical identity.
    Pack(Pack),
    /// An alternative code on a pack, pointing to the canonical identity.
    PackAlias(PackId),
    /// The compact form of a long-expired pack.
    RetiredPack(RetiredPack),
    /// The current generation number of an SSCC. Generations distinguish reuses of the same SSCC.
    UnitHead(u32),
    /// One generation of a logistic unit.
    Unit(LogisticUnitLeaf),
    /// The periods that a pack or unit spent outside its storage temperature range.
    Exposure(TemperatureExposure),
    /// A member.
    Member(Member),
    /// A member's key.
    Key(MemberKeyLeaf),
    /// The commitment to a patient's record.
    Record(PatientRecordLeaf),
    /// Hash of the validator set that signs the next block.
    Validators(Digest),
    /// The chain's parameters.
    Parameters(ChainParameters),
    /// The version of the rules that execute the next block.
    Rules(u32),
    /// The event sequence numbers that one key has already used in one lane (an independent sequence).
    Counter(ReplayWindow),
    /// A product that a hospital recorded, and that its manufacturer may have taken over since.
    RecordedProduct(RecordedProduct),
    /// A lot that its manufacturer did not release on the ledger. Its `issuer` is the member that recorded it.
    RecordedLot(Lot),
    /// Whether a pack of a lot has moved. Only the rules read it, to decide who may extend the expiry date.
    LotMoved(bool),
    /// Whether the contracts with some published code are skipped.
    ContractFrozen(bool),
    /// A ledger contract.
    Contract(ContractLeaf),
    /// A contract's public value.
    ContractValue(String),
    /// A salted part of a contract's code, settings or private state. Only the rules and members' nodes read it.
    ContractData(Vec<u8>),
    /// The hash of the list of a product's current leaflets.
    Leaflets(Digest),
    /// A marker for a leaflet's file in the event log: true for a picture. Only the rules and members' nodes read it.
    LeafletFile(bool),
    /// An active lot for which a hospital or pharmacy has reported a recall.
    ReportedLot(ReportedLot),
    /// Bytes that only the rules and members' nodes read, such as the list of members that reported a recall.
    RuleData(Vec<u8>),
    /// A notice in the safety list.
    SafetyEntry(SafetyEntry),
    /// An alias and its canonical code, in the safety list.
    SafetyAlias(ProductCode, ProductCode),
    /// The summary of the safety list.
    SafetyDirectory(SafetyDirectory),
    /// The names, strength and holder of a product in the safety list.
    SafetyName(ProductCode, Box<ProductInfo>),
}

/// An error in decoding a leaf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LeafError {
    /// The version or type is newer than this client.
    Newer,
    /// The value is malformed.
    Malformed(DecodeError),
}

impl core::fmt::Display for LeafError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Newer => f.write_str("the value is newer than this client"),
            Self::Malformed(error) => write!(f, "the value is no leaf: {error}"),
        }
    }
}

impl core::error::Error for LeafError {}

impl Leaf {
    /// Decodes a leaf from a state tree value.
    pub fn from_value(value: &[u8]) -> Result<Self, LeafError> {
        let mut reader = Reader::new(value);
        if value.first().is_some_and(|version| *version != LEAF_VERSION) {
            return Err(LeafError::Newer);
        }
        let leaf_type = reader.number(2) as u8;
        reader.check(()).map_err(LeafError::Malformed)?;
        let leaf = Self::read(leaf_type, &mut reader).ok_or(LeafError::Newer)?;
        reader.finish().map_err(LeafError::Malformed)?;
        Ok(leaf)
    }

    /// Encodes the leaf as a state tree value.
    pub fn to_value(&self) -> Vec<u8> {
        let mut out = alloc::vec![LEAF_VERSION, self.leaf_type()];
        match self {
            Self::Product(product) => product.put(&mut out),
            Self::ProductAlias(target) => target.put(&mut out),
            Self::Lot(lot) | Self::RecordedLot(lot) => lot.put(&mut out),
            Self::Pack(pack) => pack.put(&mut out),
            Self::PackAlias(target) => target.put(&mut out),
            Self::RetiredPack(pack) => pack.put(&mut out),
            Self::UnitHead(number) | Self::Rules(number) => out.extend_from_slice(&number.to_be_bytes()),
            Self::Unit(unit) => unit.put(&mut out),
            Self::Exposure(exposure) => exposure.put(&mut out),
            Self::Member(member) => member.put(&mut out),
            Self::Key(key) => key.put(&mut out),
            Self::Record(record) => record.put(&mut out),
            Self::Validators(digest) | Self::Leaflets(digest) => digest.put(&mut out),
            Self::Parameters(parameters) => parameters.put(&mut out),
            Self::Counter(counter) => counter.put(&mut out),
            Self::RecordedProduct(product) => product.put(&mut out),
            Self::LotMoved(flag) | Self::ContractFrozen(flag) | Self::LeafletFile(flag) => out.push(u8::from(*flag)),
            Self::Contract(contract) => contract.put(&mut out),
            Self::ContractValue(text) => put_bytes16(&mut out, text.as_bytes()),
            Self::ContractData(data) | Self::RuleData(data) => put_bytes16(&mut out, data),
            Self::ReportedLot(lot) => lot.put(&mut out),
            Self::SafetyEntry(entry) => entry.put(&mut out),
            Self::SafetyAlias(alias, canonical) => [alias, canonical].iter().for_each(|code| code.put(&mut out)),
            Self::SafetyDirectory(directory) => directory.put(&mut out),
            Self::SafetyName(product, info) => {
                product.put(&mut out);
                info.put(&mut out);
            }
        }
        out
    }

    pub(crate) const fn leaf_type(&self) -> u8 {
        match self {
            Self::Product(_) => PRODUCT,
            Self::ProductAlias(_) => 2,
            Self::Lot(_) => LOT,
            Self::Pack(_) => 4,
            Self::PackAlias(_) => 5,
            Self::RetiredPack(_) => 6,
            Self::UnitHead(_) => UNIT_HEAD,
            Self::Unit(_) => UNIT,
            Self::Exposure(_) => 9,
            Self::Member(_) => MEMBER,
            Self::Key(_) => KEY,
            Self::Record(_) => RECORD,
            Self::Validators(_) => 13,
            Self::Parameters(_) => 14,
            Self::Rules(_) => 15,
            Self::Counter(_) => 16,
            Self::RecordedProduct(_) => 17,
            Self::RecordedLot(_) => 18,
            Self::LotMoved(_) => 19,
            Self::ContractFrozen(_) => CONTRACT_FROZEN,
            Self::Contract(_) => CONTRACT,
            Self::ContractValue(_) => CONTRACT_VALUE,
            Self::ContractData(_) => 23,
            Self::Leaflets(_) => LEAFLETS,
            Self::LeafletFile(_) => 25,
            Self::ReportedLot(_) => 26,
            Self::RuleData(_) => 27,
            Self::SafetyEntry(_) => 28,
            Self::SafetyAlias(..) => 29,
            Self::SafetyDirectory(_) => 30,
            Self::SafetyName(..) => 31,
        }
    }

    fn read(leaf_type: u8, reader: &mut Reader<'_>) -> Option<Self> {
        Some(match leaf_type {
            PRODUCT => Self::Product(Product::read(reader)),
            2 => Self::ProductAlias(ProductCode::read(reader)),
            LOT => Self::Lot(Lot::read(reader)),
            4 => Self::Pack(Pack::read(reader)),
            5 => Self::PackAlias(PackId::read(reader)),
            6 => Self::RetiredPack(RetiredPack::read(reader)),
            UNIT_HEAD => Self::UnitHead(reader.number(4) as u32),
            UNIT => Self::Unit(LogisticUnitLeaf::read(reader)),
            9 => Self::Exposure(TemperatureExposure::read(reader)),
            MEMBER => Self::Member(Member::read(reader)),
            KEY => Self::Key(MemberKeyLeaf::read(reader)),
            RECORD => Self::Record(PatientRecordLeaf::read(reader)),
            13 => Self::Validators(Digest::read(reader)),
            14 => Self::Parameters(ChainParameters::read(reader)),
            15 => Self::Rules(reader.number(4) as u32),
            16 => Self::Counter(ReplayWindow::read(reader)),
            17 => Self::RecordedProduct(RecordedProduct::read(reader)),
            18 => Self::RecordedLot(Lot::read(reader)),
            19 => Self::LotMoved(reader.bit()),
            CONTRACT_FROZEN => Self::ContractFrozen(reader.bit()),
            CONTRACT => Self::Contract(ContractLeaf::read(reader)),
            CONTRACT_VALUE => {
                let text = core::str::from_utf8(reader.vector(2, 1, MAX_CONTRACT_VALUE_BYTES));
                reader.require(text.is_ok(), DecodeError::Text);
                Self::ContractValue(text.unwrap_or_default().into())
            }
            23 => Self::ContractData(reader.vector(2, 32, 1_020).to_vec()),
            LEAFLETS => Self::Leaflets(Digest::read(reader)),
            25 => Self::LeafletFile(reader.bit()),
            26 => Self::ReportedLot(ReportedLot::read(reader)),
            27 => Self::RuleData(reader.vector(2, 0, 1_020).to_vec()),
            28 => Self::SafetyEntry(SafetyEntry::read(reader)),
            29 => Self::SafetyAlias(ProductCode::read(reader), ProductCode::read(reader)),
            30 => Self::SafetyDirectory(SafetyDirectory::read(reader)),
            31 => {
                let product = ProductCode::read(reader);
                let info = ProductInfo::get(reader).inspect_err(|error| reader.require(false, *error));
                Self::SafetyName(product, Box::new(info.unwrap_or_default()))
            }
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    #[test]
    fn unknown_versions_and_types_need_a_newer_client() {
        let rules = Leaf::Rules(7).to_value();
        assert_eq!(rules, [0, 15, 0, 0, 0, 7]);
        assert_eq!(Leaf::from_value(&rules), Ok(Leaf::Rules(7)));
        for version in 1..=255 {
            assert_eq!(Leaf::from_value(&[version]), Err(LeafError::Newer));
            assert_eq!(Leaf::from_value(&[version, 15, 1]), Err(LeafError::Newer));
        }
        for leaf_type in (0..=255).filter(|number| !(1..=31).contains(number)) {
            assert_eq!(Leaf::from_value(&[LEAF_VERSION, leaf_type, 1, 2, 3]), Err(LeafError::Newer));
        }
    }

    #[test]
    fn rejects_truncated_and_trailing_bytes() {
        let malformed = |value: &[u8]| Leaf::from_value(value).err();
        assert_eq!(malformed(&[]), Some(LeafError::Malformed(DecodeError::Truncated)));
        assert_eq!(malformed(&[0]), Some(LeafError::Malformed(DecodeError::Truncated)));
        assert_eq!(malformed(&[0, 15, 0, 0, 0]), Some(LeafError::Malformed(DecodeError::Truncated)));
        assert_eq!(malformed(&[0, 15, 0, 0, 0, 7, 0]), Some(LeafError::Malformed(DecodeError::Trailing)));
    }

    #[test]
    fn type_numbers_match_the_specification() {
        let digest = Digest([1; 32]);
        let counter = ReplayWindow { highest: (1 << 48) - 1, used: [2; 32] };
        let record = PatientRecordLeaf { commitment: digest, issuer: digest };
        for (leaf, number) in [
            (Leaf::UnitHead(1), 7),
            (Leaf::Record(record), 12),
            (Leaf::Validators(digest), 13),
            (Leaf::Rules(1), 15),
            (Leaf::Counter(counter), 16),
            (Leaf::LotMoved(true), 19),
            (Leaf::ContractFrozen(true), 20),
            (Leaf::Contract(ContractLeaf { code: digest, owner: crate::identity::MemberId(2) }), 21),
            (Leaf::ContractValue("已确认".into()), 22),
            (Leaf::ContractData(vec![3; 40]), 23),
            (Leaf::Leaflets(digest), 24),
            (Leaf::LeafletFile(true), 25),
        ] {
            let value = leaf.to_value();
            assert_eq!(value.get(..2), Some(&[0, number][..]));
            assert_eq!(Leaf::from_value(&value), Ok(leaf));
        }
        let longest = vec![0; crate::state::MAX_VALUE_BYTES];
        assert_eq!(Leaf::from_value(&longest), Err(LeafError::Newer));
    }
}
