//! Seeded randomness and result reporting for fault-injection tests.

#![allow(dead_code, reason = "each test file uses its own part")]

use std::time::{SystemTime, UNIX_EPOCH};

/// A seeded random number generator. It prints its seed. Set `MEDPROOF_FAULT_SEED` to that seed to reproduce a run.
pub(crate) struct SeededRng(pub(crate) u64);

impl SeededRng {
    pub(crate) fn new(name: &str) -> Self {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(1, |time| time.as_nanos() as u64);
        let seed = env_or("MEDPROOF_FAULT_SEED", now);
        println!("{name}: seed {seed}");
        Self(seed)
    }

    /// Returns a number below `limit`, using SplitMix64.
    pub(crate) fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (mixed ^ (mixed >> 31)) % limit
    }
}

/// Reads a number from an environment variable, or returns the default.
pub(crate) fn env_or(variable: &str, default: u64) -> u64 {
    std::env::var(variable).ok().and_then(|value| value.parse().ok()).unwrap_or(default)
}

/// Prints a result in the format that `cargo xtask faults` reads.
pub(crate) fn report_count(test: &str, label: &str, count: impl std::fmt::Display) {
    println!("fault\t{test}\t{label}\t{count}");
}
