//! Measures a node's throughput and resource use against the project's targets.
//!
//! ```text
//! execute   rules, state tree and store only, over a million packs
//! fill      fills a data folder with a million packs and events through consensus
//! growth    a writer and a reader with PostgreSQL and S3, up to 10 million packs; only on request
//! join      a snapshot versus replaying 100,000 blocks; only on request
//! patients  a hospital's records in the node's own store
//! running   the `medproof` binary on that folder, over HTTP: proofs, timelines, impact, submission, capture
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

mod call;
mod capture;
mod execute;
mod figure;
mod fill;
mod growth;
mod join;
mod lookups;
mod maker;
mod meter;
mod patients;
mod running;
mod scale;
#[path = "../../tests/servers/mod.rs"]
mod servers;
mod submit;
mod world;

use clap::Parser;
use figure::Figures;
use scale::{Arguments, Part, Scale};
use std::{process::ExitCode, sync::Arc};

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let scale = Scale::of(&arguments);
    let mut figures = Figures::new(!arguments.short);
    if arguments.does(Part::Execute) {
        execute::measure(&scale, &mut figures);
    }
    if arguments.does(Part::Serve) {
        serve(&arguments, &scale, &mut figures);
    }
    if arguments.does(Part::Patients) {
        patients::measure(&scale, &mut figures);
    }
    if arguments.does(Part::Growth) {
        growth::measure(&scale, &mut figures);
    }
    if arguments.does(Part::Join) {
        join::measure(&scale, &mut figures);
    }
    figures.print();
    if figures.hold() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn serve(arguments: &Arguments, scale: &Scale, figures: &mut Figures) {
    let place = tempfile::tempdir().unwrap();
    let folder = arguments.data.clone().unwrap_or_else(|| place.path().join("data"));
    let world = Arc::new(world::World::new(scale, scale.members));
    if fill::is_filled(&folder, scale) {
        println!("{} is filled already", folder.display());
    } else {
        fill::fill(&folder, &world, scale, figures);
    }
    let node = running::Running::start(&folder, &world, figures);
    lookups::proofs(&node, &world, scale, figures);
    lookups::timelines(&node, &world, scale, figures);
    lookups::impact(&node, &world, figures);
    submit::measure(&node, &world, scale, figures);
    node.memory(figures);
    capture::measure(&node, &world, scale, figures);
    node.stop();
}
