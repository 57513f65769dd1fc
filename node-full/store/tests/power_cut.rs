//! Simulates a power cut at every write of a commit and checks that blocks are atomic.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "tests")]

use crate::support::{ReferenceChain, Rng, changes, key};
use medproof_store::{Disk, NewBlock, Store, StoreOptions};
use std::{
    io,
    sync::{Arc, Mutex},
};

/// An in-memory disk that loses power at a chosen operation and tracks unsynced writes.
#[derive(Debug, Default)]
struct PowerCutDisk(Mutex<DiskState>);

#[derive(Debug, Default)]
struct DiskState {
    durable: Vec<u8>,
    now: Vec<u8>,
    pending: Vec<DiskOperation>,
    /// Operations left before the power is cut; `None` for never.
    left: Option<u64>,
    count: u64,
    /// Whether the power was cut.
    powered_off: bool,
}

#[derive(Clone, Debug)]
enum DiskOperation {
    Write(u64, Vec<u8>),
    SetLen(u64),
}

impl DiskOperation {
    /// Applies the operation. A write is truncated to `torn_at` bytes.
    fn apply(&self, bytes: &mut Vec<u8>, torn_at: usize) {
        match self {
            Self::SetLen(len) => bytes.resize(*len as usize, 0),
            Self::Write(offset, data) => {
                let (from, len) = (*offset as usize, data.len().min(torn_at));
                if bytes.len() < from + len {
                    bytes.resize(from + len, 0);
                }
                bytes[from..from + len].copy_from_slice(&data[..len]);
            }
        }
    }
}

impl PowerCutDisk {
    fn new(bytes: Vec<u8>, remaining: Option<u64>) -> Arc<Self> {
        Arc::new(Self(Mutex::new(DiskState {
            durable: bytes.clone(),
            now: bytes,
            left: remaining,
            ..DiskState::default()
        })))
    }

    fn step(&self, op: Option<DiskOperation>) -> io::Result<()> {
        let mut state = self.0.lock().unwrap();
        let state = &mut *state;
        state.count += 1;
        let cut = state.left == Some(0);
        if state.powered_off {
            return Err(io::Error::other("no power"));
        }
        state.powered_off = cut;
        if let Some(op) = op {
            // A write in progress during the power cut may land fully or partly.
            state.pending.push(op.clone());
            op.apply(&mut state.now, usize::MAX);
        } else if !cut {
            state.durable = state.now.clone();
            state.pending.clear();
        }
        if cut {
            return Err(io::Error::other("power cut"));
        }
        state.left = state.left.map(|remaining| remaining - 1);
        Ok(())
    }

    /// Returns one possible disk image after the cut: each pending write is lost, torn or complete.
    fn crash_image(&self, rng: &mut Rng) -> Vec<u8> {
        let state = self.0.lock().unwrap();
        let mut bytes = state.durable.clone();
        for op in &state.pending {
            match rng.below(3) {
                0 => {}
                1 => op.apply(&mut bytes, rng.below(9000) as usize),
                _ => op.apply(&mut bytes, usize::MAX),
            }
        }
        bytes
    }
}

impl Disk for PowerCutDisk {
    fn len_bytes(&self) -> io::Result<u64> {
        Ok(self.0.lock().unwrap().now.len() as u64)
    }

    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let state = self.0.lock().unwrap();
        let part = state.now.get(offset as usize..offset as usize + out.len());
        out.copy_from_slice(part.ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.step(Some(DiskOperation::Write(offset, bytes.to_vec())))
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.step(Some(DiskOperation::SetLen(len)))
    }

    fn sync(&self) -> io::Result<()> {
        self.step(None)
    }
}

fn options() -> StoreOptions {
    StoreOptions { cache_bytes: 4 << 20, ..StoreOptions::default() }
}

/// Returns the image of a cleanly closed store with a few blocks, and the next block to commit.
fn prepared() -> (Vec<u8>, NewBlock) {
    let disk = PowerCutDisk::new(Vec::new(), None);
    let store = Store::create_on(Arc::<PowerCutDisk>::clone(&disk), &key(), &options()).unwrap();
    let (mut chain, mut rng, mut known) = (ReferenceChain::new(), Rng(2), Vec::new());
    for _ in 0..4 {
        chain.commit(&store, changes(&mut rng, &mut known, 200, 20), 5);
    }
    let next = changes(&mut rng, &mut known, 150, 30);
    let block = chain.block(&store, next, 5, Vec::new(), None);
    drop(store);
    let bytes = disk.0.lock().unwrap().now.clone();
    (bytes, block)
}

#[test]
fn a_power_cut_at_any_write_leaves_whole_blocks() {
    let (bytes, block) = prepared();
    let whole = PowerCutDisk::new(bytes.clone(), None);
    let store = Store::open_on(Arc::<PowerCutDisk>::clone(&whole), &key(), &options()).unwrap();
    let before = store.view().mark().unwrap();
    let after = store.commit(&block).unwrap().mark().unwrap();
    drop(store);
    let operations = whole.0.lock().unwrap().count;
    assert!(operations > 20, "{operations}");
    let (mut rng, mut survived, mut lost) = (Rng(6), 0, 0);
    for remaining in 0..operations {
        let disk = PowerCutDisk::new(bytes.clone(), Some(remaining));
        let acknowledged = Store::open_on(Arc::<PowerCutDisk>::clone(&disk), &key(), &options())
            .and_then(|store| store.commit(&block))
            .is_ok();
        for _ in 0..4 {
            let again = PowerCutDisk::new(disk.crash_image(&mut rng), None);
            let store = Store::open_on(again, &key(), &options());
            let store = store.unwrap_or_else(|error| unreachable!("cut after {remaining} of {operations}: {error}"));
            let mark = store.view().mark().unwrap();
            assert!(mark == after || mark == before && !acknowledged, "cut after {remaining}");
            assert_eq!(store.check(&mut |_| {}).damage, [], "cut after {remaining}");
            if mark == before {
                lost += 1;
                assert!(store.commit(&block).is_ok(), "cut after {remaining}");
            } else {
                survived += 1;
            }
        }
    }
    assert!(survived > 0 && lost > 0, "{survived} kept and {lost} lost");
}

#[test]
fn store_recovers_after_a_failed_write() {
    let (bytes, block) = prepared();
    let disk = PowerCutDisk::new(bytes, Some(8));
    let store = Store::open_on(Arc::<PowerCutDisk>::clone(&disk), &key(), &options()).unwrap();
    let before = store.view();
    assert!(store.commit(&block).is_err());
    // The previous view stays readable, but the store accepts no more writes.
    assert_eq!(store.view().mark(), before.mark());
    assert!(store.commit(&block).is_err());
    drop((store, before));
    let bytes = disk.crash_image(&mut Rng(1));
    let disk = PowerCutDisk::new(bytes, None);
    let store = Store::open_on(disk, &key(), &options()).unwrap();
    assert!(store.commit(&block).is_ok());
}
