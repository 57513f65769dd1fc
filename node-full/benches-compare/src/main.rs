//! Runs the same inserts and updates through our store, `nomt`, and `jmt` on redb.
//!
//! All three use SHA-256 and make every block durable. Our store is encrypted and also writes the header, certificate
//! and log with each block, while the others write only the leaves and the tree. Our store and `nomt` must produce the
//! same root hash. The time of our store includes flushing its write-ahead log.
//!
//! `cargo xtask bench engines [--packs N] [--updates N] [--restart] [ENGINE]...`

mod jellyfish;
mod measure;
mod nearly_optimal;
mod ours;
mod restart;

use clap::{Parser, ValueEnum};
use measure::{Engine, Result, Workload, measure};

#[derive(Debug, Parser)]
struct Arguments {
    /// Number of packs to insert, 10,000 per block.
    #[arg(long, default_value_t = 1_000_000)]
    packs: u64,
    /// Number of random updates, 10,000 per block.
    #[arg(long, default_value_t = 200_000)]
    updates: u64,
    /// Time our store's start after a crash instead.
    #[arg(long)]
    restart: bool,
    /// Engines to run; all by default.
    engines: Vec<Name>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Name {
    Ours,
    Nomt,
    Jmt,
}

fn main() -> Result {
    let arguments = Arguments::parse();
    if arguments.restart {
        return restart::measure(arguments.packs);
    }
    let workload = Workload { packs: arguments.packs, updates: arguments.updates };
    println!("{} packs, {} updates, 10,000 a block; load {}", workload.packs, workload.updates, measure::load());
    println!("| engine | what | a second | CPU µs each | wall s | CPU s | bytes a pack | root |");
    println!("|---|---|---|---|---|---|---|---|");
    let mut roots = Vec::new();
    for name in [Name::Ours, Name::Nomt, Name::Jmt] {
        if !arguments.engines.is_empty() && !arguments.engines.contains(&name) {
            continue;
        }
        let place = tempfile::tempdir()?;
        let path = place.path();
        let mut engine: Box<dyn Engine> = match name {
            Name::Ours => Box::new(ours::Ours::create(path)?),
            Name::Nomt => Box::new(nearly_optimal::Nomt::create(path, workload.packs)?),
            Name::Jmt => Box::new(jellyfish::Jmt::create(path)?),
        };
        let root = measure(engine.as_mut(), path, &workload)?;
        if name != Name::Jmt {
            roots.push(root);
        }
    }
    if roots.windows(2).any(|pair| pair[0] != pair[1]) {
        return Err(anyhow::anyhow!("the roots differ"));
    }
    Ok(())
}
