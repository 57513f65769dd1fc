//! A synthetic chain with a safety list, and the fuzz target for its proofs.

use crate::{
    ledger::{CertifiedHeader, GENESIS_MS, Ledger, TestValidators},
    stock::product_code,
};
use medproof_core::{
    client::Client,
    encoding::Message,
    header::{Header, HeaderFields, UnixMillis},
    identity::{Day, Lot},
    leaf::{
        Leaf, SafetyDirectory, SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, SafetySlice, SafetySource,
        SafetyStatus,
    },
    safety::{SafetyProof, prove_slices},
    state::{Path, Prefix},
};
use std::{convert::Infallible, sync::LazyLock};

/// A time at which the first blocks are fresh.
pub const NOW: UnixMillis = UnixMillis(GENESIS_MS + 10_000);

/// A chain under rules version 5, and a client that trusts its genesis.
#[derive(Clone)]
pub struct ListedChain {
    pub ledger: Ledger,
    pub client: Client,
}

impl ListedChain {
    /// Creates a chain whose complete list has `entries`.
    pub fn new(entries: impl IntoIterator<Item = SafetyEntry>) -> Self {
        let mut ledger = Ledger::new("safety", TestValidators::new("safety", &[1; 4]));
        let client = Client::new(ledger.anchor());
        let mut directory = SafetyDirectory::new(None);
        for entry in entries {
            let path = ledger.paths().safety_entry(&entry.key);
            directory.note_change(SafetySlice::of(&path));
            directory.leaves += 1;
            ledger.put(path, &Leaf::SafetyEntry(entry));
        }
        ledger.put(ledger.paths().safety_directory(), &Leaf::SafetyDirectory(directory));
        Self { ledger, client }
    }

    /// Certifies the present state.
    pub fn seal(&mut self) -> CertifiedHeader {
        let quorum = &self.ledger.quorum;
        let header =
            Header::from(&HeaderFields { rules_version: 5, ..self.ledger.next_fields(1_000, *quorum.set.hash()) });
        self.ledger.newest = header.clone();
        CertifiedHeader { certificate: quorum.certify(&header, &quorum.minimal_signers()), header }
    }

    /// Proves slices of the present state under `block`.
    pub fn prove(&self, block: &CertifiedHeader, slices: &[SafetySlice], max_leaves: usize) -> SafetyProof {
        self.ledger.prove_safety_list(block, slices, max_leaves)
    }

    /// Returns the slice of product `n`.
    pub fn slice(&self, n: u32) -> SafetySlice {
        self.ledger.paths().safety_slice(&product_code(n))
    }
}

impl Ledger {
    /// Activates rules version 5 with a complete, empty list.
    pub fn start_safety_list(&mut self) {
        self.rules_version = SafetyDirectory::RULES_VERSION;
        let path = self.paths().safety_directory();
        self.put(path, &Leaf::SafetyDirectory(SafetyDirectory::new(None)));
    }

    pub fn put_safety_entry(&mut self, entry: SafetyEntry) {
        let path = self.paths().safety_entry(&entry.key);
        self.put_listed(path, &Leaf::SafetyEntry(entry));
    }

    /// Writes a leaf of the list, and updates the directory.
    pub fn put_listed(&mut self, path: Path, leaf: &Leaf) {
        let at = self.paths().safety_directory();
        let Ok(Leaf::SafetyDirectory(mut directory)) = Leaf::from_value(&self.values[&at]) else { panic!("no list") };
        directory.note_change(SafetySlice::of(&path));
        directory.leaves += u32::from(!self.values.contains_key(&path));
        self.put(at, &Leaf::SafetyDirectory(directory));
        self.put(path, leaf);
    }

    /// Proves slices of the present state under `block`.
    pub fn prove_safety_list(&self, block: &CertifiedHeader, slices: &[SafetySlice], max_leaves: usize) -> SafetyProof {
        let tree = &self.tree;
        let Ok(parts) = prove_slices(slices, max_leaves, |it: &Prefix| Ok::<_, Infallible>(tree.prove_bucket(it, &[])));
        SafetyProof {
            hand_overs: Vec::new(),
            header: block.header.clone(),
            certificate: block.certificate.clone(),
            directory: tree.prove(&[self.paths().safety_directory()]).expect("one path"),
            parts: parts.expect("small slices"),
        }
    }
}

/// Returns an active order that recalls a lot of product `n`.
pub fn recall(n: u32, lot: &str) -> SafetyEntry {
    let scope = SafetyScope::Lot(Lot::new(lot).expect("a lot"));
    let key =
        SafetyKey { product: product_code(n), scope, measure: SafetyMeasure::Recall, source: SafetySource::Order };
    SafetyEntry {
        key,
        status: SafetyStatus::Active,
        severity: 2,
        causes: 2,
        changed: UnixMillis(GENESIS_MS),
        keep_until: Day(23_000),
        released_expiry: None,
        order_changed: UnixMillis(0),
    }
}

/// Takes `parts` as those of a certified proof. A slice that counts as proved must have its true entries.
pub fn check_parts(parts: &[u8]) {
    let (chain, block) = &*FUZZED;
    let verify = |proof: SafetyProof| chain.client.clone().verify_safety_list(&proof.to_bytes(), NOW);
    let Ok(list) = verify(SafetyProof { parts: parts.to_vec(), ..chain.prove(block, &[], 0) }) else { return };
    let truth = verify(chain.prove(block, &Vec::from_iter(SafetySlice::all()), usize::MAX)).expect("honest");
    for slice in SafetySlice::all().filter(|slice| list.has_slice(*slice)) {
        assert!(list.entries(slice).eq(truth.entries(slice)), "{slice:?}");
    }
}

/// Returns honest parts: of the whole list, and of slices with two entries, one and none.
pub fn seed_parts() -> Vec<Vec<u8>> {
    let (chain, block) = &*FUZZED;
    let requests = [SafetySlice::all().collect(), [1, 2, 3].map(|n| chain.slice(n)).to_vec()];
    requests.iter().map(|slices| chain.prove(block, slices, usize::MAX).parts).collect()
}

static FUZZED: LazyLock<(ListedChain, CertifiedHeader)> = LazyLock::new(|| {
    let mut chain = ListedChain::new([recall(1, "A1"), recall(1, "A2"), recall(2, "B1")]);
    let block = chain.seal();
    // The client caches the certificate, which leaves the time to the parts.
    chain.client.verify_safety_list(&chain.prove(&block, &[], 0).to_bytes(), NOW).expect("honest");
    (chain, block)
});
