//! Fuzz target. See `medproof_tests::fuzz` for the properties it checks.
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| medproof_tests::fuzz::run("safety", data));
