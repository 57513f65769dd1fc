//! Fuzz target. See `medproof_tests::fuzz` for the properties it checks.
#![no_main]

use medproof_tests::fuzz::run;

// The first call builds the test chain, which must not count against an input's time limit.
libfuzzer_sys::fuzz_target!(init: run("verify", &[]), |data: &[u8]| run("verify", data));
