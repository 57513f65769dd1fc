//! Runs the fuzz targets on stable Rust, with their seed inputs and the inputs that once exposed bugs.

use medproof_tests::{
    fuzz::{FuzzTargetKind, TARGETS, run, seeds},
    rng::Rng,
    seeded,
};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// The maximum total size of all committed seeds.
const MAX_TOTAL_SEED_BYTES: usize = 300_000;

/// The number of mutated inputs per target. `cargo xtask fuzz` runs far more.
const MUTATIONS: usize = 300;

#[test]
fn seeds_pass() {
    let mut total = 0;
    for (target, kind) in TARGETS {
        let generated = seeds(target);
        let mut committed = BTreeSet::new();
        for file in files(&folder().join("seeds").join(target)) {
            let input = fs::read(&file).expect("the seed can be read");
            total += input.len();
            run(target, &input);
            committed.insert(input);
        }
        for seed in generated {
            assert!(committed.contains(&seed), "{target}: `cargo run --bin fuzz_seeds` writes other seeds");
            if matches!(kind, FuzzTargetKind::Decode) {
                assert!(seeded::named(target).accepts(&seed), "{target}: a seed is refused");
            }
        }
    }
    assert!(total < MAX_TOTAL_SEED_BYTES, "{total} bytes");
}

#[test]
fn mutated_seeds_pass() {
    for (target, _) in TARGETS {
        let mut rng = Rng(1);
        let generated = seeds(target);
        for _ in 0..MUTATIONS {
            let mut input = generated[rng.below(generated.len() as u64) as usize].clone();
            let other = &generated[rng.below(generated.len() as u64) as usize];
            for _ in 0..1 + rng.below(3) {
                mutate(&mut rng, &mut input, other);
            }
            run(target, &input);
        }
    }
}

#[test]
fn every_target_has_a_file() {
    let named: BTreeSet<PathBuf> = TARGETS
        .iter()
        .map(|(name, _)| folder().join("fuzz_targets").join(format!("{}.rs", name.replace('-', "_"))))
        .collect();
    assert_eq!(files(&folder().join("fuzz_targets")).into_iter().collect::<BTreeSet<_>>(), named);
}

fn mutate(rng: &mut Rng, input: &mut Vec<u8>, other: &[u8]) {
    let at = rng.below(input.len() as u64 + 1) as usize;
    let until = at + rng.below((input.len() - at) as u64 + 1).min(40) as usize;
    match rng.below(5) {
        0 => input.truncate(at),
        1 => drop(input.drain(at..until)),
        2 => {
            let again = input[at..until].to_vec();
            drop(input.splice(at..at, again));
        }
        3 => {
            let from = rng.below(other.len() as u64 + 1) as usize;
            drop(input.splice(at..until, other[from..].iter().copied().take(until - at)));
        }
        _ => {
            if let Some(byte) = input.get_mut(at) {
                *byte ^= 1 << rng.below(8);
            }
        }
    }
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|cause| panic!("{}: {cause}", folder.display()));
    entries.map(|entry| entry.expect("an entry").path()).collect()
}

fn folder() -> PathBuf {
    PathBuf::from("../core/fuzz")
}
