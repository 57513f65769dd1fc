//! Events that nodes send unasked: the sweep adds the restrictions from before the list, and pruning removes expired entries.

use super::{
    Supporters,
    entries::{self, NoticeDetails},
    mirror,
};
use crate::{
    RecallReports,
    body::field::fields,
    context::ExecutionContext,
    overlay::{ReadError, StateReader},
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    identity::ProductCode,
    leaf::{Leaf, LeafFamily, SafetyKey, SafetyScope, State, path::KIND_LOT},
    state::{Path, Prefix},
};
use std::collections::BTreeMap;

fields! {
    /// The next step of the sweep.
    ListSweep {
        /// The position that the directory has.
        from: Path,
        /// The codes of the products in this step, which their leaves do not contain.
        products: Option<Vec<ProductCode>>,
    }
}

fields! {
    /// The removal of expired entries.
    ListPrune {
        /// The entries.
        keys: Vec<SafetyKey>,
    }
}

/// The products, aliases and lots that one event sweeps.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SweepStep {
    /// Their paths.
    pub paths: Vec<Path>,
    /// The start of the next step, if there is one.
    pub next: Option<Path>,
}

impl SweepStep {
    /// Reads the step that starts at `from`. It jumps over each product's packs.
    pub fn read(state: &dyn StateReader, mut from: Path) -> Result<Self, ReadError> {
        let mut paths = Vec::new();
        while paths.len() < MAX_SWEPT_LEAVES {
            let found = state.first_path(&from)?.filter(|path| path.as_bytes()[0] >> 4 == LeafFamily::TradeItems as u8);
            let Some(path) = found else { return Ok(Self { paths, next: None }) };
            let mut last = *path.as_bytes();
            if kind_of(&path) <= KIND_LOT {
                paths.push(path);
            } else {
                last[3] |= 0x0f;
                last[4..].fill(0xff);
            }
            from = successor(last);
        }
        Ok(Self { paths, next: Some(from) })
    }
}

/// Returns the prefix that the paths of a product and its lots share.
pub fn owner_prefix(path: &Path) -> Prefix {
    Prefix::new(path, 28)
}

pub(crate) fn sweep(context: &mut ExecutionContext<'_, '_>, fields: &ListSweep) -> Result<(), ExecutionError> {
    // The step lists the leaves from before this block. Newer ones are mirrored, except in the block of the activation.
    let base = context.leaves.base();
    let was_active = base.value(&context.paths.safety_directory())?.is_some();
    require(was_active && entries::directory(context)?.sweep == Some(fields.from), Rule::SafetyUpkeep)?;
    let mut codes = BTreeMap::<_, Vec<_>>::new();
    for code in fields.products.iter().flatten() {
        codes.entry(owner_prefix(&context.paths.product(code))).or_default().push(code);
    }
    let step = SweepStep::read(base, fields.from)?;
    for path in &step.paths {
        sweep_leaf(context, path, codes.get(&owner_prefix(path)).map_or(&[], Vec::as_slice))?;
    }
    let mut directory = entries::directory(context)?;
    directory.sweep = step.next;
    context.put(context.paths.safety_directory(), Leaf::SafetyDirectory(directory));
    Ok(())
}

pub(crate) fn prune(context: &mut ExecutionContext<'_, '_>, fields: &ListPrune) -> Result<(), ExecutionError> {
    for key in &fields.keys {
        require(entries::find(context, key)?.is_some_and(|it| it.has_expired(context.today)), Rule::SafetyUpkeep)?;
        entries::write(context, context.paths.safety_entry(key), None)?;
        Supporters::default().save(context, key)?;
        // Nodes name the product again if it has other entries.
        let names = context.paths.safety_name(&key.product);
        if context.leaves.leaf(&names)?.is_some() {
            entries::write(context, names, None)?;
        }
    }
    Ok(())
}

/// Mirrors one leaf. Refuses to pass an alias, a restriction or a report whose code is not among `codes`.
fn sweep_leaf(
    context: &mut ExecutionContext<'_, '_>,
    path: &Path,
    codes: &[&ProductCode],
) -> Result<(), ExecutionError> {
    let leaf = context.leaves.leaf(path)?.cloned().ok_or(ReadError::Tree(*path))?;
    let lot = if kind_of(path) == KIND_LOT { context.lot_at(path)?.map(|leaf| leaf.lot) } else { None };
    let state = mirror::state_of(&leaf);
    if state == Some(State::Active.into()) && (lot.is_none() || RecallReports::load(context, path)?.0.is_empty()) {
        return Ok(());
    }
    let paths = context.paths;
    let path_of = |code| lot.as_ref().map_or_else(|| paths.product(code), |lot| paths.lot(code, lot));
    let Some(code) = codes.iter().copied().find(|code| path_of(code) == *path) else {
        return refuse(Rule::SafetyUpkeep);
    };
    if let Leaf::ProductAlias(canonical) = &leaf {
        return mirror::alias(context, code, canonical);
    }
    let state = state.ok_or(ReadError::Tree(*path))?;
    let scope = lot.clone().map_or(SafetyScope::All, SafetyScope::Lot);
    mirror::order(context, (code, scope), [state; 2], NoticeDetails::default())?;
    lot.map_or(Ok(()), |lot| mirror::reports(context, code, &lot, None))
}

const fn kind_of(path: &Path) -> u8 {
    path.as_bytes()[3] & 0x0f
}

fn successor(mut path: [u8; 32]) -> Path {
    for byte in path.iter_mut().rev() {
        *byte = byte.wrapping_add(1);
        if *byte != 0 {
            break;
        }
    }
    Path::new(path)
}

const MAX_SWEPT_LEAVES: usize = 1_000;
