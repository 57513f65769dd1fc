//! Simulates proofs in a tree that is too large for memory, in order to measure their size.
//!
//! Unrequested leaves are independent, so each sibling subtree of a requested path holds a Poisson-distributed number
//! of them. The simulation samples that number and caps it at two. This gives the same number and depth of siblings as
//! the large tree, and a valid root.

use super::{path::Path, proof::StateProof, tree::InMemoryTree};
use alloc::vec::Vec;

/// Simulates a proof for `keys` in a tree whose other leaves are distributed according to `population`.
///
/// The `keys` are the requested paths, each with its value if present. `rng` returns uniformly distributed 64-bit
/// numbers.
///
/// The function `population(path, depth_bits)` returns the expected number of other leaves that share the first
/// `depth_bits` bits of `path`. Some leaves, such as the packs of a product, form a cluster under a common prefix. If
/// `depth_bits` is less than the length of that prefix, `population` should count the cluster as one leaf.
///
/// Returns `None` in the same cases as [`InMemoryTree::prove`], or if a value is empty or longer than 1,024 bytes.
pub fn simulate(
    keys: &[(Path, Option<Vec<u8>>)],
    population: impl Fn(&Path, usize) -> f64,
    mut rng: impl FnMut() -> u64,
) -> Option<StateProof> {
    let mut requested: Vec<Path> = keys.iter().map(|(path, _)| *path).collect();
    requested.sort_unstable();
    requested.dedup();
    let mut leaves: Vec<(Path, Option<Vec<u8>>)> = keys.to_vec();
    let mut first_depth = 0;
    for (index, path) in requested.iter().enumerate() {
        for depth in first_depth..Path::LEN_BITS {
            let sibling = flipped(path, depth);
            if is_requested(&requested, &sibling, depth + 1) {
                continue;
            }
            for _ in 0..sample_poisson(population(&sibling, depth + 1), &mut rng) {
                leaves.push((random_under(&sibling, depth + 1, &mut rng), Some(alloc::vec![0])));
            }
        }
        first_depth = requested.get(index + 1).map_or(0, |next| path.shared_bits(next) + 1);
    }
    let mut tree = InMemoryTree::new();
    tree.update(leaves).ok()?;
    tree.prove(&requested)
}

/// Returns true if a requested path shares the first `depth_bits` bits of `prefix`.
fn is_requested(requested: &[Path], prefix: &Path, depth_bits: usize) -> bool {
    let first = requested.partition_point(|path| path < prefix);
    requested.get(first).is_some_and(|path| path.shares_prefix(prefix, depth_bits))
}

/// Returns the first `depth` bits of `path`, then the next bit inverted, then zeros.
fn flipped(path: &Path, depth: usize) -> Path {
    let mut bytes = *path.truncated(depth + 1).as_bytes();
    if let Some(byte) = bytes.get_mut(depth / 8) {
        *byte ^= 0x80 >> (depth % 8);
    }
    Path::new(bytes)
}

/// Returns a random path that starts with the first `depth_bits` bits of `prefix`.
fn random_under(prefix: &Path, depth_bits: usize, rng: &mut impl FnMut() -> u64) -> Path {
    let mut bytes = [0; 32];
    for chunk in bytes.as_chunks_mut::<8>().0 {
        *chunk = rng().to_be_bytes();
    }
    let mut random = bytes;
    let mask = Path::new([0xff; 32]).truncated(depth_bits);
    for ((byte, mask), prefix) in random.iter_mut().zip(mask.as_bytes()).zip(prefix.as_bytes()) {
        *byte = *byte & !mask | prefix & mask;
    }
    Path::new(random)
}

/// Samples a Poisson distribution with mean `expected`, capped at 2.
fn sample_poisson(expected: f64, rng: &mut impl FnMut() -> u64) -> usize {
    if expected < 1e-15 {
        return 0;
    }
    let uniform = (rng() >> 11) as f64 / (1_u64 << 53) as f64;
    let none = exp_minus(expected);
    usize::from(uniform >= none) + usize::from(uniform >= none * (1.0 + expected))
}

/// Approximates e^−x, because `core` has no `exp`. Computes e^−(x/1024) with a short Taylor series, then squares the
/// result ten times.
fn exp_minus(x: f64) -> f64 {
    if x > 64.0 {
        return 0.0;
    }
    let small = x / 1024.0;
    let mut result = 1.0 - small * (1.0 - small / 2.0 * (1.0 - small / 3.0 * (1.0 - small / 4.0)));
    for _ in 0..10 {
        result *= result;
    }
    result
}
