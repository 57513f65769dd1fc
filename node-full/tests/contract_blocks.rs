//! Blocks with contracts: every node reaches the same root, and failing contracts hold nothing else up.

use crate::contract_chain::{
    HOSPITAL, MAKER, ManualChain, OTHER_HOSPITAL, PRODUCT, SITE, endless_contract, packs, role, standard_wasm,
};
use medproof_basics::clock::Clock;
use medproof_consensus::{Block, BlockOrigin, BlockValidity, Chain};
use medproof_contracts::{cache, json};
use medproof_core::{
    certificate::Certificate,
    encoding::{Message, Reader, WireFormat},
    genesis::Genesis,
    hash::Digest,
    header::{Header, UnixMillis},
    leaf::ContractId,
    log::LeafIndex,
};
use medproof_ledger::{
    block,
    chain::{self, Ledger, StoreViewAdapter},
    contracts::OverrideRequest,
    draft::EventBundleBuilder,
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_rules::{
    body::{Act, AggregationBody, Blob, Capacity, ContractCall, ContractFollow, EventBody, ItemsAtSite, Ship},
    contract::{ContractLeaves, TriggerSet},
};
use medproof_store::{Store, StoreKey, StoreOptions};
use serde_json::json;
use std::{env, fs, path::Path};

/// A chain with contracts that must replay with every later engine. It is never recorded again.
const RECORDED: &str = "tests/contract_chain/recorded.bin";

/// Makes a chain on which three standard contracts count, refuse, quarantine and publish, in four blocks a round.
async fn busy_chain(rounds: u32) -> ManualChain {
    let mut chain = ManualChain::new().await;
    chain.register(0..rounds, 200).await;
    chain.register(rounds..2 * rounds, 900).await;
    chain
        .switch_on(
            MAKER,
            1,
            standard_wasm("controlled-limit"),
            json!({ "products": [PRODUCT], "max_packs": rounds / 2 }),
        )
        .await;
    chain
        .switch_on(
            HOSPITAL,
            2,
            standard_wasm("shelf-life"),
            json!({ "min_days": 365, "quarantine": true, "exempt": [] }),
        )
        .await;
    chain.switch_on(HOSPITAL, 3, standard_wasm("three-way-match"), json!(null)).await;
    chain
        .commit(MAKER, Act::ContractFollow(ContractFollow { contract: ContractId(3), triggers: TriggerSet::default() }))
        .await;
    for round in 0..rounds {
        let mut goods = [packs(round..round + 1), packs(rounds + round..rounds + round + 1)].concat();
        if round % 10 == 0 {
            goods = chain.pack_case(round.into(), &goods).await;
        }
        let request = OverrideRequest::new(vec![ContractId(1)], "Urgent need").unwrap();
        OverrideRequest::scope(Some(request), chain.commit(MAKER, chain.ship(HOSPITAL, &goods))).await;
        chain.commit(HOSPITAL, chain.receive(&goods)).await;
        let terms =
            json!({ "buyer": HOSPITAL.0, "seller": MAKER.0, "invoice": round.to_string(), "due": "2030-01-31" });
        let call = ContractCall { contract: ContractId(3), argument: Blob(json::to_value(&terms).unwrap().to_bytes()) };
        for party in [HOSPITAL, MAKER] {
            chain.commit(party, Act::ContractCall(call.clone())).await;
        }
    }
    chain
}

/// Opens the ledger at `path`, and creates it from `genesis` if necessary.
fn open(path: &Path, genesis: &Genesis, clock: &Clock) -> Ledger {
    let (key, options) = (StoreKey::new([7; 32]), StoreOptions::default());
    if !path.exists() {
        chain::begin(&Store::create(path, &key, &options).unwrap(), genesis, Vec::new()).unwrap();
    }
    Ledger::new(Store::open(path, &key, &options).unwrap(), clock.clone(), None).unwrap()
}

/// Checks that the contracts of [`busy_chain`] did their work.
fn assert_contracts_ran(ledger: &Ledger, rounds: u32) {
    let view = ledger.view();
    let mut index = LedgerIndex::new(&view);
    let key = format!("{}/{}/{}", HOSPITAL.0, MAKER.0, rounds - 1);
    assert_eq!(index.public_value(ContractId(3), &key).unwrap().unwrap(), "matched, due on 2030-01-31");
    assert!(index.public_value(ContractId(1), "overrides").unwrap().is_some());
    let runs = index.runs_since(LeafIndex(0), usize::MAX).unwrap();
    assert_eq!(runs.iter().filter(|run| run.has_quarantined()).count(), rounds as usize);
}

#[tokio::test(flavor = "multi_thread")]
async fn warm_restarted_and_replaying_nodes_agree_over_a_thousand_blocks() {
    let warm = busy_chain(245).await;
    assert!(warm.blocks.len() > 1_000);
    let (folder, genesis, clock) = (tempfile::tempdir().unwrap(), warm.node.genesis(), Clock::injected(UnixMillis(0)));
    let paths = ["restarted", "replaying"].map(|name| folder.path().join(name));
    for blocks in warm.blocks.chunks(97) {
        cache::clear();
        let restarted = open(&paths[0], genesis, &clock);
        for (block, certificate) in blocks {
            clock.set(block.header.time());
            assert_eq!(restarted.check(block, BlockOrigin::First).await.unwrap(), BlockValidity::Valid);
            restarted.apply(block, certificate.clone()).unwrap();
        }
    }
    cache::clear();
    let replaying = open(&paths[1], genesis, &clock);
    for (block, certificate) in &warm.blocks {
        replaying.apply(block, certificate.clone()).unwrap();
    }
    for ledger in [open(&paths[0], genesis, &clock), replaying] {
        assert_eq!(ledger.view().tip(), warm.node.view().tip());
        assert_contracts_ran(&ledger, 245);
    }
}

/// With `MEDPROOF_RECORD_CONTRACTS`, first writes the file if it is missing.
#[tokio::test(flavor = "multi_thread")]
async fn the_recorded_chain_replays() {
    if env::var_os("MEDPROOF_RECORD_CONTRACTS").is_some() && !Path::new(RECORDED).exists() {
        let chain = busy_chain(12).await;
        let blocks = chain
            .blocks
            .iter()
            .flat_map(|(block, certificate)| [block.header.raw().to_vec(), block.body.to_vec(), certificate.to_wire()]);
        fs::write(
            RECORDED,
            block::join_bytes(&Vec::from_iter([chain.node.genesis().to_bytes()].into_iter().chain(blocks))),
        )
        .unwrap();
    }
    let (bytes, folder) = (fs::read(RECORDED).unwrap(), tempfile::tempdir().unwrap());
    let mut reader = Reader::new(&bytes);
    let parts: Vec<_> =
        (0..reader.u32().unwrap()).map(|_| reader.u32().and_then(|len| reader.take(len as usize)).unwrap()).collect();
    let ledger = open(&folder.path().join("ledger"), &Genesis::from_bytes(parts[0]).unwrap(), &Clock::wall());
    for parts in parts[1..].chunks(3) {
        let block = Block { header: Header::from_bytes(parts[0]).unwrap(), body: parts[1].to_vec().into() };
        ledger.apply(&block, Certificate::from_wire(parts[2]).unwrap()).unwrap();
    }
    assert_contracts_ran(&ledger, 12);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_queue_of_endless_runs_delays_nobody_else() {
    let mut chain = ManualChain::new().await;
    chain.register(0..3, 900).await;
    chain.switch_on(OTHER_HOSPITAL, 1, &endless_contract(), json!({})).await;
    chain
        .switch_on(
            HOSPITAL,
            2,
            standard_wasm("shelf-life"),
            json!({ "min_days": 1, "quarantine": false, "exempt": [] }),
        )
        .await;
    chain.commit(MAKER, chain.ship(OTHER_HOSPITAL, &packs(0..1))).await;
    chain.commit(MAKER, chain.ship(HOSPITAL, &packs(1..2))).await;
    (0..200).for_each(|_| chain.enqueue(chain.sign(OTHER_HOSPITAL, chain.receive(&packs(0..1)))));

    // Each of these blocks has the later event, and has tried only one of the endless runs before it.
    chain.commit(HOSPITAL, chain.receive(&packs(1..2))).await;
    chain.commit(HOSPITAL, Act::Dispense(ItemsAtSite { site: SITE, items: chain.held(&packs(1..2)) })).await;
    assert_eq!(chain.node.ledger().pool().len(), 198);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_contract_sees_into_a_case_that_the_same_bundle_packs() {
    let mut chain = ManualChain::new().await;
    chain.register(0..3, 900).await;
    chain
        .switch_on(MAKER, 1, standard_wasm("controlled-limit"), json!({ "products": [PRODUCT], "max_packs": 2 }))
        .await;
    let (view, sscc) = (chain.node.view(), medproof_demo::region::sscc(1).unwrap());
    let state = StoreViewAdapter(&view);
    let ship_case_of = |count| {
        let mut draft = EventBundleBuilder::new(&chain.node, &view, &state, MAKER).unwrap();
        let (unit, unit_salt) = items::unit_to_pack(&draft.index(), sscc).unwrap();
        let pack = Act::Aggregate(AggregationBody { unit, unit_salt, items: chain.held(&packs(0..count)) });
        draft.add(role(MAKER), &EventBody::new(Digest::ZERO, pack)).unwrap();
        let items = items::resolve(&draft.index(), Capacity::Holder, &[ItemReference::Unit(sscc)]).unwrap().items;
        let ship = Act::Ship(Ship { consignee: HOSPITAL, site: SITE, trade: None, items });
        draft.add(role(MAKER), &EventBody::new(Digest::ZERO, ship)).map_err(|error| error.code().as_str())
    };
    assert_eq!([ship_case_of(2), ship_case_of(3)], [Ok(1), Err("rules.contract.refused")]);
}
