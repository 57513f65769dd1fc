//! A chain of the demonstration's members whose blocks are made on demand, for tests and benchmarks of contracts.

#![allow(dead_code, reason = "tests and the benchmark each use a part")]

use medproof_basics::{clock::day_of, config::Config, folder::DataFolder};
use medproof_consensus::{Block, Chain, Round};
use medproof_contracts::{Manifest, Program, json, standard};
use medproof_core::{
    certificate::{Certificate, SignerSet, precommit_message},
    event::Event,
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
    info::ProductInfo,
    keys::Signature,
    leaf::ContractId,
};
use medproof_ledger::{
    author::EventSigningParams,
    chain,
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::{Node, validator_key},
    pool::EventBundle,
};
use medproof_rules::body::{
    Act, AggregationBody, Blob, Capacity, ContractCreate, ContractPublish, EventBody, EventItems, LotRelease,
    PackRegister, ProductRegister, Receive, Ship, SiteId,
};
use medproof_server::members::service::approval::ApprovalRequest;
use std::{num::NonZero, ops::Range, sync::Arc};

pub(crate) use medproof_demo::HOSPITAL;

pub(crate) const MAKER: MemberId = MemberId(2);
pub(crate) const OTHER_HOSPITAL: MemberId = MemberId(14);
pub(crate) const PRODUCT: &str = "1:09504000059101";
pub(crate) const SITE: SiteId = SiteId(10_000_000_000_000);

pub(crate) struct ManualChain {
    pub(crate) node: Arc<Node>,
    /// All blocks after genesis.
    pub(crate) blocks: Vec<(Block, Certificate)>,
    validator: ed25519_dalek::SigningKey,
    _folder: tempfile::TempDir,
}

impl ManualChain {
    /// Starts a chain with one product. Its clock moves only with the blocks.
    pub(crate) async fn new() -> Self {
        let temp_dir = tempfile::tempdir().unwrap();
        let folder = DataFolder::new(temp_dir.path().join("data"));
        medproof_demo::create(&folder, Config::default()).unwrap();
        let (validator, config) = (validator_key(&folder).unwrap().key, Config::load(&folder).unwrap());
        let node = medproof_demo::open(folder, config).unwrap();
        let mut chain = Self { node, blocks: Vec::new(), validator, _folder: temp_dir };
        let text = String::new;
        let info = ProductInfo {
            name_zh: "吗啡".into(),
            name_en: "Morphine".into(),
            holder: text(),
            form: text(),
            strength: text(),
            pack_size: text(),
            approval_number: text(),
            atc: text(),
            limits: None,
        };
        chain
            .commit(MAKER, Act::ProductRegister(ProductRegister { product: product(), info, random_serials: false }))
            .await;
        chain
    }

    /// Registers the packs with these numbers in a new lot that expires in `days`.
    pub(crate) async fn register(&mut self, numbers: Range<u32>, days: u32) {
        let (lot, expiry) =
            (Lot::new(&format!("L{}", numbers.start)).unwrap(), Day(day_of(self.node.clock().now()).0 + days));
        self.commit(MAKER, Act::LotRelease(LotRelease { product: product(), lot: lot.clone(), expiry })).await;
        let (quantity, serials) = (NonZero::<u16>::MIN, numbers.map(serial).collect());
        self.commit(MAKER, Act::PackRegister(PackRegister { product: product(), lot, quantity, serials })).await;
    }

    /// Publishes a module, with the validator's approval unless it is standard, and creates contract `number` from it.
    pub(crate) async fn switch_on(
        &mut self,
        member: MemberId,
        number: u32,
        wasm: &[u8],
        parameters: serde_json::Value,
    ) {
        let program = Program::load(wasm).unwrap();
        let publish = Act::ContractPublish(ContractPublish { code: Blob(wasm.to_vec()), approval: None });
        let is_standard = standard::is_approved(&program.hash());
        let event = if is_standard { self.sign(member, publish) } else { self.approve(member, publish) };
        self.commit_event(event).await;
        let fields = ContractCreate {
            contract: ContractId(number),
            code: program.hash(),
            is_shared: true,
            predecessor: None,
            triggers: program.manifest().unwrap().ledger_triggers().unwrap(),
            parameters: Blob(json::to_value(&parameters).unwrap().to_bytes()),
        };
        self.commit(member, Act::ContractCreate(fields)).await;
    }

    /// Packs the manufacturer's items into a new case.
    pub(crate) async fn pack_case(&mut self, number: u64, contents: &[ItemReference]) -> Vec<ItemReference> {
        let sscc = medproof_demo::region::sscc(number).unwrap();
        let (unit, unit_salt) = items::unit_to_pack(&LedgerIndex::new(&self.node.view()), sscc).unwrap();
        self.commit(MAKER, Act::Aggregate(AggregationBody { unit, unit_salt, items: self.held(contents) })).await;
        vec![ItemReference::Unit(sscc)]
    }

    pub(crate) fn held(&self, subjects: &[ItemReference]) -> EventItems {
        items::resolve(&LedgerIndex::new(&self.node.view()), Capacity::Holder, subjects).unwrap().items
    }

    pub(crate) fn ship(&self, consignee: MemberId, subjects: &[ItemReference]) -> Act {
        Act::Ship(Ship { consignee, site: SITE, trade: None, items: self.held(subjects) })
    }

    pub(crate) fn receive(&self, subjects: &[ItemReference]) -> Act {
        Act::Receive(Receive { site: SITE, trade: None, items: self.held(subjects) })
    }

    pub(crate) fn sign(&self, member: MemberId, act: Act) -> Event {
        self.node.sign(member, role(member), &EventBody::new(Digest::ZERO, act)).unwrap()
    }

    /// Puts an event into the pool.
    pub(crate) fn enqueue(&self, event: Event) {
        drop(self.node.ledger().pool().add(EventBundle::new(vec![event])).unwrap());
    }

    /// Makes a block that must contain this action.
    pub(crate) async fn commit(&mut self, member: MemberId, act: Act) {
        self.commit_event(self.sign(member, act)).await;
    }

    /// Makes a block from the pool, which must contain this event.
    pub(crate) async fn commit_event(&mut self, event: Event) {
        self.node.clock().set(UnixMillis(self.node.clock().now().0 + 3_600_000));
        self.enqueue(event.clone());
        let ledger = self.node.ledger();
        let block = ledger.propose(ledger.next().await.unwrap().height, Round(0)).await.unwrap();
        let (height, hash) = (block.header.height(), block.header.hash());
        let signature =
            ed25519_dalek::Signer::sign(&self.validator, &precommit_message(block.header.chain_id(), height, 0, &hash));
        let certificate =
            Certificate::new(height, 0, hash, SignerSet::new(1, &[(0, Signature(signature.to_bytes()))]).unwrap());
        ledger.apply(&block, certificate.clone()).unwrap();
        assert!(self.node.receipt_of(&event).unwrap().is_some(), "{:?}", self.node.refusal(&event));
        self.blocks.push((block, certificate));
    }

    fn approve(&self, member: MemberId, act: Act) -> Event {
        let (view, chain_id, now) = (self.node.view(), self.node.genesis().chain_id(), self.node.clock().now());
        let intent = EventSigningParams { member, role: role(member), kind: act.kind() };
        let at = self.node.author().next_to_approve(member, &|path| LedgerIndex::new(&view).leaf(path)).unwrap();
        let (body, set) = (EventBody::new(Digest::ZERO, act), chain::signing_set(&view).unwrap());
        let mut request = ApprovalRequest::new(&chain_id, intent, at, now, &body, &set);
        let decoded = request.read(&chain_id).unwrap();
        request.sign(&decoded, &self.validator, now).unwrap();
        self.node
            .author()
            .sign_at(at, request.not_after(), intent, request.approved(&decoded).unwrap().to_bytes())
            .unwrap()
    }
}

/// Returns the packs with these numbers.
pub(crate) fn packs(numbers: Range<u32>) -> Vec<ItemReference> {
    numbers.map(|number| ItemReference::Pack(PackId { product: product(), serial: serial(number) })).collect()
}

/// Returns a contract that loops forever on every receipt.
pub(crate) fn endless_contract() -> Vec<u8> {
    let text = r#"(module (memory (export "memory") 1) (func (export "on_event") (loop (br 0))))"#;
    let mut wasm = wat::parse_str(text).unwrap();
    Manifest::from_toml(standard::STARTER.manifest).unwrap().append_to(&mut wasm).unwrap();
    wasm
}

pub(crate) fn standard_wasm(name: &str) -> &'static [u8] {
    standard::find(name).unwrap().wasm
}

pub(crate) fn role(member: MemberId) -> Role {
    if member == MAKER { Role::Manufacturer } else { Role::Hospital }
}

fn product() -> ProductCode {
    medproof_basics::identifiers::parse_product(PRODUCT).unwrap()
}

fn serial(number: u32) -> Serial {
    Serial::new(&format!("S{number:06}")).unwrap()
}
