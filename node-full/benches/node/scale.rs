//! Benchmark options and workload sizes.

use clap::{Parser, ValueEnum};
use std::{path::PathBuf, time::Duration};

/// Benchmark the node against the project's targets.
#[derive(Debug, Parser)]
pub(crate) struct BenchArgs {
    /// Run a small smoke test without targets.
    #[arg(long)]
    pub(crate) short: bool,
    /// Number of packs.
    #[arg(long)]
    packs: Option<u64>,
    /// Number of single-pack events. The `growth` part uses it as the number of extra pack updates, and the `join` part
    /// as the number of blocks.
    #[arg(long)]
    events: Option<u64>,
    /// Duration of each load run, in seconds.
    #[arg(long)]
    seconds: Option<f64>,
    /// Number of concurrent connections.
    #[arg(long)]
    connections: Option<usize>,
    /// Number of packs in the EPCIS document.
    #[arg(long)]
    captured: Option<u64>,
    /// Number of patients.
    #[arg(long)]
    patients: Option<u64>,
    /// Number of dispensings in the longer history of the `hospital` part.
    #[arg(long)]
    dispensings: Option<u64>,
    /// Rules version of new chains.
    #[arg(long)]
    rules_version: Option<u32>,
    /// Number of rows in the longer list to import.
    #[arg(long)]
    imported: Option<u64>,
    /// Store the filled data folder or the hospital's histories here, and reuse them if they exist.
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
    /// Run only this part.
    #[arg(long)]
    part: Option<BenchPart>,
    /// Passed by cargo to every benchmark.
    #[arg(long, hide = true)]
    bench: bool,
}

/// A part of the benchmark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum BenchPart {
    /// Rules, state tree and store only.
    Execute,
    /// The node with its HTTP API.
    Serve,
    /// Single-pack dispensing under load.
    Dispense,
    /// Patients' records.
    Patients,
    /// The growth of an import's time with its rows.
    Import,
    /// The cost of ledger contracts.
    Contracts,
    /// How time and disk usage grow with the number of packs, using PostgreSQL and object storage.
    Growth,
    /// A new node joining from a snapshot and by replay.
    Join,
    /// A hospital's daily work, at two sizes of its history.
    Hospital,
    /// Four hospitals on four validators, for an hour.
    Soak,
}

impl BenchArgs {
    pub(crate) fn includes(&self, part: BenchPart) -> bool {
        let is_default = match part {
            BenchPart::Soak => false,
            BenchPart::Dispense | BenchPart::Growth | BenchPart::Join | BenchPart::Hospital => self.short,
            _ => true,
        };
        self.part.map_or(is_default, |only| only == part)
    }
}

/// The workload sizes.
#[derive(Clone, Debug)]
pub(crate) struct WorkloadSize {
    /// Packs on the ledger.
    pub(crate) packs: u64,
    /// Number of products. Each has the same number of packs.
    pub(crate) products: u64,
    /// Number of member organisations. Each manufactures and holds some of the products.
    pub(crate) members: u64,
    /// Number of single-pack events in the filled folder.
    pub(crate) events: u64,
    /// Number of single-pack events per pack, counting only packs that have such events.
    pub(crate) events_per_pack: u64,
    /// Packs per event in the execution benchmark.
    pub(crate) packs_per_event: u64,
    /// The timed update runs, as (events per block, number of blocks).
    pub(crate) blocks: Vec<(u64, u64)>,
    /// Duration of each load run.
    pub(crate) load: Duration,
    /// Number of concurrent connections.
    pub(crate) connections: usize,
    /// Number of timed submissions.
    pub(crate) submissions: u64,
    /// Packs in the EPCIS document, 1,000 per event.
    pub(crate) captured: u64,
    /// Number of patients.
    pub(crate) patients: u64,
    /// Dispensings in the hospital's longer history.
    pub(crate) dispensings: u64,
    /// Dispensings from one delivery, a multiple of 100.
    pub(crate) round_len: u64,
    /// Rows in the longer list to import.
    pub(crate) imported: u64,
    /// Number of timed runs of a slow step, such as an import or a restart.
    pub(crate) slow_runs: usize,
    /// The rules version, unless it is the newest.
    pub(crate) rules_version: Option<u32>,
}

impl WorkloadSize {
    pub(crate) fn of(arguments: &BenchArgs) -> Self {
        let mut scale = if arguments.short { Self::short() } else { Self::full() };
        match arguments.part.filter(|_| !arguments.short) {
            Some(BenchPart::Growth) => (scale.packs, scale.events) = (10_000_000, 0),
            Some(BenchPart::Join) => (scale.packs, scale.events) = (100_000, 100_000),
            Some(BenchPart::Dispense) => (scale.packs, scale.connections) = (200_000, 256),
            Some(BenchPart::Hospital) => scale.connections = 100,
            Some(BenchPart::Soak) => scale.load = Duration::from_secs(3_600),
            _ => {}
        }
        scale.packs = arguments.packs.unwrap_or(scale.packs);
        scale.events = arguments.events.unwrap_or(scale.events);
        scale.captured = arguments.captured.unwrap_or(scale.captured);
        scale.patients = arguments.patients.unwrap_or(scale.patients);
        scale.dispensings = arguments.dispensings.unwrap_or(scale.dispensings);
        scale.rules_version = arguments.rules_version;
        scale.imported = arguments.imported.unwrap_or(scale.imported);
        scale.connections = arguments.connections.unwrap_or(scale.connections);
        scale.load = arguments.seconds.map_or(scale.load, Duration::from_secs_f64);
        scale
    }

    /// Returns how many packs of each product have events in the filled folder.
    pub(crate) const fn moved_per_product(&self) -> u64 {
        self.events / self.events_per_pack / self.products
    }

    /// Returns the same sizes for a ledger on which no pack has moved.
    pub(crate) fn for_dispensing(&self) -> Self {
        Self { events: 0, ..self.clone() }
    }

    fn full() -> Self {
        Self {
            packs: 1_000_000,
            products: 50,
            members: 25,
            events: 1_000_000,
            events_per_pack: 10,
            packs_per_event: 10_000,
            blocks: vec![(1, 20), (5, 8)],
            load: Duration::from_secs(10),
            connections: 16,
            submissions: 200,
            captured: 100_000,
            patients: 20_000,
            dispensings: 1_000_000,
            round_len: 500,
            imported: 100_000,
            slow_runs: 3,
            rules_version: None,
        }
    }

    fn short() -> Self {
        Self {
            packs: 2_000,
            products: 4,
            members: 2,
            events: 400,
            events_per_pack: 4,
            packs_per_event: 100,
            blocks: vec![(1, 3), (3, 3)],
            load: Duration::from_millis(300),
            connections: 2,
            submissions: 5,
            captured: 200,
            patients: 20,
            dispensings: 100,
            round_len: 100,
            imported: 200,
            slow_runs: 1,
            rules_version: None,
        }
    }
}
