//! The layout of contracts in the state tree.
//!
//! The public can get proofs of a contract's leaf, of its code's frozen flag and of its public values. Everything else
//! is a *record*, stored in numbered chunks:
//!
//! ```text
//! chunk    = salt of the writing event 32 ‖ up to 960 bytes; the first shorter chunk is the last
//! identity = record type u8 ‖ owner ‖ name ‖ chunk number u8
//! ```
//!
//! | type | owner | name | bytes |
//! |---|---|---|---|
//! | 0 code | code hash | | the module |
//! | 1 settings | contract u32 | | secret 32 ‖ shared flag ‖ flag ‖ (predecessor u32) |
//! | 2 parameters | contract u32 | | the parameters |
//! | 3 follows | member u32 | | (contract u32 ‖ triggers u16)*, ascending |
//! | 4 private value | contract u32 | secret ‖ key | the value |
//!
//! A proof of absence reveals a neighbour's path and value hash. Only members see event salts, and the secret is one,
//! so the public can confirm neither a guessed key nor a guessed value.

use super::{TriggerSet, Visibility};
use crate::{
    body::field::{BodyField, fields},
    context::ExecutionContext,
    overlay::ReadError,
};
use medproof_core::{
    encoding::Reader,
    event::EventKind,
    hash::Digest,
    identity::MemberId,
    leaf::{ContractId, ContractLeaf, Leaf, LeafPathBuilder},
    state::Path,
};

fields! {
    /// The settings of a contract that only members can read.
    ContractSettings {
        /// The salt of the creating event, which hides the keys of private values.
        secret: [u8; 32],
        /// Whether other members may follow the contract.
        is_shared: bool,
        /// The contract whose private values it inherits.
        predecessor: Option<ContractId>,
    }
}

fields! {
    /// A contract that a member follows.
    Follow {
        /// The contract.
        contract: ContractId,
        /// The member's events that run it.
        triggers: TriggerSet,
    }
}

/// Read access to the leaves of contracts, for the rules and for the node.
pub trait ContractLeaves {
    /// The error of a failed read.
    type Error: From<ReadError>;

    /// Returns the chain's path builder.
    fn leaf_paths(&self) -> LeafPathBuilder<'_>;

    /// Returns the leaf at `path`.
    fn read_leaf(&mut self, path: &Path) -> Result<Option<Leaf>, Self::Error>;

    /// Returns whether the code is frozen, or `None` if it was never published.
    fn is_frozen(&mut self, code: &Digest) -> Result<Option<bool>, Self::Error> {
        let path = self.leaf_paths().contract_code(code);
        read(self, path, |leaf| if let Leaf::ContractFrozen(is_frozen) = leaf { Some(is_frozen) } else { None })
    }

    /// Returns published code.
    fn code(&mut self, code: &Digest) -> Result<Option<Vec<u8>>, Self::Error> {
        Record::Code(code).read(self)
    }

    /// Returns a contract's code hash and owner.
    fn contract(&mut self, contract: ContractId) -> Result<Option<ContractLeaf>, Self::Error> {
        let path = self.leaf_paths().contract(contract);
        read(self, path, |leaf| if let Leaf::Contract(contract) = leaf { Some(contract) } else { None })
    }

    /// Returns the settings of a contract that exists.
    fn settings(&mut self, contract: ContractId) -> Result<ContractSettings, Self::Error> {
        let record = Record::Settings(contract);
        let settings = record.read(self)?.and_then(|bytes| ContractSettings::get(&mut Reader::new(&bytes)).ok());
        settings.ok_or_else(|| ReadError::Tree(record.path(self.leaf_paths(), 0)).into())
    }

    /// Returns a contract's encoded parameters.
    fn contract_parameters(&mut self, contract: ContractId) -> Result<Vec<u8>, Self::Error> {
        Ok(Record::Parameters(contract).read(self)?.unwrap_or_default())
    }

    /// Lists the contracts that `member` follows, in ascending order.
    fn follows(&mut self, member: MemberId) -> Result<Vec<Follow>, Self::Error> {
        let bytes = Record::Follows(member).read(self)?.unwrap_or_default();
        let follows = bytes.chunks(6).map(|entry| Follow::get(&mut Reader::new(entry)).ok()).collect::<Option<_>>();
        follows.ok_or_else(|| ReadError::Tree(Record::Follows(member).path(self.leaf_paths(), 0)).into())
    }

    /// Lists the contracts that an event of `member` runs, with their code hashes. Frozen ones are left out.
    fn triggered(&mut self, member: MemberId, kind: EventKind) -> Result<Vec<(ContractId, Digest)>, Self::Error> {
        let mut triggered = Vec::new();
        let Some(kind) = super::trigger_of(kind) else { return Ok(triggered) };
        for Follow { contract, .. } in self.follows(member)?.into_iter().filter(|it| it.triggers.contains(kind)) {
            if let Some(leaf) = self.contract(contract)?
                && self.is_frozen(&leaf.code)? == Some(false)
            {
                triggered.push((contract, leaf.code));
            }
        }
        Ok(triggered)
    }

    /// Returns a contract's public value.
    fn public_value(&mut self, contract: ContractId, key: &str) -> Result<Option<String>, Self::Error> {
        let path = self.leaf_paths().contract_value(contract, key);
        read(self, path, |leaf| if let Leaf::ContractValue(text) = leaf { Some(text) } else { None })
    }

    /// Returns a private value of the contract or, failing that, of its nearest predecessor that has one.
    fn private_value(&mut self, mut contract: ContractId, key: &str) -> Result<Option<Vec<u8>>, Self::Error> {
        for _ in 0..=MAX_PREDECESSORS {
            let settings = self.settings(contract)?;
            match (Record::Value(contract, &settings.secret, key).read(self)?, settings.predecessor) {
                (None, Some(predecessor)) => contract = predecessor,
                (value, _) => return Ok(value),
            }
        }
        Ok(None)
    }
}

impl ContractLeaves for ExecutionContext<'_, '_> {
    type Error = ReadError;

    fn leaf_paths(&self) -> LeafPathBuilder<'_> {
        self.paths
    }

    fn read_leaf(&mut self, path: &Path) -> Result<Option<Leaf>, ReadError> {
        Ok(self.leaves.leaf(path)?.cloned())
    }
}

impl ExecutionContext<'_, '_> {
    pub(crate) fn put_code(&mut self, hash: &Digest, code: &[u8]) {
        Record::Code(hash).write(self, code);
    }

    pub(crate) fn put_settings(&mut self, contract: ContractId, settings: &ContractSettings, parameters: &[u8]) {
        let mut bytes = Vec::new();
        settings.put(&mut bytes);
        Record::Settings(contract).write(self, &bytes);
        Record::Parameters(contract).write(self, parameters);
    }

    /// Replaces the list of contracts that the sender follows.
    pub(crate) fn put_follows(&mut self, follows: &[Follow]) {
        let mut bytes = Vec::new();
        follows.iter().for_each(|follow| follow.put(&mut bytes));
        Record::Follows(self.sender()).write(self, &bytes);
    }

    /// Stores a value. The caller has checked its length, and that a public one is text.
    pub(super) fn put_value(
        &mut self,
        contract: ContractId,
        (visibility, key): &(Visibility, String),
        value: &[u8],
    ) -> Result<(), ReadError> {
        if *visibility == Visibility::Public {
            let text = String::from_utf8_lossy(value).into_owned();
            self.put(self.paths.contract_value(contract, key), Leaf::ContractValue(text));
        } else {
            let secret = self.settings(contract)?.secret;
            Record::Value(contract, &secret, key).write(self, value);
        }
        Ok(())
    }
}

#[derive(Clone, Copy)]
enum Record<'a> {
    Code(&'a Digest),
    Settings(ContractId),
    Parameters(ContractId),
    Follows(MemberId),
    Value(ContractId, &'a [u8; 32], &'a str),
}

impl Record<'_> {
    fn path(self, paths: LeafPathBuilder<'_>, chunk: u8) -> Path {
        let (record_type, owner, name) = match self {
            Self::Code(hash) => (0, hash.0.to_vec(), Vec::new()),
            Self::Settings(contract) => (1, contract.0.to_be_bytes().to_vec(), Vec::new()),
            Self::Parameters(contract) => (2, contract.0.to_be_bytes().to_vec(), Vec::new()),
            Self::Follows(member) => (3, member.0.to_be_bytes().to_vec(), Vec::new()),
            Self::Value(contract, secret, key) => {
                (4, contract.0.to_be_bytes().to_vec(), [secret, key.as_bytes()].concat())
            }
        };
        paths.contract_data(&owner, &[&[record_type][..], &owner, &name, &[chunk]].concat())
    }

    fn read<L: ContractLeaves + ?Sized>(self, leaves: &mut L) -> Result<Option<Vec<u8>>, L::Error> {
        let mut bytes = Vec::new();
        for number in 0..=u8::MAX {
            let path = self.path(leaves.leaf_paths(), number);
            let without_salt = |leaf| match leaf {
                Leaf::ContractData(data) => data.get(32..).map(<[u8]>::to_vec),
                _ => None,
            };
            let Some(chunk) = read(leaves, path, without_salt)? else { return Ok(None) };
            bytes.extend_from_slice(&chunk);
            if chunk.len() < CHUNK_BYTES {
                break;
            }
        }
        Ok(Some(bytes))
    }

    fn write(self, context: &mut ExecutionContext<'_, '_>, bytes: &[u8]) {
        let terminator = bytes.len().is_multiple_of(CHUNK_BYTES).then_some(&[][..]);
        for (chunk, number) in bytes.chunks(CHUNK_BYTES).chain(terminator).zip(0..=u8::MAX) {
            let data = [&context.head.salt, chunk].concat();
            context.put(self.path(context.paths, number), Leaf::ContractData(data));
        }
    }
}

/// Reads the leaf at `path`. Fails if `convert` rejects its type.
fn read<L: ContractLeaves + ?Sized, T>(
    leaves: &mut L,
    path: Path,
    convert: impl FnOnce(Leaf) -> Option<T>,
) -> Result<Option<T>, L::Error> {
    leaves.read_leaf(&path)?.map(|leaf| convert(leaf).ok_or_else(|| ReadError::Tree(path).into())).transpose()
}

const CHUNK_BYTES: usize = 960;

/// Maximum number of predecessors whose values a contract inherits.
pub const MAX_PREDECESSORS: usize = 64;
