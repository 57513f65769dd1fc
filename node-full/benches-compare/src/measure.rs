//! The workload and its measurements.

use std::{collections::BTreeMap, fs, path::Path, time::Instant};

pub type Result<T = ()> = anyhow::Result<T>;

/// The leaf values to write in one block, keyed by their path in the tree.
pub type Batch = BTreeMap<[u8; 32], Vec<u8>>;

/// A storage engine that keeps a state tree and its leaves on disk.
pub trait Engine {
    fn name(&self) -> &'static str;
    /// Writes a block durably and returns the new root.
    fn commit(&mut self, batch: Batch) -> Result<[u8; 32]>;
    /// Finishes the work that the engine has deferred, so that it counts towards the run that caused it.
    fn finish(&mut self) -> Result {
        Ok(())
    }
}

pub struct Workload {
    pub packs: u64,
    pub updates: u64,
}

/// Runs the workload, prints one row for inserts and one for updates, and returns the final root.
pub fn measure(engine: &mut dyn Engine, place: &Path, workload: &Workload) -> Result<[u8; 32]> {
    let mut packs = Packs::new();
    run(engine, place, "insert", packs.inserts(workload.packs), workload.packs)?;
    let updates = (0..workload.updates / A_BLOCK).map(|_| packs.updates()).collect();
    run(engine, place, "update", updates, workload.packs)
}

fn run(engine: &mut dyn Engine, place: &Path, what: &str, batches: Vec<Batch>, packs: u64) -> Result<[u8; 32]> {
    let count: usize = batches.iter().map(Batch::len).sum();
    let (start, cpu, mut root) = (Instant::now(), cpu_seconds(), [0; 32]);
    for batch in batches {
        root = engine.commit(batch)?;
    }
    engine.finish()?;
    let (wall, cpu) = (start.elapsed().as_secs_f64(), cpu_seconds() - cpu);
    println!(
        "| {} | {what} | {:.0} | {:.1} | {wall:.1} | {cpu:.1} | {} | {:02x}{:02x}{:02x}{:02x} |",
        engine.name(),
        count as f64 / wall,
        cpu * 1e6 / count as f64,
        bytes(place)? / packs,
        root[0],
        root[1],
        root[2],
        root[3],
    );
    Ok(root)
}

/// A seeded source of blocks.
pub struct Packs {
    numbers: Numbers,
    known: Vec<[u8; 32]>,
}

impl Packs {
    pub const fn new() -> Self {
        Self { numbers: Numbers(1), known: Vec::new() }
    }

    /// Returns the blocks that insert `count` packs.
    pub fn inserts(&mut self, count: u64) -> Vec<Batch> {
        let mut pack = || {
            let path = self.numbers.pack();
            self.known.push(path);
            (path, self.numbers.value())
        };
        (0..count / A_BLOCK).map(|_| (0..A_BLOCK).map(|_| pack()).collect()).collect()
    }

    /// Returns a block of random updates.
    pub fn updates(&mut self) -> Batch {
        let mut batch = Batch::new();
        while batch.len() < self.known.len().min(A_BLOCK as usize) {
            let path = self.known[(self.numbers.next() % self.known.len() as u64) as usize];
            batch.insert(path, self.numbers.value());
        }
        batch
    }
}

/// A seeded random number generator (SplitMix64).
struct Numbers(u64);

impl Numbers {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Returns the tree path of a random pack. There are 50 products, and all packs of one product share a path prefix.
    fn pack(&mut self) -> [u8; 32] {
        let product = Self(self.next() % PRODUCTS).next().to_be_bytes();
        let mut path = [0; 32];
        path.as_chunks_mut::<8>().0.iter_mut().for_each(|part| *part = self.next().to_be_bytes());
        path[..4].copy_from_slice(&product[..4]);
        path
    }

    /// Returns a random value of the size of a pack leaf.
    fn value(&mut self) -> Vec<u8> {
        (0..130).map(|_| self.next() as u8).collect()
    }
}

/// Returns the disk usage of a folder, excluding holes in sparse files.
fn bytes(place: &Path) -> Result<u64> {
    use std::os::unix::fs::MetadataExt;
    let mut bytes = 0;
    for entry in fs::read_dir(place)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        bytes += if metadata.is_dir() { self::bytes(&entry.path())? } else { metadata.blocks() * 512 };
    }
    Ok(bytes)
}

/// Returns the CPU seconds used by this process.
fn cpu_seconds() -> f64 {
    let stat = fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let after = stat.rsplit(')').next().unwrap_or_default();
    let ticks = after.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<f64>().ok());
    ticks.sum::<f64>() / 100.0
}

/// Returns the one-minute load average.
pub fn load() -> String {
    let text = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().unwrap_or_default().to_owned()
}

const A_BLOCK: u64 = 10_000;

const PRODUCTS: u64 = 50;
