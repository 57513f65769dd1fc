//! A synthetic in-memory chain: state, log, validators, headers and certificates.

use ed25519_dalek::{Signer, SigningKey};
use medproof_core::{
    anchor::Anchor,
    certificate::{Certificate, SignerSet, precommit_message},
    client::{ConsistencyProof, Update, scan_keys},
    encoding::WireFormat,
    event::LogEntry,
    genesis::{FoundingMember, Genesis},
    handover::ValidatorSetChange,
    hash::{Digest, sha256},
    header::{Header, HeaderFields, Height, UnixMillis},
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature, registration_message},
    leaf::{ChainParameters, Leaf, LeafPathBuilder},
    log::{InMemoryLog, LogHash},
    proof::Proof,
    prove::prove,
    scan::{ParseMode, Scan, parse},
    state::{InMemoryTree, Path},
    validators::{Validator, ValidatorSet},
};
use std::collections::BTreeMap;

/// The genesis time in Unix ms: 2026-01-01 00:00 UTC.
pub const GENESIS_MS: u64 = 1_767_225_600_000;

/// The trusting period of synthetic chains, in ms: 90 days.
pub const TRUSTING_PERIOD_MS: u64 = 90 * 86_400_000;

/// A header with its certificate.
#[derive(Clone, Debug)]
pub struct CertifiedHeader {
    pub header: Header,
    pub certificate: Certificate,
}

/// A validator set with its signing keys, sorted by public key.
#[derive(Clone, Debug)]
pub struct TestValidators {
    pub keys: Vec<SigningKey>,
    pub set: ValidatorSet,
}

impl TestValidators {
    /// Creates validators with the given voting powers. Each key is derived from `label` and the validator's index.
    pub fn new(label: &str, powers: &[u32]) -> Self {
        let mut keys: Vec<(SigningKey, u32)> =
            powers.iter().enumerate().map(|(i, power)| (signing_key(&format!("{label}/{i}")), *power)).collect();
        keys.sort_by_key(|(key, _)| public_key(key));
        let validators = keys.iter().map(|(key, power)| Validator { key: public_key(key), power: *power }).collect();
        let set = ValidatorSet::new(validators).expect("distinct keys, sorted");
        Self { keys: keys.into_iter().map(|(key, _)| key).collect(), set }
    }

    /// Returns the indices of a smallest set of validators that forms a quorum.
    pub fn minimal_signers(&self) -> Vec<u16> {
        let mut by_power: Vec<(u32, u16)> = self.set.validators().iter().map(|v| v.power).zip(0..).collect();
        by_power.sort_by_key(|(power, index)| (std::cmp::Reverse(*power), *index));
        let mut signers = Vec::new();
        let mut power = 0;
        for (validator_power, index) in by_power {
            if self.set.is_quorum(power) {
                break;
            }
            power += u64::from(validator_power);
            signers.push(index);
        }
        signers.sort_unstable();
        signers
    }

    /// Builds a certificate for `header` signed by `signers`.
    pub fn certify(&self, header: &Header, signers: &[u16]) -> Certificate {
        let (height, hash) = (header.height(), header.hash());
        let message = precommit_message(header.chain_id(), height, 0, &hash);
        let sign = |index: &u16| (*index, Signature(self.keys[usize::from(*index)].sign(&message).to_bytes()));
        let signatures: Vec<_> = signers.iter().map(sign).collect();
        let signers = SignerSet::new(self.keys.len() as u16, &signatures).expect("ascending places");
        Certificate::new(height, 0, hash, signers)
    }
}

/// A synthetic in-memory chain for tests.
#[derive(Clone, Debug)]
pub struct Ledger {
    pub genesis: Genesis,
    pub chain_id: Digest,
    pub tree: InMemoryTree,
    /// The tree's leaves as a plain map, for provers that do not use the tree.
    pub values: BTreeMap<Path, Vec<u8>>,
    pub log: InMemoryLog,
    pub quorum: TestValidators,
    pub newest: Header,
    /// The rules version in the next header.
    pub rules_version: u32,
}

impl Ledger {
    /// Creates a chain whose validators are `quorum`. The chain has five member organisations, each with a different
    /// role.
    pub fn new(name: &str, quorum: TestValidators) -> Self {
        let member = |number: u32| {
            let (member, key) = (MemberId(number), signing_key(&format!("member/{number}")));
            let message = registration_message(&Digest::ZERO, member, KeyNumber(1), &public_key(&key));
            FoundingMember {
                member,
                roles: 1 << (number - 1),
                info_hash: sha256(&number.to_be_bytes()),
                key: public_key(&key),
                signature: Signature(key.sign(&message).to_bytes()),
            }
        };
        let genesis = Genesis {
            name: name.to_string(),
            demo: true,
            time: UnixMillis(GENESIS_MS),
            rules_version: 1,
            parameters: ChainParameters { heartbeat_ms: 60_000, undo_days: 10, trusting_period_ms: TRUSTING_PERIOD_MS },
            set: quorum.set.clone(),
            members: (1..=5).map(member).collect(),
        };
        let values: BTreeMap<_, _> = genesis.leaves().into_iter().map(|(path, leaf)| (path, leaf.to_value())).collect();
        let mut tree = InMemoryTree::new();
        tree.update(values.iter().map(|(path, value)| (*path, Some(value.clone()))).collect()).expect("short leaves");
        let newest = Header::from(&genesis.header(tree.root()));
        let chain_id = genesis.chain_id();
        Self { chain_id, genesis, tree, values, log: InMemoryLog::new(), quorum, newest, rules_version: 1 }
    }

    /// Returns the state path builder for this chain.
    pub fn paths(&self) -> LeafPathBuilder<'_> {
        LeafPathBuilder::new(&self.chain_id)
    }

    /// Writes a leaf into the next block's state.
    pub fn put(&mut self, path: Path, leaf: &Leaf) {
        self.put_value(path, leaf.to_value());
    }

    /// Writes a raw value, which need not be a valid leaf, into the next block's state.
    pub fn put_value(&mut self, path: Path, value: Vec<u8>) {
        self.values.insert(path, value.clone());
        self.tree.insert(path, value).expect("values are short");
    }

    /// Removes a leaf.
    pub fn remove(&mut self, path: &Path) {
        self.values.remove(path);
        self.tree.remove(path);
    }

    /// Appends an entry to the next block's log.
    pub fn append(&mut self, entry: &LogEntry) {
        self.log.append(LogHash::leaf(&entry.to_wire()));
    }

    /// Builds the fields of the next header, `after_ms` after the newest one.
    pub fn next_fields(&self, after_ms: u64, next_set_hash: Digest) -> HeaderFields {
        HeaderFields {
            chain_id: self.chain_id,
            height: Height(self.newest.height().0 + 1),
            time: UnixMillis(self.newest.time().0 + after_ms),
            set_hash: *self.quorum.set.hash(),
            next_set_hash,
            parent_hash: self.newest.hash(),
            log_size: self.log.size(),
            log_root: self.log.root(),
            state_root: self.tree.root(),
            rules_version: self.rules_version,
        }
    }

    /// Creates and certifies the next block, `after_ms` after the newest one. Just enough validators sign to form a
    /// quorum.
    pub fn seal(&mut self, after_ms: u64) -> CertifiedHeader {
        let header = Header::from(&self.next_fields(after_ms, *self.quorum.set.hash()));
        let certificate = self.quorum.certify(&header, &self.quorum.minimal_signers());
        self.newest = header.clone();
        CertifiedHeader { header, certificate }
    }

    /// Creates the next block, which changes the validator set to `next`, and returns the proof of that change.
    pub fn hand_over(&mut self, after_ms: u64, next: TestValidators) -> ValidatorSetChange {
        let path = self.paths().validators();
        self.put(path, &Leaf::Validators(*next.set.hash()));
        let header = Header::from(&self.next_fields(after_ms, *next.set.hash()));
        let certificate = self.quorum.certify(&header, &self.quorum.minimal_signers());
        self.newest = header.clone();
        self.quorum = next;
        ValidatorSetChange { header, certificate, new_set: self.quorum.set.clone() }
    }

    /// Returns an anchor at the newest header.
    pub fn anchor(&self) -> Anchor {
        let genesis = &self.genesis;
        let period = genesis.parameters.trusting_period_ms;
        Anchor::new(&genesis.name, genesis.demo, self.newest.clone(), self.quorum.set.clone(), period)
            .expect("the anchor's parts belong together")
    }

    /// Builds the full proof for `scans` at `block`. The state must not have changed since `block` was sealed.
    pub fn prove(&self, block: &CertifiedHeader, scans: &[&str]) -> Proof {
        self.prove_after(Vec::new(), block, scans)
    }

    /// Builds a proof like [`Ledger::prove`], preceded by `hand_overs`.
    pub fn prove_after(&self, hand_overs: Vec<ValidatorSetChange>, block: &CertifiedHeader, scans: &[&str]) -> Proof {
        let keys: Vec<_> = scans.iter().map(|scan| scan_keys(&parse_unambiguous(scan))).collect();
        prove(&self.tree, &keys, hand_overs, &block.header, &block.certificate).expect("the leaves hang together")
    }

    /// Builds a client update to `block`. If `first_size` is given, the update proves that the log is consistent with
    /// its first `first_size` entries.
    pub fn update(
        &self,
        hand_overs: Vec<ValidatorSetChange>,
        block: &CertifiedHeader,
        first_size: Option<u64>,
    ) -> Update {
        let consistency = first_size.map(|size| {
            let first_size = medproof_core::log::TreeSize(size);
            let proof = self.log.consistency_proof(first_size, self.log.size()).expect("the log has grown");
            ConsistencyProof { first_size, proof }
        });
        Update { hand_overs, header: block.header.clone(), certificate: block.certificate.clone(), consistency }
    }
}

/// Parses a scan, and panics if it is unreadable or ambiguous.
pub fn parse_unambiguous(scan: &str) -> medproof_core::scan::ScanInterpretation {
    match parse(scan, ParseMode::Tolerant) {
        Scan::Read(reading) => reading,
        other => panic!("{scan} is not one reading: {other:?}"),
    }
}

/// Derives a signing key from `label`.
pub fn signing_key(label: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(format!("medproof test key {label}").as_bytes()).0)
}

/// Returns the public key of a signing key.
pub fn public_key(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key().to_bytes())
}
