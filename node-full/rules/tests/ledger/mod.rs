//! An in-memory test ledger with members of every role, and an index built only from effects.

#![allow(
    dead_code,
    unreachable_pub,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "tests share this"
)]

use ed25519_dalek::{Signer, SigningKey};
use medproof_core::{
    custody::{CustodyChain, CustodyChainHead, CustodyStep},
    event::{Event, EventHeader, LogEntry, MemberRole, body_hash},
    genesis::{FoundingMember, Genesis},
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial, Sscc, check_mod10},
    info::{MemberInfo, ProductInfo},
    keys::{KeyNumber, PublicKey, Signature, registration_message},
    leaf::{
        self, ChainParameters, Leaf, LeafPathBuilder, LogisticUnitLeaf, Pack, PackLocation, ParentUnitId,
        StorageLimits, UnitLocation,
    },
    state::Path,
    validators::{Validator, ValidatorSet},
};
use medproof_rules::{
    AppliedEvent, BlockExecutor, ExecutionError, ItemId, LeafEffect, ReadError, Refusal, StateChanges, StateReader,
    body::{
        Act, Capacity, EventBody, EventItems, EventSalt, ItemsAtSite, LotRelease, PackRegister, ProductRegister,
        Receive, Ship, SiteId, approval_message,
    },
    contract::{ContractOutput, ContractRunner, ContractState, RunError, TriggerEvent},
};
use std::{collections::BTreeMap, num::NonZeroU16};

/// 2026-01-01 00:00 UTC, the time of genesis, in ms.
pub const GENESIS_MS: u64 = 1_767_225_600_000;
/// A day, in ms.
pub const DAY_MS: u64 = 86_400_000;

pub const REGULATOR: u32 = 1;
pub const MANUFACTURER: u32 = 2;
pub const WHOLESALER: u32 = 3;
pub const HOSPITAL: u32 = 4;
pub const PHARMACY: u32 = 5;
/// A second hospital.
pub const CLINIC: u32 = 6;
/// A member with all five roles.
pub const ALL_ROLES: u32 = 7;

/// The default site for events.
pub const SITE: SiteId = SiteId(4_012_345_000_009);

/// The test ledger's leaves, clock and index.
#[derive(Clone)]
pub struct TestLedger {
    pub chain_id: Digest,
    pub values: BTreeMap<Path, Vec<u8>>,
    /// Header time of the next event.
    pub now: UnixMillis,
    pub index: ItemIndexFromEffects,
    pub validators: Vec<SigningKey>,
    pub set: ValidatorSet,
    /// The last event number that each member used in lane 0 (the only event counter that this ledger uses).
    counters: BTreeMap<u32, u64>,
    salts: u64,
    pub log: Vec<LogEntry>,
    /// The behaviour of every contract.
    pub contract: ContractScript,
}

/// A function that takes the place of a contract's code.
pub type ContractScript = fn(&TriggerEvent, &mut dyn ContractState) -> Result<ContractOutput, RunError>;

impl ContractRunner for TestLedger {
    fn is_standard(&self, code: &Digest) -> bool {
        *code == sha256(b"standard")
    }

    fn run(
        &self,
        _: &Digest,
        _: &[u8],
        event: &TriggerEvent,
        state: &mut dyn ContractState,
    ) -> Result<ContractOutput, RunError> {
        (self.contract)(event, state)
    }
}

/// An index of packs and units, built only from the effects of applied events.
#[derive(Clone, Default)]
pub struct ItemIndexFromEffects {
    pub held: BTreeMap<ItemId, (MemberId, EventSalt)>,
    pub undo: BTreeMap<ItemId, EventSalt>,
    pub packs: BTreeMap<PackId, (Lot, Pack)>,
    pub units: BTreeMap<ParentUnitId, LogisticUnitLeaf>,
    pub chains: BTreeMap<ItemId, Vec<CustodyStep>>,
}

impl StateReader for TestLedger {
    fn value(&self, path: &Path) -> Result<Option<Vec<u8>>, ReadError> {
        Ok(self.values.get(path).cloned())
    }

    fn first_path(&self, from: &Path) -> Result<Option<Path>, ReadError> {
        Ok(self.values.range(from..).next().map(|(path, _)| *path))
    }
}

impl TestLedger {
    /// Creates a chain with members 1 to 5 in roles 1 to 5, a second hospital, and a member with all roles.
    pub fn new() -> Self {
        let mut validators: Vec<SigningKey> = (0..4).map(|n| signing_key(&format!("validator {n}"))).collect();
        validators.sort_by_key(public_key);
        let set = set_of(&validators);
        let roles = [0b00001, 0b00010, 0b00100, 0b01000, 0b10000, 0b01000, 0b11111];
        let members = roles.into_iter().zip(1..).map(|(roles, number)| first_member(number, roles)).collect();
        let genesis = Genesis {
            name: "rules".into(),
            demo: true,
            time: UnixMillis(GENESIS_MS),
            rules_version: 0,
            parameters: ChainParameters { heartbeat_ms: 60_000, undo_days: 10, trusting_period_ms: 90 * DAY_MS },
            set: set.clone(),
            members,
        };
        let values = genesis.leaves().into_iter().map(|(path, leaf)| (path, leaf.to_value())).collect();
        Self {
            chain_id: genesis.chain_id(),
            values,
            now: UnixMillis(GENESIS_MS + 1_000),
            index: ItemIndexFromEffects::default(),
            validators,
            set,
            counters: BTreeMap::new(),
            salts: 0,
            log: Vec::new(),
            contract: |_, _| Ok(ContractOutput::default()),
        }
    }

    /// Creates a chain with product 1, its lot `L1`, and a pack of 30 dose units for each serial. The product has
    /// random serials and the storage limits `LIMITS`.
    pub fn stocked(serials: &[&str]) -> Self {
        let mut ledger = Self::new();
        ledger.apply_ok(MANUFACTURER, register_product(1, Some(LIMITS)));
        ledger.apply_ok(MANUFACTURER, release_lot(1, "L1", ledger.today().0 + 365));
        if !serials.is_empty() {
            ledger.apply_ok(MANUFACTURER, register_packs(1, "L1", serials));
        }
        ledger
    }

    /// Like [`Self::stocked`], but the packs are also shipped to and received by `member`.
    pub fn stocked_at(member: u32, serials: &[&str]) -> Self {
        let mut ledger = Self::stocked(serials);
        ledger.deliver(member, serials);
        ledger
    }

    /// Ships packs of product 1 from the manufacturer to `member`, who receives them.
    pub fn deliver(&mut self, member: u32, serials: &[&str]) {
        let items = self.held(serials);
        self.apply_ok(MANUFACTURER, ship_to(member, items));
        let items = self.held(serials);
        self.apply_ok(member, receive(items));
    }

    pub fn today(&self) -> Day {
        Day((self.now.0 / DAY_MS) as u32)
    }

    /// Sets the rules version directly, without an approval.
    pub fn force_rules(&mut self, version: u32) {
        let path = self.paths().rules();
        self.values.insert(path, Leaf::Rules(version).to_value());
    }

    pub fn pass_days(&mut self, days: u64) {
        self.now.0 += days * DAY_MS;
    }

    pub fn paths(&self) -> LeafPathBuilder<'_> {
        LeafPathBuilder::new(&self.chain_id)
    }

    /// Returns the packs of product 1 with these serials. Each comes with the salt that proves who holds it.
    pub fn held(&self, serials: &[&str]) -> EventItems {
        let add =
            |items: EventItems, serial: &&str| items.pack(pack(1, serial), self.salt(&ItemId::Pack(pack(1, serial))));
        serials.iter().fold(EventItems::new(Capacity::Holder), add)
    }

    /// Returns the packs of product 1 that have these serials, each with the salt needed to undo its last event.
    pub fn undoable(&self, serials: &[&str]) -> EventItems {
        let undo = |serial: &&str| self.index.undo.get(&ItemId::Pack(pack(1, serial))).copied();
        let salt = |serial: &&str| undo(serial).unwrap_or(EventSalt([9; 32]));
        serials
            .iter()
            .fold(EventItems::new(Capacity::Shipper), |items, serial| items.pack(pack(1, serial), salt(serial)))
    }

    /// Returns packs of product 1 without salts.
    pub fn unsalted(&self, capacity: Capacity, serials: &[&str]) -> EventItems {
        serials.iter().fold(EventItems::new(capacity), |items, serial| items.pack(pack(1, serial), None))
    }

    /// Returns a unit with its holder salt.
    pub fn held_unit(&self, unit: ParentUnitId) -> EventItems {
        EventItems::new(Capacity::Holder).unit(unit, self.salt(&ItemId::Unit(unit)))
    }

    /// Returns the salt that opens an item's holder commitment: its own, or that of its outermost unit.
    pub fn salt(&self, item: &ItemId) -> EventSalt {
        let inside = match item {
            ItemId::Pack(pack) => self.index.packs.get(pack).and_then(|(_, leaf)| match leaf.place {
                PackLocation::Inside(parent) => Some(parent),
                PackLocation::Holder(_) => None,
            }),
            ItemId::Unit(unit) => self.index.units.get(unit).and_then(|leaf| match leaf.place {
                UnitLocation::Inside(parent) => Some(parent),
                _ => None,
            }),
        };
        match inside {
            Some(parent) => self.salt(&ItemId::Unit(parent)),
            None => self.index.held.get(item).map_or(EventSalt([8; 32]), |(_, salt)| *salt),
        }
    }

    /// Builds the head of the next event of `member` in `role`.
    pub fn head(&mut self, member: u32, role: u8, act: &Act) -> EventHeader {
        self.salts += 1;
        let counter = self.counters.entry(member).or_default();
        *counter += 1;
        EventHeader {
            chain_id: self.chain_id,
            member: MemberId(member),
            key_number: KeyNumber(1),
            lane: 0,
            counter: *counter,
            time: self.now,
            not_after: UnixMillis(self.now.0 + DAY_MS),
            salt: sha256(&self.salts.to_be_bytes()).0,
            kind: act.kind(),
            day: self.today(),
            role: MemberRole(role),
            body_hash: Digest::ZERO,
        }
    }

    /// Applies one event in its own block.
    pub fn apply(&mut self, event: &Event) -> Result<AppliedEvent, Refusal> {
        let mut executor = BlockExecutor::new(self.chain_id, &*self, self.now).with_contracts(&*self);
        let applied = match executor.apply(event) {
            Ok(applied) => applied,
            Err(ExecutionError::Refused(refusal)) => {
                assert!(executor.finish().leaves.is_empty(), "a refused event changes nothing: {refusal}");
                assert!(medproof_rules::CODES.contains(&refusal.code()), "{refusal} is in no table");
                return Err(refusal);
            }
            Err(ExecutionError::Read(error)) => panic!("{error}"),
        };
        let changes = executor.finish();
        self.log.push(applied.entry);
        self.commit((changes, applied.effects.clone()));
        Ok(applied)
    }

    /// Signs an action by `member`. Returns the event and the length of its body.
    pub fn prepare(&mut self, member: u32, act: Act) -> (Event, usize) {
        let head = self.head(member, member as u8, &act);
        let body = EventBody::new(Digest::ZERO, act).to_bytes();
        let len_bytes = body.len();
        (sign(head, body, &signing_key(&format!("member {member}"))), len_bytes)
    }

    /// Executes an event without committing it. Returns its changes and effects.
    pub fn execute(&self, event: &Event) -> (StateChanges, Vec<LeafEffect>) {
        let mut executor = BlockExecutor::new(self.chain_id, self, self.now);
        let applied = executor.apply(event).expect("the event is accepted");
        (executor.finish(), applied.effects)
    }

    /// Commits the result of [`Self::execute`].
    pub fn commit(&mut self, (changes, effects): (StateChanges, Vec<LeafEffect>)) {
        for (path, value) in changes.leaves {
            match value {
                Some(value) => self.values.insert(path, value),
                None => self.values.remove(&path),
            };
        }
        self.index.apply(&effects);
    }

    /// Applies an action by `member` in its first role.
    pub fn act(&mut self, member: u32, act: Act) -> Result<AppliedEvent, Refusal> {
        let role = match member {
            CLINIC => 4,
            ALL_ROLES => 1,
            other => other as u8,
        };
        self.act_as(member, role, act)
    }

    /// Applies an action by `member` in `role`.
    pub fn act_as(&mut self, member: u32, role: u8, act: Act) -> Result<AppliedEvent, Refusal> {
        self.send(member, role, EventBody::new(Digest::ZERO, act))
    }

    /// Signs and applies an event with the given body.
    pub fn send(&mut self, member: u32, role: u8, body: EventBody) -> Result<AppliedEvent, Refusal> {
        let head = self.head(member, role, &body.act);
        self.apply(&sign(head, body.to_bytes(), &signing_key(&format!("member {member}"))))
    }

    /// Applies an action and panics if it is refused.
    pub fn apply_ok(&mut self, member: u32, act: Act) -> AppliedEvent {
        let kind = act.kind();
        self.act(member, act).unwrap_or_else(|refusal| panic!("{kind:?} of member {member}: {refusal}"))
    }

    /// Returns the refusal code of an action and panics if it is accepted.
    pub fn refusal_code(&mut self, member: u32, act: Act) -> &'static str {
        let kind = act.kind();
        self.act(member, act).err().unwrap_or_else(|| panic!("{kind:?} of member {member} is accepted")).code()
    }

    /// Applies an action approved by the first `signers` validators. `put` inserts the approval into the action.
    pub fn apply_approved(
        &mut self,
        member: u32,
        role: u8,
        mut act: Act,
        signers: usize,
        put: impl FnOnce(&mut Act, medproof_rules::body::Approval, &[u8]),
    ) -> Result<AppliedEvent, Refusal> {
        let head = self.head(member, role, &act);
        let message = approval_message(&head, &EventBody::new(Digest::ZERO, act.clone()));
        let signatures: Vec<_> =
            (0..).zip(&self.validators[..signers]).map(|(n, key)| (n, signature(key, &message))).collect();
        let len = self.set.validators().len() as u16;
        let signers = medproof_core::certificate::SignerSet::new(len, &signatures).expect("ascending places");
        put(&mut act, medproof_rules::body::Approval { set: self.set.clone(), signers }, &message);
        let body = EventBody::new(Digest::ZERO, act).to_bytes();
        self.apply(&sign(head, body, &signing_key(&format!("member {member}"))))
    }

    pub fn leaf(&self, path: Path) -> Option<Leaf> {
        self.values.get(&path).map(|value| Leaf::from_value(value).expect("a leaf"))
    }

    /// Returns the leaf of a pack of product 1.
    pub fn pack(&self, serial: &str) -> Pack {
        match self.leaf(self.paths().pack(&pack(1, serial))) {
            Some(Leaf::Pack(leaf)) => leaf,
            other => panic!("{serial}: {other:?}"),
        }
    }

    pub fn unit(&self, unit: ParentUnitId) -> LogisticUnitLeaf {
        match self.leaf(self.paths().unit(unit)) {
            Some(Leaf::Unit(leaf)) => leaf,
            other => panic!("{unit:?}: {other:?}"),
        }
    }

    /// Modifies a pack's leaf directly, bypassing the rules.
    pub fn force_pack(&mut self, serial: &str, change: impl FnOnce(&mut Pack)) {
        let mut leaf = self.pack(serial);
        change(&mut leaf);
        self.values.insert(self.paths().pack(&pack(1, serial)), Leaf::Pack(leaf).to_value());
    }

    /// Modifies a unit's leaf directly, bypassing the rules.
    pub fn force_unit(&mut self, unit: ParentUnitId, change: impl FnOnce(&mut LogisticUnitLeaf)) {
        let mut leaf = self.unit(unit);
        change(&mut leaf);
        self.values.insert(self.paths().unit(unit), Leaf::Unit(leaf).to_value());
    }

    /// Modifies a lot's leaf directly, bypassing the rules.
    pub fn force_lot(&mut self, lot: &str, change: impl FnOnce(&mut leaf::Lot)) {
        let path = self.paths().lot(&product(1), &lot_name(lot));
        let Some(Leaf::Lot(mut leaf)) = self.leaf(path) else { panic!("no lot {lot}") };
        change(&mut leaf);
        self.values.insert(path, Leaf::Lot(leaf).to_value());
    }

    /// Modifies product 1's leaf directly, bypassing the rules.
    pub fn force_product(&mut self, change: impl FnOnce(&mut leaf::Product)) {
        let path = self.paths().product(&product(1));
        let Some(Leaf::Product(mut leaf)) = self.leaf(path) else { panic!("no product") };
        change(&mut leaf);
        self.values.insert(path, Leaf::Product(leaf).to_value());
    }

    /// Replays every custody chain and checks that the result matches the event count and hash in the item's leaf.
    pub fn check_chains(&self) {
        for (name, steps) in &self.index.chains {
            let replayed = CustodyChain(steps.clone()).replay();
            let at_leaf = match name {
                ItemId::Pack(pack) => match self.leaf(self.paths().pack(pack)) {
                    Some(Leaf::Pack(leaf)) => CustodyChainHead { events: leaf.events, hash: leaf.custody },
                    other => panic!("{pack:?}: {other:?}"),
                },
                ItemId::Unit(unit) => {
                    let leaf = self.unit(*unit);
                    CustodyChainHead { events: leaf.events, hash: leaf.custody }
                }
            };
            assert_eq!(replayed, at_leaf, "{name:?}");
        }
    }
}

impl ItemIndexFromEffects {
    fn apply(&mut self, effects: &[LeafEffect]) {
        for effect in effects {
            match effect {
                LeafEffect::Pack(effect) => {
                    let name = ItemId::Pack(effect.pack.clone());
                    if effect.before.is_none() {
                        self.chains.remove(&name);
                    }
                    self.note(&name, effect.held, effect.undo, &effect.steps);
                    self.packs.insert(effect.pack.clone(), (effect.lot.clone(), effect.after.clone()));
                }
                LeafEffect::Unit(effect) => {
                    self.note(&ItemId::Unit(effect.unit), effect.held, effect.undo, &effect.steps);
                    self.units.insert(effect.unit, effect.after.clone());
                }
                _ => {}
            }
        }
    }

    fn note(
        &mut self,
        name: &ItemId,
        held: Option<medproof_rules::NewHolder>,
        undo: Option<EventSalt>,
        steps: &[CustodyStep],
    ) {
        if let Some(held) = held {
            self.held.insert(name.clone(), (held.member, held.salt));
        }
        if let Some(undo) = undo {
            self.undo.insert(name.clone(), undo);
        }
        self.chains.entry(name.clone()).or_default().extend_from_slice(steps);
    }
}

/// Storage limits of 2 to 8 °C, with 10 hours allowed out of range.
pub const LIMITS: StorageLimits = StorageLimits { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 600 };

pub fn register_product(number: u32, limits: Option<StorageLimits>) -> Act {
    let info = product_info(limits);
    Act::ProductRegister(ProductRegister { product: product(number), info, random_serials: true })
}

pub fn release_lot(number: u32, lot: &str, expiry: u32) -> Act {
    Act::LotRelease(LotRelease { product: product(number), lot: lot_name(lot), expiry: Day(expiry) })
}

pub fn register_packs(number: u32, lot: &str, serials: &[&str]) -> Act {
    let serials = serials.iter().map(|serial| Serial::new(serial).expect("a serial")).collect();
    let quantity = NonZeroU16::new(30).expect("not 0");
    Act::PackRegister(PackRegister { product: product(number), lot: lot_name(lot), quantity, serials })
}

pub fn ship_to(member: u32, items: EventItems) -> Act {
    Act::Ship(Ship { consignee: MemberId(member), site: SITE, trade: None, items })
}

pub fn receive(items: EventItems) -> Act {
    Act::Receive(Receive { site: SITE, trade: None, items })
}

pub fn at_site(items: EventItems) -> ItemsAtSite {
    ItemsAtSite { site: SITE, items }
}

pub fn product_info(limits: Option<StorageLimits>) -> ProductInfo {
    let text = |text: &str| text.to_string();
    ProductInfo {
        name_zh: text("演示药"),
        name_en: text("demo medicine"),
        holder: text("Demo"),
        form: text("tablet"),
        strength: text("1 mg"),
        pack_size: text("30"),
        approval_number: text("D1"),
        atc: text("A00"),
        limits,
    }
}

pub fn member_info(name: &str) -> MemberInfo {
    MemberInfo { name_zh: name.into(), name_en: name.into(), gln: String::new(), domains: Vec::new() }
}

pub fn product(number: u32) -> ProductCode {
    let digits = format!("0950400{number:06}");
    let gtin = (0..10).map(|check| format!("{digits}{check}")).find(|gtin| check_mod10(gtin).is_ok());
    ProductCode::from_gtin14(&gtin.expect("a check digit")).expect("a GTIN")
}

pub fn pack(number: u32, serial: &str) -> PackId {
    PackId { product: product(number), serial: Serial::new(serial).expect("a serial") }
}

pub fn lot_name(lot: &str) -> Lot {
    Lot::new(lot).expect("a lot")
}

pub fn unit(number: u64, generation: u32) -> ParentUnitId {
    let digits = format!("0950400{number:010}");
    let code = (0..10).map(|check| format!("{digits}{check}")).find(|code| check_mod10(code).is_ok());
    ParentUnitId { sscc: Sscc::new(&code.expect("a check digit")).expect("an SSCC"), generation }
}

pub fn sign(head: EventHeader, body: Vec<u8>, key: &SigningKey) -> Event {
    let head = EventHeader { body_hash: body_hash(&body), ..head };
    let signature = signature(key, &head.signed_message());
    Event::new(head, body, signature).expect("the body is the head's")
}

pub fn signature(key: &SigningKey, message: &[u8]) -> Signature {
    Signature(key.sign(message).to_bytes())
}

pub fn signing_key(label: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(label.as_bytes()).0)
}

pub fn public_key(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key().to_bytes())
}

pub fn set_of(keys: &[SigningKey]) -> ValidatorSet {
    let validators = keys.iter().map(|key| Validator { key: public_key(key), power: 1 }).collect();
    ValidatorSet::new(validators).expect("distinct keys, sorted")
}

/// Returns a key's self-signature over its registration.
pub fn registration(chain_id: &Digest, member: u32, number: u16, key: &SigningKey) -> Signature {
    signature(key, &registration_message(chain_id, MemberId(member), KeyNumber(number), &public_key(key)))
}

fn first_member(number: u32, roles: u16) -> FoundingMember {
    let key = signing_key(&format!("member {number}"));
    FoundingMember {
        member: MemberId(number),
        roles,
        info_hash: member_info(&number.to_string()).hash(),
        key: public_key(&key),
        signature: registration(&Digest::ZERO, number, 1, &key),
    }
}
