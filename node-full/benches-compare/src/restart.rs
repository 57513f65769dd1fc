//! Times the start after a crash with the longest possible write-ahead log: a flush has committed nothing yet, and the next
//! memtable is full too.

use crate::{
    measure::{Engine, Packs, Result},
    ours::Ours,
};
use medproof_store::{Disk, FileDisk, Store, StoreError, StoreKey, StoreOptions, WalFolder};
use std::{
    fs, io,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

/// Prints one row for the node's default cache, and one for a cache that allows the largest memtables.
pub fn measure(count: u64) -> Result {
    let (place, key, mut packs) = (tempfile::tempdir()?, StoreKey::new([7; 32]), Packs::new());
    let path = place.path().join("store");
    let mut engine = Ours::create(place.path())?;
    packs.inserts(count).into_iter().try_for_each(|batch| engine.commit(batch).map(drop))?;
    drop(engine);
    println!("| cache MiB | blocks in the log | s to write them | s to start |\n|---|---|---|---|");
    for cache_mib in [64, 512] {
        let options = StoreOptions { cache_bytes: cache_mib << 20, newest: None };
        let disk = Arc::new(StalledDisk { file: FileDisk::open(&path)?, commits: AtomicU64::new(0) });
        let folder = Arc::new(LogFolder(place.path().into()));
        let mut engine = Ours::new(Store::open_with(disk.clone(), Some(folder), &key, &options)?)?;
        let (start, mut writing, mut last_root) = (Instant::now(), Duration::ZERO, [0; 32]);
        while let Ok(root) = engine.commit(packs.updates()) {
            disk.commits.fetch_add(1, Ordering::Relaxed);
            (writing, last_root) = (start.elapsed(), root);
        }
        let blocks = disk.commits.load(Ordering::Relaxed);
        drop((engine, disk));
        let start = Instant::now();
        let store = Store::open(&path, &key, &options)?;
        println!("| {cache_mib} | {blocks} | {:.1} | {:.1} |", writing.as_secs_f64(), start.elapsed().as_secs_f64());
        anyhow::ensure!(*store.view().state_root().as_bytes() == last_root, "a block was lost");
    }
    Ok(())
}

/// A store file on which a background flush hangs until the commits wait for it, and then fails.
#[derive(Debug)]
struct StalledDisk {
    file: FileDisk,
    commits: AtomicU64,
}

impl Disk for StalledDisk {
    fn sync(&self) -> io::Result<()> {
        if thread::current().name() == Some("main") {
            return self.file.sync();
        }
        loop {
            let before = self.commits.load(Ordering::Relaxed);
            thread::sleep(Duration::from_secs(3));
            if self.commits.load(Ordering::Relaxed) == before {
                return Err(io::Error::other("crashed"));
            }
        }
    }

    fn len_bytes(&self) -> io::Result<u64> {
        self.file.len_bytes()
    }

    fn read_at(&self, offset_bytes: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read_at(offset_bytes, out)
    }

    fn set_len(&self, len_bytes: u64) -> io::Result<()> {
        self.file.set_len(len_bytes)
    }

    fn write_at(&self, offset_bytes: u64, bytes: &[u8]) -> io::Result<()> {
        self.file.write_at(offset_bytes, bytes)
    }
}

struct LogFolder(PathBuf);

impl WalFolder for LogFolder {
    fn create(&self, name: &str) -> std::result::Result<Arc<dyn Disk>, StoreError> {
        Ok(Arc::new(FileDisk::create(&self.0.join(name))?))
    }

    fn open(&self, name: &str) -> std::result::Result<Arc<dyn Disk>, StoreError> {
        Ok(Arc::new(FileDisk::open(&self.0.join(name))?))
    }

    fn remove(&self, name: &str) -> std::result::Result<(), StoreError> {
        Ok(fs::remove_file(self.0.join(name))?)
    }
}
