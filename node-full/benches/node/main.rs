//! Measures a node's throughput and resource use against the project's targets.
//!
//! ```text
//! contracts what ledger contracts add to receiving and dispensing
//! dispense  one pack per request over 256 connections, against `/health/live` and `pgbench`; only on request
//! execute   rules, state tree and store only, over a million packs
//! fill      fills a data folder with a million packs and events through consensus
//! growth    a writer and a reader with PostgreSQL and S3, up to 10 million packs; only on request
//! hospital  a hospital's daily work at 100,000 and at a million dispensings; only on request
//! import    `medproof import` with a list, and with one that is ten times as long
//! join      a snapshot versus replaying 100,000 blocks; only on request
//! patients  a hospital's records in the node's own store
//! running   the `medproof` binary on that folder, over HTTP: proofs, timelines, impact, submission, capture
//! soak      an hour of four hospitals' work on four validators; only on request
//! ```
//!
//! Run it with `cargo xtask bench node`; `--help` lists the flags. It fails if a result misses its target by more than
//! a factor of two. `--short` is a smoke test without targets.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark"
)]

mod capture;
mod client;
#[path = "../../tests/contract_chain/mod.rs"]
mod contract_chain;
mod contracts;
mod dispensing;
mod execute;
mod fill;
mod growth;
mod hospital;
mod import;
mod join;
mod load;
mod lookups;
mod meter;
mod patients;
mod producer;
mod results;
mod running;
mod scale;
#[path = "../../tests/servers/mod.rs"]
mod servers;
mod submit;
#[path = "../../tests/testnet/mod.rs"]
mod testnet;
mod world;

use clap::Parser;
use results::BenchResults;
use scale::{BenchArgs, BenchPart, WorkloadSize};
use std::{process::ExitCode, sync::Arc};

fn main() -> ExitCode {
    let arguments = BenchArgs::parse();
    let scale = WorkloadSize::of(&arguments);
    let mut results = BenchResults::new(!arguments.short);
    if arguments.includes(BenchPart::Execute) {
        execute::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Serve) {
        serve(&arguments, &scale, &mut results);
    }
    if arguments.includes(BenchPart::Dispense) {
        dispensing::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Patients) {
        patients::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Import) {
        import::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Contracts) {
        contracts::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Growth) {
        growth::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Join) {
        join::measure(&scale, &mut results);
    }
    if arguments.includes(BenchPart::Hospital) {
        hospital::measure(&scale, arguments.data.as_deref(), &mut results);
    }
    if arguments.includes(BenchPart::Soak) {
        hospital::soak::measure(scale.load, &mut results);
    }
    results.print();
    if results.all_acceptable() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn serve(arguments: &BenchArgs, scale: &WorkloadSize, results: &mut BenchResults) {
    let dir = tempfile::tempdir().unwrap();
    let folder = arguments.data.clone().unwrap_or_else(|| dir.path().join("data"));
    let world = Arc::new(world::BenchData::new(scale, scale.members));
    if fill::is_filled(&folder, scale) {
        println!("{} is filled already", folder.display());
    } else {
        fill::fill(&folder, &world, scale, results);
    }
    let node = running::NodeProcess::start(&folder, &world, results);
    lookups::proofs(&node, &world, scale, results);
    lookups::timelines(&node, &world, scale, results);
    lookups::impact(&node, &world, results);
    submit::measure(&node, &world, scale, results);
    node.memory(results);
    capture::measure(&node, &world, scale, results);
    node.stop();
}
