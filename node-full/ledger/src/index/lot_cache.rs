//! A cache of the paths of each lot's packs, by the lot's path.
//!
//! An entry is a hint that readers must check against their own view. So nothing invalidates it, and all nodes of a
//! process can share it.

use medproof_core::state::Path;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
};

/// Returns the paths that were last inserted for a lot.
pub(super) fn get(lot: &Path) -> Option<Arc<[Path]>> {
    LOTS.lock().unwrap_or_else(PoisonError::into_inner).get(lot).cloned()
}

/// Stores a lot's paths, unless it has too many. A full cache is cleared first.
pub(super) fn insert(lot: Path, packs: Vec<Path>) {
    let mut lots = LOTS.lock().unwrap_or_else(PoisonError::into_inner);
    lots.remove(&lot);
    if packs.len() > MAX_PACKS_PER_LOT {
        return;
    }
    if lots.len() >= MAX_LOTS || lots.values().map(|paths| paths.len()).sum::<usize>() + packs.len() > MAX_PACKS {
        lots.clear();
    }
    lots.insert(lot, packs.into());
}

static LOTS: Mutex<BTreeMap<Path, Arc<[Path]>>> = Mutex::new(BTreeMap::new());

const MAX_LOTS: usize = 10_000;

/// Maximum number of paths in all, which take 16 MB.
const MAX_PACKS: usize = 500_000;

/// Maximum size of a cached lot. A reader holds all of its leaves in memory.
const MAX_PACKS_PER_LOT: usize = 50_000;
