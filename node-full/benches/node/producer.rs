//! A single validator that produces blocks on demand, without the consensus engine.

use crate::{
    execute::certified,
    servers::stdout_of,
    world::{BenchData, SITE, SeededRng},
};
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_consensus::{Block, Chain, Round};
use medproof_core::{certificate::Certificate, hash::Digest, identity::MemberId};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::{Node, validator_key},
    pool::EventBundle,
};
use medproof_rules::body::{Act, Capacity, EventBody, ItemsAtSite};
use std::{collections::BTreeSet, path::Path, process::Command, sync::Arc};

pub(crate) struct BlockProducer {
    pub(crate) node: Arc<Node>,
    signer: ed25519_dalek::SigningKey,
    rng: SeededRng,
}

impl BlockProducer {
    /// Creates a node with a new chain for the members in `world`, and connects it to its archive.
    pub(crate) fn new(world: &BenchData, dir: &Path, config: Config) -> Self {
        let folder = world.create_folder(dir);
        let (signer, node) = (validator_key(&folder).unwrap().key, Node::open(folder, config, Clock::wall()).unwrap());
        node.archive().unwrap().connect(node.ledger().store()).unwrap();
        Self { node: Arc::new(node), signer, rng: SeededRng(1) }
    }

    /// Copies the data folder in its current state.
    pub(crate) fn copy_folder(&self, dir: &Path, config: &Config) -> DataFolder {
        stdout_of(Command::new("cp").arg("-a").arg(self.node.folder().path()).arg(dir));
        let folder = DataFolder::new(dir);
        config.save(&folder).unwrap();
        folder
    }

    /// Makes and commits a block of at most 256 events.
    pub(crate) async fn block(&self, acts: impl IntoIterator<Item = Act>) -> (Block, Certificate) {
        let sign = |act| self.node.sign(MemberId(1), Role::Manufacturer, &EventBody::new(Digest::ZERO, act)).unwrap();
        let (ledger, events) = (self.node.ledger(), Vec::from_iter(acts.into_iter().map(sign)));
        let size = ledger.view().log_size().0 + events.len() as u64;
        let _waiting = ledger.pool().add(EventBundle::new(events)).unwrap();
        let block = ledger.propose(ledger.next().await.unwrap().height, Round(0)).await.unwrap();
        let certificate = certified(&block.header, &self.signer);
        ledger.apply(&block, certificate.clone()).unwrap();
        assert_eq!(ledger.view().log_size().0, size, "the rules refused an event");
        (block, certificate)
    }

    /// Builds a put-away action for `count` random packs. All chosen pack numbers are less than `among`.
    pub(crate) fn update(&mut self, world: &BenchData, count: u64, among: u64) -> Act {
        let mut packs = BTreeSet::new();
        while (packs.len() as u64) < count {
            packs.insert(self.rng.below(among));
        }
        let subjects: Vec<_> = packs.into_iter().map(|pack| ItemReference::Pack(world.pack(pack))).collect();
        let items = items::resolve(&LedgerIndex::new(&self.node.view()), Capacity::Holder, &subjects).unwrap().items;
        Act::PutAway(ItemsAtSite { site: SITE, items })
    }
}
