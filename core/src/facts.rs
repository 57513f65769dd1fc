//! Determines which leaves a verdict needs and collects their contents into [`LedgerDataForScan`].
//!
//! The verifier derives every path itself and never takes one from the proof. Starting from a scan's keys, it fetches
//! leaves from a [`LeafSource`], each one determined by the previous one:
//!
//! 1. *product*: the product, or an alias and then its target product;
//! 2. *pack*: the pack, or an alias and then its target pack and product. If the product code was an
//!    alias and no pack was found, the same serial is also tried under the canonical code;
//! 3. *lot*: the pack's lot or, for a lot scan, the lot under the canonical product;
//! 4. *units*: the pack's ancestors, up to one that has a holder or is dissolved;
//! 5. *issuer*: the member that released the lot, the key that signed the release, and the key that
//!    registered the pack if it is different. A lot that a hospital recorded has no issuer.
//!
//! A missing leaf is reported as [`ProofCoverageError::Incomplete`]. An honest chain never has a leaf that points to nothing or
//! to a leaf of the wrong type, so these are rejected too.

#[doc(hidden)]
pub use crate::compat::in_facts::*;
use crate::{
    encoding::DecodeError,
    event::MemberRole,
    hash::Digest,
    identity::{Day, MemberId, PackId, ProductCode, Sscc},
    keys::KeyNumber,
    leaf::{self, Leaf, LeafError, LeafPathBuilder, MAX_UNIT_DEPTH, PackLocation, ParentUnitId, UnitLocation},
    proof::{ContractValueKey, LookupKey},
    state::{Path, PathLookupResult, StateProof, StateProofError},
};
use alloc::{string::String, vec::Vec};

/// The value at a path, or `None` where the path is proved to be empty.
pub type Found<'a> = Option<&'a [u8]>;

/// The error returned when a source does not cover a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a marker")]
pub struct UncoveredPathError;

impl core::fmt::Display for UncoveredPathError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("nothing says what is at the path")
    }
}

impl core::error::Error for UncoveredPathError {}

/// A source of leaves, such as a state proof, the leaf values in a QR proof, or a state tree.
pub trait LeafSource<'a> {
    /// Looks up the value at `path`.
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError>;
}

impl<'a> LeafSource<'a> for &'a StateProof {
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
        match self.lookup(path) {
            PathLookupResult::Present(value) => Ok(Some(value)),
            PathLookupResult::Absent => Ok(None),
            PathLookupResult::Missing => Err(UncoveredPathError),
        }
    }
}

/// The reason a proof's leaves cannot be used to verify a scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ProofCoverageError {
    /// A required leaf is missing.
    Incomplete,
    /// The proof contains a leaf that is not required.
    Superfluous,
    /// A leaf refers to another leaf that is proved not to exist.
    Dangling,
    /// The leaf at the path has the wrong type.
    LeafType,
    /// A leaf does not decode.
    Leaf(DecodeError),
    /// Logistic units are nested more than four levels deep.
    TooDeep,
    /// The proof continues after a leaf that this client cannot decode, so the rest cannot be parsed.
    Newer,
    /// The compact encoding of the state proof is malformed.
    Malformed(DecodeError),
    /// The state proof is invalid.
    State(StateProofError),
}

impl ProofCoverageError {
    /// Returns the stable reason code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Incomplete => "trust.proof.incomplete",
            Self::Superfluous => "trust.proof.superfluous",
            Self::Dangling => "trust.proof.dangling",
            Self::LeafType => "trust.proof.leaf-type",
            Self::Leaf(_) => "trust.proof.leaf",
            Self::TooDeep => "trust.proof.too-deep",
            Self::Newer => "trust.newer-client.leaf",
            Self::Malformed(error) => error.code(),
            Self::State(error) => error.code(),
        }
    }
}

impl core::fmt::Display for ProofCoverageError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for ProofCoverageError {}

/// The ledger data about one scan, collected from the leaves that its verdict needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LedgerDataForScan {
    /// The registered products, under their canonical codes.
    pub(crate) products: Vec<(ProductCode, leaf::Product)>,
    /// The registered packs, under their canonical paths.
    pub(crate) packs: Vec<RegisteredPack>,
    /// The lots that the packs belong to, or the scanned lot.
    pub(crate) lots: Vec<leaf::Lot>,
    /// The logistic units that contain the packs or, for an SSCC scan, the scanned unit and the units that contain it.
    pub(crate) units: Vec<(ParentUnitId, leaf::LogisticUnitLeaf)>,
    /// The issuers of the lots.
    pub(crate) issuers: Vec<LotIssuer>,
    /// The leaves of those products that a hospital recorded.
    pub(crate) recorded_products: Vec<leaf::RecordedProduct>,
    /// Whether a hospital recorded one of the lots.
    pub(crate) has_recorded_lot: bool,
    /// The cause of the recall that a hospital has reported for one of the lots.
    pub(crate) reported_reason: Option<u8>,
    /// The scanned packs' product codes that are not registered on the ledger.
    pub(crate) absent: Vec<ProductCode>,
    /// Whether the codes on one pack refer to different products.
    pub(crate) has_conflicting_products: bool,
    /// The contract that a contract value key names, if it exists.
    pub(crate) contract: Option<ProvedContract>,
    /// The hash of the list that a leaflets key names, if it exists.
    pub(crate) leaflets: Option<Digest>,
    /// Whether the proof contains a leaf or state code that this client is too old to understand.
    pub(crate) newer: bool,
}

/// A ledger contract and its value under one key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProvedContract {
    /// The contract's code hash and owner.
    pub contract: leaf::ContractLeaf,
    /// Whether the code is frozen. A frozen contract does not run, so its values may lag behind events.
    pub is_frozen: bool,
    /// The public value, or `None` if it is proved to be absent.
    pub value: Option<String>,
}

/// A registered pack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RegisteredPack {
    pub(crate) path: Path,
    pub(crate) leaf: PackLeaf,
}

/// A pack's leaf, live or retired. `Unread` means that decoding it needs a newer client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PackLeaf {
    Live(leaf::Pack),
    Retired(leaf::RetiredPack),
    Unread,
}

/// The issuer of a lot and the status of the relevant keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LotIssuer {
    pub(crate) member: MemberId,
    pub(crate) role: MemberRole,
    /// The issuer's member leaf, or `None` if decoding it needs a newer client.
    pub(crate) leaf: Option<leaf::Member>,
    /// Whether the lot was released, or the pack registered, with a compromised key.
    pub(crate) was_compromised: bool,
    /// The key that signed the lot's release, or `None` if decoding its leaf needs a newer client.
    pub(crate) release_key: Option<leaf::MemberKeyLeaf>,
}

/// Fetches every leaf required by the `keys` of one scan and collects their contents.
pub fn derive<'a>(
    paths: &LeafPathBuilder<'_>,
    keys: &[LookupKey],
    source: &mut dyn LeafSource<'a>,
) -> Result<LedgerDataForScan, ProofCoverageError> {
    let mut derivation = LedgerDataBuilder::new(paths, source);
    for key in keys {
        match key {
            LookupKey::Product(code) => {
                derivation.product(code)?;
            }
            LookupKey::Lot(code, lot) => derivation.lot_scan(code, lot)?,
            LookupKey::Pack(pack) => derivation.pack_scan(pack)?,
            LookupKey::Unit(sscc) => derivation.unit_scan(*sscc)?,
            LookupKey::Record(id) => derivation.standalone(paths.record(id), leaf::RECORD)?,
            LookupKey::Member(member) => derivation.standalone(paths.member(*member), leaf::MEMBER)?,
            LookupKey::ContractValue(key) => derivation.contract_value(key)?,
            LookupKey::Leaflets(code) => derivation.leaflets(code)?,
        }
    }
    Ok(derivation.facts)
}

/// Like [`derive`], for a pack that needs the same other leaves as the `previous` scan, as most on a pallet do. Fetches
/// only the pack's own leaf from `source`, which must be the source of `previous`. Returns `None` for any other scan.
pub(crate) fn derive_like_previous(
    paths: &LeafPathBuilder<'_>,
    keys: &[LookupKey],
    (previous_keys, previous): (&[LookupKey], &LedgerDataForScan),
    source: &mut dyn LeafSource<'_>,
) -> Option<LedgerDataForScan> {
    let ([LookupKey::Pack(id)], [LookupKey::Pack(previous_id)]) = (keys, previous_keys) else { return None };
    let [RegisteredPack { leaf: PackLeaf::Live(known), .. }] = previous.packs.as_slice() else { return None };
    let [(product, _)] = previous.products.as_slice() else { return None };
    if previous.newer || *product != id.product || *product != previous_id.product {
        return None;
    }
    let path = paths.pack(id);
    let Ok(Leaf::Pack(pack)) = Leaf::from_value(source.find(&path).ok()??) else { return None };
    let mut facts =
        (needs_same_leaves(&pack, known) && pack.registered == known.registered).then(|| previous.clone())?;
    *facts.packs.first_mut()? = RegisteredPack { path, leaf: PackLeaf::Live(pack) };
    Some(facts)
}

/// Returns true if two packs of one product refer to the same lot, key and logistic unit.
pub(crate) fn needs_same_leaves(pack: &leaf::Pack, other: &leaf::Pack) -> bool {
    let is_same_unit = matches!((pack.place, other.place), (PackLocation::Holder(_), PackLocation::Holder(_)))
        || pack.place == other.place;
    is_same_unit && pack.lot == other.lot && pack.registering_key == other.registering_key
}

/// Fetches the leaves required by the pack or alias at `path` in a bucket.
pub fn derive_pack<'a>(
    paths: &LeafPathBuilder<'_>,
    path: &Path,
    value: &'a [u8],
    source: &mut dyn LeafSource<'a>,
) -> Result<LedgerDataForScan, ProofCoverageError> {
    let mut derivation = LedgerDataBuilder::new(paths, source);
    match Leaf::from_value(value) {
        Ok(Leaf::PackAlias(canonical)) => derivation.canonical_pack(&canonical)?,
        Ok(leaf) => derivation.pack_leaf(*path, leaf)?,
        Err(LeafError::Newer) => derivation.facts.newer = true,
        Err(LeafError::Malformed(error)) => return Err(ProofCoverageError::Leaf(error)),
    }
    Ok(derivation.facts)
}

struct LedgerDataBuilder<'d, 'a> {
    paths: &'d LeafPathBuilder<'d>,
    source: &'d mut dyn LeafSource<'a>,
    facts: LedgerDataForScan,
    /// Whether the most recent lookup found a leaf that this client is too old to decode.
    unread: bool,
    /// The product of the first pack key.
    first_product: Option<ProductCode>,
}

impl<'d, 'a> LedgerDataBuilder<'d, 'a> {
    fn new(paths: &'d LeafPathBuilder<'d>, source: &'d mut dyn LeafSource<'a>) -> Self {
        Self { paths, source, facts: LedgerDataForScan::default(), unread: false, first_product: None }
    }

    /// Returns the leaf at `path`, or `None` if it is absent or needs a newer client.
    fn leaf_at(&mut self, path: &Path) -> Result<Option<Leaf>, ProofCoverageError> {
        self.unread = false;
        let Some(value) = self.source.find(path).map_err(|UncoveredPathError| ProofCoverageError::Incomplete)? else {
            return Ok(None);
        };
        match Leaf::from_value(value) {
            Ok(leaf) => Ok(Some(leaf)),
            Err(LeafError::Newer) => {
                (self.unread, self.facts.newer) = (true, true);
                Ok(None)
            }
            Err(LeafError::Malformed(error)) => Err(ProofCoverageError::Leaf(error)),
        }
    }

    /// Follows a reference to the leaf at `path`. Fails if that leaf is absent. Returns `None` if this client is too
    /// old to decode it.
    fn referenced(&mut self, path: &Path) -> Result<Option<Leaf>, ProofCoverageError> {
        let leaf = self.leaf_at(path)?;
        if leaf.is_none() && !self.unread { Err(ProofCoverageError::Dangling) } else { Ok(leaf) }
    }

    /// Returns an optional leaf of the given type, or `None` if it is absent or needs a newer client.
    fn optional(&mut self, path: &Path, wanted: u8) -> Result<Option<Leaf>, ProofCoverageError> {
        let leaf = self.leaf_at(path)?;
        if leaf.as_ref().is_some_and(|leaf| leaf.leaf_type() != wanted) {
            Err(ProofCoverageError::LeafType)
        } else {
            Ok(leaf)
        }
    }

    /// Like [`Self::optional`], but fails if the leaf is absent.
    fn required(&mut self, path: &Path, wanted: u8) -> Result<Option<Leaf>, ProofCoverageError> {
        let leaf = self.optional(path, wanted)?;
        if leaf.is_none() && !self.unread { Err(ProofCoverageError::Dangling) } else { Ok(leaf) }
    }

    /// Returns the canonical code if the product is registered.
    fn product(&mut self, code: &ProductCode) -> Result<Option<ProductCode>, ProofCoverageError> {
        match self.leaf_at(&self.paths.product(code))? {
            None => Ok(None),
            Some(Leaf::ProductAlias(canonical)) => self.canonical_product(&canonical).map(|()| Some(canonical)),
            Some(leaf) => self.add_product(code, leaf).map(|()| Some(code.clone())),
        }
    }

    fn canonical_product(&mut self, code: &ProductCode) -> Result<(), ProofCoverageError> {
        self.referenced(&self.paths.product(code))?.map_or(Ok(()), |leaf| self.add_product(code, leaf))
    }

    fn add_product(&mut self, code: &ProductCode, leaf: Leaf) -> Result<(), ProofCoverageError> {
        let (product, recorded) = match leaf {
            Leaf::Product(product) => (product, None),
            Leaf::RecordedProduct(recorded) => (recorded.product.clone(), Some(recorded)),
            _ => return Err(ProofCoverageError::LeafType),
        };
        if !self.facts.products.iter().any(|(known, _)| known == code) {
            self.facts.products.push((code.clone(), product));
            self.facts.recorded_products.extend(recorded);
        }
        Ok(())
    }

    fn pack_scan(&mut self, pack: &PackId) -> Result<(), ProofCoverageError> {
        let canonical = self.product(&pack.product)?;
        if canonical.is_none() && !self.unread {
            self.facts.absent.push(pack.product.clone());
        }
        if self.pack(pack)? {
            return Ok(());
        }
        let Some(product) = canonical else { return Ok(()) };
        let under_canonical = PackId { product, serial: pack.serial.clone() };
        if under_canonical.product == pack.product || !self.pack(&under_canonical)? {
            self.record_product(&under_canonical.product);
        }
        Ok(())
    }

    /// Records the product that a pack key resolves to, and flags a conflict if an earlier key resolved to another
    /// product.
    fn record_product(&mut self, product: &ProductCode) {
        match &self.first_product {
            Some(first) => self.facts.has_conflicting_products |= first != product,
            None => self.first_product = Some(product.clone()),
        }
    }

    /// Returns true if a pack or pack alias exists for this ID.
    fn pack(&mut self, pack: &PackId) -> Result<bool, ProofCoverageError> {
        let path = self.paths.pack(pack);
        match self.leaf_at(&path)? {
            None if !self.unread => return Ok(false),
            None => self.add_pack(path, PackLeaf::Unread),
            Some(Leaf::PackAlias(canonical)) => {
                self.canonical_pack(&canonical)?;
                self.record_product(&canonical.product);
            }
            Some(leaf) => {
                self.pack_leaf(path, leaf)?;
                self.record_product(&pack.product);
            }
        }
        Ok(true)
    }

    fn canonical_pack(&mut self, pack: &PackId) -> Result<(), ProofCoverageError> {
        self.canonical_product(&pack.product)?;
        let path = self.paths.pack(pack);
        match self.referenced(&path)? {
            Some(leaf) => self.pack_leaf(path, leaf),
            None => {
                self.add_pack(path, PackLeaf::Unread);
                Ok(())
            }
        }
    }

    fn pack_leaf(&mut self, path: Path, leaf: Leaf) -> Result<(), ProofCoverageError> {
        match leaf {
            Leaf::Pack(pack) => {
                let lot = self.lot(&pack.lot.path(&path))?;
                if let PackLocation::Inside(parent) = pack.place {
                    self.units(parent)?;
                }
                if let Some(lot) = lot {
                    self.issuer(lot, Some((pack.registering_key, pack.registered)))?;
                }
                self.add_pack(path, PackLeaf::Live(pack));
            }
            Leaf::RetiredPack(pack) => {
                if let Some(lot) = self.lot(&pack.lot.path(&path))? {
                    self.issuer(lot, None)?;
                }
                self.add_pack(path, PackLeaf::Retired(pack));
            }
            _ => return Err(ProofCoverageError::LeafType),
        }
        Ok(())
    }

    fn add_pack(&mut self, path: Path, leaf: PackLeaf) {
        if !self.facts.packs.iter().any(|known| known.path == path) {
            self.facts.packs.push(RegisteredPack { path, leaf });
        }
    }

    fn lot_scan(&mut self, code: &ProductCode, lot: &crate::identity::Lot) -> Result<(), ProofCoverageError> {
        let Some(product) = self.product(code)? else { return Ok(()) };
        let leaf = self.leaf_at(&self.paths.lot(&product, lot))?;
        self.released_lot(leaf)?.map_or(Ok(()), |lot| self.issuer(lot, None))
    }

    fn lot(&mut self, path: &Path) -> Result<Option<leaf::Lot>, ProofCoverageError> {
        let leaf = self.referenced(path)?;
        self.released_lot(leaf)
    }

    /// Returns the lot if an issuer released it. A recorded lot needs no further leaves, so it is added at once.
    fn released_lot(&mut self, leaf: Option<Leaf>) -> Result<Option<leaf::Lot>, ProofCoverageError> {
        match leaf {
            None => Ok(None),
            Some(Leaf::Lot(lot)) => Ok(Some(lot)),
            Some(Leaf::ReportedLot(leaf::ReportedLot { lot, is_recorded, reason })) => {
                self.facts.reported_reason = Some(reason);
                self.released_lot(Some(if is_recorded { Leaf::RecordedLot(lot) } else { Leaf::Lot(lot) }))
            }
            Some(Leaf::RecordedLot(lot)) => {
                self.facts.has_recorded_lot = true;
                self.facts.lots.push(lot);
                Ok(None)
            }
            Some(_) => Err(ProofCoverageError::LeafType),
        }
    }

    fn unit_scan(&mut self, sscc: Sscc) -> Result<(), ProofCoverageError> {
        match self.optional(&self.paths.unit_head(sscc), leaf::UNIT_HEAD)? {
            Some(Leaf::UnitHead(generation)) => self.units(ParentUnitId { sscc, generation }),
            _ => Ok(()),
        }
    }

    fn units(&mut self, lowest: ParentUnitId) -> Result<(), ProofCoverageError> {
        let mut next = Some(lowest);
        for _ in 0..MAX_UNIT_DEPTH {
            let Some(parent) = next else { return Ok(()) };
            let Some(Leaf::Unit(unit)) = self.required(&self.paths.unit(parent), leaf::UNIT)? else { return Ok(()) };
            next = match unit.place {
                UnitLocation::Inside(above) => Some(above),
                UnitLocation::Holder(_) | UnitLocation::Dissolved(_) => None,
            };
            if !self.facts.units.iter().any(|(known, _)| *known == parent) {
                self.facts.units.push((parent, unit));
            }
        }
        if next.is_some() { Err(ProofCoverageError::TooDeep) } else { Ok(()) }
    }

    fn issuer(&mut self, lot: leaf::Lot, registered: Option<(KeyNumber, Day)>) -> Result<(), ProofCoverageError> {
        let member = lot.issuer;
        let leaf = match self.required(&self.paths.member(member), leaf::MEMBER)? {
            Some(Leaf::Member(leaf)) => Some(leaf),
            _ => None,
        };
        let release_key = self.key(member, lot.key_number)?;
        let mut was_compromised = release_key.as_ref().is_some_and(|key| key.is_compromised_on(lot.released));
        if let Some((number, day)) = registered {
            let other = if number == lot.key_number { None } else { self.key(member, number)? };
            let key = if number == lot.key_number { &release_key } else { &other };
            was_compromised |= key.as_ref().is_some_and(|key| key.is_compromised_on(day));
        }
        self.facts.issuers.push(LotIssuer { member, role: lot.issuer_role, leaf, was_compromised, release_key });
        self.facts.lots.push(lot);
        Ok(())
    }

    fn key(&mut self, member: MemberId, number: KeyNumber) -> Result<Option<leaf::MemberKeyLeaf>, ProofCoverageError> {
        Ok(match self.required(&self.paths.key(member, number), leaf::KEY)? {
            Some(Leaf::Key(key)) => Some(key),
            _ => None,
        })
    }

    /// Looks up a contract and, if it exists, its code's frozen flag and its public value.
    fn contract_value(&mut self, key: &ContractValueKey) -> Result<(), ProofCoverageError> {
        let Some(Leaf::Contract(contract)) = self.optional(&self.paths.contract(key.contract()), leaf::CONTRACT)?
        else {
            return Ok(());
        };
        let frozen = self.required(&self.paths.contract_code(&contract.code), leaf::CONTRACT_FROZEN)?;
        let value = match self.optional(&self.paths.contract_value(key.contract(), key.key()), leaf::CONTRACT_VALUE)? {
            Some(Leaf::ContractValue(value)) => Some(value),
            _ => None,
        };
        if let (Some(Leaf::ContractFrozen(is_frozen)), false) = (frozen, self.unread) {
            self.facts.contract = Some(ProvedContract { contract, is_frozen, value });
        }
        Ok(())
    }

    /// Looks up a product and, if it is registered, the hash of its list of leaflets.
    fn leaflets(&mut self, code: &ProductCode) -> Result<(), ProofCoverageError> {
        let Some(product) = self.product(code)? else { return Ok(()) };
        if let Some(Leaf::Leaflets(hash)) = self.optional(&self.paths.leaflets(&product), leaf::LEAFLETS)? {
            self.facts.leaflets = Some(hash);
        }
        Ok(())
    }

    /// Looks up a leaf and checks its type. The leaf is not added to `self.facts`, because the caller reads it directly
    /// from the proof.
    fn standalone(&mut self, path: Path, wanted: u8) -> Result<(), ProofCoverageError> {
        self.optional(&path, wanted)?;
        Ok(())
    }
}
