//! A write overlay on the state. Each leaf is read and decoded at most once per block.

use medproof_core::{
    leaf::{Leaf, LeafError, StateCode},
    state::Path,
};
use std::{
    collections::{BTreeMap, HashMap, hash_map::Entry},
    mem,
};

/// Read access to the leaf values as they were before the block.
pub trait StateReader {
    /// Returns the value at `path`, or `None` if there is no leaf.
    fn value(&self, path: &Path) -> Result<Option<Vec<u8>>, ReadError>;

    /// Returns the lowest path with a leaf, starting at `from`. Only the sweep of the safety list needs it.
    fn first_path(&self, from: &Path) -> Result<Option<Path>, ReadError> {
        Err(ReadError::Store(format!("it cannot iterate from {}", hex::encode(from.as_bytes())).into()))
    }
}

/// An error in reading the state: the store failed or contains data that these rules cannot decode.
#[derive(Debug)]
#[non_exhaustive]
pub enum ReadError {
    /// The store failed.
    Store(Box<dyn core::error::Error + Send + Sync>),
    /// The value is not a valid leaf.
    Leaf(Path, LeafError),
    /// The leaf has the wrong type for its path, or refers to a leaf that does not exist.
    Tree(Path),
    /// A leaf has a state code that only a newer rules version defines.
    State(StateCode),
    /// The event needs a contract engine, and the executor has none.
    NoContractRunner,
}

impl core::fmt::Display for ReadError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let (path, problem) = match self {
            Self::Store(error) => return write!(f, "the store could not be read: {error}"),
            Self::State(StateCode(state)) => return write!(f, "state {state} needs newer rules"),
            Self::NoContractRunner => return f.write_str("the event needs a contract engine"),
            Self::Leaf(path, LeafError::Newer) => (path, "needs newer rules"),
            Self::Leaf(path, _) => (path, "does not decode"),
            Self::Tree(path) => (path, "does not fit the leaves around it"),
        };
        write!(f, "the leaf at {} {problem}", hex::encode(path.as_bytes()))
    }
}

impl core::error::Error for ReadError {
    fn source(&self) -> Option<&(dyn core::error::Error + 'static)> {
        match self {
            Self::Store(error) => Some(error.as_ref()),
            _ => None,
        }
    }
}

/// A view of the state's leaves that includes the changes made by the block so far.
pub(crate) struct StateOverlay<'s> {
    state: &'s dyn StateReader,
    slots: HashMap<Path, CachedLeaf>,
    /// The undo log of the current event.
    overwritten: Vec<(Path, Option<CachedLeaf>)>,
}

#[derive(Clone, Debug)]
struct CachedLeaf {
    leaf: Option<Leaf>,
    is_changed: bool,
}

impl<'s> StateOverlay<'s> {
    pub(crate) fn new(state: &'s dyn StateReader) -> Self {
        Self { state, slots: HashMap::new(), overwritten: Vec::new() }
    }

    /// Returns the leaf at `path`.
    pub(crate) fn leaf(&mut self, path: &Path) -> Result<Option<&Leaf>, ReadError> {
        let slot = match self.slots.entry(*path) {
            Entry::Occupied(slot) => slot.into_mut(),
            Entry::Vacant(slot) => slot.insert(read(self.state, path)?),
        };
        Ok(slot.leaf.as_ref())
    }

    /// Writes the leaf at `path`.
    pub(crate) fn put(&mut self, path: Path, leaf: Leaf) {
        self.set(path, Some(leaf));
    }

    /// Writes or removes the leaf at `path`.
    pub(crate) fn set(&mut self, path: Path, leaf: Option<Leaf>) {
        let before = self.slots.insert(path, CachedLeaf { leaf, is_changed: true });
        self.overwritten.push((path, before));
    }

    /// Returns the state before the block.
    pub(crate) fn base(&self) -> &'s dyn StateReader {
        self.state
    }

    /// Returns the number of leaves the block has read or written.
    pub(crate) fn len(&self) -> usize {
        self.slots.len()
    }

    /// Commits the current event's writes.
    pub(crate) fn commit(&mut self) {
        self.overwritten.clear();
    }

    /// Rolls back the current event's writes.
    pub(crate) fn rollback(&mut self) {
        for (path, before) in mem::take(&mut self.overwritten).into_iter().rev() {
            match before {
                Some(before) => self.slots.insert(path, before),
                None => self.slots.remove(&path),
            };
        }
    }

    /// Returns the changed values.
    pub(crate) fn into_changes(self) -> BTreeMap<Path, Option<Vec<u8>>> {
        let changed = self.slots.into_iter().filter(|(_, slot)| slot.is_changed);
        changed.map(|(path, slot)| (path, slot.leaf.map(|leaf| leaf.to_value()))).collect()
    }
}

fn read(state: &dyn StateReader, path: &Path) -> Result<CachedLeaf, ReadError> {
    let leaf = state.value(path)?.map(|value| Leaf::from_value(&value)).transpose();
    Ok(CachedLeaf { leaf: leaf.map_err(|error| ReadError::Leaf(*path, error))?, is_changed: false })
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    struct EmptyState;

    impl StateReader for EmptyState {
        fn value(&self, _: &Path) -> Result<Option<Vec<u8>>, ReadError> {
            Ok(None)
        }
    }

    #[test]
    fn rollback_restores_committed_values() {
        let (path, other) = (Path::new([1; 32]), Path::new([2; 32]));
        let mut leaves = StateOverlay::new(&EmptyState);
        leaves.put(path, Leaf::Rules(1));
        leaves.commit();
        for number in 2..5 {
            leaves.put(path, Leaf::Rules(number));
            leaves.put(other, Leaf::Rules(number));
        }
        leaves.rollback();
        assert_eq!(leaves.leaf(&path).expect("readable"), Some(&Leaf::Rules(1)));
        assert_eq!(leaves.leaf(&other).expect("readable"), None);
        assert_eq!(leaves.into_changes(), BTreeMap::from([(path, Some(Leaf::Rules(1).to_value()))]));
    }
}
