//! The execution context of one event: its access to the state and the effects it has produced.

use crate::{
    body::{EventSalt, SiteId},
    contract::{ContractRefusal, ContractRunner},
    effect::{ItemId, LeafEffect, NewHolder},
    item::ItemLeaf,
    overlay::{ReadError, StateOverlay},
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    custody,
    event::{EventHeader, LogEntry, MemberRole},
    hash::Digest,
    header::UnixMillis,
    identity::{Day, MemberId, ProductCode, Sscc},
    keys::KeyNumber,
    leaf::{
        self, ChainParameters, Leaf, LeafPathBuilder, LogisticUnitLeaf, MemberState, ParentUnitId, State, StateCode,
        TemperatureExposure,
    },
    state::Path,
};

/// The regulators' role.
pub(crate) const REGULATOR: MemberRole = MemberRole(1);

/// The context in which one event is executed.
pub(crate) struct ExecutionContext<'t, 's> {
    pub(crate) chain_id: &'t Digest,
    pub(crate) paths: LeafPathBuilder<'t>,
    pub(crate) head: &'t EventHeader,
    pub(crate) entry: LogEntry,
    /// The time in the block header.
    pub(crate) now: UnixMillis,
    pub(crate) today: Day,
    pub(crate) leaves: &'t mut StateOverlay<'s>,
    pub(crate) effects: Vec<LeafEffect>,
    contract_runner: Option<&'s dyn ContractRunner>,
    /// The details of a contract's refusal or failure.
    pub(crate) contract_refusal: Option<ContractRefusal>,
    /// A cache of the most recently computed product path. Items are sorted by product, so most lookups are cache hits.
    last_product: Option<(ProductCode, Path)>,
}

/// Defines a typed getter for each leaf type.
macro_rules! typed {
    ($($name:ident -> $variant:ident($type:ty)),*) => {$(
        /// Returns the leaf at `path`, if any. Fails if it has another type.
        pub(crate) fn $name(&mut self, path: &Path) -> Result<Option<$type>, ExecutionError> {
            match self.leaves.leaf(path)? {
                None => Ok(None),
                Some(Leaf::$variant(leaf)) => Ok(Some(leaf.clone())),
                Some(_) => Err(ReadError::Tree(*path).into()),
            }
        }
    )*};
}

impl<'t, 's> ExecutionContext<'t, 's> {
    pub(crate) fn new(
        chain_id: &'t Digest,
        now: UnixMillis,
        head: &'t EventHeader,
        entry: LogEntry,
        leaves: &'t mut StateOverlay<'s>,
        contract_runner: Option<&'s dyn ContractRunner>,
    ) -> Self {
        let (paths, today) = (LeafPathBuilder::new(chain_id), day_of(now));
        let (effects, contract_refusal) = (Vec::new(), None);
        Self {
            chain_id,
            paths,
            head,
            entry,
            now,
            today,
            leaves,
            effects,
            contract_runner,
            contract_refusal,
            last_product: None,
        }
    }

    /// Returns the contract engine.
    pub(crate) fn contract_runner(&self) -> Result<&'s dyn ContractRunner, ReadError> {
        self.contract_runner.ok_or(ReadError::NoContractRunner)
    }

    typed! {
        member_at -> Member(leaf::Member),
        key_at -> Key(leaf::MemberKeyLeaf),
        moved_at -> LotMoved(bool),
        unit_at -> Unit(LogisticUnitLeaf),
        head_at -> UnitHead(u32),
        exposure_at -> Exposure(TemperatureExposure),
        counter_at -> Counter(leaf::ReplayWindow),
        parameters_at -> Parameters(ChainParameters),
        leaflets_at -> Leaflets(Digest),
        leaflet_file_at -> LeafletFile(bool),
        safety_entry_at -> SafetyEntry(leaf::SafetyEntry),
        safety_directory_at -> SafetyDirectory(leaf::SafetyDirectory),
        rules_at -> Rules(u32),
        validators_at -> Validators(Digest)
    }

    /// Returns the released or recorded lot at `path`, if any.
    pub(crate) fn lot_at(&mut self, path: &Path) -> Result<Option<leaf::Lot>, ExecutionError> {
        match self.leaves.leaf(path)? {
            None => Ok(None),
            Some(Leaf::Lot(lot) | Leaf::RecordedLot(lot) | Leaf::ReportedLot(leaf::ReportedLot { lot, .. })) => {
                Ok(Some(lot.clone()))
            }
            Some(_) => Err(ReadError::Tree(*path).into()),
        }
    }

    /// Returns true if a hospital recorded the lot at `path`.
    pub(crate) fn is_recorded_lot(&mut self, path: &Path) -> Result<bool, ExecutionError> {
        let leaf = self.leaves.leaf(path)?;
        Ok(matches!(leaf, Some(Leaf::RecordedLot(_) | Leaf::ReportedLot(leaf::ReportedLot { is_recorded: true, .. }))))
    }

    pub(crate) fn put(&mut self, path: Path, leaf: Leaf) {
        self.leaves.put(path, leaf);
    }

    /// Decodes a state code. Fails if these rules do not know it.
    pub(crate) fn decode_state(&self, state: StateCode) -> Result<State, ExecutionError> {
        state.known().ok_or_else(|| ReadError::State(state).into())
    }

    /// Returns the member that sent the event.
    pub(crate) const fn sender(&self) -> MemberId {
        self.head.member
    }

    /// Returns true if the sender acts as a regulator.
    pub(crate) fn is_regulator(&self) -> bool {
        self.head.role == REGULATOR
    }

    /// Computes the holder commitment for `member` at `path`, using this event's salt.
    pub(crate) fn holder_commitment(&self, path: &Path, member: MemberId) -> Digest {
        custody::holder(&custody::holder_salt(&self.head.salt, path), member)
    }

    /// Computes a commitment to the sender and `site` for the item at `path`, using this event's salt. An undo must
    /// open it.
    pub(crate) fn place_commitment(&self, path: &Path, site: SiteId) -> Digest {
        custody::place(&custody::holder_salt(&self.head.salt, path), self.sender(), site.0)
    }

    /// Returns a `NewHolder` for `member`, with this event's salt.
    pub(crate) const fn held_by(&self, member: MemberId) -> NewHolder {
        NewHolder { member, salt: self.salt() }
    }

    /// Returns the event's salt.
    pub(crate) const fn salt(&self) -> EventSalt {
        EventSalt(self.head.salt)
    }

    /// Returns the chain's parameters.
    pub(crate) fn parameters(&mut self) -> Result<ChainParameters, ExecutionError> {
        let path = self.paths.parameters();
        self.parameters_at(&path)?.ok_or(ExecutionError::Read(ReadError::Tree(path)))
    }

    /// Returns the current rules version.
    pub(crate) fn rules_version(&mut self) -> Result<u32, ExecutionError> {
        Ok(self.rules_at(&self.paths.rules())?.unwrap_or(0))
    }

    /// Loads a member. Refuses the event unless the member's status is `Admitted`.
    pub(crate) fn admitted_member(&mut self, member: MemberId) -> Result<leaf::Member, ExecutionError> {
        let leaf = self.member_at(&self.paths.member(member))?;
        let admitted = leaf.filter(|leaf| leaf.known_state() == Some(MemberState::Admitted));
        admitted.map_or_else(|| refuse(Rule::MemberAbsent), Ok)
    }

    /// Loads a member's key, which must exist.
    pub(crate) fn key(&mut self, member: MemberId, number: KeyNumber) -> Result<leaf::MemberKeyLeaf, ExecutionError> {
        let key = self.key_at(&self.paths.key(member, number))?;
        key.map_or_else(|| refuse(Rule::KeyAbsent), Ok)
    }

    /// Returns the path of a product.
    pub(crate) fn product_path(&mut self, code: &ProductCode) -> Path {
        match &self.last_product {
            Some((last, path)) if last == code => *path,
            _ => {
                let path = self.paths.product(code);
                self.last_product = Some((code.clone(), path));
                path
            }
        }
    }

    /// Loads a registered product by its canonical code.
    pub(crate) fn product(&mut self, code: &ProductCode) -> Result<leaf::Product, ExecutionError> {
        let path = self.product_path(code);
        match self.leaves.leaf(&path)? {
            None => refuse(Rule::ProductAbsent),
            Some(Leaf::ProductAlias(_)) => refuse(Rule::AliasNotCanonical),
            Some(Leaf::Product(product)) => Ok(product.clone()),
            Some(Leaf::RecordedProduct(recorded)) => Ok(recorded.product.clone()),
            Some(_) => Err(ReadError::Tree(path).into()),
        }
    }

    /// Returns the product's whole leaf if a hospital recorded it.
    pub(crate) fn recorded_product(
        &mut self,
        code: &ProductCode,
    ) -> Result<Option<leaf::RecordedProduct>, ExecutionError> {
        let path = self.product_path(code);
        Ok(if let Some(Leaf::RecordedProduct(leaf)) = self.leaves.leaf(&path)? { Some(leaf.clone()) } else { None })
    }

    /// Returns a product's issuer. A recorded product has none until a manufacturer takes it over.
    pub(crate) fn product_issuer(&mut self, code: &ProductCode) -> Result<Option<MemberId>, ExecutionError> {
        match self.recorded_product(code)? {
            Some(recorded) => Ok(recorded.owner()),
            None => Ok(Some(self.product(code)?.issuer)),
        }
    }

    /// Returns the issuers of the lot at `path` and of its product. Recording a lot does not make a member its issuer.
    pub(crate) fn lot_issuers(&mut self, product: &ProductCode, path: &Path) -> Result<Vec<MemberId>, ExecutionError> {
        let of_lot = if self.is_recorded_lot(path)? { None } else { self.lot_at(path)?.map(|lot| lot.issuer) };
        Ok(of_lot.into_iter().chain(self.product_issuer(product)?).collect())
    }

    /// Checks that a product code is unused and returns its path.
    pub(crate) fn require_free_product(&mut self, code: &ProductCode) -> Result<Path, ExecutionError> {
        let path = self.product_path(code);
        match self.leaves.leaf(&path)? {
            None => Ok(path),
            Some(Leaf::ProductAlias(_)) => refuse(Rule::AliasPresent),
            Some(_) => refuse(Rule::ProductPresent),
        }
    }

    /// Checks that a pack's path is unused.
    pub(crate) fn require_free_pack(&mut self, path: &Path) -> Result<(), ExecutionError> {
        match self.leaves.leaf(path)? {
            None => Ok(()),
            Some(Leaf::PackAlias(_)) => refuse(Rule::AliasPresent),
            Some(_) => refuse(Rule::PackPresent),
        }
    }

    /// Returns the current generation of the unit with this SSCC, or `None` if the SSCC was never used. Each reuse of
    /// an SSCC starts a new generation.
    pub(crate) fn unit_head(&mut self, sscc: Sscc) -> Result<Option<u32>, ExecutionError> {
        self.head_at(&self.paths.unit_head(sscc))
    }

    /// Loads a unit that another leaf refers to.
    pub(crate) fn referenced_unit(&mut self, unit: ParentUnitId) -> Result<(Path, LogisticUnitLeaf), ExecutionError> {
        let path = self.paths.unit(unit);
        let leaf = self.unit_at(&path)?.ok_or(ReadError::Tree(path))?;
        Ok((path, leaf))
    }

    /// Checks that the sender is one of `issuers`.
    pub(crate) fn require_issuer(&self, issuers: &[MemberId]) -> Result<(), ExecutionError> {
        require(issuers.contains(&self.sender()), Rule::IssuerOther)
    }

    /// Writes an item's exposure leaf (its periods outside the allowed temperature range) and records the effect.
    pub(crate) fn put_exposure(&mut self, item: ItemId, path: Path, after: TemperatureExposure) {
        self.put(path, Leaf::Exposure(after.clone()));
        self.effects.push(LeafEffect::Exposure { item, after });
    }

    /// Returns the path of an item's exposure leaf.
    pub(crate) fn exposure_path(&self, item: &ItemLeaf) -> Path {
        match item {
            ItemLeaf::Pack { pack, .. } => self.paths.pack_exposure(pack),
            ItemLeaf::Unit { unit, .. } => self.paths.exposure(*unit),
        }
    }
}

/// Returns the UTC day of a timestamp.
pub(crate) const fn day_of(time: UnixMillis) -> Day {
    let days = time.0 / 86_400_000;
    Day(if days > u32::MAX as u64 { u32::MAX } else { days as u32 })
}
